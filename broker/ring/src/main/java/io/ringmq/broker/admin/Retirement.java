package io.ringmq.broker.admin;

import io.ringmq.broker.state.RingView;
import io.ringmq.raft.RaftGroup;
import io.ringmq.remoting.cluster.RingStage;

/** Tells a replica whether its ring is retired. */
public final class Retirement {
    private Retirement() {}

    /** Returns whether the ring is retired. An empty replica gets no copy of it, and relies on its peers' reports. */
    public static boolean isRetired(RaftGroup group, RingView view) {
        if (group.log().lastIndex() == 0) {
            return group.membership().introductions().known().values().stream()
                    .anyMatch(peer -> peer.hasRetired(group.name()));
        }
        return RingStage.of(view.changedSettings()) == RingStage.RETIRED;
    }
}
