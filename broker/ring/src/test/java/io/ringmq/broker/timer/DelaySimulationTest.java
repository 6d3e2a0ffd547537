package io.ringmq.broker.timer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.remoting.message.DelayLevels;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.store.simulation.Seeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates messages of all levels while the ring loses its leader and restarts, sometimes with different levels. Each
 * message arrives once, not early, and after the earlier messages of its level.
 */
@Tag("slow")
class DelaySimulationTest {
    private static final int DEFAULT_SEED = 20_261_219;
    private static final int DEFAULT_CYCLES = Boolean.getBoolean("ringmq.long") ? 2_000 : 500;
    private static final int STEPS = 40;
    private static final int LEVELS = 4;
    private static final List<String> TABLES = List.of("1s 2s 3s 4s", "4s 3s 2s 1s", "2s 2s", "1s");

    @Test
    void eachMessageArrivesOnceAndNotEarly() {
        Seeds.of(getClass(), DEFAULT_SEED, DEFAULT_CYCLES).forEach(seed -> new Cycle(new Random(seed)).run());
    }

    private record Sent(int number, int level, long dueMs) {}

    private static final class Cycle {
        private final Random random;
        private final Map<String, Sent> waiting = new HashMap<>();
        private final Map<Integer, Integer> lastOfLevel = new HashMap<>();
        private TestRing ring = new TestRing();
        private DelayLevels levels = DelayLevels.standard();
        private int sent;
        private long delivered;

        Cycle(Random random) {
            this.random = random;
        }

        void run() {
            ring.createTopic("t", 1);
            restart();
            for (int step = 0; step < STEPS; step++) {
                step(random.nextInt(100));
                handleResponse();
            }
            ring.timer.advance(60_000);
            handleResponse();
            assertEquals(Map.of(), waiting, "never came");
            ring.close();
        }

        private void step(int action) {
            if (action < 60) {
                send();
            } else if (action < 90) {
                ring.timer.advance(random.nextInt(1_500));
            } else if (action < 95) {
                restart();
            } else {
                ring.stepDown();
                ring.timer.advance(random.nextInt(3_000));
                restart();
            }
        }

        private void restart() {
            String table = TABLES.get(random.nextInt(TABLES.size()));
            ring = ring.restarted(table);
            levels = DelayLevels.parse(table);
        }

        private void send() {
            int requested = 1 + random.nextInt(LEVELS);
            int level = levels.clamp(requested);
            String text = "m" + sent;
            ring.send("t", text, "DELAY\u0001" + requested + "\u0002").response(ResponseCode.SUCCESS);
            waiting.put(text, new Sent(sent++, level, ring.timer.millis() + levels.delayMs(level)));
        }

        private void handleResponse() {
            while (delivered < ring.view().maxOffset("t", 0)) {
                Command response =
                        ring.pull(TestRing.pullHeader("t", delivered, "*")).response(ResponseCode.SUCCESS);
                for (WireMessage message : TestRing.messages(response)) {
                    delivered++;
                    check(message);
                }
            }
        }

        private void check(WireMessage message) {
            Sent arrived = waiting.remove(TestRing.text(message));
            assertNotNull(arrived, "came twice");
            assertTrue(message.storeTimestampMs() >= arrived.dueMs, () -> arrived + " came early");
            Integer before = lastOfLevel.put(arrived.level, arrived.number);
            assertTrue(before == null || before < arrived.number, () -> arrived + " came behind " + before);
        }
    }
}
