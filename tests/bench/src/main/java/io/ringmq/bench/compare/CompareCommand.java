package io.ringmq.bench.compare;

import io.ringmq.bench.report.Metric;
import io.ringmq.bench.report.Result;
import io.ringmq.bench.report.ResultSections;
import io.ringmq.bench.system.FlushMode;
import io.ringmq.bench.system.SystemKind;
import io.ringmq.cluster.process.AwaitException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scripts/bench compare}: two systems under the same workloads, in alternation. */
@Command(
        name = "compare",
        mixinStandardHelpOptions = true,
        description = {
            "Starts two systems and measures them in alternation, A B B A ..., the other one paused;",
            "with --deduplication-b or --one-cluster one, of which two topics are measured.",
            "Prints every window, and the ratios with their 95 %% confidence intervals.",
            "Without --pairs it takes at least 8 short pairs, until the ends of the interval are within a tenth of the mean,",
            "and then does the same at a light load. These defaults then replace the ones below:",
            "--prime-seconds 0 --steady-seconds 300 --warmup-pairs 0 --warmup-seconds 1 --seconds 3."
        })
public final class CompareCommand implements Callable<Integer> {
    private static final int COLD_WINDOWS = 4;
    private static final int COLD_WINDOW_SECONDS = 30;
    private static final int TRIAL_PAIRS = 5;
    private static final int SHORT_WARMUP_SECONDS = 1;
    private static final int SHORT_SECONDS = 3;
    private static final int STEADY_SECONDS = 300;
    private static final String LIGHT = "light";

    @Option(
            names = "--a",
            defaultValue = "ringmq",
            converter = SystemKindConverter.class,
            description =
                    "ringmq, rocketmq-dledger, rocketmq-controller, rocketmq-proxy, kafka, kafka-recommended, nats or etcd (${DEFAULT-VALUE})")
    private SystemKind a = SystemKind.RINGMQ;

    @Option(
            names = "--b",
            required = true,
            converter = SystemKindConverter.class,
            description = "what it is compared with; the same system as --a measures the noise")
    private SystemKind b = SystemKind.RINGMQ;

    @Option(
            names = "--client-a",
            description =
                    "stock, grpc, sdk, sdk_idempotent or sdk_compressing, if --a is ringmq; without it, what suits --b (rocketmq: stock)")
    private @Nullable LoadClientKind clientA;

    @Option(names = "--client-b", description = "stock, grpc, sdk, sdk_idempotent or sdk_compressing, if --b is ringmq")
    private @Nullable LoadClientKind clientB;

    @Option(names = "--flush-b", description = "the flush mode of --b, if it is not --flush: what a flush costs")
    private @Nullable FlushMode flushB;

    @Option(
            names = "--home-a",
            paramLabel = "DIR",
            description = "a built checkout or an unpacked package, whose brokers --a runs")
    private @Nullable Path homeA;

    @Option(
            names = "--home-b",
            paramLabel = "DIR",
            description =
                    "a built checkout or an unpacked package, whose brokers --b runs: a change against the commit before it")
    private @Nullable Path homeB;

    @Option(
            names = "--set-b",
            paramLabel = "KEY=VALUE",
            description = {
                "a key of the brokers of --b, which is ringmq: what it costs; repeatable. With tlsMode=enforcing",
                "its clients use TLS, with accessControl=enforcing they sign as a normal user"
            })
    private Map<String, String> keysB = new TreeMap<>();

    @Option(
            names = "--deduplication-b",
            description = {
                "store a repeated send once in topics of --b, on the cluster of --a (both are ringmq):",
                "what that costs"
            })
    private boolean deduplicationB;

    @Option(
            names = "--one-cluster",
            description = "two topics of the same kind on the cluster of --a: the noise of --deduplication-b")
    private boolean oneCluster;

    @Option(
            names = "--turn-ms",
            defaultValue = "0",
            description = {
                "have the two topics of one cluster take turns this long within each window, and compare their rates alone;",
                "0 for a window of each (${DEFAULT-VALUE})"
            })
    private int turnMs;

    @Option(
            names = "--keep-running",
            description =
                    "leave the other cluster running (both are ringmq), so that many short windows can follow each other")
    private boolean keepRunning;

    @Option(
            names = "--workload",
            split = ",",
            defaultValue = "w2",
            description = "one or more of ${COMPLETION-CANDIDATES} (${DEFAULT-VALUE})")
    private List<Workload> workloads = List.of(Workload.W2);

    @Option(names = "--pairs", description = "measure exactly this many pairs")
    private @Nullable Integer pairs;

    @Option(
            names = "--max-pairs",
            defaultValue = "40",
            description = "without --pairs, stop here even if the interval is not within a tenth (${DEFAULT-VALUE})")
    private int maxPairs;

    @Option(
            names = "--light-rate",
            defaultValue = "100",
            description = {
                "messages a second of the light load, which the clients of flow send after a workload of messages;",
                "0 for none (${DEFAULT-VALUE}; 0 with --pairs)"
            })
    private int lightRate;

