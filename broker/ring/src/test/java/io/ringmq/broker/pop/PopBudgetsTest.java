package io.ringmq.broker.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.budget.Budget;
import io.ringmq.broker.budget.ByteCost;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.Records;
import io.ringmq.remoting.body.PopBodies.RequestMode;
import io.ringmq.remoting.body.PopBodies.SetRequestModeBody;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PopBudgetsTest {
    private final TestRing ring = new TestRing();
    private final PopClient popping = new PopClient(ring);
    private final PopUsage usage = ring.parts().pops().usage();

    @BeforeEach
    void createTopic() {
        ring.createTopic("t", 1);
        ring.heapBytes = 4 << 20;
    }

    private void send(int count) {
        for (int i = 0; i < count; i++) {
            popping.send("m");
        }
    }

    private static void assertRefusedInTheEnd(String remark, IntFunction<Command> request) {
        Command response = request.apply(0);
        for (int i = 1; i < 1_000 && response.code() == ResponseCode.SUCCESS; i++) {
            response = request.apply(i);
        }
        assertEquals(ResponseCode.SYSTEM_BUSY, response.code());
        assertTrue(String.valueOf(response.remark()).contains(remark), response.remark());
    }

    @Test
    void userThatNeverAcknowledgesDoesNotBlockOtherUsers() {
        send(32);
        assertRefusedInTheEnd(
                "user greedy", i -> popping.pop("g" + i, i % 2 == 0, "greedy").response());
        popping.pop("cg", false, "modest").response(ResponseCode.SUCCESS);
    }

    @Test
    void withoutUsersAGroupThatNeverAcknowledgesDoesNotBlockOtherGroups() {
        send(400);
        assertRefusedInTheEnd(
                "group greedy", i -> popping.pop("greedy", false, null).response());
        popping.texts("cg");
        ring.timer.advance(PopClient.INVISIBLE_MS + 100);
        assertEquals(0, usage.messages.total());
        popping.texts("greedy");
    }

    @Test
    void withoutUsersManyGroupsThatNeverAcknowledgeDoNotBlockAnExistingGroup() {
        send(1);
        popping.texts("cg");
        send(100);
        assertRefusedInTheEnd(
                "popped messages is used up",
                i -> popping.pop("g" + i, false, null).response());
        popping.pop("g0", false, null).response(ResponseCode.SYSTEM_BUSY);

        assertEquals(32, popping.texts("cg").size());
        popping.pop("cg", false, null).response(ResponseCode.SYSTEM_BUSY);
    }

    @Test
    void popsThatAreNotYetAppliedCountTowardsTheirHalfOfTheReserve() {
        send(1);
        popping.texts("cg");
        send(1);
        Budget budget = ring.budgets().all().stream()
                .filter(each -> each.name().equals("popped messages"))
                .findFirst()
                .orElseThrow();
        ByteCost proposed =
                budget.cost(null, "other", budget.limitBytes() * 17 / 16).fromReserve();
        assertNull(budget.reserve(proposed));
        popping.pop("cg", false, null).response(ResponseCode.SYSTEM_BUSY);

        budget.settle(proposed, false);
        assertEquals(1, popping.texts("cg").size());
    }

    @Test
    void existingPopGroupsContinueWhenTheBudgetAdmitsNoNewGroups() {
        send(1);
        popping.texts("cg");
        assertRefusedInTheEnd("popped queues", this::setMode);
        popping.pop("new", false, null).response(ResponseCode.SYSTEM_BUSY);
        assertEquals(ResponseCode.SUCCESS, setMode(0).code());

        popping.send("next");
        assertEquals(List.of("next"), popping.texts("cg"));
        ring.timer.advance(PopClient.INVISIBLE_MS + 100);
        assertEquals(List.of("m", "next"), popping.texts("cg"));

        ring.propose(Records.deleteTopic("t"), Records.deleteTopic("%RETRY%cg+t"));
        assertEquals(0, usage.queues.total());
        assertEquals(0, usage.messages.total());
    }

    private Command setMode(int group) {
        return ring.handle(Command.request(RequestCode.SET_MESSAGE_REQUEST_MODE, Map.of())
                        .withBody(new SetRequestModeBody("t", "g" + group, RequestMode.POP, 0).encode()))
                .response();
    }
}
