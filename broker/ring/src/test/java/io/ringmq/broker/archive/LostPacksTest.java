package io.ringmq.broker.archive;

import static io.ringmq.broker.archive.ArchivingRing.DAY_MS;
import static io.ringmq.broker.archive.ArchivingRing.range;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.luben.zstd.ZstdInputStream;
import io.ringmq.backup.marker.Markers;
import io.ringmq.backup.marker.StoreRole;
import io.ringmq.backup.store.Content;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.raft.SoloRaftGroup;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Topic t has one pack with several blocks, whose messages are still in the first segment of the log. */
class LostPacksTest {
    private final ArchivingRing node = new ArchivingRing();
    private String pack = "";

    @BeforeEach
    void archive() {
        node.put("t", "+ringmq.retention=30d");
        node.send("t", 1, 5);
        node.send("t", 0, 5);
        node.pass(DAY_MS);
        node.send("t", 0, 5);
        node.pass(1_800_000);
        node.send("t", 0, 5);
        node.endSegment();
        pack = node.packs().get(0);
        assertFalse(holdsFirstSegment());
    }

    @AfterEach
    void close() {
        node.close();
    }

    private boolean holdsFirstSegment() {
        return node.ring.ring().uploadHold().fromOffset() < TestRing.SEGMENT_BYTES;
    }

    private byte[] stored() throws IOException {
        return node.objects.get(pack, 0, Integer.MAX_VALUE);
    }

    @Test
    void aLostOrShortenedPackIsRebuiltByteForByte() throws IOException {
        byte[] original = stored();
        node.objects.delete(pack);
        node.pass(0);
        assertArrayEquals(original, stored());

        node.objects.put(pack, Content.of(new byte[1]));
        node.pass(0);
        assertArrayEquals(original, stored());
        assertFalse(node.ring.ring().archive().fails());
    }

    @Test
    void aReplicaThatIsCutOffDoesNotRebuildAPackThatTheOthersMayHaveDeleted() throws IOException {
        ((SoloRaftGroup) node.ring.group()).depose();
        node.objects.delete(pack);
        node.pass(0);

        assertEquals(List.of(), node.packs());
        assertTrue(holdsFirstSegment());
    }

    @Test
    void aPackIsRebuiltAfterBlocksAndAPartOfOneHaveExpired() throws IOException {
        node.pass(30 * DAY_MS - 900_000);
        assertEquals(10, node.ring.view().minOffset("t", 0));
        node.objects.delete(pack);
        node.pass(0);
        node.archiveAndDelete();

        assertEquals(15, node.ring.view().firstInLog("t", 0));
        assertEquals(range(10, 15), node.pullAll("t", 10, "*"));
        try (InputStream messages = new ZstdInputStream(new ByteArrayInputStream(stored()))) {
            assertTrue(messages.readAllBytes().length > 10_000);
        }
    }

    @Test
    void aPackThatCannotBeRebuiltHoldsTheLogUntilItIsSkipped() throws IOException {
        node.flipBitInLog("t", 7);
        node.objects.delete(pack);
        node.pass(0);
        assertTrue(holdsFirstSegment());

        node.put("t", ArchivingRing.remedy(node.status().damage().get(0)));
        node.pass(0);
        assertFalse(holdsFirstSegment());
    }

    @Test
    void aFollowerKeepsItsLogUntilItsOwnStoreHasThePack() throws IOException {
        byte[] original = stored();
        node.objects.delete(pack);
        node.restart(true);
        node.ring.stepDown();
        assertTrue(holdsFirstSegment());
        node.pass(0);
        assertTrue(holdsFirstSegment());
        assertTrue(String.valueOf(node.status().problem()).contains("lacks " + pack));

        node.objects.put(pack, Content.of(original));
        node.pass(0);
        assertFalse(holdsFirstSegment());
        assertNull(node.status().problem());
    }

    @Test
    void readingAheadDoesNotReportAPackThatIsAboutToBeRebuilt() throws IOException {
        node.archiveAndDelete();
        node.send("t", 0, 1);
        node.endSegment();
        node.objects.delete(node.packs().get(1));

        assertEquals(range(0, 16), node.pullAll("t", 0, "*"));
        assertEquals(List.of(), node.status().damage());
    }

    @Test
    void aNodeWithoutAStoreKeepsTheLogOfThePacks() {
        node.restart(false);
        node.pass(0);
        assertTrue(holdsFirstSegment());
    }

    @Test
    void anEmptiedStoreIsFilledAgainOnlyAfterAnInit() throws IOException {
        for (String name : node.objects.names("")) {
            node.objects.delete(name);
        }
        node.send("t", 0, 1);
        node.archiveAndDelete();
        node.pass(DAY_MS);
        assertTrue(holdsFirstSegment());
        assertEquals(List.of(), node.objects.names(""));
        assertEquals(List.of(), node.status().damage());
        assertTrue(String.valueOf(node.status().problem()).contains("ringmq backup init"));

        new Markers(node.objects, StoreRole.ARCHIVE, "ring-0").init();
        node.pass(0);
        node.archiveAndDelete();
        assertEquals(16, node.ring.view().firstInLog("t", 0));
        assertEquals(range(0, 16), node.pullAll("t", 0, "*"));
        assertFalse(node.ring.ring().archive().fails());
    }
}
