package io.ringmq.broker.state;

import org.jspecify.annotations.Nullable;

/**
 * A group's progress in all lite topics of a parent. The results depend on what the store has written, so applying a
 * record must not use them. Thread-safe.
 */
public interface LiteProgress {
    /** Returns the parent's offset of the oldest message that counts towards {@link #lag}, or else the parent's end. */
    long firstUnfinished();

    /**
     * What the other methods were certain to see at the end of the last run. They may miss what has been applied since.
     *
     * @param end the parent's offset before which {@link #firstUnfinished} misses nothing
     * @param hasUnsubscribed whether there were messages in lite topics to which the group had never subscribed
     */
    record Published(long end, boolean hasUnsubscribed) {}

    /** Read this before {@link #firstUnfinished}, to which a subscription moves messages. */
    Published published();

    /** Returns the unfinished messages of the lite topics to which the group has subscribed at some time. */
    long lag();

    /** Returns the {@link #lag} plus the messages of the lite topics to which the group has never subscribed. */
    long unconsumed();

    /** Returns the part of the {@link #lag} that lies between two offsets of the parent. Beyond 1,000 lite topics without kept messages it is an upper bound. */
    long lagBetween(long fromPosition, long toPosition);

    /** Returns the number of subscriptions of all the group's clients. */
    long subscriptions();

    /** Returns whether the group has a subscription, or has finished a message that still exists. */
    boolean hasBegun();

    /** Looks up the progress of groups. */
    @FunctionalInterface
    interface Source {
        /** Returns the progress, or null unless the topic is a parent and the group is bound to it. */
        @Nullable
        LiteProgress find(String group, String topic);
    }
}
