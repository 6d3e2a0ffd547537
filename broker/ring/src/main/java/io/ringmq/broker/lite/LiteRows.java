package io.ringmq.broker.lite;

import io.ringmq.broker.state.Invariant;
import io.ringmq.broker.state.KeptMessages;
import io.ringmq.broker.state.PayloadWriter;
import io.ringmq.broker.state.RetentionState;
import io.ringmq.broker.state.StateKeys;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes the rows of lite topics. Everything else in the store follows from the difference between a row before and after
 * a change: which lite topics are ready, which messages are unfinished, and all totals. So no change can forget a
 * wake-up. Only the apply thread may use this class.
 */
final class LiteRows {
    /** A trim of more messages deletes a range. Many deleted ranges would slow every read of the store. */
    static final int MAX_SINGLE_DELETIONS = 256;

    /** The most kept messages that one trim removes. */
    static final int MAX_KEPT_DELETIONS = 2_000;

    private static final byte[] DELETED = new byte[0];

    private final StateStore store;
    private final RetentionState retention;

    /** The rows and positions of this run, which the store does not show yet. */
    private Map<ByteBuffer, byte[]> unwritten = new HashMap<>();

    private final Set<LiteParent> changedParents = new LinkedHashSet<>();
    private final Set<LiteParent> changedInRun = new HashSet<>();
    private final Set<LiteGroup> changedGroups = new LinkedHashSet<>();
    private final Map<Subscriber, Long> lowestTurns = new LinkedHashMap<>();
    private final Map<LiteGroup, Long> lowestPositions = new HashMap<>();

    LiteRows(StateStore store, RetentionState retention) {
        this.retention = retention;
        this.store = store;
    }

    private byte @Nullable [] get(byte[] key) {
        byte[] value = unwritten.get(ByteBuffer.wrap(key));
        return value == null ? store.get(Family.LITE, key) : value.length == 0 ? null : value;
    }

    private void put(StateBatch batch, byte[] key, byte[] value) {
        unwritten.put(ByteBuffer.wrap(key), value);
        batch.put(Family.LITE, key, value);
    }

    /** Returns a row as it was last applied. Changes to it are not stored. */
    LiteTopic read(LiteParent parent, String name) {
        return LiteTopic.decode(name, get(LiteKeys.name(parent.id(), name)));
    }

    /** Brings a row up to date with its parent's groups, changes it, and stores it. Returns the result of the change. */
    <T> T change(StateBatch batch, LiteParent parent, String name, Function<LiteTopic, T> change) {
        byte[] key = LiteKeys.name(parent.id(), name);
        byte[] stored = get(key);
        LiteTopic before = LiteTopic.decode(name, stored);
        LiteTopic after = before.copy();
        refresh(parent, after);
        T result = change.apply(after);
        settle(parent, before, after);
        noteRewinds(batch, parent, before, after);
        updateKeys(batch, parent, before, after);
        byte[] value = after.bytes() == 0 ? null : after.encode();
        if (value != null && !Arrays.equals(stored, value)) {
            put(batch, key, value);
        } else if (value == null && stored != null) {
            unwritten.put(ByteBuffer.wrap(key), DELETED);
            batch.delete(Family.LITE, key);
        }
        return result;
    }

    /** Returns whether {@link #change} would bring a row up to date. Thread-safe. */
    static boolean isStale(LiteParent parent, LiteTopic topic) {
        for (Cursor cursor : topic.cursors) {
            LiteGroup group = parent.groups.get(cursor.group);
            if (group == null
                    || !group.isCurrent(cursor)
                    || cursor.subscribers.contains(cursor.group) != group.settings.isWildcard()) {
                return true;
            }
        }
        return topic.messages() > 0 && parent.wildcards.stream().anyMatch(group -> topic.cursor(group) == null);
    }

