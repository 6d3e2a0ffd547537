package io.ringmq.admin.member;

import io.ringmq.admin.cluster.AdminClient;
import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.admin.plan.Diagnosis;
import io.ringmq.admin.plan.DowntimeChecks;
import io.ringmq.admin.plan.Placement;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.header.BrokerHeaders.ChangeMembersHeader;
import io.ringmq.remoting.message.BrokerNames;
import io.ringmq.server.admin.ReplicaStatusBody.OtherHistory;
import io.ringmq.server.admin.ReplicaStatusBody.PeerView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Changes the membership of rings. Every call reads the ring's status first and continues from there, so an interrupted
 * call can be repeated. Calls wait while the ring has no leader or is busy, and while a new member is catching up.
 */
public final class MemberChanges {
    /** This is half of the lag that a leader accepts for a promotion, so that the request is rarely refused. */
    private static final long MAX_PROMOTION_LAG_ENTRIES = 500;

    private static final long MAX_PROMOTION_LAG_BYTES = 8 << 20;
    private static final double MIB = 1 << 20;

    /** Several checks are needed because a newly elected leader has not heard from any member yet. */
    private static final int MAX_UNREACHABLE_CHECKS = 10;

    /** Shorter failures are not reported. A leader refuses to promote a new learner until they are in contact. */
    private static final int SILENT_FAILURES = 6;

    private static final String NOT_A_MEMBER = " is not a member, so there is nothing to remove";

    private final AdminClient admin;
    private final PollDeadline deadline;
    private final Consumer<String> progress;
    /** The number of consecutive checks that found a voter unreachable. */
    private int unreachableChecks;

    private boolean removedLiveVoter;
    private boolean replaced;
    /** The rings from which a node was removed. */
    private final SortedSet<String> left = new TreeSet<>();

    /**
     * Creates an instance that waits until the given deadline.
     *
     * @param progress receives progress lines for the operator
     */
    public MemberChanges(AdminClient admin, PollDeadline deadline, Consumer<String> progress) {
        this.admin = admin;
        this.deadline = deadline;
        this.progress = progress;
    }

    /**
     * Adds a node to a ring as a learner, unless it is already a member.
     *
     * @param node the node's Raft address
     * @throws ClusterException if the node cannot be added
     */
    public void addLearner(String ring, String node) {
        repeatUntilDone(ring, status -> {
            requireSameHistory(status, node);
            if (status.isVoter(node)) {
                return checkVoterReachable(status, node);
            }
            if (status.isMember(node)) {
                progress.accept(ring + ": " + node + " is a learner");
                return true;
            }
            admin.changeMembers(status, ChangeMembersHeader.ADD_LEARNER, node);
            return false;
        });
    }

    /**
     * Promotes a learner to voter as soon as it has caught up. The parameters and the exception are those of {@link
     * #addLearner}.
     */
    public void promote(String ring, String node) {
        repeatUntilDone(ring, status -> {
            if (!status.isMember(node)) {
                throw new ClusterException("ring " + ring + " has no member " + node + "; add it first");
            }
            return promoteIfCaughtUp(status, node);
        });
    }

    /**
     * Adds a node as a learner and promotes it once it has caught up. The parameters and the exception are those of
     * {@link #addLearner}.
     */
    public void add(String ring, String node) {
        repeatUntilDone(ring, status -> {
            if (status.isVoter(node)) {
                // Old nodes that outvote a restored one would report that there is nothing to do.
                status.leaderView().members().forEach(voter -> requireSameHistory(status, voter));
            }
            return true;
        });
        addAndPromote(ring, node);
    }

    private void addAndPromote(String ring, String node) {
        repeatUntilDone(ring, status -> {
            if (status.isMember(node)) {
                return promoteIfCaughtUp(status, node);
            }
            admin.changeMembers(status, ChangeMembersHeader.ADD_LEARNER, node);
            progress.accept(ring + ": " + node + " is a learner");
            return false;
        });
    }

