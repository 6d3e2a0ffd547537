package io.ringmq.raft;

import io.ringmq.raft.GroupMembership.MembershipView.Progress;
import io.ringmq.raft.rpc.PeerView;
import io.ringmq.raft.rpc.PeerView.Doubt;
import io.ringmq.raft.rpc.ReplicaOrigin;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node takes part in its group, votes and may lead. The decision is a pure function of the node's own
 * state, its peers' responses and the time. {@link RaftRole} has a diagram of the stages, and {@link ParticipationMonitor}
 * carries out the decisions.
 *
 * <p><b>A node with an empty log</b> may have lost its log, and with it entries that it acknowledged and votes that it
 * cast. If it continued under the same name, the group could lose committed entries or elect two leaders in one term.
 * It therefore queries what its peers' files record. It founds no group with a node whose binding settings differ, and
 * refuses to take part if those of most peers differ.
 *
 * <p><b>A node in doubt</b> may have lost the end of its log. An entry that it committed together with one other node
 * may now exist only on that node, so its vote could elect a leader that lacks the entry. It therefore votes again only
 * once it has everything that its leader had when queried, which covers all it can have acknowledged. If so many voters
 * are in doubt that the others can never form a majority, the possible loss is accepted and they continue with what
 * they have.
 *
 * <p><b>A node that joins</b> is in doubt too. The start of the log may list its former self as a voter, and with those
 * outdated voters it could form a majority. It is no real voter before it has caught up, so it never waives its doubt.
 *
 * @param self this node
 * @param directory the id of this node's directory, created with the directory
 * @param configuredPeers the nodes in this node's settings, including itself
 * @param joins whether this node is to be added to a group instead of founding it
 */
record ParticipationRule(RaftPeer self, UUID directory, List<RaftPeer> configuredPeers, boolean joins) {

    /** The time to wait for an unreachable voter before the group may proceed without it. */
    static final long UNREACHABLE_VOTER_TIMEOUT_MS = 60_000;

    /**
     * The head start that the node with the longest log gets in an election among nodes that have all waived their
     * doubts.
     */
    static final long ELECTION_HEAD_START_MS = 5_000;

    static final Comparator<PeerView> BY_LOG = Comparator.<PeerView>comparingLong(
                    view -> view.origin().lastTerm())
            .thenComparingLong(view -> view.origin().lastIndex());

    /** A node's stage on the way to full participation. */
    enum Stage {
        /** The node's log is empty, and its peers have not yet confirmed whether that is correct. */
        ASKING(false, false),
        /** The node's log is empty, but the group counts it as a voter, so it has lost its state. */
        HELD_BACK(false, false),
        /** The node may have lost the end of its log, or joins. It accepts entries, but neither votes nor leads. */
        IN_DOUBT(true, false),
        /** The node is in doubt as in {@link #IN_DOUBT}, but votes because no leader could be elected otherwise. */
        DOUBT_WAIVED(true, true),
        /** The node has everything that it has acknowledged. */
        FULL(true, true);

        private final boolean takesPart;
        private final boolean votes;

        Stage(boolean takesPart, boolean votes) {
            this.takesPart = takesPart;
            this.votes = votes;
        }

        /** Returns the stage of an admitted node. */
        static Stage of(Doubt doubt) {
            return switch (doubt) {
                case NONE -> FULL;
                case OPEN, JOINING -> IN_DOUBT;
                case WAIVED -> DOUBT_WAIVED;
            };
        }
    }

    /**
     * The state that is carried from one decision to the next.
     *
     * @param startedMs the time when the node started
     * @param targetTerm the term in which the target index was learned, or 0 if there is none
     * @param targetIndex the index up to which entries must be applied to end the doubt
     * @param defersUntilMs the time from which the node may stand for election, which gives nodes with longer logs a
     *     head start
     */
    record State(Stage stage, long startedMs, long targetTerm, long targetIndex, long defersUntilMs) {

        static State initial(Stage stage, long nowMs) {
            return new State(stage, nowMs, 0, 0, nowMs);
        }

        /** Returns whether the node accepts vote requests and entries. */
        boolean takesPart() {
            return stage.takesPart;
        }

        /** Returns whether the node votes for others. */
        boolean votes() {
            return stage.votes;
        }

        /** Returns whether the state of the node's log allows it to stand for election. */
        boolean mayLead(long nowMs) {
            return stage.votes && nowMs >= defersUntilMs;
        }

        private State withStage(Stage next) {
            return new State(next, startedMs, targetTerm, targetIndex, defersUntilMs);
        }

        private State withTarget(long term, long index) {
            return new State(stage, startedMs, term, index, defersUntilMs);
        }

        private State withElectionDeferredUntil(long untilMs) {
            return new State(stage, startedMs, targetTerm, targetIndex, untilMs);
        }
    }

    /**
     * A node's knowledge of itself.
     *
     * @param view what the node reports to its peers
     * @param leader the leader that it follows, or null
     */
    record Self(PeerView view, @Nullable RaftPeer leader, long appliedIndex) {}

