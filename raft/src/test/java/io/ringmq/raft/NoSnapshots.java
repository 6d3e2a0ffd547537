package io.ringmq.raft;

import io.ringmq.raft.snapshot.Manifest;
import io.ringmq.raft.snapshot.SnapshotException;
import io.ringmq.raft.snapshot.SnapshotLease;
import io.ringmq.raft.snapshot.Snapshots;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The snapshots of a group in memory, which takes none. */
record NoSnapshots(String group) implements Snapshots {
    @Override
    public CompletableFuture<Long> take() {
        return CompletableFuture.failedFuture(new SnapshotException("group " + group + " does not take snapshots"));
    }

    @Override
    public @Nullable Manifest newest() {
        return null;
    }

    @Override
    public @Nullable SnapshotLease lease() {
        return null;
    }

    @Override
    public @Nullable Instant newestTakenAt() {
        return null;
    }
}
