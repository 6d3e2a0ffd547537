package io.ringmq.systemtests;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.Ports;
import io.ringmq.cluster.apache.ApacheAccess;
import io.ringmq.cluster.apache.ApacheCluster;
import io.ringmq.cluster.apache.ApacheSpec;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Daemon;
import io.ringmq.cluster.process.Directory;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** An Apache cluster, a ring that joins its nameserver, and {@code ringmq migrate} between them. Closing it kills all processes. */
final class Migration implements AutoCloseable {
    static final String RING = "ring-0";
    static final Duration TIMEOUT = Duration.ofMinutes(4);

    final Await await = new Await(Clock.systemUTC());
    final ApacheCluster old;
    private final Distribution distribution = Distribution.fromSystemProperty();
    private final Deque<Runnable> stops = new ArrayDeque<>();
    private CommandShell shell;

    Migration(ApacheSpec spec) {
        old = ApacheCluster.start(spec, distribution, await);
        stops.push(old::close);
        shell = CommandShell.of(spec.namesrvAddress());
    }

    String oldBroker() {
        return old.spec().layout().brokerName();
    }

    /** Starts the applications, and waits until their messages flow. */
    Applications startApplications(String options) {
        List<String> all = new ArrayList<>(List.of(options.split(" ")));
        if (old.spec().accessControl()) {
            all.addAll(List.of(
                    "--user", ApacheAccess.APPLICATION.accessKey(), "--secret", ApacheAccess.APPLICATION.secretKey()));
        }
        Applications applications = Applications.on(old, await, all);
        stops.push(applications::close);
        applications.awaitTrafficOn(oldBroker());
        return applications;
    }

    /** Starts a ring of three nodes. */
    LocalCluster startRing() {
        ClusterHarness ring = ClusterHarness.startBeside(
                "migration-ring",
                old.spec().namesrvAddress(),
                spec -> ClusterHarness.calm(spec).withBrokerKey("autoCreateTopicEnable", "false"));
        stops.push(ring::close);
        awaitRing();
        return ring.cluster();
    }

    /** Starts a ring of one node with access control. Its only user is a super user that the old cluster does not have. */
    void startGuardedNode() throws IOException {
        Path key = secretFile("admin.key", "0123456789abcdef".repeat(4));
        Path user = secretFile("admin.yml", "accessKey: admin\nsecretKey: secret-of-admin\n");
        shell = shell.with("RINGMQ_CREDENTIALS", user);
        startNode("accessControl=enforcing", "adminKeyFile=" + key, "superUserFile=" + user);
        await.until("the super user", TIMEOUT, () -> shell.run("user list", "").exitCode() == 0);
    }

    private Path secretFile(String name, String text) throws IOException {
        Path file = Files.writeString(old.spec().dir().resolve(name), text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    /** Starts a ring of one node, with further lines in its settings. */
    void startNode(String... settings) throws IOException {
        int port = Ports.freeBase(base -> List.of(base, base + 1, base + 12));
        Daemon node = new Daemon(old.spec().dir().resolve("ring"), "n0");
        stops.push(() -> {
            node.kill();
            Directory.delete(node.dir().resolve(node.name()));
        });
        List<String> lines = new ArrayList<>(List.of(settings));
        lines.add("namesrvAddr=" + old.spec().namesrvAddress());
        OneNode.start(distribution, node, port, port + 1, lines).awaitReady(RING + " is led by", TIMEOUT, await);
        awaitRing();
    }

    private void awaitRing() {
        await.until(
                "the ring at Apache's nameserver",
                TIMEOUT,
                () -> old.view().leader(RING).isPresent());
    }

    /** Returns {@code ringmq} with Apache's nameserver, as the ring's super user. */
    CommandShell shell() {
        return shell;
    }

    /** Runs a step that has to succeed, and returns its JSON. */
    JsonNode step(String step) {
        long startMs = await.clock().millis();
        JsonNode result = shell.json(line(step));
        System.out.printf("migrate %s took %d ms%n", step, await.clock().millis() - startMs);
        return result;
    }

    /** Runs a step that must be refused as premature. */
    void refused(String step) {
        shell.fails(3, line(step));
    }

    private String line(String step) {
        return "migrate " + step
                + (old.spec().accessControl()
                        ? " --from-credentials " + old.spec().access().adminFile()
                        : "");
    }

    /** Runs a step in a process of its own, and kills that as soon as it has done something. */
    void kill(String step, String when, BooleanSupplier reached) {
        Daemon tool = new Daemon(old.spec().dir(), "tool");
        stops.push(tool::kill);
        List<String> arguments = List.of((line(step) + " -n " + old.spec().namesrvAddress()).split(" "));
        List<String> options = List.of(
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-Duser.home=" + old.spec().dir());
        Process process = tool.start(
                        JavaCommand.of(options, distribution.commandLine(), "io.ringmq.cli.main.RingmqMain", arguments))
                .process();
        await.until(when, TIMEOUT, () -> !process.isAlive() || reached.getAsBoolean());
        tool.kill();
        assertEquals(
                128 + 9,
                process.onExit().join().exitValue(),
                step + " ended before it was killed; see " + tool.logFile());
    }

    /** Returns how often each message is a dead letter of the group on the ring. */
    Map<String, Long> deadLetters(String group) {
        return shell.ok("consume %DLQ%" + group)
                .lines()
                .collect(groupingBy(body -> body.replace("body of ", ""), TreeMap::new, counting()));
    }

    @Override
    public void close() {
        stops.forEach(Runnable::run);
    }
}
