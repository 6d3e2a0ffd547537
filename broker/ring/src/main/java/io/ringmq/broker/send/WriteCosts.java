package io.ringmq.broker.send;

import java.nio.charset.StandardCharsets;

/** Measures batches and steps in messages, because their size says little about the time that applying them takes. */
public final class WriteCosts {
    private static final int KEYS_PER_MESSAGE = 10;
    private static final int MESSAGES_PER_ROW = 8;
    private static final int ROW_KEY_BYTES_PER_MESSAGE = 32;

    private WriteCosts() {}

    /** Returns the cost of messages that have the given number of keys in total. */
    static long ofMessages(int messages, long keys) {
        return messages + keys / KEYS_PER_MESSAGE;
    }

    /** Returns the cost of a message for a lite topic, whose row each replica looks up and rewrites. */
    static long ofLiteMessage(int keys) {
        return ofMessages(MESSAGES_PER_ROW, keys);
    }

    /** Returns the cost of a write to a compacted topic, for which each replica looks up, stores and indexes the key. */
    public static long ofRow(String key) {
        long spaces = key.chars().filter(c -> c == ' ').count();
        return ofMessages(
                MESSAGES_PER_ROW + key.getBytes(StandardCharsets.UTF_8).length / ROW_KEY_BYTES_PER_MESSAGE, spaces + 1);
    }
}