    /** The action to take before the next state takes effect. */
    enum Action {
        /** Do nothing. The peers are queried again unless the stage is {@link Stage#FULL}. */
        WAIT,
        /**
         * Persist the founders and start with them as voters. The group is new, or was founded with this very
         * directory.
         */
        FOUND,
        /** Persist the doubt of a joining node. Then wait to be added, or continue as a learner. */
        JOIN,
        /** Log that the operator must remove the node and add it again. */
        HOLD_BACK,
        /** Report that this node's settings differ from the group's. */
        REFUSE,
        /** Accept entries until the target index is applied. */
        CATCH_UP,
        /** Persist that the node is no longer in doubt. */
        TRUST,
        /** Persist that the doubt is waived. */
        WAIVE
    }

    /**
     * An action and the state that follows it.
     *
     * @param founders the directory ids by member address, for {@link Action#FOUND}
     */
    record Decision(Action step, State next, Map<String, UUID> founders) {
        static Decision of(Action step, State next) {
            return new Decision(step, next, Map.of());
        }
    }

    /**
     * Returns the next action and state.
     *
     * @param responses the peers' responses, all given after this node started
     */
    Decision decide(State state, Self local, Map<RaftPeer, PeerView> responses, long nowMs) {
        return switch (state.stage) {
            case ASKING, HELD_BACK -> decideCheckingSettings(state, local, responses);
            case IN_DOUBT, DOUBT_WAIVED -> decideInDoubt(state, local, responses, nowMs);
            case FULL -> Decision.of(Action.WAIT, state);
        };
    }

    private Decision decideCheckingSettings(State state, Self local, Map<RaftPeer, PeerView> responses) {
        Predicate<PeerView> conflicts = view ->
                !local.view.introduction().conflicts(view.introduction()).isEmpty();
        long others = Math.max(configuredPeers.size() - 1, responses.size());
        if (2 * responses.values().stream().filter(conflicts).count() > others) {
            return Decision.of(Action.REFUSE, state);
        }
        Map<RaftPeer, PeerView> counted = new HashMap<>(responses);
        counted.values().removeIf(conflicts.and(view -> !view.origin().hasLog()));
        return decideWithoutLog(state, local, counted);
    }

    private Decision decideWithoutLog(State state, Self local, Map<RaftPeer, PeerView> responses) {
        State admitted = state.withStage(Stage.of(local.view.standing().doubt()));
        List<ReplicaOrigin> origins =
                responses.values().stream().map(PeerView::origin).toList();
        Optional<Map<String, UUID>> founders = foundedWithUs(origins);
        // The log that would win an election among these peers contains everything that any of them has committed.
        Optional<ReplicaOrigin> newest =
                responses.values().stream().max(BY_LOG).map(PeerView::origin).filter(ReplicaOrigin::hasLog);
        boolean isVoter = newest.isPresent()
                ? newest.get().voters().contains(self.toString())
                : origins.stream().anyMatch(origin -> origin.founders().containsKey(self.toString()));
        if (founders.isPresent() && (isVoter || newest.isEmpty())) {
            return new Decision(Action.FOUND, admitted, founders.get());
        }
        if (isVoter) {
            return Decision.of(Action.HOLD_BACK, state.withStage(Stage.HELD_BACK));
        }
        if (newest.isPresent()) {
            return haveEnoughResponded(newest.get(), responses)
                    ? Decision.of(Action.JOIN, state.withStage(Stage.IN_DOUBT))
                    : Decision.of(Action.WAIT, state);
        }
        Map<String, UUID> all = directories(responses);
        boolean allResponded = configuredPeers.stream().allMatch(peer -> all.containsKey(peer.toString()));
        return joins || !allResponded ? Decision.of(Action.WAIT, state) : new Decision(Action.FOUND, admitted, all);
    }

    /**
     * Returns the founders if a peer has founded the group with this directory, in which case this node has lost
     * nothing.
     */
    private Optional<Map<String, UUID>> foundedWithUs(List<ReplicaOrigin> origins) {
        return origins.stream()
                .map(ReplicaOrigin::founders)
                .filter(founders -> directory.equals(founders.get(self.toString())))
                .findFirst();
    }

    /**
     * Returns whether so many voters responded that any majority that made this node a voter includes one of them. This
     * node's own part in such a majority does not count, since it may have lost it, and neither does that of another
     * empty node.
     */
    private static boolean haveEnoughResponded(ReplicaOrigin newest, Map<RaftPeer, PeerView> responses) {
        int voters = newest.voters().size();
        long responded = responses.entrySet().stream()
                .filter(peer -> peer.getValue().origin().hasLog())
                .filter(peer -> newest.voters().contains(peer.getKey().toString()))
                .count();
        return responded >= voters - voters / 2;
    }

