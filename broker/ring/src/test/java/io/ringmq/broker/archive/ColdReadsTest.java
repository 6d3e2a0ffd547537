package io.ringmq.broker.archive;

import static io.ringmq.broker.archive.ArchivingRing.range;
import static io.ringmq.broker.archive.ArchivingRing.remedy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringmq.backup.store.Content;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.offset.GroupClient;
import io.ringmq.broker.quota.TestBacklogs;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.ArchiveState;
import io.ringmq.broker.state.Block;
import io.ringmq.broker.state.Pack;
import io.ringmq.broker.state.RingHistory;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.twin.Reply;
import io.ringmq.raft.stats.OldDataPacer;
import io.ringmq.remoting.body.BacklogBody;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.cluster.BacklogRules;
import io.ringmq.remoting.cluster.RingStage;
import io.ringmq.remoting.cluster.TopicRules;
import io.ringmq.remoting.header.OffsetHeaders.BoundaryType;
import io.ringmq.remoting.header.OffsetHeaders.ListBacklogsHeader;
import io.ringmq.remoting.header.OffsetHeaders.OffsetResponseHeader;
import io.ringmq.remoting.header.OffsetHeaders.ResetOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.SearchOffsetHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageResponseHeader;
import io.ringmq.remoting.header.SendHeaders.ConsumerSendMessageBackHeader;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.header.TopicHeaders.DeleteTopicHeader;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.HeaderEncoding;
import io.ringmq.remoting.protocol.Language;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.inspect.MessageView;
import io.ringmq.server.inspect.Queries;
import io.ringmq.server.inspect.QueryResults.LoggedMessage;
import io.ringmq.server.inspect.QueryResults.MessageBatch;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.store.queue.QueueEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Topic t has 1,000 messages in queue 0 that are only in the archive, and 10 that are in the log. */
class ColdReadsTest {
    private static final int ARCHIVED = 1_000;
    private static final int ALL = ARCHIVED + 10;

    private final ArchivingRing node = new ArchivingRing();
    private final List<QueueEntry> entries = new ArrayList<>();

    @BeforeEach
    void archive() {
        node.put("t", "+ringmq.retention=30d");
        node.send("t", 0, ARCHIVED);
        entries.addAll(node.ring.view().read("t", 0, 0, ARCHIVED));
        node.archiveAndDelete();
        node.send("t", 0, ALL - ARCHIVED);
        assertEquals(ARCHIVED, node.ring.view().firstInLog("t", 0));
    }

    @AfterEach
    void close() {
        node.close();
    }

    private List<Block> blocks() {
        ArchiveState state = node.ring.parts().shared().archive();
        return state.index().blocks(Objects.requireNonNull(state.topic("t")).id(), 0, 0, 100);
    }

    private <T> T inspect(int code, Record query, Class<T> type) {
        return RecordJson.decode(
                node.ring
                        .handle(RecordJson.request(code, query))
                        .response(ResponseCode.SUCCESS)
                        .body(),
                type);
    }

    private JsonNode topicRow() {
        return inspect(RequestCode.INSPECT_TOPIC, new Queries.TopicQuery("t", 0, 2), JsonNode.class)
                .get("row");
    }

    @Test
    void pullsReadTheWholeQueueAndFetchEachBlockOnce() {
        assertEquals(0, node.ring.view().minOffset("t", 0));
        assertEquals(range(0, ALL), node.pullAll("t", 0, "*"));
        assertEquals(node.packs().size(), node.fetches, "the blocks of a pack take one request");
        assertEquals(node.status().bytes(), node.ring.ring().archive().fetchedBytes());
        assertEquals(range(0, ALL).stream().filter(offset -> offset % 2 == 1).toList(), node.pullAll("t", 0, "odd"));
    }

