package io.ringmq.raft;

/** Lets proposals wait for a larger log entry while the node is short of processor time. Any thread may call it. */
public interface Linger {
    /** Returns whether fewer and larger entries are currently worth a wait. */
    default boolean isSaturated() {
        return false;
    }

    /**
     * Runs the flush of the next batch after a pause, in which the clients of the previous entry can send again.
     *
     * @param entryNanos how long the previous entry was in flight
     */
    default void flushLater(long entryNanos, Runnable flush) {
        flush.run();
    }
}
