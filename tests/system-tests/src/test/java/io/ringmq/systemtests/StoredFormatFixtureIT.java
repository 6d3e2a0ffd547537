package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.admin.cluster.AdminClient;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.GroupOptions;
import io.ringmq.client.admin.ResetTarget;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.reader.Reader;
import io.ringmq.client.table.Table;
import io.ringmq.client.table.Tables;
import io.ringmq.client.table.Write;
import io.ringmq.cluster.ClusterSecurity;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.StockClient;
import io.ringmq.cluster.stock.StockVersion;
import io.ringmq.remoting.message.ReceiptHandle;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Creates the data directory of a release, in {@code broker/src/test/resources}, with which later releases are tested.
 * It runs only if an output path is given.
 */
@EnabledIfSystemProperty(named = "ringmq.fixture", matches = ".+")
class StoredFormatFixtureIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String TOPIC = "kept";
    private static final String GROUP = "readers";
    private static final String ARCHIVE = "archive";
    private static final int QUEUES = 4;
    private static final int MESSAGES = 120;
    private static final int PAGED_MESSAGES = 130;

    @Test
    void writesTheStoredFormatFixture() throws IOException {
        try (ClusterHarness harness = ClusterHarness.start(
                "fixture",
                spec -> ShortLog.of(spec)
                        .withBrokerKey(
                                "archiveUrl",
                                "file:" + spec.dir().resolve(ARCHIVE).toAbsolutePath())
                        .withBrokerKey("stateFlushIntervalMs", "3600000")
                        .withBrokerKey("accessControl", "permissive"))) {
            LocalCluster cluster = harness.cluster();
            writeTopicsWithRetentions(cluster);
            writeBacklog(cluster);
            writePage(cluster);
            writeRecordsOfRetention(cluster, "early");
            writeRowsThatOutlastTheLog(cluster);
            cluster.createTopic(TOPIC, QUEUES);
            StockClient stock = harness.stock(StockVersion.V5_5_0);
            sendAndConsume(cluster, stock);
            try (AdminClient admin = cluster.admin()) {
                admin.sendToLeader(
                        "ring-0",
                        Command.request(RequestCode.UPDATE_BROKER_CONFIG, Map.of())
                                .withBody("fileReservedTime=100".getBytes(StandardCharsets.UTF_8)));
            }
            writeRecordsOfTables(cluster);
            writeRecordsOfHistories(cluster);
            writeRecordsOfLiteTopics(cluster, "chats");
            restore(cluster);
            writeRecordsOfLiteTopics(cluster, "jobs");
            writeParkedMessage(cluster);
            writeRecordsOfTheArchive(cluster);
            writeRecordsOfRetention(cluster, "late");
            // Do not flush, so that opening the data applies the records after the last snapshot.
            cluster.kill(0);
            Path data = dataDir(cluster, 0);
            // These were created only for this cluster, and prove that its sealed secrets can still be opened.
            Files.copy(cluster.spec().adminKeyFile(), data.resolve("admin.key"));
            Files.copy(new ClusterSecurity(cluster.spec()).userFile(), data.resolve("application.yml"));
            cluster.kill(1);
            cluster.kill(2);
            Files.move(cluster.spec().dir().resolve(ARCHIVE), data.resolve(ARCHIVE));
            zip(data, Path.of(System.getProperty("ringmq.fixture")));
        }
    }

    private static Tables tables(LocalCluster cluster) {
        return Tables.builder()
                .nameservers(cluster.spec().namesrvAddress())
                .timeout(TIMEOUT)
                .open();
    }

    private static void writeRowsThatOutlastTheLog(LocalCluster cluster) {
        cluster.createTopic("prices", 1, "+cleanup.policy=COMPACTION,+delete.retention.ms=1000");
        try (Tables tables = tables(cluster)) {
            Table prices = tables.table("prices");
            prices.put("apple", "1");
            prices.put("apple", "2");
            prices.put("pear", "3");
            prices.delete("pear");
            prices.write(Write.put("plum", "4").withTimeToLive(Duration.ofDays(365)));
        }
        ShortLog.lose(cluster);
    }

    private static void writeRecordsOfTables(LocalCluster cluster) {
        cluster.createTopic("locks", 1, "+cleanup.policy=COMPACTION");
        try (Tables tables = tables(cluster);
                Admin admin = admin(cluster);
                Reader reader = Reader.builder()
                        .nameservers(cluster.spec().namesrvAddress())
                        .topic("prices")
                        .open()) {
            tables.step()
                    .write(tables.table("prices"), Write.put("fig", "5").ifAbsent())
                    .write(tables.table("locks"), Write.put("lease", "anna").withTimeToLive(Duration.ofSeconds(1)))
                    .commit();
            cluster.await()
                    .until(
                            "the expiry",
                            TIMEOUT,
                            () -> admin.tables().describe("locks").revision() == 2);
            cluster.await().until("the tombstone of pear to go", TIMEOUT, () -> {
                reader.seek(reader.queues().get(0), 2);
                return reader.poll(TIMEOUT).get(0).keys().equals(List.of("plum"));
            });
        }
        new AdminTool(cluster).untilDone("verify");
    }

    private static void writeRecordsOfHistories(LocalCluster cluster) {
        String nameservers = cluster.spec().namesrvAddress();
        try (Tables tables = tables(cluster);
                Admin admin = Admin.builder().nameservers(nameservers).build();
                Producer producer = Producer.builder().nameservers(nameservers).build();
                Reader reader = Reader.builder()
                        .nameservers(nameservers)
                        .topic("prices")
                        .group("counting")
                        .startAt(StartPosition.EARLIEST)
                        .open()) {
            Table again = tables.table("again");
            admin.tables().create("again");
            again.put("former", "1");
            admin.tables().delete("again");
            admin.tables().create("again");
            assertEquals(1, reader.poll(1, TIMEOUT).size());
            tables.step()
                    .write(again, Write.put("before", "2"))
                    .progress(reader)
                    .commit();
            admin.groups().reset("counting", "prices", ResetTarget.latest());
            producer.send(Message.of("again", "3").withKeys("timed").withDelay(Duration.ofDays(1)));
            producer.send(Message.of("again", "4").withKeys("delayed").withDelayLevel(18));
        }
        new AdminTool(cluster).untilDone("verify");
    }

    /** Leaves one lite topic consumed and reset, one suspended in its second attempt, and one without a subscriber. */
    private static void writeRecordsOfLiteTopics(LocalCluster cluster, String parent) {
        String group = parent + "-readers";
        RawLiteClient client = new RawLiteClient(cluster, group, parent);
        try (Admin admin = admin(cluster);
                Producer producer = producer(cluster)) {
            admin.topics().createLite(parent, TopicOptions.none());
            admin.groups().create(group, GroupOptions.none().withLiteParent(parent));
            List.of("read", "suspended", "read", "unread")
                    .forEach(name -> producer.send(Message.of(parent, name).withLiteTopic(name)));
            admin.groups().reset(group, parent, ResetTarget.earliest());
            client.sync("first", "add", List.of("read"));
            client.receive("first", TIMEOUT).forEach(client::acknowledge);
            client.reset("read", 1);
            client.sync("second", "add", List.of("suspended"));
            assertEquals(1, client.receive("second", Duration.ofMillis(1)).size());
            List<ReceiptHandle> again = new ArrayList<>();
            cluster.await().until("a second attempt", TIMEOUT, () -> again.addAll(client.receive("second", TIMEOUT)));
            client.suspend(again.get(0), Duration.ofHours(1));
        }
    }

    private static Producer producer(LocalCluster cluster) {
        return Producer.builder()
                .nameservers(cluster.spec().namesrvAddress())
                .timeout(TIMEOUT)
                .compressFrom(Integer.MAX_VALUE)
                .build();
    }

    private static void writeTopicsWithRetentions(LocalCluster cluster) {
        cluster.createTopic("orders", 1, "+ringmq.retention=36500d");
        cluster.createTopic("clicks", 1, "+ringmq.retention=1s");
        try (Producer producer = producer(cluster)) {
            producer.send(Message.of("orders", "first"));
            producer.send(Message.of("orders", "second"));
            producer.send(Message.of("clicks", "first"));
        }
    }

    private static Admin admin(LocalCluster cluster) {
        return Admin.builder()
                .nameservers(cluster.spec().namesrvAddress())
                .timeout(TIMEOUT)
                .build();
    }

    /** Fills a page of the queue index with messages that a group needs. */
    private static void writePage(LocalCluster cluster) {
        cluster.createTopic("paged", 1);
        try (Admin admin = admin(cluster);
                Producer producer = producer(cluster)) {
            IntStream.range(0, PAGED_MESSAGES).forEach(number -> producer.send(Message.of("paged", "body " + number)));
            admin.groups().create("paging");
            admin.groups().reset("paging", "paged", ResetTarget.earliest());
        }
    }

    private static void writeParkedMessage(LocalCluster cluster) {
        CommandShell ringmq = CommandShell.of(cluster.spec().namesrvAddress());
        ringmq.ok("topic create blocked --lite");
        ringmq.ok("group create parking --lite blocked --wildcard");
        ringmq.ok("produce blocked poison next --lite-topic chat");
        ringmq.ok("group park parking blocked --ring ring-0 --queue 0 --offset 0 --yes");
    }

    /** Sends ten messages, of which a stopped group has finished four. */
    private static void writeBacklog(LocalCluster cluster) {
        cluster.createTopic("backlog", 1);
        try (Admin admin = admin(cluster);
                Producer producer = producer(cluster)) {
            IntStream.range(0, 10)
                    .forEach(number -> producer.send(
                            Message.of("backlog", "body " + number).withKeys("key-" + number)));
            admin.groups().create("stopped");
            admin.groups().reset("stopped", "backlog", ResetTarget.offset("ring-0", 0, 4));
        }
    }

    /** Purges a topic twice, dismisses the first loss, and leaves a broadcasting reader. */
    private static void writeRecordsOfRetention(LocalCluster cluster, String topic) {
        cluster.createTopic(topic, 1);
        try (Admin admin = admin(cluster);
                Producer producer = producer(cluster)) {
            producer.send(Message.of(topic, "dismissed"));
            admin.groups().reset("stopped", topic, ResetTarget.earliest());
            admin.topics().purge(topic);
            admin.losses().dismiss(admin.losses().list(null, topic));
            List.of("first", "second").forEach(body -> producer.send(Message.of(topic, body)));
            admin.topics().purge(topic);
        }
        try (PushConsumer _ = PushConsumer.builder()
                .nameservers(cluster.spec().namesrvAddress())
                .group(topic + "-listeners")
                .subscribe(topic, "*")
                .broadcast()
                .listener(message -> ConsumeOutcome.CONSUMED)
                .start()) {
            // The leader looks for readers every ten seconds.
            cluster.await().pause(Duration.ofSeconds(25));
        }
        new AdminTool(cluster).untilDone("verify");
    }

    private static void writeRecordsOfTheArchive(LocalCluster cluster) {
        cluster.createTopic("gone", 1, "+ringmq.retention=36500d");
        try (Admin admin = admin(cluster);
                Producer producer = producer(cluster)) {
            admin.settings().change(Map.of("maxLogBytes", "unlimited"));
            List.of("orders", "clicks", "gone").forEach(topic -> producer.send(Message.of(topic, "last")));
            IntStream.range(0, 8).forEach(any -> producer.send(Message.of("filler", new byte[1 << 20])));
            // The first pack is in the directories of both incarnations.
            cluster.await().until("the packs", TIMEOUT, () -> countPacks(cluster) == 4);
            admin.topics().delete("gone");
            cluster.await().until("the release of a pack", TIMEOUT, () -> countPacks(cluster) == 3);
        }
        new AdminTool(cluster).untilDone("verify");
    }

    private static long countPacks(LocalCluster cluster) {
        return Stream.of(Objects.requireNonNull(cluster.spec()
                        .dir()
                        .resolve(ARCHIVE)
                        .resolve("ring-0/archive")
                        .toFile()
                        .listFiles()))
                .filter(File::isDirectory)
                .flatMap(incarnation -> Stream.of(Objects.requireNonNull(incarnation.list())))
                .filter(name -> name.endsWith(".zst"))
                .count();
    }

    private static void restore(LocalCluster cluster) throws IOException {
        List.of(0, 1, 2).forEach(cluster::kill);
        for (int node = 0; node < 3; node++) {
            Files.createFile(dataDir(cluster, node).resolve("RESTORED"));
            cluster.launchNode(node);
        }
        cluster.awaitLeaders();
        try (Tables tables = tables(cluster)) {
            tables.table("again").put("after", "5");
        }
        new AdminTool(cluster).untilDone("verify");
    }

    private static Path dataDir(LocalCluster cluster, int node) {
        return cluster.spec().dir().resolve("data").resolve(cluster.spec().nodeName(node));
    }

    private static void sendAndConsume(LocalCluster cluster, StockClient stock) {
        String count = Integer.toString(MESSAGES);
        EventLog sent = stock.run("StockProducer", TIMEOUT, "--topic", TOPIC, "--count", count, "--prefix", TOPIC);
        assertEquals(MESSAGES, sent.ids("sent").size());
        EventLog consumed = new EventLog();
        try (EventProcess consumer =
                stock.start("StockPushConsumer", consumed, "--topic", TOPIC, "--group", GROUP, "--persist-ms", "500")) {
            cluster.await()
                    .until(
                            "all messages",
                            TIMEOUT,
                            () -> consumed.ids("consumed").size() == MESSAGES);
            cluster.await()
                    .until(
                            "committed offsets",
                            TIMEOUT,
                            () -> GroupOffsets.committed(cluster, GROUP, TOPIC, QUEUES) == MESSAGES);
            consumer.end(TIMEOUT);
        }
    }

    /** Zips the data without the lock, the audit log and RocksDB's own logs. */
    private static void zip(Path directory, Path target) throws IOException {
        List<Path> files;
        try (Stream<Path> walk = Files.walk(directory)) {
            files = walk.filter(Files::isRegularFile).sorted().toList();
        }
        try (OutputStream out = Files.newOutputStream(target);
                ZipOutputStream zip = new ZipOutputStream(out)) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                if (!List.of("LOCK", "disk.reserve").contains(name)
                        && !file.startsWith(directory.resolve("audit"))
                        && !name.startsWith("LOG")) {
                    zip.putNextEntry(new ZipEntry(directory.relativize(file).toString()));
                    Files.copy(file, zip);
                    zip.closeEntry();
                }
            }
        }
    }
}
