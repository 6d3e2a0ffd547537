package io.ringmq.bench.compare;

import io.ringmq.bench.report.DeployedSection;
import io.ringmq.bench.report.Result;
import io.ringmq.bench.report.ResultSections;
import io.ringmq.bench.system.SystemKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scripts/bench run}: one system alone. */
@Command(
        name = "run",
        mixinStandardHelpOptions = true,
        description = "Measures one system alone under one or more workloads and prints a table.")
public final class RunCommand implements Callable<Integer> {
    @Option(
            names = "--system",
            defaultValue = "ringmq",
            converter = SystemKindConverter.class,
            description =
                    "ringmq, rocketmq-dledger, rocketmq-controller, rocketmq-proxy, kafka, kafka-recommended, nats or etcd (${DEFAULT-VALUE})")
    private SystemKind system = SystemKind.RINGMQ;

    @Option(names = "--client", description = "stock (default), grpc or sdk, if --system is ringmq")
    private @Nullable LoadClientKind client;

    @Option(
            names = "--workload",
            split = ",",
            defaultValue = "w2",
            description = "one or more of ${COMPLETION-CANDIDATES} (${DEFAULT-VALUE})")
    private List<Workload> workloads = List.of(Workload.W2);

    @Option(names = "--runs", defaultValue = "3", description = "measured windows (${DEFAULT-VALUE})")
    private int runs;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "a key of the brokers, if --system is ringmq; repeatable")
    private Map<String, String> keys = new TreeMap<>();

    @Mixin
    private MeasureOptions options = new MeasureOptions();

    @Override
    public Integer call() {
        LoadClientKind chosen = client == null ? LoadClientKind.of(system, system) : client;
        options.requireSecurable(system);
        workloads = options.workloads(workloads);
        options.requireDeployable(workloads, chosen);
        if (!keys.isEmpty() && system != SystemKind.RINGMQ) {
            throw new IllegalArgumentException("--set is for --system ringmq");
        }
        Recorder recorder = options.record();
        List<Result> windows = new ArrayList<>();
        try (SystemUnderTest alone = keys.isEmpty()
                ? options.start(system, chosen)
                : options.startBuild(chosen, options.flushMode(), null, keys)) {
            recorder.accept(alone.facts(recorder.run(), options.flush()));
            for (Workload workload : workloads) {
                LoadPlan plan = options.plan();
                try (Side side = SystemSide.start(alone, workload, plan)) {
                    options.warming(workload)
                            .warm(side, labels(recorder, workload))
                            .ifPresent(recorder);
                    for (int window = 0; window < runs; window++) {
                        Result result = window(recorder, workload, plan, side);
                        recorder.accept(result);
                        windows.add(result);
                    }
                }
            }
        }
        System.out.println();
        String deployed = new DeployedSection(windows).text();
        System.out.println(deployed.isEmpty() ? new ResultSections(windows).alone() : deployed);
        return 0;
    }

    private Map<String, String> labels(Recorder recorder, Workload workload) {
        Map<String, String> labels = new LinkedHashMap<>(recorder.labels(options.flush()));
        labels.put("workload", workload.label());
        if (!keys.isEmpty()) {
            labels.put(
                    "axis",
                    new TreeMap<>(keys)
                            .entrySet().stream().map(Object::toString).collect(Collectors.joining(" ")));
        }
        return labels;
    }

    private Result window(Recorder recorder, Workload workload, LoadPlan plan, Side side) {
        Map<String, String> labels = labels(recorder, workload);
        labels.putAll(side.labels());
        Map<String, Double> values = new LinkedHashMap<>();
        values.put("sizeBytes", (double) plan.sizeBytes());
        values.putAll(side.measure());
        return new Result("window", labels, values);
    }
}
