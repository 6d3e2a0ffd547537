package io.ringmq.cli.migrate;

import io.ringmq.cli.migrate.decision.Finding;
import io.ringmq.cli.migrate.decision.Findings;
import io.ringmq.cli.migrate.decision.Inventory;
import io.ringmq.cli.migrate.decision.Leftover;
import io.ringmq.cli.migrate.decision.Leftover.Kind;
import io.ringmq.cli.migrate.decision.Leftovers;
import io.ringmq.cli.migrate.decision.RunningGroup;
import io.ringmq.cli.migrate.decision.State;
import io.ringmq.cli.migrate.step.Plan;
import io.ringmq.cli.migrate.step.Prepare;
import io.ringmq.cli.migrate.step.Status;
import io.ringmq.cli.migrate.step.Switch.Outcome;
import io.ringmq.cli.terminal.Fields;
import io.ringmq.cli.terminal.Output;
import io.ringmq.cli.terminal.Table;
import io.ringmq.cli.terminal.Text;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints what the steps have found. */
final class Reports {
    /** People see so many rows of a list; scripts get all. */
    private static final int MAX_ROWS = 50;

    private final Output output;
    private final Fields json = new Fields();

    Reports(Output output) {
        this.output = output;
    }

    void plan(Plan plan) {
        Inventory inventory = plan.inventory();
        list(
                "brokers",
                inventory.old(),
                List.of("name", "cluster", "release"),
                broker -> row(broker.name(), broker.cluster(), Findings.release(broker.version())));
        list("rings", inventory.rings(), List.of("name", "cluster"), ring -> row(ring.name(), ring.cluster()));
        Map<String, Long> topicLag = lag(plan.left(), Leftover::topic);
        list("topics", inventory.topics(), List.of("name", "queues", "state", "ordered", "orderedBy", "lag"), topic -> {
            String reason = inventory.reasonOrdered(topic);
            return row(
                    topic.name(),
                    topic.queues(),
                    inventory.state(topic).toString(),
                    reason != null,
                    reason,
                    topicLag.getOrDefault(topic.name(), 0L));
        });
        Map<String, Long> groupLag = lag(plan.left(), Leftover::group);
        list("groups", List.copyOf(inventory.groups().keySet()), List.of("name", "clients", "lag"), group -> {
            RunningGroup running = inventory.running().get(group);
            return row(group, running == null ? 0 : running.clients().size(), groupLag.getOrDefault(group, 0L));
        });
        list("users", plan.users(), List.of("name"), Reports::row);
        list(
                "clients",
                List.copyOf(plan.clients().entrySet()),
                List.of("release", "count"),
                clients -> row(clients.getKey(), clients.getValue()));
        totals(plan.left());
        findings(plan.findings());
        end(
                "Nothing was changed. Name the topics that are ordered and not shown as such: 'ringmq migrate prepare --ordered TOPIC,...'.");
    }

    void prepared(Prepare.Result result) {
        result.made().forEach(json::with);
        findings(result.findings());
        json.with("stopped", result.stopped());
        end(
                result.stopped()
                        ? "Topics and groups were not copied; resolve the blockers, and repeat the command."
                        : "Written to the rings: "
                                + result.made().entrySet().stream()
                                        .map(made -> made.getKey() + " " + made.getValue())
                                        .collect(Collectors.joining(", "))
                                + ".");
    }

    void switched(List<Outcome> outcomes) {
        List<Outcome> troubleFirst = outcomes.stream()
                .sorted(Comparator.comparing(Outcome::arrived)
                        .thenComparing(outcome -> outcome.state() != State.CLOSED)
                        .thenComparing(outcome -> outcome.remark() == null))
                .toList();
        list(
                "topics",
                troubleFirst,
                List.of("name", "state", "ordered", "reason"),
                outcome -> row(outcome.topic(), outcome.state().toString(), outcome.ordered(), outcome.remark()));
        long arrived = outcomes.stream().filter(Outcome::arrived).count();
        json.with("done", arrived == outcomes.size());
        long moved = outcomes.stream()
                .filter(outcome -> outcome.arrived() && outcome.changed())
                .count();
        end("Moved " + moved + " of " + Text.count(outcomes.size(), "topic")
                + (arrived > moved ? "; " + (arrived - moved) + " needed no move." : "."));
    }

