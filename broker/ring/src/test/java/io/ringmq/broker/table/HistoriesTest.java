package io.ringmq.broker.table;

import static io.ringmq.broker.table.TestTables.put;
import static io.ringmq.broker.table.TestTables.request;
import static io.ringmq.broker.table.TestTables.rows;
import static io.ringmq.broker.table.TestTables.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.lock.LeaderTime;
import io.ringmq.broker.lock.LockCommand;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.ExpiryCommand;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.RingHistory;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.state.TopicQueue;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.body.StepBody;
import io.ringmq.remoting.body.TableBodies.TableInfo;
import io.ringmq.remoting.header.EpochFields;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.OffsetHeaders.QueryConsumerOffsetHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageResponseHeader;
import io.ringmq.remoting.header.SendHeaders.SequenceFields;
import io.ringmq.remoting.header.TableHeaders.ChangesHeader;
import io.ringmq.remoting.header.TableHeaders.ConflictHeader;
import io.ringmq.remoting.header.TableHeaders.DescribeHeader;
import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests versions, watches and progress after a table or group is recreated or the ring is restored. */
class HistoriesTest {

    private final TestRing ring = new TestRing();

    @BeforeEach
    void createTopics() {
        TestTables.create(ring, "t", 1);
        ring.createTopic("in", 1);
        ring.send("in", "one", "").response(ResponseCode.SUCCESS);
        ring.send("in", "two", "").response(ResponseCode.SUCCESS);
    }

    @AfterEach
    void close() {
        ring.close();
    }

    @Test
    void aRecreatedTableBeginsAboveItsFormerVersions() {
        assertEquals(1, write(ring, put("t", "lock", "ada")));
        recreate();
        recreate();

        assertEquals(2, write(ring, put("t", "lock", "bob")));
        ring.handle(request(StepBody.of(put("t", "lock", "ada", 1, 0)))).response(ResponseCode.STEP_CONFLICT);
        assertEquals(3, write(ring, put("t", "lock", "bob", 2, 0)));
        TestTables.create(ring, "other", 1);
        assertEquals(1, write(ring, put("other", "k", "v")));
    }

    @Test
    void writeRetriedAfterItsTableWasRecreatedHasAnUnknownOutcomeInsteadOfAWrongVersion() {
        assertEquals(1, write(ring, put("t", "lock", "eve")));
        recreate();
        Command opened = ring.handle(Command.request(RequestCode.OPEN_PRODUCER, Map.of()))
                .response(ResponseCode.SUCCESS);
        Command ada = new SequenceFields(Objects.requireNonNull(SequenceFields.producerId(opened)), 0, 0)
                .addTo(request(StepBody.of(put("t", "lock", "ada"))));
        ring.handle(ada).response(ResponseCode.SUCCESS);
        recreate();

        ring.handle(ada).response(ResponseCode.SYSTEM_ERROR);
        assertEquals(3, write(ring, put("t", "lock", "bob")));
    }

    @Test
    void lastVersionOfADeletedTableCarriesOverToAnotherRing() {
        write(ring, put("t", "lock", "ada"));
        ring.propose(Records.deleteTopic("t"));
        long last = EpochFields.lastVersion(ring.handle(RequestCode.DESCRIBE_TABLE, new DescribeHeader("t"))
                .response(ResponseCode.TOPIC_NOT_EXIST));
        Command create = Command.request(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                new CreateTopicHeader("t", "TBW102", 1, 1, 6, "SINGLE_TAG", 0, false, "+cleanup.policy=COMPACTION"));

        try (TestRing other = new TestRing()) {
            other.handle(EpochFields.withLastVersion(create, Long.MAX_VALUE)).response(ResponseCode.INVALID_PARAMETER);
            other.handle(EpochFields.withLastVersion(create, last)).response(ResponseCode.SUCCESS);
            assertEquals(2, write(other, put("t", "lock", "bob")));
        }
    }

