package io.ringmq.broker.lite;

import io.ringmq.broker.state.KeptMessages;
import io.ringmq.broker.state.LiteProgress;
import io.ringmq.broker.state.LiteProgress.Published;
import io.ringmq.broker.state.ScanFloor;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.StateKeys;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads lite topics from the store, as of the last run that was written. Thread-safe. */
public final class LiteView {
    private static final int MAX_COUNTED_TOPICS = 1_000;

    private final StateStore store;
    private final SharedState shared;
    private final Map<String, LiteParent> parents;
    private final Map<String, LiteGroup> groups;

    LiteView(StateStore store, SharedState shared, Map<String, LiteParent> parents, Map<String, LiteGroup> groups) {
        this.store = store;
        this.shared = shared;
        this.parents = parents;
        this.groups = groups;
    }

    /** Returns null unless the topic is a parent. */
    public @Nullable LiteParent parent(String topic) {
        return parents.get(topic);
    }

    public Collection<LiteParent> parents() {
        return parents.values();
    }

    /** Returns null unless the group is bound to a parent that this ring has. */
    public @Nullable LiteGroup group(String name) {
        return groups.get(name);
    }

    Collection<LiteGroup> groups() {
        return groups.values();
    }

    /** Returns the size of all lite topics on disk. */
    public long bytes() {
        long bytes = 0;
        for (LiteParent parent : parents.values()) {
            bytes += parent.bytes;
        }
        return bytes;
    }

    long bytesOf(String topic) {
        LiteParent parent = parents.get(topic);
        return parent == null ? 0 : parent.bytes;
    }

    /** Returns a lite topic, which is empty if it does not exist. */
    public LiteTopic topic(LiteParent parent, String name) {
        return LiteTopic.decode(name, store.get(Family.LITE, LiteKeys.name(parent.id(), name)));
    }

    boolean hasMessages(LiteParent parent, String name) {
        return topic(parent, name).messages() > 0;
    }

    /** Returns the lite topics from a name on, in order. */
    List<LiteTopic> topicsFrom(LiteParent parent, String name, int max) {
        List<LiteTopic> topics = new ArrayList<>();
        store.scan(Family.LITE, LiteKeys.namesFrom(parent.id(), name), StateStore.Direction.ASCENDING, (key, value) -> {
            topics.add(LiteTopic.decode(LiteKeys.nameIn(key, 0), value));
            return topics.size() < max;
        });
        return topics;
    }

    /** Returns the parent's offset of a message, or {@link Cursor#NONE} if the lite topic does not have it. */
    public long position(LiteParent parent, String name, long offset) {
        byte[] position = store.get(Family.LITE, LiteKeys.message(parent.id(), name, offset));
        return position == null ? Cursor.NONE : StateKeys.toLong(position);
    }

