package io.ringmq.bench.compare;

import io.ringmq.bench.system.BrokerGroup;
import io.ringmq.cluster.process.AwaitException;
import io.ringmq.cluster.process.Signal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A system under the load of a feature. At the end of each turn, it must have stored every message that it has acknowledged. */
final class FeatureSide extends SystemSide {
    /**
     * Neither system takes a pause for a failure, so one that resumes needs little time. For one second, RingMQ refuses the sends that may
     * have waited in its sockets.
     */
    static final Duration SETTLING = Duration.ofMillis(1_100);

    /** RocketMQ settles a transaction whose commit it has dropped only at its next check. */
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private static final String SCHEDULE_TOPIC = "SCHEDULE_TOPIC_XXXX";
    private static final int QUEUE_OF_LAST_DELAY_LEVEL = 17;

    /** Each thread takes another group whenever it has popped the whole backlog. */
    private static final int PREPARED_GROUPS = 64;

    private final Workload row;
    private final WindowedLoad load;
    private final LongSupplier stored;
    private final long storedAtStart;
    private long acknowledged;
    private boolean isChecked = true;

    private FeatureSide(SystemUnderTest contestant, Workload row, WindowedLoad load, LongSupplier stored) {
        super(contestant);
        this.row = row;
        this.load = load;
        this.stored = stored;
        storedAtStart = stored.getAsLong();
    }

    /** Prepares a running system for a row, waits until it is at rest, and starts the load. */
    static FeatureSide open(SystemUnderTest contestant, Workload row, LoadPlan plan) {
        FeatureStage stage = contestant.features();
        LoadSeries generator = stage.idleGenerator(contestant);
        // Rows that only write also do so beside the backlog.
        String backlog = stage.backlogTopic(contestant, plan);
        if (row == Workload.MOVED) {
            stage.moveBacklog(contestant, plan);
        }
        LoadPlan own = plan.sizedFor(row);
        List<String> topics = row.needsBacklog() ? List.of(backlog) : createTopics(contestant, row, own);
        if (contestant.client() == LoadClientKind.GRPC && (row == Workload.POP || row == Workload.ORDERED_POP)) {
            own = prepareGroups(contestant.brokers(), row, backlog, own);
        }
        FeatureStage.awaitQuiet(contestant);
        WindowedLoad load = WindowedLoad.start(contestant, row, own, topics.getFirst(), generator::next);
        return new FeatureSide(contestant, row, load, counter(contestant.brokers(), row, topics, own.queues()));
    }

    private static List<String> createTopics(SystemUnderTest contestant, Workload row, LoadPlan plan) {
        String topic = contestant.newTopicName(row.label());
        int more = row == Workload.TOPICS ? Integer.parseInt(plan.option(row, "topics")) : 0;
        List<String> topics = Stream.concat(
                        Stream.of(topic), IntStream.range(0, more).mapToObj(i -> topic + "-" + i))
                .toList();
        // RocketMQ's proxy accepts only one type of message for each topic.
        String type = switch (row) {
            case TIMED, TIMER_FIRING -> "DELAY";
            case TRANSACTION -> "TRANSACTION";
            default -> "NORMAL";
        };
        contestant
                .brokers()
                .createTopics(
                        topics,
                        plan.queues(),
                        contestant.client() == LoadClientKind.GRPC ? "+message.type=" + type : "");
        return topics;
    }

    /** A gRPC consumer can choose neither its order nor its start. */
    private static LoadPlan prepareGroups(BrokerGroup brokers, Workload row, String topic, LoadPlan plan) {
        List<String> groups = IntStream.range(0, PREPARED_GROUPS)
                .mapToObj(i -> topic + "-" + row.name() + "-" + i)
                .toList();
        brokers.createGroups(groups, row == Workload.ORDERED_POP, topic, plan.queues());
        return plan.with("prepared-groups", Integer.toString(PREPARED_GROUPS));
    }

    private static LongSupplier counter(BrokerGroup brokers, Workload row, List<String> topics, int queues) {
        if (row == Workload.DELAYED || row == Workload.SEND_BACK) {
            return () -> brokers.stored(List.of(SCHEDULE_TOPIC), List.of(QUEUE_OF_LAST_DELAY_LEVEL));
        }
        List<Integer> queueIds = IntStream.range(0, queues).boxed().toList();
        return () -> brokers.stored(topics, queueIds);
    }

    @Override
    public void resume() {
        load.signal(Signal.CONT);
        contestant.system().resume(SETTLING);
    }

    @Override
    public void pause() {
        try {
            if (!isChecked) {
                requireStored();
            }
        } finally {
            isChecked = true;
            load.signal(Signal.STOP);
            super.pause();
        }
    }

    /** A send with an unknown outcome may be stored too. */
    private void requireStored() {
        if (row == Workload.TIMED && stored.getAsLong() > storedAtStart) {
            throw new AwaitException("wrong result: timed messages were delivered early");
        }
        long expected = storedAtStart + (row == Workload.TIMED ? 0 : acknowledged);
        if (!contestant.await().holds(PATIENCE, () -> stored.getAsLong() >= expected)) {
            throw new AwaitException("wrong result: " + stored.getAsLong() + " stored messages instead of " + expected);
        }
    }

    @Override
    public Map<String, Double> measure() {
        return window("");
    }

    @Override
    public Map<String, Double> measureForWarmUp() {
        return window("@brief");
    }

    private Map<String, Double> window(String words) {
        WindowedLoad.Window window = load.run(words);
        acknowledged = Long.parseLong(window.end().fields().getOrDefault("acknowledged", "0"));
        isChecked = false;
        return window.metrics();
    }

    @Override
    public List<Long> loadedPids() {
        List<Long> pids = new ArrayList<>(contestant.system().brokerPids());
        pids.add(load.pid());
        return pids;
    }
}
