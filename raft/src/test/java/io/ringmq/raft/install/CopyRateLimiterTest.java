package io.ringmq.raft.install;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CopyRateLimiterTest {
    private final AtomicLong nowNanos = new AtomicLong();
    private final CopyRateLimiter rateLimiter = new CopyRateLimiter(1_000, nowNanos::get);

    /** A wait for any of these parts would outlast the test. */
    @Test
    void aCopyThatIsNoFasterThanTheRateNeverWaits() throws InterruptedException {
        for (int part = 0; part < 3; part++) {
            rateLimiter.acquire(3_600_000, 0);
            nowNanos.addAndGet(TimeUnit.HOURS.toNanos(1));
        }
    }

    @Test
    void aCopyWithinItsRatePausesForItsSource() throws InterruptedException {
        long startNanos = System.nanoTime();
        rateLimiter.acquire(10, 30);
        assertTrue(System.nanoTime() - startNanos >= TimeUnit.MILLISECONDS.toNanos(29));
    }

    @Test
    void pausesLeaveACopyAQuarterOfItsRate() throws InterruptedException {
        long startNanos = System.nanoTime();
        rateLimiter.acquire(10, TimeUnit.HOURS.toMillis(1));
        assertTrue(System.nanoTime() - startNanos >= TimeUnit.MILLISECONDS.toNanos(39));
    }

    @Test
    void aStalledCopyDoesNotRunFasterAfterwards() throws InterruptedException {
        nowNanos.addAndGet(TimeUnit.HOURS.toNanos(1));
        long startNanos = System.nanoTime();
        rateLimiter.acquire(30, 0);
        rateLimiter.acquire(1, 0);
        assertTrue(System.nanoTime() - startNanos >= TimeUnit.MILLISECONDS.toNanos(29));
    }
}
