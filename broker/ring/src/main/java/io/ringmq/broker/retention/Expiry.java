package io.ringmq.broker.retention;

import io.ringmq.broker.message.StoreClock;
import io.ringmq.broker.proposal.DeadlineScheduler;
import io.ringmq.broker.state.ArchiveCommand;
import io.ringmq.broker.state.ArchiveCommand.QueueStart;
import io.ringmq.broker.state.Block;
import io.ringmq.broker.state.Pack;
import io.ringmq.broker.state.RetainedTopic;
import io.ringmq.broker.state.RetentionCommand;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.time.RingClock;
import io.ringmq.broker.topic.RetentionPolicy;
import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.body.LossBody.Reason;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.store.record.ProposedRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves the starts of queues past the messages that have outlasted their topic's retention, or the ring's default. It reads only the state, so
 * messages expire on time while the store is away. Only one thread at a time may use this class.
 */
final class Expiry implements DeadlineScheduler.Source {
    private static final long MAX_INTERVAL_MS = 60_000;
    private static final long PACKS_FOLLOW_MS = 5_000;

    /** A proposal takes no further topic once this many queues have been checked. */
    private static final int MAX_QUEUES = 1_024;

    /** The pause after the check of a topic is at least this multiple of its duration. */
    private static final int PAUSE_FACTOR = 10;

    /** The longest time for which a wall clock that has jumped ahead is not believed. */
    private static final long MAX_DOUBT_MS = TimeUnit.DAYS.toMillis(1);

    private final SharedState view;
    private final RetentionPolicy policy;
    private final Needs.Sources needs;
    private final RingClock clock;

    /** The next check of each topic. The key has its retention, so that a change is due at once. */
    private Map<Check, Long> dueMs = new HashMap<>();

    private long earliestMs;

    /** How far the wall clock is ahead of ring time, and the ring time since which it has been. */
    private long aheadMs;

    private long aheadSinceMs;

    private record Check(String topic, long revision, long maxAgeMs) {}

    Expiry(Needs.Sources needs, RingClock clock) {
        this.view = needs.view;
        this.policy = needs.policy;
        this.needs = needs;
        this.clock = clock;
    }

    @Override
    public long earliestMs() {
        return earliestMs;
    }

    @Override
    public DeadlineScheduler.Round poll(long nowMs) {
        List<ProposedRecord> records = new ArrayList<>();
        Map<Check, Long> next = new HashMap<>();
        int queues = 0;
        earliestMs = Long.MAX_VALUE;
        for (Check check : checks()) {
            long due = dueMs.getOrDefault(check, nowMs);
            if (due <= nowMs && queues < MAX_QUEUES) {
                queues += view.usedQueues(check.topic).length;
                due = run(check, records);
            }
            next.put(check, due);
            earliestMs = Math.min(earliestMs, due);
        }
        dueMs = next;
        return new DeadlineScheduler.Round(records, results -> {});
    }

    /** Lists the topics that have or had a retention. The revision is read before the retention. */
    private List<Check> checks() {
        Stream<String> names = policy.defaultRetentionMs() == TopicRetention.NONE
                ? view.archive().topics().stream().map(RetainedTopic::name)
                : view.topics().stream().map(TopicConfig::name).sorted();
        return names.flatMap(name -> Stream.ofNullable(view.topic(name)))
                .map(config -> {
                    RetainedTopic retained = view.archive().topic(config.name());
                    return new Check(
                            config.name(), retained == null ? 0 : retained.revision(), policy.maxAgeMs(config));
                })
                .toList();
    }

