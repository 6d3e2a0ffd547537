package io.ringmq.broker.send;

import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.time.Timer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lowers the limit of idempotent producers when the ring's heap has shrunk, because the existing producers may run for
 * ever. Only the record that opens a producer carries the limit, so the leader opens one that nobody uses. Thread-safe.
 */
final class ProducerLimitUpdates {
    static final long INTERVAL_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(ProducerLimitUpdates.class);

    private final Proposals proposals;
    private final DeduplicationLimits limits;
    private final RingRuntime runtime;
    private Timer.@Nullable Timeout checks;

    ProducerLimitUpdates(Proposals proposals, DeduplicationLimits limits, RingRuntime runtime) {
        this.proposals = proposals;
        this.limits = limits;
        this.runtime = runtime;
    }

    /** Starts the checks, which end with the leadership. */
    synchronized void start() {
        if (checks == null) {
            checks = runtime.timer().every("the limit of producers", INTERVAL_MS, runtime.executor(), this::check);
        }
    }

    synchronized void stop() {
        if (checks != null) {
            checks.cancel();
            checks = null;
        }
    }

    private synchronized boolean leads() {
        if (!proposals.isLeader()) {
            stop();
        }
        return checks != null;
    }

    private void check() {
        if (leads() && limits.isProducerLimitTooHigh()) {
            SendCommand.Open opening = new SendCommand.Open(
                    proposals.clock().millis(), runtime.random().nextLong());
            proposals.propose(
                    List.of(limits.open(opening, "")),
                    Outcome.of(
                            results -> {}, reason -> LOG.debug("the limit of producers was not lowered: {}", reason)));
        }
    }
}
