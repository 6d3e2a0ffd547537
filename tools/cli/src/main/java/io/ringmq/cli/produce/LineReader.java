package io.ringmq.cli.produce;

import io.ringmq.cli.format.BodyText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Reads the lines of a text, with or without a byte order mark. A line ends with LF, CRLF, CR or the end of the input.
 * Blank lines are skipped but counted. A line is returned as soon as its end has been read, and only one line is
 * buffered.
 *
 * <p>A {@link java.io.BufferedReader} is not used because it does not limit the length of a line, and reports a bad
 * byte before the valid lines that precede it.
 */
final class LineReader {
    private static final int BUFFER_BYTES = 64 * 1024;

    /** The longest line that is read without a decoder. */
    private static final int MAX_PLAIN_BYTES = 1 << 20;

    private static final int MAX_BYTES_OF_CHAR = 3;
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    /** Ctrl-Z, with which some programs of Windows end a file. */
    private static final String END_OF_FILE_MARK = "\032";

    private static final String UNCLOSED = "a quoted field has no closing quotation mark";

    private final InputStream in;
    private final int maxBytes;
    private final Runnable beforeWaiting;
    private final ByteBuffer bytes = ByteBuffer.allocate(MAX_PLAIN_BYTES).flip();
    private final CharBuffer chars = CharBuffer.allocate(BUFFER_BYTES).flip();
    private CharsetDecoder decoder;
    private boolean ended;
    private boolean afterCarriageReturn;
    private long number;
    private long blankLines;
    private long readBytes;
    private @Nullable CsvQuotes quotes;

    /** The number of line breaks within the last record of a CSV text. */
    private int innerBreaks;

    /**
     * Creates a reader.
     *
     * @param encoding the encoding of a text without a byte order mark
     * @param maxBytes the longest line, in UTF-8 bytes
     * @param beforeWaiting runs before a read that may block
     */
    LineReader(InputStream in, Charset encoding, int maxBytes, Runnable beforeWaiting) {
        this.in = in;
        this.maxBytes = maxBytes;
        this.beforeWaiting = beforeWaiting;
        decoder = encoding.newDecoder();
    }

    /** Makes the reader keep a line break in a quoted field, so that it returns each CSV record as one line. */
    void readCsv() {
        quotes = new CsvQuotes();
    }

    /** Returns the number of blank lines that were skipped. */
    long blankLines() {
        return blankLines;
    }

    /** Returns the number of bytes of the input up to the last line. Each buffered character counts as one byte. */
    long bytesRead() {
        return readBytes - bytes.remaining() - chars.remaining();
    }

    /** Returns the number of the line that was last returned or rejected, starting at 1. */
    long number() {
        return number;
    }

    /**
     * Returns the next non-blank line without its terminator, or null at the end of the input.
     *
     * @throws IllegalArgumentException if the line is too long or is not text; the message is worded to follow "line 7:
     *     "
     */
    @Nullable
    String next() throws IOException {
        if (number == 0) {
            readByteOrderMark();
        }
        String line;
        do {
            number += 1 + innerBreaks;
            innerBreaks = 0;
            line = readPlainLine();
            line = line == null ? readLine() : line;
            blankLines += line != null && line.isBlank() ? 1 : 0;
        } while (line != null && (line.isBlank() || line.equals(END_OF_FILE_MARK)));
        return line;
    }

    private void readByteOrderMark() throws IOException {
        if (startsWith(0xFF, 0xFE)) {
            decoder = StandardCharsets.UTF_16LE.newDecoder();
        } else if (startsWith(0xFE, 0xFF)) {
            decoder = StandardCharsets.UTF_16BE.newDecoder();
        } else if (startsWith(0xEF, 0xBB, 0xBF)) {
            decoder = StandardCharsets.UTF_8.newDecoder();
        }
    }

    /** Returns whether the input starts with the given bytes, waiting for no more bytes than necessary. */
    private boolean startsWith(int... mark) throws IOException {
        for (int i = 0; i < mark.length; i++) {
            while (bytes.remaining() <= i && !ended) {
                readBytes();
            }
            if (bytes.remaining() <= i || (bytes.get(i) & 0xFF) != mark[i]) {
                return false;
            }
        }
        return true;
    }

    /** Reads a line of printable ASCII that ends with a line feed, which needs no decoder. For any other line it takes nothing, and returns null. */
    private @Nullable String readPlainLine() throws IOException {
        if (chars.hasRemaining()
                || afterCarriageReturn
                || quotes != null
                || !decoder.charset().equals(StandardCharsets.UTF_8)) {
            return null;
        }
        int length = 0;
        while (true) {
            int start = bytes.position();
            length = BodyText.printableAsciiEnd(bytes.array(), start + length, bytes.limit()) - start;
            if (length > maxBytes || length == bytes.capacity() || (length == bytes.remaining() && ended)) {
                return null;
            }
            if (length == bytes.remaining()) {
                readBytes();
            } else if (bytes.get(start + length) == '\n') {
                bytes.position(start + length + 1);
                return new String(bytes.array(), start, length, StandardCharsets.ISO_8859_1);
            } else {
                return null;
            }
        }
    }

