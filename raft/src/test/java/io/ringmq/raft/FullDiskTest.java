package io.ringmq.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.ringmq.raft.LeadershipGuards.WatchdogLimits;
import io.ringmq.raft.LocalCluster.Member;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.disk.Disk;
import io.ringmq.store.disk.DiskReserve;
import io.ringmq.store.disk.ReservedDisk;
import io.ringmq.store.disk.Reserves;
import io.ringmq.store.disk.SmallDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Members whose disks are full, and which have no reserve left. */
@Timeout(300)
class FullDiskTest {
    private static final long ROOM_BYTES = 16 << 20;
    private static final WatchdogLimits LIMITS = new WatchdogLimits(50, 250, 900);

    private final List<SmallDisk> disks = new ArrayList<>();
    private final List<DiskReserve> reserves = new ArrayList<>();
    private final LocalCluster cluster = new LocalCluster(this::newDisk).withGuards(this::guards);

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    private Disk newDisk(int node) {
        disks.add(new SmallDisk(ROOM_BYTES));
        reserves.add(Reserves.filled(disks.get(node), 0, FullDiskTest::nowMs));
        return new ReservedDisk(disks.get(node), reserves.get(node), CommitLog::isSegment);
    }

    private LeadershipGuards guards(int node) {
        return new LeadershipGuards(LIMITS, () -> null, "boot").withSpaceWait(reserves.get(node)::hasWaitingWrites);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Fills disks, and proposes more than their logs have preallocated. */
    private void fill(Member leader, List<Member> members) {
        leader.propose("before").results();
        // A follower that has not joined yet would fail to store that, and never write to its log.
        members.forEach(member -> member.applier.awaitContains("before"));
        members.forEach(member -> disks.get(cluster.nodeOf(member)).leave(0));
        for (int i = 0; i < 6; i++) {
            leader.propose("x".repeat(200_000));
        }
        Polling.until(
                "the writes wait",
                () -> members.stream()
                        .allMatch(member -> reserves.get(cluster.nodeOf(member)).hasWaitingWrites()));
    }

    private void assertAllCatchUp() {
        disks.forEach(disk -> disk.leave(ROOM_BYTES));
        Polling.until("a commit", () -> cluster.leader().propose("after").ended());
        for (Member member : cluster.up()) {
            member.applier.awaitContains("after");
            assertNull(member.group.status().failure());
        }
    }

    private void assertOutlastsItsWatchdog(Member leader) {
        long untilMs = nowMs() + 2 * LIMITS.stopAfterMs();
        Polling.until("the time of the watchdog is over", () -> nowMs() > untilMs);
        assertEquals(RaftRole.LEADER, leader.group.status().role());
    }

    @Test
    @EnabledIfSystemProperty(named = "ringmq.long", matches = "true")
    void aLeaderHandsOverAndCatchesUpLater() {
        Member first = cluster.startAll().leader();
        fill(first, List.of(first));
        cluster.leaderAmong(cluster.followers(first)).propose("during").results();
        assertAllCatchUp();
    }

    @Test
    void aLeaderOutlastsFullDisksEverywhere() {
        Member leader = cluster.startAll().leader();
        fill(leader, cluster.up());
        assertOutlastsItsWatchdog(leader);
        assertAllCatchUp();
    }

    @Test
    void aLeaderOutlastsTheFullDisksOfItsFollowers() {
        Member leader = cluster.startAll().leader();
        fill(leader, cluster.followers(leader));
        assertOutlastsItsWatchdog(leader);
        assertAllCatchUp();
    }

    @Test
    void aFollowerThatWaitsStopsAtOnce() {
        Member leader = cluster.startAll().leader();
        Member follower = cluster.followers(leader).get(0);
        int node = cluster.nodeOf(follower);
        fill(leader, List.of(follower));
        assertTimeout(Duration.ofSeconds(10), () -> cluster.stop(follower));
        disks.get(node).leave(ROOM_BYTES);
        cluster.start(node);
        assertAllCatchUp();
    }
}
