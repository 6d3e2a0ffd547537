package io.ringmq.broker.offset;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.LeaderAddress;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.RingHistory;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a commit that waits at a node while the leader sends its consumer back to the first message. */
class LateCommitTest {
    private static final int MESSAGES = 6;
    private static final long OLD_POSITION = 4;

    private final TestRing leader = ringWithTopic();
    private final TestRing follower = ringWithTopic();

    enum Change {
        RESET,
        RECREATION,
        RESTORE,
        RESTORE_WITHOUT_OFFSET;

        void applyTo(TestRing ring) {
            List<OffsetCommit> start = List.of(new OffsetCommit("cg", "t", 0, 0));
            if (this != RESTORE_WITHOUT_OFFSET) {
                ring.propose(Records.commitOffsets(start));
            }
            switch (this) {
                case RESET -> ring.propose(Records.resetOffsets(start));
                case RECREATION -> {
                    ring.propose(Records.deleteTopic("t"));
                    ring.createTopic("t", 1);
                }
                case RESTORE, RESTORE_WITHOUT_OFFSET -> {
                    ring.timer.advance(1_000);
                    long incarnation = ring.parts().shared().history().incarnation();
                    ring.propose(RingHistory.RaiseIncarnation.after(incarnation, ring.timer.millis(), true)
                            .toRecord());
                }
            }
        }
    }

    private static TestRing ringWithTopic() {
        TestRing ring = new TestRing();
        ring.createTopic("t", 1);
        return ring;
    }

    @AfterEach
    void close() {
        leader.close();
        follower.close();
    }

    @ParameterizedTest
    @EnumSource
    void commitThatCameBeforeTheFollowerKnewOfTheChangeIsIgnored(Change change) {
        change.applyTo(leader);

        assertIgnored(relayedCommit());
    }

    @ParameterizedTest
    @EnumSource
    void commitThatCameBeforeTheConsumerKnewOfTheChangeIsIgnored(Change change) {
        change.applyTo(leader);
        change.applyTo(follower);

        assertIgnored(relayedCommit());
    }

    @Test
    void commitAfterACompletedResetCounts() {
        for (TestRing ring : List.of(leader, follower)) {
            Change.RESET.applyTo(ring);
            readFromTheStart(ring);
        }

        leader.handle(relayedCommit()).response(ResponseCode.SUCCESS);
        assertEquals(OLD_POSITION, leader.view().committedOffset("cg", "t", 0));
    }

    @ParameterizedTest
    @EnumSource
    void commitThatTheLeaderStillBuffersWhenTheConsumerGoesBackIsIgnored(Change change) {
        change.applyTo(leader);
        UpdateConsumerOffsetHeader header = new UpdateConsumerOffsetHeader("cg", "t", 0, OLD_POSITION);
        leader.handle(
                Command.request(RequestCode.UPDATE_CONSUMER_OFFSET, header).oneway());

        readFromTheStart(leader);
        leader.timer.advance(100);
        assertEquals(0, Math.max(0, leader.view().committedOffset("cg", "t", 0)));
    }

    @Test
    void startOffsetIsStoredOnlyWhileTheGroupHasNone() {
        for (long start : new long[] {2, 0, OLD_POSITION}) {
            UpdateConsumerOffsetHeader header = new UpdateConsumerOffsetHeader("cg", "t", 0, start);
            leader.handle(
                    UpdateConsumerOffsetHeader.ifAbsent(Command.request(RequestCode.UPDATE_CONSUMER_OFFSET, header)));
            leader.timer.advance(100);

            assertEquals(2, leader.view().committedOffset("cg", "t", 0));
        }
    }

    @Test
    void startOffsetDoesNotReplaceABufferedCommit() {
        leader.handle(RequestCode.UPDATE_CONSUMER_OFFSET, new UpdateConsumerOffsetHeader("cg", "t", 0, 2));
        leader.handle(UpdateConsumerOffsetHeader.ifAbsent(
                Command.request(RequestCode.UPDATE_CONSUMER_OFFSET, new UpdateConsumerOffsetHeader("cg", "t", 0, 0))));

        assertEquals(2, leader.view().committedOffset("cg", "t", 0));
    }

    private void assertIgnored(Command relayed) {
        readFromTheStart(leader);
        leader.handle(relayed).response(ResponseCode.SUCCESS);
        assertEquals(0, Math.max(0, leader.view().committedOffset("cg", "t", 0)));
    }

    private static void readFromTheStart(TestRing ring) {
        for (int i = 0; i < MESSAGES; i++) {
            ring.send("t", "text", "").response(ResponseCode.SUCCESS);
        }
        Command pulled = ring.pull(TestRing.pullHeader("t", 0, "*")).response(ResponseCode.SUCCESS);
        assertEquals(MESSAGES, TestRing.messages(pulled).size());
    }

    /** Commits one-way at the follower, and returns the request that the follower sends to the leader. */
    private Command relayedCommit() {
        List<Command> relayed = new ArrayList<>();
        follower.propose(Records.leaderAddress(new LeaderAddress(9, "10.0.0.2", 10_911, "n1")));
        follower.leave();
        follower.peers = (address, request, timeoutMs) -> {
            relayed.add(request);
            return new CompletableFuture<>();
        };
        UpdateConsumerOffsetHeader header = new UpdateConsumerOffsetHeader("cg", "t", 0, OLD_POSITION);
        follower.handle(
                Command.request(RequestCode.UPDATE_CONSUMER_OFFSET, header).oneway());
        follower.timer.advance(100);
        assertEquals(1, relayed.size());
        return relayed.get(0);
    }
}
