package io.ringmq.broker.pull;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.cluster.BrokerIds;
import io.ringmq.broker.config.Zones;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.twin.FakeConnection;
import io.ringmq.broker.twin.Reply;
import io.ringmq.raft.RaftPeer;
import io.ringmq.raft.SoloRaftGroup;
import io.ringmq.raft.rpc.Introduction;
import io.ringmq.raft.rpc.Introduction.ReaderSupport;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.OffsetHeaders.ResetOffsetHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageResponseHeader;
import io.ringmq.remoting.header.ZoneFields;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.store.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The node is in zone a, and the zone table puts the test's connection into zone b. */
class ZonePullsTest {
    private static final RaftPeer FIRST = new RaftPeer("10.0.0.2", 9911);
    private static final RaftPeer SECOND = new RaftPeer("10.0.0.3", 9911);

    private final TestRing ring = TestRing.in(new Zones("a", Zones.parseNetworks("127.0.0.0/8=b")));
    private final SoloRaftGroup group = (SoloRaftGroup) ring.group();
    private final long ownId = BrokerIds.of(group.self());

    @BeforeEach
    void fill() {
        ring.createTopic("t", 1);
        ring.send("t", "m", "");
        pass(ZoneReplicas.RECENT_MS);
    }

    @AfterEach
    void close() {
        ring.close();
    }

    private void pass(long ms) {
        for (long left = ms; left > 0; left -= ZoneReplicas.CHECK_INTERVAL_MS) {
            ring.timer.advance(Math.min(left, ZoneReplicas.CHECK_INTERVAL_MS));
        }
    }

    private void reports(RaftPeer peer, String zone, boolean ready) {
        group.introductions.notified.put(peer, Introduction.NONE.withReading(new ReaderSupport(zone, ready, false)));
        pull("elsewhere", "t", 0, 0);
        pass(ZoneReplicas.CHECK_INTERVAL_MS);
    }

    private Reply pull(String zone, String topic, long offset, long holdMs) {
        Command pull = Command.request(RequestCode.PULL_MESSAGE, TestRing.waitingPull(topic, offset, "*", holdMs));
        return ring.handle(zone.isEmpty() ? pull : ZoneFields.from(zone, pull));
    }

    private static long suggested(Reply reply, int code) {
        return PullMessageResponseHeader.parse(reply.response(code)).suggestedBrokerId();
    }

    private long suggested(String zone) {
        return suggested(pull(zone, "t", 0, 0), ResponseCode.SUCCESS);
    }

    private ReaderSupport reported() {
        return group.introductions.own().reading();
    }

    /** Makes the node a follower for long enough that all routes name the leader. */
    private void follow() {
        group.stats().leaders().recordContact(group.term(), 1);
        group.follow(FIRST);
        pass(ZoneReplicas.RECENT_MS);
    }

    @Test
    void leaderSuggestsAFollowerWhileThatFollowerAcceptsConsumers() {
        reports(FIRST, "b", false);
        assertEquals(0, suggested(""));
        reports(FIRST, "b", true);
        assertEquals(BrokerIds.of(FIRST), suggested(""));
        assertEquals(BrokerIds.of(FIRST), suggested(pull("", "t", 1, 0), ResponseCode.PULL_NOT_FOUND));
        group.introductions.notified.clear();
        pass(ZoneReplicas.CHECK_INTERVAL_MS);
        assertEquals(0, suggested(""));
    }

    @Test
    void zoneSentByAClientOverridesTheTable() {
        reports(FIRST, "b", true);
        reports(SECOND, "c", true);
        assertEquals(BrokerIds.of(SECOND), suggested("c"));
        assertEquals(0, suggested("no replica is here"));
        reports(SECOND, "a", true);
        assertEquals(0, suggested("a"));
    }

    @Test
    void twoFollowersOfAZoneShareItsQueues() {
        ring.createTopic("u", 1);
        reports(FIRST, "b", true);
        reports(SECOND, "b", true);
        assertEquals(
                Set.of(BrokerIds.of(FIRST), BrokerIds.of(SECOND)),
                Stream.of("t", "u")
                        .map(topic ->
                                suggested(pull("", topic, topic.equals("t") ? 1 : 0, 0), ResponseCode.PULL_NOT_FOUND))
                        .collect(Collectors.toSet()));
    }

