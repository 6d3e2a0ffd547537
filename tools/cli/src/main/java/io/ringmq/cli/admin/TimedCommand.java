package io.ringmq.cli.admin;

import io.ringmq.cli.explain.ClusterOption;
import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.Confirmation;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.Bytes;
import io.ringmq.cli.terminal.Fields;
import io.ringmq.cli.terminal.Output;
import io.ringmq.cli.terminal.OutputTable;
import io.ringmq.cli.terminal.ProgressReporter;
import io.ringmq.cli.terminal.TerminalText;
import io.ringmq.remoting.cluster.Reply;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.inspect.Queries;
import io.ringmq.server.inspect.QueryResults.Waiting;
import io.ringmq.server.inspect.TimedMessages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists, counts and recalls the messages that wait for their delivery time. */
@Command(
        name = "timed",
        description = "List, count and recall the messages that wait for their delivery time.",
        footer = {
            "",
            "Examples:",
            "  ringmq timed list reminders",
            "  ringmq timed count reminders",
            "  ringmq timed recall reminders --key order-17"
        })
public final class TimedCommand {
    private static final int TABLE_ROWS = 100;

    private final Session session;

    public TimedCommand(Session session) {
        this.session = session;
    }

    /** The arguments of all commands, as a mixin. */
    static final class Selection {
        @Parameters(paramLabel = "TOPIC", description = "its name")
        private String topic = "";

        @Option(names = "--id", paramLabel = "ID", description = "only the message with this id")
        private @Nullable String id;

        @Option(
                names = {"-k", "--key"},
                paramLabel = "KEY",
                description = "only the messages with this key")
        private @Nullable String key;

        @Mixin
        private RingScope scope = new RingScope();

        private String search() {
            String search = id == null ? key : id;
            if (id != null && key != null) {
                throw CliException.usage("give either --id or --key");
            }
            if (search != null && search.isBlank()) {
                throw CliException.usage("--id or --key is empty; name a message, or leave out the option");
            }
            return search == null ? "" : search.strip();
        }

        private String none() {
            return "no timed message" + (id != null ? " with the id " + id : key != null ? " with the key " + key : "")
                    + " waits in topic " + topic;
        }

        private void run(Session session, Consumer<TimedMessages> task) throws IOException {
            String search = search();
            session.output().limitTo(scope.rings());
            var _ = new ClusterOption(scope.cluster(), scope.rings()).run(session, "topic", rings -> {
                task.accept(new TimedMessages(rings, topic, search));
                return true;
            });
        }
    }

    @Command(name = "list", description = "List the waiting messages of a topic, by delivery time.")
    void list(
            @Mixin Selection selection,
            @Option(names = "--count", paramLabel = "N", description = "list at most N (default: 100; with --json all)")
                    @Nullable
                    Integer count)
            throws IOException {
        if (count != null && count < 1) {
            throw CliException.usage("--count must be at least 1 but is " + count);
        }
        Output output = session.output();
        selection.run(session, timed -> {
            if (output.isJson()) {
                timed.list().limit(count == null ? Long.MAX_VALUE : count).forEach(each -> output.json(fields(each)));
                return;
            }
            int rows = count == null ? TABLE_ROWS : count;
            List<Waiting> found = timed.list().limit(rows + 1L).toList();
            OutputTable table = new OutputTable("id", "ring", "dueAt", "sentAt", "bytes", "recallable");
            found.stream()
                    .limit(rows)
                    .forEach(each -> table.row(
                            each.id(),
                            each.ring(),
                            Instant.ofEpochMilli(each.dueAt()),
                            Instant.ofEpochMilli(each.bornAt()),
                            new Bytes(each.bytes()),
                            each.recallable()));
            output.print(table, "N" + selection.none().substring(1) + ".");
            if (found.size() > rows) {
                output.note("There are more; raise --count, or get all with --json.");
            }
        });
    }

