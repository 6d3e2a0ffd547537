package io.ringmq.broker.retention;

import io.ringmq.broker.state.RetainedTopic;
import io.ringmq.broker.state.RetentionCommand.Release;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.raft.GroupMembership;
import io.ringmq.raft.RaftGroup;
import io.ringmq.raft.RaftPeer;
import io.ringmq.raft.rpc.DiskReport;
import io.ringmq.raft.rpc.DiskReport.Watermark;
import io.ringmq.raft.rpc.Introduction;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.queue.QueueEntry;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Decides how much of its log a replica releases. One thread at a time may call {@link #find}; the other methods are thread-safe. */
final class ReleaseLimit {
    /** Segments are released without waiting for their age if less than this part of them is left. */
    private static final double SPARSE_SHARE = 0.4;

    private static final long MIN_PAUSE_MS = 1_000;
    private static final long UNHURRIED_MS = 10_000;
    private static final int PAUSE_FACTOR = 20;

    private final RaftGroup group;
    private final SharedState view;
    private final Needs.Sources needs;
    private final ReleaseRules rules;
    private final Supplier<BackupHold> uploads;
    private final LongSupplier uptimeMs;
    private long found;
    private long searchedMs = Long.MIN_VALUE / 2;
    private long tookMs;
    private List<Long> searched = List.of();

    ReleaseLimit(
            RaftGroup group,
            Needs.Sources needs,
            ReleaseRules rules,
            Supplier<BackupHold> uploads,
            LongSupplier uptimeMs) {
        this.group = group;
        this.view = needs.view;
        this.needs = needs;
        this.rules = rules;
        this.uploads = uploads;
        this.uptimeMs = uptimeMs;
    }

    /** Returns the end of the full segments that the backup and the archive do not need. */
    long uploadedEnd(Watermark watermark) {
        BackupHold hold = uploads.get();
        long full = view.archive().endOfFullSegments(group.log());
        return hold.allowsGaps() && watermark.isAtLeast(Watermark.HIGH)
                ? full
                : floor(Math.min(full, hold.fromOffset()));
    }

    /** Returns whether a full segment is kept, even on a full disk, because it has not been uploaded. */
    boolean waitsForUpload() {
        return Math.max(uploadedEnd(Watermark.FULL), group.log().startOffset())
                < view.archive().endOfFullSegments(group.log());
    }

    private long floor(long position) {
        return position - position % group.log().segmentBytes();
    }

    /** Returns the segment boundary up to which the log is released, given that it is in packs up to a position. */
    long find(DiskReport own, long packedTo) {
        long startMs = uptimeMs.getAsLong();
        boolean isActive = view.retention().isActive();
        long pauseMs = isActive
                        || own.watermark() != Watermark.NONE
                        || group.log().endOffset() - group.log().startOffset()
                                > own.log().maxBytes()
                ? MIN_PAUSE_MS
                : UNHURRIED_MS;
        if (startMs - searchedMs >= Math.max(pauseMs, PAUSE_FACTOR * tookMs) && (found <= packedTo || !isActive)) {
            searchedMs = startMs;
            found = isActive ? sparseEnd(packedTo) : unneededEnd(own);
            tookMs = uptimeMs.getAsLong() - startMs;
        }
        return Math.min(
                uploadedEnd(own.watermark()),
                Math.max(found, view.retention().release().releasedBefore()));
    }

    /** Below feature level 6 nothing is moved, so a replica deletes only the segments before the first message that it must keep. */
    private long unneededEnd(DiskReport own) {
        Release goal = rules.bySize(Stream.of(own)).max(rules.byAge(own.watermark()));
        long end = goal.releasedBefore();
        if (end <= group.log().startOffset()) {
            return 0;
        }
        Needs current = new Needs(needs);
        for (TopicConfig config : view.topics()) {
            TopicNeeds topic = current.of(config.name(), goal.agedBefore());
            end = topic == null
                    ? end
                    : Math.min(end, topic.firstPosition(topic.unneededBefore(goal.releasedBefore(), any -> true)));
        }
        return floor(end);
    }

    /**
     * Returns the end of the first segments that are mostly deleted. The segment after them counts too, so that messages which expire
     * one after the other are not moved shortly before they do.
     */
    private long sparseEnd(long from) {
        CommitLog log = group.log();
        long limit = floor(Math.min(neededByOthers(), view.archive().endOfFullSegments(log)));
        List<Long> inputs = List.of(view.retention().deletions(), from, limit);
        if (inputs.equals(searched) || (view.retention().deletions() == 0 && !searched.isEmpty())) {
            return 0;
        }
        searched = inputs;
        for (long segments = 1, end = from; end < limit; segments *= 2) {
            end = Math.min(limit, floor(from) + segments * log.segmentBytes());
            long judgedEnd = Math.min(end + log.segmentBytes(), log.endOffset());
            if (isSparse(from, end) && isSparse(from, judgedEnd)) {
                // The next search continues at once.
                searchedMs = Long.MIN_VALUE / 2;
                return end;
            }
        }
        return 0;
    }

    private boolean isSparse(long from, long to) {
        return view.queues().bytes(view.queues().keptIn(from, to)) < SPARSE_SHARE * (to - from);
    }

    /** Returns the position from which a member that is behind needs this log, or from which it has archived messages, which are not moved. */
    private long neededByOthers() {
        GroupMembership.MembershipView members = group.membership().view();
        Map<RaftPeer, Introduction> known = group.membership().introductions().known();
        long position = Stream.concat(members.voters().stream(), members.learners().stream())
                .filter(member -> !member.equals(group.self()))
                .map(member -> known.getOrDefault(member, Introduction.NONE).disk())
                .mapToLong(disk -> disk == null ? 0 : disk.log().end())
                .min()
                .orElse(Long.MAX_VALUE);
        for (RetainedTopic topic : view.archive().topics()) {
            for (int queueId : topic.extent().bytes() == 0 ? new int[0] : view.usedQueues(topic.name())) {
                for (QueueEntry first :
                        view.queues().readFromLog(topic.name(), queueId, view.firstInLog(topic.name(), queueId), 1)) {
                    position = Math.min(position, first.physicalOffset());
                }
            }
        }
        return position;
    }
}
