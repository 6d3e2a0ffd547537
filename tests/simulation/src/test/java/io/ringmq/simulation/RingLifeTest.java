package io.ringmq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.admin.brokers.BrokerNodes;
import io.ringmq.admin.brokers.BrokerTopology;
import io.ringmq.admin.doctor.RingDifferences;
import io.ringmq.admin.move.MovePreview;
import io.ringmq.admin.move.NotYetException;
import io.ringmq.admin.move.OperatorChoices;
import io.ringmq.admin.move.Round;
import io.ringmq.cli.rings.AddStep;
import io.ringmq.cli.rings.RetireStep;
import io.ringmq.cli.rings.SpreadStep;
import io.ringmq.cli.rings.StepPreview;
import io.ringmq.cli.session.CliException;
import io.ringmq.client.admin.AccessRule;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.Backlog;
import io.ringmq.client.admin.QuotaLimits;
import io.ringmq.client.admin.QuotaOwner;
import io.ringmq.client.admin.ResetTarget;
import io.ringmq.client.admin.RingSetting;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.admin.TopicSettings;
import io.ringmq.client.admin.UserOptions;
import io.ringmq.client.admin.WhenFull;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.producer.SendOptions;
import io.ringmq.client.reader.Reader;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.simulation.cluster.Node;
import io.ringmq.simulation.cluster.Security;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.workload.Moves;
import io.ringmq.simulation.workload.OrderedTraffic;
import io.ringmq.simulation.workload.RingTool;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The steps of {@code ringmq cluster} against simulated rings with access control. */
@Tag("slow")
class RingLifeTest extends KilledToolFixture {
    private Producer producer() {
        return Producer.builder()
                .runtime(cluster.sdk("producer"))
                .nameservers(SimulatedCluster.NAMESERVER)
                .build();
    }

    private Round retire(long waitMs, String... abandoned) {
        OperatorChoices choices = new OperatorChoices(Set.of(), Set.of(), Set.of(), Set.of(abandoned), false);
        return Round.repeat(
                tool.context,
                waitMs,
                new RetireStep(tool.context, choices, RingTool.LIMITS, "ring-0", Set.of())::round);
    }

    private SpreadStep spread(String topic) {
        return new SpreadStep(tool.context, OperatorChoices.NONE, RingTool.LIMITS, List.of(topic), Set.of());
    }

    private List<String> listed() {
        return BrokerTopology.ofRings(tool.context, List.of()).all().stream()
                .map(BrokerNodes::name)
                .toList();
    }

    @Test
    void aTopicIsSpreadAndItsFirstRingRetiredByAToolThatIsKilledAfterEachWrite() {
        OrderedTraffic traffic = new OrderedTraffic(cluster, model);
        traffic.lag(45_000);
        cluster.scheduler.runFor(5_000);
        MovePreview move = spread(OrderedTraffic.TOPIC).preview().moves().get(0);
        assertEquals(50, move.movedPercent());
        assertEquals("yes, by group " + OrderedTraffic.GROUP, move.ordered());

        runKilled(() -> Round.repeat(tool.context, WAIT_MS, spread(OrderedTraffic.TOPIC)::round));
        assertEquals(List.of(), RingDifferences.read(tool.context, Security.KEY));
        cluster.scheduler.runFor(10_000);
        Runnable restart = cluster.nodes.get(2).crash();
        cluster.scheduler.runFor(5_000);
        runKilled(() -> retire(WAIT_MS));
        restart.run();
        assertDelivered(traffic);

        cluster.scheduler.runFor(5_000);
        assertEquals(List.of("ring-1"), listed(), "the node that was down has learnt of it");
        cluster.nodes.stream().map(Node::stop).toList().forEach(Runnable::run);
        cluster.scheduler.runFor(10_000);
        assertEquals(List.of("ring-1"), listed());
    }

