package io.ringmq.cli.produce;

import io.ringmq.cli.format.MessageAttributes;
import io.ringmq.cli.format.MessageJson;
import io.ringmq.cli.lite.LiteCommand;
import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.ClusterAccess;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.InterruptibleInput;
import io.ringmq.cli.terminal.OutputException;
import io.ringmq.cli.terminal.Streams;
import io.ringmq.cli.terminal.TerminalText;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.producer.ProducerBuilder;
import io.ringmq.client.producer.QueueSelector;
import io.ringmq.remoting.message.RowProperties;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends messages from arguments, a file or standard input. */
@Command(
        name = "produce",
        description = {
            "Send messages: the arguments, or the lines of a file or of standard input.",
            "With --json each of them is a JSON object, as 'consume --json' prints it.",
            "In a compacted topic an empty message needs --property TOMBSTONE=true to delete its key, or false."
        },
        footer = {
            "",
            "Examples:",
            "  echo hello | ringmq produce orders",
            "  ringmq produce orders 'order 17' --tag paid --key order-17 --property region=eu",
            "  printf 'tea:3\\ncup:5\\n' | ringmq produce prices -K:",
            "  ringmq produce images --file logo.png --whole",
            "  ringmq consume orders --json | ringmq produce archive --json --keep-queues"
        })
public final class ProduceCommand implements Callable<Integer> {
    /** The highest {@code maxMessageBytes} of a broker. */
    private static final int MAX_BODY_BYTES = 15 << 20;

    /** The longest JSON line: the largest body, escaped or in Base64, plus its properties. */
    private static final int MAX_JSON_BYTES = 32 << 20;

    /** A queue has one request in flight, which keeps the order, so large messages need larger batches than the SDK's. */
    private static final int BATCH_BYTES = 1 << 20;

    private static final int BATCH_MESSAGES = 512;

    /** The time to wait after Ctrl-C for the messages in flight. */
    private static final long GRACE_MS = 2_000;

    private final Session session;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic")
    private String topic = "";

