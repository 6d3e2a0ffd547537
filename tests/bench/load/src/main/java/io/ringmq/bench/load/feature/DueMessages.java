package io.ringmq.bench.load.feature;

import io.ringmq.bench.load.measure.LatencySamples;
import io.ringmq.bench.load.measure.WindowResult;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The messages of one window that have to arrive: none before its time, and none missing. Latencies count from that time. Thread-safe. */
final class DueMessages {
    /** A message is missing if nothing has arrived or become due for this long. */
    static final Duration PATIENCE = Duration.ofSeconds(40);

    private final Clock clock;
    private final int count;
    private final Map<Long, Long> dueMs = new HashMap<>();
    private final LatencySamples lateness = new LatencySamples();
    private int arrived;
    private long lastArrivalMs;
    private long lastDueMs;
    private @Nullable String early;

    DueMessages(Clock clock, int count) {
        this.clock = clock;
        this.count = count;
        lastDueMs = clock.millis();
    }

    /** Call this before the message is sent. */
    synchronized void expect(long number, long timeMs) {
        dueMs.put(number, timeMs);
        lastDueMs = Math.max(lastDueMs, timeMs);
    }

    /** Returns false if the message is not expected, or no longer. */
    synchronized boolean arrive(long number) {
        Long timeMs = dueMs.remove(number);
        if (timeMs == null) {
            return false;
        }
        lastArrivalMs = clock.millis();
        if (lastArrivalMs < timeMs) {
            early = "message " + number + " came " + (timeMs - lastArrivalMs) + " ms early";
        }
        lateness.record(TimeUnit.MILLISECONDS.toNanos(lastArrivalMs - timeMs));
        arrived++;
        return true;
    }

    /**
     * Returns whether all have arrived.
     *
     * @throws IllegalStateException if one was early, or is missing
     */
    synchronized boolean isComplete() {
        Checks.require(early == null, () -> String.valueOf(early));
        Checks.require(
                arrived == count || clock.millis() < Math.max(lastArrivalMs, lastDueMs) + PATIENCE.toMillis(),
                () -> (count - arrived) + " of " + count + " due messages are missing");
        return arrived == count;
    }

    /** Returns the result of a complete window, whose rate counts from the time of the first message to the last arrival. */
    synchronized WindowResult result(long firstDueMs, long clientCpuNs) {
        long elapsedUs = TimeUnit.MILLISECONDS.toMicros(Math.max(1, lastArrivalMs - firstDueMs));
        return new WindowResult(count, 0, null, elapsedUs, lateness.take(), clientCpuNs / 1_000, Map.of());
    }
}
