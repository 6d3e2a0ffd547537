package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.store.disk.DiskFullException;
import io.ringmq.store.disk.DiskReserve;
import io.ringmq.store.disk.Reserves;
import io.ringmq.store.disk.SmallDisk;
import io.ringmq.store.disk.SpaceWait;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class RingSpaceTest {
    private static final int MIB = 1 << 20;
    private static final int FULL = 32 * MIB;

    private long nowMs;
    private long stopsAtMs = Long.MAX_VALUE;
    private final SmallDisk disk = new SmallDisk(100 * MIB);
    private final DiskReserve reserve = Reserves.filled(disk, FULL, () -> nowMs);
    private final RingSpace space = new RingSpace(reserve, this::pause, () -> nowMs);

    private boolean pause() {
        nowMs += SpaceWait.PAUSE_MS;
        return nowMs < stopsAtMs;
    }

    private long needs(int bytes) throws IOException {
        if (disk.usableBytes() < bytes) {
            throw new IOException(DiskFullException.NO_SPACE);
        }
        return nowMs;
    }

    @Test
    void aFlushWithRoomNeitherWaitsNorTouchesTheReserve() {
        assertTrue(space.admitsFlush(10 * MIB));
        assertEquals(0, nowMs);
        assertEquals(FULL, reserve.sizeBytes());
    }

    @Test
    void aFlushOnAFullDiskGetsItsRoom() {
        disk.leave(0);
        assertTrue(space.admitsFlush(10 * MIB));
        assertEquals(10 * MIB + RingSpace.SLACK_BYTES, disk.usableBytes());
    }

    @Test
    void aFlushThatCannotFitCostsNothing() {
        disk.leave(0);
        assertFalse(space.admitsFlush(FULL));
        assertEquals(FULL, reserve.sizeBytes());
    }

    @Test
    void flushesArePutOffWhileAnotherProgramTakesWhatIsFreed() {
        disk.fillAndTakeFreed(() -> true);
        assertFalse(space.admitsFlush(10 * MIB));
        assertFalse(space.admitsFlush(10 * MIB));
        assertEquals(FULL - RingSpace.SLACK_BYTES, reserve.sizeBytes());
        disk.fillAndTakeFreed(() -> false);
        nowMs += RingSpace.CONTESTED_MS;
        assertTrue(space.admitsFlush(10 * MIB));
    }

    @Test
    void anOpeningGetsMoreRoomUntilItFits() throws IOException {
        disk.leave(0);
        assertEquals(0, space.whenRoom(() -> needs(3 * MIB)));
        assertEquals(FULL - 3 * MIB, reserve.sizeBytes());
    }

    @Test
    void anOpeningThatNeverGetsRoomWaitsUntilItIsStopped() {
        disk.fillAndTakeFreed(() -> true);
        stopsAtMs = 60_000;
        assertThrows(IOException.class, () -> space.whenRoom(() -> needs(1)));
        assertEquals(60_000, nowMs);
        assertTrue(reserve.hasWaitingWrites());
        assertTrue(reserve.sizeBytes() > FULL / 2);
    }

    @Test
    void otherFailuresAreNotRepeated() {
        assertThrows(
                IOException.class,
                () -> space.whenRoom(() -> {
                    throw new IOException("Input/output error");
                }));
        assertEquals(FULL, reserve.sizeBytes());
    }
}