    /** Removes a node if it is a member. The parameters and the exception are those of {@link #addLearner}. */
    public void remove(String ring, String node) {
        AtomicBoolean wasMember = new AtomicBoolean();
        repeatUntilDone(ring, status -> {
            if (!status.isMember(node)) {
                if (!wasMember.get()) {
                    requireSameSpelling(status, node);
                }
                progress.accept(ring + ": " + node + (wasMember.get() ? " is removed" : NOT_A_MEMBER));
                return true;
            }
            wasMember.set(true);
            left.add(ring);
            removedLiveVoter |= status.respondsAsVoter(node)
                    && status.peer(node).filter(DowntimeChecks::isUnreachable).isEmpty();
            admin.changeMembers(status, ChangeMembersHeader.REMOVE, node);
            return false;
        });
    }

    /**
     * Returns what to do with a node that has been removed. Only a voter that took part can have clients.
     *
     * @param before the status of all rings before the removal
     */
    public String adviceAfterRemoval(List<RingStatus> before, String node) {
        if (left.isEmpty()) {
            return "if you meant a present member, give its Raft address, as 'ringmq admin status' shows it";
        }
        SortedSet<String> kept = new Placement(before).ringsOf(node);
        kept.removeAll(left);
        String data =
                left.stream().map(BrokerNames::groupOf).collect(Collectors.joining(" and ", "", " in its dataDir"));
        String add = "ringmq admin add " + node + (left.size() == 1 ? " --ring " + left.first() : "");
        String back =
                "to bring " + node + " back, have it run without " + data + ", as after a lost disk, and then: " + add;
        String drop = "take " + String.join(" and ", left) + " out of its setting rings, delete " + data;
        if (!kept.isEmpty()) {
            String needed = "keep the node " + node + " and its other data, because it belongs to "
                    + String.join(" and ", kept) + ". ";
            return removedLiveVoter
                    ? needed + "To free the space, wait half a minute, stop it, " + drop + ", and start it"
                    : needed + "If it has only lost data, " + back + ". Otherwise " + drop + " while it is stopped";
        }
        String advice = removedLiveVoter
                ? "stop the node " + node + " in half a minute, when no client sends to it any more, and delete " + data
                        + " before it joins again"
                : back + ". Otherwise stop it";
        return runsNameserver(node)
                ? advice + ". Its host has one of the nameservers; see docs/how-to/rings.md#move-the-nameservers"
                : advice;
    }

    private boolean runsNameserver(String node) {
        String host = node.substring(0, node.lastIndexOf(':') + 1);
        return admin.nameservers().stream().anyMatch(address -> address.startsWith(host));
    }

    /**
     * Adds a node to those of the rings that it hosts.
     *
     * @param addition adds the node to the named ring
     * @throws ClusterException if the node hosts none of them, or an addition fails
     */
    public void inHostedRings(List<String> rings, String node, Consumer<String> addition) {
        List<String> absent = notHosted(rings, node, addition);
        if (absent.size() == rings.size()) {
            throw new ClusterException(node + " does not host " + String.join(" or ", rings)
                    + "; correct its setting rings and restart it, or wait until it has started");
        }
        // A node that has just started opens one ring after the other.
        notHosted(absent, node, addition)
                .forEach(ring -> progress.accept(ring + ": " + node + " does not host this ring, and is not added"));
    }

    private static List<String> notHosted(List<String> rings, String node, Consumer<String> addition) {
        List<String> absent = new ArrayList<>();
        for (String ring : rings) {
            try {
                addition.accept(ring);
            } catch (ClusterException e) {
                if (!e.missingName().equals(node)) {
                    throw e;
                }
                absent.add(ring);
            }
        }
        return absent;
    }

    /** Fails if a member's address differs only in case or in a final dot. The log compares addresses as text. */
    private static void requireSameSpelling(RingStatus ring, String node) {
        Stream.concat(
                        ring.leaderView().members().stream(),
                        ring.leaderView().peers().stream().map(PeerView::address))
                .filter(member -> member.replace(".:", ":").equalsIgnoreCase(node.replace(".:", ":")))
                .findFirst()
                .ifPresent(member -> {
                    throw new ClusterException("ring " + ring.name() + " has no member " + node + ", but has " + member
                            + "; case and a final dot count");
                });
    }