    @Test
    void aCommandChangesNothingOnceAnotherHasTakenOver() {
        OrderedTraffic traffic = new OrderedTraffic(cluster, model);
        cluster.scheduler.runFor(5_000);
        SpreadStep later = new SpreadStep(
                tool.context, OperatorChoices.NONE, RingTool.LIMITS, List.of(OrderedTraffic.TOPIC), Set.of("ring-1"));
        AtomicInteger topicWrites = new AtomicInteger();
        // The first write creates the topic in the second ring, and the next one pauses it.
        RingTool stalled = new RingTool(cluster, request -> {
            if (request.code() == RequestCode.UPDATE_AND_CREATE_TOPIC_LIST && topicWrites.incrementAndGet() == 2) {
                assertTrue(Round.repeat(tool.context, WAIT_MS, later::round).isDone());
            }
            return true;
        });
        SpreadStep earlier = new SpreadStep(
                stalled.context, OperatorChoices.NONE, RingTool.LIMITS, List.of(OrderedTraffic.TOPIC), Set.of());

        assertThrows(NotYetException.class, () -> Round.repeat(stalled.context, WAIT_MS, earlier::round));
        assertEquals(List.of(), later.preview().moves());
        assertDelivered(traffic);
    }

    @Test
    void aTopicThatAnotherCommandHasPausedReopens() {
        OrderedTraffic traffic = new OrderedTraffic(cluster, model);
        traffic.lag(45_000);
        try (Admin first = admin("ring-0")) {
            first.topics().create("other");
        }
        cluster.scheduler.runFor(5_000);
        SpreadStep earlier = spread(OrderedTraffic.TOPIC);
        while (!earlier.round().paused()) {
            cluster.scheduler.runFor(1_000);
        }
        var _ = earlier.round();

        assertTrue(Round.repeat(tool.context, WAIT_MS, spread("other")::round).isDone());

        assertThrows(NotYetException.class, earlier::round);
        MovePreview move = spread(OrderedTraffic.TOPIC).preview().moves().get(0);
        assertFalse(move.paused());
        assertEquals(Set.of("ring-0"), move.before().keySet());
        assertDelivered(traffic);
    }

    @Test
    void aTopicThatDoesNotDrainReopensWhereItWas() {
        OrderedTraffic traffic = new OrderedTraffic(cluster, model);
        traffic.lag(Integer.MAX_VALUE);
        cluster.scheduler.runFor(5_000);
        Round last = Round.repeat(tool.context, WAIT_MS, spread(OrderedTraffic.TOPIC)::round);
        assertMentions(last.refused(), "left on ring-0; it takes messages again");
        assertEquals(
                Set.of("ring-0"),
                spread(OrderedTraffic.TOPIC).preview().moves().get(0).before().keySet());
        traffic.end();
        cluster.scheduler.runFor(5_000);
        traffic.lag(0);
        assertDelivered(traffic);
    }

    @Test
    void aRingIsNotRetiredWhileAnythingWouldBeLeft() {
        try (Admin first = admin("ring-0");
                Producer producer = producer()) {
            first.topics().create("plain");
            first.tables().create("prices");
            producer.send(Message.of("plain", "now"));
            producer.send(Message.of("plain", "later").withDelay(Duration.ofMinutes(3)));
            assertMentions(retire(WAIT_MS).refused(), "table prices: its keys would be left");
            assertMentions(spread("prices").preview().refused(), "cannot move");
            assertEquals(0, writes);
            first.tables().delete("prices");

            assertMentions(retire(60_000).waiting(), "no group reads the 1 message of plain", "not due yet: 1");
            assertEquals(
                    "ring-1",
                    producer.send(Message.of("plain", "moved")).queue().brokerName());
            assertFalse(retire(60_000, "nobody").isDone());
            assertEquals(List.of("ring-0", "ring-1"), listed());
            assertTrue(retire(WAIT_MS, "nobody").isDone());
        }
        RetireStep last = new RetireStep(tool.context, OperatorChoices.NONE, RingTool.LIMITS, "ring-1", Set.of());
        assertMentions(List.of(assertThrows(CliException.class, last::round).toString()), "is the only ring");
    }

    @Test
    void aRingIsNotRetiredWithAnArchiveUnlessThatIsAbandoned() {
        try (Admin first = admin("ring-0");
                Admin second = admin("ring-1");
                Producer producer = producer()) {
            first.topics().create("orders", TopicOptions.none().withRetention(Duration.ofDays(30)));
            first.topics().create("clicks", TopicOptions.none().withRetention(Duration.ofHours(1)));
            producer.send(Message.of("orders", "kept"));
            producer.send(Message.of("clicks", "not kept"));
            assertEquals(
                    List.of(
                            "topic orders keeps 1 message for its retention of 30d, and its archive does not move; wait until it has expired, or give --abandon-archive"),
                    retire(120_000, "nobody").waiting());
            assertEquals(
                    Optional.of(Duration.ofDays(30)),
                    second.topics()
                            .describe("orders")
                            .settings()
                            .values()
                            .iterator()
                            .next()
                            .retention());

            OperatorChoices choices = new OperatorChoices(Set.of(), Set.of(), Set.of(), Set.of("nobody"), false);
            RetireStep step = new RetireStep(tool.context, choices, RingTool.LIMITS, "ring-0", Set.of(), true);
            first.groups().create("billing");
            first.groups().reset("billing", "orders", ResetTarget.latest());
            Map<String, Long> retained = Map.of("clicks", 1L, "orders", 1L);
            assertEquals(retained, step.preview().orElseThrow().losses().retained());
            assertTrue(Round.repeat(tool.context, WAIT_MS, step::round).isDone());
            assertEquals(retained, step.losses().retained());
        }
    }

