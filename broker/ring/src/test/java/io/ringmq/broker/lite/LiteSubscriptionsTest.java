package io.ringmq.broker.lite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.call.RecordingOutcome;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.lite.LiteCommand.Start;
import io.ringmq.broker.lite.SubscriptionRequest.Kind;
import io.ringmq.broker.ring.Entry;
import io.ringmq.remoting.message.LiteSettings;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the subscriptions to lite topics, on the leader and through a follower. */
@ParameterizedClass
@EnumSource(Entry.class)
class LiteSubscriptionsTest {
    private final Entry at;

    LiteSubscriptionsTest(Entry at) {
        this.at = at;
    }

    private static String[] names(int count) {
        return IntStream.range(0, count).mapToObj(i -> "n" + i).toArray(String[]::new);
    }

    @Test
    void aCompleteSetWritesOnlyItsDifferencesAndSparesYoungSubscriptions() {
        LiteRing ring = new LiteRing(at);
        ring.sync("one", Kind.REPLACE, names(1_200)).result();
        assertEquals(1_200, ring.progress().subscriptions());
        long applied = ring.leader.view().appliedIndex();
        ring.sync("one", Kind.REPLACE, names(1_200)).result();
        assertEquals(applied, ring.leader.view().appliedIndex());

        ring.leader.timer.advance(SubscriptionOperation.YOUNG_MS);
        ring.subscribe("one", "a");
        ring.sync("one", Kind.REPLACE, "b").result();
        ring.send("a0", "b0");
        assertEquals(2, ring.progress().subscriptions());
        assertEquals("a0 b0", ring.consume("one"));
    }

    @Test
    void changesWaitWhileOthersHaveManyNamesInFlightButAnUnchangedSetDoesNot() {
        LiteRing ring = new LiteRing(Entry.LEADER);
        ring.subscribe("steady", "a");
        List<RecordingOutcome<SubscriptionRequest.Result>> late = new ArrayList<>();
        int requests = SubscriptionOperation.MAX_NAMES_IN_FLIGHT / SubscriptionOperation.MAX_NAMES;
        ring.leader.onWorker(() -> whileInFlight(ring, requests, () -> {
            ring.sync("steady", Kind.REPLACE, "a").result();
            late.add(ring.sync("late", Kind.ADD, "b"));
            late.getFirst().assertPending();
        }));
        late.getFirst().result();
        assertEquals(
                SubscriptionOperation.MAX_NAMES_IN_FLIGHT + 2, ring.progress().subscriptions());
    }

    @Test
    void aCompleteSetThatHasWaitedSparesWhatWasYoungWhenItArrived() {
        LiteRing ring = new LiteRing(Entry.LEADER);
        ring.subscribe("one", "a");
        ring.leader.timer.advance(SubscriptionOperation.YOUNG_MS - 100);
        List<RecordingOutcome<SubscriptionRequest.Result>> late = new ArrayList<>();
        int requests = SubscriptionOperation.MAX_NAMES_IN_FLIGHT / SubscriptionOperation.MAX_NAMES;
        ring.leader.onWorker(() -> whileInFlight(ring, requests, () -> {
            late.add(ring.sync("one", Kind.REPLACE, "b"));
            late.getFirst().assertPending();
            ring.leader.timer.skip(200);
        }));
        late.getFirst().result();
        ring.send("a0", "b0");
        assertEquals("a0 b0", ring.consume("one"));
    }

    private static void whileInFlight(LiteRing ring, int requests, Runnable action) {
        ring.leader.beforeNextProposal(requests == 1 ? action : () -> whileInFlight(ring, requests - 1, action));
        var _ = ring.sync("busy" + requests, Kind.ADD, names(SubscriptionOperation.MAX_NAMES));
    }

    @Test
    void aCompleteSetRepeatsAnEvictionAlsoAfterAFailover() {
        LiteRing ring = new LiteRing(at, "lite.sub.model=Exclusive");
        ring.subscribe("one", "a", "b");
        ring.subscribe("two", "a");
        ring.failOver();
        assertEquals(
                List.of("a"), ring.sync("one", Kind.REPLACE, "a", "b").result().evicted());
        ring.send("a0", "b0");
        assertEquals("b0", ring.consume("one"));
        assertEquals("a0", ring.consume("two"));
    }

    @Test
    void onlyTheEmptySetOfAnUnknownClientNeedsNoLeader() {
        LiteRing ring = new LiteRing(Entry.LEADER);
        ring.subscribe("one", "a");
        ring.leader.stepDown();
        assertEquals(List.of(), ring.sync("two", Kind.REPLACE).result().evicted());
        ring.sync("one", Kind.REPLACE).assertPending();
        ring.sync("two", Kind.REPLACE, "a").assertPending();
    }

