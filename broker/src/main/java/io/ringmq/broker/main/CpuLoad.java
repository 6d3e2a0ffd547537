package io.ringmq.broker.main;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The busy share of the processors that this process may use, or of its container's quota if that is higher. It is
 * measured on demand, over the time since the previous measurement, and is 0 if unknown. Thread-safe.
 *
 * <p>In a container with a quota or a weight, such as any pod, the JVM counts only that container's own time. It would
 * report a node that its neighbours starve as idle, so the kernel's counters are read as well.
 */
final class CpuLoad implements DoubleSupplier {
    private static final Logger LOG = LoggerFactory.getLogger(CpuLoad.class);

    /** The kernel counts time in ticks of 10 ms, so a shorter interval would be imprecise. */
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Path proc;
    private final DoubleSupplier loadByJvm;
    private final LongSupplier nanoClock;
    private long measuredNanos;
    private long busyTicks;
    private long allTicks;
    private double load;

    CpuLoad(Path proc, DoubleSupplier loadByJvm, LongSupplier nanoClock) {
        this.proc = proc;
        this.loadByJvm = loadByJvm;
        this.nanoClock = nanoClock;
        measuredNanos = nanoClock.getAsLong();
    }

    static CpuLoad ofThisProcess() {
        return new CpuLoad(
                Path.of("/proc"),
                () -> ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                        ? system.getCpuLoad()
                        : 0,
                System::nanoTime);
    }

    @Override
    public synchronized double getAsDouble() {
        long nowNanos = nanoClock.getAsLong();
        if (nowNanos - measuredNanos >= MIN_INTERVAL_NANOS) {
            measuredNanos = nowNanos;
            load = 0;
            try {
                double byJvm = loadByJvm.getAsDouble();
                load = byJvm > 0 ? byJvm : 0;
                load = Math.max(load, loadByKernel());
            } catch (IOException | RuntimeException e) {
                // The caller is an apply thread, on which an exception would stop the ring.
                LOG.debug("The load of the processors is not fully known", e);
            }
        }
        return load;
    }

    /** A processor's line starts with its user, nice, system, idle, iowait, irq, softirq and steal times. */
    private double loadByKernel() throws IOException {
        BitSet allowed = allowedProcessors();
        long busy = 0;
        long all = 0;
        for (String line : Files.readAllLines(proc.resolve("stat"))) {
            if (!line.startsWith("cpu") || line.startsWith("cpu ")) {
                continue;
            }
            String[] words = line.split(" ", -1);
            if (allowed.get(Integer.parseInt(words[0].substring(3)))) {
                long[] ticks =
                        Arrays.stream(words, 1, 9).mapToLong(Long::parseLong).toArray();
                busy += ticks[0] + ticks[1] + ticks[2] + ticks[5] + ticks[6];
                all += Arrays.stream(ticks).sum();
            }
        }
        double share = all > allTicks ? (double) (busy - busyTicks) / (all - allTicks) : 0;
        busyTicks = busy;
        allTicks = all;
        return Math.min(1, share);
    }

    private BitSet allowedProcessors() throws IOException {
        BitSet allowed = new BitSet();
        for (String line : Files.readAllLines(proc.resolve("self/status"))) {
            if (line.startsWith("Cpus_allowed_list:")) {
                for (String range :
                        line.substring(line.indexOf(':') + 1).strip().split(",", -1)) {
                    String[] ends = range.split("-", -1);
                    allowed.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
                }
            }
        }
        return allowed;
    }
}
