package io.ringmq.store.state;

/**
 * The column families of a state store. Their names are part of the stored format, so add new ones but never rename
 * any.
 */
public enum Family {
    /** The ring's counters and single values, including the applied index. */
    META,
    TOPICS,
    GROUPS,
    /** Committed consumer offsets. */
    OFFSETS,
    /** The queue locks that consumers hold for ordered consumption. */
    LOCKS,
    /** The log positions of each queue's messages, which also determine the queue's end. */
    QUEUE_INDEX,
    /** The messages that consumer groups have popped and not yet acknowledged. */
    POPS,
    /** The log positions of messages by key. */
    KEY_INDEX,
    /** The half messages of transactions, and the outcomes of recent transactions. */
    TRANSACTIONS,
    /** Timed messages. Large values are stored in blob files, apart from the keys. */
    TIMERS,
    /** The most recent sends to topics with deduplication. */
    SENT,
    /** Producers that number their messages, and the outcomes of the messages that they may resend. */
    PRODUCERS,
    /** The keys of compacted topics, for point lookups. */
    ROW_KEYS,
    /**
     * The last message of each key in a compacted topic. Large values are stored in blob files, apart from the keys.
     */
    ROWS,
    /** The retentions of topics, the index of their archived messages, the starts of queues, and losses. */
    ARCHIVE,
    /** The index of lite topics, their subscriptions, and the progress of groups in them. */
    LITE,
    /** Copies of the entries in {@link #QUEUE_INDEX}, in larger pieces. Each replica has its own selection. */
    QUEUE_PAGES;

    /** Returns whether replicas that have applied the same log may differ in this family, because it only speeds up searches. */
    public boolean isLocal() {
        return this == KEY_INDEX || this == QUEUE_PAGES;
    }

    /**
     * Returns whether the family is created only on its first write. A release cannot open a store with a family that
     * it does not know, so this applies to all families that a later feature level introduced.
     */
    public boolean isCreatedLazily() {
        return compareTo(PRODUCERS) > 0;
    }
}
