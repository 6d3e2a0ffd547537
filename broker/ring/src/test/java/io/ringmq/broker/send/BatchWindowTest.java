package io.ringmq.broker.send;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.broker.call.BatchWindow;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.SendHeaders.SendMessageResponseHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** All sends arrive on one connection. Those of host 0 are its own, and the others are forwarded. */
class BatchWindowTest {
    private static final Command COSTLY = SendCostTest.batchOf(250, "", SendCostTest.keys(400));
    private static final Command CHEAP = SendCostTest.batchOf(2, "", "");
    private static final Command SINGLE = Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader("t", ""))
            .withBody(new byte[1]);

    private final TestRing ring = new TestRing();
    private final List<Reply> replies = new ArrayList<>();

    @BeforeEach
    void createTopic() {
        ring.createTopic("t", 1);
    }

    private Reply send(int host, Command request) {
        Reply reply = new Reply(ring.connection);
        Objects.requireNonNull(ring.ring().handlers().find(request.code()))
                .handler()
                .handle(host == 0 ? request : LeaderFields.relayedSend(request, "127.0.0." + host + ":1"), reply);
        return reply;
    }

    private void whileFull(Runnable action) {
        ring.beforeNextProposal(() -> {
            ring.beforeNextProposal(action);
            send(1, COSTLY);
        });
        ring.onWorker(() -> send(1, COSTLY));
    }

    @Test
    void otherClientsPassWaitingBatchesAndEachConnectionKeepsItsOrder() {
        whileFull(() -> replies.addAll(
                List.of(send(1, COSTLY), send(1, COSTLY), send(1, SINGLE), send(2, CHEAP), send(3, SINGLE))));
        assertEquals(
                List.of(501L, 753L, 1_003L, 751L, 0L),
                replies.stream()
                        .map(reply -> SendMessageResponseHeader.parse(reply.response(ResponseCode.SUCCESS))
                                .queueOffset())
                        .toList());
    }

    @Test
    void aForwardedBatchIsRefusedBeforeItsFollowerTimesOut() {
        whileFull(() -> {
            replies.addAll(List.of(send(1, CHEAP), send(1, SINGLE), send(0, CHEAP)));
            ring.timer.advance(BatchWindow.MAX_FORWARDED_WAIT_MS);
        });
        replies.get(0).response(ResponseCode.SYSTEM_BUSY);
        replies.get(1).response(ResponseCode.SUCCESS);
        replies.get(2).response(ResponseCode.SUCCESS);
        assertEquals(503, ring.view().maxOffset("t", 0));
    }

    @Test
    void onlyOneWayBatchesAreStoredAfterTheirClientHasLeft() {
        whileFull(() -> {
            replies.addAll(List.of(send(0, COSTLY), send(0, CHEAP.oneway())));
            ring.connection.close();
        });
        assertEquals(502, ring.view().maxOffset("t", 0));
    }

    @Test
    void anIllegalBatchDoesNotBlockTheQueue() {
        whileFull(() -> replies.addAll(
                List.of(send(1, SendCostTest.batchOf(250, "", SendCostTest.keys(401))), send(1, CHEAP))));
        replies.get(0).response(ResponseCode.MESSAGE_ILLEGAL);
        replies.get(1).response(ResponseCode.SUCCESS);
    }

    @Test
    void aFormerLeaderRedirectsWaitingBatches() {
        whileFull(() -> {
            replies.add(send(1, CHEAP));
            ring.stepDown();
        });
        replies.get(0).response(ResponseCode.SERVICE_NOT_AVAILABLE);
    }
}
