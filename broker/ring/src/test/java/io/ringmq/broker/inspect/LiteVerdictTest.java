package io.ringmq.broker.inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.lite.LiteRing;
import io.ringmq.broker.lite.SubscriptionRequest.Kind;
import io.ringmq.broker.ring.Entry;
import io.ringmq.broker.twin.FakeConnection;
import io.ringmq.broker.twin.InMemoryRings;
import io.ringmq.remoting.body.HeartbeatBodies.MessageModel;
import io.ringmq.remoting.cluster.TopicRules;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.explain.Explanation;
import io.ringmq.server.explain.GroupExplainer;
import io.ringmq.server.explain.MessageExplainer;
import io.ringmq.server.explain.MessageFacts.State;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LiteVerdictTest {
    private final ExplainedRing test = new ExplainedRing(1);
    private final LiteRing lite = new LiteRing(test.ring, Entry.LEADER);

    @BeforeEach
    void startAfterTheElection() {
        test.ring.timer.advance(60_000);
    }

    @AfterEach
    void close() {
        test.close();
    }

    private void join(String client) {
        test.heartbeat(
                new FakeConnection(50_002), client, LiteRing.GROUP, LiteRing.PARENT, "*", MessageModel.LITE_SELECTIVE);
    }

    private Explanation explain() {
        return GroupExplainer.explain(test.rings, LiteRing.GROUP, false);
    }

    private List<String> codes() {
        return explain().findings().stream()
                .map(finding -> finding.text().code())
                .toList();
    }

    private State stateOf(int message) {
        long position = test.ring.messages(LiteRing.PARENT).get(message).physicalOffset();
        return new MessageExplainer(test.rings)
                .stored(InMemoryRings.RING, LiteRing.PARENT, position, "")
                .groups()
                .get(0)
                .state();
    }

    @Test
    void aMessageThatKeepsFailingIsNamedWithTheCommandThatSkipsIt() {
        join("one");
        lite.subscribe("one", "a", "b");
        lite.send("b0", "a0", "a1");
        lite.acknowledge(lite.receive("one").subList(0, 2));
        for (int attempt = 2; attempt <= 3; attempt++) {
            test.ring.timer.advance(LiteRing.INVISIBLE_MS + 100);
            assertEquals("a1", LiteRing.bodies(lite.receive("one")));
        }
        assertEquals(List.of("lite-blocked"), codes());
        assertEquals(
                "ringmq lite reset agents chat a --to 2",
                explain().findings().get(0).discardCommand());
        assertEquals(
                "ringmq group park agents chat --ring ring-0 --queue 0 --offset 2",
                explain().findings().get(0).command());
    }

    @Test
    void aBacklogWithoutASubscriberIsNoAlarm() {
        join("one");
        lite.subscribe("one", "a", "b");
        lite.send("a0");
        lite.sync("one", Kind.REMOVE, "a").result();
        test.ring.timer.advance(60_000);
        assertEquals(List.of("healthy", "lite-unsubscribed"), codes());
        assertTrue(explain().healthy());
    }

    @Test
    void aSubscriberThatDoesNotReceiveIsNamed() {
        join("one");
        lite.subscribe("one", "a");
        lite.send("a0");
        assertEquals(List.of("settling"), codes());
        test.ring.timer.advance(60_000);
        assertEquals(List.of("lite-unread"), codes());
    }

    @Test
    void consumersWithoutSubscriptionsAreToldToSubscribe() {
        join("one");
        lite.send("a0");
        test.ring.timer.advance(30_000);
        assertEquals(List.of("lite-no-subscriptions"), codes());
    }

    @Test
    void aGroupWhoseParentIsMissingIsNamed() {
        join("one");
        test.ring.handle(TopicRules.delete(LiteRing.PARENT)).response(ResponseCode.SUCCESS);
        assertEquals(List.of("lite-no-parent"), codes());
    }

    @Test
    void aConsumerThatDoesNotFitItsGroupIsNamed() {
        test.heartbeat(
                new FakeConnection(50_003), "lost", "unbound", LiteRing.PARENT, "*", MessageModel.LITE_SELECTIVE);
        assertEquals(
                "ringmq group change unbound --lite chat",
                GroupExplainer.explain(test.rings, "unbound", false)
                        .findings()
                        .get(0)
                        .command());
        test.heartbeat(
                new FakeConnection(50_004), "ordinary", LiteRing.GROUP, LiteRing.PARENT, "*", MessageModel.CLUSTERING);
        assertEquals(List.of("lite-wrong-consumer"), codes());
    }

    @Test
    void oneBlockedLiteTopicDoesNotHideAnother() {
        join("one");
        lite.subscribe("one", "a", "b");
        lite.send("a0", "b0");
        for (int attempt = 1; attempt <= 3; attempt++) {
            test.ring.timer.advance(LiteRing.INVISIBLE_MS + 100);
            assertEquals(2, lite.receive("one").size());
        }
        assertEquals(List.of("lite-blocked", "lite-blocked"), codes());
    }

    @Test
    void aMessageHasTheStateOfItsOwnLiteTopic() {
        lite.subscribe("one", "a");
        lite.subscribe("two", "b");
        lite.send("b0", "a0", "a1", "c0");
        lite.acknowledge(lite.receive("one").subList(0, 1));
        assertEquals(
                List.of(State.WAITING, State.CONSUMED, State.IN_FLIGHT, State.UNKNOWN),
                IntStream.range(0, 4).mapToObj(this::stateOf).toList());
    }

    @Test
    void theFirstMessageOfALiteTopicWaitsForASubscriberThatHasGoneAway() {
        lite.subscribe("one", "a", "b");
        lite.sync("one", Kind.REMOVE, "b").result();
        lite.sync("one", Kind.REMOVE_ALL).result();
        lite.send("b0");
        assertEquals(List.of("lite-unclaimed"), codes());

        lite.send("a0");
        assertEquals(List.of("no-consumer"), codes());
        assertEquals(1, explain().lag());
    }

    @Test
    void aLiteTopicWithoutMessagesIsForgottenAfterThreeDays() {
        lite.subscribe("one", "a");
        lite.sync("one", Kind.REMOVE_ALL).result();
        test.ring.timer.fastForward(TimeUnit.HOURS.toMillis(70));
        assertNotEquals(0, lite.view().bytes());

        test.ring.timer.fastForward(TimeUnit.HOURS.toMillis(4));
        assertEquals(0, lite.view().bytes());
    }

    @Test
    void aConsumerThatWorksThroughItsBatchIsNotBlamed() {
        join("one");
        lite.subscribe("one", "a");
        lite.send("a0", "a1", "a2", "a3");
        List<LiteRing.Received> batch = lite.hold("one", "attempt");
        for (int i = 0; i < 3; i++) {
            test.ring.timer.advance(10_000);
            lite.acknowledge(batch.subList(i, i + 1));
            assertFalse(codes().contains("lite-blocked"), codes()::toString);
        }
        test.ring.timer.advance(20_000);
        assertEquals(List.of("lite-blocked"), codes());
    }

    @Test
    void abandonedLiteTopicsDoNotHideOneThatIsNotRead() {
        join("one");
        for (int i = 0; i < 300; i++) {
            lite.subscribe("gone", "old" + i);
            lite.trySend("old" + i, "x").response(ResponseCode.SUCCESS);
        }
        lite.subscribe("one", "a");
        lite.send("a0");
        test.ring.timer.advance(60_000);
        assertEquals("lite-unread", codes().getFirst());
    }
}
