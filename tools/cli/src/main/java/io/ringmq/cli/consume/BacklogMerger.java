package io.ringmq.cli.consume;

import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.remoting.body.MessageQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Merges the messages that the queues held at the start, oldest first. A message is buffered while another queue may
 * still deliver an older one, up to a total of {@link #MAX_HELD_BYTES}. The order within a queue is always preserved.
 */
final class BacklogMerger {
    static final long MAX_HELD_BYTES = 32 << 20;

    /** The memory in bytes that a message uses in addition to its body and properties. */
    private static final long OVERHEAD_BYTES = 256;

    private final Map<MessageQueue, Long> ends;

    /** Queues that have not been read to their ends. */
    private final Set<MessageQueue> unread;

    /** The unread queues that have no buffered message. The next message of any of them may be the oldest. */
    private final Set<MessageQueue> awaited;

    private final Map<MessageQueue, Deque<Held>> held = new HashMap<>();
    private final PriorityQueue<Held> heads = new PriorityQueue<>(BacklogMerger::compareAges);
    private long heldBytes;
    private long arrivals;

    private record Held(ReceivedMessage message, long bytes, long arrival, Deque<Held> queue) {}

    /**
     * Creates a merger.
     *
     * @param ends the end offset (exclusive) of each queue at the start
     */
    BacklogMerger(Map<MessageQueue, Long> ends) {
        this.ends = new HashMap<>(ends);
        unread = new HashSet<>(ends.keySet());
        awaited = new HashSet<>(unread);
    }

    private static int compareAges(Held one, Held other) {
        int byTime = Long.compare(one.message.storeTimestampMs(), other.message.storeTimestampMs());
        return byTime != 0 ? byTime : Long.compare(one.arrival, other.arrival);
    }

    /** Moves the end offsets forward, and marks those queues as unread again. */
    void extend(Map<MessageQueue, Long> laterEnds) {
        ends.putAll(laterEnds);
        unread.addAll(laterEnds.keySet());
    }

    /** Returns whether a message lies before the end offset of its queue. */
    boolean includes(ReceivedMessage message) {
        return message.queueOffset() < ends.getOrDefault(message.queue(), 0L);
    }

    void add(ReceivedMessage message) {
        long bytes = OVERHEAD_BYTES + message.sizeBytes();
        Deque<Held> queue = held.computeIfAbsent(message.queue(), _ -> new ArrayDeque<>());
        Held next = new Held(message, bytes, arrivals++, queue);
        if (queue.isEmpty()) {
            heads.add(next);
            awaited.remove(message.queue());
        }
        queue.add(next);
        heldBytes += bytes;
    }

    /** Records how far the queues have been read, and returns the queues that have just reached their end offsets. */
    Set<MessageQueue> updatePositions(ToLongFunction<MessageQueue> positions) {
        Set<MessageQueue> finished = new HashSet<>(unread);
        finished.removeIf(queue -> positions.applyAsLong(queue) < ends.getOrDefault(queue, 0L));
        unread.removeAll(finished);
        awaited.removeAll(finished);
        return finished;
    }

    Set<MessageQueue> unread() {
        return unread;
    }

    /**
     * Returns the oldest message, or null if there is none or an older one may still arrive.
     *
     * @param waitForOlder false to return the oldest buffered message without waiting for other queues
     */
    @Nullable
    ReceivedMessage next(boolean waitForOlder) {
        if (heads.isEmpty() || (waitForOlder && !awaited.isEmpty() && heldBytes <= MAX_HELD_BYTES)) {
            return null;
        }
        Held oldest = heads.remove();
        MessageQueue from = oldest.message.queue();
        Deque<Held> queue = oldest.queue;
        queue.remove();
        heldBytes -= oldest.bytes;
        if (!queue.isEmpty()) {
            heads.add(queue.element());
        } else if (unread.contains(from)) {
            awaited.add(from);
        }
        return oldest.message;
    }

    /** Returns the offset before which {@link #next} has returned every message of a queue. */
    long returnedUpTo(MessageQueue queue, long position) {
        Deque<Held> waiting = held.get(queue);
        return waiting == null || waiting.isEmpty()
                ? position
                : waiting.element().message.queueOffset();
    }
}