    private void refresh(LiteParent parent, LiteTopic topic) {
        topic.cursors.removeIf(cursor -> !parent.groups.containsKey(cursor.group));
        for (LiteGroup group : parent.wildcards) {
            Cursor _ = cursorOf(group, topic);
        }
        for (Cursor cursor : topic.cursors) {
            LiteGroup group = Objects.requireNonNull(parent.groups.get(cursor.group));
            if (!group.isCurrent(cursor)) {
                cursor.epoch = group.epoch;
                cursor.dropBatch();
                cursor.moveTo(firstFrom(parent, topic, group.startPosition));
            }
            cursor.setSubscribed(cursor.group, group.settings.isWildcard());
        }
    }

    /** Returns a group's cursor in a row that is being changed, after adding it if necessary. */
    Cursor cursorOf(LiteGroup group, LiteTopic topic) {
        Cursor cursor = topic.cursor(group);
        if (cursor == null) {
            cursor = new Cursor(group.number(), group.epoch, firstFrom(group.parent(), topic, group.startPosition));
            topic.cursors.add(cursor);
        }
        return cursor;
    }

    /** Adds a message to a row that is being changed, and returns its offset. */
    long append(StateBatch batch, LiteParent parent, LiteTopic topic, long position) {
        put(batch, LiteKeys.message(parent.id(), topic.name(), topic.end), StateKeys.longBytes(position));
        topic.firstPosition = topic.messages() == 0 ? position : topic.firstPosition;
        return topic.end++;
    }

    /** Keeps the next message of a row that is being changed, and returns whether the entry was the right one for that. */
    boolean keep(StateBatch batch, LiteParent parent, LiteTopic topic, QueueEntry entry) {
        KeptMessages kept = Objects.requireNonNull(parent.kept());
        long offset = topic.start + topic.kept();
        // The replicas need not have a message before the start any more.
        if (offset == topic.end
                || positionAt(parent, topic, offset) != entry.queueOffset()
                || entry.queueOffset() < kept.start()) {
            return false;
        }
        put(
                batch,
                LiteKeys.message(parent.id(), topic.name(), offset),
                new PayloadWriter()
                        .putLong(entry.queueOffset())
                        .putInt(entry.sizeBytes())
                        .toBytes());
        kept.add(batch, entry);
        topic.keptEnd = offset + 1;
        return true;
    }

    /** Returns how far one trim of a row gets towards an offset. */
    static long reach(LiteTopic topic, long offset) {
        return topic.kept() > MAX_KEPT_DELETIONS ? Math.min(offset, topic.start + MAX_KEPT_DELETIONS) : offset;
    }

    private void removeKept(StateBatch batch, LiteParent parent, LiteTopic topic, long end) {
        KeptMessages kept = Objects.requireNonNull(parent.kept());
        for (long offset = topic.start; offset < end; offset++) {
            ByteBuffer value =
                    ByteBuffer.wrap(Objects.requireNonNull(get(LiteKeys.message(parent.id(), topic.name(), offset))));
            kept.remove(batch, value.getLong(), value.getInt());
        }
        kept.store(batch);
        retention.keptRemoved();
        topic.keptEnd = end == topic.keptEnd ? 0 : topic.keptEnd;
    }

    /** Stops the leader from deleting what it has found to be finished, if a cursor is new or has moved back to it. */
    private void noteRewinds(StateBatch batch, LiteParent parent, LiteTopic before, LiteTopic after) {
        KeptMessages kept = parent.kept();
        if (kept == null) {
            return;
        }
        for (Cursor cursor : after.cursors) {
            Cursor old = before.cursor(cursor.group);
            if (cursor.position != Cursor.NONE
                    && cursor.position < kept.goal()
                    && (old == null || cursor.offset < old.offset)) {
                long next = Math.max(Math.max(cursor.offset, after.keptEnd), firstFrom(parent, after, kept.start()));
                long position = next < after.end ? positionAt(parent, after, next) : KeptMessages.NONE;
                if (position < kept.goal() || cursor.offset < after.keptEnd) {
                    kept.neededFrom(batch, position);
                    retention.changed(batch, parent.name());
                }
            }
        }
    }

