package io.ringmq.simulation.workload;

import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.GroupOptions;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.admin.TopicType;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.PushConsumerBuilder;
import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.producer.SendReceipt;
import io.ringmq.client.route.ClientException;
import io.ringmq.client.simple.SimpleConsumer;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.cluster.Rings;
import io.ringmq.remoting.message.LiteSettings;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.server.explain.Explanation;
import io.ringmq.server.explain.Finding;
import io.ringmq.server.explain.GroupExplainer;
import io.ringmq.server.explain.Parking;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.Scheduler;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.model.Models;
import io.ringmq.simulation.model.VerdictModel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A group of {@link Verdicts} with its topic, its consumers and its trouble. */
final class TroubledGroup {
    private static final long LIFE_MS = 12_000;
    private static final String WANTED = "paid";
    private static final String POISON = "poison";

    /** What is wrong with a group, with the verdicts that name it. */
    enum Trouble {
        NONE(""),
        /** Its consumer works, and is replaced again and again. */
        DEPLOYMENTS(""),
        STOPPED("no-consumer"),
        POISON_MESSAGE("ordered-blocked"),
        CRASH_LOOP("ordered-blocked unread-queue"),
        PULL_AND_POP("pull-and-pop"),
        BROADCASTING_MEMBER("different-models"),
        OTHER_FILTER("different-filters"),
        ABANDONED_LITE_TOPIC("no-consumer");

        private final String causes;

        Trouble(String causes) {
            this.causes = causes;
        }

        boolean hasDepartures() {
            return this != NONE && this != POISON_MESSAGE && this != ABANDONED_LITE_TOPIC;
        }
    }

    private final Simulation simulation;
    private final Scheduler scheduler;
    private final Trouble trouble;
    private final String name;
    private final SimulatedRing home;
    private final VerdictModel model;
    private final Producer producer;
    private final List<String> unsent = new ArrayList<>();
    private final Map<String, SendReceipt> receipts = new TreeMap<>();
    private boolean exists;
    private boolean isCured;
    private @Nullable PushConsumer consumer;
    private long replacedMs;
    private @Nullable PushConsumer oddPuller;
    private @Nullable SimpleConsumer oddPopper;

    TroubledGroup(Simulation simulation, Trouble trouble, RandomGenerator random) {
        this.simulation = simulation;
        this.trouble = trouble;
        scheduler = simulation.cluster.scheduler;
        name = "verdicts-" + trouble.name().toLowerCase(Locale.ROOT).replace('_', '-');
        home = Simulation.oneOf(simulation.cluster.rings, random);
        isCured = trouble.causes.isEmpty();
        model = simulation
                .model(Models.class)
                .add(new VerdictModel(name, isCured ? Set.of() : Set.of(trouble.causes.split(" ", -1))));
        producer = Producer.builder()
                .runtime(simulation.cluster.sdk("producer"))
                .nameservers(SimulatedCluster.NAMESERVER)
                .build();
        unsent.addAll(isLite() ? List.of(POISON) : List.of("first", "other-1", "other-2", POISON, "last"));
    }

    private boolean isLite() {
        return trouble == Trouble.ABANDONED_LITE_TOPIC;
    }

    /** Does what is due, and leaves what fails for the next call. Blocks. */
    void advance(Supplier<Rings> rings) {
        try {
            create();
            send();
            runConsumers();
            judge(rings);
        } catch (ClientException | ClusterException e) {
            simulation.cluster.trace.event(
                    name + " is held up by " + e.getClass().getSimpleName());
        }
    }

    private Admin admin() {
        return Admin.builder()
                .runtime(simulation.cluster.sdk("operator"))
                .nameservers(SimulatedCluster.NAMESERVER)
                .rings(List.of(home.name))
                .timeout(Duration.ofSeconds(2))
                .build();
    }

    private void create() {
        if (!exists) {
            try (Admin admin = admin()) {
                TopicOptions options = TopicOptions.none().withQueues(1);
                admin.topics().create(name, isLite() ? options.withType(TopicType.LITE) : options);
                admin.groups()
                        .create(
                                name,
                                isLite()
                                        ? GroupOptions.none()
                                                .withLiteParent(name)
                                                .withLiteAttribute(LiteSettings.WILDCARD, "true")
                                        : GroupOptions.none());
            }
            if (trouble == Trouble.STOPPED) {
                // Nothing waits for a group that has never subscribed.
                try (PushConsumer _ = member(WANTED).start()) {
                    scheduler.runFor(1_000);
                }
            }
            exists = true;
        }
    }

    private void send() {
        while (!unsent.isEmpty()) {
            String text = unsent.getFirst();
            Message message = Message.of(name, text).withTag(text.startsWith("other") ? "viewed" : WANTED);
            receipts.put(text, producer.send(isLite() ? message.withLiteTopic("chat") : message));
            unsent.removeFirst();
            if (!text.startsWith("other")) {
                model.sent(text, scheduler.millis());
            }
        }
    }

