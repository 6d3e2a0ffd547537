package io.ringmq.cli.terminal;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The output of a command. Results are buffered and go to standard output, as text or as JSON. Notes, prompts and
 * progress go to standard error immediately. Every method except {@link #raw}, {@link #rawLine} and {@link #escapedLine} escapes
 * control characters. A failed write to standard output throws an {@link OutputException}. Not thread-safe.
 */
public final class Output {
    private static final int BUFFER_BYTES = 64 * 1024;

    private static final Pattern END_OF_SENTENCE = Pattern.compile("\\.(?= |$)|$");

    private final Streams streams;
    private final Clock clock;
    private final BooleanSupplier json;
    private final OutputStream out;
    private final JsonLine jsonLine;
    private final PrintWriter err;
    private final TextFormat text;

    /** The width of the progress line on the terminal; 0 if there is none. */
    private int statusWidth;

    /** A remark in parentheses that names the rings to which results are limited; empty for all rings. */
    private String scope = "";

    private boolean scopePrinted;

    /**
     * Creates the output.
     *
     * @param json whether to print JSON; evaluated only after the options have been parsed
     */
    public Output(Streams streams, Clock clock, BooleanSupplier json) {
        this.streams = streams;
        this.clock = clock;
        this.json = json;
        out = new BufferedOutputStream(streams.out(), BUFFER_BYTES);
        jsonLine = new JsonLine(out);
        err = new PrintWriter(new OutputStreamWriter(streams.err(), StandardCharsets.UTF_8));
        text = new TextFormat(clock.getZone());
    }

    /** Returns whether {@code --json} was given. */
    public boolean isJson() {
        return json.getAsBoolean();
    }

    /** Makes all later text results name these rings, because the results do not apply to the other rings. */
    public void limitTo(List<String> rings) {
        scope = rings.isEmpty() ? "" : " (in " + String.join(", ", rings) + ")";
    }

    /**
     * Returns the remark that names the rings of {@link #limitTo}, with a leading space, or an empty string if there is
     * no limit.
     */
    public String scope() {
        return scope;
    }

    private String withScope(String sentences) {
        return END_OF_SENTENCE.matcher(sentences).replaceFirst(end -> Matcher.quoteReplacement(scope + end.group()));
    }

    private void printScopeOnce() {
        if (!scope.isEmpty() && !scopePrinted) {
            scopePrinted = true;
            note("Only the rings of --ring are shown" + scope + ".");
        }
    }

    /** Prints a table. In text output, a note replaces an empty table. */
    public void print(OutputTable table, String ifEmpty) {
        if (isJson()) {
            json(table);
        } else if (table.isEmpty()) {
            note(withScope(ifEmpty));
        } else {
            printScopeOnce();
            text.lines(table).forEach(this::line);
        }
    }

    /** Prints the fields of one object. */
    public void print(Fields fields) {
        if (isJson()) {
            json(fields);
        } else {
            printScopeOnce();
            text.lines(fields).forEach(this::line);
        }
    }

    /** Prints the result of a command, as a sentence or, with {@code --json}, as fields. */
    public void done(String sentence, Fields fields) {
        if (isJson()) {
            json(fields);
        } else {
            line(withScope(sentence));
        }
    }

    /** Prints a table that a confirmation prompt refers to. It goes to standard error, also with {@code --json}. */
    public void preview(OutputTable table) {
        text.lines(table).forEach(this::note);
    }

    /** Formats a value as a table cell. Control characters are not yet escaped. */
    public String format(@Nullable Object value) {
        return text.cell(value);
    }

    /** Prints one line to standard output. */
    public void line(String line) {
        escapedLine(TerminalText.escapeLine(line));
    }

    /** Prints a line in which the caller has already escaped all text that comes from the cluster. */
    public void escapedLine(String line) {
        rawLine(line.getBytes(StandardCharsets.UTF_8));
    }

    /** Like {@link #raw}, and ends the line. */
    public void rawLine(byte[] bytes) {
        write(() -> {
            out.write(bytes);
            out.write('\n');
        });
    }

    /** Prints any value that {@link Fields} can hold as one line of JSON to standard output. */
    public void json(@Nullable Object value) {
        write(() -> {
            JsonFormat.write(out, value);
            out.write('\n');
        });
    }

    /** Prints a line of JSON that the caller writes piece by piece. */
    public void jsonLine(JsonLine.Content content) {
        write(() -> {
            content.writeTo(jsonLine);
            jsonLine.end();
        });
    }

    /** Writes bytes unescaped. The caller must ensure that they are printable, or that standard output is not a terminal. */
    public void raw(byte[] bytes) {
        write(() -> out.write(bytes));
    }

    /** Flushes the buffered results. */
    public void flush() {
        write(out::flush);
    }

    /** Prints a line to standard error. Buffered results are flushed first, to keep the order on a terminal. */
    public void note(String line) {
        flush();
        error(line);
    }

    /** Like {@link #note}, but does not touch standard output, which may be broken. */
    public void error(String line) {
        status("");
        err.append(TerminalText.escapeLine(line)).append('\n').flush();
    }

    /** Prints the beginning of a line that the user completes. */
    public void prompt(String question) {
        flush();
        status("");
        err.append(TerminalText.escapeLine(question)).append(' ').flush();
    }

    /** Starts reporting the progress of a long task. The caller closes the result. */
    public ProgressReporter progress() {
        boolean terminal = streams.has(Streams.Kind.ERR_TERMINAL);
        if (terminal && streams.has(Streams.Kind.OUT_PIPE)) {
            // Show nothing: the program that reads the pipe, such as less, writes to the same terminal.
            return new ProgressReporter(clock, true, line -> {});
        }
        return new ProgressReporter(clock, terminal, terminal ? this::status : this::error);
    }

    /** Replaces the last line of the terminal. */
    private void status(String line) {
        if (statusWidth > 0 || !line.isEmpty()) {
            String safe = TerminalText.escapeLine(line);
            err.append("\r" + " ".repeat(statusWidth) + "\r" + safe).flush();
            statusWidth = TerminalText.width(safe);
        }
    }

    private void write(Write write) {
        if (streams.has(Streams.Kind.OUT_TERMINAL)) {
            status("");
        }
        try {
            write.run();
        } catch (IOException e) {
            // The operating system localizes its error messages, so rely first on the kind of the stream.
            boolean closedPipe = streams.has(Streams.Kind.OUT_PIPE) || "Broken pipe".equals(e.getMessage());
            throw new OutputException(e, closedPipe);
        }
    }

    private interface Write {
        void run() throws IOException;
    }
}
