package io.ringmq.bench.compare;

import io.ringmq.bench.report.FeatureTable;
import io.ringmq.bench.report.Metric;
import io.ringmq.bench.report.Result;
import io.ringmq.bench.system.SystemKind;
import io.ringmq.cluster.process.AwaitException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scripts/bench features}: the features of RocketMQ's protocol on RingMQ and on RocketMQ. */
@Command(
        name = "features",
        mixinStandardHelpOptions = true,
        description = {
            "Compares RingMQ (a) with RocketMQ in controller mode (b) in 17 kinds of work, through the stock client,",
            "by the method of compare. A wrong result or an error fails the run.",
            "These defaults replace the ones below: --steady-seconds 120 --warmup-seconds 1 --seconds 3."
        })
public final class FeaturesCommand implements Callable<Integer> {
    private static final int STEADY_SECONDS = 120;
    private static final int WARMUP_SECONDS = 1;
    private static final int SECONDS = 3;

    /** Large bodies fill a disk at a gigabyte a second, so their row has few and short windows. */
    private static final PairedComparison.Rounds LARGE_ROUNDS =
            new PairedComparison.Rounds(WarmUp.NONE, 3, 0, StoppingRule.exactly(4));

    @Option(names = "--workload", split = ",", description = "only these rows, such as key_query,pull")
    private List<Workload> workloads =
            Arrays.stream(Workload.values()).filter(Workload::isFeature).toList();

    @Option(
            names = "--backlog",
            defaultValue = "200000",
            description = "messages for the rows that read (${DEFAULT-VALUE})")
    private long backlog;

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

    private final List<Result> passed = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    @Override
    public Integer call() {
        options.requireLoopback();
        if (maxPairs < 2 || backlog < 1 || !workloads.stream().allMatch(Workload::isFeature)) {
            throw new IllegalArgumentException(
                    "name 2 or more for --max-pairs, 1 or more for --backlog, and only features for --workload");
        }
        Recorder recorder = options.record();
        compare(recorder, workloads.stream().filter(Workload::needsBacklog).toList());
        // What a row has stored would fill the disk, and would keep a system busy during the next rows.
        workloads.stream().filter(row -> !row.needsBacklog()).forEach(row -> compare(recorder, List.of(row)));
        System.out.println("\n" + new FeatureTable(passed).text());
        failures.forEach(System.out::println);
        return failures.isEmpty() ? 0 : 1;
    }

    /** Measures rows on one new cluster of each system. */
    private void compare(Recorder recorder, List<Workload> rows) {
        if (rows.isEmpty()) {
            return;
        }
        try (SystemUnderTest a = options.start(SystemKind.RINGMQ, LoadClientKind.STOCK);
                SystemUnderTest b = homeB == null
                        ? options.start(SystemKind.ROCKETMQ_CONTROLLER, LoadClientKind.STOCK)
                        : options.startBuild(LoadClientKind.STOCK, options.flushMode(), homeB, Map.of())) {
            recorder.accept(a.facts(recorder.run(), options.flush()));
            recorder.accept(b.facts(recorder.run(), options.flush()));
            PairedComparison comparison = new PairedComparison(a, b, recorder.labels(options.flush()), recorder);
            for (Workload row : rows) {
                try {
                    measure(comparison, row);
                } catch (AwaitException e) {
                    failures.add("FAILED " + row.title() + ": " + e.getMessage());
                }
            }
        }
    }

    private void measure(PairedComparison comparison, Workload row) {
        System.out.println("\n" + row.label() + ": " + row.title());
        LoadPlan plan = options.plan(WARMUP_SECONDS, SECONDS).sizedFor(row).with("count", Long.toString(backlog));
        PairedComparison.Rounds rounds = new PairedComparison.Rounds(
                options.warming(row, STEADY_SECONDS), 0, 0, StoppingRule.withinATenth(row.mainMetric(), maxPairs));
        if (row == Workload.LARGE) {
            plan = plan.withWindowLengths(0, 1);
            rounds = LARGE_ROUNDS;
        }
        List<Result> measured = comparison.compare(
                row, new PairedComparison.Plans(plan, plan), rounds, "backlog=" + (row.needsBacklog() ? backlog : 0));
        if (measured.stream().anyMatch(FeaturesCommand::hasFailed)) {
            failures.add("FAILED " + row.title() + ": a window had errors, or no messages");
        } else {
            passed.addAll(measured);
        }
    }

    private static boolean hasFailed(Result result) {
        return result.value(Metric.ERRORS.field()).orElse(0) > 0
                || result.value(Metric.MESSAGES_PER_SECOND.field()).orElse(0) == 0;
    }
}