    @Test
    void aStoppedGroupHoldsARingBackAndItsOpenDeadLettersMove() {
        try (Admin first = admin("ring-0");
                Admin second = admin("ring-1");
                Producer producer = producer()) {
            first.topics().create("plain");
            List.of("a", "b", "handled").forEach(text -> producer.send(Message.of("plain", text)));
            PushConsumer consumer = PushConsumer.builder()
                    .runtime(cluster.sdk("consumer-0"))
                    .nameservers(SimulatedCluster.NAMESERVER)
                    .group("failing")
                    .subscribe("plain", "*")
                    .startAt(StartPosition.EARLIEST)
                    .maxReconsumeTimes(0)
                    .listener(message -> ConsumeOutcome.RETRY_LATER)
                    .start();
            cluster.scheduler.runFor(10_000);
            consumer.close();
            assertMentions(retire(10_000).waiting(), "group failing may consume in order: it is stopped");
            first.deadLetters()
                    .list("failing")
                    .filter(letter -> letter.message().text().equals("handled"))
                    .toList()
                    .forEach(first.deadLetters()::dismiss);
            Set<String> open = deadLetters(first);
            assertEquals(2, open.size());

            killedAt = RequestCode.DISMISS_DEAD_LETTER;
            assertThrows(RingTool.Killed.class, () -> retire(WAIT_MS, "plain@failing"));
            killedAt = -1;
            assertTrue(retire(WAIT_MS, "plain@failing").isDone());

            assertEquals(open, deadLetters(second));
        }
    }

    /** Leaves the group "monthly" without settings, with 1 of the 3 messages of "orders" in the first ring consumed. */
    private void readOneOfThree(Admin first) {
        first.topics().create("orders", TopicOptions.none().withQueues(1));
        try (Producer producer = producer()) {
            List.of("a", "b", "c").forEach(text -> producer.send(Message.of("orders", text)));
        }
        commit("daily", 3);
        commit("monthly", 1);
    }

    private void commit(String group, long offset) {
        try (Reader reader = Reader.builder()
                .runtime(cluster.sdk("consumer-0"))
                .nameservers(SimulatedCluster.NAMESERVER)
                .topic("orders")
                .group(group)
                .open()) {
            reader.commit(Map.of(new MessageQueue("orders", "ring-0", 0), offset));
        }
    }

    private RetireStep retireUnordered(String... abandoned) {
        OperatorChoices choices = new OperatorChoices(Set.of(), Set.of("orders"), Set.of(), Set.of(abandoned), false);
        return new RetireStep(tool.context, choices, RingTool.LIMITS, "ring-0", Set.of());
    }

    @Test
    void aGroupWithoutSettingsHoldsARingBackAndGetsOffsetsInARingThatIsOpenAlready() {
        try (Admin first = admin("ring-0");
                Admin second = admin("ring-1")) {
            first.groups().create("daily");
            readOneOfThree(first);
            second.topics().create("orders");
            assertMentions(
                    Round.repeat(tool.context, 60_000, retireUnordered()::round).waiting(),
                    "group monthly has 2 messages left in orders");
            assertEquals(0, second.groups().describe("monthly").queues().get(0).offset());
            RetireStep abandoning = retireUnordered("monthly");
            assertTrue(Round.repeat(tool.context, WAIT_MS, abandoning::round).isDone());
            assertEquals(
                    List.of(new Backlog("orders", "monthly", "stopped", 2)),
                    abandoning.losses().lost().backlogs());
        }
    }

