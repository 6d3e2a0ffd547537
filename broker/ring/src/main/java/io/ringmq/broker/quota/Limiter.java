package io.ringmq.broker.quota;

import io.ringmq.broker.traffic.RateMeter;
import io.ringmq.remoting.body.QuotaBody;
import io.ringmq.remoting.cluster.QuotaRules.Rate;
import io.ringmq.remoting.transport.TokenBucket;
import java.time.Clock;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The token buckets of one quota on this replica, and the measurements of its use. A bucket holds the amount of one
 * second. Its <i>delay</i> is the time until it has paid for what was taken beyond that. Thread-safe.
 */
public final class Limiter {
    /** The number of deliveries into which the limit of one second is divided, so that consumers take short turns. */
    private static final int DELIVERIES_PER_SECOND = 4;

    private static final int METERED_SECONDS = 10;

    private final Quota quota;
    private final Map<Rate, TokenBucket> buckets = new EnumMap<>(Rate.class);
    private final Map<Rate, RateMeter> meters;

    final LongAdder delayed;
    final LongAdder refused;

    /** The number of pulls and pops that wait for this quota. */
    final AtomicInteger waiting = new AtomicInteger();

    /**
     * Creates a limiter with full buckets.
     *
     * @param before the limiter of the quota's previous limits, whose measurements continue
     */
    Limiter(Quota quota, @Nullable Limiter before, Clock clock) {
        this.quota = quota;
        quota.limits().forEach((rate, limit) -> buckets.put(rate, new TokenBucket(limit, limit)));
        delayed = before == null ? new LongAdder() : before.delayed;
        refused = before == null ? new LongAdder() : before.refused;
        meters = before == null ? new EnumMap<>(Rate.class) : before.meters;
        for (Rate rate : Rate.values()) {
            meters.computeIfAbsent(rate, any -> new RateMeter(clock, METERED_SECONDS));
        }
    }

    public Quota quota() {
        return quota;
    }

    long delayMs(Rate rate, long nowMs) {
        TokenBucket bucket = buckets.get(rate);
        return bucket == null ? 0 : bucket.delayMs(nowMs);
    }

    /** Takes an amount from a bucket without counting it as used. A negative amount is given back. */
    void reserve(Rate rate, long amount) {
        TokenBucket bucket = buckets.get(rate);
        if (bucket != null) {
            bucket.charge(amount);
        }
    }

    void use(Rate rate, long amount, long nowMs) {
        reserve(rate, amount);
        meter(rate).add(nowMs, amount);
    }

    /** Returns the largest amount for one delivery. It shrinks as more consumers wait, so that their wait stays short. */
    int share(Rate rate) {
        Long limit = quota.limits().get(rate);
        return limit == null
                ? Integer.MAX_VALUE
                : (int) Math.max(1, Math.min(Integer.MAX_VALUE, limit / DELIVERIES_PER_SECOND / (1 + waiting.get())));
    }

    private RateMeter meter(Rate rate) {
        return Objects.requireNonNull(meters.get(rate));
    }

    /** Returns the amount that this replica has counted since the quota was created. */
    public long total(Rate rate) {
        return meter(rate).total();
    }

    /** Returns the use per second in about the last ten seconds. */
    public double recentRate(Rate rate) {
        return meter(rate).recentRate();
    }

    public long delayedRequests() {
        return delayed.sum();
    }

    public long refusedRequests() {
        return refused.sum();
    }

    QuotaBody toBody() {
        return new QuotaBody(
                quota.kind().label(),
                quota.name(),
                usage(Rate.MESSAGES_IN),
                usage(Rate.BYTES_IN),
                usage(Rate.MESSAGES_OUT),
                usage(Rate.BYTES_OUT),
                delayed.sum(),
                refused.sum());
    }

    private QuotaBody.Usage usage(Rate rate) {
        return new QuotaBody.Usage(quota.limits().get(rate), Math.round(recentRate(rate)));
    }
}
