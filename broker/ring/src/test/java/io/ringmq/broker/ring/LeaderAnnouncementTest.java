package io.ringmq.broker.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.broker.cluster.RingIdentity;
import io.ringmq.broker.proposal.FeatureLevelGuard;
import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.topic.AutoCreation;
import io.ringmq.broker.twin.ManualTimer;
import io.ringmq.raft.RaftPeer;
import io.ringmq.raft.SoloRaftGroup;
import io.ringmq.raft.rpc.Introduction;
import io.ringmq.remoting.message.DelayLevels;
import io.ringmq.store.disk.MemoryDisk;
import io.ringmq.store.state.MemoryStateStore;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderAnnouncementTest {
    private static final RaftPeer OTHER = new RaftPeer("other", 9911);

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, false", "99, false", "1, true", "2, true", "3, true", "99, true"})
    void aNewRingTakesTheHighestLevelOfAllFounders(int otherLevel, boolean reportsLate) {
        RingApplier applier = new RingApplier("ring-0", new MemoryStateStore());
        RingView view = applier.parts().shared();
        ManualTimer timer = new ManualTimer(0);
        RingSettings settings = TestRing.settings(
                new RingIdentity("DefaultCluster", "ring-0", "n0", TestRing.ADDRESS),
                new AutoCreation(true, 8, true),
                DelayLevels.standard());
        Introduction other = new Introduction("any", 1, otherLevel, 0, 0, List.of());
        try (SoloRaftGroup group = new SoloRaftGroup("ring-0", TestRing.openLog(new MemoryDisk()), applier)) {
            group.learners.add(OTHER);
            if (!reportsLate) {
                group.introductions.notified.put(OTHER, other);
            }
            Incarnations incarnations = new Incarnations(group, applier.parts().shared(), RestoredFlag.NONE, timer);
            new LeaderAnnouncement(
                            group, view, new FeatureLevelGuard(group, view, () -> false), settings, timer, incarnations)
                    .announce(group.term());
            if (reportsLate) {
                assertEquals(FeatureLevel.LEVEL_1, view.featureLevel());
                group.introductions.notified.put(OTHER, other);
                timer.advance(1_000);
            }

            assertEquals(Math.min(otherLevel, FeatureLevel.LATEST), view.featureLevel());
            assertEquals(
                    otherLevel >= FeatureLevel.LEVEL_4,
                    applier.parts().shared().history().incarnation() > 0);
        }
    }

    @Test
    void aLeaderThatLearnsOfItsTermTwiceAnnouncesItselfOnce() {
        try (TestRing once = new TestRing()) {
            long lastIndex = once.group().log().lastIndex();

            once.ring().leaderStarted(once.group().term());

            assertEquals(lastIndex, once.group().log().lastIndex());
        }
    }
}
