package io.ringmq.broker.retention;

import io.ringmq.broker.state.LocalPack;
import io.ringmq.broker.state.SharedState;
import io.ringmq.raft.RaftGroup;
import io.ringmq.raft.RaftPeer;
import io.ringmq.raft.rpc.DiskReport;
import io.ringmq.raft.rpc.DiskReport.Watermark;
import io.ringmq.raft.rpc.Introduction;
import io.ringmq.server.value.ByteSize;
import io.ringmq.store.commitlog.CommitLog;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees a replica's disk, in short steps: it moves the remaining messages of released segments into packs, deletes these segments, and
 * compacts, scrubs and repairs the packs. In between, it merges the key index. Nothing that it does changes what a consumer can get. One thread at a time may call {@link #step}.
 */
final class LogCleaner {
    /** The result of a step after which there is nothing to do. */
    static final long IDLE = Long.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(LogCleaner.class);
    private static final long POLL_MS = 20;
    private static final long RETRY_MS = 10_000;

    /** A log that grows more slowly does not suffer from this work. */
    private static final long QUIET_BYTES_PER_SECOND = 512 << 10;

    /** The most of the log that one job covers, which bounds the work on the key index. */
    private static final long MAX_RANGE_BYTES = 1L << 30;

    private enum Work {
        MOVE,
        REPAIR,
        COMPACTION
    }

    private final RaftGroup group;
    private final PackJob.Context context;
    private final SharedState view;
    private final DiskWatch disk;
    private final ReleaseLimit limit;
    private final LongSupplier uptimeMs;
    private final SegmentRelease segments;
    private final PackCompaction compaction;
    private final PackScrub scrub;
    private final Map<Work, Failure> failures = new ConcurrentSkipListMap<>();
    private @Nullable PackJob job;
    private Work work = Work.MOVE;
    private boolean isTidy;
    private boolean hasTrimmed = true;

    /** The position up to which the packs have every remaining message. */
    private long packedTo;

    /** The position from which the next repair is chosen, so that one that fails blocks no other. */
    private long repairFrom;

    private volatile boolean isWorking;
    private final AtomicLong copiedBytes = new AtomicLong();

    private record Failure(String text, long atMs) {}

    LogCleaner(RaftGroup group, PackJob.Context context, DiskWatch disk, ReleaseLimit limit, LongSupplier uptimeMs) {
        this.group = group;
        this.context = context;
        this.view = context.view();
        this.disk = disk;
        this.limit = limit;
        this.uptimeMs = uptimeMs;
        segments = new SegmentRelease(group, view, uptimeMs);
        compaction = new PackCompaction(context);
        scrub = new PackScrub(view.packs(), uptimeMs.getAsLong());
    }

    /** Returns why this replica cannot free or repair something, or null. Thread-safe, like the next four. */
    @Nullable
    String problem() {
        return failures.values().stream().map(Failure::text).findFirst().orElse(null);
    }

    /** Returns the size of the messages that this replica has written into packs since it was opened. */
    long copiedBytes() {
        return copiedBytes.get();
    }

    boolean isBusy() {
        return isWorking || segments.isPending();
    }

    boolean awaitsEntry() {
        return segments.awaitsEntry();
    }

    /** Returns whether this replica will free space, or would if the ring released its log up to a position. */
    boolean canShrink(long wantedStart) {
        boolean canMove = view.retention().isActive() && !failures.containsKey(Work.MOVE);
        return isBusy() || (canMove && wantedStart > group.log().startOffset()) || limit.waitsForUpload();
    }

    /** Takes a step, and returns the pause before the next. */
    long step(DiskReport own) {
        long startMs = uptimeMs.getAsLong();
        try {
            if (!isTidy) {
                isTidy = true;
                view.packs().tidy();
            }
            group.snapshots().takeDamagedPacks().forEach(view.packs()::suspect);
            DiskReport ofLeader = leadersDisk();
            // If the leader has deleted the log that this replica lacks, a copy will replace all its files.
            if (ofLeader != null && group.log().endOffset() < ofLeader.log().start()) {
                makeRoomForCopy(own, ofLeader);
                return IDLE;
            }
            isWorking = advance(own, startMs);
        } catch (IOException e) {
            failed(e);
        }
        if (isWorking) {
            return job != null && job.isWaiting() ? POLL_MS : pauseFactor() * (uptimeMs.getAsLong() - startMs);
        }
        // Merged keys take space twice until a compaction.
        if (own.watermark() == Watermark.NONE && view.mergeKeys()) {
            return pauseFactor() * (uptimeMs.getAsLong() - startMs);
        }
        return scrub.step(startMs)
                ? PackScrub.PAUSE_MS
                : segments.isPending() && own.watermark() != Watermark.NONE ? POLL_MS : IDLE;
    }

    /** Producers have priority while the disk has room. A move stops yielding first, because it may free nothing until a whole backlog is moved. */
    private long pauseFactor() {
        DiskWatch.Reading reading = disk.reading();
        if (reading.isUrgent() || (work == Work.MOVE && reading.watermark() != Watermark.NONE)) {
            return 0;
        }
        if (reading.bytesPerSecond() < QUIET_BYTES_PER_SECOND) {
            return 1;
        }
        return reading.watermark() == Watermark.NONE ? 30 : 10;
    }

    /** Returns whether there was work on packs. */
    private boolean advance(DiskReport own, long nowMs) throws IOException {
        CommitLog log = group.log();
        LocalPack last = view.packs().before(Long.MAX_VALUE);
        // After a crash, a pack may have messages that the state has yet to apply again. They would count as deleted.
        if (last != null
                && last.to() > Math.max(log.startOffset(), view.archive().endOfFullSegments(log))) {
            return false;
        }
        packedTo = Math.max(Math.max(packedTo, log.startOffset()), last == null ? 0 : last.to());
        long end = limit.find(own, packedTo);
        boolean isActive = view.retention().isActive();
        hasTrimmed &= !segments.step(
                isActive ? packedTo - packedTo % log.segmentBytes() : end,
                isActive ? limit.uploadedEnd(own.watermark()) : end,
                own.watermark());
        if (job == null && !hasTrimmed) {
            hasTrimmed = true;
            var _ = view.trimIndex();
        }
        if (job == null && isActive) {
            job = nextJob(end, nowMs, own.watermark());
        }
        if (job != null && !job.isWaiting() && job.step()) {
            finished(job);
            job = null;
            return true;
        }
        return job != null
                || (isActive
                        && mayTry(Work.COMPACTION, nowMs)
                        && compaction.isDue(nowMs, own.watermark().isAtLeast(Watermark.HIGH)));
    }

    private @Nullable PackJob nextJob(long end, long nowMs, Watermark watermark) throws IOException {
        if (view.packs().suspects().isEmpty()) {
            failures.remove(Work.REPAIR);
        } else if (mayTry(Work.REPAIR, nowMs)) {
            work = Work.REPAIR;
            PackJob repair = compaction.repair(view.packs().suspects().ceiling(repairFrom) == null ? 0 : repairFrom);
            repairFrom = repair == null ? 0 : repair.to();
            return requireRoom(repair);
        }
        // Moves and the steps of a walk take turns.
        if (mayTry(Work.COMPACTION, nowMs)
                && (work == Work.MOVE || packedTo >= end || !mayMove(nowMs))
                && compaction.isDue(nowMs, watermark.isAtLeast(Watermark.HIGH))) {
            work = Work.COMPACTION;
            failures.remove(work);
            return requireRoom(compaction.step());
        }
        work = Work.MOVE;
        if (packedTo >= end) {
            failures.remove(work);
        }
        return packedTo < end && mayMove(nowMs) ? nextMove(end) : null;
    }

    private boolean mayTry(Work kind, long nowMs) {
        Failure failure = failures.get(kind);
        return failure == null || nowMs - failure.atMs >= RETRY_MS;
    }

    /** A message takes space twice until its segment is deleted, so no further segment is begun while a segment's worth does. */
    private boolean mayMove(long nowMs) {
        long segmentBytes = group.log().segmentBytes();
        long twiceBytes = 0;
        for (LocalPack pack = view.packs().from(group.log().startOffset());
                pack != null;
                pack = view.packs().from(pack.to())) {
            twiceBytes += pack.sizeBytes();
        }
        return mayTry(Work.MOVE, nowMs)
                && (packedTo - packedTo % segmentBytes <= group.log().startOffset()
                        || twiceBytes < Math.max(segmentBytes, disk.roomForPacks() / 8));
    }

    private PackJob nextMove(long end) throws IOException {
        long segmentBytes = group.log().segmentBytes();
        long segmentEnd = packedTo - packedTo % segmentBytes + segmentBytes;
        requireRoom(view.queues().bytes(view.queues().keptIn(packedTo, segmentEnd)));
        PackJob move = PackJob.ofFirstPart(context, packedTo, Math.min(end, packedTo + MAX_RANGE_BYTES));
        return move.bytes() <= disk.roomForPacks() / 4 || move.to() <= segmentEnd
                ? move
                : PackJob.ofFirstPart(context, packedTo, segmentEnd);
    }

    private @Nullable PackJob requireRoom(@Nullable PackJob next) throws IOException {
        requireRoom(next == null ? 0 : next.bytes());
        return next;
    }

    private void requireRoom(long bytes) throws IOException {
        if (bytes > 0 && bytes > disk.roomForPacks()) {
            throw new IOException("the disk lacks " + ByteSize.format(bytes)
                    + " for a pack of needed messages; free that much, or consume the oldest backlog");
        }
    }

    private void finished(PackJob done) {
        copiedBytes.addAndGet(done.bytes());
        failures.remove(work);
        if (work == Work.MOVE) {
            packedTo = done.to();
            return;
        }
        hasTrimmed = false;
        segments.packsDeleted();
        if (work == Work.REPAIR) {
            compaction.repaired();
            LOG.info("ring {}: repaired the packs before {}", group.name(), done.to());
        }
    }

    private void failed(IOException cause) {
        isWorking = false;
        String text = String.valueOf(cause.getMessage());
        if (failures.put(work, new Failure(text, uptimeMs.getAsLong())) == null) {
            LOG.warn("ring {}: a pack cannot be written: {}", group.name(), text);
        }
        close();
    }

    private @Nullable DiskReport leadersDisk() {
        RaftPeer leader = group.leader();
        return leader == null
                ? null
                : group.membership()
                        .introductions()
                        .known()
                        .getOrDefault(leader, Introduction.NONE)
                        .disk();
    }

    /**
     * Deletes the old files if the copy does not fit beside them. Their messages count as damaged, in case the copy never arrives.
     * The packs go last, because the copy may link them.
     */
    private void makeRoomForCopy(DiskReport own, DiskReport ofLeader) throws IOException {
        if (ofLeader.log().sizeBytes() <= own.untilFullBytes()) {
            return;
        }
        close();
        CommitLog log = group.log();
        if (view.retention().isActive()) {
            view.packs().giveUpFrom(log.startOffset());
        }
        if (log.deletableBefore() + log.segmentBytes() < log.endOffset()) {
            group.snapshots().truncateLog();
        }
        if (log.startOffset() < log.deletableBefore()) {
            LOG.warn(
                    "ring {}: this replica is too far behind, so it deletes its old log to make room for a copy",
                    group.name());

            var _ = segments.delete(log.endOffset());
        } else if (own.watermark() == Watermark.FULL && view.packs().sizeBytes() > 0) {
            LOG.warn(
                    "ring {}: this replica is too far behind and its disk is full, so it deletes its packs to make room for a copy",
                    group.name());
            view.packs().discard(log.startOffset());
        }
    }

    /** Abandons the current job. */
    void close() {
        PackJob abandoned = job;
        job = null;
        try {
            if (abandoned != null) {
                abandoned.abandon();
            }
        } catch (IOException e) {
            LOG.warn("ring {}: an unfinished pack stays until the next one is written", group.name(), e);
        }
    }
}
