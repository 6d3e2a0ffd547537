package io.ringmq.raft;

import io.ringmq.raft.LocalCluster.Member;
import io.ringmq.raft.rpc.Introduction.Reading;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class CommitNoticesTest {
    /** Without notices each commit takes a heartbeat's interval of 400 ms, and all together two minutes. */
    @Test
    @Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void followersWithReadersApplyEachCommitWithoutAHeartbeat() {
        try (LocalCluster cluster = new LocalCluster()) {
            Member leader = cluster.startAll().leader();
            List<Member> followers = cluster.followers(leader);
            Reading reading = new Reading("b", true, true);
            followers.forEach(
                    follower -> follower.group.membership().introductions().tell(reading));
            Waiting.until(
                    "the leader knows",
                    () -> leader.group.membership().introductions().ask().join().values().stream()
                                    .filter(told -> told.reading().equals(reading))
                                    .count()
                            == 2);
            for (int i = 0; i < 300; i++) {
                String text = "m" + i;
                leader.propose(text).results();
                followers.forEach(follower -> follower.applier.awaitContains(text));
            }
        }
    }
}
