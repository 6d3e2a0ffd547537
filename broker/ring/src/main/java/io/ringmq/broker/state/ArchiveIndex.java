package io.ringmq.broker.state;

import io.ringmq.broker.state.ArchiveCommand.ExpiredPacks;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateEntry;
import io.ringmq.store.state.StateStore;
import io.ringmq.store.state.StateStore.Direction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The family ARCHIVE of the state store. Blocks and packs are only on disk, so the length of a topic's history costs no
 * heap and no time at a start. Reads are thread-safe and see what has been written to the store.
 *
 * <pre>
 *  key                                       value
 *  'B', topic id 4, queue id 4, end offset 8  a block that has not expired
 *  'E', ring time 8, topic id 4               the position 8 before which the topic's packs expired at that time
 *  'H'                                        the last revision 8, and of the hold: physical offset 8, log retention 8
 *  'P', topic id 4, position 8                a pack that has not been released
 *  'Q', topic id 4, queue id 4                the queue's start 8, the end of its archive 8
 *  'T', topic id 4                            version 1, retention 8, revision 8, hold offset 8, two points
 * </pre>
 *
 * <p>{@link RetentionState}, {@link KeptMessages} and {@link Losses} have further keys in the family.
 *
 * @see ArchiveCommand
 */
public final class ArchiveIndex {
    static final char BLOCK = 'B';
    static final char EXPIRED = 'E';
    static final char HOLD = 'H';
    static final char PACK = 'P';
    static final char QUEUE = 'Q';
    static final char TOPIC = 'T';

    private static final int TOPIC_PREFIX_BYTES = 1 + Integer.BYTES;
    private static final int QUEUE_PREFIX_BYTES = TOPIC_PREFIX_BYTES + Integer.BYTES;

    private final StateStore store;

    ArchiveIndex(StateStore store) {
        this.store = store;
    }

    static PayloadWriter key(char kind) {
        return new PayloadWriter().putByte(kind);
    }

    static byte[] blockKey(int topicId, int queueId, long endOffset) {
        return key(BLOCK).putInt(topicId).putInt(queueId).putLong(endOffset).toBytes();
    }

    static byte[] packKey(int topicId, long position) {
        return key(PACK).putInt(topicId).putLong(position).toBytes();
    }

    static byte[] expiredKey(long sinceMs, int topicId) {
        return key(EXPIRED).putLong(sinceMs).putInt(topicId).toBytes();
    }

    /** Returns the first blocks of a queue that have messages at or after an offset, which must not be negative. */
    public List<Block> blocks(int topicId, int queueId, long offset, int maxBlocks) {
        KeyRange range =
                KeyRange.of(blockKey(topicId, queueId, offset + 1), blockKey(topicId, queueId, Long.MAX_VALUE));
        return first(range, maxBlocks, (key, value) -> decodeBlock(queueId, key, value));
    }

    /** Returns the block with the message at an offset, or else the next block, or null. */
    public @Nullable Block blockFrom(int topicId, int queueId, long offset) {
        List<Block> found = blocks(topicId, queueId, offset, 1);
        return found.isEmpty() ? null : found.get(0);
    }

    /** Returns the last block that ends at or before an offset, or null. */
    public @Nullable Block blockBefore(int topicId, int queueId, long offset) {
        StateEntry found = store.floor(Family.ARCHIVE, blockKey(topicId, queueId, offset), QUEUE_PREFIX_BYTES);
        return found == null ? null : decodeBlock(queueId, found.key(), found.value());
    }

    /**
     * Returns the first block of a queue that is not before a target, by binary search, or null if all are.
     *
     * @param isBefore is true up to some block, and false from there on
     */
    public @Nullable Block search(RetainedTopic topic, int queueId, Predicate<Block> isBefore) {
        Block found = null;
        long low = topic.start(queueId);
        long high = topic.archivedEnd(queueId);
        while (low < high) {
            long middle = (low + high) >>> 1;
            Block block = blockFrom(topic.id(), queueId, middle);
            if (block != null && isBefore.test(block)) {
                low = block.endOffset();
            } else {
                found = block == null ? found : block;
                high = block == null ? middle : Math.min(middle, block.firstOffset());
            }
        }
        return found;
    }

    private static Block decodeBlock(int queueId, byte[] key, byte[] value) {
        long endOffset = ByteBuffer.wrap(key).getLong(QUEUE_PREFIX_BYTES);
        return PayloadReader.readAll("stored block", ByteBuffer.wrap(value), in -> Block.read(queueId, endOffset, in));
    }

