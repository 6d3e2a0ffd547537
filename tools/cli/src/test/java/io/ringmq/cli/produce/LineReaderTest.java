package io.ringmq.cli.produce;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LineReaderTest {
    private static final List<String> MESSAGES = List.of("one", " 订单 二 ", "three\t😀");

    /** A pipe may deliver a byte at a time. */
    private static InputStream trickling(byte[] bytes) {
        return new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] target, int offset, int length) {
                return super.read(target, offset, 1);
            }
        };
    }

    private static List<String> all(InputStream in, Charset encoding) throws IOException {
        LineReader lines = new LineReader(in, encoding, 100, () -> {});
        List<String> read = new ArrayList<>();
        for (String line = lines.next(); line != null; line = lines.next()) {
            read.add(line);
        }
        return read;
    }

    private static String refusal(LineReader lines) {
        return String.valueOf(
                assertThrows(IllegalArgumentException.class, lines::next).getMessage());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%s\n%s\n%s\n",
                "%s\n%s\n%s",
                "%s\r\n%s\r\n%s\r\n",
                "%s\r%s\r%s\r",
                "\n%s\r\n\r\n \t\n%s\r\r\n%s\n\n\n",
                "%s\n\uFEFF%s\n%s\r\n\032"
            })
    void readsTheSameLinesForEveryLineEndingAndByteOrderMark(String form) throws IOException {
        String text = String.format(form, MESSAGES.toArray());
        assertEquals(MESSAGES, all(new ByteArrayInputStream(text.getBytes(UTF_8)), UTF_8));
        for (Charset marked : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            assertEquals(MESSAGES, all(trickling(("\uFEFF" + text).getBytes(marked)), ISO_8859_1), marked.name());
        }
    }

    @Test
    void anEncodingCanBeNamed() throws IOException {
        Charset gbk = Charset.forName("GBK");
        assertEquals(List.of("订单"), all(trickling("订单\r\n".getBytes(gbk)), gbk));
    }

    @ParameterizedTest
    @ValueSource(strings = {"caf\u00e9\nmore\n", "cut \u00c3", "a\0b\n"})
    void reportsAnUndecodableLineByNumberAfterTheValidOnes(String bad) throws IOException {
        LineReader lines = new LineReader(
                new ByteArrayInputStream(("good\r\n\r\n" + bad).getBytes(ISO_8859_1)), UTF_8, 100, () -> {});
        assertEquals("good", lines.next());
        assertTrue(refusal(lines).contains("--encoding"));
        assertEquals(3, lines.number());
    }

    @Test
    void rejectsAnEndlessLine() {
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                return 'x';
            }

            @Override
            public int read(byte[] target, int offset, int length) {
                Arrays.fill(target, offset, offset + length, (byte) 'x');
                return length;
            }
        };
        LineReader lines = new LineReader(endless, UTF_8, 1 << 20, () -> {});
        assertTrue(refusal(lines).startsWith("longer than 1 MiB"));
    }

    @Test
    void theLengthLimitCountsBytes() throws IOException {
        byte[] text = "aé订😀\naé订😀a\n".getBytes(UTF_8);
        for (InputStream in : List.of(trickling(text), new ByteArrayInputStream(text))) {
            LineReader lines = new LineReader(in, UTF_8, 10, () -> {});
            assertEquals("aé订😀", lines.next());
            assertTrue(refusal(lines).startsWith("longer than"));
        }
    }

    @Test
    void linesAndRecordsMaySpanSeveralBuffers() throws IOException {
        String line = "a\t订\uFEFF😀".repeat(30_000);
        String record = "1,\"" + line + "\n" + line + "\"";
        byte[] text = (line + "\n" + record + "\nb").getBytes(UTF_8);
        LineReader lines = new LineReader(new ByteArrayInputStream(text), UTF_8, 1 << 20, () -> {});
        lines.readCsv();
        assertEquals(List.of(line, record, "b"), Arrays.asList(lines.next(), lines.next(), lines.next()));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 70_000, (1 << 20) - 1, 1 << 20, 3 << 20})
    void asciiLinesOfAnyLengthMayPrecedeOthers(int length) throws IOException {
        String line = "\"a\\~ ".repeat(length / 5 + 1).substring(0, length) + "x";
        byte[] text = ("a\n\n" + line + "\n \n" + line + "\n" + line + "é\r\nb\nc").getBytes(UTF_8);
        for (InputStream in : List.of(trickling(text), new ByteArrayInputStream(text))) {
            LineReader lines = new LineReader(in, UTF_8, 4 << 20, () -> {});
            for (String expected : Arrays.asList("a", line, line, line + "é", "b", "c", null)) {
                assertEquals(expected, lines.next());
            }
            assertEquals(2, lines.blankLines());
            assertEquals(text.length, lines.bytesRead());
        }
    }

    @Test
    void aLineIsReturnedWithoutWaitingForTheNext() throws IOException {
        List<String> waits = new ArrayList<>();
        LineReader lines = new LineReader(trickling("a\r".getBytes(UTF_8)), UTF_8, 100, () -> waits.add("wait"));
        assertEquals("a", lines.next());
        assertEquals(List.of(), waits);
        assertEquals(null, lines.next());
        assertEquals(List.of("wait"), waits);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void aCsvRecordKeepsTheLineBreaksOfItsQuotedFields(String end) throws IOException {
        String record = "1;\"say \"\"hi\"\"" + end + end + "bye\";x";
        String text = record + end + " " + end + "2,27\" screen" + end + "3,\"open" + end + "4";
        LineReader lines = new LineReader(trickling(text.getBytes(UTF_8)), UTF_8, 100, () -> {});
        lines.readCsv();
        assertEquals(record, lines.next());
        assertEquals(1, lines.number());
        assertEquals("2,27\" screen", lines.next());
        assertEquals(5, lines.number());
        assertTrue(refusal(lines).contains("no closing quotation mark"));
        assertEquals(6, lines.number());
        assertEquals(1, lines.blankLines());
    }
}
