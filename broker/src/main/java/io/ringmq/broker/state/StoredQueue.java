package io.ringmq.broker.state;

import io.ringmq.store.queue.IndexedMessage;
import java.util.List;

/** The ends of one queue. All but {@link #maxOffset}, {@link #comingOffset} and {@link #start} is for the applying thread. */
final class StoredQueue {

    private static final Start AT_ZERO = new Start(0, 0);

    private final Topic topic;
    private final int queueId;
    /** The messages of the entry that is being applied, in a list that is lent for that long. */
    private List<IndexedMessage> ofEntry = List.of();

    private long nextOffset;
    private volatile long maxOffset;
    private volatile long comingOffset;
    private volatile Start start = AT_ZERO;
    private boolean changedInRun;

    /**
     * Where the queue begins while the log begins at a place.
     *
     * @param logStart physical offset of the first byte of the log
     * @param minOffset offset of the first message behind it; the end of the queue at that time if there was none
     */
    record Start(long logStart, long minOffset) {}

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
    void restore(long loadedOffset) {
        nextOffset = loadedOffset;
        maxOffset = loadedOffset;
    }

    /** Lends it an empty list for the messages of an entry. */
    void beginEntry(List<IndexedMessage> empty) {
        ofEntry = empty;
    }

    /** Returns the list, which is its own no more. */
    List<IndexedMessage> endEntry() {
        List<IndexedMessage> lent = ofEntry;
        ofEntry = List.of();
        if (isCompacted()) {
            comingOffset = nextOffset;
        }
        return lent;
    }

    /** Adds a message and returns its offset. */
    long append(IndexedMessage message) {
        Invariant.check(
                ofEntry.isEmpty() || ofEntry.get(ofEntry.size() - 1).physicalOffset() < message.physicalOffset(),
                "the order of a queue is that of the log");
        ofEntry.add(message);
        return nextOffset++;
    }

    List<IndexedMessage> ofEntry() {
        return ofEntry;
    }

    /** The offset of the first message of the entry. */
    long baseOffset() {
        return nextOffset - ofEntry.size();
    }

    /** The offset behind the last message that is applied, readable or not. */
    long nextOffset() {
        return nextOffset;
    }

    /** Marks the queue as changed in this run; true the first time. */
    boolean markChanged() {
        boolean first = !changedInRun;
        changedInRun = true;
        return first;
    }

    /** Makes the messages of the run known to readers. */
    void publish() {
        changedInRun = false;
        maxOffset = nextOffset;
    }

    /** The offset behind the last readable message. */
    long maxOffset() {
        return maxOffset;
    }

    /** See {@link CompactedView#comingOffset}. */
    long comingOffset() {
        return Math.max(maxOffset, comingOffset);
    }

    boolean isCompacted() {
        return topic.config().compacted();
    }

    Start start() {
        return start;
    }

    void startsAt(Start newStart) {
        start = newStart;
    }
}
