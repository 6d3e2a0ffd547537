package io.ringmq.simulation.workload;

import io.ringmq.client.admin.Admin;
import io.ringmq.client.route.ClientException;
import io.ringmq.client.table.Tables;
import io.ringmq.client.table.Write;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.model.Models;
import io.ringmq.simulation.model.VersionModel;
import java.util.random.RandomGenerator;

/** Writes a table in one ring. After the faults, an operator recreates it in the other, where its versions must go on. */
public final class MovedTable implements Workload {
    private static final String TABLE = "moved-table";

    private final Simulation simulation;
    private final VersionModel model = new VersionModel();
    private final Tables tables;

    public MovedTable(Simulation simulation, RandomGenerator random) {
        this.simulation = simulation;
        tables = open();
        try (Admin admin = Clients.admin(simulation)) {
            admin.tables().create(TABLE, simulation.cluster.rings.get(0).name);
        }
        QuietRounds.whileDue(simulation, simulation.model(Models.class).add(model), this::move);
    }

    private Tables open() {
        return Tables.builder()
                .runtime(simulation.cluster.sdk("producer"))
                .nameservers(SimulatedCluster.NAMESERVER)
                .open();
    }

    @Override
    public void step(RandomGenerator random) {
        if (random.nextInt(10) == 0) {
            tables.table(TABLE).writeAsync(Write.put("key", "value")).thenAccept(model::writtenBeforeMove);
        }
    }

    private void move() {
        tables.close();
        try (Admin admin = Clients.admin(simulation);
                Tables later = open()) {
            // A nameserver that has just started does not know all rings yet.
            if (admin.rings().size() < simulation.cluster.rings.size()) {
                return;
            }
            admin.tables().delete(TABLE);
            admin.tables().create(TABLE, simulation.cluster.rings.get(1).name);
            model.writtenAfterMove(later.table(TABLE).put("key", "value"));
        } catch (ClientException e) {
            simulation.cluster.trace.event("the move of " + TABLE + " fails: " + e.getMessage());
        }
    }
}
