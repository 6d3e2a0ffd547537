package io.ringmq.broker.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ringmq.broker.call.RecordingOutcome;
import io.ringmq.broker.call.TestCall;
import io.ringmq.broker.pop.PopFeature;
import io.ringmq.broker.pop.PopRequest;
import io.ringmq.broker.pop.PopResult;
import io.ringmq.broker.pull.PullFeature;
import io.ringmq.broker.pull.PullRequest;
import io.ringmq.broker.pull.PullResult;
import io.ringmq.broker.state.TopicQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that a saturated node holds small responses to consumers for a moment. */
class SaturatedRingTest {
    private static final int DELAY_MS = 30;
    private static final int MAX_MESSAGES = 8;
    private static final long HOLD_MS = 10_000;

    private final TestRing ring = new TestRing();
    private final TestCall call = new TestCall();

    SaturatedRingTest() {
        ring.cpuLoad = 1;
        ring.timer.advance(1_000);
        ring.createTopic("t", 1);
    }

    @AfterEach
    void close() {
        ring.close();
    }

    @Test
    void aPullCollectsMessagesUntilTheDelayHasPassedSinceItsArrival() {
        send(2);
        RecordingOutcome<PullResult> pull = pull(HOLD_MS);
        ring.timer.advance(DELAY_MS - 1);
        send(3);
        pull.assertPending();
        ring.timer.advance(1);
        assertEquals(5, pull.result().found().nextOffset());
    }

    @Test
    void aPullIsAnsweredAsSoonAsItsResponseIsFull() {
        send(2);
        RecordingOutcome<PullResult> pull = pull(HOLD_MS);
        send(MAX_MESSAGES - 3);
        pull.assertPending();
        send(1);
        assertEquals(MAX_MESSAGES, pull.result().found().nextOffset());
    }

    @Test
    void aLoneMessageWaitsForNothing() {
        RecordingOutcome<PullResult> pull = pull(HOLD_MS);
        RecordingOutcome<PopResult> pop = pop(call, HOLD_MS, false);
        send(1);
        assertEquals(1, pull.result().found().nextOffset());
        assertEquals(1, count(pop));
    }

    @Test
    void aRequestThatDoesNotWaitIsNotHeld() {
        send(2);
        assertEquals(2, pull(0).result().found().nextOffset());
        assertEquals(2, count(pop(call, 0, false)));
    }

    @Test
    void nothingIsHeldOnceTheProcessorsHaveTime() {
        ring.cpuLoad = 0.5;
        ring.timer.advance(250);
        send(2);
        assertEquals(2, pull(HOLD_MS).result().found().nextOffset());
        assertEquals(2, count(pop(call, HOLD_MS, false)));
    }

    @Test
    void aPopCollectsMessagesUntilTheDelayHasPassed() {
        send(2);
        RecordingOutcome<PopResult> pop = pop(call, HOLD_MS, false);
        ring.timer.advance(DELAY_MS - 1);
        send(3);
        pop.assertPending();
        ring.timer.advance(1);
        assertEquals(5, count(pop));
    }

    @Test
    void fullAndOrderedPopsAreNotHeld() {
        send(MAX_MESSAGES + 2);
        assertEquals(MAX_MESSAGES, count(pop(call, HOLD_MS, false)));
        assertEquals(2, count(pop(call, HOLD_MS, true)));
    }

    @Test
    void aHeldPopHidesNoMessageFromItsGroup() {
        send(2);
        RecordingOutcome<PopResult> held = pop(call, HOLD_MS, false);
        assertEquals(2, count(pop(new TestCall(), 0, false)));
        ring.timer.advance(DELAY_MS);
        held.assertPending();
        send(1);
        assertEquals(1, count(held));
    }

    private void send(int messages) {
        for (int i = 0; i < messages; i++) {
            ring.send("t", "m", "");
        }
    }

    private RecordingOutcome<PullResult> pull(long holdMs) {
        PullRequest request = new PullRequest(
                "pulling",
                new TopicQueue("t", 0),
                0,
                new PullRequest.Size(MAX_MESSAGES, 1 << 20, true),
                new PullRequest.Filter(null, "*", 0),
                holdMs,
                -1);
        return call.run(ring.ring().feature(PullFeature.class).pull(), request);
    }

    private RecordingOutcome<PopResult> pop(TestCall from, long waitMs, boolean inOrder) {
        PopRequest request = new PopRequest(
                "popping",
                "t",
                PopRequest.ANY_QUEUE,
                MAX_MESSAGES,
                60_000,
                waitMs,
                true,
                null,
                null,
                inOrder,
                false,
                null,
                "");
        return from.run(ring.ring().feature(PopFeature.class).pop(), request);
    }

    private static int count(RecordingOutcome<PopResult> pop) {
        return assertInstanceOf(PopResult.Popped.class, pop.result())
                .batches()
                .get(0)
                .offsets()
                .size();
    }
}