    /** Adds the records of a topic if anything has expired, and returns the time of the next check. */
    private long run(Check check, List<ProposedRecord> records) {
        long startMs = clock.millis();
        RetainedTopic retained = view.archive().topic(check.topic);
        long retentionMs = Math.min(check.maxAgeMs, retained == null ? Long.MAX_VALUE : policy.retentionMs(retained));
        long intervalMs = Math.min(MAX_INTERVAL_MS, RetentionPolicy.precisionMs(retentionMs));
        TopicNeeds topic =
                needs.recent().of(check.topic, view.retention().release().agedBefore());
        TopicConfig config = view.topic(check.topic);
        // The record holds for the revision of the needs, so the retention must still be the same after it.
        if (topic == null || config == null || policy.maxAgeMs(config) != check.maxAgeMs) {
            return startMs + intervalMs;
        }
        IntToLongFunction start = firstUnexpired(topic, retained, check.maxAgeMs);
        boolean isActive = view.retention().isActive();
        RetentionCommand.Trim trim = topic.trim(
                start,
                retained != null && retained.retentionMs() != TopicRetention.NONE
                        ? Reason.RETENTION
                        : Reason.DEFAULT_RETENTION);
        if (trim != null && isActive) {
            records.add(trim.toRecord());
        }
        if (retained != null) {
            // The packs follow in the next check, because the other record may be skipped.
            expire(retained, check.revision, trim == null || isActive ? List.of() : trim.starts(), records);
            intervalMs = trim != null && isActive && retained.extent().bytes() > 0
                    ? Math.min(intervalMs, PACKS_FOLLOW_MS)
                    : intervalMs;
        }
        return startMs + Math.max(intervalMs, PAUSE_FACTOR * (clock.millis() - startMs));
    }

    /** Adds the record that raises starts, and expires the packs before them, if there are any such. */
    private void expire(RetainedTopic topic, long revision, List<QueueStart> starts, List<ProposedRecord> records) {
        // Read the extent first. A pack that is added during the check then lies after it.
        RetainedTopic.Extent extent = topic.extent();
        Map<Integer, Long> raised = starts.stream().collect(Collectors.toMap(QueueStart::queueId, QueueStart::offset));
        long firstPosition = extent.end().position();
        for (int queueId : view.usedQueues(topic.name())) {
            long start = raised.getOrDefault(queueId, topic.start(queueId));
            Block first = start < topic.archivedEnd(queueId)
                    ? view.archive().index().blockFrom(topic.id(), queueId, start)
                    : null;
            firstPosition = first == null ? firstPosition : Math.min(firstPosition, first.position());
        }
        Pack.Point firstPack = startOfPack(topic, extent, firstPosition);
        if (!starts.isEmpty() || !firstPack.equals(extent.start())) {
            records.add(new ArchiveCommand.Expire(topic.name(), revision, firstPack, starts).toRecord());
        }
    }

    private Pack.Point startOfPack(RetainedTopic topic, RetainedTopic.Extent extent, long position) {
        if (position == extent.end().position()) {
            return extent.end();
        }
        Pack pack = view.archive().index().packAt(topic.id(), position);
        return pack == null ? extent.start() : pack.start();
    }

    private IntToLongFunction firstUnexpired(TopicNeeds topic, @Nullable RetainedTopic retained, long maxAgeMs) {
        boolean hasReturned = retained != null && retained.retentionMs() == TopicRetention.NONE;
        long cutoffMs = maxAgeMs == Long.MAX_VALUE ? 0 : believedWallMs(maxAgeMs) - maxAgeMs;
        long oldMs = believedWallMs(policy.logRetentionMs()) - policy.logRetentionMs();
        return queueId -> {
            long start = maxAgeMs == Long.MAX_VALUE ? 0 : view.queues().firstUnexpired(topic.name(), queueId, cutoffMs);
            if (retained == null || !hasReturned || !retained.hasBlocks(queueId)) {
                return start;
            }
            // The topic has given up its own retention, so its archive stays only while it is young or needed.
            long old =
                    Math.min(retained.archivedEnd(queueId), view.queues().firstUnexpired(topic.name(), queueId, oldMs));
            return Math.max(start, Math.min(old, topic.neededFrom(queueId, Holder.Kind::needsMessages)));
        };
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
