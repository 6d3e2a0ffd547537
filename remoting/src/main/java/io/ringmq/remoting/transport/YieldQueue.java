package io.ringmq.remoting.transport;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The queue of one event loop's connections that have used up their time slice, each at most once. One of them resumes
 * in each pass, so other connections wait for only one slice, however many are busy. Confined to the loop.
 */
public final class YieldQueue {
    private final EventLoop loop;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean scheduled;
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

    boolean isSpent() {
        return chargedNanos > Inbox.SLICE_NANOS;
    }

    /** Counts time against a slice that all connections share. The next resumption begins a new slice. */
    void charge(long nanos) {
        chargedNanos += nanos;
        if (isSpent() && waiting.isEmpty()) {
            add(() -> {});
        }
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
            waiting.remove().run();
        } finally {
            scheduled = false;
            if (!waiting.isEmpty()) {
                schedule();
            }
        }
    }
}
