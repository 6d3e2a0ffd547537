package io.ringmq.broker.forward;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.ClientWorkers;
import io.ringmq.broker.time.Timer;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.transport.FairWindow;
import io.ringmq.remoting.transport.Origin;
import io.ringmq.remoting.transport.RequestSpec;
import java.time.Clock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Limits the batches that a follower has in flight to the leader for each client. The rest waits here, where it slows
 * the client's own connections instead of the connections that all clients share. Thread-safe.
 */
final class ForwardedBatches {
    /** A follower does not decode a batch, so it counts this many of its stored bytes as one message. */
    private static final int BYTES_PER_MESSAGE = 256;

    private final int maxMessages;
    private final Clock clock;
    private final Timer timer;
    /** The clients with sends that are waiting or counted. */
    private final Map<String, Client> clients = new ConcurrentHashMap<>();

    private record Client(FairWindow window, int sends) {}

    ForwardedBatches(int maxMessages, Clock clock, Timer timer) {
        this.maxMessages = maxMessages;
        this.clock = clock;
        this.timer = timer;
    }

    /** Returns whether a send is a batch, or would overtake one. */
    boolean appliesTo(Call call, Command send) {
        if (SendMessageHeader.isBatch(send)) {
            return true;
        }
        if (clients.isEmpty()) {
            return false;
        }
        Origin origin = ClientWorkers.originOf(call);
        Client client = clients.get(origin.client());
        return client != null && client.window.hasBacklog(origin);
    }

    /**
     * Forwards a send when its turn has come, or refuses it.
     *
     * @param forward receives the action that ends the counting of the send, and must run it once
     */
    void submit(Call call, Command send, Consumer<Runnable> forward, Runnable refuse) {
        Origin origin = ClientWorkers.originOf(call);
        boolean isBatch = SendMessageHeader.isBatch(send);
        long cost = isBatch ? 1 + RequestSpec.storedBytes(send) / BYTES_PER_MESSAGE : 0;
        FairWindow window = enter(origin);
        Runnable start = () -> {
            Runnable release = window.acquire(cost);
            forward.accept(() -> {
                release.run();
                leave(origin);
            });
        };
        if (window.isOpen()) {
            start.run();
            return;
        }
        // A single message is forwarded when it times out, so it must not time out before an earlier send.
        long maxWaitMs = send.isOneway() || !isBatch
                ? FairWindow.MAX_WAIT_MS
                : RequestSpec.of(send.code()).timeoutMs();
        window.await(origin, maxWaitMs, timedOut -> {
            if (isBatch && (timedOut || call.isAbandoned())) {
                leave(origin);
                refuse.run();
                return 0;
            }
            start.run();
            return cost;
        });
    }

    private FairWindow enter(Origin origin) {
        return clients.compute(
                        origin.client(),
                        (name, client) -> client == null
                                ? new Client(newWindow(), 1)
                                : new Client(client.window, client.sends + 1))
                .window;
    }

    private FairWindow newWindow() {
        return new FairWindow(
                maxMessages, clock::millis, timer.delayedBy(0), timer.delayedBy(FairWindow.CHECK_INTERVAL_MS));
    }

    private void leave(Origin origin) {
        clients.computeIfPresent(
                origin.client(),
                (name, client) -> client.sends == 1 ? null : new Client(client.window, client.sends - 1));
    }
}
