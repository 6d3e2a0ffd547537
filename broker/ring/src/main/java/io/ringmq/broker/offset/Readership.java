package io.ringmq.broker.offset;

import io.ringmq.broker.state.RetentionCommand;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.Topic;
import io.ringmq.remoting.message.TopicNames;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides in which topics messages wait for a group. Offsets alone do not tell: a group that has finished nothing has none, and
 * one that has changed to broadcasting no longer advances its own. Serves one response. Not thread-safe.
 */
public final class Readership {
    private final SharedState view;
    private final Function<String, List<Member>> members;
    private @Nullable Map<String, Set<String>> unstarted;

    /** A connected consumer. */
    public record Member(boolean broadcasts, Set<String> topics) {}

    /** @param members returns a group's connected consumers */
    public Readership(SharedState view, Function<String, List<Member>> members) {
        this.view = view;
        this.members = members;
    }

    /** Returns, sorted, the groups that have offsets, or that the ring keeps messages for without any. */
    Set<String> groups() {
        Set<String> groups = new TreeSet<>(view.groupsWithOffsets());
        groups.addAll(unstarted().keySet());
        return groups;
    }

    /** Returns the topics that a group shares among its consumers, whether or not it has offsets there. */
    Set<String> subscribed(String group) {
        Set<String> topics = new HashSet<>(unstarted().getOrDefault(group, Set.of()));
        members.apply(group).stream()
                .filter(member -> !member.broadcasts)
                .flatMap(member -> member.topics.stream())
                .distinct()
                .filter(topic -> !TopicNames.isRetry(topic) && view.topic(topic) != null)
                .forEach(topics::add);
        return topics;
    }

    /** Returns whether a group has connected consumers of a topic, all of which keep their progress to themselves. */
    boolean broadcasts(String group, String topic) {
        List<Member> all = members.apply(group);
        return all.stream().allMatch(Member::broadcasts)
                && all.stream().anyMatch(member -> member.topics.contains(topic));
    }

    private Map<String, Set<String>> unstarted() {
        if (unstarted == null) {
            List<RetentionCommand.Reader> readers = view.retention().readers().stream()
                    .filter(reader -> !reader.broadcasts() && view.group(reader.group()) != null)
                    .toList();
            Map<Integer, String> names = readers.isEmpty() ? Map.of() : topicNames();
            unstarted = readers.stream()
                    .filter(reader -> names.containsKey(reader.topicId()))
                    .collect(Collectors.groupingBy(
                            RetentionCommand.Reader::group,
                            Collectors.mapping(
                                    reader -> Objects.requireNonNull(names.get(reader.topicId())),
                                    Collectors.toSet())));
        }
        return unstarted;
    }

    private Map<Integer, String> topicNames() {
        return view.topics().stream()
                .flatMap(config -> Stream.ofNullable(view.find(config.name())))
                .collect(Collectors.toMap(Topic::id, topic -> topic.config().name()));
    }
}