    /** Returns a lite topic's first offset from a given one on that is at or after a position, or else its end. */
    long firstFrom(LiteParent parent, LiteTopic topic, long fromOffset, long position) {
        long low = fromOffset;
        for (long high = topic.firstPosition >= position ? low : topic.end; low < high; ) {
            long middle = (low + high) >>> 1;
            if (position(parent, topic.name(), middle) < position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the lite topics that are ready for a subscriber, those that have waited longest first. */
    public List<String> ready(Subscriber subscriber, int max, Predicate<String> filter) {
        List<String> names = new ArrayList<>();
        scan(subscriber.ready, subscriber::readyKey, name -> {
            if (filter.test(name)) {
                names.add(name);
            }
            return names.size() < max;
        });
        return names;
    }

    /** Returns the lite topics that have last become ready for a subscriber, the newest first. */
    public List<String> lastReady(Subscriber subscriber, int max) {
        List<String> names = new ArrayList<>();
        KeyRange range = KeyRange.of(subscriber.readyKey(0), subscriber.readyKey(Long.MAX_VALUE));
        store.scan(Family.LITE, range, StateStore.Direction.DESCENDING, (key, value) -> {
            names.add(new String(value, StandardCharsets.US_ASCII));
            return names.size() < max;
        });
        return names;
    }

    /** Returns the lite topics in which a group has unfinished messages, those with the oldest first. */
    public List<String> unfinished(LiteGroup group, int max) {
        List<String> names = new ArrayList<>();
        scan(group.unfinished, at -> LiteRows.unfinishedKey(group, at), name -> names.add(name) && names.size() < max);
        return names;
    }

    /** Visits the names under keys that end in a number, and returns the first number, or the highest if there is none. */
    private long scan(ScanFloor<Long> floor, LongFunction<byte[]> keys, Predicate<String> visitor) {
        synchronized (floor.scanLock()) {
            long from = floor.start();
            long[] first = {Long.MAX_VALUE};
            if (from != Long.MAX_VALUE) {
                KeyRange range = KeyRange.of(keys.apply(from), keys.apply(Long.MAX_VALUE));
                store.scan(Family.LITE, range, StateStore.Direction.ASCENDING, (key, value) -> {
                    first[0] = Math.min(first[0], LiteKeys.lastNumber(key));
                    return visitor.test(new String(value, StandardCharsets.US_ASCII));
                });
            }
            floor.found(first[0]);
            return first[0];
        }
    }

    /** Returns the ring time at which a client subscribed to each of its lite topics, in the order of their names. */
    Map<String, Long> subscriptions(Subscriber subscriber, int max) {
        Map<String, Long> sinceMs = new LinkedHashMap<>();
        KeyRange range = KeyRange.prefix(LiteKeys.subscription(subscriber.group(), subscriber.number(), ""));
        store.scan(Family.LITE, range, StateStore.Direction.ASCENDING, (key, value) -> {
            sinceMs.put(LiteKeys.nameIn(key, 2), StateKeys.toLong(value));
            return sinceMs.size() < max;
        });
        return sinceMs;
    }

    /** See {@link LiteProgress.Source}. */
    @Nullable
    LiteProgress progress(String name, String topic) {
        LiteGroup group = groups.isEmpty() ? null : groups.get(name);
        return group == null || !group.parent().name().equals(topic) ? null : new Progress(group);
    }

    /** While a reset is on its way through the lite topics, every message after it counts as unfinished. */
    private final class Progress implements LiteProgress {
        private final LiteGroup group;

        Progress(LiteGroup group) {
            this.group = group;
        }

        private long end() {
            return shared.maxOffset(group.parent().name(), LiteTopics.QUEUE_ID);
        }

        @Override
        public Published published() {
            return group.published;
        }

        @Override
        public long firstUnfinished() {
            long end = end();
            return Math.min(
                    end,
                    group.awaitsSweep()
                            ? group.startPosition
                            : scan(group.unfinished, at -> LiteRows.unfinishedKey(group, at), name -> false));
        }

        @Override
        public long lag() {
            return group.awaitsSweep() ? Math.max(0, end() - group.startPosition) : group.lag;
        }

        @Override
        public long unconsumed() {
            long afterStart = Math.max(0, end() - group.startPosition);
            return lag() + Math.max(0, Math.min(afterStart, group.parent().messages - group.messages));
        }

        @Override
        public long lagBetween(long fromPosition, long toPosition) {
            KeptMessages kept = group.parent().kept();
            long[] topicsLeft = {group.awaitsSweep() ? -1 : MAX_COUNTED_TOPICS + (kept == null ? 0 : kept.entries())};
            long[] messages = {0};
            KeyRange range = KeyRange.of(LiteRows.unfinishedKey(group, 0), LiteRows.unfinishedKey(group, toPosition));
            store.scan(Family.LITE, range, StateStore.Direction.ASCENDING, (key, value) -> {
                messages[0] += lagBetween(
                        topic(group.parent(), new String(value, StandardCharsets.US_ASCII)), fromPosition, toPosition);
                return --topicsLeft[0] >= 0;
            });
            return topicsLeft[0] >= 0
                    ? messages[0]
                    : Math.min(lag(), Math.max(0, toPosition - Math.max(fromPosition, firstUnfinished())));
        }

        /** Counts the unfinished messages of a lite topic that exist between two positions. */
        private long lagBetween(LiteTopic topic, long fromPosition, long toPosition) {
            Cursor cursor = topic.cursor(group);
            LiteParent parent = group.parent();
            long from = topic.kept() > 0
                    ? fromPosition
                    : Math.max(fromPosition, shared.queues().start(parent.name(), LiteTopics.QUEUE_ID));
            return cursor == null || from >= toPosition
                    ? 0
                    : firstFrom(parent, topic, cursor.offset, toPosition)
                            - firstFrom(parent, topic, cursor.offset, from);
        }

        @Override
        public boolean hasBegun() {
            return group.subscriptions > 0 || group.lag < group.messages;
        }

        @Override
        public long subscriptions() {
            return group.subscriptions;
        }
    }
}
