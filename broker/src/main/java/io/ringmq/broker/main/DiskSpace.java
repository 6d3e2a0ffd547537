package io.ringmq.broker.main;

import io.ringmq.broker.budget.DiskUsage;
import io.ringmq.broker.budget.WriteGate;
import io.ringmq.broker.retention.BackupHold;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses messages before the disk is full, so that space remains for the writes of consumers and for the state.
 * Reads continue, and writes are accepted again once there is space.
 */
final class DiskSpace implements WriteGate {
    /** The pause between checks. The reserve must hold what producers write in this time, which can be tens of MiB. */
    static final long CHECK_INTERVAL_MS = 50;

    private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);

    private final Gauge gauge;
    private final long minFreeBytes;
    private final LongSupplier storedBytes;
    private final BooleanSupplier waitsForBackup;
    private volatile @Nullable String refusalReason;
    private volatile long sizeBytes;
    private volatile Supplier<@Nullable String> shortage = () -> null;

    /** The source of the disk usage. */
    @FunctionalInterface
    interface Gauge {
        DiskUsage usage() throws IOException;
    }

    /**
     * Creates a gate.
     *
     * @param storedBytes see {@link WriteGate#storedBytes}
     * @param waitsForBackup whether segments are kept only because they have not been uploaded
     */
    DiskSpace(Gauge gauge, long minFreeBytes, LongSupplier storedBytes, BooleanSupplier waitsForBackup) {
        this.waitsForBackup = waitsForBackup;
        this.gauge = gauge;
        this.minFreeBytes = minFreeBytes;
        this.storedBytes = storedBytes;
    }

    @Override
    public long minFreeBytes() {
        return minFreeBytes;
    }

    @Override
    public long storedBytes() {
        return storedBytes.getAsLong();
    }

    @Override
    public @Nullable String refusalReason() {
        return refusalReason;
    }

    @Override
    public @Nullable DiskUsage disk() {
        try {
            return gauge.usage();
        } catch (IOException e) {
            LOG.warn("cannot read the disk usage", e);
            return null;
        }
    }

    /** Returns how much of the disk this process could use if it were empty, as of the last {@link #check}. */
    long sizeBytes() {
        return sizeBytes;
    }

    /**
     * Returns whether half of the reserved space is still free. The other half is for offsets, deletions and the files
     * of the state.
     */
    @Override
    public boolean hasReserve() {
        return freeBytes() > minFreeBytes / 2;
    }

    /** Returns the current free space, or -1 if the disk cannot be queried. */
    long freeBytes() {
        DiskUsage usage = disk();
        return usage == null ? -1 : usage.usableBytes();
    }

    /** Also refuses writes, whatever is free, while this supplier gives a reason. */
    void refuseOn(Supplier<@Nullable String> reason) {
        shortage = reason;
    }

    /** Queries the disk again. */
    void check() {
        String reason = Optional.ofNullable(shortage.get()).orElse(reason());
        if ((reason == null) != (refusalReason == null)) {
            if (reason == null) {
                LOG.info("there is disk space again, writes are accepted");
            } else {
                LOG.warn("writes are refused: {}", reason);
            }
        }
        refusalReason = reason;
    }

    private @Nullable String reason() {
        try {
            DiskUsage usage = gauge.usage();
            sizeBytes = usage.usedBytes() + usage.usableBytes();
            return reason(usage);
        } catch (IOException e) {
            return "cannot read the free space of the broker's disk: " + e.getMessage();
        }
    }

    private @Nullable String reason(DiskUsage usage) {
        if (usage.usableBytes() < minFreeBytes) {
            return "the broker's disk is full (" + usage.usableBytes() + " bytes free, minFreeDiskBytes is "
                    + minFreeBytes + "); "
                    + remedy("free some space or add a disk; 'ringmq topic list' shows who holds it");
        }

        return null;
    }

    private String remedy(String usual) {
        return waitsForBackup.getAsBoolean() ? BackupHold.REMEDY : usual;
    }
}
