package io.ringmq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.admin.brokers.BrokerTopology;
import io.ringmq.admin.doctor.Checkup;
import io.ringmq.admin.doctor.Doctor;
import io.ringmq.admin.move.OperatorChoices;
import io.ringmq.admin.move.ResizeStep;
import io.ringmq.admin.move.Round;
import io.ringmq.cli.rings.RingRemoval;
import io.ringmq.cli.rings.SpreadStep;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.AdminException;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.admin.TopicType;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.cluster.ClusterClient;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.cluster.Rings;
import io.ringmq.remoting.cluster.TopicRules;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.workload.OrderedTraffic;
import io.ringmq.simulation.workload.RingTool;
import java.time.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** More or fewer queues for an ordered topic in simulated rings. */
@Tag("slow")
class ResizeTest extends KilledToolFixture {
    private Round resize(int queues) {
        ResizeStep step = OrderedTraffic.resize(tool, cluster, OperatorChoices.NONE, queues);
        assertEquals(List.of(), step.preview().refused());
        return Round.repeat(tool.context, WAIT_MS, step::round);
    }

    private String orderedSettings() {
        try (Admin admin = admin()) {
            return admin.topics().describe(OrderedTraffic.TOPIC).settings().toString();
        }
    }

    @Test
    void aTopicGetsMoreAndFewerQueuesFromAToolThatIsKilledAfterEachWrite() {
        OrderedTraffic traffic = new OrderedTraffic(cluster, model);
        traffic.lag(45_000);
        cluster.scheduler.runFor(5_000);
        runKilled(() -> resize(4));
        assertEquals("{ring-0=4 queues, read and write}", orderedSettings());
        cluster.scheduler.runFor(40_000);
        runKilled(() -> resize(3));
        assertEquals("{ring-0=4 queues (3 for sending), read and write}", orderedSettings());
        cluster.scheduler.runFor(40_000);
        assertDelivered(traffic);
    }

    @Test
    void moreQueuesWithoutAPauseAreRefusedBecauseTheyReorderKeys() {
        OrderedTraffic traffic = new OrderedTraffic(cluster, model);
        traffic.lag(120_000);
        cluster.scheduler.runFor(5_000);
        try (Admin admin = admin()) {
            TopicOptions more = TopicOptions.none().withQueues(4);
            AdminException refusal =
                    assertThrows(AdminException.class, () -> admin.topics().change(OrderedTraffic.TOPIC, more));
            assertEquals(AdminException.Reason.REFUSED, refusal.reason());
            assertEquals("{ring-0=2 queues, read and write}", orderedSettings());
            admin.topics().change(OrderedTraffic.TOPIC, more.ignoringOrder());
        }
        cluster.scheduler.runFor(90_000);
        assertTrue(model.violation().isPresent());
    }

    @Test
    void aCreationExtendsAnOrderedTopicInUseOnlyIfItIgnoresTheOrder() {
        OrderedTraffic traffic = new OrderedTraffic(cluster, model);
        traffic.lag(120_000);
        cluster.scheduler.runFor(5_000);
        try (Admin all = admin();
                Admin other = admin("ring-1")) {
            assertFalse(all.topics().create(OrderedTraffic.TOPIC));
            AdminException refusal =
                    assertThrows(AdminException.class, () -> other.topics().create(OrderedTraffic.TOPIC));
            assertMentions(List.of(String.valueOf(refusal.getMessage())), "'ringmq cluster spread ");
            assertEquals("{ring-0=2 queues, read and write}", orderedSettings());
            assertTrue(all.topics()
                    .create(OrderedTraffic.TOPIC, TopicOptions.none().ignoringOrder()));
        }
    }

    @Test
    void aRefusalInOneRingChangesNoOther() {
        try (Admin admin = admin();
                Producer producer = Producer.builder()
                        .runtime(cluster.sdk("producer"))
                        .nameservers(SimulatedCluster.NAMESERVER)
                        .build()) {
            admin.topics().create("fifo", TopicOptions.none().withQueues(1).withType(TopicType.FIFO));
            producer.send(Message.of("fifo", "x"));
            assertThrows(
                    AdminException.class,
                    () -> admin.topics().change("fifo", TopicOptions.none().withQueues(2)));
            assertEquals(2, admin.topics().describe("fifo").queues().size());
        }
    }

    @Test
    void aPauseEndsAsSoonAsProducersHaveTheRoute() {
        OrderedTraffic traffic = new OrderedTraffic(cluster, model);
        cluster.scheduler.runFor(5_000);
        long startMs = cluster.scheduler.millis();
        assertTrue(resize(4).isDone());
        long extraMs = cluster.scheduler.millis() - startMs - RingTool.LIMITS.settleMs();
        assertTrue(extraMs >= 0 && extraMs < 3_000, () -> extraMs + " ms");
        assertDelivered(traffic);
    }

