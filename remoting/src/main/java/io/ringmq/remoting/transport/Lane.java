package io.ringmq.remoting.transport;

/** The requests that share one of the leader's limits on work in flight. Beyond that limit they wait in a fair queue. */
public enum Lane {
    /** The request takes little time to apply, and never waits. */
    NONE,

    /**
     * Batches and steps, limited by their messages. A single message waits only behind a send of its own connection. A
     * follower also limits the batches that it has forwarded for each client.
     */
    WRITES,

    /** Lists of changes to topics or groups. Each has up to thousands of items, behind which sends would wait. */
    LISTS,

    /** Resets and copies of offsets. They may wait for the archive, and so must not hold up the lists. */
    RESETS,

    /** Changes of the subscriptions to lite topics, limited by their names. Each replica rewrites a row for each name. */
    SUBSCRIPTIONS
}
