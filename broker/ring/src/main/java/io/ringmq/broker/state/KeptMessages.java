package io.ringmq.broker.state;

import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.store.queue.Boundary;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import io.ringmq.store.state.StateStore.Direction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages before the start of a parent's queue that stay for the readers of lite topics. They are only in the store, each with a copy of its
 * index entry. Only the apply thread modifies them. Any thread may read them, and finds all that lie before a start which it has read earlier,
 * because they are written before the start passes them. The keys are in the family ARCHIVE:
 *
 * <pre>
 *  key                        value
 *  'J', topic id 4            floor, kept before, goal, walk, messages, bytes: 8 each
 *  'K', topic id 4, offset 8  physical offset, size, tag hash, store time: varints
 * </pre>
 */
public final class KeptMessages {
    /** Stands for the offset of a message that does not exist. */
    public static final long NONE = Long.MAX_VALUE;

    static final char TOTALS = 'J';

    private static final char ENTRY = 'K';
    private static final int WALK_POSITION = 3 * Long.BYTES;

    private final StateStore store;
    private final QueueStore queues;
    private final Topic topic;

    private volatile long floor;
    private volatile long keptBefore;
    private volatile long goal;
    private volatile long walk;
    private volatile Size total = Size.NOTHING;

    /** A number of messages and their size. */
    public record Size(long messages, long bytes) {
        static final Size NOTHING = new Size(0, 0);

        Size plus(long moreMessages, long moreBytes) {
            return new Size(messages + moreMessages, bytes + moreBytes);
        }
    }

    KeptMessages(StateStore store, QueueStore queues, Topic topic) {
        this.store = store;
        this.queues = queues;
        this.topic = topic;
    }

    void restore(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        floor = in.getLong();
        keptBefore = in.getLong();
        goal = in.getLong();
        walk = in.getLong();
        total = new Size(in.getLong(), in.getLong());
    }

    /** Returns the offset before which these messages are deleted too. Their entries stay until their lite topics are trimmed. */
    public long floor() {
        return floor;
    }

    /** Returns the offset up to which the queue's start may rise without a loss for the readers of lite topics. */
    public long keptBefore() {
        return keptBefore;
    }

    /** Returns what {@link #keptBefore} becomes at the end of the leader's walk through the lite topics. */
    public long goal() {
        return goal;
    }

    /** Returns the number of the last walk whose beginning the store has written. */
    public long writtenWalk() {
        byte[] value = store.get(Family.ARCHIVE, key(TOTALS).toBytes());
        return value == null ? 0 : ByteBuffer.wrap(value).getLong(WALK_POSITION);
    }

    /** Returns the number of entries, including those before the floor and after the start. */
    public long entries() {
        return total.messages;
    }

    /** Returns the start of the queue. */
    public long start() {
        return queues.start(topic.config().name(), LiteTopics.QUEUE_ID);
    }

    /** Returns the first offset from a given one on that this replica has, or {@link #NONE}. */
    public long first(long offset) {
        long position = queues.firstPosition();
        QueueEntry first = next(offset);
        return first == null
                ? NONE
                : first.physicalOffset() >= position ? first.queueOffset() : search(offset, position);
    }

    /** Returns the messages before the start from the one at an offset on, or none if this replica does not have that one. */
    public List<QueueEntry> read(long offset, int maxEntries) {
        List<QueueEntry> entries = read(offset, start(), maxEntries);
        boolean isThere = !entries.isEmpty()
                && entries.get(0).queueOffset() == offset
                && entries.get(0).physicalOffset() >= queues.firstPosition();
        return isThere ? entries : List.of();
    }

    /** Returns the first entries from one offset up to another. */
    public List<QueueEntry> read(long from, long to, int maxEntries) {
        List<QueueEntry> entries = new ArrayList<>();
        scan(
                Math.max(from, floor),
                to,
                Direction.ASCENDING,
                entry -> entries.add(entry) && entries.size() < maxEntries);
        return entries;
    }

    private @Nullable QueueEntry next(long offset) {
        List<QueueEntry> found = read(offset, NONE, 1);
        return found.isEmpty() ? null : found.get(0);
    }

    private @Nullable QueueEntry last() {
        List<QueueEntry> found = new ArrayList<>(1);
        scan(floor, NONE, Direction.DESCENDING, entry -> !found.add(entry));
        return found.isEmpty() ? null : found.get(0);
    }

    /** Returns the first offset at or after a physical offset, or {@link #NONE}. */
    public long firstFrom(long physicalOffset) {
        return search(0, physicalOffset);
    }

    private long search(long fromOffset, long physicalOffset) {
        QueueEntry last = last();
        if (last == null || last.physicalOffset() < physicalOffset || last.queueOffset() < fromOffset) {
            return NONE;
        }
        long found = last.queueOffset();
        long low = Math.max(fromOffset, floor);
        // Most searches end at their first look.
        for (long high = found, middle = low; low < high; middle = (low + high) >>> 1) {
            QueueEntry entry = next(middle);
            if (entry != null && entry.physicalOffset() < physicalOffset) {
                low = entry.queueOffset() + 1;
            } else {
                found = entry == null ? found : entry.queueOffset();
                high = middle;
            }
        }
        return found;
    }

