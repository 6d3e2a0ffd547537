package io.ringmq.broker.state;

import io.ringmq.store.queue.Boundary;
import io.ringmq.store.queue.QueueEntry;
import java.util.List;
import java.util.OptionalLong;

/** A read-only view of the queues of a ring. A queue that does not exist appears empty. Thread-safe. */
public interface QueueView {

    /**
     * Returns the offset of the oldest message in this node's log or in the archive, or the max offset if there is none. For a compacted queue, returns the offset of its first row if that is older. The value may differ between replicas, and decreases only if the leader archives messages that this replica had deleted.
     */
    long minOffset(String topic, int queueId);

    /**
     * Returns the first offset from the given one that retention has not removed. That is the min offset or the given
     * one, unless the offset is in a gap of the queue's archive.
     */
    default long firstReadable(String topic, int queueId, long offset) {
        return Math.max(offset, minOffset(topic, queueId));
    }

    /** Returns the offset after the last message, or 0 for a queue that never had one. */
    long maxOffset(String topic, int queueId);

    /**
     * Returns, in ascending order, the ids of a topic's queues that have or had messages. All other queues are empty,
     * with offsets of 0.
     */
    int[] usedQueues(String topic);

    /**
     * Returns the messages from an offset on. Only a {@linkplain CompactedView compacted} queue has gaps. For such a
     * queue, the first result may lie after {@code fromOffset}, and fewer messages may be returned than exist.
     *
     * <p>Archived messages come one block at a time. Reading them may throw; see {@link BlockSource}.
     *
     * @param maxEntries the maximum number of entries to return, at least 1
     * @return an empty list if the message at {@code fromOffset} was deleted or does not exist yet; for a compacted
     *     queue, only if there is no message up to the max offset
     */
    List<QueueEntry> read(String topic, int queueId, long fromOffset, int maxEntries);

    /**
     * Returns the store time of the message at an offset, or of the next message if the offset is in a gap. Returns
     * empty if there is none.
     */
    default OptionalLong storeTimeMs(String topic, int queueId, long offset) {
        List<QueueEntry> entries = offset < 0 ? List.of() : read(topic, queueId, offset, 1);
        return entries.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(entries.get(0).storeTimestampMs());
    }

    /**
     * Returns the offset of the first message stored at or after a time ({@link Boundary#LOWER}), or of the last stored
     * at or before it ({@link Boundary#UPPER}). For a time after the last message, LOWER yields the max offset and
     * UPPER the last message. A time before the first message yields the min offset. An empty queue yields the max
     * offset.
     */
    long offsetByTimestamp(String topic, int queueId, long timestampMs, Boundary boundary);
}
