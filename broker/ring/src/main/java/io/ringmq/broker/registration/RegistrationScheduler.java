package io.ringmq.broker.registration;

import io.ringmq.broker.time.Timer;
import io.ringmq.remoting.transport.Timeouts;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the registrations with one nameserver. At most one is in flight. One that is requested meanwhile runs
 * afterwards, so the nameserver receives the latest state last.
 */
final class RegistrationScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(RegistrationScheduler.class);
    private static final long INTERVAL_MS = 30_000;
    private static final long SOON_MS = 20;
    private static final long RETRY_MS = 1_000;

    /** A connection to a lost host stays open, even when another host has taken over its address. */
    private static final int TIMEOUTS_PER_CONNECTION = 3;

    private final String address;
    private final Supplier<CompletableFuture<Void>> register;
    private final Runnable disconnect;
    private final Timer timer;
    private Timer.@Nullable Timeout next;
    /** Completes when the registration in flight ends. */
    private CompletableFuture<Void> current = new CompletableFuture<>();
    /** Completes when the next registration ends. */
    private CompletableFuture<Void> following = new CompletableFuture<>();

    private boolean soonScheduled;
    private boolean inFlight;
    private boolean again;
    /**
     * True if something changed after the registration in flight was built, so that another must follow even if it
     * succeeds.
     */
    private boolean outdated;

    private boolean stopped;
    private boolean refused;
    private int timeoutsInARow;

    /**
     * True if the connection was replaced since the last success. A nameserver that was frozen may read the old
     * connection last, and drop this replica at its end, so one more registration follows.
     */
    private boolean disconnected;

    /** The reason why the last registration failed, or null if it succeeded. */
    private @Nullable String failing;

    RegistrationScheduler(
            String address, Supplier<CompletableFuture<Void>> register, Runnable disconnect, Timer timer) {
        this.address = address;
        this.register = register;
        this.disconnect = disconnect;
        this.timer = timer;
    }

    /** Registers immediately, or right after the registration in flight. */
    void registerNow() {
        synchronized (this) {
            if (stopped || inFlight) {
                again = true;
                return;
            }
            inFlight = true;
            again = false;
            soonScheduled = false;
            current = following;
            following = new CompletableFuture<>();
            cancelNext();
        }
        register.get().whenComplete((nothing, failure) -> onResponse(failure));
    }

    /**
     * Registers like {@link #registerNow}.
     *
     * @return a future that completes when that registration succeeds or fails, or immediately if the nameserver was
     *     down last time
     */
    CompletableFuture<Void> registerAsync() {
        CompletableFuture<Void> done;
        synchronized (this) {
            done = failing != null || stopped ? CompletableFuture.completedFuture(null) : following;
        }
        registerNow();
        return done;
    }

    /**
     * Registers after a short delay, coalescing several calls. A nameserver that is down is updated by the next retry.
     */
    synchronized void registerSoon() {
        if (failing != null) {
            outdated = inFlight;
        } else if (!soonScheduled) {
            soonScheduled = true;
            schedule(SOON_MS);
        }
    }

    String address() {
        return address;
    }

    /** Returns why the last registration failed, or null if it succeeded. */
    synchronized @Nullable String failure() {
        return failing;
    }

    synchronized void stop() {
        stopped = true;
        cancelNext();
    }

    private void onResponse(@Nullable Throwable failure) {
        boolean registered = failure == null;
        boolean repeat;
        boolean silent;
        CompletableFuture<Void> done;
        synchronized (this) {
            done = current;
            inFlight = false;
            repeat = again;
            report(failure instanceof CompletionException ? failure.getCause() : failure);
            if (!repeat && !soonScheduled) {
                schedule(!registered ? RETRY_MS : outdated ? SOON_MS : disconnected ? RETRY_MS : INTERVAL_MS);
                disconnected &= !registered || outdated;
            }
            outdated = false;
            timeoutsInARow = Timeouts.isTimeout(failure) ? timeoutsInARow + 1 : 0;
            silent = timeoutsInARow == TIMEOUTS_PER_CONNECTION;
            if (silent) {
                timeoutsInARow = 0;
                disconnected = true;
            }
        }
        if (silent) {
            disconnect.run();
        }
        done.complete(null);
        if (repeat) {
            registerNow();
        }
    }

    /** Logs changes of the result. A nameserver that was down and then refuses is logged a second time. */
    private void report(@Nullable Throwable failure) {
        boolean refusal = failure instanceof NameserverSession.RegistrationRejectedException;
        String reason = failure == null ? null : refusal ? failure.getMessage() : failure.toString();
        if (reason == null && failing != null) {
            LOG.info("registered with nameserver {} again", address);
        } else if (reason != null && !stopped && (failing == null || (refusal && !refused))) {
            LOG.warn("cannot register with nameserver {}, trying again every second: {}", address, reason);
        }
        failing = reason;
        refused = refusal;
    }

    private void schedule(long delayMs) {
        cancelNext();
        if (!stopped) {
            next = timer.after(delayMs, this::registerNow);
        }
    }

    private void cancelNext() {
        if (next != null) {
            next.cancel();
            next = null;
        }
    }
}
