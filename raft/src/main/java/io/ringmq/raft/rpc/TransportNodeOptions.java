package io.ringmq.raft.rpc;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.util.Endpoint;
import io.ringmq.raft.stats.GroupStats;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * JRaft node options that give the node's RPC client access to the process's transport. JRaft creates that client
 * through a static factory. The timeouts that JRaft reads for each decision follow the node's failure detector.
 */
public final class TransportNodeOptions extends NodeOptions {

    private final RaftTransport transport;
    private final GroupNode node;
    private final CommitNotifier notices = new CommitNotifier(this::replicators);
    private final Map<Endpoint, ReplicationTracker> trackers = new ConcurrentHashMap<>();
    private volatile @Nullable ReplicatorGroup replicators;
    private volatile @Nullable EntrySource entries;
    private @Nullable GroupStats stats;
    private volatile boolean started;

    public TransportNodeOptions(RaftTransport transport, GroupNode node) {
        this.transport = transport;
        this.node = node;
    }

    /**
     * Returns the silence after which a follower gives its leader up, and grants pre-votes. JRaft also derives the
     * intervals of its timers and heartbeats from this value, but only when it starts, and the time limit of a transfer.
     */
    @Override
    public int getElectionTimeoutMs() {
        if (!started || node.getNodeState() == State.STATE_TRANSFERRING) {
            return configuredTimeoutMs();
        }
        return node.isLeaderDead() ? 0 : node.detector().silenceLimitMs(currentTimeoutMs());
    }

    /** Returns the silence of a majority after which a leader steps down. */
    @Override
    public int getLeaderLeaseTimeoutMs() {
        return node.detector().silenceLimitMs(currentTimeoutMs() * getLeaderLeaseTimeRatio() / 100);
    }

    /** Returns the shortest election timeout, which does not follow pauses. */
    public int configuredTimeoutMs() {
        return super.getElectionTimeoutMs();
    }

    /** Returns the election timeout that suits the pauses of the recent past. */
    public int currentTimeoutMs() {
        return node.timeoutMs(configuredTimeoutMs());
    }

    GroupNode node() {
        return node;
    }

    RaftTransport transport() {
        return transport;
    }

    public CommitNotifier notices() {
        return notices;
    }

    /** Sets the source and the pace of the entries that are sent to followers. Call this before the node is started. */
    public void entries(EntrySource supply, GroupStats groupStats) {
        entries = supply;
        stats = groupStats;
    }

    ReplicationTracker tracker(Endpoint follower) {
        return trackers.computeIfAbsent(
                follower,
                peer -> new ReplicationTracker(
                        Objects.requireNonNull(entries),
                        Objects.requireNonNull(stats),
                        () -> notices.acknowledged(peer)));
    }

    /** Returns whether some follower has this many bytes of entries in flight. */
    public boolean isAnyWindowFull(long windowBytes) {
        for (ReplicationTracker tracker : trackers.values()) {
            if (tracker.isWindowFull(windowBytes)) {
                return true;
            }
        }
        return false;
    }

    void replicators(ReplicatorGroup group) {
        replicators = group;
    }

    /**
     * Lets the transport tell the node of new and refused connections. Call this once the node has started, since JRaft sets the
     * replicators up only then.
     */
    public void started() {
        node.detector().start();
        started = true;
        transport.addNode(this);
    }

    /**
     * Returns the node's replicators, which JRaft exposes only to its RPC client, or null until the node has started.
     */
    public @Nullable ReplicatorGroup replicators() {
        return replicators;
    }

    /** The source of the log entries that are sent to followers. */
    public interface EntrySource {

        /**
         * Returns whether JRaft can get an entry without reading the disk. That includes an entry that has not been
         * appended yet.
         */
        boolean isInMemory(long index);

        /**
         * Reads the entries for a number of requests into memory, and then runs the code that makes JRaft send them.
         * JRaft sends only these entries, because it reads while holding the replicator's lock, which heartbeats and
         * all requests of the group may wait for.
         *
         * @param fromIndex the first entry to send; the entries are read from disk beforehand, on this thread
         */
        void withReadAhead(long fromIndex, int requests, Runnable sending);
    }
}
