package io.ringmq.remoting.transport;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Ticker;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The I/O threads of a process. Its servers and clients share them and must be closed first. */
public final class EventLoops implements AutoCloseable {
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    private final EventLoopGroup group;
    private final int threads;
    private final ProcessLimits limits;
    private final Ticker pauseClock;
    private final AtomicLong connectionCount = new AtomicLong();
    private @Nullable PauseDetector pauses;

    /**
     * @param name prefix of the thread names
     * @param threads number of event loops
     */
    public EventLoops(String name, int threads) {
        this(name, threads, ProcessLimits.DEFAULT);
    }

    /** Creates loops whose servers and clients count against the given limits. */
    public EventLoops(String name, int threads, ProcessLimits limits) {
        this(name, threads, limits, Ticker.systemTicker());
    }

    /** @param pauseClock the clock by which the {@link PauseDetector} measures */
    EventLoops(String name, int threads, ProcessLimits limits, Ticker pauseClock) {
        this.threads = threads;
        this.limits = limits;
        this.pauseClock = pauseClock;
        group = new MultiThreadIoEventLoopGroup(
                threads, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
    }

    /** Returns one of the loops, for short tasks. Requests sent from it need no further thread handoff. */
    public Executor next() {
        return group.next();
    }

    /** Returns a throttled log for events that peers cause, using the clock of the loops. */
    public ThrottledLog throttledLog(Logger log) {
        return new ThrottledLog(
                log, () -> TimeUnit.NANOSECONDS.toMillis(group.ticker().nanoTime()));
    }

    /** Returns the detector of the process. The first call starts it, so that clients have none. */
    public synchronized PauseDetector pauses() {
        if (pauses == null) {
            pauses = new PauseDetector(() -> TimeUnit.NANOSECONDS.toMillis(pauseClock.nanoTime()));
            var unused = group.scheduleWithFixedDelay(pauses::tick, 0, PauseDetector.TICK_MS, TimeUnit.MILLISECONDS);
        }
        return pauses;
    }

    int threads() {
        return threads;
    }

    public ProcessLimits limits() {
        return limits;
    }

    /** Returns the Netty group for a server of another protocol, which must not shut it down. */
    public EventLoopGroup group() {
        return group;
    }

    /** Returns a connection id that is unique within the process. */
    public String nextConnectionId() {
        return "c" + connectionCount.incrementAndGet();
    }

    /** Stops the threads and waits for them, at most five seconds. */
    @Override
    public void close() {
        group.shutdownGracefully(0, CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }
}
