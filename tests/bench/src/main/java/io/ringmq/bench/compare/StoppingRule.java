package io.ringmq.bench.compare;

import io.ringmq.bench.report.Interval;
import io.ringmq.bench.report.Metric;
import io.ringmq.bench.report.Result;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a comparison has enough pairs. The rule looks at the width of the interval and never at its position, so
 * it favours neither side.
 *
 * @param metric the one whose ratio has to be within a tenth; null for a fixed number of pairs
 */
record StoppingRule(int minPairs, int maxPairs, @Nullable Metric metric) {
    /** Fewer pairs agree by chance too often, and their interval is then too narrow. */
    private static final int MIN_PAIRS = 8;

    private static final double WITHIN_A_TENTH = 1.1;

    static StoppingRule exactly(int pairs) {
        return new StoppingRule(pairs, pairs, null);
    }

    static StoppingRule withinATenth(Metric metric, int maxPairs) {
        return new StoppingRule(Math.min(MIN_PAIRS, maxPairs), maxPairs, metric);
    }

    /** Before the maximum, only an even number is enough, so that each side was first equally often. */
    boolean isEnough(List<Result> pairs) {
        int count = pairs.size();
        return count >= maxPairs || (count >= minPairs && count % 2 == 0 && isPrecise(pairs));
    }

    private boolean isPrecise(List<Result> pairs) {
        return metric != null
                && Interval.of(pairs, metric)
                        .filter(interval -> interval.factor() <= WITHIN_A_TENTH)
                        .isPresent();
    }

    /** Says in a sentence how precise the ratio is; empty for a fixed number of pairs. */
    Optional<String> verdict(List<Result> pairs) {
        if (metric == null) {
            return Optional.empty();
        }
        Optional<Interval> interval = Interval.of(pairs, metric);
        return Optional.of(metric.heading() + " after " + pairs.size() + " pairs: "
                + interval.map(Interval::text).orElse("no interval")
                + (isPrecise(pairs) ? ", within a tenth" : ", NOT within a tenth; raise --max-pairs or --seconds"));
    }
}
