package io.ringmq.broker.offset;

import io.ringmq.broker.message.FencedRetries;
import io.ringmq.broker.message.Retry;
import io.ringmq.broker.state.Lag;
import io.ringmq.broker.state.LagTopics;
import io.ringmq.broker.state.LiteProgress;
import io.ringmq.broker.state.PopProgress;
import io.ringmq.broker.state.RetryFence;
import io.ringmq.broker.state.RetryFences;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.state.TopicQueue;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts messages for one response to a tool. Subtracting offsets does not give this count: a compacted queue has gaps,
 * a pop group acknowledges out of order, and retries may wait at delay levels or be discarded. Counting reads a bounded
 * number of bytes; beyond that limit, rows are estimated and discarded retries count as waiting. Not thread-safe.
 */
public final class MessageCounts {
    private static final long MAX_READ_BYTES = 32 << 20;

    /** The bytes charged for finding the original of a retry, which requires reading its log entry. */
    private static final int ORIGINAL_BYTES = 16 << 10;

    private final SharedState view;
    private final DelayedRetryIndex index;
    private final Readership readership;
    private final FencedRetries fenced;
    private final ReadAllowance allowance;
    /** The counts of the ranges that were scanned. Each scan is charged to the allowance, which bounds this map. */
    private final Map<RowRange, Long> counted = new HashMap<>();

    private final Map<String, Map<TopicQueue, Long>> delayedByGroup = new HashMap<>();
    private @Nullable Map<String, List<Retry>> delayed;

    private record RowRange(TopicQueue queue, long fromOffset, long toOffset) {}

    public MessageCounts(SharedState view, DelayedRetryIndex index, Readership readership) {
        this(view, index, readership, MAX_READ_BYTES);
    }

    MessageCounts(SharedState view, DelayedRetryIndex index, Readership readership, long maxReadBytes) {
        this.readership = readership;
        this.view = view;
        this.index = index;
        fenced = index.fenced();
        allowance = new ReadAllowance(maxReadBytes);
    }

    /** Returns the number of messages in a queue. */
    public long held(String topic, int queueId) {
        return between(topic, queueId, 0, Long.MAX_VALUE);
    }

    /** Returns the number of messages in a queue from one offset (inclusive) to another (exclusive). */
    public long between(String topic, int queueId, long fromOffset, long toOffset) {
        long to = Math.min(toOffset, view.maxOffset(topic, queueId));
        if (fromOffset >= to) {
            return 0;
        }
        if (!view.isCompacted(topic)) {
            return Math.max(0, to - Math.max(fromOffset, view.minOffset(topic, queueId)));
        }
        long firstInLog = view.firstInLog(topic, queueId);
        long logged = Math.max(0, to - Math.max(fromOffset, firstInLog));
        if (fromOffset >= firstInLog) {
            return logged;
        }
        long from = Math.max(fromOffset, view.minOffset(topic, queueId));
        return logged + rows(new RowRange(new TopicQueue(topic, queueId), from, Math.min(to, firstInLog)), firstInLog);
    }

    /** Like {@link #between}, but also counts the messages that are kept for lite topics before the start of the queue. */
    public long withKept(String topic, int queueId, long fromOffset, long toOffset) {
        return between(topic, queueId, fromOffset, toOffset)
                + view.keptSize(topic, queueId, fromOffset, toOffset).messages();
    }

    private long rows(RowRange rows, long firstInLog) {
        Long known = rows.fromOffset >= rows.toOffset ? Long.valueOf(0) : counted.get(rows);
        if (known != null) {
            return known;
        }
        long[] seen = {0};
        boolean complete = allowance.scan(view, rows.queue, rows.fromOffset, entry -> {
            boolean inside = entry.queueOffset() < rows.toOffset;
            seen[0] += inside ? 1 : 0;
            return inside;
        });
        long count = complete ? seen[0] : Math.max(seen[0], estimate(rows, firstInLog));
        if (complete || seen[0] > 0) {
            counted.put(rows, count);
        }
        return count;
    }

    /**
     * Estimates the number of rows in a range, assuming that the rows before the start of the log are evenly spread.
     */
    private long estimate(RowRange rows, long firstInLog) {
        String topic = rows.queue.topic();
        int queueId = rows.queue.queueId();
        long offsets = rows.toOffset - rows.fromOffset;
        double share = (double) offsets / Math.max(offsets, firstInLog - view.minOffset(topic, queueId));
        return Math.min(offsets, Math.round(share * view.rowCount(topic, queueId)));
    }

    /** Returns the number of messages in a queue that a group has not finished, whether waiting or in flight. */
    public long lag(String group, String topic, Lag lag) {
        int queueId = lag.queueId();
        LiteProgress lite = view.liteProgress(group, topic);
        if (lite != null) {
            long from = lag.next() < view.minOffset(topic, queueId) ? 0 : lag.next();
            return Math.min(lite.lag(), withKept(topic, queueId, from, lag.maxOffset()));
        }
        PopProgress popped = view.popProgress(group, topic, queueId);
        long messages = popped == null
                ? between(topic, queueId, lag.next(), lag.maxOffset())
                : inFlight(popped, lag) + between(topic, queueId, popped.endOffset(), lag.maxOffset());
        return messages == 0 ? 0 : Math.max(0, messages - countDiscarded(group, new TopicQueue(topic, queueId)));
    }