    @Option(
            names = "--equal-load",
            description = {
                "after the workload flow, offer both systems a half and four fifths of the slower one's rate,",
                "and compare their delivery times"
            })
    private boolean equalLoad;

    @Option(names = "--warmup-pairs", defaultValue = "1", description = "unmeasured warm-up pairs (${DEFAULT-VALUE})")
    private int warmupPairs;

    @Option(
            names = "--warmup-windows",
            defaultValue = "0",
            description =
                    "consecutive warm-up windows of each side before those pairs, since each workload starts a cold client (${DEFAULT-VALUE})")
    private int warmupWindows;

    @Mixin
    private Priming priming = new Priming();

    @Mixin
    private MeasureOptions options = new MeasureOptions();

    @Override
    public Integer call() {
        LoadClientKind clientKindA = clientA == null ? options.client(a, b) : clientA;
        LoadClientKind clientKindB = clientB == null ? options.client(b, a) : clientB;
        options.requireSecurable(a, b);
        workloads = options.workloads(workloads);
        options.requireDeployable(workloads, clientKindA, clientKindB);
        requireOneCluster();
        requireCounts();
        Recorder recorder = options.record();
        try (SystemUnderTest systemA = startA(clientKindA);
                SystemUnderTest systemB = startB(systemA, clientKindB)) {
            recorder.accept(systemA.facts(recorder.run(), options.flush()));
            recorder.accept(systemB.facts(recorder.run(), flushOfB().label()));
            PairedComparison duel = new PairedComparison(
                    running(systemA), running(systemB), recorder.labels(options.flush()), recorder);
            boolean whole =
                    !workloads.contains(Workload.COLD) || survives(duel, Workload.COLD, axis(clientKindA, clientKindB));
            prime(duel);
            for (Workload workload : workloads) {
                whole &= workload == Workload.COLD || survives(duel, workload, axis(clientKindA, clientKindB));
            }
            if (hasLightLoad() && !workloads.contains(Workload.FLOW)) {
                whole &= survives(duel, Workload.FLOW, axis(clientKindA, clientKindB));
            }
            return whole ? 0 : 1;
        }
    }

    private SystemUnderTest running(SystemUnderTest side) {
        return keepRunning && !shared() ? options.beside(side, side.client(), "") : side;
    }

    private boolean shared() {
        return deduplicationB || oneCluster;
    }

    private void requireCounts() {
        if (pairs != null && options.isGiven("--max-pairs")) {
            throw new IllegalArgumentException("--pairs fixes the number of pairs; leave it or --max-pairs out");
        }
        if (equalLoad && !workloads.contains(Workload.FLOW)) {
            throw new IllegalArgumentException("--equal-load takes its rates from a flow; add --workload flow");
        }
        if (maxPairs < 2 || lightRate < 0) {
            throw new IllegalArgumentException("name 2 or more for --max-pairs, and 0 or more for --light-rate");
        }
    }

    private void requireOneCluster() {
        if (!keysB.isEmpty() && (shared() || b != SystemKind.RINGMQ)) {
            throw new IllegalArgumentException(
                    "--set-b is for a cluster of its own: name ringmq for --b, and leave --deduplication-b and --one-cluster out");
        }
        if (keepRunning && (a != SystemKind.RINGMQ || b != SystemKind.RINGMQ)) {
            throw new IllegalArgumentException(
                    "--keep-running is for two clusters of ringmq: other systems use CPU when idle");
        }
        if (turnMs != 0 && !shared()) {
            throw new IllegalArgumentException("--turn-ms is for topics of one cluster: add --deduplication-b");
        }
        if (homeA != null && (shared() || a != SystemKind.RINGMQ)) {
            throw new IllegalArgumentException(
                    "--home-a is a build of RingMQ with a cluster of its own: name ringmq for --a, and leave --deduplication-b and --one-cluster out");
        }
        if (homeB != null && (shared() || a != SystemKind.RINGMQ || b != SystemKind.RINGMQ)) {
            throw new IllegalArgumentException(
                    "--home-b compares two builds of RingMQ, each with a cluster of its own: name"
                            + " ringmq for --a and --b, and leave --deduplication-b and --one-cluster out");
        }
        if (shared() && (a != SystemKind.RINGMQ || b != SystemKind.RINGMQ || flushB != null)) {
            throw new IllegalArgumentException("--deduplication-b and --one-cluster compare topics of one cluster: name"
                    + " ringmq for --a and --b, and leave --flush-b out");
        }
    }

    private SystemUnderTest startA(LoadClientKind client) {
        if (homeA != null) {
            return options.startBuild(client, options.flushMode(), homeA, Map.of());
        }
        return shared() ? options.startShared(client) : options.start(a, client);
    }

