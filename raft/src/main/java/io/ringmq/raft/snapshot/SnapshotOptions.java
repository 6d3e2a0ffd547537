package io.ringmq.raft.snapshot;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot options of a group on this node.
 *
 * @param files the storage of the snapshots
 * @param state the state to take snapshots of
 * @param everyBytes the amount of log after which a snapshot is due
 * @param everyMs the time after which a snapshot is due, if anything was applied
 * @param install the options for installing a snapshot from another replica; null if this replica can only receive log
 *     entries
 */
public record SnapshotOptions(
        SnapshotFiles files,
        ReplicaState state,
        long everyBytes,
        long everyMs,
        @Nullable InstallOptions install) {

    public SnapshotOptions {
        if (everyBytes < 1 || everyMs < 1) {
            throw new IllegalArgumentException(
                    "snapshots every " + everyBytes + " bytes and every " + everyMs + " ms: use at least 1 of each");
        }
    }

    /** The state machine of a group on this node, as seen by its snapshots. */
    public interface ReplicaState {

        /** Returns the last index that is reflected in the state. */
        long appliedIndex();

        /** Returns the feature level of the state, for the manifest. It is called on the apply thread. */
        default int featureLevel() {
            return 1;
        }

        /**
         * Makes the state durable. Any thread may call it before {@link #checkpoint}, so that the checkpoint has little
         * left to do.
         */
        void flush();

        /**
         * Writes a copy of the state as of {@link #appliedIndex()} to a directory that does not exist yet. It is called
         * on the apply thread, so nothing is applied in the meantime. It should create hard links rather than copy
         * data.
         */
        void checkpoint(Path directory);

        /** Like {@link #checkpoint}, but returns the work that another thread can do while further entries are applied. */
        default Runnable beginCheckpoint(Path directory) {
            checkpoint(directory);
            return () -> {};
        }
    }

    /**
     * The options with which a replica copies what it lacks.
     *
     * @param directory holds a copy until it replaces the replica's files
     * @param bytesPerSecond the rate limit of a copy
     * @param ready runs once, on the copy's thread, when a copy is complete; the group's owner must then close the
     *     group, call {@link InstallDirectory#commit} and reopen it
     */
    public record InstallOptions(InstallDirectory directory, long bytesPerSecond, Runnable ready) {

        public InstallOptions {
            if (bytesPerSecond < 1) {
                throw new IllegalArgumentException("a copy of " + bytesPerSecond + " bytes a second never ends");
            }
        }
    }
}
