package io.ringmq.simulation.fault;

import io.ringmq.broker.config.LiveKey;
import io.ringmq.broker.ring.Ring;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.model.Models;
import io.ringmq.simulation.model.SettingsModel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** An operator who changes the settings of running rings, and repeats a change until the rings have it. */
public final class LiveSettings {
    private static final long RETRY_MS = 500;
    private static final String EXPIRY = "groupExpirySec";
    private static final String DEFAULT_RETENTION = "defaultTopicRetention";
    private static final String AUTO_CREATION = "autoCreateTopicEnable";

    /** Whether a run sends to a topic that some ring lacks. */
    public static final class PartialTopics {
        public boolean exist;
    }

    private final SimulatedCluster cluster;
    private final ClientTransport client;
    private final SettingsModel model;

    /** The values by the names of the settings. An empty one stands for the nodes' own value. */
    private final Map<String, String> intended = new TreeMap<>();

    private int requests;

    public LiveSettings(Simulation simulation) {
        cluster = simulation.cluster;
        client = cluster.rawClient("operator");
        model = simulation.model(Models.class).add(new SettingsModel());
        keepAsIntended();
    }

    /** Returns the operator whom all faults of a run share. */
    private static LiveSettings of(Simulation simulation) {
        return simulation.shared(LiveSettings.class, LiveSettings::new);
    }

    /** A fault that changes a setting, and changes it back at its end. */
    public static Runnable inject(Simulation simulation, RandomGenerator random) {
        String name = Simulation.oneOf(
                LiveKey.names().stream()
                        .filter(any -> !any.equals(DEFAULT_RETENTION))
                        .toList(),
                random);
        // A producer without a route would create a topic where it is missing, with other queues and attributes.
        boolean mayCreate = !simulation.hasFault("recreate-topic") && !simulation.model(PartialTopics.class).exist;
        String value = name.equals(AUTO_CREATION) ? String.valueOf(mayCreate) : Simulation.oneOf(values(name), random);
        LiveSettings operator = of(simulation);
        SettingsProbe _ = simulation.shared(
                SettingsProbe.class, run -> new SettingsProbe(run, operator.model, () -> operator.requests));
        String before = operator.intended.getOrDefault(name, "");
        operator.set(name, value);
        return () -> {
            if (value.equals(operator.intended.get(name))) {
                operator.set(name, before);
            }
        };
    }

    /** A fault that lets idle groups expire within seconds, for the rest of the run. */
    public static Runnable expireGroups(Simulation simulation, RandomGenerator random) {
        of(simulation).set(EXPIRY, Simulation.oneOf(List.of("1", "1", "2", "5"), random));
        return () -> {};
    }

    /** A fault that gives all topics a retention of seconds. */
    public static Runnable setDefaultRetention(Simulation simulation, RandomGenerator random) {
        of(simulation).set(DEFAULT_RETENTION, Simulation.oneOf(List.of("2s", "10s", "30s", "5m"), random));
        return () -> of(simulation).set(DEFAULT_RETENTION, "");
    }

    private static List<String> values(String name) {
        return switch (name) {
            case "fileReservedTime" -> List.of("1", "8760");
            case "deleteWhen" -> List.of("22;23", "4");
            case "maxLogBytes" -> List.of("16MiB", "unlimited");
            case "maxMessageSize", "maxTransferBytesOnMessageInMemory" -> List.of("1024", "4096");
            case "defaultTopicQueueNums", "maxTransferCountOnMessageInMemory" -> List.of("1", "3", "64");
            case "autoCreateSubscriptionGroup", "watchQueues" -> List.of("false");
            case EXPIRY -> List.of("0", "1", "3");
            // Shorter intervals may use up the checks of a transaction.
            case "transactionCheckInterval" -> List.of("5000", "10000");
            default -> throw new IllegalArgumentException("add values for the live setting " + name);
        };
    }

    /** Changes a setting in all rings. */
    public void set(String name, String value) {
        cluster.trace.event("the operator sets " + name + " to '" + value + "'");
        intended.put(name, value);
    }

    private void keepAsIntended() {
        reconcile();
        cluster.scheduler.after(RETRY_MS, this::keepAsIntended);
    }

    /** Sends the intended settings to the rings that lack them, through each replica in turn. */
    private void reconcile() {
        for (SimulatedRing ring : cluster.rings) {
            if (isAsIntended(ring)) {
                model.applied(ring.name);
            } else {
                model.requested(ring.name, intended);
                String lines =
                        intended.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n"));
                Command request = Command.request(RequestCode.UPDATE_BROKER_CONFIG, Map.of())
                        .withBody(lines.getBytes(StandardCharsets.UTF_8));
                Replica target = ring.replicas.get(requests++ / cluster.rings.size() % ring.replicas.size());
                var _ = client.invoke(target.address(), request, RETRY_MS);
            }
        }
    }

    private boolean isAsIntended(SimulatedRing ring) {
        Replica leader = ring.leader();
        Ring running = leader == null ? null : leader.ring();
        return running != null
                && intended.entrySet().stream().allMatch(setting -> {
                    String key = Objects.requireNonNull(LiveKey.named(setting.getKey()))
                            .keyName();
                    return setting.getValue()
                            .equals(running.view().changedSettings().getOrDefault(key, ""));
                });
    }
}
