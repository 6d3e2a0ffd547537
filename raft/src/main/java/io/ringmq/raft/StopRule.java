package io.ringmq.raft;

import io.ringmq.raft.rpc.Introduction.Stop;
import io.ringmq.raft.rpc.PeerView;
import io.ringmq.raft.rpc.PeerView.Doubt;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides whether a group can spare a node that was told to stop. The node waits only where that can help, and of
 * several nodes that wait, the one with the lowest address stops first. The functions are pure.
 *
 * @param configuredPeers the number of nodes in this node's settings, including itself
 */
record StopRule(String group, RaftPeer self, int configuredPeers) {
    /** The lag above which a voter counts as behind. A busy leader is always some entries ahead. */
    private static final long MAX_LAG_ENTRIES = 200;

    /**
     * Returns why this node should wait, or empty if it may stop.
     *
     * @param views the view of this node, and those of the voters that responded
     * @param isFirstCheck whether this node has just announced its stop. It then yields to every other such node, which
     *     may have passed its own check a moment ago
     */
    Optional<String> blocker(Map<RaftPeer, PeerView> views, boolean isFirstCheck) {
        PeerView own = Objects.requireNonNull(views.get(self));
        Optional<PeerView> leader = views.values().stream()
                .filter(view -> view.standing().leads())
                .max(Comparator.comparingLong(view -> view.standing().term()));
        List<RaftPeer> others = new ArrayList<>(leader.orElse(own).origin().voters().stream()
                .map(RaftPeer::parse)
                .toList());
        if (!others.remove(self) || !canWaitingHelp(own, others, views)) {
            return Optional.empty();
        }
        if (leader.isEmpty()) {
            return Optional.of(group + " has no leader");
        }
        List<String> problems = new ArrayList<>();
        boolean hasCandidate = false;
        for (RaftPeer voter : others) {
            Optional<String> problem = problem(voter, views, leader.get(), isFirstCheck);
            problem.ifPresent(text -> problems.add(voter + " " + text));
            hasCandidate |= problem.isEmpty()
                    && Objects.requireNonNull(views.get(voter)).standing().eligible();
        }
        if (2 * (others.size() - problems.size()) <= others.size() + 1) {
            return Optional.of(group + " would be left without a majority: "
                    + (problems.isEmpty() ? "it has only two voters" : String.join(", ", problems)));
        }
        return hasCandidate ? Optional.empty() : Optional.of(group + " would be left without a possible leader");
    }

    /**
     * Returns whether the group works with this voter, and may come to work without it. That is not so if it is retired,
     * has lost its majority already, is being stopped as a whole, or is too small to spare any node.
     */
    private boolean canWaitingHelp(PeerView own, List<RaftPeer> others, Map<RaftPeer, PeerView> views) {
        List<PeerView> running = others.stream()
                .map(views::get)
                .filter(view -> view != null && view.origin().hasLog())
                .toList();
        // A node that rejoins is no member at times, but stays in the settings.
        int nodes = Math.max(
                configuredPeers, others.size() + 1 + own.origin().learners().size());
        return own.origin().hasLog()
                && !own.introduction().hasRetired(group)
                && nodes > 2
                && 2 * (running.size() + 1) > others.size() + 1
                && running.stream().anyMatch(view -> stop(view) == Stop.NONE);
    }

    private Optional<String> problem(
            RaftPeer voter, Map<RaftPeer, PeerView> views, PeerView leader, boolean isFirstCheck) {
        PeerView view = views.get(voter);
        if (view == null) {
            return Optional.of("does not respond");
        }
        boolean goesFirst = isFirstCheck || voter.toString().compareTo(self.toString()) < 0;
        if (stop(view) == Stop.LEAVING || (stop(view) == Stop.WAITING && goesFirst)) {
            return Optional.of("is stopping");
        }
        boolean caughtUp = view.origin().hasLog()
                && view.origin().lastTerm() == leader.standing().term()
                && view.standing().doubt() != Doubt.OPEN
                && leader.origin().lastIndex() - view.origin().lastIndex() <= MAX_LAG_ENTRIES;
        return caughtUp ? Optional.empty() : Optional.of("has not caught up");
    }

    private static Stop stop(PeerView view) {
        return view.introduction().lifecycle().stop();
    }
}
