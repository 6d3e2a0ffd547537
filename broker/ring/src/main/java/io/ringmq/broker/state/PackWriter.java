package io.ringmq.broker.state;

import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.store.disk.DiskFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Writes a {@link PackFile}. The heap holds one block and the directory. Not thread-safe. */
public final class PackWriter implements AutoCloseable {
    /** The most messages in a pack, which bounds the directory to about 2 MiB of heap. */
    public static final int MAX_MESSAGES = 1 << 16;

    /** The size of a block's messages, except that a block has at least one. A read decompresses a whole block. */
    private static final int BLOCK_BYTES = 64 << 10;

    private static final int COMPRESSION_LEVEL = 1;

    /** The file is forced in steps, because the forces of the log queue behind it. */
    private static final int FORCE_EVERY_BYTES = 2 << 20;

    private final DiskFile file;
    private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    private final ByteArrayOutputStream blockEntries = new ByteArrayOutputStream();

    /** The physical offsets of the messages and the numbers of their blocks, in the order of writing. */
    private final long[] positions;

    private final int[] blockNumbers;
    private long[] sorted = {};
    private int messages;
    private int blocks;
    private int sizeBytes;
    private long plainBytes;

    PackWriter(DiskFile file, int maxMessages) {
        this.file = file;
        positions = new long[maxMessages];
        blockNumbers = new int[maxMessages];
    }

    public boolean isEmpty() {
        return messages == 0;
    }

    /** Adds messages in wire layout that have their offsets, from a buffer with an array. */
    public void add(ByteBuffer stamped) throws IOException {
        for (int at = stamped.position(); at < stamped.limit(); at += stamped.getInt(at)) {
            ByteBuffer message = stamped.slice(at, stamped.getInt(at));
            if (message.remaining() > block.remaining()) {
                endBlock();
            }
            positions[messages] = MessageLayout.physicalOffset(message, 0);
            blockNumbers[messages++] = blocks;
            if (message.remaining() > BLOCK_BYTES) {
                writeBlock(message);
            } else {
                block.put(message);
            }
        }
    }

    private void endBlock() throws IOException {
        if (block.position() > 0) {
            writeBlock(block.flip());
            block.clear();
        }
    }

    private void writeBlock(ByteBuffer plain) throws IOException {
        byte[] frame = BlockFrames.compress(plain, COMPRESSION_LEVEL);
        blockEntries.writeBytes(ByteBuffer.allocate(PackFile.BLOCK_ENTRY_BYTES)
                .putInt(sizeBytes)
                .putInt(frame.length)
                .putInt(plain.remaining())
                .putInt(BlockFrames.checksum(frame, 0, frame.length))
                .array());
        blocks++;
        plainBytes += plain.remaining();
        write(frame);
    }

    private void write(byte[] bytes) throws IOException {
        file.write(new ByteBuffer[] {ByteBuffer.wrap(bytes)}, sizeBytes);
        int before = sizeBytes;
        sizeBytes = Math.addExact(before, bytes.length);
        if (sizeBytes / FORCE_EVERY_BYTES != before / FORCE_EVERY_BYTES) {
            file.force();
        }
    }

    /** Writes the directory, makes the file durable, and returns its size. */
    long finish() throws IOException {
        endBlock();
        sorted = Arrays.copyOf(positions, messages);
        Arrays.sort(sorted);
        byte[] frame = BlockFrames.skippable(BlockFrames.SKIPPABLE_HEADER_BYTES
                + blockEntries.size()
                + PackFile.MESSAGE_ENTRY_BYTES * messages
                + PackFile.TRAILER_BYTES);
        ByteBuffer directory = ByteBuffer.wrap(frame)
                .position(BlockFrames.SKIPPABLE_HEADER_BYTES)
                .put(blockEntries.toByteArray());
        for (int i = 0; i < messages; i++) {
            int at = directory.position() + PackFile.MESSAGE_ENTRY_BYTES * Arrays.binarySearch(sorted, positions[i]);
            directory.putLong(at, positions[i]).putInt(at + Long.BYTES, blockNumbers[i]);
        }
        directory
                .position(directory.limit() - PackFile.TRAILER_BYTES)
                .putInt(blocks)
                .putInt(messages)
                .putLong(plainBytes);
        directory.putInt(BlockFrames.checksum(frame, 0, directory.position()));
        write(frame);
        file.force();
        return sizeBytes;
    }

    /** Returns whether the finished pack has the message at a physical offset. */
    public boolean contains(long physicalOffset) {
        return Arrays.binarySearch(sorted, physicalOffset) >= 0;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
