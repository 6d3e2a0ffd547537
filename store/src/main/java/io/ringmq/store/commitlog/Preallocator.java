package io.ringmq.store.commitlog;

import io.ringmq.store.disk.DiskFullException;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps zero-filled space beyond the end of the log in {@link FlushMode#SYNC}. The zeros are forced, so an append
 * changes neither the size nor the extents of a file, and its force needs no journal commit. The background task works
 * in steps. An append that overtakes it allocates the space it needs itself.
 *
 * <p>Nothing is preallocated while writes are large, as on a replica that is catching up. One journal commit for that
 * many bytes costs less than writing them twice.
 *
 * <p>The background task pauses on a nearly full disk, whose last space other files may need more.
 *
 * <p>In {@link FlushMode#ASYNC} nothing waits for a force, so files simply grow with their appends. Preallocation would
 * cost as much as it saves, in bursts that stall everything else on the machine.
 */
final class Preallocator {
    private static final Logger LOG = LoggerFactory.getLogger(Preallocator.class);
    private static final int STEP_BYTES = 4 << 20;
    private static final int BLOCK_BYTES = 4096;
    private static final int INLINE_STEP_BYTES = 1 << 20;

    /** This is slightly less than a full request from the leader, or a full part of a copy. */
    private static final int LARGE_WRITE_BYTES = 768 << 10;

    private final SegmentSet segments;
    private final int aheadBytes;
    private final boolean filling;
    private final Executor background;
    private final Consumer<IOException> onFailure;
    private volatile long end;
    private volatile boolean closed;
    private volatile boolean scheduled;
    private volatile boolean lastWriteWasLarge;

    Preallocator(SegmentSet segments, CommitLogOptions options, Executor background, Consumer<IOException> onFailure) {
        this.segments = segments;
        this.aheadBytes =
                (int) Math.min(options.preallocateBytes(), segments.layout().segmentBytes());
        this.filling = options.flushMode() == FlushMode.SYNC;
        this.background = background;
        this.onFailure = onFailure;
    }

    /**
     * Returns the segment for a write to {@code [from, to)}, and ensures that no zeros will overwrite that range. The
     * range must lie within one segment.
     */
    Segment segmentFor(long from, long to) throws IOException {
        lastWriteWasLarge = to - from >= Math.min(LARGE_WRITE_BYTES, aheadBytes);
        Segment segment = segments.segmentAt(from);
        if (segment != null && segment.allocatedEnd() >= to) {
            return segment;
        }
        return allocate(from, to);
    }

    private synchronized Segment allocate(long from, long to) throws IOException {
        SegmentLayout layout = segments.layout();
        Segment segment = segments.create(layout.baseOf(from));
        long step = Math.min(INLINE_STEP_BYTES, aheadBytes);
        long needed = to - segment.baseOffset();
        try {
            if (!lastWriteWasLarge) {
                fill(segment, Math.min(layout.segmentBytes(), roundUp(needed, step)));
            }
        } catch (DiskFullException e) {
            LOG.debug("No space for zeros; the write itself may still fit", e);
            segment.allocatedTo(Math.max(segment.file().size(), segment.allocatedBytes()));
        }
        segment.allocatedTo(Math.max(needed, segment.allocatedBytes()));
        return segment;
    }

    private static long roundUp(long bytes, long multiple) {
        return (bytes + multiple - 1) / multiple * multiple;
    }

    private void fill(Segment segment, long toBytes) throws IOException {
        if (segment.allocatedBytes() < toBytes) {
            if (filling) {
                segment.file().preallocate(segment.allocatedBytes(), toBytes);
                segment.file().force();
            }
            segment.allocatedTo(toBytes);
        }
    }

    /**
     * Records the new end of the log, and starts the background task if less than half of the preallocated space is
     * left.
     */
    void onEndMoved(long endOffset) {
        end = endOffset;
        if (filling && !lastWriteWasLarge && !scheduled && !closed && preallocatedAhead(endOffset) < aheadBytes / 2) {
            scheduled = true;
            background.execute(this::run);
        }
    }

    private long preallocatedAhead(long from) {
        long at = from;
        while (at - from < aheadBytes) {
            Segment segment = segments.segmentAt(at);
            if (segment == null) {
                break;
            }
            at = Math.max(at, segment.allocatedEnd());
            if (segment.allocatedBytes() < segments.layout().segmentBytes()) {
                break;
            }
        }
        return at - from;
    }

    private void run() {
        scheduled = false;
        try {
            while (step()) {}
        } catch (DiskFullException e) {
            LOG.debug("No space for zeros; appends allocate what they need", e);
        } catch (IOException e) {
            onFailure.accept(e);
        }
    }

    /** Preallocates one more step. Returns false if there are enough zeros, or the disk is nearly full. */
    private synchronized boolean step() throws IOException {
        long ahead = closed || lastWriteWasLarge ? aheadBytes : preallocatedAhead(end);
        if (ahead >= aheadBytes || segments.usableBytes() < 2L * aheadBytes) {
            return false;
        }
        SegmentLayout layout = segments.layout();
        Segment segment = segments.create(layout.baseOf(end + ahead));
        long from = segment.allocatedBytes();
        long to = from + Math.min(STEP_BYTES, aheadBytes - ahead);
        fill(segment, Math.min(layout.segmentBytes(), roundUp(to, BLOCK_BYTES)));
        return true;
    }

    /** Deletes every segment, so that the log continues at {@code endOffset}. */
    synchronized void startOver(long endOffset) throws IOException {
        segments.delete(0, Long.MAX_VALUE);
        end = endOffset;
    }

    /** Stops the background task. It writes nothing after this method returns. */
    synchronized void close() {
        closed = true;
    }
}
