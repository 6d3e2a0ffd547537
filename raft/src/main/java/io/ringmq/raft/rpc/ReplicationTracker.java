package io.ringmq.raft.rpc;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import io.ringmq.raft.rpc.TransportNodeOptions.EntrySource;
import io.ringmq.raft.stats.GroupStats;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far a group's entries have been sent to a peer. JRaft sends the next entries on the thread that delivers a
 * response. That is the event loop while the follower keeps up. For a lagging follower it is the peer's lane, because
 * the entries must be read from disk first.
 */
final class ReplicationTracker {

    /**
     * The number of requests in flight while entries come from disk. The follower stores one while the next is read.
     */
    private static final int IN_FLIGHT_FROM_DISK = 2;

    /** The lag from which a follower yields to producers. A follower that had a short pause catches up at once. */
    private static final long OLD_MS = 1_000;

    private final EntrySource entries;
    private final GroupStats stats;
    private final Runnable onResponse;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicLong inFlightBytes = new AtomicLong();
    private volatile long nextIndex;

    /**
     * Creates a tracker.
     *
     * @param stats has the age of the entries, and the pace for old ones
     * @param onResponse runs after JRaft has processed a response
     */
    ReplicationTracker(EntrySource entries, GroupStats stats, Runnable onResponse) {
        this.stats = stats;
        this.onResponse = onResponse;
        this.entries = entries;
    }

    /**
     * Returns the callback for a request that is about to be sent. Call this in the order in which the requests are
     * sent.
     */
    Callback track(AppendEntriesRequest request, InvokeCallback callback) {
        nextIndex = request.getPrevLogIndex() + request.getEntriesCount() + 1;
        return new Callback(callback, request.getData().size());
    }

    /** Returns whether this many bytes are in flight. The few requests of a catch-up may have any size. */
    boolean isWindowFull(long windowBytes) {
        return inFlight.get() > IN_FLIGHT_FROM_DISK && inFlightBytes.get() >= windowBytes;
    }

    /** The callback that receives the response to one request. */
    final class Callback implements InvokeCallback {
        private final InvokeCallback callback;
        private final int bytes;

        private Callback(InvokeCallback callback, int bytes) {
            this.bytes = bytes;
            this.callback = callback;
        }

        /** Records that the request was sent, so a response or a failure will follow. */
        void sent() {
            inFlight.incrementAndGet();
            inFlightBytes.addAndGet(bytes);
        }

        /**
         * Returns whether processing this response blocks only on locks that are held for microseconds. A rejection may
         * carry a new term, which must be saved first, and a task still running in the peer's lane may hold the
         * replicator's lock.
         */
        boolean canCompleteOnEventLoop(Object result) {
            return isSuccess(result)
                    && (!(callback.executor() instanceof BlockingLane lane) || lane.isIdle())
                    && entries.isInMemory(nextIndex);
        }

        private boolean isSuccess(@Nullable Object result) {
            return result instanceof AppendEntriesResponse response && response.getSuccess();
        }

        /** JRaft sends the next entries when it gets a response, so delaying the response paces the follower. */
        @Override
        public void complete(@Nullable Object result, @Nullable Throwable failure) {
            boolean isOld = isSuccess(result)
                    && !entries.isInMemory(nextIndex)
                    && stats.appends().lagMs(nextIndex - 1) >= OLD_MS;
            long delayMs = isOld ? stats.oldData().replicaDelayMs(ReplicationTracker.this, bytes) : 0;
            if (delayMs == 0) {
                completeNow(result, failure);
            } else {
                CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, executor())
                        .execute(() -> completeNow(result, failure));
            }
        }

        private void completeNow(@Nullable Object result, @Nullable Throwable failure) {
            int others = inFlight.decrementAndGet();
            inFlightBytes.addAndGet(-bytes);
            if (isSuccess(result) && !entries.isInMemory(nextIndex)) {
                int capacity = Math.max(0, IN_FLIGHT_FROM_DISK - others);
                entries.withReadAhead(nextIndex, capacity, () -> callback.complete(result, failure));
            } else {
                callback.complete(result, failure);
            }
            onResponse.run();
        }

        @Override
        public Executor executor() {
            return callback.executor();
        }
    }
}