    /** Removes the messages before an offset, which must be within {@link #reach}, from a row that is being changed. */
    void trim(StateBatch batch, LiteParent parent, LiteTopic topic, long start) {
        if (topic.kept() > 0 && start > topic.start) {
            removeKept(batch, parent, topic, Math.min(start, topic.keptEnd));
        }
        long position = start == topic.end ? Cursor.NONE : positionAt(parent, topic, start);
        if (start - topic.start > MAX_SINGLE_DELETIONS) {
            batch.deleteRange(
                    Family.LITE,
                    KeyRange.of(
                            LiteKeys.message(parent.id(), topic.name(), topic.start),
                            LiteKeys.message(parent.id(), topic.name(), start)));
        } else {
            for (long offset = topic.start; offset < start; offset++) {
                batch.delete(Family.LITE, LiteKeys.message(parent.id(), topic.name(), offset));
            }
        }
        if (start > topic.start && start == topic.end && remembersGroups()) {
            topic.lastSendMs = 0;
        }
        topic.start = start;
        topic.firstPosition = position;
    }

    long positionAt(LiteParent parent, LiteTopic topic, long offset) {
        if (offset == topic.start) {
            return topic.firstPosition;
        }
        byte[] position = get(LiteKeys.message(parent.id(), topic.name(), offset));
        Invariant.check(position != null, "each offset of a lite topic has a position");
        return StateKeys.toLong(Objects.requireNonNull(position));
    }

