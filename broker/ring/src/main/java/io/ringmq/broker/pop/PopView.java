package io.ringmq.broker.pop;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of what consumer groups have popped. Thread-safe; each call sees the state as of some applied
 * record.
 */
public interface PopView {

    /** The value that {@link #earliestDueMs} returns if nothing is in flight. */
    long NOTHING_IN_FLIGHT = Long.MAX_VALUE;

    /**
     * Returns the offset at which the next pop starts. That is the first in-flight offset of an ordered pop, or else
     * the end of the last pop, or else the group's committed offset, or else -1.
     */
    long nextPopOffset(GroupQueue queue);

    /** Returns the queue's ordered batch if any of its messages is in flight, and null otherwise. */
    @Nullable
    OrderedBatch orderedBatch(GroupQueue queue);

    /** Returns the number of messages of the queue that are in flight for the group. */
    int inFlight(GroupQueue queue);

    /** Returns a message if it is in flight, and null otherwise. */
    @Nullable
    InFlight inFlight(GroupQueue queue, long offset);

    /** Returns the number of messages in flight in all queues and groups. */
    long inFlight();

    /**
     * Returns the in-flight messages whose invisible time has ended at the given time, earliest first. Messages of
     * ordered pops are excluded, because they stay in their queue.
     *
     * @param maxBatches the maximum number of batches to return
     */
    List<PoppedMessages> due(long nowMs, int maxBatches);

    /** Returns the earliest end of an invisible time, excluding ordered pops. */
    long earliestDueMs();

    /** Returns how a group consumes a topic. The default is to pull. */
    PopCommand.Mode mode(String group, String topic);

    /** Returns all modes that have been set, in no particular order. */
    List<PopCommand.Mode> modes();

    /**
     * One message in flight. Its times are in ring time.
     *
     * @param holder the client id of its holder; empty if it has none
     * @param deliveries the number of earlier deliveries, if it was popped in order
     */
    record InFlight(long sinceMs, long visibleMs, String holder, boolean ordered, int deliveries) {}

    /**
     * The in-flight messages of one batch.
     *
     * @param dueMs the end of their invisible time
     * @param offsets the unresolved offsets, at least one
     */
    record PoppedMessages(PopBatch batch, long dueMs, List<Long> offsets) {}
}
