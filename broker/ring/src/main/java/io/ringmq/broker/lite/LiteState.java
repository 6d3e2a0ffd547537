package io.ringmq.broker.lite;

import io.ringmq.broker.lite.LiteCommand.Keep;
import io.ringmq.broker.lite.LiteCommand.Reset;
import io.ringmq.broker.lite.LiteCommand.Subscribe;
import io.ringmq.broker.lite.LiteCommand.Sweep;
import io.ringmq.broker.lite.LiteSubscriptions.Eviction;
import io.ringmq.broker.state.AppliedRecord;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.ApplyResult.AppendedMessage;
import io.ringmq.broker.state.ApplyResult.Applied;
import io.ringmq.broker.state.ApplyResult.Reason;
import io.ringmq.broker.state.ApplyResult.Rejected;
import io.ringmq.broker.state.ApplyResult.Skipped;
import io.ringmq.broker.state.ByteUsage;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.KeptMessages;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.OldRule;
import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.RetentionCommand;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.StatePart;
import io.ringmq.broker.state.StoredMessageFields;
import io.ringmq.broker.state.Topic;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The lite topics of a ring. Their messages are ordinary messages of a parent topic, and this part indexes them by name. The
 * heap holds parents, groups and subscribers; all that grows with the number of lite topics is only in the store, under
 * {@link LiteKeys}. Only {@link #view} and the listeners may be used outside the apply thread.
 */
public final class LiteState implements StatePart {
    private final StateStore store;
    private final SharedState shared;
    private final Map<String, LiteParent> parents = new ConcurrentHashMap<>();
    private final Map<String, LiteGroup> groups = new ConcurrentHashMap<>();
    private final LiteRows rows;
    private final LiteSubscriptions subscriptions;
    private final LiteView view;
    private Batches batches = (batch, group, queueId) -> {};
    private ToLongFunction<Cursor> firstUnfinished = Cursor::offset;
    private boolean needsSweep;
    private volatile Consumer<Subscriber> readyListener = subscriber -> {};
    private volatile Consumer<Eviction> evictionListener = eviction -> {};
    private volatile Runnable sweepListener = () -> {};

    /** The part of the state that has the batches in flight. */
    @FunctionalInterface
    public interface Batches {
        int ALL = -1;

        /** Discards a group's batch in a virtual queue, or {@link #ALL} of them, without changing any cursor. */
        void discard(StateBatch batch, String group, int queueId);
    }

    private LiteState(StateStore store, SharedState shared) {
        this.store = store;
        this.shared = shared;
        rows = new LiteRows(store, shared.retention());
        subscriptions = new LiteSubscriptions(rows);
        view = new LiteView(store, shared, parents, groups);
    }

    /** Loads parents, groups and subscribers. Reads no lite topic. */
    public static LiteState load(StateStore store, SharedState shared) {
        LiteState state = new LiteState(store, shared);
        for (TopicConfig config : shared.topics()) {
            if (LiteTopics.requestsParent(config.attributes())) {
                state.restore(Objects.requireNonNull(shared.find(config.name())));
            }
        }
        shared.setLiteTopics(state::appended, state.view::progress);
        return state;
    }

    private void restore(Topic topic) {
        byte[] stored = store.get(Family.LITE, LiteKeys.parent(topic.id()));
        if (stored == null) {
            return;
        }
        LiteParent parent = LiteParent.decode(topic, stored);
        register(topic, parent);
        scan(LiteKeys.of(topic.id(), LiteKeys.GROUP), (key, value) -> register(LiteGroup.decode(parent, key, value)));
        for (LiteGroup group : parent.groups.values()) {
            scan(
                    LiteKeys.of(topic.id(), LiteKeys.SUBSCRIBER, group.number()),
                    (key, value) -> subscriptions.register(Subscriber.decode(group, key, value)));
        }
        parent.groupsChanged();
        publish(parent);
    }

    private void publish(LiteParent parent) {
        long end = shared.maxOffset(parent.name(), LiteTopics.QUEUE_ID);
        parent.groups.values().forEach(group -> group.publish(end));
    }

    private void scan(byte[] prefix, BiConsumer<byte[], byte[]> visitor) {
        store.scan(Family.LITE, KeyRange.prefix(prefix), StateStore.Direction.ASCENDING, (key, value) -> {
            visitor.accept(key, value);
            return true;
        });
    }

    private void register(Topic topic, LiteParent parent) {
        topic.markAsParent();
        parents.put(parent.name(), parent);
    }

    private void register(LiteGroup group) {
        group.settings = Objects.requireNonNull(shared.group(group.name())).lite();
        group.parent().groups.put(group.number(), group);
        groups.put(group.name(), group);
    }

    /** Returns the view for readers. Thread-safe. */
    public LiteView view() {
        return view;
    }

    /** Must be called before anything is applied. */
    public void setBatches(Batches inFlight, ToLongFunction<Cursor> firstUnacknowledged) {
        firstUnfinished = firstUnacknowledged;
        batches = inFlight;
    }

    /** Sets the listener that the apply thread calls when a lite topic has become ready for a subscriber. */
    public void onReady(Consumer<Subscriber> listener) {
        readyListener = listener;
    }

    void onEviction(Consumer<Eviction> listener) {
        evictionListener = listener;
    }

    /** Sets the listener that the apply thread calls for a new parent, and for a change that concerns every lite topic. */
    void onSweepNeeded(Runnable listener) {
        sweepListener = listener;
    }

    /** Returns the heap size of the subscribers, by group. Thread-safe. */
    public ByteUsage subscriberBytes() {
        return subscriptions.heapBytes.usage();
    }

    private void appended(
            StateBatch batch, Topic topic, StoredMessageFields message, ByteBuffer payload, AppendedMessage appended) {
        LiteParent parent = Objects.requireNonNull(parents.get(message.topic()));
        String name = message.properties().liteTopic();
        rows.changed(parent);
        if (message.queueId() == LiteTopics.QUEUE_ID && LiteTopics.reasonInvalid(name) == null) {
            rows.change(batch, parent, name, row -> {
                row.lastSendMs = shared.time().ofRecord(message.storeTimestampMs());
                return rows.append(batch, parent, row, appended.queueOffset());
            });
        }
    }

    @Override
    public Set<Byte> recordTypes() {
        return Set.of(
                RecordType.LITE_SUBSCRIBE,
                RecordType.LITE_RESET,
                RecordType.LITE_SWEEP,
                RecordType.LITE_KEEP,
                RecordType.LITE_PARK);
    }

    @Override
    public int guardedRecords(AppliedRecord record) {
        return record.type() == RecordType.LITE_PARK ? 1 : 0;
    }

    @Override
    public ApplyResult apply(StateBatch batch, AppliedRecord record) {
        return switch (record.type()) {
            case RecordType.LITE_SUBSCRIBE -> subscribe(batch, Subscribe.decode(record.payload()));
            case RecordType.LITE_RESET -> reset(batch, Reset.decode(record.payload()));
            case RecordType.LITE_PARK ->
                shared.targetsRemovedQueue(record, 1)
                        ? new Skipped()
                        : park(batch, LiteCommand.Park.decode(record.payload()));
            case RecordType.LITE_KEEP -> {
                // A later entry may raise the start, which readers see before the store is written.
                record.endRun();
                yield keep(batch, Keep.decode(record.payload()));
            }
            default -> sweep(batch, Sweep.decode(record.payload()));
        };
    }

    /** Returns a group if it is bound to the parent with this id. */
    public @Nullable LiteGroup group(String name, int parentId) {
        LiteGroup group = groups.get(name);
        return group == null || group.parent().id() != parentId ? null : group;
    }

    private static Rejected unbound(String group) {
        return new Rejected(Reason.UNKNOWN_TOPIC, "group " + group + " or its parent topic has just been deleted");
    }

    private ApplyResult subscribe(StateBatch batch, Subscribe command) {
        LiteGroup group = group(command.group(), command.parentId());
        return group == null ? unbound(command.group()) : subscriptions.apply(batch, group, command);
    }

    private ApplyResult reset(StateBatch batch, Reset reset) {
        LiteGroup group = group(reset.group(), reset.parentId());
        if (group == null) {
            return unbound(reset.group());
        }
        shared.retention().changed(batch, group.parent().name());
        return rows.change(batch, group.parent(), reset.name(), topic -> {
            Cursor progress = topic.cursor(group);
            if (progress == null && topic.cursors.size() >= LiteSubscriptions.MAX_GROUPS) {
                return new Rejected(Reason.UNKNOWN_QUEUE, "lite topic " + topic.name() + " has too many groups");
            }
            Cursor cursor = rows.cursorOf(group, topic);
            batches.discard(batch, group.name(), cursor.queueId);
            cursor.dropBatch();
            cursor.moveTo(reset.start().offsetIn(topic, progress));
            return new Applied(true);
        });
    }

    private ApplyResult park(StateBatch batch, LiteCommand.Park park) {
        LiteGroup group = group(park.group(), park.parentId());
        if (group == null) {
            return new Skipped();
        }
        return rows.change(batch, group.parent(), park.name(), topic -> {
            Cursor cursor = topic.cursor(group);
            long offset = cursor == null ? topic.end : firstUnfinished.applyAsLong(cursor);
            if (cursor == null
                    || offset >= topic.end
                    || rows.positionAt(group.parent(), topic, offset) != park.position()) {
                return new Skipped();
            }
            batches.discard(batch, group.name(), cursor.queueId);
            cursor.dropBatch();
            cursor.moveTo(offset + 1);
            return new Applied(true);
        });
    }

    private ApplyResult sweep(StateBatch batch, Sweep sweep) {
        LiteParent parent = parents.get(sweep.parent());
        if (parent == null || parent.id() != sweep.parentId()) {
            return new Skipped();
        }
        for (String name : sweep.names()) {
            rows.change(batch, parent, name, topic -> {
                boolean hasExpired = topic.lastSendMs < sweep.expiredBeforeMs();
                KeptMessages kept = topic.kept() > 0 ? parent.kept() : null;
                long first = rows.firstFrom(parent, topic, kept == null ? sweep.firstPosition() : kept.floor());
                long start = LiteRows.reach(topic, hasExpired ? topic.end : first);
                if (hasExpired && shared.retention().isActive()) {
                    recordLosses(batch, parent, topic, first, start);
                }
                rows.trim(batch, parent, topic, start);
                if (hasExpired && topic.messages() == 0 && rows.remembersGroups()) {
                    topic.lastSendMs = 0;
                }
                return topic;
            });
        }
        parent.swept(sweep.sweptChange());
        rows.changed(parent);
        return new Applied(true);
    }

    private ApplyResult keep(StateBatch batch, Keep keep) {
        LiteParent parent = parents.get(keep.parent());
        if (parent == null || parent.id() != keep.parentId() || !isInTurn(parent, keep)) {
            return new Skipped();
        }
        KeptMessages kept = shared.retention().keptOf(batch, parent.topic());
        switch (keep.step()) {
            case BEGIN -> kept.beginWalk(batch, keep.argument());
            case CONTINUE -> {
                keep.parts()
                        .forEach(part ->
                                rows.change(batch, parent, part.name(), topic -> keep(batch, parent, topic, part)));
                kept.store(batch);
            }
            case END -> kept.endWalk(batch);
        }
        return new Applied(true);
    }

    private boolean isInTurn(LiteParent parent, Keep keep) {
        KeptMessages kept = parent.kept();
        long walk = kept == null ? 0 : kept.walk();
        return shared.retention().isActive()
                && !parent.awaitsSweep()
                && switch (keep.step()) {
                    case BEGIN -> keep.walk() == walk + 1;
                    case CONTINUE ->
                        kept != null
                                && keep.walk() == walk
                                && !shared.retention().hasChanged(parent.topic(), keep.argument());
                    case END -> kept != null && keep.walk() == walk;
                };
    }

    private boolean keep(StateBatch batch, LiteParent parent, LiteTopic topic, Keep.Part part) {
        long first = rows.firstFrom(parent, topic, part.fromPosition());
        rows.trim(batch, parent, topic, LiteRows.reach(topic, first));
        return topic.start == first
                && part.entries().stream().allMatch(entry -> rows.keep(batch, parent, topic, entry));
    }

    /** Records what the groups lose with a range of offsets of an expired lite topic. */
    private void recordLosses(StateBatch batch, LiteParent parent, LiteTopic topic, long first, long end) {
        for (Cursor cursor : topic.cursors) {
            LiteGroup group = parent.groups.get(cursor.group);
            long messages = end - Math.max(first, cursor.offset);
            if (group != null && messages > 0) {
                shared.retention()
                        .losses()
                        .add(
                                batch,
                                parent.name(),
                                new RetentionCommand.Lost(group.name(), LossBody.Reason.LITE_EXPIRATION, messages));
            }
        }
    }

    /**
     * Begins a batch at a group's cursor, provided that the lite topic is ready for the client and still continues at the
     * expected position.
     *
     * @return the cursor, or null if the batch does not begin
     */
    public @Nullable Cursor beginBatch(
            StateBatch batch, Subscriber subscriber, String name, long position, int queueId) {
        return rows.change(batch, subscriber.group().parent(), name, topic -> {
                    Cursor cursor = topic.cursor(subscriber.group());
                    boolean mayBegin = cursor != null
                            && isAt(subscriber.group(), topic, cursor, position)
                            && cursor.subscribers.contains(subscriber.number());
                    if (cursor == null || !mayBegin) {
                        return Optional.<Cursor>empty();
                    }
                    cursor.queueId = queueId;
                    return Optional.of(cursor);
                })
                .orElse(null);
    }

    /** The cursor's own position is not settled yet if this change has carried out a reset. */
    private boolean isAt(LiteGroup group, LiteTopic topic, Cursor cursor, long position) {
        return cursor.queueId == 0
                && cursor.offset < topic.end
                && rows.positionAt(group.parent(), topic, cursor.offset) == position;
    }

    /**
     * Moves a group past the messages that retention has deleted, provided that it still continues at the expected
     * position. In any case, the lite topic is brought up to date with the group's last reset.
     */
    public void skip(StateBatch batch, LiteGroup group, String name, long position, long toPosition) {
        rows.change(batch, group.parent(), name, topic -> {
            Cursor cursor = topic.cursor(group);
            if (cursor != null && isAt(group, topic, cursor, position)) {
                cursor.advanceTo(rows.firstFrom(group.parent(), topic, toPosition));
            }
            return topic;
        });
    }

    /** Marks a message of a batch as a dead letter; see {@link Cursor#addDeadLetter}. */
    public boolean addDeadLetter(StateBatch batch, String groupName, String name, long offset) {
        LiteGroup group = Objects.requireNonNull(groups.get(groupName));
        return rows.change(
                batch,
                group.parent(),
                name,
                topic -> Objects.requireNonNull(topic.cursor(group)).addDeadLetter(offset));
    }

    /** Ends a batch; see {@link Cursor#endBatch}. */
    public void endBatch(StateBatch batch, String groupName, String name, long next, List<Integer> deliveries) {
        LiteGroup group = Objects.requireNonNull(groups.get(groupName));
        rows.change(batch, group.parent(), name, topic -> {
            Objects.requireNonNull(topic.cursor(group)).endBatch(next, deliveries);
            return topic;
        });
    }

    @Override
    public void topicCreated(StateBatch batch, Topic topic) {
        TopicConfig config = topic.config();
        if (OldRule.NO_LITE_TOPICS.holdsAt(shared.featureLevel()) || !config.mayBeParent()) {
            return;
        }
        LiteParent parent = new LiteParent(topic);
        register(topic, parent);
        rows.changed(parent);
        needsSweep = true;
        shared.groups().stream()
                .filter(group -> config.name().equals(group.lite().topic()))
                .sorted(Comparator.comparing(GroupConfig::name))
                .forEach(group -> bind(batch, parent, group.name()));
    }

    @Override
    public void groupChanged(StateBatch batch, GroupConfig config) {
        LiteGroup group = groups.get(config.name());
        String topic = config.lite().topic();
        if (group != null && group.parent().name().equals(topic)) {
            boolean wasWildcard = group.settings.isWildcard();
            group.settings = config.lite();
            if (wasWildcard != config.lite().isWildcard()) {
                mayNeedAll(batch, group);
                concernsAllRows(group);
            }
            return;
        }
        groupDeleted(batch, config.name());
        LiteParent parent = topic == null ? null : parents.get(topic);
        if (parent != null) {
            bind(batch, parent, config.name());
        }
    }

    /** The group gets an offset in the parent, so that all tools list it as a consumer. Only resets change that offset. */
    private void bind(StateBatch batch, LiteParent parent, String name) {
        LiteGroup group = new LiteGroup(parent, parent.nextNumber(), name);
        group.startPosition = Math.max(0, shared.storedOffset(name, parent.name(), LiteTopics.QUEUE_ID));
        shared.commitOffset(batch, new OffsetCommit(name, parent.name(), LiteTopics.QUEUE_ID, group.startPosition));
        register(group);
        rows.changed(group);
        rows.changed(parent);
        mayNeedAll(batch, group);
        if (group.settings.isWildcard()) {
            concernsAllRows(group);
        }
    }

    /** Stops the leader from deleting the messages from a group's start position on, until it has looked at them again. */
    private void mayNeedAll(StateBatch batch, LiteGroup group) {
        KeptMessages kept = group.parent().kept();
        if (kept != null) {
            kept.neededFrom(batch, group.startPosition);
        }
        shared.retention().changed(batch, group.parent().name());
    }

    /** Leaves a change of a group to the leader's sweep, or to whichever change reaches a row before it. */
    private void concernsAllRows(LiteGroup group) {
        LiteParent parent = group.parent();
        parent.groupsChanged();
        if (parent.bytes > 0) {
            parent.lastChange = parent.nextNumber();
            group.lastChange = parent.lastChange;
            needsSweep = true;
        }
        rows.changed(parent);
        rows.changed(group);
    }

    /** A reset in the parent moves the group in every lite topic to the first message from that offset on. */
    @Override
    public void offsetCommitted(StateBatch batch, OffsetCommit commit, boolean reset) {
        LiteGroup group = reset ? groups.get(commit.group()) : null;
        if (group != null && group.parent().name().equals(commit.topic()) && commit.queueId() == LiteTopics.QUEUE_ID) {
            batches.discard(batch, group.name(), Batches.ALL);
            group.startPosition = commit.offset();
            group.epoch = group.parent().nextNumber();
            mayNeedAll(batch, group);
            concernsAllRows(group);
        }
    }

    @Override
    public void groupDeleted(StateBatch batch, String name) {
        LiteGroup group = groups.get(name);
        if (group == null) {
            return;
        }
        group.parent().groups.remove(group.number());
        concernsAllRows(group);
        forget(batch, group);
        for (char kind : List.of(
                LiteKeys.GROUP, LiteKeys.SUBSCRIBER, LiteKeys.READY, LiteKeys.SUBSCRIPTION, LiteKeys.UNFINISHED)) {
            batch.deleteRange(
                    Family.LITE, KeyRange.prefix(LiteKeys.of(group.parent().id(), kind, group.number())));
        }
    }

    @Override
    public void groupExpired(StateBatch batch, String name) {
        if (shared.group(name) == null) {
            groupDeleted(batch, name);
        }
    }

    private void forget(StateBatch batch, LiteGroup group) {
        batches.discard(batch, group.name(), Batches.ALL);
        groups.remove(group.name());
        subscriptions.groupDeleted(group);
        rows.deleted(group);
    }

    @Override
    public void topicDeleted(StateBatch batch, String name) {
        LiteParent parent = parents.remove(name);
        if (parent != null) {
            parent.groups.values().forEach(group -> forget(batch, group));
            rows.deleted(parent);
            batch.deleteRange(Family.LITE, LiteKeys.all(parent.id()));
        }
    }

    @Override
    public void endOfEntry(StateBatch batch, long index) {
        rows.endOfEntry(batch);
    }

    @Override
    public void published() {
        rows.published(this::publish, readyListener);
        subscriptions.published(evictionListener);
        if (needsSweep) {
            needsSweep = false;
            parents.values().forEach(parent -> parent.publishedChange = parent.lastChange);
            sweepListener.run();
        }
    }
}
