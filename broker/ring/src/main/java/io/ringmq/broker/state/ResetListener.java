package io.ringmq.broker.state;

/** A listener for the resets of groups. It runs on the apply thread of every replica, and must not block. */
@FunctionalInterface
public interface ResetListener {
    /**
     * Called after a group's offset in a queue was reset.
     *
     * @param skips whether the record moves the group forward, and in no other queue of the topic
     */
    void reset(OffsetCommit reset, boolean skips);
}
