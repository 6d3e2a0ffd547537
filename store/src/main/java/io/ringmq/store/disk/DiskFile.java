package io.ringmq.store.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An open file, addressed by absolute positions. Reads may run concurrently with writes and with each other. A read
 * that overlaps a write in progress may see any mixture of old and new bytes.
 *
 * <p>If {@link #force()} or a write fails, the caller must treat everything written since the last successful force as
 * lost, and must not force again. An operating system may report the failure once and then mark the lost pages as
 * clean.
 */
public interface DiskFile extends AutoCloseable {

    /** The unit in which {@link #cached} looks at a file. */
    int CACHED_CHUNK_BYTES = 8 << 20;

    /** A part of a file that was in memory a moment ago. */
    @FunctionalInterface
    interface CachedRange {

        /** Fills {@code dst} without a system call. Returns false, and leaves its position unchanged, if the caller must {@link #read}. */
        boolean copy(ByteBuffer dst, long position);
    }
    /** Reads up to {@code dst.remaining()} bytes; returns their number, or -1 when {@code position} is at or after the end. */
    int read(ByteBuffer dst, long position) throws IOException;

    /**
     * Prepares many short reads in a range, which must follow at once. Returns null if the range is not in memory. The file must have
     * its final size, or reach at least {@link #CACHED_CHUNK_BYTES} beyond the range.
     */
    default @Nullable CachedRange cached(long from, long to) {
        return null;
    }

    /** Writes the remaining bytes of all buffers, in order, from {@code position}; returns when all are written. */
    void write(ByteBuffer[] srcs, long position) throws IOException;

    /** Makes everything written so far durable, the size included. */
    void force() throws IOException;

    /** Returns the current size in bytes. */
    long size() throws IOException;

    /** Shortens the file to {@code sizeBytes}; longer or equal sizes change nothing. Durable after {@link #force()}. */
    void truncate(long sizeBytes) throws IOException;

    /**
     * Physically writes zeros over {@code [fromBytes, toBytes)}. Once they are forced, later writes there need no new
     * blocks and no size change.
     */
    void preallocate(long fromBytes, long toBytes) throws IOException;

    /** Closes only this handle. Later operations on it fail with {@link java.nio.channels.ClosedChannelException}. */
    @Override
    void close() throws IOException;
}
