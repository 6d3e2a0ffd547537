package io.ringmq.remoting.transport;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The threads for all client work that may block, for any protocol, behind a {@link FairScheduler}. Surveys run one at
 * a time on an additional thread, so they leave workers and memory for everything else. Thread-safe.
 */
public final class Workers implements WorkQueue, AutoCloseable {
    private static final int IDLE_SECONDS = 60;
    private static final int WAITING_SURVEYS = 256;

    private final ExecutorService pool;
    private final FairScheduler bounded;
    private final FairScheduler surveys;

    /** Creates workers that charge all tasks equally. */
    public Workers(String name, int threads, int capacity) {
        this(name, threads, capacity, () -> 0, () -> 0);
    }

    /**
     * @param capacity the maximum number of queued new requests
     * @param bytesRead returns how many bytes the calling thread has read so far
     */
    public Workers(String name, int threads, int capacity, LongSupplier bytesRead, LongSupplier nowNanos) {
        this(newPool(name, threads, capacity), threads, capacity, bytesRead, nowNanos);
    }

    /** Creates workers on a pool with one more thread than {@code threads}, and takes over the pool. */
    public Workers(ExecutorService pool, int threads, int capacity, LongSupplier bytesRead, LongSupplier nowNanos) {
        this.pool = pool;
        // Many tasks scan the heap or evaluate filters and read little from disk, so each nanosecond is charged as a
        // byte.
        LongSupplier usage = () -> bytesRead.getAsLong() + nowNanos.getAsLong();
        bounded = new FairScheduler(pool, threads, capacity, usage);
        surveys = new FairScheduler(pool, 1, Math.min(WAITING_SURVEYS, capacity), usage);
    }

    private static ExecutorService newPool(String name, int threads, int capacity) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads + 1,
                threads + 1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(capacity + threads + 1),
                new DefaultThreadFactory(name, true));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** See {@link FairScheduler#offer}. */
    @Override
    public boolean offer(Origin origin, Cost cost, Runnable work) {
        return schedulerOf(cost).offer(origin, work);
    }

    /** See {@link FairScheduler#resume}. */
    public void resume(Origin origin, Cost cost, Runnable work) {
        schedulerOf(cost).resume(origin, work);
    }

    private FairScheduler schedulerOf(Cost cost) {
        return cost == Cost.SURVEY ? surveys : bounded;
    }

    /** Returns the number of tasks that have not started. */
    public int waiting() {
        return bounded.waiting() + surveys.waiting();
    }

    /** Returns the pool without the scheduler. It throws RejectedExecutionException when its queue is full. */
    Executor executor() {
        return pool;
    }

    /** Closes, and waits for the running tasks for a bounded time. */
    public void closeAndWait(long timeoutMs) throws InterruptedException {
        close();
        var unused = pool.awaitTermination(timeoutMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        pool.shutdown();
    }
}
