package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.Ports;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.StockClient;
import io.ringmq.cluster.stock.StockVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Release 0.3.0 beside this build, with a backup, a quota and an archived topic under load. In each mix of releases the
 * ring deletes its log, so that the store has the only copy of what that mix wrote.
 */
@LongRun
@Isolated
class StoreUpgradeIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String TOPIC = "orders";
    private static final int SENDS_OF_A_STEP = 200;

    private final Await await = new Await(Clock.systemUTC());
    private final Path dir = ClusterHarness.directory("store-upgrade", await);
    private final BackupTool store = new BackupTool(dir.resolve("store"));
    private final EventLog sends = new EventLog();

    @Test
    void eachReleaseContinuesAndRestoresTheStoreOfTheOther() throws IOException, InterruptedException {
        Distribution earlier = UpgradeIT.built(UpgradeIT.WITH_BACKUPS);
        runUnderLoad(earlier, this::upgradeAndRollBack);
        assertRestores("restored-by-current", Distribution.fromSystemProperty());
        assertRestores("restored-by-earlier", earlier);
        System.out.println(sends.ids("acked").size() + " acknowledged messages were read from both restored rings");
    }

    @Test
    void theStoreOfTheEarlierReleaseContinuesAfterFinalize() throws IOException, InterruptedException {
        runUnderLoad(UpgradeIT.built(UpgradeIT.WITH_BACKUPS), (old, current) -> upgradePermanently(current));
        assertRestores("restored", Distribution.fromSystemProperty());
    }

    /** Gets two views of the same cluster, which differ in the release that they start nodes with. */
    private interface Steps {
        void run(LocalCluster old, LocalCluster current) throws IOException;
    }

    /** Starts a cluster of the earlier release, and stops it once a restore point has all that was sent during the steps. */
    private void runUnderLoad(Distribution earlier, Steps steps) throws IOException {
        ClusterSpec spec = spec("production");
        try (LocalCluster old = LocalCluster.start(spec, earlier, await);
                LocalCluster current = LocalCluster.open(spec.dir(), Distribution.fromSystemProperty(), await)) {
            try {
                CommandShell shell = CommandShell.of(spec.namesrvAddress());
                shell.ok("topic create " + TOPIC + " --queues 4 --retention 30d");
                new LimitedTopic(old).create();
                try (EventProcess unused = SteadySends.start(stock(current), TOPIC, sends)) {
                    steps.run(old, current);
                }
                var unused = store.awaitPoint(() -> shell.ok("topic create last"));
            } finally {
                current.killAll();
            }
            current.discard();
        }
    }

    private ClusterSpec spec(String name) {
        return Ports.next(store.backedUp(ShortLog.of(ClusterSpec.defaults(dir.resolve(name))))
                .withBrokerKey("stopDrainSec", "0"));
    }

    private void upgradeAndRollBack(LocalCluster old, LocalCluster current) throws IOException {
        archiveWithLeader(0, current);
        restart(current, 2);
        archiveWithLeader(0, current);
        archiveWithLeader(2, current);
        restart(current, 0, 1);
        archiveWithLeader(1, current);
        restart(old, 0);
        archiveWithLeader(0, current);
        restart(old, 1, 2);
        archiveWithLeader(1, current);
    }

    private void upgradePermanently(LocalCluster current) throws IOException {
        archiveWithLeader(0, current);
        restart(current, 0, 1, 2);
        AdminTool admin = new AdminTool(current);
        admin.untilDone("finalize", "--yes");
        assertTrue(admin.run("status").out().contains("ring-0 has feature level " + UpgradeIT.LATEST_LEVEL + "\n"));
        archiveWithLeader(1, current);
    }

    private static void restart(LocalCluster release, int... nodes) {
        for (int node : nodes) {
            release.terminate(node);
            release.startNode(node);
            new AdminTool(release).untilDone("status");
        }
    }

    private void archiveWithLeader(int node, LocalCluster cluster) throws IOException {
        AdminTool admin = new AdminTool(cluster);
        admin.untilDone("transfer-leader", "ring-0", "--to", cluster.spec().nodeName(node));
        new LimitedTopic(cluster).assertEnforced();
        int before = sends.ids("acked").size();
        await.until("more sends", TIMEOUT, () -> sends.ids("acked").size() >= before + SENDS_OF_A_STEP);
        ShortLog.lose(cluster);
        assertHasEveryMessage(cluster);
        admin.untilDone("status");
        admin.untilDone("verify");
        store.run(dir, "verify").ok();
        assertEquals(List.of(), cluster.deadNodes());
    }

    private void assertRestores(String name, Distribution release) throws IOException {
        // Without a backup of its own, so that each release restores the same incarnation.
        // A point of 0.3.0 also has the log that was deleted since its snapshot, and a restore requires room for that.
        ClusterSpec spec = store.archiving(spec(name)).withBrokerKey("maxLogBytes", "1GiB");
        try (LocalCluster cluster = LocalCluster.prepare(spec, release, await)) {
            BackupTool tool = store.of(release);
            tool.run(dir, "verify").ok();
            var unused = tool.restore(spec);
            try {
                LocalCluster.start(spec, release, await).close();
                assertHasEveryMessage(cluster);
                new LimitedTopic(cluster).assertEnforced();
            } finally {
                cluster.killAll();
            }
            cluster.discard();
        }
    }

    private void assertHasEveryMessage(LocalCluster cluster) {
        Set<String> missing = new HashSet<>(sends.ids("acked"));
        assertTrue(missing.size() >= SENDS_OF_A_STEP);
        stock(cluster)
                .run(
                        "StockPullConsumer",
                        TIMEOUT,
                        "--topic",
                        TOPIC,
                        "--group",
                        "reader-" + await.clock().millis())
                .ids("consumed")
                .forEach(missing::remove);
        assertEquals(Set.of(), missing);
    }

    private StockClient stock(LocalCluster cluster) {
        return new StockClient(
                Distribution.fromSystemProperty(),
                StockVersion.V5_5_0,
                cluster.spec().namesrvAddress(),
                dir.resolve("clients"),
                "256m");
    }
}
