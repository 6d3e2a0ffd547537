package io.ringmq.bench.compare;

import io.ringmq.bench.zone.ZoneNetwork;
import io.ringmq.cluster.ClusterSpec;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** What {@code --deployed} means beyond forced logs and security, and what it can be measured with. */
final class Deployed {
    /** Of the load generator: a consumer group for each zone. */
    static final Map<String, String> LOAD = Map.of("bodies", "JSON", "groups", Integer.toString(ZoneNetwork.ZONES));

    /** They write while they are measured, from one load generator. */
    private static final Set<Workload> WORKLOADS =
            EnumSet.of(Workload.W1, Workload.W2, Workload.W3, Workload.W4, Workload.FLOW, Workload.LATENCY);

    private static final String ZONE_NETWORKS = "zoneNetworks";

    private Deployed() {}

    /** Fails for a workload or a client that the zones would not hold. */
    static void require(List<Workload> workloads, List<LoadClientKind> clients) {
        if (!WORKLOADS.containsAll(workloads)) {
            throw new IllegalArgumentException("--deployed has the workloads w1, w2, w3, w4, flow and latency");
        }
        if (!EnumSet.of(LoadClientKind.STOCK, LoadClientKind.KAFKA).containsAll(clients)) {
            throw new IllegalArgumentException("--deployed measures with stock clients; name no other");
        }
    }

    /** RingMQ in zones. The given keys win; {@code zoneNetworks=none} is left out, so that older builds start too. */
    static ClusterSpec ring(ClusterSpec spec, Map<String, String> keys, ZoneNetwork zones) {
        Map<String, String> all = new TreeMap<>(Map.of("zone", "{node}", ZONE_NETWORKS, zones.networks()));
        all.putAll(keys);
        all.remove(ZONE_NETWORKS, "none");
        return spec.withPlacement(zones.placement()).withBrokerKeys(all);
    }
}
