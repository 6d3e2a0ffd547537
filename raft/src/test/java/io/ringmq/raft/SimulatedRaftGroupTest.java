package io.ringmq.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.raft.GroupMembership.MembershipException;
import io.ringmq.raft.GroupMembership.MembershipException.Reason;
import io.ringmq.raft.ProposalException.NotLeaderException;
import io.ringmq.raft.ProposalException.OutcomeUnknownException;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.disk.Disk;
import io.ringmq.store.disk.MemoryDisk;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Runs the contract on a group of one, and tests what only a group of three can do. */
class SimulatedRaftGroupTest extends RaftGroupContract {
    private static final List<RaftPeer> THREE =
            List.of(new RaftPeer("a", 1), new RaftPeer("b", 1), new RaftPeer("c", 1));

    private final Set<RaftPeer> cutOff = new HashSet<>();
    private final Set<RaftPeer> needCopy = new HashSet<>();
    private final Map<RaftPeer, RecordingApplier> appliers = new HashMap<>();
    private final Map<RaftPeer, SimulatedRaftGroup> groups = new HashMap<>();
    private final SimulatedRaft.Links links = new SimulatedRaft.Links() {
        @Override
        public boolean reaches(RaftPeer from, RaftPeer to) {
            return cutOff.contains(from) == cutOff.contains(to);
        }

        @Override
        public void afterDelay(RaftPeer from, RaftPeer to, Runnable task) {
            task.run();
        }
    };
    private final SimulatedRaft alone = new SimulatedRaft("contract", THREE.subList(0, 1), links, new Random(1));

    @Override
    RaftGroup open(Disk files, LogApplier state) {
        RaftGroup group = alone.open(THREE.get(0), openLog(files), state, () -> {});
        alone.tick();
        return group;
    }

