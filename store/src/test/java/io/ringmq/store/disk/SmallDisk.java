package io.ringmq.store.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A disk in memory with limited space, which it shares with another program. A write that does not fit takes what is
 * free, and then fails as it does on Linux. Thread-safe.
 */
public final class SmallDisk implements Disk {
    private final MemoryDisk disk = new MemoryDisk();
    private long freeBytes;
    private BooleanSupplier takesFreed = () -> false;

    public SmallDisk(long bytes) {
        freeBytes = bytes;
    }

    /** Lets the other program take or give back space, until this much is free. */
    public synchronized void leave(long bytes) {
        freeBytes = bytes;
    }

    /** Lets the other program take all space now, and whatever is freed later whenever the supplier says so. */
    public synchronized void fillAndTakeFreed(BooleanSupplier takes) {
        freeBytes = 0;
        takesFreed = takes;
    }

    private void free(long bytes) {
        freeBytes += bytes > 0 && takesFreed.getAsBoolean() ? 0 : bytes;
    }

    @Override
    public synchronized long usableBytes() {
        return freeBytes;
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new SmallFile(disk.open(name));
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        if (disk.exists(name)) {
            free(disk.open(name).size());
            disk.delete(name);
        }
    }

    @Override
    public synchronized void rename(String from, String to) throws IOException {
        if (disk.exists(from)) {
            delete(to);
        }
        disk.rename(from, to);
    }

    @Override
    public boolean exists(String name) {
        return disk.exists(name);
    }

    @Override
    public List<String> list(String directory) {
        return disk.list(directory);
    }

    @Override
    public void createDirectories(String directory) {
        disk.createDirectories(directory);
    }

    @Override
    public void syncDirectory(String directory) {}

    @Override
    public long lastModifiedMs(String name) throws IOException {
        return disk.lastModifiedMs(name);
    }

    private final class SmallFile implements DiskFile {
        private final DiskFile file;

        SmallFile(DiskFile file) {
            this.file = file;
        }

        @Override
        public void write(ByteBuffer[] srcs, long position) throws IOException {
            synchronized (SmallDisk.this) {
                long at = position;
                for (ByteBuffer src : srcs) {
                    long sizeBytes = file.size();
                    int fitting = (int) Math.max(0, Math.min(src.remaining(), sizeBytes - at + freeBytes));
                    file.write(new ByteBuffer[] {src.slice(src.position(), fitting)}, at);
                    freeBytes -= file.size() - sizeBytes;
                    at += fitting;
                    if (src.position(src.position() + fitting).hasRemaining()) {
                        throw new IOException(DiskFullException.NO_SPACE);
                    }
                }
            }
        }

        @Override
        public void preallocate(long fromBytes, long toBytes) throws IOException {
            write(new ByteBuffer[] {ByteBuffer.allocate((int) (toBytes - fromBytes))}, fromBytes);
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            synchronized (SmallDisk.this) {
                free(Math.max(0, file.size() - sizeBytes));
                file.truncate(sizeBytes);
            }
        }

        @Override
        public int read(ByteBuffer dst, long position) throws IOException {
            return file.read(dst, position);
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
        public void close() throws IOException {
            file.close();
        }
    }
}
