package io.ringmq.broker.retention;

import io.ringmq.broker.group.ConsumerGroups;
import io.ringmq.broker.group.ConsumerProfile;
import io.ringmq.broker.proposal.DeadlineScheduler.Round;
import io.ringmq.broker.state.RetentionCommand.NoteReaders;
import io.ringmq.broker.state.RetentionCommand.Reader;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.state.Topic;
import io.ringmq.remoting.message.TopicNames;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the groups that read a topic without having offsets in it: those that broadcast, and those that have finished nothing yet. The ring
 * records them, so that their messages stay when they disconnect or the leader changes. Any thread may report heartbeats, and one at a time may call the other methods.
 */
final class Readers {
    /** The most readers in the state. Further ones count only while they are connected. */
    static final int MAX_READERS = 10_000;

    /** The most readers that one record adds, and the most that it removes. */
    static final int MAX_CHANGES = 500;

    private static final int NEARLY_FULL = MAX_READERS - 2 * MAX_CHANGES;

    /** The time for which a heartbeat waits for the creation of its group. */
    private static final long CREATION_MS = 10_000;

    private final SharedState view;
    private final ConsumerGroups consumers;

    /** What heartbeats have reported and when, up to about {@link #MAX_READERS}. */
    private final Map<Subscriber, Long> recent = new ConcurrentHashMap<>();

    /** What has been collected from them, and the state may still lack. */
    private volatile List<Subscriber> pending = List.of();

    private record Subscriber(String group, String topic, boolean broadcasts) {
        static Stream<Subscriber> of(String group, ConsumerProfile profile) {
            return profile.subscriptions().keySet().stream()
                    .map(topic -> new Subscriber(group, topic, profile.isBroadcasting()));
        }
    }

    Readers(SharedState view, ConsumerGroups consumers) {
        this.view = view;
        this.consumers = consumers;
    }

    /** Notes a heartbeat, without blocking. */
    void subscribed(String group, ConsumerProfile profile, long nowMs) {
        Subscriber.of(group, profile)
                .filter(subscriber -> recent.size() < MAX_READERS && view.find(subscriber.topic) != null)
                .forEach(subscriber -> recent.put(subscriber, nowMs));
    }

    /** Hands the recent heartbeats to {@link #arrivals}, which must have finished the earlier ones. */
    void collect(long nowMs) {
        pending = recent.entrySet().stream()
                .filter(each -> view.group(each.getKey().group) != null || nowMs - each.getValue() > CREATION_MS)
                .map(Map.Entry::getKey)
                .toList();
        pending.forEach(recent::remove);
    }

    /** Returns the next round that adds collected readers, which may have left already, or null once the state has them all. */
    @Nullable
    Round arrivals(long endOfFullSegments) {
        while (!pending.isEmpty()) {
            List<Subscriber> all = pending;
            List<Subscriber> rest = all.subList(Math.min(MAX_CHANGES, all.size()), all.size());
            Set<Reader> added = readers(all.stream().limit(MAX_CHANGES), endOfFullSegments);
            NoteReaders note = added.isEmpty() ? null : note(view.retention().readers(), added, List.of());
            if (note != null) {
                return new Round(List.of(note.toRecord()), _ -> pending = rest);
            }
            pending = rest;
        }
        return null;
    }

    /** Returns the record that brings the state up to date, or null if it is. */
    @Nullable
    NoteReaders changes(long endOfFullSegments) {
        List<Reader> stored = view.retention().readers();
        Set<Reader> added = readers(
                consumers.profiles().entrySet().stream()
                        .flatMap(group -> Subscriber.of(group.getKey(), group.getValue())),
                endOfFullSegments);
        Map<Integer, String> names = new HashMap<>();
        if (!stored.isEmpty()) {
            view.topics()
                    .forEach(config -> Stream.ofNullable(view.find(config.name()))
                            .forEach(topic -> names.put(topic.id(), config.name())));
        }
        // One broadcasting group keeps a topic's messages for all, so the others can make room.
        Map<Integer, Reader> latest = stored.stream()
                .filter(reader ->
                        stored.size() > NEARLY_FULL && reader.broadcasts() && view.group(reader.group()) != null)
                .collect(Collectors.toMap(
                        Reader::topicId,
                        Function.identity(),
                        BinaryOperator.maxBy(Comparator.comparingLong(Reader::position))));
        List<Reader> removed = stored.stream()
                .filter(reader ->
                        hasEnded(reader, names.get(reader.topicId()), latest.getOrDefault(reader.topicId(), reader)))
                .limit(MAX_CHANGES)
                .toList();
        return note(stored, added, removed);
    }

    private static @Nullable NoteReaders note(List<Reader> stored, Set<Reader> added, List<Reader> removed) {
        stored.forEach(added::remove);
        Set<Map.Entry<Integer, String>> known = stored.stream()
                .map(reader -> Map.entry(reader.topicId(), reader.group()))
                .collect(Collectors.toSet());
        added.removeIf(
                reader -> stored.size() >= MAX_READERS && !known.contains(Map.entry(reader.topicId(), reader.group())));
        return added.isEmpty() && removed.isEmpty()
                ? null
                : new NoteReaders(added.stream().limit(MAX_CHANGES).toList(), removed);
    }

    private Set<Reader> readers(Stream<Subscriber> subscribers, long position) {
        Set<Reader> readers = new TreeSet<>(Comparator.comparing(Reader::group)
                .thenComparingInt(Reader::topicId)
                .thenComparing(Reader::broadcasts)
                .thenComparingLong(Reader::position));
        subscribers.forEach(each -> {
            Topic topic = view.find(each.topic);
            boolean counts = topic != null
                    && view.group(each.group) != null
                    && !SystemTopics.isSystemGroup(each.group)
                    && !TopicNames.isRetry(each.topic);
            if (topic != null && counts && (each.broadcasts || view.isNewGroup(each.group, each.topic))) {
                readers.add(new Reader(topic.id(), each.group, each.broadcasts, each.broadcasts ? position : 0));
            }
        });
        return readers;
    }

    private boolean hasEnded(Reader reader, @Nullable String topic, Reader latest) {
        if (topic == null || view.group(reader.group()) == null) {
            return true;
        }
        return reader.broadcasts()
                ? (reader.position() < view.retention().release().agedBefore() || !reader.equals(latest))
                        && !(consumers.isBroadcasting(reader.group())
                                && consumers.subscribing(topic).contains(reader.group()))
                : !view.isNewGroup(reader.group(), topic);
    }
}
