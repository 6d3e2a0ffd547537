package io.ringmq.bench.system;

import io.ringmq.cluster.Certificates;
import io.ringmq.cluster.Placement;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Daemon;
import io.ringmq.cluster.process.Directory;
import io.ringmq.cluster.process.Signal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A third-party system, in its own directory. */
final class PeerSystem implements BenchSystem {
    static final String HEAP = "1g";

    /** The heap size of every broker that is a JVM. */
    static final List<String> BROKER_JVM_OPTIONS = List.of("-Xms" + HEAP, "-Xmx" + HEAP, "-XX:+UseG1GC");

    static final Duration HEALTHY_TIMEOUT = Duration.ofMinutes(2);

    static final Duration LEADER_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private final Peer peer;
    private final Path dir;
    private final FlushMode flush;
    private final Placement placement;
    private final Await await;

    private PeerSystem(Peer peer, Path dir, FlushMode flush, Placement placement, Await await) {
        this.placement = placement;
        this.peer = peer;
        this.dir = dir;
        this.flush = flush;
        this.await = await;
    }

    /**
     * Starts all processes concurrently and waits until the system is healthy.
     *
     * @param dir a new directory for data, configuration, output and process ids
     * @throws io.ringmq.cluster.process.AwaitException with the end of a log if it does not start
     */
    static PeerSystem start(Peer peer, Path dir, FlushMode flush, Placement placement, Await await) {
        PeerSystem system = new PeerSystem(peer, dir, flush, placement, await);
        Runtime.getRuntime().addShutdownHook(new Thread(system::killAll));
        boolean whole = false;
        try {
            peer.prepare();
            system.start(peer.servers());
            system.awaitHealthy();
            peer.admit(await);
            system.start(peer.proxy().stream().toList());
            whole = true;
            return system;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot set up the system in " + dir, e);
        } finally {
            if (!whole) {
                system.close();
            }
        }
    }

    static String nodeName(int node) {
        return "n" + node;
    }

    static Path dataDir(Path dir) {
        return dir.resolve("data");
    }

    static String host(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }

    static List<String> accessArguments(Certificates certificates, Path userFile) {
        return List.of("--tls-trusted=" + certificates.authority(), "--user-file=" + userFile);
    }

    static String jvmVersion() {
        return System.getProperty("java.vm.name") + " " + System.getProperty("java.runtime.version");
    }

    /** Returns the first line of an installed program's version output. */
    static String installedVersion(String program, String debianPackage) {
        try {
            Process process = new ProcessBuilder(program, "--version")
                    .redirectErrorStream(true)
                    .start();
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .findFirst()
                    .orElse("");
        } catch (IOException e) {
            throw new IllegalStateException(
                    program + " does not run: install it (apt-get install " + debianPackage + "), or start this through"
                            + " scripts/bench, which does so on Debian and Ubuntu as root",
                    e);
        }
    }

    private void start(List<Peer.Server> servers) {
        Map<Peer.Server, Daemon.Starting> starting = new LinkedHashMap<>();
        servers.forEach(server -> starting.put(server, daemon(server.name()).start(command(server))));
        starting.forEach((server, process) -> process.awaitReady(server.readyLine(), START_TIMEOUT, await));
    }

    private List<String> command(Peer.Server server) {
        boolean isNode =
                IntStream.range(0, NODES).mapToObj(PeerSystem::nodeName).anyMatch(server.name()::equals);
        List<String> launcher = isNode ? placement.launcherOf(server.name()) : List.of();
        return Stream.concat(launcher.stream(), server.command().stream()).toList();
    }

    @Override
    public String name() {
        return peer.kind().label() + "-" + flush.label();
    }

    @Override
    public String address() {
        return peer.address();
    }

    @Override
    public List<String> accessArguments() {
        return peer.accessArguments();
    }

    @Override
    public Map<String, String> facts() {
        return peer.facts();
    }

    @Override
    public void createTopic(String topic, int queues) {
        await.until(
                "the creation of topic " + topic + " on " + name(),
                LEADER_TIMEOUT,
                () -> peer.createTopic(topic, queues));
        await.until("three replicas of topic " + topic, LEADER_TIMEOUT, () -> peer.hasTopic(topic, queues));
    }

    @Override
    public List<Long> brokerPids() {
        return pids(Stream.concat(
                IntStream.range(0, NODES).mapToObj(PeerSystem::nodeName),
                peer.proxy().stream().map(Peer.Server::name)));
    }

    @Override
    public Optional<BrokerGroup> brokerGroup() {
        return peer instanceof RocketMqPeer rocketMq ? Optional.of(rocketMq.brokerGroup(await)) : Optional.empty();
    }

    @Override
    public void pause() {
        Signal.STOP.send(allPids());
    }

    @Override
    public void resume(Duration steady) {
        Signal.CONT.send(allPids());
        await.untilSteady("a whole " + name(), HEALTHY_TIMEOUT, steady, peer::isHealthy);
    }

    @Override
    public int leaderNode(String topic) {
        return await.first("a leader of queue 0 of " + topic, LEADER_TIMEOUT, () -> peer.leader(topic));
    }

    @Override
    public void kill(int node) {
        daemon(nodeName(node)).kill();
    }

    @Override
    public void startNode(int node) {
        Daemon daemon = daemon(nodeName(node));
        if (daemon.process().isEmpty()) {
            Peer.Server server = peer.servers().stream()
                    .filter(s -> s.name().equals(nodeName(node)))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("no node " + node));
            daemon.start(command(server)).awaitReady(server.readyLine(), START_TIMEOUT, await);
        }
    }

    @Override
    public void awaitHealthy() {
        await.until("a whole " + name(), HEALTHY_TIMEOUT, peer::isHealthy);
    }

    @Override
    public void close() {
        killAll();
        peer.close();
        Directory.delete(dataDir(dir));
    }

    private void killAll() {
        allNames().forEach(name -> daemon(name).kill());
    }

    private List<Long> allPids() {
        return pids(allNames());
    }

    private Stream<String> allNames() {
        return Stream.concat(peer.servers().stream(), peer.proxy().stream()).map(Peer.Server::name);
    }

    private List<Long> pids(Stream<String> names) {
        return names.flatMap(name -> daemon(name).process().stream())
                .map(ProcessHandle::pid)
                .toList();
    }

    private Daemon daemon(String name) {
        return new Daemon(dir, name);
    }
}
