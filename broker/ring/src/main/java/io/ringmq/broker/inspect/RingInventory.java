package io.ringmq.broker.inspect;

import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.cluster.RingIdentity;
import io.ringmq.broker.group.ConsumerGroups;
import io.ringmq.broker.group.ConsumerProfile;
import io.ringmq.broker.offset.MessageCounts;
import io.ringmq.broker.offset.ResetPlan;
import io.ringmq.broker.retention.Survey;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.state.DeadLetterMarks;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.Lag;
import io.ringmq.broker.state.LagTopics;
import io.ringmq.broker.state.RetainedTopic;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.state.TopicQueue;
import io.ringmq.broker.topic.RetentionPolicy;
import io.ringmq.broker.traffic.TrafficStats;
import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.inspect.ListRow;
import io.ringmq.server.inspect.ListRow.GroupRow;
import io.ringmq.server.inspect.ListRow.TopicRow;
import io.ringmq.server.inspect.Queries.GroupQuery;
import io.ringmq.server.inspect.Queries.ListQuery;
import io.ringmq.server.inspect.Queries.ResetQuery;
import io.ringmq.server.inspect.Queries.Sort;
import io.ringmq.server.inspect.Queries.TopicQuery;
import io.ringmq.server.inspect.QueryResults.Client;
import io.ringmq.server.inspect.QueryResults.Consumers;
import io.ringmq.server.inspect.QueryResults.Detail;
import io.ringmq.server.inspect.QueryResults.Listing;
import io.ringmq.server.inspect.QueryResults.OffsetReset;
import io.ringmq.server.inspect.QueryResults.OffsetResets;
import io.ringmq.server.inspect.QueryResults.QueueLag;
import io.ringmq.server.inspect.QueryResults.QueueSpan;
import io.ringmq.server.inspect.QueryResults.TopicSubscription;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the topics and groups of a ring with their statistics. Everything except {@link MessageCounts} and backlog ages
 * is read from memory. Thread-safe.
 */
final class RingInventory {
    /**
     * A snapshot is cached for this multiple of the time that it took to compute, so that open consoles put little load
     * on the ring.
     */
    private static final int REUSE_FACTOR = 30;

    private static final long MAX_REUSE_MS = 2_000;

    private static final Set<String> SYSTEM_GROUPS =
            SystemTopics.groups().stream().map(GroupConfig::name).collect(Collectors.toSet());

    private final String ring;
    private final SharedState view;
    private final TrafficStats traffic;
    private final ConsumerGroups consumers;
    private final Supplier<MessageCounts> counts;
    private final RetentionPolicy retention;
    private final Supplier<Survey> survey;
    private final RingRuntime runtime;
    private final Set<String> systemTopics;
    private Snapshot last = new Snapshot(List.of(), List.of(), List.of(), Long.MIN_VALUE);

    /** The rows of all topics, of all non-system groups, and of the deleted groups that have open dead letters. */
    record Snapshot(List<TopicRow> topics, List<GroupRow> groups, List<GroupRow> deleted, long staleAtMs) {}

    RingInventory(
            RingIdentity identity,
            SharedState view,
            TrafficStats traffic,
            ConsumerGroups consumers,
            Supplier<MessageCounts> counts,
            RetentionPolicy retention,
            Supplier<Survey> survey,
            RingRuntime runtime) {
        this.ring = identity.ringName();
        this.view = view;
        this.traffic = traffic;
        this.consumers = consumers;
        this.counts = counts;
        this.retention = retention;
        this.survey = survey;
        this.runtime = runtime;
        systemTopics = SystemTopics.topics(identity.clusterName(), ring, 1).stream()
                .map(TopicConfig::name)
                .collect(Collectors.toSet());
    }

    private BacklogCalculator backlogs() {
        return new BacklogCalculator(view, counts.get());
    }

    private BacklogAges ages() {
        return new BacklogAges(view, runtime.uptimeMs(), runtime.clock().millis());
    }

