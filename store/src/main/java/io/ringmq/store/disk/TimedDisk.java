package io.ringmq.store.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A disk that reports how long each force of a file took. */
public final class TimedDisk implements Disk {
    private final Disk disk;
    private final LongSupplier nanoClock;
    private final LongConsumer forced;

    /**
     * Wraps a disk.
     *
     * @param forced is called after each force, on the same thread, with the clock's time at the start of the force
     */
    public TimedDisk(Disk disk, LongSupplier nanoClock, LongConsumer forced) {
        this.disk = disk;
        this.nanoClock = nanoClock;
        this.forced = forced;
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new TimedFile(disk.open(name));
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
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public void createDirectories(String directory) throws IOException {
        disk.createDirectories(directory);
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        disk.syncDirectory(directory);
    }

    @Override
    public long lastModifiedMs(String name) throws IOException {
        return disk.lastModifiedMs(name);
    }

    @Override
    public long usableBytes() throws IOException {
        return disk.usableBytes();
    }

    private final class TimedFile implements DiskFile {
        private final DiskFile file;

        TimedFile(DiskFile file) {
            this.file = file;
        }

        @Override
        public void force() throws IOException {
            long startNanos = nanoClock.getAsLong();
            file.force();
            forced.accept(startNanos);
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
        public void write(ByteBuffer[] srcs, long position) throws IOException {
            file.write(srcs, position);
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
        public void preallocate(long fromBytes, long toBytes) throws IOException {
            file.preallocate(fromBytes, toBytes);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
