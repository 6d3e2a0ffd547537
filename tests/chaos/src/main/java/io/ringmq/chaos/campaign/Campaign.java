package io.ringmq.chaos.campaign;

import io.ringmq.chaos.check.Checker;
import io.ringmq.chaos.check.Report;
import io.ringmq.chaos.fault.FaultContext;
import io.ringmq.chaos.fault.FaultKind;
import io.ringmq.chaos.fault.LoopDisks;
import io.ringmq.chaos.fault.Namespaces;
import io.ringmq.chaos.greedy.GreedyClient;
import io.ringmq.chaos.history.HistoryFile;
import io.ringmq.chaos.workload.Workload;
import io.ringmq.chaos.workload.ZoneLoad;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.Ports;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts a cluster, puts it under load, injects one fault after another, waits after each until it serves again, and
 * checks the history.
 */
public final class Campaign {
    private static final String TOPIC = "chaos";
    /** The smallest allowed size, so that faults coincide with many segment rolls. */
    private static final String SEGMENT_BYTES = "8MiB";

    private static final String SNAPSHOT_EVERY_BYTES = "4MiB";

    /** Long enough for producers to find a new leader before the last of 15 checks. */
    private static final String TRANSACTION_CHECK_INTERVAL_MS = "5000";

    private static final String MIN_FREE_DISK_BYTES = "100MiB";
    private static final String SMALL_HEAP = "256m";

    /** Entries of many MiB need larger segments, and long GC pauses must not cause an election. */
    private static final Map<String, String> FOR_LARGE_REQUESTS =
            Map.of("segmentBytes", "64MiB", "snapshotEveryBytes", "256MiB", "electionTimeoutMs", "3000");

    private static final Duration SERVICE_TIMEOUT = Duration.ofSeconds(60);
    private static final int MIN_PAUSE_MS = 1_000;
    private static final int MAX_PAUSE_MS = 3_000;

    /** Processes that have just started are slow, so a pause alone may leave a fault little to lose. */
    private static final int SENDS_BEFORE_FAULT = 500;

    private final CampaignOptions options;
    private final Distribution distribution;
    private final Await await;
    private final LongSupplier nanos;
    private final Consumer<String> progress;

    /**
     * @param nanos the monotonic clock of the history
     * @param progress receives progress messages
     */
    public Campaign(
            CampaignOptions options,
            Distribution distribution,
            Await await,
            LongSupplier nanos,
            Consumer<String> progress) {
        this.options = options;
        this.distribution = distribution;
        this.await = await;
        this.nanos = nanos;
        this.progress = progress;
    }

