package io.ringmq.simulation;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Everything that decides a run.
 *
 * @param skipped the occurrences of faults that are left out, such as {@code crash:2} for the second crash
 */
record Plan(long seed, List<String> workloads, List<String> faults, int steps, List<String> skipped) {
    static final int STEPS = 600;

    /** The shares of all workloads that plans have. Small plans are cheap, and leave room for rare events. */
    private static final List<Double> WORKLOAD_SHARES = List.of(0.06, 0.06, 0.1, 0.1, 0.1, 0.15, 0.15, 0.25, 0.25, 0.6);

    private static final List<Double> FAULT_SHARES = List.of(0.1, 0.15, 0.15, 0.25, 0.25, 0.25, 0.4, 0.4, 0.6, 0.9);

    private static final double USUAL_FAULT_SHARE = 0.6;

    /** What retention must withstand. Each is in this share of the plans that would otherwise lack it. */
    private static final Map<String, Double> COMMON =
            Map.of("backlogs", 0.3, "filling-disk", 0.3, "retention", 0.4, "wrong-clock", 0.2);

    /** The mean pauses between two faults of one kind. */
    private static final List<Integer> STEPS_BETWEEN_FAULTS = List.of(20, 50, 100, 100, 250);

    /** The shortest faults of plans. The longest last 256 times as long, and so outlast any timeout in some plans. */
    private static final List<Integer> SHORTEST_FAULTS_MS = List.of(100, 100, 100, 1_000);

    Plan(long seed, List<String> workloads, List<String> faults, int steps) {
        this(seed, workloads, faults, steps, List.of());
    }

    /** Returns the plan of a seed, which may be empty. Adding a name to the catalog changes no choice of another. */
    static Plan of(long seed, Catalog catalog) {
        return new Plan(
                        seed,
                        some(seed, "workload", catalog.workloads().keySet(), WORKLOAD_SHARES),
                        some(seed, "fault", catalog.faults().keySet(), FAULT_SHARES),
                        STEPS)
                .withUsualFaults(catalog);
    }

    /** Returns this plan with most of the {@linkplain Workload.Factory#usualFaults usual faults} of its workloads. */
    Plan withUsualFaults(Catalog catalog) {
        Stream<String> usual = workloads.stream()
                .flatMap(name -> Objects.requireNonNull(catalog.workloads().get(name)).usualFaults().stream())
                .filter(name -> random(seed, "usual fault " + name).nextDouble() < USUAL_FAULT_SHARE);
        return new Plan(
                seed,
                workloads,
                Stream.concat(faults.stream(), usual).distinct().sorted().toList(),
                steps,
                skipped);
    }

    private static List<String> some(long seed, String kind, Set<String> names, List<Double> shares) {
        double share = Simulation.oneOf(shares, random(seed, "share of each " + kind));
        return names.stream()
                .filter(name -> random(seed, "choice of " + kind + " " + name).nextDouble()
                        < share + (1 - share) * COMMON.getOrDefault(name, 0.0))
                .toList();
    }

    /** Returns the generator of one part of a run, whose choices therefore stay when another part is left out. */
    static RandomGenerator random(long seed, String part) {
        return new SplittableRandom(new SplittableRandom(seed).nextLong() + part.hashCode()).split();
    }

    /** Returns the mean pause between two occurrences of a fault. */
    int stepsBetween(String fault) {
        return Simulation.oneOf(STEPS_BETWEEN_FAULTS, random(seed, "rate of " + fault));
    }

    /** Returns the duration of a fault, so that faults end before, at and after the timeouts of Raft and of clients. */
    long faultDurationMs(RandomGenerator timing) {
        int shortestMs = Simulation.oneOf(SHORTEST_FAULTS_MS, random(seed, "length of faults"));
        return (long) (shortestMs * Math.pow(2, timing.nextDouble(8)));
    }

    /** Returns this plan without the workloads and faults of these names. */
    Plan without(Collection<String> names) {
        Predicate<String> stays = name -> !names.contains(name);
        return new Plan(
                seed,
                workloads.stream().filter(stays).toList(),
                faults.stream().filter(stays).toList(),
                steps,
                skipped);
    }

    Plan withSteps(int count) {
        return new Plan(seed, workloads, faults, count, skipped);
    }

    Plan skipping(Collection<String> occurrences) {
        List<String> all =
                Stream.concat(skipped.stream(), occurrences.stream()).sorted().toList();
        return new Plan(seed, workloads, faults, steps, all);
    }

    /** Returns the command that runs this plan. */
    @Override
    public String toString() {
        return "./scripts/simulate --seed=" + seed + " --workloads=" + String.join(",", workloads) + " --faults="
                + String.join(",", faults) + " --steps=" + steps
                + (skipped.isEmpty() ? "" : " --skip=" + String.join(",", skipped));
    }
}