    synchronized Snapshot snapshot() {
        long startMs = runtime.uptimeMs().getAsLong();
        if (startMs < last.staleAtMs()) {
            return last;
        }
        Map<String, LongSummaryStatistics> lagByTopic = new HashMap<>();
        List<GroupRow> groups = new ArrayList<>();
        BacklogCalculator backlogs = backlogs();
        for (String group : groupNames()) {
            Map<String, Long> lags =
                    backlogs.lagByTopic(group, backlogs.counts().topicsOf(group));
            lags.forEach((topic, lag) -> lagByTopic
                    .computeIfAbsent(topic, any -> new LongSummaryStatistics())
                    .accept(lag));
            groups.add(row(group, lags, null));
        }
        LongSummaryStatistics noGroups = new LongSummaryStatistics();
        MessageCounts held = counts.get();
        List<TopicRow> topics = view.topics().stream()
                .map(topic -> row(topic, lagByTopic.getOrDefault(topic.name(), noGroups), held))
                .toList();
        long nowMs = runtime.uptimeMs().getAsLong();
        last = new Snapshot(
                topics,
                groups,
                deletedGroups(topics, groups),
                nowMs + Math.min(MAX_REUSE_MS, REUSE_FACTOR * (nowMs - startMs)));
        return last;
    }

    private Set<String> groupNames() {
        Set<String> names = new HashSet<>(view.groupsWithOffsets());
        view.groups().forEach(group -> names.add(group.name()));
        names.removeIf(name -> !isUserGroup(name));
        return names;
    }

    static boolean isUserGroup(String name) {
        return !SYSTEM_GROUPS.contains(name) && !GroupNames.isSystem(name);
    }

    /** Returns whether a caller may see that a group consumes a topic. The name of a retry topic can reveal that of another. */
    static boolean isVisibleIn(String group, String topic, Visibility visibility) {
        return visibility.topicsOf(group)
                || topic.equals(TopicNames.retry(group))
                || (!TopicNames.isRetry(topic) && visibility.topic(topic));
    }

    private Stream<String> groupsOf(String topic) {
        return view.groupsConsuming(topic).stream().filter(group -> !SYSTEM_GROUPS.contains(group));
    }

    private boolean isUserTopic(String topic) {
        return !(systemTopics.contains(topic)
                || TopicNames.isSystem(topic)
                || TopicNames.isRetry(topic)
                || TopicNames.isDeadLetter(topic));
    }

    /**
     * Lists topics.
     *
     * @param names the names of the rows to return; empty to return the rows that the query selects
     */
    Listing<TopicRow> topics(ListQuery query, Set<String> names, Visibility visibility) {
        Listing<TopicRow> listing = list(topics(query.system(), visibility), query, names);
        if (!query.ages()) {
            return listing;
        }
        TopicSizes sizes = new TopicSizes(view, counts.get());
        Map<String, Holder> holders = largestHolders(visibility);
        List<TopicRow> rows = listing.rows().stream()
                .map(row -> visibility.topic(row.name())
                        ? row.withStorage(sizes.bytes(row.name()), holders.get(row.name()))
                        : row)
                .toList();
        return new Listing<>(rows, listing.total(), listing.namesHash());
    }

    /** Returns who holds the most of each topic that the leader has surveyed, among the groups that the caller may see. */
    private Map<String, Holder> largestHolders(Visibility visibility) {
        Map<String, Holder> largest = new HashMap<>();
        survey.get()
                .topics()
                .forEach(topic -> topic.holders().stream()
                        .filter(holder -> holder.group().equals(Holder.NOBODY)
                                || visibility.cluster()
                                || visibility.group(holder.group()))
                        .forEach(holder -> largest.putIfAbsent(topic.topic(), holder)));
        return largest;
    }

    /**
     * Returns the topics that the caller may see.
     *
     * @param system whether to include the broker's system topics
     */
    Stream<TopicRow> topics(boolean system, Visibility visibility) {
        return snapshot().topics().stream()
                .filter(row -> (system || isUserTopic(row.name())) && visibility.topicName(row.name()))
                .map(row -> visibility.topic(row.name()) ? row : row.withoutStatistics());
    }

    Stream<GroupRow> groups(Visibility visibility) {
        return snapshot().groups().stream().filter(row -> visibility.group(row.name()));
    }

