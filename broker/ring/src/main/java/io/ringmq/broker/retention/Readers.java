package io.ringmq.broker.retention;

import io.ringmq.broker.group.ConsumerGroups;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the groups that read a topic without having offsets in it: those that broadcast, and those that have finished nothing yet. The ring
 * records them, so that their messages stay when they disconnect or the leader changes.
 */
final class Readers {
    /** The most readers in the state. Further ones count only while they are connected. */
    static final int MAX_READERS = 10_000;

    private static final int MAX_CHANGES = 500;

    private Readers() {}

    /** Returns the record that brings the state up to date, or null if it is. */
    static @Nullable NoteReaders changes(SharedState view, ConsumerGroups consumers, long endOfFullSegments) {
        List<Reader> stored = view.retention().readers();
        Set<Reader> added = connected(view, consumers, endOfFullSegments);
        Map<Integer, String> names = new HashMap<>();
        if (!stored.isEmpty()) {
            view.topics()
                    .forEach(config -> Stream.ofNullable(view.find(config.name()))
                            .forEach(topic -> names.put(topic.id(), config.name())));
        }
        stored.forEach(added::remove);
        Set<Map.Entry<Integer, String>> known = stored.stream()
                .map(reader -> Map.entry(reader.topicId(), reader.group()))
                .collect(Collectors.toSet());
        List<Reader> removed = stored.stream()
                .filter(reader -> hasEnded(view, consumers, reader, names.get(reader.topicId())))
                .limit(MAX_CHANGES)
                .toList();
        added.removeIf(
                reader -> stored.size() >= MAX_READERS && !known.contains(Map.entry(reader.topicId(), reader.group())));
        return added.isEmpty() && removed.isEmpty()
                ? null
                : new NoteReaders(added.stream().limit(MAX_CHANGES).toList(), removed);
    }

    private static Set<Reader> connected(SharedState view, ConsumerGroups consumers, long position) {
        Set<Reader> readers = new TreeSet<>(Comparator.comparing(Reader::group)
                .thenComparingInt(Reader::topicId)
                .thenComparing(Reader::broadcasts)
                .thenComparingLong(Reader::position));
        consumers.profiles().forEach((group, profile) -> {
            for (String name : profile.subscriptions().keySet()) {
                Topic topic = view.find(name);
                boolean counts = topic != null
                        && view.group(group) != null
                        && !SystemTopics.isSystemGroup(group)
                        && !TopicNames.isRetry(name);
                if (topic != null && counts && (profile.isBroadcasting() || view.isNewGroup(group, name))) {
                    readers.add(new Reader(
                            topic.id(), group, profile.isBroadcasting(), profile.isBroadcasting() ? position : 0));
                }
            }
        });
        return readers;
    }

    private static boolean hasEnded(SharedState view, ConsumerGroups consumers, Reader reader, @Nullable String topic) {
        if (topic == null || view.group(reader.group()) == null) {
            return true;
        }
        return reader.broadcasts()
                ? reader.position() < view.retention().release().agedBefore()
                        && !(consumers.isBroadcasting(reader.group())
                                && consumers.subscribing(topic).contains(reader.group()))
                : !view.isNewGroup(reader.group(), topic);
    }
}
