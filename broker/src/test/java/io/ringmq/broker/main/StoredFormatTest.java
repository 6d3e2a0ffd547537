package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.backup.store.FileObjectStore;
import io.ringmq.broker.access.SecuredRing;
import io.ringmq.broker.access.UserTable;
import io.ringmq.broker.archive.ArchiveReader;
import io.ringmq.broker.compaction.RowView;
import io.ringmq.broker.compaction.StoredRow;
import io.ringmq.broker.lite.Cursor;
import io.ringmq.broker.lite.LiteGroup;
import io.ringmq.broker.lite.LiteView;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.pop.GroupQueue;
import io.ringmq.broker.ring.CompactedTopic;
import io.ringmq.broker.ring.RingParts;
import io.ringmq.broker.state.ApplyListener;
import io.ringmq.broker.state.ArchiveState;
import io.ringmq.broker.state.Pack;
import io.ringmq.broker.state.ResultSink;
import io.ringmq.broker.state.RetainedTopic;
import io.ringmq.broker.state.RetentionCommand;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.Topic;
import io.ringmq.raft.snapshot.Manifest;
import io.ringmq.raft.snapshot.SnapshotFiles;
import io.ringmq.raft.storage.OriginFile;
import io.ringmq.raft.storage.RaftMetaFile;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.server.admin.AdminKey;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.CommitLogOptions;
import io.ringmq.store.commitlog.Frame;
import io.ringmq.store.commitlog.FrameType;
import io.ringmq.store.disk.Disk;
import io.ringmq.store.disk.NioDisk;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.state.RocksOptions;
import io.ringmq.store.state.RocksStateStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every release must read the data of all earlier ones. {@code data-0.1.0.zip} is the data directory of one node of a
 * ring of three, stopped gracefully after a snapshot. It has 120 messages, {@code body of kept-0} to {@code body of
 * kept-119}, sent by a stock producer to a topic of four queues and consumed by the group {@code readers}. It is never
 * regenerated; a later release adds its own fixture beside it.
 *
 * <p>Each test inspects the files, and then starts a node on a second copy, which must serve all that they hold.
 */
@Timeout(180)
class StoredFormatTest {
    private static final long SEGMENT_BYTES = 8 << 20;
    private static final UUID NOBODY = new UUID(0, 0);
    private static final int MESSAGES = 120;
    private static final int QUEUES = 4;

    @TempDir
    Path dir;

    @TempDir
    Path nodeDir;

    @Test
    void readsTheDataOfRelease010() throws IOException {
        read("data-0.1.0.zip");
    }

    /**
     * The same data with two users. The admin key and one user's secret, both generated for this fixture, are stored
     * beside it.
     */
    @Test
    void readsTheDataOfFormat2() throws IOException {
        UserTable users = read("data-format-2.zip").users();
        Path user = Files.setPosixFilePermissions(
                dir.resolve("application.yml"), PosixFilePermissions.fromString("rw-------"));
        assertEquals(
                "normal user application [Allow Sub on Group:*, Allow Pub,Sub on Topic:*] ["
                        + Credentials.read(user).secretKey() + "]",
                SecuredRing.describe(users, "application", AdminKey.of(Files.readString(dir.resolve("admin.key")))));
    }

    /** The same data at feature level 2, with a setting that was changed at run time. */
    @Test
    void readsTheDataOfFormat3() throws IOException {
        RingParts state = read("data-format-3.zip");
        assertEquals(2, state.shared().featureLevel());
        assertEquals(Map.of("fileReservedTime", "100"), state.shared().changedSettings());
        assertEquals(2, state.users().count());
    }

