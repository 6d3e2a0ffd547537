package io.ringmq.broker.inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ringmq.admin.doctor.Checkup;
import io.ringmq.admin.doctor.Doctor;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.TestCall;
import io.ringmq.broker.metrics.ScrapedLag;
import io.ringmq.broker.pop.DeliveryId;
import io.ringmq.broker.pop.PopFeature;
import io.ringmq.broker.pop.PopReceipt;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.twin.FakeConnection;
import io.ringmq.broker.twin.InMemoryRings;
import io.ringmq.remoting.body.HeartbeatBodies.MessageModel;
import io.ringmq.remoting.cluster.ClusterClient;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.cluster.ClusterTransport;
import io.ringmq.remoting.cluster.Rings;
import io.ringmq.remoting.cluster.Rings.Ring;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.explain.Explanation;
import io.ringmq.server.explain.GroupExplainer;
import io.ringmq.server.explain.MessageExplainer;
import io.ringmq.server.explain.MessageFacts;
import io.ringmq.server.inspect.ListRow;
import io.ringmq.server.inspect.Queries;
import io.ringmq.server.inspect.QueryResults;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.server.text.Text;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GroupVerdictTest {
    private final ExplainedRing test = new ExplainedRing(2);
    private final FakeConnection first = new FakeConnection(50_002);
    private final FakeConnection second = new FakeConnection(50_003);

    @BeforeEach
    void startAfterTheElection() {
        test.ring.timer.advance(60_000);
        test.commit("g", "t", 0, 0);
    }

    @AfterEach
    void close() {
        test.close();
    }

    private Explanation explain() {
        return GroupExplainer.explain(test.rings, "g", false);
    }

    private Text verdict() {
        return explain().findings().get(0).text();
    }

    private void joinAndRead(FakeConnection from, String clientId, String tag) {
        test.heartbeat(from, clientId, "g", tag);
        test.pull(from, "g", 0, 0, tag);
        test.pull(from, "g", 1, 0, tag);
    }

    @Test
    void aGroupThatKeepsUpIsHealthyAndEachQueueNamesItsClient() {
        joinAndRead(first, "c1", "*");
        test.heartbeat(second, "c2", "g", "*");
        test.pull(second, "g", 1, 0, "*");
        for (int i = 1; i <= 20; i++) {
            test.send(0, "paid");
            test.ring.timer.advance(5_000);
            assertEquals(i == 1 ? "settling" : "healthy", verdict().code());
            test.commit("g", "t", 0, i);
        }
        assertEquals(
                List.of("c1", "c2"),
                explain().queues().stream().map(Explanation.QueueRow::client).toList());
    }

    @Test
    void aGroupWithoutConsumersIsStuckOnlyIfMessagesWait() {
        assertEquals("idle-group", verdict().code());
        test.send(0, "paid");
        assertEquals("no-consumer", verdict().code());
        assertFalse(explain().healthy());
    }

    @Test
    void anUnknownGroupIsNotFound() {
        assertEquals(
                ClusterException.Reason.NOT_FOUND,
                assertThrows(ClusterException.class, () -> GroupExplainer.explain(test.rings, "typo", false))
                        .reason());
    }

    @Test
    void aMessageThatIsNotCommittedIsNamedWithItsClient() {
        test.send(0, "paid");
        joinAndRead(first, "c1", "*");
        test.ring.timer.advance(25_000);
        assertEquals("unfinished-message", verdict().code());
        assertEquals(
                Map.of("client", "c1", "message", "m0", "place", "t ring-0:0", "age", "25s"),
                verdict().args());
    }

    @Test
    void anOldBacklogDoesNotAccuseAConsumerThatHasJustStarted() {
        test.send(0, "paid");
        test.ring.timer.advance(100_000);
        joinAndRead(first, "c1", "*");
        assertEquals(List.of("settling"), codes());
        assertFalse(explain().healthy());
    }

    @Test
    void aLeaderThatCannotFollowAllQueuesSaysSo() {
        test.send(0, "paid");
        joinAndRead(first, "c1", "*");
        test.ring.timer.advance(25_000);
        test.ring.heapBytes = 1 << 20;
        test.ring.createTopic("t", 200);
        IntStream.range(1, 200).forEach(queue -> test.pull(first, "g", queue, 0, "*"));
        assertEquals("too-many-queues", verdict().code());
    }

    @Test
    void aGroupThatIsBehindOnlyInItsRetriesIsNotHealthy() {
        test.send(0, "paid");
        test.commit("g", "t", 0, 1);
        test.sendBack("g", "t", 1);
        joinAndRead(first, "c1", "*");
        test.ring.timer.advance(40_000);
        assertEquals("retry-loop", verdict().code());
    }

    @Test
    void acknowledgementsAfterTheInvisibleTimeAreNamed() {
        IntStream.range(0, 5).forEach(i -> test.send(0, "paid"));
        test.heartbeat(first, "c1", "g", "*");
        List<WireMessage> popped = TestRing.messages(test.pop(first, "g", 5, 10_000));
        long popTimeMs = test.ring.timer.millis();
        test.ring.timer.advance(15_000);
        for (WireMessage message : popped) {
            PopReceipt receipt =
                    new PopReceipt(new DeliveryId("g", "t", 0, 0, popTimeMs, false), message.queueOffset());
            test.ring
                    .ring()
                    .feature(PopFeature.class)
                    .acknowledge()
                    .run(new TestCall(), receipt, Outcome.of(done -> fail(), reason -> {}));
        }
        assertEquals("late-acknowledgements", verdict().code());
    }

    @Test
    void differentFiltersAreNamed() {
        joinAndRead(first, "c1", "paid");
        joinAndRead(second, "c2", "shipped");
        assertEquals("different-filters", verdict().code());
    }

    @Test
    void twoConnectionsWithOneIdAreNamedOnlyIfBothGoOnReading() {
        joinAndRead(first, "c1", "*");
        test.ring.timer.advance(5_000);
        joinAndRead(second, "c1", "*");
        test.ring.timer.advance(5_000);
        assertEquals("healthy", verdict().code());
        test.pull(first, "g", 0, 0, "*");
        assertEquals("same-client-id", verdict().code());
    }

    @Test
    void aFilterThatMatchesNothingIsShownWithTheTags() {
        IntStream.range(0, 10).forEach(i -> test.send(0, "Paid"));
        joinAndRead(first, "c1", "paid");
        assertEquals("filter-matches-nothing", verdict().code());
        assertEquals("Paid", verdict().args().get("tags"));
    }

    @Test
    void aSecondFailureOfAMessageIsALoop() {
        test.send(0, "paid");
        joinAndRead(first, "c1", "*");
        test.commit("g", "t", 0, 1);
        test.sendBack("g", "t", 1);
        assertEquals("healthy", verdict().code());
        test.ring.timer.advance(1_000);
        test.sendBack("g", "%RETRY%g", 3);
        test.commit("g", "%RETRY%g", 0, 1);
        assertEquals("ringmq message t --id m0", explain().findings().get(0).command());
    }

    @Test
    void aRingThatDoesNotRespondIsTheVerdict() {
        ClusterTransport transport = (address, request, timeoutMs) -> address.equals("dead:1")
                ? CompletableFuture.failedFuture(new IOException("refused"))
                : test.rings.client().transport().invoke(address, request, timeoutMs);
        Rings withDeadRing = new Rings(
                new ClusterClient(List.of(), transport, 1),
                List.of(test.rings.all().get(0), new Ring("ring-1", null, List.of("dead:1"))));
        Explanation explanation = GroupExplainer.explain(withDeadRing, "g", false);
        assertEquals("ring-unavailable", explanation.findings().get(0).text().code());
        assertNull(explanation.lag());
    }

    @Test
    void aGroupWithALossIsNotHealthyUntilThatIsDismissed() {
        test.send(0, "paid");
        test.commit("other", "t", 0, 1);
        test.purge("t");
        test.heartbeat(first, "c1", "g", "*");

        assertEquals(
                List.of("messages-lost"),
                explain().findings().stream()
                        .map(finding -> finding.text().code())
                        .toList());
        assertFalse(explain().healthy());
        assertEquals(
                "1 t purge",
                String.join(
                        " ",
                        verdict().args().get("messages"),
                        verdict().args().get("topic"),
                        verdict().args().get("reason")));
        assertTrue(GroupExplainer.explain(test.rings, "other", false).healthy());

        test.dismissLosses();
        assertEquals("healthy", verdict().code());
    }

    @Test
    void messagesWaitForAStoppedGroupThatHasNeverCommitted() {
        test.send(0, "paid");
        test.heartbeat(first, "c1", "new", "*");
        test.ring.timer.advance(20_000);
        test.ring.ring().connectionListener().closed(first);

        Explanation explanation = GroupExplainer.explain(test.rings, "new", false);
        assertEquals("no-consumer", explanation.findings().get(0).text().code());
        assertEquals(List.of(1L, 1L, 1L), lagByEveryMeasure("new"));
    }

    private List<String> codes() {
        return explain().findings().stream()
                .map(finding -> finding.text().code())
                .toList();
    }

    @Test
    void replacingTheConsumerPutsTheVerdictOffOnlyForAMinute() {
        test.send(0, "paid");
        List<String> verdicts = new ArrayList<>();
        for (int life = 0; life < 8; life++) {
            FakeConnection pod = new FakeConnection(51_000 + life);
            joinAndRead(pod, "pod" + life, "*");
            test.ring.timer.advance(15_000);
            verdicts.add(verdict().code());
            assertEquals(life >= 3, codes().contains("consumers-restart"), verdicts::toString);
            test.ring.ring().connectionListener().closed(pod);
        }
        assertEquals(Collections.nCopies(3, "settling"), verdicts.subList(0, 3));
        assertEquals(Collections.nCopies(5, "unfinished-message"), verdicts.subList(3, 8));
    }

    @Test
    void consumersThatAreReplacedWhileTheyWorkAreNotBlamed() {
        for (int life = 0; life < 12; life++) {
            FakeConnection pod = new FakeConnection(51_000 + life);
            test.send(0, "paid");
            joinAndRead(pod, "pod" + life, "*");
            test.ring.timer.advance(15_000);
            assertEquals(life == 0 ? "settling" : "healthy", verdict().code());
            test.commit("g", "t", 0, life + 1);
            test.ring.ring().connectionListener().closed(pod);
        }
    }

    @Test
    void itIsNotTooEarlyToTellOnceAMessageHasWaitedForFiveMinutes() {
        test.send(0, "paid");
        test.ring.timer.advance(300_000);
        joinAndRead(first, "c1", "*");
        assertEquals(List.of("long-behind"), codes());

        test.commit("g", "t", 0, 1);
        assertEquals(List.of("healthy"), codes());
    }

    @Test
    void messagesThatTheFilterRejectsDoNotBlock() {
        test.send(0, "viewed");
        joinAndRead(first, "c1", "paid");
        test.ring.timer.advance(25_000);
        assertEquals(List.of("healthy"), codes());
    }

    @Test
    void membersThatPullAndPopAreNamed() {
        joinAndRead(first, "c1", "*");
        test.heartbeat(second, "c2", "g", "*");
        test.send(0, "paid");
        test.pop(second, "g", 1, 10_000);
        assertEquals("pull-and-pop", verdict().code());
        assertEquals("c2", verdict().args().get("otherClient"));
    }

    @Test
    void membersWithDifferentModelsAreNamedWhicheverJoinsLast() {
        joinAndRead(first, "c1", "*");
        test.heartbeat(second, "c2", "g", "t", "*", MessageModel.BROADCASTING);
        assertEquals(List.of("different-models"), codes());

        test.heartbeat(new FakeConnection(50_004), "c3", "g", "*");
        assertEquals("different-models", verdict().code());
    }

    @Test
    void aMemberThatIgnoresTheOrderIsNamed() {
        test.heartbeat(first, "c1", "g", "*");
        test.heartbeat(second, "c2", "g", "*");
        test.lock("g", "c1", 0);
        test.pull(first, "g", 0, 0, "*");
        test.pull(second, "g", 1, 0, "*");
        test.ring.timer.advance(15_000);
        test.pull(second, "g", 1, 0, "*");
        assertEquals(List.of("different-order"), codes());

        test.lock("g", "c2", 1);
        assertEquals(List.of("healthy"), codes());
    }

    @Test
    void membersThatPullOneQueueAreNamed() {
        test.heartbeat(first, "c1", "g", "*");
        test.heartbeat(second, "c2", "g", "*");
        for (int round = 0; round < 4; round++) {
            test.pull(first, "g", 0, 0, "*");
            test.pull(second, "g", 0, 0, "*");
            test.ring.timer.advance(15_000);
        }
        assertEquals(List.of("shared-queue"), codes());
    }

    private List<Long> lagByEveryMeasure(String group) {
        Command list = test.ring
                .handle(RecordJson.request(RequestCode.INSPECT_GROUP, new Queries.GroupQuery(group, 0, 10)))
                .response(ResponseCode.SUCCESS);
        QueryResults.Detail<?, ?> detail =
                RecordJson.decode(list.body(), QueryResults.Detail.class, ListRow.GroupRow.class, Object.class);
        return List.of(
                Objects.requireNonNull(
                        GroupExplainer.explain(test.rings, group, false).lag()),
                Objects.requireNonNull(((ListRow.GroupRow) detail.row()).lag()),
                ScrapedLag.of(test.ring, group));
    }

    @Test
    void nothingWaitsForAGroupThatHasChangedToBroadcasting() {
        test.send(0, "paid");
        assertEquals(List.of(1L, 1L, 1L), lagByEveryMeasure("g"));

        test.heartbeat(first, "c1", "g", "t", "*", MessageModel.BROADCASTING);
        assertEquals(List.of(0L, 0L, 0L), lagByEveryMeasure("g"));
        assertEquals(List.of("broadcasts", "former-offsets"), codes());

        test.heartbeat(second, "c2", "new", "t", "*", MessageModel.BROADCASTING);
        assertEquals(
                1, GroupExplainer.explain(test.rings, "new", false).findings().size());
    }

    @Test
    void theDoctorSaysThatItIsTooEarlyToJudgeAGroupThatIsBehind() {
        test.send(0, "paid");
        test.ring.timer.advance(100_000);
        joinAndRead(first, "c1", "*");

        Checkup checkup = new Doctor(test.rings, null, Clock.systemUTC())
                .checkup()
                .ignoring(Set.of("key-missing", "no-one-address", "pause-consumer", "pause-old-consumer"));
        assertEquals(
                List.of("settling"),
                checkup.findings().stream()
                        .map(finding -> finding.text().code())
                        .toList());
        assertFalse(checkup.healthy());
    }

    @Test
    void whatAnOrderedConsumerHasPulledBehindItsBlockerStillWaits() {
        IntStream.range(0, 2).forEach(i -> test.send(0, "paid"));
        test.heartbeat(first, "c1", "g", "*");
        test.lock("g", "c1", 0);
        test.pull(first, "g", 0, 2, "*");
        test.ring.timer.advance(25_000);

        assertEquals(
                List.of(MessageFacts.State.IN_FLIGHT, MessageFacts.State.WAITING),
                test.ring.messages("t").stream()
                        .map(message -> new MessageExplainer(test.rings)
                                .stored(InMemoryRings.RING, "t", message.physicalOffset(), "g"))
                        .map(story -> story.groups().getFirst().state())
                        .toList());
    }

    /** Gives both queues a backlog, which one consumer has pulled. */
    private void startOnBacklog() {
        IntStream.range(0, 200).forEach(i -> test.send(i % 2, "paid"));
        joinAndRead(first, "c1", "*");
    }

    @Test
    void aQueueThatStandsStillIsNamedWhileTheOthersCatchUp() {
        startOnBacklog();
        for (int seconds = 10; seconds <= 110; seconds += 10) {
            test.lock("g", "c1", 0);
            test.lock("g", "c1", 1);
            test.ring.timer.advance(10_000);
            joinAndRead(first, "c1", "*");
            test.commit("g", "t", 1, seconds / 10);
            if (seconds == 60) {
                assertEquals(List.of("catches-up", "queue-waits"), codes());
                assertFalse(explain().healthy());
            }
        }
        assertEquals(List.of("ordered-blocked"), codes());
    }

    @Test
    void orderedQueuesThatTakeTurnsAreNotBlamed() {
        test.ring.createTopic("t", 4);
        IntStream.range(0, 200).forEach(i -> test.send(i % 4, "paid"));
        IntStream.range(0, 4).forEach(queue -> test.commit("g", "t", queue, 0));
        test.heartbeat(first, "c1", "g", "*");
        test.ring.timer.advance(25_000);
        long[] offsets = new long[4];
        for (int seconds = 0; seconds < 270; seconds += 5) {
            test.heartbeat(first, "c1", "g", "*");
            for (int queue = 0; queue < 4; queue++) {
                test.lock("g", "c1", queue);
                test.pull(first, "g", queue, 0, "*");
            }
            test.ring.timer.advance(5_000);
            int turn = seconds / 60 % 4;
            test.commit("g", "t", turn, ++offsets[turn]);
            assertEquals("catches-up", verdict().code(), "after " + seconds + " s");
        }
    }

    @Test
    void anOverloadedLeaderDoesNotTakeAPastBurstForTheRateOfSends() {
        startOnBacklog();
        test.ring.timer.advance(30_000);
        test.commit("g", "t", 0, 10);
        test.commit("g", "t", 1, 10);
        test.ring.msPerUptimeReading = 1_000;
        assertEquals("catches-up", verdict().code());

        IntStream.range(0, 100).forEach(i -> test.send(0, "paid"));
        assertFalse(codes().contains("catches-up"));
    }

    @Test
    void aResetIsNoEvidenceOfWork() {
        test.send(0, "paid");
        test.send(0, "paid");
        joinAndRead(first, "c1", "*");
        test.ring.propose(Records.resetOffsets(List.of(new OffsetCommit("g", "t", 0, 1))));
        assertEquals(List.of("settling"), codes());
    }

    @Test
    void aResetGivesTheConsumersTimeForItsMessages() {
        test.send(0, "paid");
        joinAndRead(first, "c1", "*");
        test.commit("g", "t", 0, 1);
        test.ring.timer.advance(60_000);
        test.ring.propose(Records.resetOffsets(List.of(new OffsetCommit("g", "t", 0, 0))));
        assertFalse(codes().contains("unfinished-message"), codes()::toString);

        test.ring.timer.advance(25_000);
        assertEquals("unfinished-message", verdict().code());
    }
}
