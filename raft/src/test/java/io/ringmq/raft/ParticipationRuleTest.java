package io.ringmq.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.raft.GroupMembership.MembershipView.Progress;
import io.ringmq.raft.ParticipationRule.Action;
import io.ringmq.raft.ParticipationRule.Decision;
import io.ringmq.raft.ParticipationRule.Self;
import io.ringmq.raft.ParticipationRule.Stage;
import io.ringmq.raft.ParticipationRule.State;
import io.ringmq.raft.rpc.PeerView;
import io.ringmq.raft.rpc.PeerView.Doubt;
import io.ringmq.raft.rpc.PeerView.Standing;
import io.ringmq.raft.rpc.ReplicaOrigin;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests the decisions in every stage of a node. */
class ParticipationRuleTest {

    private static final RaftPeer A = new RaftPeer("a", 1);
    private static final RaftPeer B = new RaftPeer("b", 1);
    private static final RaftPeer C = new RaftPeer("c", 1);
    private static final RaftPeer D = new RaftPeer("d", 1);
    private static final RaftPeer E = new RaftPeer("e", 1);
    private static final List<RaftPeer> ABC = List.of(A, B, C);
    private static final List<RaftPeer> ABCD = List.of(A, B, C, D);
    private static final UUID OURS = new UUID(0, 3);
    private static final UUID LOST = new UUID(0, 4);
    private static final long TERM = 7;
    private static final long START_MS = 1_000_000;
    private static final long WITHIN_TIMEOUT = START_MS + ParticipationRule.UNREACHABLE_VOTER_TIMEOUT_MS - 1;
    private static final long AFTER_TIMEOUT = START_MS + ParticipationRule.UNREACHABLE_VOTER_TIMEOUT_MS;

    private static List<String> texts(List<RaftPeer> peers) {
        return peers.stream().map(RaftPeer::toString).toList();
    }

    private static State state(Stage stage) {
        return State.initial(stage, START_MS);
    }

    private static PeerView view(ReplicaOrigin origin, Doubt doubt) {
        return new PeerView(origin, new Standing(TERM, false, origin.lastIndex(), doubt, true));
    }

    @Test
    void eachStageAllowsMore() {
        assertFalse(state(Stage.ASKING).takesPart());
        assertFalse(state(Stage.HELD_BACK).takesPart());
        assertTrue(state(Stage.IN_DOUBT).takesPart());
        assertFalse(state(Stage.IN_DOUBT).votes());
        assertFalse(state(Stage.IN_DOUBT).mayLead(START_MS));
        for (Stage stage : List.of(Stage.DOUBT_WAIVED, Stage.FULL)) {
            assertTrue(state(stage).takesPart()
                    && state(stage).votes()
                    && state(stage).mayLead(START_MS));
        }
    }

    @Test
    void aFullyParticipatingNodeQueriesNoPeers() {
        State full = state(Stage.FULL);
        Self self = new Self(view(log(9, ABC, Map.of()), Doubt.NONE), null, 9);
        ParticipationRule rule = new ParticipationRule(C, OURS, ABC, false);
        assertEquals(Decision.of(Action.WAIT, full), rule.decide(full, self, Map.of(), AFTER_TIMEOUT));
    }

    private static ReplicaOrigin empty(Map<String, UUID> founders) {
        return new ReplicaOrigin(new UUID(0, 1), 0, 0, List.of(), List.of(), founders);
    }

    private static ReplicaOrigin log(long index, List<RaftPeer> voters, Map<String, UUID> founders) {
        return new ReplicaOrigin(new UUID(0, 2), 5, index, texts(voters), List.of(), founders);
    }

    @Nested
    class WithAnEmptyLog {

        private final ParticipationRule founder = new ParticipationRule(C, OURS, ABC, false);
        private final ParticipationRule joiner = new ParticipationRule(D, OURS, List.of(A, D), true);

        private Map<String, UUID> founded(RaftPeer peer, UUID directory) {
            return Map.of(A.toString(), new UUID(0, 1), peer.toString(), directory);
        }

        private Decision decide(
                ParticipationRule rule, Stage stage, Doubt doubt, Map<RaftPeer, ReplicaOrigin> responses) {
            Map<RaftPeer, PeerView> views = new java.util.HashMap<>();
            responses.forEach((peer, origin) -> views.put(peer, view(origin, Doubt.NONE)));
            return rule.decide(state(stage), new Self(view(empty(Map.of()), doubt), null, 0), views, START_MS);
        }

