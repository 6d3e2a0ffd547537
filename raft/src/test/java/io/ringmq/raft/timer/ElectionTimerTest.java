package io.ringmq.raft.timer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ElectionTimerTest {
    @Test
    void aSplitVoteForADeadLeadersSuccessorEndsTheCandidacyEarly() throws InterruptedException {
        FailureDetector detector = new FailureDetector("ring-0", "a", List.of("a", "b", "leader"), 500, 500, () -> 0);
        detector.onRequest("leader", 1);
        detector.onRefused("leader");
        ElectionTimer timer = new ElectionTimer(detector, () -> 2);
        CountDownLatch ended = new CountDownLatch(1);
        timer.provideTo(() -> new ScheduledTimerFactory()
                .getVoteTimer(true, "votes")
                .newTimeout(timeout -> ended.countDown(), 1, TimeUnit.HOURS)
                .isExpired());

        timer.onRival("b", 2);

        assertTrue(ended.await(60, TimeUnit.SECONDS));
    }
}
