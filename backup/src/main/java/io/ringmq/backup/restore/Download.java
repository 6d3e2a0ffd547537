package io.ringmq.backup.restore;

import io.ringmq.backup.format.BackupException;
import io.ringmq.backup.format.LogObject;
import io.ringmq.backup.format.RestorePoints.Plan;
import io.ringmq.backup.format.SnapshotObject;
import io.ringmq.backup.restore.BackupReader.VerifiedFrame;
import io.ringmq.raft.snapshot.InstallDirectory;
import io.ringmq.raft.snapshot.Manifest;
import io.ringmq.raft.snapshot.SnapshotException;
import io.ringmq.store.commitlog.ChainPoint;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.CommitLogOptions;
import io.ringmq.store.commitlog.CorruptLogException;
import io.ringmq.store.commitlog.FlushMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Downloads a snapshot and the log up to a restore point. It keeps what an earlier download from the same backup has
 * left, even if that had another point. Not thread-safe.
 */
public final class Download {
    private static final long FORCE_EVERY_BYTES = 64 << 20;

    private final BackupReader reader;

    public Download(BackupReader reader) {
        this.reader = reader;
    }

    /** Returns about the number of bytes that a plan downloads, and needs on disk. */
    public static long sizeBytes(Plan plan) {
        return plan.snapshot().manifest().stateBytes() + BackupReader.sizeBytes(plan.log());
    }

    /**
     * Fills a directory by the first plan whose snapshot is intact, and returns that plan. The caller commits the directory.
     *
     * @param plans at least one plan
     * @param warnings is told of each damaged snapshot, and of each damaged pack, which is left out
     * @throws BackupException if the log or all snapshots are damaged
     */
    public Plan into(InstallDirectory directory, List<Plan> plans, Consumer<String> warnings) throws IOException {
        for (Plan plan : plans) {
            try {
                copyState(plan.snapshot(), directory, warnings);
            } catch (DamagedObjectException e) {
                warnings.accept(e.getMessage() + "; trying an older snapshot");
                continue;
            }
            try (CommitLog log = openLog(directory)) {
                copyLog(plan, log);
            }
            return plan;
        }
        throw new BackupException(
                "no snapshot in " + reader.points().backup().directory()
                        + " before this restore point is intact; 'ringmq backup verify' shows whether another point can be restored");
    }

    /** Downloads only the files of a snapshot. */
    public void copyState(SnapshotObject snapshot, InstallDirectory directory, Consumer<String> warnings)
            throws IOException {
        directory.begin(snapshot.manifest());
        for (int number = 0; number < snapshot.files().size(); number++) {
            Manifest.StateFile file = snapshot.manifest().files().get(number);
            try {
                boolean resumed = directory.copiedBytes(file) > 0;
                // A power failure may have damaged the part that was here.
                if (!copyFile(snapshot, number, directory) && !(resumed && copyFile(snapshot, number, directory))) {
                    throw new DamagedObjectException(
                            snapshot.files().get(number).name(reader.points().backup()), "is damaged", null);
                }
            } catch (DamagedObjectException e) {
                if (!file.isPack()) {
                    throw e;
                }
                directory.discard(file);
                warnings.accept(e.getMessage() + "; its messages are taken from the log, as far as the backup has it");
            }
        }
    }

    /** Returns whether the file is intact. If not, it has been deleted. */
    private boolean copyFile(SnapshotObject snapshot, int number, InstallDirectory directory) throws IOException {
        Manifest.StateFile file = snapshot.manifest().files().get(number);
        long copied = directory.copiedBytes(file);
        reader.skipped(copied);
        if (directory.isFinished(file)) {
            return true;
        }
        directory.append(file, ByteBuffer.allocate(0));
        reader.readFile(snapshot, number, copied, part -> directory.append(file, part));
        try {
            directory.finish(file);
            return true;
        } catch (SnapshotException e) {
            return false;
        }
    }

    /** Returns the options of a log that is being downloaded. What a power failure loses is downloaded again. */
    public static CommitLogOptions logOptions(long segmentBytes) {
        return CommitLogOptions.defaults().withSegmentBytes(segmentBytes).withFlushMode(FlushMode.ASYNC);
    }

    private CommitLog openLog(InstallDirectory directory) throws IOException {
        CommitLogOptions options = logOptions(reader.segmentBytes());
        try {
            return CommitLog.open(directory.logDisk(), options, Runnable::run);
        } catch (CorruptLogException e) {
            directory.discardLog();
            return CommitLog.open(directory.logDisk(), options, Runnable::run);
        }
    }

