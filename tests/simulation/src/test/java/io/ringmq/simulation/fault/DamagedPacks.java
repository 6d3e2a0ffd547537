package io.ringmq.simulation.fault;

import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.server.inspect.Queries.QueueQuery;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.PackedMessages;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.store.disk.DiskFile;
import io.ringmq.store.state.StateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.random.RandomGenerator;

/** Damages or deletes a pack of one replica. From the end of the fault on, a reader keeps asking for what replicas cannot read. */
public final class DamagedPacks {
    private static final long READ_EVERY_MS = 1_000;

    private final SimulatedCluster cluster;
    private final ClientTransport client;

    private DamagedPacks(Simulation simulation) {
        cluster = simulation.cluster;
        client = cluster.rawClient("operator");
        keepReading();
    }

    public static Runnable inject(Simulation simulation, RandomGenerator random) {
        SimulatedRing ring = Simulation.oneOf(simulation.cluster.rings, random);
        List<Replica> caughtUp = ring.caughtUp();
        Replica intact = ring.intact == null ? Simulation.oneOf(ring.replicas, random) : ring.intact;
        Replica victim = Simulation.oneOf(
                ring.replicas.stream().filter(any -> !any.equals(intact)).toList(), random);
        try {
            List<String> packs = victim.state().files().list();
            if (packs.isEmpty()
                    || !ring.hasAllVoters()
                    || !caughtUp.contains(intact)
                    || Members.start(simulation).removes(intact)
                    || ring.packed.unreadable(intact) != null) {
                return () -> {};
            }
            String name = Simulation.oneOf(packs, random);
            simulation.cluster.trace.event("the pack " + name + " of " + victim + " "
                    + damage(victim.state().files(), name, random));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ring.intact = intact;
        ring.packed.mayBeDamaged = true;
        return () -> simulation.shared(DamagedPacks.class, DamagedPacks::new);
    }

    private static String damage(StateFiles files, String name, RandomGenerator random) throws IOException {
        try (DiskFile file = files.open(name)) {
            int kind = random.nextInt(4);
            if (kind == 0 || file.size() == 0) {
                files.delete(name);
                return "is deleted";
            }
            long position = random.nextLong(file.size());
            if (kind == 1) {
                file.truncate(position);
                return "is cut at " + position;
            }
            ByteBuffer one = ByteBuffer.allocate(1);
            file.read(one, position);
            file.write(new ByteBuffer[] {one.put(0, (byte) ~one.get(0)).flip()}, position);
            return "is damaged at " + position;
        }
    }

    private void keepReading() {
        cluster.scheduler.after(READ_EVERY_MS, this::keepReading);
        for (SimulatedRing ring : cluster.rings) {
            for (Replica replica : ring.packed.mayBeDamaged ? ring.caughtUp() : List.<Replica>of()) {
                PackedMessages.Unreadable message = ring.packed.unreadable(replica);
                if (message != null) {
                    QueueQuery query = new QueueQuery(message.topic(), message.queueId(), message.offset(), 1);
                    client.invoke(
                            replica.address(), RecordJson.request(RequestCode.BROWSE_QUEUE, query), READ_EVERY_MS);
                }
            }
        }
    }
}
