package io.ringmq.broker.inspect;

import io.ringmq.broker.offset.MessageCounts;
import io.ringmq.broker.state.SharedState;
import io.ringmq.store.queue.QueueEntry;
import java.util.LongSummaryStatistics;
import org.jspecify.annotations.Nullable;

/**
 * Measures topics for one response. The queue index counts the bytes in the log and its packs. The rows of a compacted topic that have left
 * the log are estimated from the first of them. Not thread-safe.
 */
final class TopicSizes {
    private static final int SAMPLE_ROWS = 64;

    /** The bytes that one response may read. */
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
        if (view.topic(name) == null) {
            return null;
        }
        long bytes = 0;
        for (int queue : view.usedQueues(name)) {
            if (readBytes >= MAX_READ_BYTES) {
                return null;
            }
            readBytes += LOOKUP_BYTES;
            bytes += view.queues().bytesFrom(name, queue, 0)
                    + view.keptSize(name, queue, 0, Long.MAX_VALUE).bytes()
                    + (view.isCompacted(name) ? rowBytes(name, queue) : 0);
        }
        return bytes;
    }

    private long rowBytes(String topic, int queue) {
        long rows = counts.between(topic, queue, 0, view.firstInLog(topic, queue));
        if (rows == 0) {
            return 0;
        }
        LongSummaryStatistics sample = view
                .queues()
                .readFromLog(topic, queue, view.minOffset(topic, queue), (int) Math.min(SAMPLE_ROWS, rows))
                .stream()
                .mapToLong(QueueEntry::sizeBytes)
                .summaryStatistics();
        readBytes += sample.getSum();
        return Math.round(rows * sample.getAverage());
    }
}
