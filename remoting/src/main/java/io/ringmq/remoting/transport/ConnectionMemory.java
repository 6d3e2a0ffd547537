package io.ringmq.remoting.transport;

import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The memory pools that the connections of one server or one client share, and counters of how often each limit was
 * reached. Thread-safe.
 */
final class ConnectionMemory {
    /** A client chooses its peers, so the limits per connection suffice. */
    private static final long UNBOUNDED = Long.MAX_VALUE / 2;

    private static final long MIN_PARTIAL_FRAME_BYTES = 1 << 20;

    private final SharedMemoryPool requests;
    private final AtomicLong portBytes = new AtomicLong();
    private final SharedMemoryPool waiting;
    private final SharedMemoryPool unsent;
    private final SlowPeers slowPeers = new SlowPeers();
    private final long partialFrameBytesPerLoop;
    private final Map<EventLoop, PartialFramePool> partialFrames = new ConcurrentHashMap<>();
    private final Map<EventLoop, YieldQueue> yielded = new ConcurrentHashMap<>();
    private final Map<EventLoop, YieldQueue> yieldedForwarders = new ConcurrentHashMap<>();
    private final Map<EventLoop, YieldQueue> yieldedExpensive = new ConcurrentHashMap<>();
    private final AtomicLongArray limitCounters = new AtomicLongArray(ServerLimit.values().length);

    private ConnectionMemory(SharedMemoryPool requests, EventLoops loops) {
        this.requests = requests;
        waiting = loops.limits().waiting();
        unsent = loops.limits().unsent();
        long bytesPerServer = requests.maxBytes() / 8 / loops.limits().serversPerRequestPool();
        partialFrameBytesPerLoop = Math.max(MIN_PARTIAL_FRAME_BYTES, bytesPerServer / loops.threads());
    }

    static ConnectionMemory ofServer(ServerOptions options, EventLoops loops) {
        return new ConnectionMemory(loops.limits().requests(options.maxInFlightBytes()), loops);
    }

    static ConnectionMemory ofClient(EventLoops loops) {
        return new ConnectionMemory(new SharedMemoryPool(UNBOUNDED), loops);
    }

    /** Returns the pool for in-flight requests and for large frames that are still arriving. */
    SharedMemoryPool requests() {
        return requests;
    }

    /** Returns the bytes that this port holds in the pool for requests, which other ports may share. */
    AtomicLong portBytes() {
        return portBytes;
    }

    /** Returns the process-wide pool for long polls. */
    SharedMemoryPool waiting() {
        return waiting;
    }

    /** Returns the process-wide pool for unsent bytes and for reservations for responses. */
    SharedMemoryPool unsent() {
        return unsent;
    }

    SlowPeers slowPeers() {
        return slowPeers;
    }

    PartialFramePool partialFramesOn(EventLoop loop) {
        return partialFrames.computeIfAbsent(loop, any -> new PartialFramePool(partialFrameBytesPerLoop));
    }

    YieldQueue yieldedOn(EventLoop loop) {
        return yielded.computeIfAbsent(loop, YieldQueue::new);
    }

    /**
     * Returns the queue for the connections on which other nodes forward small requests. Each carries the requests of
     * many clients, which must not all wait for a round of the busy connections.
     */
    YieldQueue yieldedForwardersOn(EventLoop loop) {
        return yieldedForwarders.computeIfAbsent(loop, YieldQueue::new);
    }

    /**
     * Returns the queue for the connections with a small but {@linkplain InboundFrame#isExpensive expensive} frame.
     * Ordinary heartbeats are among those, and must not wait for large frames.
     */
    YieldQueue yieldedExpensiveOn(EventLoop loop) {
        return yieldedExpensive.computeIfAbsent(loop, YieldQueue::new);
    }

    @SuppressWarnings("EnumOrdinal")
    void recordLimitReached(ServerLimit limit) {
        limitCounters.incrementAndGet(limit.ordinal());
    }

    @SuppressWarnings("EnumOrdinal")
    long timesReached(ServerLimit limit) {
        return limitCounters.get(limit.ordinal());
    }
}
