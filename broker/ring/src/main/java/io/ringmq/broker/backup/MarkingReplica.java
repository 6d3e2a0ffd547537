package io.ringmq.broker.backup;

import io.ringmq.backup.format.BackupId;
import io.ringmq.backup.marker.Markers;
import io.ringmq.backup.marker.StoreGuard;
import io.ringmq.backup.marker.StoreRole;
import io.ringmq.backup.marker.StoreUse;
import io.ringmq.backup.store.ObjectStore;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.state.RingHistory;
import io.ringmq.raft.RaftGroup;
import io.ringmq.raft.RaftPeer;
import io.ringmq.raft.rpc.Introduction;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** This replica, as the guard of one of its stores sees it. */
public record MarkingReplica(StoreRole role, RaftGroup group, RingHistory history, BooleanSupplier uploads)
        implements StoreGuard.Replica {

    public StoreGuard guard(ObjectStore store, StoreUse use, RingRuntime runtime) {
        return new StoreGuard(new Markers(store, role, group.name()), use, this, runtime.clock(), runtime.uptimeMs());
    }

    @Override
    public @Nullable BackupId id() {
        long incarnation = history.incarnation();
        return incarnation == 0 ? null : new BackupId(group.name(), history.origin(), incarnation);
    }

    @Override
    public RaftPeer self() {
        return group.self();
    }

    @Override
    public List<RaftPeer> peers() {
        List<RaftPeer> others = group.membership().voters().stream()
                .filter(voter -> !voter.equals(self()))
                .toList();
        return marking(role, others, group.membership().introductions().known());
    }

    /** A replica that has heard from no majority, as after a restart, expects a marker of each silent voter too. */
    static List<RaftPeer> marking(StoreRole role, List<RaftPeer> otherVoters, Map<RaftPeer, Introduction> known) {
        boolean knowsMajority =
                2 * otherVoters.stream().filter(known::containsKey).count() >= otherVoters.size();
        return otherVoters.stream()
                .filter(voter -> {
                    Introduction heard = known.get(voter);
                    return heard == null ? !knowsMajority : heard.settings().contains(role.announcement());
                })
                .toList();
    }

    @Override
    public boolean hasUploads() {
        return uploads.getAsBoolean();
    }
}
