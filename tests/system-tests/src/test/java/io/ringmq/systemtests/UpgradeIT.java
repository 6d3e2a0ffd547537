package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.chaos.check.Checker;
import io.ringmq.chaos.check.Report;
import io.ringmq.chaos.history.HistoryFile;
import io.ringmq.chaos.workload.Workload;
import io.ringmq.chaos.workload.WorkloadOptions;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.Ports;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Daemon;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.systemtests.AdminTool.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The last release beside this one, in two rings with a backlog, a backup and an archive, under the load of the fault tests and with their checker. {@code -Dringmq.previous.COMMIT=CHECKOUT} names a
 * built checkout of it; without that it is built from this repository.
 */
@EnabledIfSystemProperty(named = "ringmq.long", matches = "true")
@Isolated
class UpgradeIT {
    private static final String COMMIT = "9f15e5c";
    private static final int LEVEL = 5;
    private static final String LAST_RELEASE = "release 0.4.0, feature levels 1 to " + LEVEL;

    private static final int LATEST_LEVEL = 6;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int SENDS_OF_A_STEP = 200;
    private static final int EXIT_BAD_CONFIGURATION = 78;

    @Test
    void upgradesFromTheLastReleaseAndRollsBack() throws IOException, InterruptedException {
        Await await = new Await(Clock.systemUTC());
        ClusterSpec usual = ClusterSpec.defaults(ClusterHarness.directory("upgrade", await));
        Path storeDir = Files.createDirectories(usual.dir().resolve("store"));
        ClusterSpec spec = Ports.next(usual.withRings(2)
                .withGrpc()
                .withBrokerKey("backupUrl", new BackupTool(storeDir).url())
                .withBrokerKey("segmentBytes", "8MiB")
                // The load keeps its connections, so every stop drains for the whole time.
                .withBrokerKey("stopDrainSec", "5")
                .withBrokerKey("transactionCheckInterval", "5000"));
        Path file = spec.dir().resolve("history.txt");
        try (LocalCluster old = LocalCluster.start(spec, lastRelease(), await);
                LocalCluster current = LocalCluster.open(spec.dir(), Distribution.fromSystemProperty(), await)) {
            UpgradedStore store = new UpgradedStore(current, storeDir);
            List<UpgradedStore.Point> points = new ArrayList<>();
            try (HistoryFile history = new HistoryFile(file);
                    Workload load = Workload.start(
                            current, "upgrade", WorkloadOptions.light(), new Random(1), System::nanoTime, history)) {
                load.addTables(WorkloadOptions.light(), new Random(2));
                UpgradedBacklog backlog = new UpgradedBacklog(current);
                Upgrade upgrade = new Upgrade(old, current, new AdminTool(current), load, backlog, store);
                points.add(store.archiveMore());
                upgrade.mixed();
                upgrade.upgradeAndRollBack();
                upgrade.upgradePermanently();
                points.add(store.archiveMore());
                load.finish();
                backlog.assertIsMoved();
                store.assertIsReadFromTheArchive();
                store.assertIsVerifiedBy(current.distribution());
            } finally {
                current.killAll();
            }
            Report report = Checker.check(file);
            assertTrue(report.isClean(), report.toString());
            System.out.println(report);
            for (UpgradedStore.Point point : points.reversed()) {
                store.assertRestores(point);
            }
            current.discard();
        }
    }