    void status(Leftovers left, List<String> reasons) {
        leftovers(left, reasons);
        end(
                reasons.isEmpty()
                        ? "The old brokers are drained; run 'ringmq migrate finish' with the same options."
                        : "The old brokers are still needed: " + String.join("; ", reasons) + ".");
        advise(left.nextSteps(false));
    }

    private void advise(List<String> steps) {
        if (!output.isJson()) {
            steps.forEach(output::line);
        }
    }

    private void leftovers(Leftovers left, List<String> reasons) {
        Map<String, Long> states = new LinkedHashMap<>();
        left.states().forEach((state, count) -> states.put(state.toString(), count));
        json.with("topics", states);
        if (!output.isJson()) {
            output.line(Stream.of(State.values())
                    .map(state -> left.states().getOrDefault(state, 0L) + " " + state)
                    .collect(Collectors.joining(", ", "Topics: ", ".")));
            output.line("");
        }
        List<Leftover> largestFirst = left.messages().stream()
                .sorted(Comparator.comparingLong(Leftover::count).reversed())
                .toList();
        list(
                "details",
                largestFirst,
                List.of("kind", "broker", "topic", "group", "count", "lastDue"),
                one -> row(one.kind().toString(), one.broker(), one.topic(), one.group(), one.count(), one.lastDue()));
        totals(left);
        json.with("reasons", reasons).with("done", reasons.isEmpty());
    }

    void finished(Status.Finished finished, boolean force) {
        json.with("deadLetters", finished.deadLetters());
        if (finished.reasons().isEmpty()) {
            json.with("reasons", List.of()).with("done", true);
            end("Copied " + Text.count(finished.deadLetters(), "dead letter") + ". The old brokers can be stopped.");
        } else {
            leftovers(finished.left(), finished.reasons());
            end("Refused to finish; the old brokers are still needed: " + String.join("; ", finished.reasons()) + ".");
            List<String> steps = finished.left().nextSteps(force);
            advise(
                    steps.isEmpty()
                            ? List.of(
                                    "Resolve that, and repeat the command; with --wait TIME it tries again by itself while messages arrive.")
                            : steps);
        }
    }

    private void totals(Leftovers left) {
        Fields totals = new Fields();
        Stream.of(Kind.values()).forEach(kind -> totals.with(kind.toString(), left.count(kind)));
        json.with("left", totals.with("lastDue", left.lastDue()));
        if (!output.isJson()) {
            output.print(totals);
            output.line("");
        }
    }

    private void findings(List<Finding> findings) {
        list(
                "findings",
                findings.stream().sorted(Comparator.comparing(Finding::level)).toList(),
                List.of("level", "subject", "text"),
                finding -> row(finding.level().name().toLowerCase(Locale.ROOT), finding.subject(), finding.text()));
    }

    private <T> void list(String name, List<T> items, List<String> columns, Function<T, @Nullable Object[]> row) {
        Table table = new Table(columns.toArray(String[]::new));
        items.stream().limit(output.isJson() ? Long.MAX_VALUE : MAX_ROWS).forEach(item -> table.row(row.apply(item)));
        json.with(name, table);
        if (!output.isJson() && !items.isEmpty()) {
            output.line(Character.toUpperCase(name.charAt(0)) + name.substring(1) + " (" + items.size() + ")");
            output.print(table, "");
            if (items.size() > MAX_ROWS) {
                output.line("and " + (items.size() - MAX_ROWS) + " more, which --json shows");
            }
            output.line("");
        }
    }

    private void end(String sentence) {
        output.done(sentence, json);
    }

    private static Map<String, Long> lag(Leftovers left, Function<Leftover, @Nullable String> key) {
        return left.messages().stream()
                .filter(one -> one.kind() == Kind.LAG)
                .collect(Collectors.groupingBy(
                        one -> String.valueOf(key.apply(one)), Collectors.summingLong(Leftover::count)));
    }

    private static @Nullable Object[] row(@Nullable Object... values) {
        return values;
    }
}
