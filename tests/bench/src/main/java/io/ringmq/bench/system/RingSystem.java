package io.ringmq.bench.system;

import io.ringmq.admin.cluster.AdminClient;
import io.ringmq.cluster.ClusterSecurity;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.Ports;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.Signal;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.transport.ClientTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** RingMQ as this repository has built it. */
public final class RingSystem extends RingReplicas implements BenchSystem {
    /** As in RocketMQ. */
    public static final long SEGMENT_BYTES = 1L << 30;

    /** Differs from the defaults, so that a cluster of {@code scripts/cluster} can run alongside. */
    private static final int FIRST_BASE_PORT = 20_000;

    private static final int FIRST_NAMESRV_PORT = FIRST_BASE_PORT + 999;

    private static final Map<String, String> SECURE = Map.of("tlsMode", "enforcing", "accessControl", "enforcing");

    private final Scraper scraper;
    private final boolean shared;
    private final String topicAttributes;
    private OptionalInt leaderAtPause = OptionalInt.empty();
    private boolean paused;

    private RingSystem(LocalCluster cluster, Scraper scraper, boolean shared, String topicAttributes) {
        super(cluster);
        this.scraper = scraper;
        this.shared = shared;
        this.topicAttributes = topicAttributes;
    }

    /**
     * The same cluster for one of several systems that take turns on it: it is not paused in between.
     *
     * @param attributes of its topics, such as {@code +deduplication=true}; empty for none
     */
    public RingSystem shared(String attributes) {
        return new RingSystem(cluster, scraper, true, attributes);
    }

    /** One ring in a directory that is not used yet, with peers' heap and segment size, on ports of its own. */
    public static ClusterSpec spec(Path dir, FlushMode flush) {
        return ClusterSpec.defaults(dir)
                .withPorts(FIRST_NAMESRV_PORT, FIRST_BASE_PORT)
                .withFlush(flush.label())
                .withHeap(PeerSystem.HEAP)
                .withBrokerKey("segmentBytes", Long.toString(SEGMENT_BYTES));
    }

    /** Returns the same spec, with TLS and access control if it is secure. */
    public static ClusterSpec spec(Path dir, FlushMode flush, boolean secure) {
        return spec(dir, flush).withBrokerKeys(secure ? SECURE : Map.of());
    }

    /**
     * Starts a cluster of any shape, on other ports if one of its own is taken, and waits until it is healthy.
     *
     * @throws io.ringmq.cluster.process.AwaitException with the end of a log if it does not start
     */
    public static RingSystem start(ClusterSpec spec, Await await) {
        return start(spec, Distribution.fromSystemProperty(), await);
    }

    /** Starts such a cluster with the programs of any build. */
    public static RingSystem start(ClusterSpec spec, Distribution build, Await await) {
        LocalCluster cluster = LocalCluster.start(Ports.free(spec), build, await);
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::killAll));
        RingSystem system = new RingSystem(cluster, new Scraper(cluster.spec()), false, "");
        boolean whole = false;
        try {
            system.awaitHealthy();
            cluster.spreadLeaders();
            system.requireRefusals();
            whole = true;
            return system;
        } finally {
            if (!whole) {
                system.close();
            }
        }
    }

    private boolean isSecure() {
        return cluster.spec().security().hasTls()
                && cluster.spec().brokerKeys().entrySet().containsAll(SECURE.entrySet());
    }

    private void requireRefusals() {
        ClusterSecurity security = cluster.spec().security();
        ClientTls tls = security.clientTls();
        if (tls != null && isSecure()) {
            try {
                SecurityProbe.require(
                        cluster.spec().clientAddress(leaderNode(""), RING),
                        tls,
                        Credentials.read(security.userFile()),
                        await);
            } catch (IOException e) {
                throw new UncheckedIOException("the normal user cannot be read", e);
            }
        }
    }

    /** Returns the cluster, for operations that are specific to RingMQ. */
    public LocalCluster cluster() {
        return cluster;
    }

    @Override
    public String address() {
        // Two of three gRPC clients connect to a follower, which is the more expensive path.
        return cluster.spec().hasGrpc()
                ? cluster.spec().grpcAddress((leaderNode("") + 1) % NODES)
                : cluster.spec().namesrvAddress();
    }

    @Override
    public List<String> accessArguments() {
        ClusterSecurity security = cluster.spec().security();
        List<String> arguments = new ArrayList<>();
        if (security.hasTls()) {
            arguments.add("--tls-trusted=" + security.authority());
        }
        if (security.hasUsers()) {
            arguments.add("--user-file=" + security.userFile());
        }
        return arguments;
    }

    @Override
    public Map<String, String> facts() {
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("version", cluster.distribution().brokerVersion());
        facts.put("jvm", cluster.distribution().packagedJava().orElseGet(PeerSystem::jvmVersion));
        facts.put("jvmOptions", String.join(" ", cluster.brokerJvmOptions()));
        facts.put("replication", "Raft, 3 nodes, rings: " + cluster.spec().rings());
        facts.put("acknowledgement", "written by a majority");
        facts.put(
                "flush",
                cluster.spec().flush().equals(FlushMode.SYNC.label())
                        ? "every node of the majority has forced the message to disk before it is acknowledged"
                        : "page cache; forced later");
        if (isSecure()) {
            facts.put("security", "TLS for clients and between nodes; access control, a normal user");
        }
        return facts;
    }

    @Override
    public void createTopic(String topic, int queues) {
        cluster.createTopic(topic, queues, topicAttributes);
    }

    @Override
    public void createTable(String name) {
        cluster.createTopic(name, 1, "+cleanup.policy=COMPACTION");
    }

    @Override
    public void pause() {
        if (!shared && !paused) {
            leaderAtPause = cluster.leader(RING);
            paused = true;
            scraper.pause(true);
            Signal.STOP.send(cluster.processIds());
        }
    }

    @Override
    public boolean keepsRunning() {
        return shared;
    }

    @Override
    public void resume(Duration steady) {
        if (shared) {
            return;
        }
        Signal.CONT.send(cluster.processIds());
        paused = false;
        scraper.pause(false);
        awaitSteady(steady);
        if (leaderAtPause.isPresent() && !leaderAtPause.equals(cluster.leader(RING))) {
            restoreLeader(leaderAtPause.getAsInt());
        }
    }

    /**
     * Restores the previous leader. The pause causes an election, and another leader would begin the window with cold
     * code.
     */
    private void restoreLeader(int node) {
        if (!await.holds(PeerSystem.HEALTHY_TIMEOUT, () -> takesOver(node))) {
            // The last attempt fails with the ring's reason.
            transferTo(node);
        }
        awaitSteady(STEADY);
    }

    /** A node that led while its disk was slow refuses for a minute. */
    private boolean takesOver(int node) {
        try {
            transferTo(node);
            return true;
        } catch (ClusterException refused) {
            return false;
        }
    }

    private void transferTo(int node) {
        ClusterSpec spec = cluster.spec();
        try (AdminClient admin = cluster.admin()) {
            admin.transferLeader(admin.ring(spec.ringName(RING)), spec.raftAddress(node));
        }
    }

    private void awaitSteady(Duration steady) {
        await.untilSteady("a whole " + name(), PeerSystem.HEALTHY_TIMEOUT, steady, cluster::isHealthy);
    }

    @Override
    public void close() {
        scraper.close();
        cluster.discard();
        cluster.close();
    }
}
