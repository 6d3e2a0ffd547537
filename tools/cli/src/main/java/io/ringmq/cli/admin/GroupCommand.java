package io.ringmq.cli.admin;

import io.ringmq.cli.explain.ClusterOption;
import io.ringmq.cli.explain.Explanations;
import io.ringmq.cli.explain.ParkCommand;
import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.Confirmation;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.DroppedMessages;
import io.ringmq.cli.terminal.Fields;
import io.ringmq.cli.terminal.OutputTable;
import io.ringmq.cli.terminal.TerminalText;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.AdminException;
import io.ringmq.client.admin.Backlog;
import io.ringmq.client.admin.BacklogReport;
import io.ringmq.client.admin.GroupDescription;
import io.ringmq.client.admin.GroupOptions;
import io.ringmq.client.admin.GroupSettings;
import io.ringmq.client.admin.GroupSummary;
import io.ringmq.client.admin.Groups;
import io.ringmq.client.admin.Reset;
import io.ringmq.client.admin.ResetTarget;
import io.ringmq.client.admin.TopicType;
import io.ringmq.remoting.body.BacklogBody.State;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.server.explain.Explanation;
import io.ringmq.server.explain.GroupExplainer;
import io.ringmq.server.explain.History;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Manages consumer groups and their offsets. */
@Command(
        name = "group",
        description = "Show and explain the lag of consumer groups; create, change, reset and delete them.",
        footer = {
            "",
            "Examples:",
            "  ringmq group explain billing",
            "  ringmq group reset billing orders --to 1h --dry-run",
            "  ringmq group change billing --max-retries 5"
        })
public final class GroupCommand {
    private static final String UNKNOWN_STATE = "unknown";

    private final Session session;

    public GroupCommand(Session session) {
        this.session = session;
    }

    @Command(name = "list", description = "List the groups with their lag.")
    void list(
            @Parameters(
                            paramLabel = "TEXT",
                            arity = "0..1",
                            defaultValue = "",
                            description = "only names that contain this text")
                    String search,
            @Mixin RingScope scope)
            throws IOException {
        scope.run(session, admin -> {
            OutputTable table = new OutputTable("name", "topics", "consumers", "outPerSecond", "lag", "deadLetters");
            for (GroupSummary group : admin.groups().list(search)) {
                table.row(
                        group.name(),
                        group.topics(),
                        group.consumers(),
                        ReportFormat.rate(group.outPerSecond()),
                        group.lag(),
                        group.deadLetters());
            }
            session.output()
                    .print(
                            table,
                            search.isEmpty()
                                    ? "There are no groups. Start a consumer, or create one with 'ringmq group create NAME'."
                                    : "No group has '" + search + "' in its name.");
        });
    }

    @Command(
            name = "describe",
            description = "Show the settings and the consumers of a group, and its lag in each queue.")
    void describe(@Parameters(paramLabel = "GROUP", description = "its name") String name, @Mixin RingScope scope)
            throws IOException {
        scope.run(session, admin -> session.output().print(fields(admin.groups().describe(name))));
    }

    @Command(
            name = "explain",
            description = "Say why a group is stuck or behind, and how to cure it.",
            footer = {"", "Exit code 3: the group needs attention."})
    int explain(
            @Parameters(paramLabel = "GROUP", description = "its name") String name,
            @Option(names = "--all-queues", description = "list more than the first 32 queues") boolean allQueues,
            @Mixin ClusterOption cluster)
            throws IOException {
        Explanation explanation = cluster.run(session, "group", rings -> GroupExplainer.explain(rings, name, true));
        new Explanations(session.output()).print(explanation, allQueues);
        return explanation.needsAttention() ? CliException.NOT_YET : 0;
    }

    @Command(
            name = "park",
            description = "Move the message that blocks an ordered queue or a lite topic to the dead letters.",
            footer = {
                "",
                "'ringmq group explain GROUP' prints this command. It changes nothing unless the group stands at that message."
            })
    void park(@Mixin ParkCommand command) throws IOException {
        command.run(session);
    }

