package io.ringmq.broker.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.pop.PopCommand.Resolved;
import io.ringmq.broker.pop.PopView.PoppedMessages;
import io.ringmq.broker.ring.RingParts;
import io.ringmq.broker.state.ApplyListener;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.ApplyResult.AppendedMessage;
import io.ringmq.broker.state.ApplyResult.Applied;
import io.ringmq.broker.state.ApplyResult.Rejected;
import io.ringmq.broker.state.ApplyResult.Skipped;
import io.ringmq.broker.state.Entry;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.state.WireMessages;
import io.ringmq.store.record.MalformedRecordException;
import io.ringmq.store.record.ProposedRecord;
import io.ringmq.store.state.MemoryStateStore;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PopStateTest {
    private static final GroupQueue QUEUE = new GroupQueue("g", "t", 0);
    private static final int ENTRY_BYTES = 100_000;

    private MemoryStateStore store = new MemoryStateStore();
    private RingParts state = open();
    private long index;

    private RingParts open() {
        return RingParts.load(store, ApplyListener.NONE);
    }

    private List<ApplyResult> apply(ProposedRecord... records) {
        List<ApplyResult> results = new ArrayList<>();
        index++;
        Entry.of(index, index * ENTRY_BYTES, List.of(records)).applyTo(state, (ordinal, result) -> results.add(result));
        state.fold().endOfRun();
        return results;
    }

    private ApplyResult one(ProposedRecord record) {
        return apply(record).get(0);
    }

    private void reopen() {
        state.fold().flush();
        store = store.crash();
        state = open();
    }

    private static ProposedRecord message(String topic) {
        return Records.message(WireMessages.message(topic, 0, 5, ""));
    }

    private static ProposedRecord take(long expected, long next, long popMs, Long... offsets) {
        return new PopCommand.Take(QUEUE, expected, next, popMs, 100, List.of(offsets)).toRecord();
    }

    private static PopBatch batch(long start, long popMs) {
        return new PopBatch(QUEUE, start, popMs);
    }

    private static ProposedRecord ack(PopBatch batch, Long... offsets) {
        return new PopCommand.Ack(batch, List.of(offsets), false).toRecord();
    }

    private long committed() {
        return state.shared().committedOffset("g", "t", 0);
    }

    @BeforeEach
    void fill() {
        apply(Records.putTopic(TopicConfig.of("t", 1), true));
        for (int i = 0; i < 10; i++) {
            apply(message("t"));
        }
    }

    @Test
    void changeWithANegativeOffsetIsTreatedAsCorruption() {
        ByteBuffer payload = new PopCommand.Change(new PopBatch(QUEUE, 0, 1), 0, 2, 3, false).encode();
        payload.putLong(payload.limit() - 3 * Long.BYTES, -1);
        assertThrows(MalformedRecordException.class, () -> PopCommand.Change.decode(RecordType.POP_CHANGE, payload));
    }

    @Test
    void committedOffsetStaysAtTheFirstInFlightMessage() {
        assertEquals(-1, state.pops().nextPopOffset(QUEUE));
        assertEquals(new Applied(true), one(take(-1, 3, 1000, 0L, 1L, 2L)));
        assertEquals(3, state.pops().nextPopOffset(QUEUE));
        assertEquals(3, state.pops().inFlight(QUEUE));
        assertEquals(0, committed());
        assertEquals(new Resolved(1), one(ack(batch(0, 1000), 1L)));
        assertEquals(0, committed(), "0 is in flight");
        assertEquals(new Resolved(1), one(ack(batch(0, 1000), 0L)));
        assertEquals(2, committed());
        assertEquals(new Resolved(1), one(ack(batch(0, 1000), 2L)));
        assertEquals(3, committed());
        assertEquals(0, state.pops().inFlight(QUEUE));
        assertEquals(PopView.NOTHING_IN_FLIGHT, state.pops().earliestDueMs());
    }

    @Test
    void onlyOneOfTwoPopsFromTheSameOffsetApplies() {
        assertInstanceOf(Applied.class, one(take(-1, 2, 1000, 0L, 1L)));
        assertInstanceOf(Rejected.class, one(take(-1, 2, 1001, 0L, 1L)));
        assertInstanceOf(Rejected.class, one(take(0, 2, 1001, 0L, 1L)));
        assertInstanceOf(Applied.class, one(take(2, 4, 1001, 2L, 3L)));
    }

    @Test
    void aPopOfAQueueThatDoesNotExistIsRejected() {
        PopCommand.Take take = new PopCommand.Take(new GroupQueue("g", "t", 1), -1, 1, 1000, 100, List.of(0L));
        assertInstanceOf(Rejected.class, one(take.toRecord()));
    }

    @Test
    void handlesAreValidOnce() {
        apply(take(-1, 2, 1000, 0L, 1L));
        assertEquals(new Resolved(0), one(ack(batch(0, 999), 0L)), "another pop time");
        assertEquals(new Resolved(0), one(ack(batch(1, 1000), 1L)), "another start");
        assertEquals(new Resolved(0), one(ack(batch(0, 1000), 7L)), "not of the batch");
        assertEquals(new Resolved(2), one(ack(batch(0, 1000), 0L, 1L, 7L)));
        assertEquals(new Resolved(0), one(ack(batch(0, 1000), 0L)));
    }

    @Test
    void changingInvisibleTimeReplacesTheHandle() {
        apply(take(-1, 2, 1000, 0L, 1L));
        PopCommand.Change change = new PopCommand.Change(batch(0, 1000), 0, 1050, 500, false);
        assertInstanceOf(Applied.class, one(change.toRecord()));
        assertInstanceOf(Rejected.class, one(change.toRecord()));
        assertEquals(new Resolved(0), one(ack(batch(0, 1000), 0L)));
        assertEquals(1100, state.pops().earliestDueMs(), "message 1 as before");
        assertEquals(
                List.of(
                        new PoppedMessages(batch(0, 1000), 1100, List.of(1L)),
                        new PoppedMessages(batch(0, 1050), 1550, List.of(0L))),
                state.pops().due(2000, 10));
        assertEquals(new Resolved(1), one(ack(batch(0, 1050), 0L)));
        assertEquals(1, committed());
    }

    @Test
    void aRevivalCopiesOnceOrNotAtAll() {
        apply(Records.putTopic(TopicConfig.of("r", 1), true), take(-1, 1, 1000, 0L));
        PopCommand.Revive revival = new PopCommand.Revive(batch(0, 1000), 0, "r", 0, 1);
        List<ApplyResult> first = apply(revival.toRecord(), message("r"), message("t"));
        assertInstanceOf(Applied.class, first.get(0));
        assertInstanceOf(AppendedMessage.class, first.get(1));
        List<ApplyResult> second = apply(revival.toRecord(), message("r"), message("t"));
        assertInstanceOf(Skipped.class, second.get(0));
        assertInstanceOf(Skipped.class, second.get(1));
        assertInstanceOf(AppendedMessage.class, second.get(2), "guards one record");
        assertEquals(1, state.shared().maxOffset("r", 0));
        assertEquals(new Resolved(0), one(ack(batch(0, 1000), 0L)));
    }

    @Test
    void revivalWithoutATargetQueueKeepsTheMessageInFlight() {
        apply(take(-1, 1, 1000, 0L));
        PopCommand.Revive revival = new PopCommand.Revive(batch(0, 1000), 0, "gone", 0, 1);
        assertInstanceOf(
                Skipped.class, apply(revival.toRecord(), message("gone")).get(0));
        assertEquals(1, state.pops().inFlight(QUEUE));
    }

    @Test
    void externalOffsetCommitActsAsAReset() {
        apply(take(-1, 4, 1000, 0L, 1L, 2L, 3L), ack(batch(0, 1000), 0L));
        apply(Records.commitOffsets(List.of(new OffsetCommit("g", "t", 0, 1))));
        assertEquals(3, state.pops().inFlight(QUEUE), "that is where the group is");
        apply(Records.commitOffsets(List.of(new OffsetCommit("g", "t", 0, 7))));
        assertEquals(7, state.pops().nextPopOffset(QUEUE));
        assertEquals(0, state.pops().inFlight(QUEUE));
        assertEquals(new Resolved(0), one(ack(batch(0, 1000), 1L)));
        apply(Records.commitOffsets(List.of(new OffsetCommit("g", "t", 0, 0))));
        assertInstanceOf(Applied.class, one(take(0, 1, 1001, 0L)));
        reopen();
        assertEquals(1, state.pops().nextPopOffset(QUEUE));
        assertEquals(1, state.pops().inFlight());
    }

    @Test
    void groupThatPulledContinuesAtItsCommittedOffset() {
        apply(Records.commitOffsets(List.of(new OffsetCommit("g", "t", 0, 4))));
        assertEquals(4, state.pops().nextPopOffset(QUEUE));
        assertInstanceOf(Rejected.class, one(take(-1, 1, 1000, 0L)));
        assertInstanceOf(Applied.class, one(take(4, 5, 1000, 4L)));
    }

    @Test
    void stateSurvivesACrash() {
        apply(take(-1, 4, 1000, 0L, 2L, 3L), ack(batch(0, 1000), 2L));
        apply(new PopCommand.Change(batch(0, 1000), 3, 1010, 5, false).toRecord());
        PopCommand.Mode mode = new PopCommand.Mode("g", "t", true, 2);
        assertEquals(new Applied(true), one(mode.toRecord()));
        reopen();
        assertEquals(4, state.pops().nextPopOffset(QUEUE));
        assertEquals(2, state.pops().inFlight());
        assertEquals(1015, state.pops().earliestDueMs());
        assertEquals(
                List.of(
                        new PoppedMessages(batch(3, 1010), 1015, List.of(3L)),
                        new PoppedMessages(batch(0, 1000), 1100, List.of(0L))),
                state.pops().due(Long.MAX_VALUE, 10));
        assertEquals(mode, state.pops().mode("g", "t"));
        assertEquals(new Applied(true), one(new PopCommand.Mode("g", "t", false, 2).toRecord()));
        reopen();
        assertEquals(List.of(), state.pops().modes());
    }

    @Test
    void deletingATopicOrGroupRemovesItsPops() {
        apply(take(-1, 1, 1000, 0L), new PopCommand.Mode("g", "t", true, 0).toRecord());
        apply(Records.deleteGroup("g", false));
        assertEquals(0, state.pops().inFlight());
        assertEquals(0, state.pops().nextPopOffset(QUEUE), "what was in flight is delivered again");
        apply(take(0, 1, 1000, 0L), new PopCommand.Mode("g", "t", true, 0).toRecord());
        apply(Records.deleteTopic("t"));
        assertEquals(-1, state.pops().nextPopOffset(QUEUE));
        assertTrue(state.pops().modes().isEmpty());
        reopen();
        assertEquals(-1, state.pops().nextPopOffset(QUEUE));
        assertEquals(PopView.NOTHING_IN_FLIGHT, state.pops().earliestDueMs());
    }

    private static ProposedRecord topic(String name) {
        return Records.putTopic(TopicConfig.of(name, 1), false);
    }

    /** Returns records that give a group an offset, a popped queue and a mode. */
    private static List<ProposedRecord> consume(String group, String topic) {
        return List.of(
                message(topic),
                new PopCommand.Take(new GroupQueue(group, topic, 0), -1, 1, 1, 100, List.of(0L)).toRecord(),
                new PopCommand.Mode(group, topic, true, 0).toRecord());
    }

    private long cpuNanosOf(List<ProposedRecord> entry) {
        long beganNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        apply(entry.toArray(ProposedRecord[]::new));
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - beganNanos;
    }

    @Test
    void aListOfDeletionsDoesNotScanAllGroupsForEachTopic() {
        IntStream.range(0, 1_000).forEach(i -> one(topic("t" + i)));
        long fillingNanos = IntStream.range(0, 20_000)
                .mapToLong(i -> cpuNanosOf(consume("g" + i, i < 1_000 ? "t" + i : "t")))
                .sum();

        long deletingNanos = cpuNanosOf(IntStream.range(0, 1_000)
                .mapToObj(i -> Records.deleteTopic("t" + i))
                .toList());

        assertEquals(19_000, state.pops().modeCount());
        assertEquals(19_000, state.pops().usage().inFlight());
        assertTrue(deletingNanos < 2 * fillingNanos, deletingNanos + " ns to delete, " + fillingNanos + " ns to fill");
    }

    @Test
    void aDeletionSeesWhatItsEntryHasChangedSinceAnEarlierDeletion() {
        apply(consume("gone", "t").toArray(ProposedRecord[]::new));
        List<ProposedRecord> entry = new ArrayList<>();
        IntStream.range(0, 100).forEach(i -> entry.addAll(List.of(topic("other"), Records.deleteTopic("other"))));
        entry.add(Records.deleteGroup("gone", true));
        entry.addAll(consume("new", "t"));
        entry.add(Records.deleteTopic("t"));
        apply(entry.toArray(ProposedRecord[]::new));

        assertEquals(List.of(), state.pops().modes());
        assertEquals(0, state.pops().usage().inFlight());
        assertEquals(-1, state.shared().committedOffset("new", "t", 0));
        assertEquals(List.of("new"), state.shared().formerConsumers("t"));
    }

    @Test
    void aGroupThatReturnsWithinAnEntryIsDeletedAgain() {
        List<ProposedRecord> entry = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            entry.addAll(consume("g", "t"));
            entry.add(Records.deleteGroup("g", true));
        }
        apply(entry.toArray(ProposedRecord[]::new));

        assertEquals(List.of(), state.pops().modes());
        assertEquals(0, state.pops().usage().queues.of("g"));
    }
}
