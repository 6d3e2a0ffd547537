package io.ringmq.cli.format;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The bodies of messages, which may be text or not. */
public final class Bodies {
    /** Each takes six characters in JSON, so without a bound a line could be too long for {@code produce}. */
    private static final int MAX_CONTROLS_IN_TEXT = 1000;

    private static final int CHUNK_CHARS = 4096;

    private Bodies() {}

    /** The text of a body; null if it is binary: no UTF-8, or with a NUL or a great many other control characters. */
    public static @Nullable String text(ByteBuffer body) {
        try {
            String text =
                    StandardCharsets.UTF_8.newDecoder().decode(body.duplicate()).toString();
            long controls = text.chars()
                    .filter(c -> Character.isISOControl(c) && c != '\n' && c != '\r' && c != '\t')
                    .count();
            return text.indexOf('\0') >= 0 || controls > MAX_CONTROLS_IN_TEXT ? null : text;
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    /** Any body as text, with {@code \xff} for a byte that is no UTF-8. Control characters are left to the output. */
    public static String readable(ByteBuffer body) {
        return decoded(body, UnaryOperator.identity());
    }

    /** As {@link #readable}, but a backslash is doubled, so that no text looks like an escape. */
    public static String unambiguous(ByteBuffer body) {
        return decoded(body, Bodies::unambiguous);
    }

    /** The same for a text. */
    public static String unambiguous(String text) {
        return text.replace("\\", "\\\\");
    }

    private static String decoded(ByteBuffer body, UnaryOperator<String> shown) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer bytes = body.duplicate();
        CharBuffer chars = CharBuffer.allocate(Math.min(CHUNK_CHARS, bytes.remaining() + 2));
        StringBuilder text = new StringBuilder(bytes.remaining());
        while (bytes.hasRemaining()) {
            CoderResult result = decoder.decode(bytes, chars.clear(), true);
            text.append(shown.apply(chars.flip().toString()));
            if (result.isError()) {
                text.append("\\x").append(HexFormat.of().toHexDigits(bytes.get()));
            }
        }
        return text.toString();
    }
}
