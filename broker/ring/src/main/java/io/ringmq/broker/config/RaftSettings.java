package io.ringmq.broker.config;

import io.ringmq.server.settings.Settings;

/**
 * The settings for elections, batching and compression.
 *
 * @param electionTimeoutMs the time without contact with the leader after which a follower starts an election
 * @param maxElectionTimeoutMs the limit up to which that time rises after pauses
 * @param electionJitterMs the random extra delay before an election
 * @param heartbeatsPerElectionTimeout heartbeats within one election timeout
 * @param maxBatchBytes the maximum size of one batch of requests
 * @param maxBatchesInFlight batches in flight per ring
 * @param maxBatchDelayMs the longest wait for a larger batch on a saturated node; 0 if batching is tuned by hand
 * @param compressBetweenZones whether connections to nodes in other zones are compressed
 */
public record RaftSettings(
        int electionTimeoutMs,
        int maxElectionTimeoutMs,
        int electionJitterMs,
        int heartbeatsPerElectionTimeout,
        int maxBatchBytes,
        int maxBatchesInFlight,
        int maxBatchDelayMs,
        boolean compressBetweenZones) {

    private static final int MAX_BATCH_DELAY_MS = 30;

    static RaftSettings of(Settings values) {
        int timeoutMs = values.get(Keys.ELECTION_TIMEOUT_MS);
        boolean fixed = values.isGiven(Keys.ELECTION_TIMEOUT_MS) && !values.isGiven(Keys.MAX_ELECTION_TIMEOUT_MS);
        return new RaftSettings(
                timeoutMs,
                fixed ? timeoutMs : Math.max(timeoutMs, values.get(Keys.MAX_ELECTION_TIMEOUT_MS)),
                values.get(Keys.ELECTION_JITTER_MS),
                values.get(Keys.HEARTBEATS_PER_TIMEOUT),
                Math.toIntExact(values.get(Keys.MAX_BATCH_BYTES)),
                values.get(Keys.MAX_BATCHES_IN_FLIGHT),
                values.isGiven(Keys.MAX_BATCHES_IN_FLIGHT) ? 0 : MAX_BATCH_DELAY_MS,
                values.get(Keys.COMPRESS_BETWEEN_ZONES));
    }
}
