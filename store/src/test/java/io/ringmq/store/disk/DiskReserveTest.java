package io.ringmq.store.disk;

import static io.ringmq.store.disk.DiskReserve.STEP_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DiskReserveTest {
    private static final int MIB = 1 << 20;
    private static final int FULL = 16 * MIB;

    private long nowMs;
    private final SmallDisk disk = new SmallDisk(100 * MIB);
    private DiskReserve reserve = Reserves.filled(disk, FULL, () -> nowMs);

    private DiskFile open(String name) throws IOException {
        return new ReservedDisk(disk, reserve, "log"::equals).open(name);
    }

    private void append(String name, int bytes) throws IOException {
        DiskFile file = open(name);
        file.write(new ByteBuffer[] {ByteBuffer.allocate(bytes)}, file.size());
    }

    private void exhaust(String name) {
        assertThrows(DiskFullException.class, () -> append(name, FULL));
    }

    @Test
    void itHoldsItsSpaceUntilAWriteLacksSome() throws IOException {
        assertEquals(100 * MIB - FULL, disk.usableBytes());
        disk.leave(10);
        append("log", 10);
        assertEquals(FULL, reserve.sizeBytes());
        append("log", 1);
        assertEquals(FULL - STEP_BYTES, reserve.sizeBytes());
    }

    @Test
    void aWriteIsCompleteAlthoughAnotherProgramTakesEverySecondRelease() throws IOException {
        AtomicInteger releases = new AtomicInteger();
        disk.fillAndTakeFreed(() -> releases.incrementAndGet() % 2 == 0);
        disk.leave(1_000);
        byte[] bytes = new byte[3 * MIB];
        new Random(1).nextBytes(bytes);
        ByteBuffer[] pieces = {ByteBuffer.wrap(bytes, 0, 700), ByteBuffer.wrap(bytes, 700, bytes.length - 700)};
        DiskFile file = open("log");
        file.write(pieces, 0);

        ByteBuffer read = ByteBuffer.allocate(bytes.length + 1);
        assertEquals(bytes.length, file.read(read, 0));
        assertEquals(ByteBuffer.wrap(bytes), read.flip());
        assertFalse(pieces[1].hasRemaining());
        assertTrue(reserve.sizeBytes() >= FULL - 6 * MIB);
    }

    @Test
    void logsLeaveAQuarterAndOtherFilesAnEighth() {
        disk.leave(0);
        exhaust("log");
        assertEquals(FULL / 4, reserve.sizeBytes());
        exhaust("other");
        assertEquals(FULL / 8, reserve.sizeBytes());
        assertFalse(reserve.makeRoom(MIB));
    }

    @Test
    void eachStartGivesTheLogALittleMore() throws IOException {
        disk.leave(0);
        for (int start = 0; start < 4; start++) {
            exhaust("log");
            reserve = DiskReserve.open(disk, FULL, () -> nowMs);
            reserve.started();
            append("log", 100_000);
        }
        assertTrue(reserve.sizeBytes() > MIB);
    }

    @Test
    void aStartMayUseAllOfIt() throws IOException {
        reserve = DiskReserve.open(disk, FULL, () -> nowMs);
        disk.leave(0);
        assertTrue(reserve.makeRoom(FULL));
        assertEquals(FULL, disk.usableBytes());
    }

    @Test
    void aLogCountsAsWaitingWhileItKeepsFailing() {
        disk.leave(0);
        assertFalse(reserve.hasWaitingWrites());
        exhaust("log");
        nowMs += SpaceWait.PAUSE_MS;
        assertTrue(reserve.hasWaitingWrites());
        nowMs += DiskReserve.WAITING_MS;
        assertFalse(reserve.hasWaitingWrites());
    }

    @Test
    void aWaitingLogLeavesTheRoomOfAFlushAlone() throws IOException {
        disk.leave(0);
        exhaust("log");
        assertTrue(reserve.makeRoom(MIB));
        assertThrows(DiskFullException.class, () -> append("log", 1));
        assertEquals(MIB, disk.usableBytes());
        nowMs += DiskReserve.LOAN_MS;
        append("log", 1);
    }

    @Test
    void loansThatAnotherProgramTakesAreRationed() {
        disk.fillAndTakeFreed(() -> true);
        for (int i = 0; i < 100; i++) {
            assertEquals(i < DiskReserve.LOAN_BURST, reserve.makeRoom(MIB));
        }
        nowMs += DiskReserve.LOAN_INTERVAL_MS;
        assertTrue(reserve.makeRoom(MIB));
        assertFalse(reserve.makeRoom(MIB));
    }

    @Test
    void itIsRefilledWithHalfOfTheFreeSpaceAtMost() throws IOException {
        disk.leave(0);
        exhaust("log");
        disk.leave(10 * MIB);
        reserve.refill();
        reserve.refill();
        assertEquals(7 * MIB, reserve.sizeBytes());
        disk.leave(100 * MIB);
        reserve.refill();
        reserve.refill();
        assertEquals(FULL, reserve.sizeBytes());
    }

    @Test
    void aSmallerSettingShrinksTheFile() throws IOException {
        assertEquals(MIB, DiskReserve.open(disk, MIB, () -> nowMs).sizeBytes());
        assertEquals(99 * MIB, disk.usableBytes());
    }

    @Test
    void onlyALackOfBytesReleasesSpace() {
        IOException noSpace = new IOException(DiskFullException.NO_SPACE);
        assertFalse(reserve.makeRoomAfter(noSpace), "with free bytes, the disk lacks inodes");
        disk.leave(0);
        assertFalse(reserve.makeRoomAfter(new IOException("Input/output error")));
        assertEquals(FULL, reserve.sizeBytes());
        assertTrue(reserve.makeRoomAfter(new IOException("cannot save", new UncheckedIOException(noSpace))));
    }

    @Test
    void otherErrorsOfAWriteOrAForceAreNotRepeated() throws IOException {
        SimDisk failing = new SimDisk(1);
        DiskFile file = new ReservedDisk(failing, reserve, name -> true).open("log");
        failing.failForceAfter(1);
        assertEquals(
                IOException.class, assertThrows(IOException.class, file::force).getClass());
        failing.failWriteAfter(1);
        IOException failure =
                assertThrows(IOException.class, () -> file.write(new ByteBuffer[] {ByteBuffer.allocate(9)}, 0));
        assertEquals(IOException.class, failure.getClass());
        assertEquals(FULL, reserve.sizeBytes());
    }
}
