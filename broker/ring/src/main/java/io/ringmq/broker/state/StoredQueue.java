package io.ringmq.broker.state;

import io.ringmq.store.queue.IndexedMessage;
import io.ringmq.store.queue.QueueIndex;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The start and end offsets of one queue. Only the apply thread may call methods other than {@link #maxOffset}, {@link
 * #pendingMaxOffset}, {@link #firstOffset}, {@link #bytesFrom} and {@link #start}.
 */
final class StoredQueue {

    private static final Start AT_ZERO = new Start(0, 0);

    private final Topic topic;
    private final int queueId;
    /** The messages of the entry being applied. The list is borrowed for the duration of the entry. */
    private List<IndexedMessage> entryMessages = List.of();

    private long nextOffset;
    private long countedBytes;
    private volatile long firstOffset;
    private volatile long maxOffset;
    private volatile long pendingMaxOffset;
    private volatile long readableBytes;
    private volatile @Nullable Measured measured;
    private volatile Start start = AT_ZERO;
    private boolean changedInRun;

    /**
     * The start of the queue for a given start of the log.
     *
     * @param logStart the physical offset from which this replica has messages
     * @param minOffset the offset of the first message after it, or the end of the queue at that time if there was none
     */
    record Start(long logStart, long minOffset) {}

    /** The size of the counted messages before an offset. */
    private record Measured(long offset, long bytesBefore) {}

    StoredQueue(Topic topic, int queueId) {
        this.topic = topic;
        this.queueId = queueId;
    }

    Topic topic() {
        return topic;
    }

    int queueId() {
        return queueId;
    }

    /** Sets the end of a queue as loaded from the store. */
    void restore(long loadedOffset, long loadedBytes) {
        countedBytes = loadedBytes;
        readableBytes = loadedBytes;
        nextOffset = loadedOffset;
        maxOffset = loadedOffset;
    }

    /** Borrows an empty list for the messages of an entry. */
    void beginEntry(List<IndexedMessage> empty) {
        entryMessages = empty;
    }

    /** Returns the borrowed list, and stops using it. */
    List<IndexedMessage> endEntry() {
        List<IndexedMessage> lent = entryMessages;
        entryMessages = List.of();
        if (isCompacted()) {
            pendingMaxOffset = nextOffset;
        }
        return lent;
    }

    /** Adds a message and returns its offset. */
    long append(IndexedMessage message) {
        Invariant.check(
                entryMessages.isEmpty() || entryMessages.getLast().physicalOffset() < message.physicalOffset(),
                "the order of a queue is that of the log");
        entryMessages.add(message);
        return nextOffset++;
    }

    /** Counts the size of the entry's messages, and returns that of the messages that were counted before. */
    long countEntry() {
        long before = countedBytes;
        for (IndexedMessage message : entryMessages) {
            countedBytes += message.sizeBytes();
        }
        return before;
    }

    /** Returns the offset before which the ring has deleted the messages. A compacted queue still has its rows there. */
    long firstOffset() {
        return firstOffset;
    }

    void setFirstOffset(long offset) {
        firstOffset = offset;
    }

    List<IndexedMessage> entryMessages() {
        return entryMessages;
    }

    /** Returns the offset of the entry's first message. */
    long baseOffset() {
        return nextOffset - entryMessages.size();
    }

    /** Returns the offset after the last applied message, whether or not it is readable yet. */
    long nextOffset() {
        return nextOffset;
    }

    /** Marks the queue as changed in this run, and returns true the first time. */
    boolean markChanged() {
        boolean first = !changedInRun;
        changedInRun = true;
        return first;
    }

    /** Makes the messages of the run visible to readers. */
    void publish() {
        changedInRun = false;
        readableBytes = countedBytes;
        maxOffset = nextOffset;
    }

    /** Returns the size of the readable messages from an offset on. A list of topics asks for the same offset repeatedly, so the last one is cached. */
    long bytesFrom(long offset, QueueIndex index) {
        long end = maxOffset;
        if (offset >= end) {
            return 0;
        }
        Measured known = measured;
        if (known == null || known.offset != offset) {
            known = new Measured(offset, index.bytesBefore(topic.id(), queueId, offset));
            measured = known;
        }
        return known.bytesBefore == QueueIndex.UNCOUNTED
                ? index.bytesBetween(topic.id(), queueId, offset, end)
                : readableBytes - known.bytesBefore;
    }

    /** Returns the offset after the last readable message. */
    long maxOffset() {
        return maxOffset;
    }

    /** See {@link CompactedView#pendingMaxOffset}. */
    long pendingMaxOffset() {
        return Math.max(maxOffset, pendingMaxOffset);
    }

    boolean isCompacted() {
        return topic.config().compacted();
    }

    Start start() {
        return start;
    }

    void setStart(Start newStart) {
        start = newStart;
    }
}
