package io.ringmq.broker.offset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.twin.FakeConnection;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.body.OffsetBodies.ResetOffsetBody;
import io.ringmq.remoting.body.OffsetBodies.ResetOffsetListBody;
import io.ringmq.remoting.header.GroupHeaders.DeleteSubscriptionGroupHeader;
import io.ringmq.remoting.header.OffsetHeaders.CloneGroupOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.QueryCorrectionOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.ResetOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageResponseHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.Language;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProgressHandlersTest {
    private static final MessageQueue Q0 = new MessageQueue("t", "ring-0", 0);
    private static final MessageQueue Q1 = new MessageQueue("t", "ring-0", 1);
    private static final long STEP_MS = 1_000;

    private final TestRing ring = new TestRing();
    private long startMs;

    /** Queue 0 of topic t has five messages, a second apart. */
    @BeforeEach
    void send() {
        ring.createTopic("t", 2);
        startMs = ring.timer.millis();
        for (int i = 0; i < 5; i++) {
            ring.send("t", "m" + i, "").response(ResponseCode.SUCCESS);
            ring.timer.advance(STEP_MS);
        }
    }

    private Map<MessageQueue, Long> reset(int queueId, @Nullable Long offset, long timestampMs, boolean force) {
        Command response = request(new ResetOffsetHeader("cg", "t", queueId, offset, timestampMs, force))
                .response(ResponseCode.SUCCESS);
        return ResetOffsetBody.decode(response.body()).offsets();
    }

    private Reply request(ResetOffsetHeader header) {
        return ring.handle(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, header);
    }

    private void commit(String group, int queueId, long offset) {
        Reply reply = ring.handle(
                RequestCode.UPDATE_CONSUMER_OFFSET, new UpdateConsumerOffsetHeader(group, "t", queueId, offset));
        ring.timer.advance(100);
        reply.response(ResponseCode.SUCCESS);
    }

    private long committed(String group, int queueId) {
        return ring.view().committedOffset(group, "t", queueId);
    }

    private Command pull(long offset, FakeConnection from) {
        return ring.handle(Command.request(RequestCode.PULL_MESSAGE, TestRing.pullHeader("t", offset, "*")), from)
                .response();
    }

    private void assertMovedTo(long offset, Command response) {
        assertEquals(ResponseCode.PULL_OFFSET_MOVED, response.code());
        assertEquals(offset, PullMessageResponseHeader.parse(response).nextBeginOffset());
    }

    @Test
    void groupIsResetToATimeInAllQueues() {
        assertEquals(Map.of(Q0, 2L, Q1, 0L), reset(-1, null, startMs + 2 * STEP_MS, true));
        assertEquals(2, committed("cg", 0));
        assertEquals(0, committed("cg", 1));
    }

    @Test
    void negativeTimeResetsToTheEnd() {
        assertEquals(Map.of(Q0, 5L, Q1, 0L), reset(-1, null, -1, true));
    }

    @Test
    void singleQueueIsResetToAnOffset() {
        assertEquals(Map.of(Q0, 3L), reset(0, 3L, -1, true));
        assertEquals(3, committed("cg", 0));
        request(new ResetOffsetHeader("cg", "t", 0, 6L, -1, true)).response(ResponseCode.SYSTEM_ERROR);
        request(new ResetOffsetHeader("cg", "t", 0, -2L, -1, true)).response(ResponseCode.SYSTEM_ERROR);
        assertEquals(3, committed("cg", 0));
    }

    @Test
    void withoutForceAGroupOnlyMovesBack() {
        commit("cg", 0, 3);
        assertEquals(3L, reset(0, null, -1, false).get(Q0));
        assertEquals(1L, reset(0, null, startMs + STEP_MS, false).get(Q0));
        commit("cg", 0, 1);
        assertEquals(5L, reset(0, null, -1, true).get(Q0));
    }

    @Test
    void runningConsumerIsNotifiedAndItsInterimCommitsAreIgnored() {
        commit("cg", 0, 4);
        reset(-1, null, startMs + STEP_MS, true);
        commit("cg", 0, 5);
        assertEquals(1, committed("cg", 0));
        assertMovedTo(1, pull(5, ring.connection));
        commit("cg", 0, 5);
        assertEquals(1, committed("cg", 0), "it has not moved yet");
        assertEquals(ResponseCode.SUCCESS, pull(1, ring.connection).code());
        commit("cg", 0, 2);
        assertEquals(2, committed("cg", 0));
        assertEquals(ResponseCode.SUCCESS, pull(3, ring.connection).code());
    }

    @Test
    void committingTheResetOffsetAlsoCompletesTheReset() {
        reset(0, 1L, -1, true);
        assertMovedTo(1, pull(5, ring.connection));
        commit("cg", 0, 1);
        commit("cg", 0, 4);
        assertEquals(4, committed("cg", 0));
    }

    @Test
    void consumerThatIgnoresEveryNoticeIsServedInTheEnd() {
        reset(0, 1L, -1, true);
        FakeConnection other = new FakeConnection(50_002);
        assertMovedTo(1, pull(3, ring.connection));
        for (int notice = 0; notice < 16; notice++) {
            assertMovedTo(1, pull(4, other));
        }
        assertEquals(ResponseCode.SUCCESS, pull(4, other).code());
        commit("cg", 0, 5);
        assertEquals(5, committed("cg", 0), "and its commits count again");
    }

    @Test
    void consumerWhosePullWithTheNoticeTimedOutIsNotifiedAgain() {
        reset(0, 1L, -1, true);
        assertMovedTo(1, pull(4, ring.connection));
        assertMovedTo(1, pull(4, ring.connection));
        assertEquals(ResponseCode.SUCCESS, pull(1, ring.connection).code());
    }

    @Test
    void aSecondResetToTheSameOffsetIsAnnouncedToo() {
        for (int i = 0; i < 2; i++) {
            reset(0, 1L, -1, true);
            assertMovedTo(1, pull(5, ring.connection));
            assertEquals(ResponseCode.SUCCESS, pull(1, ring.connection).code());
        }
    }

    @Test
    void waitingPullIsNotifiedImmediately() {
        PullMessageHeader header = TestRing.waitingPull("t", 5, "*", 20_000);
        Reply waiting = ring.pull(header);
        waiting.assertPending();
        reset(0, 2L, -1, true);
        assertMovedTo(2, waiting.response());
    }

    @Test
    void aCommitThatWaitsForReplicationDoesNotUndoAReset() {
        ring.handle(Command.request(RequestCode.UPDATE_CONSUMER_OFFSET, new UpdateConsumerOffsetHeader("cg", "t", 0, 5))
                .oneway());
        reset(0, 2L, -1, true);
        ring.timer.advance(1_000);
        assertEquals(2, committed("cg", 0));
    }

    @Test
    void cppClientsGetResetOffsetsAsAList() {
        ResetOffsetHeader header = new ResetOffsetHeader("cg", "t", -1, null, -1, true);
        Command requested = Command.request(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, header);
        Command cpp = new Command(
                requested.code(),
                Language.CPP,
                requested.version(),
                0,
                0,
                null,
                requested.fields(),
                requested.body(),
                requested.encoding());
        Command response = ring.handle(cpp).response(ResponseCode.SUCCESS);
        assertEquals(
                Map.of(Q0, 5L, Q1, 0L),
                ResetOffsetListBody.decode(response.body()).offsets());
    }

    /** Otherwise delayed messages could be delivered twice, or never. */
    @Test
    void clientsCannotChangeTheOffsetsOfSystemGroups() {
        String group = SystemTopics.SCHEDULE_GROUP;
        request(new ResetOffsetHeader(group, SystemTopics.SCHEDULE, -1, null, -1, true))
                .response(ResponseCode.INVALID_PARAMETER);
        ring.handle(
                        RequestCode.UPDATE_CONSUMER_OFFSET,
                        new UpdateConsumerOffsetHeader(group, SystemTopics.SCHEDULE, 0, 9))
                .response(ResponseCode.INVALID_PARAMETER);
        ring.handle(RequestCode.CLONE_GROUP_OFFSET, new CloneGroupOffsetHeader("cg", group, null, true))
                .response(ResponseCode.INVALID_PARAMETER);
        ring.handle(RequestCode.DELETE_SUBSCRIPTIONGROUP, new DeleteSubscriptionGroupHeader(group, true))
                .response(ResponseCode.INVALID_PARAMETER);
    }

    @Test
    void refusesResetsOfMissingTargets() {
        request(new ResetOffsetHeader("cg", "nowhere", -1, null, 0, true)).response(ResponseCode.TOPIC_NOT_EXIST);
        request(new ResetOffsetHeader("cg", "t", 2, null, 0, true)).response(ResponseCode.INVALID_PARAMETER);
        ring.handle(Command.request(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, Map.of("group", "cg")))
                .response(ResponseCode.INVALID_PARAMETER);
        ring.stepDown();
        Reply waiting = request(new ResetOffsetHeader("cg", "t", -1, null, 0, true));
        ring.timer.advance(5_000);
        waiting.response(ResponseCode.SERVICE_NOT_AVAILABLE);
        assertEquals(-1, committed("cg", 0));
    }

    @Test
    void copyStartsAGroupAtAnotherGroupsOffsets() {
        ring.createTopic("other", 1);
        commit("from", 0, 3);
        commit("from", 1, 0);
        ring.handle(Command.request(
                        RequestCode.UPDATE_CONSUMER_OFFSET, new UpdateConsumerOffsetHeader("from", "other", 0, 0))
                .oneway());
        copy("from", "to", "t").response(ResponseCode.SUCCESS);
        assertEquals(3, committed("to", 0));
        assertEquals(0, committed("to", 1));
        assertEquals(-1, ring.view().committedOffset("to", "other", 0));
        copy("from", "all", null).response(ResponseCode.SUCCESS);
        assertEquals(0, ring.view().committedOffset("all", "other", 0), "gathered offsets are copied, too");
        copy("nobody", "to", "t").response(ResponseCode.SUCCESS);
        assertEquals(3, committed("to", 0));
        copy("from", "", "t").response(ResponseCode.INVALID_PARAMETER);
    }

    private Reply copy(String from, String to, @Nullable String topic) {
        return ring.handle(RequestCode.CLONE_GROUP_OFFSET, new CloneGroupOffsetHeader(from, to, topic, true));
    }

    @Test
    void correctionOffsetIsThatOfTheSlowestGroupPerQueue() {
        commit("a", 0, 4);
        commit("b", 0, 2);
        commit("slow", 0, 1);
        commit("a", 1, 0);
        assertEquals("{\"0\":1,\"1\":0}", correction(null, "none"));
        assertEquals("{\"0\":2,\"1\":0}", correction("slow,x,x", "none"));
        assertEquals("{\"0\":" + Long.MAX_VALUE + ",\"1\":0}", correction("slow", "slow"));
        assertEquals(1, committed("slow", 0), "asking deletes nothing");
    }

    private String correction(@Nullable String without, String compare) {
        Command response = ring.handle(
                        RequestCode.QUERY_CORRECTION_OFFSET, new QueryCorrectionOffsetHeader(without, compare, "t"))
                .response(ResponseCode.SUCCESS);
        String body = StandardCharsets.UTF_8.decode(response.body()).toString();
        assertTrue(body.startsWith("{\"correctionOffsets\":"), body);
        return body.substring(body.indexOf(':') + 1, body.length() - 1);
    }
}
