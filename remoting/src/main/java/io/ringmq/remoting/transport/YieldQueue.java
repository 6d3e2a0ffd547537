package io.ringmq.remoting.transport;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The queue of one event loop's connections that have used up their time slice, each at most once. One of them resumes
 * in each pass, or as many as fit into the shared slice, so other connections wait for only one slice of this queue,
 * however many are busy. Confined to the loop.
 */
public final class YieldQueue {
    /** A large frame that takes longer than this makes the next ones wait for as long again, up to the maximum. */
    private static final long SLOW_FRAME_NANOS = 10 * Inbox.SLICE_NANOS;

    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int LONG_QUEUE = 32;

    private final EventLoop loop;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    /** The connections with a large frame whose turn has come during the pause. */
    private final Queue<Runnable> postponed = new ArrayDeque<>();

    private boolean paused;
    private boolean scheduled;
    private boolean resumesNext;
    private long chargedNanos;

    public YieldQueue(EventLoop loop) {
        this.loop = loop;
    }

    /** Returns false, and never runs the task, if the loop has stopped. */
    public boolean add(Runnable resume) {
        if (!schedule()) {
            return false;
        }
        waiting.add(resume);
        return true;
    }

    /** Like {@link #add}, for a task that {@linkplain #charge charges} its time and leaves the rest to the next. */
    public boolean addShared(Runnable resume) {
        return add(() -> {
            resume.run();
            resumesNext = chargedNanos <= Inbox.SLICE_NANOS;
        });
    }

    /** Like {@link #add}, for a connection that resumes with a large frame. */
    boolean addLarge(Runnable resume) {
        return add(() -> {
            if (paused) {
                postponed.add(resume);
            } else {
                resume.run();
            }
        });
    }

    /** Returns whether the slice that all connections share is used up. */
    public boolean isSpent() {
        return paused || chargedNanos > Inbox.SLICE_NANOS;
    }

    boolean isLong() {
        return waiting.size() >= LONG_QUEUE;
    }

    /** Counts time against a slice that all connections share. The next resumption begins a new slice. */
    public void charge(long nanos) {
        chargedNanos += nanos;
        if (isSpent() && waiting.isEmpty()) {
            addShared(() -> {});
        }
        if (nanos > SLOW_FRAME_NANOS && !paused && !loop.isShuttingDown()) {
            // A small request needs several passes, and would otherwise wait for a slow frame in each of them.
            paused = true;
            var unused = loop.schedule(this::endPause, Math.min(nanos, MAX_PAUSE_NANOS), TimeUnit.NANOSECONDS);
        }
    }

    private void endPause() {
        paused = false;
        if (!postponed.isEmpty()) {
            // A spent slice keeps new frames from overtaking these.
            chargedNanos = 2 * Inbox.SLICE_NANOS;
        }
        postponed.forEach(this::addLarge);
        postponed.clear();
    }

    /**
     * Schedules the next resumption. A scheduled task runs after the next poll of the sockets, whereas a plain task
     * would run before it.
     */
    private boolean schedule() {
        try {
            if (!scheduled) {
                var unused = loop.schedule(this::resumeFirst, 0, TimeUnit.MILLISECONDS);
                scheduled = true;
            }
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    private void resumeFirst() {
        chargedNanos = 0;
        try {
            do {
                resumesNext = false;
                waiting.remove().run();
            } while (resumesNext && !waiting.isEmpty());
        } finally {
            scheduled = false;
            if (!waiting.isEmpty()) {
                schedule();
            }
        }
    }
}
