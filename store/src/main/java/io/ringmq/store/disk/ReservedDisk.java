package io.ringmq.store.disk;

import io.ringmq.store.disk.DiskReserve.Use;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A disk that repeats an operation that lacks space, after taking some from a {@link DiskReserve}. When that has no
 * more to give, the operation throws {@link DiskFullException}. It never waits, and never repeats a force.
 */
public final class ReservedDisk implements Disk {
    private final Disk disk;
    private final DiskReserve reserve;
    private final Predicate<String> isLog;

    /**
     * Wraps a disk on the file system of the reserve.
     *
     * @param isLog tells by its name whether a file grows as {@link Use#LOG}; the writer of such a file is reported as
     *     {@linkplain DiskReserve#hasWaitingWrites waiting} after a failure
     */
    public ReservedDisk(Disk disk, DiskReserve reserve, Predicate<String> isLog) {
        this.disk = disk;
        this.reserve = reserve;
        this.isLog = isLog;
    }

    private interface Operation {
        void run() throws IOException;
    }

    @Override
    public DiskFile open(String name) throws IOException {
        while (true) {
            try {
                return new ReservedFile(name, disk.open(name));
            } catch (IOException e) {
                makeRoomForName(name, e);
            }
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        changeName(to, () -> disk.rename(from, to));
    }

    @Override
    public void delete(String name) throws IOException {
        changeName(name, () -> disk.delete(name));
    }

    @Override
    public void createDirectories(String directory) throws IOException {
        changeName(directory, () -> disk.createDirectories(directory));
    }

    private void changeName(String name, Operation change) throws IOException {
        while (true) {
            try {
                change.run();
                return;
            } catch (IOException e) {
                makeRoomForName(name, e);
            }
        }
    }

    private void makeRoomForName(String name, IOException failure) throws IOException {
        if (!DiskFullException.isCauseOf(failure)) {
            throw failure;
        }
        if (!reserve.makeRoomAfter(failure)) {
            throw full(name, failure);
        }
    }

    private DiskFullException full(String name, IOException cause) {
        if (isLog.test(name)) {
            reserve.writeWaits();
        }
        return new DiskFullException(name, cause);
    }

    @Override
    public boolean exists(String name) throws IOException {
        return disk.exists(name);
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return disk.list(directory);
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        disk.syncDirectory(directory);
    }

    @Override
    public long lastModifiedMs(String name) throws IOException {
        return disk.lastModifiedMs(name);
    }

    /** Returns the free bytes without the reserve. */
    @Override
    public long usableBytes() throws IOException {
        return disk.usableBytes();
    }

    private final class ReservedFile implements DiskFile {
        private final String name;
        private final DiskFile file;

        ReservedFile(String name, DiskFile file) {
            this.name = name;
            this.file = file;
        }

        @Override
        public void write(ByteBuffer[] srcs, long position) throws IOException {
            int[] starts = new int[srcs.length];
            long end = position;
            for (int i = 0; i < srcs.length; i++) {
                starts[i] = srcs[i].position();
                end += srcs[i].remaining();
            }
            requireNoLoan(end);
            if (fits(() -> file.write(srcs, position))) {
                return;
            }
            long at = position;
            for (int i = 0; i < srcs.length; i++) {
                writeInSteps(srcs[i].position(starts[i]), at);
                at += srcs[i].limit() - starts[i];
            }
        }

        /** Writes step by step, so that released space is used at once, before another program takes it. */
        private void writeInSteps(ByteBuffer src, long position) throws IOException {
            long at = position;
            while (src.hasRemaining()) {
                int bytes = Math.min(src.remaining(), DiskReserve.STEP_BYTES);
                long stepAt = at;
                step(at + bytes, () -> file.write(new ByteBuffer[] {src.slice(src.position(), bytes)}, stepAt));
                src.position(src.position() + bytes);
                at += bytes;
            }
        }

        @Override
        public void preallocate(long fromBytes, long toBytes) throws IOException {
            requireNoLoan(toBytes);
            if (fits(() -> file.preallocate(fromBytes, toBytes))) {
                return;
            }
            for (long at = fromBytes; at < toBytes; at += DiskReserve.STEP_BYTES) {
                long stepAt = at;
                long end = Math.min(toBytes, at + DiskReserve.STEP_BYTES);
                step(end, () -> file.preallocate(stepAt, end));
            }
        }

        private void requireNoLoan(long endBytes) throws IOException {
            if (reserve.isLastPartLent() && useOf(endBytes) == Use.LOG) {
                throw full(name, new IOException("the free space is meant for a flush"));
            }
        }

        /** A log needs space within its file only for a hole, as in a recovery, or on a copy-on-write file system. */
        private Use useOf(long endBytes) throws IOException {
            return isLog.test(name) && endBytes > file.size() ? Use.LOG : Use.FILES;
        }

        private boolean fits(Operation write) throws IOException {
            try {
                write.run();
                return true;
            } catch (IOException e) {
                if (DiskFullException.isCauseOf(e)) {
                    return false;
                }
                throw e;
            }
        }

        private void step(long endBytes, Operation write) throws IOException {
            while (!fits(write)) {
                if (!reserve.releaseStep(useOf(endBytes))) {
                    throw full(name, new IOException(DiskFullException.NO_SPACE));
                }
            }
        }

        @Override
        public int read(ByteBuffer dst, long position) throws IOException {
            return file.read(dst, position);
        }

        @Override
        public @Nullable CachedRange cached(long from, long to) {
            return file.cached(from, to);
        }

        @Override
        public void force() throws IOException {
            file.force();
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            file.truncate(sizeBytes);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