    @Test
    void withoutAZoneNothingChanges() {
        try (TestRing plain = TestRing.in(new Zones("a", Zones.parseNetworks("none")))) {
            plain.createTopic("t", 1);
            Reply reply = plain.pull(TestRing.pullHeader("t", 0, "*"));
            assertEquals(0, suggested(reply, ResponseCode.PULL_NOT_FOUND));
            assertFalse(ZoneFields.isSuggestedByZone(reply.response(ResponseCode.PULL_NOT_FOUND)));
        }
    }

    @Test
    void aNewLeaderDoesNotSendItsConsumersToTheFormerOne() {
        ring.ring().feature(PullFeature.class).leaderStarted();
        assertEquals(ownId, suggested("a"));
        pass(ZoneReplicas.RECENT_MS);
        assertEquals(0, suggested("a"));
    }

    /** In the route of these consumers, id 0 may be this node or a dead one. */
    @Test
    void aFollowerNamesANewLeaderByItsOwnId() {
        group.stats().leaders().recordContact(group.term(), 1);
        group.follow(FIRST);
        assertEquals(BrokerIds.of(FIRST), suggested(""));
        assertEquals(ownId, suggested("a"));
        group.candidacy().withhold("maintenance").join();
        pass(ZoneReplicas.CHECK_INTERVAL_MS);
        assertEquals(BrokerIds.of(FIRST), suggested("a"));
        pass(ZoneReplicas.RECENT_MS);
        assertEquals(0, suggested("a"));
    }

    @Test
    void followerIncludesTheLeaderAddressWhenItRedirects() {
        assertNull(reportedLeader("b"));
        follow();
        assertEquals(TestRing.ADDRESS.getHostString() + ":" + TestRing.ADDRESS.getPort(), reportedLeader("b"));
        assertNull(reportedLeader("a"));
    }

    private @Nullable String reportedLeader(String zone) {
        return pull(zone, "t", 0, 0).response(ResponseCode.SUCCESS).fields().get(LeaderFields.ADDRESS);
    }

    @Test
    void aFollowerKeepsTheConsumersOfItsZoneOnly() {
        follow();
        assertEquals(new ReaderSupport("a", true, false), reported());
        assertEquals(ownId, suggested("a"));
        assertEquals(0, suggested("b"));
        pass(ZoneReplicas.CHECK_INTERVAL_MS);
        assertEquals(new ReaderSupport("a", true, true), reported());
        pass(ZoneReplicas.RECENT_MS);
        assertEquals(new ReaderSupport("a", true, false), reported());
    }

    @Test
    void leaderlessFollowerRedirectsWaitingPullsAfterTheElection() {
        ring.stepDown();
        Reply waiting = pull("a", "t", 1, 15_000);
        pass(ZoneReplicas.GRACE_MS);
        waiting.assertPending();
        pass(ZoneReplicas.CHECK_INTERVAL_MS);
        assertEquals(0, suggested(waiting, ResponseCode.PULL_NOT_FOUND));
        assertFalse(reported().ready());

        Reply beyond = pull("a", "t", 7, 15_000);
        beyond.assertPending();
        pass(PullOperation.REDIRECT_HOLD_MS);
        assertEquals(
                7,
                PullMessageResponseHeader.parse(beyond.response(ResponseCode.PULL_NOT_FOUND))
                        .nextBeginOffset());
        Reply unknown = pull("a", "made-meanwhile", 3, 15_000);
        pass(PullOperation.REDIRECT_HOLD_MS);
        assertEquals(0, suggested(unknown, ResponseCode.PULL_RETRY_IMMEDIATELY));
        assertNoEnd(3, unknown.response(ResponseCode.PULL_RETRY_IMMEDIATELY));
    }

    @Test
    void aFollowerKeepsItsConsumersWhileItWaitsForARaisedElectionTimeout() {
        group.stats().leaders().followTimeout(() -> 5_000);
        ring.stepDown();
        Reply waiting = pull("a", "t", 1, 15_000);
        pass(6_000);
        waiting.assertPending();
        pass(ZoneReplicas.CHECK_INTERVAL_MS);
        assertEquals(0, suggested(waiting, ResponseCode.PULL_NOT_FOUND));
    }