    @Parameters(
            index = "1..*",
            paramLabel = "MESSAGE",
            description = "a message; put -- before one that begins with '-'")
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "read this file; '-' is standard input")
    private @Nullable Path file;

    @Option(names = "--whole", description = "send the whole input as one message, byte for byte")
    private boolean whole;

    @Option(
            names = "--csv",
            description = "send each CSV record as a message, with the line breaks in its quoted fields")
    private boolean csv;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "the encoding of the lines, such as GBK (default: UTF-8); they are sent as UTF-8")
    private @Nullable String encoding;

    @Option(
            names = {"-t", "--tag"},
            paramLabel = "TAG",
            description = "the tag, by which consumers filter")
    private @Nullable String tag;

    @Option(
            names = {"-k", "--key"},
            paramLabel = "KEY",
            description = "a key for lookups with 'ringmq message'; may be repeated")
    private List<String> keys = new ArrayList<>();

    @Option(
            names = {"-K", "--key-separator"},
            paramLabel = "TEXT",
            description = "each message is its key, this separator and its body; \\t is a tab")
    private @Nullable String keySeparator;

    @Option(
            names = {"-q", "--queue"},
            paramLabel = "[RING:]ID",
            description = "send to this queue")
    private @Nullable String queue;

    @Option(
            names = "--keep-queues",
            description =
                    "with --json: send each line to the queue that it names, which keeps the order of every queue")
    private boolean keepQueues;

    @Option(
            names = "--ordering-key",
            paramLabel = "KEY",
            description = "messages with the same ordering key stay in order")
    private @Nullable String orderingKey;

    @Option(names = "--lite-topic", paramLabel = "NAME", description = "the lite topic; TOPIC is its parent")
    private @Nullable String liteTopic;

    @Option(
            names = "--priority",
            paramLabel = "N",
            description = "the priority, from 0 (lowest); for a topic of --type priority")
    private @Nullable Integer priority;

    @Option(
            names = {"-p", "--property"},
            paramLabel = "NAME=VALUE",
            description = "a property; may be repeated")
    private Map<String, String> properties = new LinkedHashMap<>();

    @Option(names = "--delay", paramLabel = "TIME", description = "deliver after this long, such as 30s or 2h")
    private @Nullable Duration delay;

    @Option(names = "--ids", description = "print the id of each stored message instead of a summary")
    private boolean ids;

    private boolean isKnownUncompacted;

    public ProduceCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException {
        checkOptions();
        checkCombinations();
        if (arguments.contains("") && !keys.isEmpty()) {
            requireExplicitDeletion();
        }
        Charset charset = charset();
        try (InputStream in = open();
                InputProducer producer = producer();
                ReceiptPrinter receipts = new ReceiptPrinter(session.output(), session.clock(), ids, isInteractive())) {
            QueueSelector named = queue == null ? null : new NamedQueue(queue);
            SendPipeline pipeline = new SendPipeline(
                    (message, selector) -> producer.send(message, named == null ? selector : named),
                    receipts,
                    whole ? "" : arguments.isEmpty() ? "line" : "message",
                    new InputQueueAssigner(session.clock().millis(), isImport()),
                    new SendWindow(session.clock()::millis, producer.timeout()),
                    new PauseBackoff(session.clock(), session.output()::note));
            try {
                sendAll(in, charset, pipeline, receipts);
            } catch (OutputException e) {
                session.output()
                        .error("ringmq: " + e.getMessage() + "; at least " + pipeline.sent() + " messages were sent");
                return CliException.FAILED;
            } finally {
                if (Thread.interrupted()) {
                    session.output().note("Interrupted: " + pipeline.summary(GRACE_MS) + ".");
                    Thread.currentThread().interrupt();
                }
            }
            receipts.summarize(topic);
            return 0;
        }
    }

    private void checkOptions() {
        if (!arguments.isEmpty() && (file != null || whole || encoding != null)) {
            throw CliException.usage(
                    "messages come from the arguments or from a file; --file, --whole and --encoding are for a file");
        }
        if (whole && encoding != null) {
            throw CliException.usage("--whole sends the bytes as they are; leave out --encoding");
        }
        try {
            var _ = withOptions(Message.of(topic, ""));
        } catch (IllegalArgumentException e) {
            throw CliException.usage(String.valueOf(e.getMessage()));
        }
    }

    private void checkCombinations() {
        boolean json = session.output().isJson();
        if (csv && (whole || json || !arguments.isEmpty())) {
            throw CliException.usage("--csv reads a file or standard input; leave out --whole, --json and messages");
        }
        if (keySeparator != null && (keySeparator.isEmpty() || whole || json || csv || !keys.isEmpty())) {
            throw CliException.usage("--key-separator needs a text, as in -K:, and cannot be combined with --key,"
                    + " --whole, --csv or --json");
        }
        if (keepQueues && (!isImport() || queue != null || orderingKey != null || priority != null)) {
            throw CliException.usage("--keep-queues copies the lines of 'consume --json' from a file or standard input;"
                    + " add --json, and leave out messages, --whole, --queue, --ordering-key and --priority");
        }
        if (queue != null && !queue.matches("(.+:)?\\d+")) {
            throw CliException.usage("--queue takes a number, or a ring and a number, as in ring-0:3");
        }
        if (queue != null && (orderingKey != null || priority != null)) {
            throw CliException.usage("--ordering-key and --priority decide the queue; leave them out, or --queue");
        }
    }

    /** Refuses an empty message that would delete its key unasked. It usually comes from an unset shell variable. */
    private void requireExplicitDeletion() throws IOException {
        if (isKnownUncompacted || properties.containsKey(RowProperties.TOMBSTONE)) {
            return;
        }
        if (session.mayBeCompacted(session.cluster(), topic)) {
            throw new IllegalArgumentException(
                    "in a compacted topic an empty message deletes its key; add --property TOMBSTONE=true for that, or TOMBSTONE=false to store an empty value");
        }
        isKnownUncompacted = true;
    }

    private Charset charset() {
        try {
            return encoding == null ? StandardCharsets.UTF_8 : Charset.forName(encoding);
        } catch (IllegalArgumentException e) {
            throw CliException.usage(
                    "the encoding '" + encoding + "' is unknown; examples are GBK, UTF-16LE and windows-1252");
        }
    }

    private boolean readsStandardInput() {
        return arguments.isEmpty()
                && (file == null
                        || file.equals(session.environment().directory().resolve("-")));
    }

    private boolean isInteractive() {
        return readsStandardInput() && session.environment().streams().has(Streams.Kind.IN_TERMINAL);
    }

    private InputStream open() {
        if (readsStandardInput()) {
            return session.environment().streams().in();
        }
        try {
            return file == null
                    ? InputStream.nullInputStream()
                    : new InterruptibleInput(new FileInputStream(file.toFile()));
        } catch (FileNotFoundException e) {
            throw new CliException("cannot read " + e.getMessage(), e);
        }
    }

    /**
     * Returns whether the input is a bulk import. Only an import justifies a producer id, because a ring keeps a
     * limited number of them and a script may start a command every second.
     */
    private boolean isImport() {
        return session.output().isJson() && arguments.isEmpty() && !whole;
    }

    private InputProducer producer() throws IOException {
        ClusterAccess cluster = session.clusterWith(topic, liteTopic == null);
        if (liteTopic != null) {
            LiteCommand.requireParent(session, topic);
        }
        ProducerBuilder builder = Producer.builder();
        cluster.configure(builder::nameservers, builder::tls, builder::credentials);
        builder.timeout(cluster.timeout()).maxMessageBytes(MAX_BODY_BYTES).batch(BATCH_MESSAGES, BATCH_BYTES);
        return new InputProducer(builder, isImport());
    }

    private void sendAll(InputStream in, Charset charset, SendPipeline pipeline, ReceiptPrinter receipts)
            throws IOException {
        if (isInteractive()) {
            session.output().note(whole ? "Type the message, then Ctrl-D." : "Each line is a message; Ctrl-D ends.");
        }
        if (whole) {
            sendWhole(in, pipeline);
        } else if (arguments.isEmpty()) {
            sendLines(in, charset, pipeline, receipts);
        } else {
            sendArguments(pipeline);
        }
        pipeline.drain();
    }

    private void sendWhole(InputStream in, SendPipeline pipeline) throws IOException {
        byte[] body = in.readNBytes(MAX_BODY_BYTES + 1);
        if (body.length > MAX_BODY_BYTES) {
            throw new CliException(
                    "the input is larger than " + (MAX_BODY_BYTES >> 20) + " MiB, which no broker accepts");
        }
        if (body.length == 0 && !keys.isEmpty()) {
            requireExplicitDeletion();
        }
        pipeline.send(1, withOptions(Message.of(topic, body)));
    }

    private void sendLines(InputStream in, Charset charset, SendPipeline pipeline, ReceiptPrinter receipts)
            throws IOException {
        // Drain before blocking, so that slow or typed input reports a failure without waiting for the next line.
        LineReader lines =
                new LineReader(in, charset, session.output().isJson() ? MAX_JSON_BYTES : MAX_BODY_BYTES, () -> {
                    pipeline.drain();
                    session.output().flush();
                });
        if (csv) {
            lines.readCsv();
        }
        long fileBytes =
                file == null || readsStandardInput() ? 0 : file.toFile().length();
        if (fileBytes > 0) {
            receipts.showShare(() -> (double) lines.bytesRead() / fileBytes);
        }
        boolean maySplitField = !csv && String.valueOf(file).matches("(?is).*\\.[ct]sv");
        try {
            for (String line = lines.next(); line != null; line = lines.next()) {
                if (maySplitField && CsvQuotes.endsInField(line)) {
                    throw new IllegalArgumentException(
                            "it ends inside a quoted field; add --csv to keep each record whole, or pass the file as standard input to send each line");
                }
                send(pipeline, lines.number(), line);
            }
        } catch (IllegalArgumentException | IOException e) {
            throw pipeline.badInput(lines.number(), e);
        }
        if (lines.blankLines() > 0 && !isInteractive() && !session.output().isJson()) {
            session.output().note("Skipped " + TerminalText.count(lines.blankLines(), "blank line") + ".");
        }
    }

    private void sendArguments(SendPipeline pipeline) throws IOException {
        for (int number = 1; number <= arguments.size(); number++) {
            try {
                send(pipeline, number, arguments.get(number - 1));
            } catch (IllegalArgumentException e) {
                throw pipeline.badInput(number, e);
            }
        }
    }

    private Message keyed(String text, String separator) throws IOException {
        int at = text.indexOf(separator);
        if (at < 0) {
            throw new IllegalArgumentException(
                    "there is no '" + separator + "' after a key; begin a message without a key with the separator");
        }
        String body = text.substring(at + separator.length());
        if (at > 0 && body.isEmpty()) {
            requireExplicitDeletion();
        }
        List<String> key = at == 0 ? List.of() : List.of(text.substring(0, at));
        return new MessageAttributes(null, key, null, null, Map.of()).applyTo(Message.of(topic, body));
    }

    private void send(SendPipeline pipeline, long number, String text) throws IOException {
        if (!session.output().isJson()) {
            Message message =
                    keySeparator == null ? Message.of(topic, text) : keyed(text, keySeparator.replace("\\t", "\t"));
            pipeline.send(number, withOptions(message));
            return;
        }
        MessageJson.Line line = MessageJson.parse(topic, text);
        pipeline.send(number, withOptions(line.message()), keepQueues ? sourceOf(line) : null);
    }

    private static SourceQueue sourceOf(MessageJson.Line line) {
        Integer id = line.queue();
        if (id == null) {
            throw new IllegalArgumentException(
                    "the object has no number in queue, as 'consume --json' prints it; add one, or leave out --keep-queues");
        }
        return new SourceQueue(line.ring(), id);
    }

    private Message withOptions(Message message) {
        Message changed = new MessageAttributes(tag, keys, orderingKey, priority, properties).applyTo(message);
        if (liteTopic != null) {
            changed = changed.withLiteTopic(liteTopic);
        }
        return delay == null || delay.isZero() ? changed : changed.withDelay(delay);
    }
}
