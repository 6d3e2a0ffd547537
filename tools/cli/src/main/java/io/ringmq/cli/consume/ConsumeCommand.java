package io.ringmq.cli.consume;

import io.ringmq.cli.format.BodyText;
import io.ringmq.cli.format.MessageJsonWriter;
import io.ringmq.cli.format.MessageTemplate;
import io.ringmq.cli.format.MessageText;
import io.ringmq.cli.format.QueueName;
import io.ringmq.cli.lite.LiteCommand;
import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.ClusterAccess;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.Output;
import io.ringmq.cli.terminal.OutputException;
import io.ringmq.cli.terminal.Streams;
import io.ringmq.cli.terminal.TerminalText;
import io.ringmq.client.consumer.Filter;
import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.client.reader.Reader;
import io.ringmq.client.reader.ReaderBuilder;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.cluster.RingListing;
import io.ringmq.remoting.header.ZoneFields;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.remoting.message.PropertyNames;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the messages of topics. */
@Command(
        name = "consume",
        description = {
            "Print the messages of topics, as text or as JSON lines.",
            "It exits after the existing messages, unless --follow, --count, --idle or '--from last' make it"
                    + " wait.",
            "Without --group it changes nothing on the brokers."
        },
        footer = {
            "",
            "Examples:",
            "  ringmq consume orders --from first --count 1",
            "  ringmq consume orders --from -10 --follow --verbose",
            "  ringmq consume orders payments --from 1h --until 10m --format '%%t %%k %%v'",
            "  ringmq consume orders --from 15m --sql \"region = 'eu'\" --json"
        })
public final class ConsumeCommand implements Callable<Integer> {
    private static final int BUFFER_MESSAGES = 8_192;
    private static final long BUFFER_BYTES = 16 << 20;
    private static final Pattern EQUALS_NAME =
            Pattern.compile("(?i)(?:(?<![<>])=|<>)\\s*(?!(?:true|false|null)\\b)([a-z_$][\\w$]*)");

    private final Session session;