        /** Returns the decision, which must be the same whether or not the node was held back before. */
        private Action step(ParticipationRule rule, Map<RaftPeer, ReplicaOrigin> responses) {
            Decision decision = decide(rule, Stage.ASKING, Doubt.NONE, responses);
            Decision later = decide(rule, Stage.HELD_BACK, Doubt.NONE, responses);
            assertEquals(decision.step(), later.step());
            Stage admitted = decision.step() == Action.JOIN ? Stage.IN_DOUBT : Stage.FULL;
            Stage waiting = decision.step() == Action.WAIT ? Stage.ASKING : admitted;
            assertEquals(
                    decision.step() == Action.HOLD_BACK ? Stage.HELD_BACK : waiting,
                    decision.next().stage());
            if (decision.step() == Action.WAIT) {
                assertEquals(Stage.HELD_BACK, later.next().stage());
            }
            return decision.step();
        }

        @Test
        void aNewGroupNeedsAllItsMembersToBeEmpty() {
            assertEquals(Action.WAIT, step(founder, Map.of()));
            assertEquals(Action.WAIT, step(founder, Map.of(A, empty(Map.of()))));
            Map<RaftPeer, ReplicaOrigin> all = Map.of(A, empty(Map.of()), B, empty(Map.of()));
            assertEquals(Action.FOUND, step(founder, all));
            Map<String, UUID> founders =
                    decide(founder, Stage.ASKING, Doubt.NONE, all).founders();
            assertEquals(3, founders.size());
            assertEquals(OURS, founders.get(C.toString()));
        }

        @Test
        void aLateFounderJoinsTheOthers() {
            Map<String, UUID> founders = founded(C, OURS);
            assertEquals(Action.FOUND, step(founder, Map.of(A, empty(founders))));
            Decision late = decide(founder, Stage.ASKING, Doubt.NONE, Map.of(A, log(7, ABC, founders)));
            assertEquals(Action.FOUND, late.step());
            assertEquals(founders, late.founders());
        }

        @Test
        void aVoterWithANewDirectoryIsHeldBack() {
            assertEquals(Action.HOLD_BACK, step(founder, Map.of(A, empty(founded(C, LOST)))));
            assertEquals(Action.HOLD_BACK, step(founder, Map.of(A, log(7, ABC, founded(C, LOST)))));
            assertEquals(Action.HOLD_BACK, step(founder, Map.of(A, log(7, ABC, Map.of()))));
            assertEquals(Action.HOLD_BACK, step(founder, Map.of(A, log(7, ABC, Map.of()), B, empty(Map.of()))));
            assertEquals(Action.HOLD_BACK, step(joiner, Map.of(A, log(7, ABCD, Map.of()))));
        }

        @Test
        void theMostUpToDateLogDecides() {
            ReplicaOrigin before = log(7, ABC, Map.of());
            ReplicaOrigin after = log(9, List.of(A, B), Map.of());
            assertEquals(Action.JOIN, step(founder, Map.of(A, after, B, before)));
            assertEquals(Action.HOLD_BACK, step(joiner, Map.of(A, before, B, log(8, ABCD, Map.of()))));
        }

        @Test
        void joinerWaitsUntilResponsesProveItIsNotAVoter() {
            assertEquals(Action.WAIT, step(joiner, Map.of(A, empty(Map.of()))));
            assertEquals(Action.WAIT, step(joiner, Map.of(A, log(7, ABC, Map.of()))));
            assertEquals(Action.JOIN, step(joiner, Map.of(A, log(7, ABC, Map.of()), B, log(6, ABC, Map.of()))));
        }

        @Test
        void anotherEmptyNodeProvesNothingAboutTheVoters() {
            assertEquals(Action.WAIT, step(joiner, Map.of(A, log(7, ABC, Map.of()), B, empty(Map.of()))));
        }

        @Test
        void anAdmittedNodeKeepsItsDoubt() {
            Map<RaftPeer, ReplicaOrigin> all = Map.of(A, empty(Map.of()), B, empty(Map.of()));
            assertEquals(
                    Stage.IN_DOUBT,
                    decide(founder, Stage.ASKING, Doubt.OPEN, all).next().stage());
            assertEquals(
                    Stage.DOUBT_WAIVED,
                    decide(founder, Stage.ASKING, Doubt.WAIVED, all).next().stage());
        }
    }

    @Nested
    class InDoubt {

        private final ParticipationRule rule = new ParticipationRule(C, OURS, ABC, false);
        private final PeerView localView = view(10, Doubt.OPEN);

        private PeerView view(long lastIndex, Doubt doubt) {
            return view(lastIndex, doubt, ABC);
        }

