package io.ringmq.store.state;

import io.ringmq.store.BytesRead;
import java.nio.file.Path;

/**
 * An ordered key-value store without a log of its own. Written batches are readable immediately and durable after a
 * flush. Whatever a crash loses is replayed from the replicated log, starting after {@link #appliedIndex()}. That index
 * is written in the same batches, so it always matches the data.
 *
 * <p>One thread writes and flushes. Any thread may read, and within one call sees either all or none of a batch. Every
 * method throws {@link StateStoreException} if the disk fails or the store is closed.
 */
public interface StateStore extends StateReader, AutoCloseable {

    /** Receives entries of a scan. */
    @FunctionalInterface
    interface Visitor {
        /**
         * Called with each entry in turn; the arrays belong to the visitor. Must not call the store.
         *
         * @return false to end the scan
         */
        boolean visit(byte[] key, byte[] value);

        /** Returns a wrapper of this visitor that counts the visited entries in {@link BytesRead}. */
        default Visitor counted() {
            return (key, value) -> {
                BytesRead.addEntry(key.length + value.length);
                return visit(key, value);
            };
        }
    }

    /** The order in which a scan visits keys. */
    enum Direction {
        ASCENDING,
        DESCENDING
    }

    /** Returns the files that belong to this state. */
    StateFiles files();

    /** Returns an empty batch, which the caller must close. */
    StateBatch newBatch();

    /**
     * Makes the changes of a batch visible, together with the applied index. They are not durable before the next
     * flush.
     *
     * @param appliedIndex the log index up to which the state now reflects the log; never smaller than before
     */
    void write(StateBatch batch, long appliedIndex);

    /** Returns the index of the last write, or 0 in a new store. */
    long appliedIndex();

    /** Makes everything written durable. The log is forced first; see the implementation. */
    void flush();

    /**
     * Returns a view of the current contents, including all earlier writes. It is cheap to create, and the caller must
     * close it.
     */
    FrozenState freeze();

    /**
     * Flushes the store and writes a copy of it, as the basis of a snapshot, to a directory that must not exist yet.
     */
    void checkpoint(Path directory);

    /** Releases resources without a flush. Call {@link #flush} first to avoid a replay at the next startup. */
    @Override
    void close();
}
