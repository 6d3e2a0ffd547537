package io.ringmq.store.queue;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One message of a queue.
 *
 * @param queueOffset its number in the queue, from 0; only compaction leaves gaps
 * @param physicalOffset of the first byte of the message in the log
 * @param sizeBytes of the message, from that byte on
 * @param tagHash the hash that consumers filter by, 0 without a tag; the delivery time in ms for delayed messages
 * @param storeTimestampMs the leader's clock when it took the message, ms since the epoch
 * @param row the message in wire layout if it comes from a row of a compacted topic; null if it is to be read from the log
 */
public record QueueEntry(
        long queueOffset,
        long physicalOffset,
        int sizeBytes,
        long tagHash,
        long storeTimestampMs,
        @Nullable ByteBuffer row) {

    /** Of a message in the log. */
    public QueueEntry(long queueOffset, long physicalOffset, int sizeBytes, long tagHash, long storeTimestampMs) {
        this(queueOffset, physicalOffset, sizeBytes, tagHash, storeTimestampMs, null);
    }

    /** Whether the entry carries its message. */
    public boolean isRow() {
        return row != null;
    }
}
