package io.ringmq.bench.compare;

import io.ringmq.bench.report.MachineFacts;
import io.ringmq.bench.report.Result;
import io.ringmq.bench.report.ResultsOption;
import io.ringmq.bench.system.BenchSystem;
import io.ringmq.bench.system.FlushMode;
import io.ringmq.bench.system.RingSystem;
import io.ringmq.bench.system.SystemKind;
import io.ringmq.bench.zone.ZoneNetwork;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.Placement;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/** The options that all measuring commands share, and what they mean. */
final class MeasureOptions {
    @Spec(Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Option(names = "--bytes", defaultValue = "1024", description = "size of a body (${DEFAULT-VALUE})")
    private int sizeBytes;

    @Option(names = "--queues", defaultValue = "8", description = "queues of the topic (${DEFAULT-VALUE})")
    private int queues;

    @Option(
            names = "--flush",
            defaultValue = "async",
            description = "when replicas force their logs: ${COMPLETION-CANDIDATES} (${DEFAULT-VALUE})")
    private FlushMode flush = FlushMode.ASYNC;

    @Option(
            names = "--secure",
            description =
                    "TLS and access control on every system, and clients as a normal user; for ringmq, rocketmq-controller and kafka")
    private boolean secure;

    @Option(
            names = "--deployed",
            description = {
                "--flush sync and --secure, three zones 1 ms apart, clients in each zone, JSON bodies and workload flow;",
                "counts the bytes between zones. Needs root"
            })
    private boolean deployed;

    @Option(
            names = "--warmup-seconds",
            defaultValue = "5",
            description =
                    "unmeasured load at the start of each window; for idle, rest; for w6, load before the first kill"
                            + " (${DEFAULT-VALUE})")
    private int warmupSeconds;

    @Option(
            names = "--steady-seconds",
            defaultValue = "0",
            description = {
                "run each workload on each system until its rate is steady and the JIT compilers are idle, but begin no window",
                "after this many seconds; that takes six windows at least. 0 for no such load (${DEFAULT-VALUE})"
            })
    private int steadySeconds;

    @Option(names = "--seconds", defaultValue = "10", description = "length of a measured window (${DEFAULT-VALUE})")
    private int seconds;

    @Option(
            names = "--option",
            description = "NAME=VALUE for the load generator, in place of the workload's own; repeatable")
    private Map<String, String> more = Map.of();

    @Option(
            names = "--dir",
            defaultValue = "data/bench",
            description = "directory of the systems; data are deleted at the end (${DEFAULT-VALUE})")
    private Path dir = Path.of("data", "bench");

    @Mixin
    private ResultsOption results = new ResultsOption();

    private final Await await = new Await(Clock.systemUTC());
    private final Distribution distribution = Distribution.fromSystemProperty();
    private boolean killsNodes;

    LoadPlan plan() {
        Map<String, String> loadArguments = new TreeMap<>(deployed ? Deployed.LOAD : Map.of());
        loadArguments.putAll(more);
        return new LoadPlan(queues, sizeBytes, warmupSeconds, seconds, loadArguments);
    }

    /** Returns the plan with other defaults for the lengths of a window. */
    LoadPlan plan(int defaultWarmupSeconds, int defaultSeconds) {
        return plan().withWindowLengths(
                        isGiven("--warmup-seconds") ? warmupSeconds : defaultWarmupSeconds,
                        isGiven("--seconds") ? seconds : defaultSeconds);
    }

    /** Chooses the workloads that {@code --workload} names, or the default of the configuration. */
    List<Workload> workloads(List<Workload> named) {
        killsNodes = named.contains(Workload.W6);
        return deployed && !isGiven("--workload") ? List.of(Workload.FLOW) : named;
    }

    /** The client of a system that is compared with another, if none is named. */
    LoadClientKind client(SystemKind system, SystemKind other) {
        return LoadClientKind.of(system, deployed ? system : other);
    }

    /** Fails before anything is started if {@code --deployed} conflicts with the other options. */
    void requireDeployable(List<Workload> workloads, LoadClientKind... clients) {
        if (deployed) {
            if (isGiven("--flush") && flush != FlushMode.SYNC) {
                throw new IllegalArgumentException("--deployed forces the logs; leave --flush out");
            }
            Deployed.require(workloads, List.of(clients));
        }
    }

    /** Fails if {@code --deployed} was given to a command that has no zones. */
    void requireLoopback() {
        if (deployed) {
            throw new IllegalArgumentException("--deployed is for compare and run");
        }
    }

    boolean isGiven(String option) {
        return command.commandLine().getParseResult().hasMatchedOption(option);
    }

    private boolean isSecure() {
        return secure || deployed;
    }

    /** Returns the warm-up of a workload. The workload of cold brokers has none. */
    WarmUp warming(Workload workload) {
        return warming(workload, steadySeconds);
    }

    /** Returns the warm-up with another default for its limit. */
    WarmUp warming(Workload workload, int defaultSeconds) {
        if (steadySeconds < 0) {
            throw new IllegalArgumentException("--steady-seconds is " + steadySeconds + "; name 0 or more");
        }
        Duration limit = Duration.ofSeconds(isGiven("--steady-seconds") ? steadySeconds : defaultSeconds);
        return workload == Workload.COLD ? WarmUp.NONE : new WarmUp(limit, await.clock());
    }

    String flush() {
        return flushMode().label();
    }

    FlushMode flushMode() {
        return deployed ? FlushMode.SYNC : flush;
    }

    /** Fails before anything is started if one of the systems cannot be secured as asked. */
    void requireSecurable(SystemKind... kinds) {
        if (isSecure()) {
            List.of(kinds).forEach(SystemKind::requireSecurable);
        }
    }

    /** Starts a system; its processes end with this JVM at the latest. */
    SystemUnderTest start(SystemKind kind, LoadClientKind client) {
        return start(kind, client, flushMode());
    }

    /** Starts a system in a flush mode of its own. */
    SystemUnderTest start(SystemKind kind, LoadClientKind client, FlushMode ownFlush) {
        if (!client.supports(kind)) {
            throw new IllegalArgumentException(client.label() + " is not a client of " + kind.label()
                    + "; for ringmq name stock, grpc or sdk, for others leave the option out");
        }
        if (kind == SystemKind.RINGMQ) {
            return startBuild(client, ownFlush, null, Map.of());
        }
        System.out.println("starting " + kind.label() + ", flush " + ownFlush.label());
        return contestant(
                kind,
                client,
                zones -> kind.start(
                        dir.toAbsolutePath(),
                        ownFlush,
                        isSecure(),
                        zones == null ? Placement.LOOPBACK : zones.placement(),
                        killsNodes,
                        await));
    }

    /** Starts RingMQ with additional keys, from another checkout's build, or from this one if that is null. */
    SystemUnderTest startBuild(
            LoadClientKind client, FlushMode ownFlush, @Nullable Path home, Map<String, String> keys) {
        Distribution build = home == null ? distribution : new Distribution(home.toAbsolutePath());
        Path runDirectory = dir.toAbsolutePath()
                .resolve("ringmq-" + ownFlush.label() + "-" + await.clock().millis());
        System.out.println("starting ringmq of " + build.home() + ", flush " + ownFlush.label()
                + (keys.isEmpty() ? "" : ", " + keys));
        ClusterSpec spec = RingSystem.spec(runDirectory, ownFlush, isSecure());
        return contestant(SystemKind.RINGMQ, client, zones -> {
            ClusterSpec keyed = zones == null ? spec.withBrokerKeys(keys) : Deployed.ring(spec, keys, zones);
            return RingSystem.start(client == LoadClientKind.GRPC ? keyed.withGrpc() : keyed, build, await);
        });
    }

    /** Starts RingMQ in another shape. */
    SystemUnderTest startRing(LoadClientKind client, UnaryOperator<ClusterSpec> shape) {
        Path runDirectory = dir.toAbsolutePath()
                .resolve("ringmq-" + flush() + "-" + await.clock().millis());
        ClusterSpec spec = shape.apply(RingSystem.spec(runDirectory, flush, secure));
        return contestant(SystemKind.RINGMQ, client, zones -> RingSystem.start(spec, await));
    }

    /** Starts RingMQ such that {@link #beside} can have others take turns on the same cluster. */
    SystemUnderTest startShared(LoadClientKind client) {
        return beside(start(SystemKind.RINGMQ, client), client, "");
    }

    /** Returns another system under test on a shared cluster, whose topics have attributes. */
    SystemUnderTest beside(SystemUnderTest other, LoadClientKind client, String topicAttributes) {
        RingSystem cluster = (RingSystem) other.system();
        return other.beside(cluster.shared(topicAttributes), client);
    }

    private SystemUnderTest contestant(
            SystemKind kind, LoadClientKind client, Function<@Nullable ZoneNetwork, BenchSystem> start) {
        ZoneNetwork zones = deployed ? ZoneNetwork.start(distribution.home(), await) : null;
        try {
            SystemUnderTest.Setup setup = new SystemUnderTest.Setup(distribution, dir.toAbsolutePath(), await, zones);
            return SystemUnderTest.of(start.apply(zones), kind.label(), client, setup);
        } catch (RuntimeException e) {
            if (zones != null) {
                zones.close();
            }
            throw e;
        }
    }

    /** Begins a run, whose facts are the first line that it adds to the results. */
    Recorder record() {
        List<String> words =
                new ArrayList<>(command.commandLine().getParseResult().originalArgs());
        if (!words.contains(command.name())) {
            // Another command called this one.
            words.add(0, command.name());
        }
        Result facts =
                MachineFacts.ofRun(await.clock(), distribution.home(), "scripts/bench " + String.join(" ", words));
        return new Recorder(results.file(), facts, deployed ? Result.DEPLOYED : secure ? Result.SECURE : "");
    }
}
