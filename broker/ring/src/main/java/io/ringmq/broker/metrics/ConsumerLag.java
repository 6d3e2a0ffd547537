package io.ringmq.broker.metrics;

import io.ringmq.broker.group.GroupMembers;
import io.ringmq.broker.offset.MessageCounts;
import io.ringmq.broker.state.Lag;
import io.ringmq.broker.state.PopProgress;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.Topic;
import io.ringmq.broker.traffic.TrafficStats;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.server.http.Samples;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reports how far each group lags in each topic. {@link MessageCounts} bounds the cost of counting. An age needs a
 * lookup in the queue index, so ages are cached while a group is stalled, and each scrape makes a bounded number of
 * lookups: first for stalled groups, then for the largest backlogs. Not thread-safe.
 */
final class ConsumerLag {
    /** After this many lookups a scrape starts on no further backlog. The ages of the others stay unknown for now. */
    static final int MAX_LOOKUPS = 2_000;

    /** The store time that stands for "no message". It is later than any real one. */
    private static final long NONE = Long.MAX_VALUE;

    private static final long HASH = 0x9E3779B97F4A7C15L;

    private static final Comparator<Backlog> LARGEST = Comparator.comparingLong(backlog -> -backlog.messages);
    private static final Comparator<Backlog> OLDEST =
            Comparator.<Backlog>comparingLong(backlog -> backlog.oldestMs).thenComparing(LARGEST);

    private final SharedState state;
    private final TrafficStats traffic;
    private final GroupMembers clients;
    private final Supplier<MessageCounts> counts;

    /** The backlogs of the last scrape, which are bounded by the number of offsets in the state. */
    private Map<String, Backlog> previous = Map.of();

    private int lookups;

    /**
     * A queue in which a group lags.
     *
     * @param ready the first offset that no consumer has received; {@link #NONE} if all have been received
     */
    private record Position(Lag lag, long ready) {}

    /** The backlog of one group in one topic. */
    private static final class Backlog {
        private final String topic;
        private final String group;
        /** A hash of the backlog's positions, of which there is at most one per queue. */
        private long positions;

        private long messages;
        private long ready;
        /** Retries that wait at a delay level. They are neither ready nor in flight, and have no age. */
        private long delayed;

        private long oldestMs = NONE;
        private long oldestReadyMs = NONE;
        private boolean isStalled;

        Backlog(String topic, String group) {
            this.topic = topic;
            this.group = group;
        }

        boolean lacksAge() {
            return messages > 0 && oldestMs == NONE;
        }

        void add(Backlog other) {
            messages += other.messages;
            ready += other.ready;
            delayed += other.delayed;
            mergeAges(other);
        }

        void mergeAges(Backlog other) {
            oldestMs = Math.min(oldestMs, other.oldestMs);
            oldestReadyMs = Math.min(oldestReadyMs, other.oldestReadyMs);
        }
    }

    ConsumerLag(SharedState state, TrafficStats traffic, GroupMembers clients, Supplier<MessageCounts> counts) {
        this.state = state;
        this.traffic = traffic;
        this.clients = clients;
        this.counts = counts;
    }

    void collect(Samples samples, SeriesSelector names, long nowMs) {
        List<Backlog> all = new ArrayList<>();
        MessageCounts counted = counts.get();
        for (String group : counted.groups()) {
            if (!GroupNames.isSystem(group)) {
                counted.topicsOf(group).forEach(topic -> all.add(count(topic, group, counted)));
            }
        }
        reuseAges(all);
        lookUpAges(all, counted);
        all.sort(OLDEST);
        SeriesSelector.Split<Backlog> split = names.split(all, backlog -> backlog.topic, backlog -> backlog.group);
        Backlog others = new Backlog(SeriesSelector.OTHER, SeriesSelector.OTHER);
        split.others().forEach(others::add);
        split.named().forEach(backlog -> report(samples, backlog, nowMs));
        report(samples, others, nowMs);
        samples.gauge(
                "ringmq_consumer_lag_unknown_ages",
                "Backlogs whose age is left for a later scrape.",
                all.stream().filter(Backlog::lacksAge).count());
    }

