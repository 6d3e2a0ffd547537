package io.ringmq.broker.pull;

import io.ringmq.broker.config.LiveKey;
import java.util.Map;

/**
 * The limits on one pull.
 *
 * @param maxMessages the maximum number of messages in a response
 * @param maxBytes the maximum size of the messages in a response, except that one message is always sent
 * @param maxScanned the number of queue entries scanned for a filter before the client gets an intermediate response
 * @param maxHoldMs the longest time to wait for messages; stock clients time out after 30 s
 * @param stock the limits on a response to a stock client
 * @param farBehindBytes the distance from the end of the log at which a reader is redirected to another replica
 */
public record PullLimits(
        int maxMessages, int maxBytes, int maxScanned, long maxHoldMs, ResponseLimits stock, long farBehindBytes) {
    /**
     * The limits on a response. A stock client that requests more messages gets as many as a stock broker would send,
     * or as the ring's settings allow. The byte limit of stock brokers, 256 KiB, is not used, because it would halve
     * the throughput of 4.9 clients with large messages.
     */
    public record ResponseLimits(int maxMessages, int maxBytes) {}

    public static PullLimits defaults() {
        return new PullLimits(1024, 1 << 20, 4096, 25_000, new ResponseLimits(32, 1 << 20), 1L << 30);
    }

    /**
     * Returns the limits on the response to one pull.
     *
     * @param changes the ring's changed settings; see {@link LiveKey}
     */
    ResponseLimits responseLimits(PullRequest.Size requested, Map<String, String> changes) {
        return requested.exact() ? new ResponseLimits(maxMessages, maxBytes) : stockResponseLimits(changes);
    }

    /** Returns the limits on the response to a stock client that specifies none. */
    public ResponseLimits stockResponseLimits(Map<String, String> changes) {
        return new ResponseLimits(
                LiveKey.PULL_MESSAGES.effectiveValue(changes, stock.maxMessages),
                LiveKey.PULL_BYTES.effectiveValue(changes, stock.maxBytes));
    }

    /** Returns these limits with another distance at which a reader is redirected. */
    public PullLimits withFarBehindBytes(long bytes) {
        return new PullLimits(maxMessages, maxBytes, maxScanned, maxHoldMs, stock, bytes);
    }
}
