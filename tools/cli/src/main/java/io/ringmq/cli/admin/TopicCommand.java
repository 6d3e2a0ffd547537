package io.ringmq.cli.admin;

import io.ringmq.cli.explain.ClusterOption;
import io.ringmq.cli.explain.Explanations;
import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.Confirmation;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.DroppedMessages;
import io.ringmq.cli.terminal.Fields;
import io.ringmq.cli.terminal.OutputTable;
import io.ringmq.cli.terminal.TerminalText;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.AdminException;
import io.ringmq.client.admin.Purge;
import io.ringmq.client.admin.TopicDescription;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.admin.TopicSettings;
import io.ringmq.client.admin.TopicSummary;
import io.ringmq.client.admin.TopicType;
import io.ringmq.client.admin.WhenFull;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.TopicSizeLimit;
import io.ringmq.server.explain.History;
import io.ringmq.server.explain.Senders;
import io.ringmq.server.inspect.TimedMessages;
import io.ringmq.server.value.ByteSize;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Manages topics. */
@Command(
        name = "topic",
        description = "List, describe, create, change, purge and delete topics.",
        footer = {
            "",
            "Examples:",
            "  ringmq topic create orders --retention 1d",
            "  ringmq topic change orders --queues 16 --attribute deduplication=true",
            "  ringmq topic change clicks --size-limit 10GiB --when-full drop-oldest",
            "  ringmq topic describe orders"
        })
public final class TopicCommand {
    private final Session session;

    public TopicCommand(Session session) {
        this.session = session;
    }

    @Command(name = "list", description = "List the topics, with their sizes and who holds their messages.")
    void list(
            @Parameters(
                            paramLabel = "TEXT",
                            arity = "0..1",
                            defaultValue = "",
                            description = "only names that contain this text")
                    String search,
            @Option(names = "--internal", description = "include retry, dead-letter and system topics")
                    boolean internal,
            @Mixin RingScope scope)
            throws IOException {
        scope.run(session, admin -> {
            List<TopicSummary> topics = admin.topics().list(search, internal);
            StorageFields storage =
                    new StorageFields(session.output(), admin.topics().storage());
            OutputTable table = new OutputTable(
                    "name",
                    "queues",
                    "messages",
                    "inPerSecond",
                    "groups",
                    "lag",
                    "retention",
                    "bytes",
                    "heldBytes",
                    "holders");
            for (TopicSummary topic : topics) {
                table.row(
                        topic.name(),
                        topic.queues(),
                        topic.messages(),
                        ReportFormat.rate(topic.inPerSecond()),
                        topic.groups(),
                        topic.lag(),
                        topic.retention(),
                        storage.bytes(topic.name()),
                        storage.heldBytes(topic.name()),
                        storage.holders(topic.name()));
            }
            session.output()
                    .print(
                            table,
                            search.isEmpty()
                                    ? "There are no topics. Create one with 'ringmq topic create NAME'."
                                    : "No topic has '" + search + "' in its name.");
            session.output().flush();
            Set<String> listed = topics.stream().map(TopicSummary::name).collect(Collectors.toSet());
            storage.noteTopics(name -> !internal && isInternal(name, search), listed::contains);
            storage.noteUnknownRings();
        });
    }

    /** Returns whether only {@code --internal} would list a topic. */
    private static boolean isInternal(String name, String search) {
        return (TopicNames.isRetry(name) || TopicNames.isDeadLetter(name) || TopicNames.isSystem(name))
                && name.toLowerCase(Locale.ROOT).contains(search.toLowerCase(Locale.ROOT));
    }