    /** Returns the last pack of a topic that starts at or before a position, or null if it has been released. */
    public @Nullable Pack packAt(int topicId, long position) {
        StateEntry found = store.floor(Family.ARCHIVE, packKey(topicId, position), TOPIC_PREFIX_BYTES);
        return found == null ? null : decodePack(found.value());
    }

    /** Returns the first packs after another, or after none, in the order of topic ids and positions. */
    public List<Pack> packsAfter(@Nullable Pack previous, int maxPacks) {
        byte[] from = previous == null ? packKey(0, 0) : packKey(previous.topicId(), previous.position() + 1);
        return first(KeyRange.of(from, packKey(Integer.MAX_VALUE, 0)), maxPacks, (key, value) -> decodePack(value));
    }

    /** Returns the bytes of the packs and blocks with these labels, by the position of the pack. */
    NavigableMap<Long, Integer> sizesByPack(RetainedTopic topic, List<String> labels) {
        NavigableMap<Long, Integer> sizes = new TreeMap<>();
        for (Pack pack : packsNamedBy(topic, labels)) {
            sizes.put(
                    pack.position(),
                    labels.contains(pack.label()) ? pack.sizeBytes() : blockBytes(topic, pack, labels));
        }
        return sizes;
    }

    /** Returns the packs that these labels name as a whole or in part, in the order of their positions. */
    public List<Pack> packsNamedBy(RetainedTopic topic, List<String> labels) {
        Set<String> packLabels =
                labels.stream().map(label -> label.split("-", 2)[0]).collect(Collectors.toSet());
        List<Pack> packs = new ArrayList<>();
        KeyRange range = KeyRange.prefix(key(PACK).putInt(topic.id()).toBytes());
        store.scan(Family.ARCHIVE, range, Direction.ASCENDING, (key, value) -> {
            Pack pack = decodePack(value);
            if (packLabels.contains(pack.label())) {
                packs.add(pack);
            }
            return packs.size() < packLabels.size();
        });
        return packs;
    }

    private int blockBytes(RetainedTopic topic, Pack pack, List<String> labels) {
        int bytes = 0;
        for (int queueId = 0; queueId < topic.queueCount(); queueId++) {
            for (Block block : blocksIn(topic, pack, queueId)) {
                bytes += labels.contains(pack.label(block)) ? block.sizeBytes() : 0;
            }
        }
        return bytes;
    }

    /** Returns the blocks of a queue in a pack that have not expired. */
    public List<Block> blocksIn(RetainedTopic topic, Pack pack, int queueId) {
        List<Block> blocks = new ArrayList<>();
        Block block = search(topic, queueId, each -> each.position() < pack.position());
        while (block != null && block.position() < pack.position() + pack.sizeBytes()) {
            blocks.add(block);
            block = blockFrom(topic.id(), queueId, block.endOffset());
        }
        return blocks;
    }

    private static Pack decodePack(byte[] value) {
        return PayloadReader.readAll("stored pack", ByteBuffer.wrap(value), Pack::read);
    }

    /** Returns the first of the packs that expired before a ring time and have not been released. */
    public List<ExpiredPacks> expiredBefore(long ringMs, int max) {
        return first(KeyRange.of(expiredKey(0, 0), expiredKey(Math.max(0, ringMs), 0)), max, (key, value) -> {
            ByteBuffer fields = ByteBuffer.wrap(key).position(1);
            return new ExpiredPacks(fields.getLong(), fields.getInt(), StateKeys.toLong(value));
        });
    }

    private <T> List<T> first(KeyRange range, int max, BiFunction<byte[], byte[], T> decoder) {
        List<T> found = new ArrayList<>();
        store.scan(Family.ARCHIVE, range, Direction.ASCENDING, (key, value) -> {
            found.add(decoder.apply(key, value));
            return found.size() < max;
        });
        return found;
    }

    /** Visits all entries of a kind, with each key positioned after the kind. */
    void forEach(char kind, BiConsumer<ByteBuffer, byte[]> visitor) {
        store.scan(Family.ARCHIVE, KeyRange.prefix(key(kind).toBytes()), Direction.ASCENDING, (key, value) -> {
            visitor.accept(ByteBuffer.wrap(key).position(1), value);
            return true;
        });
    }
}
