package io.ringmq.systemtests;

import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** The events of a {@link Scenario}, in their order. */
enum Disturbance {
    /** {@code kill -9} of the leader, which stays down until the next event. */
    LEADER_KILLED {
        @Override
        void inject(LocalCluster cluster) {
            cluster.kill(cluster.awaitLeader(0));
            cluster.awaitLeaders();
        }
    },
    /** The killed node is started again. */
    NODE_RETURNED {
        @Override
        void inject(LocalCluster cluster) {
            cluster.deadNodes().forEach(cluster::startNode);
            cluster.awaitAllRegistered();
            // A node registers before it knows the leader.
            AdminTool admin = new AdminTool(cluster);
            cluster.await()
                    .until("a healthy ring", TIMEOUT, () -> admin.run("status").exitCode() == 0);
        }
    },

    /** An operator transfers leadership. */
    LEADERSHIP_TRANSFERRED {
        @Override
        void inject(LocalCluster cluster) {
            int former = cluster.awaitLeader(0);
            String other = cluster.spec().nodeName((former + 1) % ClusterSpec.NODES);
            new AdminTool(cluster).untilDone("transfer-leader", "ring-0", "--to", other);
            cluster.await()
                    .until("another leader", TIMEOUT, () -> cluster.leader(0).orElse(former) != former);
        }
    },
    /** {@code kill -9} of all nodes, which are started again. */
    ALL_KILLED {
        @Override
        void inject(LocalCluster cluster) {
            IntStream.range(0, ClusterSpec.NODES).forEach(cluster::kill);
            // Otherwise the previous leader, which soon runs again, would be mistaken for a newly elected one.
            cluster.await()
                    .until(
                            "the nameserver to miss the leader",
                            TIMEOUT,
                            () -> cluster.leader(0).isEmpty());
            IntStream.range(0, ClusterSpec.NODES).forEach(cluster::launchNode);
            cluster.awaitLeaders();
            cluster.awaitAllRegistered();
        }
    },

    /** SIGTERM for the leader, which stays down. */
    LEADER_STOPPED {
        @Override
        void inject(LocalCluster cluster) {
            cluster.terminate(cluster.awaitLeader(0));
            cluster.awaitLeaders();
        }
    };

    /** The events that change the leader under load. Each happens whether or not a test waits for it. */
    static final List<Disturbance> LEADER_CHANGES = List.of(LEADER_KILLED, LEADERSHIP_TRANSFERRED, ALL_KILLED);

    /** The leader changes that senders prepare work for. A normal run omits the transfer, to save time. */
    static final List<Disturbance> FAILOVERS = LongRun.ENABLED ? LEADER_CHANGES : List.of(LEADER_KILLED, ALL_KILLED);

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Applies the event to the first ring, and waits for a leader. */
    abstract void inject(LocalCluster cluster);
}
