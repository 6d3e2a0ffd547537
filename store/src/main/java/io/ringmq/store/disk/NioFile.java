package io.ringmq.store.disk;

import io.ringmq.store.FatalErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * A file of {@link NioDisk}. Interrupting any thread inside a {@link FileChannel} closes the channel for all threads.
 * This class then reopens the channel and repeats the operation, which is safe because all operations are positional.
 */
final class NioFile implements DiskFile {
    private static final int STAGING_BYTES = 256 << 10;
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(1 << 20).asReadOnlyBuffer();

    /**
     * The per-thread direct buffer through which all writes go. Otherwise the JDK would allocate direct memory of the
     * same size for each heap buffer, and cache up to a thousand such buffers per thread.
     */
    private static final ThreadLocal<ByteBuffer> STAGING_BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(STAGING_BYTES));

    private final Path path;
    private final MappedChunks mapped = new MappedChunks();
    private volatile FileChannel channel;
    private volatile boolean closed;

    NioFile(Path path) throws IOException {
        this.path = path;
        this.channel = openChannel(path, true);
    }

    private static FileChannel openChannel(Path path, boolean create) throws IOException {
        return create
                ? FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE)
                : FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    @Override
    public int read(ByteBuffer dst, long position) throws IOException {
        int start = dst.position();
        int limit = dst.limit();
        // Limit the read, because the JDK caches direct memory of the size of each thread's largest read.
        int end = Math.min(limit, start + STAGING_BYTES);
        try {
            return uninterrupted(open -> {
                dst.limit(end).position(start);
                return open.read(dst, position);
            });
        } finally {
            dst.limit(limit);
        }
    }

    @Override
    public @Nullable CachedRange cached(long from, long to) {
        return mapped.cached(channel, from, to);
    }

    @Override
    public void write(ByteBuffer[] srcs, long position) throws IOException {
        int[] starts = new int[srcs.length];
        for (int i = 0; i < srcs.length; i++) {
            starts[i] = srcs[i].position();
        }
        uninterrupted(open -> {
            for (int i = 0; i < srcs.length; i++) {
                srcs[i].position(starts[i]);
            }
            gather(open, srcs, position);
            return srcs.length;
        });
    }

    private static void gather(FileChannel open, ByteBuffer[] srcs, long position) throws IOException {
        ByteBuffer staging = STAGING_BUFFER.get().clear();
        long at = position;
        for (ByteBuffer src : srcs) {
            while (src.hasRemaining()) {
                int count = Math.min(src.remaining(), staging.remaining());
                staging.put(staging.position(), src, src.position(), count).position(staging.position() + count);
                src.position(src.position() + count);
                if (!staging.hasRemaining()) {
                    at += writeAll(open, staging.flip(), at);
                    staging.clear();
                }
            }
        }
        writeAll(open, staging.flip(), at);
    }

    private static int writeAll(FileChannel open, ByteBuffer src, long position) throws IOException {
        int bytes = src.remaining();
        while (src.hasRemaining()) {
            open.write(src, position + bytes - src.remaining());
        }
        return bytes;
    }

    @Override
    public void force() throws IOException {
        uninterrupted(open -> {
            open.force(false);
            return 0;
        });
    }

    @Override
    public long size() throws IOException {
        return uninterrupted(FileChannel::size);
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
        synchronized (mapped) {
            mapped.unmapAll();
            uninterrupted(open -> open.truncate(sizeBytes));
        }
    }

    @Override
    public void preallocate(long fromBytes, long toBytes) throws IOException {
        ByteBuffer zeros = ZEROS.duplicate();
        long position = fromBytes;
        while (position < toBytes) {
            zeros.clear().limit((int) Math.min(zeros.capacity(), toBytes - position));
            long at = position;
            position += uninterrupted(open -> open.write(zeros.rewind(), at));
        }
    }

    @Override
    public void close() throws IOException {
        closed = true;
        try {
            channel.close();
        } finally {
            mapped.unmapAll();
        }
    }

    private interface Operation<T> {
        T run(FileChannel open) throws IOException;
    }

    private <T> T uninterrupted(Operation<T> operation) throws IOException {
        boolean interrupted = false;
        try {
            while (true) {
                FileChannel open = channel;
                try {
                    return operation.run(open);
                } catch (ClosedChannelException e) {
                    interrupted |= Thread.interrupted();
                    reopen(open, e);
                }
            }
        } catch (OutOfMemoryError e) {
            FatalErrors.report(e);
            throw e;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // Only the same instance counts.
    private synchronized void reopen(FileChannel seen, ClosedChannelException cause) throws IOException {
        if (closed) {
            throw cause;
        }
        if (channel == seen) {
            channel = openChannel(path, false);
        }
    }
}