    @Command(name = "history", description = "Show the rate and the lag of a group in the last hour.")
    void history(@Parameters(paramLabel = "GROUP", description = "its name") String name, @Mixin ClusterOption cluster)
            throws IOException {
        History history = cluster.run(session, "group", rings -> History.of(rings, new History.Query("", name)));
        new Explanations(session.output()).print(history, "outPerSecond");
    }

    private static Fields fields(GroupDescription group) {
        OutputTable consumers = new OutputTable("clientId", "address", "language");
        group.members().forEach(member -> consumers.row(member.clientId(), member.address(), member.language()));
        OutputTable subscriptions = new OutputTable("topic", "type", "expression");
        group.subscriptions()
                .forEach(subscription ->
                        subscriptions.row(subscription.topic(), subscription.type(), subscription.expression()));
        OutputTable queues = new OutputTable("topic", "ring", "queue", "offset", "endOffset", "lag", "lagAge");
        group.queues()
                .forEach(queue -> queues.row(
                        queue.topic(),
                        queue.ring(),
                        queue.queue(),
                        queue.offset(),
                        queue.endOffset(),
                        queue.lag(),
                        queue.lag() == 0 ? null : queue.lagAge()));
        Fields fields = new Fields()
                .with("name", group.summary().name())
                .with("lag", group.summary().lag())
                .with("outPerSecond", ReportFormat.rate(group.summary().outPerSecond()))
                .with("deadLetters", group.summary().deadLetters())
                .with("settings", table(group.settings()));
        group.settings().values().stream()
                .map(GroupSettings::liteAttributes)
                .filter(attributes -> !attributes.isEmpty())
                .findFirst()
                .ifPresent(attributes -> fields.with("liteAttributes", attributes));
        return fields.with("consumers", consumers)
                .with("subscriptions", subscriptions)
                .with("queues", queues);
    }

    private static OutputTable table(Map<String, GroupSettings> settings) {
        OutputTable table =
                new OutputTable("ring", "enabled", "maxRetries", "retryDelays", "ordered", "priorityFactor");
        settings.forEach((ring, ringSettings) -> table.row(
                ring,
                ringSettings.enabled(),
                ringSettings.maxRetries(),
                ringSettings.retryDelays(),
                ringSettings.ordered(),
                ringSettings.priorityFactor()));
        return table;
    }

    @Command(
            name = "create",
            description =
                    "Create groups, which get the messages sent from now on, or extend them to the rings that lack them.")
    void create(
            @Parameters(paramLabel = "GROUP", arity = "1..*", description = "letters, digits, - and _")
                    List<String> names,
            @Mixin GroupFlags flags,
            @Mixin RingScope scope)
            throws IOException {
        GroupOptions options = flags.options();
        if (flags.parent() == null && flags.hasLiteAttributes()) {
            throw CliException.usage("--exclusive, --wildcard and --attribute are for lite topics; add --lite PARENT");
        }
        scope.run(session, admin -> {
            requireParent(admin, flags.parent());
            boolean anyCreated = false;
            for (String name : names) {
                boolean created = admin.groups().create(name, options);
                anyCreated |= created;
                session.output()
                        .done(
                                created ? "Created group " + name + "." : "Group " + name + " exists already.",
                                new Fields().with("name", name).with("created", created));
                session.output().flush();
            }
            if (anyCreated && flags.parent() == null) {
                session.output()
                        .note(
                                "A new group gets the messages that are sent from now on. For earlier ones: ringmq group reset GROUP TOPIC --to first");
            }
        });
    }

    /** Catches a mistyped parent. A user who may change a group need not be allowed to see the topic. */
    private static void requireParent(Admin admin, @Nullable String parent) {
        try {
            if (parent != null
                    && admin.topics().describe(parent).settings().values().stream()
                            .noneMatch(settings -> settings.type() == TopicType.LITE)) {
                throw new CliException("topic " + parent
                        + " is not a parent of lite topics; create one with 'ringmq topic create --lite'");
            }
        } catch (AdminException e) {
            if (e.reason() != AdminException.Reason.FORBIDDEN) {
                throw e;
            }
        }
    }

