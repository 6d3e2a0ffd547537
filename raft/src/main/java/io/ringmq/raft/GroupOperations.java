package io.ringmq.raft;

import io.ringmq.raft.snapshot.Snapshots;
import io.ringmq.raft.stats.GroupStats;

/** The administrative operations of a group on this node. Thread-safe; only the repair methods block. */
public interface GroupOperations {

    /** Returns the snapshots of this replica. */
    Snapshots snapshots();

    /** Returns the control of whether this node stands for election. */
    Candidacy candidacy();

    /** Returns whether the group is still being founded: this node's log is empty, and it has met no node with a log. */
    default boolean isFounding() {
        return false;
    }

    /** Returns this replica's statistics. */
    GroupStats stats();

    /**
     * Repairs damage in this replica's log with bytes from another replica. Blocks on the network, for at most a few
     * seconds per unreachable replica.
     *
     * @param damagedOffset the physical offset where the damage begins, as reported by {@link
     *     io.ringmq.store.commitlog.CommitLog#scrub}
     * @return whether that part of the log is now intact; if not, the reason is logged
     */
    boolean repair(long damagedOffset);

    /**
     * Repairs damage on behalf of a reader that a client is waiting for. Blocks for less than three seconds, and not at
     * all if a repair at the same offset has just failed. Any number of threads may call it; see {@link
     * io.ringmq.raft.install.RepairQueue}.
     *
     * @param damagedOffset the physical offset of any byte of the damaged frame
     * @return whether that part of the log is now intact; if not, the repair may still be in progress
     */
    boolean tryRepair(long damagedOffset);
}
