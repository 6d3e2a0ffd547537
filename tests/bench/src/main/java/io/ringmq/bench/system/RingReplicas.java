package io.ringmq.bench.system;

import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.Await;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The three nodes of a cluster of RingMQ. */
public sealed class RingReplicas implements Replicas permits RingSystem {
    /** The ring of every topic's queue 0; a topic exists on all rings. */
    static final int RING = 0;

    final LocalCluster cluster;
    final Await await;

    public RingReplicas(LocalCluster cluster) {
        this.cluster = cluster;
        this.await = cluster.await();
    }

    /** Kind and flush mode. */
    public String name() {
        return SystemKind.RINGMQ.label() + "-" + cluster.spec().flush();
    }

    @Override
    public List<Long> brokerPids() {
        return IntStream.range(0, NODES)
                .filter(cluster::isRunning)
                .mapToObj(cluster::pid)
                .toList();
    }

    @Override
    public int leaderNode(String topic) {
        return await.first("a leader of " + name(), PeerSystem.LEADER_TIMEOUT, () -> cluster.leader(RING));
    }

    @Override
    public Optional<BrokerGroup> brokerGroup() {
        return Optional.of(new BrokerGroup(
                cluster.view(), cluster.spec().namesrvAddress(), cluster.spec().ringName(RING), await));
    }

    @Override
    public void kill(int node) {
        cluster.kill(node);
    }

    @Override
    public void startNode(int node) {
        cluster.startNode(node);
    }

    @Override
    public void awaitHealthy() {
        await.until("a whole " + name(), PeerSystem.HEALTHY_TIMEOUT, cluster::isHealthy);
    }
}
