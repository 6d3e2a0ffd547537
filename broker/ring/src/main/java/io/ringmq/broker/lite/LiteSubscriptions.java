package io.ringmq.broker.lite;

import io.ringmq.broker.lite.LiteCommand.Action;
import io.ringmq.broker.lite.LiteCommand.Start;
import io.ringmq.broker.lite.LiteCommand.Subscribe;
import io.ringmq.broker.lite.LiteCommand.Subscribed;
import io.ringmq.broker.state.BytesByKey;
import io.ringmq.broker.state.StateKeys;
import io.ringmq.remoting.message.LiteSettings;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.StateBatch;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Applies the changes to the subscriptions of clients. Only the apply thread may use it, apart from {@link #heapBytes}. */
final class LiteSubscriptions {
    /** Each send rewrites the row of its lite topic, which lists the groups and their subscribers. */
    static final int MAX_GROUPS = 64;

    static final int MAX_SUBSCRIBERS = 128;

    /** The heap size of the subscribers, by group. */
    final BytesByKey heapBytes = new BytesByKey();

    private final LiteRows rows;
    private final Set<Subscriber> changed = new LinkedHashSet<>();
    private final List<Eviction> evictions = new ArrayList<>();

    /** A subscription that has passed to another client. */
    record Eviction(String group, String clientId, String name) {}

    LiteSubscriptions(LiteRows rows) {
        this.rows = rows;
    }

    void register(Subscriber subscriber) {
        LiteGroup group = subscriber.group();
        group.byClientId.put(subscriber.clientId(), subscriber);
        group.byNumber.put(subscriber.number(), subscriber);
        group.addSubscriptions(subscriber.count);
        heapBytes.add(group.name(), Subscriber.heapBytes(subscriber.clientId()));
    }

    void groupDeleted(LiteGroup group) {
        heapBytes.add(group.name(), -heapBytes.of(group.name()));
    }

    Subscribed apply(StateBatch batch, LiteGroup group, Subscribe command) {
        Subscriber known = group.byClientId.get(command.clientId());
        Subscriber subscriber =
                known == null ? new Subscriber(group, group.parent().nextNumber(), command.clientId()) : known;
        if (known == null) {
            register(subscriber);
        }
        changed.add(subscriber);
        rows.changed(group.parent());
        Subscribed result = switch (command.action()) {
            case ADD, RESTORE -> add(batch, subscriber, command);
            case REMOVE, DROP -> remove(batch, subscriber, command);
        };
        changed.forEach(each -> store(batch, each));
        changed.clear();
        return result;
    }

    private Subscribed add(StateBatch batch, Subscriber subscriber, Subscribe command) {
        LiteGroup group = subscriber.group();
        String overLimit = command.action() == Action.ADD ? overLimit(subscriber, command.names()) : null;
        if (overLimit != null) {
            return new Subscribed(List.of(), overLimit);
        }
        List<String> taken = new ArrayList<>();
        for (String name : command.names()) {
            if (command.action() == Action.RESTORE) {
                Cursor cursor = rows.read(group.parent(), name).cursor(group);
                if (group.settings.isExclusive()
                        && cursor != null
                        && !others(subscriber, cursor).isEmpty()) {
                    taken.add(name);
                    continue;
                }
                String limit = overLimit(subscriber, List.of(name));
                if (limit != null) {
                    overLimit = limit;
                    continue;
                }
            }
            rows.change(batch, group.parent(), name, topic -> subscribe(batch, subscriber, topic, command));
        }
        return new Subscribed(taken, overLimit);
    }

    /** Returns why a client cannot subscribe to all of some names, or null if it can. Those that it has do not count. */
    private @Nullable String overLimit(Subscriber subscriber, List<String> names) {
        LiteGroup group = subscriber.group();
        int count = subscriber.count;
        for (String name : names) {
            LiteTopic topic = rows.read(group.parent(), name);
            Cursor cursor = topic.cursor(group);
            if (cursor != null && cursor.subscribers.contains(subscriber.number())) {
                continue;
            }
            if (++count > group.settings.quota()) {
                return overQuota(group);
            }
            boolean replaces = cursor != null
                    && group.settings.isExclusive()
                    && !others(subscriber, cursor).isEmpty();
            if ((cursor == null && topic.cursors.size() >= MAX_GROUPS)
                    || (!replaces && topic.subscriptions() >= MAX_SUBSCRIBERS)) {
                return "lite topic " + name + " has reached the limit of " + MAX_GROUPS + " groups or "
                        + MAX_SUBSCRIBERS + " subscribers; use an ordinary topic for so many readers";
            }
        }
        return null;
    }

    static String overQuota(LiteGroup group) {
        return "a client of group " + group.name() + " may subscribe to " + group.settings.quota()
                + " lite topics; unsubscribe from some, or raise the group's attribute " + LiteSettings.QUOTA;
    }

    private static List<Long> others(Subscriber subscriber, Cursor cursor) {
        return cursor.subscribers.stream()
                .filter(other -> other != subscriber.number() && other != cursor.group)
                .toList();
    }

    /** Returns whether the subscription is new. A repeated one does not move the group again. */
    private boolean subscribe(StateBatch batch, Subscriber subscriber, LiteTopic topic, Subscribe command) {
        LiteGroup group = subscriber.group();
        Cursor progress = topic.cursor(group);
        Cursor cursor = rows.cursorOf(group, topic);
        if (cursor.subscribers.contains(subscriber.number())) {
            return false;
        }
        for (long other : group.settings.isExclusive() ? others(subscriber, cursor) : List.<Long>of()) {
            Subscriber evicted = Objects.requireNonNull(group.subscriber(other));
            unsubscribe(batch, evicted, topic, group.settings.rewindsOnEviction());
            evictions.add(new Eviction(group.name(), evicted.clientId(), topic.name()));
        }
        if (command.start().kind() != Start.Kind.PROGRESS) {
            cursor.moveTo(command.start().offsetIn(topic, progress));
        }
        cursor.setSubscribed(subscriber.number(), true);
        batch.put(
                Family.LITE,
                LiteKeys.subscription(group, subscriber.number(), topic.name()),
                StateKeys.longBytes(command.ringMs()));
        subscriber.count(1, topic.name());
        return true;
    }

    private Subscribed remove(StateBatch batch, Subscriber subscriber, Subscribe command) {
        LiteGroup group = subscriber.group();
        boolean rewinds = command.action() == Action.REMOVE && group.settings.rewindsOnUnsubscribe();
        for (String name : command.names()) {
            rows.change(batch, group.parent(), name, topic -> {
                boolean wasSubscribed = unsubscribe(batch, subscriber, topic, rewinds);
                if (wasSubscribed && topic.messages() == 0 && rows.remembersGroups()) {
                    leaveEmpty(group, topic, command);
                }
                return wasSubscribed;
            });
        }
        return new Subscribed(List.of(), null);
    }

    /** A client that goes away still wants the first message, unlike one that unsubscribes. */
    private static void leaveEmpty(LiteGroup group, LiteTopic topic, Subscribe command) {
        if (command.action() == Action.DROP) {
            topic.lastSendMs = command.ringMs();
        } else {
            topic.cursors.removeIf(
                    cursor -> cursor.group == group.number() && cursor.queueId == 0 && cursor.subscribers.isEmpty());
        }
    }

    /** Returns whether there was a subscription. A batch in flight stays with its consumer until it ends. */
    private boolean unsubscribe(StateBatch batch, Subscriber subscriber, LiteTopic topic, boolean rewinds) {
        Cursor cursor = topic.cursor(subscriber.group());
        if (cursor == null || !cursor.subscribers.contains(subscriber.number())) {
            return false;
        }
        cursor.setSubscribed(subscriber.number(), false);
        if (rewinds) {
            cursor.moveTo(topic.start);
        }
        batch.delete(Family.LITE, LiteKeys.subscription(subscriber.group(), subscriber.number(), topic.name()));
        subscriber.count(-1, topic.name());
        changed.add(subscriber);
        return true;
    }

    private void store(StateBatch batch, Subscriber subscriber) {
        if (subscriber.count > 0) {
            batch.put(Family.LITE, subscriber.key(), subscriber.encode());
            return;
        }
        LiteGroup group = subscriber.group();
        batch.delete(Family.LITE, subscriber.key());
        group.byClientId.remove(subscriber.clientId());
        group.byNumber.remove(subscriber.number());
        heapBytes.add(group.name(), -Subscriber.heapBytes(subscriber.clientId()));
    }

    void published(Consumer<Eviction> listener) {
        evictions.forEach(listener);
        evictions.clear();
    }
}