    /**
     * The same data at feature level 3 with two tables, from a node that was killed. The log no longer has the first
     * writes to {@code prices}. The state on disk lacks the creation of {@code locks}, a step, an expiry and the
     * removal of a tombstone.
     */
    @Test
    void readsTheDataOfFormat4() throws IOException {
        read("data-format-4.zip", (state, stored) -> {
            assertEquals(3, state.shared().featureLevel());
            assertEquals(5, state.shared().firstInLog("prices", 0));
            assertEquals(List.of("1:apple=2", "4:plum=4"), changes(state, stored, "prices", 0));
            assertEquals(List.of("5:fig=5"), changes(state, stored, "prices", 5));
            assertEquals(List.of("0:lease=anna", "1:lease="), changes(state, stored, "locks", 0));

            RowView rows = state.rows().view();
            StoredRow plum = Objects.requireNonNull(rows.get("prices", "plum"));
            assertEquals(Duration.ofDays(365).toMillis(), plum.expiresMs() - plum.storeTimeMs());
            assertEquals(3, Objects.requireNonNull(rows.stats("prices")).keys());
            assertEquals(1, Objects.requireNonNull(rows.stats("locks")).tombstones());
            assertNull(rows.get("locks", "lease"));
        });
    }

    /**
     * The same data at feature level 4. The table {@code again} was created twice, and two messages wait for it. The
     * group {@code counting} has committed a step and was reset. Then the ring was restored.
     */
    @Test
    void readsTheDataOfFormat5() throws IOException {
        read("data-format-5.zip", (state, stored) -> {
            SharedState shared = state.shared();
            assertEquals(4, shared.featureLevel());
            assertEquals(List.of("1:apple=2", "4:plum=4"), changes(state, stored, "prices", 0));
            assertEquals(List.of("0:before=2", "1:after=5"), changes(state, stored, "again", 0));
            Topic again = Objects.requireNonNull(shared.find("again"));
            long incarnation = shared.history().incarnation();
            assertEquals(2, state.rows().version(again, "before"));
            assertEquals(incarnation + 1, state.rows().version(again, "after"));
            assertEquals(incarnation, shared.progressEpoch("counting", "prices"));
            assertEquals(6, shared.pendingReset("counting", "prices", 0));
            assertTrue(state.waitingRows().bytes().getAsLong() > 0);
        });
    }

    /**
     * The same data with retentions, and with the archive beside it. The first two messages of {@code orders} are only in
     * a pack, and those of {@code clicks} have expired. The state on disk lacks a second pack of {@code orders}, the
     * second expiry, and the life of a topic whose pack was released.
     */
    @Test
    void readsTheDataOfFormat6() throws IOException {
        read("data-format-6.zip", (state, stored) -> {
            SharedState shared = state.shared();
            assertEquals(2, shared.firstInLog("orders", 0));
            assertEquals(
                    List.of("first", "second", "last"),
                    LongStream.range(0, 3)
                            .mapToObj(offset ->
                                    MessageLayout.read(Objects.requireNonNull(stored.inQueue("orders", 0, offset))))
                            .map(message -> StandardCharsets.UTF_8
                                    .decode(message.body())
                                    .toString())
                            .toList());

            ArchiveState archive = shared.archive();
            RetainedTopic orders = Objects.requireNonNull(archive.topic("orders"));
            assertEquals(
                    List.of("clicks", "orders"),
                    archive.topics().stream().map(RetainedTopic::name).toList());
            assertEquals(Duration.ofDays(36_500).toMillis(), orders.retentionMs());
            assertEquals(3, orders.archivedEnd(0));
            assertEquals(2, Objects.requireNonNull(archive.topic("clicks")).start(0));
            assertEquals(
                    List.of(orders.id(), orders.id()),
                    archive.index().packsAfter(null, 10).stream()
                            .map(Pack::topicId)
                            .toList());
            assertEquals(6 * SEGMENT_BYTES, archive.holdOffset());
        });
    }

    /**
     * The same data at feature level 5, with two parents of lite topics that have the same history. The state on disk has that of
     * {@code chats}, and only the log has that of {@code jobs}.
     */
    @Test
    void readsTheDataOfFormat7() throws IOException {
        read("data-format-7.zip", (state, stored) -> {
            assertEquals(5, state.shared().featureLevel());
            LiteView lite = state.lite().view();
            for (String parent : List.of("chats", "jobs")) {
                LiteGroup group = Objects.requireNonNull(lite.group(parent + "-readers"));
                assertEquals(3, group.parent().names());
                assertEquals(2, group.subscriptions());
                assertEquals(2, lite.position(group.parent(), "read", 1));
                Cursor read = Objects.requireNonNull(
                        lite.topic(group.parent(), "read").cursor(group));
                assertEquals(1, read.offset());
                assertEquals(
                        List.of("read"),
                        lite.ready(Objects.requireNonNull(group.subscriberOf("first")), 9, any -> true));
                Cursor suspended = Objects.requireNonNull(
                        lite.topic(group.parent(), "suspended").cursor(group));
                assertEquals(List.of("second"), group.clientIds(suspended));
                GroupQueue queue = new GroupQueue(group.name(), parent, suspended.queueId());
                assertEquals(
                        1,
                        Objects.requireNonNull(state.pops().inFlight(queue, 0)).deliveries());
                assertNull(lite.topic(group.parent(), "unread").cursor(group));
            }
        });
    }

