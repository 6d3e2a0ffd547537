package io.ringmq.broker.inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.Records;
import io.ringmq.remoting.header.DeadLetterHeaders.DeadLetterHeader;
import io.ringmq.remoting.header.PopHeaders.PopMessageHeader;
import io.ringmq.remoting.message.SysFlags;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.inspect.BrowseFilter;
import io.ringmq.server.inspect.ListRow.GroupRow;
import io.ringmq.server.inspect.ListRow.TopicRow;
import io.ringmq.server.inspect.Queries;
import io.ringmq.server.inspect.Queries.BrowseQuery;
import io.ringmq.server.inspect.Queries.GroupQuery;
import io.ringmq.server.inspect.Queries.MessageQuery;
import io.ringmq.server.inspect.Queries.ResetQuery;
import io.ringmq.server.inspect.Queries.TopicQuery;
import io.ringmq.server.inspect.Queries.WaitingLocation;
import io.ringmq.server.inspect.Queries.WaitingQuery;
import io.ringmq.server.inspect.Queries.WaitingSearch;
import io.ringmq.server.inspect.QueryResults.Backlog;
import io.ringmq.server.inspect.QueryResults.Configuration;
import io.ringmq.server.inspect.QueryResults.Detail;
import io.ringmq.server.inspect.QueryResults.LoggedMessage;
import io.ringmq.server.inspect.QueryResults.Matches;
import io.ringmq.server.inspect.QueryResults.MessageBatch;
import io.ringmq.server.inspect.QueryResults.OffsetReset;
import io.ringmq.server.inspect.QueryResults.OffsetResets;
import io.ringmq.server.inspect.QueryResults.QueueLag;
import io.ringmq.server.inspect.QueryResults.QueueSpan;
import io.ringmq.server.inspect.QueryResults.ScanEnd;
import io.ringmq.server.inspect.QueryResults.Waiting;
import io.ringmq.server.inspect.QueryResults.WaitingDetail;
import io.ringmq.server.inspect.QueryResults.WaitingPage;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.store.BytesRead;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InspectFeatureTest {
    private final TestRing ring = new TestRing();

    @BeforeEach
    void createTopic() {
        ring.createTopic("t", 3);
    }

    @AfterEach
    void close() {
        ring.close();
    }

    private void send(int queue, String body) {
        ring.handle(Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader("t", queue, ""))
                        .withBody(body.getBytes(StandardCharsets.UTF_8)))
                .response(ResponseCode.SUCCESS);
    }

    private void commit(long offset) {
        ring.propose(Records.commitOffsets(List.of(new OffsetCommit("g", "t", 0, offset))));
    }

    private <T> T request(int code, Record query, Class<T> type, Class<?>... parameters) {
        return RecordJson.decode(
                ring.handle(RecordJson.request(code, query))
                        .response(ResponseCode.SUCCESS)
                        .body(),
                type,
                parameters);
    }

    private Detail<?, ?> group() {
        return request(
                RequestCode.INSPECT_GROUP, new GroupQuery("g", 0, 1), Detail.class, GroupRow.class, QueueLag.class);
    }

    private MessageBatch browse(String topic, long after, boolean newest, int limit) {
        return request(
                RequestCode.BROWSE_TOPIC,
                new BrowseQuery(topic, after, 0, Long.MAX_VALUE, newest, limit, 20),
                MessageBatch.class);
    }

    private static List<String> texts(MessageBatch found) {
        return found.messages().stream().map(message -> message.body().text()).toList();
    }

    @ParameterizedTest
    @CsvSource({"false, 0, 1", "true, 0, 1", "false, 1, 2"})
    void browsingAWideTopicTakesFewLookupsForEachQueue(boolean newest, long fromMs, int lookups) {
        int queues = 100;
        ring.createTopic("t", queues);
        for (int queue = 0; queue < queues; queue++) {
            send(queue, "m" + queue);
        }
        long start = BytesRead.total();
        assertEquals(1, ring.view().read("t", 0, 0, 1).size());
        long oneLookup = BytesRead.total() - start;

        BrowseQuery query = new BrowseQuery("t", -1, fromMs, Long.MAX_VALUE, newest, 1, 20);
        assertEquals(
                List.of(newest ? "m99" : "m0"), texts(request(RequestCode.BROWSE_TOPIC, query, MessageBatch.class)));
        assertEquals(lookups, (double) (BytesRead.total() - start) / oneLookup / queues, 0.2);
    }

    @Test
    void lagIsReportedAsMessageCountAndAgeOfTheOldestMessage() {
        for (int queue : new int[] {0, 0, 1, 0}) {
            send(queue, "m");
            ring.timer.advance(1_000);
        }
        commit(1);
        assertEquals(new GroupRow("g", 1L, 0L, 0.0, 3L, 3_000L, 0L), group().row());
        assertEquals(List.of(new QueueLag("ring-0", "t", 0, 0, 3, 1L, 2, 3_000L, false)), group().queues());
        assertEquals(
                new OffsetReset("ring-0", 0, 1L, 0, 1, 0),
                request(RequestCode.PREVIEW_RESET, new ResetQuery("g", "t", 0), OffsetResets.class)
                        .queues()
                        .get(0));
        assertEquals(
                new OffsetReset("ring-0", 0, 1L, 3, 0, 2),
                request(RequestCode.PREVIEW_RESET, new ResetQuery("g", "t", -1), OffsetResets.class)
                        .queues()
                        .get(0));
    }

    @Test
    void messagesDeletedByRetentionDoNotCountAsLag() {
        IntStream.range(0, 40).forEach(i -> send(0, "x".repeat(60_000)));
        commit(1);
        ring.deleteSegments();
        QueueLag queue = (QueueLag) group().queues().get(0);
        assertTrue(queue.expired());
        assertEquals(browse("t", -1, false, 200).messages().size(), queue.lag());
    }

    @Test
    void aReplicaWhoseSnapshotCoversItsWholeLogShowsItsMessages() {
        send(0, "copied");
        ring.group().log().truncatePrefix(ring.group().log().lastIndex() + 1);
        assertEquals(List.of("copied"), texts(browse("t", -1, false, 1)));
    }

    @Test
    void pagingWithinOneMillisecondNeitherRepeatsNorSkips() {
        Random random = new Random(1);
        List<String> sent = IntStream.range(0, 60).mapToObj(Integer::toString).toList();
        sent.forEach(body -> send(random.nextInt(3), body));
        MessageBatch page = browse("t", -1, false, 7);
        List<String> seen = new ArrayList<>(texts(page));
        while (page.more()) {
            page = browse("t", page.messages().get(6).position(), false, 7);
            seen.addAll(texts(page));
        }
        assertEquals(sent, seen);

        MessageBatch tail = browse("t", -1, true, 2);
        assertEquals(List.of("58", "59"), texts(tail));
        send(2, "new");
        assertEquals(List.of("new"), texts(browse("t", tail.end(), true, 2)));
    }

    @Test
    void largeMessagesMakeShortPages() {
        IntStream.range(0, 100).forEach(i -> send(0, "x".repeat(60_000)));
        MessageBatch page = browse("t", -1, false, 200);
        assertTrue(page.more());
        assertEquals(MessageBrowser.MAX_BYTES / 60_000 + 1, page.messages().size());
    }

    @Test
    void lookupByPositionFindsOnlyMessagesOfTheNamedTopic() {
        send(0, "private");
        long position = browse("t", -1, false, 1).messages().get(0).position();
        assertEquals(
                ring.view().appliedIndex(),
                request(RequestCode.LOCATE_MESSAGE, new MessageQuery("t", position, 9), LoggedMessage.class)
                        .logIndex());
        ring.handle(RecordJson.request(RequestCode.LOCATE_MESSAGE, new MessageQuery("other", position, 9)))
                .response(ResponseCode.QUERY_NOT_FOUND);
        ring.handle(RecordJson.request(RequestCode.RESEND_DEAD_LETTER, new DeadLetterHeader("g", position)))
                .response(ResponseCode.QUERY_NOT_FOUND);
    }

    @Test
    void dueTimesAreShownOnTheWallClock() {
        ring.setForwardMs = 3_600_000;
        long wallMs = ring.timer.millis() + ring.setForwardMs;
        ring.send("t", "b", "UNIQ_KEY\1b\2DELAY\0013\2").response(ResponseCode.SUCCESS);
        ring.send("t", "a", "UNIQ_KEY\1a\2TIMER_DELAY_SEC\0015\2").response(ResponseCode.SUCCESS);
        assertEquals(
                List.of(wallMs + 5_000, wallMs + 10_000),
                find("t", "", wallMs, 5).items().stream().map(Waiting::dueAt).toList());
    }

    @Test
    void timersAndDelayLevelsAreListedTogetherWithoutDelayingDelivery() {
        ring.send("t", "c", "UNIQ_KEY\1c\2TIMER_DELAY_SEC\00120\2").response(ResponseCode.SUCCESS);
        ring.send("t", "b", "UNIQ_KEY\1b\2DELAY\0013\2").response(ResponseCode.SUCCESS);
        ring.send("t", "a", "UNIQ_KEY\1a\2TIMER_DELAY_SEC\0015\2").response(ResponseCode.SUCCESS);
        Backlog first = request(RequestCode.LIST_TIMERS, new WaitingQuery(2), Backlog.class);
        assertEquals(
                List.of("t/a", "t/b"),
                first.items().stream()
                        .map(item -> item.topic() + "/" + item.id())
                        .toList());
        assertEquals(3, first.total());
        ring.timer.advance(30_000);
        assertEquals(3, ring.messages("t").size());
        assertEquals(new Backlog(List.of(), 0), request(RequestCode.LIST_TIMERS, new WaitingQuery(2), Backlog.class));
    }

    @Test
    void aSearchContinuesAmongTimersAndDelayLevelsOfOneDueTime() {
        List<String> ids = List.of("a", "b", "c", "d", "e");
        for (String id : ids) {
            String delay = ids.indexOf(id) % 2 == 0 ? "TIMER_DELAY_SEC\00110" : "DELAY\0013";
            ring.send("t", id, "UNIQ_KEY\1" + id + "\2" + delay + "\2").response(ResponseCode.SUCCESS);
        }
        assertPagedInOneDueTime(ids, false);
    }

    @Test
    void aSearchContinuesAmongTransactionsOfOneDueTime() {
        List<String> ids = List.of("a", "b", "c");
        for (String id : ids) {
            ring.send("t", id, "UNIQ_KEY\1" + id + "\2TRAN_MSG\1true\2PGROUP\1pg\2")
                    .response(ResponseCode.SUCCESS);
        }
        assertPagedInOneDueTime(ids, true);
    }

    private void assertPagedInOneDueTime(List<String> ids, boolean transactions) {
        List<Waiting> listed = new ArrayList<>();
        WaitingPage page = new WaitingPage(List.of(), 0, 0L, 0L);
        while (page.resumeAt() != null && listed.size() <= ids.size()) {
            assertEquals(
                    ids.size() - listed.size(), next(page, transactions, true).counted());
            page = next(page, transactions, false);
            listed.addAll(page.items());
        }
        assertEquals(ids, listed.stream().map(Waiting::id).toList());
        assertEquals(1, listed.stream().map(Waiting::dueAt).distinct().count());
    }

    private WaitingPage next(WaitingPage page, boolean transactions, boolean onlyCount) {
        Map<String, String> fields = new HashMap<>(RecordJson.fields(
                new WaitingSearch("t", transactions, "", Objects.requireNonNull(page.resumeAt()), 1)));
        fields.put(Queries.FROM_POSITION, String.valueOf(page.resumePosition()));
        fields.put(Queries.ONLY_COUNT, String.valueOf(onlyCount));
        return RecordJson.decode(
                ring.handle(Command.request(RequestCode.FIND_WAITING, fields))
                        .response(ResponseCode.SUCCESS)
                        .body(),
                WaitingPage.class);
    }

    private Matches find(String topic, String search, long fromMs, int limit) {
        return request(RequestCode.FIND_WAITING, new WaitingSearch(topic, false, search, fromMs, limit), Matches.class);
    }

    private static List<String> ids(Matches found) {
        return found.items().stream()
                .map(item -> item.id() + (item.recallable() ? "" : " for good"))
                .toList();
    }

    @Test
    void searchInATopicWithoutTimersReadsNoTimersOfOtherTopics() {
        ring.createTopic("other", 1);
        for (int i = 0; i < 20; i++) {
            ring.send("t", "x".repeat(10_000), "TIMER_DELAY_SEC\00120\2").response(ResponseCode.SUCCESS);
        }
        long before = BytesRead.total();

        assertEquals(List.of(), ids(find("other", "", 0, 5)));

        assertEquals(0, (BytesRead.total() - before) / 10_000, "timers that were read");
        ring.send("other", "mine", "UNIQ_KEY\1m\2TIMER_DELAY_SEC\00130\2").response(ResponseCode.SUCCESS);
        assertEquals(List.of("m"), ids(find("other", "", 0, 5)));
    }

    @Test
    void pendingMessageIsFoundByIdAndKeyOnlyUnderItsOwnTopic() {
        ring.createTopic("other", 1);
        ring.send("t", "c", "UNIQ_KEY\1c\2KEYS\1k l\2TIMER_DELAY_SEC\00120\2").response(ResponseCode.SUCCESS);
        ring.send("t", "b", "UNIQ_KEY\1b\2KEYS\1k\2DELAY\0013\2").response(ResponseCode.SUCCESS);
        ring.send("t", "a", "UNIQ_KEY\1a\2KEYS\1kk\2TIMER_DELAY_SEC\0015\2").response(ResponseCode.SUCCESS);
        assertEquals(List.of("b for good", "c"), ids(find("t", "k", 0, 5)));
        assertEquals(List.of("a"), ids(find("t", "a", 0, 5)));
        assertEquals(List.of(), ids(find("other", "k", 0, 5)));
        Matches first = find("t", "", 0, 2);
        assertEquals(List.of("c"), ids(find("t", "", Objects.requireNonNull(first.resumeAt()), 2)));

        List<Waiting> all = find("t", "", 0, 5).items();
        for (Waiting item : all) {
            WaitingDetail held = request(RequestCode.LOCATE_WAITING, place("t", item), WaitingDetail.class);
            assertEquals(item, held.waiting());
            assertEquals(item.id(), held.message().body().text());
            ring.handle(RecordJson.request(RequestCode.LOCATE_WAITING, place("other", item)))
                    .response(ResponseCode.QUERY_NOT_FOUND);
        }
        ring.timer.advance(30_000);
        all.forEach(item -> ring.handle(RecordJson.request(RequestCode.LOCATE_WAITING, place("t", item)))
                .response(ResponseCode.QUERY_NOT_FOUND));
    }

    @Test
    void fullPageRevealsNoDueTimeOfAnotherTopic() {
        ring.createTopic("other", 1);
        ring.send("t", "a", "UNIQ_KEY\1a\2TIMER_DELAY_SEC\0015\2").response(ResponseCode.SUCCESS);
        ring.send("other", "b", "UNIQ_KEY\1b\2TIMER_DELAY_SEC\0016\2").response(ResponseCode.SUCCESS);
        assertNull(find("t", "", 0, 1).resumeAt());
        assertNull(find("t", "none", 0, 0).resumeAt());
    }

    private static WaitingLocation place(String topic, Waiting item) {
        return new WaitingLocation(topic, false, item.position(), item.dueAt());
    }

    @Test
    void popGroupReceivesItsDeadLetterAgain() {
        send(0, "poison");
        for (int attempt = 0; attempt <= GroupConfig.DEFAULT_MAX_RETRIES; attempt++) {
            assertEquals(1, pop().size());
            ring.timer.advance(20_000);
        }
        long position = browse("%DLQ%g", -1, false, 1).messages().get(0).position();
        ring.handle(RecordJson.request(RequestCode.RESEND_DEAD_LETTER, new DeadLetterHeader("g", position)))
                .response(ResponseCode.SUCCESS);
        assertEquals(
                List.of("poison 0"),
                pop().stream()
                        .map(message -> TestRing.text(message) + " " + message.reconsumeTimes())
                        .toList());
        assertEquals(1, ring.messages("t").size());
    }

    private List<WireMessage> pop() {
        return TestRing.messages(ring.handle(
                        RequestCode.POP_MESSAGE,
                        new PopMessageHeader(
                                "g", "t", -1, 8, 10_000, 0, ring.timer.millis(), 0, null, null, false, null))
                .response(ResponseCode.SUCCESS));
    }

    private MessageBatch search(long fromMs, long toMs, int limit, BrowseFilter search) {
        Command request =
                RecordJson.request(RequestCode.BROWSE_TOPIC, new BrowseQuery("t", -1, fromMs, toMs, true, limit, 20));
        return RecordJson.decode(
                ring.handle(search.addTo(request))
                        .response(ResponseCode.SUCCESS)
                        .body(),
                MessageBatch.class);
    }

    private MessageBatch search(long before, String tag, String text) {
        return search(0, Long.MAX_VALUE, 50, new BrowseFilter(before, tag, text));
    }

    @Test
    void pagesGoBackFromTheEndOfATimeRange() {
        long startMs = ring.timer.millis();
        for (int i = 0; i < 10; i++) {
            send(i % 3, "m" + i);
            ring.timer.advance(1_000);
        }
        MessageBatch first = search(startMs + 2_000, startMs + 6_000, 3, BrowseFilter.ALL);
        assertEquals(List.of("m4", "m5", "m6"), texts(first));
        assertTrue(first.more());
        BrowseFilter rest =
                new BrowseFilter(Objects.requireNonNull(first.scanned()).position(), "", "");
        MessageBatch second = search(startMs + 2_000, startMs + 6_000, 3, rest);
        assertEquals(List.of("m2", "m3"), texts(second));
        assertFalse(second.more());
    }

    @Test
    void aFilterMatchesTheWholeTagAndAnyPartOfTheBody() {
        // The tags Aa and BB have the same hash.
        ring.send("t", "tea", "TAGS\1Aa\2").response(ResponseCode.SUCCESS);
        ring.send("t", "more tea", "TAGS\1BB\2").response(ResponseCode.SUCCESS);
        ring.send("t", "x".repeat(5_000) + "订单", "").response(ResponseCode.SUCCESS);
        assertEquals(List.of("tea"), texts(search(Long.MAX_VALUE, "Aa", "")));
        assertEquals(List.of("tea", "more tea"), texts(search(Long.MAX_VALUE, "", "tea")));
        assertEquals(List.of(), texts(search(Long.MAX_VALUE, "Aa", "more")));
        assertEquals(List.of("x".repeat(20)), texts(search(Long.MAX_VALUE, "", "订单")));
    }

    @Test
    void aFilterStopsAtItsLimitOfBytesAndContinuesFromThere() {
        send(0, "needle");
        long startMs = ring.timer.millis();
        for (int i = 1; i <= 200; i++) {
            ring.timer.advance(1);
            send(i % 3, "x".repeat(60_000));
        }
        MessageBatch first = search(Long.MAX_VALUE, "", "needle");
        assertEquals(List.of(), texts(first));
        assertTrue(first.more());
        ScanEnd end = Objects.requireNonNull(first.scanned());
        assertEquals(startMs + 200 - MessageBrowser.MAX_SCANNED_BYTES / 60_100, end.storedAt());
        MessageBatch second = search(end.position(), "", "needle");
        assertEquals(List.of("needle"), texts(second));
        assertFalse(second.more());
    }

    @Test
    void compressedBodiesAreSearchedAndChargedWithTheirFullSize() throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (DeflaterOutputStream zlib = new DeflaterOutputStream(body)) {
            zlib.write(("x".repeat(3 << 20) + "needle").getBytes(StandardCharsets.UTF_8));
        }
        for (int i = 0; i < 5; i++) {
            ring.handle(Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader("t", 0, ""))
                            .withField("f", Integer.toString(SysFlags.COMPRESSED))
                            .withBody(body.toByteArray()))
                    .response(ResponseCode.SUCCESS);
        }
        MessageBatch found = search(Long.MAX_VALUE, "", "needle");
        assertEquals(3, found.messages().size());
        assertTrue(found.more());
    }

    @Test
    void aTopicWithoutItsOwnRetentionShowsThatOfTheRing() {
        ring.createTopic("t", 1);
        assertEquals("default", topicRow().retention());
        assertEquals("3d", topicRow().effectiveRetention());
        assertEquals(true, topicRow().longerIfNeeded());

        ring.handle(Command.request(RequestCode.UPDATE_BROKER_CONFIG, Map.of())
                        .withBody("defaultTopicRetention=1d".getBytes(StandardCharsets.UTF_8)))
                .response(ResponseCode.SUCCESS);
        assertEquals("1d", topicRow().effectiveRetention());
        assertEquals(false, topicRow().longerIfNeeded());
    }

    private long topicBytes() {
        return Objects.requireNonNull(topicRow().bytes());
    }

    private TopicRow topicRow() {
        Detail<?, ?> topic = request(
                RequestCode.INSPECT_TOPIC, new TopicQuery("t", 0, 0), Detail.class, TopicRow.class, QueueSpan.class);
        return (TopicRow) topic.row();
    }

    @Test
    void theSizeOfASmallTopicIsExactAndThatOfALargeOneIsClose() {
        assertEquals(0, topicBytes());
        send(0, "x");
        long overhead = topicBytes() - 1;
        long bytes = overhead + 1;
        Random random = new Random(1);
        for (int count = 2; count <= 3_000; count++) {
            int size = 1 + random.nextInt(count);
            send(random.nextInt(3), "x".repeat(size));
            bytes += overhead + size;
            if (count == 1_000) {
                assertEquals(bytes, topicBytes());
            }
        }
        assertEquals((double) bytes, (double) topicBytes(), bytes * 0.15);
    }

    @Test
    void liveSettingsThatNoFileHasAreListedWithTheirDefaults() {
        Configuration listed = RecordJson.decode(
                ring.handle(Command.request(RequestCode.INSPECT_SETTINGS, Map.of()))
                        .response(ResponseCode.SUCCESS)
                        .body(),
                Configuration.class);
        assertEquals(
                List.of("32 default"),
                listed.settings().stream()
                        .filter(setting -> setting.key().equals("maxTransferCountOnMessageInMemory"))
                        .map(setting -> setting.value() + " " + setting.source())
                        .toList());
    }

    @Test
    void aFilterExaminesALimitedNumberOfSmallMessages() {
        int examined = MessageBrowser.MAX_SCANNED_BYTES / MessageBrowser.MIN_MESSAGE_BYTES;
        send(1, "needle 1");
        send(0, "needle 2");
        IntStream.range(1, examined).forEach(i -> send(i % 2, "x"));
        MessageBatch first = search(Long.MAX_VALUE, "", "needle");
        assertEquals(List.of("needle 2"), texts(first));
        assertEquals(
                List.of("needle 1"),
                texts(search(Objects.requireNonNull(first.scanned()).position(), "", "needle")));
    }
}
