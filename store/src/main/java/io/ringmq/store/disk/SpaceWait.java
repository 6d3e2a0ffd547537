package io.ringmq.store.disk;

/** The pause of a thread before it repeats a write that has found the disk full. Thread-safe. */
public final class SpaceWait {
    /** The length of a pause. Nothing reports that another program has freed space. */
    public static final long PAUSE_MS = 500;

    private final Object monitor;
    private volatile boolean stopped;

    public SpaceWait() {
        this(new Object());
    }

    /** Creates an instance whose pauses release this monitor, if the thread holds it. */
    public SpaceWait(Object monitor) {
        this.monitor = monitor;
    }

    /** Pauses, and returns whether to try again. That is false once it is stopped or the thread is interrupted. */
    @SuppressWarnings("WaitNotInLoop") // the caller's write is the condition
    public boolean pause() {
        synchronized (monitor) {
            try {
                if (!stopped) {
                    monitor.wait(PAUSE_MS);
                }
                return !stopped;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
    }

    /** Makes the current pause, at its end, and all later ones give up. Never blocks. */
    public void stop() {
        stopped = true;
    }
}
