package io.ringmq.backup.upload;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Bounds the time that a stopping node waits for the last uploads of all its rings together. Thread-safe. */
public final class FinalUploads {
    private static final Logger LOG = LoggerFactory.getLogger(FinalUploads.class);
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final AtomicLong leftNs = new AtomicLong(TimeUnit.SECONDS.toNanos(10));
    private final LongSupplier nowNs;

    /** Creates a limit that is measured by a monotonic clock. */
    public FinalUploads(LongSupplier nowNs) {
        this.nowNs = nowNs;
    }

    /** Polls a ring's {@link RingBackup#finish} until it returns true or the time is used up. */
    public void await(String ring, BooleanSupplier finish) {
        while (!finish.getAsBoolean()) {
            if (leftNs.get() <= 0) {
                LOG.warn(
                        "ring {}: the store is slow, so this node stops before its last entries are in the backup",
                        ring);
                return;
            }
            long startNs = nowNs.getAsLong();
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            leftNs.addAndGet(startNs - nowNs.getAsLong());
        }
    }
}
