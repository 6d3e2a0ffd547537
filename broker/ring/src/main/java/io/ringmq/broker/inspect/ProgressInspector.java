package io.ringmq.broker.inspect;

import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.group.ConsumerProfile;
import io.ringmq.broker.group.NextMessages;
import io.ringmq.broker.group.Subscription;
import io.ringmq.broker.lock.QueueLock;
import io.ringmq.broker.offset.MessageCounts;
import io.ringmq.broker.pop.GroupQueue;
import io.ringmq.broker.pop.PopView.InFlight;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.Lag;
import io.ringmq.broker.state.PopProgress;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.state.TopicQueue;
import io.ringmq.broker.traffic.ConsumerActivity;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeType;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.server.explain.GroupFacts;
import io.ringmq.server.explain.GroupFacts.Batch;
import io.ringmq.server.explain.GroupFacts.Progress;
import io.ringmq.server.explain.GroupFacts.QueueFacts;
import io.ringmq.server.explain.GroupFacts.TopicFacts;
import io.ringmq.store.queue.Boundary;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the progress of one group from the leader's state, for one response. Not thread-safe. */
final class ProgressInspector {
    static final int MAX_QUEUES = 4_000;

    private static final int MAX_TOPICS = 1_000;

    /** Searches in the index and samples of messages are left out after this time. */
    private static final long SEARCH_MS = 700;

    private final RingServices ring;
    private final SharedState view;
    private final ExplainFeature.Sources sources;
    private final ConsumerActivity activity;
    private final MessageCounts counts;
    private final MessageSamples samples;
    private final NextMessages nextMessages;
    private final String group;
    private final long leaderMs;
    private final Visibility visibility;
    private final @Nullable ConsumerProfile profile;
    private final long nowMs;
    private final long deadlineMs;

    /** @param next see {@link NextMessages#of} */
    private record Position(String topic, Lag lag, long messages, long next) {}

    ProgressInspector(
            RingServices ring, ExplainFeature.Sources sources, String group, long leaderMs, Visibility visibility) {
        this.ring = ring;
        this.sources = sources;
        this.group = group;
        this.leaderMs = leaderMs;
        this.visibility = visibility;
        view = ring.view();
        activity = ring.traffic().consumers();
        counts = sources.counts().get();
        nextMessages = sources.nextMessages().get();
        samples = new MessageSamples(view, ring.stored(), sources.filters());
        profile = sources.membership().consumers().profile(group);
        nowMs = ring.runtime().clock().millis();
        deadlineMs = ring.runtime().uptimeMs().getAsLong() + SEARCH_MS;
    }

    Progress progress() {
        GroupConfig config = view.group(group);
        LiteInspector lite = new LiteInspector(ring, sources);
        List<String> topics = topics();
        Map<String, Long> lags = new BacklogCalculator(view, counts).lagByTopic(group, Set.copyOf(topics));
        List<Position> positions = positions(topics);
        Map<String, Long> oldestMs = new HashMap<>();
        List<@Nullable Long> storedMs = new ArrayList<>();
        for (Position position : positions) {
            Long headMs = position.messages == 0 ? null : storedAt(position);
            storedMs.add(headMs);
            if (headMs != null && nowMs - headMs >= GroupFacts.BEHIND_MS) {
                oldestMs.merge(position.topic, headMs, Math::min);
            }
        }
        List<QueueFacts> queues = IntStream.range(0, positions.size())
                .mapToObj(i -> queue(positions.get(i), storedMs.get(i), oldestMs.get(positions.get(i).topic)))
                .toList();
        return new Progress(
                config != null
                        || !view.consumedTopics(group).isEmpty()
                        || view.expired().contains(group),
                config == null || config.consumeEnabled(),
                profile != null
                        && sources.membership().consumers().profiles(group).stream()
                                .allMatch(ConsumerProfile::isBroadcasting),
                config == null || config.broadcastEnabled(),
                leaderMs,
                activity.stillMs(group, "", GroupFacts.ANY_QUEUE, leaderMs),
                activity.lateAcknowledgements(group),
                activity.isOverflowing(),
                topics.stream()
                        .map(topic -> topic(topic, lags.getOrDefault(topic, 0L), oldestMs.containsKey(topic)))
                        .toList(),
                queues,
                topics.stream().mapToInt(view::readQueues).sum(),
                samples.retries(group, counts, lags, nowMs, visibility),
                queues.stream().anyMatch(QueueFacts::archived) ? archiveProblem() : null,
                lite.facts(group, config, visibility),
                lite.mismatch(group, config, visibility));
    }

    private List<String> topics() {
        Set<String> topics = new TreeSet<>(counts.topicsOf(group));
        if (profile != null) {
            topics.addAll(profile.subscriptions().keySet());
        }
        return topics.stream()
                .filter(topic -> RingInventory.isVisibleIn(group, topic, visibility))
                .filter(topic -> !TopicNames.isRetry(topic)
                        || view.usedQueues(topic).length > 0
                        || counts.countDelayed(group, topic) > 0)
                .limit(MAX_TOPICS)
                .toList();
    }

    /** Returns the queues with a lag, and then the others. */
    private List<Position> positions(List<String> topics) {
        Stream<Position> behind = topics.stream()
                .flatMap(topic -> counts.waiting(group, topic)
                        .map(lag -> new Position(topic, lag, counts.lag(group, topic, lag), next(topic, lag))));
        Map<TopicQueue, Position> positions = new LinkedHashMap<>();
        behind.limit(MAX_QUEUES)
                .forEach(position -> positions.put(new TopicQueue(position.topic, position.lag.queueId()), position));
        for (String topic : topics) {
            for (int queue = 0; queue < view.readQueues(topic) && positions.size() < MAX_QUEUES; queue++) {
                positions.computeIfAbsent(
                        new TopicQueue(topic, queue),
                        key -> new Position(topic, view.lag(group, topic, key.queueId()), 0, NextMessages.UNKNOWN));
            }
        }
        return List.copyOf(positions.values());
    }

