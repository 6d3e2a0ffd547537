package io.ringmq.bench.compare;

import io.ringmq.bench.zone.ZoneNetwork;
import io.ringmq.cluster.ClusterSpec;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The meaning of {@code --deployed} beyond forced logs and security, and the workloads and clients that it supports.
 */
final class Deployed {
    /** The load generator's options for one consumer group per zone. */
    static final Map<String, String> LOAD = Map.of("bodies", "JSON", "groups", Integer.toString(ZoneNetwork.ZONES));

    /** The supported workloads, which write from one load generator while they are measured. */
    private static final Set<Workload> WORKLOADS =
            EnumSet.of(Workload.W1, Workload.W2, Workload.W3, Workload.W4, Workload.FLOW, Workload.LATENCY);

    private static final String ZONE_NETWORKS = "zoneNetworks";

    private Deployed() {}

    /** Fails for a workload or a client that cannot run in the zones. */
    static void require(List<Workload> workloads, List<LoadClientKind> clients) {
        if (!WORKLOADS.containsAll(workloads)) {
            throw new IllegalArgumentException("--deployed has the workloads w1, w2, w3, w4, flow and latency");
        }
        if (clients.contains(LoadClientKind.GRPC)) {
            throw new IllegalArgumentException("--deployed cannot put gRPC's client into a zone; name stock or sdk");
        }
    }

    /**
     * Returns RingMQ in zones. The given keys take precedence, and {@code zoneNetworks=none} is omitted so that older
     * builds start too.
     */
    static ClusterSpec ring(ClusterSpec spec, Map<String, String> keys, ZoneNetwork zones) {
        Map<String, String> all = new TreeMap<>(Map.of("zone", "{node}", ZONE_NETWORKS, zones.networks()));
        all.putAll(keys);
        all.remove(ZONE_NETWORKS, "none");
        return spec.withPlacement(zones.placement()).withBrokerKeys(all);
    }
}
