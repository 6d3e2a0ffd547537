package io.ringmq.broker.state;

import io.ringmq.store.record.MalformedRecordException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Reads what {@link PayloadWriter} wrote. Any malformed input causes a {@link MalformedRecordException}. */
public final class PayloadReader {

    private final ByteBuffer in;

    private PayloadReader(ByteBuffer in) {
        this.in = in;
    }

    /**
     * Reads a complete payload.
     *
     * @param description the name of the payload in error messages
     */
    public static <T> T readAll(String description, ByteBuffer payload, Function<PayloadReader, T> fields) {
        PayloadReader reader = new PayloadReader(payload.duplicate());
        try {
            T value = fields.apply(reader);
            if (reader.in.hasRemaining()) {
                throw new MalformedRecordException(description + ": " + reader.in.remaining() + " bytes too many");
            }
            return value;
        } catch (BufferUnderflowException e) {
            throw malformed(description + " is cut short", e);
        } catch (IllegalArgumentException e) {
            throw malformed(description + ": " + e.getMessage(), e);
        }
    }

    /** Like {@link #readAll}, for a payload that begins with {@link StateCommand#VERSION}. */
    public static <T> T readVersioned(String description, ByteBuffer payload, Function<PayloadReader, T> fields) {
        return readAll(description, payload, in -> {
            in.version(StateCommand.VERSION);
            return fields.apply(in);
        });
    }

    private static MalformedRecordException malformed(String message, RuntimeException cause) {
        MalformedRecordException malformed = new MalformedRecordException(message);
        malformed.initCause(cause);
        return malformed;
    }

    public void version(int known) {
        int version = in.get();
        if (version != known) {
            throw new IllegalArgumentException("format version " + version + " is not known here, only " + known);
        }
    }

    /** Returns whether any bytes remain. */
    public boolean hasMore() {
        return in.hasRemaining();
    }

    public int getByte() {
        return in.get();
    }

    public boolean getBoolean() {
        byte value = in.get();
        if (value != 0 && value != 1) {
            throw new IllegalArgumentException("a boolean must be 0 or 1, not " + value);
        }
        return value == 1;
    }

    public int getInt() {
        return in.getInt();
    }

    public long getLong() {
        return in.getLong();
    }

    /** Reads a number that {@link PayloadWriter#putVarLong} wrote. */
    public long getVarLong() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += PayloadWriter.VARINT_SHIFT) {
            int next = in.get();
            value |= (next & PayloadWriter.VARINT_MASK) << shift;
            if ((next & PayloadWriter.CONTINUATION_BIT) == 0) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw new IllegalArgumentException("a variable-length number is too long");
    }

    /** Like {@link #getVarLong}, for a number that must fit into an int. */
    public int getVarInt() {
        long value = getVarLong();
        if (value != (int) value) {
            throw new IllegalArgumentException(value + " does not fit into 32 bits");
        }
        return (int) value;
    }

    /** Reads the length of a list whose elements take at least {@code minElementBytes} each. */
    public int getCount(int minElementBytes) {
        int count = in.getInt();
        if (count < 0 || count > in.remaining() / minElementBytes) {
            throw new IllegalArgumentException(count + " elements do not fit into " + in.remaining() + " bytes");
        }
        return count;
    }

    /** Returns all remaining bytes, as a view of the payload. */
    public ByteBuffer getRest() {
        ByteBuffer rest = in.slice();
        in.position(in.limit());
        return rest;
    }

    public String getText() {
        int bytes = Short.toUnsignedInt(in.getShort());
        if (bytes > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] ascii = new byte[bytes];
        in.get(in.position(), ascii);
        ByteBuffer utf8 = in.slice(in.position(), bytes);
        in.position(in.position() + bytes);
        if (isAscii(ascii)) {
            // Fast path: nearly all names are ASCII, and a decoder is several times slower.
            return new String(ascii, StandardCharsets.ISO_8859_1);
        }
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(utf8).toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("a text is not UTF-8", e);
        }
    }

    private static boolean isAscii(byte[] bytes) {
        for (byte b : bytes) {
            if (b < 0) {
                return false;
            }
        }
        return true;
    }

    /** Reads a count, and as many elements of at least two bytes. */
    public <T> List<T> getList(Supplier<T> element) {
        return IntStream.range(0, getCount(2)).mapToObj(index -> element.get()).toList();
    }
}
