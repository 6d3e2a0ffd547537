package io.ringmq.bench.load.feature;

/** A kind of work of {@link Features}. */
public enum Feature {
    KEY_QUERY,
    TAG_FILTER,
    SQL_FILTER,
    TIME_SEARCH,
    PULL,
    POP,
    ORDERED_POP,
    REDELIVERY,
    SEND_BACK,
    SEND,
    ASYNC_SEND,
    TIMED,
    TIMER_FIRING,
    DELAYED,
    TRANSACTION,
    KEYS,
    TOPICS,
    REPLY
}
