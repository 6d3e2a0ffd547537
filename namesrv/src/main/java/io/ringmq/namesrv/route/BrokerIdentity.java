package io.ringmq.namesrv.route;

import io.ringmq.server.registration.RegistrationFields.ExternalAddresses;

/**
 * The identity of a broker process within one broker group.
 *
 * @param cluster the cluster of the broker group
 * @param brokerName the name of the broker group (ring), unique across all clusters
 * @param brokerId {@link #LEADER_ID} for the leader, any other number for a follower
 * @param address the {@code host:port} that clients connect to
 * @param haAddress the replication address, which is not interpreted; empty if there is none
 * @param timeoutMs the time without a heartbeat after which the broker counts as dead; {@link #DEFAULT_TIMEOUT_MS} is
 *     used unless it is positive
 * @param ringAddress a {@code host:port} that reaches any broker of the group; empty if this broker knows of none
 * @param external the addresses for clients that come by the external port
 */
public record BrokerIdentity(
        String cluster,
        String brokerName,
        long brokerId,
        String address,
        String haAddress,
        long timeoutMs,
        String ringAddress,
        ExternalAddresses external) {
    public static final long LEADER_ID = 0;

    /** The heartbeat timeout of brokers that do not specify one. */
    public static final long DEFAULT_TIMEOUT_MS = 120_000;

    /** Creates an identity without a ring address, for a group that clients reach at its brokers' own addresses. */
    public BrokerIdentity(
            String cluster, String brokerName, long brokerId, String address, String haAddress, long timeoutMs) {
        this(cluster, brokerName, brokerId, address, haAddress, timeoutMs, "", ExternalAddresses.NONE);
    }

    public BrokerIdentity {
        timeoutMs = timeoutMs > 0 ? timeoutMs : DEFAULT_TIMEOUT_MS;
    }

    /** Returns the identity that external clients see. A broker with only one address has it on both sides. */
    BrokerIdentity fromOutside() {
        String shown = external.address().isEmpty() ? address : external.address();
        return new BrokerIdentity(
                cluster, brokerName, brokerId, shown, haAddress, timeoutMs, external.ringAddress(), external);
    }
}
