package io.ringmq.broker.inspect;

import io.ringmq.broker.offset.MessageCounts;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.store.queue.QueueEntry;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the sizes of topics for one response. The state does not count the bytes of a topic, so this class
 * multiplies the number of messages by the mean size of evenly spread samples of the queue index. The result is exact
 * for a topic of up to 1,024 messages that is not compacted. Not thread-safe.
 */
final class TopicSizes {
    private static final int SAMPLES_PER_TOPIC = 16;
    private static final int SAMPLE_MESSAGES = 64;

    /** The bytes that one response may read. A sample costs a lookup, and the rows of a compacted topic. */
    private static final long MAX_READ_BYTES = 32 << 20;

    private static final int LOOKUP_BYTES = 4 << 10;

    private final SharedState view;
    private final MessageCounts counts;
    private long readBytes;

    TopicSizes(SharedState view, MessageCounts counts) {
        this.view = view;
        this.counts = counts;
    }

    /** Returns the bytes of a topic's messages on this node, or null if it is gone or the response has read too much. */
    @Nullable
    Long bytes(String name) {
        TopicConfig topic = view.topic(name);
        if (topic == null || readBytes >= MAX_READ_BYTES) {
            return null;
        }
        int[] queues = Arrays.stream(view.usedQueues(name))
                .filter(queue -> queue < topic.queues())
                .toArray();
        long offsets = Arrays.stream(queues)
                .mapToLong(queue -> view.maxOffset(name, queue) - firstLocal(name, queue))
                .sum();
        long stride = Math.max(SAMPLE_MESSAGES, (offsets + SAMPLES_PER_TOPIC - 1) / SAMPLES_PER_TOPIC);
        double bytes = 0;
        for (int queue : queues) {
            if (readBytes >= MAX_READ_BYTES) {
                return null;
            }
            bytes += meanBytes(name, queue, stride)
                    * counts.between(name, queue, firstLocal(name, queue), Long.MAX_VALUE);
        }
        return Math.round(bytes);
    }

    /** Returns the mean size in a queue. Each sample stands for the offsets up to the next one. */
    private double meanBytes(String topic, int queue, long stride) {
        long end = view.maxOffset(topic, queue);
        double bytes = 0;
        long offsets = 0;
        for (long from = firstLocal(topic, queue); from < end; from += stride) {
            List<QueueEntry> sample = view.queues().readFromLog(topic, queue, from, SAMPLE_MESSAGES);
            readBytes += LOOKUP_BYTES
                    + sample.stream()
                            .filter(QueueEntry::isRow)
                            .mapToLong(QueueEntry::sizeBytes)
                            .sum();
            long weight = sample.isEmpty() ? 0 : Math.min(stride, end - from);
            bytes += weight
                    * sample.stream().mapToInt(QueueEntry::sizeBytes).average().orElse(0);
            offsets += weight;
        }
        return offsets == 0 ? 0 : bytes / offsets;
    }

    /** Returns the first offset whose message is on this node. */
    private long firstLocal(String topic, int queue) {
        return view.isCompacted(topic) ? view.minOffset(topic, queue) : view.firstInLog(topic, queue);
    }
}
