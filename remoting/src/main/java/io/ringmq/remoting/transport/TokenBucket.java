package io.ringmq.remoting.transport;

/** A rate limiter that allows an average amount per second and a burst. Thread-safe. */
public final class TokenBucket {
    private static final double MS_PER_SECOND = 1_000;

    private final double perSecond;
    private final double burst;
    private double tokens;
    private long lastMs = Long.MAX_VALUE;

    /** Creates a full bucket. */
    public TokenBucket(double perSecond, double burst) {
        this.perSecond = perSecond;
        this.burst = burst;
        this.tokens = burst;
    }

    /**
     * Takes the amount if at least one token is left. The balance may become negative, so an amount above the burst
     * passes too.
     */
    public synchronized boolean tryTake(long amount, long nowMs) {
        refill(nowMs);
        if (tokens < 1) {
            return false;
        }
        tokens -= amount;
        return true;
    }

    /** Returns the time until the balance is no longer negative. */
    public synchronized long delayMs(long nowMs) {
        refill(nowMs);
        return tokens >= 0 ? 0 : (long) Math.ceil(-tokens * MS_PER_SECOND / perSecond);
    }

    private void refill(long nowMs) {
        if (nowMs > lastMs) {
            tokens = Math.min(burst, tokens + (nowMs - lastMs) * perSecond / MS_PER_SECOND);
        }
        // Threads read the clock at slightly different times. A larger step back means that the clock was adjusted.
        if (nowMs > lastMs || nowMs + MS_PER_SECOND < lastMs) {
            lastMs = nowMs;
        }
    }

    /** Takes an amount that has already been spent, or gives back a negative one. */
    public synchronized void charge(long amount) {
        tokens -= amount;
    }
}
