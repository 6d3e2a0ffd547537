package io.ringmq.simulation.workload;

import io.ringmq.remoting.body.HeartbeatBodies.ConsumeFromWhere;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeType;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumerData;
import io.ringmq.remoting.body.HeartbeatBodies.HeartbeatBody;
import io.ringmq.remoting.body.HeartbeatBodies.MessageModel;
import io.ringmq.remoting.body.HeartbeatBodies.SubscriptionBody;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.Node;
import io.ringmq.simulation.cluster.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Large messages for a group that is mostly stopped, so that its backlog fills packs, size limits and small disks. The seed may add
 * a group that keeps up, and one that subscribes at the beginning and consumes nothing until the faults end.
 */
public final class Backlogs implements Workload {
    public static final String TOPIC = "backlog";

    public static final Factory FACTORY = new Factory() {
        @Override
        public List<String> usualFaults() {
            return List.of("damaged-pack", "dismiss-losses", "filling-disk", "group-expiry", "retention", "size-limit");
        }

        @Override
        public Workload start(Simulation simulation, RandomGenerator random) {
            return new Backlogs(simulation, random);
        }
    };

    private static final String SILENT = "backlog-silent";
    private static final long HEARTBEAT_MS = 2_000;

    private final SimulatedCluster cluster;
    private final KeyedSends sends;
    private final List<ReturningGroup> groups = new ArrayList<>();

    private Backlogs(Simulation simulation, RandomGenerator random) {
        cluster = simulation.cluster;
        sends = new KeyedSends(simulation, TOPIC, KeyedSends.Retries.IDEMPOTENT, random);
        sends.enlarge(Simulation.oneOf(List.of(3_000, 30_000, 30_000), random));
        sends.repeatAfterFaults(() -> sends.send(random));
        groups.add(new ReturningGroup(simulation, "backlog-stopped", TOPIC, 0, 120_000, random));
        if (random.nextBoolean()) {
            groups.add(new ReturningGroup(simulation, "backlog-current", TOPIC, 0, 2_000, random));
        }
        if (random.nextInt(3) == 0) {
            groups.add(new ReturningGroup(simulation, SILENT, TOPIC, Long.MAX_VALUE, 2_000, random));
            subscribe(cluster.rawClient("consumer-1"), random.nextInt(30));
        }
    }

    /** Sends some heartbeats to all replicas, and then disconnects. */
    private void subscribe(ClientTransport client, int heartbeats) {
        if (heartbeats == 0) {
            client.close();
            return;
        }
        ConsumerData consumer = new ConsumerData(
                SILENT,
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET,
                List.of(new SubscriptionBody(TOPIC, "*", "TAG", List.of(), List.of(), 1, false)),
                false);
        byte[] body = new HeartbeatBody(SILENT, List.of(), List.of(consumer), 0, false).encode();
        for (Node node : cluster.nodes) {
            node.replicas.forEach(replica -> client.invoke(
                    replica.address(),
                    Command.request(RequestCode.HEART_BEAT, Map.of()).withBody(body),
                    HEARTBEAT_MS));
        }
        cluster.scheduler.after(HEARTBEAT_MS, () -> subscribe(client, heartbeats - 1));
    }

    @Override
    public void step(RandomGenerator random) {
        if (random.nextBoolean()) {
            sends.send(random);
        }
        groups.forEach(group -> group.step(random));
    }
}
