package io.ringmq.broker.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.LocalPack;
import io.ringmq.broker.state.LocalPacks;
import io.ringmq.broker.state.SharedState;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.store.BytesRead;
import io.ringmq.store.disk.DiskFile;
import io.ringmq.store.queue.QueueEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that packs are compacted, scrubbed and repaired, and that no segment goes before a snapshot has its pack. */
class LocalPacksTest {
    private final FillingRing site = new FillingRing();

    @AfterEach
    void close() {
        site.close();
    }

    private static void moveBacklog(FillingRing at) {
        at.group("billing").commit("orders", 0, 0);
        at.send("orders", 300);
        at.churn(40);
    }

    private LocalPack pack() {
        return Objects.requireNonNull(site.view().packs().from(0));
    }

    private void flipBit(long position) throws IOException {
        try (DiskFile file = site.state.files().open(pack().name())) {
            ByteBuffer oneByte = ByteBuffer.allocate(1);
            file.read(oneByte, position);
            file.write(
                    new ByteBuffer[] {
                        oneByte.put(0, (byte) (oneByte.get(0) ^ 4)).clear()
                    },
                    position);
        }
    }

    @Test
    void aDamagedOrMissingPackIsAnErrorUntilAnotherReplicaSuppliesItsMessages() throws IOException {
        try (FillingRing other = new FillingRing()) {
            moveBacklog(site);
            moveBacklog(other);
            List<WireMessage> stored = site.pullAll("orders");
            flipBit(100);
            site.ring.pull(TestRing.pullHeader("orders", 0, "*")).response(ResponseCode.SERVICE_NOT_AVAILABLE);
            site.settle();
            assertTrue(String.valueOf(site.retention().problem())
                    .contains("offset 0 in queue 0 of topic orders is damaged"));
            site.connectTo(other);
            site.settle();
            assertEquals(stored, site.pullAll("orders"));
            assertNull(site.retention().problem());

            site.state.files().delete(pack().name());
            site.restart();
            site.ring.pull(TestRing.pullHeader("orders", 0, "*")).response(ResponseCode.SERVICE_NOT_AVAILABLE);
            site.view().packs().suspects().clear();
            site.connectTo(other);
            site.settle();
            assertEquals(stored, site.pullAll("orders"));
            assertEquals(List.of(), site.losses());
        }
    }

    @Test
    void aReaderContinuesInTheBlockInWhichTheLastOneStopped() throws IOException {
        moveBacklog(site);
        List<QueueEntry> entries = site.view().read("orders", 0, 0, 3);
        long[] bytesRead = new long[entries.size()];
        for (int i = 0; i < bytesRead.length; i++) {
            long before = BytesRead.total();
            try (LocalPacks.Reader reader = site.view().packs().reader()) {
                ByteBuffer message =
                        Objects.requireNonNull(reader.message(entries.get(i).physicalOffset()));
                assertEquals(i, MessageLayout.queueOffset(message, 0));
            }
            bytesRead[i] = BytesRead.total() - before;
        }
        assertTrue(bytesRead[0] > 0);
        assertEquals(0, bytesRead[1] + bytesRead[2]);
    }

    @Test
    void theScrubFindsDamageThatNoReaderHasMet() throws IOException {
        try (FillingRing other = new FillingRing()) {
            moveBacklog(site);
            moveBacklog(other);
            site.connectTo(other);
            LocalPack damaged = pack();
            flipBit(damaged.sizeBytes() - 100);
            site.timer.advance(PackScrub.FIRST_DELAY_MS);
            assertTrue(pack().generation() > damaged.generation());
            assertEquals(300, site.pullAll("orders").size());
        }
    }

    @Test
    void aPackThatACopyOrABackupHasFoundDamagedIsWrittenAgain() throws IOException {
        try (FillingRing other = new FillingRing()) {
            moveBacklog(site);
            moveBacklog(other);
            site.connectTo(other);
            LocalPack damaged = pack();
            flipBit(100);
            site.damagedPacks.add(damaged.name());
            site.settle();

            assertTrue(pack().generation() > damaged.generation());
            assertEquals(300, site.pullAll("orders").size());
        }
    }