    @Command(name = "change", description = "Change the settings of a group. Other settings keep their values.")
    void change(
            @Parameters(paramLabel = "GROUP", description = "its name") String name,
            @Mixin GroupFlags flags,
            @Mixin RingScope scope)
            throws IOException {
        if (flags.isEmpty()) {
            throw CliException.usage(
                    "there is nothing to change; give --max-retries, --retry-delays, --ordered, --no-ordered, --priority-factor, --lite, --exclusive, --wildcard, --attribute, --enable or --disable");
        }
        GroupOptions options = flags.options();
        scope.run(session, admin -> {
            requireParent(admin, flags.parent());
            Map<String, GroupSettings> settings = admin.groups().change(name, options);
            session.output()
                    .done(
                            "Changed group " + name + ": " + ReportFormat.byRing(settings) + ".",
                            new Fields().with("name", name).with("settings", table(settings)));
        });
    }

    @Command(
            name = "reset",
            description = "Move a group back or forward, after a preview. Its consumers can keep running.")
    void reset(
            @Parameters(index = "0", paramLabel = "GROUP", description = "whose offsets move") String group,
            @Parameters(
                            index = "1",
                            arity = "0..1",
                            paramLabel = "TOPIC",
                            description = "the topic whose offsets are reset (default: all topics of the group)")
                    @Nullable
                    String topic,
            @Mixin ResetFlags flags,
            @Option(names = "--dry-run", description = "show the preview and change nothing") boolean dryRun,
            @Mixin Confirmation confirmation,
            @Mixin RingScope scope)
            throws IOException {
        if (topic == null && flags.namesQueue()) {
            throw CliException.usage("--queue and --offset need a topic; name it after the group");
        }
        scope.run(session, admin -> {
            ResetTarget target = flags.target(admin, session.clock());
            Map<String, Reset> previews = new LinkedHashMap<>();
            for (String name : topic == null ? topicsOf(admin.groups(), group) : List.of(topic)) {
                previews.put(name, admin.groups().previewReset(group, name, target));
            }
            String state = previews.values().stream().anyMatch(preview -> preview.skipped() > 0)
                    ? stateOf(admin, group)
                    : UNKNOWN_STATE;
            previews.forEach(
                    (name, preview) -> losses(group, state, name, preview).print(session.output()));
            previews.forEach((name, preview) -> noteNewQueues(admin, name, preview));
            if (dryRun) {
                previews.forEach((name, preview) -> session.output().print(fields(group, state, name, preview, false)));
                return;
            }
            confirmation.confirm(session, showPreviews(group, previews));
            for (String name : previews.keySet()) {
                Reset reset = admin.groups().reset(group, name, target);
                session.output()
                        .done(
                                "Reset group " + group + " in topic " + name + ", " + effect(reset) + ".",
                                fields(group, state, name, reset, true));
                session.output().flush();
            }
        });
    }

    /** In a queue without an offset the group repeats nothing, but it gets a backlog. */
    private void noteNewQueues(Admin admin, String topic, Reset preview) {
        Map<String, Long> starts = new HashMap<>();
        preview.queues().stream()
                .filter(move -> move.from() == null)
                .forEach(move -> starts.put(move.ring() + ":" + move.queue(), move.to()));
        if (starts.isEmpty()) {
            return;
        }
        String backlog;
        try {
            long messages = admin.topics().describe(topic).queues().stream()
                    .mapToLong(queue -> Math.clamp(
                            queue.endOffset()
                                    - starts.getOrDefault(queue.ring() + ":" + queue.queue(), queue.endOffset()),
                            0,
                            queue.messages()))
                    .sum();
            backlog = "a backlog of " + TerminalText.count(messages, "message");
        } catch (AdminException e) {
            backlog = "all messages from the new offsets on";
        }
        session.output()
                .note("The group has no offset in " + TerminalText.count(starts.size(), "queue") + " of topic " + topic
                        + ". There the reset gives it " + backlog + ".");
    }

    /** Returns the topics in which a group has offsets. The reset of a topic takes care of its retries. */
    private static List<String> topicsOf(Groups groups, String group) {
        List<String> topics = queuesOf(groups, group).stream()
                .map(GroupDescription.QueueLag::topic)
                .filter(topic -> !TopicNames.isRetry(topic))
                .distinct()
                .toList();
        if (topics.isEmpty()) {
            throw new CliException("group " + group + " has no offsets in any topic; name a topic after the group");
        }
        return topics;
    }

