package io.ringmq.broker.state;

import com.github.luben.zstd.Zstd;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.store.BytesRead;
import io.ringmq.store.disk.DiskFile;
import io.ringmq.store.state.StateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An open {@link LocalPack}. The file has {@link BlockFrames}, and then a directory in a frame that Zstandard skips:
 *
 * <pre>
 *  for each block:                      position 4, size 4, size of its messages 4, CRC-32C 4
 *  for each message, by physical offset: physical offset 8, block 4
 *  number of blocks 4, number of messages 4, size of the messages 8, CRC-32C 4 of the frame up to here
 * </pre>
 *
 * <p>Every method throws an {@link IOException} if the file is damaged. Not thread-safe.
 */
public final class PackFile implements AutoCloseable {
    static final int BLOCK_ENTRY_BYTES = 4 * Integer.BYTES;
    static final int MESSAGE_ENTRY_BYTES = Long.BYTES + Integer.BYTES;
    static final int TRAILER_BYTES = 3 * Integer.BYTES + Long.BYTES;

    /** A search reads this many entries of the directory at once, which costs about as much as reading two one by one. */
    private static final int SCANNED_ENTRIES = 512;

    /** More than a block of the largest message. */
    private static final int MAX_BLOCK_BYTES = 32 << 20;

    private final LocalPack pack;
    private final DiskFile file;
    private final int blocks;
    private final int messages;
    private final long plainBytes;

    private ByteBuffer block = ByteBuffer.allocate(0);

    private int blockNumber = -1;

    private PackFile(LocalPack pack, DiskFile file) throws IOException {
        this.pack = pack;
        this.file = file;
        ByteBuffer trailer = read(pack.sizeBytes() - TRAILER_BYTES, TRAILER_BYTES);
        blocks = trailer.getInt();
        messages = trailer.getInt();
        plainBytes = trailer.getLong();
        require(blocks > 0 && messages >= blocks && messages <= PackWriter.MAX_MESSAGES && blocksAt() > 0);
    }

    static PackFile open(StateFiles files, LocalPack pack) throws IOException {
        DiskFile file = files.open(pack.name());
        try {
            return new PackFile(pack, file);
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    LocalPack pack() {
        return pack;
    }

    public int blocks() {
        return blocks;
    }

    public int messages() {
        return messages;
    }

    /** Returns the size of the messages before compression. */
    public long plainBytes() {
        return plainBytes;
    }

    private long messagesAt() {
        return pack.sizeBytes() - TRAILER_BYTES - (long) MESSAGE_ENTRY_BYTES * messages;
    }

    private long blocksAt() {
        return messagesAt() - (long) BLOCK_ENTRY_BYTES * blocks;
    }

    /** Returns the message that was at a physical offset, or null. The result shares the bytes of its block. */
    @Nullable
    ByteBuffer message(long physicalOffset) throws IOException {
        // A reader of a queue usually continues in the same block.
        ByteBuffer next = find(block, physicalOffset);
        int number = next == null ? blockOf(physicalOffset) : -1;
        if (number < 0) {
            return next;
        }
        if (number != blockNumber) {
            ByteBuffer entry = blockEntry(number);
            byte[] frame = frame(entry);
            block = BlockFrames.decompress(frame, 0, frame.length, entry.getInt(2 * Integer.BYTES));
            blockNumber = number;
        }
        block.rewind();
        ByteBuffer found = find(block, physicalOffset);
        require(found != null);
        return found;
    }

    /** Returns the block that was read last, positioned after the message that was found last. */
    ByteBuffer block() {
        return block;
    }

    /** Finds a message in the rest of a block, and positions the block after it. */
    static @Nullable ByteBuffer find(ByteBuffer block, long physicalOffset) throws IOException {
        for (int at = block.position(); at < block.limit(); at += block.getInt(at)) {
            int size = block.getInt(at);
            if (size <= 0 || size > block.limit() - at) {
                throw new IOException("a block of a pack is damaged");
            }
            if (MessageLayout.physicalOffset(block, at) == physicalOffset) {
                block.position(at + size);
                return block.slice(at, size);
            }
        }
        return null;
    }

    private int blockOf(long physicalOffset) throws IOException {
        int low = 0;
        int high = messages;
        while (high - low > SCANNED_ENTRIES) {
            int middle = (low + high) >>> 1;
            if (messageEntries(middle, middle + 1).getLong() <= physicalOffset) {
                low = middle;
            } else {
                high = middle;
            }
        }
        for (ByteBuffer entries = messageEntries(low, high); entries.hasRemaining(); ) {
            long found = entries.getLong();
            int number = entries.getInt();
            if (found == physicalOffset) {
                return number;
            }
        }
        return -1;
    }

    private ByteBuffer messageEntries(int from, int to) throws IOException {
        return read(messagesAt() + (long) MESSAGE_ENTRY_BYTES * from, MESSAGE_ENTRY_BYTES * (to - from));
    }

    private ByteBuffer blockEntry(int number) throws IOException {
        require(number < blocks);
        return read(blocksAt() + (long) BLOCK_ENTRY_BYTES * number, BLOCK_ENTRY_BYTES);
    }

    private byte[] frame(ByteBuffer entry) throws IOException {
        int position = entry.getInt();
        int size = entry.getInt();
        int plain = entry.getInt();
        require(size > 0 && size <= MAX_BLOCK_BYTES);
        byte[] frame = bytes(position, size);
        require(BlockFrames.checksum(frame, 0, size) == entry.getInt() && Zstd.getFrameContentSize(frame) == plain);
        BytesRead.add(plain);
        return frame;
    }

    /** Verifies a block, and returns its size. */
    public int verifyBlock(int number) throws IOException {
        return frame(blockEntry(number)).length;
    }

    public void verifyDirectory() throws IOException {
        long start = blocksAt() - BlockFrames.SKIPPABLE_HEADER_BYTES;
        byte[] directory = bytes(start, (int) (pack.sizeBytes() - start));
        int checked = directory.length - Integer.BYTES;
        require(BlockFrames.checksum(directory, 0, checked)
                == ByteBuffer.wrap(directory).getInt(checked));
    }

    private ByteBuffer read(long position, int bytes) throws IOException {
        return ByteBuffer.wrap(bytes(position, bytes));
    }

    private byte[] bytes(long position, int bytes) throws IOException {
        require(position >= 0);
        ByteBuffer buffer = ByteBuffer.allocate(bytes);
        while (buffer.hasRemaining()) {
            require(file.read(buffer, position + buffer.position()) >= 0);
        }
        return buffer.array();
    }

    private void require(boolean isIntact) throws IOException {
        if (!isIntact) {
            throw new IOException("the pack " + pack.name() + " is damaged");
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
