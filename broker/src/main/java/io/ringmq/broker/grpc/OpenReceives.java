package io.ringmq.broker.grpc;

import io.ringmq.broker.feature.Outcome;
import io.ringmq.broker.feature.Refusal;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** Counts the work on popped messages that a node finishes before it stops: they would stay hidden without it. Thread-safe. */
final class OpenReceives {
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final AtomicInteger count = new AtomicInteger();
    private final AtomicBoolean areRefused = new AtomicBoolean();

    /** Counts a receive until its {@link #end}; false if none may begin. */
    boolean admit() {
        begin();
        if (areRefused()) {
            end();
            return false;
        }
        return true;
    }

    /** The same outcome, which ends a receive when it has been told. */
    <T> Outcome<T> ending(Outcome<T> outcome) {
        return new Outcome<>() {
            @Override
            public void done(T result) {
                endAfter(() -> outcome.done(result));
            }

            @Override
            public void refused(Refusal refusal) {
                endAfter(() -> outcome.refused(refusal));
            }

            @Override
            public void unknown(String why) {
                endAfter(() -> outcome.unknown(why));
            }

            @Override
            public void failed(RuntimeException failure) {
                endAfter(() -> outcome.failed(failure));
            }
        };
    }

    private void endAfter(Runnable telling) {
        telling.run();
        end();
    }

    /** Counts what follows from a receive, until its {@link #end}. */
    void begin() {
        count.incrementAndGet();
    }

    void end() {
        count.decrementAndGet();
    }

    /** No further receive may begin; false if that was so before. */
    boolean refuse() {
        return !areRefused.getAndSet(true);
    }

    boolean areRefused() {
        return areRefused.get();
    }

    /** Blocks until nothing is open, or until an uptime. */
    void awaitNone(LongSupplier uptimeMs, long untilMs) {
        while (count.get() > 0 && uptimeMs.getAsLong() < untilMs) {
            LockSupport.parkNanos(LOOK_NS);
        }
    }
}