    @Test
    void aBacklogIncludesTheArchive() {
        new GroupClient(node.ring, "monthly").commit("t", 0, 100);
        assertEquals(ALL - 100, backlog(BacklogRules.ofTopic("t")));
        ListBacklogsHeader toDefault = new ListBacklogsHeader("t", null, 2, null, true, null, null);
        assertEquals(0, backlog(toDefault), "a topic that gives up its retention keeps what is needed");
    }

    @Test
    void theLossOfAShorterRetentionIsCountedWithoutTheStore() {
        new GroupClient(node.ring, "monthly").commit("t", 0, 1);
        node.failStore();
        int blockStart = (int) blocks().get(1).firstOffset();
        long keptMs = node.timer.millis() - entries.get(blockStart + 2).storeTimestampMs();
        assertEquals(
                blockStart - 1,
                backlog(new ListBacklogsHeader("t", null, 2, keptMs, false, null, null)),
                "blocks expire whole");
    }

    @Test
    void theLossOfASkipIsWhatTheGroupDoesNotReceive() {
        new GroupClient(node.ring, "monthly").commit("t", 0, 1);
        ArchiveState state = node.ring.parts().shared().archive();
        Block block = blocks().get(0);
        Pack pack = Objects.requireNonNull(
                state.index().packAt(Objects.requireNonNull(state.topic("t")).id(), block.position()));
        long ofBlock = lossOfSkipping(pack.label(block));
        long ofPack = lossOfSkipping(pack.label());
        assertEquals(block.endOffset() - 1, ofBlock);
        assertEquals(0, lossOfSkipping("typo"));
        assertEquals(
                ALL - 1,
                backlog(new ListBacklogsHeader("t", null, 2, null, false, pack.label(), 0L)),
                "no message counts twice");
        assertEquals(0, node.fetches);

        node.put("t", "+archive.skip=" + pack.label(block));
        assertEquals(ofPack - ofBlock, lossOfSkipping(pack.label()));
        node.put("t", "+archive.skip=" + pack.label());
        assertEquals(ALL - 1 - ofPack, node.pullAll("t", 1, "*").size());
    }

    private long lossOfSkipping(String labels) {
        TopicConfig before = TopicConfig.of("t", 2, 6);
        TopicConfig after = TopicRules.with(before, 2, 2, true, true, Map.of(TopicRetention.SKIP, labels));
        return backlog(BacklogRules.ofChange(before, after).orElseThrow());
    }

    private long backlog(ListBacklogsHeader query) {
        return BacklogBody.decodeList(node.ring
                        .handle(RequestCode.LIST_BACKLOGS, query)
                        .response(ResponseCode.SUCCESS)
                        .body())
                .get(1)
                .messages();
    }

    @Test
    void pullsOfTheArchiveYieldToProducers() {
        TestBacklogs.produceBeyond(node.ring);
        Reply pull = TestBacklogs.untilHeld(() -> node.pull("t", 0));
        int fetches = node.fetches;

        node.timer.advance(OldDataPacer.MAX_DELAY_MS);
        pull.response(ResponseCode.SUCCESS);
        assertEquals(fetches, node.fetches);
    }

    @Test
    void aToolReadsTheArchiveWithoutTheRing() {
        SharedState state = node.ring.parts().shared();
        state.queues().setBlockSource(new ArchiveReader(node.objects, "ring-0", state));
        assertEquals(range(0, ALL), node.pullAll("t", 0, "*"));

        node.objects.flipBit(node.packs().get(0), 100);
        String report = String.valueOf(assertThrows(RefusedException.class, () -> state.read("t", 0, 0, 1))
                .getMessage());
        assertTrue(report.contains("queue 0 offsets 0 to ") && report.contains("is damaged; its label is "), report);
    }

    @Test
    void theArchiveOutlastsARestart() {
        node.restart(true);
        assertEquals(range(500, ALL), node.pullAll("t", 500, "*"));
    }

    @Test
    void theSmallestCacheStillServesEveryMessage() {
        node.ring.heapBytes = 1;
        assertEquals(range(0, ALL), node.pullAll("t", 0, "*"));
        assertEquals(node.status().bytes(), node.ring.ring().archive().fetchedBytes());
    }

