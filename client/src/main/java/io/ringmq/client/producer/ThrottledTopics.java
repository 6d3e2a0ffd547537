package io.ringmq.client.producer;

import io.ringmq.client.call.CallLimits;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The topics to which a quota has recently delayed or refused a send of one producer. Thread-safe. */
final class ThrottledTopics {
    /** The time for which a response counts. */
    private static final long RECENT_MS = 2 * CallLimits.THROTTLED_ATTEMPT_MS;

    private final Map<String, Long> throttledUntilMs = new ConcurrentHashMap<>();
    private final Map<String, Long> overQuotaUntilMs = new ConcurrentHashMap<>();
    private final LongSupplier clock;

    ThrottledTopics(LongSupplier clock) {
        this.clock = clock;
    }

    /** Records the response to a send, if there was one. */
    void record(String topic, @Nullable Command response) {
        if (response == null) {
            return;
        }
        boolean isRefused =
                response.code() != ResponseCode.SUCCESS && response.fields().containsKey(LeaderFields.OVER_QUOTA);
        if (isRefused || response.fields().containsKey(LeaderFields.THROTTLED)) {
            mark(throttledUntilMs, topic);
        }
        if (isRefused) {
            mark(overQuotaUntilMs, topic);
        }
    }

    /** A new topic removes the expired ones, so a map holds only topics that were throttled at the same time. */
    private void mark(Map<String, Long> untilMs, String topic) {
        long nowMs = clock.getAsLong();
        if (untilMs.put(topic, nowMs + RECENT_MS) == null) {
            untilMs.values().removeIf(endMs -> endMs <= nowMs);
        }
    }

    /** Returns whether a quota has recently delayed or refused a send to a topic. */
    boolean isThrottled(String topic) {
        return isRecent(throttledUntilMs.get(topic));
    }

    /** Returns whether a quota has recently refused a send to a topic. */
    boolean isOverQuota(String topic) {
        return isRecent(overQuotaUntilMs.get(topic));
    }

    private boolean isRecent(@Nullable Long untilMs) {
        return untilMs != null && clock.getAsLong() < untilMs;
    }
}
