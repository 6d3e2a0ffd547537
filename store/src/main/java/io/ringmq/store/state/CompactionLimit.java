package io.ringmq.store.state;

import java.io.File;
import java.nio.file.Path;
import org.rocksdb.Env;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;

/**
 * Keeps RocksDB from beginning a compaction that a full disk cannot hold. After a compaction has failed, the next atomic
 * flush fails too, and stops all writes until RocksDB has recovered and begun the compaction again. Thread-safe.
 */
final class CompactionLimit implements AutoCloseable {
    /** With this much free, a compaction is tried whatever its input, since most of that may be garbage. */
    private static final long ROOMY_BYTES = 64 << 20;

    /** The space that is left for the small files of a snapshot. */
    private static final long SLACK_BYTES = 512 << 10;

    /** RocksDB fails a flush at its limit of space. The limit is thus out of reach, and its buffer for compactions varies. */
    private static final long UNREACHABLE_BYTES = 1L << 60;

    private final File directory;
    private final SstFileManager files;
    private volatile boolean hasLackedSpace;
    private volatile boolean isLimited;

    CompactionLimit(Path directory) {
        this.directory = directory.toFile();
        try {
            files = new SstFileManager(Env.getDefault());
        } catch (RocksDBException e) {
            throw new StateStoreException("cannot open the state in " + directory, e);
        }
        files.setMaxAllowedSpaceUsage(UNREACHABLE_BYTES);
        update();
    }

    SstFileManager files() {
        return files;
    }

    /** Records that RocksDB has found the disk full. From then on, every compaction must fit. */
    void lackedSpace() {
        hasLackedSpace = true;
    }

    /** Adapts the limit to the free space. Files that RocksDB writes later count against it. */
    synchronized void update() {
        long freeBytes = directory.getUsableSpace();
        isLimited = hasLackedSpace || freeBytes < ROOMY_BYTES;
        long allowedBytes = files.getTotalSize() + freeBytes - SLACK_BYTES;
        files.setCompactionBufferSize(isLimited ? Math.max(0, UNREACHABLE_BYTES - allowedBytes) : 0);
    }

    /** Returns whether compactions may be waiting for disk space. */
    boolean isLimited() {
        return isLimited;
    }

    @Override
    public void close() {
        files.close();
    }
}