    @Command(
            name = "describe",
            description = "Show the settings and the queues of a topic, and who holds its messages.")
    void describe(@Parameters(paramLabel = "TOPIC", description = "its name") String name, @Mixin RingScope scope)
            throws IOException {
        scope.run(session, admin -> {
            TopicDescription topic = admin.topics().describe(name);
            OutputTable queues = new OutputTable("ring", "queue", "firstOffset", "endOffset", "messages", "lastAt");
            topic.queues()
                    .forEach(queue -> queues.row(
                            queue.ring(),
                            queue.queue(),
                            queue.firstOffset(),
                            queue.endOffset(),
                            queue.messages(),
                            queue.lastAt()));
            StorageFields storage =
                    new StorageFields(session.output(), admin.topics().storage(name));
            TimedMessages.Count timed = countTimed(name, scope);
            Fields fields = new Fields()
                    .with("name", name)
                    .with("compacted", admin.topics().isCompacted(name))
                    .with("messages", topic.summary().messages())
                    .with("timedMessages", timed == null ? null : timed.messages())
                    .with("localBytes", topic.size().localBytes())
                    .with("archivedBytes", topic.size().archivedBytes())
                    .with("inPerSecond", ReportFormat.rate(topic.summary().inPerSecond()))
                    .with("groups", topic.summary().groups())
                    .with("lag", topic.summary().lag())
                    .with("retention", topic.summary().retention())
                    .with("sizeLimit", common(topic, TopicCommand::sizeLimit))
                    .with("whenFull", common(topic, TopicCommand::whenFull));
            session.output()
                    .print(storage.addTo(fields, name)
                            .with("settings", table(topic.settings()))
                            .with("queues", queues));
            session.output().flush();
            storage.noteUnknownRings();
            if (timed != null && !timed.isComplete()) {
                session.output().note("More timed messages may wait; 'ringmq timed count " + name + "' counts all.");
            }
        });
    }

    /** Counts with one request to each ring. Returns null if the rings do not tell. */
    private TimedMessages.@Nullable Count countTimed(String topic, RingScope scope) throws IOException {
        try {
            return new ClusterOption(scope.cluster(), scope.rings())
                    .runInHomeRing(session, "topic", rings -> new TimedMessages(rings, topic, "").count(1));
        } catch (CliException e) {
            session.output().note("The timed messages were not counted: " + e.getMessage());
            return null;
        }
    }

    /** Returns a setting of a topic, or "mixed" if its rings differ. */
    private static String common(TopicDescription topic, Function<TopicSettings, String> setting) {
        return topic.settings().values().stream()
                .map(setting)
                .reduce((one, other) -> one.equals(other) ? one : "mixed")
                .orElseThrow();
    }

    private static String sizeLimit(TopicSettings settings) {
        return settings.sizeLimit().isPresent()
                ? ByteSize.format(settings.sizeLimit().getAsLong())
                : "none";
    }

    private static String whenFull(TopicSettings settings) {
        return settings.whenFull() == WhenFull.DROP_OLDEST ? TopicSizeLimit.DROP_OLDEST : TopicSizeLimit.REFUSE;
    }

    private static OutputTable table(Map<String, TopicSettings> settings) {
        OutputTable table = new OutputTable("ring", "readQueues", "writeQueues", "readable", "writable", "attributes");
        settings.forEach((ring, ringSettings) -> table.row(
                ring,
                ringSettings.readQueues(),
                ringSettings.writeQueues(),
                ringSettings.readable(),
                ringSettings.writable(),
                ringSettings.attributes()));
        return table;
    }

    @Command(name = "senders", description = "Show who has sent to a topic in the last hour.")
    void senders(@Parameters(paramLabel = "TOPIC", description = "its name") String name, @Mixin ClusterOption cluster)
            throws IOException {
        Senders senders = cluster.run(session, "topic", rings -> Senders.of(rings, name));
        new Explanations(session.output()).print(senders, name);
    }

    @Command(name = "history", description = "Show the rate of a topic and the lag of its groups in the last hour.")
    void history(@Parameters(paramLabel = "TOPIC", description = "its name") String name, @Mixin ClusterOption cluster)
            throws IOException {
        History history = cluster.run(session, "topic", rings -> History.of(rings, new History.Query(name, "")));
        new Explanations(session.output()).print(history, "inPerSecond");
    }

