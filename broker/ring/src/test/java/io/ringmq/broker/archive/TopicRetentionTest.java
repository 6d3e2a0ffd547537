package io.ringmq.broker.archive;

import static io.ringmq.broker.archive.ArchivingRing.DAY_MS;
import static io.ringmq.broker.archive.ArchivingRing.assertRefused;
import static io.ringmq.broker.archive.ArchivingRing.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.backup.store.Content;
import io.ringmq.backup.store.MemoryObjectStore.Call;
import io.ringmq.broker.budget.DiskUsage;
import io.ringmq.broker.offset.GroupClient;
import io.ringmq.broker.offset.InitialOffsets;
import io.ringmq.broker.retention.BackupHold;
import io.ringmq.broker.retention.RetentionFeature;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.Records;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageResponseHeader;
import io.ringmq.remoting.header.QueryHeaders.ViewMessageHeader;
import io.ringmq.remoting.header.TopicHeaders.DeleteTopicHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.admin.ReplicaStatusBody;
import io.ringmq.store.queue.Boundary;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicRetentionTest {
    private final ArchivingRing node = new ArchivingRing();

    @AfterEach
    void close() {
        node.close();
    }

    private long minOffset(String topic) {
        return node.ring.view().minOffset(topic, 0);
    }

    @Test
    void aShortRetentionHidesMessagesFromEveryReaderOnTimeAndUploadsNothing() {
        node.put("t", "+ringmq.retention=1m");
        node.ring.send("t", "old", "KEYS\1k\2").response(ResponseCode.SUCCESS);
        long position = node.ring.view().read("t", 0, 0, 1).get(0).physicalOffset();
        node.timer.advance(30_000);
        node.send("t", 0, 1);
        node.endSegment();
        node.timer.advance(24_000);
        assertEquals(0, minOffset("t"));

        node.timer.advance(2_100);
        assertEquals(
                1,
                PullMessageResponseHeader.parse(node.pull("t", 0).response(ResponseCode.PULL_OFFSET_MOVED))
                        .nextBeginOffset());
        assertEquals(
                1,
                new GroupClient(node.ring, "g")
                        .receive("t", false)
                        .get(0)
                        .handle()
                        .offset());
        assertEquals(1, node.ring.view().offsetByTimestamp("t", 0, 0, Boundary.LOWER));
        node.ring
                .handle(RequestCode.VIEW_MESSAGE_BY_ID, new ViewMessageHeader("t", position))
                .response(ResponseCode.SYSTEM_ERROR);
        assertEquals(List.of(), node.packs());
        assertEquals(BackupHold.NONE, node.ring.ring().uploadHold());
    }

    @Test
    void aShortenedRetentionHidesAtOnceAndALongerOneBringsNothingBack() {
        node.ring.createTopic("t", 2);
        node.send("t", 0, 3);
        node.timer.advance(120_000);
        node.send("t", 0, 1);
        node.put("t", "+ringmq.retention=1m");
        node.timer.advance(10);
        assertEquals(3, minOffset("t"));
        node.put("t", "-ringmq.retention");
        node.pass(DAY_MS);
        node.restart(true);
        assertEquals(3, minOffset("t"));
    }

    @Test
    void aWallClockThatIsAheadForHoursExpiresNothing() {
        node.put("t", "+ringmq.retention=30d");
        node.send("t", 0, 3);
        node.archiveAndDelete();
        node.ring.setForwardMs = 365 * DAY_MS;
        node.pass(0);
        node.send("t", 0, 1);
        node.pass(DAY_MS / 2);
        node.ring.setForwardMs = 0;
        node.send("t", 0, 1);
        node.archiveAndDelete();
        assertEquals(range(0, 5), node.pullAll("t", 0, "*"));
        node.pass(32 * DAY_MS);
        assertEquals(5, minOffset("t"), "a message from the future expires with the next one");
    }

    @Test
    void aMessageFromThePastAtTheStartOfTheLogDoesNotExpireTheArchive() {
        node.put("t", "+ringmq.retention=30d");
        node.send("t", 0, 3);
        node.archiveAndDelete();
        node.pass(20 * DAY_MS);
        node.send("t", 0, 3);
        node.archiveAndDelete();
        node.ring.setForwardMs = -365 * DAY_MS;
        node.send("t", 0, 1);
        node.ring.setForwardMs = 0;
        node.send("t", 0, 1);
        node.pass(11 * DAY_MS);
        assertEquals(3, minOffset("t"));
    }

    @Test
    void aResetOfTheRingsRetentionHoldsTheLogAtOnce() {
        setFileReservedTime("720");
        node.put("t", "+ringmq.retention=30d");
        node.send("t", 0, 1);
        node.endSegment();
        assertEquals(BackupHold.NONE, node.ring.ring().uploadHold());
        setFileReservedTime("");
        assertEquals(0, node.ring.ring().uploadHold().fromOffset());
    }

    private void setFileReservedTime(String hours) {
        node.ring
                .handle(Command.request(RequestCode.UPDATE_BROKER_CONFIG, Map.of())
                        .withBody(("fileReservedTime=" + hours).getBytes(StandardCharsets.UTF_8)))
                .response(ResponseCode.SUCCESS);
    }

    @Test
    void theLogIsHeldUntilItIsArchived() {
        node.ring.createTopic("t", 2);
        node.send("t", 0, 5);
        node.endSegment();
        node.failStore();
        node.put("t", "+ringmq.retention=30d");
        assertEquals(0, node.ring.ring().uploadHold().fromOffset());
        node.archiveAndDelete();
        assertEquals(0, node.ring.group().log().startOffset());
        assertEquals(
                new ReplicaStatusBody.ArchiveView(
                        0, 2 * TestRing.SEGMENT_BYTES, "connection refused", List.of(), null, null, false),
                node.status());

        node.mendStore();
        node.archiveAndDelete();
        assertEquals(5, node.ring.view().firstInLog("t", 0));
        assertEquals(range(0, 5), node.pullAll("t", 0, "*"));
        assertNull(node.status().problem());
    }

    @Test
    void aDiskThatIsFullOfUnarchivedLogIsNotBlamedOnABacklog() {
        node.failStore();
        node.put("t", "+ringmq.retention=30d");
        node.send("t", 0, 100);
        new GroupClient(node.ring, "billing").commit("t", 0, 0);
        node.endSegment();
        node.endSegment();
        RetentionFeature retention = node.ring.ring().retention();
        node.ring.disk = () -> new DiskUsage(retention.storedBytes(), 1_000);
        node.timer.advance(60_000);

        assertEquals("the disks of ring ring-0 are full; " + BackupHold.REMEDY, retention.refusal("t"));
    }

    @Test
    void aShorterRetentionOfTheRingMovesATopicIntoTheArchive() {
        node.put("t", "+ringmq.retention=1d");
        node.send("t", 0, 5);
        node.endSegment();
        assertEquals(List.of(), node.packs());
        setFileReservedTime("6");
        assertEquals(0, node.ring.ring().uploadHold().fromOffset());
        node.archiveAndDelete();
        assertEquals(range(0, 5), node.pullAll("t", 0, "*"));
    }

    @Test
    void aRoundSplitsIntoPacksThatFitTheMemory() {
        node.ring.heapBytes = 16 << 20;
        node.put("t", "+ringmq.retention=30d");
        Random random = new Random(1);
        byte[] body = new byte[50_000];
        for (int i = 0; i < 18; i++) {
            random.nextBytes(body);
            node.ring
                    .handle(Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader("t", i % 2, ""))
                            .withBody(body.clone()))
                    .response(ResponseCode.SUCCESS);
        }
        node.archiveAndDelete();
        assertEquals(2, node.packs().size());
        Command last = node.ring
                .pull(new PullMessageHeader(
                        "cg", "t", 1, 8, 1, PullMessageHeader.SUBSCRIPTION, 0, 0, "*", 0, "TAG", null))
                .response(ResponseCode.SUCCESS);
        assertEquals(ByteBuffer.wrap(body), TestRing.messages(last).get(0).body());
    }

    @Test
    void aFullIndexRefusesOnlyTheSendsToArchivedTopicsAndReleasesTheLog() {
        node.put("t", "+ringmq.retention=30d");
        node.put("short", "+ringmq.retention=1h");
        node.send("t", 0, 1);
        node.send("t", 1, 1);
        node.ring.diskBytes = 1_000;
        node.archiveAndDelete();
        assertEquals(1, node.ring.view().firstInLog("t", 0));
        assertEquals(range(0, 1), node.pullAll("t", 0, "*"));
        assertTrue(String.valueOf(node.status().problem()).contains("archive index"));
        assertRefused("shorten the retention", node.ring.send("t", "refused", ""));
        node.send("short", 0, 1);

        node.put("t", "+ringmq.retention=4d");
        node.pass(4 * DAY_MS);
        assertNull(node.status().problem());
        node.send("t", 0, 1);
    }

    @Test
    void aDamagedMessageHoldsUpOnlyItsQueueAndCanBeSkipped() {
        node.put("a", "+ringmq.retention=30d");
        node.put("b", "+ringmq.retention=30d");
        node.endSegment();
        node.send("a", 0, 5);
        node.send("a", 1, 1);
        node.send("b", 0, 1);
        node.flipBitInLog("a", 2);
        node.flipBitInLog("a", 4);
        node.archiveAndDelete();
        assertEquals(List.of(2L, 1L, 1L), List.of(archivedEnd("a", 0), archivedEnd("a", 1), archivedEnd("b", 0)));
        assertEquals(TestRing.SEGMENT_BYTES, node.ring.group().log().startOffset());
        node.pass(0);
        String problem = String.valueOf(node.status().problem());
        assertTrue(problem.contains("offset 2 in queue 0 of topic a"), problem);

        node.put("a", ArchivingRing.remedy(problem));
        node.pass(0);
        node.archiveAndDelete();
        assertNull(node.status().problem());
        assertEquals(5, node.ring.view().firstInLog("a", 0));
        node.send("a", 0, 1);
        assertEquals(List.of(0L, 1L, 3L, 5L), node.pullAll("a", 0, "*"));
    }

    @Test
    void aMessageThatIsRepairedIsArchivedWithoutAnOperator() {
        node.put("t", "+ringmq.retention=30d");
        node.send("t", 0, 3);
        node.flipBitInLog("t", 0);
        node.archiveAndDelete();
        assertEquals(0, archivedEnd("t", 0));

        node.flipBitInLog("t", 0);
        node.pass(0);
        assertEquals(3, archivedEnd("t", 0));
        assertNull(node.status().problem());
        assertEquals(TestRing.SEGMENT_BYTES, node.ring.ring().uploadHold().fromOffset());
    }

    private long archivedEnd(String topic, int queueId) {
        return Objects.requireNonNull(node.ring.parts().shared().archive().topic(topic))
                .archivedEnd(queueId);
    }

    @Test
    void expiredPacksLeaveTheStoreAfterTheWindowOfTheBackup() {
        node.put("t", "+ringmq.retention=30d");
        node.send("t", 0, 3);
        node.send("t", 1, 3);
        node.archiveAndDelete();
        List<String> first = node.packs();
        node.pass(10 * DAY_MS);
        node.send("t", 0, 3);
        node.archiveAndDelete();
        node.pass(20 * DAY_MS - 600_000);
        assertEquals(0, minOffset("t"));

        node.failStore();
        node.pass(600_000);
        assertEquals(3, minOffset("t"));
        node.mendStore();
        node.pass(ArchivingRing.KEEP_EXPIRED_MS / 2);
        assertEquals(2, node.packs().size());
        node.pass(ArchivingRing.KEEP_EXPIRED_MS / 2);
        assertEquals(1, node.packs().size());
        assertNotEquals(first, node.packs());
        assertEquals(range(3, 6), node.pullAll("t", 3, "*"));

        node.put("t", "-ringmq.retention");
        node.pass(0);
        node.pass(ArchivingRing.KEEP_EXPIRED_MS);
        assertEquals(List.of(), node.packs());
        assertEquals(new ReplicaStatusBody.ArchiveView(0, 0, null, List.of(), null, null, false), node.status());
    }

    @Test
    void aRecreatedTopicHasNothingOfTheOldOne() {
        node.put("t", "+ringmq.retention=30d");
        node.send("t", 0, 5);
        node.archiveAndDelete();
        node.pullAll("t", 0, "*");
        node.ring
                .handle(RequestCode.DELETE_TOPIC_IN_BROKER, new DeleteTopicHeader("t"))
                .response(ResponseCode.SUCCESS);
        node.put("t", "+ringmq.retention=30d");
        node.send("t", 0, 2);
        node.archiveAndDelete();
        node.pass(ArchivingRing.KEEP_EXPIRED_MS);
        assertEquals(range(0, 2), node.pullAll("t", 0, "*"));
        assertEquals(1, node.packs().size());
    }

    @Test
    void theOrphansOfThisProcessAreSweptAtOnceAndOthersAfterTheRetention() throws IOException {
        node.put("t", "+ringmq.retention=30d");
        node.send("t", 0, 5);
        node.faults = (call, name, effect) -> {
            if (call == Call.PUT && !ArchivingRing.isMarker(name)) {
                effect.run();
                node.mendStore();
                throw new IOException("timed out");
            }
        };
        node.archiveAndDelete();
        for (int i = 0; i < 1_500; i++) {
            node.objects.put(
                    node.packs().get(0).replaceFirst("[0-9a-f]{16}\\.zst", "%016x.zst".formatted(i)),
                    Content.of(new byte[1]));
        }
        String notes = node.packs().get(0).replaceFirst("[^/]*$", "notes.txt");
        node.objects.put(notes, Content.of(new byte[1]));
        node.pass(DAY_MS / 2);
        assertEquals(1_502, node.packs().size());
        assertEquals(range(0, 5), node.pullAll("t", 0, "*"));
        node.pass(31 * DAY_MS);
        node.pass(ArchivingRing.KEEP_EXPIRED_MS);
        assertEquals(List.of(notes), node.packs());
    }

    /** The ring is an old copy of another, which has since uploaded one pack. */
    @Test
    void aPackAtTheEndOfTheArchiveStaysUntilItsMessagesHaveExpired() throws IOException {
        node.put("t", "+ringmq.retention=30d");
        node.send("t", 0, 5);
        node.archiveAndDelete();
        String foreign = putForeignPack("t", 0, node.status().bytes());

        node.pass(30 * DAY_MS);
        assertTrue(node.packs().contains(foreign));
        node.pass(DAY_MS);
        assertEquals(List.of(), node.packs());
    }

    private String putForeignPack(String topic, int laterTopics, long position) throws IOException {
        int topicId =
                Objects.requireNonNull(node.ring.parts().shared().find(topic)).id() + laterTopics;
        String name =
                node.packs().get(0).replaceFirst("[^/]*$", "%010d-%019d-%016x.zst".formatted(topicId, position, 1));
        node.objects.put(name, Content.of(new byte[1]));
        return name;
    }

    /** The ring is an old copy of another, which has gone on with a topic, has created one, or archives a further one. */
    @ParameterizedTest
    @CsvSource({"t, 0, 1000000", "t, 100, 0", "padding, 0, 0"})
    void thePacksOfAnotherCopyOfTheRingStopTheArchive(String topic, int laterTopics, long position) throws IOException {
        node.put("t", "+ringmq.retention=30d");
        node.send("t", 0, 5);
        node.archiveAndDelete();
        String foreign = putForeignPack(topic, laterTopics, position);
        List<String> before = node.packs();
        node.pass(2 * DAY_MS);
        node.send("t", 0, 1);
        node.archiveAndDelete();
        assertEquals(before, node.packs());
        assertTrue(String.valueOf(node.status().problem()).contains("RESTORED"));

        node.objects.delete(foreign);
        node.pass(0);
        assertEquals(6, archivedEnd("t", 0));
        assertNull(node.status().problem());
    }

    @Test
    void aLeaderWithoutTheStoreDoesNotReleaseTheLogOfOtherNodes() {
        node.put("t", "+ringmq.retention=30d");
        node.send("t", 0, 1);
        node.restart(false);
        node.pass(0);
        node.restart(true);
        node.ring.stepDown();
        assertEquals(0, node.ring.ring().uploadHold().fromOffset());
        assertTrue(String.valueOf(node.status().problem()).contains("the same store"));
    }

    @Test
    void aNewGroupStartsAtItsCreationAlthoughThatIsInTheArchive() {
        node.put("late", "+ringmq.retention=30d");
        node.send("late", 0, 5);
        node.archiveAndDelete();
        node.ring.propose(Records.putGroup(GroupConfig.of("new"), false));
        node.send("late", 0, 5);
        node.archiveAndDelete();
        node.restart(true);

        assertEquals(10, node.ring.view().firstInLog("late", 0));
        assertEquals(5, InitialOffsets.start(node.ring.parts().shared(), "new", "late", 0));
    }
}