    /** Fails for a member that would never catch up. The leader checks any other node when it is added. */
    private static void requireSameHistory(RingStatus ring, String node) {
        for (OtherHistory other : ring.leaderView().otherHistories()) {
            if (other.address().equals(node) && ring.isMember(node)) {
                throw new ClusterException(ring.name() + ": " + Diagnosis.explain(ring, ring.leaderView(), other));
            }
        }
    }

    private boolean promoteIfCaughtUp(RingStatus ring, String node) {
        requireSameHistory(ring, node);
        if (ring.isVoter(node)) {
            return checkVoterReachable(ring, node);
        }
        PeerView learner = ring.peer(node).orElseThrow();
        if (learner.matchIndex() > 0
                && learner.lagEntries() <= MAX_PROMOTION_LAG_ENTRIES
                && learner.lagBytes() <= MAX_PROMOTION_LAG_BYTES) {
            admin.changeMembers(ring, ChangeMembersHeader.PROMOTE, node);
        } else {
            progress.accept(String.format(
                    Locale.ROOT,
                    "%s: %s lacks %d entries, %.1f MiB",
                    ring.name(),
                    node,
                    learner.lagEntries(),
                    learner.lagBytes() / MIB));
        }
        return false;
    }

    /**
     * Returns whether an existing voter responds to the leader. A voter that has lost its disk must not participate
     * until it has been removed.
     */
    private boolean checkVoterReachable(RingStatus ring, String node) {
        if (ring.peer(node).filter(DowntimeChecks::isUnreachable).isEmpty()) {
            unreachableChecks = 0;
            progress.accept(ring.name() + ": " + node + " is a voter");
            return true;
        }
        unreachableChecks++;
        if (unreachableChecks < MAX_UNREACHABLE_CHECKS) {
            return false;
        }
        throw new ClusterException("ring " + ring.name() + " already has the voter " + node
                + ", which does not respond to the leader. If it is down, start it. If it has lost its disk: "
                + Diagnosis.rejoinCommands(ring, node));
    }

    /**
     * Adds a node as {@link #add} does, then removes another one. Does nothing if the old node is not a member.
     *
     * @param old the Raft address of the node to remove
     * @param successor the Raft address of the node to add
     */
    public void replace(String ring, String old, String successor) {
        if (old.equals(successor)) {
            throw new ClusterException(
                    old + " cannot replace itself. If it has lost its data, run 'ringmq admin remove " + old
                            + "', and then 'ringmq admin add " + old + "'");
        }
        repeatUntilDone(ring, status -> {
            replaced |= status.isMember(old) || status.isVoter(successor);
            if (!status.isMember(old)) {
                progress.accept(ring + ": " + old + NOT_A_MEMBER);
                return true;
            }
            addAndPromote(ring, successor);
            remove(ring, old);
            return true;
        });
    }

    /** Throws unless {@link #replace} has left the successor as a voter of some ring. */
    public void requireReplaced(String old) {
        if (!replaced) {
            throw new ClusterException(
                    "nothing was replaced, because " + old + " is no member; give its Raft address as"
                            + " 'ringmq admin status' shows it, or add the new node with 'ringmq admin add'");
        }
    }

    /** Repeats a step until it returns true, which means that nothing is left to do. */
    private void repeatUntilDone(String ring, Predicate<RingStatus> step) {
        String waitingFor = "the change did not complete";
        String reported = "";
        int failures = 0;
        while (true) {
            try {
                if (step.test(admin.ring(ring))) {
                    return;
                }
                failures = 0;
            } catch (ClusterException e) {
                if (!e.isTemporary()) {
                    throw e;
                }
                waitingFor = String.valueOf(e.getMessage());
                if (++failures > SILENT_FAILURES && !waitingFor.equals(reported)) {
                    reported = waitingFor;
                    progress.accept(ring + ": waiting: " + waitingFor);
                }
            }
            if (!deadline.awaitNextPoll()) {
                throw new ClusterException("timed out; repeat the command to resume. " + waitingFor);
            }
        }
    }
}
