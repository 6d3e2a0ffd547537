package io.ringmq.backupcli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.backup.format.BackupId;
import io.ringmq.backup.format.LogObject;
import io.ringmq.backup.format.RestorePoints;
import io.ringmq.backup.format.SnapshotObject;
import io.ringmq.backup.restore.PointSelector;
import io.ringmq.backup.store.FileObjectStore;
import io.ringmq.backup.store.ObjectStore;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.ResetTarget;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.compression.Compression;
import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.reader.Reader;
import io.ringmq.client.table.Tables;
import io.ringmq.client.transaction.Decision;
import io.ringmq.client.transaction.TransactionalProducer;
import io.ringmq.raft.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The tests share a running node, which has backed up a topic and a table and then deleted them. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
@Tag("slow")
class BackupCommandTest {
    private final Clock clock = Clock.systemUTC();
    private Path dir;
    private ObjectStore store;
    private TestNode node;
    private Admin admin;
    private int markers;
    private Instant earlier;
    private List<String> earlierOrders;
    private List<String> orders;
    private List<String> unconsumed;
    private List<String> uncommitted;
    private List<String> uncachedIds;

    @BeforeAll
    void backUpAndDelete(@TempDir Path temporary) throws IOException {
        dir = temporary;
        store = new FileObjectStore(dir.resolve("backup"));
        node = new TestNode(dir, "old");
        node.start();
        admin = node.admin();
        admin.topics()
                .create(
                        "orders",
                        TopicOptions.none()
                                .withQueues(2)
                                .withAttribute("deduplication", "true")
                                .withSizeLimit(1 << 30));
        admin.tables().create("stock", "ring-0");
        admin.groups().create("billing");
        send(0);
        earlierOrders = describe(node.read("orders", "tests"));
        earlier = awaitPoints();
        send(100);
        admin.groups().reset("billing", "orders", ResetTarget.time(earlier));
        orders = describe(node.read("orders", "tests"));
        unconsumed = describe(node.read("orders", "billing"));
        // Nothing but their offsets in the topic makes these groups exist.
        commit("orders", "passing", 5);
        uncommitted = describe(node.read("orders", "passing"));
        admin.topics().createCompacted("prices", TopicOptions.none().withQueues(1));
        try (Producer producer = Producer.builder()
                .nameservers(node.nameserver)
                .timeout(TestNode.TIMEOUT)
                .build()) {
            IntStream.range(0, 20)
                    .forEach(i -> producer.send(Message.of("prices", "p" + i).withKeys("k" + i)));
        }
        commit("prices", "cache", 3);
        uncachedIds = ids(node.read("prices", "cache"));
        admin.topics().delete("prices");
        admin.topics().delete("orders");
        admin.tables().delete("stock");
        var _ = awaitPoints();
    }

    /** Commits the offset of a group in each queue, as its consumer would. */
    private void commit(String topic, String group, int offset) {
        try (Reader reader = Reader.builder()
                .nameservers(node.nameserver)
                .group(group)
                .topic(topic)
                .timeout(TestNode.TIMEOUT)
                .open()) {
            reader.commit(reader.queues().stream().collect(Collectors.toMap(queue -> queue, queue -> (long) offset)));
        }
    }

    private static List<String> ids(List<ReceivedMessage> messages) {
        return messages.stream().map(ReceivedMessage::messageId).toList();
    }

    private void send(int first) {
        try (Producer producer = Producer.builder()
                        .nameservers(node.nameserver)
                        .timeout(TestNode.TIMEOUT)
                        .compression(Compression.LZ4)
                        .build();
                TransactionalProducer transactions = TransactionalProducer.builder()
                        .nameservers(node.nameserver)
                        .group("shop")
                        .checker(open -> Decision.UNKNOWN)
                        .build();
                Tables tables = Tables.builder().nameservers(node.nameserver).open()) {
            int before = node.read("orders", "tests").size();
            for (int i = first; i < first + 40; i++) {
                producer.send(Message.of("orders", i + "x".repeat(i % 2 * 5_000))
                        .withTag("t")
                        .withKeys("k" + i)
                        .withProperty("p", "v")
                        .withFlag(i));
            }
            producer.send(Message.of("orders", "timed").withDelay(Duration.ofMillis(50)));
            transactions.begin(Message.of("orders", "committed")).commit();
            transactions.begin(Message.of("orders", "aborted")).rollback();
            tables.table("stock").put("kept", "v" + first);
            tables.table("stock").put("deleted", "v");
            tables.table("stock").delete("deleted");
            Polling.until(
                    "all are delivered", () -> node.read("orders", "tests").size() == before + 42);
        }
    }