    @Test
    void aTopicThatDoesNotDrainKeepsItsQueues() {
        OrderedTraffic traffic = new OrderedTraffic(cluster, model);
        traffic.lag(Integer.MAX_VALUE);
        cluster.scheduler.runFor(5_000);
        assertMentions(resize(4).refused(), "left on ring-0; it takes messages again");
        assertEquals("{ring-0=4 queues (2 for sending), read and write}", orderedSettings());

        // A spread that takes over in the pause also puts the queues back.
        ResizeStep killed = OrderedTraffic.resize(tool, cluster, OperatorChoices.NONE, 4);
        var _ = killed.preview();
        while (!orderedSettings().startsWith("{ring-0=4 queues, ")) {
            var _ = killed.round();
            cluster.scheduler.runFor(1_000);
        }
        SpreadStep back = new SpreadStep(
                tool.context, OperatorChoices.NONE, RingTool.LIMITS, List.of(OrderedTraffic.TOPIC), Set.of("ring-0"));
        assertTrue(Round.repeat(tool.context, WAIT_MS, back::round).isDone());
        assertEquals("{ring-0=4 queues (2 for sending), read and write}", orderedSettings());
        traffic.end();
        cluster.scheduler.runFor(5_000);
        traffic.lag(0);
        assertDelivered(traffic);
    }

    @Test
    void aClosedTopicIsDrainedBeforeItsQueuesChange() {
        OrderedTraffic traffic = new OrderedTraffic(cluster, model);
        traffic.lag(60_000);
        cluster.scheduler.runFor(5_000);
        try (Admin admin = admin()) {
            admin.topics().change(OrderedTraffic.TOPIC, TopicOptions.none().withWritable(false));
            assertTrue(resize(4).isDone());
            assertEquals("{ring-0=4 queues, read only}", orderedSettings());
            assertEquals(
                    List.of(), admin.backlogs().ofTopic(OrderedTraffic.TOPIC).backlogs());
        }
    }

    @Test
    void anEditThatMayReorderKeysIsRefused() {
        try (Admin admin = admin("ring-0")) {
            admin.topics().create("fifo", TopicOptions.none().withType(TopicType.FIFO));
            admin.topics().create("plain");
        }
        assertMentions(extension("fifo", OperatorChoices.NONE), "'ringmq cluster spread fifo --to ring-0,ring-1'");
        assertEquals(List.of(), extension("plain", OperatorChoices.NONE));
        assertEquals(
                List.of(), extension("fifo", new OperatorChoices(Set.of(), Set.of("fifo"), Set.of(), Set.of(), false)));
    }

    @Test
    void closingOrOpeningOneOfTwoRingsIsRefused() {
        try (Admin admin = admin();
                Admin second = admin("ring-1")) {
            admin.topics().create("fifo", TopicOptions.none().withType(TopicType.FIFO));
            assertMentions(access(false, "ring-1"), "'ringmq cluster spread fifo --to ring-0'");
            assertEquals(List.of(), access(false, "ring-0", "ring-1"));
            second.topics().change("fifo", TopicOptions.none().withWritable(false));
            assertMentions(access(true, "ring-1"), "'ringmq cluster spread fifo --to ring-0,ring-1'");
            assertEquals(List.of(), access(false, "ring-0"));
        }
    }

    @Test
    void aClosedTopicDoesNotReopenInTheRingThatItsSendsHaveLeft() {
        try (Admin first = admin("ring-0");
                Admin admin = admin()) {
            first.topics().create("fifo", TopicOptions.none().withType(TopicType.FIFO));
            SpreadStep move = new SpreadStep(
                    tool.context, OperatorChoices.NONE, RingTool.LIMITS, List.of("fifo"), Set.of("ring-1"));
            assertTrue(Round.repeat(tool.context, WAIT_MS, move::round).isDone());
            admin.topics().change("fifo", TopicOptions.none().withWritable(false));
        }
        assertEquals(List.of(), access(true, "ring-1"));
        assertMentions(access(true, "ring-0", "ring-1"), "leave it closed in ring-0");
    }

