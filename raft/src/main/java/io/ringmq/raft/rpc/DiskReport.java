package io.ringmq.raft.rpc;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;

/**
 * What a replica reports about its disk and its log, as a part of its {@link Introduction}. The layout has the components
 * in their order: the name of the watermark, one byte for each flag, and eight for each number.
 *
 * @param untilFullBytes what may still be written until the disk is {@link Watermark#FULL}; negative beyond that
 * @param roomBytes what may still be written until the node refuses all messages
 * @param hasForeignData whether other programs use much of the disk
 */
public record DiskReport(
        Watermark watermark, long diskBytes, long untilFullBytes, long roomBytes, boolean hasForeignData, Log log) {
    /** The highest threshold that the usage of a disk has passed. */
    public enum Watermark {
        NONE,
        LOW,
        HIGH,
        FULL;

        public boolean isAtLeast(Watermark other) {
            return compareTo(other) >= 0;
        }
    }

    /**
     * A replica's log, with positions as physical offsets.
     *
     * @param sizeBytes the size of the log and of the packs
     * @param wantedStart the start of the log that would give the disk enough room
     * @param canShrink whether the replica has yet to free space that it may free, or waits for an upload to do so
     * @param awaitsEntry whether it needs a further entry, without which it cannot take a snapshot
     * @param reservedHours {@code fileReservedTime}, as the replica has it
     * @param maxBytes {@code maxLogBytes}, likewise
     */
    public record Log(
            long start,
            long end,
            long sizeBytes,
            long wantedStart,
            boolean canShrink,
            boolean awaitsEntry,
            long reservedHours,
            long maxBytes) {}

    void write(DataOutputStream out) throws IOException {
        out.writeUTF(watermark.name());
        out.writeLong(diskBytes);
        out.writeLong(untilFullBytes);
        out.writeLong(roomBytes);
        out.writeBoolean(hasForeignData);
        out.writeLong(log.start);
        out.writeLong(log.end);
        out.writeLong(log.sizeBytes);
        out.writeLong(log.wantedStart);
        out.writeBoolean(log.canShrink);
        out.writeBoolean(log.awaitsEntry);
        out.writeLong(log.reservedHours);
        out.writeLong(log.maxBytes);
    }

    static DiskReport read(DataInputStream in) throws IOException {
        String name = Introduction.text(in);
        return new DiskReport(
                Arrays.stream(Watermark.values())
                        .filter(known -> known.name().equals(name))
                        .findFirst()
                        .orElse(Watermark.NONE),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readBoolean(),
                new Log(
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        in.readBoolean(),
                        in.readBoolean(),
                        in.readLong(),
                        in.readLong()));
    }
}
