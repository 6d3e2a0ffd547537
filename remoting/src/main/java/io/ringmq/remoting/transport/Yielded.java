package io.ringmq.remoting.transport;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The connections of one event loop that have used up their time slice, each at most once. One of them resumes in each pass, so
 * the others wait for one slice, however many connections are busy. Confined to the loop.
 */
public final class Yielded {
    private final EventLoop loop;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean scheduled;

    public Yielded(EventLoop loop) {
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

    /** A scheduled task runs after the next look at the sockets; a plain one would run before. */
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
