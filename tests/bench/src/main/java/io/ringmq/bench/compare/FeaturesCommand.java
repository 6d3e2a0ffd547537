package io.ringmq.bench.compare;

import io.ringmq.bench.report.FeatureTable;
import io.ringmq.bench.report.Metric;
import io.ringmq.bench.report.Result;
import io.ringmq.bench.system.SystemKind;
import io.ringmq.cluster.process.AwaitException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scripts/bench features}: the features of RocketMQ's protocols on RingMQ and on RocketMQ. */
@Command(
        name = "features",
        mixinStandardHelpOptions = true,
        description = {
            "Compares RingMQ (a) with RocketMQ in controller mode (b) in up to 20 kinds of work,",
            "by the method of compare. A wrong result or an error fails the run.",
            "These defaults replace the ones below: --steady-seconds 120 --warmup-seconds 0 --seconds 2.",
            "Rows share their clusters, and those after the first get half of --steady-seconds."
        })
public final class FeaturesCommand implements Callable<Integer> {
    private static final int STEADY_SECONDS = 120;
    private static final int WARMUP_SECONDS = 0;
    private static final int SECONDS = 2;
    private static final long SMALL_BACKLOG = 200_000;
    private static final long LARGE_BACKLOG = 10 * SMALL_BACKLOG;

    /** Messages with the last delay level become due after two hours, and must not reach a later row. */
    private static final Duration MAX_CLUSTER_AGE = Duration.ofMinutes(90);

    /** Large bodies fill a disk at a gigabyte a second, so their row has few and short windows. */
    private static final PairedComparison.Rounds LARGE_ROUNDS =
            new PairedComparison.Rounds(WarmUp.NONE, 3, 0, StoppingRule.exactly(4));

    @Option(names = "--workload", split = ",", description = "only these rows, such as key_query,pull")
    private List<Workload> workloads = List.of();

    @Option(
            names = "--client",
            defaultValue = "stock",
            description = {
                "stock; grpc, beside rocketmq-proxy; or sdk, beside RocketMQ with the stock client (${DEFAULT-VALUE})"
            })
    private LoadClientKind client = LoadClientKind.STOCK;

    @Option(names = "--large", description = "the large case: a backlog of " + LARGE_BACKLOG + " messages")
    private boolean large;

    @Option(
            names = "--backlog",
            description = "messages that the systems hold before the first row (" + SMALL_BACKLOG + ")")
    private @Nullable Long backlog;

    @Option(
            names = "--max-pairs",
            defaultValue = "16",
            description = "stop a row here even if its interval is not within a tenth (${DEFAULT-VALUE})")
    private int maxPairs;

    @Option(
            names = "--home-b",
            paramLabel = "DIR",
            description = "compare with this build of RingMQ instead of RocketMQ")
    private @Nullable Path homeB;

    @Mixin
    private MeasureOptions options = new MeasureOptions();

    private final List<Result> measured = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    @Override
    public Integer call() {
        options.requireLoopback();
        if (maxPairs < 2 || messages() < options.plan().queues() || (large && backlog != null)) {
            throw new IllegalArgumentException(
                    "name 2 or more for --max-pairs, and either --large or a --backlog with a message for each queue");
        }
        Queue<Workload> rows = new ArrayDeque<>(Workload.features(client, workloads));
        Recorder recorder = options.record();
        while (!rows.isEmpty()) {
            compareOnNewClusters(recorder, rows);
        }
        System.out.println("\n" + new FeatureTable(measured).text());
        failures.forEach(System.out::println);
        return failures.isEmpty() ? 0 : 1;
    }

    private long messages() {
        return backlog != null ? backlog : large ? LARGE_BACKLOG : SMALL_BACKLOG;
    }

    /** Measures rows until one fails, which may have left anything behind, or until the clusters are too old or too full. */
    private void compareOnNewClusters(Recorder recorder, Queue<Workload> rows) {
        try (SystemUnderTest a = options.start(SystemKind.RINGMQ, client);
                SystemUnderTest b = startOther()) {
            recorder.accept(a.facts(recorder.run(), options.flush()));
            recorder.accept(b.facts(recorder.run(), options.flush()));
            PairedComparison comparison =
                    new PairedComparison(a, b, recorder.labels(options.flush()), recorder.andThen(measured::add));
            Instant start = a.setup().clock().instant();
            long freeBytes = a.setup().freeBytes();
            boolean hasPassed = passes(recorder, comparison, rows.remove(), false);
            while (hasPassed
                    && !rows.isEmpty()
                    && a.setup().clock().instant().isBefore(start.plus(MAX_CLUSTER_AGE))
                    && a.setup().freeBytes() > freeBytes / 2) {
                hasPassed = passes(recorder, comparison, rows.remove(), true);
            }
        }
    }

    private SystemUnderTest startOther() {
        if (homeB != null) {
            return options.startBuild(client, options.flushMode(), homeB, Map.of());
        }
        return client == LoadClientKind.GRPC
                ? options.start(SystemKind.ROCKETMQ_PROXY, client)
                : options.start(SystemKind.ROCKETMQ_CONTROLLER, LoadClientKind.STOCK);
    }

    private boolean passes(Recorder recorder, PairedComparison comparison, Workload row, boolean isWarm) {
        System.out.println("\n" + row.label() + ": " + row.title());
        String failure;
        try {
            if (measure(comparison, row, isWarm).stream().noneMatch(FeaturesCommand::hasFailed)) {
                return true;
            }
            failure = "a window had errors, or no messages";
        } catch (AwaitException e) {
            // The results are published, so they name logs relative to the checkout.
            failure = String.valueOf(e.getMessage()).replace(Path.of("").toAbsolutePath() + "/", "");
        }
        recorder.andThen(measured::add).accept(FeatureTable.failure(recorder.run(), row.label(), row.title(), failure));
        failures.add("FAILED " + row.title() + ": " + failure);
        System.out.println(failures.getLast());
        return false;
    }

    private List<Result> measure(PairedComparison comparison, Workload row, boolean isWarm) {
        LoadPlan plan = options.plan(WARMUP_SECONDS, SECONDS).with("count", Long.toString(messages()));
        WarmUp full = options.warming(row, STEADY_SECONDS);
        PairedComparison.Rounds rounds = new PairedComparison.Rounds(
                isWarm ? new WarmUp(full.limit().dividedBy(2), full.clock()) : full,
                0,
                0,
                StoppingRule.withinATenth(row.mainMetric(), maxPairs));
        if (row == Workload.LARGE) {
            plan = plan.withWindowLengths(0, 1);
            rounds = LARGE_ROUNDS;
        }
        return comparison.compare(row, new PairedComparison.Plans(plan, plan), rounds, axis());
    }

    /** Names the case, so that the report keeps the runs of other sizes apart. */
    private String axis() {
        Map<String, String> given = new TreeMap<>(options.plan().more());
        given.put("backlog", Long.toString(messages()));
        if (options.isGiven("--queues")) {
            given.put("queues", Integer.toString(options.plan().queues()));
        }
        if (options.isGiven("--bytes")) {
            given.put("bytes", Integer.toString(options.plan().sizeBytes()));
        }
        return given.entrySet().stream().map(Object::toString).collect(Collectors.joining(", "));
    }

    private static boolean hasFailed(Result result) {
        return result.value(Metric.ERRORS.field()).orElse(0) > 0
                || result.value(Metric.MESSAGES_PER_SECOND.field()).orElse(0) == 0;
    }
}
