package io.ringmq.stock;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes a program's events as flat JSON objects, one per line.
 *
 * <pre>
 * {"event":"sent","t":1763730000123,"id":"3-17","queue":"2","offset":"40"}
 *   event  kind of event
 *   t      wall clock, milliseconds
 *   ...    the fields of that kind; every value is a string
 * </pre>
 *
 * <p>Lines are flushed within {@value #FLUSH_INTERVAL_MS} ms, so that a fast producer does not need a system call for
 * each. Thread-safe.
 */
final class Events implements AutoCloseable {
    private static final long FLUSH_INTERVAL_MS = 20;
    private static final int BUFFER_BYTES = 1 << 16;

    private final PrintStream out;
    private final Clock clock;
    private final ScheduledExecutorService flusher;
    private final @Nullable String run;

    private Events(PrintStream out, Clock clock, ScheduledExecutorService flusher, @Nullable String run) {
        this.out = out;
        this.clock = clock;
        this.flusher = flusher;
        this.run = run;
    }

    /** Returns a writer to this process's standard output that uses the system clock. */
    static Events toStandardOutput() {
        OutputStream stdout = new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), BUFFER_BYTES);
        PrintStream out = new PrintStream(stdout, false, StandardCharsets.UTF_8);
        ScheduledExecutorService flusher = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "events-flush");
            thread.setDaemon(true);
            return thread;
        });
        flusher.scheduleWithFixedDelay(out::flush, FLUSH_INTERVAL_MS, FLUSH_INTERVAL_MS, TimeUnit.MILLISECONDS);
        return new Events(out, Clock.systemUTC(), flusher, null);
    }

    /** Returns a view that adds the run's name to every event. Only the original writer needs closing. */
    Events ofRun(String name) {
        return new Events(out, clock, flusher, name);
    }

    /** @param namesAndValues alternating names and values of the event's fields */
    void emit(String event, Object... namesAndValues) {
        StringBuilder line = new StringBuilder(128);
        line.append("{\"event\":");
        quote(line, event);
        line.append(",\"t\":").append(clock.millis());
        if (run != null) {
            line.append(",\"run\":");
            quote(line, run);
        }
        for (int i = 0; i < namesAndValues.length; i += 2) {
            line.append(',');
            quote(line, String.valueOf(namesAndValues[i]));
            line.append(':');
            quote(line, String.valueOf(namesAndValues[i + 1]));
        }
        out.println(line.append('}'));
    }

    void flush() {
        out.flush();
    }

    /** Returns when standard input ends, which is how the parent process requests a graceful shutdown. */
    static void awaitEndOfInput(InputStream in) throws IOException {
        byte[] ignored = new byte[64];
        while (in.read(ignored) >= 0) {
            // The input itself is ignored; only its end matters.
        }
    }

    /** Returns when the parent process has written a line, or will write no more. */
    static void awaitLine(InputStream in) throws IOException {
        int next = in.read();
        while (next >= 0 && next != '\n') {
            next = in.read();
        }
    }

    /** Returns a signal of the end of standard input, for programs that keep working until then. */
    static BooleanSupplier endOfInput() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Thread reader = new Thread(
                () -> {
                    try {
                        awaitEndOfInput(System.in);
                        ended.complete(null);
                    } catch (IOException e) {
                        ended.completeExceptionally(e);
                    }
                },
                "end-of-input");
        reader.setDaemon(true);
        reader.start();
        return ended::isDone;
    }

    private static void quote(StringBuilder line, String text) {
        line.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                line.append('\\').append(c);
            } else if (c < ' ' || c == 0x2028 || c == 0x2029) {
                line.append(String.format("\\u%04x", (int) c));
            } else {
                line.append(c);
            }
        }
        line.append('"');
    }

    @Override
    public void close() {
        flusher.shutdown();
        out.flush();
    }
}
