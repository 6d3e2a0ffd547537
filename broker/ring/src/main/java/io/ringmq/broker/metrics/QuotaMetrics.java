package io.ringmq.broker.metrics;

import io.ringmq.broker.quota.Limiter;
import io.ringmq.broker.quota.Quota;
import io.ringmq.remoting.cluster.QuotaRules.Kind;
import io.ringmq.server.http.Samples;
import java.util.List;

/** Reports the limits of a ring's quotas, and their use on this replica. */
final class QuotaMetrics {
    private QuotaMetrics() {}

    /** Adds the quotas that get their own series. The others are omitted, because limits cannot be summed. */
    static void collect(Samples samples, List<Limiter> limiters, SeriesSelector names) {
        names.split(limiters, limiter -> nameOf(limiter, false), limiter -> nameOf(limiter, true))
                .named()
                .forEach(limiter -> collect(samples, limiter));
    }

    private static String nameOf(Limiter limiter, boolean asGroup) {
        return (limiter.quota().kind() == Kind.GROUP) == asGroup
                ? limiter.quota().name()
                : "";
    }

    private static void collect(Samples ringSamples, Limiter limiter) {
        Quota quota = limiter.quota();
        Samples samples = ringSamples.with("kind", quota.kind().label()).with("name", quota.name());
        quota.limits().forEach((rate, limit) -> {
            Samples ofRate = samples.with("rate", rate.label());
            ofRate.gauge("ringmq_quota_limit", "The messages or bytes per second that a quota allows.", limit);
            ofRate.counter(
                    "ringmq_quota_used_total", "Messages or bytes counted against a quota.", limiter.total(rate));
        });
        samples.counter("ringmq_quota_delays_total", "Requests delayed by a quota.", limiter.delayedRequests());
        samples.counter("ringmq_quota_refusals_total", "Requests rejected by a quota.", limiter.refusedRequests());
    }
}
