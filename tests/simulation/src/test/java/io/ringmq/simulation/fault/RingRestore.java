package io.ringmq.simulation.fault;

import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.Backup;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.model.GroupModel;
import io.ringmq.simulation.model.MessageModel;
import io.ringmq.simulation.model.OrderModel;
import io.ringmq.simulation.model.PopModel;
import io.ringmq.simulation.model.QueueModel;
import io.ringmq.simulation.model.Restores;
import io.ringmq.simulation.model.TimerModel;
import io.ringmq.simulation.model.TransactionModel;
import java.util.List;
import java.util.random.RandomGenerator;

/** An operator who backs up a ring, and restores it at the end of the fault. {@link Members} adds the empty nodes. */
public final class RingRestore {
    /** The models that need to be told. Other models ask {@link Restores}. */
    private static final List<Class<? extends Restores.Listener>> MODELS = List.of(
            GroupModel.class,
            MessageModel.class,
            OrderModel.class,
            PopModel.class,
            QueueModel.class,
            TimerModel.class,
            TransactionModel.class);

    private RingRestore() {}

    public static Runnable inject(Simulation simulation, RandomGenerator random) {
        SimulatedCluster cluster = simulation.cluster;
        SimulatedRing ring = Simulation.oneOf(cluster.rings, random);
        Replica source = Simulation.oneOf(ring.replicas, random);
        boolean ofAll = random.nextInt(3) == 0;
        Backup backup = Backup.take(cluster, ring, source, ofAll);
        if (backup == null || backup.needsNewPrefix()) {
            return () -> {};
        }
        cluster.trace.event("backup of " + (ofAll ? ring.name : source));
        long backupMs = cluster.scheduler.millis();
        int backupLevel = ring.featureLevel();
        Restores restores = simulation.model(Restores.class);
        MODELS.forEach(type -> simulation.model(type).backedUp(ring.name));
        restores.backedUp(ring.name);
        Members.start(simulation);
        return () -> {
            // The models of queues and groups cannot take back the deletion of a topic. Those of tables can.
            if (simulation.model(QueueModel.class).hasForgottenSince(ring.name, backupMs)) {
                return;
            }
            // No model can take back a feature level.
            if (ring.featureLevel() != backupLevel) {
                return;
            }
            if (backup.hasOutlivedItsArchive()) {
                cluster.trace.event("the backup of " + ring.name + " has outlived its archive");
                return;
            }
            cluster.trace.event("restore of " + ring.name);
            Restores.Restore restore =
                    new Restores.Restore(ring.name, backupMs, cluster.scheduler.millis(), backup::end);
            backup.restore(() -> {
                MODELS.forEach(type -> simulation.model(type).restored(restore));
                restores.add(restore);
            });
        };
    }
}
