package io.ringmq.broker.traffic;

import io.ringmq.raft.stats.Histogram;
import io.ringmq.remoting.body.BrokerBodies.BrokerStatsBody;
import io.ringmq.remoting.transport.MemoryPlan.Share;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Counts this replica's traffic since it started: the messages that it accepted as leader, and those that it delivered
 * to consumers. The counts are available under the names of RocketMQ's statistics:
 *
 * <pre>
 *  name             key           counts
 *  TOPIC_PUT_NUMS   topic         messages stored
 *  TOPIC_PUT_SIZE   topic         their bytes
 *  GROUP_GET_NUMS   topic@group   messages delivered
 *  GROUP_GET_SIZE   topic@group   their bytes
 *  BROKER_PUT_NUMS  any           messages stored, in all topics
 *  BROKER_GET_NUMS  any           messages delivered, from all topics
 * </pre>
 *
 * <p>Thread-safe.
 */
public final class TrafficStats {
    /**
     * The maximum number of topics, and of topic and group pairs, that are counted individually. Later ones are counted
     * together.
     */
    static final int MAX_COUNTED = 20_000;

    /** The heap size of two counters and the longest name. */
    static final int COUNTED_BYTES = 2_600;

    /** The number of queues whose last pull is remembered, per pair that may be counted. */
    private static final int PULLED_QUEUES = 16;

    private final Clock clock;
    private final int maxCounted;
    private final AtomicInteger pulledQueues = new AtomicInteger();
    private final RateMeter storedRates;
    private final RateMeter readRates;
    private final DayTotals storedDays;
    private final DayTotals readDays;
    private final FlowCounters storedAll;
    private final FlowCounters readAll;
    private final FlowCounters storedOverflow;
    private final FlowCounters readOverflow;
    private final Histogram sizes = new Histogram(1 << 10, 4 << 10, 512 << 10, 1 << 20, 2 << 20, 4 << 20);
    private final ConsumerActivity consumers;
    private final ProducerActivity producers;
    private final ZoneTraffic zones = new ZoneTraffic();
    private final Map<String, Map<Integer, Long>> pulled = new ConcurrentHashMap<>();
    private final FlowRanks topicRanks = new FlowRanks();
    private final FlowRanks groupRanks = new FlowRanks();
    private final Map<String, FlowCounters> byTopic = new ConcurrentHashMap<>();
    private final Map<String, FlowCounters> byGroup = new ConcurrentHashMap<>();

    /** The message and byte counters of one flow. */
    private record FlowCounters(WindowedCounter messages, WindowedCounter bytes, int rank) {
        static FlowCounters from(long nowMs) {
            return from(nowMs, Integer.MAX_VALUE);
        }

        static FlowCounters from(long nowMs, int rank) {
            return new FlowCounters(new WindowedCounter(nowMs), new WindowedCounter(nowMs), rank);
        }

        Flow flow(String topic, String group) {
            return new Flow(topic, group, rank, messages.total(), bytes.total());
        }

        void add(long nowMs, long count, long sizeBytes) {
            messages.add(nowMs, count);
            bytes.add(nowMs, sizeBytes);
        }
    }

    /**
     * Message totals.
     *
     * @param total the number since startup
     * @param todayMorning the total at the last midnight
     * @param yesterdayMorning the total at the midnight before that
     * @param perSecond the recent rates, as returned by {@link RateMeter#perSecond}
     */
    public record Totals(long total, long todayMorning, long yesterdayMorning, String perSecond) {}

    /**
     * The traffic into a topic, or from a topic to a group, since startup.
     *
     * @param topic the topic; empty for flows that are not counted individually, and for deleted ones
     * @param group the group; empty for stored messages
     * @param rank the lowest number that no other flow had when this one began
     */
    public record Flow(String topic, String group, int rank, long messages, long bytes) {}

    private TrafficStats(Clock day, Clock clock, long heapBytes, UnaryOperator<LongSupplier> borrow) {
        // Each of the two sets of counters gets half of the share.
        maxCounted = (int) Math.min(MAX_COUNTED, Share.STATISTICS.of(heapBytes) / 2 / COUNTED_BYTES);
        this.clock = clock;
        LongSupplier maxBytes = borrow.apply(this::activityBytes);
        consumers = new ConsumerActivity(clock, () -> maxBytes.getAsLong() / 4 * 3);
        producers = new ProducerActivity(clock, () -> maxBytes.getAsLong() / 4);
        storedRates = new RateMeter(clock);
        readRates = new RateMeter(clock);
        storedDays = new DayTotals(day);
        readDays = new DayTotals(day);
        storedAll = FlowCounters.from(clock.millis());
        readAll = FlowCounters.from(clock.millis());
        storedOverflow = FlowCounters.from(clock.millis());
        readOverflow = FlowCounters.from(clock.millis());
    }

