package io.ringmq.backup.upload;

import io.ringmq.backup.format.BackupException;
import io.ringmq.backup.format.BackupHistory;
import io.ringmq.backup.format.BackupId;
import io.ringmq.backup.format.Gap;
import io.ringmq.backup.format.HistoryObject;
import io.ringmq.backup.format.LogObject;
import io.ringmq.backup.format.LogRanges.Range;
import io.ringmq.backup.store.Content;
import io.ringmq.backup.store.ObjectStoreException;
import io.ringmq.backup.upload.PendingPoints.Point;
import io.ringmq.store.commitlog.ChainPoint;
import io.ringmq.store.commitlog.CommitLog;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extends the log in a backup while the replica leads, and otherwise follows the leader's progress in the listing. One
 * thread at a time calls {@link #run}, and any thread may call the other methods.
 */
final class LogUploader {
    private static final Logger LOG = LoggerFactory.getLogger(LogUploader.class);

    private final UploadTarget destination;
    private final LongSupplier uptimeMs;
    private final EndWriter endWriter;
    private final PendingPoints points = new PendingPoints();
    private final AtomicReference<@Nullable LogListing> replacement = new AtomicReference<>();
    private volatile Progress progress = Progress.NONE;
    private LogListing listing;
    private boolean ownsPrefix;
    private long listedTerm = -1;
    private long listedAtMs;
    private String listedName = "";
    private long lastObjectAtMs;
    private long confirmedTimeMs;

    private PendingPoints.@Nullable LeaderState uploadedState;
    private boolean repeatsHistory;
    private boolean slow;
    private boolean isAhead;

    /**
     * What the backup is known to have.
     *
     * @param range the last unbroken range, or null if there is none or it may belong to another history
     * @param pointIndex the index of the last entry that has a time, or 0
     * @param pointTimeMs the last time at which the ring had nothing beyond that entry
     * @param term the term in which this replica, as the leader, has found that its log continues the range; or 0
     */
    record Progress(@Nullable Range range, int holes, long pointIndex, long pointTimeMs, long term) {
        static final Progress NONE = new Progress(null, 0, 0, 0, 0);
    }

    LogUploader(UploadTarget destination, LongSupplier uptimeMs) {
        this.destination = destination;
        this.uptimeMs = uptimeMs;
        endWriter = new EndWriter(destination);
        listing = new LogListing(destination);
        lastObjectAtMs = uptimeMs.getAsLong();
    }

    Progress progress() {
        return progress;
    }

    /** Returns a failure that does not stop the uploads, or null. */
    @Nullable
    String warning() {
        return destination.leadingTerm() == 0 ? null : endWriter.problem();
    }

    void add(Point point) {
        points.add(point);
    }

    boolean hasPendingPoints() {
        return !points.isEmpty();
    }

    /** Makes the next run continue from a complete listing, which shows what others have deleted. */
    void replaceListing(LogListing complete) {
        replacement.set(complete);
    }

    /** Returns whether {@link #progress} reflects the last listing that was passed to {@link #replaceListing}. */
    boolean isCurrent() {
        return replacement.get() == null;
    }

    /** Does what is due. */
    void run() throws IOException {
        long term = destination.leadingTerm();
        LogListing complete = replacement.get();
        if (complete != null && complete != listing) {
            listing = complete;
            listedTerm = -1;
            endWriter.invalidate();
            repeatsHistory = true;
        }
        if (term != listedTerm
                || (term == 0 && (sinceMs(listedAtMs) >= destination.options().pollIntervalMs() || awaitsSegment()))) {
            list(term);
        }
        replacement.compareAndSet(complete, null);
        if (term != 0) {
            try {
                uploadPoints(term);
            } catch (ObjectStoreException e) {
                // The write may have taken effect, and some stores would refuse to repeat it.
                listedTerm = -1;
                throw e;
            }
        } else if (sinceMs(lastObjectAtMs) > destination.options().silenceMs()) {
            throw new BackupException("the leader has uploaded nothing for "
                    + TimeUnit.MILLISECONDS.toMinutes(sinceMs(lastObjectAtMs))
                    + " minutes; see its status, and check that backupUrl names the same store on all nodes");
        }
    }

    /** Returns whether a full segment is being uploaded. A follower cannot free it before a listing has shown it. */
    private boolean awaitsSegment() {
        CommitLog log = destination.source().log();
        Range range = listing.lastRange();
        long uploaded = range == null ? 0 : range.end().endOffset();
        return uploaded / log.segmentBytes() < log.endOffset() / log.segmentBytes()
                && sinceMs(lastObjectAtMs) < destination.options().silenceMs();
    }

    private long sinceMs(long earlierMs) {
        return uptimeMs.getAsLong() - earlierMs;
    }

    private void list(long term) throws IOException {
        if (!ownsPrefix) {
            requireOwnPrefix();
            ownsPrefix = true;
        }
        listing.update();
        // A listing that has replaced the last one may have had the new objects already.
        if (!listing.lastName().equals(listedName)) {
            listedName = listing.lastName();
            lastObjectAtMs = uptimeMs.getAsLong();
        }
        listedAtMs = uptimeMs.getAsLong();
        Range range = listing.lastRange();
        if (range != null) {
            requireSameHistory(range.end());
        }
        listedTerm = term;
        publish(progress.term == term ? term : 0);
    }

    private void requireOwnPrefix() throws IOException {
        BackupId id = destination.id();
        List<BackupId> found = BackupId.list(destination.store(), id.ring());
        if (found.isEmpty() || found.stream().anyMatch(other -> other.origin() == id.origin())) {
            return;
        }
        if (!destination.options().rings().isOfFormerRing(destination.store(), found.getLast())) {
            throw new BackupException("backupUrl has the backup of another cluster's ring " + id.ring() + ", in "
                    + found.get(0).directory() + "; give each cluster a prefix of its own. An upgraded ring also needs"
                    + " a new prefix if it was restored from files that are older than its first upload");
        }
        putIfAbsent(BackupHistory.successorName(id), new byte[0]);
    }

    /** Compares the end of the backup with the log, provided that the log has that place. */
    private void requireSameHistory(ChainPoint end) throws IOException {
        BackupSource source = destination.source();
        long committedIndex = source.committedIndex();
        if (end.index() == committedIndex) {
            ChainPoint own = source.log().pointAfter(end.index());
            if (own != null && !own.equals(end)) {
                throw diverged(end);
            }
        } else if (end.index() < committedIndex
                && end.index() >= source.log().start().index()) {
            try {
                FrameRange _ = FrameRange.read(source, end, end.index() + 1);
            } catch (BackupException e) {
                progress = Progress.NONE;
                throw e;
            }
        }
    }

    private BackupException diverged(ChainPoint end) {
        progress = Progress.NONE;
        return FrameRange.diverged(end);
    }

    private void uploadPoints(long term) throws IOException {
        for (Point point = nextPoint(); point != null && isCurrent(); point = nextPoint()) {
            Range range = listing.lastRange();
            if (range != null && point.index() < range.end().index()) {
                // Another leader has uploaded more, unless the ring had less even after the listing.
                points.done(point);
                isAhead = point.uptimeMs() > listedAtMs;
            } else {
                isAhead = false;
                upload(point, range, term);
            }
        }
        Range range = listing.lastRange();
        if (isAhead && range != null) {
            throw diverged(range.end());
        }
    }

    /** A slow store skips points, but only within one object. A target that kept moving would never be reached. */
    private @Nullable Point nextPoint() {
        Range range = listing.lastRange();
        long uploaded = Math.max(
                range == null ? 0 : range.end().endOffset(),
                destination.source().log().startOffset());
        return points.next(slow ? uploaded + FrameRange.MAX_BYTES : -1);
    }

    /** Uploads the next object on the way to a point. */
    private void upload(Point point, @Nullable Range range, long term) throws IOException {
        if (destination.leadingTerm() != term) {
            throw new UploadTarget.Deposed();
        }
        CommitLog log = destination.source().log();
        // With flush=async, the backup must not get ahead of this disk.
        log.force();
        ChainPoint start = log.start();
        if (point.index() <= start.index()) {
            points.done(point);
            return;
        }
        ChainPoint after = range == null ? start : continuation(range.end(), start, point);
        if (!isRedundant(point)) {
            uploadHistory(point);
            long startMs = uptimeMs.getAsLong();
            LogObject object = destination.upload(after, point.index(), point.timeMs());
            listing.add(object);
            lastObjectAtMs = uptimeMs.getAsLong();
            // One object for each point would never catch up with a store that is this slow.
            slow = sinceMs(startMs) > destination.options().intervalMs() / 2;
            if (object.lastIndex() < point.index()) {
                publish(term);
                return;
            }
        }
        uploadedState = point.leader();
        confirmedTimeMs = point.timeMs();
        publish(term);
        endWriter.update(point.index(), uptimeMs.getAsLong());
        points.done(point);
    }

    /** Uploads the history of a point if it has changed, and once after each survey, in case the object was lost. */
    private void uploadHistory(Point point) throws IOException {
        PendingPoints.LeaderState state = point.leader();
        if (repeatsHistory || !state.equals(uploadedState)) {
            byte[] content = destination.options().metadata(state.retired()).encode();
            HistoryObject object = new HistoryObject(
                    point.index(),
                    point.timeMs(),
                    state.term(),
                    state.logStartOffset(),
                    HistoryObject.checksum(content));
            putIfAbsent(object.name(destination.id()), content);
            repeatsHistory = false;
        }
    }

    /** Returns where the next object starts. If retention has overtaken the backup, it records the gap. */
    private ChainPoint continuation(ChainPoint end, ChainPoint logStart, Point point) throws IOException {
        if (end.index() >= logStart.index()) {
            requireSameHistory(end);
            return end;
        }
        Gap gap = new Gap(end.index(), logStart.index(), point.timeMs());
        putIfAbsent(gap.name(destination.id()), new byte[0]);
        LOG.warn(
                "ring {}: the entries {} to {} were deleted before their upload, so the backup has a gap",
                destination.id().ring(),
                gap.afterIndex() + 1,
                gap.lastIndex());
        return logStart;
    }

    /** Stores an object whose name determines its content, also in a store that refuses to overwrite. */
    private void putIfAbsent(String name, byte[] content) throws IOException {
        try {
            destination.store().put(name, Content.of(content));
        } catch (ObjectStoreException e) {
            String directory = name.substring(0, name.lastIndexOf('/') + 1);
            if (e.reason() != ObjectStoreException.Reason.REFUSED
                    || destination.store().list(directory, name.substring(0, name.length() - 1), 1).stream()
                            .noneMatch(entry -> entry.name().equals(name))) {
                throw e;
            }
        }
    }

    private boolean isRedundant(Point point) {
        LogObject last = listing.lastPoint();
        return last != null
                && last.lastIndex() == point.index()
                && point.leader().equals(uploadedState)
                && sinceMs(lastObjectAtMs) < destination.options().idleIntervalMs();
    }

    private void publish(long term) {
        LogObject point = listing.lastPoint();
        progress = new Progress(
                listing.lastRange(),
                Math.max(0, listing.ranges().size() - 1),
                point == null ? 0 : point.lastIndex(),
                point == null ? 0 : Math.max(point.timeMs(), confirmedTimeMs),
                term);
    }
}
