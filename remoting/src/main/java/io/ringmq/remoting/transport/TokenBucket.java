package io.ringmq.remoting.transport;

/** Allows an amount a second on average, and a burst. Thread-safe. */
public final class TokenBucket {
    private static final double MS_PER_SECOND = 1_000;

    private final double perSecond;
    private final double burst;
    private double tokens;
    private long lastMs = Long.MAX_VALUE;

    /** Starts full. */
    public TokenBucket(double perSecond, double burst) {
        this.perSecond = perSecond;
        this.burst = burst;
        this.tokens = burst;
    }

    /** Takes the amount if a token is left. The rest is owed, so that an amount above the burst passes, too. */
    public synchronized boolean tryTake(long amount, long nowMs) {
        if (nowMs > lastMs) {
            tokens = Math.min(burst, tokens + (nowMs - lastMs) * perSecond / MS_PER_SECOND);
        }
        // Threads read the clock a moment apart; a longer way back is a clock that was set.
        if (nowMs > lastMs || nowMs + MS_PER_SECOND < lastMs) {
            lastMs = nowMs;
        }
        if (tokens < 1) {
            return false;
        }
        tokens -= amount;
        return true;
    }

    /** Takes an amount that is spent already. */
    public synchronized void charge(long amount) {
        tokens -= amount;
    }
}
