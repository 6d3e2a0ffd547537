package io.ringmq.simulation.fault;

import io.ringmq.broker.ring.Ring;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.model.SettingsModel;
import io.ringmq.simulation.workload.RawSends;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sends requests whose responses depend on changed settings to any replica, until the faults end. */
final class SettingsProbe {
    private static final String TOPIC = "settings";
    private static final long EVERY_MS = 500;
    private static final long TIMEOUT_MS = 400;
    private static final List<Integer> BODY_BYTES = List.of(100, 100, 1_024, 1_025, 4_097);

    private final SettingsModel model;
    private final Simulation simulation;
    private final ClientTransport client;
    private final RandomGenerator random;
    private final IntSupplier changes;
    private int names;

    /**
     * Starts the probe.
     *
     * @param changes counts the operator's requests
     */
    SettingsProbe(Simulation simulation, SettingsModel model, IntSupplier changes) {
        this.model = model;
        this.simulation = simulation;
        this.changes = changes;
        client = simulation.cluster.rawClient("operator");
        random = simulation.random("the probe of settings");
        simulation.cluster.scheduler.after(EVERY_MS / 2, this::keepProbing);
    }

    private void keepProbing() {
        SimulatedRing ring = Simulation.oneOf(simulation.cluster.rings, random);
        ManagedTopic.leaders(List.of(ring)).forEach(leader -> probe(ring, leader.view()));
        if (simulation.quietSinceMs().isEmpty()) {
            simulation.cluster.scheduler.after(EVERY_MS, this::keepProbing);
        }
    }

    private void probe(SimulatedRing ring, RingView view) {
        if (view.topic(TOPIC) == null) {
            CreateTopicHeader header = new CreateTopicHeader(TOPIC, "TBW102", 1, 1, 6, "SINGLE_TAG", 0, false, "");
            invoke(ring, Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC, header), (settings, response) -> {});
            return;
        }
        switch (random.nextInt(8)) {
            case 0 -> sendToNewTopic(ring, view);
            case 1 ->
                invoke(ring, pull(TOPIC + "-" + ++names, view), (settings, response) -> {
                    if (isSuccess(response) || response.code() == ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST) {
                        model.usedNewGroup(settings, isSuccess(response));
                    }
                });
            case 2, 3, 4 ->
                invoke(ring, pull(GroupNames.READERS, view), (settings, response) -> {
                    if (isSuccess(response)) {
                        model.pulled(
                                settings,
                                MessageLayout.readAll(response.body().duplicate())
                                        .size(),
                                response.body().remaining());
                    }
                });
            default -> send(ring, Simulation.oneOf(BODY_BYTES, random));
        }
    }

    private void send(SimulatedRing ring, int bytes) {
        invoke(ring, RawSends.request(TOPIC, 0, 0, "", "x".repeat(bytes)), (settings, response) -> {
            if (isSuccess(response) || response.code() == ResponseCode.MESSAGE_ILLEGAL) {
                model.sent(settings, bytes, isSuccess(response));
            }
        });
    }

    private void sendToNewTopic(SimulatedRing ring, RingView view) {
        String topic = TOPIC + "-" + ++names;
        invoke(ring, RawSends.request(topic, 0, 0, "", "x"), (settings, response) -> {
            TopicConfig created = view.topic(topic);
            if (created != null) {
                model.createdTopic(settings, created.writeQueues());
            }
        });
    }

    private static Command pull(String group, RingView view) {
        return Command.request(
                RequestCode.PULL_MESSAGE,
                new PullMessageHeader(
                        group,
                        TOPIC,
                        0,
                        view.minOffset(TOPIC, 0),
                        32,
                        PullMessageHeader.SUBSCRIPTION,
                        0,
                        0,
                        "*",
                        0,
                        null,
                        null));
    }

    private static boolean isSuccess(Command response) {
        return response.code() == ResponseCode.SUCCESS;
    }

    /** Passes the response on only if all running replicas have had the same settings throughout. */
    private void invoke(SimulatedRing ring, Command request, BiConsumer<Map<String, String>, Command> then) {
        Map<Ring, Map<String, String>> before = settings(ring);
        int changesBefore = changes.getAsInt();
        Set<Map<String, String>> distinct = Set.copyOf(before.values());
        client.invoke(Simulation.oneOf(ring.replicas, random).address(), request, TIMEOUT_MS)
                .thenAccept(response -> simulation.cluster.scheduler.execute(() -> {
                    if (distinct.size() == 1 && changesBefore == changes.getAsInt() && before.equals(settings(ring))) {
                        then.accept(distinct.iterator().next(), response);
                    }
                }));
    }

    private static Map<Ring, Map<String, String>> settings(SimulatedRing ring) {
        return ring.replicas.stream()
                .flatMap(replica -> Stream.ofNullable(replica.ring()))
                .collect(Collectors.toMap(
                        running -> running, running -> running.view().changedSettings()));
    }
}
