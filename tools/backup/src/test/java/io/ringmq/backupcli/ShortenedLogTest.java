package io.ringmq.backupcli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.backup.format.BackupId;
import io.ringmq.backup.format.RestorePoints;
import io.ringmq.backup.format.SnapshotObject;
import io.ringmq.backup.format.SnapshotObject.FileObject;
import io.ringmq.backup.store.FileObjectStore;
import io.ringmq.backup.store.StoreUrl;
import io.ringmq.cli.session.Environment;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.Streams;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.raft.Polling;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The tests share the backup of a ring whose log was shortened, and whose topics were then deleted. One topic had an archive. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
@Tag("slow")
class ShortenedLogTest {
    private static final int SENT = 30;

    private Path dir;
    private TestNode node;
    private Instant before;
    private Instant after;
    private int left;

    @BeforeAll
    void shortenAndDelete(@TempDir Path temporary) throws IOException {
        dir = temporary;
        node = node("old");
        node.set("snapshotEveryBytes=1MiB");
        node.start(1);
        var _ = node.awaitPoints("a");
        try (Admin admin = node.admin()) {
            admin.topics().create("plain", TopicOptions.none().withQueues(1));
            admin.topics().create("archived", TopicOptions.none().withQueues(1).withRetention(Duration.ofDays(30)));
            node.send("archived", 3, 100);
            node.send("plain", SENT, 1 << 20);
            before = node.awaitPoints("a");
            admin.settings().change(Map.of("maxLogBytes", "16MiB"));
            admin.topics().create("filler", TopicOptions.none().withQueues(1));
            try (Producer producer = node.producer()) {
                Polling.until("retention", () -> {
                    // Raft releases the log only after a further snapshot.
                    producer.send(Message.of("filler", new byte[8 << 10]));
                    return Objects.equals(
                            0L, admin.topics().describe("archived").size().localBytes());
                });
            }
            admin.settings().reset(List.of("maxLogBytes"));
            after = node.awaitPoints("a");
            left = node.read("plain", "new").size();
            assertTrue(left < SENT);
            admin.topics().delete("plain");
            admin.topics().delete("archived");
        }
        var _ = node.awaitPoints("a");
    }

