package io.ringmq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.simulation.model.ClockModel;
import io.ringmq.simulation.model.DeadLetterModel;
import io.ringmq.simulation.model.Deletions;
import io.ringmq.simulation.model.GroupModel;
import io.ringmq.simulation.model.OrderModel;
import io.ringmq.simulation.model.PopModel;
import io.ringmq.simulation.model.QueueModel;
import io.ringmq.simulation.model.QueueModel.Queue;
import io.ringmq.simulation.model.RecoveryModel;
import io.ringmq.simulation.model.Restores;
import io.ringmq.simulation.model.RetentionModel;
import io.ringmq.simulation.model.TimerModel;
import io.ringmq.simulation.model.TimerModel.Kind;
import io.ringmq.simulation.model.TransactionModel;
import io.ringmq.simulation.model.TransactionModel.End;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Feeds the models wrong histories, and histories that the guarantees allow as exceptions. */
class DeliveryModelsTest {
    private static final Queue QUEUE = new Queue("T", "ring", 0);
    private static final Queue DEAD = new Queue("%DLQ%G", "ring", 0);

    private final RetentionModel retention = new RetentionModel();
    private final QueueModel queues = new QueueModel();
    private final ClockModel clocks = new ClockModel();
    private final OrderModel sends = new OrderModel();
    private final TimerModel timers = new TimerModel();
    private final TransactionModel transactions = new TransactionModel();
    private final GroupModel groups = new GroupModel();
    private final GroupModel.Group group = groups.add("G", "T");
    private final PopModel pops = new PopModel();

    private void append(Queue queue, long nowMs, String... texts) {
        for (String text : texts) {
            queues.read(queue, queues.end(queue), text, nowMs);
        }
    }

    /** Asserts that there are exactly as many findings as parts, and that each contains its part. */
    private static void assertFinds(List<String> found, String... parts) {
        assertEquals(parts.length, found.size(), found::toString);
        for (int i = 0; i < parts.length; i++) {
            assertTrue(found.get(i).contains(parts[i]), found::toString);
        }
    }

    @Test
    void queueHasNoGapsAndOneMessageAtEachOffset() {
        append(QUEUE, 0, "a");
        queues.read(QUEUE, 0, "a", 1);
        queues.read(QUEUE, 0, "b", 1);
        queues.read(QUEUE, 2, "c", 1);
        assertFinds(queues.forbidden(), "also read as b", "gap");
    }

    @Test
    void sendIsStoredOnceIfThatWasPromisedAndWhereItsReceiptSays() {
        sends.begin("T", "plain", null, false).acknowledged(QUEUE, 1);
        sends.begin("T", "once", null, true).failed();
        sends.begin("T", "moved", null, true).acknowledged(QUEUE, 2);
        sends.begin("T", "lost", null, true).acknowledged(QUEUE, 5);
        sends.begin("T", "hung", null, true);
        append(QUEUE, 0, "plain", "plain", "once", "once", "moved");
        assertFinds(sends.forbidden(queues), "once is stored more than once", "moved is not at offset 2");
        assertFinds(sends.missing(queues), "lost was acknowledged", "hung is in flight");
    }

    @Test
    void rejectedSendIsNotStored() {
        sends.begin("T", "unknown", null, true).failed(false);
        sends.begin("T", "refused", null, true).failed(true);
        append(QUEUE, 0, "unknown", "refused");
        assertFinds(sends.forbidden(queues), "refused was rejected");
    }

    @Test
    void operationsMustSucceedInARowAfterTheFaults() {
        RecoveryModel recovery = new RecoveryModel("sends");
        for (int count = 1; count < RecoveryModel.ROUND; count++) {
            recovery.succeeded();
        }
        recovery.failed("busy");
        for (int count = 0; count < RecoveryModel.ROUND; count++) {
            assertFinds(recovery.pending().stream().toList(), "the last failure: busy");
            recovery.succeeded();
        }
        assertFinds(recovery.pending().stream().toList());
    }

    @Test
    void sendsKeepTheOrderOfTheirKeyAndOfTheirAcknowledgements() {
        OrderModel.Send first = sends.begin("T", "a", "key", true);
        sends.begin("T", "b", "key", true).acknowledged(QUEUE, 1);
        first.acknowledged(QUEUE, 2);
        sends.begin("T", "c", null, true).acknowledged(QUEUE, 0);
        append(QUEUE, 0, "c", "b", "a");
        assertFinds(sends.forbidden(queues), "has overtaken", "c is not behind");
    }

