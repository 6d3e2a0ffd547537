package io.ringmq.raft.timer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FailureDetectorTest {
    private static final int CONFIGURED_MS = 500;
    private static final int MAX_MS = 5_000;
    private static final int TICK_MS = FailureDetector.TICK_MS;

    private long nowMs = -7_000;
    private FailureDetector detector = detector("ring-0", "a", MAX_MS);

    private FailureDetector detector(String group, String self, int maxMs) {
        FailureDetector created = new FailureDetector(
                group, self, List.of("b", "leader", "a"), CONFIGURED_MS, maxMs, () -> nowMs * 1_000_000);
        // A slow start must not count as a pause.
        nowMs += 2_000;
        created.tick();
        created.start();
        return created;
    }

    private void run(long ms) {
        for (long end = nowMs + ms; nowMs < end; ) {
            nowMs += Math.min(TICK_MS, end - nowMs);
            detector.tick();
        }
    }

    private void follow(long ms) {
        for (long end = nowMs + ms; nowMs < end; ) {
            run(TICK_MS);
            detector.onRequest("leader", 1);
        }
    }

    private void leaderPauses(long ms) {
        detector.onRequest("leader", 1);
        run(ms);
        detector.onRequest("leader", 1);
    }

    private int timeoutMs() {
        return detector.timeoutMs(CONFIGURED_MS);
    }

    @Test
    void theTimeoutRisesAfterAPauseAndComesDownAgain() {
        follow(10_000);
        assertEquals(CONFIGURED_MS, timeoutMs());
        leaderPauses(800);
        assertEquals(1_600, timeoutMs());
        follow(120_000);
        assertEquals(800, timeoutMs(), 1);
        follow(120_000);
        assertEquals(CONFIGURED_MS, timeoutMs());
    }

    @Test
    void theTimeoutStaysWithinItsLimit() {
        leaderPauses(4_000);
        assertEquals(MAX_MS, timeoutMs());
    }

    @Test
    void aFixedTimeoutDoesNotRise() {
        detector = detector("ring-0", "a", CONFIGURED_MS);
        leaderPauses(400);
        nowMs += 450;
        detector.tick();
        assertEquals(CONFIGURED_MS, timeoutMs());
    }

    @Test
    void anOutageIsNoPause() {
        leaderPauses(MAX_MS + 1);
        assertEquals(CONFIGURED_MS, timeoutMs());
    }

    @Test
    void theTimeBetweenLateRequestsOfADeposedLeaderIsNoPause() {
        detector.onRequest("leader", 1);
        run(MAX_MS + 1);
        detector.onRequest("b", 2);
        detector.onRequest("leader", 1);
        run(1_000);
        detector.onRequest("leader", 1);
        assertEquals(CONFIGURED_MS, timeoutMs());
    }

    @Test
    void aRestartIsNoPause() {
        detector.onResponse("b", 1);
        run(20);
        assertFalse(detector.onRefused("b"));
        run(2_000);
        detector.onResponse("b", 1);
        assertEquals(CONFIGURED_MS, timeoutMs());
    }

    @Test
    void theTimeInWhichAnotherNodeLedIsNoPause() {
        detector.onRequest("leader", 1);
        detector.onRequest("b", 2);
        run(2_000);
        detector.onRequest("leader", 3);
        detector.onResponse("b", 4);
        assertEquals(CONFIGURED_MS, timeoutMs());
    }

    @Test
    void theTimeInWhichThisNodeFollowedIsNoPauseOfAnotherFollower() {
        detector.onResponse("b", 0);
        follow(2_000);
        detector.onResponse("b", 2);
        assertEquals(CONFIGURED_MS, timeoutMs());
    }

    @Test
    void aNeedlessElectionAtLeastDoublesTheTimeout() {
        detector.onRequest("leader", 1);
        run(900);
        detector.onResponse("leader", 2);
        assertEquals(1_800, timeoutMs());
    }

    @Test
    void aPauseOfThisNodeIsNotCountedAgainstItsPeers() {
        detector = detector("ring-0", "a", CONFIGURED_MS);
        follow(1_000);
        nowMs += 30_000;
        assertTrue(detector.silenceLimitMs(CONFIGURED_MS) > 30_000);
        run(CONFIGURED_MS);
        assertEquals(CONFIGURED_MS, detector.silenceLimitMs(CONFIGURED_MS));
    }

    @Test
    void aNodeThatKeepsPausingStillGivesUpOnASilentLeader() {
        long silentSinceMs = nowMs;
        while (nowMs - silentSinceMs < detector.silenceLimitMs(timeoutMs())) {
            nowMs += 300;
            run(TICK_MS);
            assertTrue(nowMs - silentSinceMs < MAX_MS);
        }
    }

    @Test
    void randomPausesSoonStopExceedingTheTimeout() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            detector = detector("ring-0", "a", MAX_MS);
            for (long startMs = nowMs; nowMs - startMs < 600_000; follow(random.nextInt(4_000))) {
                int pauseMs = random.nextInt(2_000);
                assertTrue(pauseMs < timeoutMs() || nowMs - startMs < 60_000, "seed " + seed);
                leaderPauses(pauseMs);
            }
        }
    }

    @Test
    void aLeaderIsDeadInItsTermUntilItIsHeardAgain() {
        follow(1_000);
        assertFalse(detector.onRefused("b"));
        assertFalse(detector.isLeaderDead(1));
        assertTrue(detector.onRefused("leader"));
        assertFalse(detector.onRefused("leader"));
        assertTrue(detector.isLeaderDead(1));
        assertFalse(detector.isLeaderDead(2));
        detector.onRequest("leader", 1);
        assertFalse(detector.isLeaderDead(1));
    }

    @Test
    void aFormerLeaderThatDiesCausesNoElection() {
        detector.onRequest("b", 2);
        detector.onRequest("leader", 1);
        assertFalse(detector.onRefused("leader"));
    }

    @Test
    void theFollowersOfADeadLeaderTakeTurns() {
        assertEquals(
                Set.of(List.of(15L, 135L, 255L, 375L), List.of(75L, 195L, 315L, 435L)),
                Set.of(turns("ring-0", "a"), turns("ring-0", "b")));
    }

    @Test
    void theRingsOfADeadLeaderDoNotAllPreferOneSuccessor() {
        assertEquals(
                2,
                Set.copyOf(List.of(turns("ring-0", "a"), turns("ring-1", "a"), turns("ring-2", "a")))
                        .size());
    }

    @Test
    void afterASplitVoteForADeadLeadersSuccessorOneRivalStandsAgainAtOnce() {
        FailureDetector rival = detector("ring-0", "b", MAX_MS);
        for (FailureDetector each : List.of(detector, rival)) {
            each.onRequest("leader", 1);
            assertEquals(Long.MAX_VALUE, each.splitVoteDelayMs("c", 2), "a live leader can still vote");
            each.onRefused("leader");
            assertEquals(Long.MAX_VALUE, each.splitVoteDelayMs("c", 3), "only the first election is hurried");
        }
        assertEquals(0, detector.splitVoteDelayMs("b", 2));
        assertEquals(180, rival.splitVoteDelayMs("a", 2));
    }

    @Test
    void oneRivalDoesNotEndACandidacyAmongFiveVoters() {
        detector.setVoters(List.of("a", "b", "c", "d", "leader"));
        detector.onRequest("leader", 1);
        detector.onRefused("leader");
        assertEquals(Long.MAX_VALUE, detector.splitVoteDelayMs("b", 2));
    }

    @Test
    void aRemovedMemberHasNoTurn() {
        detector.setVoters(List.of("a", "leader"));
        detector.onRequest("leader", 1);
        detector.onRefused("leader");
        run(15);
        assertEquals(60, detector.electionDelayMs(1, CONFIGURED_MS));
    }

    @Test
    void theTimerExpiresWithARaisedTimeout() {
        leaderPauses(300);
        run(400);
        assertEquals(CONFIGURED_MS, detector.electionDelayMs(1, CONFIGURED_MS));
        run(150);
        long delayMs = detector.electionDelayMs(1, CONFIGURED_MS);
        assertTrue(delayMs >= 50 && delayMs <= 125, () -> delayMs + " ms is not the rest of the timeout and a turn");
        run(delayMs);
        assertEquals(CONFIGURED_MS, detector.electionDelayMs(1, CONFIGURED_MS));
    }

    @Test
    void followersDoNotWaitLongerForADeadLeaderAfterPauses() {
        leaderPauses(2_000);
        assertEquals(4_000, detector.followersTimeoutMs(1));
        detector.onRefused("leader");
        assertEquals(CONFIGURED_MS, detector.followersTimeoutMs(1));
    }

    /** Returns the times after the leader's death at which the election timer expires early. */
    private List<Long> turns(String group, String self) {
        detector = detector(group, self, MAX_MS);
        follow(1_000);
        assertEquals(CONFIGURED_MS, detector.electionDelayMs(1, CONFIGURED_MS));
        detector.onRefused("leader");
        long deathMs = nowMs;
        List<Long> turns = new ArrayList<>();
        while (detector.electionDelayMs(1, CONFIGURED_MS) < CONFIGURED_MS) {
            run(detector.electionDelayMs(1, CONFIGURED_MS));
            turns.add(nowMs - deathMs);
        }
        return turns;
    }
}