    /** Returns the rows of {@link #groups(Visibility)}, and those of deleted groups that have left open dead letters. */
    Stream<GroupRow> groupsAndDeadLetters(Visibility visibility) {
        Snapshot current = snapshot();
        return Stream.concat(current.groups().stream(), current.deleted().stream())
                .filter(row -> visibility.group(row.name()));
    }

    private List<GroupRow> deletedGroups(List<TopicRow> topics, List<GroupRow> groups) {
        Set<String> existing = groups.stream().map(GroupRow::name).collect(Collectors.toSet());
        return topics.stream()
                .map(TopicRow::name)
                .filter(TopicNames::isDeadLetter)
                .map(topic -> topic.substring(TopicNames.DLQ_PREFIX.length()))
                .filter(group -> isUserGroup(group) && !existing.contains(group))
                .map(group -> row(group, Map.of(), null))
                .filter(row -> row.sortValue(Sort.DEAD_LETTERS) > 0)
                .toList();
    }

    /**
     * Lists groups.
     *
     * @param names the names of the rows to return; empty to return the rows that the query selects
     */
    Listing<GroupRow> groups(ListQuery query, Set<String> names, Visibility visibility) {
        BacklogCalculator backlogs = backlogs();
        Stream<GroupRow> rows = query.consuming().isEmpty()
                ? (query.deadLetters() ? groupsAndDeadLetters(visibility) : groups(visibility))
                : groupsOf(query.consuming())
                        .filter(visibility::group)
                        .map(group -> row(group, query.consuming(), null, backlogs));
        boolean all = !query.deadLetters() || !names.isEmpty();
        Listing<GroupRow> listing = list(rows.filter(row -> all || row.sortValue(Sort.DEAD_LETTERS) > 0), query, names);
        BacklogAges ages = ages();
        return query.ages()
                ? new Listing<>(
                        listing.rows().stream()
                                .map(row -> row(row.name(), query.consuming(), ages, backlogs))
                                .toList(),
                        listing.total(),
                        listing.namesHash())
                : listing;
    }

    private static <R extends ListRow<R>> Listing<R> list(Stream<R> rows, ListQuery query, Set<String> names) {
        String search = query.search().toLowerCase(Locale.ROOT);
        List<R> matching = rows.filter(row -> names.isEmpty()
                        ? row.name().toLowerCase(Locale.ROOT).contains(search)
                        : names.contains(row.name()))
                .toList();
        // Mix the hash codes first: the plain sums for numbered names collide too easily.
        long hash = matching.stream()
                .mapToLong(row -> new SplittableRandom(row.name().hashCode()).nextLong())
                .sum();
        return new Listing<>(
                matching.stream().sorted(query.<R>order()).limit(query.limit()).toList(), matching.size(), hash);
    }

    private TopicRow row(TopicConfig topic, LongSummaryStatistics lags, MessageCounts held) {
        RetainedTopic retained = view.archive().topic(topic.name());
        return new TopicRow(
                topic.name(),
                (long) topic.queues(),
                messages(topic, held),
                traffic.storedPerSecond(topic.name()),
                lags.getCount(),
                lags.getSum(),
                null,
                retained == null ? 0 : view.archive().measureSkipped(retained).archivedBytes(),
                retained == null || retained.retentionMs() == TopicRetention.NONE
                        ? "default"
                        : TopicRetention.format(retained.retentionMs()),
                topic.compacted() ? "compacted" : period(topic, retained),
                !topic.compacted() && retention.maxAgeMs(topic) > periodMs(retained),
                null);
    }

    private long periodMs(@Nullable RetainedTopic retained) {
        return retained == null ? retention.logRetentionMs() : retention.retentionMs(retained);
    }

    private String period(TopicConfig topic, @Nullable RetainedTopic retained) {
        long ms = Math.min(retention.maxAgeMs(topic), periodMs(retained));
        return ms <= 0 ? "0s" : TopicRetention.format(Math.min(ms, TopicRetention.MAX_MS));
    }