    @Test
    void timedMessageIsEarlyUnlessAClockExplainsIt() {
        timers.begin("T", "delay", Kind.DELAY, 0, 100, true);
        timers.begin("T", "absolute", Kind.ABSOLUTE, 0, 100, true);
        timers.begin("T", "punctual", Kind.DELAY_LEVEL, 0, 99, true);
        append(QUEUE, 99, "delay", "absolute", "punctual");
        assertFinds(timers.forbidden(queues, clocks), "DELAY is 1 ms early", "ABSOLUTE is 1 ms early");
        clocks.sample(50, 0, 1);
        assertFinds(timers.forbidden(queues, clocks), "DELAY is 1 ms early");
        clocks.electedAfterRestart("other", 60);
        assertFinds(timers.forbidden(queues, clocks), "DELAY is 1 ms early");
        clocks.electedAfterRestart(QUEUE.ring(), 60);
        assertFinds(timers.forbidden(queues, clocks));

        timers.begin("T", "beyond the error", Kind.DELAY, 0, 101, true);
        append(QUEUE, 99, "beyond the error");
        assertFinds(timers.forbidden(queues, clocks), "DELAY is 2 ms early");
    }

    @Test
    void timedMessageComesOnceInOrderAndNotAfterItsRecall() {
        timers.begin("T", "twice", Kind.DELAY, 0, 10, true);
        TimerModel.Timed recalled = timers.begin("T", "recalled", Kind.DELAY, 0, 10, true);
        recalled.recallBegan();
        recalled.recallSucceeded();
        timers.begin("T", "first", Kind.ABSOLUTE, 0, 10, true).sendEnded(true, 1);
        timers.begin("T", "second", Kind.ABSOLUTE, 0, 11, true).sendEnded(true, 1);
        append(QUEUE, 20, "twice", "twice", "recalled", "second", "first", "stray");
        assertFinds(timers.forbidden(queues, clocks), "more than once", "was recalled", "later time", "never sent");
    }

    @Test
    void timedMessageWhoseRecallWasLateMustComeInTime() {
        for (boolean late : List.of(true, false)) {
            TimerModel.Timed timed = timers.begin("T", "late=" + late, Kind.ABSOLUTE, 0, 10, true);
            timed.sendEnded(true, 1);
            timed.recallBegan();
            timed.recallFailed(late);
        }
        assertFinds(timers.missing(queues, 20), "late=true");
        assertFinds(timers.late(queues, 5_000, 15_000));
        assertFinds(timers.late(queues, 5_000, 15_001), "late=true");
    }

    private TransactionModel.Half half(String text, End... requested) {
        TransactionModel.Half half = transactions.begin("T", text, 0);
        half.sendEnded(true, 1);
        for (End end : requested) {
            half.requested(end, 10);
        }
        return half;
    }

    @Test
    void onlyACommittedMessageAppearsAndOnlyOnce() {
        half("open");
        half("undone", End.COMMIT, End.ROLLBACK).confirmed(End.ROLLBACK);
        half("twice", End.COMMIT);
        half("good", End.COMMIT);
        append(QUEUE, 20, "open", "undone", "twice", "twice", "good");
        assertFinds(transactions.forbidden(queues, clocks), "without a commit", "was rolled back", "more than once");
    }

    @Test
    void transactionEndsOnceAsItWasDecidedAndIsCheckedInTime() {
        TransactionModel.Half both = half("both", End.COMMIT, End.ROLLBACK);
        both.confirmed(End.COMMIT);
        both.confirmed(End.ROLLBACK);
        half("refused", End.COMMIT).rejected(End.COMMIT, 20);
        half("open").checked(5_999);
        assertFinds(transactions.forbidden(queues, clocks), "both committed", "nobody decided", "after only 5999 ms");
        assertFinds(
                transactions.missing(queues, clocks), "both was committed", "refused was committed", "open is open");
    }

    @Test
    void transactionIsSetAsideOnlyAfterItsChecksAndInsteadOfAppearing() {
        Queue setAside = new Queue(TransactionModel.SET_ASIDE, "ring", 0);
        half("early");
        half("late", End.COMMIT).rejected(End.COMMIT, 80_000);
        half("both", End.COMMIT);
        append(setAside, 70_000, "early");
        append(setAside, 80_000, "late", "both");
        append(QUEUE, 80_000, "both");
        assertFinds(transactions.forbidden(queues, clocks), "before its last check", "and has appeared");
        assertFinds(transactions.missing(queues, clocks));
    }

    @Test
    void aRestoreExcusesOnlyItsOwnRing() {
        for (String ring : List.of("ring", "other")) {
            half("of " + ring).storedIn(ring);
            TimerModel.Timed timed = timers.begin("T", "of " + ring, Kind.DELAY, 0, 1, true);
            timed.sendEnded(true, 1);
            timed.storedIn(ring);
        }
        Restores.Restore restore = new Restores.Restore("ring", 0, 2, (topic, queue) -> 0);
        transactions.restored(restore);
        timers.restored(restore);
        assertFinds(transactions.missing(queues, clocks), "of other");
        assertFinds(timers.missing(queues, 3), "of other");
    }

