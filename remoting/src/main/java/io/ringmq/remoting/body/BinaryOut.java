package io.ringmq.remoting.body;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Writes a body of RingMQ's own that carries bytes of applications, which JSON would inflate. It begins with a byte for its format.
 * Numbers are big-endian. A text has its length in 2 bytes in front, bytes and lists have theirs in 4.
 */
final class BinaryOut {
    static final byte FORMAT = 1;

    private static final int MAX_TEXT_BYTES = 0xffff;
    private static final int SPARE_BYTES = 256;

    private ByteBuffer out = ByteBuffer.allocate(SPARE_BYTES).put(FORMAT);

    BinaryOut bool(boolean value) {
        room(1).put((byte) (value ? 1 : 0));
        return this;
    }

    BinaryOut integer(int value) {
        room(Integer.BYTES).putInt(value);
        return this;
    }

    BinaryOut number(long value) {
        room(Long.BYTES).putLong(value);
        return this;
    }

    BinaryOut bytes(ByteBuffer value) {
        room(Integer.BYTES + value.remaining()).putInt(value.remaining()).put(value.duplicate());
        return this;
    }

    BinaryOut text(String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_TEXT_BYTES) {
            throw new IllegalArgumentException(
                    "a text has " + bytes.length + " bytes, and the limit is " + MAX_TEXT_BYTES);
        }
        room(Short.BYTES + bytes.length).putShort((short) bytes.length).put(bytes);
        return this;
    }

    <T> BinaryOut list(List<T> items, BiConsumer<T, BinaryOut> item) {
        integer(items.size());
        items.forEach(each -> item.accept(each, this));
        return this;
    }

    ByteBuffer finish() {
        return out.flip();
    }

    private ByteBuffer room(int bytes) {
        if (out.remaining() < bytes) {
            int needed = Math.addExact(out.position(), bytes);
            out = ByteBuffer.allocate(Math.max(needed + SPARE_BYTES, out.capacity() + out.capacity() / 2))
                    .put(out.flip());
        }
        return out;
    }
}