    /**
     * The same data at feature level 6. The group {@code stopped} needs the last six messages of {@code backlog}, which are only in a pack.
     * The topics {@code early} and {@code late} were purged twice, with a dismissal in between, and {@code late} still has a broadcasting reader. The state on
     * disk has the losses of {@code early}, and only the log has those of {@code late}.
     */
    @Test
    void readsTheDataOfFormat8() throws IOException {
        read("data-format-8.zip", (state, stored) -> {
            SharedState shared = state.shared();
            assertEquals(6, shared.featureLevel());
            assertEquals(4, shared.minOffset("backlog", 0));
            List<QueueEntry> backlog = shared.read("backlog", 0, 4, MESSAGES);
            assertEquals(
                    IntStream.range(4, 10).mapToObj(number -> "body " + number).toList(),
                    bodies(state, stored, "backlog", 4));
            long position = backlog.get(0).physicalOffset();
            assertTrue(Objects.requireNonNull(shared.packs().from(position)).from() <= position);
            assertEquals(
                    position,
                    shared.messagesWithKey("backlog", "key-4", 0, Long.MAX_VALUE, Long.MAX_VALUE, 1)
                            .get(0)
                            .physicalOffset());
            assertEquals(
                    backlog.stream().mapToLong(QueueEntry::sizeBytes).sum(),
                    shared.queues().bytesFrom("backlog", 0, 0));
            assertTrue(shared.retention().release().releasedBefore() > position);

            assertEquals(
                    List.of(3L, 3L),
                    Stream.of("early", "late")
                            .map(topic -> shared.minOffset(topic, 0))
                            .toList());
            assertEquals(
                    List.of("stopped early PURGE 2", "stopped late PURGE 2"),
                    shared.retention().losses().list().stream()
                            .map(loss ->
                                    loss.group() + " " + loss.topic() + " " + loss.reason() + " " + loss.messages())
                            .sorted()
                            .toList());
            assertEquals(
                    List.of("late-listeners"),
                    shared.retention().readers().stream()
                            .filter(RetentionCommand.Reader::broadcasts)
                            .map(RetentionCommand.Reader::group)
                            .toList());
        });
    }

    @Test
    void readsThePagesMarksAndParkedMessagesOfFormat8() throws IOException {
        read("data-format-8.zip", (state, stored) -> {
            assertEquals(
                    IntStream.range(0, MESSAGES)
                            .mapToObj(number -> "body " + number)
                            .toList(),
                    bodies(state, stored, "paged", 0));
            assertEquals(List.of("poison"), bodies(state, stored, "%DLQ%parking", 0));
            assertEquals(Set.of("readers"), state.watched().groups());
        });
    }

    private static List<String> bodies(RingParts state, StoredMessages stored, String topic, long fromOffset) {
        return MessageLayout.readAll(stored.read(state.shared().read(topic, 0, fromOffset, MESSAGES))).stream()
                .map(message -> StandardCharsets.UTF_8.decode(message.body()).toString())
                .toList();
    }

    private static List<String> changes(RingParts state, StoredMessages stored, String topic, long fromOffset) {
        return CompactedTopic.changes(
                MessageLayout.readAll(stored.read(state.shared().read(topic, 0, fromOffset, MESSAGES))));
    }

    /** Returns the state, whose store is closed by then. */
    private RingParts read(String fixture) throws IOException {
        return read(fixture, (state, stored) -> {});
    }

