package io.ringmq.client.call;

import io.ringmq.client.internal.Internal;
import io.ringmq.remoting.cluster.QuotaRules;
import io.ringmq.remoting.transport.Timeouts;
import java.util.Set;

/**
 * The timeouts and retry rules of a call.
 *
 * @param timeoutMs the timeout of all attempts together
 * @param attemptTimeoutMs the time for a node to respond to one attempt, not counting time in transit
 * @param retriedCodes the response codes after which the call is retried
 * @param maxAttempts the number of attempts after which the last response is returned
 * @param transferTimeoutMs the timeout, from the start of the call, of an attempt that is still transferring bytes
 */
@Internal
public record CallLimits(
        long timeoutMs, long attemptTimeoutMs, Set<Integer> retriedCodes, int maxAttempts, long transferTimeoutMs) {
    /**
     * The default limit of attempts per call, which lasts for minutes without any reachable replica. See {@link
     * LeaderCall}.
     */
    public static final int MAX_ATTEMPTS = 4_096;

    /** The time that an attempt needs under a quota: the longest delay, and as much again for a busy node. */
    public static final long THROTTLED_ATTEMPT_MS = 2 * QuotaRules.MAX_DELAY_MS;

    public CallLimits {
        retriedCodes = Set.copyOf(retriedCodes);
    }

    /** Creates limits whose overall timeout also ends a transfer. */
    public CallLimits(long timeoutMs, long attemptTimeoutMs, Set<Integer> retriedCodes, int maxAttempts) {
        this(timeoutMs, attemptTimeoutMs, retriedCodes, maxAttempts, timeoutMs);
    }

    /** Creates limits with at most {@value #MAX_ATTEMPTS} attempts. */
    public CallLimits(long timeoutMs, long attemptTimeoutMs, Set<Integer> retriedCodes) {
        this(timeoutMs, attemptTimeoutMs, retriedCodes, MAX_ATTEMPTS);
    }

    /** Returns a copy whose attempts outlast the delay by a quota. */
    public CallLimits throttled() {
        long attemptMs = Math.max(attemptTimeoutMs, THROTTLED_ATTEMPT_MS);
        return new CallLimits(timeoutMs, attemptMs, retriedCodes, maxAttempts, transferTimeoutMs);
    }

    /** Returns a copy without a limit on attempts. */
    public CallLimits untilTimeout() {
        return new CallLimits(timeoutMs, attemptTimeoutMs, retriedCodes, Integer.MAX_VALUE, transferTimeoutMs);
    }

    /**
     * Returns a copy for a background call, which no application timeout bounds. A transfer in progress continues past
     * the timeout.
     */
    public CallLimits inBackground() {
        return new CallLimits(
                timeoutMs, attemptTimeoutMs, retriedCodes, maxAttempts, timeoutMs + Timeouts.MAX_TRANSFER_MS);
    }
}