    static Distribution lastRelease() throws IOException, InterruptedException {
        String named = System.getProperty("ringmq.previous." + COMMIT);
        if (named != null) {
            return new Distribution(Path.of(named));
        }
        Path tests = Distribution.fromSystemProperty().home().resolve("tests/system-tests");
        Path built = tests.resolve("target").resolve(COMMIT);
        Path log = tests.resolve("target").resolve(COMMIT + ".log");
        Process build = new ProcessBuilder(tests.resolve("build-previous").toString(), COMMIT, built.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        assertEquals(0, build.waitFor(), "see " + log);
        return new Distribution(built);
    }

    /** Two views of the same cluster, which differ in the release that they start nodes with. */
    private record Upgrade(
            LocalCluster old,
            LocalCluster current,
            AdminTool admin,
            Workload load,
            UpgradedBacklog backlog,
            UpgradedStore store) {
        void mixed() throws IOException {
            lead(0);
            restart(2, current);
            copy(2, current);
            lead(0);
            assertRefused(admin.run("finalize", "--yes"), "upgrade all nodes first");
            lead(2);
            copy(1, old);
            assertRefused(admin.run("finalize"), "runs " + LAST_RELEASE);
            assertTrue(admin.run("status").out().contains(LAST_RELEASE + " (n0, n1)"));
        }

        private static void assertRefused(Outcome outcome, String reason) {
            assertEquals(1, outcome.exitCode(), outcome.toString());
            assertTrue(outcome.err().contains(reason), outcome.toString());
        }

        void upgradeAndRollBack() throws IOException {
            restartNameserver(current);
            List.of(0, 1).forEach(node -> restart(node, current));
            String advice = "; ringmq admin finalize raises it to " + LATEST_LEVEL;
            assertTrue(admin.run("status").out().contains("feature level " + LEVEL + advice + "\n"));
            var _ = store.archiveMore();
            backlog.assertKeepsItsSegment();
            List.of(2, 1, 0).forEach(node -> restart(node, old));
            restartNameserver(old);
            var _ = store.archiveMore();
            store.assertIsVerifiedBy(old.distribution());
        }

        void upgradePermanently() {
            List.of(0, 1, 2).forEach(node -> restart(node, current));
            restartNameserver(current);
            assertTrue(admin.untilDone("finalize", "--yes").out().contains("ring-0 has"));
            String status = admin.run("status").out();
            for (String ring : current.spec().ringNames()) {
                assertTrue(status.contains(ring + " has feature level " + LATEST_LEVEL + "\n"), status);
            }
            assertHealthy();
            assertOldReleaseRefusesTheData();
        }

        private void assertOldReleaseRefusesTheData() {
            current.terminate(1);
            old.launchNode(1);
            assertEquals(EXIT_BAD_CONFIGURATION, old.await().first("its end", TIMEOUT, () -> old.exitCode(1)));
            current.startNode(1);
            assertHealthy();
        }

        private void lead(int node) {
            for (String ring : current.spec().ringNames()) {
                admin.untilDone("transfer-leader", ring, "--to", current.spec().nodeName(node));
            }
            assertHealthy();
        }

        private void restart(int node, LocalCluster release) {
            current.terminate(node);
            release.startNode(node);
            assertHealthy();
        }

        private void restartNameserver(LocalCluster release) {
            release.restartNameserver();
            current.awaitAllRegistered();
            assertHealthy();
        }

        /** The node loses its disk, and the leaders their first entries, so the node gets their snapshots. */
        private void copy(int node, LocalCluster release) throws IOException {
            current.terminate(node);
            long copies = copies(node);
            for (int snapshot = 0; snapshot < 2; snapshot++) {
                awaitSends();
                for (int ring = 0; ring < current.spec().rings(); ring++) {
                    admin.untilDone("snapshot", "--node", current.spec().nodeName(current.awaitLeader(ring)));
                }
            }
            current.wipe(node);
            release.startNode(node);
            admin.untilDone("remove", current.spec().raftAddress(node), "--yes");
            admin.untilDone("add", current.spec().raftAddress(node));
            assertHealthy();
            assertTrue(copies(node) >= copies + current.spec().rings(), "it has caught up without a copy");
        }

        private long copies(int node) throws IOException {
            Path log = new Daemon(current.spec().dir(), current.spec().nodeName(node)).logFile();
            return Files.readAllLines(log).stream()
                    .filter(line -> line.contains("copying the snapshot at index"))
                    .count();
        }

        private void awaitSends() {
            long before = load.acknowledged();
            current.await().until("more sends", TIMEOUT, () -> load.acknowledged() >= before + SENDS_OF_A_STEP);
        }

        /** Checks that the rings serve, no node has exited, and all three have the same log and state. */
        private void assertHealthy() {
            load.awaitServed(TIMEOUT);
            awaitSends();
            admin.untilDone("status");
            admin.untilDone("verify");
            backlog.assertComplete();
            assertEquals(List.of(), current.deadNodes());
        }
    }
}
