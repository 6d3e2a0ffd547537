package io.ringmq.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.raft.Guards.Limits;
import io.ringmq.raft.LeaderEligibility.Advice;
import io.ringmq.raft.LeaderEligibility.Sight;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class LeaderEligibilityTest {
    private static final Limits LIMITS = new Limits(500, 5_000, 30_000);
    private static final int ELECTION_TIMEOUT_MS = 500;

    private @Nullable String owner;
    private final LeaderEligibility eligibility = new LeaderEligibility(LIMITS, ELECTION_TIMEOUT_MS, () -> owner);

    @Nested
    class ByItsProgress {
        private static final long START_MS = 1_000_000;

        private long nowMs = START_MS;

        /** Looks every 500 ms for so long, and returns the times of the advice that was given. */
        private List<String> look(long forMs, long leadingTerm, long pendingBytes, long committedIndex, long writeMs) {
            List<String> advice = new ArrayList<>();
            for (long untilMs = nowMs + forMs; nowMs < untilMs; nowMs += LIMITS.everyMs()) {
                Advice given = eligibility.look(
                        new Sight(nowMs, leadingTerm, pendingBytes, committedIndex, committedIndex, writeMs, true));
                if (given == Advice.HAND_OVER || given == Advice.STOP) {
                    advice.add((nowMs - START_MS) + " " + given);
                }
            }
            return advice;
        }

        @Test
        void aLeaderThatCommitsGoesOn() {
            for (int i = 0; i < 100; i++) {
                assertEquals(List.of(), look(4_500, 1, 1_000, i, 0));
            }
        }

        @Test
        void aLeaderWithNothingToDoGoesOn() {
            assertEquals(List.of(), look(120_000, 1, 0, 7, 0));
        }

        @Test
        void aLeaderThatCommitsNothingHandsOverAndAtLastStops() {
            assertEquals(
                    List.of(
                            "5000 HAND_OVER",
                            "10000 HAND_OVER",
                            "15000 HAND_OVER",
                            "20000 HAND_OVER",
                            "25000 HAND_OVER",
                            "30000 STOP"),
                    look(30_500, 1, 1_000, 7, 0));
        }

        @Test
        void aFollowerIsNotAskedToDoAnything() {
            assertEquals(List.of(), look(120_000, 0, 1_000, 7, 60_000));
        }

        @Test
        void aNewTermStartsANewCount() {
            assertEquals(List.of(), look(4_500, 1, 1_000, 7, 0));
            assertEquals(List.of(), look(4_500, 2, 1_000, 7, 0));
            assertEquals(List.of("9500 HAND_OVER"), look(2_000, 2, 1_000, 7, 0));
        }

        @Test
        void aLeaderWhoseDiskHangsHandsOverEvenIfTheOthersCommit() {
            List<String> advice = new ArrayList<>();
            for (int i = 0; i < 24; i++) {
                advice.addAll(look(500, 1, 1_000, i, i * 500L));
            }
            assertEquals(List.of("5000 HAND_OVER", "10000 HAND_OVER"), advice);
        }

        @Test
        void aProcessThatStoodStillIsNotBlamedForIt() {
            assertEquals(List.of(), look(2_000, 1, 1_000, 7, 0));
            nowMs += 60_000;
            assertEquals(List.of(), look(2_500, 1, 1_000, 7, 0));
            assertEquals(1, look(2_000, 1, 1_000, 7, 0).size());
        }

        @Test
        void limitsThatMakeNoSenseAreRefused() {
            assertThrows(IllegalArgumentException.class, () -> new Limits(0, 5_000, 30_000));
            assertThrows(IllegalArgumentException.class, () -> new Limits(500, 400, 30_000));
            assertThrows(IllegalArgumentException.class, () -> new Limits(500, 5_000, 4_000));
        }
    }

    @Nested
    class ByReasons {

        private long committed;

        private Advice look(long nowMs, long leadingTerm, long writeMs, boolean leaderKnown) {
            committed++;
            return eligibility.look(new Sight(nowMs, leadingTerm, 0, committed, committed, writeMs, leaderKnown));
        }

        private Advice follow(long nowMs) {
            return look(nowMs, 0, 0, true);
        }

        private Advice lead(long nowMs) {
            return look(nowMs, 1, 0, true);
        }

        @Test
        void aNodeMayLeadUntilItsOwnerMinds() {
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
        void whatIsWithheldCountsAtOnceBesideWhatIsSeen() {
            assertTrue(eligibility.withhold("maintenance"));
            assertFalse(eligibility.withhold("maintenance"));
            assertFalse(eligibility.mayStand());
            owner = "the disk is full";
            lead(0);
            assertEquals(Set.of("maintenance", "the disk is full"), eligibility.reasons());
            owner = null;
            assertEquals(Advice.MAKE_WAY, lead(2_000));
            assertTrue(eligibility.resume("maintenance"));
            assertFalse(eligibility.resume("maintenance"));
            assertTrue(eligibility.mayStand());
        }

        @Test
        void aWriteThatHangsIsAReasonAndSoIsAStallForAMinute() {
            look(0, 1, 4_999, true);
            assertTrue(eligibility.mayLead());
            assertEquals(Advice.HAND_OVER, look(500, 1, 5_000, true));
            assertFalse(eligibility.mayLead());
            follow(60_000);
            assertFalse(eligibility.mayLead());
            follow(60_500);
            assertTrue(eligibility.mayLead());
        }

        @Test
        void aWriteIsNotBlamedForTheTimeThatTheProcessStoodStill() {
            look(0, 1, 1_000, true);
            for (long nowMs = 35_000; nowMs < 39_000; nowMs += 500) {
                assertEquals(Advice.GO_ON, look(nowMs, 1, nowMs + 1_000, true));
                assertTrue(eligibility.mayLead());
            }
            assertEquals(Advice.HAND_OVER, look(39_000, 1, 40_000, true));
        }

        @Test
        void aPauseDoesNotExcuseTheNextWrite() {
            lead(0);
            look(35_000, 1, 34_900, true);
            for (long writeMs = 400; writeMs < 5_000; writeMs += 500) {
                assertEquals(Advice.GO_ON, look(35_100 + writeMs, 1, writeMs, true));
            }
            assertEquals(Advice.HAND_OVER, look(40_100, 1, 5_000, true));
        }

        @Test
        void aWriteThatHangsOnAFollowerIsAReasonAsLongAsItDoes() {
            look(0, 0, 5_000, true);
            assertFalse(eligibility.mayLead());
            follow(500);
            assertTrue(eligibility.mayLead());
        }

        @Test
        void aGroupThatStaysWithoutALeaderGetsEvenOneThatShouldNotLead() {
            owner = "the disk is full";
            follow(0);
            look(500, 0, 0, false);
            look(5_000, 0, 0, false);
            assertFalse(eligibility.mayStand());
            look(5_500, 0, 0, false);
            assertTrue(eligibility.mayStand());
            follow(6_000);
            assertFalse(eligibility.mayStand());
        }

        @Test
        void aLeaderThatShouldNotLeadLooksForASuccessorFromTimeToTimeOnceItIsSure() {
            owner = "the disk is full";
            assertEquals(Advice.GO_ON, lead(0));
            assertEquals(Advice.GO_ON, lead(1_500));
            assertEquals(Advice.MAKE_WAY, lead(2_000));
            assertEquals(Advice.GO_ON, lead(6_500));
            assertEquals(Advice.MAKE_WAY, lead(7_000));
            owner = null;
            assertEquals(Advice.GO_ON, lead(20_000));
        }
    }
}
