package io.ringmq.simulation.workload;

import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.reader.Reader;
import io.ringmq.client.route.ClientException;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.fault.ManagedTopic;
import io.ringmq.simulation.model.CompactedModel;
import io.ringmq.simulation.model.CompactedModel.Kind;
import io.ringmq.simulation.model.CompactedModel.Position;
import io.ringmq.simulation.model.CompactedModel.Stored;
import io.ringmq.simulation.model.LimitsModel;
import io.ringmq.simulation.model.MessageModel.Outcome;
import io.ringmq.simulation.model.Models;
import io.ringmq.simulation.model.Moment;
import io.ringmq.simulation.model.Restores;
import io.ringmq.simulation.model.RetentionModel;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A producer of values, tombstones and values with a time to live, and readers that scan the compacted topic. */
public final class CompactedSends implements Workload {
    private static final String TOPIC = "compacted";
    private static final List<String> KEYS =
            IntStream.range(0, 8).mapToObj(key -> "key-" + key).toList();
    private static final long SCAN_EVERY_MS = 4_000;
    private static final long POLL_EVERY_MS = 100;

    private final SimulatedCluster cluster;
    private final ManagedTopic topic;
    private final CompactedModel history;
    private final Producer producer;
    private final Recovery recovery;

    /** The messages that retention has deleted, by the id of the topic. */
    private final Map<Integer, Set<Stored>> deleted = new HashMap<>();

    public CompactedSends(Simulation simulation, RandomGenerator random) {
        cluster = simulation.cluster;
        int queues = random.nextInt(1, 4);
        boolean idempotent = random.nextBoolean();
        topic = ManagedTopic.compacted(simulation, TOPIC, Simulation.oneOf(cluster.rings, random), queues);
        history = simulation
                .model(Models.class)
                .add(new CompactedModel(queues, idempotent, topic::now, simulation.model(LimitsModel.class)::wasSmall));
        simulation.model(RetentionModel.class).onDeletion(this::record);
        simulation.model(Restores.class).onRestore(this::restored);
        producer = Producer.builder()
                .runtime(cluster.sdk("producer"))
                .nameservers(SimulatedCluster.NAMESERVER)
                .idempotent(idempotent)
                .build();
        recovery = new Recovery(simulation, "sends to " + TOPIC);
        recovery.repeat(() -> send(random));
        scanLater();
    }

    @Override
    public void step(RandomGenerator random) {
        for (int count = random.nextInt(3); count > 0; count--) {
            send(random);
        }
    }

    private void send(RandomGenerator random) {
        String key = Simulation.oneOf(KEYS, random);
        Kind kind = Simulation.oneOf(List.of(Kind.values()), random);
        int number = history.beginSend(key, kind);
        Message message = Message.of(TOPIC, Integer.toString(number)).withKeys(key);
        recovery.watch(producer.sendAsync(
                        switch (kind) {
                            case VALUE_WITH_TTL ->
                                message.withProperty("TTL_MS", Integer.toString(random.nextInt(1, 2_000)));
                            case TOMBSTONE -> message.withProperty("TOMBSTONE", "true");
                            case VALUE -> message;
                        }))
                .whenComplete((receipt, failure) ->
                        history.ended(number, failure == null ? Outcome.ACKNOWLEDGED : Outcome.UNKNOWN));
    }

    private void scanLater() {
        cluster.scheduler.after(SCAN_EVERY_MS, () -> {
            Moment begin = topic.now();
            try {
                Reader reader = Reader.builder()
                        .runtime(cluster.sdk("consumer-0"))
                        .nameservers(SimulatedCluster.NAMESERVER)
                        .topic(TOPIC)
                        .startAt(StartPosition.EARLIEST)
                        .timeout(Duration.ofMillis(500))
                        .open();
                scan(reader, begin, new ArrayList<>());
            } catch (ClientException e) {
                scanLater();
            }
        });
    }

    private void scan(Reader reader, Moment begin, List<Stored> found) {
        try {
            reader.poll(Duration.ZERO).forEach(message -> found.add(stored(message)));
            if (!reader.isAtEnd()) {
                cluster.scheduler.after(POLL_EVERY_MS, () -> scan(reader, begin, found));
                return;
            }
            history.scanned(begin, found, deleted.getOrDefault(topic.id(), Set.of()), kept());
        } catch (ClientException e) {
            cluster.trace.event("a scan of " + TOPIC + " fails: " + e.getMessage());
        }
        reader.close();
        scanLater();
    }

    private static Stored stored(ReceivedMessage message) {
        return new Stored(
                message.keys().get(0),
                number(message.text(), message.property("TOMBSTONE")),
                new Position(message.queue().queueId(), message.queueOffset()));
    }

    private static int number(String text, @Nullable String tombstone) {
        return "expired".equals(tombstone) ? CompactedModel.EXPIRY : Integer.parseInt(text);
    }

    /** Forgets the deleted messages that a restore has undone, because their offsets are used again. */
    private void restored(Restores.Restore restore) {
        if (restore.ring().equals(topic.ring.name)) {
            deleted.values()
                    .forEach(messages -> messages.removeIf(message -> message.position()
                                    .offset()
                            >= restore.ends()
                                    .applyAsLong(TOPIC, message.position().queue())));
            forgetLaterTopics();
        }
    }

    /** The ids of topics that were created after the backup are used again, too. */
    private void forgetLaterTopics() {
        if (topic.ring.leader() == null) {
            cluster.scheduler.after(10, this::forgetLaterTopics);
        } else {
            deleted.keySet().removeIf(id -> id > topic.id());
        }
    }

    private void record(RetentionModel.Deleted message) {
        if (message.queue().topic().equals(TOPIC)) {
            deleted.computeIfAbsent(message.topicId(), absent -> new LinkedHashSet<>())
                    .add(new Stored(
                            Objects.requireNonNull(message.properties().get("KEYS")),
                            number(message.text(), message.properties().get("TOMBSTONE")),
                            new Position(message.queue().id(), message.offset())));
        }
    }

    /** Returns the positions of the leader's rows. Clients see rows only after retention. */
    private List<Position> kept() {
        List<Position> positions = new ArrayList<>();
        Replica leader = topic.ring.leader();
        if (leader != null) {
            leader.state().scan(Family.ROWS, KeyRange.all(), StateStore.Direction.ASCENDING, (key, value) -> {
                ByteBuffer fields = ByteBuffer.wrap(key);
                if (fields.getInt() == topic.id()) {
                    positions.add(new Position(fields.getInt(), fields.getLong()));
                }
                return true;
            });
        }
        return positions;
    }
}
