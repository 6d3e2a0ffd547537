package io.ringmq.broker.group;

import io.ringmq.remoting.transport.TokenBucket;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Limits the rate of the notices that a ring sends to all members of a group. If each of n members caused a
 * broadcast at once, n² notices would wait in the event loops. Above the rate, groups take turns, and a group gets one
 * broadcast for all that were requested while it waited. Thread-safe.
 */
final class ThrottledBroadcasts {
    /** The interval at which waiting groups are served. */
    static final long INTERVAL_MS = 100;

    static final int RECEIVERS_PER_SECOND = 5_000;

    private final TokenBucket rate = new TokenBucket(RECEIVERS_PER_SECOND, RECEIVERS_PER_SECOND);
    private final ToIntFunction<String> broadcast;
    private final LongSupplier uptimeMs;
    private final Executor delayed;
    private final Set<String> waiting = new LinkedHashSet<>();
    private boolean isScheduled;

    /**
     * Creates an empty queue.
     *
     * @param broadcast sends to the current members of a group without blocking, and returns their number
     * @param delayed runs a task after {@link #INTERVAL_MS}
     */
    ThrottledBroadcasts(ToIntFunction<String> broadcast, LongSupplier uptimeMs, Executor delayed) {
        this.broadcast = broadcast;
        this.uptimeMs = uptimeMs;
        this.delayed = delayed;
    }

    /**
     * Broadcasts to a group, on this thread unless the rate is used up.
     *
     * @param hasReceivers runs under the lock; a group without receivers leaves the queue, which bounds the queue
     */
    void request(String group, BooleanSupplier hasReceivers) {
        synchronized (this) {
            if (!hasReceivers.getAsBoolean()) {
                waiting.remove(group);
                return;
            }
            waiting.add(group);
        }
        drain();
    }

    private void drain() {
        for (String group = poll(); group != null; group = poll()) {
            rate.charge(broadcast.applyAsInt(group));
        }
    }

    private synchronized @Nullable String poll() {
        if (waiting.isEmpty() || isScheduled) {
            return null;
        }
        if (rate.delayMs(uptimeMs.getAsLong()) > 0) {
            isScheduled = true;
            delayed.execute(this::resume);
            return null;
        }
        String first = waiting.iterator().next();
        waiting.remove(first);
        return first;
    }

    private void resume() {
        synchronized (this) {
            isScheduled = false;
        }
        drain();
    }
}
