package io.ringmq.broker.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ModerationTest {
    private long nowMs = -5_000;
    private double load = 1;
    private int measurements;
    private final ActiveRings activeRings = new ActiveRings();
    private final Moderation moderation = moderation(30);

    private Moderation moderation(int maxDelayMs) {
        return new Moderation(
                Moderation.Limits.of(maxDelayMs),
                activeRings,
                () -> {
                    measurements++;
                    return load;
                },
                () -> nowMs);
    }

    private void applyForOneWindow(Moderation target, int entries, int recordsEach) {
        long startMs = nowMs;
        for (int i = 1; i <= entries; i++) {
            nowMs = startMs + Moderation.WINDOW_MS * i / entries;
            target.applied(recordsEach);
        }
    }

    @Test
    void theDelayFollowsTheLoadOfTheProcessors() {
        double[] loads = {0.3, Moderation.LOW_LOAD, 0.75, Moderation.HIGH_LOAD, 1, 0.5};
        int[] delaysMs = {0, 0, 10, 30, 30, 0};
        for (int i = 0; i < loads.length; i++) {
            load = loads[i];
            applyForOneWindow(moderation, 25, 10);
            assertEquals(delaysMs[i], moderation.delayMs(), "at a load of " + load);
        }
    }

    @Test
    void aQuietRingOnABusyMachineDelaysNothingAndDoesNotMeasureTheLoad() {
        applyForOneWindow(moderation, 250, 3);
        assertEquals(0, moderation.delayMs(), "small entries");
        applyForOneWindow(moderation, 3, 1_000);
        assertEquals(0, moderation.delayMs(), "few entries");
        assertEquals(0, measurements);
    }

    @Test
    void ringsWithSmallEntriesAreBusyTogetherAndPauseForEachOther() {
        Moderation other = moderation(30);
        for (int i = 0; i < 50; i++) {
            nowMs += 10;
            other.applied(2);
            moderation.applied(2);
        }
        assertEquals(30, moderation.delayMs());
        assertEquals(4, moderation.pauseMs(8_000_000));
        assertEquals(15, moderation.pauseMs(5_000_000_000L), "at most half the delay");

        applyForOneWindow(moderation, 25, 2);
        applyForOneWindow(moderation, 25, 2);
        assertEquals(0, moderation.delayMs(), "the other ring is idle");
    }

    @Test
    void theDelayEndsWithTheTraffic() {
        applyForOneWindow(moderation, 25, 10);
        nowMs += 2 * Moderation.WINDOW_MS - 1;
        assertEquals(30, moderation.delayMs());
        nowMs++;
        assertEquals(0, moderation.delayMs());
        moderation.applied(10);
        assertEquals(0, moderation.delayMs());
    }

    @Test
    void aMaximumOfZeroTurnsItOff() {
        Moderation off = moderation(0);
        applyForOneWindow(off, 25, 10);
        assertEquals(0, off.delayMs());
    }

    @Test
    void aRequestWaitsNoLongerThanItsClientAllows() {
        applyForOneWindow(moderation, 25, 30);
        assertEquals(20, moderation.remainingMs(nowMs - 10, 15_000));
        assertEquals(5, moderation.remainingMs(nowMs - 10, 15));
        assertEquals(0, moderation.remainingMs(nowMs, 0));
    }

    @Test
    void readsWaitOnlyAsFarAsWritesQueueUp() {
        int[] recordsEach = {4, 12, 18, 24, 1_000, 10};
        int[] delaysMs = {0, 0, 15, 30, 30, 0};
        for (int i = 0; i < recordsEach.length; i++) {
            applyForOneWindow(moderation, 25, recordsEach[i]);
            assertEquals(30, moderation.delayMs());
            assertEquals(delaysMs[i], moderation.remainingMs(nowMs, 15_000), recordsEach[i] + " records an entry");
        }
    }

    @Test
    void theOnlyActiveRingDoesNotPauseBetweenEntries() {
        applyForOneWindow(moderation, 25, 30);
        assertEquals(30, moderation.delayMs());
        assertEquals(0, moderation.pauseMs(8_000_000));
    }

    @Test
    void aResponseIsFullByCountOrBySize() {
        assertEquals(12, Moderation.missing(4, 400, 32, 1 << 20));
        assertEquals(4, Moderation.missing(4, 400, 8, 1 << 20));
        assertEquals(0, Moderation.missing(16, 1_600, 32, 1 << 20));
        assertEquals(6, Moderation.missing(4, 400, 32, 1_000));
        assertEquals(2, Moderation.missing(2, 32 << 10, 32, 1 << 20));
        assertEquals(0, Moderation.missing(2, 1 << 20, 32, 4 << 20));
        assertEquals(0, Moderation.missing(1, 100, 32, 1 << 20), "a lone message");
    }
}
