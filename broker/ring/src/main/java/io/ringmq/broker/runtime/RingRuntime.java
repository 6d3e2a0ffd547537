package io.ringmq.broker.runtime;

import io.ringmq.broker.budget.Capacity;
import io.ringmq.broker.budget.WriteGate;
import io.ringmq.broker.call.ClientWorkers;
import io.ringmq.broker.cluster.Nameservers;
import io.ringmq.broker.cluster.Peers;
import io.ringmq.broker.time.Moderation;
import io.ringmq.broker.time.MonotonicClock;
import io.ringmq.broker.time.Timer;
import io.ringmq.remoting.message.UniqueMessageIds;
import java.time.Clock;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The services that the process provides to a ring. All are thread-safe and outlive the ring.
 *
 * @param uptimeMs a monotonic clock in milliseconds
 * @param timer runs short tasks after a delay
 * @param executor runs the duties of the leader and the node, such as timers, expiry and revivals, off the Raft and
 *     network threads. It must not reject tasks. Never use it for a client's request, which would bypass the scheduler
 * @param workers run the later steps of clients' requests
 * @param moderation decides how long work may wait for a larger batch; each ring has its own
 * @param random chooses queues
 * @param uniqueIds generates ids for messages whose client set none
 * @param gate decides whether this node accepts writes
 * @param capacity the ring's share of heap and disk
 * @param nameservers the nameservers that the ring registers with
 * @param peers the client ports of the other replicas
 * @param backup where the ring is backed up, or null
 * @param archive where the ring archives its topics, or null
 */
public record RingRuntime(
        Clock clock,
        LongSupplier uptimeMs,
        Timer timer,
        Executor executor,
        ClientWorkers workers,
        Moderation moderation,
        RandomGenerator random,
        UniqueMessageIds uniqueIds,
        WriteGate gate,
        Capacity capacity,
        Nameservers nameservers,
        Peers peers,
        @Nullable BackupTarget backup,
        @Nullable ArchiveTarget archive) {
    /**
     * Returns a monotonic clock for durations and timeouts. Use {@code clock} for timestamps that are reported to
     * others.
     */
    public Clock monotonicClock() {
        return new MonotonicClock(uptimeMs);
    }
}
