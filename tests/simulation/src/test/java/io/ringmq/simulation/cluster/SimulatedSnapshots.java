package io.ringmq.simulation.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.raft.RaftPeer;
import io.ringmq.raft.SimulatedRaftGroup;
import io.ringmq.raft.snapshot.Manifest;
import io.ringmq.raft.snapshot.SnapshotLease;
import io.ringmq.raft.snapshot.Snapshots;
import io.ringmq.store.commitlog.ChainPoint;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.FrozenState;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.MemoryStateStore;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The snapshots of a replica, each of which is one file in memory. They end with the process. */
public final class SimulatedSnapshots implements Snapshots {
    private final SimulatedRaftGroup group;
    private final StateStore state;
    private @Nullable Snapshot newest;

    SimulatedSnapshots(SimulatedRaftGroup group, StateStore state) {
        this.group = group;
        this.state = state;
    }

    /** Returns the state that the file of a snapshot holds. */
    public static MemoryStateStore decode(Manifest manifest, byte[] file) {
        MemoryStateStore decoded = new MemoryStateStore();
        try (StateBatch batch = decoded.newBatch()) {
            for (ByteBuffer in = ByteBuffer.wrap(file); in.hasRemaining(); ) {
                Family family = Family.valueOf(new String(next(in), UTF_8));
                batch.put(family, next(in), next(in));
            }
            decoded.write(batch, manifest.stateIndex());
        }
        decoded.flush();
        return decoded;
    }

    private static byte[] next(ByteBuffer in) {
        byte[] bytes = new byte[in.getInt()];
        in.get(bytes);
        return bytes;
    }

    private byte[] encode() {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (FrozenState frozen = state.freeze()) {
            for (Family family : Family.values()) {
                frozen.scan(family, KeyRange.all(), (key, value) -> {
                    for (byte[] part : List.of(family.name().getBytes(UTF_8), key, value)) {
                        file.writeBytes(ByteBuffer.allocate(Integer.BYTES)
                                .putInt(part.length)
                                .array());
                        file.writeBytes(part);
                    }
                    return true;
                });
            }
        }
        return file.toByteArray();
    }

    @Override
    public CompletableFuture<Long> take() {
        CommitLog log = group.log();
        // The log has only applied entries.
        ChainPoint point = Objects.requireNonNull(log.pointAfter(log.lastIndex()));
        byte[] file = encode();
        CRC32C crc = new CRC32C();
        crc.update(file);
        List<String> voters =
                group.status().members().stream().map(RaftPeer::toString).toList();
        newest = new Snapshot(
                new Manifest(
                        group.name(),
                        point,
                        state.appliedIndex(),
                        log.startOffset(),
                        new Manifest.Members(voters, List.of(), List.of(), List.of()),
                        List.of(new Manifest.StateFile("state", file.length, (int) crc.getValue())),
                        FeatureLevel.storedIn(state)),
                file);
        return CompletableFuture.completedFuture(point.index());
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
    public @Nullable SnapshotLease lease() {
        return newest;
    }

    @SuppressWarnings("ArrayRecordComponent") // snapshots are never compared
    private record Snapshot(Manifest manifest, byte[] content) implements SnapshotLease {
        @Override
        public byte[] read(Manifest.StateFile file, long offset, int maxBytes) {
            return Arrays.copyOfRange(content, (int) offset, (int) Math.min(content.length, offset + maxBytes));
        }

        @Override
        public boolean verify() {
            return true;
        }

        @Override
        public void close() {}
    }
}