        private PeerView view(long lastIndex, Doubt doubt, List<RaftPeer> voters) {
            return new PeerView(origin(lastIndex, voters), new Standing(TERM, false, lastIndex, doubt, true));
        }

        private PeerView leader(long term, long lastIndex) {
            return new PeerView(origin(lastIndex, ABC), new Standing(term, true, lastIndex, Doubt.NONE, true));
        }

        private ReplicaOrigin origin(long lastIndex, List<RaftPeer> voters) {
            return new ReplicaOrigin(new UUID(0, 1), TERM, lastIndex, texts(voters), List.of(), Map.of());
        }

        private Decision decide(
                PeerView self, @Nullable RaftPeer leader, Map<RaftPeer, PeerView> responses, long nowMs) {
            return rule.decide(state(Stage.IN_DOUBT), new Self(self, leader, 10), responses, nowMs);
        }

        private Action step(Map<RaftPeer, PeerView> responses, long nowMs) {
            return decide(localView, null, responses, nowMs).step();
        }

        @Test
        void catchesUpToTheLeadersLastIndex() {
            for (Stage stage : List.of(Stage.IN_DOUBT, Stage.DOUBT_WAIVED)) {
                Map<RaftPeer, PeerView> responses = Map.of(A, leader(TERM, 15), B, view(3, Doubt.OPEN));
                Decision first = rule.decide(state(stage), new Self(localView, A, 10), responses, AFTER_TIMEOUT);
                assertEquals(Action.CATCH_UP, first.step());
                assertEquals(15, first.next().targetIndex());
                assertEquals(stage, first.next().stage());

                // The leader's later writes do not move the target.
                Decision waiting = rule.decide(
                        first.next(), new Self(localView, A, 14), Map.of(A, leader(TERM, 20)), AFTER_TIMEOUT);
                assertEquals(Decision.of(Action.WAIT, first.next()), waiting);
                Decision done = rule.decide(first.next(), new Self(localView, A, 15), Map.of(), AFTER_TIMEOUT);
                assertEquals(Action.TRUST, done.step());
                assertEquals(Stage.FULL, done.next().stage());
            }
        }

        @Test
        void aTargetFromAnotherTermNoLongerCounts() {
            State aimed =
                    decide(localView, A, Map.of(A, leader(TERM, 15)), START_MS).next();
            PeerView later = new PeerView(origin(15, ABC), new Standing(TERM + 1, false, 15, Doubt.OPEN, true));
            Decision next = rule.decide(aimed, new Self(later, A, 15), Map.of(A, leader(TERM + 1, 16)), START_MS);
            assertEquals(Action.CATCH_UP, next.step());
            assertEquals(16, next.next().targetIndex());
        }

        @Test
        void aNodeThatLeadsIsNoLongerInDoubt() {
            Decision decision = decide(leader(TERM, 10), C, Map.of(), START_MS);
            assertEquals(Action.TRUST, decision.step());
            assertEquals(Stage.FULL, decision.next().stage());
        }

        @Test
        void aLeaderThatTheNodeDoesNotFollowIsIgnored() {
            assertEquals(Action.WAIT, step(Map.of(A, leader(TERM, 15)), AFTER_TIMEOUT));
            assertEquals(
                    Action.WAIT,
                    decide(localView, A, Map.of(A, leader(TERM - 1, 15)), AFTER_TIMEOUT)
                            .step());
            assertEquals(
                    Action.WAIT,
                    decide(localView, B, Map.of(A, leader(TERM, 15), B, view(15, Doubt.NONE)), AFTER_TIMEOUT)
                            .step());
        }

        @Test
        void aSingleNodeInDoubtWaitsForTheOthersIndefinitely() {
            assertEquals(Action.WAIT, step(Map.of(), AFTER_TIMEOUT));
            assertEquals(Action.WAIT, step(Map.of(A, view(10, Doubt.NONE)), AFTER_TIMEOUT));
            assertEquals(Action.WAIT, step(Map.of(A, view(10, Doubt.NONE), B, view(10, Doubt.NONE)), AFTER_TIMEOUT));
        }