    private List<String> access(boolean opens, String... rings) {
        BrokerTopology all = BrokerTopology.ofRings(tool.context, List.of());
        List<ResizeStep.Edit> edits = Stream.of(rings)
                .map(ring -> {
                    TopicConfig before = TopicConfig.decode(all.byName(ring)
                            .master()
                            .invoke(TopicRules.get("fifo"))
                            .body());
                    return new ResizeStep.Edit(
                            "fifo", ring, before, TopicRules.with(before, 8, 8, true, opens, before.attributes()));
                })
                .toList();
        return new ResizeStep(tool.context, OperatorChoices.NONE, RingTool.LIMITS, edits)
                .preview()
                .refused();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ring-0", "ring-1"})
    void aPauseEndsAfterOneOfItsRingsIsLost(String origin) {
        try (Admin admin = admin(origin)) {
            admin.topics().create(OrderedTraffic.TOPIC, TopicOptions.none().withType(TopicType.FIFO));
        }
        SpreadStep killed = spread();
        while (!orderedSettings().contains(TopicConfig.PAUSED_SENDS)) {
            var _ = killed.round();
            cluster.scheduler.runFor(1_000);
        }
        var _ = cluster.rings.get(1).crash();
        cluster.scheduler.runFor(5_000);
        RingRemoval.remove(
                tool.context, RingRemoval.ofLost(tool.context, "ring-1").orElseThrow(), "ring-1");
        cluster.scheduler.runFor(1_000);

        assertEquals(Round.DONE, Round.repeat(tool.context, WAIT_MS, spread()::round));
        assertTrue(orderedSettings().contains("read and write"), this::orderedSettings);
        assertFalse(orderedSettings().contains(TopicConfig.PAUSED_SENDS));
    }

    private SpreadStep spread() {
        return new SpreadStep(
                tool.context, OperatorChoices.NONE, RingTool.LIMITS, List.of(OrderedTraffic.TOPIC), Set.of());
    }

    @Test
    void doctorNamesAPausedTopicInAClusterOfOneRing() {
        var _ = new OrderedTraffic(cluster, model);
        cluster.scheduler.runFor(5_000);
        ResizeStep killed = OrderedTraffic.resize(tool, cluster, OperatorChoices.NONE, 4);
        var _ = killed.preview();
        while (!orderedSettings().contains(TopicConfig.PAUSED_SENDS)) {
            var _ = killed.round();
        }
        ClusterClient client = tool.context.toRings();
        Rings first = new Rings(client, client.listRings(any -> false).addresses()).only(List.of("ring-0"));
        Checkup checkup = new Doctor(first, null, Clock.systemUTC())
                .compareRings("c", null)
                .checkup();
        assertMentions(
                checkup.findings().stream()
                        .map(finding -> finding.text().code())
                        .toList(),
                "move-unfinished");
    }

    @Test
    void aPauseDoesNotWaitForTheClientsOfOtherTopics() {
        var _ = new OrderedTraffic(cluster, model);
        try (Admin admin = admin()) {
            admin.groups().create("other");
        }
        cluster.scheduler.runFor(5_000);
        Set<String> asked = new HashSet<>();
        RingTool watched = new RingTool(cluster, request -> {
            if (request.code() == RequestCode.GET_CONSUMER_CONNECTION_LIST) {
                asked.add(request.fields().get("consumerGroup"));
            }
            return true;
        });
        ResizeStep step = OrderedTraffic.resize(watched, cluster, OperatorChoices.NONE, 4);
        var _ = step.preview();
        asked.clear();
        step.run(WAIT_MS);
        assertEquals(Set.of(OrderedTraffic.GROUP), asked);
    }

    @Test
    void aUserWhoCannotSeeTheClusterResizesOnlyATopicThatCannotBeOrdered() {
        RingTool limited = new RingTool(cluster, request -> {
            if (request.code() == RequestCode.GET_ALL_TOPIC_CONFIG) {
                throw ClusterException.forbidden("no right");
            }
            return true;
        });
        try (Admin admin = admin()) {
            admin.topics().create(OrderedTraffic.TOPIC, TopicOptions.none().withQueues(2));
            ResizeStep step = OrderedTraffic.resize(limited, cluster, OperatorChoices.NONE, 4);
            assertEquals(new ResizeStep.Preview(List.of(), List.of()), step.preview());
            var _ = new OrderedTraffic(cluster, model);
            cluster.scheduler.runFor(5_000);
            assertMentions(step.preview().refused(), "needs the admin key or a super user");
        }
    }

    private List<String> extension(String topic, OperatorChoices choices) {
        TopicConfig config = TopicRules.defaults(topic);
        List<ResizeStep.Edit> edits = List.of(
                new ResizeStep.Edit(topic, "ring-0", config, config),
                new ResizeStep.Edit(topic, "ring-1", null, config));
        return new ResizeStep(tool.context, choices, RingTool.LIMITS, edits)
                .preview()
                .refused();
    }
}
