package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The messages that were sent, and what each group has received. A message is known by its unique text. */
public final class MessageModel implements Restores.Listener {
    /** What the sender of a message knows. */
    public enum Outcome {
        IN_FLIGHT,
        ACKNOWLEDGED,
        REJECTED,
        UNKNOWN
    }

    private record Subscription(String group, String topic) {}

    private final Map<String, Map<String, Outcome>> sent = new TreeMap<>();
    private final Map<Subscription, Set<String>> received = new LinkedHashMap<>();
    private final Map<String, Predicate<String>> filters = new HashMap<>();
    private final Map<String, String> rings = new HashMap<>();
    private final Map<String, Set<String>> skippedRings = new HashMap<>();
    private final Set<String> deleted = new HashSet<>();

    /** The sends that had ended at the last backup. */
    private final Set<String> backedUp = new HashSet<>();

    private final Set<String> maybeLost = new HashSet<>();

    /** Records the beginning or the end of a send. */
    public void sent(String topic, String text, Outcome outcome) {
        sentTo(topic).put(text, outcome);
    }

    /** Records the ring that has a message, so that no other ring's restore excuses its loss. */
    public void storedIn(String text, String ring) {
        rings.put(text, ring);
    }

    /** Records that a group must receive every message of a topic, and returns the recorder of its deliveries. */
    public Consumer<String> subscribe(String group, String topic) {
        return received.computeIfAbsent(new Subscription(group, topic), absent -> new LinkedHashSet<>())::add;
    }

    /** Records that a group must receive only some messages. */
    public void filter(String group, Predicate<String> selected) {
        filters.put(group, selected);
    }

    /** Records that a group whose offsets a ring does not have may skip its messages from now on. */
    public void maySkip(String group, String ring) {
        skippedRings.computeIfAbsent(group, absent -> new HashSet<>()).add(ring);
    }

    /** Records that the messages whose sends have begun may have been deleted with their topic. */
    public void deleted(String topic) {
        deleted.addAll(sentTo(topic).keySet());
    }

    private boolean selects(String group, String text) {
        return filters.getOrDefault(group, any -> true).test(text);
    }

    private boolean isOwed(String group, String text) {
        Set<String> skipped = skippedRings.getOrDefault(group, Set.of());
        boolean maySkip = rings.containsKey(text) ? skipped.contains(rings.get(text)) : !skipped.isEmpty();
        return selects(group, text) && !maySkip && !deleted.contains(text);
    }

    public long count(Outcome outcome) {
        return sent.values().stream()
                .flatMap(topic -> topic.values().stream())
                .filter(outcome::equals)
                .count();
    }

    /** Describes the deliveries of messages that were rejected or never sent. */
    public List<String> forbidden() {
        List<String> found = new ArrayList<>();
        received.forEach((subscription, texts) -> texts.forEach(text -> {
            Outcome outcome = sentTo(subscription.topic).get(text);
            if (outcome == null || outcome == Outcome.REJECTED) {
                found.add(subscription.group + " has received " + text + ", which was "
                        + (outcome == null ? "never sent" : "rejected"));
            } else if (!selects(subscription.group, text)) {
                found.add(subscription.group + " has received " + text + ", which its filter leaves out");
            }
        }));
        return found;
    }

    /** Describes the acknowledged messages that a group has not received, and that retention has not deleted. */
    public List<String> missing(RetentionModel retention) {
        List<String> found = new ArrayList<>();
        received.forEach((subscription, texts) -> sentTo(subscription.topic).forEach((text, outcome) -> {
            if (outcome == Outcome.ACKNOWLEDGED
                    && !texts.contains(text)
                    && isOwed(subscription.group, text)
                    && !maybeLost.contains(text)
                    && !retention.isLostFor(subscription.group, text)) {
                found.add(subscription.group + " has not received " + text + ", which was acknowledged");
            }
        }));
        return found;
    }

    @Override
    public void backedUp(String ring) {
        sent.values()
                .forEach(topic -> topic.forEach((text, outcome) -> {
                    if (outcome != Outcome.IN_FLIGHT) {
                        backedUp.add(text);
                    }
                }));
    }

    @Override
    public void restored(Restores.Restore restore) {
        sent.values().stream()
                .flatMap(topic -> topic.keySet().stream())
                .filter(text -> !backedUp.contains(text))
                .filter(text -> rings.getOrDefault(text, restore.ring()).equals(restore.ring()))
                .forEach(maybeLost::add);
    }

    private Map<String, Outcome> sentTo(String topic) {
        return sent.computeIfAbsent(topic, absent -> new LinkedHashMap<>());
    }
}
