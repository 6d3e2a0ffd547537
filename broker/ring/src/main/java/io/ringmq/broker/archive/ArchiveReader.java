package io.ringmq.broker.archive;

import io.ringmq.backup.store.ObjectStore;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.state.ArchiveIndex;
import io.ringmq.broker.state.Block;
import io.ringmq.broker.state.BlockSource;
import io.ringmq.broker.state.Pack;
import io.ringmq.broker.state.RetainedTopic;
import io.ringmq.broker.state.SharedState;
import io.ringmq.store.queue.QueueEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the archive of a ring that is not running, such as one from a backup. Each read waits for the store. Not
 * thread-safe.
 */
public final class ArchiveReader implements BlockSource {
    private final ArchiveIndex index;
    private final PackStore packs;
    private @Nullable Block lastBlock;
    private ByteBuffer messages = ByteBuffer.allocate(0);

    /** @param ring the name of the ring's directory in the store */
    public ArchiveReader(ObjectStore store, String ring, SharedState state) {
        index = state.archive().index();
        packs = new PackStore(store, ring, state.history());
    }

    /**
     * {@inheritDoc}
     *
     * @throws UncheckedIOException if the store fails
     */
    @Override
    public List<QueueEntry> read(RetainedTopic topic, Block block, long fromOffset, int maxEntries) {
        if (!block.equals(lastBlock)) {
            messages = fetch(topic, block);
            lastBlock = block;
        }
        return PackBuilder.entries(
                messages, block.firstOffset(), fromOffset, Math.min(block.endOffset(), fromOffset + maxEntries));
    }

    private ByteBuffer fetch(RetainedTopic topic, Block block) {
        Pack pack = Objects.requireNonNull(index.packAt(topic.id(), block.position()));
        byte[] frame;
        try {
            frame = packs.read(pack, block.position() - pack.position(), block.sizeBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ByteBuffer unpacked = frame == null ? null : PackBuilder.unpack(block, frame, 0);
        if (unpacked == null) {
            throw new RefusedException(
                    Refusal.Reason.DAMAGED,
                    DamageReport.cause(
                                    topic,
                                    DamageReport.offsets(block, block),
                                    packs.name(pack),
                                    frame == null ? "is missing" : "is damaged")
                            + "; its label is " + (frame == null ? pack.label() : pack.label(block)));
        }
        return unpacked;
    }
}
