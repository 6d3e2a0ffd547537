package io.ringmq.simulation.cluster;

import io.ringmq.backup.format.BackupId;
import io.ringmq.backup.format.RestorePoints;
import io.ringmq.broker.state.ArchiveState;
import io.ringmq.broker.state.Pack;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.SharedState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The files of a ring at one moment, and their restore as docs/how-to/backup.md describes it. */
public final class Backup {
    private record Queue(String topic, int id) {}

    private final SimulatedRing ring;
    private final List<Replica> holders;
    private final long index;
    private final ReplicaImage files;
    private final SimulatedCluster cluster;
    private final @Nullable BackupId uploads;
    private final Map<Queue, Long> ends = new HashMap<>();
    private final long takenMs;
    private final boolean hasOrigin;
    private final List<Pack> packs;

    private Backup(SimulatedCluster cluster, SimulatedRing ring, Replica source, List<Replica> holders) {
        this.cluster = cluster;
        this.uploads = cluster.settings.backup ? cluster.bucket.current(ring) : null;
        this.ring = ring;
        this.holders = holders;
        index = ring.raft.committedIndex();
        files = new ReplicaImage(
                new Checkpoint(source.state()).copy(), source.log().start(), index);
        RingView view = Objects.requireNonNull(source.ring()).view();
        view.topics().forEach(topic -> {
            // A queue that the topic has lost keeps its messages.
            for (int id : view.usedQueues(topic.name())) {
                ends.put(new Queue(topic.name(), id), view.maxOffset(topic.name(), id));
            }
        });
        hasOrigin = ((SharedState) view).history().origin() != 0;
        takenMs = cluster.scheduler.millis();
        packs = unexpiredPacks(((SharedState) view).archive());
    }

    private static List<Pack> unexpiredPacks(ArchiveState archive) {
        return archive.index().packsAfter(null, Integer.MAX_VALUE).stream()
                .filter(pack -> archive.topics().stream()
                        .anyMatch(topic -> topic.id() == pack.topicId()
                                && pack.position() >= topic.extent().start().position()))
                .toList();
    }

    /**
     * Copies a replica, or returns null if it lags or its ring is not healthy.
     *
     * @param ofAll whether every node gets the backup back. Otherwise the source is recovered alone
     */
    public static @Nullable Backup take(SimulatedCluster cluster, SimulatedRing ring, Replica source, boolean ofAll) {
        boolean healthy = ring.caughtUp().contains(source)
                && !ring.packed.mayBeDamaged
                && !source.isRestored()
                && ring.hasAllVoters();
        return healthy ? new Backup(cluster, ring, source, ofAll ? ring.replicas : List.of(source)) : null;
    }

    /** Returns the end offset of a queue, or 0 if the backup does not have it. */
    public long end(String topic, int queueId) {
        return ends.getOrDefault(new Queue(topic, queueId), 0L);
    }

    /** Returns whether the backup is so old that the ring was right to delete a pack which it needs. */
    public boolean hasOutlivedItsArchive() {
        return packs.stream().anyMatch(pack -> cluster.bucket.hasDulyDeleted(pack, takenMs));
    }

    /** Returns whether the restored ring would need a new prefix, because the copy is older than the ring's origin. */
    public boolean needsNewPrefix() {
        return cluster.settings.backup && !hasOrigin;
    }

    /** Kills the replicas, replaces their files, runs a task, and starts those that were running. */
    public void restore(Runnable whileStopped) {
        List<Replica> running =
                ring.replicas.stream().filter(replica -> replica.ring() != null).toList();
        running.forEach(Replica::crash);
        ring.replicas.forEach(Replica::empty);
        ReplicaImage image = fromBucket().orElse(files);
        holders.forEach(holder -> holder.restore(image));
        ring.restored(index);
        ring.raft.restore(index, holders.stream().map(holder -> holder.peer).toList());
        whileStopped.run();
        running.forEach(Replica::start);
    }

    /** Returns the same moment as the bucket has it, if the ring has uploaded it and it has not expired. */
    private Optional<ReplicaImage> fromBucket() {
        try {
            RestorePoints points = uploads == null ? null : RestorePoints.read(cluster.bucket.store, uploads);
            if (points == null || points.points().stream().noneMatch(point -> point.lastIndex() >= index)) {
                return Optional.empty();
            }
            Optional<ReplicaImage> restored = Optional.ofNullable(
                    ReplicaImage.restored(ReplicaImage.reader(cluster.bucket, points), ring, index));
            restored = restored.filter(image -> !ring.packed.mayBeDamaged || ring.packed.unreadable(image) == null);
            restored.ifPresent(any -> cluster.trace.event(ring.name + " is downloaded from the bucket"));
            return restored;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
