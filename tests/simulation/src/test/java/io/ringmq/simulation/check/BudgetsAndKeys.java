package io.ringmq.simulation.check;

import io.ringmq.broker.ring.Ring;
import io.ringmq.simulation.Check;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.model.LimitsModel;
import io.ringmq.simulation.model.Recount;
import io.ringmq.simulation.model.StoredState;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Each budget equals a recount and stays within its limit, and no key belongs to a deleted topic. */
public final class BudgetsAndKeys implements Check {
    private int calls;

    /** Looks at one replica of each ring in turn. */
    @Override
    public @Nullable String violation(Simulation simulation) {
        List<String> found = new ArrayList<>(simulation.model(LimitsModel.class).forbidden());
        for (SimulatedRing ring : simulation.cluster.rings) {
            found.addAll(inspect(simulation, ring.replicas.get(calls % ring.replicas.size()), false));
        }
        calls++;
        return DeliveryChecks.first(found);
    }

    @Override
    public @Nullable String pending(Simulation simulation) {
        return DeliveryChecks.first(simulation.cluster.rings.stream()
                .flatMap(ring -> ring.replicas.stream())
                .flatMap(replica -> inspect(simulation, replica, true).stream())
                .toList());
    }

    private static List<String> inspect(Simulation simulation, Replica replica, boolean settled) {
        Ring running = replica.ring();
        if (running == null) {
            return List.of();
        }
        Map<String, Long> figures = new HashMap<>();
        running.budgets().all().forEach(budget -> figures.put(budget.name(), budget.usedBytes()));
        StoredState state = stored(replica);
        List<String> found = state.orphans();
        found.addAll(new Recount(state, simulation.cluster.settings.featureLevel).differences(figures, settled));
        return found.stream().map(text -> replica + ": " + text).toList();
    }

    /** Returns a view of a replica's state, which is valid until the next task runs. */
    public static StoredState stored(Replica replica) {
        return stored(replica.state());
    }

    static StoredState stored(StateStore state) {
        return new StoredState(family -> {
            List<StoredState.Entry> entries = new ArrayList<>();
            state.scan(
                    Family.valueOf(family),
                    KeyRange.all(),
                    StateStore.Direction.ASCENDING,
                    (key, value) -> entries.add(new StoredState.Entry(key, value)));
            return entries;
        });
    }
}