    private TestNode node(String id) throws IOException {
        TestNode created = new TestNode(dir, id);
        created.setRings("a");
        created.set("segmentBytes=8MiB");
        return created;
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void aNodeGetsTheMessagesOfItsMoment() throws IOException {
        for (Instant at : List.of(before, after)) {
            try (TestNode restored = node("n" + at.toEpochMilli())) {
                restored.backup("restore --at " + at).ok();
                restored.set("backupUrl=none");
                restored.start(1);
                Polling.until("the log is applied", () -> {
                    try (Admin admin = restored.admin()) {
                        return admin.topics().list().toString().contains("plain");
                    }
                });
                restored.send("plain", 1, 1);
                assertEquals(
                        1 + (at.equals(before) ? SENT : left),
                        restored.read("plain", "new").size());
            }
        }
    }

    @Test
    void aDeletedTopicGetsOnlyWhatItHadAtItsDeletion() {
        node.backup("restore --topic plain --as back").ok();
        assertEquals(left, node.read("back", "new").size());
    }

    @Test
    void aLoweredLimitOrAnotherArchiveStopsTheRestore() throws IOException {
        try (TestNode other = node("other")) {
            other.backup("restore --set maxLogBytes=16MiB --at " + before).fails(1, "maxLogBytes is 16 MiB");
            other.set("backupUrl=file:" + Files.createDirectory(dir.resolve("rehearsal")));
            String restore = "restore --from file:backup --at " + after;
            other.backup(restore).fails(1, "left out: ring a: 3 archived messages of topic archived");
            other.backup(restore + " --allow-incomplete").ok();
            other.set("maxLogBytes=16MiB");
            other.start(1);
            other.backup("restore --from file:backup --topic plain --as big --at " + before)
                    .fails(1, "left out: ring a: the oldest copies");
        }
    }

    @Test
    void aSnapshotThatExpiresDuringAVerificationIsNoProblem() throws IOException {
        Path root = dir.resolve("backup");
        OutputStream ignored = OutputStream.nullOutputStream();
        Session session = new Session(new Environment(
                new Streams(InputStream.nullInputStream(), ignored, ignored, Set.of()),
                Map.of(),
                dir,
                Clock.systemUTC()));
        try (BackupStore store = BackupStore.open(
                        new StoreUrl.Directory(root), new FileObjectStore(root), List.of(), false, List.of());
                ArchiveStore archive = ArchiveStore.ofOption(session, null, Optional.empty(), store)) {
            RestorePoints listed = store.backups("a").get(0);
            BackupId id = listed.backup();
            SnapshotObject old = listed.snapshots().complete().get(0);
            List<FileObject> files = new ArrayList<>();
            for (FileObject file : old.files()) {
                FileObject renamed = new FileObject(file.index() + 1, file.sha256());
                if (!files.contains(renamed)) {
                    Files.move(root.resolve(file.name(id)), root.resolve(renamed.name(id)));
                }
                files.add(renamed);
            }
            // The successor has the same state, so the other tests keep their restore points.
            SnapshotObject successor =
                    new SnapshotObject(old.manifest(), old.timeMs() + 1, old.logStartOffset(), old.settings(), files);
            Files.write(root.resolve(successor.name(id)), successor.encode());
            Files.delete(root.resolve(old.name(id)));

            assertEquals(List.of(), new VerifyCommand(session).verify(store, archive, listed));
        }
    }

    @Test
    void anArchiveThatIsGoneIsRebuiltFromTheBackupAfterAnInit() throws IOException {
        try (TestNode restored = node("rebuilt")) {
            restored.set("backupUrl=none");
            restored.set("archiveUrl=file:" + dir.resolve("new-archive"));
            String restore = "restore --from file:backup --at " + after;
            restored.backup(restore).fails(1, "ringmq backup init");
            restored.backup(restore).fails(1, "new-archive of archiveUrl does not exist; mount or create it");
            restored.backup("init").ok();
            restored.backup(restore).fails(0, "will rebuild their packs");

            restored.start(1);
            Polling.until(
                    "the pack",
                    () -> Stream.of(dir.resolve("new-archive/a/archive")
                                    .toFile()
                                    .listFiles())
                            .anyMatch(File::isDirectory));
            assertEquals(3, restored.read("archived", "new").size());
        }
    }

    @Test
    void olderLogReplacesLostPacksOnlyIfTheDiskHasRoom() throws IOException {
        try (TestNode restored = node("full")) {
            restored.set("archiveUrl=file:" + dir.resolve("empty-archive"));
            restored.backup("init").ok();
            restored.makeDiskTooFull();
            restored.backup("restore --allow-incomplete --at " + after)
                    .fails(0, "left out: ring a: 3 archived messages");
        }
    }

    @Test
    void aLostPackOfADeletedTopicFailsTheVerificationAndIsReplacedByTheLog() throws IOException {
        Path pack;
        try (Stream<Path> files = Files.walk(dir.resolve("backup"))) {
            pack = files.filter(file -> file.toString().endsWith(".zst"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
        byte[] intact = Files.readAllBytes(pack);
        node.backup("verify --work-dir " + dir.resolve("absent")).ok();
        try (TestNode restored = node("mended")) {
            Files.write(pack, new byte[intact.length]);
            node.backup("verify").fails(1, pack.getFileName() + " is damaged");
            node.backup("restore --topic archived --as mended").ok();
            assertEquals(3, node.read("mended", "new").size());
            Files.delete(pack);
            node.backup("verify").fails(1, pack.getFileName() + " is missing");
            node.backup("verify --archive none").fails(0, "archive was not checked");
            restored.backup("restore --at " + after).fails(0, "only in its restored log");
        } finally {
            Files.write(pack, intact);
        }
    }
}
