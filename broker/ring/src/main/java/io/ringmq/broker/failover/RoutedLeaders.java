package io.ringmq.broker.failover;

import io.ringmq.broker.cluster.Nameservers;
import io.ringmq.broker.cluster.RingIdentity;
import io.ringmq.remoting.body.RouteBodies.ClusterInfo;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Notices when a nameserver names another leader for any ring. A group's watch queues are in one ring and serve for all, and a consumer gains
 * from a fetch only once its own nameserver has the change. Thread-safe.
 */
final class RoutedLeaders {
    private static final long TIMEOUT_MS = 1_000;

    /** A change to the same leader at another nameserver within this time counts as the same change, because one poll asks them all. */
    private static final long SAME_CHANGE_MS = 30;

    private final Nameservers nameservers;
    private final LongSupplier uptimeMs;
    private final Runnable listener;

    /** By nameserver, the leaders of the rings in its last list that had any. */
    private final Map<String, Map<String, String>> leaders = new HashMap<>();

    private final Set<String> inFlight = new HashSet<>();
    private Map<String, String> lastChange = Map.of();
    private long lastChangeMs;
    private volatile long epoch;

    /** @param listener runs after each change, and must not block */
    RoutedLeaders(Nameservers nameservers, LongSupplier uptimeMs, Runnable listener) {
        this.nameservers = nameservers;
        this.uptimeMs = uptimeMs;
        this.listener = listener;
    }

    /** Returns the number of changes so far. */
    long epoch() {
        return epoch;
    }

    /** Asks each nameserver that is not being asked already. */
    void poll() {
        for (String address : nameservers.addresses()) {
            if (begin(address)) {
                var _ = nameservers
                        .invoke(
                                address,
                                LeaderFields.plainRoute(Command.request(RequestCode.GET_BROKER_CLUSTER_INFO, Map.of())),
                                TIMEOUT_MS)
                        .thenApply(RoutedLeaders::leadersIn)
                        .whenComplete((listed, failure) -> {
                            if (end(address, listed == null ? Map.of() : listed)) {
                                listener.run();
                            }
                        });
            }
        }
    }

    private static Map<String, String> leadersIn(Command response) {
        Map<String, String> listed = new HashMap<>();
        if (response.code() == ResponseCode.SUCCESS) {
            ClusterInfo.decode(response.body()).brokerAddrTable().forEach((ring, broker) -> {
                if (!broker.brokerAddrs().isEmpty()) {
                    listed.put(ring, broker.brokerAddrs().getOrDefault(RingIdentity.LEADER_ID, ""));
                }
            });
        }
        return listed;
    }

    private synchronized boolean begin(String address) {
        return inFlight.add(address);
    }

    /** Returns whether the list is a change. A ring that is new to a nameserver, as after its restart, is none. */
    private synchronized boolean end(String address, Map<String, String> listed) {
        inFlight.remove(address);
        if (listed.isEmpty()) {
            return false;
        }
        Map<String, String> before = leaders.getOrDefault(address, Map.of());
        leaders.put(address, listed);
        long nowMs = uptimeMs.getAsLong();
        boolean isChange = listed.entrySet().stream()
                        .anyMatch(ring -> !ring.getValue().isEmpty()
                                && !ring.getValue().equals(before.getOrDefault(ring.getKey(), ring.getValue())))
                && !(listed.equals(lastChange) && nowMs - lastChangeMs < SAME_CHANGE_MS);
        if (isChange) {
            lastChange = listed;
            lastChangeMs = nowMs;
            epoch++;
        }
        return isChange;
    }

    /** Forgets the leaders, so that the next poll after a pause finds no change. */
    synchronized void clear() {
        leaders.clear();
    }
}