    @Command(name = "create", description = "Create topics, or extend them to the rings that lack them.")
    void create(
            @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "letters, digits, - and _")
                    List<String> names,
            @Option(names = "--compacted", description = "keep the last message of each key indefinitely, in one ring")
                    boolean compacted,
            @Option(names = "--lite", description = "a parent of lite topics, with one queue in one ring") boolean lite,
            @Mixin TopicFlags flags,
            @Mixin RingScope scope)
            throws IOException {
        TopicOptions options = flags.options();
        boolean isParent = lite || flags.hasTypeLite();
        if (isParent && compacted) {
            throw CliException.usage("a parent of lite topics cannot be compacted; leave out one of the options");
        }
        if (!isParent && flags.hasLiteExpiration()) {
            throw CliException.usage("--lite-expiration is for a parent of lite topics; add --lite");
        }
        scope.runCreation(session, admin -> {
            for (String name : names) {
                boolean created = compacted
                        ? admin.topics().createCompacted(name, options)
                        : isParent
                                ? admin.topics().createLite(name, options)
                                : admin.topics().create(name, options);
                session.output()
                        .done(
                                created ? "Created topic " + name + "." : "Topic " + name + " exists already.",
                                new Fields().with("name", name).with("created", created));
                session.output().flush();
                if (created && hasMessages(admin, name)) {
                    session.output()
                            .note(
                                    "Topic " + name
                                            + " was extended to further rings, so its keys move to other queues."
                                            + " Unlike 'ringmq cluster spread', this command neither keeps their order nor copies users; see 'ringmq cluster status'.");
                } else if (!created && lacksRings(admin, name)) {
                    session.output()
                            .note(
                                    "It stays in its rings, because a further one would reorder its keys; run 'ringmq cluster spread "
                                            + name + "'.");
                }
            }
        });
    }

    /** Returns whether a topic is known to be missing from a ring to which it could spread. */
    private static boolean lacksRings(Admin admin, String topic) {
        try {
            Map<String, TopicSettings> settings = admin.topics().describe(topic).settings();
            return !settings.keySet().containsAll(admin.rings())
                    && settings.values().stream().noneMatch(ring -> ring.type() == TopicType.LITE)
                    && !admin.topics().isCompacted(topic);
        } catch (AdminException e) {
            return false;
        }
    }

    /** Returns whether a topic is known to have messages. A user who may create it need not be allowed to see that. */
    private static boolean hasMessages(Admin admin, String topic) {
        try {
            return admin.topics().describe(topic).summary().messages() > 0;
        } catch (AdminException e) {
            return false;
        }
    }

    @Command(name = "change", description = "Change the settings of a topic. Other settings keep their values.")
    void change(
            @Parameters(paramLabel = "TOPIC", description = "its name") String name,
            @Mixin TopicFlags flags,
            @Mixin TopicResize resize,
            @Mixin Confirmation confirmation,
            @Mixin RingScope scope)
            throws IOException {
        if (flags.isEmpty()) {
            throw CliException.usage(
                    "there is nothing to change; give --queues, --write-queues, --access, --type, --retention, --size-limit, --when-full, --lite-expiration or --attribute");
        }
        // The resize keeps the order of keys, and knows more of the groups than one ring does.
        TopicOptions options = flags.options().ignoringOrder();
        scope.run(session, admin -> {
            TopicChange change = new TopicChange(admin, name, options);
            DroppedMessages losses = change.losses();
            if (flags.hasRoute() && resize.run(session, scope, confirmation, change)) {
                // The groups have consumed their backlogs since.
                change = new TopicChange(admin, name, options);
                losses = change.losses();
            }
            losses.print(session.output());
            for (String question : change.questions(losses, session.clock().instant())) {
                confirmation.confirm(session, question);
            }
            Map<String, TopicSettings> settings = admin.topics().change(name, options);
            session.output()
                    .done(
                            "Changed topic " + name + ": " + ReportFormat.byRing(settings) + ".",
                            losses.addTo(new Fields().with("name", name).with("settings", table(settings))));
        });
    }

    @Command(
            name = "purge",
            description = "Delete the messages of a topic, consumed or not. The topic and its groups stay.")
    void purge(
            @Parameters(paramLabel = "TOPIC", description = "its name") String name,
            @Mixin Confirmation confirmation,
            @Mixin RingScope scope)
            throws IOException {
        scope.run(session, admin -> {
            Purge purge = admin.topics().previewPurge(name);
            DroppedMessages losses = DroppedMessages.of(purge.lost());
            losses.print(session.output());
            confirmation.confirm(session, "Delete all messages of topic " + name + "?");
            admin.topics().purge(purge);
            session.output()
                    .done(
                            "Purged topic " + name + ".",
                            losses.addTo(new Fields().with("name", name).with("purged", true)));
        });
    }

    @Command(name = "delete", description = "Delete topics with their messages, and the offsets of all groups in them.")
    void delete(
            @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "its name") List<String> names,
            @Mixin DeleteFlags deletion,
            @Mixin RingScope scope)
            throws IOException {
        scope.run(
                session,
                admin -> deletion.run(
                        session,
                        "topic",
                        names,
                        name -> "with "
                                + TerminalText.count(
                                        admin.topics().describe(name).summary().messages(), "message"),
                        admin.backlogs()::ofTopic,
                        admin.topics()::delete));
    }
}
