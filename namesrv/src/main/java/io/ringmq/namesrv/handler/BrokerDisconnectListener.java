package io.ringmq.namesrv.handler;

import io.ringmq.namesrv.route.LiveRoutes;
import io.ringmq.remoting.transport.Connection;
import io.ringmq.remoting.transport.ConnectionListener;
import java.util.HashSet;
import java.util.Set;

/**
 * Notifies the route table of closed connections. Each change copies the table, so the connections that close in one
 * pass of an event loop share a change. Thread-safe.
 */
public final class BrokerDisconnectListener implements ConnectionListener {
    private final LiveRoutes routes;
    private Set<String> closed = new HashSet<>();

    public BrokerDisconnectListener(LiveRoutes routes) {
        this.routes = routes;
    }

    @Override
    public void opened(Connection connection) {}

    @Override
    public void closed(Connection connection) {
        routes.refusals().connectionClosed(connection.id());
        if (add(connection.id())) {
            connection.afterReadPass(() -> routes.apply((table, nowMs) -> table.connectionsClosed(takeAll(), nowMs)));
        }
    }

    /** Returns whether this is the first connection of the next change. */
    private synchronized boolean add(String id) {
        return closed.add(id) && closed.size() == 1;
    }

    private synchronized Set<String> takeAll() {
        Set<String> taken = closed;
        closed = new HashSet<>();
        return taken;
    }
}
