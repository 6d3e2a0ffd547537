package io.ringmq.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ringmq.raft.GroupMembership.MembershipException;
import io.ringmq.raft.GroupMembership.MembershipException.Reason;
import io.ringmq.raft.LocalCluster.Member;
import io.ringmq.store.commitlog.CommitLog;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests emptied nodes that an operator adds again, while their logs still list their former selves as voters. */
@Timeout(300)
class HalfCopiedNodeTest {
    private static final int SEVERAL_ELECTIONS_MS = 1_500;

    private final LocalCluster cluster = new LocalCluster(LocalCluster.FAST_ELECTIONS).startAll();

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Removes, wipes and adds a node, and leaves it stopped with the entries up to this index. */
    private int copyUpTo(long index, Member former, Member leader) throws IOException {
        int node = cluster.nodeOf(former);
        leader.group.membership().remove(former.group.self()).join();
        leader.propose("new").results();
        cluster.kill(former);
        cluster.wipe(node);
        RecordingApplier applier = new RecordingApplier(0);
        applier.throwNext(new IllegalStateException("the node crashes at its first record"));
        Member empty = cluster.start(node, applier);
        leader.group.membership().addLearner(empty.group.self()).join();
        applier.awaitFailure();
        cluster.kill(empty);
        try (CommitLog log = CommitLog.open(
                cluster.disk(node), cluster.options(cluster.group(), node).log(), Runnable::run)) {
            log.truncateSuffix(index);
        }
        return node;
    }

    /** Leaves a stopped node whose log ends where it was the only voter, and stops the leader that has replaced it. */
    private int copyUpToWhereItWasAlone() throws IOException {
        Member first = cluster.acceptedLeader();
        Member second = cluster.followers(first).get(0);
        GroupMembership members = first.group.membership();
        cluster.followers(first)
                .forEach(other -> members.remove(other.group.self()).join());
        cluster.kill(cluster.followers(first).get(1));
        first.propose("old").results();
        long alone = first.group.log().lastIndex();
        members.addLearner(second.group.self()).join();
        cluster.promote(first, second);
        members.transferLeadership(second.group.self()).join();
        int node = copyUpTo(alone, first, cluster.leaderAmong(List.of(second)));
        cluster.kill(second);
        return node;
    }

    @Test
    void itFormsNoMajorityWithAStaleNode() throws IOException {
        Member leader = cluster.acceptedLeader();
        Member former = cluster.followers(leader).get(0);
        Member stale = cluster.followers(leader).get(1);
        int leaderNode = cluster.nodeOf(leader);
        int staleNode = cluster.nodeOf(stale);
        leader.propose("old").results();
        stale.applier.awaitContains("old");
        long index = stale.group.log().lastIndex();
        cluster.kill(stale);
        leader.group.membership().remove(stale.group.self()).join();
        int node = copyUpTo(index, former, leader);
        cluster.kill(leader);

        Member half = cluster.start(node);
        Member back = cluster.start(staleNode);
        assertEquals(cluster.peers(), half.group.status().members());
        Polling.staysTrue(SEVERAL_ELECTIONS_MS, () -> !half.group.isLeader() && !back.group.isLeader());

        cluster.promote(cluster.leaderAmong(List.of(cluster.start(leaderNode))), half);
        assertEquals(List.of("old", "new"), half.applier.texts());
    }

    @Test
    void itDoesNotElectItselfWhereItWasTheOnlyVoter() throws IOException {
        Member half = cluster.start(copyUpToWhereItWasAlone());

        assertEquals(List.of(half.group.self()), half.group.status().members());
        Polling.staysTrue(SEVERAL_ELECTIONS_MS, () -> !half.group.isLeader());

        IntStream.range(0, LocalCluster.NODES)
                .filter(node -> node != cluster.nodeOf(half))
                .forEach(cluster::start);
        half.applier.awaitContains("new");
        Polling.until("it may vote", half::votes);
    }

    @Test
    void anUnsafeRecoveryLetsItLead() throws IOException {
        int node = copyUpToWhereItWasAlone();
        try (UnsafeRecovery survivor = UnsafeRecovery.open(
                cluster.group(),
                cluster.peers().get(node),
                cluster.disk(node),
                cluster.options(cluster.group(), node).log(),
                null)) {
            survivor.takeOver();
        }

        cluster.start(node);

        assertEquals(List.of("ALONE"), cluster.leader().propose("alone").results());
    }

    @Test
    void aLearnerIsPromotedOnlyOnceItVotes() {
        Member leader = cluster.acceptedLeader();
        leader.propose("old").results();
        GroupMembership members = leader.group.membership();
        Member joiner = cluster.start(LocalCluster.JOINER);
        // While the applier is locked, the learner stores entries but cannot apply them.
        synchronized (joiner.applier) {
            members.addLearner(joiner.group.self()).join();
            Polling.until(
                    "it has the log",
                    () -> members.view().progress().stream().allMatch(progress -> progress.lagEntries() == 0));

            Throwable refusal = assertThrows(CompletionException.class, members.promote(joiner.group.self())::join)
                    .getCause();

            assertEquals(
                    Reason.LAGS,
                    assertInstanceOf(MembershipException.class, refusal).reason());
            assertFalse(joiner.votes());
            assertEquals(RaftRole.LEARNER, joiner.group.status().role());
        }
        cluster.promote(leader, joiner);
    }
}