    /**
     * Starts counting.
     *
     * @param day the clock that determines when a day begins
     * @param monotonic the monotonic clock that measures elapsed time
     * @param heapBytes the ring's share of the heap
     * @param borrow takes the heap that readers and senders use, and returns their limit
     */
    public static TrafficStats startingNow(
            Clock day, Clock monotonic, long heapBytes, UnaryOperator<LongSupplier> borrow) {
        return new TrafficStats(day, monotonic, heapBytes, borrow);
    }

    private long activityBytes() {
        return consumers.heapBytes() + producers.heapBytes();
    }

    /** Counts messages that were stored at a client's request. */
    public void stored(String topic, long messages, long sizeBytes) {
        long nowMs = clock.millis();
        storedRates.add(nowMs, messages);
        sizes.add(messages, sizeBytes);
        storedDays.add(messages);
        storedAll.add(nowMs, messages, sizeBytes);
        countersFor(byTopic, topicRanks, topic, nowMs, storedOverflow).add(nowMs, messages, sizeBytes);
    }

    /** Counts messages that were delivered to a consumer. */
    public void read(String group, String topic, long messages, long sizeBytes) {
        long nowMs = clock.millis();
        readRates.add(nowMs, messages);
        readDays.add(messages);
        readAll.add(nowMs, messages, sizeBytes);
        countersFor(byGroup, groupRanks, groupKey(topic, group), nowMs, readOverflow)
                .add(nowMs, messages, sizeBytes);
    }

    /**
     * Counts messages that a group has committed or acknowledged.
     *
     * @param offsets further offsets that the group has passed, which may have had no messages
     */
    public void consumed(String group, String topic, long messages, long offsets) {
        long nowMs = clock.millis();
        String key = groupKey(topic, group);
        FlowCounters counters =
                messages > 0 ? countersFor(byGroup, groupRanks, key, nowMs, readOverflow) : byGroup.get(key);
        if (counters != null) {
            counters.messages().consume(nowMs, messages, offsets);
        }
    }

    /**
     * Returns the messages per second of a topic that a group committed or acknowledged in the last minute, while this
     * replica was the leader.
     */
    public double consumedPerSecond(String group, String topic) {
        FlowCounters counters = byGroup.get(groupKey(topic, group));
        return counters == null ? 0 : counters.messages().consumedPerSecond(clock.millis());
    }

    private static String groupKey(String topic, String group) {
        return topic + "@" + group;
    }

    private FlowCounters countersFor(
            Map<String, FlowCounters> items, FlowRanks ranks, String key, long nowMs, FlowCounters overflow) {
        FlowCounters counters = items.get(key);
        if (counters == null && items.size() < maxCounted) {
            counters = items.computeIfAbsent(key, any -> FlowCounters.from(nowMs, ranks.take()));
        }
        return counters == null ? overflow : counters;
    }

    /**
     * Removes the counters of deleted topics and groups, which frees capacity for others. Only one thread at a time may
     * call this.
     */
    public void deleted(Set<String> topics, Set<String> groups) {
        consumers.deleted(topics, groups);
        producers.deleted(topics);
        topics.forEach(topic -> forget(byTopic, topicRanks, topic));
        for (String key : byGroup.keySet()) {
            int at = key.lastIndexOf('@');
            if (topics.contains(key.substring(0, at)) || groups.contains(key.substring(at + 1))) {
                forget(byGroup, groupRanks, key);
                Map<Integer, Long> queues = pulled.remove(key);
                pulledQueues.addAndGet(queues == null ? 0 : -queues.size());
            }
        }
    }

    private static void forget(Map<String, FlowCounters> items, FlowRanks ranks, String key) {
        FlowCounters gone = items.remove(key);
        if (gone != null) {
            ranks.release(gone.rank(), gone.messages().total(), gone.bytes().total());
        }
    }

    /** Records that a pull returned messages up to an offset. */
    public void pulled(String group, String topic, int queueId, long nextOffset) {
        String key = groupKey(topic, group);
        if (byGroup.containsKey(key)) {
            Map<Integer, Long> queues = pulled.computeIfAbsent(key, any -> new ConcurrentHashMap<>());
            if (pulledQueues.get() >= PULLED_QUEUES * maxCounted) {
                queues.replace(queueId, nextOffset);
            } else if (queues.put(queueId, nextOffset) == null) {
                pulledQueues.incrementAndGet();
            }
        }
    }