    /**
     * Returns the row of a group.
     *
     * @param topic the topic to report on; empty for all topics of the group
     * @param ages null to omit the age
     */
    private GroupRow row(String group, String topic, @Nullable BacklogAges ages, BacklogCalculator backlogs) {
        Set<String> topics =
                topic.isEmpty() ? backlogs.counts().topicsOf(group) : LagTopics.of(view, group, Set.of(topic));
        return row(
                group,
                backlogs.lagByTopic(group, topics),
                ages == null ? null : ages.ageMs(group, topics, backlogs.counts()));
    }

    private GroupRow row(String group, Map<String, Long> lags, @Nullable Long ageMs) {
        Set<String> topics = lags.keySet();
        Set<String> read = Objects.requireNonNullElse(topics.isEmpty() ? consumers.topics(group) : null, topics);
        return new GroupRow(
                group,
                read.stream().filter(topic -> !TopicNames.isRetry(topic)).count(),
                (long) consumers.members(group).size(),
                read.stream()
                        .mapToDouble(topic -> traffic.consumedPerSecond(group, topic))
                        .sum(),
                lags.values().stream().reduce(Long::sum).orElse(null),
                ageMs,
                DeadLetterMarks.open(view, group, Long.MAX_VALUE));
    }

    private long messages(TopicConfig topic, MessageCounts held) {
        return Arrays.stream(view.usedQueues(topic.name()))
                .mapToLong(queue -> held.held(topic.name(), queue))
                .sum();
    }

    private Stream<TopicQueue> queues(Set<String> topics) {
        return topics.stream()
                .flatMap(topic ->
                        IntStream.range(0, view.readQueues(topic)).mapToObj(queue -> new TopicQueue(topic, queue)));
    }

    Detail<TopicRow, QueueSpan> topic(TopicQuery query) {
        TopicConfig topic = existing(view, query.topic());
        BacklogCalculator backlogs = backlogs();
        LongSummaryStatistics lags = groupsOf(topic.name())
                .mapToLong(group ->
                        backlogs.lagByTopic(group, Set.of(topic.name())).getOrDefault(topic.name(), 0L))
                .summaryStatistics();
        MessageCounts held = counts.get();
        List<QueueSpan> queues = IntStream.range(query.offset(), topic.queues())
                .limit(query.limit())
                .mapToObj(queue -> span(topic, queue, held))
                .toList();
        return new Detail<>(
                row(topic, lags, held).withStorage(new TopicSizes(view, held).bytes(topic.name()), null),
                queues,
                topic.queues());
    }

    private QueueSpan span(TopicConfig topic, int queue, MessageCounts held) {
        long min = view.minOffset(topic.name(), queue);
        long max = view.maxOffset(topic.name(), queue);
        return new QueueSpan(
                ring,
                queue,
                topic.readable() && queue < topic.readQueues(),
                topic.writable() && queue < topic.writeQueues(),
                min,
                max,
                storedAt(topic.name(), queue, min),
                storedAt(topic.name(), queue, max - 1),
                held.held(topic.name(), queue));
    }

    Detail<GroupRow, QueueLag> group(GroupQuery query, Visibility visibility) {
        String group = existing(query.consumerGroup());
        BacklogCalculator backlogs = backlogs();
        Set<String> topics = new LinkedHashSet<>(backlogs.counts().topicsOf(group));
        topics.removeIf(topic -> !isVisibleIn(group, topic, visibility));
        List<QueueLag> queues = queues(topics)
                .skip(query.offset())
                .limit(query.limit())
                .map(queue -> progress(group, queue, backlogs.counts()))
                .toList();
        return new Detail<>(
                row(group, "", ages(), backlogs),
                queues,
                topics.stream().mapToInt(view::readQueues).sum());
    }

    private QueueLag progress(String group, TopicQueue queue, MessageCounts counted) {
        String topic = queue.topic();
        long committed = view.committedOffset(group, topic, queue.queueId());
        Lag lag = view.lag(group, topic, queue.queueId());
        boolean waits = lag.messages() > 0 && !counted.broadcasts(group, topic);
        return new QueueLag(
                ring,
                topic,
                queue.queueId(),
                lag.minOffset(),
                lag.maxOffset(),
                committed < 0 ? null : committed,
                (waits ? counted.lag(group, topic, lag) : 0)
                        + counted.countDelayed(group).getOrDefault(queue, 0L),
                waits ? ageMs(topic, lag) : Long.valueOf(0),
                committed >= 0
                        && committed < lag.minOffset()
                        && !view.isCompacted(topic)
                        && view.liteProgress(group, topic) == null);
    }

