package io.ringmq.bench.compare;

import io.ringmq.bench.report.Metric;
import io.ringmq.bench.report.Result;
import io.ringmq.bench.report.Spread;
import java.util.List;

/**
 * A fixed rate at which the clients of a flow send to both systems.
 *
 * @param name the name of the workload in the results
 */
record OfferedLoad(String name, int perSecond) {
    /** Returns a half and four fifths of the median rate of the side that was slower in these windows. */
    static List<OfferedLoad> sharesOfSlower(List<Result> saturated) {
        double limit = Math.min(medianRate(saturated, "a"), medianRate(saturated, "b"));
        return List.of(new OfferedLoad("half", (int) Math.max(1, limit / 2)), new OfferedLoad("four-fifths", (int)
                Math.max(1, limit * 4 / 5)));
    }

    private static double medianRate(List<Result> results, String side) {
        return Spread.of(results.stream()
                        .filter(result -> result.label("side").equals(side))
                        .map(window ->
                                window.value(Metric.MESSAGES_PER_SECOND.field()).orElse(0))
                        .toList())
                .median();
    }
}
