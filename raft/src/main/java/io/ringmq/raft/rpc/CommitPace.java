package io.ringmq.raft.rpc;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.function.LongSupplier;

/**
 * Has a follower apply its entries in runs. Each request of a busy leader commits one more entry, which would wake the apply thread
 * and write the state for that one. No producer waits for this: entries are stored and acknowledged at once. Hearing late of a
 * commit is always safe. Thread-safe; a race lets one commit more pass.
 */
final class CommitPace {
    static final long INTERVAL_NANOS = 10_000_000;

    private final LongSupplier nanoClock;
    private volatile long dueNanos;

    CommitPace(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        dueNanos = nanoClock.getAsLong();
    }

    /** The request, without its commit index if one has passed shortly before. Heartbeats keep it: read barriers wait for them. */
    AppendEntriesRequest paced(AppendEntriesRequest request) {
        if (request.getEntriesCount() == 0) {
            return request;
        }
        long nowNanos = nanoClock.getAsLong();
        if (nowNanos - dueNanos < 0) {
            return request.toBuilder().setCommittedIndex(0).build();
        }
        dueNanos = nowNanos + INTERVAL_NANOS;
        return request;
    }
}
