package io.ringmq.broker.cluster;

import io.ringmq.server.registration.RegistrationFields.ExternalAddresses;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The identity of this replica as clients see it.
 *
 * @param clusterName the RocketMQ cluster that the ring belongs to
 * @param ringName the ring's name, which clients know as the broker name
 * @param nodeId the node's id in the cluster's configuration
 * @param address where clients reach this replica; it is part of every message id written here, so it must be resolved
 * @param ringAddress the {@code host:port} at which stock clients reach any replica of the ring; null if there is none
 * @param external the addresses for clients outside the cluster's network; their names need not resolve
 */
public record RingIdentity(
        String clusterName,
        String ringName,
        String nodeId,
        InetSocketAddress address,
        @Nullable String ringAddress,
        ExternalAddresses external) {

    /** The broker id of the leader, to which clients send. */
    public static final long LEADER_ID = 0;

    public RingIdentity {
        if (address.isUnresolved()) {
            throw new IllegalArgumentException("advertised address " + address
                    + " does not resolve: use an address or a name that this host can look up");
        }
    }

    /** Creates the identity of a replica without external addresses. */
    public RingIdentity(
            String clusterName,
            String ringName,
            String nodeId,
            InetSocketAddress address,
            @Nullable String ringAddress) {
        this(clusterName, ringName, nodeId, address, ringAddress, ExternalAddresses.NONE);
    }

    /** Creates the identity for a ring without a ring address, whose routes name its replicas. */
    public RingIdentity(String clusterName, String ringName, String nodeId, InetSocketAddress address) {
        this(clusterName, ringName, nodeId, address, null);
    }

    /** Returns the {@code host:port} for clients. */
    public String clientAddress() {
        return address.getHostString() + ":" + address.getPort();
    }
}
