package io.ringmq.backupcli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.backup.format.BackupId;
import io.ringmq.backup.format.LogObject;
import io.ringmq.backup.format.RestorePoints;
import io.ringmq.backup.format.SnapshotObject;
import io.ringmq.backup.store.FileObjectStore;
import io.ringmq.backup.store.ObjectStore;
import io.ringmq.broker.state.LocalPack;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.GroupOptions;
import io.ringmq.client.admin.ResetTarget;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.raft.Polling;
import io.ringmq.raft.snapshot.Manifest;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.server.inspect.LiteQueries;
import io.ringmq.server.inspect.RecordJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores of a ring whose stopped group has its backlog in local packs. Each message's body begins with its number. */
@Timeout(300)
@Tag("slow")
class MovedBacklogTest {
    private static final int SEGMENT_BYTES = 8 << 20;
    private static final int MESSAGES_OF_A_SEGMENT = 10;

    @TempDir
    private Path dir;

    private TestNode node;
    private final Random random = new Random(1);
    private final List<Long> positions = new ArrayList<>();
    private int sent;

    @BeforeEach
    void start() throws IOException {
        node = node("old");
        node.start(1);
        var _ = node.awaitPoints("a");
        try (Admin admin = node.admin()) {
            for (String topic : List.of("orders", "refunds", "clicks")) {
                admin.topics().create(topic, TopicOptions.none().withQueues(1));
            }
            admin.groups().create("billing");
            List.of("orders", "refunds")
                    .forEach(topic -> admin.groups().reset("billing", topic, ResetTarget.earliest()));
        }
        node.send("refunds", 2, 100);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private TestNode node(String id) throws IOException {
        TestNode created = new TestNode(dir, id);
        created.setRings("a");
        created.set("segmentBytes=8MiB");
        created.set("maxLogBytes=16MiB");
        created.set("snapshotEveryBytes=1MiB");
        return created;
    }

    /** Writes segments, each with a part of the backlog. */
    private void write(int segments) {
        try (Producer producer = node.producer()) {
            for (int segment = 0; segment < segments; segment++) {
                for (int i = 0; i < MESSAGES_OF_A_SEGMENT; i++) {
                    byte[] body = new byte[64 << 10];
                    random.nextBytes(body);
                    ByteBuffer.wrap(body).putInt(sent);
                    positions.add(MessageIds.decode(
                                    producer.send(Message.of("orders", body).withKeys("k" + sent++))
                                            .offsetMessageId())
                            .physicalOffset());
                    producer.send(Message.of("clicks", new byte[740 << 10]));
                }
                Polling.until("a short log", () -> segments(node).size() <= 4);
            }
        }
    }

    private static List<String> segments(TestNode of) {
        return names(of.dataDir.resolve("a/raft/commitlog"));
    }

    private static List<String> names(Path directory) {
        return Stream.of(Objects.requireNonNull(directory.toFile().list()))
                .sorted()
                .toList();
    }

    private static List<Integer> numbers(TestNode of, String topic) {
        return of.read(topic, "billing").stream()
                .map(message -> message.body().getInt())
                .toList();
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    private RestorePoints points() throws IOException {
        try (ObjectStore store = new FileObjectStore(dir.resolve("backup"))) {
            return RestorePoints.read(store, BackupId.list(store, "a").get(0));
        }
    }

    private Path object(String name) {
        return dir.resolve("backup").resolve(name);
    }

    /** Restarts the node, which replaces the snapshots in the backup with its newest. */
    private SnapshotObject replaceSnapshots() throws IOException {
        node.close();
        RestorePoints before = points();
        for (SnapshotObject snapshot : before.snapshots().complete()) {
            Files.delete(object(snapshot.name(before.backup())));
        }
        node.start(1);
        var _ = node.awaitPoints("a");
        return Objects.requireNonNull(points().snapshots().newest());
    }

    private static LocalPack secondPack(SnapshotObject snapshot) {
        return PackGap.packs(snapshot.manifest().files().stream()).get(1);
    }

    private Path object(SnapshotObject snapshot, LocalPack pack) throws IOException {
        int file = snapshot.manifest().files().stream()
                .map(Manifest.StateFile::name)
                .toList()
                .indexOf(pack.name());
        return object(snapshot.files().get(file).name(points().backup()));
    }

    /** Returns the number of the first message at or after a position. */
    private int numberAt(long position) {
        return (int) positions.stream().filter(each -> each < position).count();
    }

    private String describe(LocalPack pack) {
        return "of topic orders (queue 0, offsets " + numberAt(pack.from()) + " to " + (numberAt(pack.to()) - 1) + ")";
    }

    private void deleteLogUpTo(long offset) throws IOException {
        RestorePoints points = points();
        for (LogObject object : points.log()) {
            if (object.end().endOffset() <= offset) {
                Files.delete(object(object.name(points.backup())));
            }
        }
    }

    private static void start(TestNode restored) throws IOException {
        restored.set("backupUrl=none");
        restored.start(1);
        // The leader has applied its log once it stores a message.
        restored.send("clicks", 1, 1);
    }

    @Test
    void whatWasMovedAfterTheSnapshotIsRestoredInTheRoomThatItHad() throws IOException {
        write(6);
        Instant middle = node.awaitPoints("a");
        write(6);
        Instant end = node.awaitPoints("a");
        try (Admin admin = node.admin()) {
            admin.topics().delete("orders");
        }
        var _ = node.awaitPoints("a");
        node.backup("verify").ok();
        for (Instant at : List.of(middle, end)) {
            int count = at.equals(end) ? sent : sent / 2;
            try (TestNode restored = node("n" + count)) {
                restored.backup("restore --at " + at).ok();
                assertTrue(
                        segments(restored).size() <= 5, () -> segments(restored).toString());
                start(restored);
                assertEquals(range(0, count), numbers(restored, "orders"));
                try (Admin admin = restored.admin()) {
                    assertEquals(1, admin.messages().byKey("orders", "k3").size());
                }
            }
        }
        node.backup("restore --topic orders --as back").ok();
        assertEquals(range(0, sent), numbers(node, "back"));
    }

    @Test
    void aPurgeIsUndoneByAnEarlierPointAndHoldsAtALaterOne() throws IOException {
        write(5);
        int purged = sent;
        Instant before = node.awaitPoints("a");
        try (Admin admin = node.admin()) {
            var _ = admin.topics().purge("orders");
            write(5);
            Instant after = node.awaitPoints("a");
            var _ = admin.topics().purge("orders");
            admin.topics().delete("orders");
            var _ = node.awaitPoints("a");

            node.backup("restore --topic orders --as early --at " + before).ok();
            assertEquals(range(0, purged), numbers(node, "early"));
            node.backup("restore --topic orders --as late --at " + after).ok();
            assertEquals(range(purged, sent), numbers(node, "late"));
            node.backup("restore --topic orders --as empty").fails(1, "before an earlier deletion or purge");
        }
    }

    @Test
    void aPointAfterAGapHasTheBacklogFromWithinIt() throws IOException {
        write(1);
        node.close();
        node.set("backupWhenDiskFull=gap");
        node.makeDiskTooFull();
        node.start(1);
        Path away = Files.move(dir.resolve("backup"), dir.resolve("away"));
        write(8);
        Instant within = Clock.systemUTC().instant();
        write(4);
        Files.move(away, dir.resolve("backup"));
        var _ = node.awaitPoints("a");

        assertTrue(points().holes().get(0).recorded());
        try (TestNode restored = node("new")) {
            restored.backup("restore --at " + within).fails(1, "which retention deleted before their upload");
            restored.backup("restore").ok();
            start(restored);
            assertEquals(range(0, sent), numbers(restored, "orders"));
        }
    }

    @Test
    void aParentIsRestoredWithTheMessagesThatItKeepsBeforeItsStart() throws IOException {
        try (Admin admin = node.admin();
                Producer producer = node.producer()) {
            admin.topics().createLite("chat", TopicOptions.none());
            admin.groups().create("agents", GroupOptions.none().withLiteParent("chat"));
            for (int i = 0; i < 50; i++) {
                if (i % 5 == 0) {
                    producer.send(Message.of(
                                    "chat", ByteBuffer.allocate(4).putInt(sent).array())
                            .withKeys("k" + sent++)
                            .withLiteTopic("left"));
                    moveAgents("left", 0);
                }
                producer.send(Message.of(
                                "chat",
                                ByteBuffer.allocate(740 << 10).putInt(-1).array())
                        .withLiteTopic("busy"));
                moveAgents("busy", Long.MAX_VALUE);
            }
            Polling.until(
                    "the start has passed the lite topic",
                    () -> admin.topics().describe("chat").queues().get(0).firstOffset() > 0);
        }
        Instant at = node.awaitPoints("a");
        node.backup("verify").ok();
        try (TestNode restored = node("new")) {
            restored.backup("restore").ok();
            start(restored);
            try (Admin admin = restored.admin()) {
                assertEquals(1, admin.messages().byKey("chat", "k0").size());
            }
        }
        try (Admin admin = node.admin()) {
            // No group reads the copy, so the limit would delete its front.
            admin.settings().change(Map.of("maxLogBytes", "unlimited"));
        }
        node.backup("restore --topic chat --as back --at " + at).ok();
        assertEquals(
                range(0, sent),
                numbers(node, "back").stream().filter(number -> number >= 0).toList());
    }

    private void moveAgents(String liteTopic, long offset) throws IOException {
        node.call(RecordJson.request(
                RequestCode.RESET_LITE_TOPIC, new LiteQueries.Reset("agents", "chat", liteTopic, offset)));
    }

    @Test
    void aLostPackIsWrittenAgainFromTheLogOrElseNamedAndCostsNoOther() throws IOException {
        write(12);
        SnapshotObject snapshot = replaceSnapshots();
        Instant at = node.awaitPoints("a");
        node.close();
        LocalPack pack = secondPack(snapshot);
        Path second = object(snapshot, pack);
        Files.write(second, new byte[(int) Files.size(second)]);
        node.backup("verify").fails(1, second.getFileName() + " is damaged");
        try (TestNode restored = node("mended")) {
            restored.backup("restore").ok();
            start(restored);
            assertEquals(range(0, sent), numbers(restored, "orders"));
        }

        deleteLogUpTo(snapshot.logStartOffset());
        Files.delete(second);
        node.backup("status").fails(1, second.getFileName() + " is missing");
        try (TestNode restored = node("lacking")) {
            String loss = describe(pack) + ", whose packs are lost or damaged";
            restored.backup("restore").fails(1, loss);
            restored.backup("restore --allow-incomplete").fails(0, loss);
            start(restored);
            assertEquals(2, restored.read("refunds", "billing").size());
            String copy = "restore --from file:backup --topic orders --as back --at " + at;
            restored.backup(copy).fails(1, loss);
            restored.backup(copy + " --allow-incomplete").ok();
            assertEquals(
                    Stream.concat(range(0, numberAt(pack.from())).stream(), range(numberAt(pack.to()), sent).stream())
                            .toList(),
                    numbers(restored, "back"));
        }

        node.start(1);
        Polling.until("the pack is uploaded again", () -> node.backup("verify").exitCode() == 0);
    }

    @Test
    void aPackThatTheLeaderLackedIsNamedOrTakenFromAnOlderSnapshot() throws IOException {
        write(12);
        SnapshotObject older = replaceSnapshots();
        node.close();
        LocalPack pack = secondPack(older);
        Files.delete(node.dataDir.resolve("a/state").resolve(pack.name()));
        node.start(1);
        write(3);
        var _ = replaceSnapshots();
        node.close();
        deleteLogUpTo(older.logStartOffset());
        node.backup("verify").fails(1, describe(pack));
        try (TestNode restored = node("new")) {
            restored.backup("restore").fails(1, describe(pack));
            Files.write(object(older.name(points().backup())), older.encode());
            restored.backup("restore").ok();
            start(restored);
            assertEquals(range(0, sent), numbers(restored, "orders"));
        }
    }

    @Test
    void droppedLogCostsOnlyTheQueuesThatHadMessagesInIt() throws IOException {
        write(5);
        for (int i = 0; i < 3; i++) {
            write(1);
            var _ = node.awaitPoints("a");
        }
        SnapshotObject snapshot = replaceSnapshots();
        node.close();
        LogObject lost = points().log().stream()
                .filter(object -> object.lastIndex() <= snapshot.index()
                        && object.end().endOffset() > snapshot.logStartOffset() + SEGMENT_BYTES / 2)
                .filter(object -> !object.isEmpty())
                .reduce((earlier, later) -> later)
                .orElseThrow();
        Files.delete(object(lost.name(points().backup())));
        try (TestNode restored = node("new")) {
            restored.backup("restore").fails(1, "--drop-log-up-to");
            restored.backup("restore --ring a --drop-log-up-to " + lost.lastIndex())
                    .fails(0, "of topic orders");
            start(restored);
            assertEquals(2, restored.read("refunds", "billing").size());
            List<Integer> left = numbers(restored, "orders");
            assertFalse(left.contains(0));
            assertEquals(range(sent - left.size(), sent), left);
        }
    }
}
