package io.ringmq.broker.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.twin.FakeConnection;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.body.PopBodies.BatchAck;
import io.ringmq.remoting.body.PopBodies.BatchAckBody;
import io.ringmq.remoting.header.PopHeaders.AckMessageHeader;
import io.ringmq.remoting.header.PopHeaders.ChangeInvisibleTimeHeader;
import io.ringmq.remoting.header.PopHeaders.ChangeInvisibleTimeResponseHeader;
import io.ringmq.remoting.header.PopHeaders.NotificationHeader;
import io.ringmq.remoting.header.PopHeaders.NotificationResponseHeader;
import io.ringmq.remoting.header.PopHeaders.PollingInfoHeader;
import io.ringmq.remoting.header.PopHeaders.PopMessageHeader;
import io.ringmq.remoting.header.PopHeaders.PopMessageResponseHeader;
import io.ringmq.remoting.message.ReceiptHandle;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OrderedPopHandlersTest {
    private static final long INVISIBLE_MS = 10_000;

    private final TestRing ring = new TestRing();

    @BeforeEach
    void createTopic() {
        ring.createTopic("t", 1);
    }

    private static PopMessageHeader header(int maxMessages, long pollMs, @Nullable String attemptId) {
        return new PopMessageHeader(
                "cg",
                "t",
                -1,
                maxMessages,
                INVISIBLE_MS,
                pollMs,
                0,
                PopMessageHeader.INIT_MIN,
                "TAG",
                "*",
                true,
                attemptId);
    }

    private Reply pop(int maxMessages, long pollMs) {
        return pop(maxMessages, pollMs, 1);
    }

    private Reply pop(int maxMessages, long pollMs, int port) {
        return ring.handle(
                Command.request(RequestCode.POP_MESSAGE, header(maxMessages, pollMs, null)), new FakeConnection(port));
    }

    private Command popped(int maxMessages) {
        return pop(maxMessages, 0).response(ResponseCode.SUCCESS);
    }

    private void assertNothing() {
        pop(32, 0).response(ResponseCode.PULL_NOT_FOUND);
    }

    private void send(String... bodies) {
        for (String body : bodies) {
            ring.send("t", body, "").response(ResponseCode.SUCCESS);
        }
    }

    private static List<String> texts(Command response) {
        return TestRing.messages(response).stream().map(TestRing::text).toList();
    }

    /** Builds the handle as stock clients do. */
    private static ReceiptHandle handle(Command response, long offset) {
        PopMessageResponseHeader header = PopMessageResponseHeader.parse(response);
        String start = String.valueOf(header.startOffsetInfo()).split(" ", -1)[2];
        return new ReceiptHandle(
                Long.parseLong(start),
                header.popTimeMs(),
                header.invisibleMs(),
                header.reviveQueueId(),
                "0",
                "ring-0",
                0,
                offset);
    }

    private Reply ack(ReceiptHandle handle) {
        return ring.handle(
                RequestCode.ACK_MESSAGE,
                new AckMessageHeader("cg", "t", handle.queueId(), handle.encode(), handle.offset()));
    }

    private void acked(Command response, long... offsets) {
        for (long offset : offsets) {
            ack(handle(response, offset)).response(ResponseCode.SUCCESS);
        }
    }

    private ChangeInvisibleTimeResponseHeader changed(ReceiptHandle handle, long invisibleMs) {
        return ChangeInvisibleTimeResponseHeader.parse(
                change(handle, invisibleMs).response(ResponseCode.SUCCESS));
    }

    private Reply change(ReceiptHandle handle, long invisibleMs) {
        return ring.handle(
                RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                new ChangeInvisibleTimeHeader(
                        "cg", "t", handle.queueId(), handle.encode(), handle.offset(), invisibleMs));
    }

    @Test
    void onlyOneBatchIsInFlightAtATime() {
        send("a", "b", "c");
        Command first = popped(2);
        PopMessageResponseHeader responseHeader = PopMessageResponseHeader.parse(first);
        assertEquals(List.of("a", "b"), texts(first));
        assertEquals(ReceiptHandle.IN_ORDER, responseHeader.reviveQueueId());
        assertEquals("0 0 0", responseHeader.startOffsetInfo());
        assertEquals("0 0 0,1", responseHeader.msgOffsetInfo());
        assertEquals("0 0 0", responseHeader.orderCountInfo());
        assertNothing();
        acked(first, 1);
        assertNothing();
        assertEquals(0, ring.view().committedOffset("cg", "t", 0));
        acked(first, 0);
        assertEquals(2, ring.view().committedOffset("cg", "t", 0));
        Command second = popped(2);
        assertEquals(List.of("c"), texts(second));
        acked(second, 2);
        assertEquals(0, ring.parts().pops().inFlight());
    }

    @Test
    void unacknowledgedMessagesAreRedeliveredInOrder() {
        send("a", "b", "c");
        Command first = popped(2);
        acked(first, 0);
        ring.timer.advance(INVISIBLE_MS - 1);
        assertNothing();
        ring.timer.advance(1);
        Command again = popped(32);
        assertEquals(List.of("b", "c"), texts(again));
        assertEquals("0 qo0%1 1;0 0 0", PopMessageResponseHeader.parse(again).orderCountInfo());
        ack(handle(first, 1)).response(ResponseCode.NO_MESSAGE);
        ring.timer.advance(INVISIBLE_MS);
        Command third = popped(32);
        assertEquals(
                "0 qo0%1 2;0 qo0%2 1;0 0 1",
                PopMessageResponseHeader.parse(third).orderCountInfo());
        acked(third, 1, 2);
        ring.timer.advance(10 * INVISIBLE_MS);
        assertNothing();
        assertNull(ring.view().topic("%RETRY%cg+t"), "nothing leaves its place");
    }

    @Test
    void postponedMessageBlocksTheFollowingOnes() {
        send("a", "b", "c", "d");
        Command first = popped(3);
        acked(first, 0, 2);
        ring.timer.advance(1_000);
        ReceiptHandle handle = handle(first, 1);
        ChangeInvisibleTimeResponseHeader changed = changed(handle, 3_000);
        assertEquals(handle.popTimeMs(), changed.popTimeMs());
        assertEquals(4_000, changed.invisibleMs());
        assertEquals(ReceiptHandle.IN_ORDER, changed.reviveQueueId());
        ring.timer.advance(2_999);
        assertNothing();
        ring.timer.advance(1);
        Command again = popped(3);
        assertEquals(List.of("b", "c", "d"), texts(again));
        acked(again, 1, 2, 3);
        ack(handle(again, 1)).response(ResponseCode.SUCCESS);
        change(handle(again, 1), 5).response(ResponseCode.NO_MESSAGE);
    }

    @Test
    void handleBuiltFromAChangeIsValid() {
        send("a", "b");
        Command first = popped(2);
        ChangeInvisibleTimeResponseHeader changed = changed(handle(first, 1), 60_000);
        ReceiptHandle renamed = new ReceiptHandle(
                1, changed.popTimeMs(), changed.invisibleMs(), changed.reviveQueueId(), "0", "ring-0", 0, 1);
        acked(first, 0);
        ack(renamed).response(ResponseCode.SUCCESS);
        assertEquals(2, ring.view().committedOffset("cg", "t", 0));
    }

    @Test
    void waitingPopIsServedWhenTheQueueIsFree() {
        send("a", "b", "c");
        Command first = popped(1);
        Reply acknowledged = pop(1, 20_000, 2);
        acknowledged.assertPending();
        acked(first, 0);
        assertEquals(List.of("b"), texts(acknowledged.response(ResponseCode.SUCCESS)));
        Reply over = pop(1, 20_000, 3);
        ring.timer.advance(INVISIBLE_MS - 1);
        over.assertPending();
        ring.timer.advance(1);
        Command again = over.response(ResponseCode.SUCCESS);
        assertEquals(List.of("b"), texts(again));
        Reply given = pop(1, 20_000, 4);
        changed(handle(again, 1), 50);
        ring.timer.advance(49);
        given.assertPending();
        ring.timer.advance(1);
        assertEquals(List.of("b"), texts(given.response(ResponseCode.SUCCESS)));
        Reply late = pop(1, 200, 5);
        ring.timer.advance(200);
        late.response(ResponseCode.POLLING_TIMEOUT);
    }

    @Test
    void repeatedAttemptGetsTheSameMessages() {
        send("a", "b");
        Reply first = ring.handle(RequestCode.POP_MESSAGE, header(1, 0, "one"));
        Reply again = ring.handle(RequestCode.POP_MESSAGE, header(1, 0, "one"));
        assertEquals(List.of("a"), texts(again.response(ResponseCode.SUCCESS)));
        ring.handle(RequestCode.POP_MESSAGE, header(1, 0, "two")).response(ResponseCode.PULL_NOT_FOUND);
        ack(handle(first.response(), 0)).response(ResponseCode.NO_MESSAGE);
        acked(again.response(), 0);
        ring.handle(RequestCode.POP_MESSAGE, header(1, 0, "x".repeat(256))).response(ResponseCode.INVALID_PARAMETER);
    }

    @Test
    void acknowledgesInBatches() {
        send("a", "b", "c");
        Command response = popped(3);
        long popTimeMs = PopMessageResponseHeader.parse(response).popTimeMs();
        batch(popTimeMs, 0L, 2L).response(ResponseCode.SUCCESS);
        assertNothing();
        batch(popTimeMs, 1L).response(ResponseCode.SUCCESS);
        batch(popTimeMs, 1L).response(ResponseCode.SUCCESS);
        assertEquals(3, ring.view().committedOffset("cg", "t", 0));
        batch(popTimeMs, 3L).response(ResponseCode.NO_MESSAGE);
    }

    private Reply batch(long popTimeMs, Long... offsets) {
        BatchAck ack =
                new BatchAck("cg", "t", "0", 0, 0, ReceiptHandle.IN_ORDER, popTimeMs, INVISIBLE_MS, List.of(offsets));
        return ring.handle(Command.request(RequestCode.BATCH_ACK_MESSAGE, new PollingInfoHeader("t", "cg"))
                .withBody(new BatchAckBody("ring-0", List.of(ack)).encode()));
    }

    @Test
    void aNotificationWaitsForTheQueueToBeFree() {
        send("a", "b");
        Command first = popped(1);
        NotificationHeader header = new NotificationHeader("cg", "t", -1, 15_000, 0, true, null, null, null);
        Reply waiting = ring.handle(RequestCode.NOTIFICATION, header);
        send("c");
        waiting.assertPending();
        acked(first, 0);
        assertTrue(NotificationResponseHeader.parse(waiting.response(ResponseCode.SUCCESS))
                .hasMessage());
        popped(1);
        Reply over = ring.handle(RequestCode.NOTIFICATION, header);
        ring.timer.advance(INVISIBLE_MS);
        assertTrue(NotificationResponseHeader.parse(over.response(ResponseCode.SUCCESS))
                .hasMessage());
        popped(32);
        Reply none = ring.handle(
                RequestCode.NOTIFICATION, new NotificationHeader("cg", "t", -1, 500, 0, true, null, null, null));
        ring.timer.advance(500);
        assertFalse(NotificationResponseHeader.parse(none.response(ResponseCode.SUCCESS))
                .hasMessage());
    }

    @Test
    void messagesWithOtherTagsCountAsConsumed() {
        ring.send("t", "a", "TAGS\1red\2");
        ring.send("t", "b", "TAGS\1blue\2");
        ring.send("t", "c", "TAGS\1red\2");
        ring.send("t", "d", "TAGS\1blue\2");
        PopMessageHeader blue = new PopMessageHeader(
                "cg", "t", 0, 32, INVISIBLE_MS, 0, 0, PopMessageHeader.INIT_MIN, "TAG", "blue", true, null);
        Command response = ring.handle(RequestCode.POP_MESSAGE, blue).response(ResponseCode.SUCCESS);
        assertEquals("0 0 1,3", PopMessageResponseHeader.parse(response).msgOffsetInfo());
        acked(response, 1);
        assertEquals(3, ring.view().committedOffset("cg", "t", 0));
        acked(response, 3);
        assertEquals(4, ring.view().committedOffset("cg", "t", 0));
    }

    private Command poppedUnordered() {
        PopMessageHeader header = new PopMessageHeader(
                "cg", "t", -1, 1, INVISIBLE_MS, 0, 0, PopMessageHeader.INIT_MIN, "TAG", "*", false, null);
        return ring.handle(RequestCode.POP_MESSAGE, header).response(ResponseCode.SUCCESS);
    }

    @Test
    void acknowledgementCanBeRetriedWhileAnEarlierUnorderedPopIsInFlight() {
        send("a", "b");
        assertEquals(List.of("a"), texts(poppedUnordered()));

        acked(popped(1), 1, 1);
    }

    @Test
    void acknowledgementFailsOnceAnUnorderedPopHasTakenTheMessage() {
        send("a");
        Command expired = popped(1);
        ring.timer.advance(INVISIBLE_MS + 1_000);
        assertEquals(List.of("a"), texts(poppedUnordered()));

        ack(handle(expired, 0)).response(ResponseCode.NO_MESSAGE);
    }
}
