package io.ringmq.broker.state;

import io.ringmq.broker.lock.LeaderTime;
import io.ringmq.broker.lock.LockCommand;
import io.ringmq.broker.lock.QueueLocks;
import io.ringmq.broker.quota.Quota;
import io.ringmq.broker.state.ApplyResult.Skipped;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.cluster.QuotaRules;
import io.ringmq.remoting.cluster.QuotaRules.Kind;
import io.ringmq.remoting.cluster.QuotaRules.Rate;
import io.ringmq.remoting.message.LiteSettings;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.store.record.ProposedRecord;
import io.ringmq.store.record.RecordFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A log of random commands, with the state of the model after any prefix of it. */
final class RandomLog {

    static final List<String> TOPICS = List.of("a", "b", "%RETRY%g1", SystemTopics.SCHEDULE);
    static final List<String> GROUPS = List.of("g1", "g10", "mover");
    static final List<String> CLIENTS = List.of("c1", "c2");
    static final int QUEUES = 4;

    private static final int MAX_RECORDS = 8;
    private static final int FRAME_HEADER_BYTES = 56;
    private static final List<String> TAGS = List.of("", "red", "blue");

    private static final List<LossBody.Reason> REASONS = List.of(LossBody.Reason.PURGE, LossBody.Reason.DISK_FULL);

    /** The effect of a record on the model, given the log position of its payload. */
    private interface Effect {
        ApplyResult on(RingModel model, long physicalOffset);
    }

    /**
     * A command in the log.
     *
     * @param target the destination of a message; null for other records
     */
    private record Command(
            ProposedRecord record,
            Effect effect,
            int guards,
            @Nullable TopicQueue target) {}

    private record LogEntry(Entry entry, List<Command> commands) {}

    private final Random random;
    private final List<LogEntry> entries = new ArrayList<>();
    private final Map<Long, List<ApplyResult>> resultsByIndex = new HashMap<>();
    private long clockMs = 1000;
    private long endOffset;
    private long term = 1;
    private long uptimeMs;

    RandomLog(Random random, int size) {
        this.random = random;
        long index = 0;
        for (int i = 0; i < size; i++) {
            // Raft stores its own entries in between.
            index += random.nextInt(10) == 0 ? 2 : 1;
            add(index);
        }
        fold(index);
    }

    private void add(long index) {
        if (random.nextInt(8) == 0) {
            term++;
            uptimeMs = random.nextInt(1_000_000);
        }
        List<Command> commands = new ArrayList<>();
        for (int i = random.nextInt(MAX_RECORDS + 1); i > 0; i--) {
            commands.add(command());
        }
        long bodyOffset = endOffset + FRAME_HEADER_BYTES;
        Entry entry = Entry.of(
                index, term, bodyOffset, commands.stream().map(Command::record).toList());
        endOffset = bodyOffset + entry.body().remaining();
        entries.add(new LogEntry(entry, commands));
    }

    List<Entry> entries() {
        return entries.stream().map(LogEntry::entry).toList();
    }

    /** Returns the results of the records of an entry. */
    List<ApplyResult> results(Entry entry) {
        List<ApplyResult> results = resultsByIndex.get(entry.index());
        return results == null ? List.of() : results;
    }

    /** Returns the model after all entries up to an index. */
    RingModel fold(long lastIndex) {
        RingModel model = new RingModel();
        for (LogEntry entry : entries) {
            if (entry.entry().index() <= lastIndex) {
                List<ApplyResult> results = new ArrayList<>();
                apply(model, entry, results);
                model.applied(entry.entry().index());
                resultsByIndex.put(entry.entry().index(), results);
            }
        }
        return model;
    }

