package io.ringmq.bench.compare;

import io.ringmq.bench.report.Result;
import io.ringmq.bench.system.BenchSystem;
import io.ringmq.bench.system.BrokerGroup;
import io.ringmq.bench.zone.ZoneNetwork;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.Event;
import io.ringmq.cluster.process.EventProcess;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A started system, and the client that it is measured with.
 *
 * @param label the label of the kind of system
 * @param setup its environment
 * @param topics the number of topics created so far, each of which gets a new name
 * @param features what the rows of features share
 */
record SystemUnderTest(
        BenchSystem system,
        String label,
        LoadClientKind client,
        Setup setup,
        AtomicInteger topics,
        FeatureStage features)
        implements AutoCloseable {

    /**
     * The settings with which load generators are started.
     *
     * @param dir the directory for logs
     * @param zones the zones that the system runs in; null on loopback
     */
    record Setup(
            Distribution distribution,
            Path dir,
            Await await,
            @Nullable ZoneNetwork zones) {
        Clock clock() {
            return await.clock();
        }

        long freeBytes() {
            return dir.toFile().getUsableSpace();
        }
    }

    static SystemUnderTest of(BenchSystem system, String label, LoadClientKind client, Setup setup) {
        return new SystemUnderTest(system, label, client, setup, new AtomicInteger(), new FeatureStage());
    }

    /** Returns another view of the same system, which shares the topic counter. */
    SystemUnderTest beside(BenchSystem view, LoadClientKind other) {
        return new SystemUnderTest(view, label, other, setup, topics, new FeatureStage());
    }

    /** Returns whether both use the same system and client, so that one load generator can serve both. */
    @SuppressWarnings("ReferenceEquality") // Only the same instance counts.
    boolean sharesLoadWith(SystemUnderTest other) {
        return topics == other.topics && client == other.client;
    }

    Await await() {
        return setup.await();
    }

    Map<String, String> labels() {
        Map<String, String> labels = new LinkedHashMap<>();
        labels.put("system", label);
        labels.put("client", client.label());
        return labels;
    }

    /** Returns this system's line in a results file. */
    Result facts(String run, String flush) {
        Map<String, String> labels = new LinkedHashMap<>();
        labels.put("run", run);
        labels.putAll(labels());
        labels.put("flush", flush);
        if (setup.zones() != null) {
            labels.put(Result.SETUP, Result.DEPLOYED);
        }
        system.facts().forEach((name, value) -> labels.put(labels.containsKey(name) ? name + " means" : name, value));
        return new Result("system", labels, Map.of());
    }

    /** Returns the brokers of a system that speaks RocketMQ's protocol. */
    BrokerGroup brokers() {
        return system.brokerGroup()
                .orElseThrow(() -> new IllegalArgumentException("features are for RingMQ and RocketMQ, not " + label));
    }

    String newTopicName(String prefix) {
        return prefix + "-" + topics.incrementAndGet();
    }

    /** Creates an empty topic. */
    String newTopic(Workload workload, int queues) {
        String topic = newTopicName(workload.label());
        if (workload.needsTable()) {
            system.createTable(topic);
        } else {
            system.createTopic(topic, queues);
        }
        return topic;
    }

    /** Starts a load generator against this system. */
    EventProcess load(List<String> arguments, Consumer<Event> listener) {
        return startGenerator(client, withAccess(arguments), listener);
    }

    /** Adds the arguments with which a load generator reaches this system. */
    List<String> withAccess(List<String> arguments) {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(system.accessArguments());
        if (setup.zones() != null) {
            all.addAll(setup.zones().loadArguments());
        }
        return all;
    }

    /** Starts a load generator around any client, with exactly these arguments. */
    EventProcess startGenerator(LoadClientKind library, List<String> arguments, Consumer<Event> listener) {
        return LoadGenerator.start(
                setup.distribution(), library, setup.dir().resolve(label + "-client"), arguments, listener);
    }

    /** Stops the system and deletes its data. */
    @Override
    public void close() {
        features.close();
        system.close();
        if (setup.zones() != null) {
            setup.zones().close();
        }
    }
}
