package io.ringmq.broker.lite;

import io.ringmq.broker.lite.LiteCommand.Action;
import io.ringmq.broker.lite.LiteCommand.Keep;
import io.ringmq.broker.lite.LiteCommand.Start;
import io.ringmq.broker.pop.GroupQueue;
import io.ringmq.broker.pop.LitePopCommand;
import io.ringmq.broker.pop.LitePopCommand.Begun;
import io.ringmq.broker.pop.LitePopCommand.Part;
import io.ringmq.broker.pop.PopBatch;
import io.ringmq.broker.pop.PopCommand;
import io.ringmq.broker.ring.RingParts;
import io.ringmq.broker.state.ApplyListener;
import io.ringmq.broker.state.ArchiveCommand;
import io.ringmq.broker.state.Entry;
import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.KeptMessages;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.RetentionCommand;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.state.WireMessages;
import io.ringmq.remoting.message.LiteSettings;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.ProposedRecord;
import io.ringmq.store.state.MemoryStateStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A log of random records about lite topics. Like a leader's, each record fits the state before its entry, so the earlier
 * records of the entry may have made it stale.
 */
final class RandomLiteLog {
    static final List<String> NAMES = List.of("a", "a_", "b");
    private static final List<String> PARENTS = List.of("p", "p", "p", "q");
    private static final List<String> GROUPS = List.of("g", "h");
    private static final List<String> CLIENTS = List.of("one", "two");
    private static final int MAX_RECORDS = 5;
    private static final long INVISIBLE_MS = 20;

    final List<Entry> entries = new ArrayList<>();

    /** The results of each entry, at a replica that ends a run after every entry and never restarts. */
    final List<List<Object>> results = new ArrayList<>();

    final MemoryStateStore store = new MemoryStateStore();
    final RingParts state = RingParts.load(store, ApplyListener.NONE);
    private final Random random;
    private final List<PopBatch> batches = new ArrayList<>();
    private final Map<ProposedRecord, LitePopCommand.Take> takes = new HashMap<>();
    private long nowMs = 1_000;
    private long endOffset;

    RandomLiteLog(Random random) {
        this.random = random;
        append(List.of(new FeatureLevel.Raise(random.nextInt(4) == 0 ? FeatureLevel.LEVEL_5 : FeatureLevel.LEVEL_6)
                .toRecord()));
        append(List.of(putGroup("g", "p"), putParent("p"), putGroup("h", "p")));
    }

    void grow() {
        append(Stream.generate(this::record)
                .limit(random.nextInt(1, MAX_RECORDS))
                .toList());
    }

    private void append(List<ProposedRecord> records) {
        Entry entry = Entry.of(entries.size() + 1, endOffset, records);
        endOffset += entry.body().remaining();
        entries.add(entry);
        List<Object> applied = apply(entry, state);
        state.fold().endOfRun();
        results.add(applied);
        for (int i = 0; i < records.size(); i++) {
            LitePopCommand.Take take = takes.remove(records.get(i));
            if (take != null && applied.get(i) instanceof LitePopCommand.Taken taken) {
                taken.parts().forEach(part -> part.ifPresent(begun -> remember(take, begun)));
            }
        }
    }

    private void remember(LitePopCommand.Take take, Begun begun) {
        for (String parent : List.of("p", "q")) {
            GroupQueue queue = new GroupQueue(take.group(), parent, begun.queueId());
            if (state.pops().orderedBatch(queue) != null) {
                batches.add(new PopBatch(queue, begun.startOffset(), take.popTimeMs()));
            }
        }
    }

