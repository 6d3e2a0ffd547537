package io.ringmq.remoting.transport;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits the total cost of asynchronous requests in flight. While the window is full, requests wait in a {@link
 * FairQueue}. A request learns its cost only when it runs, so the last one of each thread may exceed the limit. Waiting requests run
 * one at a time, which keeps the order of each connection. Thread-safe.
 */
public final class FairWindow {
    /** Shorter than the time for which the requests of a closed connection count against the memory limits. */
    public static final long MAX_WAIT_MS = 10_000;

    /** The interval at which timeouts are checked while requests wait. */
    public static final long CHECK_INTERVAL_MS = 100;

    private final long maxCost;
    private final LongSupplier uptimeMs;
    private final Executor executor;
    private final Executor delayed;
    private final FairQueue queue = new FairQueue();
    /** The queued requests. The limit on the bytes of requests in flight covers them. */
    private final Map<FairQueue.Task, Waiter> waiters = new HashMap<>();

    private final TreeMap<Waiter, FairQueue.Task> byDeadline = new TreeMap<>(
            Comparator.<Waiter>comparingLong(waiter -> waiter.deadlineMs).thenComparingLong(waiter -> waiter.arrival));

    private long inFlightCost;
    private long arrivals;
    private boolean isCheckScheduled;
    private boolean isDraining;
    /** Whether a request is queued, or has just left the queue and is running. */
    private volatile boolean hasBacklog;

    /** A request that has to wait. */
    @FunctionalInterface
    public interface Request {
        /**
         * Runs on the executor, and returns the cost to charge to its origin.
         *
         * @param timedOut true if the request has waited too long, in which case the window may still be full
         */
        long run(boolean timedOut);
    }

    /**
     * Creates an empty window.
     *
     * @param executor runs the requests that have waited
     * @param delayed runs a task after {@link #CHECK_INTERVAL_MS}
     */
    public FairWindow(long maxCost, LongSupplier uptimeMs, Executor executor, Executor delayed) {
        this.maxCost = maxCost;
        this.uptimeMs = uptimeMs;
        this.executor = executor;
        this.delayed = delayed;
    }

    /** Returns whether a new request may run without waiting. */
    public synchronized boolean isOpen() {
        return !hasBacklog && inFlightCost < maxCost;
    }

    /** Returns whether any request waits, without taking the lock. */
    public boolean hasBacklog() {
        return hasBacklog;
    }

    /** Returns whether a new request would overtake an earlier one of its connection. */
    public synchronized boolean hasBacklog(Origin origin) {
        return queue.isActive(origin);
    }

    /** Queues a request for at most the given time, which must not exceed {@link #MAX_WAIT_MS}. */
    public void await(Origin origin, long maxWaitMs, Request request) {
        synchronized (this) {
            Waiter waiter = new Waiter(request, uptimeMs.getAsLong() + maxWaitMs, arrivals++);
            FairQueue.Task task = queue.add(origin, waiter, true);
            waiters.put(task, waiter);
            byDeadline.put(waiter, task);
            hasBacklog = true;
            scheduleCheck();
        }
        drain();
    }

    private synchronized void scheduleCheck() {
        if (!isCheckScheduled && !waiters.isEmpty()) {
            isCheckScheduled = true;
            delayed.execute(this::checkTimeouts);
        }
    }

    private void checkTimeouts() {
        synchronized (this) {
            isCheckScheduled = false;
            scheduleCheck();
        }
        drain();
    }

    /** Counts a cost as in flight, and returns the idempotent action that releases it. */
    public synchronized Runnable acquire(long cost) {
        inFlightCost += cost;
        AtomicLong held = new AtomicLong(cost);
        return () -> {
            synchronized (this) {
                inFlightCost -= held.getAndSet(0);
            }
            drain();
        };
    }

    private void drain() {
        FairQueue.Task task;
        Waiter waiter;
        synchronized (this) {
            if (isDraining || waiters.isEmpty()) {
                return;
            }
            Map.Entry<Waiter, FairQueue.Task> first = byDeadline.firstEntry();
            if (first.getKey().deadlineMs <= uptimeMs.getAsLong()) {
                task = first.getValue();
                queue.remove(task);
            } else if (inFlightCost < maxCost) {
                task = Objects.requireNonNull(queue.poll());
            } else {
                return;
            }
            waiter = Objects.requireNonNull(waiters.remove(task));
            byDeadline.remove(waiter);
            isDraining = true;
        }
        executor.execute(() -> {
            try {
                waiter.run();
            } finally {
                finish(task, waiter.cost);
                drain();
            }
        });
    }

    private synchronized void finish(FairQueue.Task task, long cost) {
        queue.finish(task, cost * FairQueue.BASE_CHARGE);
        isDraining = false;
        hasBacklog = !waiters.isEmpty();
    }

    private final class Waiter implements Runnable {
        final Request request;
        final long deadlineMs;
        final long arrival;
        long cost;

        Waiter(Request request, long deadlineMs, long arrival) {
            this.request = request;
            this.deadlineMs = deadlineMs;
            this.arrival = arrival;
        }

        @Override
        public void run() {
            cost = request.run(deadlineMs <= uptimeMs.getAsLong());
        }
    }
}