    @Test
    void anExpiredGroupHoldsARingBack() {
        try (Admin first = admin("ring-0");
                Admin second = admin("ring-1")) {
            readOneOfThree(first);
            first.settings().change(Map.of("groupExpirySec", "80"));
            cluster.scheduler.runFor(150_000);
            cluster.nodes.stream().map(Node::stop).toList().forEach(Runnable::run);
            cluster.scheduler.runFor(10_000);
            String id = GroupNames.expiredId("monthly");
            assertMentions(
                    retireUnordered("daily").round().refused(), "group " + id + " may skip the messages of ring-1");
            StepPreview abandoning = retireUnordered("expired").preview().orElseThrow();
            assertEquals(List.of(), abandoning.refused());
            assertEquals(
                    List.of(new Backlog("orders", id, "expired", 2)),
                    abandoning.losses().lost().backlogs());
            first.groups().create("monthly");
            assertMentions(
                    Round.repeat(tool.context, 60_000, retireUnordered("daily")::round)
                            .waiting(),
                    "group monthly has expired with 2 messages left");
            assertEquals(
                    List.of(new Backlog("orders", "monthly", "expired", 2)),
                    retireUnordered("expired")
                            .preview()
                            .orElseThrow()
                            .losses()
                            .lost()
                            .backlogs(),
                    "also after it got offsets in ring-1");
            assertTrue(second.groups().exists("daily"), "an abandoned group gets the messages to come");
            commit("monthly", 3);
            assertTrue(Round.repeat(tool.context, WAIT_MS, retireUnordered()::round)
                    .isDone());
        }
    }

    @Test
    void aReaderThatLagsLetsAnOrderedTopicMove() {
        try (Admin first = admin("ring-0");
                Producer producer = producer()) {
            first.topics().create("orders");
            first.groups().create("audit");
            SendOptions firstQueue = producer.defaultOptions().withSelector((queues, any) -> queues.get(0));
            MessageQueue queue =
                    producer.send(Message.of("orders", "x"), firstQueue).queue();
            IntStream.range(1, 10).forEach(i -> producer.send(Message.of("orders", "x"), firstQueue));
            try (Reader reader = Reader.builder()
                    .runtime(cluster.sdk("consumer-0"))
                    .nameservers(SimulatedCluster.NAMESERVER)
                    .topic("orders")
                    .group("audit")
                    .open()) {
                reader.commit(Map.of(queue, 1L));
                assertMentions(spread("orders").preview().blocked(), "Give --ordered orders or --unordered orders");

                OperatorChoices ordered = new OperatorChoices(Set.of("orders"), Set.of(), Set.of(), Set.of(), false);
                SpreadStep step = new SpreadStep(tool.context, ordered, RingTool.LIMITS, List.of("orders"), Set.of());
                assertEquals(List.of(), step.preview().blocked());
                assertMentions(Round.repeat(tool.context, 10_000, step::round).waiting(), "does not run");
                reader.commit(Map.of(queue, 2L));
                assertTrue(step.round().paused());
                reader.commit(Map.of(queue, 10L));
                assertTrue(Round.repeat(tool.context, WAIT_MS, step::round).isDone());
            }
        }
    }

    private static Set<String> deadLetters(Admin admin) {
        return admin.deadLetters()
                .list("failing")
                .map(letter -> letter.message().messageId() + " "
                        + letter.message().topic() + " " + letter.message().text())
                .collect(Collectors.toSet());
    }

    @Test
    void spreadingPreparesANewRingAndDoesNotCopyItsSuperUser() {
        try (Admin first = admin("ring-0");
                Admin second = admin("ring-1")) {
            first.topics().create("orders");
            first.groups().create("billing");
            first.settings().change(Map.of("fileReservedTime", "720"));
            var _ = first.quotas()
                    .set(QuotaOwner.group("billing"), QuotaLimits.none().withBytesOut(9_000));
            second.users()
                    .create(
                            "former-admin",
                            UserOptions.none().withSecret("a former secret").withSuperUser(true));

            assertTrue(
                    Round.repeat(tool.context, WAIT_MS, spread("orders")::round).isDone());

            assertEquals(List.of(), RingDifferences.read(tool.context, Security.KEY));
            assertFalse(first.users().list().toString().contains("former-admin"));

            first.settings().change(Map.of("groupExpirySec", "7200"));
            first.users().change("application", UserOptions.none().withSecret("only in the first ring"));
            var _ = first.quotas()
                    .set(QuotaOwner.group("billing"), QuotaLimits.none().withBytesOut(8_000));
            assertTrue(new AddStep(tool.context, "ring-1").round().isDone());
            assertMentions(
                    RingDifferences.read(tool.context, Security.KEY),
                    "differ in the settings groupExpirySec;",
                    "differ in the secrets of application;",
                    "differ in the quotas of group billing;");
        }
    }

