package io.ringmq.client.admin;

import io.ringmq.remoting.cluster.QuotaRules;
import io.ringmq.remoting.cluster.QuotaRules.Rate;
import java.util.Map;
import java.util.TreeMap;

/**
 * The limits per second to set in a quota. A limit that is not given stays as it is. Each method throws an {@link
 * IllegalArgumentException} for a limit below 1. This class is immutable.
 */
public final class QuotaLimits {
    /** The value that lifts a limit. */
    public static final long UNLIMITED = QuotaRules.UNLIMITED;

    private static final QuotaLimits NONE = new QuotaLimits(Map.of());

    private final Map<Rate, Long> limits;

    private QuotaLimits(Map<Rate, Long> limits) {
        this.limits = limits;
    }

    /** Returns an instance in which no limit is given. */
    public static QuotaLimits none() {
        return NONE;
    }

    /** Limits the messages that producers send, and the keys that are written to tables. */
    public QuotaLimits withMessagesIn(long perSecond) {
        return with(Rate.MESSAGES_IN, perSecond);
    }

    /** Limits the bytes of their bodies and properties. */
    public QuotaLimits withBytesIn(long perSecond) {
        return with(Rate.BYTES_IN, perSecond);
    }

    /** Limits the messages that consumers receive. */
    public QuotaLimits withMessagesOut(long perSecond) {
        return with(Rate.MESSAGES_OUT, perSecond);
    }

    /** Limits the bytes that consumers receive, at the stored size of the messages. */
    public QuotaLimits withBytesOut(long perSecond) {
        return with(Rate.BYTES_OUT, perSecond);
    }

    private QuotaLimits with(Rate rate, long limit) {
        QuotaRules.requireLimit(limit);
        Map<Rate, Long> changed = new TreeMap<>(limits);
        changed.put(rate, limit);
        return new QuotaLimits(changed);
    }

    Map<Rate, Long> byRate() {
        return limits;
    }
}
