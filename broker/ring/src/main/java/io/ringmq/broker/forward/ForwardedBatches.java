package io.ringmq.broker.forward;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.ClientWorkers;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.transport.ClientWindows;
import io.ringmq.remoting.transport.FairWindow;
import io.ringmq.remoting.transport.RequestSpec;
import java.util.function.Consumer;

/**
 * Limits the batches and steps that a follower has in flight to the leader for each client. The rest waits here, where it
 * slows the client's own connections instead of the connections that all clients share. Thread-safe.
 */
final class ForwardedBatches {
    /** A follower does not decode a batch, so it counts this many of its stored bytes as one message. */
    private static final int BYTES_PER_MESSAGE = 256;

    private final ClientWindows windows;

    ForwardedBatches(ClientWindows windows) {
        this.windows = windows;
    }

    /** Returns whether a request is a batch or a step, or would overtake one. */
    boolean appliesTo(Call call, Command send) {
        return RequestSpec.isBatchOrStep(send) || windows.hasBacklog(ClientWorkers.originOf(call));
    }

    /**
     * Forwards a send when its turn has come, or refuses it.
     *
     * @param forward receives the action that ends the counting of the send, and must run it once
     */
    void submit(Call call, Command send, Consumer<Runnable> forward, Runnable refuse) {
        boolean isBatch = RequestSpec.isBatchOrStep(send);
        long cost = isBatch ? 1 + RequestSpec.storedBytes(send) / BYTES_PER_MESSAGE : 0;
        // A single message is forwarded when it times out, so it must not time out before an earlier send.
        long maxWaitMs = send.isOneway() || !isBatch
                ? FairWindow.MAX_WAIT_MS
                : RequestSpec.of(send.code()).timeoutMs();
        windows.submit(ClientWorkers.originOf(call), cost, maxWaitMs, (timedOut, release) -> {
            if (isBatch && (timedOut || call.isAbandoned())) {
                release.run();
                refuse.run();
                return 0;
            }
            forward.accept(release);
            return cost;
        });
    }
}
