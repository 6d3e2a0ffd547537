package io.ringmq.broker.state;

import io.ringmq.store.queue.QueueEntry;
import java.util.List;

/** Reads the messages of archived blocks. Thread-safe. */
@FunctionalInterface
public interface BlockSource {

    /**
     * Returns messages of a block, as entries that carry them.
     *
     * @param fromOffset an offset in the block
     * @param maxEntries at least 1
     * @throws io.ringmq.broker.call.RefusedException if the block cannot be read now, or has to be fetched first
     */
    List<QueueEntry> read(RetainedTopic topic, Block block, long fromOffset, int maxEntries);
}
