package io.ringmq.broker.topic;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.ringmq.broker.call.BatchWindow;
import io.ringmq.broker.call.ListWindow;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.body.TopicBodies.DeleteListBody;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ListWindowTest {
    private final TestRing ring = new TestRing();
    private final List<Reply> replies = new ArrayList<>();

    private static Command deletion(String topic) {
        return Command.request(RequestCode.DELETE_TOPIC_IN_BROKER_LIST, Map.of())
                .withBody(new DeleteListBody(List.of(topic), List.of(), true).encode());
    }

    private Reply send(Command request) {
        Reply reply = new Reply(ring.connection);
        Objects.requireNonNull(ring.ring().handlers().find(request.code()))
                .handler()
                .handle(request, reply);
        return reply;
    }

    private void whileInFlight(int lists, Runnable action) {
        ring.beforeNextProposal(lists == 1 ? action : () -> whileInFlight(lists - 1, action));
        send(deletion("other"));
    }

    @Test
    void aListWaitsForOthersAndChangesNothingIfItTimesOut() {
        ring.createTopic("direct", 1);
        ring.createTopic("forwarded", 1);
        ring.onWorker(() -> whileInFlight(ListWindow.MAX_LISTS, () -> {
            replies.add(send(deletion("direct")));
            replies.add(send(LeaderFields.redirectable(deletion("forwarded"))));
            replies.add(send(deletion("t").withBody(new byte[] {'['})));
            replies.forEach(Reply::assertPending);
            ring.timer.advance(BatchWindow.MAX_FORWARDED_WAIT_MS);
        }));
        replies.get(0).response(ResponseCode.SUCCESS);
        replies.get(1).response(ResponseCode.SYSTEM_BUSY);
        replies.get(2).response(ResponseCode.INVALID_PARAMETER);
        assertNull(ring.view().topic("direct"));
        assertNotNull(ring.view().topic("forwarded"));
    }

    @Test
    void malformedListsLeaveTheWindow() {
        for (int i = 0; i <= ListWindow.MAX_LISTS; i++) {
            ring.handle(deletion("t").withBody(new byte[] {'['})).response(ResponseCode.INVALID_PARAMETER);
        }
    }
}
