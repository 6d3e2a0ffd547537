package io.ringmq.simulation.cluster;

import io.ringmq.broker.budget.DiskUsage;
import io.ringmq.broker.budget.WriteGate;
import io.ringmq.broker.config.RetentionSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The disk of a node. It holds the logs and packs of the node's replicas, and the files that faults give to other programs. */
public final class SimulatedDisk implements WriteGate {
    /** The watermarks, in percent of the disk less the space that must stay free. */
    public static final RetentionSettings.DiskRatios RATIOS = new RetentionSettings.DiskRatios(75, 85, 90);

    private static final int MIN_FREE_DIVISOR = 16;

    private final Scheduler scheduler;
    private final List<Replica> replicas;

    /** Each gives the space that is used with another program's files, from the space without them. */
    private final List<LongUnaryOperator> programs = new ArrayList<>();

    private long sizeBytes = Resources.DISK_BYTES;
    private long ownBytes;
    private long usedBytes;
    private long highMs = Long.MIN_VALUE;
    private long fullMs = Long.MIN_VALUE;
    private boolean wasTight;

    SimulatedDisk(Scheduler scheduler, List<Replica> replicas) {
        this.scheduler = scheduler;
        this.replicas = replicas;
    }

    public void resize(long bytes) {
        sizeBytes = bytes;
        wasTight |= bytes < Resources.DISK_BYTES;
    }

    private long bytesAt(int percent) {
        return (long) ((sizeBytes - minFreeBytes()) / 100.0 * percent);
    }

    /**
     * Lets another program fill the disk up to a percentage, until the result is run.
     *
     * @param greedy whether it also takes the space that the rings free afterwards
     */
    public Runnable fill(int percent, boolean greedy) {
        measure();
        long files = Math.max(0, bytesAt(percent) - usedBytes);
        return add(greedy ? used -> Math.max(used, bytesAt(percent)) : used -> used + files);
    }

    /** Lets another program take all but some bytes, until the result is run. */
    public Runnable leave(long freeBytes) {
        return add(used -> Math.max(used, sizeBytes - freeBytes));
    }

    private Runnable add(LongUnaryOperator program) {
        wasTight = true;
        programs.add(program);
        measure();
        return () -> {
            programs.remove(program);
            measure();
        };
    }

    /** Updates the usage, which decides about writes until the next call. */
    void measure() {
        ownBytes = 0;
        for (Replica replica : replicas) {
            ownBytes += replica.sizeBytes();
        }
        usedBytes = ownBytes;
        for (LongUnaryOperator program : programs) {
            usedBytes = program.applyAsLong(usedBytes);
        }
        usedBytes = Math.min(usedBytes, sizeBytes);
        highMs = usedBytes > bytesAt(RATIOS.cleanForciblyPercent()) ? scheduler.millis() : highMs;
        fullMs = usedBytes > bytesAt(RATIOS.warningPercent()) ? scheduler.millis() : fullMs;
    }

    /** Returns whether the disk is small, or another program has ever filled it. */
    public boolean wasTight() {
        return wasTight;
    }

    /** Returns whether the disk has been above {@code diskSpaceCleanForciblyRatio} since a time. */
    public boolean wasHighSince(long sinceMs) {
        return highMs >= sinceMs;
    }

    /** Returns whether the disk has been above {@code diskSpaceWarningLevelRatio} since a time. */
    public boolean wasFullSince(long sinceMs) {
        return fullMs >= sinceMs;
    }

    /** Returns whether other programs use more of the disk than the rings do. */
    public boolean isMostlyForeign() {
        return ownBytes < usedBytes / 2;
    }

    /** Returns whether the rings can write some bytes more, if other programs give way. */
    public boolean fits(long bytes) {
        return ownBytes + bytes + minFreeBytes() <= sizeBytes;
    }

    /** Returns what may still be written until the node refuses all sends. */
    public long roomBytes() {
        return sizeBytes - usedBytes - minFreeBytes();
    }

    @Override
    public @Nullable String refusalReason() {
        return roomBytes() >= 0 ? null : "the broker's disk is full";
    }

    @Override
    public boolean hasReserve() {
        return sizeBytes - usedBytes > minFreeBytes() / 2;
    }

    @Override
    public DiskUsage disk() {
        measure();
        return new DiskUsage(usedBytes, sizeBytes - usedBytes);
    }

    @Override
    public long minFreeBytes() {
        return sizeBytes / MIN_FREE_DIVISOR;
    }

    @Override
    public long storedBytes() {
        return replicas.stream()
                .flatMap(replica -> Stream.ofNullable(replica.ring()))
                .mapToLong(ring -> ring.retention().storedBytes())
                .sum();
    }
}
