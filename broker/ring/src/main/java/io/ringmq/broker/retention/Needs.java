package io.ringmq.broker.retention;

import io.ringmq.broker.group.ConsumerGroups;
import io.ringmq.broker.group.ConsumerProfile;
import io.ringmq.broker.state.DeadLetterMarks;
import io.ringmq.broker.state.ExpiredProgress.GroupTopic;
import io.ringmq.broker.state.LiteProgress;
import io.ringmq.broker.state.RetainedTopic;
import io.ringmq.broker.state.RetentionCommand.Reader;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.state.Topic;
import io.ringmq.broker.topic.RetentionPolicy;
import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.body.Holder.Kind;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.NameHash;
import io.ringmq.remoting.message.TopicNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds who needs the messages of each topic. It knows the groups of the topics as they were at its {@link #revision}, and reads their progress
 * when it is asked. Thread-safe.
 */
final class Needs {
    private final Sources sources;
    private final SharedState view;
    private final long revision;
    private final Map<String, Set<String>> groupsByTopic = new HashMap<>();
    private final Map<Integer, List<Reader>> readersByTopicId;
    private final Map<Long, List<GroupTopic>> expiredByTopicHash;
    private final Map<Long, String> namesByHash = new HashMap<>();

    /** What needs are found from. It reuses them for a while, because they take time in proportion to all groups. */
    static final class Sources {
        private static final long REUSE_MS = 1_000;
        private static final int REUSE_FACTOR = 20;

        final SharedState view;
        final ConsumerGroups consumers;
        final RetentionPolicy policy;
        private final LongSupplier deferredFrom;
        private final LongSupplier uptimeMs;
        private @Nullable Needs latest;
        private long reuseUntilMs;

        /** @param deferredFrom see {@link io.ringmq.broker.timer.TimerFeature#deferredFrom} */
        Sources(
                SharedState view,
                ConsumerGroups consumers,
                RetentionPolicy policy,
                LongSupplier deferredFrom,
                LongSupplier uptimeMs) {
            this.view = view;
            this.consumers = consumers;
            this.policy = policy;
            this.deferredFrom = deferredFrom;
            this.uptimeMs = uptimeMs;
        }

        synchronized Needs recent() {
            long startMs = uptimeMs.getAsLong();
            if (latest == null
                    || startMs >= reuseUntilMs
                    || latest.revision != view.retention().revision()) {
                latest = new Needs(this);
                reuseUntilMs = startMs + REUSE_MS + REUSE_FACTOR * (uptimeMs.getAsLong() - startMs);
            }
            return latest;
        }

        /** Ends the reuse, after a change that leaves the revision as it is. */
        synchronized void invalidate() {
            latest = null;
        }
    }

    Needs(Sources sources) {
        this.sources = sources;
        view = sources.view;
        revision = view.retention().revision();
        // A reader gets offsets, and a group with offsets expires. In this order, one that does so meanwhile is not
        // missed.
        readersByTopicId = view.retention().readers().stream().collect(Collectors.groupingBy(Reader::topicId));
        sources.consumers
                .profiles()
                .forEach((group, profile) -> add(group, profile.subscriptions().keySet()));
        view.groupsWithOffsets().forEach(group -> add(group, view.consumedTopics(group)));
        expiredByTopicHash = view.expired().isUnused()
                ? Map.of()
                : view.expired().keysAfter(GroupTopic.FIRST, any -> true, Integer.MAX_VALUE).stream()
                        .collect(Collectors.groupingBy(GroupTopic::topicHash));
        if (!expiredByTopicHash.isEmpty()) {
            view.namesOfExpiredGroups().forEach(name -> namesByHash.put(NameHash.of(name), name));
        }
    }

    private void add(String group, Set<String> topics) {
        if (!SystemTopics.isSystemGroup(group)) {
            topics.forEach(topic ->
                    groupsByTopic.computeIfAbsent(topic, any -> new TreeSet<>()).add(group));
        }
    }

    long revision() {
        return revision;
    }

    /**
     * Returns the needs of a topic, or null if there is no such topic.
     *
     * @param agedBefore the physical offset before which messages are older than {@code fileReservedTime}
     */
    @Nullable
    TopicNeeds of(String name, long agedBefore) {
        Topic topic = view.find(name);
        if (topic == null) {
            return null;
        }
        IntToLongFunction young = queueId -> TopicNeeds.offsetAt(view, name, queueId, agedBefore);
        List<Need> needs = ofGroups(topic, young);
        boolean hasGroups = !needs.isEmpty();
        RetainedTopic retained = view.archive().topic(name);
        if (retained != null && retained.retentionMs() > sources.policy.logRetentionMs()) {
            needs.add(new Need(Holder.NOBODY, Kind.RETENTION, queueId -> 0));
        }
        if (name.equals(SystemTopics.SCHEDULE)) {
            needs.add(new Need(Holder.NOBODY, Kind.DELAYED, this::firstDelayed));
        } else if (TopicNames.isDeadLetter(name)) {
            String owner = name.substring(TopicNames.deadLetter("").length());
            needs.add(new Need(owner, hasExpired(owner) ? Kind.EXPIRED : Kind.DEAD_LETTERS, firstOpen(name)));
        } else if (name.equals(SystemTopics.TRANSACTION_CHECK_EXCEEDED)
                && needs.stream().noneMatch(need -> need.kind().needsMessages())) {
            needs.add(new Need(Holder.NOBODY, Kind.TRANSACTIONS, firstOpen(name)));
        } else if (!hasGroups && !topic.compacted() && !SystemTopics.isSystem(name)) {
            needs.add(new Need(Holder.NOBODY, Kind.UNREAD, young));
        }
        return new TopicNeeds(view, revision, topic, needs);
    }

    private List<Need> ofGroups(Topic topic, IntToLongFunction young) {
        String name = topic.config().name();
        List<Need> needs = new ArrayList<>();
        Set<String> groups = new TreeSet<>(groupsByTopic.getOrDefault(name, Set.of()));
        Map<String, Reader> readers = new HashMap<>();
        readersByTopicId.getOrDefault(topic.id(), List.of()).stream()
                .filter(reader -> view.group(reader.group()) != null)
                .forEach(reader -> readers.put(reader.group(), reader));
        groups.addAll(readers.keySet());
        Set<Long> hashes = expiredByTopicHash.isEmpty()
                ? Set.of()
                : groups.stream().map(NameHash::of).collect(Collectors.toSet());
        for (GroupTopic key : expiredByTopicHash.getOrDefault(NameHash.of(name), List.of())) {
            String group = namesByHash.get(key.groupHash());
            if (group != null) {
                groups.add(group);
            } else if (!hashes.contains(key.groupHash()) && view.expired().contains(key)) {
                needs.add(new Need(
                        GroupNames.expiredId(key.groupHash()),
                        Kind.EXPIRED,
                        queueId -> view.expired().nextOffset(key, topic, queueId, view.queues())));
            }
        }
        if (TopicNames.isRetry(name) && (groups.isEmpty() || view.group(TopicNames.groupOfRetry(name)) != null)) {
            groups.add(TopicNames.groupOfRetry(name));
        }
        groups.forEach(group -> addGroup(needs, group, name, readers.get(group), young));
        return needs;
    }

    private void addGroup(
            List<Need> needs, String group, String topic, @Nullable Reader reader, IntToLongFunction young) {
        ConsumerProfile profile = sources.consumers.profile(group);
        boolean subscribes = profile != null && profile.subscriptions().containsKey(topic);
        boolean broadcasts =
                (profile != null && subscribes) ? profile.isBroadcasting() : (reader != null && reader.broadcasts());
        if (broadcasts && !TopicNames.isRetry(topic)) {
            needs.add(new Need(group, Kind.BROADCASTING, young));
        }
        if (view.isNewGroup(group, topic) && (broadcasts || !(subscribes || reader != null))) {
            return;
        }
        // A group that has returned needs its retries, although it does not subscribe to those of its pops.
        boolean expired = !view.hasProgress(group, topic)
                && (TopicNames.isRetry(topic) ? hasExpired(group) : view.hasExpired(group, topic));
        Kind kind = (expired && !subscribes) ? Kind.EXPIRED : profile == null ? Kind.STOPPED : Kind.CONNECTED;
        LiteProgress lite = view.liteProgress(group, topic);
        if (lite == null) {
            needs.add(new Need(
                    group, kind, queueId -> view.lag(group, topic, queueId).offset()));
            return;
        }
        LiteProgress.Published published = lite.published();
        needs.add(new Need(
                group, kind, queueId -> Math.min(published.end(), lite.firstUnfinished()), Math.max(1, lite.lag())));
        if (published.hasUnsubscribed()) {
            // The group may yet subscribe to the other lite topics.
            needs.add(new Need(Holder.NOBODY, Kind.UNREAD, young, Math.max(1, lite.unconsumed() - lite.lag())));
        }
    }

    private boolean hasExpired(String group) {
        return !view.groupsWithOffsets().contains(group)
                && sources.consumers.profile(group) == null
                && view.expired().contains(group);
    }

    private IntToLongFunction firstOpen(String topic) {
        return queueId -> new DeadLetterMarks(view, topic, queueId).nextOpen(0);
    }

    private long firstDelayed(int queueId) {
        long next = view.committedOffset(SystemTopics.SCHEDULE_GROUP, SystemTopics.SCHEDULE, queueId);
        long deferredFrom = sources.deferredFrom.getAsLong();
        return Math.max(
                0,
                deferredFrom == Long.MAX_VALUE
                        ? next
                        : Math.min(next, view.firstFrom(SystemTopics.SCHEDULE, queueId, deferredFrom)));
    }
}
