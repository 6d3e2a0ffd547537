package io.ringmq.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ringmq.raft.LocalCluster.Member;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class ParticipationTest {

    private final LocalCluster cluster = new LocalCluster();

    private static RaftRole role(Member member) {
        return member.group.status().role();
    }

    @Test
    void aGroupIsFoundedByAllOfItsMembers() {
        try (cluster) {
            Member first = cluster.start(0);
            Member second = cluster.start(1);
            Polling.staysTrue(1_200, () -> role(first) == RaftRole.OUTSIDER && role(second) == RaftRole.OUTSIDER);
            cluster.start(2);
            assertEquals(List.of("A"), cluster.leader().propose("a").results());
        }
    }

    @Test
    void aVoterWithAnEmptyDiskNeitherVotesNorCounts() throws Exception {
        try (cluster) {
            Member leader = cluster.startAll().leader();
            leader.propose("kept").results();
            Member wiped = cluster.followers(leader).get(0);
            Member other = cluster.followers(leader).get(1);
            RaftPeer peer = wiped.group.self();
            int node = cluster.nodeOf(wiped);
            int otherNode = cluster.nodeOf(other);
            cluster.kill(wiped);
            cluster.wipe(node);
            Member back = cluster.start(node);
            Polling.until("the node is held back", () -> role(back) == RaftRole.HELD_BACK);

            // Two of three nodes are needed, and this one does not count.
            cluster.kill(other);
            Polling.until("the leader has lost its majority", () -> !leader.group.isLeader());
            Polling.staysTrue(1_200, () -> !leader.group.isLeader() && role(back) == RaftRole.HELD_BACK);
            assertFalse(back.applier.texts().contains("kept"));

            cluster.start(otherNode);
            Member second = cluster.leader();
            second.group.membership().remove(peer).get(90, TimeUnit.SECONDS);
            Polling.until("the removed node waits", () -> role(back) == RaftRole.OUTSIDER);
            second.group.membership().addLearner(peer).get(90, TimeUnit.SECONDS);
            back.applier.awaitContains("kept");
            cluster.promote(second, back);
            Polling.until("it votes again", () -> role(back) == RaftRole.FOLLOWER);
        }
    }

    @Test
    void foundersRestartWithoutQueryingPeersEvenWithAnEmptyLog() {
        try (cluster) {
            cluster.startAll().leader();
            for (int node = 0; node < LocalCluster.NODES; node++) {
                cluster.kill(cluster.member(node));
            }
            cluster.start(0);
            cluster.start(1);
            cluster.leader().propose("a").results();
        }
    }
}