    static List<Object> apply(Entry entry, RingParts state) {
        List<Object> applied = new ArrayList<>();
        entry.applyTo(state, (ordinal, result) -> applied.add(result));
        return applied;
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private List<String> someNames() {
        return NAMES.stream().filter(name -> random.nextBoolean()).toList();
    }

    private ProposedRecord record() {
        nowMs += random.nextInt(1, 4);
        int kind = random.nextInt(state.shared().retention().isActive() ? 120 : 100);
        LiteGroup group = state.lite().view().group(any(GROUPS));
        if (kind < 5 || group == null) {
            return aboutCatalog();
        } else if (kind >= 100) {
            return aboutKeeping(group.parent());
        } else if (kind < 30) {
            return Records.message(WireMessages.message(
                    group.parent().name(), 0, nowMs, PropertyNames.LITE_TOPIC + "\1" + any(NAMES) + "\2"));
        } else if (kind < 55) {
            return aboutProgress(group);
        }
        return kind < 75 || batches.isEmpty() ? take(group) : aboutBatch();
    }

    private ProposedRecord aboutCatalog() {
        return switch (random.nextInt(8)) {
            case 0 -> Records.deleteTopic(any(PARENTS));
            case 1 -> Records.deleteGroup(any(GROUPS), random.nextBoolean());
            case 2, 3, 4 -> putParent(any(PARENTS));
            default -> putGroup(any(GROUPS), any(PARENTS));
        };
    }

    static ProposedRecord putParent(String name) {
        Map<String, String> attributes = Map.of(LiteTopics.TYPE_ATTRIBUTE, LiteTopics.TYPE);
        return Records.putTopic(
                new TopicConfig(name, 1, 1, 6, TopicConfig.SINGLE_TAG, 0, false, attributes, false), false);
    }

    /** The leader refuses some of these changes, but its checks may be overtaken. */
    private ProposedRecord putGroup(String name, String parent) {
        Map<String, String> attributes = new HashMap<>(Map.of(LiteSettings.BIND_TOPIC, parent));
        attributes.put(LiteSettings.MODEL, any(List.of(LiteSettings.SHARED, LiteSettings.EXCLUSIVE)));
        attributes.put(LiteSettings.REWIND_ON_EVICTION, Boolean.toString(random.nextBoolean()));
        attributes.put(LiteSettings.REWIND_ON_UNSUBSCRIBE, Boolean.toString(random.nextBoolean()));
        attributes.put(LiteSettings.QUOTA, any(List.of("2", "-1")));
        if (random.nextInt(3) == 0) {
            attributes.put(LiteSettings.WILDCARD, "true");
        }
        return putGroup(name, attributes);
    }

    static ProposedRecord putGroup(String name, Map<String, String> attributes) {
        return Records.putGroup(
                new GroupConfig(
                        name, true, true, true, true, 1, 2, 0, 1, true, 0, 15, null, 100, new LiteSettings(attributes)),
                false);
    }

    private ProposedRecord aboutProgress(LiteGroup group) {
        LiteParent parent = group.parent();
        long position = random.nextLong(state.shared().maxOffset(parent.name(), 0) + 1);
        Start start = new Start(any(List.of(Start.Kind.values())), random.nextInt(6));
        Action action = random.nextBoolean() ? Action.ADD : any(List.of(Action.values()));
        boolean mayPark = state.shared().featureLevel() >= FeatureLevel.LEVEL_6;
        return switch (random.nextInt(mayPark ? 14 : 12)) {
            case 12, 13 -> new LiteCommand.Park(parent.id(), group.name(), any(NAMES), position).toRecord();
            case 0 -> Records.resetOffsets(List.of(new OffsetCommit(group.name(), parent.name(), 0, position)));
            case 1 -> new LiteCommand.Reset(parent.id(), group.name(), any(NAMES), start).toRecord();
            case 2 -> new LiteCommand.Sweep(parent.name(), parent.id(), 0, 0, parent.lastChange, NAMES).toRecord();
            case 3 ->
                new LiteCommand.Sweep(parent.name(), parent.id(), position, nowMs - random.nextInt(100), 0, someNames())
                        .toRecord();
            default ->
                new LiteCommand.Subscribe(parent.id(), group.name(), any(CLIENTS), action, start, nowMs, someNames())
                        .toRecord();
        };
    }

    private ProposedRecord aboutKeeping(LiteParent parent) {
        KeptMessages kept = parent.kept();
        long walk = kept == null ? 0 : kept.walk();
        long position = random.nextLong(state.shared().maxOffset(parent.name(), 0) + 1);
        long revision = state.shared().retention().revision();
        List<Keep.Part> parts =
                someNames().stream().map(name -> keepPart(parent, name)).toList();
        return switch (random.nextInt(8)) {
            case 0 -> new Keep(parent.name(), parent.id(), Keep.Step.BEGIN, walk + 1, position, List.of()).toRecord();
            case 1 -> new Keep(parent.name(), parent.id(), Keep.Step.END, walk, 0, List.of()).toRecord();
            case 2 ->
                new RetentionCommand.Trim(
                                parent.name(),
                                parent.id(),
                                revision,
                                List.of(new ArchiveCommand.QueueStart(0, position / 4)),
                                List.of(),
                                position)
                        .toRecord();
            default -> new Keep(parent.name(), parent.id(), Keep.Step.CONTINUE, walk, revision, parts).toRecord();
        };
    }

    private Keep.Part keepPart(LiteParent parent, String name) {
        LiteView lite = state.lite().view();
        LiteTopic topic = lite.topic(parent, name);
        long first = topic.start() + random.nextInt(4) / 3;
        List<QueueEntry> kept = LongStream.range(Math.max(first, topic.keptEnd), topic.end())
                .limit(random.nextInt(3))
                .mapToObj(offset -> state.shared().read(parent.name(), 0, lite.position(parent, name, offset), 1))
                .flatMap(List::stream)
                .toList();
        return new Keep.Part(name, lite.position(parent, name, first), kept);
    }

    private ProposedRecord take(LiteGroup group) {
        List<Part> parts = someNames().stream().map(name -> part(group, name)).toList();
        LitePopCommand.Take take = new LitePopCommand.Take(
                group.parent().id(),
                group.name(),
                any(CLIENTS),
                "",
                random.nextInt(8) == 0,
                nowMs,
                INVISIBLE_MS,
                parts);
        ProposedRecord record = take.toRecord();
        takes.put(record, take);
        return record;
    }

    private Part part(LiteGroup group, String name) {
        LiteView lite = state.lite().view();
        LiteTopic topic = lite.topic(group.parent(), name);
        Cursor cursor = topic.cursor(group);
        long offset = cursor == null ? topic.start() : cursor.offset();
        List<Long> positions = LongStream.range(offset, Math.min(topic.end(), offset + random.nextInt(4)))
                .mapToObj(each -> lite.position(group.parent(), name, each))
                .toList();
        long position = lite.position(group.parent(), name, offset);
        return new Part(name, position, positions, position + random.nextInt(3));
    }

    private ProposedRecord aboutBatch() {
        PopBatch batch = any(batches.subList(Math.max(0, batches.size() - 4), batches.size()));
        long offset = batch.startOffset() + random.nextInt(2);
        PopCommand.Change change = new PopCommand.Change(batch, offset, nowMs, INVISIBLE_MS, true);
        List<Long> offsets = LongStream.rangeClosed(offset, offset + random.nextInt(3))
                .boxed()
                .toList();
        return switch (random.nextInt(8)) {
            case 0 -> change.toRecord();
            case 1 -> new LitePopCommand.Suspend(change).toRecord();
            case 2 ->
                new PopCommand.ReviveInOrder(new PopCommand.Revive(
                                batch, offset, batch.queue().topic(), 0, 0))
                        .toRecord();
            case 3, 4 -> new LitePopCommand.Release(any(batches), nowMs).toRecord();
            default -> new PopCommand.Ack(batch, offsets, true).toRecord();
        };
    }
}