    /** Returns the first offset that was not stored before a time, or {@link #NONE}. */
    public long firstSince(long timestampMs) {
        QueueEntry last = last();
        if (last == null) {
            return NONE;
        }
        LongUnaryOperator storedMs =
                offset -> Objects.requireNonNullElse(next(offset), last).storeTimestampMs();
        long end = last.queueOffset() + 1;
        long found = queues.index().searchByTimestamp(storedMs, Math.min(floor, end), end, timestampMs, Boundary.LOWER);
        return first(found);
    }

    /** Measures the messages from one offset up to another, by reading their entries. */
    Size measure(long from, long to) {
        return sum(Math.max(from, floor), to);
    }

    /** Like {@link #measure}, but reads the other entries, of which there are usually none. It may be off by a run that is being applied. */
    public Size size(long fromOffset, long to) {
        long from = Math.max(fromOffset, floor);
        if (from >= to) {
            return Size.NOTHING;
        }
        Size all = total;
        Size before = sum(0, from);
        Size after = sum(to, NONE);
        return new Size(
                Math.max(0, all.messages - before.messages - after.messages),
                Math.max(0, all.bytes - before.bytes - after.bytes));
    }

    private Size sum(long from, long to) {
        Size[] sum = {Size.NOTHING};
        scan(from, to, Direction.ASCENDING, entry -> {
            sum[0] = sum[0].plus(1, entry.sizeBytes());
            return true;
        });
        return sum[0];
    }

    private void scan(long from, long to, Direction direction, Predicate<QueueEntry> visitor) {
        if (from < to && total.messages > 0) {
            store.scan(Family.ARCHIVE, KeyRange.of(entryKey(from), entryKey(to)), direction, (key, value) -> {
                long offset = ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
                return visitor.test(
                        PayloadReader.readAll("a kept message", ByteBuffer.wrap(value), in -> readEntry(offset, in)));
            });
        }
    }

    /** Writes an entry without its offset. */
    public static PayloadWriter writeEntry(QueueEntry entry, PayloadWriter out) {
        return out.putVarLong(entry.physicalOffset())
                .putVarLong(entry.sizeBytes())
                .putVarLong(entry.tagHash())
                .putVarLong(entry.storeTimestampMs());
    }

    public static QueueEntry readEntry(long offset, PayloadReader in) {
        return new QueueEntry(offset, in.getVarLong(), in.getVarInt(), in.getVarLong(), in.getVarLong());
    }

    private PayloadWriter key(char kind) {
        return ArchiveIndex.key(kind).putInt(topic.id());
    }

    private byte[] entryKey(long offset) {
        return key(ENTRY).putLong(offset).toBytes();
    }

    /** Returns the number of the last walk that has begun. This and the following methods are for the apply thread. */
    public long walk() {
        return walk;
    }

    /** Begins the next walk, which keeps the needed messages before an offset. */
    public void beginWalk(StateBatch batch, long before) {
        long next = walk + 1;
        walk = next;
        StoredQueue queue = topic.findQueue(LiteTopics.QUEUE_ID);
        goal = Math.max(keptBefore, Math.min(before, queue == null ? 0 : queue.nextOffset()));
        store(batch);
    }

    public void endWalk(StateBatch batch) {
        keptBefore = goal;
        store(batch);
    }

    /** Records that a message may be needed although it is not kept. The caller must count that as a {@linkplain RetentionState#changed change}. */
    public void neededFrom(StateBatch batch, long offset) {
        long limit = Math.max(offset, start());
        keptBefore = Math.min(keptBefore, limit);
        goal = Math.min(goal, limit);
        store(batch);
    }

    /** Deletes the messages before an offset, to which the queue's start has risen. */
    void raiseFloor(StateBatch batch, long offset) {
        floor = Math.max(floor, offset);
        keptBefore = Math.max(keptBefore, offset);
        goal = Math.max(goal, offset);
        store(batch);
    }

    /** Adds a message that is not before the start. Call {@link #store} afterwards, as for the next method. */
    public void add(StateBatch batch, QueueEntry entry) {
        batch.put(
                Family.ARCHIVE,
                entryKey(entry.queueOffset()),
                writeEntry(entry, new PayloadWriter()).toBytes());
        Size next = total.plus(1, entry.sizeBytes());
        total = next;
    }

    public void remove(StateBatch batch, long offset, int sizeBytes) {
        batch.delete(Family.ARCHIVE, entryKey(offset));
        Size next = total.plus(-1, -sizeBytes);
        Invariant.check(next.messages >= 0, "a kept message is removed once");
        total = next;
    }

    public void store(StateBatch batch) {
        PayloadWriter out = new PayloadWriter()
                .putLong(floor)
                .putLong(keptBefore)
                .putLong(goal)
                .putLong(walk);
        batch.put(
                Family.ARCHIVE,
                key(TOTALS).toBytes(),
                out.putLong(total.messages).putLong(total.bytes).toBytes());
    }

    void delete(StateBatch batch) {
        batch.delete(Family.ARCHIVE, key(TOTALS).toBytes());
        batch.deleteRange(Family.ARCHIVE, KeyRange.prefix(key(ENTRY).toBytes()));
    }
}