    /** apache/rocketmq#10894. */
    @Test
    void theQuotaBindsCompleteSetsAndAllowsARepeatedAddition() {
        LiteRing ring = new LiteRing(at, "lite.sub.client.quota=2");
        ring.subscribe("one", "a", "b");
        ring.subscribe("one", "b");
        assertTrue(ring.sync("one", Kind.ADD, "c")
                .refusal(Reason.TOO_MANY_SUBSCRIPTIONS)
                .text()
                .contains(LiteSettings.QUOTA));
        ring.sync("one", Kind.REPLACE, "a", "b", "c").refusal(Reason.TOO_MANY_SUBSCRIPTIONS);
        ring.sync("one", Kind.REPLACE, "c", "d").refusal(Reason.TOO_MANY_SUBSCRIPTIONS);
        assertEquals(2, ring.progress().subscriptions());
    }

    @Test
    void aLiteTopicHasALimitOfSubscribers() {
        LiteRing ring = new LiteRing(at);
        IntStream.range(0, LiteSubscriptions.MAX_SUBSCRIBERS).forEach(client -> ring.subscribe("c" + client, "a"));
        ring.sync("late", Kind.ADD, "b", "a").refusal(Reason.TOO_MANY_SUBSCRIPTIONS);
        assertEquals(LiteSubscriptions.MAX_SUBSCRIBERS, ring.progress().subscriptions(), "a refusal adds nothing");
    }

    @Test
    void aStartMovesTheGroupOnlyForANewSubscription() {
        LiteRing ring = new LiteRing(at);
        ring.send("a0", "a1", "a2", "a3");
        ring.sync("one", Kind.ADD, new Start(Start.Kind.TAIL, 1), "a").result();
        assertEquals("a3", ring.consume("one"));
        ring.sync("one", Kind.ADD, new Start(Start.Kind.TAIL, 1), "a").result();
        assertEquals("", ring.consume("one"));

        ring.send("a4");
        ring.sync("two", Kind.ADD, new Start(Start.Kind.TAIL, 2), "a").result();
        assertEquals("a2 a3 a4", ring.consume("two"), "the tail counts back from the group's progress");
        ring.sync("three", Kind.ADD, new Start(Start.Kind.OFFSET, 0), "a").result();
        ring.sync("four", Kind.ADD, new Start(Start.Kind.OFFSET, Long.MAX_VALUE), "a")
                .result();
        assertEquals("", ring.consume("three"));
    }

    @Test
    void progressOutlivesASubscriptionUnlessTheGroupRewinds() {
        LiteRing ring = new LiteRing(at, "lite.sub.reset.offset.unsubscribe=true");
        ring.send("a0", "b0");
        ring.subscribe("one", "a", "b");
        assertEquals("a0 b0", ring.consume("one"));
        ring.sync("one", Kind.REMOVE, "a").result();
        ring.sync("one", Kind.REMOVE_ALL).result();
        assertEquals(0, ring.progress().subscriptions());
        ring.subscribe("two", "a", "b");
        assertEquals("a0", ring.consume("two"));
    }

    @Test
    void anAbsentClientLosesItsSubscriptionsAndLeavesNothingBehind() {
        LiteRing ring = new LiteRing(at);
        ring.subscribe("gone", names(700));
        ring.subscribe("alive", "a");
        for (long ms = 0; ms < AbsentSubscribers.ABSENCE_MS + 30_000; ms += 30_000) {
            ring.sync("alive", Kind.REPLACE, "a").result();
            ring.leader.timer.advance(30_000);
        }
        assertEquals(1, ring.progress().subscriptions());
        ring.sync("alive", Kind.REMOVE, "a").result();
        ring.leader.timer.fastForward(LiteSweep.REMEMBERED_MS + TimeUnit.HOURS.toMillis(2));
        assertEquals(0, ring.view().bytes());
        assertEquals(0, ring.leader.parts().lite().subscriberBytes().bytes().getAsLong());
    }

    @Test
    void anInvalidNameIsRefusedWithTheWholeRequest() {
        LiteRing ring = new LiteRing(at);
        for (String name : List.of("", "a b", "ä", "x".repeat(65))) {
            ring.sync("one", Kind.ADD, "a", name).refusal(Reason.ILLEGAL_LITE_TOPIC);
            ring.trySend(name, "body").response(ResponseCode.MESSAGE_ILLEGAL);
        }
        assertEquals(0, ring.view().bytes());
    }
}
