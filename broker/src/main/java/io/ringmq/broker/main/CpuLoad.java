package io.ringmq.broker.main;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

/**
 * The busy share of the processors that this process may use: those of the machine, or the quota of its container. It
 * is measured on demand, over the time since the previous measurement, and is 0 if unknown. Thread-safe.
 */
final class CpuLoad implements DoubleSupplier {
    /** The kernel counts time in ticks of 10 ms, so a shorter interval would be imprecise. */
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private long measuredNanos = System.nanoTime();
    private double load;

    @Override
    public synchronized double getAsDouble() {
        long nowNanos = System.nanoTime();
        if (nowNanos - measuredNanos >= MIN_INTERVAL_NANOS
                && ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
            measuredNanos = nowNanos;
            double measured = system.getCpuLoad();
            load = measured > 0 ? measured : 0;
        }
        return load;
    }
}
