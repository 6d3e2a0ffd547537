package io.ringmq.raft.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RejectionLogTest {

    @Test
    void aNodeThatWaitsToBeAddedIsReportedOnceAnHour() {
        AtomicLong clock = new AtomicLong(-1);
        RejectionLog rejectionLog = new RejectionLog(clock::get);
        assertTrue(rejectionLog.isDue("a"));
        clock.addAndGet(TimeUnit.MINUTES.toNanos(59));
        assertFalse(rejectionLog.isDue("a"));
        assertTrue(rejectionLog.isDue("b"));
        clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
        assertTrue(rejectionLog.isDue("a"));
        assertFalse(rejectionLog.isDue("b"));
    }

    @Test
    void tenRejectionsAMinuteAreLoggedAndTheRestCounted() {
        AtomicLong clock = new AtomicLong(-1);
        RejectionLog rejectionLog = new RejectionLog(clock::get);
        for (int line = 0; line < 10; line++) {
            assertEquals(0, rejectionLog.tryAcquire());
        }
        for (int more = 0; more < 5; more++) {
            assertTrue(rejectionLog.tryAcquire() < 0);
        }
        clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
        assertEquals(5, rejectionLog.tryAcquire());
        assertEquals(0, rejectionLog.tryAcquire());
    }
}