    @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "a topic; several are merged by time")
    private Set<String> topics = new LinkedHashSet<>();

    @Option(
            names = "--from",
            paramLabel = "START",
            description = "first (default); last, for new messages only; a time such as 15m (ago) or 2026-12-24T18:00;"
                    + " an offset; or -N, the last N of each queue")
    private String from = "first";

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "only the existing messages that were stored before a time, such as 5m (ago)")
    private @Nullable Instant until;

    @Option(
            names = {"-c", "--count"},
            paramLabel = "N",
            description = "exit after N messages, waiting for them if necessary")
    private @Nullable Long count;

    @Option(
            names = {"-f", "--follow"},
            description = "wait for new messages until Ctrl-C")
    private boolean follow;

    @Option(
            names = "--idle",
            paramLabel = "TIME",
            description = "wait for new messages, but exit when none has arrived for this long")
    private @Nullable Duration idle;

    @Option(
            names = {"-t", "--tag"},
            paramLabel = "TAG",
            description = "only messages with this tag; may be repeated, or be 'a || b'")
    private List<String> tags = new ArrayList<>();

    @Option(
            names = "--sql",
            paramLabel = "CONDITION",
            description = "only messages whose properties meet an SQL92 condition")
    private @Nullable String sql;

    @Option(names = "--lite-topic", paramLabel = "NAME", description = "only this lite topic; TOPIC is its parent")
    private @Nullable String liteTopic;

    @Option(
            names = {"-q", "--queue"},
            paramLabel = "[RING:]ID",
            description = "only this queue")
    private @Nullable String queue;

    @Option(
            names = "--ring",
            paramLabel = "RING",
            split = ",",
            description = "only the queues of these rings (default: all)")
    private List<String> rings = List.of();

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "resume at this group's offsets, and commit them; a new name starts a new group; --from"
                    + " applies only to queues without an offset")
    private @Nullable String group;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "read from the replicas in this zone (default: chosen by the brokers' zoneNetworks)")
    private @Nullable String zone;

    @Option(
            names = {"-v", "--verbose"},
            description = "print time, queue, offset, id, tag, keys and properties, too")
    private boolean verbose;

    @Option(
            names = "--raw",
            description =
                    "write bodies byte for byte, to a file or pipe; a line feed follows each, except with --count 1")
    private boolean raw;

    @Option(
            names = "--format",
            paramLabel = "TEXT",
            description = "print this line for each message, with %%v body, %%k keys, %%t topic, %%r ring, %%p queue,"
                    + " %%o offset, %%i id, %%g tag, %%d time, %%T time in milliseconds, %%h properties, %%{NAME} one"
                    + " property, \\t tab")
    private @Nullable String format;

    public ConsumeCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException {
        StartOption start = StartOption.parse(from, session.clock());
        checkOptions(start);
        Consumer<ReceivedMessage> printer = printer();
        Filter filter = filter();
        ClusterAccess cluster = session.clusterWith(topics);
        if (liteTopic != null) {
            for (String topic : topics) {
                LiteCommand.requireParent(session, topic);
            }
        }
        requireStoppedGroup(cluster);
        markMissingRings(cluster);
        if (group != null && (sql != null || liteTopic != null || !tags.isEmpty())) {
            session.output().note("Group " + group + " also moves past the messages that the filter does not select.");
        }
        try (Reader reader = open(cluster, start, filter)) {
            Map<MessageQueue, Long> ends = selectQueues(reader);
            start.seek(reader, ends, messages -> {
                try (Reader unfiltered = open(cluster, start, Filter.tags(""))) {
                    return TailOffsets.find(unfiltered, ends, messages, session.clock(), cluster.timeout());
                }
            });
            if (until != null) {
                endAt(until, reader, ends);
            }
            boolean follows = until == null && (follow || count != null || idle != null || start.isLast());
            ConsumeLoop.StopConditions plan =
                    new ConsumeLoop.StopConditions(count, follows, idle, cluster.timeout(), group != null);
            reportResult(new ConsumeLoop(session, reader, plan, ends, printer).run());
            return 0;
        } catch (OutputException e) {
            if (group != null && e.isClosedPipe()) {
                // Nothing tells how much of its input the other program has used.
                session.output()
                        .error("ringmq: the output was closed, so group " + group + " will get the last messages"
                                + " again; to consume only N messages, use --count N");
            }
            throw e;
        }
    }

    /** The routes do not tell whether a missing ring has queues of a topic, so the command may leave out messages. */
    private void markMissingRings(ClusterAccess cluster) throws IOException {
        if (liteTopic != null) {
            return; // a parent is in one ring
        }
        for (String ring : session.missingRings(cluster, topics)) {
            if (!isSelected(ring)) {
                continue;
            }
            if (rings.contains(ring) || (queue != null && queue.startsWith(ring + ":"))) {
                throw RingListing.down(ring);
            }
            session.output().note("Reading without " + ring + ", which is down; --ring names the rings to read.");
            session.markIncomplete(RingListing.down(ring));
        }
    }

    /** This command does not join a group, so the group's consumers would miss what it commits. */
    private void requireStoppedGroup(ClusterAccess cluster) throws IOException {
        for (String topic : topics) {
            if (group != null && session.hasConsumers(cluster, topic, group)) {
                throw new CliException(
                        "group " + group
                                + " has running consumers, which could miss the messages that this command commits; leave out --group, name another group, or stop them");
            }
        }
    }

    private Reader open(ClusterAccess cluster, StartOption start, Filter filter) {
        ReaderBuilder builder = Reader.builder().buffer(BUFFER_MESSAGES, BUFFER_BYTES);
        topics.forEach(topic -> builder.topic(topic, filter));
        cluster.configure(builder::nameservers, builder::tls, builder::credentials);
        start.configure(builder);
        if (group != null) {
            builder.group(group);
        }
        if (zone != null) {
            builder.zone(zone);
        }
        return builder.timeout(cluster.timeout()).open();
    }

    /** Lowers the end offsets to a time, but not below the positions, because that would move a group back. */
    private static void endAt(Instant time, Reader reader, Map<MessageQueue, Long> ends) {
        Map<MessageQueue, Long> offsets = reader.offsetsAt(time);
        ends.replaceAll(
                (queue, end) -> Math.min(end, Math.max(reader.position(queue), offsets.getOrDefault(queue, end))));
    }

    private Consumer<ReceivedMessage> printer() {
        if (session.output().isJson()) {
            MessageJsonWriter json = new MessageJsonWriter();
            return message -> session.output().jsonLine(json.of(message));
        }
        if (format == null) {
            return this::print;
        }
        MessageTemplate template = MessageTemplate.parse(format, session.output());
        return message -> session.output().escapedLine(template.format(message));
    }

    private void checkOptions(StartOption start) {
        if (zone != null && !ZoneFields.isName(zone)) {
            throw CliException.usage("--zone needs the name of a zone, as in the broker setting zone");
        }
        if (count != null && count < 1) {
            throw CliException.usage("--count must be at least 1");
        }
        if (liteTopic != null && start.offset() != null) {
            throw CliException.usage(
                    "the numbers of --from count the parent's messages; with --lite-topic, give a time");
        }
        if (group != null && start.offset() != null) {
            throw CliException.usage(
                    "a group has its own offsets; move them with 'ringmq group reset', or leave out --group");
        }
        if (until != null && (follow || idle != null || start.isLast())) {
            throw CliException.usage("--until reads existing messages; leave out --follow, --idle and '--from last'");
        }
        if (until != null && start.time() != null && until.isBefore(start.time())) {
            throw CliException.usage(
                    "--until is earlier than --from; both count back from now, as in" + " '--from 1h --until 10m'");
        }
        if (Stream.of(raw, verbose, format != null, session.output().isJson())
                        .filter(given -> given)
                        .count()
                > 1) {
            throw CliException.usage("--raw, --verbose, --format and --json cannot be combined; give one of them");
        }
        if (raw && session.environment().streams().has(Streams.Kind.OUT_TERMINAL)) {
            throw CliException.usage(
                    "--raw would let messages control the terminal; redirect the output to a file or a pipe");
        }
    }

    private Filter filterOf(String name) {
        String reason = LiteTopics.reasonInvalid(name);
        if (reason != null || !tags.isEmpty()) {
            throw CliException.usage(
                    reason != null ? reason : "with --lite-topic, select a tag with --sql, as in \"TAGS = 'paid'\"");
        }
        String condition = PropertyNames.LITE_TOPIC + " = '" + name + "'";
        if (sql == null) {
            return Filter.sql(condition);
        }
        warnOfUnquotedText(sql);
        return Filter.sql(condition + " AND (" + sql + ")");
    }

    private Filter filter() {
        if (liteTopic != null) {
            return filterOf(liteTopic);
        }
        if (sql == null) {
            return Filter.tags(String.join(" || ", tags));
        }
        if (!tags.isEmpty()) {
            throw CliException.usage(
                    "give either --tag or --sql; in SQL, refer to the tag as TAGS, as in \"TAGS = 'paid'\"");
        }
        warnOfUnquotedText(sql);
        return Filter.sql(sql);
    }

    /**
     * Warns about a likely missing pair of quotes: {@code region = eu} is valid, but compares two properties and
     * matches the messages that have neither.
     */
    private void warnOfUnquotedText(String condition) {
        Matcher name = EQUALS_NAME.matcher(condition.replaceAll("'[^']*'", "''"));
        if (name.find()) {
            session.output()
                    .note("The condition compares with the property " + name.group(1) + "; for the text, write '"
                            + name.group(1) + "' with its quotation marks.");
        }
    }

    /** Returns the end offsets of the queues to read, and pauses all other queues. */
    private Map<MessageQueue, Long> selectQueues(Reader reader) {
        Map<MessageQueue, Long> ends = new HashMap<>(reader.endOffsets());
        if (queue == null && rings.isEmpty()) {
            return ends;
        }
        List<MessageQueue> all = reader.queues();
        for (String ring : rings) {
            if (all.stream().noneMatch(candidate -> candidate.brokerName().equals(ring))) {
                throw new CliException("ring '" + ring + "' has no queue of " + String.join(", ", topics)
                        + "; see 'ringmq topic describe'");
            }
        }
        List<MessageQueue> others =
                all.stream().filter(candidate -> !isSelected(candidate)).toList();
        for (String topic : topics) {
            if (all.stream().noneMatch(candidate -> candidate.topic().equals(topic) && isSelected(candidate))) {
                throw new CliException("topic " + topic + " has no queue" + (queue == null ? "" : " " + queue)
                        + (rings.isEmpty() ? "" : " in " + String.join(", ", rings)) + "; see 'ringmq topic describe "
                        + topic + "'");
            }
        }
        reader.pause(others);
        others.forEach(ends::remove);
        return ends;
    }

    private boolean isSelected(MessageQueue candidate) {
        return isSelected(candidate.brokerName()) && (queue == null || QueueName.matches(queue, candidate));
    }

    private boolean isSelected(String ring) {
        return (rings.isEmpty() || rings.contains(ring))
                && (queue == null || !queue.contains(":") || queue.startsWith(ring + ":"));
    }

    private void print(ReceivedMessage message) {
        Output output = session.output();
        if (raw) {
            output.raw(message.copyBody());
            if (count == null || count > 1) {
                output.line("");
            }
        } else {
            if (verbose) {
                output.line(MessageText.heading(message, topics.size() > 1, output));
            }
            byte[] body = message.copyBody();
            if (BodyText.isPrintableAscii(body)) {
                output.rawLine(body);
            } else {
                output.line(BodyText.readable(message.body()));
            }
        }
    }

    private void reportResult(long printed) {
        Output output = session.output();
        if (count != null && until == null && printed < count) {
            throw new CliException("got " + printed + " of " + TerminalText.count(count, "message") + ", then none for "
                    + output.format(idle));
        }
        if (printed == 0 && session.environment().streams().has(Streams.Kind.ERR_TERMINAL)) {
            output.note(idle == null && until == null ? "No messages; --follow waits for new ones." : "No messages.");
        }
        if (tags.stream().anyMatch(tag -> tag.replace("||", "").matches(".*[,|<>=].*")) && printed == 0) {
            output.note("A tag is matched as a whole. Repeat --tag for several, and use --sql for a condition.");
        }
    }
}
