package io.ringmq.broker.timer;

import io.ringmq.broker.state.AppliedRecord;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.ApplyResult.AppendedMessage;
import io.ringmq.broker.state.ApplyResult.Applied;
import io.ringmq.broker.state.ApplyResult.Reason;
import io.ringmq.broker.state.ApplyResult.Rejected;
import io.ringmq.broker.state.ApplyResult.Skipped;
import io.ringmq.broker.state.MessageFields;
import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.StateKeys;
import io.ringmq.broker.state.StatePart;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The timed messages that wait, whole, in the store: their bytes in the log may be deleted before they are due. In memory
 * are the counters and what the run that is being applied has changed.
 *
 * <pre>
 *  family  key                              value
 *  TIMERS  'D', due 8, position 8           id hash 8, the message in the wire layout
 *          'I', due 8, id hash 8, position 8   nothing
 *  META    timers                           messages that wait 8, due time of the latest that was delivered 8
 * </pre>
 */
public final class Timers implements StatePart {

    /** What {@link Upcoming#nextDueMs} says if nothing waits. */
    static final long NOTHING_WAITS = Long.MAX_VALUE;

    private static final byte DUE = 'D';
    private static final byte ID = 'I';
    private static final byte[] NOTHING = {};
    private static final byte[] COUNTERS = StateKeys.name("timers");

    private final StateStore store;
    private final SharedState shared;
    private final Floor floor = new Floor();
    private final AtomicLong pending = new AtomicLong();
    /** Whatever is due later was never delivered. */
    private long deliveredUpToMs;

    private final NavigableMap<TimerKey, Waiting> setInRun = new TreeMap<>();
    private final Set<TimerKey> goneInRun = new HashSet<>();
    /** Whether the counters are to be written. */
    private boolean changedInEntry;

    private volatile LongConsumer onSet = dueMs -> {};

    /**
     * What comes next.
     *
     * @param due what is due, not necessarily all of it
     * @param nextDueMs when the first that was not returned is due, which may be now
     */
    record Upcoming(List<PendingTimer> due, long nextDueMs) {}

    /**
     * A message that waits.
     *
     * @param idHash see {@link TimerCommand#idHash}
     * @param message in the wire layout; belongs to the receiver
     */
    record PendingTimer(TimerKey key, long idHash, ByteBuffer message) {}

    /** The value of a key. */
    private static final class Waiting {
        private final byte[] value;

        Waiting(byte[] value) {
            this.value = value;
        }

        static Waiting of(TimerCommand.Set timed) {
            return new Waiting(ByteBuffer.allocate(Long.BYTES + timed.message().remaining())
                    .putLong(timed.idHash())
                    .put(timed.message().duplicate())
                    .array());
        }

        long idHash() {
            return ByteBuffer.wrap(value).getLong();
        }

        ByteBuffer message() {
            return ByteBuffer.wrap(value, Long.BYTES, value.length - Long.BYTES).slice();
        }
    }

    private Timers(StateStore store, SharedState shared) {
        this.store = store;
        this.shared = shared;
    }

    public static Timers load(StateStore store, SharedState shared) {
        Timers timers = new Timers(store, shared);
        byte[] counters = store.get(Family.META, COUNTERS);
        if (counters != null) {
            ByteBuffer in = ByteBuffer.wrap(counters);
            timers.pending.set(in.getLong());
            timers.deliveredUpToMs = in.getLong();
        }
        return timers;
    }

    /**
     * Has somebody told that messages wait for their time since just now.
     *
     * @param listener takes when the first of them is due; called by the applying thread, must be quick and not throw
     */
    public void onSet(LongConsumer listener) {
        onSet = listener;
    }

    @Override
    public Set<Byte> recordTypes() {
        return Set.of(RecordType.TIMED_MESSAGE, RecordType.FIRE_TIMER, RecordType.RECALL_TIMER);
    }

    @Override
    public ApplyResult apply(StateBatch batch, AppliedRecord record) {
        ByteBuffer payload = record.payload();
        return switch (record.type()) {
            case RecordType.TIMED_MESSAGE ->
                set(
                        batch,
                        TimerCommand.Set.decode(payload),
                        record.payloadOffset() + RecordType.TIMED_MESSAGE_POSITION);
            case RecordType.FIRE_TIMER -> fire(batch, record, TimerCommand.Fire.decode(payload));
            case RecordType.RECALL_TIMER -> recall(batch, TimerCommand.Recall.decode(payload));
            default -> throw new IllegalStateException("record type " + record.type() + " is not one of timers");
        };
    }

