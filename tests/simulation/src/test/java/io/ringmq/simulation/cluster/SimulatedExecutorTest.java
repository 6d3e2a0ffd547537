package io.ringmq.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SimulatedExecutorTest {

    @Test
    void tasksThatArriveWhileAllThreadsBlockRunAfterwards() {
        Scheduler scheduler = new Scheduler();
        SimulatedExecutor pool = new SimulatedExecutor(scheduler, new ArrayDeque<>(), 2, 100);
        AtomicInteger ran = new AtomicInteger();
        AtomicBoolean released = new AtomicBoolean();
        pool.execute(() -> scheduler.runUntil(released::get, 50));
        pool.execute(() -> scheduler.runUntil(released::get, 50));
        scheduler.after(10, () -> released.set(true));
        for (int i = 0; i < 5; i++) {
            scheduler.after(5, () -> pool.execute(ran::incrementAndGet));
        }

        scheduler.runFor(100);

        assertEquals(5, ran.get());
    }
}
