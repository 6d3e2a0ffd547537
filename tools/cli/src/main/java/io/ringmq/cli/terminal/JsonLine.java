package io.ringmq.cli.terminal;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Writes a line of JSON whose structure is known, for output of millions of lines. It writes numbers and printable ASCII itself, several
 * times faster than a generator, and leaves all other values to {@link JsonFormat}. Not thread-safe.
 */
public final class JsonLine {
    private static final int BUFFER_BYTES = 32 << 10;

    /** The characters that fit into the buffer with their quotation marks, even if each is escaped. */
    private static final int MAX_CHARS = BUFFER_BYTES / 2 - 1;

    private static final int MAX_DIGITS = 19;
    private static final byte[] NULL = syntax("null");
    private static final byte[] QUOTE = syntax("\"");

    /** 1 for the printable characters that need a backslash. */
    private static final byte[] ESCAPES = new byte[128];

    static {
        ESCAPES['"'] = 1;
        ESCAPES['\\'] = 1;
    }

    private final OutputStream out;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int size;

    /** Writes the whole of one JSON value. */
    public interface Content {
        void writeTo(JsonLine line) throws IOException;
    }

    JsonLine(OutputStream out) {
        this.out = out;
    }

    /** Returns a constant for {@link #append}, such as the name of a member with its punctuation. */
    public static byte[] syntax(String ascii) {
        return ascii.getBytes(StandardCharsets.US_ASCII);
    }

    /** Writes a short piece of JSON as it is. */
    public JsonLine append(byte[] syntax) throws IOException {
        reserve(syntax.length);
        System.arraycopy(syntax, 0, buffer, size, syntax.length);
        size += syntax.length;
        return this;
    }

    public JsonLine number(long number) throws IOException {
        if (number < 0) {
            return value(number);
        }
        reserve(MAX_DIGITS);
        int digits = 1;
        for (long rest = number; rest >= 10; rest /= 10) {
            digits++;
        }
        long rest = number;
        for (int at = size + digits - 1; at >= size; at--, rest /= 10) {
            buffer[at] = (byte) ('0' + rest % 10);
        }
        size += digits;
        return this;
    }

    public JsonLine string(@Nullable String text) throws IOException {
        if (text == null) {
            return append(NULL);
        }
        if (text.length() > MAX_CHARS) {
            return value(text);
        }
        reserve(2 * text.length() + 2);
        int end = size;
        buffer[end++] = '"';
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c > '~') {
                return value(text);
            }
            end = put(buffer, end, (byte) c);
        }
        buffer[end++] = '"';
        size = end;
        return this;
    }

    /** Writes a string, all of whose bytes are from the space to the tilde. */
    public JsonLine printableAscii(byte[] text) throws IOException {
        append(QUOTE);
        for (int from = 0; from < text.length; from += MAX_CHARS) {
            int to = Math.min(text.length, from + MAX_CHARS);
            reserve(2 * (to - from));
            size = escape(text, from, to, buffer, size);
        }
        return append(QUOTE);
    }

    private static int escape(byte[] text, int from, int to, byte[] target, int start) {
        int end = start;
        for (int i = from; i < to; i++) {
            end = put(target, end, text[i]);
        }
        return end;
    }

    /** Has no branch, which the processor would often mispredict in a body of JSON. */
    private static int put(byte[] target, int at, byte printable) {
        target[at] = '\\';
        int place = at + ESCAPES[printable & 0x7F];
        target[place] = printable;
        return place + 1;
    }

    /** Writes any value that {@link Fields} can hold. */
    public JsonLine value(Object value) throws IOException {
        flush();
        JsonFormat.write(out, value);
        return this;
    }

    void end() throws IOException {
        reserve(1);
        buffer[size++] = '\n';
        flush();
    }

    private void reserve(int bytes) throws IOException {
        if (size + bytes > buffer.length) {
            flush();
        }
    }

    private void flush() throws IOException {
        int bytes = size;
        size = 0;
        out.write(buffer, 0, bytes);
    }
}
