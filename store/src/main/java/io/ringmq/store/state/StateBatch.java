package io.ringmq.store.state;

/**
 * A batch of changes that a store applies atomically, in the order in which they were added, so a later change of a key
 * wins. The caller must not change an array that it has passed. Not thread-safe. A batch belongs to the store that created it, and the caller must close it after the write.
 */
public interface StateBatch extends AutoCloseable {

    void put(Family family, byte[] key, byte[] value);

    /** Removes a key; nothing happens if it is absent. */
    void delete(Family family, byte[] key);

    /** Removes the keys of a range, including those that this batch has put earlier. */
    void deleteRange(Family family, KeyRange range);

    /**
     * Applies the changes now without changing the store's applied index. Use this only for what a replica decides on its own,
     * such as deleting data that readers cannot distinguish from absent data. It may be called concurrently with the store's writing thread.
     */
    void prune();

    @Override
    void close();
}
