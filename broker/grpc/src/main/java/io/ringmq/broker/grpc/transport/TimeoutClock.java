package io.ringmq.broker.grpc.transport;

import java.util.function.LongSupplier;

/**
 * The clock for the timeouts of one connection's client. While the node does not read the connection, neither requests
 * nor window updates can arrive, so the clock runs slowly. It does not stop, because a client that floods its connection
 * could then hold memory for ever. Thread-safe.
 */
final class TimeoutClock {
    private static final int SLOWDOWN = 5;

    private final LongSupplier uptimeMs;
    private boolean isPaused;
    private long pausedSinceMs;
    private long earlierPausesMs;

    TimeoutClock(LongSupplier uptimeMs) {
        this.uptimeMs = uptimeMs;
    }

    synchronized void setReadingPaused(boolean paused) {
        long nowMs = uptimeMs.getAsLong();
        earlierPausesMs = pausedMs(nowMs);
        pausedSinceMs = nowMs;
        isPaused = paused;
    }

    synchronized boolean isReadingPaused() {
        return isPaused;
    }

    synchronized long millis() {
        long nowMs = uptimeMs.getAsLong();
        long pausedMs = pausedMs(nowMs);
        return nowMs - pausedMs + pausedMs / SLOWDOWN;
    }

    private long pausedMs(long nowMs) {
        return earlierPausesMs + (isPaused ? nowMs - pausedSinceMs : 0);
    }
}