    /** A table gets such versions from a ring that was restored with a wrong clock. */
    @Test
    void aRestoreRaisesVersionsThatAreAheadOfTheClock() {
        long ahead = 1L << 52;
        ring.propose(new RingHistory.RaiseVersions("t", ahead).toRecord());
        ring.propose(new RingHistory.RaiseVersions("deleted", ahead).toRecord());
        recreate();
        assertEquals(ahead + 1, write(ring, put("t", "lock", "ada")));

        restore();

        long lost = ahead + 1_000_000_000;
        assertTrue(write(ring, put("t", "lock", "bob")) > lost);
        TestTables.create(ring, "deleted", 1);
        assertTrue(write(ring, put("deleted", "lock", "bob")) > lost);
    }

    @Test
    void aRestoreKeepsTheVersionsOfKeysAndRaisesAllLaterOnes() {
        write(ring, put("t", "kept", "v"));
        long idBefore = TestTables.describe(ring, "t").id();
        long incarnation = restore();
        TableInfo table = TestTables.describe(ring, "t");

        changes(idBefore, 1).response(ResponseCode.PULL_OFFSET_MOVED);
        Reply waiting = changes(table.id(), table.revision());
        assertEquals(incarnation + 1, write(ring, put("t", "new", "w")));
        assertEquals(List.of("new=w@" + (incarnation + 1)), rows(waiting));
        assertEquals(List.of("kept=v@1", "new=w@" + (incarnation + 1)), rows(changes(table.id(), 0)));
        assertEquals(incarnation + 2, write(ring, put("t", "kept", "x", 1, 0)));
        TestTables.create(ring, "lost", 1);
        assertEquals(incarnation + 1, write(ring, put("lost", "k", "v")));
    }

    @Test
    void aRestoreRaisesVersionsAlsoIfTheClockIsBehind() {
        long first = restore();
        long before = write(ring, put("t", "k", "v"));
        ring.propose(RingHistory.RaiseIncarnation.after(first, 1_000, true).toRecord());

        assertTrue(write(ring, put("t", "k", "v")) > before + 1_000_000_000_000L);
    }

    @Test
    void restoresKeepTheOrigin() {
        RingHistory history = ring.parts().shared().history();
        long founded = history.incarnation();
        assertEquals(founded, history.origin());

        assertTrue(restore() < restore());

        assertEquals(founded, history.origin());
    }

    @Test
    void aRestoreRaisesTheEpochsOfQueueLocks() {
        long incarnation = restore();

        List<TopicQueue> queue = List.of(new TopicQueue("in", 0));
        assertEquals(
                List.of(new LockCommand.Locked(List.of(incarnation + 1))),
                ring.propose(new LockCommand.Lock("cg", "ada", queue, new LeaderTime(1, 0)).toRecord()));
    }

    @Test
    void restoredLockHolderGetsAnEpochAboveTheLostOnes() {
        LockCommand.Lock lock =
                new LockCommand.Lock("cg", "ada", List.of(new TopicQueue("in", 0)), new LeaderTime(1, 0));
        ring.propose(lock.toRecord());
        long incarnation = restore();

        LockCommand.Locked above = new LockCommand.Locked(List.of(incarnation + 1));
        assertEquals(List.of(above, above), ring.propose(lock.toRecord(), lock.toRecord()));
    }

    @Test
    void emptySdkPullReturnsTheEpoch() {
        ring.propose(Records.deleteTopic("in"), Records.putTopic(TopicConfig.of("in", 1), false));
        Command pull = Command.request(RequestCode.PULL_MESSAGE, TestRing.pullHeader("in", 0, "*"));

        Command nothing = ring.handle(LeaderFields.redirectable(pull)).response(ResponseCode.PULL_NOT_FOUND);

        assertTrue(epoch() > 0);
        assertEquals(epoch(), EpochFields.epoch(nothing));
    }

    @Test
    void restoreRewindsAConsumerThatIsAheadOfItsGroup() {
        ring.propose(Records.commitOffsets(List.of(new OffsetCommit("cg", "in", 0, 1))));
        restore();

        Command moved = ring.pull(TestRing.pullHeader("in", 2, "*")).response(ResponseCode.PULL_OFFSET_MOVED);
        assertEquals(1, PullMessageResponseHeader.parse(moved).nextBeginOffset());
    }

