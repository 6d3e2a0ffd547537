package io.ringmq.broker.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ringmq.broker.call.Done;
import io.ringmq.broker.call.RecordingOutcome;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.call.TestCall;
import io.ringmq.broker.pop.PopResult.Batch;
import io.ringmq.broker.pop.PopResult.Empty;
import io.ringmq.broker.pop.PopResult.Popped;
import io.ringmq.broker.ring.Entry;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.send.SendFeature;
import io.ringmq.broker.send.SendRequest;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.raft.SoloRaftGroup;
import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupBody;
import io.ringmq.remoting.body.RouteBodies.Permissions;
import io.ringmq.remoting.cluster.GroupRules;
import io.ringmq.remoting.message.LiteSettings;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.Priorities;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that send, pop, acknowledge and change, as typed operations, give the same results on the leader and on a
 * follower.
 */
@ParameterizedClass
@EnumSource(Entry.class)
class PopOperationsTest {
    private static final long INVISIBLE_MS = 10_000;

    private final TestRing leader = new TestRing();
    private final TestCall call = new TestCall();
    private final TestRing entry;
    private final PopFeature pops;

    PopOperationsTest(Entry at) {
        leader.createTopic("t", 2);
        entry = at.of(leader);
        pops = entry.ring().feature(PopFeature.class);
    }

    private void send(String body) {
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(body);
        SendRequest send = new SendRequest(
                "pg", "t", "TBW102", 4, null, 0, 0, 0, 0, TestRing.ADDRESS, "", 0, null, bytes, null, null);
        call.run(entry.ring().feature(SendFeature.class).send(), send).result();
    }

    @Test
    void groupsThatPopAlternatelyEachRotateThroughAllQueues() {
        for (int i = 0; i < 8; i++) {
            ByteBuffer bytes = StandardCharsets.UTF_8.encode("m");
            SendRequest send = new SendRequest(
                    "pg", "t", "TBW102", 4, null, i % 2, 0, 0, 0, TestRing.ADDRESS, "", 0, null, bytes, null, null);
            call.run(entry.ring().feature(SendFeature.class).send(), send).result();
        }
        Set<String> served = new TreeSet<>();
        for (String group : List.of("a", "b", "a", "b")) {
            PopRequest singlePop = new PopRequest(
                    group, "t", PopRequest.ANY_QUEUE, 1, INVISIBLE_MS, 0, true, null, null, false, false, null, "");
            Popped popped = assertInstanceOf(
                    Popped.class, call.run(pops.pop(), singlePop).result());
            served.add(group + popped.batches().get(0).deliveryId().queueId());
        }
        assertEquals(Set.of("a0", "a1", "b0", "b1"), served);
    }

    @Test
    void aFilteredPopStopsSearchingBeforeItsClientTimesOut() {
        for (int i = 0; i < 300; i++) {
            send("other");
        }
        leader.send("t", "wanted", "TAGS\1a\2");
        PopRequest filtered =
                new PopRequest("cg", "t", 0, 1, INVISIBLE_MS, 0, true, "TAG", "a", false, false, null, "");
        leader.beforeNextProposal(() -> leader.timer.advance(PendingPop.MAX_SEARCH_MS));
        assertEquals(PopResult.Empty.NO_MATCH, call.run(pops.pop(), filtered).result());
        assertInstanceOf(Popped.class, call.run(pops.pop(), filtered).result());
    }

    @Test
    void aScanWithAnSqlFilterEndsAfterAFewMebibytes() {
        for (int i = 0; i < 100; i++) {
            send("x".repeat(60_000));
        }
        PopRequest filtered =
                new PopRequest("cg", "t", 0, 1, INVISIBLE_MS, 0, true, "SQL92", "a = 1", false, false, null, "");
        leader.beforeNextProposal(() -> leader.timer.advance(PendingPop.MAX_SEARCH_MS));
        assertEquals(PopResult.Empty.NO_MATCH, call.run(pops.pop(), filtered).result());
        assertEquals(70, leader.view().committedOffset("cg", "t", 0));
    }

