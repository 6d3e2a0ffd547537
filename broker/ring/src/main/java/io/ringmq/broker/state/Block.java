package io.ringmq.broker.state;

/**
 * Consecutive messages of one queue, compressed together in a {@link Pack}.
 *
 * @param firstOffset the queue offset of the first message
 * @param endOffset the queue offset after the last message
 * @param position the position of the block among the archived bytes of its topic
 * @param sizeBytes the compressed size
 * @param plainBytes the size of the messages
 * @param checksum the CRC-32C of the compressed bytes
 * @param storeTimes the store times of the first and the last message
 * @param physicalOffsets the positions that the first and the last message had in the log
 */
public record Block(
        int queueId,
        long firstOffset,
        long endOffset,
        long position,
        int sizeBytes,
        int plainBytes,
        int checksum,
        Span storeTimes,
        Span physicalOffsets) {

    /** A value of the first and of the last message. */
    public record Span(long first, long last) {}

    /** Estimates the store time of a message. The result is exact for the first and the last one. */
    long estimateStoreTimeMs(long offset) {
        double share = (double) (offset - firstOffset) / Math.max(1, endOffset - 1 - firstOffset);
        return storeTimes.first + Math.round(share * (storeTimes.last - storeTimes.first));
    }

    /** Writes the fields other than queue id and end offset. All but the checksum are varints. */
    PayloadWriter write(PayloadWriter out) {
        return out.putVarLong(endOffset - firstOffset)
                .putVarLong(position)
                .putVarLong(sizeBytes)
                .putVarLong(plainBytes)
                .putInt(checksum)
                .putVarLong(storeTimes.first)
                .putVarLong(storeTimes.last - storeTimes.first)
                .putVarLong(physicalOffsets.first)
                .putVarLong(physicalOffsets.last - physicalOffsets.first);
    }

    static Block read(int queueId, long endOffset, PayloadReader in) {
        return new Block(
                queueId,
                endOffset - in.getVarLong(),
                endOffset,
                in.getVarLong(),
                in.getVarInt(),
                in.getVarInt(),
                in.getInt(),
                readSpan(in),
                readSpan(in));
    }

    private static Span readSpan(PayloadReader in) {
        long first = in.getVarLong();
        return new Span(first, first + in.getVarLong());
    }
}
