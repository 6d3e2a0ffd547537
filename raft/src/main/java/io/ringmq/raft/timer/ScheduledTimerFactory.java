package io.ringmq.raft.timer;

import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.RaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.ringmq.store.BackgroundTasks;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs all JRaft timers of a process on one scheduler.
 *
 * <p>JRaft's own timers are hashed wheels that tick every millisecond, with one thread each, so an idle group would
 * spend most of its CPU time on them. JRaft loads this factory as a service, and keeps one instance for the life of the
 * process.
 */
@SPI(name = "ringmq", priority = 100)
public final class ScheduledTimerFactory implements RaftTimerFactory {

    private static final Logger LOG = LoggerFactory.getLogger(ScheduledTimerFactory.class);

    private static final int IDLE_SECONDS = 10;

    /** The scheduler that fires the timers. Delayed tasks run on the workers. */
    private final ScheduledThreadPoolExecutor clock;

    /**
     * The threads that run the tasks. A task may wait for the fsync of a vote or for a replicator, and must not delay
     * other groups' tasks. There is one thread per blocked task, so the number of groups and peers bounds the pool.
     */
    private final ThreadPoolExecutor workers;

    private final SharedTimer timer = new SharedTimer();
    private final SharedScheduler scheduler = new SharedScheduler();

    /** Creates the factory. JRaft's service loader calls this. */
    public ScheduledTimerFactory() {
        clock = new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("raft-clock", true));
        clock.setRemoveOnCancelPolicy(true);
        workers = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                new DefaultThreadFactory("raft-timer", true));
    }

    private static Runnable guard(Runnable task) {
        return () -> BackgroundTasks.runGuarded("a task of Raft's clock", task);
    }

    private ScheduledFuture<?> after(long delay, TimeUnit unit, Runnable task) {
        return clock.schedule(guard(() -> workers.execute(task)), delay, unit);
    }

    @Override
    public Timer getElectionTimer(boolean shared, String name) {
        return ElectionTimer.ofStartingNode(timer);
    }

    @Override
    public Timer getVoteTimer(boolean shared, String name) {
        return ElectionTimer.forVotesOfStartingNode(timer);
    }

    @Override
    public Timer getStepDownTimer(boolean shared, String name) {
        return timer;
    }

    @Override
    public Timer getSnapshotTimer(boolean shared, String name) {
        return timer;
    }

    @Override
    public Timer createTimer(String name) {
        return timer;
    }

    @Override
    public Scheduler getRaftScheduler(boolean shared, int workers, String name) {
        return scheduler;
    }

    @Override
    public Scheduler createScheduler(int workers, String name) {
        return scheduler;
    }

    final class SharedTimer implements Timer {

        @Override
        public Scheduled newTimeout(TimerTask task, long delay, TimeUnit unit) {
            Scheduled timeout = new Scheduled(task);
            timeout.future = after(delay, unit, timeout);
            return timeout;
        }

        /** Does nothing, because the timer is shared. Its users cancel their own timeouts. */
        @Override
        public Set<Timeout> stop() {
            return Set.of();
        }
    }

    final class Scheduled implements Timeout, Runnable {

        private final TimerTask task;
        private volatile @Nullable ScheduledFuture<?> future;
        private volatile boolean started;

        Scheduled(TimerTask task) {
            this.task = task;
        }

        @Override
        public void run() {
            started = true;
            try {
                task.run(this);
                // JRaft's interface declares Exception.
            } catch (Exception e) {
                LOG.error("A Raft timer failed", e);
            }
        }

        @Override
        public Timer timer() {
            return timer;
        }

        @Override
        public TimerTask task() {
            return task;
        }

        @Override
        public boolean isExpired() {
            return started;
        }

        @Override
        public boolean isCancelled() {
            ScheduledFuture<?> scheduled = future;
            return scheduled != null && scheduled.isCancelled();
        }

        /** Brings the task forward, unless it is cancelled or is due sooner anyway. */
        synchronized void expireWithin(long delayMs) {
            ScheduledFuture<?> scheduled = future;
            if (scheduled != null && scheduled.getDelay(TimeUnit.MILLISECONDS) > delayMs && cancel()) {
                future = after(delayMs, TimeUnit.MILLISECONDS, this);
            }
        }

        /** Returns false if the task has run or is running, like JRaft's own timers. */
        @Override
        public synchronized boolean cancel() {
            ScheduledFuture<?> scheduled = future;
            return !started && scheduled != null && scheduled.cancel(false) && !started;
        }
    }

    private final class SharedScheduler implements Scheduler {

        @Override
        public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
            return after(delay, unit, command);
        }

        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable command, long first, long period, TimeUnit unit) {
            return clock.scheduleAtFixedRate(guard(command), first, period, unit);
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable command, long first, long delay, TimeUnit unit) {
            return clock.scheduleWithFixedDelay(guard(command), first, delay, unit);
        }

        /** Does nothing, because other groups share the scheduler. */
        @Override
        public void shutdown() {}
    }
}
