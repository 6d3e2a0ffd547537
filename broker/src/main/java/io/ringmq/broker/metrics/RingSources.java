package io.ringmq.broker.metrics;

import io.ringmq.broker.group.Membership;
import io.ringmq.broker.pop.PopView;
import io.ringmq.broker.registration.Registration;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.timer.Timers;
import io.ringmq.broker.traffic.Traffic;
import io.ringmq.broker.transaction.Transactions;
import io.ringmq.raft.RaftGroup;

/** What metrics and health read of a replica. All of it is thread-safe. */
public record RingSources(
        String name,
        RaftGroup group,
        SharedState state,
        PopView pops,
        Timers timers,
        Transactions transactions,
        Traffic traffic,
        Membership clients,
        Registration registration) {}
