package io.ringmq.client.admin;

/** What a topic does at its size limit, once the messages that all its groups have finished are gone. */
public enum WhenFull {
    /** It refuses sends until its groups catch up. This is the default. */
    REFUSE,
    /** It deletes its oldest messages even if a group needs them, and records the {@linkplain Losses loss}. */
    DROP_OLDEST
}