        @Test
        void doubtsAreWaivedIfNoMajorityIsFreeOfDoubt() {
            Map<RaftPeer, PeerView> all = Map.of(A, view(11, Doubt.OPEN), B, view(9, Doubt.OPEN));
            Decision behind = decide(localView, null, all, WITHIN_TIMEOUT);
            assertEquals(Action.WAIVE, behind.step());
            assertTrue(behind.next().votes());
            assertFalse(behind.next().mayLead(WITHIN_TIMEOUT));
            assertTrue(behind.next().mayLead(WITHIN_TIMEOUT + ParticipationRule.ELECTION_HEAD_START_MS));
            Map<RaftPeer, PeerView> two = Map.of(A, view(10, Doubt.WAIVED), B, view(9, Doubt.NONE));
            Decision furthest = decide(localView, null, two, WITHIN_TIMEOUT);
            assertEquals(Action.WAIVE, furthest.step());
            assertTrue(furthest.next().mayLead(WITHIN_TIMEOUT));
            assertEquals(
                    Decision.of(Action.WAIT, furthest.next()),
                    rule.decide(furthest.next(), new Self(localView, null, 10), two, WITHIN_TIMEOUT));
        }

        @Test
        void anUnreachableVoterIsAwaitedForALimitedTime() {
            Map<RaftPeer, PeerView> singleResponse = Map.of(A, view(10, Doubt.OPEN));
            assertEquals(Action.WAIT, step(singleResponse, WITHIN_TIMEOUT));
            assertEquals(Action.WAIVE, step(singleResponse, AFTER_TIMEOUT));
        }

        @Test
        void twoHalfCopiedNodesDoNotWaiveInTheNameOfTheirFormerSelves() {
            PeerView joining = view(10, Doubt.JOINING);
            assertEquals(
                    Action.WAIT,
                    decide(joining, null, Map.of(B, view(9, Doubt.OPEN)), AFTER_TIMEOUT)
                            .step());
        }

        @Test
        void twoOfFiveVotersInDoubtAreNotNeeded() {
            List<RaftPeer> five = List.of(A, B, C, D, E);
            PeerView sure = view(10, Doubt.NONE, five);
            PeerView unsure = view(10, Doubt.OPEN, five);
            assertEquals(
                    Action.WAIT,
                    decide(unsure, null, Map.of(A, unsure, B, sure, D, sure), AFTER_TIMEOUT)
                            .step());
            assertEquals(
                    Action.WAIVE,
                    decide(unsure, null, Map.of(A, unsure, B, unsure, D, sure, E, sure), WITHIN_TIMEOUT)
                            .step());
        }

        @Test
        void theMostUpToDateLogDeterminesTheVoters() {
            PeerView removed = view(20, Doubt.NONE, List.of(A, B));
            assertEquals(Action.WAIT, step(Map.of(A, removed, B, view(9, Doubt.OPEN)), AFTER_TIMEOUT));
        }

        @Test
        void aGroupWhoseLogIsLostEverywhereUsesItsConfiguredMembers() {
            PeerView empty = view(0, Doubt.OPEN, List.of());
            assertEquals(
                    Action.WAIVE,
                    decide(empty, null, Map.of(A, empty, B, empty), WITHIN_TIMEOUT)
                            .step());
        }
    }

    @Nested
    class HandingOver {

        private final List<Progress> others =
                List.of(progress(A, true, 90), progress(B, true, 100), progress(D, false, 110));

        private Progress progress(RaftPeer peer, boolean voter, long matchIndex) {
            return new Progress(peer, voter, matchIndex, 0, 0, 0);
        }

        private PeerView view(boolean eligible) {
            return new PeerView(empty(Map.of()), new Standing(1, false, 1, Doubt.NONE, eligible));
        }

        @Test
        void mostUpToDateEligibleVoterIsTheSuccessor() {
            assertEquals(
                    Optional.of(B),
                    ParticipationRule.successor(others, Map.of(A, view(true), B, view(true), D, view(true))));
            assertEquals(Optional.of(A), ParticipationRule.successor(others, Map.of(A, view(true), B, view(false))));
        }

        @Test
        void anUnfitFollowerIsNeededOnlyIfTheOthersAreNoMajority() {
            assertTrue(ParticipationRule.needsUnfitFollower(3, 0, List.of(view(false), view(false))));
            assertTrue(ParticipationRule.needsUnfitFollower(3, 0, List.of(view(false))));
            assertFalse(ParticipationRule.needsUnfitFollower(3, 0, List.of(view(false), view(true))));
            assertFalse(ParticipationRule.needsUnfitFollower(3, -1, List.of(view(false))), "it has the next entry");
            assertFalse(ParticipationRule.needsUnfitFollower(3, 0, List.of()));
        }

        @Test
        void anIneligibleOrUnreachableVoterIsNoSuccessor() {
            assertEquals(Optional.empty(), ParticipationRule.successor(others, Map.of(A, view(false), D, view(true))));
        }
    }
}
