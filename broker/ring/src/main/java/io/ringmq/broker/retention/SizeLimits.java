package io.ringmq.broker.retention;

import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.proposal.DeadlineScheduler;
import io.ringmq.broker.state.RetentionCommand;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.time.RingClock;
import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.body.LossBody.Reason;
import io.ringmq.remoting.body.StorageBody;
import io.ringmq.remoting.message.TopicSizeLimit;
import io.ringmq.server.value.ByteSize;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.record.ProposedRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntToLongFunction;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps topics within their size limits, on the leader. Finished messages give way first. Then the topic refuses sends, or drops its oldest
 * messages. Only one thread at a time may poll; {@link #admit} and {@link #refusal} are thread-safe.
 */
final class SizeLimits implements DeadlineScheduler.Source {
    /** The pause between the checks of a topic that gets sends, and of one that does not. */
    private static final long BUSY_MS = 50;

    private static final long IDLE_MS = 1_000;
    private static final int PAUSE_FACTOR = 4;

    /** A topic is trimmed to its limit, or less by at most this part of it, as a divisor. */
    private static final int PRECISION_DIVISOR = 50;

    private final SharedState view;
    private final Needs.Sources needs;
    private final CommitLog log;
    private final RingClock clock;
    private final Map<String, Usage> topics = new ConcurrentSkipListMap<>();
    private long topicVersion = -1;
    private long earliestMs;

    /** A topic's held bytes at its last check, and what was sent since. */
    private static final class Usage {
        final TopicConfig config;
        final TopicSizeLimit limit;
        final AtomicLong sentBytes = new AtomicLong();
        volatile long heldBytes;
        volatile @Nullable Holder holder;
        volatile boolean hasRefused;
        long checkedMs = Long.MIN_VALUE / 2;
        long tookMs;

        Usage(TopicConfig config, TopicSizeLimit limit) {
            this.config = config;
            this.limit = limit;
        }

        long dueMs() {
            return checkedMs + Math.max(sentBytes.get() > 0 || hasRefused ? BUSY_MS : IDLE_MS, PAUSE_FACTOR * tookMs);
        }
    }

    SizeLimits(Needs.Sources needs, CommitLog log, RingClock clock) {
        this.view = needs.view;
        this.needs = needs;
        this.log = log;
        this.clock = clock;
    }

    @SuppressWarnings(
            "ReferenceEquality") // a changed topic has a new configuration, and sends must not compare all its fields
    private @Nullable Usage usage(TopicConfig config) {
        if (!config.attributes().containsKey(TopicSizeLimit.ATTRIBUTE)
                || !view.retention().isActive()) {
            return null;
        }
        Usage known = topics.get(config.name());
        if (known != null && known.config == config) {
            return known;
        }
        TopicSizeLimit limit = config.compacted() ? null : TopicSizeLimit.of(config.attributes());
        return limit == null
                ? null
                : topics.merge(config.name(), new Usage(config, limit), (before, changed) -> {
                    changed.heldBytes = before.heldBytes + before.sentBytes.get();
                    changed.holder = before.holder;
                    return changed;
                });
    }

    /**
     * Counts a send, and returns whether the topic's next check is sooner because of it.
     *
     * @throws RefusedException if the topic's limit leaves no room for it
     */
    boolean admit(TopicConfig config, long bytes) {
        Usage usage = usage(config);
        if (usage == null) {
            return false;
        }
        if (bytes > usage.limit.bytes()) {
            throw new RefusedException(
                    Refusal.Reason.TOO_LARGE,
                    "the send is larger than the size limit of topic " + config.name() + ", "
                            + ByteSize.format(usage.limit.bytes()) + "; raise the limit");
        }
        long before = usage.sentBytes.getAndAdd(bytes);
        if (!usage.limit.dropsOldest() && usage.heldBytes + before >= usage.limit.bytes()) {
            usage.sentBytes.addAndGet(-bytes);
            usage.hasRefused = true;
            throw new RefusedException(Refusal.Reason.OVER_BUDGET, describe(usage));
        }
        return before == 0;
    }

    /** Returns why a topic refuses sends, or null. */
    @Nullable
    String refusal(String topic) {
        Usage usage = topics.get(topic);
        return usage == null || usage.limit.dropsOldest() || usage.heldBytes < usage.limit.bytes()
                ? null
                : describe(usage);
    }

    private static String describe(Usage usage) {
        String topic = usage.config.name();
        Holder holder = usage.holder;
        return "topic " + topic + " has reached its size limit of " + ByteSize.format(usage.limit.bytes())
                + (holder == null
                        ? "; let its groups catch up"
                        : ", and keeps its messages for " + holder.describe() + "; " + holder.cure(topic))
                + ", or raise the limit with 'ringmq topic change " + topic + " --size-limit SIZE'";
    }

    @Override
    public long earliestMs() {
        return earliestMs;
    }

    @Override
    public DeadlineScheduler.Round poll(long nowMs) {
        long version = view.topicVersion();
        if (version != topicVersion) {
            topicVersion = version;
            topics.keySet()
                    .retainAll(view.topics().stream()
                            .filter(config -> usage(config) != null)
                            .map(TopicConfig::name)
                            .collect(Collectors.toSet()));
        }
        List<ProposedRecord> records = new ArrayList<>();
        int cost = 0;
        earliestMs = Long.MAX_VALUE;
        for (Usage usage : topics.values()) {
            if (usage.dueMs() <= nowMs && cost < Trimming.MAX_QUEUES) {
                cost += check(usage, records);
            }
            earliestMs = Math.min(earliestMs, usage.dueMs());
        }
        return new DeadlineScheduler.Round(records, results -> {});
    }

    /** Measures a topic, adds the record that trims it, and returns the cost. */
    private int check(Usage usage, List<ProposedRecord> records) {
        usage.checkedMs = clock.millis();
        long sentBytes = usage.sentBytes.get();
        TopicNeeds topic = needs.recent()
                .of(usage.config.name(), view.retention().release().agedBefore());
        // The record holds for the revision of the needs, so the limit must still be the same after it.
        if (topic == null || !usage.config.equals(view.topic(topic.name()))) {
            return 0;
        }
        StorageBody.TopicStorage storage = topic.storage(clock.wallMs(), null);
        usage.holder = storage.holders().isEmpty() ? null : storage.holders().get(0);
        usage.heldBytes = storage.heldBytes();
        usage.sentBytes.addAndGet(-sentBytes);
        usage.hasRefused = false;
        if (storage.bytes() > usage.limit.bytes()) {
            // Needed messages give way only if the finished ones do not suffice.
            boolean drops = usage.limit.dropsOldest() && storage.heldBytes() > usage.limit.bytes();
            RetentionCommand.Trim trim =
                    topic.trim(start(topic, usage.limit.bytes(), drops), drops ? Reason.SIZE_LIMIT : null);
            Stream.ofNullable(trim).forEach(record -> records.add(record.toRecord()));
        }
        usage.tookMs = clock.millis() - usage.checkedMs;
        return topic.cost();
    }

    /** Returns the start that brings a topic down to a size, as far as that is possible without needed messages unless it drops them. */
    IntToLongFunction start(TopicNeeds topic, long limitBytes, boolean drops) {
        LongFunction<IntToLongFunction> before = position -> topic.unneededBefore(position, kind -> !drops);
        LongFunction<IntToLongFunction> start = drops
                ? position -> max(before.apply(position), topic.unneededBefore(log.endOffset(), any -> true))
                : before;
        return start.apply(cut(topic, start, limitBytes));
    }

    private static IntToLongFunction max(IntToLongFunction one, IntToLongFunction other) {
        return queueId -> Math.max(one.applyAsLong(queueId), other.applyAsLong(queueId));
    }

    /** Returns about the lowest position whose start leaves no more than a size, or else the end of the log. */
    private long cut(TopicNeeds topic, LongFunction<IntToLongFunction> start, long limitBytes) {
        long high = log.endOffset();
        long low = Math.min(high, topic.firstPosition(queueId -> 0));
        for (long bytes = topic.bytes(start.apply(high));
                high - low > 1 && bytes < limitBytes - limitBytes / PRECISION_DIVISOR; ) {
            long middle = (low + high) >>> 1;
            long left = topic.bytes(start.apply(middle));
            if (left > limitBytes) {
                low = middle;
            } else {
                high = middle;
                bytes = left;
            }
        }
        return high;
    }
}
