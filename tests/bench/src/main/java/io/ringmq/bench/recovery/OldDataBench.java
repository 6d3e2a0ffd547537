package io.ringmq.bench.recovery;

import io.ringmq.bench.frame.FlushBench;
import io.ringmq.bench.report.MachineFacts;
import io.ringmq.bench.report.OldDataSection;
import io.ringmq.bench.report.Result;
import io.ringmq.bench.report.ResultsOption;
import io.ringmq.bench.report.Spread;
import io.ringmq.bench.system.FlushMode;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.Distribution;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code scripts/bench old-data}: the effect of reads from the disk on producers. */
@Command(
        name = "old-data",
        mixinStandardHelpOptions = true,
        description = {
            "Fills a backlog with 2,000 messages in flight, which gives the ring's limit, and then sends at half of that rate.",
            "Measures these producers alone, beside a new member that copies the log, and beside a group that drains the",
            "backlog. The ring's files are evicted from the page cache before each. Ends with the rates of the idle disk."
        })
public final class OldDataBench extends FlushBench {
    private static final int WARMUP_RATE = 4_000;
    private static final int LIMIT_WINDOWS = 3;
    private static final Duration LIMIT_WINDOW = Duration.ofSeconds(2);

    /** Eviction also takes the zeros ahead of the end of the log, which appends would have to read. */
    private static final Duration SETTLE = Duration.ofSeconds(3);

    @Option(
            names = "--megabytes",
            defaultValue = "512",
            description = "MiB of bodies in the backlog (${DEFAULT-VALUE})")
    private int megabytes;

    @Option(
            names = "--warmup-seconds",
            defaultValue = "40",
            description = "duration of the initial light load (${DEFAULT-VALUE})")
    private int warmupSeconds;

    @Option(
            names = "--seconds",
            defaultValue = "5",
            description = "duration of each window with producers alone (${DEFAULT-VALUE})")
    private int seconds;

    @Option(
            names = "--member-seconds",
            defaultValue = "120",
            description = "maximum time to catch up (${DEFAULT-VALUE})")
    private int memberSeconds;

    @Option(names = "--drains", defaultValue = "2", description = "of the backlog (${DEFAULT-VALUE})")
    private int drains;

    @Option(names = "--rate", description = "messages a second instead of half the limit, to compare runs")
    private int rate;

    @Option(names = "--home", paramLabel = "DIR", description = "another checkout, built, whose brokers are run")
    private @Nullable Path home;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "a setting of the brokers; repeatable")
    private Map<String, String> keys = new LinkedHashMap<>();

    @Mixin
    private ResultsOption results = new ResultsOption();

    @Spec
    private @Nullable CommandSpec command;

    private final List<Result> measured = new ArrayList<>();

    public OldDataBench() {
        super("old-data", FlushMode.SYNC);
    }

    @Override
    protected Map<String, String> brokerKeys() {
        return keys;
    }

    @Override
    protected Distribution brokers() {
        return home == null ? super.brokers() : new Distribution(home.toAbsolutePath());
    }

    @Override
    protected int measure(LocalCluster cluster) {
        List<String> words = command == null
                ? List.of()
                : command.root().commandLine().getParseResult().originalArgs();
        measured.add(MachineFacts.ofRun(await.clock(), brokers().home(), "scripts/bench " + String.join(" ", words)));
        try (Backlog backlog = new Backlog(cluster, megabytes);
                NewMember member = new NewMember(cluster)) {
            fill(backlog, member);
            beside(cluster, backlog, "new member", () -> member.join(Duration.ofSeconds(memberSeconds)));
            member.leave();
            for (int drain = 0; drain < drains; drain++) {
                beside(cluster, backlog, "drain", backlog::drain);
            }
        }
        cluster.discard();
        record("disk", ColdFiles.diskRates(cluster.spec().dir(), await.clock()));
        measured.forEach(results.file());
        System.out.println(OldDataSection.of(measured));
        return 0;
    }

    private void fill(Backlog backlog, NewMember member) {
        backlog.cut(WARMUP_RATE);
        member.start();
        await.pause(Duration.ofSeconds(warmupSeconds));
        // Raft keeps its log back to the snapshot before the last, and sends a new member entries while it has all.
        member.snapshotVoters();
        backlog.cut(Backlog.AT_THE_LIMIT);
        List<Double> rates = new ArrayList<>();
        while (!backlog.isFull() || rates.size() < LIMIT_WINDOWS) {
            await.pause(LIMIT_WINDOW);
            rates.add(backlog.cut(Backlog.AT_THE_LIMIT).getOrDefault("messagesPerSecond", 0.0));
        }
        double limit = Spread.of(rates.subList(rates.size() - LIMIT_WINDOWS, rates.size()))
                .median();
        record("limit", Map.of("messagesPerSecond", limit));
        backlog.cut(WARMUP_RATE);
        member.snapshotVoters();
        backlog.drain();
        rate = rate > 0 ? rate : Math.max(1, (int) (limit / 2));
    }

    /** Measures the producers alone, and then for as long as something reads old data. */
    private void beside(LocalCluster cluster, Backlog backlog, String phase, Supplier<Map<String, Double>> reader) {
        backlog.cut(rate);
        ColdFiles.evict(cluster);
        await.pause(SETTLE);
        backlog.cut(rate);
        await.pause(Duration.ofSeconds(seconds));
        Map<String, Double> alone = backlog.cut(rate);
        record("alone", alone);
        Map<String, Double> values = new LinkedHashMap<>(reader.get());
        values.putAll(backlog.cut(rate));
        values.put("p99Ratio", values.getOrDefault("p99Us", 0.0) / Math.max(1, alone.getOrDefault("p99Us", 0.0)));
        record(phase, values);
    }

    private void record(String phase, Map<String, Double> values) {
        Result result =
                new Result(OldDataSection.TYPE, Map.of("run", measured.get(0).label("run")), values);
        measured.add(result.withLabel("phase", phase));
        System.out.println("  " + phase);
    }
}
