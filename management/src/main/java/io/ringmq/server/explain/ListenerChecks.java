package io.ringmq.server.explain;

import static io.ringmq.server.explain.GroupFacts.BEHIND_MS;

import io.ringmq.remoting.body.ConsumerBuffers.Buffer;
import io.ringmq.server.explain.Draft.Blocked;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Tells, from what a client says about itself, why one of its queues stands still. To the ring, a queue that waits for its turn at a slow
 * listener looks like one whose message hangs or fails.
 *
 * @param groupFinishes whether the ring has lately seen the group finish a message
 * @param settled whether the members have had their queues for longer than {@link #MAX_SUSPENSION_MS}
 */
record ListenerChecks(ClientFacts client, boolean groupFinishes, boolean settled) {
    /** The causes that a client can tell more about. */
    static final Set<Cause> OPEN = EnumSet.of(Cause.UNFINISHED_MESSAGE, Cause.ORDERED_BLOCKED, Cause.QUEUE_WAITS);

    /** An ordered stock consumer repeats a failed message within 30 s. */
    static final long MAX_SUSPENSION_MS = 35_000;

    /** A few messages overtake each other in any pool of threads. */
    private static final int MANY_OVERTAKERS = 20;

    /**
     * Returns the findings that replace an {@linkplain #OPEN open} one. There are none if the queue waits for its turn.
     *
     * @param isDense whether each offset of the queue's backlog has a message
     */
    List<Draft> refine(Draft draft, Blocked message, boolean isDense) {
        Buffer buffer = client.bufferOf(message);
        if (buffer != null && firstOffset(buffer) > message.offset() && works()) {
            // The queue's turn has just come, and the commit follows.
            return List.of(draft.as(Cause.QUEUE_WAITS, null));
        }
        if (buffer == null || firstOffset(buffer) != message.offset()) {
            return List.of(byThreads(draft));
        }
        if (!Boolean.parseBoolean(client.properties().get("PROP_CONSUMEORDERLY"))) {
            return isDense && !client.buffers().filtered().contains(message.topic())
                    ? concurrent(draft, buffer)
                    : List.of(byThreads(draft));
        }
        List<Draft> found = ordered(draft, buffer, client.buffers().failing().contains(message.topic()));
        return client.batchSize() > 1 && !found.isEmpty() && found.getFirst().cause() != Cause.QUEUE_WAITS
                ? List.of(
                        found.getFirst(),
                        draft.with("count", client.batchSize()).as(Cause.LISTENER_BATCHES, null))
                : found;
    }

    private static long firstOffset(Buffer buffer) {
        return buffer.takenCount() > 0 ? buffer.takenOffset() : buffer.count() > 0 ? buffer.minOffset() : -1;
    }

    private List<Draft> ordered(Draft draft, Buffer buffer, boolean topicFails) {
        boolean inListener = buffer.takenCount() > 0;
        long takenMs = client.nowMs() - buffer.takenAtMs();
        boolean isRecent = takenMs < MAX_SUSPENSION_MS;
        if (inListener && takenMs >= BEHIND_MS) {
            return List.of(
                    client.unmoved() == null
                            ? draft.as(Cause.ORDERED_BLOCKED, null)
                            : draft.as(Cause.LISTENER_HANGS, client.unmoved()));
        }
        if (topicFails && (inListener || (isRecent && settled))) {
            return List.of(draft.as(Cause.ORDERED_FAILS, null));
        }
        if (!works() || (isRecent && client.unmoved() == null)) {
            return List.of(byThreads(draft));
        }
        return isRecent ? List.of(draft.as(Cause.QUEUE_WAITS, null)) : List.of();
    }

    /** The threads take the messages in the order of their arrival, so a message that hangs is overtaken, and one that waits is not. */
    private List<Draft> concurrent(Draft draft, Buffer buffer) {
        long overtakers = buffer.maxOffset() - buffer.minOffset() + 1 - buffer.count();
        if (overtakers >= MANY_OVERTAKERS && client.unmoved() != null) {
            return List.of(draft.as(Cause.LISTENER_HANGS, client.unmoved()));
        }
        if (overtakers == 0 && buffer.count() > client.batchSize() && client.hasBacklog() && works()) {
            return settled ? List.of() : List.of(draft.as(Cause.QUEUE_WAITS, null));
        }
        return List.of(byThreads(draft));
    }

    /** A client counts its rates only from 20 s after its start. */
    private boolean works() {
        return !client.buffers().finishing().isEmpty() || (!settled && groupFinishes);
    }

    /** An ordered consumer pauses between its attempts, so a listener that is not at work has failed. */
    private Draft byThreads(Draft draft) {
        if (draft.cause() == Cause.QUEUE_WAITS) {
            return draft;
        }
        if (client.unmoved() != null) {
            return draft.as(Cause.LISTENER_HANGS, client.unmoved());
        }
        return draft.cause() == Cause.ORDERED_BLOCKED ? draft.as(Cause.ORDERED_FAILS, null) : draft;
    }
}
