package io.ringmq.raft;

import io.ringmq.raft.SimulatedRaft.Members;
import io.ringmq.raft.rpc.PeerView;
import io.ringmq.raft.rpc.PeerView.Doubt;
import io.ringmq.raft.rpc.PeerView.Standing;
import io.ringmq.raft.rpc.RejoinRequest;
import io.ringmq.raft.rpc.RejoinResponse;
import io.ringmq.raft.rpc.ReplicaOrigin;
import io.ringmq.raft.storage.RejoinFile;
import io.ringmq.store.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs the real {@link Rejoining} on a member of a {@link SimulatedRaft}. */
final class SimulatedRejoining implements Rejoining.Environment {
    /** The files of a node that outlast a crash, but not the loss of its disk. */
    record Directory(UUID id, RejoinFile file) {
        static Directory create(long number) {
            try {
                return new Directory(new UUID(0, number), new RejoinFile(new MemoryDisk()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private final SimulatedRaft raft;
    private final SimulatedRaftGroup group;
    private final Directory directory;
    private final Rejoining rejoining;
    private int ticks;

    SimulatedRejoining(SimulatedRaft raft, SimulatedRaftGroup group, RaftPeer self) {
        this.raft = raft;
        this.group = group;
        directory = raft.directory(self);
        rejoining =
                new Rejoining(group, new RejoinRule(self, raft.founders, false), directory.file, this, Runnable::run);
    }

    void tick() {
        if (raft.rejoins(group.self()) && ++ticks % (Rejoining.INTERVAL_MS / SimulatedRaft.TICK_MS) == 0) {
            rejoining.ask();
        }
    }

    void stop() {
        rejoining.stop();
    }

    @Override
    public ReplicaOrigin origin() {
        long index = group.log().lastIndex();
        Members members = index == 0 ? Members.NONE : group.members();
        return new ReplicaOrigin(
                directory.id,
                group.lastTerm(),
                index,
                members.voters().stream().map(RaftPeer::toString).toList(),
                members.learners().stream().map(RaftPeer::toString).toList(),
                Map.of());
    }

    @Override
    public boolean isHeldBack() {
        return raft.isEmptied(group.self()) && raft.members().voters().contains(group.self());
    }

    @Override
    public RejoinRule.@Nullable Leader leader() {
        return group.membership().settledLeader();
    }

    @Override
    public List<RaftPeer> knownPeers() {
        return raft.founders.stream().filter(peer -> !peer.equals(group.self())).toList();
    }

    @Override
    public CompletableFuture<Map<RaftPeer, PeerView>> views(List<RaftPeer> peers) {
        Map<RaftPeer, PeerView> views = new LinkedHashMap<>();
        for (RaftPeer peer : peers) {
            SimulatedRaftGroup node = raft.reach(group, peer);
            if (node != null) {
                Standing standing =
                        new Standing(node.term(), node.isLeader(), node.log().lastIndex(), Doubt.NONE, true);
                views.put(
                        peer,
                        new PeerView(
                                node.rejoining.origin(),
                                standing,
                                node.membership().own()));
            }
        }
        CompletableFuture<Map<RaftPeer, PeerView>> responses = new CompletableFuture<>();
        raft.links.afterDelay(peers.get(0), group.self(), () -> responses.complete(views));
        return responses;
    }

    @Override
    public CompletableFuture<RejoinResponse> send(RaftPeer leader, RejoinRequest request) {
        SimulatedRaftGroup node = raft.reach(group, leader);
        return node == null
                ? CompletableFuture.failedFuture(new RaftException(leader + " does not respond"))
                : node.rejoining.rejoining.serve(request);
    }

    @Override
    public void admit(Set<RaftPeer> peers) {
        // The simulated network has no certificates.
    }
}