    @Test
    void notificationWaitsForAMessageWithoutConsumingIt() {
        NotificationOperation.Request request =
                new NotificationOperation.Request("cg", "t", PopRequest.ANY_QUEUE, 5_000, false, null);
        RecordingOutcome<Boolean> inVain = call.run(pops.notification(), request);
        leader.timer.advance(5_001);
        assertEquals(false, inVain.result());

        RecordingOutcome<Boolean> waiting = call.run(pops.notification(), request);
        waiting.assertPending();
        send("a");

        assertEquals(true, waiting.result());
        assertEquals(1, batches(false).size());
    }

    @Test
    void aWaitingPopThatFollowsItsGroupIsRefusedOnceThatIsOrdered() {
        RecordingOutcome<PopResult> waiting = call.run(
                pops.pop(),
                new PopRequest(
                        "cg",
                        "t",
                        PopRequest.ANY_QUEUE,
                        1,
                        INVISIBLE_MS,
                        5_000,
                        true,
                        null,
                        null,
                        false,
                        true,
                        null,
                        ""));
        leader.propose(Records.putGroup(
                new GroupConfig(
                        "cg",
                        true,
                        true,
                        true,
                        true,
                        1,
                        0,
                        0,
                        1,
                        true,
                        0,
                        15,
                        null,
                        Priorities.FULL_FACTOR,
                        LiteSettings.NONE),
                false));
        send("a");

        waiting.refusal(Reason.STALE_SUBSCRIPTION);
    }

    /** A push consumer does not retry after such a refusal, and would hold the message for hours. */
    @Test
    void aMessageIsAcknowledgedAfterItsTopicHasLostTheQueue() {
        leader.handle(Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader("t", 1, ""))
                .withBody(new byte[1]));
        Batch batch = batches(false).get(0);
        leader.createTopic("t", 1);

        call.run(pops.acknowledge(), new PopReceipt(batch.deliveryId(), 0)).result();

