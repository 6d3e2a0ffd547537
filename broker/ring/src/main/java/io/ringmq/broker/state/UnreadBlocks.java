package io.ringmq.broker.state;

import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.store.CacheSize;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The decompressed blocks in which readers of packs have stopped, by the physical offset of the next message. A consumer's next request
 * begins there. The message at a position never changes, so a block stays valid when its pack is replaced. Thread-safe.
 */
final class UnreadBlocks {

    /** The size beyond which the oldest blocks are dropped. */
    static final int MAX_BYTES = CacheSize.BYTES;

    private static final int OVERHEAD_BYTES = 160;

    private final SequencedMap<Long, ByteBuffer> blocks = new LinkedHashMap<>();
    private long bytes;

    /** Keeps a block that is positioned at its next message, if it has one. */
    synchronized void put(ByteBuffer block) {
        if (block.hasRemaining() && heapBytes(block) <= MAX_BYTES / 2) {
            bytes += heapBytes(block)
                    - heapBytes(blocks.put(MessageLayout.physicalOffset(block, block.position()), block));
        }
        while (bytes > MAX_BYTES) {
            bytes -= heapBytes(blocks.pollFirstEntry().getValue());
        }
    }

    /** Removes and returns the block whose next message was at a physical offset, or returns null. */
    synchronized @Nullable ByteBuffer take(long physicalOffset) {
        ByteBuffer block = blocks.remove(physicalOffset);
        bytes -= heapBytes(block);
        return block;
    }

    private static int heapBytes(@Nullable ByteBuffer block) {
        return block == null ? 0 : OVERHEAD_BYTES + block.capacity();
    }
}
