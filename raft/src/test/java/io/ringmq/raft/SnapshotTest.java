package io.ringmq.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.raft.LocalCluster.Member;
import io.ringmq.raft.RaftStartException.StateMismatchException;
import io.ringmq.raft.snapshot.SnapshotLease;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class SnapshotTest {

    @TempDir
    private Path root;

    private LocalCluster cluster() {
        return new LocalCluster().withSnapshots(root, Long.MAX_VALUE);
    }

    private static long take(Member member) throws Exception {
        return member.group.snapshots().take().get(90, TimeUnit.SECONDS);
    }

    private static void proposeToAll(LocalCluster cluster, String text) {
        cluster.leader().propose(text).results();
        cluster.up().forEach(member -> member.applier.awaitContains(text));
    }

    private static void takeTwo(LocalCluster cluster) throws Exception {
        for (String text : List.of("one", "two")) {
            proposeToAll(cluster, text);
            for (Member member : cluster.up()) {
                assertEquals(member.applier.lastIndex(), take(member));
            }
        }
        proposeToAll(cluster, "three");
    }

    @Test
    void logIsTruncatedToThePreviousSnapshotAndNodesRestart() throws Exception {
        try (LocalCluster cluster = cluster().startAll()) {
            takeTwo(cluster);
            List<RecordingApplier> before = new ArrayList<>();
            for (Member member : cluster.up()) {
                Member current = member;
                member.applier.await(
                        "a truncated log", () -> current.group.log().firstIndex() > 1);
                assertTrue(member.group.log().confFrames().isEmpty());
                assertEquals(0, member.group.log().startOffset());
                before.add(member.applier);
            }
            cluster.up().forEach(cluster::kill);
            for (int node = 0; node < LocalCluster.NODES; node++) {
                cluster.start(node, new RecordingApplier(before.get(node).lastIndex()));
            }
            assertEquals(cluster.peers(), cluster.leader().group.status().members());
            proposeToAll(cluster, "four");
            // The new leader's configuration entry makes this snapshot differ from the last one.
            assertTrue(take(cluster.leader()) > before.get(0).lastIndex());
        }
    }

    @Test
    void aReplicaThatHasAppliedNothingSinceItsStartCanTruncateItsLogAndRestart() throws Exception {
        try (LocalCluster cluster = cluster().startAll()) {
            proposeToAll(cluster, "one");
            RecordingApplier before = cluster.member(0).applier;
            cluster.up().forEach(cluster::kill);
            Member alone = cluster.start(0, before.restarted());
            Polling.until("a truncated log", () -> {
                alone.group.snapshots().truncateLog();
                return alone.group.log().firstIndex() > before.lastIndex();
            });

            assertEquals(
                    before.texts(),
                    RecordingApplier.from(root.resolve("node0/snapshots/%020d/state".formatted(before.lastIndex())))
                            .texts());
            cluster.kill(alone);
            assertEquals(
                    cluster.peers(),
                    cluster.start(0, before.restarted()).group.status().members());
        }
    }

    @Test
    void aLeaseThatOutlivesItsGroupDeletesNoLaterSnapshot() throws Exception {
        try (LocalCluster cluster = cluster().startAll()) {
            proposeToAll(cluster, "one");
            Member victim = cluster.followers(cluster.leader()).get(0);
            take(victim);
            SnapshotLease lease =
                    Objects.requireNonNull(victim.group.snapshots().lease());
            int node = cluster.nodeOf(victim);
            cluster.kill(victim);
            Member back = cluster.start(node, new RecordingApplier(victim.applier.lastIndex()));
            proposeToAll(cluster, "two");
            long later = take(back);

            lease.close();

            assertEquals(
                    later,
                    Objects.requireNonNull(cluster.snapshotFiles(node).newest(), "it was deleted")
                            .index());
        }
    }

    @Test
    void aDeletedStateIsRestoredFromTheSnapshot() throws Exception {
        try (LocalCluster cluster = cluster().startAll()) {
            takeTwo(cluster);
            Member victim = cluster.followers(cluster.leader()).get(0);
            victim.applier.await("a truncated log", () -> victim.group.log().firstIndex() > 1);
            int node = cluster.nodeOf(victim);
            cluster.kill(victim);
            assertThrows(StateMismatchException.class, () -> cluster.start(node, new RecordingApplier(0)));
            Path state = root.resolve("restored");
            assertNotNull(cluster.snapshotFiles(node).restore(state));
            Member back = cluster.start(node, RecordingApplier.from(state));
            back.applier.awaitContains("three");
            assertEquals(List.of("one", "two", "three"), back.applier.texts());
        }
    }

    @Test
    void aSnapshotWithoutNewEntriesReturnsThePreviousOneAndKeepsTheLog() throws Exception {
        try (LocalCluster cluster = cluster().startAll()) {
            proposeToAll(cluster, "one");
            Member leader = cluster.leader();
            long first = take(leader);
            assertEquals(first, take(leader));
            assertEquals(1, leader.group.log().firstIndex());
            assertEquals(
                    first,
                    Objects.requireNonNull(leader.group.snapshots().newest()).index());
            // The followers still have all entries.
            proposeToAll(cluster, "two");
        }
    }

    @Test
    void snapshotsAreTakenWhenEnoughWasWritten() throws Exception {
        try (LocalCluster cluster =
                new LocalCluster().withSnapshots(root, 100_000).startAll()) {
            for (int round = 0; round < 3; round++) {
                proposeToAll(cluster, round + "x".repeat(120_000));
                long index = cluster.leader().applier.lastIndex();
                for (Member member : cluster.up()) {
                    member.applier.await("a snapshot", () -> {
                        var newest = member.group.snapshots().newest();
                        return newest != null && newest.index() >= index;
                    });
                }
            }
        }
    }
}
