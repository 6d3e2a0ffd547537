package io.ringmq.bench.load.zone;

import java.net.InetAddress;
import java.util.Optional;

/**
 * Where a client is. A thread is at one place or at none, and the threads that it starts are at the same: that puts a client
 * library with all its threads into a zone, without its help.
 *
 * @param address that its connections come from
 */
public record Place(String zone, InetAddress address) {
    private static final ThreadLocal<Place> OF_THREAD = new InheritableThreadLocal<>();

    /** The place of this thread. */
    public static Optional<Place> current() {
        return Optional.ofNullable(OF_THREAD.get());
    }

    /** Moves this thread here. */
    void enter() {
        OF_THREAD.set(this);
    }
}
