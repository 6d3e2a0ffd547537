package io.ringmq.systemtests;

import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.Ports;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.Event;
import io.ringmq.cluster.stock.StockClient;
import io.ringmq.cluster.stock.StockHost;
import io.ringmq.cluster.stock.StockRelease;
import io.ringmq.cluster.stock.StockVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A test cluster on free ports, in a directory under {@code target/clusters} that keeps its logs. Closing it, or the
 * exit of this JVM, kills all its processes.
 */
final class ClusterHarness implements AutoCloseable {
    private static final String DIR_PROPERTY = "ringmq.cluster.dir";
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PULL_TIMEOUT = Duration.ofSeconds(60);

    /** One shared process per release for short programs, for any cluster. It ends with this JVM. */
    private static final Map<StockRelease, StockHost> HOSTS = new ConcurrentHashMap<>();

    /** The shared processes for programs that run until their input ends. */
    private static final Map<StockRelease, StockHost> LASTING_HOSTS = new ConcurrentHashMap<>();

    private final LocalCluster cluster;

    private ClusterHarness(LocalCluster cluster) {
        this.cluster = cluster;
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::killAll));
    }

    /**
     * @param name the name of the directory; {@code changes} derives the test's cluster shape from the default one
     */
    static ClusterHarness start(String name, UnaryOperator<ClusterSpec> changes) {
        return start(name, Distribution.fromSystemProperty(), changes);
    }

    /** Starts a cluster with the servers of another build. Its stock clients are those of this build. */
    static ClusterHarness start(String name, Distribution servers, UnaryOperator<ClusterSpec> changes) {
        return startPlaced(name, servers, usual -> Ports.next(changes.apply(usual)));
    }

    /** Starts a cluster that registers with another nameserver besides its own. */
    static ClusterHarness startBeside(String name, String nameserver, UnaryOperator<ClusterSpec> changes) {
        return startPlaced(name, Distribution.fromSystemProperty(), usual -> {
            ClusterSpec spec = Ports.next(changes.apply(usual));
            return spec.withBrokerKey("namesrvAddr", nameserver + ";" + spec.namesrvAddress());
        });
    }

    private static ClusterHarness startPlaced(String name, Distribution servers, UnaryOperator<ClusterSpec> changes) {
        Await await = new Await(Clock.systemUTC());
        ClusterSpec spec = changes.apply(usualSpec(name, await));
        ClusterHarness harness = new ClusterHarness(LocalCluster.start(spec, servers, await));
        harness.cluster.awaitAllRegistered();
        return harness;
    }

    /** Writes the settings of a cluster, and starts nothing. */
    static ClusterHarness prepare(String name, UnaryOperator<ClusterSpec> changes) {
        Await await = new Await(Clock.systemUTC());
        ClusterSpec spec = Ports.next(changes.apply(usualSpec(name, await)));
        return new ClusterHarness(LocalCluster.prepare(spec, Distribution.fromSystemProperty(), await));
    }

    /** Starts the processes of a prepared cluster, and waits for its leaders. */
    void startProcesses() {
        LocalCluster.start(cluster.spec(), cluster.distribution(), cluster.await())
                .close();
    }

    private static ClusterSpec usualSpec(String name, Await await) {
        // Otherwise every stop under load would wait for the clients' route poll, and every node would write a
        // reserve of 128 MiB.
        return ClusterSpec.defaults(directory(name, await))
                .withBrokerKey("stopDrainSec", "0")
                .withBrokerKey("minFreeDiskBytes", "16MiB");
    }

    /** Returns a shape in which a busy machine causes no election. */
    static ClusterSpec calm(ClusterSpec spec) {
        return spec.withBrokerKey("electionTimeoutMs", "3000");
    }

    /** Returns a directory that no earlier run has used. */
    static Path directory(String name, Await await) {
        String parent = System.getProperty(DIR_PROPERTY, "target/clusters");
        return Path.of(parent, name + "-" + await.clock().millis());
    }

    LocalCluster cluster() {
        return cluster;
    }

    /** Returns the stock programs of a release for this cluster. */
    StockClient stock(StockRelease version) {
        StockClient client = new StockClient(
                Distribution.fromSystemProperty(),
                version,
                cluster.spec().namesrvAddress(),
                cluster.spec().dir().resolve("client-" + version));
        return client.in(() -> host(HOSTS, client));
    }

    /**
     * Like {@link #stock}, but started programs also share a process, which saves a JVM for each. They rebalance every
     * second and cannot be killed: closing one shuts it down gracefully.
     */
    StockClient hosted(StockRelease version) {
        StockClient client = stock(version);
        return client.startingIn(() -> host(LASTING_HOSTS, client));
    }

    private static StockHost host(Map<StockRelease, StockHost> hosts, StockClient client) {
        return hosts.compute(
                client.version(), (release, host) -> host != null && host.isAlive() ? host : client.startHost());
    }

    /** Returns every message in the queues of a topic, in queue order. */
    List<Event> stored(String topic) {
        return hosted(StockVersion.V5_5_0)
                .run("StockPullConsumer", PULL_TIMEOUT, "--topic", topic, "--group", "counting")
                .of("consumed");
    }

    /** Returns how often each message id occurs in the queues of a topic. */
    Map<String, Integer> storedIds(String topic) {
        Map<String, Integer> counts = new TreeMap<>();
        stored(topic).forEach(message -> counts.merge(message.get("id"), 1, Integer::sum));
        return counts;
    }

    /** Restarts node by node, each with these lines instead of those with the same keys. */
    void restartAll(List<String> lines, String... adminOptions) {
        AdminTool admin = new AdminTool(cluster);
        String[] status =
                Stream.concat(Stream.of("status"), Stream.of(adminOptions)).toArray(String[]::new);
        for (int node = 0; node < ClusterSpec.NODES; node++) {
            cluster.terminate(node);
            change(cluster.spec().configFile(node), lines);
            cluster.startNode(node);
            cluster.await()
                    .until(
                            "a healthy ring",
                            RESTART_TIMEOUT,
                            () -> admin.run(status).exitCode() == 0);
        }
    }

    /** Gives a settings file these lines instead of those with the same keys. A key without a value is removed. */
    static void change(Path file, List<String> lines) {
        try {
            List<String> all = new ArrayList<>(Files.readAllLines(file));
            lines.forEach(line -> all.removeIf(old -> old.startsWith(line.substring(0, line.indexOf('=') + 1))));
            lines.stream().filter(line -> !line.endsWith("=")).forEach(all::add);
            Files.write(file, all);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        cluster.discard();
        cluster.close();
    }
}