    @Test
    void differencesAreNamedUntilTheRingGetsTheUsersAndGroups() {
        try (Admin first = admin("ring-0")) {
            first.users().create("shop", "s".repeat(128));
            first.users().setRules("shop", List.of(AccessRule.allow("Topic:orders", AccessRule.Action.PUB)));
            first.users().setRules("application", List.of(AccessRule.allow("*", AccessRule.Action.PUB)));
            first.groups().create("billing");
            first.topics().create("orders");
            first.settings().change(Map.of("fileReservedTime", "720", "deleteWhen", "3;4", "maxLogBytes", "3GiB"));
            for (QuotaOwner owner :
                    List.of(QuotaOwner.user("shop"), QuotaOwner.group("billing"), QuotaOwner.topic("orders"))) {
                var _ = first.quotas().set(owner, QuotaLimits.none().withMessagesOut(100));
            }
        }
        try (Admin second = admin("ring-1")) {
            second.users()
                    .create(
                            "former-admin",
                            UserOptions.none().withSecret("a former secret").withSuperUser(true));
        }
        assertMentions(
                RingDifferences.read(tool.context, Security.KEY),
                "ring-1 lacks the users shop; copy them with 'ringmq cluster add-ring ring-1'",
                "differ in the rights of application",
                "ring-1 lacks the groups billing",
                "ring-1's super users former-admin",
                "ring-1 lacks the quotas of group billing, user shop; copy them with 'ringmq cluster add-ring ring-1'",
                "differ in the settings deleteWhen, fileReservedTime, maxLogBytes;",
                "ring-1 takes no sends to the topics orders");

        runKilled(() -> new AddStep(tool.context, "ring-1").round());
        runKilled(() -> Round.repeat(tool.context, WAIT_MS, spread("orders")::round));
        assertEquals(
                1,
                RingDifferences.read(tool.context, Security.KEY).size(),
                "only the rights that both rings have differ");
        try (Producer shop = Producer.builder()
                .runtime(cluster.sdk("producer"))
                .nameservers(SimulatedCluster.NAMESERVER)
                .credentials(Credentials.of("shop", "s".repeat(128)))
                .build()) {
            SendOptions lastQueue = shop.defaultOptions().withSelector((queues, any) -> queues.getLast());
            assertEquals(
                    "ring-1",
                    shop.send(Message.of("orders", "x"), lastQueue).queue().brokerName());
        }
    }

    @Test
    void anotherRingGetsTheSizeLimitAndTheDefaultRetention() {
        TopicOptions limited = TopicOptions.none().withSizeLimit(1 << 30).withWhenFull(WhenFull.DROP_OLDEST);
        try (Admin first = admin("ring-0")) {
            first.topics().create("orders", limited);
            first.settings().change(Map.of("defaultTopicRetention", "9d"));
        }
        runKilled(() -> new AddStep(tool.context, "ring-1").round());
        runKilled(() -> Round.repeat(tool.context, WAIT_MS, spread("orders")::round));
        try (Admin second = admin("ring-1")) {
            TopicSettings copy = second.topics()
                    .describe("orders")
                    .settings()
                    .values()
                    .iterator()
                    .next();
            assertEquals(
                    List.of(1L << 30, WhenFull.DROP_OLDEST),
                    List.of(copy.sizeLimit().orElseThrow(), copy.whenFull()));
            assertEquals(
                    List.of("9d"),
                    second.settings().list().stream()
                            .filter(setting -> setting.key().equals("defaultTopicRetention"))
                            .map(RingSetting::value)
                            .toList());
        }
    }

    @Test
    void aMoveThatIgnoresTheOrderFailsTheSimulation() {
        Catalog catalog = Catalog.all();
        OperatorChoices careless =
                new OperatorChoices(Set.of(), Set.of(OrderedTraffic.TOPIC), Set.of(), Set.of(), false);
        catalog.workloads().put("careless", (simulation, random) -> new Moves(simulation, random, careless));
        Result result = Simulation.run(new Plan(1, List.of("careless"), List.of(), Plan.STEPS), catalog);
        assertTrue(result.failure() != null && result.failure().detail().contains("has overtaken"), result::report);
    }
}
