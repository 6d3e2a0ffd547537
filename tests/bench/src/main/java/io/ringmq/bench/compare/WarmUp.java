package io.ringmq.bench.compare;

import io.ringmq.bench.report.Metric;
import io.ringmq.bench.report.Result;
import io.ringmq.cluster.process.CompilerTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Loads a side until it is warm by the rule of {@link Steadiness}.
 *
 * @param limit the time after which no window begins; zero for no warm-up
 */
record WarmUp(Duration limit, Clock clock) {
    static final WarmUp NONE = new WarmUp(Duration.ZERO, Clock.systemUTC());

    /**
     * Runs windows on a side that is resumed.
     *
     * @param labels of the result, beside those of the side
     * @return how long it took and whether the side became steady; empty if there was no load
     */
    Optional<Result> warm(Side side, Map<String, String> labels) {
        List<Long> pids = side.loadedPids();
        if (limit.isZero() || pids.isEmpty()) {
            return Optional.empty();
        }
        Instant start = clock.instant();
        List<Steadiness.Window> windows = new ArrayList<>();
        try (CompilerPriority _ = new CompilerPriority(pids)) {
            do {
                windows.add(window(side, pids));
            } while (!Steadiness.isSteady(windows) && clock.instant().isBefore(start.plus(limit)));
        }

        Map<String, String> all = new LinkedHashMap<>(labels);
        all.putAll(side.labels());
        all.put("steady", Steadiness.isSteady(windows) ? "yes" : "no");
        Map<String, Double> values = new LinkedHashMap<>();
        values.put("seconds", (double) Duration.between(start, clock.instant()).toSeconds());
        values.put("windows", (double) windows.size());
        values.put("compilerShare", Steadiness.compilerShare(windows));
        return Optional.of(new Result("warmup", all, values));
    }

    private static Steadiness.Window window(Side side, List<Long> pids) {
        CompilerTime before = CompilerTime.now(pids);
        double rate = side.measureForWarmUp().getOrDefault(Metric.MESSAGES_PER_SECOND.field(), 0.0);
        double share = CompilerTime.now(pids).shareSince(before);
        System.out.printf(
                Locale.ROOT,
                "  warming %s, msg/s %,.0f, JIT %.1f%% of CPU%n",
                side.labels().get("system"),
                rate,
                100 * share);
        return new Steadiness.Window(rate, share);
    }
}
