package io.ringmq.broker.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.transaction.TestTransactionProducer.Half;
import io.ringmq.broker.twin.FakeConnection;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.store.simulation.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates producers that, through the handlers, commit, roll back, stay silent, contradict themselves, die and
 * return. The first decision wins, an undecided transaction is eventually set aside for operators, and every message is
 * stored at most once.
 */
@Tag("slow")
class TransactionCheckSimulationTest {
    private static final int DEFAULT_SEED = 4711;
    private static final int DEFAULT_CYCLES = Boolean.getBoolean("ringmq.long") ? 500 : 125;
    private static final int STEPS = 150;
    private static final int MAX_CHECKS = 15;
    private static final long TIMEOUT_MS = 6_000;
    private static final int MAX_PULLED = 32;

    @Test
    void firstDecisionWinsAndUndecidedTransactionsAreChecked() {
        Seeds.of(getClass(), DEFAULT_SEED, DEFAULT_CYCLES).forEach(seed -> {
            try (TestRing ring = new TestRing()) {
                new Cycle(ring, new Random(seed)).run();
            }
        });
    }

    private static final class Cycle {
        private final TestRing ring;
        private final Random random;
        private final List<TestTransactionProducer> producers = new ArrayList<>();
        private final List<Half> halves = new ArrayList<>();
        private final Map<String, Long> bornMs = new HashMap<>();
        private final Map<String, Integer> requested = new HashMap<>();
        /** The first decision for each transaction. */
        private final Map<String, Integer> ends = new TreeMap<>();

        Cycle(TestRing ring, Random random) {
            this.ring = ring;
            this.random = random;
        }

        void run() {
            ring.nameservers.brokers = Map.of();
            ring.createTopic("t", 1);
            for (int port = 1; port <= 3; port++) {
                producers.add(new TestTransactionProducer(ring, port));
            }
            for (int step = 0; step < STEPS; step++) {
                step(random.nextInt(100));
                receiveChecks(random.nextInt(10) == 0);
            }
            for (int round = 0; round < 40; round++) {
                producers.get(0).heartbeat();
                ring.timer.advance(30_000);
                receiveChecks(false);
            }
            assertEquals(0, ring.parts().transactions().pendingCount());
            count();
        }

        private void step(int action) {
            if (action < 35) {
                String id = "m" + halves.size();
                halves.add(producers.get(random.nextInt(producers.size())).begin("t", id, ""));
                bornMs.put(id, ring.timer.millis());
            } else if (action < 60 && !halves.isEmpty()) {
                sendDecision(
                        halves.get(random.nextInt(halves.size())),
                        random.nextBoolean() ? TestTransactionProducer.COMMIT : TestTransactionProducer.ROLLBACK);
            } else if (action < 70) {
                producers.get(random.nextInt(producers.size())).heartbeat();
            } else if (action < 73) {
                FakeConnection dead = producers.get(random.nextInt(producers.size())).connection;
                ring.ring().connectionListener().closed(dead);
            } else {
                ring.timer.advance(random.nextInt(20_000));
            }
        }

        private void sendDecision(Half half, int decision) {
            Reply reply = ring.handle(RequestCode.END_TRANSACTION, half.end(decision));
            Integer first = ends.get(half.id());
            if (first != null) {
                reply.response(first == decision ? ResponseCode.SUCCESS : ResponseCode.ILLEGAL_OPERATION);
            } else if (reply.response().code() == ResponseCode.SUCCESS) {
                ends.put(half.id(), decision);
            } else {
                reply.response(ResponseCode.ILLEGAL_OPERATION);
                assertTrue(isAbandoned(half), half + " was refused");
            }
        }

        private boolean isAbandoned(Half half) {
            return ring.timer.millis() - bornMs.getOrDefault(half.id(), 0L) > MAX_CHECKS * 30_000L;
        }

        private void receiveChecks(boolean response) {
            for (TestTransactionProducer producer : producers) {
                for (Half half : producer.checks()) {
                    assertTrue(!ends.containsKey(half.id()), half + " has ended");
                    assertTrue(ring.timer.millis() - bornMs.getOrDefault(half.id(), 0L) >= TIMEOUT_MS, "too early");
                    assertTrue(requested.merge(half.id(), 1, Integer::sum) <= MAX_CHECKS, half + " too often");
                    if (response) {
                        sendDecision(
                                half,
                                random.nextBoolean()
                                        ? TestTransactionProducer.COMMIT
                                        : TestTransactionProducer.ROLLBACK);
                    }
                }
            }
        }

        private void count() {
            Map<String, Integer> expected = new TreeMap<>();
            Map<String, Integer> resting = new TreeMap<>();
            for (Half half : halves) {
                Integer end = ends.get(half.id());
                if (end == null) {
                    resting.put(half.id(), 1);
                } else if (end == TestTransactionProducer.COMMIT) {
                    expected.put(half.id(), 1);
                }
            }
            assertEquals(expected, found("t"));
            assertEquals(resting, found(SystemTopics.TRANSACTION_CHECK_EXCEEDED));
        }

        private Map<String, Integer> found(String topic) {
            Map<String, Integer> found = new TreeMap<>();
            for (long offset = 0; offset < ring.view().maxOffset(topic, 0); offset += MAX_PULLED) {
                Command response =
                        ring.pull(TestRing.pullHeader(topic, offset, "*")).response(ResponseCode.SUCCESS);
                for (WireMessage message : TestRing.messages(response)) {
                    found.merge(TestRing.text(message), 1, Integer::sum);
                }
            }
            return found;
        }
    }
}
