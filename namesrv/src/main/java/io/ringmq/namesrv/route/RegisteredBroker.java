package io.ringmq.namesrv.route;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A registered broker that is believed to be alive.
 *
 * @param version the version of its last registration
 * @param connectionId the connection of its last registration or heartbeat
 * @param lastSeenMs the time of its last registration or heartbeat
 * @param mayBeStandby the value from its last registration
 * @param node the value from its last registration
 * @param duplicateNode another node that has recently registered the same address, or null
 * @param foreign see {@link BrokerRegistration#isApacheBroker}
 * @param silentFollowers the value from its last registration
 */
record RegisteredBroker(
        BrokerIdentity broker,
        TopicVersion version,
        String connectionId,
        long lastSeenMs,
        boolean mayBeStandby,
        String node,
        @Nullable DuplicateNode duplicateNode,
        boolean foreign,
        Set<Long> silentFollowers) {
    /** The heap size of a replica and its share of a group, excluding the characters of their strings. */
    private static final int BASE_HEAP_BYTES = 800;

    /** Brokers register at least twice in this time. */
    private static final long DUPLICATE_RETENTION_MS = 70_000;

    /**
     * Another node that registers the same address.
     *
     * @param lastSeenMs the time of that node's last registration
     */
    record DuplicateNode(String node, long lastSeenMs) {}

    /**
     * Creates the entry for a registration.
     *
     * @param before the previous entry for this address, or null
     */
    static RegisteredBroker of(BrokerRegistration registration, @Nullable RegisteredBroker before, long nowMs) {
        return new RegisteredBroker(
                registration.broker(),
                registration.version(),
                registration.connectionId(),
                nowMs,
                registration.mayBeStandby(),
                registration.node(),
                before == null ? null : before.duplicateOf(registration, nowMs),
                registration.isApacheBroker(),
                registration.silentFollowers());
    }

    private @Nullable DuplicateNode duplicateOf(BrokerRegistration next, long nowMs) {
        if (!node.isEmpty() && !next.node().isEmpty() && !node.equals(next.node())) {
            return new DuplicateNode(node, lastSeenMs);
        }
        return duplicateNode != null && nowMs - duplicateNode.lastSeenMs < DUPLICATE_RETENTION_MS
                ? duplicateNode
                : null;
    }

    /** Returns an upper bound on the heap that a replica takes. */
    static long heapBytes(BrokerIdentity broker, String node) {
        long characters = (long) broker.cluster().length() + broker.brokerName().length();
        return BASE_HEAP_BYTES
                + 2
                        * (characters
                                + broker.address().length()
                                + broker.haAddress().length()
                                + broker.ringAddress().length()
                                + broker.external().address().length()
                                + broker.external().ringAddress().length()
                                + 2L * node.length());
    }

    RegisteredBroker withHeartbeat(String overConnectionId, long nowMs) {
        return new RegisteredBroker(
                broker, version, overConnectionId, nowMs, mayBeStandby, node, duplicateNode, foreign, silentFollowers);
    }

    RegisteredBroker fromOutside() {
        return new RegisteredBroker(
                broker.fromOutside(),
                version,
                connectionId,
                lastSeenMs,
                mayBeStandby,
                node,
                duplicateNode,
                foreign,
                silentFollowers);
    }

    boolean isExpired(long nowMs) {
        return nowMs - lastSeenMs >= broker.timeoutMs();
    }

    boolean isLeader() {
        return broker.brokerId() == BrokerIdentity.LEADER_ID;
    }

    long term() {
        return foreign ? 0 : version.term();
    }
}