    /**
     * Makes a log durably reach from a plan's start to its point. It is checked against the snapshot if that ends within it.
     *
     * @param log empty, or the result of an earlier call for the same backup
     * @throws BackupException if an object is damaged or missing
     */
    public void copyLog(Plan plan, CommitLog log) throws IOException {
        ChainPoint snapshot = plan.snapshot().manifest().point();
        long startOffset = plan.logStartOffset();
        LogWriter writer = new LogWriter(plan, log);
        if (writer.started) {
            log.truncateSuffix(plan.point().lastIndex());
        }
        int present = (int) plan.log().stream()
                .takeWhile(object -> writer.started
                        && Math.min(object.lastIndex(), plan.point().lastIndex()) <= log.lastIndex())
                .count();
        List<LogObject> missing = plan.log().subList(present, plan.log().size());
        reader.skipped(BackupReader.sizeBytes(plan.log()) - BackupReader.sizeBytes(missing));
        try {
            read(missing, writer::append);
        } finally {
            writer.awaitForce();
        }
        ChainPoint end = plan.point().end();
        if (!writer.started) {
            log.reset(new ChainPoint(end.index(), end.term(), end.headerCrc(), startOffset));
        }
        log.force();
        boolean reachesSnapshot = snapshot.endOffset() >= startOffset && snapshot.index() <= end.index();
        if ((reachesSnapshot && !has(log, snapshot)) || !has(log, end)) {
            throw otherHistory(plan);
        }
    }

    private BackupException otherHistory(Plan plan) {
        return new BackupException("the log in " + reader.points().backup().directory() + " does not match "
                + plan.snapshot().name(reader.points().backup()) + "; they belong to different histories");
    }

    /**
     * Passes the entries after a plan's snapshot to a sink without storing them, up to a position in the log.
     *
     * @throws BackupException if an object is damaged or missing
     */
    public void replay(Plan plan, ChainPoint last, BackupReader.Sink<VerifiedFrame> sink) throws IOException {
        ChainPoint[] reached = {plan.snapshot().manifest().point()};
        if (reached[0].index() > last.index()) {
            return;
        }
        List<LogObject> objects = reached[0].index() == last.index()
                ? List.of()
                : reader.points()
                        .between(plan, reached[0].endOffset(), last.endOffset())
                        .log();
        read(objects, (object, frames) -> {
            for (VerifiedFrame frame : frames) {
                if (frame.entry().index() > reached[0].index() && frame.entry().index() <= last.index()) {
                    if (!isSameEntry(frame.link().previous(), reached[0])) {
                        throw otherHistory(plan);
                    }
                    sink.accept(frame);
                    reached[0] = frame.link().end();
                }
            }
        });
        if (!isSameEntry(reached[0], last)) {
            throw otherHistory(plan);
        }
    }

    private interface FrameSink {
        void accept(LogObject object, List<VerifiedFrame> frames) throws IOException;
    }

    private void read(List<LogObject> objects, FrameSink sink) throws IOException {
        try (BackupReader.LogObjects source = reader.open(objects)) {
            for (int i = 0; i < objects.size(); i++) {
                LogObject object = objects.get(i);
                try {
                    source.read(i, frames -> sink.accept(object, frames));
                } catch (DamagedObjectException e) {
                    throw new BackupException(
                            e.getMessage() + Remedies.forLost(reader.points(), object.afterIndex(), object.lastIndex()),
                            e);
                }
            }
        }
    }

    private static boolean has(CommitLog log, ChainPoint point) {
        ChainPoint found = log.pointAfter(point.index());
        return found != null && isSameEntry(found, point);
    }

    /** Compares two positions without their offsets, which differ if a filler follows the entry. */
    static boolean isSameEntry(ChainPoint one, ChainPoint other) {
        return one.index() == other.index() && one.term() == other.term() && one.headerCrc() == other.headerCrc();
    }

    /** Appends the frames that the log lacks. */
    private final class LogWriter {
        private final CommitLog log;
        private final long startOffset;
        private final long lastIndex;

        /** Whether the log begins at or before {@code startOffset}, and reaches beyond it. */
        private boolean started;

        private CompletableFuture<Void> forcing = CompletableFuture.completedFuture(null);

        LogWriter(Plan plan, CommitLog log) {
            this.log = log;
            this.startOffset = plan.logStartOffset();
            this.lastIndex = plan.point().lastIndex();
            this.started = log.startOffset() <= startOffset && log.endOffset() > startOffset;
        }

        void append(LogObject object, List<VerifiedFrame> frames) throws DamagedObjectException {
            List<VerifiedFrame> needed = frames.stream()
                    .filter(frame -> frame.entry().index() <= lastIndex)
                    .filter(frame -> frame.link().previous().endOffset() >= (started ? log.endOffset() : startOffset))
                    .toList();
            if (needed.isEmpty()) {
                return;
            }
            ChainPoint previous = needed.get(0).link().previous();
            if (!started) {
                log.reset(new ChainPoint(previous.index(), previous.term(), previous.headerCrc(), startOffset));
                started = true;
            }
            if (!isSameEntry(previous, Objects.requireNonNull(log.pointAfter(log.lastIndex())))) {
                throw new DamagedObjectException(
                        object.name(reader.points().backup()), "does not continue entry " + log.lastIndex(), null);
            }
            long before = log.endOffset();
            log.append(needed.stream().map(VerifiedFrame::entry).toList());
            if (log.endOffset() / FORCE_EVERY_BYTES != before / FORCE_EVERY_BYTES) {
                awaitForce();
                forcing = CompletableFuture.runAsync(log::force, reader.executor());
            }
        }

        /** Waits for the fsync that overlaps with the verification of the next frames. */
        void awaitForce() {
            try {
                forcing.join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof RuntimeException cause ? cause : e;
            }
        }
    }
}
