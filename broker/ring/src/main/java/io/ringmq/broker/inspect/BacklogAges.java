package io.ringmq.broker.inspect;

import io.ringmq.broker.offset.MessageCounts;
import io.ringmq.broker.state.SharedState;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the ages of backlogs for one response. Each queue with a backlog needs a lookup in the index. The cost of a
 * lookup depends on the cache and on the sizes of batches, so the search is limited in time. Not thread-safe.
 */
final class BacklogAges {
    /** The number of lookups before the time counts, so that a pause does not hide the ages of a small ring. */
    private static final int GUARANTEED_LOOKUPS = 1_000;

    private static final long TIMEOUT_MS = 1_000;

    private final SharedState view;
    private final LongSupplier uptimeMs;
    private final long nowMs;
    private long lookups;
    private long deadlineMs = Long.MAX_VALUE;

    BacklogAges(SharedState view, LongSupplier uptimeMs, long nowMs) {
        this.view = view;
        this.uptimeMs = uptimeMs;
        this.nowMs = nowMs;
    }

    /**
     * Returns the age of a group's oldest unconsumed message, or null if no topic is readable. When the time is up,
     * returns the greatest age found so far, or null if there is none.
     */
    @Nullable
    Long ageMs(String group, Set<String> topics, MessageCounts counts) {
        long[] oldestMs = {nowMs};
        for (String topic : topics) {
            boolean complete = hasTime()
                    && counts.waiting(group, topic).allMatch(lag -> {
                        long storedMs = view.storeTimeMs(topic, lag.queueId(), lag.next())
                                .orElse(nowMs);
                        oldestMs[0] = Math.min(oldestMs[0], storedMs);
                        return hasTime();
                    });
            if (!complete) {
                return oldestMs[0] < nowMs ? nowMs - oldestMs[0] : null;
            }
        }
        return topics.stream().anyMatch(topic -> view.readQueues(topic) > 0) ? nowMs - oldestMs[0] : null;
    }

    boolean hasTimedOut() {
        return uptimeMs.getAsLong() >= deadlineMs;
    }

    private boolean hasTime() {
        if (++lookups == GUARANTEED_LOOKUPS) {
            deadlineMs = uptimeMs.getAsLong() + TIMEOUT_MS;
        }
        return uptimeMs.getAsLong() < deadlineMs;
    }
}
