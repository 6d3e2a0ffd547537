package io.ringmq.remoting.transport;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** A {@link FairWindow} for each client that has requests waiting or in flight. Thread-safe. */
public final class ClientWindows {
    private final Supplier<FairWindow> newWindow;
    private final Map<String, Client> clients = new ConcurrentHashMap<>();

    private record Client(FairWindow window, int requests) {}

    /** A request that counts in its client's window. */
    @FunctionalInterface
    public interface Request {
        /**
         * Starts or refuses the request, and returns the cost to charge to its connection.
         *
         * @param timedOut true if the request has waited too long
         * @param release removes the request from the window; must run exactly once, even after a refusal
         */
        long run(boolean timedOut, Runnable release);
    }

    public ClientWindows(Supplier<FairWindow> newWindow) {
        this.newWindow = newWindow;
    }

    /** Returns whether a new request would overtake an earlier one of its connection. */
    public boolean hasBacklog(Origin origin) {
        Client client = clients.get(origin.client());
        return client != null && client.window.hasBacklog(origin);
    }

    /** Runs a request on this thread if the window is open, and otherwise {@linkplain FairWindow#await queues} it. */
    public void submit(Origin origin, long cost, long maxWaitMs, Request request) {
        FairWindow window = enter(origin);
        FairWindow.Request counted = timedOut -> {
            Runnable release = window.acquire(cost);
            return request.run(timedOut, () -> {
                release.run();
                leave(origin);
            });
        };
        if (window.isOpen()) {
            counted.run(false);
        } else {
            window.await(origin, maxWaitMs, counted);
        }
    }

    private FairWindow enter(Origin origin) {
        return clients.compute(
                        origin.client(),
                        (name, client) -> client == null
                                ? new Client(newWindow.get(), 1)
                                : new Client(client.window, client.requests + 1))
                .window;
    }

    private void leave(Origin origin) {
        clients.computeIfPresent(
                origin.client(),
                (name, client) -> client.requests == 1 ? null : new Client(client.window, client.requests - 1));
    }
}
