package io.ringmq.raft.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.DoubleUnaryOperator;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** A ring commits an entry every millisecond, beside a reader that could take 500 MiB a second. */
class OldDataPacerTest {
    private static final int MIB = 1 << 20;
    private static final double FULL_SPEED = 500;
    private static final int PART_BYTES = MIB / 2;

    private long nowMs;
    private final OldDataPacer pacer = new OldDataPacer(() -> nowMs * 1_000_000);

    private boolean hasProducers = true;
    private boolean commits = true;
    private boolean reads;
    private int logMibPerSecond = 20;
    private int timerTickMs = 1;
    private long nextReadMs;
    private double recentMibPerSecond;

    /**
     * Returns the reader's rate in MiB a second.
     *
     * @param latencyMs the commit latency at a rate of the reader
     */
    private double run(int seconds, DoubleUnaryOperator latencyMs) {
        double mib = 0;
        for (long endMs = nowMs + seconds * 1_000L; nowMs < endMs; nowMs++) {
            if (hasProducers) {
                pacer.producing();
            }
            if (commits) {
                long latencyNanos = (long) (latencyMs.applyAsDouble(recentMibPerSecond) * 1e6);
                pacer.committed(nowMs * 1_000_000 - latencyNanos, logMibPerSecond * MIB / 1_000);
            }
            double readMib = 0;
            if (reads && nowMs >= nextReadMs) {
                long delayMs = pacer.replicaDelayMs("reader", PART_BYTES);
                nextReadMs = nowMs + Math.floorDiv(delayMs + timerTickMs - 1, timerTickMs) * timerTickMs;
                readMib = (double) PART_BYTES / MIB;
            }
            recentMibPerSecond += (1_000 * readMib - recentMibPerSecond) / 50;
            mib += readMib;
        }
        return mib / seconds;
    }

    private void startReading() {
        run(5, rate -> 2);
        reads = true;
    }

    @Test
    void aReaderOfAnIdleRingIsNeverDelayedEvenByTheCommitsOfItsOffsets() {
        hasProducers = false;
        startReading();

        assertEquals(FULL_SPEED, run(5, rate -> 2 + rate));
        assertEquals(0, pacer.totalDelayMs());
    }

    @Test
    void theTotalDelayIsTheTimeThatAReaderHasWaited() {
        startReading();
        run(5, rate -> 2 + rate);

        assertEquals(5_000, (double) pacer.totalDelayMs(), 250);
    }

    @Test
    void aReaderThatDelaysNobodyReachesFullSpeed() {
        startReading();
        run(3, rate -> 2);

        assertEquals(FULL_SPEED, run(5, rate -> 2), 10);
    }

    @Test
    void aReaderGetsWhatProducersLeave() {
        DoubleUnaryOperator saturatedAt150 = rate -> 2 + Math.max(0, rate - 150);
        startReading();
        run(3, saturatedAt150);

        double rate = run(60, saturatedAt150);
        assertTrue(rate > 100 && rate < 150, rate + " MiB/s");
    }

    @Test
    void aReaderGainsOnTheLogHoweverSlowCommitsAreAndTimersLate() {
        timerTickMs = 20;
        startReading();

        assertEquals(OldDataPacer.MIN_GAIN * logMibPerSecond, run(5, rate -> 500), 1);
        logMibPerSecond = 1;
        run(3, rate -> 500);
        assertEquals((double) OldDataPacer.MIN_BYTES_PER_SECOND / MIB, run(2, rate -> 500), 1);
    }

    @Test
    void aReaderRegainsItsSpeedIfSomethingElseHasMadeCommitsSlow() {
        startReading();
        run(20, rate -> 50);

        assertEquals(FULL_SPEED, run(5, rate -> 50), 10);
    }

    @Test
    void aFollowerWithoutWhichNothingCommitsIsNotDelayed() {
        startReading();
        run(1, rate -> 500);
        commits = false;
        run(1, rate -> 2);

        assertEquals(FULL_SPEED, run(1, rate -> 2));
    }

    @Test
    void noRequestWaitsLongAndNoneForTheRequestsOfAnotherReader() {
        run(5, rate -> 2);

        assertEquals(0, pacer.consumerDelayMs("first", 1_000L * MIB, 0));
        for (int request = 0; request < 100; request++) {
            assertTrue(pacer.consumerDelayMs("first", MIB, 0) <= OldDataPacer.MAX_DELAY_MS);
        }
        assertEquals(OldDataPacer.MAX_DELAY_MS, pacer.consumerDelayMs("first", MIB, 0));
        assertEquals(0, pacer.consumerDelayMs("second", MIB, 0));
    }

    @Test
    void consumersShareTheRateButEachGainsOnItsTopicAndAReplicaKeepsItsMinimum() {
        logMibPerSecond = 1;
        run(5, rate -> 2);
        for (int group = 0; group < 7; group++) {
            assertEquals(0, pacer.consumerDelayMs(group, MIB, 0));
        }
        assertEquals(1, mibPerSecond(() -> pacer.consumerDelayMs("quiet topic", MIB / 4, 0)), 0.01);
        assertEquals(3, mibPerSecond(() -> pacer.consumerDelayMs("busy topic", MIB / 4, 2 * MIB)), 0.1);
        assertEquals(8, mibPerSecond(() -> pacer.replicaDelayMs("replica", MIB / 4)), 0.3);

        run(3, rate -> 2);
        assertEquals(8, mibPerSecond(() -> pacer.consumerDelayMs("the last one", MIB / 4, 0)), 0.3);
    }

    /** Returns the rate at which a reader's requests of a quarter MiB are scheduled. */
    private static double mibPerSecond(LongSupplier request) {
        assertEquals(0, request.getAsLong());
        long secondMs = request.getAsLong();
        return 250.0 / (request.getAsLong() - secondMs);
    }
}
