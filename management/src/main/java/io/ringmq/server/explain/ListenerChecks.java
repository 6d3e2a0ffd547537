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
 * @param settled whether the members have run long enough to count their rates
 */
record ListenerChecks(ClientFacts client, boolean groupFinishes, boolean settled) {
    /** The causes that a client can tell more about. */
    static final Set<Cause> OPEN = EnumSet.of(Cause.UNFINISHED_MESSAGE, Cause.ORDERED_BLOCKED, Cause.QUEUE_WAITS);

    /** The most by which the {@linkplain ClientFacts#nowMs client's time} is early, with a margin. */
    private static final long CLOCK_ERROR_MS = 25_000;

    /** A slow client finishes fewer messages of a queue than this between two commits. */
    private static final int MAX_UNCOMMITTED = 100;

    /** A few messages overtake each other in any pool of threads. */
    private static final int MANY_OVERTAKERS = 20;

    /**
     * Returns the findings that replace an {@linkplain #OPEN open} one. There are none if the queue waits for its turn.
     *
     * @param isDense whether each offset of the queue's backlog has a message
     * @param stillMs how long the queue has stood still while this client has been reading it
     */
    List<Draft> refine(Draft draft, Blocked message, boolean isDense, long stillMs) {
        Buffer buffer = client.bufferOf(message);
        long ahead = buffer == null ? -1 : firstOffset(buffer) - message.offset();
        if (ahead > 0 && ahead <= MAX_UNCOMMITTED && works()) {
            // The queue's turn has just come, and the commit follows.
            return List.of(draft.as(Cause.QUEUE_WAITS, null));
        }
        if (buffer == null || ahead != 0) {
            return List.of(byThreads(draft));
        }
        if (!Boolean.parseBoolean(client.properties().get("PROP_CONSUMEORDERLY"))) {
            return isDense && !client.buffers().filtered().contains(message.topic())
                    ? concurrent(draft, buffer)
                    : List.of(byThreads(draft));
        }
        List<Draft> found =
                ordered(draft, buffer, stillMs, client.buffers().failing().contains(message.topic()));
        return client.batchSize() > 1 && !found.isEmpty() && found.getFirst().cause() != Cause.QUEUE_WAITS
                ? List.of(
                        found.getFirst(),
                        draft.with("count", client.batchSize()).as(Cause.LISTENER_BATCHES, null))
                : found;
    }

    private static long firstOffset(Buffer buffer) {
        return buffer.takenCount() > 0 ? buffer.takenOffset() : buffer.count() > 0 ? buffer.minOffset() : -1;
    }

    private List<Draft> ordered(Draft draft, Buffer buffer, long stillMs, boolean topicFails) {
        boolean inListener = buffer.takenCount() > 0;
        long takenMs = client.nowMs() - buffer.takenAtMs();
        if (inListener && takenMs >= BEHIND_MS) {
            return List.of(
                    client.unmoved() == null
                            ? draft.as(Cause.ORDERED_BLOCKED, null)
                            : draft.as(Cause.LISTENER_HANGS, client.unmoved()));
        }
        // A message that was taken after the last commit, and is back in the buffer, has failed.
        if (inListener ? topicFails : takenMs + CLOCK_ERROR_MS < stillMs) {
            return List.of(draft.as(Cause.ORDERED_FAILS, null));
        }
        if (!works() || client.orderedListeners() == 0) {
            return List.of(byThreads(draft));
        }
        boolean waits = settled && !inListener && takenMs >= stillMs && client.orderedListeners() >= client.threads();
        return waits ? List.of() : List.of(draft.as(Cause.QUEUE_WAITS, null));
    }

    /** The threads take the messages in the order of their arrival, so a message that hangs is overtaken, and one that waits is not. */
    private List<Draft> concurrent(Draft draft, Buffer buffer) {
        long overtakers = buffer.maxOffset() - buffer.minOffset() + 1 - buffer.count();
        if (overtakers >= MANY_OVERTAKERS && client.unmoved() != null) {
            return List.of(draft.as(Cause.LISTENER_HANGS, client.unmoved()));
        }
        if (overtakers == 0 && client.hasBacklog() && works()) {
            // Fewer messages could all hang.
            boolean waits = settled && buffer.count() >= client.concurrency();
            return waits ? List.of() : List.of(draft.as(Cause.QUEUE_WAITS, null));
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