    @Test
    void pullsThatWaitForOneFetchTakeNoThreads() {
        node.holdsReads = true;
        List<Reply> pulls = List.of(
                node.pull("t", 0),
                node.pull("t", 1),
                node.pull("t", blocks().get(1).firstOffset()));

        assertEquals(1, node.heldReads.size());
        node.heldReads.remove().run();
        pulls.forEach(pull -> pull.response(ResponseCode.SUCCESS));
    }

    @Test
    void aPackThatIsCutShortStillServesItsFirstBlocks() throws IOException {
        String name = node.packs().get(0);
        Block second = blocks().get(1);
        node.objects.put(name, Content.of(node.objects.get(name, 0, (int) second.position() + 1)));

        node.pull("t", 0).response(ResponseCode.SUCCESS);
        ArchivingRing.assertRefused("is damaged", node.pull("t", second.firstOffset()));
    }

    @Test
    void aPullWaitsForItsFetchWithoutAWorkerAndOthersGoOn() {
        node.holdsReads = true;
        Reply cold = node.pull("t", 0);
        node.pull("t", ARCHIVED).response(ResponseCode.SUCCESS);
        assertEquals(0, node.fetches);
        List.copyOf(node.heldReads).forEach(Runnable::run);
        assertEquals(
                0, TestRing.messages(cold.response(ResponseCode.SUCCESS)).get(0).queueOffset());
    }

    @Test
    void aPullThatGetsNoThreadInTimeIsRefused() {
        node.holdsReads = true;
        Reply cold = node.pull("t", 0);
        node.timer.advance(11_000);
        List.copyOf(node.heldReads).forEach(Runnable::run);
        cold.response(ResponseCode.SERVICE_NOT_AVAILABLE);
        assertEquals(0, node.fetches);
    }

    @Test
    void aStoreThatIsAwayIsAnErrorToRetry() {
        GroupClient group = new GroupClient(node.ring, "g");
        node.failStore();
        assertTrue(String.valueOf(node.pull("t", 0)
                        .response(ResponseCode.SERVICE_NOT_AVAILABLE)
                        .remark())
                .contains("try again"));
        group.pop("t", false, 0).response(ResponseCode.SERVICE_NOT_AVAILABLE);
        assertEquals("it cannot be read: connection refused", node.status().problem());
        assertEquals(ALL, node.ring.view().backlog("g", "t"));

        node.mendStore();
        node.timer.advance(1_000);
        assertEquals(0, group.receive("t", false).get(0).handle().offset());
        assertEquals(range(0, ALL), node.pullAll("t", 0, "*"));
        assertNull(node.status().problem());
    }

    @Test
    void aNodeWithoutTheStoreRefusesAndSaysWhy() {
        node.restart(false);
        node.pull("t", 0).response(ResponseCode.SERVICE_NOT_AVAILABLE);
        assertTrue(String.valueOf(node.status().problem()).contains("archiveUrl"));
    }

    @Test
    void popsGetEveryMessageAndAnUnacknowledgedOneAgain() {
        GroupClient group = new GroupClient(node.ring, "g");
        String held = "7 " + "x".repeat(1_000);
        for (int pops = 0;
                pops < ALL && node.ring.view().backlog("g", "t") > 0 && (pops == 0 || group.lag() > 1);
                pops++) {
            group.consumeAllBut("t", false, held);
        }
        assertEquals(1, group.lag());
        node.restart(true);
        node.timer.advance(GroupClient.INVISIBLE_MS + 500);
        assertEquals(List.of(held), new GroupClient(node.ring, "g").texts("t"));
    }

