package io.ringmq.cli.format;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Converts message bodies, which may be binary, to text. */
public final class BodyText {
    /**
     * Each control character takes six characters in JSON, so without this limit a line could be too long for {@code
     * produce}.
     */
    private static final int MAX_CONTROLS_IN_TEXT = 1000;

    private static final int CHUNK_CHARS = 4096;

    private static final char REPLACEMENT = '\uFFFD';
    private static final long EACH_BYTE = 0x0101_0101_0101_0101L;
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private BodyText() {}

    /**
     * Returns a body as text, or null if it is binary. A body is binary if it is not UTF-8, or contains a NUL or too
     * many other control characters.
     */
    public static @Nullable String text(ByteBuffer body) {
        String text = utf8(body);
        if (text == null || text.indexOf('\0') >= 0) {
            return null;
        }
        int controls = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isISOControl(c) && c != '\n' && c != '\r' && c != '\t') {
                controls++;
            }
        }
        return controls > MAX_CONTROLS_IN_TEXT ? null : text;
    }

    /** Returns whether all bytes are from the space to the tilde. Such a body can be printed without being decoded. */
    public static boolean isPrintableAscii(byte[] body) {
        return printableAsciiEnd(body, 0, body.length) == body.length;
    }

    /** Returns the index of the first byte in a range that is not from the space to the tilde, or the end of the range. */
    public static int printableAsciiEnd(byte[] bytes, int from, int to) {
        int i = from;
        for (; i <= to - Long.BYTES; i += Long.BYTES) {
            long word = (long) WORDS.get(bytes, i);
            // Tests eight bytes at once: subtracting 0x20 from a byte or adding 1 sets its top bit unless it is in
            // range.
            if ((((word - 0x20 * EACH_BYTE) | (word + EACH_BYTE)) & (EACH_BYTE << 7)) != 0) {
                break;
            }
        }
        while (i < to && bytes[i] >= ' ' && bytes[i] <= '~') {
            i++;
        }
        return i;
    }

    /** Returns a body as text, or null if it is not UTF-8. */
    private static @Nullable String utf8(ByteBuffer body) {
        byte[] bytes = new byte[body.remaining()];
        body.get(body.position(), bytes);
        // This is much faster than a decoder, but replaces malformed bytes.
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.indexOf(REPLACEMENT) < 0 || Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))
                ? text
                : null;
    }

    /**
     * Returns any body as text, with an escape such as {@code \xff} for each byte that is not UTF-8. The output escapes
     * control characters later.
     */
    public static String readable(ByteBuffer body) {
        return decode(body, UnaryOperator.identity());
    }

    /** Like {@link #readable}, but doubles backslashes, so that no text looks like an escape. */
    public static String unambiguous(ByteBuffer body) {
        return decode(body, BodyText::unambiguous);
    }

    /** Doubles the backslashes in a text. */
    public static String unambiguous(String text) {
        return text.replace("\\", "\\\\");
    }

    private static String decode(ByteBuffer body, UnaryOperator<String> escape) {
        String whole = utf8(body);
        if (whole != null) {
            return escape.apply(whole);
        }
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer bytes = body.duplicate();
        CharBuffer chars = CharBuffer.allocate(Math.min(CHUNK_CHARS, bytes.remaining() + 2));
        StringBuilder text = new StringBuilder(bytes.remaining());
        while (bytes.hasRemaining()) {
            CoderResult result = decoder.decode(bytes, chars.clear(), true);
            text.append(escape.apply(chars.flip().toString()));
            if (result.isError()) {
                text.append("\\x").append(HexFormat.of().toHexDigits(bytes.get()));
            }
        }
        return text.toString();
    }
}
