package io.ringmq.raft.stats;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Slows the readers of old data down when they delay the leader's commits, as LEDBAT does for background transfers. The
 * commit latency shows a shortage of any kind, whether of processors, disks or network. Thread-safe.
 *
 * <pre>
 *  in a window                                        the rate that the readers share
 *  no producer, or no commit                          unlimited
 *  the latency is within a tolerance of its baseline  grows, and faster the closer it is to the baseline
 *  the latency is higher                              is halved, down to a minimum
 * </pre>
 *
 * <p>Whatever its share, a reader may read faster than its data grows, so it catches up. The baseline is the latency
 * without old data. It also follows the latency near the lowest rate, so readers regain their speed if they are not the
 * cause.
 */
public final class OldDataPacer {
    public static final long MAX_DELAY_MS = 1_000;

    private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(MAX_DELAY_MS);

    static final long MIN_BYTES_PER_SECOND = 8 << 20;

    /** The lowest rate of a reader as a multiple of its data's growth, so that it catches up. */
    static final double MIN_GAIN = 1.5;

    private static final double TOLERATED_FACTOR = 1.5;
    private static final long TOLERATED_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final double MAX_GROWTH = 0.2;

    private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long QUIET_NANOS = 2 * MAX_DELAY_NANOS;

    /** The unused time that a reader may make up for, because timers are late. */
    private static final long CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The number of windows that the fast and the slow moving averages span. */
    private static final int FAST = 10;

    private static final int SLOW = 100;

    private final LongSupplier nanoClock;

    /** The time until which each active reader has used up its rate. That is at most two seconds ahead. */
    private final Map<Object, Long> usedUntilNanos = new HashMap<>();

    private volatile boolean hasProducer;
    private boolean hasDelayed;
    private long totalDelayMs;
    private long windowStartNanos;
    private long windowBytes;
    private long windowLatencyNanos;
    private int windowCommits;

    private long producedNanos;
    private long readNanos;
    private double baselineNanos;
    private double logBytesPerSecond;
    private double bytesPerSecond = MIN_BYTES_PER_SECOND;

    OldDataPacer(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        windowStartNanos = nanoClock.getAsLong();
        producedNanos = windowStartNanos - IDLE_NANOS;
        readNanos = windowStartNanos - QUIET_NANOS;
    }

    /** Records that messages are being proposed. Other records, such as the offsets of a reader, slow nobody down. */
    public void producing() {
        if (!hasProducer) {
            hasProducer = true;
        }
    }

    /** Records the commit of an entry that this node has proposed. */
    synchronized void committed(long proposedNanos, int bytes) {
        long nowNanos = nanoClock.getAsLong();
        windowBytes += bytes;
        windowLatencyNanos += nowNanos - proposedNanos;
        windowCommits++;
        if (nowNanos - windowStartNanos < WINDOW_NANOS) {
            return;
        }
        if (hasProducer) {
            producedNanos = nowNanos;
            adjust(nowNanos, (double) windowLatencyNanos / windowCommits);
        }
        usedUntilNanos.values().removeIf(until -> nowNanos - until > CREDIT_NANOS);
        hasProducer = false;
        hasDelayed = false;
        windowStartNanos = nowNanos;
        windowBytes = 0;
        windowLatencyNanos = 0;
        windowCommits = 0;
    }

    private void adjust(long nowNanos, double latencyNanos) {
        double windows = (double) (nowNanos - windowStartNanos) / WINDOW_NANOS;
        boolean wasLow = bytesPerSecond <= 2 * MIN_BYTES_PER_SECOND;
        double written = windowBytes * 1e9 / (nowNanos - windowStartNanos);
        logBytesPerSecond += (written - logBytesPerSecond) * Math.min(1, windows / FAST);
        if (baselineNanos == 0 || nowNanos - readNanos >= QUIET_NANOS) {
            baselineNanos += (latencyNanos - baselineNanos) / (baselineNanos == 0 ? 1 : FAST);
            bytesPerSecond = MIN_BYTES_PER_SECOND;
            return;
        }
        double excess = (latencyNanos - baselineNanos) / (baselineNanos * (TOLERATED_FACTOR - 1) + TOLERATED_NANOS);
        if (wasLow || excess < 0) {
            baselineNanos += (latencyNanos - baselineNanos) * Math.min(1, windows / SLOW);
        }
        if (excess > 1) {
            bytesPerSecond /= 2;
        } else if (hasDelayed) {
            bytesPerSecond *= 1 + MAX_GROWTH * Math.min(FAST, windows) * (1 - Math.max(0, excess));
        }
        bytesPerSecond = Math.max(MIN_BYTES_PER_SECOND, bytesPerSecond);
    }

    /** Charges old data to a replica, and returns how long it must wait first. Other readers do not lower its minimum. */
    public synchronized long replicaDelayMs(Object replica, long bytes) {
        return charge(replica, bytes, Math.max(MIN_BYTES_PER_SECOND, MIN_GAIN * logBytesPerSecond));
    }

    /**
     * Charges old messages to a consumer, and returns how long it must wait first.
     *
     * @param newBytesPerSecond the rate at which the consumer's backlog grows
     */
    public synchronized long consumerDelayMs(Object consumer, long bytes, double newBytesPerSecond) {
        return charge(consumer, bytes, MIN_GAIN * newBytesPerSecond);
    }

    private long charge(Object reader, long bytes, double minBytesPerSecond) {
        long nowNanos = nanoClock.getAsLong();
        readNanos = nowNanos;
        if (nowNanos - producedNanos >= IDLE_NANOS) {
            usedUntilNanos.clear();
            return 0;
        }
        long owedNanos = usedUntilNanos.computeIfAbsent(reader, any -> nowNanos - CREDIT_NANOS) - nowNanos;
        long delayNanos = Math.max(-CREDIT_NANOS, Math.min(owedNanos, MAX_DELAY_NANOS));
        double rate = Math.max(bytesPerSecond / usedUntilNanos.size(), minBytesPerSecond);
        usedUntilNanos.put(reader, nowNanos + delayNanos + Math.min((long) (bytes * 1e9 / rate), MAX_DELAY_NANOS));
        long delayMs = Math.max(0, TimeUnit.NANOSECONDS.toMillis(delayNanos));
        hasDelayed |= delayMs > 0;
        totalDelayMs += delayMs;
        return delayMs;
    }

    /** Returns the sum of the delays that readers were given. */
    public synchronized long totalDelayMs() {
        return totalDelayMs;
    }
}
