package io.ringmq.broker.state;

import io.ringmq.store.queue.Boundary;
import io.ringmq.store.queue.QueueEntry;
import java.util.List;
import java.util.OptionalLong;

/** The queues of a ring. Thread-safe. A queue that does not exist looks like an empty one. */
public interface QueueView {

    /**
     * The offset of the oldest message that this node's log still has; the max offset if it has none. In a compacted
     * queue that of its first row, if that is older. It only grows, and may differ between replicas.
     */
    long minOffset(String topic, int queueId);

    /** The offset behind the last message; 0 in a queue that never had one. */
    long maxOffset(String topic, int queueId);

    /** The ids of a topic's queues that have or had messages, ascending. All others are empty, with offsets of 0. */
    int[] usedQueues(String topic);

    /**
     * The messages from an offset on. Only a {@linkplain CompactedView compacted} queue has gaps: there the first one may
     * lie behind {@code fromOffset}, and fewer may come than there are.
     *
     * @param maxEntries the most to return, at least 1
     * @return empty if there is none at {@code fromOffset}, be it that it was removed or is yet to come; in a
     *     compacted queue only if there is none up to the max offset
     */
    List<QueueEntry> read(String topic, int queueId, long fromOffset, int maxEntries);

    /** The store time of the message at an offset, or in a gap that of the next one; empty if there is none. */
    default OptionalLong storeTimeMs(String topic, int queueId, long offset) {
        List<QueueEntry> entries = offset < 0 ? List.of() : read(topic, queueId, offset, 1);
        return entries.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(entries.get(0).storeTimestampMs());
    }

    /**
     * The first message stored at or after a time ({@link Boundary#LOWER}), or the last at or before it ({@link
     * Boundary#UPPER}). Behind the last message: the max offset for LOWER, the last message for UPPER. In front of the
     * first message: the min offset. In an empty queue: the max offset.
     */
    long offsetByTimestamp(String topic, int queueId, long timestampMs, Boundary boundary);
}
