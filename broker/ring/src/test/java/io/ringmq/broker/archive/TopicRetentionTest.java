package io.ringmq.broker.archive;

import static io.ringmq.broker.archive.ArchivingRing.DAY_MS;
import static io.ringmq.broker.archive.ArchivingRing.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.backup.store.Content;
import io.ringmq.backup.store.MemoryObjectStore.Call;
import io.ringmq.broker.offset.GroupClient;
import io.ringmq.broker.retention.BackupHold;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.topic.CatalogBodies;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.body.TopicBodies;
import io.ringmq.remoting.cluster.TopicRules;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageResponseHeader;
import io.ringmq.remoting.header.QueryHeaders.ViewMessageHeader;
import io.ringmq.remoting.header.TopicHeaders.DeleteTopicHeader;
import io.ringmq.remoting.message.TopicRetention;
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
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TopicRetentionTest {
    private final ArchivingRing node = new ArchivingRing();

    @AfterEach
    void close() {
        node.close();
    }

    private long minOffset(String topic) {
        return node.ring.view().minOffset(topic, 0);
    }

    private static Map<String, String> attributes(TestRing ring, String topic) {
        return Objects.requireNonNull(ring.view().topic(topic)).attributes();
    }

    private static void assertRefused(String part, Reply reply) {
        assertNotEquals(ResponseCode.SUCCESS, reply.response().code());
        assertTrue(
                String.valueOf(reply.response().remark()).contains(part),
                reply.response().remark());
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
                new ReplicaStatusBody.ArchiveView(0, 2 * TestRing.SEGMENT_BYTES, "connection refused", List.of(), null),
                node.status());

        node.mendStore();
        node.archiveAndDelete();
        assertEquals(5, node.ring.view().firstInLog("t", 0));
        assertEquals(range(0, 5), node.pullAll("t", 0, "*"));
        assertNull(node.status().problem());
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
        assertEquals(new ReplicaStatusBody.ArchiveView(0, 0, null, List.of(), null), node.status());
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
    void orphansAreSweptAndForeignObjectsStay() throws IOException {
        node.put("t", "+ringmq.retention=30d");
        node.send("t", 0, 5);
        node.faults = (call, name, effect) -> {
            if (call == Call.PUT) {
                effect.run();
                node.mendStore();
                throw new IOException("timed out");
            }
        };
        node.archiveAndDelete();
        String directory = node.packs().get(0).replaceFirst("[^/]*$", "");
        for (int i = 0; i < 1_500; i++) {
            node.objects.put(directory + "%010d-%019d-%016x.zst".formatted(i % 30, i, i), Content.of(new byte[1]));
        }
        node.objects.put(directory + "notes.txt", Content.of(new byte[1]));
        node.pass(TimeUnit.HOURS.toMillis(1));
        assertEquals(2, node.packs().size());
        assertEquals(directory + "notes.txt", node.packs().get(1));
        assertEquals(range(0, 5), node.pullAll("t", 0, "*"));
    }

    @Test
    void theAttributesOfRocketMqAndKafkaSetTheRetention() {
        node.put("t", "+reserve.time=720");
        assertEquals(Map.of("reserve.time", "720", "ringmq.retention", "30d"), attributes(node.ring, "t"));
        node.put("t", "+retention.ms=90001");
        assertEquals(Map.of("retention.ms", "90001", "ringmq.retention", "91s"), attributes(node.ring, "t"));
        node.put("t", "-retention.ms");
        assertEquals(Map.of(), attributes(node.ring, "t"));
        node.put("t", "+reserve.time=-1");
        assertEquals(Map.of("reserve.time", "-1"), attributes(node.ring, "t"));
        assertNull(node.status().ignoredTopics());
    }

    @Test
    void aListOfTopicsChangesARetentionOnlyIfItSaysSo() {
        node.put("t", "+reserve.time=720,+archive.skip=ab,+owner=shop");
        node.send("t", 0, 3);
        node.archiveAndDelete();
        node.pass(10 * DAY_MS);
        putList(Map.of());
        node.pass(0);
        assertEquals(range(0, 3), node.pullAll("t", 0, "*"));
        assertEquals(
                Map.of("reserve.time", "720", "ringmq.retention", "30d", "archive.skip", "ab"),
                attributes(node.ring, "t"));

        putList(Map.of("reserve.time", "1", "-archive.skip", ""));
        assertEquals(
                Map.of("reserve.time", "1", "ringmq.retention", "30d"),
                attributes(node.ring, "t"),
                "a copied alias has no effect");
        putList(Map.of("+reserve.time", "480"));
        assertEquals(Map.of("reserve.time", "480", "ringmq.retention", "20d"), attributes(node.ring, "t"));
        putList(Map.of("-reserve.time", ""));
        assertEquals(Map.of(), attributes(node.ring, "t"));
    }

    private void putList(Map<String, String> attributes) {
        TopicBodies.TopicConfig item = TopicRules.with(TopicRules.defaults("t"), 2, 2, true, true, attributes);
        node.ring
                .handle(Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, Map.of())
                        .withBody(new TopicBodies.TopicConfigList(List.of(item)).encode()))
                .response(ResponseCode.SUCCESS);
    }

    @Test
    void anAliasDoesNotOutlastTheRetentionThatItSet() {
        node.put("t", "+reserve.time=720");
        node.put("t", "+ringmq.retention=1d");
        node.put("t", "+reserve.time=720");
        assertEquals("30d", attributes(node.ring, "t").get("ringmq.retention"));
    }

    @Test
    void aRetentionThatCannotBeKeptIsRefusedWithTheWayOut() {
        try (TestRing ring = new TestRing()) {
            assertRefused("set archiveUrl or backupUrl", ArchivingRing.put(ring, "t", 1, "+ringmq.retention=73h"));
            assertRefused("set archiveUrl or backupUrl", ArchivingRing.put(ring, "t", 1, "+reserve.time=73"));
            assertRefused("such as 30d", ArchivingRing.put(ring, "t", 1, "+ringmq.retention=0s"));
            assertRefused("number of hours", ArchivingRing.put(ring, "t", 1, "+reserve.time=1d"));
            assertRefused(
                    "compacted", ArchivingRing.put(ring, "t", 1, "+ringmq.retention=1h,+cleanup.policy=COMPACTION"));
            assertRefused("dead letters", ArchivingRing.put(ring, "%DLQ%g", 1, "+ringmq.retention=1h"));
            assertNull(ring.view().topic("t"));
            ArchivingRing.put(ring, "t", 1, "+ringmq.retention=3d").response(ResponseCode.SUCCESS);
        }
    }

    @Test
    void anAttributeNamedRetentionBelongsToItsUser() {
        node.put("t", "+retention=gold");
        node.put("t", "+retention=1s");
        node.send("t", 0, 1);
        node.pass(0);
        assertEquals(0, minOffset("t"));
    }

    @Test
    void aRetentionThatAnEarlierReleaseHasStoredIsNotConfirmed() {
        try (TestRing ring = TestRing.upgraded(null)) {
            ring.propose(Records.putTopic(
                    TopicConfig.of("t", 1).withAttributes(Map.of(TopicRetention.ATTRIBUTE, "1h")), false));
            ring.raiseLevel();
            assertRefused("--retention default", ArchivingRing.put(ring, "t", 1, "+ringmq.retention=1h"));
            ArchivingRing.put(ring, "t", 1, "-ringmq.retention").response(ResponseCode.SUCCESS);
            ArchivingRing.put(ring, "t", 1, "+ringmq.retention=1h").response(ResponseCode.SUCCESS);
            ArchivingRing.put(ring, "t", 2, "+ringmq.retention=1h").response(ResponseCode.SUCCESS);
            assertNull(ring.ring().archive().status().ignoredTopics());
        }
    }

    @Test
    void anAttributeFromBeforeTheUpgradeHasNoEffectUntilTheRetentionIsSet() {
        try (TestRing ring = TestRing.upgraded(null)) {
            assertRefused("feature level 4", ArchivingRing.put(ring, "t", 1, "+ringmq.retention=1h"));
            ArchivingRing.put(ring, "t", 1, "+retention.ms=1000").response(ResponseCode.SUCCESS);
            ring.send("t", "old", "").response(ResponseCode.SUCCESS);
            ring.raiseLevel();
            ArchivingRing.put(ring, "t", 2, "+retention.ms=1000").response(ResponseCode.SUCCESS);
            ring.timer.advance(10_000);
            assertEquals(0, ring.view().minOffset("t", 0));
            assertEquals("t", ring.ring().archive().status().ignoredTopics());

            TopicBodies.TopicConfig old =
                    CatalogBodies.of(Objects.requireNonNull(ring.view().topic("t")));
            node.ring
                    .handle(TopicRules.create(
                                    "t", List.of(old), config -> config, config -> new IllegalStateException())
                            .orElseThrow())
                    .response(ResponseCode.SUCCESS);
            assertEquals(old.attributes(), attributes(node.ring, "t"), "nor in a ring to which the topic is extended");

            ArchivingRing.put(ring, "t", 2, "+ringmq.retention=1s").response(ResponseCode.SUCCESS);
            ring.timer.advance(100);
            assertEquals(1, ring.view().minOffset("t", 0));
            assertNull(ring.ring().archive().status().ignoredTopics());
        }
    }
}
