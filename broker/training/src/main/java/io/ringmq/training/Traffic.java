package io.ringmq.training;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The kinds of traffic of a training run. Each is a step that some threads repeat. */
final class Traffic {
    /** How much longer a phase may take on a busy machine, until every kind has succeeded. */
    private static final Duration GRACE = Duration.ofMinutes(2);

    private static final long PAUSE_AFTER_FAILURE_MS = 100;

    private final List<Kind> kinds = new ArrayList<>();

    /** One round trip. It throws unless the ring has served it. */
    interface Step {
        void run() throws Exception;
    }

    private record Kind(String name, int threads, long pauseMs, Step step) {}

    /** Adds a usual kind of traffic, which runs as fast as the ring allows. */
    void heavy(String name, int threads, Step step) {
        kinds.add(new Kind(name, threads, 0, step));
    }

    /** Adds a kind that should be loaded and profiled without dominating the profiles of shared code. */
    void light(String name, Step step) {
        kinds.add(new Kind(name, 1, 20, step));
    }

    /**
     * Runs all kinds for a time.
     *
     * @throws IOException if one of them has never succeeded
     */
    void run(Duration length) throws IOException, InterruptedException {
        Phase phase = new Phase();
        List<Thread> threads = new ArrayList<>();
        for (Kind kind : kinds) {
            for (int i = 0; i < kind.threads; i++) {
                threads.add(new Thread(() -> phase.repeat(kind), kind.name));
            }
        }
        threads.forEach(Thread::start);
        var unused = phase.ended.await(length.toMillis(), TimeUnit.MILLISECONDS);
        boolean isComplete = phase.unproven.await(GRACE.toMillis(), TimeUnit.MILLISECONDS);
        phase.ended.countDown();
        for (Thread thread : threads) {
            thread.join();
        }
        System.out.println("steps: " + phase.successes);
        if (!isComplete) {
            phase.failures.keySet().removeAll(phase.successes.keySet());
            throw new IOException("some traffic has never succeeded: " + phase.failures);
        }
    }

    private final class Phase {
        final CountDownLatch ended = new CountDownLatch(1);
        final CountDownLatch unproven = new CountDownLatch(kinds.size());
        final Map<String, Integer> successes = new ConcurrentHashMap<>();
        final Map<String, Exception> failures = new ConcurrentHashMap<>();

        void repeat(Kind kind) {
            try {
                long pauseMs = 0;
                while (!ended.await(pauseMs, TimeUnit.MILLISECONDS)) {
                    pauseMs = succeeds(kind) ? kind.pauseMs : PAUSE_AFTER_FAILURE_MS;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private boolean succeeds(Kind kind) {
            try {
                kind.step.run();
            } catch (Exception e) {
                failures.put(kind.name, e);
                return false;
            }
            if (successes.merge(kind.name, 1, Integer::sum) == 1) {
                unproven.countDown();
            }
            return true;
        }
    }
}
