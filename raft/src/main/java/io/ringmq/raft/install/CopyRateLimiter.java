package io.ringmq.raft.install;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** A rate limiter for one thread, whose waits {@link #stop()} aborts. */
final class CopyRateLimiter {

    private static final int POLL_MS = 20;

    /** Pauses do not slow a copy below this share of its rate, because the group lacks a replica meanwhile. */
    private static final double MIN_SHARE = 0.25;

    private final long bytesPerSecond;
    private final LongSupplier nanoClock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition stopping = lock.newCondition();
    private long freeAtNanos;
    private boolean stopped;

    CopyRateLimiter(long bytesPerSecond, LongSupplier nanoClock) {
        this.bytesPerSecond = bytesPerSecond;
        this.nanoClock = nanoClock;
        this.freeAtNanos = nanoClock.getAsLong();
    }

    long bytesPerSecond() {
        return bytesPerSecond;
    }

    /**
     * Waits until the previously acquired bytes are within the rate, and at least for a pause. The time spent
     * processing the new bytes counts towards their own delay.
     */
    void acquire(long bytes, long pauseMs) throws InterruptedException {
        long now = nanoClock.getAsLong();
        // Unused time is not saved up, so a stalled copy does not run faster afterwards.
        double seconds = (double) bytes / bytesPerSecond;
        long nanos = (long) (seconds * TimeUnit.SECONDS.toNanos(1));
        long pauseNanos = Math.min(TimeUnit.MILLISECONDS.toNanos(pauseMs), (long) (nanos / MIN_SHARE));
        long startNanos = Math.max(freeAtNanos, now + pauseNanos);
        freeAtNanos = startNanos + nanos;
        pause(startNanos - now);
    }

    /** Waits for a condition, and returns false on timeout. */
    boolean await(BooleanSupplier condition, long timeoutMs) throws InterruptedException {
        long deadline = nanoClock.getAsLong() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (!condition.getAsBoolean()) {
            if (nanoClock.getAsLong() - deadline >= 0) {
                return false;
            }
            pause(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
        }
        return true;
    }

    /** Pauses briefly before a retry. */
    void pause() throws InterruptedException {
        pause(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
    }

    private void pause(long nanos) throws InterruptedException {
        lock.lock();
        try {
            long left = nanos;
            while (!stopped && left > 0) {
                left = stopping.awaitNanos(left);
            }
            if (stopped) {
                throw new InterruptedException("the copy was stopped");
            }
        } finally {
            lock.unlock();
        }
    }

    /** Aborts all current and future waits. */
    void stop() {
        lock.lock();
        try {
            stopped = true;
            stopping.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