    private static void apply(RingModel model, LogEntry entry, List<ApplyResult> results) {
        long position = entry.entry().bodyOffset();
        int skip = 0;
        int next = 0;
        for (Command command : entry.commands()) {
            next++;
            List<Command> guarded =
                    entry.commands().subList(next, Math.min(entry.commands().size(), next + command.guards()));
            boolean lost = guarded.stream().anyMatch(message -> model.wouldLose(message.target()));
            ApplyResult result = new Skipped();
            if (skip == 0 && !lost) {
                result = command.effect().on(model, position + RecordFormat.HEADER_BYTES);
            } else if (skip > 0) {
                skip--;
            }
            if (result instanceof Skipped) {
                skip = Math.max(skip, command.guards());
            }
            results.add(result);
            position += RecordFormat.sizeOf(command.record());
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Command command() {
        int kind = random.nextInt(200);
        RingModel before = kind >= 160 ? fold(Long.MAX_VALUE) : null;
        if (before != null && before.featureLevel() >= FeatureLevel.LEVEL_6) {
            return aboutDeletion(kind, before);
        } else if (kind >= 162) {
            return command();
        } else if (kind >= 158) {
            int level = kind < 160 ? FeatureLevel.LEVEL_4 : FeatureLevel.LEVEL_6;
            return plain(new FeatureLevel.Raise(level).toRecord(), (model, at) -> model.raiseLevel(level));
        } else if (kind >= 130) {
            return aboutRetention(kind);
        } else if (kind >= 120) {
            return setQuota();
        } else if (kind < 50) {
            return message();
        } else if (kind < 65) {
            return commit();
        } else if (kind < 75) {
            return putTopic();
        } else if (kind < 80) {
            String topic = any(TOPICS);
            return plain(Records.deleteTopic(topic), (model, at) -> model.deleteTopic(topic));
        } else if (kind < 85) {
            return putGroup();
        } else if (kind < 88) {
            String group = any(GROUPS);
            boolean removeOffsets = random.nextBoolean();
            return plain(
                    Records.deleteGroup(group, removeOffsets), (model, at) -> model.deleteGroup(group, removeOffsets));
        } else if (kind < 97) {
            return condition();
        } else if (kind >= 100) {
            return aboutLocks(kind);
        }
        LeaderAddress address = new LeaderAddress(random.nextInt(3), "h", 1 + random.nextInt(2), "n0");
        return plain(Records.leaderAddress(address), (model, at) -> model.announce(address));
    }

    private static Command plain(ProposedRecord record, Effect effect) {
        return new Command(record, effect, 0, null);
    }

    private Command message() {
        TopicQueue queue = new TopicQueue(any(TOPICS), random.nextInt(QUEUES));
        String tag = any(TAGS);
        clockMs += random.nextInt(3);
        long storedMs = clockMs;
        ByteBuffer encoded = WireMessages.message(queue.topic(), queue.queueId(), storedMs, WireMessages.tags(tag));
        int sizeBytes = encoded.remaining();
        boolean scheduled = queue.topic().equals(SystemTopics.SCHEDULE);
        long indexed = scheduled ? storedMs + random.nextInt(1_000) : tag.hashCode();
        if (scheduled) {
            WireMessages.setQueueOffset(encoded, indexed);
        }
        return new Command(
                Records.message(encoded),
                (model, at) -> model.message(queue, at, sizeBytes, indexed, storedMs),
                0,
                queue);
    }

    private Command commit() {
        List<OffsetCommit> commits = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            commits.add(new OffsetCommit(any(GROUPS), any(TOPICS), random.nextInt(QUEUES), random.nextInt(5)));
        }
        return random.nextInt(5) == 0
                ? plain(Records.resetOffsets(commits), (model, at) -> model.reset(commits))
                : plain(Records.commitOffsets(commits), (model, at) -> model.commit(commits));
    }

    private Command putTopic() {
        String period = any(List.of("", "1h", "60m", "30d", "soon"));
        TopicConfig config = TopicConfig.of(any(TOPICS), 1 + random.nextInt(QUEUES), random.nextInt(8))
                .withAttributes(period.isEmpty() ? Map.of() : Map.of(TopicRetention.ATTRIBUTE, period));
        boolean onlyIfAbsent = random.nextBoolean();
        return plain(Records.putTopic(config, onlyIfAbsent), (model, at) -> model.putTopic(config, onlyIfAbsent, at));
    }

    private Command putGroup() {
        GroupConfig config = new GroupConfig(
                any(GROUPS),
                random.nextBoolean(),
                true,
                true,
                false,
                1,
                random.nextInt(3),
                0,
                1,
                true,
                0,
                15,
                null,
                100,
                LiteSettings.NONE);
        boolean onlyIfAbsent = random.nextBoolean();
        return plain(Records.putGroup(config, onlyIfAbsent), (model, at) -> model.putGroup(config, onlyIfAbsent));
    }

    /** Returns a change of some limits, which often lifts them. The ring has no users. */
    private Command setQuota() {
        Kind kind = any(List.of(Kind.values()));
        Map<Rate, Long> limits = new HashMap<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            limits.put(any(List.of(Rate.MESSAGES_OUT, Rate.BYTES_OUT)), any(List.of(1L, 2L, QuotaRules.UNLIMITED)));
        }
        Quota quota = new Quota(kind, any(kind == Kind.TOPIC ? TOPICS : GROUPS), limits);
        return plain(quota.toRecord(), (model, at) -> model.setQuota(quota));
    }

    private Command condition() {
        OffsetCondition condition = new OffsetCondition(
                any(GROUPS),
                any(TOPICS),
                random.nextInt(2),
                random.nextInt(4) - 1,
                random.nextInt(3),
                random.nextInt(4));
        return new Command(
                Records.condition(condition),
                (model, at) -> model.condition(condition),
                condition.guardedRecords(),
                null);
    }