    /** Returns the offset of a lite topic's first message at or after a position, or else its end. */
    long firstFrom(LiteParent parent, LiteTopic topic, long position) {
        long low = topic.start;
        long high = topic.firstPosition >= position ? low : topic.end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (positionAt(parent, topic, middle) < position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Derives the position and the readiness of each cursor, and removes the cursors that an empty lite topic does not need. */
    private void settle(LiteParent parent, LiteTopic before, LiteTopic after) {
        if (after.messages() == 0) {
            boolean remembers = remembersGroups() && after.lastSendMs != 0;
            after.cursors.removeIf(cursor -> cursor.queueId == 0
                    && cursor.subscribers.stream().allMatch(any -> any == cursor.group)
                    && !(remembers && cursor.subscribers.isEmpty()));
        }
        for (Cursor cursor : after.cursors) {
            Cursor old = before.cursor(cursor.group);
            cursor.advanceTo(after.start);
            if (old == null || old.offset != cursor.offset || cursor.position == Cursor.NONE) {
                cursor.position = cursor.offset < after.end ? positionAt(parent, after, cursor.offset) : Cursor.NONE;
            }
            if (cursor.position == Cursor.NONE || cursor.queueId != 0) {
                cursor.turn = 0;
            } else if (cursor.turn == 0) {
                cursor.turn = parent.nextNumber();
            }
        }
    }

    /** Returns whether an empty lite topic keeps the cursor of a group whose subscriber has gone away. */
    boolean remembersGroups() {
        return retention.isActive();
    }

    private void updateKeys(StateBatch batch, LiteParent parent, LiteTopic before, LiteTopic after) {
        for (Cursor cursor : before.cursors) {
            LiteGroup group = parent.groups.get(cursor.group);
            // The keys of a deleted group are gone with it.
            if (group != null) {
                removeKeys(batch, group, cursor, after.cursor(cursor.group));
                count(group, -1, before, cursor);
            }
        }
        for (Cursor cursor : after.cursors) {
            LiteGroup group = Objects.requireNonNull(parent.groups.get(cursor.group));
            addKeys(batch, group, after.name(), cursor, before.cursor(cursor.group));
            count(group, 1, after, cursor);
        }
        parent.add(
                Long.signum(after.messages()) - Long.signum(before.messages()),
                after.messages() - before.messages(),
                after.bytes() - before.bytes());
        changed(parent);
    }

    private static void removeKeys(StateBatch batch, LiteGroup group, Cursor old, @Nullable Cursor now) {
        if (old.position != Cursor.NONE && (now == null || now.position != old.position)) {
            batch.delete(Family.LITE, unfinishedKey(group, old.position));
        }
        for (long subscriber : onlyReadyIn(old, now)) {
            batch.delete(
                    Family.LITE, LiteKeys.of(group.parent().id(), LiteKeys.READY, old.group, subscriber, old.turn));
        }
    }

    private void addKeys(StateBatch batch, LiteGroup group, String name, Cursor now, @Nullable Cursor old) {
        if (now.position != Cursor.NONE && (old == null || old.position != now.position)) {
            batch.put(Family.LITE, unfinishedKey(group, now.position), LiteKeys.bytes(name));
            lowestPositions.merge(group, now.position, Math::min);
        }
        for (long number : onlyReadyIn(now, old)) {
            Subscriber subscriber = Objects.requireNonNull(group.subscriber(number));
            batch.put(Family.LITE, subscriber.readyKey(now.turn), LiteKeys.bytes(name));
            lowestTurns.merge(subscriber, now.turn, Math::min);
        }
    }

    static byte[] unfinishedKey(LiteGroup group, long position) {
        return LiteKeys.of(group.parent().id(), LiteKeys.UNFINISHED, group.number(), position);
    }

    /** Returns the subscribers that have a ready key for one state of a cursor, and not the same key for the other. */
    private static List<Long> onlyReadyIn(Cursor cursor, @Nullable Cursor other) {
        if (!cursor.isReady()
                || (other != null && other.turn == cursor.turn && other.subscribers.equals(cursor.subscribers))) {
            return List.of();
        }
        return other == null || other.turn != cursor.turn
                ? cursor.subscribers
                : cursor.subscribers.stream()
                        .filter(subscriber -> !other.subscribers.contains(subscriber))
                        .toList();
    }

    private void count(LiteGroup group, int sign, LiteTopic topic, Cursor cursor) {
        group.add(sign * (topic.end - cursor.offset), sign * topic.messages());
        changed(group);
    }

    /** Makes the entry store a parent's totals, unless it deletes the parent. */
    void changed(LiteParent parent) {
        changedParents.add(parent);
    }

    void changed(LiteGroup group) {
        changedGroups.add(group);
    }

    void deleted(LiteParent parent) {
        changedParents.remove(parent);
    }

    void deleted(LiteGroup group) {
        changedGroups.remove(group);
    }

    void endOfEntry(StateBatch batch) {
        for (LiteParent parent : changedParents) {
            batch.put(Family.LITE, LiteKeys.parent(parent.id()), parent.encode());
        }
        for (LiteGroup group : changedGroups) {
            group.endOfEntry();
            batch.put(Family.LITE, group.key(), group.encode());
        }
        changedInRun.addAll(changedParents);
        changedParents.clear();
        changedGroups.clear();
    }

    /** Lets readers find the keys of the run, and then reports each changed parent, and each subscriber for which a lite topic has become ready. */
    void published(Consumer<LiteParent> changed, Consumer<Subscriber> ready) {
        if (unwritten.isEmpty() && changedInRun.isEmpty()) {
            return;
        }
        unwritten = new HashMap<>();
        lowestPositions.forEach((group, position) -> group.unfinished.lowerTo(position));
        lowestTurns.forEach((subscriber, turn) -> subscriber.ready.lowerTo(turn));
        List<Subscriber> woken = List.copyOf(lowestTurns.keySet());
        lowestPositions.clear();
        lowestTurns.clear();
        changedInRun.forEach(changed);
        changedInRun.clear();
        woken.forEach(ready);
    }
}
