package io.ringmq.broker.retention;

import io.ringmq.broker.budget.DiskUsage;
import io.ringmq.broker.budget.WriteGate;
import io.ringmq.broker.config.RetentionSettings;
import io.ringmq.raft.rpc.DiskReport.Watermark;
import java.util.function.LongSupplier;

/** Compares a replica's disk with the watermarks. One thread at a time may call {@link #check}; any thread may read the result. */
final class DiskWatch {
    /** Freeing space takes a moment, so it begins when the disk would be full within this time. */
    private static final long LEAD_MS = 5_000;

    private static final long RATE_WINDOW_MS = 1_000;

    /** The part of the disk that is freed beyond the low watermark, as a divisor, so that the work is done in batches. */
    private static final int EXTRA_DIVISOR = 20;

    private final WriteGate gate;
    private final RetentionSettings.DiskRatios ratios;
    private final LongSupplier uptimeMs;
    private long sampledMs;
    private long sampledEnd = -1;
    private long bytesPerSecond;
    private volatile Reading reading = Reading.ROOMY;

    /**
     * The state of the disk; see {@link DiskReport}.
     *
     * @param missingBytes what this ring should free
     * @param bytesPerSecond the rate at which the ring's log grows
     */
    record Reading(
            Watermark watermark,
            long diskBytes,
            long untilFullBytes,
            long roomBytes,
            boolean hasForeignData,
            long missingBytes,
            long bytesPerSecond) {
        static final Reading ROOMY =
                new Reading(Watermark.NONE, 0, Long.MAX_VALUE / 2, Long.MAX_VALUE / 2, false, 0, 0);

        /**
         * Judges a disk. The percentages refer to its size less the space that must stay free.
         *
         * @param ringBytes the size of this ring's log and packs
         * @param nodeBytes the same for all rings on the disk
         */
        static Reading of(
                DiskUsage usage,
                long minFreeBytes,
                RetentionSettings.DiskRatios ratios,
                long ringBytes,
                long nodeBytes,
                long bytesPerSecond) {
            long used = usage.usedBytes();
            long size = used + usage.usableBytes();
            double percent = Math.max(0, size - minFreeBytes) / 100.0;
            long untilFull = (long) (percent * ratios.warningPercent()) - used;
            long excess = Math.max(
                    used - (long) (percent * ratios.maxUsedPercent()), bytesPerSecond * LEAD_MS / 1_000 - untilFull);
            Watermark watermark;
            if (untilFull < 0) {
                watermark = Watermark.FULL;
            } else if (used > percent * ratios.cleanForciblyPercent()) {
                watermark = Watermark.HIGH;
            } else {
                watermark = excess > 0 ? Watermark.LOW : Watermark.NONE;
            }
            double share = ringBytes >= nodeBytes ? 1 : (double) ringBytes / nodeBytes;
            long missing = excess > 0 ? (long) Math.ceil(share * (excess + size / EXTRA_DIVISOR)) : 0;
            return new Reading(
                    watermark,
                    size,
                    untilFull,
                    usage.usableBytes() - minFreeBytes,
                    Math.max(ringBytes, nodeBytes) < used / 2,
                    missing,
                    bytesPerSecond);
        }

        /** Returns whether space must be freed as fast as possible. */
        boolean isUrgent() {
            return watermark.isAtLeast(Watermark.HIGH) || bytesPerSecond * LEAD_MS / 1_000 > untilFullBytes;
        }
    }

    DiskWatch(WriteGate gate, RetentionSettings.DiskRatios ratios, LongSupplier uptimeMs) {
        this.gate = gate;
        this.ratios = ratios;
        this.uptimeMs = uptimeMs;
    }

    Reading reading() {
        return reading;
    }

    /**
     * Returns the space that a pack may take. Half of the space that must stay free is left for offsets and the state. A small pack
     * is written all the same, because nothing else frees the log after its messages.
     */
    long roomForPacks() {
        long usableBytes = reading.roomBytes + gate.minFreeBytes();
        return Math.max(usableBytes - gate.minFreeBytes() / 2, usableBytes / 4);
    }

    Reading check(long logEnd, long ringBytes) {
        long nowMs = uptimeMs.getAsLong();
        if (sampledEnd < 0 || nowMs - sampledMs >= RATE_WINDOW_MS) {
            bytesPerSecond = sampledEnd < 0 ? 0 : Math.max(0, logEnd - sampledEnd) * 1_000 / (nowMs - sampledMs);
            sampledEnd = logEnd;
            sampledMs = nowMs;
        }
        DiskUsage usage = gate.disk();
        reading = usage == null
                ? Reading.ROOMY
                : Reading.of(usage, gate.minFreeBytes(), ratios, ringBytes, gate.storedBytes(), bytesPerSecond);
        return reading;
    }
}
