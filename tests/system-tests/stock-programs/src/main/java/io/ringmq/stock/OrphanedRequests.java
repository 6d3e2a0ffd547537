package io.ringmq.stock;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.remoting.netty.NettyRemotingAbstract;
import org.apache.rocketmq.remoting.netty.ResponseFuture;

/**
 * Reports the event {@code orphaned}, with the {@code client} id, while a client of this process waits for a response on
 * a connection that it knows to be closed. Stock clients can miss the end of a connection if a write notices it first.
 * Their pulls then wait until they time out.
 */
final class OrphanedRequests {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final Field clients = MQClientManager.class.getDeclaredField("factoryTable");
    private final Field pending = NettyRemotingAbstract.class.getDeclaredField("responseTable");

    /** The name of this field differs between releases. */
    private final Field channel = Arrays.stream(ResponseFuture.class.getDeclaredFields())
            .filter(field -> field.getType().getSimpleName().equals("Channel"))
            .findFirst()
            .orElseThrow();

    private final Method isOpen = channel.getType().getMethod("isOpen");
    private final Events events;

    private OrphanedRequests(Events events) throws ReflectiveOperationException {
        this.events = events;
        Field.setAccessible(new Field[] {clients, pending, channel}, true);
    }

    static void watch(Events events) throws ReflectiveOperationException {
        Thread thread = new Thread(new OrphanedRequests(events)::run, "orphaned-requests");
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        Set<Object> closed = Set.of();
        while (true) {
            LockSupport.parkNanos(INTERVAL_NS);
            try {
                closed = report(closed);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Returns the requests on closed connections. Only those that were there before count, since a client needs a moment to fail them. */
    private Set<Object> report(Set<Object> before) throws ReflectiveOperationException {
        Set<Object> closed = new HashSet<>();
        for (Object value : ((Map<?, ?>) clients.get(MQClientManager.getInstance())).values()) {
            MQClientInstance client = (MQClientInstance) value;
            Object remoting = client.getMQClientAPIImpl().getRemotingClient();
            for (Object request : ((Map<?, ?>) pending.get(remoting)).values()) {
                if (isOpen.invoke(channel.get(request)).equals(false)) {
                    closed.add(request);
                    if (before.contains(request)) {
                        events.emit("orphaned", "client", client.getClientId());
                    }
                }
            }
        }
        return closed;
    }
}