        assertEquals(1, leader.view().committedOffset("cg", "t", 1));
    }

    /** Consumers give up a handle whose queue is missing, but the next leader may have created that queue. */
    @Test
    void aDeposedLeaderDoesNotReportAQueueAsMissing() {
        List<Function<PopReceipt, RecordingOutcome<?>>> uses = List.of(
                this::acknowledge,
                receipt -> change(receipt, 0),
                receipt -> call.run(pops.deadLetter(), receipt),
                receipt -> call.run(pops.renew(), new Renewal(receipt.deliveryId(), "client")),
                receipt ->
                        call.run(pops.acknowledgeAll(), List.of(new BatchReceipt(receipt.deliveryId(), List.of(0L)))));
        PopReceipt missing = new PopReceipt(new DeliveryId("cg", "t", 2, 0, 1, false), 0);
        uses.forEach(use -> use.apply(missing).refusal(Reason.ILLEGAL_QUEUE));

        ((SoloRaftGroup) leader.group()).depose();
        for (Function<PopReceipt, RecordingOutcome<?>> use : uses) {
            RecordingOutcome<?> outcome = use.apply(missing);
            // A follower waits for another leader.
            entry.timer.advance(5_000);
            outcome.refusal(Reason.UNAVAILABLE);
        }
    }

    @Test
    void aRetryTopicThatALeaderLearnsOfLateIsFoundByItsOlderName() {
        TopicConfig retry = TopicConfig.of(TopicNames.popRetry("cg", "t"), 1, Permissions.READ_WRITE);
        ((SoloRaftGroup) leader.group()).lagBehind(List.of(Records.putTopic(retry, false)));
        String name = new ReceiptWire("ring", leader.view()).topic("cg", "%RETRY%cg_t");

        call.run(
                        leader.ring().feature(PopFeature.class).acknowledge(),
                        new PopReceipt(new DeliveryId("cg", name, 0, 0, 1, false), 0))
                .refusal(Reason.UNAVAILABLE);
    }

    private RecordingOutcome<PopResult> pop(long waitMs, boolean inOrder) {
        return call.run(
                pops.pop(),
                new PopRequest(
                        "cg",
                        "t",
                        PopRequest.ANY_QUEUE,
                        32,
                        INVISIBLE_MS,
                        waitMs,
                        true,
                        null,
                        null,
                        inOrder,
                        false,
                        null,
                        ""));
    }

    /** Returns the batches, first deliveries before redeliveries. */
    private List<Batch> batches(boolean inOrder) {
        return assertInstanceOf(Popped.class, pop(0, inOrder).result()).batches().stream()
                .sorted(Comparator.comparing(batch -> batch.deliveryId().isRedelivery()))
                .toList();
    }

    private static List<WireMessage> messages(Batch batch) {
        return MessageLayout.readAll(batch.messages().duplicate());
    }

    private static List<String> texts(Batch batch) {
        return messages(batch).stream().map(TestRing::text).toList();
    }

    private static PopReceipt receipt(Batch batch, int index) {
        return new PopReceipt(batch.deliveryId(), batch.offsets().get(index));
    }

    private RecordingOutcome<Done> acknowledge(PopReceipt receipt) {
        return call.run(pops.acknowledge(), receipt);
    }

    private RecordingOutcome<ChangeInvisibleTimeOperation.Result> change(PopReceipt receipt, long invisibleMs) {
        return call.run(pops.change(), new ChangeInvisibleTimeOperation.Request(receipt, invisibleMs));
    }

    @Test
    void aPopThatWaitsInVainHasTimedOut() {
        RecordingOutcome<PopResult> waiting = pop(500, false);

        leader.timer.advance(501);

        assertEquals(Empty.TIMED_OUT, waiting.result());
    }

    @Test
    void aSentMessageIsPoppedAndAcknowledgedOnce() {
        send("a");
        send("b");
        Batch batch = batches(false).get(0);
        assertEquals(new DeliveryId("cg", "t", 0, 0, leader.timer.millis(), false), batch.deliveryId());
        assertEquals(List.of("a", "b"), texts(batch));
        assertEquals(List.of(0L, 1L), batch.offsets());
        assertEquals(Empty.NO_MESSAGE, pop(0, false).result());

        acknowledge(receipt(batch, 0)).result();
        assertEquals(1, leader.view().committedOffset("cg", "t", 0));
        acknowledge(receipt(batch, 0)).refusal(Reason.NOT_IN_FLIGHT);
    }

    @Test
    void changingInvisibleTimeReplacesTheReceipt() {
        send("a");
        send("b");
        PopReceipt old = receipt(batches(false).get(0), 1);
        leader.timer.advance(1_000);
        ChangeInvisibleTimeOperation.Result changed = change(old, 60_000).result();
        assertEquals(leader.timer.millis() + 60_000, changed.visibleAtMs());
        acknowledge(old).refusal(Reason.NOT_IN_FLIGHT);
        change(old, 1).refusal(Reason.NOT_IN_FLIGHT);
        leader.timer.advance(59_000);
        acknowledge(changed.receipt()).result();
    }

    @Test
    void redeliveriesArePoppedAndAcknowledgedWithFirstDeliveries() {
        send("a");
        send("b");
        batches(false);
        leader.timer.advance(INVISIBLE_MS + 1);
        send("c");
        List<Batch> batches = batches(false);
        assertEquals(
                List.of(List.of("c"), List.of("a", "b")),
                batches.stream().map(PopOperationsTest::texts).toList());
        WireMessage again = messages(batches.get(1)).get(0);
        assertEquals("%RETRY%cg+t", batches.get(1).deliveryId().topic());
        assertEquals("%RETRY%cg+t", again.topic());
        assertEquals(1, again.reconsumeTimes());
        assertNull(MessageProperties.find(again.properties(), PropertyNames.POP_CK));

        acknowledge(change(receipt(batches.get(1), 0), 1_000).result().receipt())
                .result();
        List<BatchReceipt> all = batches.stream()
                .map(batch -> new BatchReceipt(batch.deliveryId(), batch.offsets()))
                .toList();
        call.run(pops.acknowledgeAll(), all).result();
        assertEquals(0, leader.parts().pops().inFlight());
        call.run(pops.acknowledgeAll(), all).refusal(Reason.NOT_IN_FLIGHT);
    }

    @Test
    void orderedDeliveriesAreCountedAndAChangeKeepsTheReceipt() {
        send("a");
        assertEquals(List.of(0), batches(true).get(0).deliveries());
        send("b");
        leader.timer.advance(INVISIBLE_MS + 1);
        Batch batch = batches(true).get(0);
        assertEquals(List.of(1, 0), batch.deliveries());
        leader.timer.advance(1_000);
        assertEquals(
                new ChangeInvisibleTimeOperation.Result(receipt(batch, 0), leader.timer.millis() + 5_000),
                change(receipt(batch, 0), 5_000).result());
        acknowledge(receipt(batch, 0)).result();
        assertEquals(1, leader.view().committedOffset("cg", "t", 0));
    }

    @Test
    void aWaitingPopGetsTheNextMessage() {
        RecordingOutcome<PopResult> waiting = pop(15_000, false);
        waiting.assertPending();
        entry.onWorker(() -> send("a"));
        assertEquals(
                List.of("a"),
                texts(assertInstanceOf(Popped.class, waiting.result()).batches().get(0)));
    }

    @Test
    void aWaitingPopGetsNothingOnceItsGroupIsSwitchedOff() {
        RecordingOutcome<PopResult> waiting = pop(15_000, false);
        waiting.assertPending();
        leader.handle(GroupRules.change(
                        SubscriptionGroupBody.defaults("cg"),
                        new GroupRules.Change(false, null, null, null, null, null)))
                .response(ResponseCode.SUCCESS);
        entry.onWorker(() -> send("a"));
        waiting.refusal(Reason.FORBIDDEN);
    }

    @Test
    void aPopWaitsNoLongerThanTheDeadlineOfItsCall() {
        call.remainingMs = 3_000;
        RecordingOutcome<PopResult> waiting = pop(15_000, false);
        waiting.assertPending();
        leader.timer.advance(3_000);
        assertEquals(Empty.TIMED_OUT, waiting.result());
    }

    @Test
    void popBeyondTheLimitOfWaitingPopsIsRefused() {
        pop(15_000, false).assertPending();
        pop(15_000, false).assertPending();
        pop(15_000, false).refusal(Reason.POLLING_FULL);
    }

    @Test
    void receiptsThatNoPopIssuedAreRefused() {
        send("a");
        DeliveryId good = batches(false).get(0).deliveryId();
        long timeMs = good.popTimeMs();
        acknowledge(new PopReceipt(new DeliveryId("cg", "nowhere", 0, 0, timeMs, false), 0))
                .refusal(Reason.UNKNOWN_TOPIC);
        acknowledge(new PopReceipt(new DeliveryId("other", "t", 0, 0, timeMs, false), 0))
                .refusal(Reason.NOT_IN_FLIGHT);
        acknowledge(new PopReceipt(new DeliveryId("cg", "t", 0, -1, timeMs, false), 0))
                .refusal(Reason.NOT_IN_FLIGHT);
        acknowledge(new PopReceipt(good, Long.MAX_VALUE)).refusal(Reason.NOT_IN_FLIGHT);
        change(new PopReceipt(good, 0), -1).refusal(Reason.INVALID);
        call.run(pops.acknowledgeAll(), List.of()).refusal(Reason.INVALID);
        assertThrows(RefusedException.class, () -> new BatchReceipt(good, List.of(-1L)));
        assertThrows(RefusedException.class, () -> new BatchReceipt(good, List.of((long) Integer.MAX_VALUE)));
        acknowledge(new PopReceipt(good, 0)).result();
    }
}
