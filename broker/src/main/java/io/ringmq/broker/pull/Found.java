package io.ringmq.broker.pull;

import io.ringmq.store.queue.QueueEntry;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a look into a queue.
 *
 * @param body the messages of the entries, in wire layout, between position and limit; null until they are read
 * @param nextOffset where to go on
 * @param scannedTo physical offset of the last message looked at, or -1 if none was
 */
public record Found(
        Status status,
        List<QueueEntry> entries,
        @Nullable ByteBuffer body,
        long nextOffset,
        long minOffset,
        long maxOffset,
        long scannedTo) {
    /** Where the wanted offset lies relative to the queue as this replica has it. */
    public enum Status {
        /** There are messages that match. */
        FOUND,
        /** None of the messages looked at matches; there may be more. */
        NO_MATCH,
        /** The queue ends here; the next message will have this offset. */
        AT_END,
        /** The offset is beyond the end: nobody wrote it, or this replica has not applied it yet. */
        BEYOND_END,
        /** The messages from the offset on were removed. */
        BELOW_START
    }

    /** Of a replica that cannot say what lies at an offset. */
    static Found unknownAt(long offset) {
        return new Found(Status.NO_MATCH, List.of(), null, offset, 0, offset, -1).withOpenEnd();
    }

    /** Of a replica that does not know where the queue ends. Clients stop when they reach the end, so it lies further on. */
    Found withOpenEnd() {
        return new Found(status, entries, body, nextOffset, minOffset, Math.max(maxOffset, nextOffset + 1), scannedTo);
    }

    Found withBody(ByteBuffer messages) {
        return new Found(status, entries, messages, nextOffset, minOffset, maxOffset, scannedTo);
    }

    Found withNextOffset(long offset) {
        return new Found(status, entries, body, offset, minOffset, maxOffset, scannedTo);
    }

    /** Where to go on, without the messages, which would be kept for as long as this is. */
    Found withoutMessages(long offset) {
        return new Found(status, List.of(), null, offset, minOffset, maxOffset, scannedTo);
    }

    /** Of the messages. */
    int bytes() {
        return entries.stream().mapToInt(QueueEntry::sizeBytes).sum();
    }
}
