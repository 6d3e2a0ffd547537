package io.ringmq.broker.state;

import io.ringmq.broker.state.ApplyResult.Applied;
import io.ringmq.broker.state.ApplyResult.Skipped;
import io.ringmq.remoting.message.TopicRetention;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A reference model of {@link ArchiveState}, for a log without readings of the clock. */
final class RetentionModel {
    final Map<String, Retained> topics = new TreeMap<>();
    long revision;
    private final Map<String, Integer> ids = new HashMap<>();
    private final List<Pack> packs = new ArrayList<>();
    private final Map<Integer, Long> expired = new TreeMap<>();
    private int nextId;
    private long hold = Long.MAX_VALUE;

    static final class Retained {
        int id;
        long retentionMs;
        long revision;
        long hold;
        Pack.Point start = Pack.Point.ZERO;
        Pack.Point end = Pack.Point.ZERO;
        final long[] starts = new long[RandomLog.QUEUES];
        final long[] ends = new long[RandomLog.QUEUES];
        final List<Block> blocks = new ArrayList<>();
    }

    void put(TopicConfig config, @Nullable TopicConfig old, int level, long physicalOffset) {
        if (old == null) {
            ids.put(config.name(), nextId++);
        }
        String period = config.attributes().get(TopicRetention.ATTRIBUTE);
        Retained known = topics.get(config.name());
        boolean changed =
                !Objects.equals(period, old == null ? null : old.attributes().get(TopicRetention.ATTRIBUTE));
        if (level >= FeatureLevel.LEVEL_4
                && changed
                && TopicRetention.parse(period) != (known == null ? 0 : known.retentionMs)) {
            Retained topic = topics.computeIfAbsent(config.name(), name -> new Retained());
            topic.id = Objects.requireNonNull(ids.get(config.name()));
            topic.retentionMs = TopicRetention.parse(period);
            topic.revision = ++revision;
            topic.hold = old == null ? physicalOffset : 0;
            hold = Math.min(hold, topic.hold);
        }
    }

    void delete(String name) {
        Retained topic = topics.remove(name);
        if (topic != null && !topic.start.equals(topic.end)) {
            expired.put(topic.id, topic.end.position());
        }
    }

    /** Returns the id of the last topic that had a name, or -1. */
    int id(String name) {
        return ids.getOrDefault(name, -1);
    }

    void trimmed(String name, int queueId, long offset) {
        Retained topic = topics.get(name);
        if (topic != null) {
            topic.starts[queueId] = Math.max(offset, topic.starts[queueId]);
            topic.blocks.removeIf(block -> block.endOffset() <= topic.starts[block.queueId()]);
        }
    }

    long start(String name, int queueId) {
        Retained topic = topics.get(name);
        return topic == null ? 0 : topic.starts[queueId];
    }

    ApplyResult expire(ArchiveCommand.Expire expire, QueueView queues) {
        Retained topic = topics.get(expire.topic());
        if (topic == null || topic.revision != expire.revision()) {
            return new Skipped();
        }
        for (ArchiveCommand.QueueStart start : expire.starts()) {
            long offset = Math.min(start.offset(), queues.maxOffset(expire.topic(), start.queueId()));
            topic.starts[start.queueId()] = Math.max(offset, topic.starts[start.queueId()]);
        }
        topic.blocks.removeIf(block -> block.endOffset() <= topic.starts[block.queueId()]);
        long position = expire.firstPack().position();
        if (position > topic.start.position() && position <= topic.end.position()) {
            topic.start = expire.firstPack();
            expired.put(topic.id, position);
        }
        return new Applied(true);
    }

    ApplyResult add(ArchiveCommand.AddPack add, long term) {
        Retained topic = topics.get(add.topic());
        Pack pack = add.pack();
        if (add.term() != term || topic == null || topic.id != pack.topicId() || !topic.end.equals(pack.start())) {
            return new Skipped();
        }
        packs.add(pack);
        topic.end = new Pack.Point(
                pack.position() + pack.sizeBytes(),
                topic.end.blocks() + add.blocks().size());
        for (Block block : add.blocks()) {
            int queue = block.queueId();
            if (block.endOffset() > topic.starts[queue] && block.firstOffset() >= topic.ends[queue]) {
                if (topic.blocks.stream().noneMatch(other -> other.queueId() == queue)) {
                    topic.starts[queue] = Math.max(topic.starts[queue], block.firstOffset());
                }
                topic.blocks.add(block);
                topic.ends[queue] = block.endOffset();
            }
        }
        return new Applied(true);
    }

    ApplyResult hold(ArchiveCommand.HoldLog command, long term) {
        if (command.term() != term) {
            return new Skipped();
        }
        hold = command.fromOffset();
        topics.values().stream()
                .filter(topic -> topic.revision > command.revision())
                .forEach(topic -> hold = Math.min(hold, topic.hold));
        return new Applied(true);
    }

    List<ArchiveCommand.ExpiredPacks> expired() {
        return expired.entrySet().stream()
                .map(each -> new ArchiveCommand.ExpiredPacks(0, each.getKey(), each.getValue()))
                .toList();
    }

    ApplyResult release(ArchiveCommand.ReleasePacks release, long term) {
        if (release.term() != term) {
            return new Skipped();
        }
        for (ArchiveCommand.ExpiredPacks released : release.packs()) {
            expired.remove(released.topicId());
            packs.removeIf(pack -> pack.topicId() == released.topicId() && pack.position() < released.endPosition());
        }
        return new Applied(true);
    }

    List<Object> describe() {
        List<Object> facts = new ArrayList<>(List.of(
                revision,
                hold,
                expired(),
                packs.stream().sorted(Comparator.comparingInt(Pack::topicId)).toList()));
        topics.forEach((name, topic) -> {
            facts.add(List.of(name, topic.retentionMs, topic.revision, topic.start, topic.end));
            IntStream.range(0, RandomLog.QUEUES)
                    .forEach(queue -> facts.add(List.of(
                            topic.starts[queue],
                            topic.ends[queue],
                            topic.blocks.stream()
                                    .filter(block -> block.queueId() == queue)
                                    .toList())));
        });
        return facts;
    }

    static List<Object> describe(ArchiveState state) {
        ArchiveIndex index = state.index();
        List<Object> facts = new ArrayList<>(List.of(
                state.revision(), state.holdOffset(), index.expiredBefore(1, 1_000), index.packsAfter(null, 1_000)));
        for (RetainedTopic topic : state.topics()) {
            facts.add(List.of(
                    topic.name(),
                    topic.retentionMs(),
                    topic.revision(),
                    topic.extent().start(),
                    topic.extent().end()));
            IntStream.range(0, RandomLog.QUEUES)
                    .forEach(queue -> facts.add(List.of(
                            topic.start(queue), topic.archivedEnd(queue), index.blocks(topic.id(), queue, 0, 1_000))));
        }
        return facts;
    }
}