    /**
     * Runs the campaign. Every process has ended afterwards. The history and the logs are kept, and the data too if
     * there was an anomaly.
     *
     * @throws io.ringmq.cluster.process.AwaitException if the cluster does not serve again after a fault, or its
     *     replicas do not converge
     */
    public CampaignResult run() {
        try {
            Files.createDirectories(options.dir());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot make " + options.dir(), e);
        }
        try (Namespaces network = needs(FaultKind.Need.NETWORK) ? Namespaces.create() : null;
                LoopDisks disks = makeDisks();
                LocalCluster cluster = LocalCluster.start(spec(network, disks), distribution, await)) {
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::killAll));
            try {
                CampaignResult result = run(cluster, network, disks);
                if (result.report().isClean()) {
                    cluster.discard();
                    if (disks != null) {
                        disks.discard();
                    }
                }
                return result;
            } finally {
                cluster.killAll();
            }
        }
    }

    private @Nullable LoopDisks makeDisks() {
        boolean failing = needs(FaultKind.Need.FAILING_DISKS);
        return failing || needs(FaultKind.Need.DISKS) ? LoopDisks.create(options.dir(), failing, await) : null;
    }

    private boolean needs(FaultKind.Need need) {
        return options.faults().stream().anyMatch(kind -> kind.need() == need);
    }

    private boolean isGreedy() {
        return options.faults().stream().anyMatch(kind -> kind.need().hasSmallHeaps());
    }

    private ClusterSpec spec(@Nullable Namespaces network, @Nullable LoopDisks disks) {
        ClusterSpec spec = ClusterSpec.defaults(options.dir())
                .withRings(options.rings())
                .withFlush(options.flush())
                .withBrokerKey("segmentBytes", SEGMENT_BYTES)
                .withBrokerKey("minFreeDiskBytes", MIN_FREE_DISK_BYTES)
                // Shorter than a route poll, so that stops are quick and clients experience both of their steps.
                .withBrokerKey("stopDrainSec", "2")
                // Often, so that Raft's log is truncated and a node that is behind has to copy.
                .withBrokerKey("snapshotEveryBytes", SNAPSHOT_EVERY_BYTES)
                .withBrokerKey("transactionCheckInterval", TRANSACTION_CHECK_INTERVAL_MS)
                // So that a leader meets its full disk, instead of handing over before.
                .withBrokerKey("diskSpaceCleanForciblyRatio", "100");
        if (isGreedy()) {
            spec = spec.withHeap(SMALL_HEAP).withBrokerKeys(FOR_LARGE_REQUESTS);
            spec = GreedyClient.needsGrpc(options.generators()) ? spec.withGrpc() : spec;
        }
        if (needs(FaultKind.Need.SMALL_HEAPS_AND_USERS)) {
            spec = spec.withBrokerKey("accessControl", "enforcing");
        }
        if (options.zones()) {
            spec = ZoneLoad.inZones(spec);
        }
        if (network != null) {
            spec = spec.withPlacement(network.placement());
        }
        if (disks != null) {
            spec = spec.withBrokerKey("dataDir", disks.dataDirKey());
        }
        return Ports.free(spec);
    }

    private CampaignResult run(LocalCluster cluster, @Nullable Namespaces network, @Nullable LoopDisks disks) {
        cluster.awaitAllRegistered();
        Path file = options.dir().resolve("history.txt");
        List<Incident> incidents = new ArrayList<>();
        String zones;
        try (HistoryFile history = new HistoryFile(file);
                Workload workload =
                        Workload.start(cluster, TOPIC, options.load(), new Random(options.seed()), nanos, history)) {
            workload.awaitServed(SERVICE_TIMEOUT);
            if (disks != null) {
                workload.addStoppedGroup(SERVICE_TIMEOUT);
            }
            if (!isGreedy()) {
                workload.addTables(options.load(), new Random(options.seed()));
            }
            if (options.zones()) {
                workload.addZones();
            }
            Consumer<String> notes = text -> {
                workload.note(text);
                progress.accept("  " + text);
            };
            FaultContext arena = new FaultContext(cluster, network, disks, notes, workload::acknowledged);
            arena.selectGenerators(options.generators());
            injectUntilDone(workload, arena, incidents);
            progress.accept("faults are over after " + workload.sends() + " sends; waiting for readers and replicas");
            workload.finish();
            zones = workload.zoneStatistics();
        }
        Report report = Checker.check(file);
        return new CampaignResult(options.seed(), options.dir(), incidents, report, zones);
    }

    private void injectUntilDone(Workload workload, FaultContext arena, List<Incident> incidents) {
        FaultPlan plan = new FaultPlan(options.faults(), options.seed());
        Random pauses = new Random(options.seed());
        Instant end = await.clock().instant().plus(options.atMost());
        while (incidents.size() < options.maxFaults() && await.clock().instant().isBefore(end)) {
            long wanted = workload.acknowledged() + (isGreedy() ? 0 : SENDS_BEFORE_FAULT);
            await.pause(Duration.ofMillis(pauses.nextInt(MIN_PAUSE_MS, MAX_PAUSE_MS)));
            await.until(
                    SENDS_BEFORE_FAULT + " more sends are acknowledged",
                    SERVICE_TIMEOUT,
                    () -> workload.acknowledged() >= wanted);
            Incident incident = inject(plan.next(), workload, arena);
            incidents.add(incident);
            progress.accept("  serves again " + incident.returnMs() + " ms later; longest gap " + incident.gapMs()
                    + " ms; " + workload.sends() + " sends so far");
        }
    }

    private Incident inject(FaultPlan.PlannedFault planned, Workload workload, FaultContext arena) {
        progress.accept("fault " + planned.number() + ": " + planned.kind().label());
        arena.reseed(planned.seed());
        long fromNs =
                workload.note("fault " + planned.number() + " " + planned.kind().label());
        planned.kind().inject(arena);
        long overNs = workload.note("fault " + planned.number() + " is over");
        workload.awaitServed(SERVICE_TIMEOUT);
        arena.awaitHealthy();
        long servedNs = workload.nowNs();
        return new Incident(
                planned.kind(),
                workload.longestGapMs(fromNs, servedNs),
                Duration.ofNanos(servedNs - overNs).toMillis());
    }
}
