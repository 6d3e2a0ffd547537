package io.ringmq.broker.table;

import io.ringmq.broker.state.PayloadReader;
import io.ringmq.broker.state.PayloadWriter;
import io.ringmq.broker.state.StateCommand;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one queue in numbers. Stored as version 1 and its fields, all small.
 *
 * @param keys rows that are no tombstones
 * @param endOffset behind the last message of the queue
 * @param droppedBelow no tombstone from this offset on was dropped
 * @param markedBelow the messages below this offset had left the leader's log at {@code markedMs}
 */
record QueueFigures(
        long keys, long tombstones, long bytes, long endOffset, long droppedBelow, long markedBelow, long markedMs) {
    static final QueueFigures EMPTY = new QueueFigures(0, 0, 0, 0, 0, 0, 0);

    /** @param sign 1 for a row that comes, -1 for one that goes */
    QueueFigures counting(Slot slot, int sign) {
        return new QueueFigures(
                slot.tombstone() ? keys : keys + sign,
                slot.tombstone() ? tombstones + sign : tombstones,
                bytes + sign * slot.bytes(),
                endOffset,
                droppedBelow,
                markedBelow,
                markedMs);
    }

    QueueFigures endingAt(long offset) {
        return new QueueFigures(keys, tombstones, bytes, offset, droppedBelow, markedBelow, markedMs);
    }

    QueueFigures dropping(long offset) {
        return new QueueFigures(
                keys, tombstones, bytes, endOffset, Math.max(droppedBelow, offset + 1), markedBelow, markedMs);
    }

    QueueFigures marked(long belowOffset, long timeMs) {
        return new QueueFigures(keys, tombstones, bytes, endOffset, droppedBelow, belowOffset, timeMs);
    }

    byte[] encode() {
        return new PayloadWriter()
                .putByte(StateCommand.VERSION)
                .putSmall(keys)
                .putSmall(tombstones)
                .putSmall(bytes)
                .putSmall(endOffset)
                .putSmall(droppedBelow)
                .putSmall(markedBelow)
                .putSmall(markedMs)
                .toBytes();
    }

    static QueueFigures decode(byte @Nullable [] value) {
        return value == null
                ? EMPTY
                : PayloadReader.readVersioned(
                        "the figures of a compacted queue",
                        ByteBuffer.wrap(value),
                        in -> new QueueFigures(
                                in.getSmall(),
                                in.getSmall(),
                                in.getSmall(),
                                in.getSmall(),
                                in.getSmall(),
                                in.getSmall(),
                                in.getSmall()));
    }
}
