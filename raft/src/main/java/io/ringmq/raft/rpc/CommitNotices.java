package io.ringmq.raft.rpc;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.ThreadId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Has a leader tell followers with readers of each commit at once, by a heartbeat out of turn. Other followers hear of it with later
 * entries ({@link CommitPace}) or the next regular heartbeat. One notice to a follower is under way at a time, so under load it still
 * applies in runs, one for each round trip. Thread-safe.
 */
public final class CommitNotices {
    private final Supplier<@Nullable ReplicatorGroup> replicators;
    private final Map<Endpoint, Follower> followers = new ConcurrentHashMap<>();
    private volatile long committedIndex;

    CommitNotices(Supplier<@Nullable ReplicatorGroup> replicators) {
        this.replicators = replicators;
    }

    /** These get notices whenever this node leads, and no others. For one thread at a time. */
    public void sendTo(List<PeerId> peers) {
        followers.values().removeIf(follower -> !peers.contains(follower.peer));
        peers.forEach(peer -> followers.computeIfAbsent(peer.getEndpoint(), any -> new Follower(peer)));
    }

    /** The log is committed up to an index. */
    public void committed(long index) {
        committedIndex = index;
        if (!followers.isEmpty()) {
            followers.values().forEach(Follower::tell);
        }
    }

    /** A follower has answered to entries. A heartbeat commits only those, so the slower follower needs a notice now. */
    void acknowledged(Endpoint peer) {
        Follower follower = followers.get(peer);
        if (follower != null) {
            follower.tell();
        }
    }

    private final class Follower {
        private final PeerId peer;
        private long toldIndex;
        /** The replicator whose notice is under way. One that ends with its term may never report the answer. */
        private @Nullable ThreadId sending;

        Follower(PeerId peer) {
            this.peer = peer;
        }

        void tell() {
            ReplicatorGroup group = replicators.get();
            ThreadId replicator = group == null ? null : group.getReplicator(peer);
            if (replicator != null && begins(replicator)) {
                Replicator.sendHeartbeat(replicator, new RpcResponseClosureAdapter<AppendEntriesResponse>() {
                    @Override
                    public void run(Status status) {
                        // A notice that is lost is not repeated: regular heartbeats follow.
                        ended(replicator);
                        tell();
                    }
                });
            }
        }

        @SuppressWarnings("ReferenceEquality")
        private synchronized boolean begins(ThreadId replicator) {
            long dueIndex = Math.min(committedIndex, Replicator.getNextIndexUnsafe(replicator) - 1);
            if (sending == replicator || dueIndex <= toldIndex) {
                return false;
            }
            sending = replicator;
            toldIndex = dueIndex;
            return true;
        }

        @SuppressWarnings("ReferenceEquality")
        private synchronized void ended(ThreadId replicator) {
            sending = sending == replicator ? null : sending;
        }
    }
}
