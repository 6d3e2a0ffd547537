package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.ringmq.chaos.fault.Namespaces;
import io.ringmq.cluster.Balancer;
import io.ringmq.cluster.Placement;
import io.ringmq.cluster.ledger.Gap;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Daemon;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.StockClient;
import io.ringmq.cluster.stock.StockVersion;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.tls.PemFiles;
import io.ringmq.remoting.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Starts the folders of {@code ringmq cluster init}, unedited, each in a network namespace of its own. */
@LongRun
class ClusterInitIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String READY = " ready\n";
    private static final String RING_ADDRESS = "127.0.42.100";
    private static final int KILLS = 5;
    private static final Duration AFTER_KILL = Duration.ofSeconds(10);
    private static final long MAX_PAUSE_MS = 3_000;
    private static final Path SCRIPTS = Distribution.fromSystemProperty().home().resolve("scripts");

    private final Await await = new Await(Clock.systemUTC());
    private final Namespaces namespaces = Namespaces.create();
    private final Placement placement = namespaces.placement();
    private final Map<String, Daemon> daemons = new HashMap<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path home;

    @BeforeAll
    static void needsNamespaces() {
        Namespaces.reasonUnavailable().ifPresent(reason -> abort("skipped: " + reason));
    }

    @AfterEach
    void close() {
        daemons.values().forEach(Daemon::kill);
        namespaces.close();
    }

    @Test
    void eightCommandsGiveASecuredClusterAndAFirstMessage() {
        shell("ringmq cluster init --nodes " + String.join(",", placement.nodeHosts()) + " --dir prod");
        List.of(start("n0"), start("n1"), start("n2")).forEach(node -> node.awaitReady(READY, TIMEOUT, await));
        String status = shell("ringmq cluster status --timeout 5m");
        shell("ringmq topic create orders");
        shell("echo hello | ringmq produce orders");
        String consumed = shell("ringmq consume orders --from first --count 1");

        assertTrue(consumed.lines().anyMatch("hello"::equals), consumed);
        placement.nodeHosts().forEach(host -> assertTrue(status.contains(host), status));
        String stranger = "RINGMQ_CONFIG_DIR=none ringmq produce orders x -n " + placement.hostOf(0);
        assertFails(stranger, "TLS");
        assertFails(stranger + " --tls-trusted prod/authority.pem", "answered 16");
    }

    @Test
    void aNodeIsAddedAndACertificateRenewedWhileTheClusterRuns() {
        shell("ringmq cluster init --nodes " + placement.hostOf(0) + " --dir prod");
        shell("ringmq cluster add-node " + placement.hostOf(1) + " --dir prod");
        start("n0");
        shell("ringmq cluster status --timeout 5m");
        start("n1").awaitReady(READY, TIMEOUT, await);
        shell("ringmq admin add " + placement.hostOf(1) + ":10900");

        shell("ringmq cluster renew --dir prod; cp prod/n1/node.pem machine-n1/");
        Certificate renewed =
                PemFiles.certificates(home.resolve("prod/n1/node.pem")).get(0);
        await.until("the renewed certificate", TIMEOUT, () -> renewed.equals(consoleCertificate(placement.hostOf(1))));

        String status = shell("ringmq cluster info --timeout 5m");
        assertEquals(
                2,
                status.lines()
                        .filter(line -> line.matches(".*\\bn[01]\\b.*(leader|follower).*"))
                        .count(),
                status);
    }

    @Test
    void behindItsHaproxyOrderedConsumersAndKeyedSendsResumeWithinThreeSeconds() throws IOException {
        Balancer.reasonUnavailable().ifPresent(Assumptions::abort);
        shell("ringmq cluster init --nodes " + String.join(",", placement.nodeHosts()) + " --dir prod --ring-address "
                + RING_ADDRESS);
        List.of(start("n0"), start("n1"), start("n2")).forEach(node -> node.awaitReady(READY, TIMEOUT, await));
        startHaproxy();
        shell("ringmq cluster status --timeout 5m; ringmq topic create orders");
        List<String> tooLong = new ArrayList<>();
        Map<String, MatrixLog> logs = new TreeMap<>();
        try (EventProcess _ = startApplication(StockVersion.V4_9_8, logs);
                EventProcess _ = startApplication(StockVersion.V5_5_0, logs)) {
            int rounds = KILLS;
            for (int round = 0; round < rounds; round++) {
                logs.values().forEach(this::awaitTraffic);
                String leader = leader();
                long killedMs = await.clock().millis();
                Objects.requireNonNull(daemons.get(leader)).kill();
                await.pause(AFTER_KILL);
                long resumedMs = killedMs + AFTER_KILL.toMillis();
                if (rounds == KILLS
                        && logs.values().stream()
                                .anyMatch(log -> log.hadOrphanedRequest("ordered", killedMs, resumedMs))) {
                    // A client rarely misses the end of its connection. If it does so twice, haproxy sends no reset.
                    rounds++;
                    awaitConsumed(logs, resumedMs);
                } else {
                    tooLong.addAll(longPauses(logs, killedMs, leader));
                }
                start(leader).awaitReady(READY, TIMEOUT, await);
                shell("ringmq cluster status --timeout 5m");
            }
            awaitConsumed(logs, await.clock().millis());
        }
        assertEquals(List.of(), tooLong);
    }

    private void awaitConsumed(Map<String, MatrixLog> logs, long upToMs) {
        logs.forEach((client, log) -> await.until(
                "every acknowledged message at " + client,
                TIMEOUT,
                () -> log.consumer("ordered").missing(upToMs).isEmpty()));
    }

    private static List<String> longPauses(Map<String, MatrixLog> logs, long killedMs, String leader) {
        List<String> tooLong = new ArrayList<>();
        logs.forEach((client, log) -> pausesMs(log, killedMs).forEach((work, ms) -> {
            String result = "%s, %s: %d ms after the kill of %s".formatted(client, work, ms, leader);
            System.out.println("one address: " + result);
            if (ms > MAX_PAUSE_MS) {
                tooLong.add(result);
            }
        }));
        return tooLong;
    }

    private void startHaproxy() {
        Path folder = home.resolve("prod/haproxy.d");
        Daemon haproxy = new Daemon(home, "haproxy");
        daemons.put(haproxy.name(), haproxy);
        String program = Balancer.program().orElseThrow().toString();
        haproxy.start(List.of("env", "RINGMQ_HAPROXY_DIR=" + folder, program, "-db", "-f", folder.toString()))
                .awaitReady("Server ring-0-leader/", TIMEOUT, await);
    }

    /** Starts senders and an ordered consumer. Apart from TLS and their user, they have the client's default settings. */
    private EventProcess startApplication(StockVersion version, Map<String, MatrixLog> logs) throws IOException {
        shell("ringmq topic create %1$s --queues 2; ringmq group create %1$s-consumer-ordered"
                .formatted(version.name()));
        MatrixLog log = new MatrixLog();
        log.consumer("ordered");
        logs.put(version.name(), log);
        Credentials user = Credentials.read(home.resolve("prod/super-user.yml"));
        String nameservers =
                placement.nodeHosts().stream().map(host -> host + ":9876").collect(Collectors.joining(";"));
        String arguments = "--topic orders --feed %1$s --prefix %1$s --user %2$s --secret %3$s"
                        .formatted(version.name(), user.accessKey(), user.secretKey())
                + " --ways ordered,feed --consumers ordered --pause-ms 100";
        return new StockClient(Distribution.fromSystemProperty(), version, nameservers, home.resolve(version.name()))
                .withOptions("-Dtls.enable=true")
                .start("StockWays", log, arguments.split(" "));
    }

    private void awaitTraffic(MatrixLog log) {
        long before = log.consumer("ordered").consumed();
        await.until(
                "messages at the ordered consumer",
                TIMEOUT,
                () -> log.consumer("ordered").consumed() > before + 50);
    }

    private String leader() {
        String info = shell("ringmq cluster info --timeout 5m");
        Matcher leader = Pattern.compile("\\b(n\\d)\\b.*leader").matcher(info);
        assertTrue(leader.find(), info);
        return leader.group(1);
    }

    /** Returns the longest time in which a queue delivered nothing, and in which no keyed send succeeded. */
    private static Map<String, Long> pausesMs(MatrixLog log, long killedMs) {
        long toMs = killedMs + AFTER_KILL.toMillis();
        Map<String, Long> pauses = new TreeMap<>();
        pauses.put(
                "ordered consumer",
                log.consumer("ordered").longestQueueGap(killedMs, toMs).ms());
        Stream<Long> acknowledged = log.all().stream()
                .filter(send -> send.way().equals("ordered") && send.ending() == MatrixLog.Result.ACKNOWLEDGED)
                .map(MatrixLog.Send::endedMs);
        pauses.put(
                "sends by key", Gap.longestWithin(acknowledged, killedMs, toMs).ms());
        return pauses;
    }

    /** Copies a node's folder to another place, and starts it there. */
    private Daemon.Starting start(String node) {
        shell("cp -rT prod/" + node + " machine-" + node);
        List<String> command = new ArrayList<>(placement.launcherOf(node));
        command.addAll(List.of("env", "JDK_JAVA_OPTIONS=-Xmx256m -XX:TieredStopAtLevel=1"));
        Path settings = home.resolve("machine-" + node).resolve("broker.properties");
        command.addAll(List.of(SCRIPTS.resolve("ringmq").toString(), "broker", "--config", settings.toString()));
        Daemon daemon = new Daemon(home, node);
        daemons.put(node, daemon);
        return daemon.start(command);
    }

    private Certificate consoleCertificate(String host) {
        SSLSocketFactory sockets = TlsFiles.read(null, null, home.resolve("prod/authority.pem"))
                .context()
                .getSocketFactory();
        try (SSLSocket socket = (SSLSocket) sockets.createSocket(host, 5557)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            return socket.getSession().getPeerCertificates()[0];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void assertFails(String line, String cause) {
        String printed =
                assertThrows(IllegalStateException.class, () -> shell(line)).toString();
        assertTrue(printed.substring(printed.indexOf(" ended with ")).contains(cause), printed);
    }

    /** Runs a line as the operator, who has no profile at first. */
    private String shell(String line) {
        return Machine.run(
                "env",
                "--chdir=" + home,
                "RINGMQ_CONFIG_DIR=" + home.resolve("profiles"),
                "PATH=" + SCRIPTS + ":" + System.getenv("PATH"),
                "bash",
                "-euc",
                line);
    }
}
