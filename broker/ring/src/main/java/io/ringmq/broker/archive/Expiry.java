package io.ringmq.broker.archive;

import io.ringmq.broker.message.StoreClock;
import io.ringmq.broker.proposal.DeadlineScheduler;
import io.ringmq.broker.state.ArchiveCommand;
import io.ringmq.broker.state.ArchiveCommand.QueueStart;
import io.ringmq.broker.state.Block;
import io.ringmq.broker.state.Pack;
import io.ringmq.broker.state.RetainedTopic;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.time.RingClock;
import io.ringmq.broker.topic.RetentionPolicy;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.store.record.ProposedRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Moves the starts of queues past the messages that have outlasted their topic's retention. It reads only the state, so
 * messages expire on time while the store is away. Only one thread at a time may use this class.
 */
final class Expiry implements DeadlineScheduler.Source {
    private static final long MAX_INTERVAL_MS = 60_000;

    /** A proposal takes no further topic once this many queues have been checked. */
    private static final int MAX_QUEUES = 1_024;

    /** The pause after the check of a topic is at least this multiple of its duration. */
    private static final int PAUSE_FACTOR = 10;

    /** The longest time for which a wall clock that has jumped ahead is not believed. */
    private static final long MAX_DOUBT_MS = TimeUnit.DAYS.toMillis(1);

    private final SharedState view;
    private final RetentionPolicy policy;
    private final RingClock clock;

    /** The next check of each topic, by the revision of its retention, so that a change is due at once. */
    private Map<Long, Long> dueMs = new HashMap<>();

    private long earliestMs;

    /** How far the wall clock is ahead of ring time, and the ring time since which it has been. */
    private long aheadMs;

    private long aheadSinceMs;

    Expiry(SharedState view, RetentionPolicy policy, RingClock clock) {
        this.view = view;
        this.policy = policy;
        this.clock = clock;
    }

    @Override
    public long earliestMs() {
        return earliestMs;
    }

    @Override
    public DeadlineScheduler.Round poll(long nowMs) {
        List<ProposedRecord> records = new ArrayList<>();
        Map<Long, Long> next = new HashMap<>();
        int queues = 0;
        earliestMs = Long.MAX_VALUE;
        for (RetainedTopic topic : view.archive().topics()) {
            long revision = topic.revision();
            long due = dueMs.getOrDefault(revision, nowMs);
            if (due <= nowMs && queues < MAX_QUEUES) {
                int[] queueIds = view.usedQueues(topic.name());
                queues += queueIds.length;
                due = check(topic, revision, queueIds, records);
            }
            next.put(revision, due);
            earliestMs = Math.min(earliestMs, due);
        }
        dueMs = next;
        return new DeadlineScheduler.Round(records, results -> {});
    }

    /** Adds the record of a topic if anything has expired, and returns the time of the next check. */
    private long check(RetainedTopic topic, long revision, int[] queueIds, List<ProposedRecord> records) {
        long startMs = clock.millis();
        long retentionMs = policy.retentionMs(topic);
        long wallMs = believedWallMs(retentionMs);
        // Read the extent first. A pack that is added during the check then lies after it.
        RetainedTopic.Extent extent = topic.extent();
        long firstPosition = extent.end().position();
        List<QueueStart> starts = new ArrayList<>();
        for (int queueId : queueIds) {
            long start = firstUnexpired(topic, queueId, wallMs - retentionMs);
            if (start > topic.start(queueId)) {
                starts.add(new QueueStart(queueId, start));
            }
            Block first = start < topic.archivedEnd(queueId)
                    ? view.archive().index().blockFrom(topic.id(), queueId, start)
                    : null;
            firstPosition = first == null ? firstPosition : Math.min(firstPosition, first.position());
        }
        Pack.Point firstPack = startOfPack(topic, extent, firstPosition);
        if (!starts.isEmpty() || !firstPack.equals(extent.start())) {
            records.add(new ArchiveCommand.Expire(topic.name(), revision, firstPack, starts).toRecord());
        }
        long intervalMs = Math.min(MAX_INTERVAL_MS, RetentionPolicy.precisionMs(retentionMs));
        return startMs + Math.max(intervalMs, PAUSE_FACTOR * (clock.millis() - startMs));
    }

    private Pack.Point startOfPack(RetainedTopic topic, RetainedTopic.Extent extent, long position) {
        if (position == extent.end().position()) {
            return extent.end();
        }
        Pack pack = view.archive().index().packAt(topic.id(), position);
        return pack == null ? extent.start() : pack.start();
    }

    private long firstUnexpired(RetainedTopic topic, int queueId, long cutoffMs) {
        long start = topic.start(queueId);
        if (topic.retentionMs() != TopicRetention.NONE) {
            return Math.max(start, view.queues().firstUnexpired(topic.name(), queueId, cutoffMs));
        }
        // The topic has returned to the retention of the ring, which deletes its messages from the log.
        return topic.hasBlocks(queueId)
                ? Math.max(
                        start,
                        Math.min(
                                topic.archivedEnd(queueId),
                                view.queues().firstUnexpired(topic.name(), queueId, cutoffMs)))
                : start;
    }

    /**
     * Returns the time with which store times are compared. A wall clock that is ahead of ring time is believed only
     * when it has been for the retention or a day, so a clock that is wrong for a while expires nothing early.
     */
    private long believedWallMs(long retentionMs) {
        long wallMs = clock.wallMs();
        long ringMs = clock.millis();
        if (Math.abs(wallMs - ringMs - aheadMs) > StoreClock.TOLERANCE_MS) {
            aheadMs = wallMs - ringMs;
            aheadSinceMs = ringMs;
        }
        return ringMs - aheadSinceMs >= Math.min(retentionMs, MAX_DOUBT_MS) ? wallMs : Math.min(wallMs, ringMs);
    }
}
