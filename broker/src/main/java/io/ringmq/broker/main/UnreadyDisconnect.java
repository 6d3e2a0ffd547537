package io.ringmq.broker.main;

import io.ringmq.broker.metrics.Readiness;
import io.ringmq.server.http.Problem;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the client connections of a replica that stays unready, for load balancers that keep them open. It does so
 * once each time that the replica loses its readiness, so that operators can connect again and repair it. A
 * planned stop does not count, because a reset would fail the requests that it drains.
 */
final class UnreadyDisconnect {
    /** The interval at which {@link #check} must be called, by one thread at a time. */
    static final long CHECK_INTERVAL_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(UnreadyDisconnect.class);

    private final int seconds;
    private final Supplier<@Nullable Problem> notReadyReason;
    private final Runnable disconnect;

    private boolean wasReady;
    private int failedChecks;

    UnreadyDisconnect(int seconds, Supplier<@Nullable Problem> notReadyReason, Runnable disconnect) {
        this.seconds = seconds;
        this.notReadyReason = notReadyReason;
        this.disconnect = disconnect;
    }

    void check() {
        Problem problem = notReadyReason.get();
        if (problem == null) {
            wasReady = true;
            failedChecks = 0;
        } else if (wasReady && !problem.code().equals(Readiness.STOPPING) && ++failedChecks > seconds) {
            wasReady = false;
            LOG.warn(
                    "ring {}: closing the client connections after {} s without readiness (unreadyDisconnectSec): {}",
                    problem.ring(),
                    seconds,
                    problem.reason());
            disconnect.run();
        }
    }
}
