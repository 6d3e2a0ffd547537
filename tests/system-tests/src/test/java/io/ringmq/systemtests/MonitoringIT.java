package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringmq.admin.cluster.AdminClient;
import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.chaos.fault.Namespaces;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.QuotaLimits;
import io.ringmq.client.admin.QuotaOwner;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.ClusterView;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Daemon;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.HttpGetResult;
import io.ringmq.cluster.process.Signal;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.header.StorageHeaders;
import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.admin.ReplicaTimings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Monitors a cluster with a real Prometheus. Checks that the dashboards have data, and that each alert fires and the
 * health check gives the reason when its cause is induced.
 */
class MonitoringIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final String TOPIC = "watched";
    private static final String GROUP = "watchers";
    private static final String METRIC = "\\b((?:ringmq|rocketmq)_\\w+)";

    private final Await await = new Await(Clock.systemUTC());

    @BeforeAll
    static void needsPrometheus() {
        Prometheus.assumeInstalled();
    }

    /** The alerts that need no fault of a node are a sample of the others. */
    @Test
    void boardsHaveDataAndAlertsAboutClientsFire() throws IOException {
        watch((scenario, disk) -> scenario.boardsAndManualMatchTheScrape());
    }

    @Test
    @LongRun
    void everyAlertFires() throws IOException {
        watch((scenario, disk) -> {
            scenario.theBackupFails(disk);
            scenario.disksAreSlow();
            scenario.aFollowerDiesAndReturnsDamaged();
            scenario.boardsAndManualMatchTheScrape();
            scenario.leadersFreeze();
            scenario.theDiskFills(disk);
            scenario.theMajorityIsLost();
            Set<String> alerts = found("alert: RingMQ(\\w+)", Prometheus.rules());
            // These need two rings, and fire in MissingRingIT.
            alerts.removeAll(Set.of("RingsDiffer", "TopicSplit"));
            assertEquals(alerts, scenario.fired);
        });
    }

    private interface Steps {
        void take(Scenario scenario, Path disk) throws IOException;
    }

    /** Starts a cluster and Prometheus, lets clients fail, and then takes further steps. */
    private void watch(Steps further) throws IOException {
        Path disk = Files.createDirectories(ClusterHarness.directory("monitored-disk", await))
                .toAbsolutePath();
        assumeTrue(
                Namespaces.reasonUnavailable().isEmpty(),
                "skipped: nodes that are open to a network get one of their own");
        assumeTrue(Prometheus.run("strace", "-V").isEmpty(), "skipped: a slow disk needs strace");
        assumeTrue(
                Prometheus.run("mount", "-t", "tmpfs", "-o", "size=1g", "tmpfs", disk.toString())
                        .isEmpty(),
                "skipped: a small disk needs root");
        try (Namespaces network = Namespaces.create();
                ClusterHarness harness = ClusterHarness.start(
                        "monitoring", spec -> shape(spec, disk).withPlacement(network.placement()));
                Scenario scenario = new Scenario(harness.cluster())) {
            scenario.allIsHealthy();
            scenario.aClientDoesNotSign();
            scenario.consumersFail();
            scenario.aStoppedGroupFillsATopicAndLosesIt();
            further.take(scenario, disk);
        } finally {
            Prometheus.run("umount", "-l", disk.toString());
        }
    }

    private static ClusterSpec shape(ClusterSpec spec, Path disk) {
        Path pem = Distribution.fromSystemProperty().home().resolve("remoting/src/test/resources/tls");
        return spec.withHttp()
                .withGrpc()
                .withBrokerKey("accessControl", "permissive")
                .withBrokerKey("tlsMode", "permissive")
                .withBrokerKey("tlsCertificate", pem + "/expired.pem")
                .withBrokerKey("tlsKey", pem + "/server.key")
                .withBrokerKey("tlsTrusted", pem + "/authority.pem")
                .withBrokerKey("dataDir", disk + "/{node}")
                .withBrokerKey("backupUrl", "file:" + disk + "/backup")
                .withBrokerKey("backupIntervalMs", "1000")
                .withBrokerKey("zone", "zone-{node}")
                .withBrokerKey("segmentBytes", "8MiB")
                .withBrokerKey("minFreeDiskBytes", "256MiB")
                .withBrokerKey("electionTimeoutMs", "1500");
    }

    /** Corrupts data that the next start reads: the first header of the second segment, in a log without its index. */
    private static void damageHeader(Path raft) throws IOException {
        Path segment = raft.resolve("commitlog/%020d".formatted(8 << 20));
        byte[] bytes = Files.readAllBytes(segment);
        bytes[8] = (byte) (bytes[8] ^ 16);
        Files.write(segment, bytes);
        try (Stream<Path> index = Files.list(raft.resolve("raftindex"))) {
            for (Path file : index.toList()) {
                Files.delete(file);
            }
        }
    }

    private static Set<String> found(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private final class Scenario implements AutoCloseable {
        private final LocalCluster cluster;
        private final ClusterSpec spec;
        private final Prometheus prometheus;
        private final Random random = new Random(1);
        private final Set<String> fired = new TreeSet<>();

        Scenario(LocalCluster cluster) throws IOException {
            this.cluster = cluster;
            spec = cluster.spec();
            prometheus = new Prometheus(
                    spec.dir(),
                    spec.basePort() + 3,
                    List.of(spec.httpAddress(0), spec.httpAddress(1), spec.httpAddress(2), spec.namesrvHttpAddress()));
        }

        void allIsHealthy() {
            cluster.createTopic(TOPIC, 1);
            healthy();
            until(
                    "a healthy nameserver",
                    () -> HttpGetResult.get(spec.namesrvHttpAddress(), "/health")
                            .isOk());
            query("sum(up) == 4");
            query("ringmq_node_info{member='n1',zone='zone-n1'}");
            fires("Insecure", "CertificateExpires");
            // A busy machine may be slow by itself. alerts-test.yml checks that those alerts stay quiet.
            query("absent(ALERTS{alertname!~'RingMQ(Slow.*|FrequentElections|Insecure|Certificate.*)'})");
        }

        void aClientDoesNotSign() {
            try (ClusterView unsigned = new ClusterView(spec.namesrvAddress())) {
                until("denials", () -> {
                    IntStream.range(0, 30).forEach(i -> unsigned.runtimeInfo(spec.clientAddress(0, 0)));
                    return prometheus.fires("AccessDenied");
                });
            }
            fires("AccessDenied");
        }

        void consumersFail() {
            until("a send", () -> send(TOPIC, 100, 0));
            until(
                    "a pull",
                    () -> ask(Command.request(
                            RequestCode.PULL_MESSAGE,
                            new PullMessageHeader(
                                    GROUP,
                                    TOPIC,
                                    0,
                                    0,
                                    1,
                                    PullMessageHeader.SUBSCRIPTION,
                                    0,
                                    0,
                                    "*",
                                    0,
                                    "TAG",
                                    null))));
            until(
                    "a commit",
                    () -> ask(Command.request(
                            RequestCode.UPDATE_CONSUMER_OFFSET, new UpdateConsumerOffsetHeader(GROUP, TOPIC, 0, 0))));
            fires("ConsumerLag");
            query("min_over_time(sum(rocketmq_send_to_dlq_messages_total)[1m:]) == 0");
            assertFalse(prometheus.fires("DeadLetters"));
            until("a message that failed too often", () -> send("%RETRY%" + GROUP, 100, 99));
            fires("DeadLetters");
        }

        void aStoppedGroupFillsATopicAndLosesIt() {
            String topic = "limited";
            String labels = "{topic='limited',consumer_group='stopped'}";
            cluster.createTopic(topic, 1);
            until(
                    "a commit",
                    () -> ask(Command.request(
                            RequestCode.UPDATE_CONSUMER_OFFSET,
                            new UpdateConsumerOffsetHeader("stopped", topic, 0, 0))));
            until("a send", () -> send(topic, 2 << 20, 0));
            fires("DiskFullSoon");
            query("ALERTS{alertname='RingMQDiskFullSoon'} and on (topic) ringmq_holder_bytes" + labels);

            until(
                    "a size limit",
                    () -> ask(Command.request(
                            RequestCode.UPDATE_AND_CREATE_TOPIC,
                            new CreateTopicHeader(
                                    topic, "TBW102", 1, 1, 6, "SINGLE_TAG", 0, false, "+ringmq.sizeLimit=1048576"))));
            fires("TopicRefused");

            until(
                    "a purge",
                    () -> ask(Command.request(
                            RequestCode.PURGE_TOPIC, new StorageHeaders.PurgeTopicHeader(topic, Long.MAX_VALUE))));
            fires("MessagesLost");
            query("ringmq_undismissed_lost_messages" + labels + " >= 1");
            until(
                    "a dismissal",
                    () -> ask(Command.request(
                            RequestCode.DISMISS_LOSSES,
                            new StorageHeaders.DismissLossesHeader("stopped", null, Long.MAX_VALUE))));
            query(
                    "sum(ringmq_undismissed_lost_messages) == 0 and on () ringmq_lost_messages_total{reason='purge'} >= 1");
        }

        void theBackupFails(Path disk) throws IOException {
            Path uploads = disk.resolve("backup/.uploads");
            query("ringmq_backup_restorable == 1");
            until(
                    "a file in place of a directory",
                    () -> Prometheus.run("sh", "-c", "rm -rf \"$0\" && : >\"$0\"", uploads.toString())
                            .isEmpty());
            fires("BackupFailing", "BackupBehind");
            until("health to say so", () -> says(cluster.awaitLeader(0), "/health", "the backup fails"));
            Files.delete(uploads);
            healthy();
        }

        void disksAreSlow() throws IOException {
            List<String> command = new ArrayList<>(List.of(
                    "strace", "-f", "-qq", "-e", "trace=fdatasync", "-e", "inject=fdatasync:delay_exit=300000"));
            int leader = cluster.awaitLeader(0);
            command.addAll(List.of("-p" + cluster.pid((leader + 1) % 3), "-p" + cluster.pid((leader + 2) % 3)));
            Process delay = new ProcessBuilder(command)
                    .redirectError(spec.dir().resolve("strace.log").toFile())
                    .start();
            try {
                until("slow commits", () -> send(TOPIC, 100, 0) && prometheus.fires("SlowQuorum"));
            } finally {
                delay.destroy();
                delay.onExit().join();
            }
            fires("SlowDisk", "SlowQuorum");
        }

        void aFollowerDiesAndReturnsDamaged() throws IOException {
            for (int i = 0; i < 30; i++) {
                until("a send", () -> send(TOPIC, 1 << 20, 0));
            }
            healthy();
            query("count(rocketmq_storage_size_bytes > 30 * 2^20) == 3");
            int victim = killFollowerThatFallsBehind();
            fires("NodeDown", "FollowerSilent");
            until(
                    "the leader to name it",
                    () -> says(cluster.awaitLeader(0), "/health", spec.raftAddress(victim) + " does not answer"));
            until(
                    "a leader that is ready all the same",
                    () -> get(cluster.awaitLeader(0), "/ready?caughtUp=true").isOk());
            damageHeader(spec.dataDir(victim).resolve("ring-0/raft"));
            cluster.startNode(victim);
            fires("LogDamaged");
            healthy();
            query("absent(ALERTS{alertname=~'RingMQ(NodeDown|Follower.*)'})");
        }

        /**
         * Repeats if a busy machine causes an election, because a new leader does not know a dead follower's position.
         */
        private int killFollowerThatFallsBehind() {
            return await.first("FollowerBehind", TIMEOUT, () -> {
                int victim = (cluster.awaitLeader(0) + 1) % 3;
                cluster.kill(victim);
                if (holds(Duration.ofSeconds(20), () -> send(TOPIC, 100, 0) && prometheus.fires("FollowerBehind"))) {
                    fired.add("FollowerBehind");
                    return OptionalInt.of(victim);
                }
                cluster.startNode(victim);
                healthy();
                return OptionalInt.empty();
            });
        }

        void boardsAndManualMatchTheScrape() throws IOException {
            new AdminTool(cluster).untilDone("snapshot");
            try (Admin admin = Admin.builder()
                    .nameservers(spec.namesrvAddress())
                    .timeout(TIMEOUT)
                    .build()) {
                admin.quotas().set(QuotaOwner.topic(TOPIC), QuotaLimits.none().withMessagesIn(100_000));
            }
            for (String board : List.of("ringmq-service.json", "ringmq-replication.json")) {
                List<String> queries = Prometheus.queries(board);
                assertFalse(queries.isEmpty());
                // A quantile has a value only while its histogram grows.
                queries.forEach(query -> until(query, () -> send(TOPIC, 100, 0) && prometheus.has(query)));
            }
            Set<String> documented =
                    found(METRIC, Files.readString(cluster.distribution().home().resolve("docs/reference/metrics.md")));
            for (String name : found(METRIC, Prometheus.rules() + documented)) {
                query("count({__name__=~'" + name + "(_count)?'})");
            }
            Path scrape = spec.dir().resolve("scrape.txt");
            Files.writeString(scrape, get(cluster.awaitLeader(0), "/metrics").body());
            Set<String> undocumented = found("# TYPE " + METRIC, Files.readString(scrape));
            undocumented.removeAll(documented);
            assertEquals(Set.of(), undocumented, "missing in docs/reference/metrics.md");
            String lint = Prometheus.run("sh", "-c", "promtool check metrics < \"$0\"", scrape.toString());
            // RocketMQ chose those units.
            assertEquals(
                    List.of(),
                    lint.lines()
                            .skip(1)
                            .filter(line -> !line.matches("rocketmq_\\w+_milliseconds use base unit.*"))
                            .toList());
        }

        void leadersFreeze() {
            await.until("three elections", TIMEOUT.multipliedBy(2), () -> {
                int leader = cluster.awaitLeader(0);
                List<Long> pid = List.of(cluster.pid(leader));
                Signal.STOP.send(pid);
                try {
                    until("another leader", () -> cluster.awaitLeader(0) != leader);
                } finally {
                    Signal.CONT.send(pid);
                }
                healthy();
                return prometheus.fires("FrequentElections");
            });
            fires("FrequentElections");
            query("sum(ringmq_raft_leaderless_seconds_total) > 1.5");
            for (String node : List.of("n1", "n2")) {
                new AdminTool(cluster).untilDone("transfer-leader", "ring-0", "--to", node);
            }
            query("ringmq_raft_elections_total{reason='transfer'} > 0");
            until(
                    "both causes in the status of the replicas",
                    () -> causes().containsAll(Set.of("timeout", "transfer")));
        }

        private List<String> causes() {
            try (AdminClient admin = cluster.admin()) {
                return admin.queryRings().stream()
                        .flatMap(RingStatus::statuses)
                        .flatMap(status -> Objects.requireNonNull(status.timings()).elections().stream())
                        .map(ReplicaTimings.Election::cause)
                        .toList();
            } catch (ClusterException e) {
                return List.of(); // the nameserver was late
            }
        }

        void theDiskFills(Path disk) throws IOException {
            Files.createDirectories(spec.dataDir(0).resolve("ring-0/state/pack.new/in-the-way"));
            long bytes = Files.getFileStore(disk).getUsableSpace() - (100 << 20);
            assertEquals("", Prometheus.run("fallocate", "-l", Long.toString(bytes), disk + "/filler"));
            fires("DiskFilling", "WritesRefused", "PacksFailing");
            until("health to name the packs", () -> says(0, "/health", "a pack cannot be written"));
            until("health to say so", () -> says(0, "/health", "disk_full"));
            until("rejections", () -> {
                IntStream.range(0, 30).forEach(i -> send(TOPIC, 100, 0));
                return prometheus.has("ALERTS{reason='disk_full'}");
            });
            fires("RequestsRejected");
        }

        void theMajorityIsLost() {
            cluster.kill(1);
            cluster.kill(2);
            new Daemon(spec.dir(), "namesrv").kill();
            fires("NoLeader", "NameserverUnreachable");
            until("a node that is not ready", () -> says(0, "/ready", "no_leader"));
            until("a node that lives", () -> get(0, "/live").isOk());
            query("absent(rocketmq_consumer_lag_messages)");
            cluster.kill(0);
            fires("RingDown");
        }

        private boolean send(String topic, int bytes, int attempts) {
            // Packs would compress zeros, and free the disk.
            byte[] body = new byte[bytes];
            random.nextBytes(body);
            SendMessageHeader header = new SendMessageHeader(
                    "senders", topic, "TBW102", 1, 0, 0, await.clock().millis(), 0, "", attempts, false, null, false);
            return ask(Command.request(RequestCode.SEND_MESSAGE_V2, header).withBody(body));
        }

        private boolean ask(Command request) {
            return cluster.view()
                    .call(spec.clientAddress(cluster.awaitLeader(0), 0), request)
                    .filter(response -> response.code() == ResponseCode.SUCCESS)
                    .isPresent();
        }

        private HttpGetResult get(int node, String path) {
            return HttpGetResult.get(spec.httpAddress(node), path);
        }

        private boolean says(int node, String path, String reason) {
            HttpGetResult response = get(node, path);
            return response.status() == 503 && response.body().contains(reason);
        }

        private void healthy() {
            until(
                    "three healthy nodes",
                    () -> IntStream.range(0, 3)
                            .allMatch(node -> get(node, "/health").isOk()));
        }

        private void fires(String... alerts) {
            for (String alert : alerts) {
                until(alert, () -> prometheus.fires(alert));
                fired.add(alert);
            }
        }

        private void query(String query) {
            until(query, () -> prometheus.has(query));
        }

        private void until(String what, BooleanSupplier condition) {
            assertTrue(holds(TIMEOUT, condition), "waited in vain for " + what);
        }

        private boolean holds(Duration within, BooleanSupplier condition) {
            return await.holds(within, () -> {
                boolean holds = condition.getAsBoolean();
                await.pause(holds ? Duration.ZERO : POLL);
                return holds;
            });
        }

        @Override
        public void close() {
            prometheus.close();
        }
    }
}