    private static long inFlight(PopProgress popped, Lag lag) {
        return lag.offset() >= lag.minOffset()
                ? popped.inFlight()
                : popped.offsetsInFlight().filter(at -> at >= lag.minOffset()).count();
    }

    private long countDiscarded(String group, TopicQueue queue) {
        List<RetryFences.PlacedFence> fences = view.retryFences(group);
        if (fences.isEmpty() || !SystemTopics.isRetryOf(group, queue.topic())) {
            return 0;
        }
        long lastFence = fences.getLast().physicalOffset();
        long[] discarded = {0};
        scanRetries(group, queue, (offset, retry) -> {
            discarded[0] += retry != null && isDiscarded(retry) ? 1 : 0;
            return retry == null || retry.physicalOffset() < lastFence;
        });
        return discarded[0];
    }

    /**
     * Visits the unresolved messages of a group in one of its retry queues, with their offsets, until the visitor
     * returns false. The retry is null for a message that cannot be read.
     *
     * @return false if the scan stopped because the allowance was used up
     */
    boolean scanRetries(String group, TopicQueue queue, BiPredicate<Long, @Nullable Retry> visitor) {
        PopProgress popped = view.popProgress(group, queue.topic(), queue.queueId());
        long poppedTo = popped == null ? 0 : popped.endOffset();
        Set<Long> inFlight =
                popped == null ? Set.of() : popped.offsetsInFlight().boxed().collect(Collectors.toSet());
        return allowance.scan(
                view, queue, view.lag(group, queue.topic(), queue.queueId()).next(), entry -> {
                    long offset = entry.queueOffset();
                    return (offset < poppedTo && !inFlight.contains(offset)) || visitor.test(offset, index.read(entry));
                });
    }

    boolean isDiscarded(Retry retry) {
        return covers(fenced.fencesAfter(retry), retry);
    }

    boolean covers(List<RetryFence> fences, Retry retry) {
        boolean readsOriginal = fences.stream().anyMatch(fence -> FencedRetries.needsOriginal(fence, retry));
        return !fences.isEmpty()
                && (!readsOriginal || allowance.tryCharge(ORIGINAL_BYTES))
                && fenced.covers(fences, retry);
    }

    /** Returns the original message of a retry, or null if it cannot be read or the allowance is used up. */
    @Nullable
    WireMessage original(Retry retry) {
        return allowance.tryCharge(ORIGINAL_BYTES) ? fenced.original(retry) : null;
    }

    /** Returns the retries of a group that wait at delay levels. */
    public Stream<Retry> delayedRetries(String group) {
        if (delayed == null) {
            delayed = index.byGroup();
        }
        return delayed.getOrDefault(group, List.of()).stream()
                .filter(retry -> view.topic(retry.retryQueue().topic()) != null && !isDiscarded(retry));
    }

    /** Returns the number of a group's retries that wait at delay levels, by destination queue. */
    public Map<TopicQueue, Long> countDelayed(String group) {
        Map<TopicQueue, Long> counts = delayedByGroup.get(group);
        if (counts == null) {
            counts = delayedRetries(group).collect(Collectors.groupingBy(Retry::retryQueue, Collectors.counting()));
            if (!counts.isEmpty()) {
                delayedByGroup.put(group, counts);
            }
        }
        return counts;
    }

    /** Returns the number of a group's retries that wait at delay levels and are destined for a topic. */
    public long countDelayed(String group, String topic) {
        return !TopicNames.isRetry(topic)
                ? 0
                : countDelayed(group).entrySet().stream()
                        .filter(queue -> queue.getKey().topic().equals(topic))
                        .mapToLong(Map.Entry::getValue)
                        .sum();
    }

    /** Returns, sorted, the groups for which messages may wait. */
    public Set<String> groups() {
        return readership.groups();
    }

    /** Returns whether nothing waits for a group in a topic, whatever its offsets, because its consumers broadcast. */
    public boolean broadcasts(String group, String topic) {
        return readership.broadcasts(group, topic);
    }

    /** Returns the queues of a topic in which messages wait for a group. */
    public Stream<Lag> waiting(String group, String topic) {
        return broadcasts(group, topic) ? Stream.empty() : view.lags(group, topic);
    }

    /** Returns, sorted, the {@link LagTopics} of a group, those that it has yet to begin, and those of its delayed retries. */
    public Set<String> topicsOf(String group) {
        Set<String> topics = LagTopics.of(view, group);
        topics.addAll(readership.subscribed(group));
        countDelayed(group).keySet().forEach(queue -> topics.add(queue.topic()));
        return topics;
    }
}
