package io.ringmq.bench.recovery;

import io.ringmq.bench.compare.LoadClientKind;
import io.ringmq.bench.compare.LoadGenerator;
import io.ringmq.bench.frame.ClusterBench;
import io.ringmq.bench.report.MarkdownTable;
import io.ringmq.bench.report.Spread;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.Event;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.StockClient;
import io.ringmq.cluster.stock.StockVersion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code scripts/bench cold-start}: what stock clients get from nodes that have just started, or just begun to lead. */
@Command(
        name = "cold-start",
        mixinStandardHelpOptions = true,
        description = "Starts a new cluster of each build in turn, and measures its first requests with stock clients.")
public final class ColdStartBench extends ClusterBench {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int WINDOW_SECONDS = 10;
    private static final int WINDOWS_PER_MINUTE = 60 / WINDOW_SECONDS;

    private enum Load {
        W2,
        APPLICATIONS
    }

    @Option(
            names = "--home",
            paramLabel = "DIR",
            description = "a built checkout or an unpacked package; may be repeated (default: this checkout)")
    private List<Path> homes = new ArrayList<>();

    @Option(
            names = "--load",
            defaultValue = "w2",
            description = "w2: 64 producers for a minute, and for another after kill -9 of the leader;"
                    + " applications: 35 clients each create a topic and send for 20 s (${DEFAULT-VALUE})")
    private Load load = Load.W2;

    @Option(names = "--rounds", defaultValue = "3", description = "clusters of each build (${DEFAULT-VALUE})")
    private int rounds;

    private final Distribution own = Distribution.fromSystemProperty();

    public ColdStartBench() {
        super("cold-start");
    }

    @Override
    public Integer call() {
        List<Path> order = new ArrayList<>(homes.isEmpty() ? List.of(own.home()) : homes);
        Map<Path, List<Map<String, Long>>> results = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (Path home : order) {
                Map<String, Long> result = onCluster(
                        spec("cold").withHeap("1g"),
                        new Distribution(home.toAbsolutePath()),
                        load == Load.W2 ? this::producers : this::applications);
                System.out.println(home + ": " + result);
                results.computeIfAbsent(home, any -> new ArrayList<>()).add(result);
            }
            Collections.reverse(order);
        }
        System.out.println();
        System.out.println(MarkdownTable.of(results.entrySet(), (build, row) -> {
                    row.cell("build", build.getKey());
                    for (String name : build.getValue().get(0).keySet()) {
                        Spread spread = Spread.of(build.getValue().stream()
                                .map(result -> result.getOrDefault(name, 0L).doubleValue())
                                .toList());
                        row.cell(name, "%,.0f (%,.0f to %,.0f)", spread.median(), spread.min(), spread.max());
                    }
                })
                .text());
        return 0;
    }

    private Map<String, Long> producers(LocalCluster cluster) {
        cluster.createTopic("cold", 8);
        String arguments = "--client rocketmq --workload sync --threads 64 --topic cold --queues 8 --warmup-seconds 0"
                + " --address " + cluster.spec().namesrvAddress() + " --seconds " + WINDOW_SECONDS + " --runs "
                + 2 * WINDOWS_PER_MINUTE;
        EventLog log = new EventLog();
        try (EventProcess producers = LoadGenerator.start(
                own, LoadClientKind.STOCK, cluster.spec().dir().resolve("load"), List.of(arguments.split(" ")), log)) {
            producers.until(
                    "the first minute",
                    TIMEOUT,
                    await,
                    () -> log.of("window-end").size() >= WINDOWS_PER_MINUTE);
            cluster.kill(cluster.awaitLeader(0));
            producers.awaitSuccess(TIMEOUT);
        }
        List<Event> windows = log.of("window-end");
        Map<String, Long> result = new LinkedHashMap<>();
        result.put("a second, first 10 s", rate(windows.subList(0, 1)));
        result.put("first minute", rate(windows.subList(0, WINDOWS_PER_MINUTE)));
        result.put("minute after the failover", rate(windows.subList(WINDOWS_PER_MINUTE, windows.size())));
        result.put("its last 20 s", rate(windows.subList(windows.size() - 2, windows.size())));
        result.put("failed sends", sum(windows, "errors"));
        return result;
    }

    private static long rate(List<Event> windows) {
        return sum(windows, "messages") * 1_000_000 / sum(windows, "elapsedUs");
    }

    private static long sum(List<Event> events, String field) {
        return events.stream().mapToLong(event -> event.number(field)).sum();
    }

    private Map<String, Long> applications(LocalCluster cluster) {
        Path dir = cluster.spec().dir().resolve("client");
        EventLog log = new StockClient(own, StockVersion.V5_5_0, cluster.spec().namesrvAddress(), dir, "512m")
                .run("StockFirstRequests", TIMEOUT, "--cluster", ClusterSpec.NAME);
        log.of("failed").stream().limit(3).forEach(failure -> System.out.println("    " + failure.get("message")));
        List<Event> summary = log.of("summary");
        Map<String, Long> result = new LinkedHashMap<>();
        result.put(
                "clients with a failure", log.ids("failed").stream().distinct().count());
        result.put("slowest send, ms", sum(summary, "slowestMs"));
        result.put("sent", sum(summary, "sent"));
        result.put("popped", sum(summary, "popped"));
        return result;
    }
}
