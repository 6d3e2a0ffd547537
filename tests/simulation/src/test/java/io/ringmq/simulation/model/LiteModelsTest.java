package io.ringmq.simulation.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.simulation.model.LiteModel.Action;
import io.ringmq.simulation.model.LiteModel.Delivery;
import io.ringmq.simulation.model.LiteModel.Handle;
import io.ringmq.simulation.model.LiteSubscriptionModel.Kind;
import io.ringmq.simulation.model.QueueModel.Queue;
import io.ringmq.simulation.model.ReceiveModel.Receive;
import io.ringmq.simulation.model.ReceiveModel.Result;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Shows that the models of lite topics reject wrong histories. The lite topic a has the messages a0 and a1. */
class LiteModelsTest {
    private static final long INVISIBLE_MS = 1_000;
    private static final long EXPIRATION_MS = 60_000;
    private static final Queue PARENT = new Queue("p", "r", 0);
    private static final Queue DEAD = new Queue("%DLQ%g", "r", 0);

    private long nowMs = 1;
    private int batches;
    private final QueueModel queues = new QueueModel();
    private final LiteHistory history = new LiteHistory(
            "p",
            EXPIRATION_MS,
            new ReceiveModel.Context(queues, new ClockModel(), new Restores(), new RetentionModel()),
            () -> nowMs);
    private final LiteModel model = new LiteModel("g", history, () -> false);
    private final LiteSubscriptionModel subscriptions = new LiteSubscriptionModel("g", true, history, model.moves);

    LiteModelsTest() {
        send("a0");
        send("a1");
    }

    private void send(String text) {
        history.sending(text, "a").ended(true);
        queues.read(PARENT, queues.end(PARENT), text, nowMs++);
    }

    private List<Handle> receive(Receive receive, int attempt, int... offsets) {
        String batch = "batch " + ++batches;
        List<Handle> handles = model.received(
                receive,
                "r",
                IntStream.of(offsets)
                        .mapToObj(offset -> new Delivery("a" + offset, "r", "a", offset, attempt, batch))
                        .toList());
        nowMs++;
        return handles;
    }

    private List<Handle> receive(int attempt, int... offsets) {
        return receive(new Receive("c" + batches, nowMs, INVISIBLE_MS), attempt, offsets);
    }

    private void use(Handle handle, Action action, Result result) {
        model.new Use(handle, action, INVISIBLE_MS).ended(result);
        nowMs++;
    }

    private void consume(int attempt, int... offsets) {
        receive(attempt, offsets).forEach(handle -> use(handle, Action.ACKNOWLEDGE, Result.OK));
    }

    private void reset(long offset) {
        model.moves.begin(LiteMoves.Kind.RESET, "r", null).succeeded(offset, offset);
        nowMs++;
    }

    private static void assertSays(String words, Optional<String> finding) {
        assertTrue(finding.orElse("").contains(words), finding::toString);
    }

    @Test
    void aCorrectHistoryPasses() {
        use(receive(1, 0, 1).get(0), Action.SUSPEND, Result.OK);
        nowMs += INVISIBLE_MS;
        use(receive(1, 0, 1).get(0), Action.ACKNOWLEDGE, Result.OK);
        nowMs += INVISIBLE_MS;
        consume(2, 1);
        reset(1);
        consume(1, 1);

        assertEquals(Optional.empty(), model.violation().or(model::pending).or(history::pending));
    }

    @Test
    void anAcknowledgedSendMustBeStored() {
        history.sending("a2", "a").ended(true);

        assertSays("a2 was acknowledged", history.pending());
    }

    @Test
    void aMessageMustBeConsumedUnlessItsLiteTopicHasExpired() {
        consume(1, 0);
        nowMs += EXPIRATION_MS / 2;
        send("a2");
        nowMs += EXPIRATION_MS * 3 / 4;
        assertSays("text=a1", model.pending());

        nowMs += EXPIRATION_MS / 4;
        assertEquals(Optional.empty(), model.pending());
    }

    @Test
    void aWaitingConsumerMustBeWoken() {
        model.await("a1");
        nowMs += 10_000;
        consume(1, 0, 1);

        assertSays("no waiting consumer was woken for a1", model.violation());
    }

