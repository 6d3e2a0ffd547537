package io.ringmq.systemtests;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A group of each kind of consumer under steady load, each explained about once a second. */
final class HealthyGroups implements AutoCloseable {
    private static final String SDK = "healthy-sdk";
    private static final int PER_SECOND = 4;
    private static final int WORK_MS = 10;

    private final ExplainStage stage;
    private final GroupsProgram stock;
    private final GroupsProgram grpc;
    private final List<Group> groups;
    private final List<PushConsumer> sdkMembers = new ArrayList<>();
    private final ScheduledExecutorService sampler = Executors.newScheduledThreadPool(5);
    private final Map<String, Integer> samples = new ConcurrentHashMap<>();

    /** The first false alarm of each group, phase and verdict. */
    private final Map<String, String> alarms = new ConcurrentHashMap<>();

    private volatile String phase = "under load";

    private record Group(String name, GroupsProgram program, String kind) {}

    HealthyGroups(ExplainStage stage) throws IOException {
        this.stage = stage;
        stock = stage.stockProgram();
        grpc = stage.grpcProgram();
        groups = List.of(
                new Group("healthy-stock", stock, "concurrent"),
                new Group("healthy-stock-ordered", stock, "ordered"),
                new Group("healthy-grpc-push", grpc, "push"),
                new Group("healthy-grpc-simple", grpc, "simple"));
    }

    /** Returns the process of the remoting client, which may have other groups too. */
    GroupsProgram stockProgram() {
        return stock;
    }

    private List<String> names() {
        List<String> names = new ArrayList<>(List.of(SDK));
        groups.forEach(group -> names.add(group.name));
        return names;
    }

    /** Starts the first members, and begins to sample once they consume. */
    void start() {
        for (String name : names()) {
            stage.topic(name, 4);
            stage.feed(name, PER_SECOND);
        }
        startMembers("first");
        groups.forEach(group -> group.program.awaitEvent("consuming", group.name));
        for (String name : names()) {
            var _ = sampler.scheduleWithFixedDelay(() -> sample(name), 0, 1, TimeUnit.SECONDS);
        }
    }

    private void startMembers(String instance) {
        groups.forEach(group -> group.program.start(group.name, instance, group.kind, "work-ms", WORK_MS));
        sdkMembers.add(stage.sdkConsumer(SDK, message -> ConsumeOutcome.CONSUMED));
    }

    void join(String instance) {
        phase = "after " + instance + " has joined";
        startMembers(instance);
    }

    /** Stops the oldest member of each group. */
    void leave(String instance) {
        phase = "after " + instance + " has left";
        groups.forEach(group -> group.program.stop(group.name, instance));
        sdkMembers.remove(0).close();
    }

    void killLeader(Duration observed) {
        stock.awaitCommands();
        grpc.awaitCommands();
        phase = "after the leader's death";
        stage.cluster().kill(stage.cluster().awaitLeader(0));
        stage.cluster().await().pause(observed);
    }

    private void sample(String group) {
        String label = group + " " + phase;
        try {
            JsonNode explanation = stage.explain(group);
            String outcome = label + ": " + ExplainStage.verdict(explanation);
            samples.merge(outcome, 1, Integer::sum);
            if (!explanation.at("/findings/0/severity").asText().equals("info")
                    || !explanation.findValuesAsText("severity").stream().allMatch("info"::equals)) {
                alarms.putIfAbsent(outcome, ExplainStage.describe(explanation));
            }
        } catch (RuntimeException | AssertionError e) {
            alarms.putIfAbsent(label, e.toString());
        }
    }

    /** Prints the number of samples with each verdict, and returns the descriptions of the false alarms. */
    List<String> falseAlarms() {
        new TreeMap<>(samples).forEach((outcome, count) -> System.out.println(outcome + " x " + count));
        return new TreeMap<>(alarms)
                .entrySet().stream()
                        .map(alarm -> "false alarm for " + alarm.getKey() + " " + alarm.getValue())
                        .toList();
    }

    @Override
    public void close() {
        sampler.shutdownNow();
        sdkMembers.forEach(PushConsumer::close);
    }
}
