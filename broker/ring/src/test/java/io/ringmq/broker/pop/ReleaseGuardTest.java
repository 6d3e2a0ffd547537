package io.ringmq.broker.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.ringmq.broker.call.Done;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.RecordingOutcome;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.TestCall;
import io.ringmq.broker.pop.PopResult.Batch;
import io.ringmq.broker.pop.PopResult.Popped;
import io.ringmq.broker.ring.Entry;
import io.ringmq.broker.ring.TestRing;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the release of a lost response that reaches the leader late. */
@ParameterizedClass
@CsvSource({"LEADER, false", "LEADER, true", "FOLLOWER, false", "FOLLOWER, true"})
class ReleaseGuardTest {
    private final TestCall call = new TestCall();
    private final Entry at;
    private final boolean inOrder;
    private TestRing leader = new TestRing();
    private PopFeature pops;

    ReleaseGuardTest(Entry at, boolean inOrder) {
        this.at = at;
        this.inOrder = inOrder;
        leader.createTopic("t", 1);
        new PopClient(leader).send("a", "b");
        pops = at.of(leader).ring().feature(PopFeature.class);
    }

    private PopResult tryPop(String holder) {
        return startPop(holder, "of-" + holder, 0).result();
    }

    private RecordingOutcome<PopResult> startPop(String holder, String attemptId, long waitMs) {
        long invisibleMs = Renewal.INITIAL_INVISIBLE_MS;
        PopRequest request = new PopRequest(
                "cg", "t", 0, 32, invisibleMs, waitMs, true, null, null, inOrder, false, attemptId, holder);
        return call.run(pops.pop(), request);
    }

    private Batch pop(String holder) {
        return assertInstanceOf(Popped.class, tryPop(holder)).batches().get(0);
    }

    private Batch popAndAwaitReplay() {
        Batch lost = pop("c1");
        leader.ring().feature(PopFeature.class).leaderStarted();
        leader.timer.advance(Renewal.AFTER_ELECTION_MS + 1_500);
        return lost;
    }

    private RecordingOutcome<Done> release(Batch batch, long offset) {
        return call.run(pops.releaseLost(), new PopReceipt(batch.deliveryId(), offset));
    }

    private void restart() {
        leader = leader.restarted("1s");
        pops = at.of(leader).ring().feature(PopFeature.class);
    }

    private void assertReleased(Batch batch) {
        release(batch, 1).result();
        release(batch, 0).result();
        leader.timer.advance(1_000);
        assertEquals(2, pop("c2").offsets().size());
    }

    private void assertNotReleased(Batch batch) {
        release(batch, 1).refusal(Reason.NOT_IN_FLIGHT);
        release(batch, 0).refusal(Reason.NOT_IN_FLIGHT);
        leader.timer.advance(1_000);
        assertEquals(PopResult.Empty.NO_MESSAGE, tryPop("c2"));
    }

    @Test
    void aBatchIsReleasedUntilItIsReplayed() {
        assertReleased(popAndAwaitReplay());
    }

    @Test
    void aReplayedBatchStaysWithItsHolder() {
        Batch lost = popAndAwaitReplay();
        assertEquals(lost.deliveryId(), pop("c1").deliveryId());
        assertNotReleased(lost);

        call.run(pops.renew(), new Renewal(lost.deliveryId(), "c1")).result();
        leader.timer.advance(2_000);
        assertNotReleased(lost);
    }

    @Test
    void theNextLeaderDoesNotReleaseAReplayedBatch() {
        Batch lost = popAndAwaitReplay();
        assertEquals(lost.deliveryId(), pop("c1").deliveryId());
        restart();

        assertNotReleased(lost);
    }

    @Test
    void theNextLeaderReleasesABatchWithoutAHolder() {
        Batch lost = pop("");
        restart();

        assertReleased(lost);
    }

    @Test
    void aBatchBeyondTheLimitIsLeftToItsReplay() {
        PopClient client = new PopClient(leader);
        PopRequest other = new PopRequest(
                "other", "t", 0, 32, Renewal.INITIAL_INVISIBLE_MS, 0, true, null, null, false, false, "", "c3");
        for (int i = 0; i < ReleaseGuard.MAX_BATCHES; i++) {
            PopResult result = call.run(pops.pop(), other).result();
            Batch batch = assertInstanceOf(Popped.class, result).batches().get(0);
            leader.propose(new PopCommand.Ack(batch.deliveryId().batch(), batch.offsets(), false).toRecord());
            client.send("next");
        }
        Batch lost = popAndAwaitReplay();

        release(lost, 1).refusal(Reason.NOT_IN_FLIGHT);
        assertEquals(lost.deliveryId(), pop("c1").deliveryId());
    }

    @Test
    void aReplayOmitsAMessageThatWasReleasedJustBeforeItsRecord() {
        Batch lost = popAndAwaitReplay();
        PopCommand.Change release =
                new PopCommand.Change(lost.deliveryId().batch(), 1, leader.timer.millis(), 0, inOrder);
        leader.beforeNextProposal(() -> leader.propose(release.toRecord()));

        assertEquals(PopResult.Empty.NO_MESSAGE, tryPop("c1"));
        assertEquals(List.of(0L), pop("c1").offsets());
    }

    @Test
    void aReplayThatHadToWaitIsNotRepeatedEarly() {
        // Only at the leader can a pop run inside the proposal of the release.
        pops = leader.ring().feature(PopFeature.class);
        Batch lost = popAndAwaitReplay();
        leader.beforeNextProposal(() -> startPop("c1", "of-c1", 0));
        release(lost, 1).result();
        assertEquals(List.of(0L), pop("c1").offsets());
        leader.timer.advance(1_000);

        if (startPop("c1", "next", 0).result() instanceof Popped next) {
            assertNotEquals(lost.deliveryId(), next.batches().get(0).deliveryId());
        }
    }

    @Test
    void aWaitingPopGetsTheRestOfABatchThatChangedDuringItsReplay() {
        Batch lost = popAndAwaitReplay();
        PopCommand.Ack ack = new PopCommand.Ack(lost.deliveryId().batch(), List.of(1L), inOrder);
        leader.beforeNextProposal(() -> leader.propose(ack.toRecord()));

        RecordingOutcome<PopResult> waiting = startPop("c1", "of-c1", 20_000);
        leader.timer.advance(1_000);

        Popped replay = assertInstanceOf(Popped.class, waiting.result());
        assertEquals(List.of(0L), replay.batches().get(0).offsets());
    }

    @Test
    void aReleaseWhoseCallbackThrowsDoesNotPreventTheReplay() {
        Batch lost = popAndAwaitReplay();
        Outcome<Done> throwing = Outcome.of(
                done -> {
                    throw new IllegalStateException("a bug in the callback");
                },
                reason -> {});
        pops.releaseLost().run(call, new PopReceipt(lost.deliveryId(), 1), throwing);

        assertEquals(lost.deliveryId(), pop("c1").deliveryId());
    }
}
