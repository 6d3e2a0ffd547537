package io.ringmq.chaos.operator;

import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.AwaitException;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.message.TopicNames;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks that each group can get its backlog from every voter, because any voter may serve it or become the leader.
 * The check consumes nothing.
 */
final class BacklogCheck {
    /** Routes lag behind the rings, so a message is lost only if this many readings in a row lack it. */
    private static final int READINGS = 10;

    private static final Duration BETWEEN_READINGS = Duration.ofSeconds(2);

    private final Site site;
    private final RunContext context;
    private final Queues queues;

    BacklogCheck(Site site, RunContext context) {
        this.site = site;
        this.context = context;
        queues = new Queues(site, context.await().clock());
    }

    void run(Backlogs backlogs) {
        confirm(context.await(), BETWEEN_READINGS, () -> {
            awaitReplication();
            compare(backlogs, backlogs.topics(), topic -> topic);
        });
    }

    /** Checks that the groups of a topic find their backlogs in a copy of it. */
    void runOnCopy(Backlogs backlogs, String topic, String copy) {
        Backlogs inTopic = backlogs.copy();
        inTopic.giveUp(backlogs::isRetried);
        confirm(context.await(), BETWEEN_READINGS, () -> {
            awaitReplication();
            compare(inTopic, List.of(topic), any -> copy);
        });
    }

    /**
     * Takes the missing messages out of the backlogs, provided that the rings have recorded at least as many for each group.
     *
     * @param before the records from before the deletion, which excuse nothing
     * @param mayLose the groups for which the reason is valid
     */
    void acceptRecorded(Backlogs backlogs, RecordedLosses before, String reason, Predicate<Group> mayLose) {
        Map<Group, List<Message>> lost = new LinkedHashMap<>();
        confirm(context.await(), BETWEEN_READINGS, () -> {
            awaitReplication();
            int node = site.running().get(0);
            for (Group group : backlogs.groups().stream().filter(mayLose).toList()) {
                List<Message> stored = messages(read(backlogs, node, queues.readable(group.topic())));
                lost.put(group, backlogs.missing(group, withRetries(backlogs, group, node, stored), queue -> 0));
            }
            RecordedLosses after = RecordedLosses.read(new Terminal(site, context));
            lost.forEach((group, messages) -> {
                long recorded = after.since(before, group, reason);
                if (messages.size() > recorded) {
                    throw Finding.lost(group, messages, "while the rings have recorded " + recorded + " as " + reason);
                }
            });
        });
        lost.values().removeIf(List::isEmpty);
        lost.forEach((group, messages) -> {
            context.transcript().note(group.name() + " has lost " + messages.size() + " messages, as recorded");
            Set<Message> gone = Set.copyOf(messages);
            backlogs.giveUp((other, message) -> other.equals(group) && gone.contains(message));
        });
    }

    /** Repeats a reading until it passes. A reading that gets no response is no evidence of a loss. */
    static void confirm(Await await, Duration pause, Runnable reading) {
        Instant deadline = await.clock().instant().plus(RunContext.PATIENCE);
        int findings = 0;
        while (true) {
            try {
                reading.run();
                return;
            } catch (Finding finding) {
                if (++findings == READINGS) {
                    throw finding;
                }
            } catch (AwaitException silence) {
                findings = 0;
                if (await.clock().instant().isAfter(deadline)) {
                    throw silence;
                }
            }
            await.pause(pause);
        }
    }

    private void awaitReplication() {
        site.awaitVoters(site.running());
        if (!site.holds(RunContext.PATIENCE, () -> site.everyRing(BacklogCheck::isApplied))) {
            throw new AwaitException("a voter of " + site.name() + " does not catch up");
        }
    }

    private static boolean isApplied(RingStatus ring) {
        long committed =
                Objects.requireNonNull(ring.leadingReplica().status()).log().committedIndex();
        return ring.statuses()
                .filter(replica -> ring.isVoter(replica.raft().self()))
                .allMatch(replica -> replica.log().appliedIndex() >= committed);
    }

