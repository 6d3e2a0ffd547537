package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.StockVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests nodes with {@code rejoinVolume} whose disks are wiped under load. */
@LongRun
class RejoinIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration SEVERAL_ELECTIONS = Duration.ofSeconds(10);
    private static final String TOPIC = "rejoin";

    @Test
    void oneWipedNodeReturnsByItselfAndTwoDecideNothing() throws IOException {
        try (ClusterHarness harness = ClusterHarness.start("rejoin", ShortLog::of)) {
            LocalCluster cluster = harness.cluster();
            cluster.createTopic(TOPIC, 2);
            // The empty node needs a copy, which replaces its files while it rejoins.
            ShortLog.lose(cluster);
            String volume = "rejoinVolume=" + mountPoint(cluster.spec().dir());
            for (int node = 0; node < ClusterSpec.NODES; node++) {
                ClusterHarness.change(cluster.spec().configFile(node), List.of(volume));
            }
            Set<String> acknowledged = wipeTheLeaderUnderLoad(harness);
            assertTrue(harness.storedIds(TOPIC).keySet().containsAll(acknowledged));
            new AdminTool(cluster).untilDone("verify");
            wipeTwo(cluster);
        }
    }

    private static Set<String> wipeTheLeaderUnderLoad(ClusterHarness harness) {
        LocalCluster cluster = harness.cluster();
        EventLog sent = new EventLog();
        try (EventProcess unused = SteadySends.startLight(harness.stock(StockVersion.V5_5_0), TOPIC, sent)) {
            awaitMoreSends(cluster, sent);
            int wiped = cluster.awaitLeader(0);
            cluster.kill(wiped);
            cluster.wipe(wiped);
            cluster.startNode(wiped);
            Path mark = cluster.spec().dataDir(wiped).resolve("ring-0/raft/raft-rejoin");
            cluster.await().until("the node to begin", TIMEOUT, () -> Files.exists(mark));
            cluster.kill(wiped);
            cluster.startNode(wiped);
            cluster.await().until("three voters", TIMEOUT, () -> !Files.exists(mark) && cluster.isHealthy());

            // Without another node, the ring takes messages only if the returned one counts.
            int other = (wiped + 1) % ClusterSpec.NODES;
            cluster.kill(other);
            awaitMoreSends(cluster, sent);
            cluster.startNode(other);
            new AdminTool(cluster).untilDone("status");
        }
        return Set.copyOf(sent.ids("acked"));
    }

    private static void awaitMoreSends(LocalCluster cluster, EventLog sent) {
        int before = sent.of("acked").size();
        cluster.await().until("more sends", TIMEOUT, () -> sent.of("acked").size() > before + 20);
    }

    private static void wipeTwo(LocalCluster cluster) {
        // The nameserver keeps the address of the last leader, so one of the empty nodes reports its status.
        // The follower is killed first, so that no other node is elected.
        int leader = cluster.awaitLeader(0);
        List<Integer> wiped = List.of((leader + 1) % ClusterSpec.NODES, leader);
        wiped.forEach(cluster::kill);
        wiped.forEach(cluster::wipe);
        wiped.forEach(cluster::startNode);
        AdminTool admin = new AdminTool(cluster);
        cluster.await().until("the advice", TIMEOUT, () -> {
            AdminTool.Outcome status = admin.run("status");
            return status.out().contains("held_back") && status.err().contains("unsafe-recover");
        });
        assertFalse(cluster.await()
                .holds(SEVERAL_ELECTIONS, () -> !admin.run("status").err().contains("has no leader")));
        assertEquals(3, admin.run("status").exitCode());
    }

    private static Path mountPoint(Path directory) throws IOException {
        Path path = directory.toRealPath();
        while (path.getParent() != null
                && Files.getAttribute(path.getParent(), "unix:dev").equals(Files.getAttribute(path, "unix:dev"))) {
            path = path.getParent();
        }
        return path;
    }
}