    private RingParts read(String fixture, BiConsumer<RingParts, StoredMessages> whileOpen) throws IOException {
        unzip(fixture, dir);
        NodeIdentity claimed = NodeIdentity.claim(dir, new NodeIdentity("RingMQ", "n0", NOBODY));
        assertNotEquals(NOBODY, claimed.directory(), "it has an identity");
        Path ring = dir.resolve("ring-0");
        Disk disk = new NioDisk(ring.resolve("raft"));
        OriginFile origin = OriginFile.open(disk, () -> NOBODY);
        assertNotEquals(NOBODY, origin.directory());
        assertEquals(3, origin.founders().size());
        Manifest snapshot = Objects.requireNonNull(
                SnapshotFiles.open(ring.resolve("snapshots"), "ring-0").newest());
        try (RaftMetaFile meta = RaftMetaFile.open(disk)) {
            assertTrue(meta.term() > 0);
        }
        CommitLogOptions options = CommitLogOptions.defaults().withSegmentBytes(SEGMENT_BYTES);
        try (CommitLog log = CommitLog.open(disk, options, Runnable::run);
                RocksStateStore store =
                        RocksStateStore.open(ring.resolve("state"), new RocksOptions(8 << 20, 8 << 20), log::force)) {
            RingParts state = RingParts.load(store, ApplyListener.NONE);
            assertTrue(snapshot.index() > 0 && snapshot.index() <= log.lastIndex(), snapshot.toString());
            assertEquals(snapshot.point(), log.pointAfter(snapshot.index()));
            applyTheRest(log, state);
            state.shared().setLogStart(log::startOffset);
            assertEquals(claimed.level(), state.shared().featureLevel());
            assertEquals(claimed.level(), snapshot.level());
            assertEquals(
                    QUEUES, Objects.requireNonNull(state.shared().topic("kept")).readQueues());
            assertMessages(log, state);
            if (Files.exists(dir.resolve("archive"))) {
                FileObjectStore archive = new FileObjectStore(dir.resolve("archive"));
                state.shared().queues().setBlockSource(new ArchiveReader(archive, "ring-0", state.shared()));
            }
            StoredMessages stored = new StoredMessages(log, state.shared());
            whileOpen.accept(state, stored);
            try (StoredNode node = new StoredNode(fixture, nodeDir)) {
                node.assertServes(state, stored);
            }
            return state;
        }
    }

    private static void applyTheRest(CommitLog log, RingParts state) {
        for (long index = state.shared().appliedIndex() + 1; index <= log.lastIndex(); index++) {
            Frame frame = Objects.requireNonNull(log.read(index));
            if (frame.type() == FrameType.DATA) {
                state.fold().apply(index, frame.term(), frame.bodyOffset(), frame.body(), ResultSink.NONE);
            }
        }
        state.fold().endOfRun();
    }

    private static void assertMessages(CommitLog log, RingParts state) {
        StoredMessages stored = new StoredMessages(log, state.shared());
        Set<String> expected = new TreeSet<>();
        for (int i = 0; i < MESSAGES; i++) {
            expected.add("body of kept-" + i);
        }
        Set<String> found = new TreeSet<>();
        for (int queue = 0; queue < QUEUES; queue++) {
            List<QueueEntry> entries = new ArrayList<>(state.shared().read("kept", queue, 0, MESSAGES));
            assertEquals(state.shared().maxOffset("kept", queue), entries.size());
            assertEquals(
                    entries.size(), state.shared().committedOffset("readers", "kept", queue), "consumed to the end");
            for (WireMessage message : MessageLayout.readAll(stored.read(entries))) {
                found.add(StandardCharsets.UTF_8
                        .decode(message.body().duplicate())
                        .toString());
            }
        }
        assertEquals(expected, found);
    }

    static void unzip(String resource, Path dir) throws IOException {
        try (InputStream file =
                        Objects.requireNonNull(StoredFormatTest.class.getResourceAsStream("/" + resource), resource);
                ZipInputStream zip = new ZipInputStream(file)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = dir.resolve(entry.getName()).normalize();
                assertTrue(target.startsWith(dir), entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(target);
                } else {
                    Files.createDirectories(Objects.requireNonNull(target.getParent()));
                    Files.copy(zip, target);
                }
            }
        }
    }
}
