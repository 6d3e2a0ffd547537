package io.ringmq.broker.pull;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.RecordingOutcome;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.TestCall;
import io.ringmq.broker.pull.PullResult.NextAction;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.state.TopicQueue;
import io.ringmq.raft.RaftPeer;
import io.ringmq.raft.SoloRaftGroup;
import io.ringmq.remoting.message.MessageLayout;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests pulls as typed operations. */
class PullOperationTest {
    private final TestRing ring = new TestRing();
    private final TestCall call = new TestCall();

    PullOperationTest() {
        ring.createTopic("t", 1);
    }

    @AfterEach
    void close() {
        ring.close();
    }

    @Test
    void waitingPullGetsAMessageThatArrivesInPooledMemory() {
        RecordingOutcome<String> topicOfFirst = new RecordingOutcome<>();
        Outcome<PullResult> reading = topicOfFirst.from(pulled -> {
            assertEquals(NextAction.MESSAGES, pulled.nextAction());
            assertEquals(1, pulled.found().nextOffset());
            assertNotNull(pulled.memory());
            return MessageLayout.topic(
                    Objects.requireNonNull(pulled.found().body()).slice(), 0);
        });
        ring.ring().feature(PullFeature.class).pull().run(call, request("t", 0, "*"), reading);
        topicOfFirst.assertPending();
        ring.send("t", "a", "");
        assertEquals("t", topicOfFirst.result());
    }

    @Test
    void holdEndsAtTheDeadlineOfTheCall() {
        call.remainingMs = 500;
        RecordingOutcome<PullResult> pull = pull("t", 0, "*");
        ring.timer.advance(499);
        pull.assertPending();
        ring.timer.advance(1);
        assertEquals(NextAction.NOTHING, pull.result().nextAction());
    }

    @Test
    void pullBeyondTheEndIsMovedToTheStart() {
        PullResult pulled = pull("t", 7, "*").result();
        assertEquals(NextAction.MOVED, pulled.nextAction());
        assertEquals(0, pulled.found().nextOffset());
    }

    @Test
    void invalidPullIsRefusedWithItsReason() {
        pull("nowhere", 0, "*").refusal(Reason.UNKNOWN_TOPIC);
        pull("t", -1, "*").refusal(Reason.UNKNOWN_QUEUE);
        pull("t", 0, "||").refusal(Reason.BAD_FILTER);
    }

    @Test
    void aReplicaOutsideItsRingDoesNotClaimThatATopicIsMissing() {
        ring.send("t", "a", "");
        ring.leave();

        pull("nowhere", 0, "*").refusal(Reason.UNAVAILABLE);
        pull("t", 0, "||").refusal(Reason.BAD_FILTER);
        assertEquals(NextAction.MESSAGES, pull("t", 0, "*").result().nextAction());
    }

    @Test
    void aReplicaThatIsCatchingUpRefusesNothingThatTheRingHas() {
        SoloRaftGroup raft = (SoloRaftGroup) ring.group();
        ring.propose(Records.putTopic(TopicConfig.of("closed", 1, TopicConfig.WRITE), false));
        raft.follow(new RaftPeer("leader", 1));

        for (String topic : List.of("late", "closed")) {
            raft.lagBehind(List.of(Records.putTopic(TopicConfig.of(topic, 1), false)));
            pull(topic, 0, "*").assertPending();
        }
        pull("nowhere", 0, "*").refusal(Reason.UNKNOWN_TOPIC);
        raft.follow(null);
        pull("nowhere", 0, "*").refusal(Reason.UNAVAILABLE);
    }

    private RecordingOutcome<PullResult> pull(String topic, long offset, String tags) {
        return call.run(ring.ring().feature(PullFeature.class).pull(), request(topic, offset, tags));
    }

    private static PullRequest request(String topic, long offset, String tags) {
        return new PullRequest(
                "cg",
                new TopicQueue(topic, 0),
                offset,
                new PullRequest.Size(32, 1 << 20, true),
                new PullRequest.Filter(null, tags, 0),
                10_000,
                -1);
    }
}