    private static List<String> describe(List<ReceivedMessage> messages) {
        return messages.stream()
                .map(message -> String.join(
                        " ",
                        message.queue().brokerName() + ":" + message.queue().queueId() + ":" + message.queueOffset(),
                        message.messageId() + message.keys() + message.tag() + message.property("p") + message.flag(),
                        Integer.toString(message.text().hashCode())))
                .toList();
    }

    /** Waits until the first backups of both rings have everything up to now, and returns a time after that. */
    private Instant awaitPoints() {
        long nowMs = clock.millis();
        admin.topics().create("marker" + markers++);
        Polling.until("restore points", () -> lastPointMs("ring-0", 0) > nowMs && lastPointMs("ring_1", 0) > nowMs);
        return clock.instant();
    }

    private long lastPointMs(String ring, int backup) {
        try {
            List<BackupId> all = BackupId.list(store, ring);
            LogObject point = all.size() <= backup
                    ? null
                    : RestorePoints.read(store, all.get(backup)).at(PointSelector.LATEST);
            return point == null ? 0 : point.timeMs();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @AfterAll
    void stop() {
        admin.close();
        node.close();
    }

    @Test
    void theBackupIsShownAndVerified() {
        for (String command : List.of("status", "list", "verify")) {
            String out = node.backup(command).ok();
            assertTrue(out.contains("ring-0") && out.contains("ring_1"), out);
        }
        assertTrue(node.backup("verify").err().contains("are intact"));
        node.backup("status --max-age 1ms").fails(1, "old");
        node.backup("status --ring other").fails(1, "no backup of ring other");
        node.backup("list --from file:missing").fails(1, "there is no directory");
        node.backup("list --from http://host").fails(2, "s3://BUCKET/PREFIX");
        node.backup("list --incarnation 7").fails(1, "no incarnation 7");
    }

    @Test
    void aDeletedTopicReturnsWithItsSettingsAndOffsets() {
        node.backup("restore --topic orders --as back").ok();

        assertEquals(orders, describe(node.read("back", "new")));
        assertEquals(unconsumed, describe(node.read("back", "billing")));
        assertTrue(uncommitted.size() < orders.size());
        assertEquals(uncommitted, describe(node.read("back", "passing")));
        admin.topics()
                .describe("back")
                .settings()
                .values()
                .forEach(settings -> assertEquals(
                        "2 queues, read and write, deduplication=true, ringmq.sizeLimit=1073741824",
                        settings.toString()));
        assertFalse(Files.exists(dir.resolve("ringmq-restore-back")));
        node.backup("restore --topic orders --as back").fails(1, "exists");
        node.backup("restore --topic never --as other").fails(1, "no deletion of topic 'never'");
        node.backup("restore --topic never --as other --at now").fails(1, "no ring had a topic 'never'");
        node.backup("restore --topic orders --as ../up").fails(1, "../up");
        node.backup("restore --topic orders").fails(2, "--as");
    }

    @Test
    void theGroupsOfACompactedTopicContinueWhereTheyStood() {
        node.backup("restore --topic prices --as prices2").ok();
        assertTrue(uncachedIds.size() < 20);
        assertEquals(uncachedIds, ids(node.read("prices2", "cache")));
    }

    @Test
    void aDeletedTableReturnsWithItsKeys() {
        node.backup("restore --topic stock --as stock2").ok();

        try (Tables tables = Tables.builder().nameservers(node.nameserver).open()) {
            assertEquals(
                    List.of("kept=v100"),
                    tables.table("stock2")
                            .range("")
                            .map(entry -> entry.key() + "=" + entry.text())
                            .toList());
        }
    }

    @Test
    void anInterruptedCopyResumesUnlessOthersWroteToItsTopic() {
        TopicOptions unfinished = TopicOptions.none().withAttribute("restoring.from", "orders");
        node.backup("restore --topic orders --as resumed --at " + earlier).ok();
        assertEquals(earlierOrders, describe(node.read("resumed", "new")));
        admin.topics().change("resumed", unfinished.withoutAttribute("deduplication"));
        node.backup("restore --topic orders --as resumed").ok();
        assertEquals(orders, describe(node.read("resumed", "new")));

        admin.topics().create("used", unfinished.withQueues(2));
        try (Producer producer = Producer.builder().nameservers(node.nameserver).build()) {
            producer.send(Message.of("used", "foreign"));
        }
        node.backup("restore --topic orders --as used").fails(1, "does not have the expected messages");
    }

    @Test
    void aNodeIsRestoredToAPointAsANewIncarnation() throws IOException {
        Path otherStore = dir.resolve("other-backup");
        try (TestNode restored = new TestNode(dir, "new")) {
            String restore = "restore --at " + earlier;
            restored.backup(restore + " --set segmentBytes=32MiB").fails(1, "segmentBytes=16MiB");
            restored.backup("restore --at 2020-01-01").fails(1, "no restore point at or before");
            restored.backup(restore + " --dry-run").ok();
            restored.backup(restore + " --dry-run --clock store").ok();
            assertFalse(Files.exists(restored.dataDir));
            failOnDamage(restored, restore);
            restored.backup(restore).ok();
            restored.backup(restore).fails(1, "never overwrites");

            restored.start();
            restored.awaitRoute("orders");
            assertEquals(earlierOrders, describe(restored.read("orders", "new")));
            try (Tables tables =
                    Tables.builder().nameservers(restored.nameserver).open()) {
                assertEquals(
                        "v0", tables.table("stock").get("kept").orElseThrow().text());
                assertTrue(tables.table("stock").put("kept", "new") > clock.millis());
            }
            Polling.until("new backups", () -> lastPointMs("ring-0", 1) > 0 && lastPointMs("ring_1", 1) > 0);
            var _ = awaitPoints();
            restored.backup("verify").ok();
            restored.backup("restore --dry-run").fails(1, "--incarnation");
            restored.backup(restore).fails(1, "in use by another broker");
        }
        Files.createDirectory(otherStore);
        for (BackupId backup : BackupId.list(store)) {
            if (backup.incarnation() != backup.origin()) {
                Files.move(dir.resolve("backup").resolve(backup.directory()), otherStore.resolve(backup.ring()));
            }
        }
    }

    private void failOnDamage(TestNode restored, String restore) throws IOException {
        BackupId backup = BackupId.list(store, "ring_1").get(0);
        List<LogObject> log = new ArrayList<>();
        LogObject.forEach(store, backup, 0, log::add);
        Path object = dir.resolve("backup").resolve(log.get(0).name(backup));
        byte[] intact = Files.readAllBytes(object);
        byte[] damaged = intact.clone();
        damaged[9] ^= 1;
        Files.write(object, damaged);
        restored.backup("verify").fails(1, "is damaged at entry 1");
        restored.backup(restore).fails(1, "is damaged at entry 1");
        assertTrue(
                String.valueOf(assertThrows(IOException.class, restored::start).getMessage())
                        .contains("unfinished restore"));
        Files.write(object, intact);

        for (String files : List.of("ring-0/raft", "ring_1/state")) {
            Path original =
                    Files.createDirectories(restored.dataDir.resolve(files)).resolve("moved-back");
            Files.writeString(original, "the only copy");
            restored.backup(restore).fails(1, "never overwrites");
            restored.backup(restore + " --ring ring@1").fails(1, "never overwrites");
            Files.delete(original);
            Files.delete(restored.dataDir.resolve(files));
        }
    }

    @Test
    void aNodeThatStopsUploadsItsLastEntries(@TempDir Path own) throws IOException {
        try (TestNode stopped = new TestNode(own, "stopped", "backupIntervalMs=600000")) {
            stopped.start();
            Polling.until(
                    "the first snapshots", () -> countWithSnapshot(new FileObjectStore(own.resolve("backup"))) == 2);
            try (Admin ofStopped = stopped.admin()) {
                ofStopped.topics().create("last");
            }
        }
        try (TestNode restored = new TestNode(own, "restored")) {
            restored.backup("restore").ok();
            restored.start();
            restored.awaitRoute("last");
            try (Admin ofRestored = restored.admin()) {
                assertEquals(2, ofRestored.topics().describe("last").settings().size());
            }
        }
    }

    private static int countWithSnapshot(ObjectStore store) {
        try {
            int count = 0;
            for (BackupId backup : BackupId.list(store)) {
                count += SnapshotObject.list(store, backup).isEmpty() ? 0 : 1;
            }
            return count;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