    private @Nullable Long ageMs(String topic, Lag lag) {
        Long sinceMs = storedAt(topic, lag.queueId(), lag.next());
        return sinceMs == null ? null : Math.max(0, runtime.clock().millis() - sinceMs);
    }

    private @Nullable Long storedAt(String topic, int queue, long offset) {
        OptionalLong timeMs = view.storeTimeMs(topic, queue, offset);
        return timeMs.isPresent() ? timeMs.getAsLong() : null;
    }

    /**
     * Lists the clients of a group. An expired group, or one that has left only its retries, is accepted too, because tools
     * send this request before they delete a group.
     */
    Consumers clients(GroupQuery query) {
        String group = query.consumerGroup();
        if (!view.expired().contains(group) && view.topic(TopicNames.retry(group)) == null) {
            existing(group);
        }
        var members = new TreeMap<>(consumers.members(group)).values();
        List<Client> clients = members.stream()
                .skip(query.offset())
                .limit(query.limit())
                .map(member -> new Client(
                        member.clientId(),
                        member.endpoint().hostAndPort(),
                        member.language().name(),
                        member.version()))
                .toList();
        ConsumerProfile profile = consumers.profile(group);
        if (profile == null) {
            return new Consumers(null, List.of(), clients, members.size());
        }
        List<TopicSubscription> subscriptions = new TreeMap<>(profile.subscriptions())
                .values().stream()
                        .map(subscription -> new TopicSubscription(
                                subscription.topic(), subscription.expressionType(), subscription.expression()))
                        .toList();
        return new Consumers(
                profile.isBroadcasting() ? "BROADCASTING" : "CLUSTERING", subscriptions, clients, members.size());
    }

    /**
     * Returns the offset changes that a reset would make.
     *
     * @param queueId the only queue to reset; null for all queues
     * @param offset the target offset of that queue; null to reset it to the time in the query
     */
    OffsetResets previewReset(ResetQuery query, @Nullable Integer queueId, @Nullable Long offset) {
        TopicConfig config = existing(view, query.topic());
        String topic = config.name();
        String group = query.consumerGroup();
        if (!view.hasExpired(group, topic)) {
            existing(group);
        }
        Map<Integer, Long> targets = new HashMap<>();
        IntStream.range(0, config.readQueues())
                .filter(queue -> queueId == null || queue == queueId)
                .forEach(queue -> targets.put(
                        queue, target(group, topic, queue, query.timeMs(), queueId == null ? null : offset)));
        return new OffsetResets(new ResetPlan(view, counts.get(), group, topic, targets)
                .moves().stream()
                        .map(move -> {
                            long committed = view.committedOffset(group, topic, move.queueId());
                            Long from = committed < 0 ? null : committed;
                            return new OffsetReset(
                                    ring, move.queueId(), from, move.to(), move.repeated(), move.skipped());
                        })
                        .toList());
    }

    private long target(String group, String topic, int queue, long timeMs, @Nullable Long offset) {
        long end = view.maxOffset(topic, queue);
        if (offset != null) {
            return Math.max(0, Math.min(offset, end));
        }
        return timeMs < 0 ? end : view.resetOffset(group, topic, queue, timeMs);
    }

    private String existing(String group) {
        if (view.group(group) == null
                && view.committedOffsets(group).isEmpty()
                && consumers.members(group).isEmpty()) {
            throw new CommandException(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "there is no group " + group);
        }
        return group;
    }

    static TopicConfig existing(RingView view, String topic) {
        TopicConfig config = view.topic(topic);
        if (config == null) {
            throw new CommandException(ResponseCode.TOPIC_NOT_EXIST, "there is no topic " + topic);
        }
        return config;
    }
}
