package io.ringmq.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.raft.LocalCluster.Member;
import io.ringmq.raft.ProposalException.NotLeaderException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class ClusterTest {

    @Test
    void aQueryThatArrivesWhileTheGroupClosesIsNoError() {
        ParticipationMonitor gate;
        try (LocalCluster cluster = new LocalCluster().startAll()) {
            gate = (ParticipationMonitor) cluster.acceptedLeader().group.candidacy();
            assertNotNull(gate.viewIfOpen());
        }
        assertThrows(RuntimeException.class, gate::view);
        assertNull(gate.viewIfOpen());
    }

    @Test
    void electsReplicatesAndCompletesProposalsInOrder() {
        try (LocalCluster cluster = new LocalCluster().startAll()) {
            Member leader = cluster.acceptedLeader();
            assertTrue(leader.group.isLeader());
            assertEquals(List.of("A", "B"), leader.propose("a", "b").results());
            assertEquals(List.of("C"), leader.propose("c").results());
            for (Member member : cluster.up()) {
                member.applier.awaitTexts(List.of("a", "b", "c"));
                assertEquals(List.of("a", "b", "c"), member.applier.texts());
                assertEquals(leader.applier.bodyOffsets(), member.applier.bodyOffsets());
            }
            for (Member follower : cluster.followers(leader)) {
                assertFalse(follower.group.isLeader());
                assertEquals(leader.group.self(), follower.group.leader());
                NotLeaderException refused = assertInstanceOf(
                        NotLeaderException.class, follower.propose("x").failure());
                assertEquals(leader.group.self(), refused.leader());
            }
        }
    }

    @Test
    void survivesTheDeathOfItsLeader() {
        try (LocalCluster cluster = new LocalCluster().startAll()) {
            Member first = cluster.acceptedLeader();
            first.propose("before").results();
            int node = cluster.nodeOf(first);
            cluster.kill(first);
            Member second = cluster.leader();
            assertTrue(second.group.term() > 1);
            second.propose("after").results();
            Member back = cluster.start(node);
            back.applier.awaitContains("after");
            assertEquals(List.of("before", "after"), back.applier.texts());
            back.applier.awaitFollowing();
        }
    }

    @Test
    void restartsFromTheAppliedIndex() {
        try (LocalCluster cluster = new LocalCluster().startAll()) {
            cluster.leader().propose("one").results();
            List<RecordingApplier> before = new ArrayList<>();
            for (Member member : cluster.up()) {
                member.applier.awaitContains("one");
                before.add(member.applier);
            }
            cluster.up().forEach(cluster::kill);
            for (int node = 0; node < LocalCluster.NODES; node++) {
                cluster.start(node, new RecordingApplier(before.get(node).lastIndex()));
            }
            cluster.leader().propose("two").results();
            for (Member member : cluster.up()) {
                member.applier.awaitContains("two");
                assertEquals(List.of("two"), member.applier.texts());
            }
        }
    }

    @Test
    void lateMemberCatchesUpFromTheLog() throws Exception {
        try (LocalCluster cluster = new LocalCluster().startAll()) {
            Member leader = cluster.acceptedLeader();
            List<String> sent = new ArrayList<>();
            List<Outcome> outcomes = new ArrayList<>();
            String filler = "x".repeat(20_000);
            for (int i = 0; i < 300; i++) {
                sent.add(i + filler);
                outcomes.add(leader.propose(i + filler));
            }
            outcomes.forEach(Outcome::results);
            Member late = cluster.start(LocalCluster.JOINER);
            leader.group.membership().addLearner(late.group.self()).get(90, TimeUnit.SECONDS);
            late.applier.awaitTexts(sent);
            assertEquals(sent, late.applier.texts());
        }
    }

    @Test
    void transfersLeadership() throws Exception {
        try (LocalCluster cluster = new LocalCluster().startAll()) {
            Member first = cluster.acceptedLeader();
            first.propose("one").results();
            Member target = cluster.followers(first).get(0);
            first.group.membership().transferLeadership(target.group.self()).get(90, TimeUnit.SECONDS);
            target.applier.awaitLeading();
            first.applier.awaitFollowing();
            assertFalse(first.group.isLeader());
            assertEquals(List.of("TWO"), target.propose("two").results());
            // A graceful close transfers leadership as well.
            cluster.stop(target);
            cluster.leader().propose("three").results();
        }
    }

    @Test
    void aTransferWaitsForProposalsInFlight() throws Exception {
        List<HeldDisk> disks = Stream.generate(HeldDisk::new).limit(8).toList();
        try (LocalCluster cluster = new LocalCluster(disks::get).startAll()) {
            Member first = cluster.acceptedLeader();
            first.propose("before").results();
            cluster.up().forEach(member -> member.applier.awaitContains("before"));
            Member target = cluster.followers(first).get(0);
            HeldDisk leaderDisk = disks.get(cluster.nodeOf(first));
            leaderDisk.hold();
            Outcome inFlight = first.propose("in flight");
            leaderDisk.awaitBlocked();

            CompletableFuture<Void> transfer = first.group.membership().transferLeadership(target.group.self());
            try {
                assertThrows(TimeoutException.class, () -> transfer.get(500, TimeUnit.MILLISECONDS));
                assertTrue(first.group.isLeader());
            } finally {
                leaderDisk.release();
            }

            transfer.get(90, TimeUnit.SECONDS);
            assertEquals(List.of("IN FLIGHT"), inFlight.results());
        }
    }

    @Test
    void readBarrierWaitsForCommittedEntries() throws Exception {
        try (LocalCluster cluster = new LocalCluster().startAll()) {
            Member leader = cluster.acceptedLeader();
            for (int i = 0; i < 20; i++) {
                String text = "t" + i;
                leader.propose(text).results();
                for (Member follower : cluster.followers(leader)) {
                    follower.group.readBarrier().get(90, TimeUnit.SECONDS);
                    assertTrue(follower.applier.texts().contains(text));
                }
            }
            leader.group.readBarrier().get(90, TimeUnit.SECONDS);
        }
    }
}