    @Override
    public int guardedRecords(AppliedRecord record) {
        return record.type() == RecordType.FIRE_TIMER
                ? TimerCommand.Fire.decode(record.payload()).guardedRecords()
                : 0;
    }

    private ApplyResult set(StateBatch batch, TimerCommand.Set timed, long position) {
        MessageFields message = MessageFields.read(timed.message());
        if (message == null || timed.dueMs() < 0) {
            return new Rejected(Reason.MALFORMED_MESSAGE, "the timed message is not in the wire layout");
        }
        Rejected refusal = shared.refusal(message);
        if (refusal != null) {
            return refusal;
        }
        TimerKey key = new TimerKey(timed.dueMs(), position);
        Waiting waiting = Waiting.of(timed);
        batch.put(Family.TIMERS, dueKey(key), waiting.value);
        batch.put(Family.TIMERS, idKey(key, timed.idHash()), NOTHING);
        setInRun.put(key, waiting);
        pending.incrementAndGet();
        changedInEntry = true;
        return new AppendedMessage(0, position, timed.message().remaining(), timed.dueMs());
    }

    private ApplyResult fire(StateBatch batch, AppliedRecord record, TimerCommand.Fire firing) {
        if (shared.missesQueue(record, firing.guardedRecords()) || !waits(firing.key(), firing.idHash())) {
            return new Skipped();
        }
        remove(batch, firing.key(), firing.idHash());
        deliveredUpToMs = Math.max(deliveredUpToMs, firing.key().dueMs());
        return new Applied(true);
    }

    private ApplyResult recall(StateBatch batch, TimerCommand.Recall recall) {
        long idHash = TimerCommand.idHash(recall.topic(), recall.uniqueId());
        boolean found = false;
        for (TimerKey key : candidates(recall.dueMs(), idHash)) {
            Waiting waiting = find(key);
            if (waiting != null && isMeant(recall, waiting.message())) {
                remove(batch, key, idHash);
                found = true;
            }
        }
        if (!found && recall.dueMs() <= deliveredUpToMs) {
            return new Rejected(Reason.NOT_WAITING, "message " + recall.uniqueId() + " does not wait any more");
        }
        return new Applied(found);
    }

    private List<TimerKey> candidates(long dueMs, long idHash) {
        List<TimerKey> found = new ArrayList<>();
        byte[] prefix = ByteBuffer.allocate(1 + 2 * Long.BYTES)
                .put(ID)
                .putLong(dueMs)
                .putLong(idHash)
                .array();
        store.scan(Family.TIMERS, KeyRange.prefix(prefix), StateStore.Direction.ASCENDING, (key, value) -> {
            found.add(new TimerKey(dueMs, ByteBuffer.wrap(key).getLong(prefix.length)));
            return true;
        });
        found.removeIf(goneInRun::contains);
        TimerKey first = new TimerKey(dueMs, 0);
        TimerKey last = new TimerKey(dueMs, Long.MAX_VALUE);
        setInRun.subMap(first, true, last, true).forEach((key, waiting) -> {
            if (waiting.idHash() == idHash) {
                found.add(key);
            }
        });
        return found;
    }

    private static boolean isMeant(TimerCommand.Recall recall, ByteBuffer message) {
        MessageFields fields = MessageFields.read(message);
        return fields != null
                && fields.topic().equals(recall.topic())
                && fields.properties().hasUniqueId(recall.uniqueId().getBytes(StandardCharsets.UTF_8));
    }

    private boolean waits(TimerKey key, long idHash) {
        if (goneInRun.contains(key)) {
            return false;
        }
        Waiting waiting = setInRun.get(key);
        return waiting == null ? store.get(Family.TIMERS, idKey(key, idHash)) != null : waiting.idHash() == idHash;
    }

    private @Nullable Waiting find(TimerKey key) {
        Waiting waiting = setInRun.get(key);
        byte[] value = waiting == null ? store.get(Family.TIMERS, dueKey(key)) : waiting.value;
        return value == null ? null : new Waiting(value);
    }

    private void remove(StateBatch batch, TimerKey key, long idHash) {
        batch.delete(Family.TIMERS, dueKey(key));
        batch.delete(Family.TIMERS, idKey(key, idHash));
        setInRun.remove(key);
        goneInRun.add(key);
        pending.decrementAndGet();
        changedInEntry = true;
    }

    @Override
    public void endOfEntry(StateBatch batch, long index) {
        if (changedInEntry) {
            changedInEntry = false;
            batch.put(
                    Family.META,
                    COUNTERS,
                    ByteBuffer.allocate(2 * Long.BYTES)
                            .putLong(pending.get())
                            .putLong(deliveredUpToMs)
                            .array());
        }
    }

