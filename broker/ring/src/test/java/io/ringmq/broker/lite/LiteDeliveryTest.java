package io.ringmq.broker.lite;

import static io.ringmq.broker.lite.LiteRing.GROUP;
import static io.ringmq.broker.lite.LiteRing.INVISIBLE_MS;
import static io.ringmq.broker.lite.LiteRing.PARENT;
import static io.ringmq.broker.lite.LiteRing.bodies;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.budget.Budget;
import io.ringmq.broker.call.RecordingOutcome;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.lite.LiteCommand.Start;
import io.ringmq.broker.lite.LiteRing.Received;
import io.ringmq.broker.lite.SubscriptionRequest.Kind;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.pop.ChangeInvisibleTimeOperation;
import io.ringmq.broker.pop.PopReceipt;
import io.ringmq.broker.pop.PopRequest;
import io.ringmq.broker.pop.PopResult;
import io.ringmq.broker.ring.Entry;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupBody;
import io.ringmq.remoting.cluster.GroupRules;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how the messages of lite topics reach their consumers, on the leader and through a follower. */
@ParameterizedClass
@EnumSource(Entry.class)
class LiteDeliveryTest {
    private final Entry at;
    private final LiteRing ring;

    LiteDeliveryTest(Entry at) {
        this.at = at;
        ring = new LiteRing(at);
    }

    private static List<Integer> deliveries(List<Received> messages) {
        return messages.stream().map(Received::deliveries).toList();
    }

    @Test
    void aClientReceivesOnlyItsLiteTopicsEachUnderItsOwnOffsets() {
        ring.send("a0", "b0", "c0", "a1", "b1");
        ring.subscribe("one", "a", "b");
        List<Received> messages = ring.receive("one");
        assertEquals("a0 a1 b0 b1", bodies(messages));
        assertEquals(
                List.of(0L, 1L, 0L, 1L),
                messages.stream().map(each -> each.receipt().offset()).toList());
        assertEquals("", ring.consume("stranger"));
    }

    @Test
    void aLiteTopicHasOneBatchInFlightAndDoesNotHoldUpTheOthers() {
        ring.subscribe("one", "a", "b");
        ring.subscribe("two", "a", "b");
        ring.send("a0");
        List<Received> first = ring.receive("one");
        ring.send("a1", "b0");
        assertEquals("b0", ring.consume("two"));
        ring.acknowledge(first);
        assertEquals("a1", ring.consume("two"));
    }

    @Test
    void liteTopicsTakeTurns() {
        ring.subscribe("one", "a", "b");
        ring.send("a0", "a1", "a2", "b0");
        List<Received> first = ring.receive("one", 1);
        ring.acknowledge(first);
        assertEquals("a0 b0", bodies(first) + " " + bodies(ring.receive("one", 1)));
    }

    @Test
    void aLiteTopicAtRestTakesNoHeap() {
        ring.subscribe("one", "a");
        ring.send("a0");
        long before = poppedBytes();
        List<Received> messages = ring.receive("one");
        assertTrue(poppedBytes() > before);
        ring.acknowledge(messages);
        assertEquals(before, poppedBytes());

        ring.send("a1");
        assertEquals("a1", bodies(ring.receive("one")));
        ring.leader.timer.advance(INVISIBLE_MS + 10);
        assertEquals(before, poppedBytes(), "an abandoned batch leaves the heap too");
    }

    private long poppedBytes() {
        return ring.leader.budgets().all().stream()
                .filter(budget -> budget.name().startsWith("popped"))
                .mapToLong(Budget::usedBytes)
                .sum();
    }

    @Test
    void aWaitingPopIsWokenByASendASubscriptionAndTheEndOfAnInvisibleTime() {
        ring.send("a0");
        RecordingOutcome<PopResult> waiting = ring.await("one");
        waiting.assertPending();
        ring.subscribe("one", "a", "b");
        assertEquals("a0", bodies(LiteRing.messages(waiting)));

        waiting = ring.await("one");
        ring.leader.timer.advance(INVISIBLE_MS + 10);
        ring.acknowledge(LiteRing.messages(waiting));
        assertEquals("a0", bodies(LiteRing.messages(waiting)));

        waiting = ring.await("one");
        ring.send("b0");
        assertEquals("b0", bodies(LiteRing.messages(waiting)));
    }

