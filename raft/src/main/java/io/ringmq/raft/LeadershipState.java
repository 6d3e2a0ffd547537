package io.ringmq.raft;

import com.alipay.sofa.jraft.entity.PeerId;
import io.ringmq.raft.ProposalException.NotLeaderException;
import io.ringmq.raft.stats.GroupStats;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The group's leader as the apply thread has seen it, in log order. All mutating methods except {@link #failed} run on
 * that thread.
 */
final class LeadershipState {

    private static final Logger LOG = LoggerFactory.getLogger(LeadershipState.class);

    private final String group;
    private final RaftPeer self;
    private final LogApplier applier;
    private final GroupStats stats;
    private final AtomicBoolean failedOnce = new AtomicBoolean();
    private volatile CompletableFuture<Void> transferResult = new CompletableFuture<>();
    private volatile @Nullable ProposalAccumulator accumulator;
    private volatile @Nullable RaftPeer leader;
    private volatile @Nullable Throwable failure;
    private volatile long leadingTerm;

    LeadershipState(String group, RaftPeer self, LogApplier applier, GroupStats stats) {
        this.group = group;
        this.self = self;
        this.applier = applier;
        this.stats = stats;
    }

    /** Returns the group's feature level as applied on this node. */
    int featureLevel() {
        return applier.featureLevel();
    }

    Linger linger() {
        return applier;
    }

    /** Returns whether this node has accepted proposals that are not applied yet. */
    boolean hasPendingProposals() {
        ProposalAccumulator proposals = accumulator;
        return proposals != null && proposals.pendingBytes() > 0;
    }

    RaftPeer self() {
        return self;
    }

    GroupStats stats() {
        return stats;
    }

    /** Sets the accumulator. Call this once, before the node starts. */
    void attach(ProposalAccumulator proposals) {
        accumulator = proposals;
    }

    void started(long term) {
        LOG.info("{} leads group {} in term {}", self, group, term);
        stats.leaders().elected(self.toString(), true, term);
        leader = self;
        leadingTerm = term;
        ProposalAccumulator proposals = accumulator;
        if (proposals != null) {
            proposals.start(term);
        }
        // If a transfer was in progress, leading again means that no other node took over.
        completeTransfers(new RaftException("group " + group + ": the target did not take over leadership in time"));
        applier.leaderChanged(self, term);
        applier.leaderStarted(term);
    }

    void stopped(boolean transferring) {
        long term = leadingTerm;
        leadingTerm = 0;
        ProposalAccumulator proposals = accumulator;
        if (proposals != null) {
            proposals.stop();
        }
        if (term != 0) {
            LOG.info("{} no longer leads group {} (term {})", self, group, term);
            stats.leaders().stoppedLeading(term);
            if (transferring) {
                stats.leaders().transferring(term);
            }
            leader = null;
            applier.leaderStopped(term);
        }
    }

    void following(PeerId peer, long term) {
        RaftPeer newLeader = JRaftPeers.of(peer);
        stats.leaders().elected(newLeader.toString(), false, term);
        leader = newLeader;
        LOG.info("{} follows {} in group {}, term {}", self, newLeader, group, term);
        completeTransfers(null);
        applier.leaderChanged(newLeader, term);
    }

    void leaderLost(long term) {
        leader = null;
        applier.leaderChanged(null, term);
    }

    void failed(Throwable cause) {
        if (!failedOnce.compareAndSet(false, true)) {
            return;
        }
        LOG.error("Group {} has stopped on {}", group, self, cause);
        failure = cause;
        leadingTerm = 0;
        ProposalAccumulator proposals = accumulator;
        if (proposals != null) {
            proposals.stop();
        }
        applier.failed(cause);
    }

    /** Returns a future that completes when another node leads, and fails when this node leads again. */
    CompletableFuture<Void> transferResult() {
        return transferResult.copy();
    }

    private void completeTransfers(@Nullable RaftException cause) {
        CompletableFuture<Void> ended = transferResult;
        transferResult = new CompletableFuture<>();
        if (cause == null) {
            ended.complete(null);
        } else {
            ended.completeExceptionally(cause);
        }
    }

    /** Returns the term in which this node leads and has applied the first entry, or 0 if there is none. */
    long leadingTerm() {
        return leadingTerm;
    }

    @Nullable
    RaftPeer leader() {
        return leader;
    }

    @Nullable
    Throwable failure() {
        return failure;
    }

    ProposalException notLeaderException() {
        RaftPeer known = leader;
        return new NotLeaderException(group, self.equals(known) ? null : known);
    }
}