    private static Fields fields(Waiting message) {
        return new Fields()
                .with("topic", message.topic())
                .with("id", message.id())
                .with("ring", message.ring())
                .with("dueAt", Instant.ofEpochMilli(message.dueAt()))
                .with("sentAt", Instant.ofEpochMilli(message.bornAt()))
                .with("bytes", message.bytes())
                .with("recallable", message.recallable());
    }

    @Command(name = "count", description = "Print the number of waiting messages of a topic.")
    void count(@Mixin Selection selection) throws IOException {
        selection.run(session, timed -> {
            long messages = timed.count(Long.MAX_VALUE).messages();
            session.output()
                    .done(
                            String.valueOf(messages),
                            new Fields().with("topic", selection.topic).with("messages", messages));
        });
    }

    @Command(
            name = "recall",
            description = "Cancel the delivery of waiting messages. One with a delay level cannot be recalled.")
    void recall(
            @Mixin Selection selection,
            @Option(names = "--all", description = "all waiting messages of the topic") boolean all,
            @Mixin Confirmation confirmation)
            throws IOException {
        if (all != selection.search().isEmpty()) {
            throw CliException.usage("give one of --id, --key and --all");
        }
        selection.run(session, timed -> {
            Recall recall = new Recall(timed);
            timed.list().forEach(recall::select);
            if (recall.selected == 0 && !all) {
                throw new CliException(selection.none() + session.output().scope()
                        + "; it may have been delivered or recalled. See 'ringmq timed list " + selection.topic + "'");
            }
            if (recall.recallable > 0 && (selection.id == null || recall.recallable > 1)) {
                confirm(confirmation, recall.recallable, selection.topic);
            }
            recall.run();
        });
    }

    private void confirm(Confirmation confirmation, long messages, String topic) {
        try {
            confirmation.confirm(session, "Recall " + ofTopic(messages, topic) + "?");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String ofTopic(long messages, String topic) {
        return TerminalText.count(messages, "timed message") + " of topic " + topic;
    }

    /** Recalls the messages that the user has confirmed. It lists them a second time, because there may be millions. */
    private final class Recall {
        private final TimedMessages timed;

        /** The highest position of a selected message in each ring. Later sends are not confirmed. */
        private final Map<String, Long> lastPositions = new HashMap<>();

        private long selected;
        private long recallable;
        private long recalled;

        Recall(TimedMessages timed) {
            this.timed = timed;
        }

        void select(Waiting message) {
            selected++;
            recallable += message.recallable() ? 1 : 0;
            lastPositions.merge(message.ring(), message.position(), Math::max);
        }

        void run() {
            try (ProgressReporter progress = session.output().progress()) {
                timed.list()
                        .filter(message -> message.recallable()
                                && message.position() <= lastPositions.getOrDefault(message.ring(), -1L))
                        .gather(Gatherers.windowFixed(Queries.MAX_ITEMS))
                        .forEach(messages -> {
                            timed.recall(messages, (_, reply) -> count(reply));
                            progress.update(() -> recalled + " of " + TerminalText.count(recallable, "message"));
                        });
            } finally {
                session.output()
                        .done(
                                "Recalled " + ofTopic(recalled, timed.topic()) + ".",
                                new Fields().with("topic", timed.topic()).with("recalled", recalled));
            }
            requireAllRecalled();
        }

        /** A ring refuses the recall of a message that has become due. */
        private void count(Reply reply) {
            if (reply.code() != ResponseCode.ILLEGAL_OPERATION) {
                var _ = reply.requireSuccess();
                recalled++;
            }
        }

        private void requireAllRecalled() {
            if (recalled < recallable) {
                throw new CliException("the other " + TerminalText.count(recallable - recalled, "message")
                        + " stopped waiting meanwhile, and may have been delivered");
            }
            if (recallable < selected) {
                throw new CliException(TerminalText.count(selected - recallable, "message")
                        + " with a delay level or without an id cannot be recalled, and will be delivered");
            }
        }
    }
}
