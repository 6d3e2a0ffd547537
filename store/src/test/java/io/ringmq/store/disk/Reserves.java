package io.ringmq.store.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.LongSupplier;

/** Reserves for tests. */
public final class Reserves {
    private Reserves() {}

    /** Returns the complete reserve of a process that has started. */
    public static DiskReserve filled(Disk disk, long bytes, LongSupplier nowMs) {
        try {
            DiskReserve reserve = DiskReserve.open(disk, bytes, nowMs);
            reserve.started();
            for (long asked = 0; asked < bytes; asked += DiskReserve.REFILL_BYTES) {
                reserve.refill();
            }
            return reserve;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