    @Test
    void anArchivedMessageCanBeSentBackAsADeadLetter() {
        long position = entries.get(42).physicalOffset();
        sendBack(position, 0).response(ResponseCode.SYSTEM_ERROR);
        assertEquals(0, node.fetches, "for a retry, the consumer sends a copy itself");

        node.failStore();
        sendBack(position, -1).response(ResponseCode.SERVICE_NOT_AVAILABLE);
        node.mendStore();
        node.timer.advance(1_000);
        sendBack(position + 1, -1).response(ResponseCode.SYSTEM_ERROR);
        sendBack(position, -1).response(ResponseCode.SUCCESS);
        assertEquals(
                List.of("42 " + "x".repeat(1_000)),
                node.ring.messages(TopicNames.deadLetter("cg")).stream()
                        .map(TestRing::text)
                        .toList());
    }

    @Test
    void anArchivedMessageIsRetriedForAGoConsumerWhichSendsNoCopyItself() {
        Map<String, String> fields = Command.request(
                        RequestCode.CONSUMER_SEND_MSG_BACK,
                        new ConsumerSendMessageBackHeader(
                                entries.get(42).physicalOffset(), "cg", 0, null, "t", false, 16))
                .fields();
        node.ring
                .handle(new Command(
                        RequestCode.CONSUMER_SEND_MSG_BACK,
                        Language.GO,
                        317,
                        1,
                        0,
                        null,
                        fields,
                        Command.EMPTY_BODY,
                        HeaderEncoding.BINARY))
                .response(ResponseCode.SUCCESS);

        node.timer.advance(60_000);

        assertEquals(
                List.of("42 " + "x".repeat(1_000)),
                node.ring.messages(TopicNames.retry("cg")).stream()
                        .map(TestRing::text)
                        .toList());
    }

    private Reply sendBack(long position, int delayLevel) {
        return node.ring.handle(
                RequestCode.CONSUMER_SEND_MSG_BACK,
                new ConsumerSendMessageBackHeader(position, "cg", delayLevel, null, "t", false, 16));
    }

    @Test
    void lagAndItsAgeNeedNoFetch() {
        GroupClient group = new GroupClient(node.ring, "g");
        group.commit("t", 0, 100);
        assertEquals(ALL - 100, group.lag());
        assertEquals(
                entries.get(100).storeTimestampMs(),
                node.ring.view().storeTimeMs("t", 0, 100).orElseThrow());
        JsonNode row = topicRow();
        assertEquals("30d", row.get("retention").asText());
        assertEquals(ALL, row.get("messages").asLong());
        assertEquals(node.status().bytes(), row.get("archivedBytes").asLong());
        assertEquals(
                node.ring.view().read("t", 0, ARCHIVED, ALL).stream()
                        .mapToLong(QueueEntry::sizeBytes)
                        .sum(),
                row.get("bytes").asLong());
        assertEquals(0, node.fetches);
    }

    @Test
    void searchesAndResetsByTimeAreExact() {
        int second = (int) blocks().get(1).firstOffset();
        for (int offset : List.of(0, 1, second - 1, second, second + 1, 777, ARCHIVED - 1)) {
            long storedMs = entries.get(offset).storeTimestampMs();
            assertEquals(
                    List.of(offset, offset + 1, offset, Math.max(0, offset - 1)),
                    List.of(
                            search(storedMs, BoundaryType.LOWER), search(storedMs + 1, BoundaryType.LOWER),
                            search(storedMs, BoundaryType.UPPER), search(storedMs - 1, BoundaryType.UPPER)));
        }
        node.restart(true);
        GroupClient group = new GroupClient(node.ring, "g");
        group.commit("t", 0, ALL);
        assertEquals(
                List.of(ALL - 333L, 0L), group.preview("t", entries.get(333).storeTimestampMs()));
        group.reset("t", entries.get(666).storeTimestampMs());
        assertEquals(666, node.ring.view().committedOffset("g", "t", 0));
    }

    private int search(long timeMs, BoundaryType boundary) {
        Reply reply = node.ring.handle(
                RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, new SearchOffsetHeader("t", 0, timeMs, boundary));
        return (int)
                OffsetResponseHeader.parse(reply.response(ResponseCode.SUCCESS)).offset();
    }

