package io.ringmq.broker.state;

import com.github.luben.zstd.Zstd;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** The frames of which every pack consists. {@code zstd -d} turns a pack into its messages, which name their topic, queue and offset. */
public final class BlockFrames {
    /** The size of the header of a frame that Zstandard skips. */
    public static final int SKIPPABLE_HEADER_BYTES = 2 * Integer.BYTES;

    private static final int SKIPPABLE_MAGIC = 0x184D2A50;

    private BlockFrames() {}

    /** Returns the frame of a block, whose messages are in a buffer with an array. */
    public static byte[] compress(ByteBuffer messages, int level) {
        byte[] buffer = new byte[Math.toIntExact(Zstd.compressBound(messages.remaining()))];
        long bytes = Zstd.compressByteArray(
                buffer,
                0,
                buffer.length,
                messages.array(),
                messages.arrayOffset() + messages.position(),
                messages.remaining(),
                level);
        return Arrays.copyOf(buffer, Math.toIntExact(bytes));
    }

    /** Returns the messages of a frame whose checksum has been verified. */
    public static ByteBuffer decompress(byte[] frames, int index, int sizeBytes, int plainBytes) {
        byte[] messages = new byte[plainBytes];
        Zstd.decompressByteArray(messages, 0, plainBytes, frames, index, sizeBytes);
        return ByteBuffer.wrap(messages);
    }

    /** Returns an empty frame of a total size that Zstandard skips. */
    public static byte[] skippable(int bytes) {
        byte[] frame = new byte[bytes];
        ByteBuffer.wrap(frame)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(SKIPPABLE_MAGIC)
                .putInt(bytes - SKIPPABLE_HEADER_BYTES);
        return frame;
    }

    public static int checksum(byte[] bytes, int index, int size) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, index, size);
        return (int) checksum.getValue();
    }
}
