package io.ringmq.simulation.cluster;

import io.ringmq.backup.format.LogObject;
import io.ringmq.backup.format.RestorePoints;
import io.ringmq.backup.format.RestorePoints.Plan;
import io.ringmq.backup.format.SnapshotObject;
import io.ringmq.backup.restore.BackupReader;
import io.ringmq.backup.restore.Download;
import io.ringmq.broker.ring.RingParts;
import io.ringmq.broker.state.ApplyListener;
import io.ringmq.broker.state.ResultSink;
import io.ringmq.broker.state.RingState;
import io.ringmq.raft.SimulatedRaft;
import io.ringmq.store.commitlog.ChainPoint;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.Frame;
import io.ringmq.store.commitlog.FrameType;
import io.ringmq.store.disk.MemoryDisk;
import io.ringmq.store.state.MemoryStateStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The files that a copy or a restore gives a replica: a state with its packs, and a part of the committed log.
 *
 * @param logStart the point at which that log begins
 * @param index the last entry of the log, up to which the state is applied
 */
public record ReplicaImage(MemoryStateStore state, ChainPoint logStart, long index) {
    public static BackupReader reader(SimulatedBucket bucket, RestorePoints points) {
        return new BackupReader(bucket.store, points, Replica.LOG.segmentBytes(), Runnable::run, bytes -> {});
    }

    /**
     * Restores the first point that has an entry, up to that entry, with the code of {@code ringmq backup restore}. If no point has it
     * yet, the ring's committed entries continue the last point.
     *
     * @return null if the backup has no snapshot for that
     */
    public static @Nullable ReplicaImage restored(BackupReader reader, SimulatedRing ring, long index)
            throws IOException {
        List<LogObject> points = reader.points().points();
        Plan plan = points.stream()
                .filter(point -> point.lastIndex() >= index)
                .findFirst()
                .or(() -> points.stream().reduce((earlier, later) -> later))
                .stream()
                .flatMap(point -> reader.points().plans(point))
                .filter(candidate -> candidate.snapshot().index() <= index)
                .findFirst()
                .orElse(null);
        if (plan == null) {
            return null;
        }
        Map<String, byte[]> files = new TreeMap<>();
        for (int number = 0; number < plan.snapshot().files().size(); number++) {
            if (!plan.snapshot().files().get(number).equals(SnapshotObject.FileObject.OMITTED)) {
                ByteArrayOutputStream content = new ByteArrayOutputStream();
                reader.readFile(plan.snapshot(), number, 0, Channels.newChannel(content)::write);
                files.put(plan.snapshot().manifest().files().get(number).name(), content.toByteArray());
            }
        }
        MemoryStateStore state =
                Checkpoint.decode(files, plan.snapshot().manifest().stateIndex());
        try (CommitLog log = CommitLog.open(new MemoryDisk(), Replica.LOG, Runnable::run)) {
            new Download(reader).copyLog(plan, log);
            while (log.lastIndex() < index) {
                log.append(List.of(ring.raft.entry(log.lastIndex() + 1)));
            }
            apply(log, plan.snapshot().index(), index, state);
            return new ReplicaImage(state, log.start(), index);
        }
    }

    private static void apply(CommitLog log, long afterIndex, long lastIndex, MemoryStateStore state) {
        RingState fold = RingParts.load(state, ApplyListener.NONE).fold();
        for (long index = afterIndex + 1; index <= lastIndex; index++) {
            Frame frame = Objects.requireNonNull(log.read(index));
            if (frame.type() == FrameType.DATA) {
                fold.apply(index, frame.term(), frame.bodyOffset(), frame.body(), ResultSink.NONE);
            }
        }
        fold.endOfRun();
    }

    /** Writes the log to an empty disk. A snapshot covers all its entries. */
    void writeLog(MemoryDisk disk, SimulatedRaft raft) {
        try (CommitLog log = CommitLog.open(disk, Replica.LOG, Runnable::run)) {
            log.reset(logStart);
            log.append(LongStream.rangeClosed(logStart.index() + 1, index)
                    .mapToObj(raft::entry)
                    .toList());
            log.truncatePrefix(index + 1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
