package io.ringmq.raft.install;

import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import io.ringmq.raft.rpc.CopyChannel;
import io.ringmq.raft.snapshot.InstallDirectory;
import io.ringmq.raft.snapshot.Manifest;
import io.ringmq.raft.snapshot.SnapshotException;
import io.ringmq.raft.snapshot.SnapshotOptions.InstallOptions;
import io.ringmq.store.commitlog.ChainPoint;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.CommitLogOptions;
import io.ringmq.store.commitlog.CopiedFrames;
import io.ringmq.store.commitlog.CorruptLogException;
import io.ringmq.store.commitlog.FlushMode;
import io.ringmq.store.commitlog.FrameInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings this replica up to the leader's snapshot. A failed attempt keeps what it has verified, and the next attempt
 * resumes from there. One thread copies at a time.
 *
 * <p>If the leader still has the bytes of the missing entries, they are appended as entries while the group keeps
 * running. If not, or if this replica is empty, the log and state are copied to a separate directory and then replace
 * the replica's own. Packs can be far larger than the log, so they are copied first, in rounds during which the leader may
 * delete its log. Each round continues with the leader's newest snapshot.
 */
public final class ReplicaCopier implements SnapshotInstaller.Copier {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaCopier.class);

    private static final int FAILURE_PAUSE_MS = 1000;

    /** A copy is forced in small steps, because the forces of other rings on the same disk queue behind it. */
    private static final int FORCE_EVERY_BYTES = 4 << 20;

    /** A round ends with the first file after this time. Until then, the leader keeps the packs that it has replaced. */
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String group;
    private final CopyTarget target;
    private final CommitLogOptions logOptions;
    private final @Nullable InstallOptions install;
    private final Environment environment;
    private final CopyRateLimiter rateLimiter;

    /**
     * The process resources that a copy uses.
     *
     * @param channels opens a connection to a peer
     * @param background preallocates space beyond the end of a log
     * @param nanoClock the clock for the rate limit
     */
    public record Environment(Function<Endpoint, CopyChannel> channels, Executor background, LongSupplier nanoClock) {}

    /**
     * Creates a copier.
     *
     * @param logOptions the options of the group's log
     * @param install null if this replica can only append entries and cannot install a snapshot
     */
    public ReplicaCopier(
            String group,
            CopyTarget target,
            CommitLogOptions logOptions,
            @Nullable InstallOptions install,
            Environment environment) {
        this.group = group;
        this.target = target;
        this.logOptions = logOptions;
        this.install = install;
        this.environment = environment;
        this.rateLimiter = new CopyRateLimiter(
                install == null ? Long.MAX_VALUE : install.bytesPerSecond(), environment.nanoClock());
    }

    @Override
    public boolean copy(Endpoint peer) throws IOException, InterruptedException {
        try (CopyClient leader = new CopyClient(group, environment.channels().apply(peer), rateLimiter)) {
            return copy(peer, leader);
        }
    }

    @Override
    public void pauseAfterFailure() throws InterruptedException {
        rateLimiter.await(() -> false, FAILURE_PAUSE_MS);
    }

    @Override
    public void stop() {
        rateLimiter.stop();
    }

    private boolean copy(Endpoint peer, CopyClient leader) throws IOException, InterruptedException {
        CopyOffer offer = install == null ? leader.open() : copyPacks(leader, install.directory());
        boolean replacing = install != null && mustReplace(offer);
        if (install != null && replacing) {
            replace(leader, offer, install.directory());
        } else {
            if (install != null) {
                install.directory().discard();
            }
            if (!hasSnapshotEntry(offer.manifest())) {
                catchUp(peer, leader, offer);
            }
        }
        leader.end();
        return replacing;
    }

    /** Copies the state until one round has taken all that was left of it, and returns the offer of the next session. */
    private CopyOffer copyPacks(CopyClient leader, InstallDirectory directory)
            throws IOException, InterruptedException {
        CopyOffer offer = leader.open();
        for (boolean isDone = false;
                !isDone
                        && mustReplace(offer)
                        && offer.manifest().files().stream().anyMatch(Manifest.StateFile::isPack);
                offer = leader.open()) {
            LOG.info(
                    "Group {}: copying the packs of the snapshot at index {}",
                    group,
                    offer.manifest().index());
            leader.releaseLog();
            directory.begin(offer.manifest());
            long startNanos = environment.nanoClock().getAsLong();
            Iterator<Manifest.StateFile> files = offer.manifest().files().iterator();
            while (files.hasNext() && environment.nanoClock().getAsLong() - startNanos < ROUND_NANOS) {
                copyFile(leader, directory, files.next());
            }
            isDone = !files.hasNext();
            leader.end();
        }
        return offer;
    }

    private boolean hasSnapshotEntry(Manifest manifest) {
        ChainPoint point = target.pointAfter(manifest.index());
        return point != null && point.term() == manifest.term();
    }

    private boolean mustReplace(CopyOffer offer) {
        long applied = target.appliedPoint().index();
        return !hasSnapshotEntry(offer.manifest())
                && (applied == 0 || applied < offer.logStart().index());
    }

    private void catchUp(Endpoint peer, CopyClient leader, CopyOffer offer) throws IOException, InterruptedException {
        ChainPoint from = target.appliedPoint();
        if (from.index() < offer.logStart().index()) {
            throw new IOException("entries from " + (from.index() + 1)
                    + " on are missing here, but the leader has them only" + " from "
                    + (offer.logStart().index() + 1) + " on, and this replica cannot take in a snapshot");
        }
        LOG.info(
                "Group {}: copying entries {} to {}",
                group,
                from.index() + 1,
                offer.manifest().index());
        receive(leader, offer, from, (previous, entries) -> {
            while (!target.append(peer, previous, entries)) {
                rateLimiter.pause();
            }
        });
    }

    /** Receives the frames of one part of the log. */
    private interface Sink {
        void accept(ChainPoint previous, List<FrameInput> entries) throws IOException, InterruptedException;
    }

    /**
     * Receives the log from a position up to the offered snapshot. The next part is requested while the current one is
     * being stored.
     */
    private void receive(CopyClient leader, CopyOffer offer, ChainPoint from, Sink sink)
            throws IOException, InterruptedException {
        CopiedFrames frames = new CopiedFrames(logOptions.segmentBytes(), from);
        long last = offer.manifest().index();
        CompletableFuture<GetFileResponse> pending = leader.log(from.index() + 1);
        while (frames.end().index() < last) {
            ByteBuffer part = leader.awaitPart(pending);
            ChainPoint previous = frames.end();
            List<FrameInput> entries = verifyFrames(frames, part);
            if (frames.end().index() < last) {
                pending = leader.log(frames.end().index() + 1);
            }
            sink.accept(previous, entries);
        }
        if (!frames.end().equals(offer.manifest().point())) {
            throw new IOException("the copied log does not end where the snapshot does: " + frames.end() + ", not "
                    + offer.manifest().point());
        }
    }

    private static List<FrameInput> verifyFrames(CopiedFrames frames, ByteBuffer part) throws IOException {
        try {
            List<FrameInput> entries = frames.accept(part);
            if (entries.isEmpty()) {
                throw new IOException("an empty part of the log was received");
            }
            return entries;
        } catch (CorruptLogException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void replace(CopyClient leader, CopyOffer offer, InstallDirectory directory)
            throws IOException, InterruptedException {
        Manifest manifest = offer.manifest();
        LOG.info(
                "Group {}: copying the snapshot at index {} ({} bytes of state) and the log from physical offset {} on",
                group,
                manifest.index(),
                manifest.stateBytes(),
                offer.logStart().endOffset());
        directory.begin(manifest);
        // The log comes first, because the leader can delete what has been copied of it.
        copyLog(leader, offer, directory);
        for (Manifest.StateFile file : manifest.files()) {
            copyFile(leader, directory, file);
        }
    }

    /** Copies a file, unless it is a pack that is damaged on the leader. The state then fetches its messages from any replica. */
    private void copyFile(CopyClient leader, InstallDirectory directory, Manifest.StateFile file)
            throws IOException, InterruptedException {
        try {
            if (!directory.isFinished(file)) {
                receiveFile(leader, directory, file);
            }
        } catch (IOException e) {
            if (!file.isPack() || leader.verifyPack(file.name())) {
                throw e;
            }
            LOG.warn("Group {}: the pack {} is damaged on the leader, and is left out of the copy", group, file.name());
            directory.discard(file);
        }
    }

    private void receiveFile(CopyClient leader, InstallDirectory directory, Manifest.StateFile file)
            throws IOException, InterruptedException {
        long copied = directory.copiedBytes(file);
        while (copied < file.sizeBytes()) {
            ByteBuffer part = leader.state(file.name(), copied);
            copied += part.remaining();
            if (!part.hasRemaining()) {
                throw new IOException("file " + file.name() + " ends at byte " + copied);
            }
            directory.append(file, part);
        }
        if (copied == 0) {
            directory.append(file, ByteBuffer.allocate(0));
        }
        try {
            directory.finish(file);
        } catch (SnapshotException e) {
            if (!file.isPack()) {
                leader.reportDamage();
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    private void copyLog(CopyClient leader, CopyOffer offer, InstallDirectory directory)
            throws IOException, InterruptedException {
        CommitLog log = openCopiedLog(directory);
        try {
            ChainPoint end = log.pointAfter(log.lastIndex());
            if (end == null
                    || end.index() == 0
                    || end.index() < offer.logStart().index()
                    // The snapshot may lack the packs of what another leader had deleted.
                    || log.start().index() > offer.logStart().index()) {
                log.reset(offer.logStart());
                end = offer.logStart();
            }
            if (log.startOffset() < offer.logStart().endOffset()) {
                log.truncatePrefix(Math.min(end.index(), offer.logStart().index() + 1) + 1);
                log.deleteSegmentsBefore(offer.logStart().endOffset());
            }
            if (end.index() < offer.manifest().index()) {
                receive(leader, offer, end, forcingSink(log));
            }
            log.force();
            ChainPoint reached = log.pointAfter(offer.manifest().index());
            if (!offer.manifest().point().equals(reached)) {
                log.reset(offer.logStart());
                throw new IOException(
                        "the previously copied part of the log belongs to another history; starting over");
            }
        } finally {
            log.close();
        }
    }

    private static Sink forcingSink(CommitLog log) {
        return (previous, entries) -> {
            log.append(entries);
            if (log.endOffset() / FORCE_EVERY_BYTES != previous.endOffset() / FORCE_EVERY_BYTES) {
                log.force();
            }
        };
    }

    private CommitLog openCopiedLog(InstallDirectory directory) throws IOException {
        // Whatever a power failure loses since the last force is copied again.
        CommitLogOptions options = logOptions.withFlushMode(FlushMode.ASYNC);
        try {
            return CommitLog.open(directory.logDisk(), options, environment.background());
        } catch (CorruptLogException e) {
            LOG.warn("Group {}: the log that was being copied is damaged, it is copied anew", group, e);
            directory.discardLog();
            return CommitLog.open(directory.logDisk(), options, environment.background());
        }
    }

    /** The local replica as the target of a copy. */
    public interface CopyTarget {

        /** Returns the position after the last entry that is applied and stored here. */
        ChainPoint appliedPoint();

        /** Returns the position after an entry, or null if the log does not hold it. */
        @Nullable
        ChainPoint pointAfter(long index);

        /**
         * Appends committed entries as if the leader had sent them.
         *
         * @param source the peer that they come from; they also count as its heartbeat
         * @param previous the entry before them
         * @return false if the node is busy and the call must be retried
         * @throws IOException if the entries are refused because the source is no longer the leader
         */
        boolean append(Endpoint source, ChainPoint previous, List<FrameInput> entries)
                throws IOException, InterruptedException;
    }
}