    /** Returns the offsets at which a group's last pulls from this replica ended, by queue id. */
    public Map<Integer, Long> pulledTo(String group, String topic) {
        return pulled.getOrDefault(groupKey(topic, group), Map.of());
    }

    /** Returns whether this replica has delivered a message of a topic to a group in about the last minute. */
    public boolean hasDelivered(String group, String topic) {
        FlowCounters counters = byGroup.get(groupKey(topic, group));
        return counters != null && counters.messages().minute(clock.millis()).sum() > 0;
    }

    public ConsumerActivity consumers() {
        return consumers;
    }

    public ProducerActivity producers() {
        return producers;
    }

    public ZoneTraffic zones() {
        return zones;
    }

    public List<Flow> inflows() {
        List<Flow> flows = topicRanks.deleted();
        flows.add(storedOverflow.flow("", ""));
        byTopic.forEach((topic, counters) -> flows.add(counters.flow(topic, "")));
        return flows;
    }

    public List<Flow> outflows() {
        List<Flow> flows = groupRanks.deleted();
        flows.add(readOverflow.flow("", ""));
        byGroup.forEach((key, counters) -> {
            int at = key.lastIndexOf('@');
            flows.add(counters.flow(key.substring(0, at), key.substring(at + 1)));
        });
        return flows;
    }

    /** Returns the histogram of the sizes of stored messages, in bytes. */
    public Histogram.Counts sizes() {
        return sizes.counts();
    }

    public Totals messagesStored() {
        return totals(storedDays, storedRates);
    }

    public Totals messagesRead() {
        return totals(readDays, readRates);
    }

    private static Totals totals(DayTotals days, RateMeter rates) {
        DayTotals.Snapshot stats = days.snapshot();
        return new Totals(stats.now(), stats.todayMorning(), stats.yesterdayMorning(), rates.perSecond());
    }

    /** Returns the messages stored per second over about the last ten seconds. */
    public double recentStoreRate() {
        return storedRates.recentRate();
    }

    /** Returns the messages delivered per second over about the last ten seconds. */
    public double recentReadRate() {
        return readRates.recentRate();
    }

    public long bytesStored() {
        return sizes().sum();
    }

    /** Returns the messages stored per second in a topic over the last minute. */
    public double storedPerSecond(String topic) {
        return perSecond(byTopic.get(topic));
    }

    /** Like {@link #storedPerSecond}, but over the last 10 to 20 seconds. */
    public double recentlyStoredPerSecond(String topic) {
        FlowCounters counters = byTopic.get(topic);
        return counters == null ? 0 : counters.messages().recentPerSecond(clock.millis());
    }

    /** Returns the bytes stored per second in a topic over the last minute, or in all that are counted together. */
    public double storedBytesPerSecond(String topic) {
        return byTopic.getOrDefault(topic, storedOverflow)
                .bytes()
                .minute(clock.millis())
                .perSecond();
    }

    private double perSecond(@Nullable FlowCounters counters) {
        return counters == null ? 0 : counters.messages().minute(clock.millis()).perSecond();
    }

    /** Returns RocketMQ's statistics for this name and key, or null if nothing was counted for them. */
    public @Nullable BrokerStatsBody stats(String name, String key) {
        return switch (name) {
            case "TOPIC_PUT_NUMS" -> messages(byTopic.get(key));
            case "TOPIC_PUT_SIZE" -> bytes(byTopic.get(key));
            case "GROUP_GET_NUMS" -> messages(byGroup.get(key));
            case "GROUP_GET_SIZE" -> bytes(byGroup.get(key));
            case "BROKER_PUT_NUMS" -> messages(storedAll);
            case "BROKER_GET_NUMS" -> messages(readAll);
            default -> null;
        };
    }

    private @Nullable BrokerStatsBody messages(@Nullable FlowCounters counters) {
        return counters == null ? null : body(counters.messages());
    }

    private @Nullable BrokerStatsBody bytes(@Nullable FlowCounters counters) {
        return counters == null ? null : body(counters.bytes());
    }

    private BrokerStatsBody body(WindowedCounter tally) {
        long nowMs = clock.millis();
        return new BrokerStatsBody(span(tally.minute(nowMs)), span(tally.hour(nowMs)), span(tally.day(nowMs)));
    }

    private static BrokerStatsBody.Span span(WindowedCounter.WindowStats stats) {
        return new BrokerStatsBody.Span(stats.sum(), stats.perSecond(), stats.average());
    }
}
