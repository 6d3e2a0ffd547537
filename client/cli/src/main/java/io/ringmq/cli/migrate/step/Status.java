package io.ringmq.cli.migrate.step;

import io.ringmq.cli.migrate.decision.Catalog;
import io.ringmq.cli.migrate.decision.Choices;
import io.ringmq.cli.migrate.decision.Finding;
import io.ringmq.cli.migrate.decision.Inventory;
import io.ringmq.cli.migrate.decision.Leftover;
import io.ringmq.cli.migrate.decision.Leftover.Kind;
import io.ringmq.cli.migrate.decision.Leftovers;
import io.ringmq.remoting.body.StatsBodies.QueueOffsets;
import io.ringmq.remoting.message.TopicNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tells what the old brokers still hold, and ends a move. */
public final class Status {
    /** A reading asks for every topic and group, so the brokers get at least this long, and as long as it took, before the next. */
    private static final long MIN_PAUSE_MS = 2_000;

    private final Site site;
    private final Choices choices;
    private long copied;

    /**
     * How the end went.
     *
     * @param reasons why it was refused; empty if the old brokers can be stopped
     * @param deadLetters copied by this run
     */
    public record Finished(Leftovers left, List<String> reasons, long deadLetters) {}

    public Status(Site site, Choices choices) {
        this.site = site;
        this.choices = choices;
    }

    /** Reads again and again until nothing but dead letters is left, or the time is over. */
    public Leftovers await(long waitMs) {
        long deadlineMs = site.time().nowMs() + waitMs;
        Site quiet = site;
        while (true) {
            long startMs = site.time().nowMs();
            Site reading = quiet;
            Leftovers left =
                    site.patiently(brokers -> read(reading, new Survey(reading, brokers.requireRing(), choices)));
            List<String> reasons = left.reasons(choices.force());
            long nowMs = site.time().nowMs();
            if (reasons.isEmpty() || nowMs >= deadlineMs) {
                return left;
            }
            site.progress()
                    .accept(() -> "left: " + String.join(", ", reasons)
                            + left.lastDue()
                                    .map(due -> "; the last is due " + due)
                                    .orElse(""));
            quiet = site.quiet();
            site.time().pass(Math.min(deadlineMs - nowMs, Math.max(MIN_PAUSE_MS, nowMs - startMs)));
        }
    }

    /**
     * Copies the dead letters if two readings in a row find nothing else, and no new message between them. One reading could miss a
     * message on its way between two queues, or a producer with an old route.
     */
    public Finished finish(long waitMs, long routeIntervalMs) {
        long deadlineMs = site.time().nowMs() + waitMs;
        while (true) {
            Leftovers left = await(Math.max(0, deadlineMs - site.time().nowMs()));
            List<String> reasons = left.reasons(choices.force());
            if (reasons.isEmpty()) {
                countDown(routeIntervalMs);
                long before = left.stored();
                left = await(0);
                reasons = left.reasons(choices.force());
                if (reasons.isEmpty() && left.stored() == before) {
                    return copy(left);
                }
                reasons = reasons.isEmpty() ? List.of("the old brokers still get messages") : reasons;
            }
            if (site.time().nowMs() >= deadlineMs) {
                return new Finished(left, reasons, 0);
            }
        }
    }

    private void countDown(long ms) {
        for (long restMs = ms; restMs > 0; restMs -= Site.POLL_MS) {
            long seconds = (restMs + 999) / 1_000;
            site.progress().accept(() -> "waiting " + seconds + " s to see that the old brokers get no more messages");
            site.time().pass(Math.min(restMs, Site.POLL_MS));
        }
    }

    /** Groups and users that were made since the last switch come along. */
    private Finished copy(Leftovers left) {
        return site.patiently(brokers -> {
            Survey survey = new Survey(site, brokers.requireRing(), choices);
            Prepare.Result prepared = new Prepare(site, choices).run(survey);
            if (Finding.anyBlocks(prepared.findings())) {
                return new Finished(left, Finding.blockers(prepared.findings()), 0);
            }
            new DeadLetters(survey).copy(() -> {
                copied++;
                site.progress()
                        .accept(() -> "copied " + copied + " of " + left.count(Kind.DEAD_LETTERS) + " dead letters");
            });
            return new Finished(left, List.of(), copied);
        });
    }

    /** Offsets were read before the ends of the queues, so a message that moves on is counted twice rather than missed. */
    static Leftovers read(Site site, Survey survey) {
        Inventory inventory = survey.inventory();
        List<Leftover> left = new ArrayList<>();
        long stored = 0;
        for (Catalog catalog : inventory.old()) {
            site.progress().accept(() -> "counting the messages of " + catalog.name());
            Broker broker = survey.brokers().named(catalog.name());
            Waiting waiting = new Waiting(broker, catalog, site.time().nowMs());
            List<String> topics = catalog.topics().keySet().stream()
                    .filter(topic ->
                            catalog.isOfUsers(topic) || TopicNames.isRetry(topic) || TopicNames.isDeadLetter(topic))
                    .filter(topic -> !inventory.choices().skipped().contains(topic))
                    .toList();
            for (Map.Entry<String, Map<Integer, QueueOffsets>> topic :
                    broker.queues(catalog, topics).entrySet()) {
                left.addAll(Leftovers.unread(inventory, catalog, topic.getKey(), topic.getValue()));
                left.addAll(Leftovers.unclaimed(inventory, catalog, topic.getKey(), topic.getValue()));
                stored += topic.getValue().values().stream()
                        .mapToLong(QueueOffsets::maxOffset)
                        .sum();
            }
            left.addAll(waiting.left());
            stored += waiting.stored();
        }
        left.addAll(new DeadLetters(survey).left());
        return Leftovers.of(inventory, left, stored);
    }
}
