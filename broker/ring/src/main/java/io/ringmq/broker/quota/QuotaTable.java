package io.ringmq.broker.quota;

import io.ringmq.broker.state.AppliedRecord;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.ByteUsage;
import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.StateKeys;
import io.ringmq.broker.state.StatePart;
import io.ringmq.remoting.cluster.QuotaRules.Kind;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The quotas of a ring, as part of its replicated state. Each is stored in META under {@code quota/KIND/NAME}, in the
 * layout of SET_QUOTA. A quota is deleted with its user, topic or group, but outlasts the expiry of a group. Any thread
 * may read.
 */
public final class QuotaTable implements StatePart {
    /** The heap size of a quota with the longest name, including its {@link Limiter}. */
    static final int QUOTA_BYTES = 3 << 10;

    private static final String PREFIX = "quota/";

    private final Map<String, Quota> byKey = new ConcurrentHashMap<>();
    private final RingView view;
    private final Predicate<String> hasUser;
    private Consumer<Quota> listener = quota -> {};

    private QuotaTable(RingView view, Predicate<String> hasUser) {
        this.view = view;
        this.hasUser = hasUser;
    }

    /** Loads the quotas as of {@link StateStore#appliedIndex()}. */
    public static QuotaTable load(StateStore store, RingView view, Predicate<String> hasUser) {
        QuotaTable table = new QuotaTable(view, hasUser);
        store.scan(
                Family.META, KeyRange.prefix(StateKeys.name(PREFIX)), StateStore.Direction.ASCENDING, (key, value) -> {
                    Quota quota = Quota.decode(ByteBuffer.wrap(value));
                    table.byKey.put(key(quota.kind(), quota.name()), quota);
                    return true;
                });
        return table;
    }

    /**
     * Sets the listener. It is called now with every quota, and on the apply thread with each changed one. A deleted
     * quota has no limits.
     */
    synchronized void watch(Consumer<Quota> newListener) {
        listener = newListener;
        byKey.values().forEach(newListener);
    }

    @Override
    public Set<Byte> recordTypes() {
        return Set.of(RecordType.SET_QUOTA);
    }

    @Override
    public ApplyResult apply(StateBatch batch, AppliedRecord record) {
        Quota command = Quota.decode(record.payload());
        Quota before = find(command.kind(), command.name());
        if (before.limits().isEmpty() && !hasOwner(command)) {
            return new ApplyResult.Skipped();
        }
        return new ApplyResult.Applied(store(batch, before.changedBy(command)));
    }

    private boolean hasOwner(Quota quota) {
        return switch (quota.kind()) {
            case USER -> hasUser.test(quota.name());
            case TOPIC -> view.topic(quota.name()) != null;
            case GROUP -> view.group(quota.name()) != null;
        };
    }

    /** Stores a quota, or deletes it if it has no limits. Returns whether that is a change. */
    private synchronized boolean store(StateBatch batch, Quota quota) {
        if (quota.equals(find(quota.kind(), quota.name()))) {
            return false;
        }
        String key = key(quota.kind(), quota.name());
        if (quota.limits().isEmpty()) {
            byKey.remove(key);
            batch.delete(Family.META, StateKeys.name(key));
        } else {
            byKey.put(key, quota);
            batch.put(Family.META, StateKeys.name(key), quota.encode().array());
        }
        listener.accept(quota);
        return true;
    }

    /** Called on the apply thread when a user is deleted. */
    public void userDeleted(StateBatch batch, String user) {
        store(batch, new Quota(Kind.USER, user, Map.of()));
    }

    @Override
    public void topicDeleted(StateBatch batch, String topic) {
        store(batch, new Quota(Kind.TOPIC, topic, Map.of()));
    }

    @Override
    public void groupDeleted(StateBatch batch, String group) {
        store(batch, new Quota(Kind.GROUP, group, Map.of()));
    }

    @Override
    public void groupExpired(StateBatch batch, String group) {}

    /** Returns a quota, which has no limits if none is stored. */
    public Quota find(Kind kind, String name) {
        return byKey.getOrDefault(key(kind, name), new Quota(kind, name, Map.of()));
    }

    /** Returns the heap size of the quotas, by {@link #key}. */
    ByteUsage usage() {
        return new ByteUsage(() -> (long) QUOTA_BYTES * byKey.size(), key -> byKey.containsKey(key) ? QUOTA_BYTES : 0);
    }

    static String key(Kind kind, String name) {
        return PREFIX + kind.label() + "/" + name;
    }
}
