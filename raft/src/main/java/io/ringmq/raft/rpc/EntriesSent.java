package io.ringmq.raft.rpc;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import io.ringmq.raft.rpc.TransportNodeOptions.EntrySupply;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * How far the entries of a group have been sent to a peer. JRaft sends the next ones on the thread on which it hears of an
 * answer. That is the event loop as long as the follower keeps up; for one that lags they are read from the disk first, in the
 * lane of the peer.
 */
final class EntriesSent {

    /** So many requests are under way while the entries come from the disk: one is stored as the next is read. */
    private static final int IN_FLIGHT_FROM_DISK = 2;

    private final EntrySupply entries;
    private final Runnable answered;
    private final AtomicInteger unanswered = new AtomicInteger();
    private volatile long nextIndex;

    /** @param answered runs when JRaft has heard of an answer */
    EntriesSent(EntrySupply entries, Runnable answered) {
        this.answered = answered;
        this.entries = entries;
    }

    /** The callback of a request that is about to be sent; to be called in the order in which they are sent. */
    Callback with(AppendEntriesRequest request, InvokeCallback callback) {
        nextIndex = request.getPrevLogIndex() + request.getEntriesCount() + 1;
        return new Callback(callback);
    }

    /** Hears of the answer. */
    final class Callback implements InvokeCallback {
        private final InvokeCallback callback;

        private Callback(InvokeCallback callback) {
            this.callback = callback;
        }

        /** The request has left, and there will be an answer or a failure. */
        void sent() {
            unanswered.incrementAndGet();
        }

        /**
         * Whether hearing of this answer waits for nothing but locks that are held for microseconds. A refusal may name a new
         * term, which is saved first; and what the peer's lane still does may be holding the replicator.
         */
        boolean isPrompt(Object answer) {
            return isConsent(answer)
                    && (!(callback.executor() instanceof WaitingLane lane) || lane.isIdle())
                    && entries.isAtHand(nextIndex);
        }

        private boolean isConsent(@Nullable Object answer) {
            return answer instanceof AppendEntriesResponse response && response.getSuccess();
        }

        @Override
        public void complete(@Nullable Object result, @Nullable Throwable failure) {
            int others = unanswered.decrementAndGet();
            if (isConsent(result) && !entries.isAtHand(nextIndex)) {
                int room = Math.max(0, IN_FLIGHT_FROM_DISK - others);
                entries.readingAhead(nextIndex, room, () -> callback.complete(result, failure));
            } else {
                callback.complete(result, failure);
            }
            answered.run();
        }

        @Override
        public Executor executor() {
            return callback.executor();
        }
    }
}
