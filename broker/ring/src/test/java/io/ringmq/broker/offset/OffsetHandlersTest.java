package io.ringmq.broker.offset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.LeaderAddress;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.twin.Reply;
import io.ringmq.raft.SoloRaftGroup;
import io.ringmq.remoting.header.GroupHeaders.UnregisterClientHeader;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.OffsetHeaders.BoundaryType;
import io.ringmq.remoting.header.OffsetHeaders.OffsetResponseHeader;
import io.ringmq.remoting.header.OffsetHeaders.QueryConsumerOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.QueueOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.SearchOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.Header;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OffsetHandlersTest {
    private final TestRing ring = new TestRing();

    @BeforeEach
    void createTopic() {
        ring.createTopic("t", 4);
    }

    @Test
    void offsetsAreBatchedAndTheLastOneWins() {
        long before = ring.view().appliedIndex();
        Reply first = update(0, 5);
        Reply second = update(0, 7);
        first.assertPending();
        ring.handle(updateRequest(1, 3).oneway()).response(ResponseCode.SUCCESS);
        ring.timer.advance(100);
        first.response(ResponseCode.SUCCESS);
        second.response(ResponseCode.SUCCESS);
        assertEquals(7, ring.view().committedOffset("cg", "t", 0));
        assertEquals(3, ring.view().committedOffset("cg", "t", 1));
        assertEquals(before + 1, ring.view().appliedIndex(), "one entry for all");
    }

    @Test
    void followerBuffersNoInvalidNames() {
        ring.stepDown();
        Command response = ring.handle(
                        updateRequest(0, 1).withField("topic", "t".repeat(256)).oneway())
                .response(ResponseCode.INVALID_PARAMETER);
        assertTrue(String.valueOf(response.remark()).contains("'topic' must be a name of at most 255"));
    }

    @Test
    void fullBufferIsProposedImmediately() {
        for (int queueId = 0; queueId < 3; queueId++) {
            ring.handle(updateRequest(queueId, 1).oneway());
        }
        assertEquals(-1, ring.view().committedOffset("cg", "t", 0));
        ring.handle(updateRequest(3, 1).oneway());
        assertEquals(1, ring.view().committedOffset("cg", "t", 0));
    }

    @Test
    void forwardedOffsetOnlyMovesForward() {
        ring.handle(updateRequest(0, 5).oneway());
        ring.timer.advance(100);
        relayed(0, 4).response(ResponseCode.SUCCESS);
        assertEquals(5, ring.view().committedOffset("cg", "t", 0));
        relayed(0, 9).response(ResponseCode.SUCCESS);
        relayed(1, 2).response(ResponseCode.SUCCESS);
        assertEquals(9, ring.view().committedOffset("cg", "t", 0));
        assertEquals(2, ring.view().committedOffset("cg", "t", 1));
        ring.handle(updateRequest(0, 3).oneway());
        relayed(0, 12).response(ResponseCode.SUCCESS);
        ring.timer.advance(100);
        assertEquals(3, ring.view().committedOffset("cg", "t", 0), "what the client itself said last counts");
    }

    private Reply relayed(int queueId, long offset) {
        return ring.handle(LeaderFields.markRelayed(updateRequest(queueId, offset)));
    }

    @Test
    void followerWithoutALeaderRefusesCommitsAndDropsOneWayCommits() {
        ring.stepDown();
        Reply refused = update(0, 5);
        ring.timer.advance(5_000);
        refused.response(ResponseCode.SERVICE_NOT_AVAILABLE);
        ring.handle(updateRequest(0, 5).oneway()).response(ResponseCode.SUCCESS);
        ring.timer.advance(100 * OffsetRelay.ATTEMPTS);
        assertEquals(-1, ring.view().committedOffset("cg", "t", 0));
    }

    @Test
    void querySeesAnOffsetCommittedJustBefore() {
        ring.handle(updateRequest(0, 5).oneway());
        ring.handle(updateRequest(1, 3).oneway());
        long before = ring.view().appliedIndex();
        assertOffset(
                0, ring.handle(RequestCode.QUERY_CONSUMER_OFFSET, new QueryConsumerOffsetHeader("x", "t", 0, true)));
        assertEquals(before, ring.view().appliedIndex(), "nobody waits for the progress of others");
        assertOffset(5, query(false));
        assertEquals(5, ring.view().committedOffset("cg", "t", 0), "what was told is in the log");
        assertOffset(5, query(false));
        assertEquals(before + 1, ring.view().appliedIndex(), "one entry for all that was gathered");
    }

    @Test
    void queryWaitsForInFlightCommits() {
        ring.handle(updateRequest(0, 5).oneway());
        List<Reply> requested = new ArrayList<>();
        ring.beforeNextProposal(() -> requested.add(query(false)));
        ring.timer.advance(100);
        assertOffset(5, requested.get(0));
        ring.beforeNextProposal(() -> requested.add(query(false)));
        relayed(0, 9).response(ResponseCode.SUCCESS);
        assertOffset(9, requested.get(1));
    }

    @Test
    void delayedPullDoesNotOverwriteALaterCommit() {
        ring.handle(updateRequest(0, 7).oneway());
        pullCommitting(5);
        assertOffset(7, query(false));
        pullCommitting(5);
        assertOffset(5, query(false));
    }

    private void pullCommitting(long offset) {
        int flags = PullMessageHeader.SUBSCRIPTION | PullMessageHeader.COMMIT_OFFSET;
        ring.pull(new PullMessageHeader("cg", "t", 0, 0, 32, flags, offset, 0, "*", 0, "TAG", null));
    }

    @Test
    void toolsSeeTheLatestCommit() {
        ring.propose(Records.putGroup(GroupConfig.of("cg"), false));
        ring.handle(updateRequest(0, 5).oneway());
        assertReported(
                "\"consumerOffset\":5", RequestCode.GET_CONSUME_STATS, Map.of("consumerGroup", "cg", "topic", "t"));
        ring.handle(updateRequest(0, 6).oneway());
        assertReported("\"t@cg\":{\"0\":6}", RequestCode.GET_ALL_CONSUMER_OFFSET, Map.of());
        ring.handle(updateRequest(0, 7).oneway());
        assertReported("7", RequestCode.QUERY_CORRECTION_OFFSET, Map.of("compareGroup", "x", "topic", "t"));
    }

    @Test
    void aSurveyThatHasWaitedForCommitsIsAdmittedAgain() {
        Command request = Command.request(RequestCode.GET_ALL_CONSUMER_OFFSET, Map.of());
        assertFalse(ring.handle(request).surveyed);
        ring.handle(updateRequest(0, 5).oneway());
        assertTrue(ring.handle(request).surveyed);
    }

    private void assertReported(String expected, int code, Map<String, String> fields) {
        Command response = ring.handle(Command.request(code, fields)).response(ResponseCode.SUCCESS);
        String body = StandardCharsets.UTF_8.decode(response.body().duplicate()).toString();
        assertTrue(body.contains(expected), body);
    }

    @Test
    void leavingConsumersOffsetsAreForwardedBeforeRebalance() {
        List<Command> passed = new ArrayList<>();
        CompletableFuture<Command> taken = new CompletableFuture<>();
        ring.propose(Records.leaderAddress(new LeaderAddress(9, "10.0.0.2", 10_911, "n1")));
        ring.leave();
        ring.peers = (address, request, timeoutMs) -> {
            passed.add(request);
            return taken;
        };
        ring.handle(updateRequest(0, 5).oneway());
        Reply left = ring.handle(RequestCode.UNREGISTER_CLIENT, new UnregisterClientHeader("c1", null, "cg"));
        assertEquals(1, passed.size());
        left.assertPending();
        taken.complete(passed.get(0).reply(ResponseCode.SUCCESS, null));
        left.response(ResponseCode.SUCCESS);
    }

    @Test
    void commitsSucceedWhileTheDiskIsTooFullForMessages() {
        ring.closedBecause = "the broker's disk is full";
        Reply reply = update(0, 5);
        ring.timer.advance(100);
        reply.response(ResponseCode.SUCCESS);
        assertEquals(5, ring.view().committedOffset("cg", "t", 0));
    }

    @Test
    void refusesIllegalCommits() {
        update(-1, 5).response(ResponseCode.INVALID_PARAMETER);
        update(0, -5).response(ResponseCode.INVALID_PARAMETER);
        ring.handle(RequestCode.UPDATE_CONSUMER_OFFSET, new UpdateConsumerOffsetHeader("cg", "nowhere", 0, 1))
                .response(ResponseCode.TOPIC_NOT_EXIST);
    }

    @Test
    void queryReturnsTheCommittedOffsetOrTheStartOfANewGroup() {
        assertOffset(0, query(true));
        query(false).response(ResponseCode.QUERY_NOT_FOUND);
        ring.send("t", "a", "");
        assertOffset(0, query(true));
        update(0, 1);
        ring.timer.advance(100);
        assertOffset(1, query(false));
        ring.stepDown();
        Reply waiting = query(true);
        ring.timer.advance(5_000);
        waiting.response(ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    @Test
    void returnsTheBoundsOfAQueue() {
        long startMs = ring.timer.millis();
        ring.send("t", "a", "");
        ring.timer.advance(1_000);
        ring.send("t", "b", "");
        assertOffset(2, bound(RequestCode.GET_MAX_OFFSET));
        assertOffset(0, bound(RequestCode.GET_MIN_OFFSET));
        Command earliest = bound(RequestCode.GET_EARLIEST_MSG_STORETIME).response(ResponseCode.SUCCESS);
        assertEquals(Long.toString(startMs), earliest.fields().get("timestamp"));
        assertOffset(1, search(startMs + 1, BoundaryType.LOWER));
        assertOffset(0, search(startMs + 1, BoundaryType.UPPER));
        ring.handle(RequestCode.GET_MAX_OFFSET, new QueueOffsetHeader("nowhere", 0, true))
                .response(ResponseCode.TOPIC_NOT_EXIST);
    }

    @Test
    void searchesThatNoLaterMessageCanChangeShareARecentBarrier() {
        long startMs = sendThreeASecondApart();
        assertOffset(1, search(startMs + 1, BoundaryType.LOWER));
        ((SoloRaftGroup) ring.group()).depose();
        assertOffset(1, search(startMs + 1, BoundaryType.LOWER));
        assertOffset(1, search(startMs + 1_001, BoundaryType.UPPER));
        search(startMs + 2_001, BoundaryType.LOWER).response(ResponseCode.SERVICE_NOT_AVAILABLE);
        search(startMs + 2_001, BoundaryType.UPPER).response(ResponseCode.SERVICE_NOT_AVAILABLE);
        ring.timer.advance(OffsetOperations.CONFIRMED_MS);
        search(startMs + 1, BoundaryType.LOWER).response(ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    @Test
    void aSearchByTimeSeesADeletionThatAnotherLeaderHasCommitted() {
        long startMs = sendThreeASecondApart();
        ((SoloRaftGroup) ring.group()).lagBehind(List.of(Records.deleteTopic("t")));
        search(startMs + 1, BoundaryType.LOWER).response(ResponseCode.TOPIC_NOT_EXIST);
    }

    /** Returns the store time of the first message. */
    private long sendThreeASecondApart() {
        long startMs = ring.timer.millis();
        for (int i = 0; i < 3; i++) {
            ring.send("t", "a", "");
            ring.timer.advance(1_000);
        }
        return startMs;
    }

    private Reply bound(int code) {
        return ring.handle(code, new QueueOffsetHeader("t", 0, true));
    }

    private Reply search(long timestampMs, BoundaryType boundary) {
        Header header = new SearchOffsetHeader("t", 0, timestampMs, boundary);
        return ring.handle(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, header);
    }

    private Reply query(boolean zeroIfNotFound) {
        return ring.handle(
                RequestCode.QUERY_CONSUMER_OFFSET, new QueryConsumerOffsetHeader("cg", "t", 0, zeroIfNotFound));
    }

    private Reply update(int queueId, long offset) {
        return ring.handle(updateRequest(queueId, offset));
    }

    private static Command updateRequest(int queueId, long offset) {
        return Command.request(
                RequestCode.UPDATE_CONSUMER_OFFSET, new UpdateConsumerOffsetHeader("cg", "t", queueId, offset));
    }

    private static void assertOffset(long expected, Reply reply) {
        Command response = reply.response(ResponseCode.SUCCESS);
        assertEquals(expected, OffsetResponseHeader.parse(response).offset());
    }
}
