package io.ringmq.store.state;

import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the changes of a batch to families whose keys are overwritten often, so that only the last change of each key reaches
 * RocksDB. Each acknowledgement rewrites the batch of its message and the offset of its group, and a follower often applies the beginning and
 * the end of a transaction together. Not thread-safe.
 */
final class LastWrites {

    /** The held changes are passed on when they have reached this size, counting those that were replaced. */
    static final int MAX_BYTES = 256 << 10;

    private static final int CHANGE_OVERHEAD_BYTES = 160;

    private static final Set<Family> HELD = EnumSet.of(Family.META, Family.OFFSETS, Family.POPS, Family.TRANSACTIONS);

    private final Target target;
    private final Map<Key, byte @Nullable []> changes = new HashMap<>();
    private long bytes;

    /** Receives a change. The value is null for a deletion. */
    @FunctionalInterface
    interface Target {
        void change(Family family, byte[] key, byte @Nullable [] value);
    }

    private record Key(Family family, ByteBuffer bytes) {

        @SuppressWarnings("ByteBufferBackingArray") // The buffer wraps the whole array.
        byte[] array() {
            return bytes.array();
        }
    }

    LastWrites(Target target) {
        this.target = target;
    }

    /** Adds a change. The value is null for a deletion. */
    void change(Family family, byte[] key, byte @Nullable [] value) {
        if (!HELD.contains(family)) {
            target.change(family, key, value);
            return;
        }
        changes.put(new Key(family, ByteBuffer.wrap(key)), value);
        bytes += CHANGE_OVERHEAD_BYTES + key.length + (value == null ? 0 : value.length);
        if (bytes >= MAX_BYTES) {
            drain();
        }
    }

    /** Passes all held changes on. Call it before a change that they must precede, and before the batch is written. */
    void drain() {
        changes.forEach((key, value) -> target.change(key.family, key.array(), value));
        changes.clear();
        bytes = 0;
    }
}
