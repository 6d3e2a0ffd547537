package io.ringmq.broker.pop;

import io.ringmq.broker.pull.PullLimits;

/**
 * The limits on pops.
 *
 * @param maxInFlight the maximum number of in-flight messages per group and queue; a queue at the limit is skipped
 * @param maxBytes the maximum size of the messages in a response, except that one message is always sent
 * @param maxScanned the maximum number of queue entries that one attempt scans for a filter
 * @param maxHoldMs the longest time to wait for messages
 */
public record PopLimits(int maxInFlight, int maxBytes, int maxScanned, long maxHoldMs) {
    /** The maximum number of messages in one pop, the same as in stock brokers. */
    static final int MAX_MESSAGES = 32;

    /** The longest invisible time, which is one day. A consumer that needs longer must extend it. */
    public static final long MAX_INVISIBLE_MS = 24 * 3_600_000L;

    /** The delay before the gRPC adapter retries a message that the dead-letter topic did not accept. */
    public static final long DEAD_LETTER_PAUSE_MS = 10_000;

    /** The maximum number of batches that one request may acknowledge. */
    static final int MAX_BATCH_ACKS = 1024;

    /** The maximum length of the attempt id of an ordered pop. */
    static final int MAX_ATTEMPT_ID_CHARS = 255;

    private static final int DEFAULT_MAX_IN_FLIGHT = 10_000;

    /** Returns pop limits that match the given pull limits. */
    public static PopLimits like(PullLimits pull) {
        return new PopLimits(DEFAULT_MAX_IN_FLIGHT, pull.maxBytes(), pull.maxScanned(), pull.maxHoldMs());
    }
}