    @Test
    void aWaitingPopGetsNothingOnceItsGroupIsSwitchedOff() {
        ring.subscribe("one", "a");
        RecordingOutcome<PopResult> waiting = ring.await("one");
        ring.leader
                .handle(GroupRules.change(
                        SubscriptionGroupBody.decode(ring.leader
                                .handle(GroupRules.get(LiteRing.GROUP))
                                .response(ResponseCode.SUCCESS)
                                .body()),
                        new GroupRules.Change(false, null, null, null, null, null)))
                .response(ResponseCode.SUCCESS);
        ring.send("a0");
        waiting.refusal(Reason.FORBIDDEN);
    }

    /** apache/rocketmq#11191. */
    @Test
    void aMessageThatArrivesDuringAnAcknowledgementIsDelivered() {
        ring.subscribe("one", "a");
        ring.send("a0");
        List<Received> first = ring.receive("one");
        RecordingOutcome<PopResult> waiting = ring.await("one");
        ring.leader.beforeNextProposal(() -> ring.trySend("a", "a1"));
        ring.acknowledge(first);
        assertEquals("a1", bodies(LiteRing.messages(waiting)));
    }

    @Test
    void aTakeThatLosesItsSubscriptionDeliversNothingAndLeavesTheLiteTopicReady() {
        ring.subscribe("one", "a");
        ring.subscribe("two", "a");
        ring.send("a0");
        ring.leader.beforeNextProposal(() -> ring.leader.propose(new LiteCommand.Subscribe(
                        ring.parent().id(), GROUP, "one", LiteCommand.Action.REMOVE, Start.PROGRESS, 0, List.of("a"))
                .toRecord()));
        assertEquals("", ring.consume("one"));
        assertEquals("a0", ring.consume("two"));
    }

    @Test
    void subscriptionsBatchesAndAttemptsSurviveAFailover() {
        ring.subscribe("one", "a");
        ring.send("a0", "a1", "a2");
        ring.acknowledge(ring.receive("one").subList(0, 1));
        ring.leader.timer.advance(INVISIBLE_MS + 10);
        ring.send("a3");
        ring.failOver();
        List<Received> second = ring.receive("one");
        assertEquals("a1 a2 a3", bodies(second));
        assertEquals(List.of(1, 1, 0), deliveries(second));

        ring.failOver();
        assertEquals("", ring.consume("one"), "the batch is still in flight");
        ring.acknowledge(second.subList(0, 1));
        ring.leader.timer.advance(INVISIBLE_MS + 10);
        assertEquals(List.of(2, 1), deliveries(ring.receive("one")));
    }

    @Test
    void aSuspensionHidesTheWholeBatchAndIsNoAttempt() {
        ring.subscribe("one", "a");
        ring.send("a0", "a1");
        PopReceipt first = ring.hold("one", "x").get(0).receipt();
        ring.call
                .run(ring.pops().change(), new ChangeInvisibleTimeOperation.Request(first, 1_000, true))
                .result();
        ring.leader.timer.advance(900);
        assertEquals("", ring.consume("one"));
        ring.leader.timer.advance(200);
        List<Received> again = ring.receive("one");
        assertEquals("a0 a1", bodies(again));
        assertEquals(List.of(0, 0), deliveries(again));
    }

    @Test
    void aLateReportOfALostResponseDoesNotEndASuspension() {
        ring.subscribe("one", "a");
        ring.send("a0");
        PopReceipt lost = ring.hold("one", "attempt").get(0).receipt();
        PopReceipt repeated = ring.hold("one", "attempt").get(0).receipt();
        ring.call
                .run(ring.pops().change(), new ChangeInvisibleTimeOperation.Request(repeated, INVISIBLE_MS, true))
                .result();

        ring.call.run(ring.pops().reportLost(), lost).result();
        ring.leader.timer.advance(INVISIBLE_MS / 2);

        assertEquals("", bodies(ring.receive("one")));
        ring.leader.timer.advance(INVISIBLE_MS);
        assertEquals("a0", bodies(ring.receive("one")));
    }

    @Test
    void messagesWithoutRetriesComeAloneAndBecomeDeadLettersUnderTheirName() {
        ring.subscribe("one", "a");
        ring.send("b0", "a0");
        for (int attempt = 0; attempt < 3; attempt++) {
            assertEquals("a0", bodies(ring.receive("one")));
            ring.leader.timer.advance(INVISIBLE_MS + 10);
        }
        ring.send("a1");
        List<Received> exhausted = ring.receive("one");
        assertEquals(List.of(3), deliveries(exhausted));
        ring.call.run(ring.pops().deadLetter(), exhausted.get(0).receipt()).result();
        ring.call.run(ring.pops().deadLetter(), exhausted.get(0).receipt()).refusal(Reason.NOT_IN_FLIGHT);

        String deadLetters = TopicNames.deadLetter(GROUP);
        assertEquals(1, ring.leader.view().maxOffset(deadLetters, 0));
        WireMessage dead =
                MessageLayout.read(new StoredMessages(ring.leader.group().log(), ring.leader.view())
                        .read(ring.leader.view().read(deadLetters, 0, 0, 1)));
        assertEquals("a0", TestRing.text(dead));
        assertEquals("a", MessageProperties.find(dead.properties(), PropertyNames.LITE_TOPIC));
        assertEquals("a1", ring.consume("one"));
    }

