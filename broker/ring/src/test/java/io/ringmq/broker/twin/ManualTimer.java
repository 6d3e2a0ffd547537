package io.ringmq.broker.twin;

import io.ringmq.broker.time.Timer;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.SortedSet;
import java.util.TreeSet;

/** A timer and a clock that advance only when the test advances them. Tasks run on the calling thread. */
public final class ManualTimer extends Clock implements Timer {
    private static final long SECOND_MS = 1_000;
    private static final long MINUTE_MS = 60_000;

    private record Task(long dueMs, long order, Runnable action) {}

    private final SortedSet<Task> tasks =
            new TreeSet<>(Comparator.comparingLong(Task::dueMs).thenComparingLong(Task::order));
    private long nowMs;
    private long order;

    public ManualTimer(long nowMs) {
        this.nowMs = nowMs;
    }

    @Override
    public Timeout after(long delayMs, Runnable action) {
        Task task = new Task(nowMs + delayMs, order++, action);
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    /** Advances the time, and runs the tasks that become due in order. */
    public void advance(long ms) {
        long untilMs = nowMs + ms;
        while (!tasks.isEmpty() && tasks.getFirst().dueMs <= untilMs) {
            Task next = tasks.removeFirst();
            nowMs = Math.max(nowMs, next.dueMs);
            next.action.run();
        }
        nowMs = untilMs;
    }

    /**
     * Advances the time by hours or days, but runs tasks only in the last second of each minute. A ring's periodic tasks
     * would otherwise run a million times a day.
     */
    public void fastForward(long ms) {
        for (long leftMs = ms; leftMs > 0; leftMs -= MINUTE_MS) {
            long stepMs = Math.min(leftMs, MINUTE_MS);
            skip(Math.max(0, stepMs - SECOND_MS));
            advance(Math.min(stepMs, SECOND_MS));
        }
    }

    /**
     * Advances the time and runs nothing, as if the process were stalled. The next {@link #advance} runs the overdue
     * tasks.
     */
    public void skip(long ms) {
        nowMs += ms;
    }

    /** Returns the number of scheduled tasks. */
    public int pending() {
        return tasks.size();
    }

    @Override
    public long millis() {
        return nowMs;
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(nowMs);
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        return this;
    }
}
