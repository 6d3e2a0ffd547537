package io.ringmq.broker.lookup;

import static io.ringmq.broker.ring.CompactedTopic.changes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.broker.ring.CompactedTopic;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.console.inspect.Json;
import io.ringmq.console.inspect.Queries.BrowseQuery;
import io.ringmq.console.inspect.Queries.MessageQuery;
import io.ringmq.console.inspect.Queries.QueueQuery;
import io.ringmq.console.inspect.Reports.Found;
import io.ringmq.console.inspect.Reports.Logged;
import io.ringmq.remoting.header.QueryHeaders.QueryMessageHeader;
import io.ringmq.remoting.header.QueryHeaders.ViewMessageHeader;
import io.ringmq.remoting.header.SendHeaders.ConsumerSendMessageBackHeader;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests that name a message by its place in the log, when only its row is left. The rows are 1, 3 and 5; the log has 6 and 7. */
class RowLookupsTest {
    private final TestRing ring = new TestRing();
    private final List<WireMessage> sent;

    RowLookupsTest() {
        CompactedTopic topic = CompactedTopic.createIn(ring);
        topic.write("a=1", "b=1", "a=2", "a=3", "c=1", "c=2");
        sent = ring.messages("t");
        topic.loseLog();
        topic.write("d=1", "d=2");
    }

    @AfterEach
    void close() {
        ring.close();
    }

    private long position(int offset) {
        return sent.get(offset).physicalOffset();
    }

    private <T> T ask(int code, Record query, Class<T> type) {
        return Json.decode(
                ring.handle(Json.request(code, query))
                        .answer(ResponseCode.SUCCESS)
                        .body(),
                type);
    }

    private List<Long> offsets(int code, Record query) {
        return ask(code, query, Found.class).messages().stream()
                .map(message -> message.offset())
                .toList();
    }

    private List<Long> browsed(long after, long fromMs, boolean newest, int limit) {
        return offsets(
                RequestCode.BROWSE_TOPIC, new BrowseQuery("t", after, fromMs, Long.MAX_VALUE, newest, limit, 20));
    }

    @Test
    void byIdWithTheTopic() {
        for (int offset : List.of(1, 3, 5)) {
            Command answer = ring.handle(RequestCode.VIEW_MESSAGE_BY_ID, new ViewMessageHeader("t", position(offset)))
                    .answer(ResponseCode.SUCCESS);
            assertEquals(changes(List.of(sent.get(offset))), changes(TestRing.messages(answer)));
        }
        for (ViewMessageHeader none : List.of(
                new ViewMessageHeader("t", position(2)),
                new ViewMessageHeader("t", position(3) + 1),
                new ViewMessageHeader("t", -1),
                new ViewMessageHeader("filler", position(3)),
                new ViewMessageHeader(null, position(3)))) {
            ring.handle(RequestCode.VIEW_MESSAGE_BY_ID, none).answer(ResponseCode.SYSTEM_ERROR);
        }
    }

    @Test
    void byKey() {
        assertEquals(List.of("3:a=3"), changes(TestRing.messages(byKey("a", 0, ResponseCode.SUCCESS))));
        assertEquals(List.of("7:d=2", "6:d=1"), changes(TestRing.messages(byKey("d", 0, ResponseCode.SUCCESS))));
        byKey("a", ring.timer.millis(), ResponseCode.QUERY_NOT_FOUND);
        byKey("a\u0001", 0, ResponseCode.QUERY_NOT_FOUND);
    }

    private Command byKey(String key, long fromMs, int expectedCode) {
        return ring.handle(
                        RequestCode.QUERY_MESSAGE,
                        new QueryMessageHeader("t", key, 32, fromMs, Long.MAX_VALUE, false, null, null))
                .answer(expectedCode);
    }

    @Test
    void aRowIsSentBack() {
        ring.handle(
                        RequestCode.CONSUMER_SEND_MSG_BACK,
                        new ConsumerSendMessageBackHeader(position(3), "cg", -1, null, "t", false, null))
                .answer(ResponseCode.SUCCESS);

        assertEquals(List.of("0:a=3"), changes(ring.messages(TopicNames.deadLetter("cg"))));
    }

    @Test
    void theConsoleBrowsesAcrossGapsInBothDirections() {
        assertEquals(List.of(1L, 3L, 5L, 6L, 7L), browsed(-1, 0, false, 10));
        assertEquals(List.of(3L, 5L, 6L, 7L), browsed(-1, 0, true, 4));
        assertEquals(List.of(5L, 6L), browsed(position(3), 0, false, 2));
        assertEquals(List.of(3L), browsed(-1, sent.get(2).storeTimestampMs(), false, 1));
        assertEquals(List.of(3L, 5L, 6L), offsets(RequestCode.BROWSE_QUEUE, new QueueQuery("t", 0, 2, 3)));
    }

    @Test
    void theConsoleOpensARow() {
        Logged row = ask(RequestCode.LOCATE_MESSAGE, new MessageQuery("t", position(3), 20), Logged.class);

        assertEquals("3", row.message().body().text());
        assertEquals(Logged.NO_ENTRY, row.logIndex());
    }
}
