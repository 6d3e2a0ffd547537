package io.ringmq.bench.load.feature;

import java.util.List;
import java.util.Map;

/**
 * A message to send, in no library's terms.
 *
 * @param tag empty for none
 * @param delayLevel 0 for none
 * @param dueMs the time of delivery; 0 for at once
 * @param queueId {@link #ANY_QUEUE}, or the queue of the endpoint's topic; only the stock client follows it
 */
@SuppressWarnings("ArrayRecordComponent") // A copy of each body would be measured.
public record Outgoing(
        String topic,
        byte[] body,
        String tag,
        List<String> keys,
        Map<String, String> properties,
        int delayLevel,
        long dueMs,
        int queueId) {
    public static final int ANY_QUEUE = -1;

    static Outgoing of(String topic, byte[] body) {
        return new Outgoing(topic, body, "", List.of(), Map.of(), 0, 0, ANY_QUEUE);
    }

    Outgoing described(List<String> newKeys, Map<String, String> newProperties) {
        return new Outgoing(topic, body, tag, newKeys, newProperties, delayLevel, dueMs, queueId);
    }

    Outgoing delayedBy(int level) {
        return new Outgoing(topic, body, tag, keys, properties, level, dueMs, queueId);
    }

    Outgoing dueAt(long timeMs) {
        return new Outgoing(topic, body, tag, keys, properties, delayLevel, timeMs, queueId);
    }
}
