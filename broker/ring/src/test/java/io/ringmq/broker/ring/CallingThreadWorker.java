package io.ringmq.broker.ring;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;

/**
 * Runs tasks on the calling thread, one at a time. A task that is submitted by another waits until that one ends.
 */
final class CallingThreadWorker implements Executor {
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private boolean busy;

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (busy) {
            return;
        }
        busy = true;
        try {
            for (Runnable next = tasks.poll(); next != null; next = tasks.poll()) {
                next.run();
            }
        } finally {
            busy = false;
        }
    }
}
