package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.client.producer.Producer;
import io.ringmq.client.producer.ProducerBuilder;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.StockClient;
import io.ringmq.cluster.stock.StockVersion;
import io.ringmq.systemtests.AdminTool.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * An operator moves leaders, restarts nodes and replaces them, on three rings, while a stock producer and the SDK send. No send fails
 * and no message is lost. RaftAdminTest in the broker has the commands that need no clients.
 */
@LongRun
@Isolated
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RaftAdminIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** The default of the stock producer. */
    private static final Duration ROUTE_POLL = Duration.ofSeconds(30);
    /** The time after which the stock producer knows of a change. */
    private static final Duration ROUTES_KNOWN = ROUTE_POLL.plusSeconds(5);

    private static final int TRANSFERS = 100;
    /** A slow machine refuses some transfers, whereas a ring that cannot transfer leadership refuses most. */
    private static final int MAX_REFUSED = TRANSFERS * 3 / 10;

    /** Every change of leader here is planned: a busy machine must not cause an election. */
    @AutoClose
    private final ClusterHarness harness =
            ClusterHarness.start("raft-admin", spec -> spec.withRings(3).withBrokerKey("electionTimeoutMs", "3000"));

    private final LocalCluster cluster = harness.cluster();
    private final AdminTool admin = new AdminTool(cluster);

    @Test
    @Order(1)
    void noSendFailsWhileLeadershipRotates() {
        underLoad("transfers", null, () -> {
            List<Outcome> refused = new ArrayList<>();
            for (int moved = 0; moved < TRANSFERS; ) {
                Outcome outcome = admin.run("transfer-leader", "ring-0");
                if (outcome.exitCode() == 0) {
                    moved++;
                } else {
                    refused.add(outcome);
                    assertFewTargetsWereLate(refused);
                    cluster.awaitLeaders();
                }
            }
        });
    }

    /**
     * A target that stalls for longer than an election timeout, for example on a slow disk, does not take over, but may
     * do so later. Commands are refused until there is a leader.
     */
    private static void assertFewTargetsWereLate(List<Outcome> refused) {
        assertTrue(refused.size() <= MAX_REFUSED, refused.toString());
        refused.forEach(outcome -> assertTrue(
                outcome.err().contains("in time") || outcome.err().contains("no leader"), refused.toString()));
    }

    @Test
    @Order(2)
    void noSendFailsWhileEveryNodeIsRestarted() {
        underLoad("restarts", null, () -> {
            Outcome restarted = new RollingRestart(admin).run(ROUTES_KNOWN);
            assertEquals(0, restarted.exitCode(), restarted.toString());
            for (int node = 0; node < ClusterSpec.NODES; node++) {
                assertTrue(restarted.out().contains(cluster.spec().nodeName(node) + " was restarted"), restarted.out());
            }
        });
        Outcome verified = admin.run("verify");
        assertEquals(0, verified.exitCode(), verified.toString());
    }

    @Test
    @Order(3)
    void noSendFailsWhileNodesAreReplaced() {
        List<Integer> leaving = List.of(0, 1, 2);
        underLoad("moves", Duration.ofSeconds(15), () -> leaving.forEach(this::replace));

        Outcome status = admin.run("status");
        assertEquals(0, status.exitCode(), status.toString());
        leaving.forEach(node ->
                assertTrue(status.out().contains(cluster.spec().nodeName(ClusterSpec.NODES + node)), status.out()));
    }

    private void replace(int node) {
        int successor = ClusterSpec.NODES + node;
        ClusterSpec spec = cluster.spec();
        cluster.startJoiner(successor);
        Outcome replaced = admin.run("replace", spec.nodeName(node), spec.raftAddress(successor), "--yes");
        assertEquals(0, replaced.exitCode(), replaced.toString());
        assertTrue(replaced.out().contains("is a voter"), replaced.out());
        cluster.await()
                .until(
                        "routes to " + spec.nodeName(successor),
                        TIMEOUT,
                        () -> IntStream.range(0, spec.rings())
                                .allMatch(ring -> cluster.view()
                                        .addresses(spec.ringName(ring))
                                        .containsValue(spec.clientAddress(successor, ring))));
        // Until then the old node forwards the sends that it gets.
        cluster.await().pause(ROUTES_KNOWN);
        cluster.terminate(node);
    }

    /**
     * Runs an action while both clients send before, during and after it.
     *
     * @param timeout the timeout of a send; null for each client's default
     */
    private void underLoad(String topic, @Nullable Duration timeout, Runnable action) {
        cluster.createTopic(topic, 4);
        ProducerBuilder producer =
                Producer.builder().nameservers(cluster.spec().namesrvAddress()).group(topic + "-sdk");
        String options = "--topic " + topic + " --threads 4 --pause-ms 20 --poll-ms " + ROUTE_POLL.toMillis();
        if (timeout != null) {
            producer = producer.timeout(timeout);
            options += " --timeout-ms " + timeout.toMillis();
        }
        StockClient stock = harness.stock(StockVersion.V5_5_0);
        EventLog sent = new EventLog();
        try (EventProcess stream = stock.start("StockStream", sent, options.split(" "));
                SdkSender sdk = new SdkSender(cluster.await(), topic, "sdk-", producer)) {
            awaitMore(sent);
            action.run();
            awaitMore(sent);
            sdk.awaitMore();
            stream.end(TIMEOUT);
        }

        assertEquals(List.of(), sent.of("failed"));
        Set<String> lost = new TreeSet<>(sent.ids("acked"));
        stock.run("StockPullConsumer", TIMEOUT, "--topic", topic, "--group", topic)
                .ids("consumed")
                .forEach(lost::remove);
        assertEquals(Set.of(), lost);
    }

    private void awaitMore(EventLog sent) {
        int before = sent.of("acked").size();
        cluster.await()
                .until("100 more messages", TIMEOUT, () -> sent.of("acked").size() > before + 100);
    }
}