    private @Nullable String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        int length = 0;
        while (chars.hasRemaining() || decode()) {
            int start = chars.position();
            length += skipOrdinary(maxBytes - length);
            int count = chars.position() - start;
            if (count > 0) {
                afterCarriageReturn = false;
                String run = new String(chars.array(), start, count);
                if (line.isEmpty() && endsLine()) {
                    return run;
                }
                line.append(run);
                continue;
            }
            char c = chars.get();
            boolean secondHalfOfCrLf = afterCarriageReturn && c == '\n';
            afterCarriageReturn = c == '\r';
            // Concatenated files have a byte order mark at the start of each part.
            if ((secondHalfOfCrLf || c == BYTE_ORDER_MARK) && line.isEmpty()) {
                continue;
            }
            if (quotes != null) {
                quotes.accept(c);
            }
            if (c == '\n' || c == '\r') {
                if (!isQuoted()) {
                    return line.toString();
                }
                innerBreaks += secondHalfOfCrLf ? 0 : 1;
            }
            length += utf8Bytes(c);
            check(c, length);
            line.append(c);
        }
        if (isQuoted()) {
            throw new IllegalArgumentException(UNCLOSED);
        }
        return line.isEmpty() ? null : line.toString();
    }

    /**
     * Moves past the buffered characters that can neither end a line nor be refused or dropped, and returns their size in
     * UTF-8. They are most of any input, and are copied in one piece.
     */
    private int skipOrdinary(int freeBytes) {
        char[] buffer = chars.array();
        int start = chars.position();
        int limit = Math.min(chars.limit(), start + freeBytes / MAX_BYTES_OF_CHAR);
        int extraBytes = 0;
        int end = start;
        for (; end < limit; end++) {
            char c = buffer[end];
            if (c <= '\r' || c >= 0x80) {
                if (c == '\n' || c == '\r' || c == '\0' || c == BYTE_ORDER_MARK) {
                    break;
                }
                extraBytes += utf8Bytes(c) - 1;
            }
        }
        for (int i = start; quotes != null && i < end; i++) {
            quotes.accept(buffer[i]);
        }
        chars.position(end);
        return end - start + extraBytes;
    }

    /** Moves past the next character if it is buffered and is the line feed that ends an ordinary line. */
    private boolean endsLine() {
        boolean ends = quotes == null && chars.hasRemaining() && chars.get(chars.position()) == '\n';
        chars.position(chars.position() + (ends ? 1 : 0));
        return ends;
    }

    private boolean isQuoted() {
        return quotes != null && quotes.isQuoted();
    }

    private static int utf8Bytes(char c) {
        return c < 0x80 ? 1 : c < 0x800 || Character.isSurrogate(c) ? 2 : 3;
    }

    private void check(char c, int length) {
        if (c == '\0') {
            throw new IllegalArgumentException(
                    "the text contains a NUL character; send a binary file with --whole, or name the"
                            + " encoding, as in --encoding UTF-16LE");
        }
        if (length > maxBytes) {
            throw new IllegalArgumentException(
                    isQuoted()
                            ? UNCLOSED + " within " + (maxBytes >> 20) + " MiB"
                            : "longer than " + (maxBytes >> 20) + " MiB, which no broker accepts");
        }
    }

    /** Decodes more characters. Returns false at the end of the input. */
    private boolean decode() throws IOException {
        while (true) {
            CoderResult result = decoder.decode(bytes, chars.clear(), ended);
            if (chars.flip().hasRemaining()) {
                return true;
            }
            if (result.isError()) {
                throw new IllegalArgumentException(
                        "not " + decoder.charset().name()
                                + "; name the encoding, as in --encoding GBK or windows-1252, or send a binary file with --whole");
            }
            if (ended) {
                return false;
            }
            readBytes();
        }
    }

    private void readBytes() throws IOException {
        if (in.available() == 0) {
            beforeWaiting.run();
        }
        if (bytes.position() == 0) {
            bytes.position(bytes.limit()).limit(bytes.capacity()); // compact() would copy a long line onto itself
        } else {
            bytes.compact();
        }
        int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
        ended = count < 0;
        readBytes += Math.max(0, count);
        bytes.position(bytes.position() + Math.max(0, count)).flip();
    }
}
