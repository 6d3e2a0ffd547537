package io.ringmq.remoting.transport;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A two-level start-time fair queue. The next task comes from the least-charged connection of the least-charged client.
 * The tasks of a connection keep their order. Idle time earns no credit. Not thread-safe.
 */
final class FairQueue {
    /**
     * The charge for every task, in addition to the bytes that it reads. Reading this many bytes takes about as long as
     * the smallest request.
     */
    static final long BASE_CHARGE = 32 << 10;

    /**
     * The maximum number of idle connections whose charges are retained, so that a connection with one request at a
     * time is charged too.
     */
    static final int MAX_IDLE = 2_048;

    private final Share root = new Share("", null);

    /** The idle connections, the longest idle first. */
    private final Set<Share> idle = new LinkedHashSet<>();

    private long arrivals;

    /** A queued or running task. */
    static final class Task {
        final Runnable work;
        final boolean admitted;
        private final Share connection;

        private Task(Runnable work, boolean admitted, Share connection) {
            this.work = work;
            this.admitted = admitted;
            this.connection = connection;
        }
    }

    /** @param admitted whether the task continues a request that was admitted before; {@link #newRequests} does not count it */
    Task add(Origin origin, Runnable work, boolean admitted) {
        Share client = root.child(origin.client());
        Share connection = client.child(origin.connection());
        idle.remove(connection);
        Task task = new Task(work, admitted, connection);
        connection.tasks.add(task);
        connection.newRequests += admitted ? 0 : 1;
        if (connection.tasks.size() == 1) {
            if (client.ready.isEmpty()) {
                enqueue(client);
            }
            enqueue(connection);
        }
        return task;
    }

    /** Returns the number of queued new requests of a connection. */
    int newRequests(Origin origin) {
        Share connection = find(origin);
        return connection == null ? 0 : connection.newRequests;
    }

    /** Returns whether a connection has a queued or running task. */
    boolean isActive(Origin origin) {
        Share connection = find(origin);
        return connection != null && !idle.contains(connection);
    }

    private @Nullable Share find(Origin origin) {
        Share client = root.children.get(origin.client());
        return client == null ? null : client.children.get(origin.connection());
    }

    /** Removes a queued task before its turn. It counts as running until {@link #finish} is called. */
    void remove(Task task) {
        Share connection = task.connection;
        connection.tasks.remove(task);
        connection.newRequests -= task.admitted ? 0 : 1;
        connection.running++;
        if (connection.tasks.isEmpty()) {
            Share client = connection.parent();
            client.ready.remove(connection);
            if (client.ready.isEmpty()) {
                root.ready.remove(client);
            }
        }
    }

    /** Returns the next task, for which {@link #finish} must be called, or null if the queue is empty. */
    @Nullable
    Task poll() {
        Share client = root.ready.pollFirst();
        if (client == null) {
            return null;
        }
        Share connection = Objects.requireNonNull(client.ready.pollFirst());
        Task task = connection.tasks.remove();
        connection.newRequests -= task.admitted ? 0 : 1;
        connection.running++;
        start(connection, !connection.tasks.isEmpty());
        start(client, !client.ready.isEmpty());
        return task;
    }

    /** Charges a task's usage to its client and its connection. */
    void finish(Task task, long used) {
        Share connection = task.connection;
        charge(connection, used);
        charge(connection.parent(), used);
        connection.running--;
        if (connection.running == 0 && connection.tasks.isEmpty()) {
            idle.add(connection);
            if (idle.size() > MAX_IDLE) {
                evictLongestIdle();
            }
        }
    }

    private void start(Share share, boolean hasMore) {
        share.parent().virtualTime = Math.max(share.parent().virtualTime, share.charged);
        share.charged += BASE_CHARGE;
        if (hasMore) {
            enqueue(share);
        }
    }

    private void enqueue(Share share) {
        share.charged = Math.max(share.charged, share.parent().virtualTime);
        share.arrival = arrivals++;
        share.parent().ready.add(share);
    }

    private static void charge(Share share, long used) {
        boolean waits = share.parent().ready.remove(share);
        share.charged += used;
        if (waits) {
            share.parent().ready.add(share);
        }
    }

    private void evictLongestIdle() {
        Iterator<Share> longest = idle.iterator();
        Share connection = longest.next();
        longest.remove();
        Share client = connection.parent();
        client.children.remove(connection.name);
        if (client.children.isEmpty()) {
            root.children.remove(client.name);
        }
    }

    /** The root, a client or a connection. */
    private static final class Share implements Comparable<Share> {
        final String name;
        final Map<String, Share> children = new HashMap<>();

        /** The children with queued tasks. */
        final TreeSet<Share> ready = new TreeSet<>();

        final Deque<Task> tasks = new ArrayDeque<>(2);
        private final @Nullable Share parent;

        /** The charges of the child that started last. A child that was idle continues from here. */
        long virtualTime;

        long charged;
        long arrival;
        int newRequests;
        int running;

        Share(String name, @Nullable Share parent) {
            this.name = name;
            this.parent = parent;
        }

        Share parent() {
            return Objects.requireNonNull(parent);
        }

        Share child(String childName) {
            return children.computeIfAbsent(childName, any -> new Share(childName, this));
        }

        @Override
        public int compareTo(Share other) {
            return charged == other.charged
                    ? Long.compare(arrival, other.arrival)
                    : Long.compare(charged, other.charged);
        }
    }
}