    @Test
    void noMessageOvertakesAnother() {
        consume(1, 1);
        consume(1, 0);

        assertSays("has overtaken a0", model.pending());
        assertSays("came after [a1]", model.violation());
    }

    @Test
    void aBatchIsInOrder() {
        consume(1, 1, 0);

        assertSays("after a later message of its batch", model.violation());
    }

    @Test
    void aMessageKeepsItsNameAndItsOffset() {
        Receive receive = new Receive("c", nowMs, INVISIBLE_MS);
        consume(1, 0);
        List<Delivery> wrong = List.of(new Delivery("a1", "r", "a", 2, 1, ""), new Delivery("a1", "r", "b", 0, 1, ""));
        use(model.received(receive, "r", wrong).get(0), Action.ACKNOWLEDGE, Result.OK);

        assertSays("has offset 2 instead of 1", model.pending());
        assertSays("a1 was not sent to b", model.violation());
    }

    @Test
    void aLiteTopicHasOneBatchInFlight() {
        receive(1, 0);
        receive(1, 1);

        assertSays("came while [a0] at c0 was in flight", model.violation());
    }

    @Test
    void concurrentReceivesDoNotShareALiteTopic() {
        Receive slow = new Receive("slow", nowMs++, INVISIBLE_MS);
        receive(1, 0);
        receive(slow, 1, 1);

        assertSays("are both in flight", model.violation());
    }

    @Test
    void aPushConsumerKeepsItsBatch() {
        model.started("push");
        receive(new Receive("push", nowMs, 0), 1, 0);
        nowMs += 10 * INVISIBLE_MS;
        receive(2, 0);

        assertSays("came while [a0] at push was in flight", model.violation());
    }

    @Test
    void aValidHandleIsAccepted() {
        use(receive(1, 0, 1).get(0), Action.ACKNOWLEDGE, Result.INVALID_HANDLE);

        assertSays("the valid handle", model.violation());
    }

    @Test
    void anAcknowledgedMessageDoesNotReturn() {
        consume(1, 0);
        consume(2, 0);

        assertSays("were acknowledged", model.violation());
    }

    @Test
    void attemptsAreNotForgotten() {
        receive(1, 0);
        nowMs += INVISIBLE_MS;
        receive(1, 0);

        assertSays("came after attempt 1", model.violation());
    }

    @Test
    void aSuspendedAttemptDoesNotCount() {
        use(receive(1, 0).get(0), Action.SUSPEND, Result.OK);
        nowMs += INVISIBLE_MS;
        receive(2, 0);

        assertSays("counts more attempts", model.violation());
    }

    @Test
    void aMessageBecomesADeadLetterOnce() {
        queues.read(DEAD, 0, "a0", nowMs);
        queues.read(DEAD, 1, "a0", nowMs);

        assertSays("a dead letter more than once", model.violation());
    }

    @Test
    void aResetBackMustRedeliver() {
        consume(1, 0, 1);
        reset(1);

        assertSays("text=a1", model.pending());
    }

    @Test
    void aResetForwardMustSkip() {
        reset(1);
        consume(1, 0, 1);

        assertSays("after a reset had skipped it", model.pending());
    }

    private void change(String consumer, Kind kind) {
        subscriptions.begin(consumer, kind, Set.of("a")).ended(true);
        nowMs++;
    }

    @Test
    void onlyASubscriberReceives() {
        change("one", Kind.ADD);
        subscriptions.received(new Receive("one", nowMs++, INVISIBLE_MS), "a");
        change("one", Kind.REMOVE);
        assertEquals(Optional.empty(), subscriptions.violation());

        subscriptions.received(new Receive("one", nowMs, INVISIBLE_MS), "a");
        assertSays("without a subscription", subscriptions.violation());
    }

    @Test
    void aCompleteSetDoesNotUndoAnEviction() {
        change("one", Kind.ADD);
        change("two", Kind.ADD);
        change("one", Kind.COMPLETE_SET);
        subscriptions.received(new Receive("one", nowMs, INVISIBLE_MS), "a");

        assertSays("belongs to another client", subscriptions.violation());
    }
}
