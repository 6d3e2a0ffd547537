package io.ringmq.raft;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.raft.LocalCluster.Member;
import io.ringmq.raft.rpc.ZoneCompression;
import io.ringmq.raft.snapshot.InstallDirectory;
import io.ringmq.raft.stats.GroupStats;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.CopiedFrames;
import io.ringmq.store.disk.NioDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests replicas whose next entry the leader has already truncated. */
@Timeout(300)
@Tag("slow")
class CatchUpTest {

    private static final int BODY_CHARS = 100_000;

    @TempDir
    private Path root;

    /** Returns a cluster on real files, so that copies can replace a node's files. */
    private LocalCluster cluster(long copyBytesPerSecond) {
        return new LocalCluster(node -> new NioDisk(nodeRoot(node).resolve("raft")))
                .withSnapshots(root, Long.MAX_VALUE)
                .withInstall(copyBytesPerSecond);
    }

    private Path nodeRoot(int node) {
        return root.resolve("node" + node);
    }

    /**
     * Proposes entries. A proposal is repeated if its leader steps down in the meantime, as happens on a slow machine.
     */
    private static void propose(LocalCluster cluster, String name, int count) {
        Member leader = cluster.leader();
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            outcomes.add(leader.propose(name + i + "x".repeat(BODY_CHARS)));
        }
        for (int i = 0; i < count; i++) {
            if (!outcomes.get(i).ended()) {
                write(cluster, name + i + "x".repeat(BODY_CHARS));
            }
        }
    }

    private static void write(LocalCluster cluster, String text) {
        boolean written = cluster.leader().propose(text).ended();
        while (!written) {
            written = cluster.leader().propose(text).ended();
        }
    }

    private static void snapshot(LocalCluster cluster, String text) throws Exception {
        write(cluster, text);
        for (Member member : cluster.up()) {
            member.applier.awaitContains(text);
            member.group.snapshots().take().get(90, TimeUnit.SECONDS);
        }
    }

    /** Truncates the logs of the running nodes beyond the end of the other nodes' logs. */
    private static void truncate(LocalCluster cluster, long index) throws Exception {
        snapshot(cluster, "first snapshot");
        snapshot(cluster, "second snapshot");
        for (Member member : cluster.up()) {
            member.applier.await("a truncated log", () -> member.group.log().firstIndex() > index + 1);
        }
    }

    /** A replica that is down, and the entries that it had applied. */
    private record Down(int node, RecordingApplier applier) {}

    /**
     * Returns a follower that went down after the first entry and misses this many entries, which Raft has truncated.
     */
    private static Down behind(LocalCluster cluster, int missed) throws Exception {
        write(cluster, "before");
        Member victim = cluster.followers(cluster.leader()).get(0);
        victim.applier.awaitContains("before");
        Down down = new Down(cluster.nodeOf(victim), victim.applier);
        cluster.kill(victim);
        propose(cluster, "missed", missed);
        truncate(cluster, victim.applier.lastIndex());
        return down;
    }

    /** Writes this many entries and truncates them, so that a node that joins later cannot get them from Raft. */
    private static void outOfReach(LocalCluster cluster, int missed) throws Exception {
        propose(cluster, "missed", missed);
        truncate(cluster, 1);
    }

    /** Starts the node that waits to be added, and adds it. */
    private static Member join(LocalCluster cluster) throws Exception {
        Member joiner = cluster.start(LocalCluster.JOINER, new RecordingApplier(0));
        cluster.leader().group.membership().addLearner(joiner.group.self()).get(90, TimeUnit.SECONDS);
        return joiner;
    }

    private static void assertSame(Member expected, Member actual) {
        actual.applier.awaitContains("end");
        expected.applier.awaitContains("end");
        assertEquals(expected.applier.texts(), actual.applier.texts());
        CommitLog log = expected.group.log();
        CommitLog copy = actual.group.log();
        long index = Math.min(log.lastIndex(), copy.lastIndex());
        assertEquals(log.pointAfter(index), copy.pointAfter(index));
        assertEquals(log.startOffset(), copy.startOffset());
    }

    @Test
    void missedEntriesAreCopiedFromDiskWhileWritesContinue() throws Exception {
        try (LocalCluster cluster = cluster(Long.MAX_VALUE).startAll()) {
            Down down = behind(cluster, 100);
            Member back = cluster.start(down.node(), down.applier().restarted());
            propose(cluster, "meanwhile", 50);
            write(cluster, "end");
            assertSame(cluster.leader(), back);
            assertNull(back.installed());
        }
    }

    /**
     * A copy keeps a quarter of its limit, which is 8 MiB/s here. The producer has a thread of its own, because half a second without a commit ends the pacing.
     */
    @Test
    void aCopyYieldsToSlowCommitsAndStillEnds() throws Exception {
        ScheduledExecutorService producer = Executors.newSingleThreadScheduledExecutor();
        try (LocalCluster cluster = cluster(32 << 20).startAll()) {
            Down down = behind(cluster, 250);
            GroupStats stats = cluster.leader().group.stats();
            var _ = producer.scheduleWithFixedDelay(() -> commitSlowlyBesideACopy(stats), 0, 10, TimeUnit.MILLISECONDS);

            CommitLog copy =
                    cluster.start(down.node(), down.applier().restarted()).group.log();
            Polling.until("the copy begins", () -> copy.endOffset() > 1 << 20);
            long startNanos = System.nanoTime();
            long startOffset = copy.endOffset();
            Polling.until("the copy ends", () -> copy.endOffset() > 250L * BODY_CHARS);

            long ms = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            long mib = (250L * BODY_CHARS - startOffset) >> 20;
            assertTrue(ms >= mib * 1_000 / 16, mib + " MiB took only " + ms + " ms");
        } finally {
            producer.shutdownNow();
        }
    }

    private static void commitSlowlyBesideACopy(GroupStats stats) {
        long latencyMs = stats.oldData().totalDelayMs() > 0 ? 100_000 : 1;
        stats.oldData().producing();
        stats.committed(System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(latencyMs), 1);
    }

    /**
     * Only the copy reads the damaged frame. Without a repair on the leader, the copy would be requested and refused
     * forever.
     */
    @Test
    void aDamagedFrameOnTheLeaderIsRepairedBeforeItIsServed() throws Exception {
        try (LocalCluster cluster = cluster(Long.MAX_VALUE).startAll()) {
            Down down = behind(cluster, 100);
            Member leader = cluster.leader();
            long missed = down.applier().lastIndex() + 1;
            long offset = CopiedFrames.offset(leader.group.log().frames(missed, missed, 1));
            DamagedLogTest.flip(cluster.disk(cluster.nodeOf(leader)), offset + 70);
            Member back = cluster.start(down.node(), down.applier().restarted());
            write(cluster, "end");
            assertSame(cluster.leader(), back);
            assertFalse(leader.group.log().scrub(0, Long.MAX_VALUE).isDamaged());
        }
    }

    @Test
    void anEmptyReplicaGetsLogAndState() throws Exception {
        try (LocalCluster cluster = cluster(Long.MAX_VALUE).startAll()) {
            write(cluster, "before");
            outOfReach(cluster, 100);
            join(cluster);
            Member back = replaceFiles(cluster, LocalCluster.JOINER);
            propose(cluster, "meanwhile", 20);
            write(cluster, "end");
            assertSame(cluster.leader(), back);
            assertEquals(1, back.group.log().firstIndex());
        }
    }

    @Test
    void replicaBehindTheLeadersLogStartsAtALaterOffset() throws Exception {
        try (LocalCluster cluster = cluster(Long.MAX_VALUE).startAll()) {
            Down down = behind(cluster, 200);
            for (Member member : cluster.up()) {
                member.group.log().deleteSegmentsBefore(Long.MAX_VALUE);
                assertTrue(member.group.log().startOffset() > 0);
            }
            byte[] origin = Files.readAllBytes(origin(down.node()));
            cluster.start(down.node(), down.applier().restarted());
            Member back = replaceFiles(cluster, down.node());
            assertArrayEquals(origin, Files.readAllBytes(origin(down.node())), "a copy changes who this directory is");
            write(cluster, "end");
            assertSame(cluster.leader(), back);
            // The replica can restart on its own, and knows the members although its log may not list them.
            cluster.kill(back);
            Member again = cluster.start(down.node(), back.applier.restarted());
            write(cluster, "again");
            again.applier.awaitContains("again");
            assertEquals(cluster.peers(), again.group.status().members());
        }
    }

    private Path origin(int node) {
        return nodeRoot(node).resolve("raft/raft-origin");
    }

    private Member replaceFiles(LocalCluster cluster, int node) throws Exception {
        Member member = cluster.member(node);
        member.applier.await("a complete copy", () -> member.installed() != null);
        cluster.kill(member);
        InstallDirectory directory = Objects.requireNonNull(member.installed());
        assertTrue(directory.commit(cluster.options(cluster.group(), node).log()));
        return cluster.start(node, RecordingApplier.from(nodeRoot(node).resolve("state")));
    }

    @Test
    void aCopyResumesWithAnotherLeader() throws Exception {
        try (LocalCluster cluster = cluster(4 << 20).startAll()) {
            Down down = behind(cluster, 100);
            Member back = cluster.start(down.node(), down.applier().restarted());
            back.applier.awaitContains("missed20" + "x".repeat(BODY_CHARS));
            Member first = cluster.leader();
            cluster.kill(first);
            Member second = cluster.leader();
            write(cluster, "end");
            assertSame(second, back);
        }
    }

    @Test
    void aCopyResumesAfterARestart() throws Exception {
        try (LocalCluster cluster = cluster(4 << 20).startAll()) {
            outOfReach(cluster, 150);
            int node = LocalCluster.JOINER;
            Member begun = join(cluster);
            Path firstSegment = nodeRoot(node).resolve("install/raft/commitlog/%020d".formatted(0));
            begun.applier.await("a part of the copy", () -> sizeBytes(firstSegment) > 3 << 20);
            cluster.kill(begun);
            cluster.start(node, new RecordingApplier(0));
            Member back = replaceFiles(cluster, node);
            write(cluster, "end");
            assertSame(cluster.leader(), back);
        }
    }

    /**
     * Otherwise a series of failed attempts would pin snapshots and log at the source, and keep other replicas from
     * copying.
     */
    @Test
    void anAbortedCopyIsReleasedAtItsSource() throws Exception {
        try (LocalCluster cluster = cluster(4 << 20).startAll()) {
            outOfReach(cluster, 150);
            Member begun = join(cluster);
            Path firstSegment = nodeRoot(LocalCluster.JOINER).resolve("install/raft/commitlog/%020d".formatted(0));
            begun.applier.await("a part of the copy", () -> sizeBytes(firstSegment) > 1 << 20);
            Member leader = cluster.leader();
            Path offered = newestSnapshot(cluster, leader);
            cluster.stop(begun);
            snapshot(cluster, "a later snapshot");
            leader.applier.await("the removal of the snapshot before", () -> !Files.exists(offered));
        }
    }

    private Path newestSnapshot(LocalCluster cluster, Member member) {
        long index = Objects.requireNonNull(member.group.snapshots().newest()).index();
        return nodeRoot(cluster.nodeOf(member)).resolve("snapshots/%020d".formatted(index));
    }

    private static long sizeBytes(Path file) {
        try {
            return Files.exists(file) ? Files.size(file) : 0;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aSnapshotThatIsDamagedOnTheLeaderIsReplacedByAnother() throws Exception {
        try (LocalCluster cluster = cluster(Long.MAX_VALUE).startAll()) {
            outOfReach(cluster, 5);
            Member leader = cluster.leader();
            Path texts = newestSnapshot(cluster, leader).resolve("state/texts");
            byte[] damaged = Files.readAllBytes(texts);
            damaged[100] ^= 1;
            Files.write(texts, damaged);
            write(cluster, "something new");
            join(cluster);
            Member back = replaceFiles(cluster, LocalCluster.JOINER);
            write(cluster, "end");
            assertSame(cluster.leader(), back);
        }
    }

    private Path addPack(Member member, String name, int bytes) throws IOException {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        Path pack = Files.write(root.resolve(name), content);
        member.applier.packs.add(pack);
        return pack;
    }

    @Test
    void theLeaderReleasesItsLogWhilePacksAreCopied() throws Exception {
        try (LocalCluster cluster = cluster(4 << 20).startAll()) {
            Member leader = cluster.leader();
            Path first = addPack(leader, "1.pack", 16 << 20);
            outOfReach(cluster, 100);
            Member joiner = join(cluster);
            Path copy = nodeRoot(LocalCluster.JOINER).resolve("install/snapshot/state/1.pack");
            joiner.applier.await("a part of the pack", () -> sizeBytes(copy) > 0);
            Path begun = Files.createLink(root.resolve("begun"), copy);

            Path second = addPack(leader, "2.pack", 1 << 20);
            write(cluster, "another pack");
            leader.group.snapshots().take().get(90, TimeUnit.SECONDS);
            leader.group.log().deleteSegmentsBefore(Long.MAX_VALUE);
            assertTrue(leader.group.log().startOffset() > 0);

            Member back = replaceFiles(cluster, LocalCluster.JOINER);
            write(cluster, "end");
            assertSame(leader, back);
            Path state = nodeRoot(LocalCluster.JOINER).resolve("state");
            assertTrue(Files.isSameFile(begun, state.resolve("1.pack")));
            assertEquals(-1, Files.mismatch(first, state.resolve("1.pack")));
            assertEquals(-1, Files.mismatch(second, state.resolve("2.pack")));
        }
    }

    @Test
    void packsThatAreDamagedOnTheLeaderAreReportedThereAndLeftOut() throws Exception {
        try (LocalCluster cluster = cluster(Long.MAX_VALUE).startAll()) {
            Member leader = cluster.leader();
            Path zeroed = addPack(leader, "1.pack", 1_000);
            var _ = addPack(leader, "2.pack", 2_000);
            var _ = addPack(leader, "3.pack", 3_000);
            outOfReach(cluster, 5);
            Files.write(zeroed, new byte[1_000]);
            Files.delete(newestSnapshot(cluster, leader).resolve("state/2.pack"));

            join(cluster);
            Member back = replaceFiles(cluster, LocalCluster.JOINER);
            write(cluster, "end");
            assertSame(leader, back);
            assertEquals(
                    Set.of("1.pack", "2.pack"),
                    Set.copyOf(leader.group.snapshots().takeDamagedPacks()));
            assertEquals(
                    Set.of("3.pack", "texts"),
                    Set.of(Objects.requireNonNull(nodeRoot(LocalCluster.JOINER)
                            .resolve("state")
                            .toFile()
                            .list())));
        }
    }

    /** A snapshot is complete only with the log of its replica, and another leader may have had a shorter one. */
    @Test
    void aCopiedLogThatBeginsAfterTheLeadersIsCopiedAgain() throws Exception {
        try (LocalCluster cluster = cluster(Long.MAX_VALUE).startAll()) {
            outOfReach(cluster, 5);
            CommitLog log = cluster.leader().group.log();
            InstallDirectory directory =
                    new InstallDirectory(Files.createDirectories(nodeRoot(LocalCluster.JOINER)), cluster.group());
            try (CommitLog copied = CommitLog.open(
                    directory.logDisk(), cluster.options(cluster.group(), 0).log(), Runnable::run)) {
                copied.reset(Objects.requireNonNull(log.pointAfter(log.firstIndex() - 1)));
            }

            join(cluster);
            Member back = replaceFiles(cluster, LocalCluster.JOINER);
            write(cluster, "end");
            assertSame(cluster.leader(), back);
        }
    }

    /** Covers votes, entries, and then a copy for a node that is in none of the other nodes' settings. */
    @Test
    void entriesAndCopiesAreCompressedBetweenZonesAndStoredUnchanged() throws Exception {
        try (LocalCluster cluster = cluster(Long.MAX_VALUE)) {
            for (int node = 0; node < cluster.compression.size(); node++) {
                cluster.compression.set(node, ZoneCompression.forZone("zone-" + node));
            }
            cluster.startAll();
            outOfReach(cluster, 10);
            for (int i = 0; i < 20; i++) {
                write(cluster, ("text " + i).repeat(300));
            }
            long replicated = savedBytes(cluster);
            assertTrue(replicated > 20 * 1_500, () -> replicated + " bytes were saved");

            join(cluster);
            Member joiner = replaceFiles(cluster, LocalCluster.JOINER);
            write(cluster, "end");

            assertSame(cluster.leader(), joiner);
            assertTrue(savedBytes(cluster) > replicated + 20 * 1_500);
        }
    }

    private static long savedBytes(LocalCluster cluster) {
        return cluster.compression.stream()
                .mapToLong(node -> node.plainBytes() - node.sentBytes())
                .sum();
    }

    @Test
    void aRingWithTlsElectsReplicatesAndIsCopied() throws Exception {
        try (LocalCluster cluster = cluster(Long.MAX_VALUE).withTls().startAll()) {
            write(cluster, "before");
            Member first = cluster.leader();
            int node = cluster.nodeOf(first);
            cluster.kill(first);
            write(cluster, "after");
            cluster.start(node, first.applier.restarted());
            outOfReach(cluster, 100);
            Member joiner = join(cluster);
            Polling.until("a copy", () -> joiner.installed() != null);
        }
    }
}
