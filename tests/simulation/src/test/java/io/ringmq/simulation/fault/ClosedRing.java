package io.ringmq.simulation.fault;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.SimulatedCluster;
import java.util.Map;
import java.util.random.RandomGenerator;

/** An operator who has the nameserver hide a ring from producers, with {@code wipeWritePerm} and {@code addWritePerm}. */
public final class ClosedRing {
    private static final long TIMEOUT_MS = 3_000;

    private ClosedRing() {}

    /** Makes one attempt to hide a ring. The end is retried, because the nameserver keeps the ring hidden until then. */
    public static Runnable inject(Simulation simulation, RandomGenerator random) {
        Map<String, String> ring = Map.of("brokerName", Simulation.oneOf(simulation.cluster.rings, random).name);
        simulation.cluster.trace.event("the operator wipes the write permission of " + ring.values());
        ClientTransport client = simulation.cluster.rawClient("operator");
        client.invoke(
                SimulatedCluster.NAMESERVER, Command.request(RequestCode.WIPE_WRITE_PERM_OF_BROKER, ring), TIMEOUT_MS);
        return () -> reopen(simulation, client, ring);
    }

    private static void reopen(Simulation simulation, ClientTransport client, Map<String, String> ring) {
        client.invoke(
                        SimulatedCluster.NAMESERVER,
                        Command.request(RequestCode.ADD_WRITE_PERM_OF_BROKER, ring),
                        TIMEOUT_MS)
                .whenComplete((response, failure) -> {
                    if (response != null && response.code() == ResponseCode.SUCCESS) {
                        simulation.cluster.scheduler.execute(client::close);
                    } else {
                        simulation.cluster.scheduler.after(TIMEOUT_MS, () -> reopen(simulation, client, ring));
                    }
                });
    }
}
