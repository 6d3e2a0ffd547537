package io.ringmq.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.raft.LocalCluster.Member;
import io.ringmq.store.disk.Disk;
import io.ringmq.store.disk.MemoryDisk;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class UnsafeRecoveryTest {
    private final LocalCluster cluster = new LocalCluster().startAll();

    @AfterEach
    void close() {
        cluster.close();
    }

    private UnsafeRecovery open(int node) {
        return UnsafeRecovery.open(
                cluster.group(),
                cluster.peers().get(node),
                cluster.disk(node),
                cluster.options(cluster.group(), node).log(),
                null);
    }

    private void writeAndLoseAll(String... texts) {
        Member leader = cluster.leader();
        leader.propose(texts).results();
        for (Member member : cluster.up()) {
            member.applier.awaitContains(texts[texts.length - 1]);
        }
        // The leader goes last, or the others could elect a successor and write an entry that it lacks.
        cluster.up().stream().filter(member -> !member.equals(leader)).toList().forEach(cluster::kill);
        cluster.kill(leader);
    }

    @Test
    void oneOfThreeContinuesAloneWithAllItsEntries() throws IOException {
        writeAndLoseAll("one", "two");
        try (UnsafeRecovery survivor = open(1)) {
            UnsafeRecovery.LogSummary found = survivor.summary();
            assertEquals(cluster.peers(), found.voters());
            survivor.takeOver();
            assertEquals(List.of(cluster.peers().get(1)), survivor.summary().voters());
            assertTrue(survivor.summary().lastTerm() > found.lastTerm());
        }
        cluster.start(1);
        Member alone = cluster.leader();
        alone.propose("three").results();
        assertEquals(List.of("one", "two", "three"), alone.applier.texts());
        assertEquals(List.of(cluster.peers().get(1)), alone.group.status().members());
    }

    @Test
    void aNodeThatIsAlreadyTheOnlyVoterIsLeftUnchanged() throws IOException {
        writeAndLoseAll("one");
        try (UnsafeRecovery survivor = open(0)) {
            survivor.takeOver();
            assertThrows(RaftStartException.class, survivor::takeOver);
        }
    }

    @Test
    void aNonMemberCannotTakeOver() throws IOException {
        writeAndLoseAll("one");
        RaftPeer unknown = new RaftPeer("10.0.0.9", 9911);
        try (UnsafeRecovery survivor = UnsafeRecovery.open(
                cluster.group(),
                unknown,
                cluster.disk(0),
                cluster.options(cluster.group(), 0).log(),
                null)) {
            RaftStartException refused = assertThrows(RaftStartException.class, survivor::takeOver);
            assertTrue(String.valueOf(refused.getMessage()).contains("10.0.0.9:9911"), refused.getMessage());
        }
    }

    @Test
    void anEmptyDirectoryHasNothingToRecover() {
        RaftStartException refused = assertThrows(
                RaftStartException.class,
                () -> UnsafeRecovery.open(
                        cluster.group(),
                        cluster.peers().get(0),
                        new MemoryDisk(),
                        cluster.options(cluster.group(), 0).log(),
                        null));
        assertTrue(String.valueOf(refused.getMessage()).contains("nothing to recover"), refused.getMessage());
    }

    @Test
    void threeNodesContinueAtNewAddressesWithTheirData() throws IOException {
        writeAndLoseAll("one", "two");
        try (LocalCluster moved = new LocalCluster(cluster::disk)) {
            List<RaftPeer> now = moved.peers();
            try (UnsafeRecovery first = UnsafeRecovery.open(
                    moved.group(),
                    now.get(0),
                    moved.disk(0),
                    moved.options(moved.group(), 0).log(),
                    null)) {
                first.takeOverAtNewAddress();
            }
            moved.startAll();
            Member leader = moved.leaderAmong(List.of(moved.member(0)));
            leader.propose("three").results();
            for (int node = 1; node < 3; node++) {
                leader.group.membership().addLearner(now.get(node)).join();
                moved.member(node).applier.awaitContains("three");
                assertEquals(
                        List.of("one", "two", "three"),
                        moved.member(node).applier.texts());
            }
        }
    }

    @Test
    void aGroupOfOneFollowsItsNodeToAnotherAddress() {
        cluster.up().forEach(cluster::kill);
        Disk disk = new MemoryDisk();
        assertEquals(List.of("one"), aloneAt(0, disk, "one"));
        assertEquals(List.of("one", "two"), aloneAt(1, disk, "two"));
        assertEquals(List.of("one", "two", "three"), aloneAt(0, disk, "three"));
    }

    @Test
    void settingsAloneDoNotTurnOneOfThreeIntoItsOwnGroup() {
        writeAndLoseAll("one");
        RaftPeer elsewhere = new RaftPeer("127.0.0.2", cluster.peers().get(0).port());
        try (RaftHost host = RaftHost.start(RaftHostOptions.of(elsewhere, elsewhere.host()))) {
            RaftGroup group = host.open(alone(elsewhere, cluster.disk(0)), new RecordingApplier(0));
            assertEquals(cluster.peers(), group.status().members());
        }
    }

    private List<String> aloneAt(int address, Disk disk, String text) {
        RaftPeer self = cluster.peers().get(address);
        RecordingApplier applier = new RecordingApplier(0);
        try (RaftHost host = RaftHost.start(RaftHostOptions.of(self, self.host()))) {
            RaftGroup group = host.open(alone(self, disk), applier);
            Member member = new Member(host, group, applier, new AtomicReference<>());
            cluster.leaderAmong(List.of(member)).propose(text).results();
            return applier.texts();
        }
    }

    private RaftGroupOptions alone(RaftPeer self, Disk disk) {
        RaftGroupOptions usual = cluster.options(cluster.group(), disk);
        return new RaftGroupOptions(
                usual.name(), List.of(self), disk, usual.log(), usual.timing(), usual.accumulator());
    }
}
