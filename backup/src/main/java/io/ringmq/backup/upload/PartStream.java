package io.ringmq.backup.upload;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** A stream of parts that are fetched one at a time. */
abstract class PartStream extends InputStream {
    /** The size of a part. It is below the size at which G1 treats an array as humongous. */
    static final int PART_BYTES = 256 << 10;

    private ByteBuffer part = ByteBuffer.allocate(0);

    /** Returns the next part, which is empty at the end. */
    abstract ByteBuffer next() throws IOException;

    @Override
    public int read() throws IOException {
        return fill() ? part.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (length > 0 && !fill()) {
            return -1;
        }
        int count = Math.min(length, part.remaining());
        part.get(bytes, offset, count);
        return count;
    }

    private boolean fill() throws IOException {
        if (!part.hasRemaining()) {
            part = next();
        }
        return part.hasRemaining();
    }
}