    private PushConsumerBuilder member(String filter) {
        return PushConsumer.builder()
                .runtime(simulation.cluster.sdk("consumer-0"))
                .nameservers(SimulatedCluster.NAMESERVER)
                .group(name)
                .subscribe(name, filter)
                .startAt(StartPosition.EARLIEST)
                .listener(this::consume);
    }

    private ConsumeOutcome consume(ReceivedMessage message) {
        if ((trouble == Trouble.POISON_MESSAGE && message.text().equals(POISON))
                || (trouble == Trouble.CRASH_LOOP && !isCured)) {
            return ConsumeOutcome.RETRY_LATER;
        }
        model.finished(message.text(), scheduler.millis());
        return ConsumeOutcome.CONSUMED;
    }

    private void runConsumers() {
        if (isLite() || (trouble == Trouble.STOPPED && !isCured)) {
            return;
        }
        boolean isReplaced = trouble == Trouble.DEPLOYMENTS || (trouble == Trouble.CRASH_LOOP && !isCured);
        PushConsumer former = consumer;
        if (former == null || (isReplaced && scheduler.millis() >= replacedMs + LIFE_MS)) {
            boolean isOrdered = trouble == Trouble.POISON_MESSAGE || trouble == Trouble.CRASH_LOOP;
            consumer =
                    (isOrdered ? member(WANTED).ordered().retryPause(Duration.ofSeconds(1)) : member(WANTED)).start();
            replacedMs = scheduler.millis();
            if (former != null) {
                former.close();
            }
            if (trouble == Trouble.DEPLOYMENTS && simulation.quietSinceMs().isEmpty()) {
                unsent.add("at-" + replacedMs);
            }
        }
        if (!isCured) {
            runOddMember();
        }
    }

    /** The odd member comes when the backlog is gone, because it could take a part of that away. */
    private void runOddMember() {
        if (trouble == Trouble.BROADCASTING_MEMBER && oddPuller == null && model.isIdle()) {
            oddPuller = member(WANTED).broadcast().start();
        } else if (trouble == Trouble.OTHER_FILTER && oddPuller == null && model.isIdle()) {
            oddPuller = member("viewed").start();
        } else if (trouble == Trouble.PULL_AND_POP && model.isIdle()) {
            if (oddPopper == null) {
                oddPopper = SimpleConsumer.builder()
                        .runtime(simulation.cluster.sdk("consumer-1"))
                        .nameservers(SimulatedCluster.NAMESERVER)
                        .group(name)
                        .subscribe(name, WANTED)
                        .timeout(Duration.ofSeconds(1))
                        .open();
            }
            SimpleConsumer popper = oddPopper;
            Clients.receive(popper, 8, 5_000).forEach(popper::acknowledge);
        }
    }

    private void judge(Supplier<Rings> rings) {
        long askedMs = scheduler.millis();
        Explanation explanation = GroupExplainer.explain(rings.get(), name, false);
        boolean isCalm = !simulation.hasInjectedFault()
                || simulation.quietSinceMs().orElse(Long.MAX_VALUE) < askedMs - 2 * VerdictModel.AFTERMATH_MS;
        model.verdict(
                Stream.concat(
                                explanation.findings().stream()
                                        .map(finding -> finding.text().code()),
                                explanation.healthy() ? Stream.of("healthy") : Stream.empty())
                        .distinct()
                        .toList(),
                explanation.needsAttention(),
                askedMs,
                isCalm);
        // A replica that misses the departure of a member keeps it for two minutes.
        boolean mayLeave = (oddPuller == null && oddPopper == null)
                || simulation.quietSinceMs().isPresent();
        if (model.isNamed() && !isCured && mayLeave) {
            cure(rings.get(), explanation.findings().getFirst(), isCalm);
        }
    }

    private void cure(Rings rings, Finding verdict, boolean isCalm) {
        if (trouble == Trouble.POISON_MESSAGE || isLite()) {
            SendReceipt poison = Objects.requireNonNull(receipts.get(POISON));
            if (verdict.blocker() != null && isCalm) {
                model.blamed(String.valueOf(verdict.text().args().get("message")), poison.messageId());
            }
            park(rings, new Parking.Blocker(home.name, name, 0, poison.queueOffset()));
        }
        isCured = true;
        if (oddPuller != null) {
            oddPuller.close();
        }
        if (oddPopper != null) {
            oddPopper.close();
        }
        model.cured(scheduler.millis());
    }

    /** The operator repeats the request until it succeeds, and once more. */
    private void park(Rings rings, Parking.Blocker poison) {
        var _ = Parking.park(rings, name, poison);
        model.finished(POISON, scheduler.millis());
        var _ = Parking.park(rings, name, poison);
        try (Admin admin = admin()) {
            model.deadLetters(
                    admin.topics()
                            .describe(TopicNames.deadLetter(name))
                            .summary()
                            .messages(),
                    1);
            var _ = admin.deadLetters()
                    .dismissAll(name, Instant.ofEpochMilli(scheduler.millis()).plusSeconds(3_600), any -> {});
        }
    }
}
