package io.ringmq.broker.state;

import io.ringmq.store.queue.QueueEntry;
import org.jspecify.annotations.Nullable;

/**
 * What readers ask beside {@link QueueView} because a queue may be compacted. Such a queue has every message from {@link
 * #firstInLog} on, and below that its rows: the last message of each key. The defaults are those of a ring without rows. Thread-safe.
 */
public interface CompactedView extends CatalogView, QueueView {
    /** Whether a topic exists and is compacted. */
    default boolean isCompacted(String topic) {
        TopicConfig config = topic(topic);
        return config != null && config.compacted();
    }

    /** The offset of the oldest message that this node's log has; the max offset if it has none. */
    default long firstInLog(String topic, int queueId) {
        return minOffset(topic, queueId);
    }

    /**
     * The max offset, or in a compacted queue the one that is about to be published. Asked after a read, it lies behind every
     * message that has replaced a row of that read's range.
     */
    default long comingOffset(String topic, int queueId) {
        return maxOffset(topic, queueId);
    }

    /** The row whose message began at a place that the log has lost. Null if there is none, or the search would read too much. */
    default @Nullable QueueEntry rowAt(String topic, long physicalOffset) {
        return null;
    }

    /** The row of a key, if the log has lost its message. */
    default @Nullable QueueEntry rowOf(String topic, String key) {
        return null;
    }
}
