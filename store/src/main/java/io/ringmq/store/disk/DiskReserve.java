package io.ringmq.store.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that holds disk space for the time when another program has taken all the rest. It shrinks only when a write
 * lacks space, and in small steps, because that program may also take whatever is freed.
 *
 * <p>Logs may use three quarters of it. The last quarter is for flushes, snapshots and small files, and half of that
 * only for a start. A process that starts with less gives its logs a little more, because a leader serves only after its first entry.
 *
 * <p>Thread-safe, but only one thread may call {@link #refill}.
 */
public final class DiskReserve implements AutoCloseable {
    /** The name of the file. */
    public static final String FILE = "disk.reserve";

    /** The bytes that are released for one attempt of a write. */
    static final int STEP_BYTES = 256 << 10;

    /** The most that one call of {@link #refill} writes. */
    static final int REFILL_BYTES = 8 << 20;

    /** The time for which the space of {@link #makeRoom} is kept from logs and from the refill. */
    static final long LOAN_MS = 5_000;

    /** {@link #makeRoom} releases space this often in a row, and then once in each interval. */
    static final int LOAN_BURST = 8;

    /** A start may try more often, because the process serves nobody until it has won space for one attempt. */
    static final int START_LOAN_BURST = 32;

    static final long LOAN_INTERVAL_MS = 10_000;

    /** The time after a write's last attempt for which it counts as waiting. */
    static final long WAITING_MS = 4 * SpaceWait.PAUSE_MS;

    static final int LOG_BYTES_PER_START = 1 << 20;

    private static final long NEVER = Long.MIN_VALUE / 2;
    private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);

    /** What the space is needed for. */
    public enum Use {
        /** Data that keep coming, such as the entries of a log. */
        LOG,
        /** Writes of a bounded size, which may use the last quarter. */
        FILES
    }

    private final Disk disk;
    private final DiskFile file;
    private final long fullBytes;
    private final LongSupplier nowMs;
    private volatile long sizeBytes;
    private volatile long keptFromLogs;
    private volatile long lentMs = NEVER;
    private volatile long waitedMs = NEVER;
    private volatile boolean started;
    private long loansDueMs = NEVER;
    private boolean inUse;
    private boolean reportedWaiting;

    private DiskReserve(Disk disk, DiskFile file, long fullBytes, LongSupplier nowMs) throws IOException {
        this.disk = disk;
        this.file = file;
        this.fullBytes = fullBytes;
        this.nowMs = nowMs;
        file.truncate(fullBytes);
        sizeBytes = file.size();
        keptFromLogs = lastPart();
    }

    /**
     * Opens the file, or creates it empty.
     *
     * @param fullBytes the size to which {@link #refill} brings it
     * @param nowMs a monotonic clock
     */
    public static DiskReserve open(Disk disk, long fullBytes, LongSupplier nowMs) throws IOException {
        DiskFile file = disk.open(FILE);
        try {
            return new DiskReserve(disk, file, fullBytes, nowMs);
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    private long lastPart() {
        return Math.min(fullBytes / 4, sizeBytes - Math.min(sizeBytes / 4, LOG_BYTES_PER_START));
    }

    /** Records that the process has opened its files, which keeps a part for the next start from then on. */
    public synchronized void started() {
        started = true;
        keptFromLogs = lastPart();
        lentMs = NEVER;
        loansDueMs = NEVER;
    }

    /** Returns the bytes that the file holds. Never blocks. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Returns whether a write is waiting for space. Never blocks. */
    public boolean hasWaitingWrites() {
        return nowMs.getAsLong() - waitedMs < WAITING_MS;
    }

    /** Records that a write lacks space and will be repeated. Call this at each attempt. */
    public void writeWaits() {
        waitedMs = nowMs.getAsLong();
    }

    /** Releases one step for a write that has just failed. Returns false if nothing is left for this use. */
    synchronized boolean releaseStep(Use use) throws IOException {
        // No force: a file system that frees blocks only at a commit does that itself when the write is repeated.
        return release(STEP_BYTES, use);
    }

    /** Returns whether logs must leave the free space alone, because it has just come out of the last quarter. */
    boolean isLastPartLent() {
        return started && sizeBytes < keptFromLogs && isLent();
    }

    private boolean isLent() {
        return nowMs.getAsLong() - lentMs < LOAN_MS;
    }

    /**
     * Releases what the disk lacks for this many free bytes, for code that cannot repeat a single write, such as
     * RocksDB. The releases are rationed, so that a program that takes them all does not empty the reserve at once.
     *
     * @return whether the space was free already, or something was released
     */
    public synchronized boolean makeRoom(long bytes) {
        long now = nowMs.getAsLong();
        try {
            long missingBytes = bytes - disk.usableBytes();
            if (missingBytes <= 0) {
                return true;
            }
            if (loansDueMs - now > ((started ? LOAN_BURST : START_LOAN_BURST) - 1) * LOAN_INTERVAL_MS
                    || !release(Math.max(missingBytes, STEP_BYTES), Use.FILES)) {
                return false;
            }
            loansDueMs = Math.max(loansDueMs, now) + LOAN_INTERVAL_MS;
            lentMs = now;
            file.force();
            return true;
        } catch (IOException e) {
            LOG.warn("cannot release space from {}", FILE, e);
            return false;
        }
    }

    /** Returns the free bytes of the disk without the reserve, or 0 if it cannot be queried. */
    public long freeBytes() {
        try {
            return disk.usableBytes();
        } catch (IOException e) {
            LOG.warn("cannot read the free space beside {}", FILE, e);
            return 0;
        }
    }

    /** Returns the most that {@link #makeRoom} can release. */
    public long spareBytes() {
        return Math.max(0, sizeBytes - keptFrom(Use.FILES));
    }

    /**
     * Releases one step if a write to a small file has failed for lack of space.
     *
     * @return whether to repeat the write
     */
    public boolean makeRoomAfter(IOException failure) {
        try {
            return DiskFullException.isCauseOf(failure) && !lacksInodes() && releaseStep(Use.FILES);
        } catch (IOException e) {
            failure.addSuppressed(e);
            return false;
        }
    }

    /** Returns, after a failure, whether there are so many free bytes that more of them cannot help. */
    private boolean lacksInodes() throws IOException {
        return disk.usableBytes() > REFILL_BYTES;
    }

    private long keptFrom(Use use) {
        if (use == Use.LOG) {
            return keptFromLogs;
        }
        return started ? keptFromLogs / 2 : 0;
    }

    private boolean release(long bytes, Use use) throws IOException {
        long remainingBytes = Math.max(keptFrom(use), sizeBytes - bytes);
        if (remainingBytes >= sizeBytes) {
            return false;
        }
        if (!inUse) {
            inUse = true;
            LOG.warn("the disk is full; this node goes on with its reserve of {} bytes in {}", sizeBytes, FILE);
        }
        file.truncate(remainingBytes);
        sizeBytes = remainingBytes;
        return true;
    }

    /**
     * Enlarges the file a little, and logs when writes begin or cease to wait. Call this periodically. The file takes
     * at most half of the free space.
     */
    public void refill() throws IOException {
        reportWaiting();
        if (sizeBytes >= fullBytes || isLent()) {
            return;
        }
        long wantedBytes = Math.min(fullBytes, (sizeBytes + disk.usableBytes()) / 2);
        if (wantedBytes < Math.min(fullBytes, sizeBytes + STEP_BYTES)) {
            return;
        }
        // Zeros would hold no space on a file system that compresses, or in a sparse copy.
        byte[] noise = new byte[STEP_BYTES];
        new Random(sizeBytes).nextBytes(noise);
        for (int written = 0; written < REFILL_BYTES && grow(noise, wantedBytes); ) {
            written += noise.length;
        }
        file.force();
    }

    private synchronized boolean grow(byte[] noise, long wantedBytes) throws IOException {
        int bytes = (int) Math.min(noise.length, wantedBytes - sizeBytes);
        if (bytes <= 0 || isLent()) {
            return false;
        }
        try {
            file.write(new ByteBuffer[] {ByteBuffer.wrap(noise, 0, bytes)}, sizeBytes);
        } catch (IOException e) {
            if (DiskFullException.isCauseOf(e)) {
                return false;
            }
            throw e;
        } finally {
            sizeBytes = file.size();
        }
        keptFromLogs = Math.max(keptFromLogs, lastPart());
        if (inUse && sizeBytes == fullBytes) {
            inUse = false;
            LOG.info("the reserve of disk space is complete again");
        }
        return true;
    }

    private void reportWaiting() {
        boolean waiting = hasWaitingWrites();
        if (waiting && !reportedWaiting) {
            LOG.error("the disk is full and the reserve does not suffice; writes wait until there is free space");
        } else if (!waiting && reportedWaiting) {
            LOG.info("no write waits for disk space any more");
        }
        reportedWaiting = waiting;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
