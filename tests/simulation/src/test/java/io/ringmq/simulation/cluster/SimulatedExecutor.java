package io.ringmq.simulation.cluster;

import io.ringmq.broker.time.Timer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** A timer or a pool whose tasks run on the {@link Scheduler}. A task that blocks occupies one of its threads. */
final class SimulatedExecutor extends AbstractExecutorService implements ScheduledExecutorService {
    private final Scheduler scheduler;
    private final Deque<SimulatedExecutor> running;
    private final int threads;
    private final int queueCapacity;
    private final Deque<Runnable> queue = new ArrayDeque<>();
    private int busyThreads;
    private boolean shutdown;

    /** Whether the queue has tasks that found no free thread, and so depend on the end of another task. */
    private boolean hasBacklog;

    /**
     * Creates an executor.
     *
     * @param running the executors whose tasks are on the stack, the innermost first
     */
    SimulatedExecutor(Scheduler scheduler, Deque<SimulatedExecutor> running, int threads, int queueCapacity) {
        this.scheduler = scheduler;
        this.running = running;
        this.threads = threads;
        this.queueCapacity = queueCapacity;
    }

    @Override
    public void execute(Runnable task) {
        if (shutdown || queue.size() - (threads - busyThreads) >= queueCapacity) {
            throw new RejectedExecutionException("the executor is shut down or full");
        }
        queue.add(task);
        scheduler.execute(this::runNext);
    }

    private void runNext() {
        hasBacklog = !queue.isEmpty() && (hasBacklog || busyThreads == threads);
        if (busyThreads == threads || queue.isEmpty()) {
            return;
        }
        busyThreads++;
        running.push(this);
        try {
            queue.remove().run();
        } finally {
            running.pop();
            if ((busyThreads-- == threads || hasBacklog) && !queue.isEmpty()) {
                scheduler.execute(this::runNext);
            }
        }
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return schedule(Executors.callable(task), delay, unit);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        return new DelayedTask<>(task, 0).start(unit.toMillis(delay));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long firstDelay, long delay, TimeUnit unit) {
        return new DelayedTask<>(Executors.callable(task), unit.toMillis(delay)).start(unit.toMillis(firstDelay));
    }

    /** A task that does not block takes no simulated time, so a fixed rate is a fixed delay. */
    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long firstDelay, long period, TimeUnit unit) {
        return scheduleWithFixedDelay(task, firstDelay, period, unit);
    }

    @Override
    public void shutdown() {
        shutdown = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
        shutdown = true;
        List<Runnable> dropped = List.copyOf(queue);
        queue.clear();
        return dropped;
    }

    @Override
    public boolean isShutdown() {
        return shutdown;
    }

    @Override
    public boolean isTerminated() {
        return shutdown && busyThreads == 0 && queue.isEmpty();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return scheduler.runUntil(this::isTerminated, unit.toMillis(timeout));
    }

    private final class DelayedTask<V> extends FutureTask<V> implements ScheduledFuture<V> {
        /** The pause between runs; 0 for a task that runs once. */
        private final long pauseMs;

        private long dueMs;
        private Timer.Timeout timeout = () -> {};

        DelayedTask(Callable<V> task, long pauseMs) {
            super(task);
            this.pauseMs = pauseMs;
        }

        DelayedTask<V> start(long delayMs) {
            if (shutdown) {
                throw new RejectedExecutionException("the executor is shut down");
            }
            dueMs = scheduler.millis() + delayMs;
            timeout = scheduler.after(delayMs, () -> {
                if (!shutdown) {
                    execute(this);
                }
            });
            return this;
        }

        @Override
        public void run() {
            if (pauseMs == 0) {
                super.run();
            } else if (runAndReset() && !shutdown) {
                start(pauseMs);
            }
        }

        @Override
        protected void setException(Throwable failure) {
            scheduler.escaped.add(failure);
            super.setException(failure);
        }

        @Override
        protected void done() {
            timeout.cancel();
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(dueMs - scheduler.millis(), TimeUnit.MILLISECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.MILLISECONDS), other.getDelay(TimeUnit.MILLISECONDS));
        }
    }
}
