package io.ringmq.cli.admin;

import io.ringmq.cli.explain.ClusterOption;
import io.ringmq.cli.explain.Explanations;
import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.Confirmation;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.Fields;
import io.ringmq.cli.terminal.Losses;
import io.ringmq.cli.terminal.OutputTable;
import io.ringmq.cli.terminal.TerminalText;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.AdminException;
import io.ringmq.client.admin.BacklogReport;
import io.ringmq.client.admin.TopicDescription;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.admin.TopicSettings;
import io.ringmq.client.admin.TopicSummary;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.server.explain.History;
import io.ringmq.server.explain.Senders;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Manages topics. */
@Command(
        name = "topic",
        description = "List, describe, create, change and delete topics.",
        footer = {
            "",
            "Examples:",
            "  ringmq topic create orders --retention 1d",
            "  ringmq topic change orders --queues 16 --attribute deduplication=true",
            "  ringmq topic describe orders"
        })
public final class TopicCommand {
    private final Session session;

    public TopicCommand(Session session) {
        this.session = session;
    }

    @Command(name = "list", description = "List the topics.")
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
            OutputTable table =
                    new OutputTable("name", "queues", "messages", "inPerSecond", "groups", "lag", "retention");
            for (TopicSummary topic : admin.topics().list(search, internal)) {
                table.row(
                        topic.name(),
                        topic.queues(),
                        topic.messages(),
                        ReportFormat.rate(topic.inPerSecond()),
                        topic.groups(),
                        topic.lag(),
                        topic.retention());
            }
            session.output()
                    .print(
                            table,
                            search.isEmpty()
                                    ? "There are no topics. Create one with 'ringmq topic create NAME'."
                                    : "No topic has '" + search + "' in its name.");
        });
    }

    @Command(name = "describe", description = "Show the settings and the queues of a topic.")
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
            session.output()
                    .print(new Fields()
                            .with("name", name)
                            .with("compacted", admin.topics().isCompacted(name))
                            .with("messages", topic.summary().messages())
                            .with("localBytes", topic.size().localBytes())
                            .with("archivedBytes", topic.size().archivedBytes())
                            .with(
                                    "inPerSecond",
                                    ReportFormat.rate(topic.summary().inPerSecond()))
                            .with("groups", topic.summary().groups())
                            .with("lag", topic.summary().lag())
                            .with("retention", topic.summary().retention())
                            .with("settings", table(topic.settings()))
                            .with("queues", queues));
        });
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
            @Option(names = "--compacted", description = "keep the last message of each key indefinitely")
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
        flags.warnOfUnknownAttributes(session.output());
        scope.run(session, admin -> {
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
                }
            }
        });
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
            @Mixin Confirmation confirmation,
            @Mixin RingScope scope)
            throws IOException {
        if (flags.isEmpty()) {
            throw CliException.usage(
                    "there is nothing to change; give --queues, --write-queues, --access, --type, --retention, --lite-expiration or --attribute");
        }
        TopicOptions options = flags.options();
        flags.warnOfUnknownAttributes(session.output());
        scope.run(session, admin -> {
            TopicDescription topic = admin.topics().describe(name);

            Losses losses = new Losses(
                    admin.backlogs().ofChange(name, options),
                    shortensRetention(admin, options, topic)
                                    || shortensExpiration(options, topic)
                                    || skipsSegment(options, topic)
                            ? admin.backlogs().ofTopic(name)
                            : BacklogReport.NONE);
            losses.print(session.output());
            if (expiresMessages(options, topic)) {
                confirmation.confirm(
                        session, "Remove the messages of topic " + name + " that are older than its new retention?");
            }
            if (shortensExpiration(options, topic) && topic.summary().messages() > 0) {
                confirmation.confirm(
                        session,
                        "From now on, delete each lite topic of " + name
                                + " that is idle for longer than the new expiration, read or not?");
            }
            long hidden = messagesHiddenBy(options, topic);
            if (hidden > 0) {
                confirmation.confirm(
                        session,
                        "Remove queues of topic " + name + " that hold " + TerminalText.count(hidden, "message") + "?");
            }
            Map<String, TopicSettings> settings = admin.topics().change(name, options);
            session.output()
                    .done(
                            "Changed topic " + name + ": " + ReportFormat.byRing(settings) + ".",
                            losses.addTo(new Fields().with("name", name).with("settings", table(settings))));
        });
    }

    private static boolean shortensExpiration(TopicOptions options, TopicDescription topic) {
        return topic.settings().values().stream()
                .anyMatch(before -> LiteTopics.expiresSooner(
                        before.attributes(), options.applyTo(before).attributes()));
    }

    /** Returns whether a change gives up damaged messages in the log, whose number no ring knows in advance. */
    private static boolean skipsSegment(TopicOptions options, TopicDescription topic) {
        return topic.settings().values().stream()
                .flatMap(before ->
                        TopicRetention.newlySkipped(
                                before.attributes(), options.applyTo(before).attributes())
                                .stream())
                .anyMatch(label -> label.startsWith(TopicRetention.SEGMENT_LABEL_PREFIX));
    }

    /** Returns whether messages may stay for less time in some ring. The ring's own retention also depends on its size. */
    private static boolean shortensRetention(Admin admin, TopicOptions options, TopicDescription topic) {
        return topic.settings().entrySet().stream().anyMatch(ring -> {
            Optional<Duration> before = ring.getValue().retention();
            Optional<Duration> after = retentionAfter(options, ring.getValue());
            return !after.equals(before)
                    && after.flatMap(period -> before.or(() -> retentionOfRing(admin, ring.getKey()))
                                    .map(kept -> period.compareTo(kept) < 0))
                            .orElse(true);
        });
    }

    /** Returns how long a ring keeps its log, or empty if this user may not see that. */
    private static Optional<Duration> retentionOfRing(Admin admin, String ring) {
        try {
            return admin.settings().list().stream()
                    .filter(setting ->
                            setting.ring().equals(ring) && setting.key().equals("fileReservedTime"))
                    .map(setting -> Duration.ofHours(Long.parseLong(setting.value())))
                    .findFirst();
        } catch (AdminException e) {
            if (e.reason() != AdminException.Reason.FORBIDDEN) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Returns whether a change of the retention may remove messages at once. */
    private boolean expiresMessages(TopicOptions options, TopicDescription topic) {
        return topic.queues().stream().anyMatch(queue -> {
            TopicSettings before = Objects.requireNonNull(topic.settings().get(queue.ring()));
            Optional<Duration> after = retentionAfter(options, before);
            Instant oldest = queue.firstAt();
            if (oldest == null || after.equals(before.retention())) {
                return false;
            }
            return after.map(period ->
                            oldest.plus(period).isBefore(session.clock().instant()))
                    .orElse(Objects.requireNonNullElse(topic.size().archivedBytes(), 0L) > 0);
        });
    }

    private static Optional<Duration> retentionAfter(TopicOptions options, TopicSettings before) {
        if (TopicConfig.requestsCompaction(before.attributes())) {
            return before.retention();
        }
        Map<String, String> stored = TopicRetention.translateAliases(
                before.attributes(), options.applyTo(before).attributes());
        return new TopicSettings(1, 1, true, true, stored).retention();
    }

    /** Returns the number of messages in the queues that consumers would no longer read after the change. */
    private static long messagesHiddenBy(TopicOptions options, TopicDescription topic) {
        return topic.queues().stream()
                .filter(queue -> {
                    TopicSettings before =
                            Objects.requireNonNull(topic.settings().get(queue.ring()));
                    return queue.queue() < before.readQueues()
                            && queue.queue() >= options.applyTo(before).readQueues();
                })
                .mapToLong(TopicDescription.QueueRange::messages)
                .sum();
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
