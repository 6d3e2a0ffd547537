package io.ringmq.raft;

import io.ringmq.raft.ParticipationRule.Stage;
import io.ringmq.raft.rpc.PeerView;
import io.ringmq.raft.rpc.RejoinRequest;
import io.ringmq.raft.rpc.RejoinResponse;
import io.ringmq.raft.rpc.ReplicaOrigin;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Connects {@link Rejoining} to a group that runs on JRaft. */
record JRaftRejoining(JRaftMembership membership, ParticipationMonitor participation, PeerMonitor peers)
        implements Rejoining.Environment {
    @Override
    public ReplicaOrigin origin() {
        return participation.view().origin();
    }

    @Override
    public boolean isHeldBack() {
        return participation.stage() == Stage.HELD_BACK;
    }

    @Override
    public RejoinRule.@Nullable Leader leader() {
        return membership.settledLeader();
    }

    @Override
    public List<RaftPeer> knownPeers() {
        return participation.known();
    }

    @Override
    public CompletableFuture<Map<RaftPeer, PeerView>> views(List<RaftPeer> some) {
        return peers.views(some).thenApply(views -> {
            participation.learnVoters(views.values());
            return views;
        });
    }

    @Override
    public CompletableFuture<RejoinResponse> send(RaftPeer leader, RejoinRequest request) {
        return peers.rejoin(leader, request);
    }

    @Override
    public void admit(Set<RaftPeer> rejoining) {
        peers.admitRejoining(rejoining);
    }
}