    private Map<String, UUID> directories(Map<RaftPeer, PeerView> responses) {
        Map<String, UUID> directories = new LinkedHashMap<>();
        directories.put(self.toString(), directory);
        responses.forEach(
                (peer, view) -> directories.put(peer.toString(), view.origin().directory()));
        return directories;
    }

    private Decision decideInDoubt(State state, Self local, Map<RaftPeer, PeerView> responses, long nowMs) {
        long term = local.view.standing().term();
        // Only applied entries count. The log may still hold other entries at these indexes that are about to be
        // truncated.
        boolean reached = state.targetTerm == term && term > 0 && local.appliedIndex >= state.targetIndex;
        if (local.view.standing().leads() || reached) {
            return Decision.of(Action.TRUST, state.withStage(Stage.FULL));
        }
        if (responses.values().stream().anyMatch(view -> view.standing().leads())) {
            return follow(state, term, local.leader == null ? null : responses.get(local.leader));
        }
        return state.stage == Stage.DOUBT_WAIVED || local.view.standing().doubt() == Doubt.JOINING
                ? Decision.of(Action.WAIT, state)
                : waiveIfNoMajorityPossible(state, local.view, responses, nowMs);
    }

    /**
     * Sets the catch-up target from the leader. A leader of another term, or one that this node does not follow, proves
     * nothing about what this node acknowledged.
     */
    private static Decision follow(State state, long term, @Nullable PeerView leader) {
        if (leader == null || !leader.standing().leads() || leader.standing().term() != term) {
            return Decision.of(Action.WAIT, state);
        }
        // The first index learned in a term is enough. Later ones would make the target move forever.
        return state.targetTerm == term
                ? Decision.of(Action.WAIT, state)
                : Decision.of(
                        Action.CATCH_UP,
                        state.withTarget(term, leader.standing().lastIndex()));
    }

    private Decision waiveIfNoMajorityPossible(
            State state, PeerView local, Map<RaftPeer, PeerView> responses, long nowMs) {
        Map<RaftPeer, PeerView> views = new HashMap<>(responses);
        views.put(self, local);
        List<RaftPeer> voters = voters(views);
        List<PeerView> responded = voters.stream()
                .flatMap(voter -> Stream.ofNullable(views.get(voter)))
                .toList();
        boolean withinTimeout = nowMs - state.startedMs < UNREACHABLE_VOTER_TIMEOUT_MS;
        if (!voters.contains(self) || !isUndoubtedMajorityImpossible(voters.size(), responded, withinTimeout)) {
            return Decision.of(Action.WAIT, state);
        }
        boolean hasLongestLog = responded.stream().allMatch(view -> BY_LOG.compare(local, view) >= 0);
        return Decision.of(
                Action.WAIVE,
                state.withStage(Stage.DOUBT_WAIVED)
                        .withElectionDeferredUntil(hasLongestLog ? nowMs : nowMs + ELECTION_HEAD_START_MS));
    }

    /** Returns the voters according to the most up-to-date log. */
    private List<RaftPeer> voters(Map<RaftPeer, PeerView> views) {
        return views.values().stream()
                .filter(view -> !view.origin().voters().isEmpty())
                .max(BY_LOG)
                .map(view ->
                        view.origin().voters().stream().map(RaftPeer::parse).toList())
                .orElse(configuredPeers);
    }

    /**
     * Returns whether the voters that are not in doubt, including the unreachable ones, can never form a majority.
     *
     * @param withinTimeout whether an unreachable voter may still come back
     */
    private static boolean isUndoubtedMajorityImpossible(int voters, List<PeerView> responded, boolean withinTimeout) {
        int majority = voters / 2 + 1;
        int unreachable = voters - responded.size();
        long undoubted = responded.stream()
                .filter(view -> view.standing().doubt() == Doubt.NONE)
                .count();
        return responded.size() >= majority
                && undoubted + unreachable < majority
                && (unreachable == 0 || !withinTimeout);
    }

    /**
     * Chooses the successor of a leader that should not lead.
     *
     * @param others the progress of the other members
     * @return the most caught-up voter among those that reported themselves eligible
     */
    static Optional<RaftPeer> successor(List<Progress> others, Map<RaftPeer, PeerView> responses) {
        return others.stream()
                .filter(Progress::voter)
                .filter(other -> {
                    PeerView view = responses.get(other.peer());
                    return view != null && view.standing().eligible();
                })
                .max(Comparator.comparingLong(Progress::matchIndex))
                .map(Progress::peer);
    }

    /**
     * Returns whether a leader cannot commit because of followers that respond, but are ineligible and lack its next
     * entry to commit, as followers with a full disk do.
     */
    static boolean needsUnfitFollower(int voters, long committedIndex, Collection<PeerView> followers) {
        long unfit = followers.stream()
                .filter(view -> !view.standing().eligible() && view.origin().lastIndex() <= committedIndex)
                .count();
        return unfit > 0 && 1 + followers.size() - unfit <= voters / 2;
    }
}