    private static List<GroupDescription.QueueLag> queuesOf(Groups groups, String group) {
        try {
            return groups.describe(group).queues();
        } catch (AdminException e) {
            if (e.reason() != AdminException.Reason.NOT_FOUND) {
                throw e;
            }
            throw new CliException(
                    e.getMessage()
                            + "; see 'ringmq group list'. To reset an expired group, name a topic after the group",
                    e);
        }
    }

    /** Prints the previews by topic, and returns the question about them. */
    private String showPreviews(String group, Map<String, Reset> previews) {
        previews.forEach((topic, preview) -> {
            if (previews.size() > 1) {
                session.output().note("Topic " + topic + ":");
            }
            session.output().preview(moves(preview));
        });
        Reset total = new Reset(previews.values().stream()
                .flatMap(preview -> preview.queues().stream())
                .toList());
        return "Reset group " + group + (previews.size() == 1 ? " in topic " : " in the topics ")
                + String.join(", ", previews.keySet()) + ", " + effect(total) + "?";
    }

    private static String effect(Reset reset) {
        return "to repeat " + TerminalText.count(reset.again(), "message") + " and skip "
                + TerminalText.count(reset.skipped(), "message");
    }

    /** Returns the state of a group for its {@link DroppedMessages}. A reset does not depend on it. */
    private static String stateOf(Admin admin, String group) {
        try {
            BacklogReport report = admin.backlogs().ofGroup(group);
            return report.backlogs().stream()
                    .filter(backlog -> !TopicNames.isDeadLetter(backlog.topic())
                            && backlog.group().equals(group))
                    .map(Backlog::state)
                    .findFirst()
                    .orElse(report.unknownRings().isEmpty() ? State.STOPPED.label() : UNKNOWN_STATE);
        } catch (AdminException e) {
            return UNKNOWN_STATE;
        }
    }

    private static DroppedMessages losses(String group, String state, String topic, Reset reset) {
        Backlog skipped = new Backlog(topic, group, state, reset.skipped());
        return DroppedMessages.of(
                reset.skipped() == 0 ? BacklogReport.NONE : new BacklogReport(List.of(skipped), List.of()));
    }

    private Fields fields(String group, String state, String topic, Reset reset, boolean done) {
        Fields fields = new Fields()
                .with("group", group)
                .with("topic", topic)
                .with("done", done)
                .with("again", reset.again())
                .with("skipped", reset.skipped())
                .with("queues", moves(reset));
        return session.output().isJson() ? losses(group, state, topic, reset).addTo(fields) : fields;
    }

    private static OutputTable moves(Reset reset) {
        OutputTable table = new OutputTable("ring", "queue", "from", "to", "again", "skipped");
        reset.queues()
                .forEach(move ->
                        table.row(move.ring(), move.queue(), move.from(), move.to(), move.again(), move.skipped()));
        return table;
    }

    @Command(name = "delete", description = "Delete groups with their offsets, retries and dead letters.")
    void delete(
            @Parameters(
                            paramLabel = "GROUP",
                            arity = "1..*",
                            description = "its name, or the id expired:HASH of an expired group")
                    List<String> names,
            @Mixin DeleteFlags deletion,
            @Mixin RingScope scope)
            throws IOException {
        scope.run(
                session,
                admin -> deletion.run(
                        session,
                        "group",
                        names,
                        name -> describeLoss(admin.groups(), name),
                        admin.backlogs()::ofGroup,
                        admin.groups()::delete));
    }

    private static String describeLoss(Groups groups, String name) {
        try {
            return describeLoss(groups.describe(name).summary());
        } catch (AdminException e) {
            if (e.reason() != AdminException.Reason.NOT_FOUND || !groups.exists(name)) {
                throw e;
            }
            return "(expired) with its offsets and retries";
        }
    }

    private static String describeLoss(GroupSummary group) {
        return "with its offsets and " + TerminalText.count(group.deadLetters(), "open dead letter")
                + (group.consumers() == 0
                        ? ""
                        : ", while it has " + TerminalText.count(group.consumers(), "running consumer"));
    }
}