    @Test
    void aMessageBehindAnUnacknowledgedOneBecomesADeadLetterOnce() {
        ring.subscribe("one", "a");
        ring.send("a0", "a1", "a2");
        for (int attempt = 0; attempt < 2; attempt++) {
            List<Received> batch = ring.receive("one");
            assertEquals(List.of(attempt, attempt, attempt), deliveries(batch));
            var _ = ring.call.run(ring.pops().deadLetter(), batch.get(1).receipt());
            ring.leader.timer.advance(INVISIBLE_MS + 10);
            ring.failOver();
        }
        List<Received> last = ring.receive("one");
        ring.call.run(ring.pops().deadLetter(), last.get(2).receipt()).result();

        assertEquals(2, ring.leader.view().maxOffset(TopicNames.deadLetter(GROUP), 0));
    }

    @Test
    void aRepeatedAttemptGetsAllItsBatchesAgainUnderTheSameReceipts() {
        ring.subscribe("one", "a", "b");
        ring.send("a0", "b0");
        List<Received> lost = ring.hold("one", "x");
        ring.failOver();
        List<Received> again = new ArrayList<>(ring.hold("one", "x"));
        ring.leader.timer.advance(1_100);
        again.addAll(ring.hold("one", "y"));
        assertEquals(Set.copyOf(lost), Set.copyOf(again));
        assertEquals("", bodies(ring.hold("one", "z")));
    }

    @Test
    void theBatchOfAHolderThatHasLeftGoesToAnotherSubscriber() {
        ring.subscribe("one", "a");
        ring.subscribe("two", "a");
        ring.send("a0");
        assertEquals("a0", bodies(ring.hold("one", "x")));
        ring.leader.timer.advance(10_000);
        assertEquals("", ring.consume("two"));
        ring.leader.timer.advance(25_000);
        assertEquals("a0", ring.consume("two"));
    }

    /** apache/rocketmq#11163 and #10929. */
    @Test
    void aWildcardGroupReceivesOldAndNewLiteTopicsWithoutASubscription() {
        ring.send("a0");
        ring.bind(GROUP, "lite.sub.wildcard=true").response(ResponseCode.SUCCESS);
        ring.leader.timer.advance(100);
        assertEquals("a0", ring.consume("one"));

        RecordingOutcome<PopResult> waiting = ring.await("two");
        ring.send("b0");
        assertEquals("b0", bodies(LiteRing.messages(waiting)));
        ring.sync("one", Kind.ADD, "a").refusal(Reason.INVALID);
        ring.sync("one", Kind.REPLACE).result();
    }

    @Test
    void aLiteGroupRefusesOrdinaryConsumersAndAnOrdinaryGroupLiteOnes() {
        PopRequest ordinary = new PopRequest(GROUP, PARENT, -1, 1, 1_000, 0, true, null, null, false, false, null, "");
        assertTrue(ring.pop(ordinary).refusal(Reason.FORBIDDEN).text().contains("only lite consumers"));
        ring.bind("cg").response(ResponseCode.SUCCESS);
        ring.leader.pull(TestRing.pullHeader(PARENT, 0, "*")).response(ResponseCode.NO_PERMISSION);
        PopRequest lite = PopRequest.ofLiteTopics("other", PARENT, "one", 1, 1_000, 0, null, false);
        assertTrue(
                ring.pop(lite).refusal(Reason.UNKNOWN_GROUP).text().contains("ringmq group create other --lite chat"));
    }

    @Test
    void anEvictedClientFinishesItsBatchBeforeItsSuccessorBegins() {
        LiteRing exclusive = new LiteRing(at, "lite.sub.model=Exclusive", "lite.sub.reset.offset.exclusive=true");
        exclusive.subscribe("one", "a");
        exclusive.send("a0");
        assertEquals("a0", exclusive.consume("one"));
        exclusive.send("a1");
        List<Received> last = exclusive.receive("one");
        exclusive.subscribe("two", "a");
        assertEquals("", exclusive.consume("two"));
        exclusive.acknowledge(last);
        assertEquals("", exclusive.consume("one"));
        assertEquals("a0 a1", exclusive.consume("two"), "the acknowledgement does not undo the rewind");
    }
}
