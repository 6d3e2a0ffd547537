package io.ringmq.client.consumer;

import io.ringmq.remoting.message.WireMessage;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which messages of one queue are being consumed, and the offset up to which all are finished. Thread-safe: the
 * consumer's thread adds messages, and the listeners' threads finish them.
 */
final class OffsetTracker {
    private final Set<PulledMessages> pending = new LinkedHashSet<>();
    private long next;
    private long readEnd;
    private int messages;
    private long bytes;

    /**
     * Creates an empty tracker.
     *
     * @param next the first offset to read
     */
    OffsetTracker(long next) {
        this.next = next;
        this.readEnd = next;
    }

    /** Returns the next offset to read. */
    synchronized long next() {
        return next;
    }

    /**
     * Returns the offset that can be committed: that of the first unfinished message, or else the next offset to read.
     */
    synchronized long committable() {
        long offset = next;
        for (PulledMessages pulled : pending) {
            offset = Math.min(offset, pulled.firstPendingOffset());
        }
        return offset;
    }

    /**
     * Records pulled messages as pending.
     *
     * @param sizeBytes the memory that they hold in total
     * @return the messages that had not been pulled before; null if there are none
     */
    synchronized @Nullable PulledMessages read(List<WireMessage> fetched, long sizeBytes) {
        List<WireMessage> unread =
                fetched.stream().filter(message -> !wasRead(message)).toList();
        if (unread.isEmpty()) {
            return null;
        }
        PulledMessages pulled = new PulledMessages(unread, sizeBytes);
        pending.add(pulled);
        messages += unread.size();
        bytes += sizeBytes;
        readEnd = Math.max(readEnd, unread.get(unread.size() - 1).queueOffset() + 1);
        return pulled;
    }

    /** Advances the next offset to read. It never moves backward here. */
    synchronized void readUpTo(long offset) {
        next = Math.max(next, offset);
    }

    /** Sets the next offset to read, as directed by the broker. It may move backward. */
    synchronized void reset(long offset) {
        next = offset;
    }

    /**
     * Like {@link #reset}, but also forgets the pending messages. Those at or after the new offset are pulled again.
     */
    synchronized void restart(long offset) {
        pending.forEach(PulledMessages::markAllDone);
        pending.clear();
        messages = 0;
        bytes = 0;
        next = offset;
        readEnd = offset;
    }

    /** Marks the messages from index {@code from} (inclusive) to {@code to} (exclusive) as finished. */
    synchronized void done(PulledMessages pulled, int from, int to) {
        for (int i = from; i < to; i++) {
            if (pulled.markDone(i)) {
                messages--;
            }
        }
        if (pulled.isDone() && pending.remove(pulled)) {
            bytes -= pulled.sizeBytes();
        }
    }

    synchronized int pendingMessages() {
        return messages;
    }

    /** Returns the memory held by the pull responses that still have a pending message. */
    synchronized long pendingBytes() {
        return bytes;
    }

    private boolean wasRead(WireMessage message) {
        long offset = message.queueOffset();
        return offset < next || (offset < readEnd && pending.stream().anyMatch(pulled -> pulled.isPending(message)));
    }

    /**
     * The messages of one pull response, whose memory is released when all are finished. The {@link OffsetTracker}
     * guards the mutable fields.
     */
    static final class PulledMessages {
        private final List<WireMessage> messages;
        private final long sizeBytes;
        private final boolean[] done;
        private int pendingCount;
        private int firstPending;

        PulledMessages(List<WireMessage> messages, long sizeBytes) {
            this.messages = messages;
            this.sizeBytes = sizeBytes;
            this.done = new boolean[messages.size()];
            this.pendingCount = messages.size();
        }

        int size() {
            return messages.size();
        }

        WireMessage get(int index) {
            return messages.get(index);
        }

        long sizeBytes() {
            return sizeBytes;
        }

        /** Marks one message as finished. Returns false if it already was. */
        boolean markDone(int index) {
            if (done[index]) {
                return false;
            }
            done[index] = true;
            pendingCount--;
            return true;
        }

        void markAllDone() {
            Arrays.fill(done, true);
            pendingCount = 0;
        }

        boolean isDone() {
            return pendingCount == 0;
        }

        /** Returns the offset of the first unfinished message, which must exist. */
        long firstPendingOffset() {
            while (done[firstPending]) {
                firstPending++;
            }
            return messages.get(firstPending).queueOffset();
        }

        /** Returns whether a message is pending. Its offset may have been another's before a restore, or in a former topic. */
        boolean isPending(WireMessage message) {
            for (int i = firstPending; i < done.length; i++) {
                WireMessage other = messages.get(i);
                if (!done[i]
                        && other.queueOffset() == message.queueOffset()
                        && other.physicalOffset() == message.physicalOffset()
                        && other.storeTimestampMs() == message.storeTimestampMs()) {
                    return true;
                }
            }
            return false;
        }
    }
}
