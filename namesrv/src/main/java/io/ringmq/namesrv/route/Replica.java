package io.ringmq.namesrv.route;

import org.jspecify.annotations.Nullable;

/**
 * A registered broker that is believed alive.
 *
 * @param version version of its last registration
 * @param connectionId connection it was last heard over
 * @param lastSeenMs time it was last heard
 * @param mayBeStandby what its last registration said of it
 * @param lendsLastQueue likewise
 * @param node likewise
 * @param twin another node that has registered the same address while this one did, or null
 * @param foreign see {@link Registration#isForeign}
 */
record Replica(
        BrokerIdentity broker,
        TopicVersion version,
        String connectionId,
        long lastSeenMs,
        boolean mayBeStandby,
        boolean lendsLastQueue,
        String node,
        @Nullable Twin twin,
        boolean foreign) {
    /** Heap of a replica and its share of a group, without the characters of their texts. */
    private static final int BYTES = 800;

    /** Brokers register at least twice in this time. */
    private static final long TWIN_MEMORY_MS = 70_000;

    /** @param lastSeenMs when that node registered last */
    record Twin(String node, long lastSeenMs) {}

    /** @param before what had this address, or null */
    static Replica registered(Registration registration, @Nullable Replica before, long nowMs) {
        return new Replica(
                registration.broker(),
                registration.version(),
                registration.connectionId(),
                nowMs,
                registration.mayBeStandby(),
                registration.lendsLastQueue(),
                registration.node(),
                before == null ? null : before.twinOf(registration, nowMs),
                registration.isForeign());
    }

    private @Nullable Twin twinOf(Registration next, long nowMs) {
        if (!node.isEmpty() && !next.node().isEmpty() && !node.equals(next.node())) {
            return new Twin(node, lastSeenMs);
        }
        return twin != null && nowMs - twin.lastSeenMs < TWIN_MEMORY_MS ? twin : null;
    }

    /** The heap that a replica takes, at most. */
    static long price(BrokerIdentity broker, String node) {
        long characters = (long) broker.cluster().length() + broker.brokerName().length();
        return BYTES
                + 2
                        * (characters
                                + broker.address().length()
                                + broker.haAddress().length()
                                + broker.ringAddress().length()
                                + 2L * node.length());
    }

    Replica seen(String overConnectionId, long nowMs) {
        return new Replica(broker, version, overConnectionId, nowMs, mayBeStandby, lendsLastQueue, node, twin, foreign);
    }

    boolean expired(long nowMs) {
        return nowMs - lastSeenMs >= broker.timeoutMs();
    }

    boolean isLeader() {
        return broker.brokerId() == BrokerIdentity.LEADER_ID;
    }

    long term() {
        return foreign ? 0 : version.term();
    }
}
