package io.ringmq.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ringmq.client.admin.BacklogReport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class OutputTest {
    private static final String HOSTILE = "a\033]0;x\007\r\n\177\u009b\u202e";
    private static final Clock CLOCK = Clock.fixed(Instant.EPOCH, ZoneOffset.ofHours(8));

    /** Returns both streams as a terminal would receive them. */
    private static String printed(boolean json, Consumer<Output> print) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Output output =
                new Output(new Streams(InputStream.nullInputStream(), bytes, bytes, Set.of()), CLOCK, () -> json);
        print.accept(output);
        output.flush();
        return bytes.toString(UTF_8);
    }

    @Test
    void retainedMessagesAreNamedByTopic() {
        DroppedMessages losses = new DroppedMessages(BacklogReport.NONE, BacklogReport.NONE, Map.of("orders", 50L));
        assertEquals("Loss: 50 retained messages of topic orders, consumed or not.\n", printed(false, losses::print));
        assertEquals(
                "{\"retained\":[{\"topic\":\"orders\",\"messages\":50}]}\n",
                printed(true, out -> out.print(losses.addTo(new Fields()))));
    }

    @Test
    void columnsLineUpWithWideCharacters() {
        OutputTable table = new OutputTable("name", "maxOffset", "note")
                .row("订单😀", 7, null)
                .row("e\u0301", 12345, true);
        assertEquals(
                "NAME    MAX OFFSET  NOTE\n订单😀           7  -\ne\u0301            12345  yes\n",
                printed(false, out -> out.print(table, "")));
    }

    @Test
    void printsFieldsAsTextAndAsJson() {
        Fields fields = new Fields()
                .with("queues", new OutputTable("id").row(1))
                .with("storedAt", Instant.ofEpochMilli(1))
                .with("age", Duration.ofMinutes(90));
        assertEquals(
                "Stored at:  1970-01-01T08:00:00+08:00\nAge:        1h30m\n\nQueues:\n  ID\n   1\n",
                printed(false, out -> out.print(fields)));
        assertEquals(
                "{\"queues\":[{\"id\":1}],\"storedAt\":\"1970-01-01T00:00:00.001Z\",\"age\":5400000}\n",
                printed(true, out -> out.print(fields)));
        assertEquals("[]\n", printed(true, out -> out.print(new OutputTable("id"), "none")));
    }

    @Test
    void everyOutputMethodEscapesControlCharacters() {
        String safe = "a\\x1b]0;x\\x07\\r\\n\\x7f\\u009b\\u202e";
        assertEquals(safe + "\n" + safe + "\n" + safe + " ", printed(false, out -> {
            out.line(HOSTILE);
            out.note(HOSTILE);
            out.prompt(HOSTILE);
        }));
        assertEquals(
                "A\n" + safe + "\n", printed(false, out -> out.print(new OutputTable("a").row(List.of(HOSTILE)), "")));
        assertEquals(
                "{\"a\\u001B]0;x\\u0007\\r\\n\\u007F\\u009b\\u202e\":1}\n",
                printed(true, out -> out.json(Map.of(HOSTILE, 1))));
    }

    /** The generator writes a long text in pieces, which must not split a pair. */
    @Test
    void jsonKeepsSurrogatePairsAndReplacesTheirHalves() {
        for (String text : List.of("😀".repeat(20_000), "a" + "😀".repeat(20_000))) {
            assertEquals("\"" + text + "\"\n", printed(true, out -> out.json(text)));
        }
        assertEquals("{\"a?\":\"?b\"}\n", printed(true, out -> out.json(Map.of("a\ud83d", "\ude00b"))));
    }

    @Test
    void rawBytesKeepTheirPlaceAmongLines() {
        assertEquals("a\n\033b\033\n1\n", printed(false, out -> {
            out.line("a");
            out.raw(new byte[] {033, 'b'});
            out.rawLine(new byte[] {033});
            out.json(1);
        }));
    }

    @Test
    void progressStartsAfterADelayAndIsHiddenWhenOutputIsPiped() {
        assertEquals("", progress(900, Set.of(Streams.Kind.ERR_TERMINAL)));
        assertEquals("\r\rhalf\r    \r", progress(1_000, Set.of(Streams.Kind.ERR_TERMINAL)));
        assertEquals("", progress(60_000, Set.of(Streams.Kind.ERR_TERMINAL, Streams.Kind.OUT_PIPE)));
        assertEquals("", progress(1_000, Set.of()));
        assertEquals("half\n", progress(10_000, Set.of()));
    }

    private static String progress(long afterMs, Set<Streams.Kind> kinds) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        AtomicLong nowMs = new AtomicLong();
        InstantSource time = () -> Instant.ofEpochMilli(nowMs.get());
        Streams streams = new Streams(InputStream.nullInputStream(), bytes, bytes, kinds);
        try (ProgressReporter progress = new Output(streams, time.withZone(ZoneOffset.UTC), () -> false).progress()) {
            nowMs.set(afterMs);
            progress.update(() -> "half");
        }
        return bytes.toString(UTF_8);
    }

    @Test
    void distinguishesAClosedPipeFromAFullDisk() throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        for (boolean pipe : List.of(true, false)) {
            Streams streams = new Streams(
                    InputStream.nullInputStream(), closed, closed, pipe ? Set.of(Streams.Kind.OUT_PIPE) : Set.of());
            Output output = new Output(streams, CLOCK, () -> false);
            output.line("x");
            assertEquals(
                    pipe, assertThrows(OutputException.class, output::flush).isClosedPipe());
        }
    }
}
