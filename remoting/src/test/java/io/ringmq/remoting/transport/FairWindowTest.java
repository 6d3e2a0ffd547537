package io.ringmq.remoting.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FairWindowTest {
    private static final long MAX_COST = 10;

    private final Queue<Runnable> steps = new ArrayDeque<>();
    private final Queue<Runnable> releases = new ArrayDeque<>();
    private final Queue<Runnable> checks = new ArrayDeque<>();
    private final List<String> ran = new ArrayList<>();
    private long nowMs;
    private final FairWindow window = new FairWindow(MAX_COST, () -> nowMs, steps::add, checks::add);

    private void await(String address, String name, long cost) {
        window.await(Origin.of(null, address), FairWindow.MAX_WAIT_MS, timedOut -> {
            ran.add(timedOut ? name + " timed out" : name);
            if (timedOut) {
                return 0;
            }
            releases.add(window.acquire(cost));
            return cost;
        });
    }

    private void runSteps() {
        while (!steps.isEmpty()) {
            steps.remove().run();
        }
    }

    private void runAll() {
        for (runSteps(); !releases.isEmpty(); runSteps()) {
            releases.remove().run();
        }
    }

    @Test
    void cheapRequestsPassTheBacklogOfAClientWithManyConnections() {
        for (int port = 0; port < 100; port++) {
            await("a:" + port, "expensive", MAX_COST);
        }
        await("b:1", "first", 1);
        await("b:1", "second", 1);
        runSteps();
        assertEquals(List.of("expensive"), ran);
        runAll();
        assertEquals(List.of("expensive", "first", "second", "expensive"), ran.subList(0, 4));
    }

    @Test
    void aRequestTimesOutAlthoughNothingIsReleased() {
        releases.add(window.acquire(MAX_COST));
        await("a:1", "early", 1);
        nowMs += FairWindow.MAX_WAIT_MS;
        checks.remove().run();
        runSteps();
        assertEquals(List.of("early timed out"), ran);
        assertFalse(window.hasBacklog(Origin.of(null, "a:1")));
    }

    @Test
    void aRequestCannotBeOvertakenWhileItWaitsForTheExecutor() {
        await("a:1", "only", 1);
        assertFalse(window.isOpen());
        assertTrue(window.hasBacklog(Origin.of(null, "a:1")));
        runSteps();
        assertTrue(window.isOpen());
    }

    @Test
    void eachRequestRunsOnceAndInTheOrderOfItsConnection() {
        Random random = new Random(1);
        int[] sent = new int[9];
        for (int i = 0; i < 20_000; i++) {
            int connection = random.nextInt(sent.length);
            nowMs += random.nextInt(800);
            if (random.nextInt(3) == 0) {
                await(connection / 3 + ":" + connection, connection + " " + sent[connection]++, random.nextInt(20));
            }
            Runnable next = (random.nextInt(4) == 0 ? releases : steps).poll();
            if (next != null) {
                next.run();
            }
        }
        runAll();
        for (int i = ran.size() - 1; i >= 0; i--) {
            String[] words = ran.get(i).split(" ", -1);
            assertEquals(--sent[Integer.parseInt(words[0])], Integer.parseInt(words[1]));
        }
        assertArrayEquals(new int[sent.length], sent);
        assertTrue(ran.stream().anyMatch(name -> name.endsWith("timed out")));
        assertTrue(window.isOpen());
    }
}