    private List<Long> browse(long after, long toMs, boolean newest) {
        return offsets(inspect(
                RequestCode.BROWSE_TOPIC,
                new Queries.BrowseQuery("t", after, 0, toMs, newest, 20, 10),
                MessageBatch.class));
    }

    private static List<Long> offsets(MessageBatch batch) {
        return batch.messages().stream().map(MessageView::offset).toList();
    }

    @Test
    void theConsoleBrowsesAndLocatesArchivedMessages() {
        assertEquals(range(0, 20), browse(-1, Long.MAX_VALUE, false));
        assertEquals(range(ALL - 20, ALL), browse(-1, Long.MAX_VALUE, true));
        assertEquals(range(501, 521), browse(entries.get(500).physicalOffset(), Long.MAX_VALUE, false));
        assertEquals(range(281, 301), browse(-1, entries.get(300).storeTimestampMs(), true));
        assertEquals(
                range(990, ALL),
                offsets(inspect(
                        RequestCode.BROWSE_QUEUE, new Queries.QueueQuery("t", 0, 990, 50), MessageBatch.class)));
        assertEquals(
                42,
                inspect(
                                RequestCode.LOCATE_MESSAGE,
                                new Queries.MessageQuery("t", entries.get(42).physicalOffset(), 10),
                                LoggedMessage.class)
                        .message()
                        .offset());
    }

    @Test
    void aDamagedBlockIsReportedWithItsOffsetsAndCanBeSkipped() {
        Block damaged = blocks().get(1);
        long storedBytes = node.status().bytes();
        node.objects.flipBit(node.packs().get(0), 8 * (damaged.position() + 20));
        node.pull("t", damaged.firstOffset() - 1).response(ResponseCode.SUCCESS);
        String report = String.valueOf(node.pull("t", damaged.firstOffset())
                .response(ResponseCode.SERVICE_NOT_AVAILABLE)
                .remark());
        assertTrue(
                report.contains("topic t cannot be read (queue 0 offsets " + damaged.firstOffset() + " to "
                        + (damaged.endOffset() - 1) + ")"),
                report);
        assertEquals(List.of(report), node.status().damage());

        node.put("t", remedy(report));
        List<Long> rest = new ArrayList<>(range(0, ALL));
        rest.removeAll(range(damaged.firstOffset(), damaged.endOffset()));
        assertEquals(rest, node.pullAll("t", 0, "*"));
        assertEquals(List.of(), node.status().damage());
        assertEquals(
                storedBytes - damaged.sizeBytes(),
                topicRow().get("archivedBytes").asLong());
        GroupClient group = new GroupClient(node.ring, "g");
        group.commit("t", 0, damaged.firstOffset());
        assertEquals(
                damaged.endOffset(), group.receive("t", false).get(0).handle().offset());
        assertEquals(
                rest.subList((int) damaged.firstOffset() - 5, (int) damaged.firstOffset() + 15),
                browse(entries.get((int) damaged.firstOffset() - 6).physicalOffset(), Long.MAX_VALUE, false));
    }

    @Test
    void oneCommandSkipsAllKnownDamageInThisRing() {
        List<Block> damaged = blocks().subList(0, 2);
        damaged.forEach(block -> node.objects.flipBit(node.packs().get(0), 8 * (block.position() + 20)));
        for (Block block : damaged) {
            node.pull("t", block.firstOffset()).response(ResponseCode.SERVICE_NOT_AVAILABLE);
        }
        String report = node.status().damage().get(0);
        assertTrue(report.contains("topic change t --ring ring-0 --attribute"), report);
        node.put("t", remedy(report));
        assertEquals(range(damaged.get(1).endOffset(), ALL), node.pullAll("t", 0, "*"));
    }

