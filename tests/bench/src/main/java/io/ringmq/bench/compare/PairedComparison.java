package io.ringmq.bench.compare;

import io.ringmq.bench.report.FeatureTable;
import io.ringmq.bench.report.Result;
import io.ringmq.bench.system.BenchSystem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Two started systems that are compared under one workload after another. Both are paused in between. */
final class PairedComparison {
    private final SystemUnderTest a;
    private final SystemUnderTest b;
    private final Map<String, String> labels;
    private final Consumer<Result> results;

    /**
     * @param labels the labels that all results share: run and flush
     */
    PairedComparison(SystemUnderTest a, SystemUnderTest b, Map<String, String> labels, Consumer<Result> results) {
        this.a = a;
        this.b = b;
        this.labels = labels;
        this.results = results;
        a.system().pause();
        b.system().pause();
    }

    /** The load plans of the two sides. */
    record Plans(LoadPlan a, LoadPlan b) {
        /** Returns a copy with other window lengths. */
        Plans withWindowLengths(int warmupSeconds, int seconds) {
            return new Plans(a.withWindowLengths(warmupSeconds, seconds), b.withWindowLengths(warmupSeconds, seconds));
        }
    }

    /** Compares the systems and returns the windows and pairs. {@code axis} names what was varied, or is empty. */
    List<Result> compare(Workload workload, Plans plans, Rounds rounds, String axis) {
        try (Sides sides = warm(workload, plans, rounds, axis)) {
            return sides.alternate(workload.label(), rounds.warmupPairs(), rounds.pairs());
        }
    }

    /** Starts the load of each side and warms it up. */
    Sides warm(Workload workload, Plans plans, Rounds rounds, String axis) {
        Map<String, String> all = new LinkedHashMap<>(labels);
        all.put("workload", workload.label());
        if (!axis.isEmpty()) {
            all.put("axis", axis);
        }
        if (workload.isFeature()) {
            all.put(FeatureTable.WORK, workload.title());
        }
        Sides sides = new Sides(all, plans.a().sizedFor(workload).sizeBytes());
        try {
            warmUpAndPause(sides.add(open(a, workload, plans.a())), "a", rounds, all);
            warmUpAndPause(sides.add(openBeside(sides.both.get(0), workload, plans.b())), "b", rounds, all);
            return sides;
        } catch (RuntimeException e) {
            sides.close();
            throw e;
        }
    }

    /** Both sides with their load generators, paused. */
    final class Sides implements AutoCloseable {
        private final List<Side> both = new ArrayList<>();
        private final Map<String, String> shared;
        private final int sizeBytes;

        private Sides(Map<String, String> shared, int sizeBytes) {
            this.shared = shared;
            this.sizeBytes = sizeBytes;
        }

        private Side add(Side side) {
            both.add(side);
            return side;
        }

        /** Limits the rate of all later windows. The workload must be {@link Workload#FLOW}. */
        void pace(int perSecond) {
            both.forEach(side -> ((LoadSide) side).pace(perSecond));
        }

        /** Measures, and returns the windows and pairs, which have this name as their workload. */
        List<Result> alternate(String workload, int warmupPairs, StoppingRule rule) {
            Map<String, String> all = new LinkedHashMap<>(shared);
            all.put("workload", workload);
            List<Result> measured = new ArrayList<>();
            var _ = new Alternation(both.get(0), both.get(1), all, sizeBytes, results.andThen(measured::add))
                    .run(warmupPairs, rule);
            return measured;
        }

        @Override
        public void close() {
            both.forEach(Side::close);
        }
    }

    /**
     * The number of measurements of both sides.
     *
     * @param warming the initial warm-up of each side
     * @param warmupWindows the consecutive windows of each side before the first pair
     * @param warmupPairs the pairs before the first one that counts
     */
    record Rounds(WarmUp warming, int warmupWindows, int warmupPairs, StoppingRule pairs) {
        Rounds(int warmupPairs, int pairs) {
            this(WarmUp.NONE, 0, warmupPairs, StoppingRule.exactly(pairs));
        }
    }

    private void warmUpAndPause(Side side, String name, Rounds rounds, Map<String, String> labels) {
        try {
            rounds.warming().warm(side, labels).ifPresent(warmup -> results.accept(warmup.withLabel("side", name)));
            for (int i = 0; i < rounds.warmupWindows(); i++) {
                side.measure();
            }
        } finally {
            side.pause();
        }
    }

    /**
     * Two topics of one system share one load generator, because two processes of the same program can differ
     * persistently by more than the effect being measured.
     */
    private Side openBeside(Side sideA, Workload workload, LoadPlan plan) {
        return b.sharesLoadWith(a) && workload.onlySends() && sideA instanceof LoadSide load
                ? load.beside(b, workload, plan)
                : open(b, workload, plan);
    }

    /** Leaves the side running. */
    private static Side open(SystemUnderTest contestant, Workload workload, LoadPlan plan) {
        contestant.system().resume(workload.isFeature() ? FeatureSide.SETTLING : BenchSystem.STEADY);
        try {
            return SystemSide.start(contestant, workload, plan);
        } catch (RuntimeException e) {
            contestant.system().pause();
            throw e;
        }
    }
}
