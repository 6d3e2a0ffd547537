package io.ringmq.store.commitlog;

import io.ringmq.store.disk.DiskFullException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The position up to which the log is known to be durable. Memory holds the exact position, and the checkpoint holds a
 * lower bound. The mark on disk never exceeds what is durable, so it is lowered before any bytes below it change.
 */
final class DurableMark implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DurableMark.class);

    private final Checkpoint checkpoint;
    private final DenseIndex index;
    private final long everyBytes;
    private final long unforcedBytes;
    private volatile ChainPoint forced;
    private volatile long truncations;

    DurableMark(Checkpoint checkpoint, DenseIndex index, long everyBytes) {
        this.checkpoint = checkpoint;
        this.index = index;
        this.everyBytes = everyBytes;
        this.unforcedBytes = checkpoint.state().unforcedBytes();
        this.forced = checkpoint.state().mark();
    }

    /** Returns the position up to which the log has been forced. */
    ChainPoint forced() {
        return forced;
    }

    /** Returns a counter that increases at the start and at the end of every truncation and reset. */
    long truncations() {
        return truncations;
    }

    synchronized CheckpointState state() {
        return checkpoint.state();
    }

    /**
     * Records that everything up to {@code point} is durable, and stores the mark if that is due. {@code
     * truncationsSeen} is the value of {@link #truncations} when the point was read. If that has changed, the call is
     * ignored, because the point may no longer exist.
     */
    synchronized void forcedTo(ChainPoint point, long truncationsSeen, boolean storeNow) throws IOException {
        if (truncations != truncationsSeen || point.index() < forced.index()) {
            return;
        }
        forced = point;
        long lagBytes = point.endOffset() - checkpoint.state().mark().endOffset();
        if (storeNow || lagBytes >= everyBytes) {
            storeIfSpace();
        }
    }

    /** Stores the mark unless it is already stored. On a full disk the old one stays, which is still a lower bound. */
    synchronized void storeIfSpace() throws IOException {
        if (checkpoint.state().mark().equals(forced)) {
            return;
        }
        try {
            // An index that is ahead of the mark is harmless, but one that is behind it would have to be rebuilt.
            index.force();
            checkpoint.write(checkpoint.state().withMark(forced));
        } catch (DiskFullException e) {
            LOG.debug("The durable mark is stored later", e);
        }
    }

    /**
     * Prepares a truncation. Call this before the {@code bytes} of the entries after {@code kept} are overwritten. If
     * that is more than is ever written between two forces, recovery must draw no conclusions from the distance between
     * damaged and intact frames until {@link #truncated()} is called.
     */
    synchronized void truncatingTo(ChainPoint kept, long bytes) throws IOException {
        // The order matters. A reader that has seen the truncation begin must not take the old mark for the end of the
        // intact data.
        if (forced.index() > kept.index()) {
            forced = kept;
        }
        truncations++;
        CheckpointState state = checkpoint.state();
        boolean markMoves = state.mark().index() > kept.index();
        if (markMoves || bytes > unforcedBytes) {
            CheckpointState truncating =
                    state.withUnforcedBytes(bytes > unforcedBytes ? Long.MAX_VALUE : unforcedBytes);
            checkpoint.replace(markMoves ? truncating.withMark(kept) : truncating);
        }
    }

    /** Completes a truncation. Call this once the entries announced by {@link #truncatingTo} are gone. */
    synchronized void truncated() throws IOException {
        truncations++;
        if (checkpoint.state().unforcedBytes() != unforcedBytes) {
            checkpoint.replace(checkpoint.state().withUnforcedBytes(unforcedBytes));
        }
    }

    /** Records that Raft may read only the entries after {@code first}, which must be durable. */
    synchronized void firstMovedTo(ChainPoint first) throws IOException {
        index.force();
        checkpoint.replace(checkpoint.state().withFirst(first).withMark(forced));
    }

    /** Prepares a reset. Call this before the reset deletes anything. */
    synchronized void resettingTo(ChainPoint start) throws IOException {
        truncations++;
        forced = start;
        checkpoint.replace(checkpoint.state().resettingTo(start));
    }

    synchronized void resetDone() throws IOException {
        checkpoint.replace(checkpoint.state().resetDone());
        truncations++;
    }

    @Override
    public synchronized void close() throws IOException {
        checkpoint.close();
    }
}
