package io.ringmq.cli.explain;

import io.ringmq.cli.terminal.Output;
import io.ringmq.cli.terminal.OutputTable;
import io.ringmq.server.explain.Explanation;
import io.ringmq.server.explain.Finding;
import io.ringmq.server.explain.History;
import io.ringmq.server.explain.MessageFacts;
import io.ringmq.server.explain.MessageFacts.Basis;
import io.ringmq.server.explain.MessageFacts.GroupState;
import io.ringmq.server.explain.Senders;
import io.ringmq.server.explain.Story;
import io.ringmq.server.inspect.RecordJson;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints explanations. With {@code --json} they are the records of the HTTP API. */
public final class Explanations {
    /** The number of queues in text output, unless all are asked for. */
    private static final int SHOWN_QUEUES = 32;

    private final Output output;
    private final Set<String> printedStacks = new HashSet<>();

    public Explanations(Output output) {
        this.output = output;
    }

    /** Returns a record of the HTTP API as a value that {@link Output} prints. */
    public static Object asJson(Object record) {
        return RecordJson.decode(ByteBuffer.wrap(RecordJson.encode(record)), Object.class);
    }

    public void print(Explanation explanation, boolean allQueues) {
        if (output.isJson()) {
            output.json(asJson(explanation));
            return;
        }
        List<Finding> findings = explanation.findings();
        print(findings.get(0), "");
        findings.stream().skip(1).forEach(finding -> {
            output.line("");
            print(finding, "Also: ");
        });
        OutputTable consumers = new OutputTable("clientId", "address", "user", "language", "queues");
        explanation
                .consumers()
                .forEach(each -> consumers.row(each.id(), each.address(), each.user(), each.language(), each.queues()));
        OutputTable queues = new OutputTable("topic", "queue", "offset", "lag", "lagAge", "inFlight", "client");
        List<Explanation.QueueRow> shown = explanation.queues().stream()
                .limit(allQueues ? Long.MAX_VALUE : SHOWN_QUEUES)
                .toList();
        shown.forEach(queue -> queues.row(
                queue.topic(),
                queue.ring() + ":" + queue.queue(),
                queue.offset(),
                queue.lag(),
                queue.lagMs() == null ? null : Duration.ofMillis(queue.lagMs()),
                queue.inFlight(),
                queue.client()));
        section(consumers);
        section(queues);
        if (shown.size() < explanation.totalQueues()) {
            output.note("These are " + shown.size() + " of " + explanation.totalQueues()
                    + " queues, the oldest backlogs first" + (allQueues ? "." : "; --all-queues shows more."));
        }
        noteUnreachable(explanation.unreachable());
    }

    private void section(OutputTable table) {
        if (!table.isEmpty()) {
            output.line("");
            output.print(table, "");
        }
    }

    void print(Finding finding, String prefix) {
        output.line(prefix + finding.text().text());
        Stream.ofNullable(finding.stack())
                .filter(printedStacks::add)
                .flatMap(String::lines)
                .forEach(line -> output.line("    " + line));
        if (finding.cure() != null) {
            output.line("  " + finding.cure().text());
        }
        if (finding.command() != null) {
            output.line("    " + finding.command());
        }
        if (finding.discardCommand() != null) {
            output.line("  To discard the message instead:");
            output.line("    " + finding.discardCommand());
        }
    }

    private void noteUnreachable(List<String> problems) {
        problems.forEach(problem -> output.note("Not included: " + problem));
    }

    /** Prints a story as text. The group is empty unless only one was asked for. */
    public void print(Story story, String askedGroup) {
        OutputTable events = new OutputTable("time", "event", "basis");
        story.events()
                .forEach(event -> events.row(
                        event.at() == null ? null : Instant.ofEpochMilli(event.at()),
                        event.text().text(),
                        basis(event.basis())));
        OutputTable groups = new OutputTable("group", "state", "failures", "client", "basis");
        story.groups()
                .forEach(group ->
                        groups.row(group.group(), state(group), failures(group), group.client(), basis(group.basis())));
        section(events);
        section(groups);
        if (story.groups().isEmpty() && !story.pending()) {
            output.note(
                    askedGroup.isEmpty()
                            ? "No group that you may see consumes this topic."
                            : "No group '" + askedGroup + "' consumes this topic; see 'ringmq group list'.");
        } else if (story.groups().size() < story.totalGroups()) {
            output.note("These are " + story.groups().size() + " of " + story.totalGroups()
                    + " groups; name another with --group.");
        }
        if (story.groups().stream().anyMatch(group -> group.state() == MessageFacts.State.FILTERED)) {
            output.note(
                    "If a group should have received it, 'ringmq group explain GROUP' checks the filters of its members.");
        }
        noteUnreachable(story.unreachable());
    }

    /** An ordered consumer retries without telling the ring. */
    private static @Nullable Integer failures(GroupState group) {
        return group.state() == MessageFacts.State.IN_FLIGHT && group.failures() == 0
                ? null
                : Integer.valueOf(group.failures());
    }

    private static String state(GroupState group) {
        return switch (group.state()) {
            case WAITING -> "waiting";
            case FILTERED -> "filtered out";
            case IN_FLIGHT -> group.basis() == Basis.KNOWN ? "in flight" : "delivered, not committed";
            case RETRYING -> "waiting for a retry";
            case CONSUMED -> "consumed or skipped";
            case DEAD_LETTER -> Boolean.TRUE.equals(group.handled()) ? "dead letter, handled" : "dead letter";
            case UNKNOWN -> "no position on the ring";
        };
    }

    private static String basis(Basis basis) {
        return switch (basis) {
            case KNOWN -> "known";
            case OFFSET -> "inferred from an offset";
            case FILTER -> "inferred from today's filter";
            case ADDRESS -> "inferred from the address";
            case TRACE -> "a client's trace";
        };
    }

    public void print(Senders senders, String topic) {
        if (output.isJson()) {
            output.json(asJson(senders));
            return;
        }
        OutputTable table = new OutputTable(
                "user", "address", "client", "producerGroup", "protocol", "perSecond", "messages", "lastSend");
        senders.senders()
                .forEach(sender -> table.row(
                        sender.user(),
                        sender.address(),
                        sender.client(),
                        sender.group(),
                        sender.protocol(),
                        Math.round(sender.perSecond() * 10) / 10.0,
                        sender.messages(),
                        output.format(Duration.ofMillis(sender.idleMs())) + " ago"));
        output.print(table, "No running node has seen a send to " + topic + " in the last hour.");
        if (senders.more()) {
            output.note("There may be further senders; these are the busiest that the nodes remember.");
        }
        noteUnreachable(senders.unreachable());
    }

    /** Prints the last hour, with the given name for the column of the rate. */
    public void print(History history, String rate) {
        if (output.isJson()) {
            output.json(asJson(history));
            return;
        }
        OutputTable table = new OutputTable("time", rate, "lag");
        history.points()
                .forEach(point -> table.row(
                        Instant.ofEpochMilli(point.at()), Math.round(point.perSecond() * 10) / 10.0, point.lag()));
        output.print(table, "There is no history yet. A node records one value a minute, as far as its heap allows.");
        noteUnreachable(history.unreachable());
    }
}