    private SystemUnderTest startB(SystemUnderTest systemA, LoadClientKind client) {
        if (homeB != null || !keysB.isEmpty()) {
            return options.startBuild(client, flushOfB(), homeB, keysB);
        }
        return shared()
                ? options.beside(systemA, client, deduplicationB ? "+deduplication=true" : "")
                : options.start(b, client, flushOfB());
    }

    private void prime(PairedComparison duel) {
        if (pairs != null || options.isGiven("--prime-seconds")) {
            LoadPlan plan = options.plan();
            priming.prime(duel, new PairedComparison.Plans(plan, plan), List.of(Workload.W4, Workload.W2));
        }
    }

    /** Runs one workload. If it fails, the others are still measured. */
    private boolean survives(PairedComparison duel, Workload workload, String axis) {
        try {
            compare(duel, workload, axis);
            return true;
        } catch (AwaitException e) {
            System.out.println(workload.label() + " was aborted: " + e.getMessage());
            return false;
        }
    }

    private FlushMode flushOfB() {
        if (flushB != null) {
            return flushB;
        }
        return b == SystemKind.KAFKA_RECOMMENDED ? FlushMode.ASYNC : options.flushMode();
    }

    private boolean hasLightLoad() {
        return lightRate > 0
                && (pairs == null || options.isGiven("--light-rate"))
                && workloads.stream().anyMatch(Workload::sendsContinuously);
    }

    /** A flow that was not asked for only warms up the clients and brokers for the light load. */
    private void compare(PairedComparison duel, Workload workload, String axis) {
        System.out.println();
        System.out.println(workload.label() + ": " + workload.title());
        PairedComparison.Rounds rounds = rounds(workload);
        LoadPlan plan = plan(workload);
        try (PairedComparison.Sides sides = duel.warm(workload, new PairedComparison.Plans(plan, plan), rounds, axis)) {
            if (workloads.contains(workload)) {
                List<Result> measured = sides.alternate(workload.label(), rounds.warmupPairs(), rounds.pairs());
                print(measured, rounds.pairs());
                if (workload == Workload.FLOW && equalLoad) {
                    OfferedLoad.sharesOfSlower(measured).forEach(load -> compare(sides, load));
                }
            }
            if (workload == Workload.FLOW && hasLightLoad()) {
                compare(sides, new OfferedLoad(LIGHT, lightRate));
            }
        }
    }

    private void compare(PairedComparison.Sides sides, OfferedLoad load) {
        System.out.println(load.name() + ": the same clients at " + load.perSecond() + " messages a second");
        sides.pace(load.perSecond());
        StoppingRule rule = rule(Metric.DELIVERY_P50_US);
        print(sides.alternate(load.name(), 0, rule), rule);
    }

    private PairedComparison.Rounds rounds(Workload workload) {
        if (workload.isTrial()) {
            int trials = Objects.requireNonNullElse(pairs, TRIAL_PAIRS);
            return new PairedComparison.Rounds(0, workload == Workload.COLD ? COLD_WINDOWS : trials);
        }
        return new PairedComparison.Rounds(
                options.warming(workload, pairs == null ? STEADY_SECONDS : 0),
                warmupWindows,
                pairs != null || options.isGiven("--warmup-pairs") ? warmupPairs : 0,
                rule(workload.mainMetric()));
    }

    private StoppingRule rule(Metric metric) {
        return pairs == null ? StoppingRule.withinATenth(metric, maxPairs) : StoppingRule.exactly(pairs);
    }

    private LoadPlan plan(Workload workload) {
        LoadPlan plan = pairs == null && !workload.isTrial()
                ? options.plan(SHORT_WARMUP_SECONDS, SHORT_SECONDS)
                : options.plan();
        plan = turnMs == 0 ? plan : plan.with(LoadPlan.TURN_MS, Integer.toString(turnMs));
        return workload == Workload.COLD ? plan.withWindowLengths(0, COLD_WINDOW_SECONDS) : plan;
    }

    private static void print(List<Result> measured, StoppingRule rule) {
        System.out.println();
        System.out.println(new ResultSections(measured).ratios());
        rule.verdict(measured.stream()
                        .filter(result -> result.type().equals("pair"))
                        .toList())
                .ifPresent(verdict -> System.out.println(verdict + "\n"));
    }

    /** Returns how --b differs from --a, if they are the same system. */
    private String axis(LoadClientKind clientKindA, LoadClientKind clientKindB) {
        if (deduplicationB) {
            return "deduplication=off:on";
        }
        if (oneCluster) {
            return "deduplication=off:off";
        }
        if (homeB != null) {
            return "build=this:other";
        }
        if (!keysB.isEmpty()) {
            return String.join("+", keysB.keySet()) + "=default:" + String.join("+", keysB.values());
        }
        if (a == b && clientKindA != clientKindB) {
            return "client=" + clientKindA.label() + ":" + clientKindB.label();
        }
        return flushOfB() == options.flushMode()
                ? ""
                : "flush=" + options.flush() + ":" + flushOfB().label();
    }
}
