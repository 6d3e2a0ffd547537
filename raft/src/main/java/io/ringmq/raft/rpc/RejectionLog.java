package io.ringmq.raft.rpc;

import io.netty.channel.Channel;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why connections were closed, at most a few times a minute, so that clients that reach the port cannot fill the
 * disk. Thread-safe.
 */
final class RejectionLog {

    private static final Logger LOG = LoggerFactory.getLogger(RejectionLog.class);
    private static final int MAX_LINES_PER_WINDOW = 10;
    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int MAX_UNKNOWN_PEERS = 64;
    private static final long UNKNOWN_PEER_NANOS = TimeUnit.HOURS.toNanos(1);

    private final LongSupplier nanoClock;

    /** When each unknown peer was last reported, by the hash of its names, the earliest first. */
    private final SequencedMap<Integer, Long> unknownPeers = new LinkedHashMap<>();

    private long windowStartNanos;
    private int logged;
    private long suppressed;

    RejectionLog(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.windowStartNanos = nanoClock.getAsLong();
    }

    void report(Channel channel, String reason) {
        long previouslySuppressed = tryAcquire();
        if (previouslySuppressed >= 0) {
            LOG.warn(
                    "Raft connection with {} closed: {}{}",
                    channel.remoteAddress(),
                    reason,
                    previouslySuppressed == 0
                            ? ""
                            : "; " + previouslySuppressed + " more were closed in the minute before");
        }
    }

    /** Reports a certificate of the cluster's authority that names no member. A node that waits to be added keeps showing one. */
    void reportUnknownPeer(Channel channel, String names) {
        if (isDue(names) && tryAcquire() >= 0) {
            LOG.info(
                    "Raft connections with {} are closed: its certificate names {}, where no ring has a member."
                            + " That is normal for a new node until 'ringmq admin add' adds it",
                    channel.remoteAddress(),
                    names);
        }
    }

    /** Returns whether an unknown peer has not been reported for an hour. */
    synchronized boolean isDue(String names) {
        long now = nanoClock.getAsLong();
        Long reported = unknownPeers.get(names.hashCode());
        if (reported != null && now - reported < UNKNOWN_PEER_NANOS) {
            return false;
        }
        unknownPeers.putLast(names.hashCode(), now);
        if (unknownPeers.size() > MAX_UNKNOWN_PEERS) {
            unknownPeers.pollFirstEntry();
        }
        return true;
    }

    /**
     * Returns a negative value if this report must be suppressed. Otherwise returns the number of reports suppressed in
     * the previous minute if this is the first of a new minute, or else 0.
     */
    synchronized long tryAcquire() {
        long now = nanoClock.getAsLong();
        long previouslySuppressed = 0;
        if (now - windowStartNanos >= WINDOW_NANOS) {
            previouslySuppressed = suppressed;
            windowStartNanos = now;
            logged = 0;
            suppressed = 0;
        }
        if (logged == MAX_LINES_PER_WINDOW) {
            suppressed++;
            return -1;
        }
        logged++;
        return previouslySuppressed;
    }
}
