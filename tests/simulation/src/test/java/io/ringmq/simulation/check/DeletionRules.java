package io.ringmq.simulation.check;

import io.ringmq.broker.state.SystemTopics;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.remoting.message.TopicSizeLimit;
import io.ringmq.server.value.ByteSize;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.PackedMessages;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.model.ClockModel;
import io.ringmq.simulation.model.LossModel.Cause;
import io.ringmq.simulation.model.LossModel.Release;
import io.ringmq.simulation.model.Purges;
import io.ringmq.store.queue.QueueEntry;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Finds what really allowed the deletion of a ring's messages, from the settings, the operator's requests and the true times. */
final class DeletionRules {
    /** The most by which a store time precedes the proposal of its message. */
    private static final long MARGIN_MS = 1_000;

    /** The part of its size limit that a topic keeps when it drops messages. */
    private static final double LIMIT_SHARE = 0.98;

    /** Covers the entries without records at the end of a log. */
    private static final long FRAME_BYTES = 1_024;

    /** A topic with a longer retention than any {@code fileReservedTime} of a run keeps all its messages. */
    private static final long MAX_RESERVED_HOURS = 8_760;

    private final Simulation simulation;
    private final SimulatedCluster cluster;
    private final SimulatedRing ring;
    private final ClockModel clocks;

    /**
     * What held when a leader proposed an entry, or a replica deleted by itself.
     *
     * @param connected the topics of the groups that had been connected to the leader for a while, by group
     * @param clockErrorMs the most by which wrong clocks may have aged a segment
     */
    record Circumstances(
            long atMs,
            long committedIndex,
            int level,
            boolean majorityIsHigh,
            long maxLogBytes,
            Map<String, String> connected,
            long clockErrorMs) {}

    DeletionRules(Simulation simulation, SimulatedRing ring) {
        this.simulation = simulation;
        this.ring = ring;
        cluster = simulation.cluster;
        clocks = simulation.model(ClockModel.class);
    }

    /** Returns the causes for which a message may be deleted even if it is needed. */
    Set<Cause> causes(Replay replay, TopicProgress topic, int queueId, QueueEntry message, Circumstances then) {
        Set<Cause> causes = EnumSet.noneOf(Cause.class);
        long position = message.physicalOffset();
        long ownMs = retentionMs(topic);
        if (ownMs != TopicRetention.NONE && mayBeAsOld(position, ownMs)) {
            causes.add(Cause.RETENTION);
        }
        boolean hasDefault =
                ownMs == TopicRetention.NONE && !topic.config.compacted() && !topic.name.equals(SystemTopics.SCHEDULE);
        if (hasDefault
                && values(replay, "defaultTopicRetention", then.committedIndex)
                        .anyMatch(value -> mayBeAsOld(position, TopicRetention.parse(value)))) {
            causes.add(Cause.DEFAULT_RETENTION);
        }
        TopicSizeLimit limit = TopicSizeLimit.of(topic.config.attributes());
        if (limit != null && limit.dropsOldest() && bytesFrom(replay, topic, position) > LIMIT_SHARE * limit.bytes()) {
            causes.add(Cause.SIZE_LIMIT);
        }
        if (simulation.model(Purges.class).covers(ring.name, topic.name, position)) {
            causes.add(Cause.PURGE);
        }
        if (then.majorityIsHigh) {
            causes.add(Cause.DISK_FULL);
        }
        if (wasDeletedBeforeUpgrade(topic, queueId, message.queueOffset())) {
            causes.add(Cause.BEFORE_UPGRADE);
        }
        return causes;
    }

    boolean wasDeletedBeforeUpgrade(TopicProgress topic, int queueId, long offset) {
        return offset < ring.packed.deletedBeforeUpgrade.getOrDefault(new PackedMessages.Queue(topic.id, queueId), 0L);
    }

    private static long retentionMs(TopicProgress topic) {
        return TopicRetention.parse(topic.config.attributes().get(TopicRetention.ATTRIBUTE));
    }

    /** Returns the values that a setting has had from an entry on. */
    private static Stream<String> values(Replay replay, String setting, long fromIndex) {
        return replay.settings.tailMap(Objects.requireNonNull(replay.settings.floorKey(fromIndex))).values().stream()
                .flatMap(changed -> Stream.ofNullable(changed.get(setting)));
    }

    private boolean mayBeAsOld(long position, long ageMs) {
        long storedMs = ring.log.at(position).proposedMs() - MARGIN_MS;
        return clocks.mayAppearAsOld(ring.name, storedMs, ageMs, cluster.scheduler.millis());
    }

    private static long bytesFrom(Replay replay, TopicProgress topic, long position) {
        return topic.starts.entrySet().stream()
                .flatMap(
                        queue -> replay
                                .entries(
                                        topic.id, queue.getKey(), 0, replay.state.maxOffset(topic.name, queue.getKey()))
                                .stream())
                .filter(entry -> entry.physicalOffset() >= position)
                .mapToLong(QueueEntry::sizeBytes)
                .sum();
    }

    /** Returns why the message at a position may go if nobody needs it. A segment that has once counted as old stays so. */
    Release release(Replay replay, TopicProgress topic, long position, Circumstances then) {
        long reservedMs = TimeUnit.HOURS.toMillis(values(replay, "fileReservedTime", 0)
                .mapToLong(Long::parseLong)
                .reduce(cluster.settings.reservedHours, Math::min));
        if (retentionMs(topic) > TimeUnit.HOURS.toMillis(MAX_RESERVED_HOURS)) {
            return Release.NONE;
        }
        long maxLogBytes = values(replay, "maxLogBytes", 0)
                .filter(value -> !value.equals("unlimited"))
                .mapToLong(ByteSize::parse)
                .reduce(then.maxLogBytes, Math::min);
        long segmentBytes = Replica.LOG.segmentBytes();
        long segment = position - position % segmentBytes;
        long ageMs = cluster.scheduler.millis() - ring.log.at(position).proposedMs();
        if (ring.log.endOffset() + FRAME_BYTES - segment > maxLogBytes
                || ageMs + then.clockErrorMs >= reservedMs
                || (cluster.settings.oldSegments
                        && segment + segmentBytes <= replay.state.level().datedFrom())) {
            return Release.AGE;
        }
        boolean mayLackRoom = cluster.nodes.stream().anyMatch(node -> node.disk.wasTight())
                || TopicSizeLimit.of(topic.config.attributes()) != null;
        return mayLackRoom ? Release.ROOM : Release.NONE;
    }
}