    @Test
    void aClosedRingTakesTheCopyOfADeadLetterAndNoOtherSend() {
        for (String topic : List.of("t", "padding")) {
            node.ring.handle(TopicRules.delete(topic)).response(ResponseCode.SUCCESS);
        }
        node.ring.handle(RingStage.CLOSED.request()).response(ResponseCode.SUCCESS);
        ArchivingRing.assertRefused("being retired", sendRetry(16));
        sendRetry(0).response(ResponseCode.SUCCESS);
        assertEquals(1, node.ring.messages(TopicNames.deadLetter("cg")).size());
    }

    private Reply sendRetry(int maxRetries) {
        SendMessageHeader header = new SendMessageHeader(
                "cg",
                TopicNames.retry("cg"),
                TopicNames.AUTO_CREATE_TEMPLATE,
                1,
                0,
                0,
                1,
                0,
                "",
                1,
                false,
                maxRetries,
                false);
        return node.ring.handle(
                Command.request(RequestCode.SEND_MESSAGE_V2, header).withBody(new byte[1]));
    }

    @Test
    void aGroupCanBeResetPastADamagedBlock() {
        Block damaged = blocks().get(0);
        node.objects.flipBit(node.packs().get(0), 100);
        node.ring.createTopic(TopicNames.retry("cg"), 1);
        new GroupClient(node.ring, "cg").reset(new ResetOffsetHeader("cg", "t", 0, damaged.endOffset(), 0, true));
        assertEquals(
                damaged.endOffset(),
                PullMessageResponseHeader.parse(node.pull("t", 0).response(ResponseCode.PULL_OFFSET_MOVED))
                        .nextBeginOffset());
        assertEquals(range(damaged.endOffset(), ALL), node.pullAll("t", damaged.endOffset(), "*"));
    }

    @Test
    void aLostPackIsFoundWithoutAReaderAndServesAgainWhenItIsBack() throws IOException {
        String name = node.packs().get(0);
        byte[] bytes = node.objects.get(name, 0, Integer.MAX_VALUE);
        long storedBytes = node.status().bytes();
        node.objects.delete(name);
        node.pass(TimeUnit.HOURS.toMillis(1));
        String report = node.status().damage().get(0);
        assertTrue(
                report.contains("topic t cannot be read (queue 0 offsets 0 to ")
                        && report.contains(name + " is missing"),
                report);
        assertEquals(
                report,
                node.pull("t", 0).response(ResponseCode.SERVICE_NOT_AVAILABLE).remark());

        node.put("t", remedy(report));
        assertEquals("t", node.status().skippingTopics());
        node.timer.advance(BlockCache.KEEP_MS);
        assertEquals(storedBytes - bytes.length, node.status().bytes());
        assertEquals(storedBytes - bytes.length, topicRow().get("archivedBytes").asLong());
        long next = node.pullAll("t", 0, "*").get(0);
        assertTrue(report.contains("offsets 0 to " + (next - 1) + ")"), report);

        node.objects.put(name, Content.of(bytes));
        node.put("t", "-" + TopicRetention.SKIP);
        assertEquals(storedBytes, topicRow().get("archivedBytes").asLong());
        node.timer.advance(1_000);
        assertEquals(range(0, ALL), node.pullAll("t", 0, "*"));
        assertEquals(List.of(), node.status().damage());
    }

    @Test
    void aRestoredRingReadsItsAncestorsPacksAndCopiesThem() throws IOException {
        List<String> inherited = node.packs();
        long incarnation = node.ring.parts().shared().history().incarnation();
        node.ring.propose(RingHistory.RaiseIncarnation.after(incarnation, node.timer.millis(), true)
                .toRecord());
        node.restart(true);
        assertEquals(range(0, ALL), node.pullAll("t", 0, "*"));

        assertTrue(node.status().copying());
        node.timer.advance(5_000);
        assertEquals(2 * inherited.size(), node.packs().size());
        assertFalse(node.status().copying());
        node.ring
                .handle(RequestCode.DELETE_TOPIC_IN_BROKER, new DeleteTopicHeader("t"))
                .response(ResponseCode.SUCCESS);
        node.pass(ArchivingRing.KEEP_EXPIRED_MS);
        assertEquals(inherited, node.packs());
    }
}