    @ParameterizedTest
    @ValueSource(strings = {"reset", "expiry", "deleted group", "recreated topic", "restore"})
    void stepFromAnEarlierEpochFailsEvenIfItsOffsetMatches(String event) {
        long epoch = epoch();
        step(0, 2, epoch).response(ResponseCode.SUCCESS);
        assertEquals(epoch, epoch());
        switch (event) {
            case "reset" -> ring.propose(Records.resetOffsets(List.of(new OffsetCommit("cg", "in", 0, 2))));
            case "expiry" -> expire();
            case "deleted group" -> ring.propose(Records.deleteGroup("cg", true));
            case "recreated topic" ->
                ring.propose(Records.deleteTopic("in"), Records.putTopic(TopicConfig.of("in", 1), false));
            default -> restore();
        }

        assertEquals(
                new ConflictHeader(true, 0, -1),
                ConflictHeader.parse(step(2, 2, epoch).response(ResponseCode.STEP_CONFLICT)));
        long next = epoch();
        step(2, 2, next).response(ResponseCode.SUCCESS);
        step(2, 2, next).response(ResponseCode.SUCCESS);
    }

    @Test
    void deletingAnExpiredGroupRaisesItsEpochAgain() {
        step(0, 2, epoch()).response(ResponseCode.SUCCESS);
        expire();
        long epoch = epoch();
        ring.propose(Records.deleteGroup("cg", true));

        step(2, 2, epoch).response(ResponseCode.STEP_CONFLICT);
    }

    @Test
    void aResetOfAnotherGroupOrTopicKeepsTheEpoch() {
        long epoch = epoch();
        ring.propose(Records.resetOffsets(
                List.of(new OffsetCommit("other", "in", 0, 0), new OffsetCommit("cg", "t", 0, 0))));
        ring.propose(Records.deleteGroup("other", true), Records.deleteTopic("t"));

        assertEquals(epoch, epoch());
    }

    @Test
    void resetThatCompletesAfterAStepDoesNotMoveTheGroupBack() {
        ring.propose(Records.resetOffsets(List.of(new OffsetCommit("cg", "in", 0, 0))));
        ring.beforeNextProposal(() -> ring.propose(
                new StepCommand(0, 0, List.of(), List.of(new StepRequest.Progress("cg", "in", 0, 0, 2)), null)
                        .toRecord()));

        ring.pull(TestRing.pullHeader("in", 0, "*")).response(ResponseCode.SUCCESS);

        assertEquals(2, ring.view().committedOffset("cg", "in", 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1,2", "x", "-1", "99999999999999999999"})
    void epochsThatDoNotMatchTheStepAreRefused(String field) {
        StepBody step = new StepBody(List.of(), List.of(), List.of(new StepBody.Progress("cg", "in", 0, 0, 1)));

        ring.handle(request(step).withField("progressEpochs", field)).response(ResponseCode.INVALID_PARAMETER);
    }

    private void recreate() {
        ring.propose(Records.deleteTopic("t"));
        TestTables.create(ring, "t", 1);
    }

    private long restore() {
        RingHistory history = ring.parts().shared().history();
        ring.timer.advance(1_000);
        ring.propose(RingHistory.RaiseIncarnation.after(history.incarnation(), ring.timer.millis(), true)
                .toRecord());
        return history.incarnation();
    }

    private void expire() {
        ring.propose(new ExpiryCommand.MarkIdleGroups(0, List.of("cg"), List.of()).toRecord());
        long sinceMs = Objects.requireNonNull(ring.parts().shared().idleGroups().idleMarkOf("cg"))
                .sinceMs();
        ring.propose(new ExpiryCommand.ExpireGroup("cg", sinceMs, 0, true, List.of()).toRecord());
        assertEquals(-1, ring.view().committedOffset("cg", "in", 0));
    }

    private long epoch() {
        Reply reply =
                ring.handle(RequestCode.QUERY_CONSUMER_OFFSET, new QueryConsumerOffsetHeader("cg", "in", 0, true));
        return EpochFields.epoch(reply.response(ResponseCode.SUCCESS));
    }

    private Reply step(long from, long to, long epoch) {
        StepBody step = new StepBody(List.of(), List.of(), List.of(new StepBody.Progress("cg", "in", 0, from, to)));
        return ring.handle(EpochFields.withEpochs(request(step), List.of(epoch)));
    }

    private Reply changes(long tableId, long after) {
        return ring.handle(RequestCode.GET_TABLE_CHANGES, new ChangesHeader("t", tableId, "", after, 1_000));
    }
}