    /** Asks for the groups' positions last, because a damaged ring may not tell them. */
    private void compare(Backlogs backlogs, List<String> topics, Function<String, String> storedAs) {
        // A node without the share cannot read the archive, but has lost nothing.
        List<Integer> nodes = site.running().stream()
                .filter(node -> !site.unmounted.contains(node))
                .toList();
        Map<String, List<Message>> stored = new TreeMap<>();
        for (String topic : topics) {
            List<MessageQueue> route = queues.readable(storedAs.apply(topic));
            nodes.forEach(node -> stored.put(topic, requireStored(backlogs, topic, node, route)));
        }
        // A query would keep the other kinds of groups from expiring. Their positions are tested when they consume.
        stored.forEach((topic, messages) -> backlogs.groupsOf(topic).stream()
                .filter(group -> group.kind() == Group.Kind.CREATED)
                .forEach(group -> requireAhead(backlogs, group, messages)));
    }

    /** Returns where to read from, so that damage to messages that no group needs does not count. */
    private static long firstNeeded(Backlogs backlogs, MessageQueue queue) {
        return backlogs.groups().stream()
                .flatMap(group -> backlogs.of(group).stream())
                .filter(message -> message.queue().equals(queue))
                .mapToLong(Message::offset)
                .min()
                .orElse(0);
    }

    /** Requires that a node has the backlogs of a topic, and returns what it has read there. */
    private List<Message> requireStored(Backlogs backlogs, String topic, int node, List<MessageQueue> route) {
        List<Queues.Content> contents = read(backlogs, node, route);
        List<Message> stored = messages(contents);
        String where = "on " + site.spec().nodeName(node) + " of " + site.name()
                + contents.stream()
                        .map(Queues.Content::refusal)
                        .filter(refusal -> !refusal.isEmpty())
                        .findFirst()
                        .map(refusal -> " (" + refusal + ")")
                        .orElse("");
        for (Message message : stored) {
            if (!message.id().startsWith(Site.PRODUCTION + "-") && !message.id().startsWith(site.name() + "-")) {
                throw new Finding("another cluster's message " + message + " is " + where);
            }
        }
        backlogs.groupsOf(topic)
                .forEach(group -> requireNone(
                        group, backlogs.missing(group, withRetries(backlogs, group, node, stored), queue -> 0), where));
        return stored;
    }

    private List<Queues.Content> read(Backlogs backlogs, int node, List<MessageQueue> route) {
        return route.stream()
                .map(queue -> queues.read(node, queue, firstNeeded(backlogs, queue)))
                .toList();
    }

    private static List<Message> messages(List<Queues.Content> contents) {
        return contents.stream().flatMap(content -> content.messages().stream()).toList();
    }

    /** Adds a group's retries, whose originals it no longer needs. Call this after reading those, because messages move meanwhile. */
    private List<Message> withRetries(Backlogs backlogs, Group group, int node, List<Message> stored) {
        List<MessageQueue> retries = backlogs.of(group).stream()
                .filter(message -> backlogs.isRetried(group, message))
                .map(message -> new MessageQueue(TopicNames.popRetry(group.name(), group.topic()), message.ring(), 0))
                .distinct()
                .toList();
        return Stream.concat(stored.stream(), messages(read(backlogs, node, retries)).stream())
                .toList();
    }

    private void requireAhead(Backlogs backlogs, Group group, List<Message> stored) {
        Map<MessageQueue, Long> positions = new HashMap<>();
        List<Message> skipped = backlogs.missing(
                group, stored, queue -> positions.computeIfAbsent(queue, any -> position(group, queue)));
        requireNone(group, skipped, "from its offsets in " + site.name());
    }

    private static void requireNone(Group group, List<Message> missing, String where) {
        if (!missing.isEmpty()) {
            throw Finding.lost(group, missing, where);
        }
    }

    private long position(Group group, MessageQueue queue) {
        return site.view()
                .committedOffset(queue.brokerName(), group.name(), queue.topic(), queue.queueId())
                .orElseThrow(
                        () -> new AwaitException(queue.brokerName() + " does not tell the offset of " + group.name()));
    }
}
