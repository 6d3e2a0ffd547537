package io.ringmq.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.raft.LeaderEligibility.Advice;
import io.ringmq.raft.LeaderEligibility.Observation;
import io.ringmq.raft.LeadershipGuards.WatchdogLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class LeaderEligibilityTest {
    private static final WatchdogLimits LIMITS = new WatchdogLimits(500, 5_000, 30_000);
    private static final int ELECTION_TIMEOUT_MS = 500;

    private @Nullable String owner;
    private boolean waitsForSpace;
    private int currentTimeoutMs = ELECTION_TIMEOUT_MS;
    private final LeaderEligibility eligibility = new LeaderEligibility(
            LIMITS, ELECTION_TIMEOUT_MS, () -> currentTimeoutMs, () -> owner, () -> waitsForSpace);

    @Nested
    class ByItsProgress {
        private static final long START_MS = 1_000_000;

        private long nowMs = START_MS;

        /** Runs a check every 500 ms for the given time, and returns the times at which advice was given. */
        private List<String> runChecks(
                long forMs, long leadingTerm, long pendingBytes, long committedIndex, long writeMs) {
            List<String> advice = new ArrayList<>();
            for (long untilMs = nowMs + forMs; nowMs < untilMs; nowMs += LIMITS.checkIntervalMs()) {
                Advice given = eligibility.check(new Observation(
                        nowMs, leadingTerm, pendingBytes, committedIndex, committedIndex, writeMs, true));
                if (given == Advice.HAND_OVER || given == Advice.STOP) {
                    advice.add((nowMs - START_MS) + " " + given);
                }
            }
            return advice;
        }

        @Test
        void aLeaderThatCommitsKeepsLeading() {
            for (int i = 0; i < 100; i++) {
                assertEquals(List.of(), runChecks(4_500, 1, 1_000, i, 0));
            }
        }

        @Test
        void anIdleLeaderKeepsLeading() {
            assertEquals(List.of(), runChecks(120_000, 1, 0, 7, 0));
        }

        @Test
        void aLeaderThatCommitsNothingHandsOverAndEventuallyStops() {
            assertEquals(
                    List.of(
                            "5000 HAND_OVER",
                            "10000 HAND_OVER",
                            "15000 HAND_OVER",
                            "20000 HAND_OVER",
                            "25000 HAND_OVER",
                            "30000 STOP"),
                    runChecks(30_500, 1, 1_000, 7, 0));
        }

        private List<String> stops(long forMs, long writeMs) {
            return runChecks(forMs, 1, 1_000, 7, writeMs).stream()
                    .filter(advice -> advice.endsWith("STOP"))
                    .toList();
        }

        @Test
        void theTimeToStopBeginsAfterAWaitForDiskSpace() {
            waitsForSpace = true;
            assertEquals(List.of(), stops(100_000, 60_000));
            waitsForSpace = false;
            assertEquals(List.of("129500 STOP"), stops(30_000, 60_000));
        }

        @Test
        void unfitFollowersExcuseOnlyALeaderWhoseOwnDiskWorks() {
            eligibility.followersUnfit(true);
            assertEquals(List.of(), stops(100_000, 0));
            assertEquals(List.of("129500 STOP"), stops(30_000, 60_000));
        }

        @Test
        void watchdogTakesNoActionOnAFollower() {
            assertEquals(List.of(), runChecks(120_000, 0, 1_000, 7, 60_000));
        }

        @Test
        void aNewTermStartsANewCount() {
            assertEquals(List.of(), runChecks(4_500, 1, 1_000, 7, 0));
            assertEquals(List.of(), runChecks(4_500, 2, 1_000, 7, 0));
            assertEquals(List.of("9500 HAND_OVER"), runChecks(2_000, 2, 1_000, 7, 0));
        }

        @Test
        void aLeaderWhoseDiskHangsHandsOverEvenIfTheOthersCommit() {
            List<String> advice = new ArrayList<>();
            for (int i = 0; i < 24; i++) {
                advice.addAll(runChecks(500, 1, 1_000, i, i * 500L));
            }
            assertEquals(List.of("5000 HAND_OVER", "10000 HAND_OVER"), advice);
        }

        @Test
        void aProcessPauseDoesNotCountAsAStall() {
            assertEquals(List.of(), runChecks(2_000, 1, 1_000, 7, 0));
            nowMs += 60_000;
            assertEquals(List.of(), runChecks(2_500, 1, 1_000, 7, 0));
            assertEquals(1, runChecks(2_000, 1, 1_000, 7, 0).size());
        }

        @Test
        void invalidLimitsAreRejected() {
            assertThrows(IllegalArgumentException.class, () -> new WatchdogLimits(0, 5_000, 30_000));
            assertThrows(IllegalArgumentException.class, () -> new WatchdogLimits(500, 400, 30_000));
            assertThrows(IllegalArgumentException.class, () -> new WatchdogLimits(500, 5_000, 4_000));
        }
    }

    @Nested
    class ByReasons {

        private long committed;

        private Advice runChecks(long nowMs, long leadingTerm, long writeMs, boolean leaderKnown) {
            committed++;
            return eligibility.check(
                    new Observation(nowMs, leadingTerm, 0, committed, committed, writeMs, leaderKnown));
        }

        private Advice follow(long nowMs) {
            return runChecks(nowMs, 0, 0, true);
        }

        private Advice lead(long nowMs) {
            return runChecks(nowMs, 1, 0, true);
        }

        @Test
        void aNodeMayLeadUntilItsOwnerGivesAReason() {
            follow(0);
            assertTrue(eligibility.mayLead());
            assertTrue(eligibility.mayStand());
            owner = "the disk is full";
            follow(500);
            assertEquals(Set.of("the disk is full"), eligibility.reasons());
            assertFalse(eligibility.mayStand());
            owner = null;
            follow(1_000);
            assertTrue(eligibility.mayStand());
        }

        @Test
        void aWithheldReasonCountsImmediatelyAlongsideObservedOnes() {
            assertTrue(eligibility.withhold("maintenance"));
            assertFalse(eligibility.withhold("maintenance"));
            assertFalse(eligibility.mayStand());
            owner = "the disk is full";
            lead(0);
            assertEquals(Set.of("maintenance", "the disk is full"), eligibility.reasons());
            owner = null;
            assertEquals(Advice.HAND_OVER_INELIGIBLE, lead(2_000));
            assertTrue(eligibility.resume("maintenance"));
            assertFalse(eligibility.resume("maintenance"));
            assertTrue(eligibility.mayStand());
        }

        @Test
        void hungWriteOrRecentStallMakesANodeIneligible() {
            runChecks(0, 1, 4_999, true);
            assertTrue(eligibility.mayLead());
            assertEquals(Advice.HAND_OVER, runChecks(500, 1, 5_000, true));
            assertFalse(eligibility.mayLead());
            follow(60_000);
            assertFalse(eligibility.mayLead());
            follow(60_500);
            assertTrue(eligibility.mayLead());
        }

        @Test
        void aProcessPauseDoesNotCountTowardsTheDurationOfAWrite() {
            runChecks(0, 1, 1_000, true);
            for (long nowMs = 35_000; nowMs < 39_000; nowMs += 500) {
                assertEquals(Advice.CONTINUE, runChecks(nowMs, 1, nowMs + 1_000, true));
                assertTrue(eligibility.mayLead());
            }
            assertEquals(Advice.HAND_OVER, runChecks(39_000, 1, 40_000, true));
        }

        @Test
        void earlierPauseIsNotDeductedFromTheNextWrite() {
            lead(0);
            runChecks(35_000, 1, 34_900, true);
            for (long writeMs = 400; writeMs < 5_000; writeMs += 500) {
                assertEquals(Advice.CONTINUE, runChecks(35_100 + writeMs, 1, writeMs, true));
            }
            assertEquals(Advice.HAND_OVER, runChecks(40_100, 1, 5_000, true));
        }

        @Test
        void aFollowerIsIneligibleWhileAWriteHangs() {
            runChecks(0, 0, 5_000, true);
            assertFalse(eligibility.mayLead());
            follow(500);
            assertTrue(eligibility.mayLead());
        }

        @Test
        void anIneligibleNodeStandsIfTheGroupStaysLeaderless() {
            owner = "the disk is full";
            follow(0);
            runChecks(500, 0, 0, false);
            runChecks(5_000, 0, 0, false);
            assertFalse(eligibility.mayStand());
            runChecks(5_500, 0, 0, false);
            assertTrue(eligibility.mayStand());
            follow(6_000);
            assertFalse(eligibility.mayStand());
        }

        @Test
        void anIneligibleNodeLeavesTheOthersTimeAfterPausesHaveRaisedTheTimeout() {
            owner = "maintenance";
            currentTimeoutMs = 5_000;
            follow(0);
            runChecks(500, 0, 0, false);
            runChecks(15_000, 0, 0, false);
            assertFalse(eligibility.mayStand());
            runChecks(15_500, 0, 0, false);
            assertTrue(eligibility.mayStand());
        }

        @Test
        void ineligibleLeaderPeriodicallySeeksASuccessor() {
            owner = "the disk is full";
            assertEquals(Advice.CONTINUE, lead(0));
            assertEquals(Advice.CONTINUE, lead(1_500));
            assertEquals(Advice.HAND_OVER_INELIGIBLE, lead(2_000));
            assertEquals(Advice.CONTINUE, lead(6_500));
            assertEquals(Advice.HAND_OVER_INELIGIBLE, lead(7_000));
            owner = null;
            assertEquals(Advice.CONTINUE, lead(20_000));
        }
    }
}
