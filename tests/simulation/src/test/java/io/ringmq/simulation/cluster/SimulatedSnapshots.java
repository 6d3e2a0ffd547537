package io.ringmq.simulation.cluster;

import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.broker.time.Timer;
import io.ringmq.raft.RaftPeer;
import io.ringmq.raft.SimulatedRaftGroup;
import io.ringmq.raft.snapshot.Manifest;
import io.ringmq.raft.snapshot.SnapshotLease;
import io.ringmq.raft.snapshot.Snapshots;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.state.StateStore;
import java.io.EOFException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The snapshots of a replica's process. As in Raft, each truncates the log up to the one before it. */
final class SimulatedSnapshots implements Snapshots {
    private static final long TAKE_MS = 5;

    private final SimulatedRaftGroup group;
    private final StateStore state;
    private final Timer timer;
    private final boolean describesFiles;
    private final List<String> damagedPacks;
    private @Nullable Snapshot newest;
    private @Nullable CompletableFuture<Long> taking;

    /**
     * Creates the snapshots.
     *
     * @param newest the snapshot that an earlier process has left
     * @param describesFiles whether manifests list the files, which takes time and which only a backup needs
     */
    SimulatedSnapshots(
            SimulatedRaftGroup group,
            StateStore state,
            Timer timer,
            @Nullable Snapshot newest,
            boolean describesFiles) {
        this.group = group;
        this.state = state;
        this.timer = timer;
        this.newest = newest;
        damagedPacks = newest == null ? new ArrayList<>() : newest.damagedPacks;
        this.describesFiles = describesFiles;
    }

    @Override
    public CompletableFuture<Long> take() {
        if (taking == null) {
            CompletableFuture<Long> begun = new CompletableFuture<>();
            taking = begun;
            timer.after(TAKE_MS, () -> {
                taking = null;
                begun.complete(takeNow());
            });
        }
        return taking;
    }

    /** Takes a snapshot unless nothing was applied since the last, and returns the index of the newest. */
    long takeNow() {
        CommitLog log = group.log();
        long index = group.status().progress().appliedIndex();
        long previous = newest == null ? 0 : newest.manifest.index();
        if (index > previous) {
            state.flush();
            Checkpoint checkpoint = new Checkpoint(state);
            List<String> voters =
                    group.status().members().stream().map(RaftPeer::toString).toList();
            newest = new Snapshot(
                    new Manifest(
                            group.name(),
                            Objects.requireNonNull(log.pointAfter(index)),
                            checkpoint.stateIndex,
                            log.startOffset(),
                            new Manifest.Members(voters, List.of(), List.of(), List.of()),
                            describesFiles
                                    ? checkpoint.files().stream()
                                            .map(name -> describe(checkpoint, name))
                                            .toList()
                                    : List.of(),
                            FeatureLevel.storedIn(state)),
                    checkpoint,
                    damagedPacks);
            log.truncatePrefix(previous + 1);
        }
        return index;
    }

    private static Manifest.StateFile describe(Checkpoint checkpoint, String name) {
        byte[] content = checkpoint.read(name);
        CRC32C crc = new CRC32C();
        crc.update(content);
        return new Manifest.StateFile(name, content.length, (int) crc.getValue());
    }

    @Override
    public List<String> takeDamagedPacks() {
        List<String> names = List.copyOf(damagedPacks);
        damagedPacks.clear();
        return names;
    }

    @Override
    public @Nullable Manifest newest() {
        return newest == null ? null : newest.manifest;
    }

    @Override
    public @Nullable Instant newestTakenAt() {
        return null;
    }

    @Override
    public @Nullable Snapshot lease() {
        return newest;
    }

    record Snapshot(Manifest manifest, Checkpoint checkpoint, List<String> damagedPacks) implements SnapshotLease {
        @Override
        public byte[] read(Manifest.StateFile file, long offset, int maxBytes) throws IOException {
            byte[] content = checkpoint.read(file.name());
            if (content.length < file.sizeBytes()) {
                throw new EOFException(file.name() + " has been cut");
            }
            return Arrays.copyOfRange(content, (int) offset, (int) Math.min(content.length, offset + maxBytes));
        }

        @Override
        public boolean verify() {
            return true;
        }

        @Override
        public boolean verifyPack(Manifest.StateFile pack) {
            boolean isIntact = describe(checkpoint, pack.name()).equals(pack);
            if (!isIntact) {
                damagedPacks.add(pack.name());
            }
            return isIntact;
        }

        @Override
        public void close() {}
    }
}