    @Test
    void aFollowerThatWasPausedHasTimeToCatchUp() {
        group.stats().leaders().recordContact(group.term(), group.log().storedIndex() + 1);
        group.follow(FIRST);
        ring.timer.skip(10_000);
        pass(ZoneReplicas.CHECK_INTERVAL_MS);
        assertEquals(ownId, suggested("a"));
        pass(ZoneReplicas.GRACE_MS);
        assertEquals(BrokerIds.of(FIRST), suggested("a"));
    }

    @Test
    void laggingFollowerRedirectsItsConsumers() {
        group.stats().leaders().recordContact(group.term(), group.log().storedIndex() + 1);
        group.follow(FIRST);
        pass(ZoneReplicas.GRACE_MS + ZoneReplicas.CHECK_INTERVAL_MS);
        assertEquals(BrokerIds.of(FIRST), suggested("a"));
    }

    @Test
    void departingFollowerStopsServingImmediatelyAndResumesAfterADelay() {
        follow();
        Reply waiting = pull("a", "t", 1, 15_000);
        group.candidacy().withhold("maintenance").join();
        pass(ZoneReplicas.CHECK_INTERVAL_MS);
        assertEquals(0, suggested(waiting, ResponseCode.PULL_NOT_FOUND));
        group.candidacy().resume("maintenance");
        pass(ZoneReplicas.RECOVERY_MS - ZoneReplicas.CHECK_INTERVAL_MS);
        assertEquals(0, suggested("a"));
        assertFalse(reported().ready());
        pass(ZoneReplicas.CHECK_INTERVAL_MS);
        assertEquals(ownId, suggested("a"));
        assertTrue(reported().ready());
    }

    @Test
    void aFollowerThatIsCurrentCorrectsAnOffsetBeyondTheEnd() {
        follow();
        assertEquals(ownId, suggested(pull("a", "t", 7, 15_000), ResponseCode.PULL_OFFSET_MOVED));
    }

    @Test
    void followerThatCannotCatchUpReportsNoEndToANonWaitingPull() {
        ring.stepDown();
        assertNoEnd(1, pull("a", "t", 0, 0).response(ResponseCode.SUCCESS));
        assertNoEnd(1, pull("a", "t", 1, 0).response(ResponseCode.PULL_RETRY_IMMEDIATELY));
        assertNoEnd(7, pull("a", "t", 7, 0).response(ResponseCode.PULL_RETRY_IMMEDIATELY));
        follow();
        Command current = pull("a", "t", 1, 0).response(ResponseCode.PULL_NOT_FOUND);
        assertEquals(1, PullMessageResponseHeader.parse(current).maxOffset());
    }

    private static void assertNoEnd(long nextOffset, Command response) {
        PullMessageResponseHeader header = PullMessageResponseHeader.parse(response);
        assertEquals(nextOffset, header.nextBeginOffset());
        assertTrue(header.maxOffset() > nextOffset);
    }

    @Test
    void aFollowerThatCannotReadAMessageSendsItsConsumerToTheLeader() throws IOException {
        follow();
        try (DiskFile file = ring.files.open("commitlog/%020d".formatted(0))) {
            file.write(new ByteBuffer[] {ByteBuffer.allocate((int) file.size())}, 0);
        }
        Reply reply = pull("a", "t", 0, 15_000);
        assertEquals(0, suggested(reply, ResponseCode.PULL_RETRY_IMMEDIATELY));
        assertNoEnd(0, reply.response(ResponseCode.PULL_RETRY_IMMEDIATELY));
    }

    @Test
    void resetIsReportedOnlyByAnUpToDateReplica() {
        reports(FIRST, "b", true);
        ring.handle(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, new ResetOffsetHeader("cg", "t", 0, 0L, 0, true))
                .response(ResponseCode.SUCCESS);
        assertEquals(0, suggested(pull("b", "t", 1, 0), ResponseCode.PULL_OFFSET_MOVED));
        ring.stepDown();
        Command fromAnother =
                ZoneFields.from("a", Command.request(RequestCode.PULL_MESSAGE, TestRing.pullHeader("t", 1, "*")));
        ring.handle(fromAnother, new FakeConnection(50_002)).response(ResponseCode.PULL_RETRY_IMMEDIATELY);
        follow();
        ring.handle(fromAnother, new FakeConnection(50_002)).response(ResponseCode.PULL_OFFSET_MOVED);
    }
}
