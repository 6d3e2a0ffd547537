package io.ringmq.bench.compare;

import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.process.Signal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A system under load: a topic of its own, and a load generator, which another topic of the same system may share. */
final class LoadSide extends SystemSide {
    private static final Duration FILL_TIMEOUT = Duration.ofMinutes(10);

    private final WindowedLoad load;
    private final String topic;
    private int perSecond;

    private LoadSide(SystemUnderTest contestant, WindowedLoad load, String topic) {
        super(contestant);
        this.load = load;
        this.topic = topic;
    }

    /** Creates a topic on a running system, fills it if the workload reads a backlog, and starts the load generator. */
    static LoadSide open(SystemUnderTest contestant, Workload workload, LoadPlan plan) {
        String topic = contestant.newTopic(workload, plan.queues());
        if (workload == Workload.DRAIN) {
            fill(
                    contestant,
                    plan.once()
                            .arguments(
                                    contestant.client(),
                                    contestant.system().address(),
                                    topic,
                                    "fill",
                                    workload.arguments()));
        }
        return new LoadSide(contestant, WindowedLoad.start(contestant, workload, plan, topic, contestant::load), topic);
    }

    /** The other side of a comparison on one system: another topic, under the same load generator. */
    LoadSide beside(SystemUnderTest other, Workload workload, LoadPlan plan) {
        return new LoadSide(other, load, other.newTopic(workload, plan.queues()));
    }

    private static void fill(SystemUnderTest contestant, List<String> arguments) {
        try (EventProcess fill = contestant.load(arguments, event -> {})) {
            fill.awaitSuccess(FILL_TIMEOUT);
        }
    }

    /** Limits the rate of a flow in all later windows. */
    void pace(int messagesPerSecond) {
        perSecond = messagesPerSecond;
    }

    @Override
    public void resume() {
        load.signal(Signal.CONT);
        super.resume();
    }

    @Override
    public void pause() {
        load.signal(Signal.STOP);
        super.pause();
    }

    @Override
    public Map<String, Double> measure() {
        Map<String, Double> metrics = new LinkedHashMap<>(load.window(topic, perSecond));
        metrics.putAll(WindowMetrics.memory(contestant.system().brokerPids()));
        return metrics;
    }

    @Override
    public List<Map<String, Double>> measureInTurnsWith(Side other) {
        return other instanceof LoadSide beside && beside.load == load && load.hasTurns()
                ? load.turns(topic, beside.topic)
                : List.of();
    }

    @Override
    public List<Long> loadedPids() {
        List<Long> pids = new ArrayList<>(contestant.system().brokerPids());
        pids.add(load.pid());
        return pids;
    }

    @Override
    public void close() {
        load.close();
    }
}
