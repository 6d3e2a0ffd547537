package io.ringmq.console.api;

import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.Phrase;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Shared and exclusive locks on the names of the objects that this node is changing. Thread-safe. */
final class ChangeLocks {
    private static final int EXCLUSIVE = -1;

    private final long maxWaitMs;
    private final Lock lock = new ReentrantLock();
    private final Condition released = lock.newCondition();

    /** The number of changes that share each name, or {@link #EXCLUSIVE}. The number of worker threads bounds it. */
    private final Map<String, Integer> holders = new HashMap<>();

    ChangeLocks(long maxWaitMs) {
        this.maxWaitMs = maxWaitMs;
    }

    /**
     * Runs a change while it holds all the names.
     *
     * @throws ApiException "busy" if they do not become free in time; the change has not run then
     */
    <T extends @Nullable Object> T run(Set<String> names, boolean exclusive, Supplier<T> change) {
        acquire(names, exclusive);
        try {
            return change.get();
        } finally {
            release(names);
        }
    }

    private void acquire(Set<String> names, boolean exclusive) {
        lock.lock();
        try {
            long leftNanos = TimeUnit.MILLISECONDS.toNanos(maxWaitMs);
            while (names.stream().anyMatch(name -> isTaken(name, exclusive))) {
                if (leftNanos <= 0) {
                    throw new ApiException(503, Phrase.BUSY.with());
                }
                leftNanos = released.awaitNanos(leftNanos);
            }
            names.forEach(name -> holders.merge(name, exclusive ? EXCLUSIVE : 1, Integer::sum));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ApiException(503, Phrase.BUSY.with());
        } finally {
            lock.unlock();
        }
    }

    private boolean isTaken(String name, boolean exclusive) {
        int held = holders.getOrDefault(name, 0);
        return held == EXCLUSIVE || (exclusive && held > 0);
    }

    private void release(Set<String> names) {
        lock.lock();
        try {
            names.forEach(name -> holders.computeIfPresent(name, (_, held) -> held > 1 ? held - 1 : null));
            released.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
