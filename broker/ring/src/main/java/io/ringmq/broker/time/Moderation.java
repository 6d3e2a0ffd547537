package io.ringmq.broker.time;

import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Decides how long a replica may delay work in order to do it in larger batches, as a network card moderates its
 * interrupts. There is a delay only while the ring is busy and the node's processors are saturated. Requests then wait
 * for a processor anyway, and larger batches shorten that wait. Reads are delayed only if writes queue up too, because
 * a ring that keeps up with its producers gains nothing from later deliveries. Thread-safe, except for {@link #applied}.
 */
public final class Moderation {
    /** The period over which entries are counted. A decision expires after two periods without an entry. */
    static final long WINDOW_MS = 250;

    /** The delay grows from 0 to its maximum between these shares of the processors' time. */
    static final double LOW_LOAD = 0.7;

    static final double HIGH_LOAD = 0.85;

    /** The delay of reads grows from 0 to the whole delay between these multiples of {@link Limits#minRecords}. */
    private static final int LOW_QUEUEING = 3;

    private static final int HIGH_QUEUEING = 6;

    /** A response of this size, or with this many messages, is worth its request. */
    private static final int FULL_RESPONSE_BYTES = 64 << 10;

    private static final int FULL_RESPONSE_MESSAGES = 16;

    private final Limits limits;
    private final ActiveRings activeRings;
    private final DoubleSupplier cpuLoad;
    private final LongSupplier uptimeMs;

    private int entries;
    private long records;
    private volatile long windowStartMs;
    private volatile int delayMs;
    private volatile int readDelayMs;
    private volatile int rings;

    /**
     * The longest delay, and the traffic at which a ring counts as busy.
     *
     * @param minEntries the log entries in a window
     * @param minRecords the average number of records in an entry, times the number of active rings. Entries hold
     *     several records only if proposals had to wait for earlier entries
     */
    public record Limits(int maxDelayMs, int minEntries, int minRecords) {
        public static Limits of(int maxDelayMs) {
            return new Limits(maxDelayMs, 4, 4);
        }
    }

    /**
     * Creates the moderation of one replica.
     *
     * @param cpuLoad returns the busy share of the node's processors, from 0 to 1. It is called only for a busy ring
     */
    public Moderation(Limits limits, ActiveRings activeRings, DoubleSupplier cpuLoad, LongSupplier uptimeMs) {
        this.limits = limits;
        this.activeRings = activeRings;
        this.cpuLoad = cpuLoad;
        this.uptimeMs = uptimeMs;
        windowStartMs = uptimeMs.getAsLong();
    }

    /** Counts a log entry. Only the apply thread calls this. */
    public void applied(int recordCount) {
        entries++;
        records += recordCount;
        long nowMs = uptimeMs.getAsLong();
        long elapsedMs = nowMs - windowStartMs;
        if (elapsedMs < WINDOW_MS) {
            return;
        }
        boolean isActive = entries >= limits.minEntries * (elapsedMs / WINDOW_MS);
        int active = isActive ? activeRings.report(this, nowMs) : 0;
        boolean isBusy = isActive && records * active >= (long) entries * limits.minRecords;
        rings = active;
        delayMs = isBusy && limits.maxDelayMs > 0
                ? share(limits.maxDelayMs, cpuLoad.getAsDouble(), LOW_LOAD, HIGH_LOAD)
                : 0;
        double queueing = (double) records * active / entries;
        readDelayMs = share(delayMs, queueing, LOW_QUEUEING * limits.minRecords, HIGH_QUEUEING * limits.minRecords);
        windowStartMs = nowMs;
        entries = 0;
        records = 0;
    }

    /** Returns nothing of a delay up to a low value, all of it from a high value on, and a proportion in between. */
    private static int share(int wholeMs, double value, double low, double high) {
        return value >= high ? wholeMs : (int) Math.round(wholeMs * Math.max(0, (value - low) / (high - low)));
    }

    /** Returns the current delay, which is 0 unless the node is saturated. */
    public int delayMs() {
        int decidedMs = delayMs;
        return decidedMs > 0 && uptimeMs.getAsLong() - windowStartMs < 2 * WINDOW_MS ? decidedMs : 0;
    }

    /** Returns the part of the current delay for which reads may wait. */
    public int readDelayMs() {
        return Math.min(readDelayMs, delayMs());
    }

    public boolean isSaturated() {
        return delayMs() > 0;
    }

    /**
     * Returns the pause between two small log entries: half of the time that the first took for each other active ring,
     * since those rings use the processors meanwhile. It is at most half of the delay.
     */
    public long pauseMs(long entryNanos) {
        return Math.min(delayMs(), TimeUnit.NANOSECONDS.toMillis(entryNanos * Math.max(0, rings - 1))) / 2;
    }

    /**
     * Returns how much longer a long poll may wait for further messages; 0 or less if it must not.
     *
     * @param startMs the uptime at which the request arrived
     * @param holdMs how long the client is willing to wait
     */
    public long remainingMs(long startMs, long holdMs) {
        return startMs + Math.min(holdMs, readDelayMs()) - uptimeMs.getAsLong();
    }

    /**
     * Returns how many further messages would fill a response, or 0 if it should not wait for them. A lone message
     * waits for nothing.
     */
    public static int missing(int messages, int bytes, int maxMessages, int maxBytes) {
        if (messages <= 1) {
            return 0;
        }
        int fitting = (Math.min(maxBytes, FULL_RESPONSE_BYTES) - bytes) / Math.max(1, bytes / messages);
        return Math.max(0, Math.min(Math.min(maxMessages, FULL_RESPONSE_MESSAGES) - messages, fitting));
    }
}