    @Override
    public void published() {
        goneInRun.clear();
        if (!setInRun.isEmpty()) {
            TimerKey first = setInRun.firstKey();
            setInRun.clear();
            floor.set(first);
            onSet.accept(first.dueMs());
        }
    }

    private static byte[] dueKey(TimerKey key) {
        return ByteBuffer.allocate(1 + 2 * Long.BYTES)
                .put(DUE)
                .putLong(key.dueMs())
                .putLong(key.position())
                .array();
    }

    private static byte[] idKey(TimerKey key, long idHash) {
        return ByteBuffer.allocate(1 + 3 * Long.BYTES)
                .put(ID)
                .putLong(key.dueMs())
                .putLong(idHash)
                .putLong(key.position())
                .array();
    }

    /** How many messages wait. Thread-safe. */
    public long pending() {
        return pending.get();
    }

    /**
     * The messages due at a time, in the order of delivery, as of the end of some run. Reads no more of the store than it
     * returns. For one caller at a time, on any thread.
     *
     * @param maxMessages the most to return
     * @param maxBytes no further one is returned once they have so many bytes
     */
    Upcoming upcoming(long nowMs, int maxMessages, int maxBytes) {
        Look look = new Look(nowMs, maxMessages, maxBytes);
        KeyRange range = KeyRange.of(dueKey(floor.start()), new byte[] {DUE + 1});
        store.scan(Family.TIMERS, range, StateStore.Direction.ASCENDING, look);
        floor.found(look.first);
        return new Upcoming(look.due, look.nextDueMs);
    }

    /** Shows the messages that wait, in the order of delivery, until the visitor returns false. Thread-safe. */
    public void visit(BiPredicate<TimerKey, ByteBuffer> visitor) {
        KeyRange range = KeyRange.of(dueKey(floor.peek()), new byte[] {DUE + 1});
        store.scan(
                Family.TIMERS,
                range,
                StateStore.Direction.ASCENDING,
                (key, value) -> visitor.test(timerKey(key), new Waiting(value).message()));
    }

    private static TimerKey timerKey(byte[] dueKey) {
        ByteBuffer in = ByteBuffer.wrap(dueKey, 1, 2 * Long.BYTES);
        return new TimerKey(in.getLong(), in.getLong());
    }

    /**
     * Below which key no message waits, so that looking for the next one does not pass all those that were delivered and that
     * the store has yet to clear away. Thread-safe.
     */
    private static final class Floor {
        private TimerKey floor = TimerKey.FIRST;
        private TimerKey lowestSet = TimerKey.BEHIND_ALL;

        /** Messages wait in the store since just now, the first of them under this key. */
        synchronized void set(TimerKey key) {
            if (key.compareTo(lowestSet) < 0) {
                lowestSet = key;
            }
        }

        /** As {@link #start}, for those who do not tell what they have found. */
        synchronized TimerKey peek() {
            return lowestSet.compareTo(floor) < 0 ? lowestSet : floor;
        }

        /** Where to look from. What is set while somebody looks counts for the next look. */
        synchronized TimerKey start() {
            floor = peek();
            lowestSet = TimerKey.BEHIND_ALL;
            return floor;
        }

        /** A look that began at {@link #start} met this key first. */
        synchronized void found(TimerKey first) {
            floor = first;
        }
    }

    /** Collects what is due, up to the bounds. */
    private static final class Look implements StateStore.Visitor {
        private final long nowMs;
        private final int maxMessages;
        private final int maxBytes;
        private final List<PendingTimer> due = new ArrayList<>();
        private TimerKey first = TimerKey.BEHIND_ALL;
        private long nextDueMs = NOTHING_WAITS;
        private int bytes;

        Look(long nowMs, int maxMessages, int maxBytes) {
            this.nowMs = nowMs;
            this.maxMessages = maxMessages;
            this.maxBytes = maxBytes;
        }

        @Override
        public boolean visit(byte[] encodedKey, byte[] value) {
            TimerKey key = timerKey(encodedKey);
            if (first.equals(TimerKey.BEHIND_ALL)) {
                first = key;
            }
            if (key.dueMs() > nowMs || due.size() == maxMessages || bytes >= maxBytes) {
                nextDueMs = key.dueMs();
                return false;
            }
            Waiting waiting = new Waiting(value);
            due.add(new PendingTimer(key, waiting.idHash(), waiting.message()));
            bytes += value.length;
            return true;
        }
    }
}
