package io.ringmq.broker.inspect;

import io.ringmq.broker.group.ConsumerGroups;
import io.ringmq.broker.state.ExpiredProgress.GroupTopic;
import io.ringmq.broker.state.RetentionCommand.Reader;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.state.Topic;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.remoting.body.BacklogBody;
import io.ringmq.remoting.header.ListPages;
import io.ringmq.remoting.header.OffsetHeaders.ListBacklogsHeader;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the groups that read each topic, for one response to LIST_BACKLOGS. A group reads a topic if it has offsets in
 * it, had some when it expired, subscribes to it, is recorded as its reader, or gets its retries from it. Its settings do not matter.
 *
 * <p>The topics' own rows come first, then the groups by name, and then the expired groups by hash. A group that
 * expires or returns between two pages is therefore listed twice rather than missed. Not thread-safe.
 */
final class BacklogPage {
    /** A page ends at either limit, which keeps its body below about 3 MiB. */
    static final int MAX_ROWS = 2_000;

    private static final int MAX_QUEUES = 32_000;

    /** The two forms of the position after a row: the names of group and topic, or their hashes. */
    private static final Pattern NAMES = Pattern.compile("([^@]*)@(.+)");

    private static final Pattern HASHES = Pattern.compile("([0-9a-f]{16}):([0-9a-f]{16})");

    private final SharedState view;
    private final ConsumerGroups consumers;
    private final ListBacklogsHeader query;
    private final BacklogRows counter;
    private final Set<String> topics;
    private final Map<String, List<String>> retryTopicsByGroup;
    private final Map<String, Map<String, Reader>> readersByGroupAndTopic;
    private final NavigableSet<String> groups;
    private final List<BacklogBody> rows = new ArrayList<>();
    private int queues;

    BacklogPage(
            SharedState view,
            ConsumerGroups consumers,
            ListBacklogsHeader query,
            BacklogRows counter,
            Predicate<String> isAffected) {
        this.view = view;
        this.consumers = consumers;
        this.query = query;
        this.counter = counter;
        topics = view.topics().stream()
                .map(TopicConfig::name)
                .filter(this::isSelected)
                .filter(isAffected)
                .collect(Collectors.toSet());
        retryTopicsByGroup =
                topics.stream().filter(TopicNames::isRetry).collect(Collectors.groupingBy(TopicNames::groupOfRetry));
        readersByGroupAndTopic = readers();
        String only = query.consumerGroup();
        Stream<String> names = only != null
                ? Stream.of(only).filter(name -> !name.equals(BacklogBody.TOPIC_ROW))
                : Stream.of(
                                Set.of(BacklogBody.TOPIC_ROW),
                                view.groupsWithOffsets(),
                                consumers.profiles().keySet(),
                                readersByGroupAndTopic.keySet(),
                                retryTopicsByGroup.keySet())
                        .flatMap(Set::stream);
        groups = names.filter(group -> !SystemTopics.isSystemGroup(group))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the groups that have read without committing. The record of a deleted group stays for some seconds. */
    private Map<String, Map<String, Reader>> readers() {
        Map<Integer, List<Reader>> byTopicId = view.retention().readers().stream()
                .filter(reader -> view.group(reader.group()) != null)
                .collect(Collectors.groupingBy(Reader::topicId));
        Map<String, Map<String, Reader>> readers = new HashMap<>();
        for (String name : byTopicId.isEmpty() ? Set.<String>of() : topics) {
            Topic topic = view.find(name);
            for (Reader reader : topic == null ? List.<Reader>of() : byTopicId.getOrDefault(topic.id(), List.of())) {
                readers.computeIfAbsent(reader.group(), any -> new HashMap<>()).put(name, reader);
            }
        }
        return readers;
    }

    private BacklogBody row(String group, String topic) {
        Reader reader = readersByGroupAndTopic.getOrDefault(group, Map.of()).get(topic);
        return counter.ofGroup(group, topic, reader != null && reader.broadcasts());
    }

    private boolean isSelected(String topic) {
        String only = query.topic();
        return !TopicNames.isClosed(topic)
                && (only == null
                        || topic.equals(only)
                        || (query.keptQueues() == 0 && TopicNames.isPopRetryOfTopic(topic, only)));
    }

    List<BacklogBody> rows() {
        return rows;
    }

    /** Adds the rows after a position. Returns the position after the last row, or null if no page follows. */
    @Nullable
    String fill(String after) {
        if (after.equals(ListPages.START)) {
            return addGroups(BacklogBody.TOPIC_ROW, "");
        }
        Matcher hashes = HASHES.matcher(after);
        if (hashes.matches()) {
            return addExpired(new GroupTopic(
                    HexFormat.fromHexDigitsToLong(hashes.group(1)), HexFormat.fromHexDigitsToLong(hashes.group(2))));
        }
        Matcher names = NAMES.matcher(after);
        if (!names.matches()) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER, "pageAfter must be the value from the previous page");
        }
        return addGroups(names.group(1), names.group(2));
    }

    private @Nullable String addGroups(String firstGroup, String afterTopic) {
        for (String group : groups.tailSet(firstGroup, true)) {
            boolean isTopicRow = group.equals(BacklogBody.TOPIC_ROW);
            NavigableSet<String> read = isTopicRow ? new TreeSet<>(topics) : topicsOf(group);
            for (String topic : read.tailSet(group.equals(firstGroup) ? afterTopic : "", false)) {
                if (!add(isTopicRow ? counter.ofTopic(topic) : row(group, topic))) {
                    return group + "@" + topic;
                }
            }
        }
        return addExpired(GroupTopic.FIRST);
    }

    private NavigableSet<String> topicsOf(String group) {
        return Stream.of(
                        view.consumedTopics(group),
                        Objects.requireNonNullElse(consumers.topics(group), Set.<String>of()),
                        readersByGroupAndTopic.getOrDefault(group, Map.of()).keySet(),
                        retryTopicsByGroup.getOrDefault(group, List.of()))
                .flatMap(Collection::stream)
                .filter(topics::contains)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private @Nullable String addExpired(GroupTopic after) {
        if (view.expired().isUnused() || topics.isEmpty()) {
            return null;
        }
        Map<Long, String> topicNames = byHash(topics.stream());
        boolean allGroups = query.consumerGroup() == null;
        Map<Long, String> groupNames = byHash(allGroups ? knownNames() : groups.stream());
        Predicate<GroupTopic> selected = key ->
                topicNames.containsKey(key.topicHash()) && (allGroups || groupNames.containsKey(key.groupHash()));
        for (GroupTopic key : view.expired().keysAfter(after, selected, MAX_ROWS)) {
            String topic = Objects.requireNonNull(topicNames.get(key.topicHash()));
            String group = groupNames.get(key.groupHash());
            if (!add(
                    group == null || GroupNames.isExpiredId(group)
                            ? counter.ofExpired(key, topic)
                            : row(group, topic))) {
                return HexFormat.of().toHexDigits(key.groupHash()) + ":"
                        + HexFormat.of().toHexDigits(key.topicHash());
            }
        }
        return null;
    }

    private Stream<String> knownNames() {
        return Stream.concat(groups.stream(), view.namesOfExpiredGroups());
    }

    private static Map<Long, String> byHash(Stream<String> names) {
        return names.collect(Collectors.toMap(GroupNames::hash, name -> name, (first, same) -> first));
    }

    /** Adds a row, and returns whether the page has space for another. */
    private boolean add(BacklogBody row) {
        rows.add(row);
        queues += counter.queues(row.topic());
        return rows.size() < MAX_ROWS && queues < MAX_QUEUES;
    }
}
