package io.ringmq.broker.reply;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.twin.ManualTimer;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DelayedAcknowledgementWireTest {
    private final TestRing ring = TestRing.behindOneAddress(10_911, new ManualTimer(1_700_000_000_000L));

    @BeforeEach
    void createTopic() {
        ring.createTopic("t", 1);
    }

    @AfterEach
    void close() {
        ring.close();
    }

    private static String properties(String id) {
        return "CORRELATION_ID\1" + id + "\2REPLY_TO_CLIENT\1c1\2";
    }

    @Test
    void stoppingNodeAcknowledgesARequestJustBeforeItsReplyOrAfterATimeout() {
        assertTrue(ring.ring().departure().prepare());
        Reply replied = ring.send("t", "question", properties("a"));
        Reply ignored = ring.send("t", "question", properties("b"));
        replied.assertPending();
        ring.connection.client = push -> {
            replied.response(ResponseCode.SUCCESS);
            return CompletableFuture.completedFuture(push.reply(ResponseCode.SUCCESS, null));
        };

        ring.handle(RequestCode.SEND_REPLY_MESSAGE, TestRing.sendHeader("DefaultCluster_REPLY_TOPIC", properties("a")))
                .response(ResponseCode.SUCCESS);
        ignored.assertPending();

        ring.timer.advance(DelayedAcknowledgementWire.MAX_DELAY_MS);
        ignored.response(ResponseCode.SUCCESS);
    }

    @Test
    void stopWaitsForTheReplyToAnAcknowledgedRequest() {
        ring.send("t", "question", properties("a")).response(ResponseCode.SUCCESS);
        assertFalse(ring.ring().departure().prepare());
        ring.send("t", "question", properties("b")).assertPending();

        ring.handle(RequestCode.SEND_REPLY_MESSAGE, TestRing.sendHeader("DefaultCluster_REPLY_TOPIC", properties("a")));

        assertTrue(ring.ring().departure().prepare());
    }

    @Test
    void stopDoesNotWaitLongForAReply() {
        ring.send("t", "question", properties("a")).response(ResponseCode.SUCCESS);
        ring.timer.advance(DelayedAcknowledgementWire.REPLY_WAIT_MS - 1);
        assertFalse(ring.ring().departure().prepare());

        ring.timer.advance(1);
        assertTrue(ring.ring().departure().prepare());
    }

    @Test
    void nodeThatWaitsForItsRingsAcknowledgesAtOnceUntilItLeaves() {
        assertTrue(ring.ring().departure().prepare());
        ring.timer.advance(10_000);
        ring.send("t", "question", properties("a")).response(ResponseCode.SUCCESS);

        ring.ring().departure().isOver(35_000);
        ring.send("t", "question", properties("b")).assertPending();
    }

    @Test
    void refusalsOrdinaryMessagesAndTheSdkAreNotDelayed() {
        assertTrue(ring.ring().departure().prepare());
        ring.send("t", "news", "").response(ResponseCode.SUCCESS);
        Command request = Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader("t", properties("a")));
        ring.handle(LeaderFields.redirectable(request), ring.connection).response(ResponseCode.SUCCESS);
        ring.send("t", "x".repeat(TestRing.MAX_BODY_BYTES + 1), properties("b")).response(ResponseCode.MESSAGE_ILLEGAL);
    }

    @Test
    void nothingIsDelayedBeforeTheStopOrWithoutABalancer() {
        ring.send("t", "question", properties("a")).response(ResponseCode.SUCCESS);
        try (TestRing direct = new TestRing()) {
            direct.createTopic("t", 1);
            assertTrue(direct.ring().departure().prepare());
            direct.send("t", "question", properties("a")).response(ResponseCode.SUCCESS);
        }
    }
}
