package io.ringmq.broker.traffic;

import java.time.Clock;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts events and reports their recent rate per second. Samples are taken only when events arrive or a rate is read,
 * and at most once a second. Counting thus costs little more than an addition, and an idle broker does no work.
 * Thread-safe.
 */
public final class RateMeter {
    private static final long SAMPLE_INTERVAL_MS = 1_000;
    private static final int MINUTE_SECONDS = 60;

    private final Clock clock;
    private final LongAdder count = new LongAdder();
    private final long[] sampledCounts;
    private final long[] sampledMs;
    private int samples;
    /** A copy of {@code sampledMs[0]} that counting threads can read without the lock. */
    private volatile long newestMs;

    public RateMeter(Clock clock) {
        this(clock, MINUTE_SECONDS);
    }

    /** Creates a meter that keeps the samples of this many seconds. */
    public RateMeter(Clock clock, int seconds) {
        sampledCounts = new long[seconds + 1];
        sampledMs = new long[seconds + 1];
        this.clock = clock;
        newestMs = clock.millis();
        sampledMs[0] = newestMs;
        samples = 1;
    }

    /** Counts events that happened now. */
    public void add(long nowMs, long events) {
        count.add(events);
        if (nowMs - newestMs >= SAMPLE_INTERVAL_MS) {
            sample(nowMs);
        }
    }

    /** Returns the number of events so far. */
    public long total() {
        return count.sum();
    }

    /** Returns the rates over about the last second, ten seconds and minute, in the format that tools parse. */
    public synchronized String perSecond() {
        sample(clock.millis());
        return rate(1) + " " + rate(10) + " " + rate(60);
    }

    /** Returns the events per second over about the last ten seconds. */
    public synchronized double recentRate() {
        sample(clock.millis());
        return rate(10);
    }

    private synchronized void sample(long nowMs) {
        if (nowMs - sampledMs[0] < SAMPLE_INTERVAL_MS) {
            return;
        }
        System.arraycopy(sampledMs, 0, sampledMs, 1, sampledMs.length - 1);
        System.arraycopy(sampledCounts, 0, sampledCounts, 1, sampledCounts.length - 1);
        sampledMs[0] = nowMs;
        newestMs = nowMs;
        sampledCounts[0] = count.sum();
        samples = Math.min(samples + 1, sampledMs.length);
    }

    private double rate(int seconds) {
        int oldest = 0;
        while (oldest + 1 < samples && sampledMs[0] - sampledMs[oldest] < seconds * SAMPLE_INTERVAL_MS) {
            oldest++;
        }
        long spanMs = sampledMs[0] - sampledMs[oldest];
        return spanMs == 0 ? 0 : (sampledCounts[0] - sampledCounts[oldest]) * 1_000d / spanMs;
    }
}
