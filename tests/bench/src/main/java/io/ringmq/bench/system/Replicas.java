package io.ringmq.bench.system;

import java.util.List;
import java.util.Optional;

/**
 * The three replicas of a system, as a failover benchmark uses them. Nodes are numbered 0 to 2. Not thread-safe; calls
 * block until they are complete.
 */
public interface Replicas {
    /** How many replicas every system has. */
    int NODES = 3;

    /**
     * Returns the process ids of the running replicas in node order, then that of a proxy. Standalone nameservers and
     * controllers are omitted.
     */
    List<Long> brokerPids();

    /**
     * The node that leads queue 0 of a topic.
     *
     * @throws io.ringmq.cluster.process.AwaitException if none does within a minute
     */
    int leaderNode(String topic);

    /** Returns the replicas as RocketMQ's tools reach them; empty if they do not speak its protocol. */
    Optional<BrokerGroup> brokerGroup();

    /** Kills a node as {@code kill -9} does. Its data stay. */
    void kill(int node);

    /**
     * Starts a stopped node with its existing data, and returns once it reports that it is ready.
     *
     * @throws io.ringmq.cluster.process.AwaitException with the end of its log if it does not become ready
     */
    void startNode(int node);

    /**
     * Waits until all three replicas are registered and, if the system reports it, in sync.
     *
     * @throws io.ringmq.cluster.process.AwaitException if that takes longer than two minutes
     */
    void awaitHealthy();
}