    @Test
    void groupConsumesWhatNoResetSkipsAndAgainAfterAReset() {
        append(QUEUE, 0, "a", "b", "c");
        group.consumed("b", 1);
        assertFinds(groups.missing(queues, retention), "text=a", "text=c");
        group.reset(QUEUE, 1, 10).acknowledged(1, 11);
        append(DEAD, 12, "c");
        assertFinds(groups.missing(queues, retention), "text=b");
        GroupModel.Reset toEnd = group.reset(QUEUE, GroupModel.UNKNOWN, 5);
        assertFinds(groups.missing(queues, retention));
        group.rejected(toEnd);
        assertFinds(groups.missing(queues, retention), "since its reset");
    }

    @Test
    void onlyRetentionMayTakeADeadLetterBeforeItsTopicExpires() {
        append(QUEUE, 0, "a", "b");
        append(DEAD, 1, "a", "b");
        retention.deleted(new RetentionModel.Deleted(DEAD, 1, 0, "a", Map.of()));
        Deletions.Deletion expiry = new Deletions.Deletion(DEAD.topic(), DEAD.ring(), 2, 3);
        groups.keepDeadLetters(expiry, queues, retention);
        queues.deleted(expiry);
        assertFinds(groups.missing(queues, retention), "text=b");
    }

    @Test
    void orderedCallsSkipNothingAndEachHolderHasAHigherEpoch() {
        group.calledInOrder(QUEUE, 0, "one", 1, false, 0);
        group.calledInOrder(QUEUE, 1, "one", 1, true, 1);
        group.calledInOrder(QUEUE, 0, "two", 1, true, 2);
        group.reset(QUEUE, 7, 3);
        group.calledInOrder(QUEUE, 7, "one", 2, true, 4);
        assertFinds(groups.forbidden(retention), "skips offset 0", "needs a higher epoch");
    }

    @Test
    void orderedConsumerSkipsNothingAfterARewind() {
        for (int offset : new int[] {0, 1, 2, 0, 2}) {
            group.calledInOrder(QUEUE, offset, "one", 1, true, 0);
        }
        assertFinds(groups.forbidden(retention), "skips offset 1");
    }

    @Test
    void resetWithAnUnknownTargetExplainsOneSkip() {
        group.reset(QUEUE, GroupModel.UNKNOWN, 0);
        for (int offset : new int[] {3, 4, 7}) {
            group.calledInOrder(QUEUE, offset, "one", 1, true, 1);
        }

        assertFinds(groups.forbidden(retention), "skips offset 5");
    }

    @Test
    void deadLetterFollowsTheLastRetryOrARequest() {
        DeadLetterModel letters = new DeadLetterModel(1);
        letters.requested("requested");
        letters.delivered("retried", 2);
        letters.delivered("early", 1);
        letters.read("lost on the way", 2);
        List.of("requested", "retried", "early").forEach(text -> letters.read(text, 1));

        assertFinds(letters.violation().stream().toList(), "early became a dead letter");
    }

    private PopModel.Popped popped(String text) {
        pops.sent(text, group, 1, 0);
        return pops.received(text, 0, 0, 100, 1);
    }

    @Test
    void poppedMessageIsHiddenUntilItsTimeEndsOrItsGroupIsReset() {
        popped("hidden");
        pops.received("hidden", 1, 90, 100, 99);
        popped("shortened").extending(50);
        pops.received("shortened", 1, 90, 100, 99);
        popped("extended").extended(300, 2);
        pops.received("extended", 1, 190, 100, 200);
        popped("acknowledged").acknowledged(2);
        pops.received("acknowledged", 1, 190, 100, 200);
        assertFinds(pops.forbidden(queues, clocks), "1 ms before", "100 ms before", "although it was acknowledged");
        append(QUEUE, 0, "hidden");
        group.reset(new Queue("T", "other", 0), 0, 10);
        group.reset(QUEUE, 0, 150);
        assertFinds(pops.forbidden(queues, clocks), "1 ms before");
    }

    @Test
    void handleThatARestoreBringsBackMayBeUsedAfterALaterDelivery() {
        PopModel.Popped early = popped("early");
        PopModel.Popped late = popped("late");
        pops.backedUp(QUEUE.ring());
        pops.received("early", 1, 190, 100, 200);
        pops.received("late", 1, 190, 100, 200);
        early.acknowledged(250);
        pops.restored(new Restores.Restore(QUEUE.ring(), 50, 300, (topic, queueId) -> 0));
        late.acknowledged(350);
        assertFinds(pops.forbidden(queues, clocks), "of early was followed by another");
    }

    @Test
    void poppedMessageHasOneHolderLimitedRetriesAndOneDeadLetter() {
        popped("shared");
        pops.received("shared", 0, 0, 100, 2);
        popped("endless");
        pops.received("endless", 2, 190, 100, 200);
        popped("dead");
        append(DEAD, 200, "dead", "dead");
        popped("done").acknowledged(2);
        append(DEAD, 200, "done");
        assertFinds(
                pops.forbidden(queues, clocks),
                "made twice",
                "made twice",
                "exceeds",
                "more than once",
                "although it was acknowledged");
    }
}