    private static CommitLog openLog(Disk files) {
        try {
            return CommitLog.open(files, LOG, Runnable::run);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private SimulatedRaft three(long seed) {
        cutOff.clear();
        SimulatedRaft raft = new SimulatedRaft("three", THREE, links, new Random(seed));
        THREE.forEach(peer -> start(raft, peer, new RecordingApplier(0)));
        raft.tick();
        return raft;
    }

    private void start(SimulatedRaft raft, RaftPeer peer, RecordingApplier applier) {
        appliers.put(peer, applier);
        groups.put(peer, raft.open(peer, openLog(new MemoryDisk()), applier, () -> needCopy.add(peer)));
    }

    private static SimulatedRaftGroup leader(SimulatedRaft raft) {
        return Objects.requireNonNull(raft.leader());
    }

    private List<String> texts(RaftPeer peer) {
        return Objects.requireNonNull(appliers.get(peer)).texts();
    }

    private static Outcome proposeTo(RaftGroup group, String text) {
        Outcome outcome = new Outcome();
        group.propose(List.of(new TextRecord(text)), outcome, Runnable::run);
        return outcome;
    }

    @Test
    void aFollowerExpectsALeaderUntilItIsCutOff() {
        SimulatedRaft raft = three(1);
        raft.tick();
        RaftGroup follower = groups.values().stream()
                .filter(group -> !group.isLeader())
                .findAny()
                .orElseThrow();
        assertTrue(follower.stats().leaders().expectsLeader());

        cutOff.add(follower.self());
        for (int i = 0; i < 3 * SimulatedRaft.TIMEOUT_TICKS; i++) {
            raft.tick();
        }
        assertFalse(follower.stats().leaders().expectsLeader());
    }

    @Test
    void aLeaderThatIsCutOffConfirmsNothingAndItsProposalIsAppliedEverywhereOrNowhere() {
        Set<List<String>> histories = new HashSet<>();
        boolean twoClaimedToLead = false;
        for (long seed = 0; seed < 20; seed++) {
            SimulatedRaft raft = three(seed);
            SimulatedRaftGroup former = leader(raft);
            cutOff.add(former.self());
            Outcome outcome = proposeTo(former, "a");
            CompletableFuture<Void> barrier = former.readBarrier();
            for (int tick = 0; tick < 2 * SimulatedRaft.TIMEOUT_TICKS; tick++) {
                raft.tick();
                twoClaimedToLead |=
                        groups.values().stream().filter(RaftGroup::isLeader).count() == 2;
            }
            assertFalse(former.isLeader());
            assertTrue(barrier.isCompletedExceptionally());
            assertInstanceOf(OutcomeUnknownException.class, outcome.failure());
            assertEquals(List.of("B"), proposeTo(leader(raft), "b").results());
            assertEquals(List.of(), texts(former.self()));
            cutOff.clear();
            raft.tick();
            THREE.forEach(peer -> assertEquals(texts(former.self()), texts(peer)));
            histories.add(texts(former.self()));
        }
        assertEquals(Set.of(List.of("b"), List.of("a", "b")), histories);
        assertTrue(twoClaimedToLead);
    }

    @Test
    void aLeaderWithARaisedTimeoutLeadsBesideItsSuccessorAndConfirmsNothing() {
        SimulatedRaft raft = three(1);
        SimulatedRaftGroup former = leader(raft);
        Runnable lower = raft.raiseTimeout(former.self(), 50);
        cutOff.add(former.self());
        for (int tick = 0; tick < 40; tick++) {
            raft.tick();
        }
        assertEquals(2, groups.values().stream().filter(RaftGroup::isLeader).count());
        CompletableFuture<Void> barrier = former.readBarrier();
        lower.run();
        raft.tick();
        assertFalse(former.isLeader());
        assertTrue(barrier.isCompletedExceptionally());
    }

    @Test
    void aTransferEndsWithAnotherLeader() {
        SimulatedRaft raft = three(1);
        SimulatedRaftGroup former = leader(raft);
        former.membership().transferLeadership(null).join();
        assertFalse(former.isLeader());
        assertNotEquals(former.self(), leader(raft).self());
        assertEquals(leader(raft).self(), former.leader());
    }

    @Test
    void aMemberThatLacksCompactedEntriesContinuesFromACopy() {
        SimulatedRaft raft = three(1);
        RaftPeer first = leader(raft).self();
        RaftPeer lagging = THREE.get((THREE.indexOf(first) + 1) % 3);
        cutOff.add(lagging);
        proposeTo(leader(raft), "a");
        leader(raft).log().truncatePrefix(raft.committedIndex() + 1);
        cutOff.clear();
        raft.tick();
        assertEquals(Set.of(lagging), needCopy);
        assertEquals(List.of(), texts(lagging));

        Objects.requireNonNull(groups.get(lagging)).crash();
        start(raft, lagging, Objects.requireNonNull(appliers.get(first)).restarted());
        proposeTo(leader(raft), "b");
        assertEquals(List.of("a", "b"), texts(lagging));
    }

    @Test
    void aSlowFollowerAppliesInStepsAndItsBarriersWaitForThem() {
        SimulatedRaft raft = three(1);
        RaftPeer slow = THREE.get((THREE.indexOf(leader(raft).self()) + 1) % 3);
        RaftGroup group = Objects.requireNonNull(groups.get(slow));
        raft.tick();
        Runnable end = raft.slowDown(slow, 1);
        List.of("a", "b", "c").forEach(text -> proposeTo(leader(raft), text));
        CompletableFuture<Void> barrier = group.readBarrier();

        raft.tick();
        assertEquals(List.of("a", "b"), texts(slow));
        assertFalse(barrier.isDone());
        raft.tick();
        assertTrue(barrier.isDone() && !barrier.isCompletedExceptionally());

        end.run();
        end = raft.slowDown(slow, 0);
        raft.tick();
        proposeTo(leader(raft), "d");
        barrier = group.readBarrier();
        for (int tick = 0; tick < SimulatedRaftGroup.BARRIER_TICKS; tick++) {
            raft.tick();
        }
        assertTrue(barrier.isCompletedExceptionally());
        assertEquals(leader(raft).self(), group.leader());

        end.run();
        raft.tick();
        assertEquals(List.of("a", "b", "c", "d"), texts(slow));
    }

    private static void assertRefused(Reason reason, CompletableFuture<Void> change) {
        Throwable cause = assertThrows(CompletionException.class, change::join).getCause();
        assertEquals(reason, assertInstanceOf(MembershipException.class, cause).reason());
    }

    private RaftPeer emptyAFollower(SimulatedRaft raft) {
        RaftPeer follower = THREE.get((THREE.indexOf(leader(raft).self()) + 1) % 3);
        Objects.requireNonNull(groups.get(follower)).crash();
        raft.empty(follower);
        start(raft, follower, new RecordingApplier(0));
        return follower;
    }

    @Test
    void aNodeWithoutItsFilesTakesNoPartUntilItIsRemovedAndAdded() {
        SimulatedRaft raft = three(1);
        RaftPeer empty = emptyAFollower(raft);
        GroupMembership membership = leader(raft).membership();
        proposeTo(leader(raft), "a");

        assertEquals(List.of(), texts(empty));
        assertRefused(Reason.ALREADY_MEMBER, membership.addLearner(empty));
        assertRefused(Reason.NO_QUORUM, membership.remove(leader(raft).self()));

        membership.remove(empty).join();
        assertRefused(Reason.UNKNOWN_PEER, membership.promote(empty));
        membership.addLearner(empty).join();
        raft.tick();

        assertEquals(List.of("a"), texts(empty));
        assertEquals(List.of(empty), membership.view().learners());
        membership.promote(empty).join();
        assertEquals(Set.copyOf(THREE), Set.copyOf(membership.voters()));
    }

    @Test
    void aLeaderHandsOverInsteadOfRemovingItself() {
        SimulatedRaft raft = three(1);
        SimulatedRaftGroup former = leader(raft);

        CompletableFuture<Void> removal = former.membership().remove(former.self());

        assertInstanceOf(
                NotLeaderException.class,
                assertThrows(CompletionException.class, removal::join).getCause());
        leader(raft).membership().remove(former.self()).join();
        proposeTo(leader(raft), "a");
        assertFalse(former.membership().voters().contains(former.self()));
        assertEquals(List.of(), texts(former.self()));
    }

    @Test
    void aRestoredGroupContinuesFromItsBackupWithOneVoter() {
        SimulatedRaft raft = three(1);
        proposeTo(leader(raft), "a");
        long backup = raft.committedIndex();
        proposeTo(leader(raft), "lost");
        groups.values().forEach(SimulatedRaftGroup::crash);

        raft.restore(backup, THREE.subList(0, 1));
        start(raft, THREE.get(0), new RecordingApplier(0));
        raft.tick();
        proposeTo(leader(raft), "b");

        assertEquals(List.of("a", "b"), texts(THREE.get(0)));
    }
}