    /** The archive is not searched. */
    private long next(String topic, Lag lag) {
        return view.liteProgress(group, topic) != null || isArchived(topic, lag)
                ? lag.next()
                : nextMessages.ifAtHand(group, topic, lag);
    }

    private boolean isArchived(String topic, Lag lag) {
        return !view.isCompacted(topic)
                && lag.next() >= view.minOffset(topic, lag.queueId())
                && lag.next() < view.firstInLog(topic, lag.queueId());
    }

    private @Nullable Long storedAt(Position position) {
        try {
            long offset = Math.max(position.next, position.lag.next());
            OptionalLong timeMs = view.storeTimeMs(position.topic, position.lag.queueId(), offset);
            return timeMs.isPresent() ? timeMs.getAsLong() : null;
        } catch (RefusedException onlyInTheArchive) {
            return null;
        }
    }

    private QueueFacts queue(Position position, @Nullable Long headMs, @Nullable Long oldestMs) {
        String topic = position.topic;
        int queueId = position.lag.queueId();
        long offset = position.lag.next();
        QueueLock lock = sources.locks().lock(group, topic, queueId);
        return new QueueFacts(
                topic,
                queueId,
                offset,
                position.messages == 0 || position.next == offset ? null : position.next,
                position.lag.maxOffset(),
                position.messages,
                headMs == null ? null : Math.max(0, nowMs - headMs),
                activity.stillMs(group, topic, queueId, leaderMs),
                activity.wasReset(group, topic, queueId),
                oldestMs == null ? 0 : arrivedSince(topic, queueId, oldestMs),
                position.messages > 0 && isArchived(topic, position.lag),
                lock == null ? null : lock.owner(),
                position.messages == 0 ? null : batch(topic, queueId, offset));
    }

    private boolean hasTime() {
        return ring.runtime().uptimeMs().getAsLong() < deadlineMs;
    }

    /** Counts only what the log has, so that the archive is not read. */
    private long arrivedSince(String topic, int queueId, long timeMs) {
        long end = view.maxOffset(topic, queueId);
        long first = view.firstInLog(topic, queueId);
        if (first >= end || view.storeTimeMs(topic, queueId, end - 1).orElse(0) < timeMs) {
            return 0;
        }
        return view.storeTimeMs(topic, queueId, first).orElse(timeMs) >= timeMs
                ? end - first
                : end - view.offsetByTimestamp(topic, queueId, timeMs, Boundary.LOWER);
    }

    private @Nullable Batch batch(String topic, int queueId, long offset) {
        PopProgress popped = view.popProgress(group, topic, queueId);
        InFlight message = sources.pops().inFlight(new GroupQueue(group, topic, queueId), offset);
        if (popped == null || message == null) {
            return null;
        }
        long ringMs = ring.proposals().clock().millis();
        return new Batch(
                Math.max(0, ringMs - message.sinceMs()),
                Math.max(0, message.visibleMs() - ringMs),
                message.holder().isEmpty() ? null : message.holder(),
                activity.receiverOf(group, topic, queueId, offset),
                message.ordered(),
                message.deliveries(),
                popped.inFlight(),
                Math.max(0, popped.endOffset() - offset - popped.inFlight()));
    }

    private TopicFacts topic(String name, long lag, boolean isBehind) {
        TopicConfig config = view.topic(name);
        Subscription subscription =
                profile == null ? null : profile.subscriptions().get(name);
        boolean delivered = ring.traffic().hasDelivered(group, name);
        return new TopicFacts(
                name,
                config == null ? null : config.readQueues(),
                config == null || config.readable(),
                subscription != null
                        || (profile == null
                                && !sources.membership()
                                        .consumers()
                                        .members(group)
                                        .isEmpty()),
                pops(name),
                !view.isNewGroup(group, name),
                lag,
                counts.broadcasts(group, name) && view.hasProgress(group, name) ? view.backlog(group, name) : 0,
                isBehind ? inPerSecond(name) : 0,
                ring.traffic().consumedPerSecond(group, name),
                delivered,
                subscription == null || delivered || config == null || !hasTime()
                        ? null
                        : samples.unmatched(subscription, visibility.topic(name)));
    }

    private boolean pops(String topic) {
        return TopicNames.isPopRetry(topic)
                || view.liteProgress(group, topic) != null
                || sources.pops().mode(group, topic).pop()
                || (profile != null && profile.consumeType() == ConsumeType.CONSUME_POP)
                || Arrays.stream(view.usedQueues(topic))
                        .limit(MAX_QUEUES)
                        .anyMatch(queue -> view.popProgress(group, topic, queue) != null);
    }

    /** Over a whole minute, a burst that has ended would look like a steady rate. The index also knows the sends to a former leader. */
    private double inPerSecond(String topic) {
        long arrived = 0;
        for (int queueId : view.usedQueues(topic)) {
            if (!hasTime()) {
                return ring.traffic().recentlyStoredPerSecond(topic);
            }
            arrived += arrivedSince(topic, queueId, nowMs - GroupFacts.BEHIND_MS);
        }
        return arrived * 1_000.0 / GroupFacts.BEHIND_MS;
    }

    /** The text may name the store, which only those may see who see the whole cluster. */
    private @Nullable String archiveProblem() {
        String problem = sources.archive().status().problem();
        return problem == null || visibility.cluster() ? problem : "the status of the cluster has the reason";
    }
}
