package io.ringmq.cli.migrate.decision;

import io.ringmq.cli.migrate.decision.Leftover.Kind;
import io.ringmq.cli.terminal.Text;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.body.StatsBodies.QueueOffsets;
import io.ringmq.remoting.message.TopicNames;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * All that the old brokers still hold, and whether the move is over.
 *
 * @param states how many topics are in each
 * @param unseen why the list may be incomplete
 * @param stored a sum that grows with every message that an old broker stores
 */
public record Leftovers(Map<State, Long> states, List<Leftover> messages, List<String> unseen, long stored) {
    /** Stands for the group of messages that none reads. */
    static final String NOBODY = "nobody";

    /** Settings with which RocketMQ 5 keeps messages where no request shows them. */
    private static final Map<String, String> HIDING = new TreeMap<>(Map.of(
            "popConsumerKVServiceEnable", "pops in flight",
            "timerRocksDBEnable", "timed messages",
            "transRocksDBEnable", "open transactions"));

    public static Leftovers of(Inventory inventory, List<Leftover> messages, long stored) {
        Map<State, Long> states = new EnumMap<>(State.class);
        SortedSet<String> missing = new TreeSet<>();
        for (Placement topic : inventory.topics()) {
            states.merge(inventory.state(topic), 1L, Long::sum);
        }
        for (Catalog ring : inventory.rings()) {
            ring.topics().keySet().stream()
                    .filter(topic -> !inventory.choices().skipped().contains(topic))
                    .forEach(topic -> missing.addAll(inventory.placement(topic).holders()));
        }
        List<String> unseen = new ArrayList<>();
        for (Catalog broker : inventory.old()) {
            missing.remove(broker.name());
            unseen(broker).forEach(text -> unseen.add(broker.name() + ": " + text));
        }
        missing.forEach(
                name -> unseen.add(name + ": it had topics that move, and is not among the old brokers that run"));
        return new Leftovers(
                states, messages.stream().filter(left -> left.count() > 0).toList(), unseen, stored);
    }

    static List<String> unseen(Catalog broker) {
        return HIDING.entrySet().stream()
                .filter(setting -> broker.isSet(setting.getKey()))
                .map(setting -> "with " + setting.getKey() + " its " + setting.getValue() + " can not be counted")
                .toList();
    }

    /**
     * What the readers of a topic have not consumed on a broker. A group without an offset is owed the whole queue.
     *
     * @param queues by queue id
     */
    public static List<Leftover> unread(
            Inventory inventory, Catalog broker, String topic, Map<Integer, QueueOffsets> queues) {
        Kind kind = TopicNames.isRetry(topic) ? Kind.RETRIES : Kind.LAG;
        List<Leftover> unread = new ArrayList<>();
        for (String group : inventory.readers(topic)) {
            long count = 0;
            for (Map.Entry<Integer, QueueOffsets> queue : queues.entrySet()) {
                long offset = offset(inventory, broker, group, new MessageQueue(topic, broker.name(), queue.getKey()));
                count += Math.max(
                        0,
                        queue.getValue().maxOffset()
                                - Math.max(offset, queue.getValue().minOffset()));
            }
            if (count > 0) {
                unread.add(new Leftover(kind, broker.name(), topic, group, count, null));
            }
        }
        return unread;
    }

    /** The messages of a topic that no group is known to read. Its consumers may be yet to start, or keep their own offsets. */
    public static List<Leftover> unclaimed(
            Inventory inventory, Catalog broker, String topic, Map<Integer, QueueOffsets> queues) {
        if (!broker.isOfUsers(topic)
                || inventory.isRead(topic)
                || inventory.choices().abandons(topic, NOBODY)) {
            return List.of();
        }
        long count = queues.values().stream()
                .mapToLong(queue -> queue.maxOffset() - queue.minOffset())
                .sum();
        return List.of(new Leftover(Kind.LAG, broker.name(), topic, NOBODY, count, null));
    }

    /** Of a broadcasting group, that of its slowest client. */
    private static long offset(Inventory inventory, Catalog broker, String group, MessageQueue queue) {
        RunningGroup running = inventory.running().get(group);
        Map<String, Map<MessageQueue, Long>> clients = running == null ? null : running.broadcast();
        if (running == null || clients == null) {
            return broker.committed(queue.topic(), group).getOrDefault(queue.queueId(), 0L);
        }
        return running.clients().keySet().stream()
                .mapToLong(client -> clients.getOrDefault(client, Map.of()).getOrDefault(queue, 0L))
                .min()
                .orElse(0);
    }

    public long count(Kind kind) {
        return messages.stream()
                .filter(left -> left.kind() == kind)
                .mapToLong(Leftover::count)
                .sum();
    }

    public Optional<Instant> lastDue() {
        return messages.stream().map(Leftover::lastDue).filter(Objects::nonNull).max(Comparator.naturalOrder());
    }

    /** Why the old brokers are still needed; empty if they hold nothing but dead letters. */
    public List<String> reasons(boolean force) {
        List<String> reasons = new ArrayList<>();
        states.forEach((state, count) -> {
            if (state != State.SWITCHED) {
                reasons.add(Text.count(count, "topic") + " in state " + state);
            }
        });
        for (Kind kind : Kind.values()) {
            if (kind != Kind.DEAD_LETTERS && count(kind) > 0) {
                reasons.add(kind.toString().replaceAll("(?=[A-Z])", " ").toLowerCase(Locale.ROOT) + " " + count(kind));
            }
        }
        if (!force) {
            reasons.addAll(unseen);
        }
        return reasons;
    }

    /** What the operator can do about each of the {@link #reasons}, in sentences. */
    public List<String> nextSteps(boolean force) {
        List<String> steps = new ArrayList<>();
        if (states.keySet().stream().anyMatch(state -> state != State.SWITCHED && state != State.UNSUPPORTED)) {
            steps.add(
                    "Move the remaining topics with 'ringmq migrate switch --all', or leave them behind with --skip TOPIC.");
        }
        if (states.containsKey(State.UNSUPPORTED)) {
            steps.add(
                    "'ringmq migrate plan' says why a topic is unsupported; resolve that, or leave it behind with --skip TOPIC.");
        }
        List<Leftover> needed = messages.stream()
                .filter(left -> left.kind() != Kind.DEAD_LETTERS)
                .toList();
        if (needed.stream().anyMatch(left -> NOBODY.equals(left.group()))) {
            steps.add(
                    "No group reads the messages of 'nobody', so waiting does not help: start their consumers, or give --abandon nobody.");
        }
        if (needed.stream().anyMatch(left -> left.group() != null && !NOBODY.equals(left.group()))) {
            steps.add("Let the groups catch up (--wait TIME), start those that do not run, or give --abandon GROUP.");
        }
        if (needed.stream().anyMatch(left -> left.group() == null)) {
            steps.add("Timed messages, pops and transactions end with time; wait for them with --wait TIME.");
        }
        if (!force && !unseen.isEmpty()) {
            steps.add(
                    "Start old brokers that are missing. For what can not be counted, wait for the longest delay of your applications, then run 'ringmq migrate finish --force'.");
        }
        return steps;
    }
}
