package io.ringmq.cluster;

import com.sun.management.UnixOperatingSystemMXBean;
import io.ringmq.admin.balancer.HaproxyConfig;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Daemon;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.protocol.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The haproxy of a cluster {@linkplain ClusterSpec#withOneAddress with one address}. It runs the file that packages ship. */
public final class Balancer {
    static final String NAME = "haproxy";

    private static final String SHIPPED = "packaging/one-address";
    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
    private static final String MISSING =
            "--one-address needs haproxy on the PATH; on Debian or Ubuntu: apt-get install haproxy";

    private static final long MAX_CONNECTIONS = 30_000;
    private static final long SPARE_FILES = 300;

    private Balancer() {}

    /** Why this machine can not run it; empty if it can. */
    public static Optional<String> reasonUnavailable() {
        return program().isPresent() ? Optional.empty() : Optional.of(MISSING);
    }

    /** Where haproxy is installed; empty if it is not. */
    public static Optional<Path> program() {
        return Stream.of((System.getenv().getOrDefault("PATH", "") + ":/usr/sbin").split(":"))
                .map(directory -> Path.of(directory, NAME))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    /** @throws IllegalStateException if the cluster needs haproxy, and this machine has none */
    static void requireProgram(ClusterSpec spec) {
        if (spec.hasOneAddress() && program().isEmpty()) {
            throw new IllegalStateException(MISSING);
        }
    }

    /**
     * @throws IllegalStateException if the running brokers were started with a different balancer setting
     */
    static void requireSuccessor(ClusterSpec before, ClusterSpec spec, boolean running) {
        if (running && before.hasOneAddress() != spec.hasOneAddress()) {
            throw new IllegalStateException("the cluster in " + spec.dir() + " runs "
                    + (before.hasOneAddress() ? "with" : "without") + " --one-address; do the same, or stop it first");
        }
    }

    static Optional<Daemon> daemon(ClusterSpec spec) {
        return spec.hasOneAddress() ? Optional.of(new Daemon(spec.dir(), NAME)) : Optional.empty();
    }

    static List<Integer> ports(ClusterSpec spec) {
        return IntStream.range(0, spec.hasOneAddress() ? spec.rings() : 0)
                .flatMap(ring ->
                        IntStream.of(spec.balancerPort(ring), spec.balancerPort(ring) - HaproxyConfig.VIP_DISTANCE))
                .boxed()
                .toList();
    }

    /** Starts it, if the cluster has one that does not run, and waits until it has found the leader of each ring. */
    static void start(LocalCluster cluster) {
        ClusterSpec spec = cluster.spec();
        Await await = cluster.await();
        Daemon daemon =
                daemon(spec).filter(candidate -> candidate.process().isEmpty()).orElse(null);
        if (daemon == null) {
            return;
        }
        Path file = spec.dir().resolve(NAME + ".cfg");
        try {
            Files.writeString(
                    file, global("stdout") + config(cluster.distribution().home(), spec));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
        Daemon.Starting run = daemon.start(List.of(program().orElseThrow().toString(), "-db", "-f", file.toString()));
        // haproxy treats every node as the leader until its first check.
        for (String ring : spec.ringNames()) {
            run.awaitReady("Server " + ring + "-leader/", START_TIMEOUT, await);
        }
        for (int ring = 0; ring < spec.rings(); ring++) {
            String address = spec.balancerAddress(ring);
            await.until(
                    "the leader behind " + address + " (see " + daemon.logFile() + ")",
                    START_TIMEOUT,
                    () -> reachesLeader(spec, address));
        }
    }

    /** Checks over a new connection, because an open one stays at its node. */
    private static boolean reachesLeader(ClusterSpec spec, String address) {
        ClusterSecurity security = spec.security();
        try (ClusterView view = new ClusterView(spec.namesrvAddress(), security.clientTls(), signer(security))) {
            return "leader".equals(view.runtimeInfo(address).get("brokerRole"));
        }
    }

    /** The admin key cannot sign for the balancer's address. */
    private static UnaryOperator<Command> signer(ClusterSecurity security) {
        try {
            return security.hasUsers() ? Credentials.read(security.superUserFile())::sign : UnaryOperator.identity();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the global section, which a distribution's haproxy.cfg would otherwise provide. A connection takes two
     * files.
     */
    private static String global(String log) {
        long files = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : 1_024;
        return "global\n  log " + log + " format iso daemon\n  maxconn "
                + Math.min(MAX_CONNECTIONS, (files - SPARE_FILES) / 2) + "\n\n";
    }

    /** The shipped file with the addresses of a cluster. */
    static String config(Path home, ClusterSpec spec) throws IOException {
        String timeoutMs = spec.brokerKeys().get("electionTimeoutMs");
        return new HaproxyConfig(
                        shellQuote(home.resolve(SHIPPED).resolve("haproxy.lua")),
                        authority(spec),
                        null,
                        timeoutMs == null ? null : Long.valueOf(timeoutMs),
                        IntStream.range(0, spec.rings())
                                .mapToObj(ring -> frontend(spec, ring))
                                .toList())
                .fill(Files.readString(home.resolve(SHIPPED).resolve("haproxy.cfg")));
    }

    private static HaproxyConfig.Frontend frontend(ClusterSpec spec, int ring) {
        return new HaproxyConfig.Frontend(
                spec.ringName(ring),
                spec.placement().namesrvHost(),
                spec.balancerPort(ring),
                true,
                IntStream.range(0, ClusterSpec.NODES)
                        .mapToObj(node -> new HaproxyConfig.Server(
                                "n" + node,
                                spec.placement().hostOf(node),
                                spec.clientPort(node, ring),
                                spec.httpPort(node)))
                        .toList());
    }

    /** A whole configuration from the shipped file for gRPC clients, on the address of the first ring's balancer. */
    public static String grpcConfig(Path home, ClusterSpec spec) throws IOException {
        Map<String, String> values = new HashMap<>();
        values.put("ring-0", spec.ringName(0));
        values.put("192.0.2.100:8081", spec.balancerAddress(0));
        for (int node = 0; node < ClusterSpec.NODES; node++) {
            values.put("192.0.2.1" + node + ":8081 port 5557", spec.grpcAddress(node) + " port " + spec.httpPort(node));
        }
        String shipped = Files.readString(home.resolve(SHIPPED).resolve("haproxy-grpc.cfg"));
        return global("stderr")
                + HaproxyConfig.withTls(HaproxyConfig.substitute(shipped, values), authority(spec), null);
    }

    private static @Nullable String authority(ClusterSpec spec) {
        return "enforcing".equalsIgnoreCase(spec.brokerKeys().get(ClusterSecurity.TLS_MODE))
                ? shellQuote(spec.security().authority())
                : null;
    }

    private static String shellQuote(Path file) {
        return "'" + file.toString().replace("'", "'\\''") + "'";
    }

    /** Returns the status lines, which are empty for a cluster without a balancer. */
    static List<String> status(ClusterSpec spec) {
        List<String> lines = new ArrayList<>();
        daemon(spec).ifPresent(daemon -> {
            lines.add(NAME
                    + daemon.process()
                            .map(process -> " pid " + process.pid() + " runs")
                            .orElse(" does not run; `start --one-address` starts it"));
            for (int ring = 0; ring < spec.rings(); ring++) {
                lines.add("  one address of " + spec.ringName(ring) + ": " + spec.balancerAddress(ring));
            }
        });
        return lines;
    }
}
