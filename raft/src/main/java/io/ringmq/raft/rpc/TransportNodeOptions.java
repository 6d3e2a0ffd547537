package io.ringmq.raft.rpc;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.option.NodeOptions;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Options of a JRaft node that lead its RPC client, which JRaft creates through a static factory, to its process's transport. */
public final class TransportNodeOptions extends NodeOptions {

    private final RaftTransport transport;
    private final CommitNotices notices = new CommitNotices(this::replicators);
    private volatile @Nullable ReplicatorGroup replicators;
    private volatile @Nullable EntrySupply entries;

    public TransportNodeOptions(RaftTransport transport) {
        this.transport = transport;
    }

    RaftTransport transport() {
        return transport;
    }

    public CommitNotices notices() {
        return notices;
    }

    /** Sets where the entries come from that are sent to followers; to be done before the node is started. */
    public void entries(EntrySupply supply) {
        entries = supply;
    }

    EntrySupply entries() {
        return Objects.requireNonNull(entries);
    }

    void replicators(ReplicatorGroup group) {
        replicators = group;
    }

    /** The node is started. Its replicators are woken by new connections from now on; before, JRaft has not set them up. */
    public void started() {
        transport.addReplicators(Objects.requireNonNull(replicators));
    }

    /** The node's replicators, which JRaft shows to its RPC client only; null until the node is started. */
    public @Nullable ReplicatorGroup replicators() {
        return replicators;
    }

    /** The entries of a group's log, for whoever sends them to followers. */
    public interface EntrySupply {

        /** Whether JRaft gets an entry without waiting for the disk, one that is still to come included. */
        boolean isAtHand(long index);

        /**
         * Runs what makes JRaft send entries, and gives it those that it needs for a number of requests out of memory. JRaft sends no
         * more than these: it holds the replicator, for which heartbeats and all requests of the group may wait, as it reads.
         *
         * @param fromIndex the first entry that is to be sent; read from the disk ahead of that, on this thread
         */
        void readingAhead(long fromIndex, int requests, Runnable sending);
    }
}