    /** Returns a record that fits the state before its entry, as a leader's does, and is sometimes of an earlier term. */
    private Command aboutRetention(int kind) {
        RingModel before = fold(Long.MAX_VALUE);
        long entryTerm = term;
        long claimed = random.nextInt(10) == 0 ? term - 1 : term;
        if (kind < 133) {
            var hold = new ArchiveCommand.HoldLog(claimed, before.retention.revision, 0, random.nextInt(10_000));
            return plain(hold.toRecord(), (model, at) -> model.retention.hold(hold, entryTerm));
        } else if (kind < 136) {
            var release = new ArchiveCommand.ReleasePacks(claimed, before.retention.expired());
            return plain(release.toRecord(), (model, at) -> model.retention.release(release, entryTerm));
        }
        String name = any(before.retention.topics.isEmpty() ? TOPICS : List.copyOf(before.retention.topics.keySet()));
        RetentionModel.Retained topic = before.retention.topics.getOrDefault(name, new RetentionModel.Retained());
        if (kind < 144) {
            var start = new ArchiveCommand.QueueStart(random.nextInt(QUEUES), random.nextInt(4));
            var expire = new ArchiveCommand.Expire(
                    name, topic.revision, any(List.of(topic.start, topic.end)), List.of(start));
            return plain(expire.toRecord(), (model, at) -> model.retention.expire(expire, model));
        }
        var add = new ArchiveCommand.AddPack(
                claimed, name, new Pack(topic.id, topic.end, 100, random.nextLong()), blocks(before, name, topic));
        return plain(add.toRecord(), (model, at) -> model.retention.add(add, entryTerm));
    }

    /** Returns a record of feature level 6. Most fit the state before their entry, and some are older. */
    private Command aboutDeletion(int kind, RingModel before) {
        if (kind < 165) {
            var release = new RetentionCommand.Release(
                    random.nextLong(endOffset), random.nextLong(endOffset), random.nextLong(endOffset));
            return plain(release.toRecord(), (model, at) -> model.trims.release(release));
        } else if (kind < 170) {
            var note = new RetentionCommand.NoteReaders(some(this::reader), some(this::reader));
            return plain(note.toRecord(), (model, at) -> model.trims.note(note));
        } else if (kind < 176) {
            var dismiss = new RetentionCommand.Dismiss(
                    random.nextBoolean() ? "" : any(GROUPS),
                    random.nextBoolean() ? "" : any(TOPICS),
                    before.trims.lostMessages - random.nextInt(4));
            return plain(dismiss.toRecord(), (model, at) -> model.trims.dismiss(dismiss));
        }
        String topic = any(TOPICS);
        var trim = new RetentionCommand.Trim(
                topic,
                before.retention.id(topic) - random.nextInt(10) / 9,
                random.nextInt(4) == 0 ? random.nextLong(before.trims.revision + 1) : before.trims.revision,
                some(() -> new ArchiveCommand.QueueStart(random.nextInt(QUEUES), random.nextInt(5))),
                some(() -> new RetentionCommand.Lost(any(GROUPS), any(REASONS), 1 + random.nextInt(3))));
        return plain(trim.toRecord(), (model, at) -> model.trims.trim(trim, model));
    }

    private RetentionCommand.Reader reader() {
        return new RetentionCommand.Reader(
                random.nextInt(2), any(GROUPS), random.nextBoolean(), random.nextLong(endOffset));
    }

    private <T> List<T> some(Supplier<T> item) {
        return Stream.generate(item).limit(random.nextInt(4)).toList();
    }

    /** Returns a block for each queue that has unarchived messages. It may leave a gap. */
    private List<Block> blocks(RingModel model, String name, RetentionModel.Retained topic) {
        List<Block> blocks = new ArrayList<>();
        for (int queueId = 0; queueId < QUEUES; queueId++) {
            long first = topic.ends[queueId] + random.nextInt(4) / 3;
            Block.Span span = new Block.Span(clockMs, clockMs - 2 + random.nextInt(5));
            if (first < model.maxOffset(name, queueId)) {
                blocks.add(new Block(
                        queueId,
                        first,
                        model.maxOffset(name, queueId),
                        topic.end.position() + queueId,
                        1,
                        2,
                        random.nextInt(),
                        span,
                        span));
            }
        }
        return blocks;
    }

    private Command aboutLocks(int kind) {
        String group = any(GROUPS);
        String client = any(CLIENTS);
        List<TopicQueue> queues = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            queues.add(new TopicQueue(any(TOPICS), random.nextInt(QUEUES)));
        }
        if (kind < 103) {
            LockCommand.Unlock unlock = new LockCommand.Unlock(group, client, queues);
            return plain(unlock.toRecord(), (model, at) -> model.unlock(unlock));
        }
        LeaderTime time = time();
        long entryTerm = term;
        if (kind < 106) {
            return plain(new LockCommand.Expire(time).toRecord(), (model, at) -> model.locks.expire(time, entryTerm));
        }
        LockCommand.Lock lock = new LockCommand.Lock(group, client, queues, time);
        return plain(lock.toRecord(), (model, at) -> model.lock(lock, entryTerm));
    }

    /**
     * Returns a time that is usually slightly later, sometimes much later or slightly earlier, and occasionally of
     * another term.
     */
    private LeaderTime time() {
        int step = random.nextInt(10);
        uptimeMs += step == 0 ? QueueLocks.LEASE_MS : step * 1_000L;
        long readInTerm = random.nextInt(20) == 0 ? term - 1 : term;
        return new LeaderTime(readInTerm, uptimeMs - random.nextInt(2));
    }
}