    @Test
    void aFirstPackCountsEvenIfTheStateWasLastFlushedBeforeIt() throws IOException {
        site.group("billing").commit("orders", 0, 0);
        site.send("orders", 300);
        site.churn(2);
        site.state.flush();
        OfflinePacks.write(site.view(), site.log(), 0, FillingRing.MIB);

        assertEquals(0, SharedState.load(site.state.crash()).packs().firstPosition(FillingRing.MIB));
    }

    @Test
    void aPackKeepsTheMessagesThatTheStateHasYetToApplyAgainAfterACrash() {
        site.takesSnapshots = false;
        site.group("billing").commit("orders", 0, 0);
        site.send("orders", 100);
        site.state.flush();
        site.send("orders", 200);
        site.churn(31);
        assertTrue(site.view().packs().sizeBytes() > 0);

        site.takesSnapshots = true;
        site.crash();
        site.churn(10);

        assertTrue(site.log().startOffset() > 0);
        assertEquals(300, site.pullAll("orders").size());
    }

    @Test
    void noDamagedByteGivesAWrongMessage() throws IOException {
        site.group("billing").commit("orders", 0, 0);
        site.group("billing").send("orders", 0, "a", "b", "c");
        site.churn(40);
        List<WireMessage> stored = site.pullAll("orders");
        for (long position = 0; position < pack().sizeBytes(); position++) {
            flipBit(position);
            Command response =
                    site.ring.pull(TestRing.pullHeader("orders", 0, "*")).response();
            assertTrue(
                    response.code() == ResponseCode.SERVICE_NOT_AVAILABLE || stored.equals(TestRing.messages(response)),
                    "at " + position);
            flipBit(position);
        }
    }

    @Test
    void aDamagedMessageThatIsGivenUpEndsTheProblem() throws IOException {
        moveBacklog(site);
        flipBit(100);
        site.timer.advance(PackScrub.FIRST_DELAY_MS);
        assertNotNull(site.retention().problem());
        site.group("billing").commit("orders", 0, 100);
        site.settle();
        assertNull(site.retention().problem());
        assertEquals(200, site.pullAll("orders").size());
    }

    @Test
    void aPackIsRewrittenWhenHalfOfItIsDead() {
        moveBacklog(site);
        long sizeBytes = pack().sizeBytes();
        site.group("billing").commit("orders", 0, 100);
        site.settle();
        assertEquals(sizeBytes, pack().sizeBytes());
        site.group("billing").commit("orders", 0, 200);
        site.settle();
        assertTrue(pack().sizeBytes() < sizeBytes / 2);
        assertEquals(100, site.pullAll("orders").size());
    }

    @Test
    void noSegmentIsDeletedBeforeASnapshotHasItsPack() {
        site.churn(2);
        var _ = site.ring.group().snapshots().take();
        site.log().truncatePrefix(site.log().lastIndex());
        site.takesSnapshots = false;
        site.set("maxLogBytes=16MiB");
        site.churn(20);
        assertEquals(0, site.log().startOffset());
        site.takesSnapshots = true;
        site.settle();
        assertTrue(site.log().endOffset() - site.log().startOffset() <= 16 * FillingRing.MIB);
    }

    @Test
    void messagesThatWereDiscardedForACopyCountAsDamagedAndNotAsDeleted() throws IOException {
        moveBacklog(site);
        site.view().packs().discard(site.log().startOffset());
        site.restart();
        assertEquals(List.of(), site.state.files().list());
        assertEquals(0, site.view().minOffset("orders", 0));
        site.ring.pull(TestRing.pullHeader("orders", 0, "*")).response(ResponseCode.SERVICE_NOT_AVAILABLE);
    }
}
