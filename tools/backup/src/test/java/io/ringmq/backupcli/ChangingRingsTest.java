package io.ringmq.backupcli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.backup.format.BackupId;
import io.ringmq.backup.store.FileObjectStore;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.ResetTarget;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.raft.snapshot.FileTree;
import io.ringmq.remoting.cluster.RingStage;
import io.ringmq.remoting.cluster.Roster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests share the backup of a cluster that began with ring a, added ring b, and then retired and dropped ring a. */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
@Tag("slow")
class ChangingRingsTest {
    private Path original;
    private Path dir;
    private TestNode node;
    private Instant onlyA;
    private Instant both;

    @BeforeAll
    void addAndRetire(@TempDir Path temporary) throws IOException {
        original = temporary.resolve("backup");
        try (TestNode old = new TestNode(temporary, "old")) {
            old.setRings("a");
            old.start(1);
            onlyA = old.awaitPoints("a");
            old.close();
            old.setRings("a", "b");
            old.start(2);
            try (Admin all = old.admin();
                    Admin a = old.admin("a");
                    Admin b = old.admin("b")) {
                all.topics().create("orders", TopicOptions.none().withQueues(1));
                old.awaitRoute("orders");
                old.send("orders", 10, 1);
                all.groups().create("billing");
                a.groups().reset("billing", "orders", ResetTarget.offset("a", 0, 2));
                both = old.awaitPoints("a", "b");
                a.topics().delete("orders");
                a.settings().change(Map.of(RingStage.KEY, "closed"));
                b.settings().change(Map.of(Roster.KEY, Roster.EMPTY.without("a").toString()));
                a.settings().change(Map.of(RingStage.KEY, "retired"));
            }
            old.close();
            old.setRings("b");
            old.start(1);
            var _ = old.awaitPoints("b");
            try (Admin b = old.admin()) {
                b.topics().delete("orders");
            }
        }
    }

    @BeforeEach
    void copyTheBackup(@TempDir Path temporary) throws IOException {
        dir = temporary;
        try (Stream<Path> files = Files.walk(original)) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        dir.resolve("backup").resolve(original.relativize(file)),
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        node = new TestNode(dir, "new");
        node.setRings("b");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRetiredRingIsNeededOnlyForEarlierTimes(boolean hasHistory) throws IOException {
        for (BackupId id : hasHistory ? List.<BackupId>of() : BackupId.list(new FileObjectStore(original))) {
            FileTree.delete(dir.resolve("backup").resolve(id.historyDirectory()));
        }
        node.backup("restore --at " + both).fails(1, "left out: ring a: all its topics");
        node.backup("restore --dry-run --allow-incomplete --at " + both).ok();
        assertFalse(Files.exists(node.dataDir));
        node.backup("restore --dry-run").ok();
        node.backup("status --ring a --max-age 1ms").ok();
        node.backup("status --ring b --max-age 1ms").fails(1, "old");
        assertTrue(node.backup("verify").ok().contains("\na "));
        assertTrue(node.backup("list").ok().contains("\na "));
        assertFalse(node.backup("list --ring b").ok().contains("\na "));
    }

    @Test
    void aTopicComesFromTheRingsOfItsMoment() throws IOException {
        node.set("backupUrl=none");
        node.start(1);
        node.backup("restore --from file:backup --topic orders --as deleted").ok();
        assertEquals(5, node.read("deleted", "new").size());

        node.backup("restore --from file:backup --topic orders --as earlier --at " + both)
                .ok();
        assertEquals(10, node.read("earlier", "new").size());
        assertEquals(8, node.read("earlier", "billing").size());
    }

    @Test
    void aRingThatWasAddedLaterStartsEmptyAndIsBackedUp() throws IOException {
        node.setRings("a", "b");
        node.backup("restore --at " + onlyA).fails(0, "ring b is not restored, because it was added later");
        node.start(2);
        var _ = node.awaitPoints("a", "b");
        node.backup("restore --dry-run").ok();
    }

    @Test
    void aRingThatARestoreLeftBehindIsNotMissedLater() throws IOException {
        node.setRings("a");
        node.backup("restore --at " + onlyA).ok();
        node.start(1);
        var _ = node.awaitPoints("a");
        node.backup("restore --dry-run").ok();
        node.backup("status --ring b --max-age 1ms").ok();
    }

    @Test
    void theStatusCoversTheRingsOfOtherNodes() throws IOException {
        node.setRings("a");
        node.backup("status --max-age 1ms").fails(1, "the last restore point of ring b");
    }

    @Test
    void aRingWhoseDirectoryIsMissingIsNamed() throws IOException {
        FileTree.delete(dir.resolve("backup/a"));
        node.backup("restore --at " + both).fails(1, "left out: ring a");
        node.backup("verify").fails(1, "no backup of ring a");
        node.backup("restore --dry-run").ok();
    }

    @Test
    void aTimeLongAfterTheEndOfABackupIsNotRestoredUnasked() {
        node.backup("restore --at 1m", Duration.ofHours(1)).fails(1, "its backup ends at that point");
    }

    @Test
    void aTimeShortlyAfterTheEndOfABackupIsRestoredWithANote() {
        Instant at = Instant.ofEpochMilli(node.lastPointMs("b") + 500);
        node.backup("restore --dry-run --at " + at, Duration.ofHours(1))
                .fails(0, "before " + at + "; any later writes are not restored");
        assertFalse(node.backup("restore --dry-run").err().contains("later writes"));
    }

    @Test
    void aMistypedUrlIsExplainedInASentence() {
        assertTrue(node.backup("list --set backupUrl=fiel:/a").err().contains("backupUrl must be s3://"));
        node.backup("list --from fiel:/a").fails(2, "--from must be s3://");
    }

    @Test
    void aDiskThatWouldBeTooFullStopsTheRestore() throws IOException {
        node.makeDiskTooFull();
        node.backup("restore").fails(1, "the disk has no room");
    }
}