    private Backlog count(String topic, String group, MessageCounts counted) {
        Backlog backlog = new Backlog(topic, group);
        backlog.delayed = counted.countDelayed(group, topic);
        forEachPosition(backlog, counted, at -> {
            Lag lag = at.lag;
            long messages = counted.lag(group, topic, lag);
            backlog.messages += messages;
            backlog.ready += Math.min(messages, counted.between(topic, lag.queueId(), at.ready, lag.maxOffset()));
            backlog.positions = ((backlog.positions * HASH + lag.queueId()) * HASH + lag.next()) * HASH + at.ready;
        });
        return backlog;
    }

    private void forEachPosition(Backlog backlog, MessageCounts counted, Consumer<Position> visitor) {
        String topic = backlog.topic;
        String group = backlog.group;
        // Pulled messages become ready again when their consumers are gone.
        Map<Integer, Long> pulled =
                clients.consumers().members(group).isEmpty() ? Map.of() : traffic.pulledTo(group, topic);
        counted.waiting(group, topic).forEach(lag -> {
            int queueId = lag.queueId();
            long ready = Math.max(
                    lag.next(), Math.max(pulled.getOrDefault(queueId, 0L), poppedEndOffset(topic, group, queueId)));
            visitor.accept(new Position(lag, ready < lag.maxOffset() ? ready : NONE));
        });
    }

    private long poppedEndOffset(String topic, String group, int queueId) {
        PopProgress popped = state.popProgress(group, topic, queueId);
        return popped == null ? 0 : popped.endOffset();
    }

    private void reuseAges(List<Backlog> all) {
        Map<String, Backlog> current = new HashMap<>();
        for (Backlog backlog : all) {
            Topic topic = backlog.messages == 0 ? null : state.find(backlog.topic);
            if (topic != null) {
                // Key by id, because a topic that was deleted and recreated has different messages at the same offsets.
                String key = topic.id() + "@" + backlog.group;
                Backlog before = previous.get(key);
                if (before != null && before.positions == backlog.positions) {
                    backlog.isStalled = true;
                    backlog.mergeAges(before);
                }
                current.put(key, backlog);
            }
        }
        previous = current;
    }

    private void lookUpAges(List<Backlog> all, MessageCounts counted) {
        List<Backlog> lacking = all.stream()
                .filter(Backlog::lacksAge)
                .sorted(Comparator.<Backlog, Boolean>comparing(backlog -> !backlog.isStalled)
                        .thenComparing(LARGEST))
                .toList();
        lookups = 0;
        for (int i = 0; i < lacking.size() && lookups < MAX_LOOKUPS; i++) {
            Backlog backlog = lacking.get(i);
            forEachPosition(backlog, counted, at -> {
                long oldestMs = storeTimeMs(backlog.topic, at.lag.queueId(), at.lag.next());
                long readyMs =
                        at.ready == at.lag.next() ? oldestMs : storeTimeMs(backlog.topic, at.lag.queueId(), at.ready);
                backlog.oldestMs = Math.min(backlog.oldestMs, oldestMs);
                backlog.oldestReadyMs = Math.min(backlog.oldestReadyMs, readyMs);
            });
        }
    }

    private long storeTimeMs(String topic, int queueId, long offset) {
        lookups++;
        return state.storeTimeMs(topic, queueId, offset).orElse(NONE);
    }

    private static void report(Samples ringSamples, Backlog backlog, long nowMs) {
        Samples samples = SeriesSelector.subscription(ringSamples, backlog.topic, backlog.group);
        samples.gauge(
                "rocketmq_consumer_lag_messages",
                "Messages that the group has not finished.",
                backlog.messages + backlog.delayed);
        samples.gauge(
                "rocketmq_consumer_ready_messages",
                "Messages that are not delivered yet, or were pulled from a follower and are not committed.",
                backlog.ready);
        samples.gauge(
                "rocketmq_consumer_inflight_messages",
                "Unfinished messages that were popped, or pulled from the leader.",
                backlog.messages - backlog.ready);
        if (!backlog.lacksAge()) {
            long ageMs = Math.max(0, nowMs - backlog.oldestMs);
            samples.gauge("rocketmq_consumer_lag_latency_milliseconds", "Age of the oldest unfinished message.", ageMs);
            samples.gauge("ringmq_consumer_lag_seconds", "Age of the oldest unfinished message.", ageMs / 1e3);
            samples.gauge(
                    "rocketmq_consumer_queueing_latency_milliseconds",
                    "Age of the oldest ready message.",
                    Math.max(0, nowMs - backlog.oldestReadyMs));
        }
    }
}
