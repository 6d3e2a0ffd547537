package io.ringmq.broker.pop;

import io.ringmq.broker.lite.Cursor;
import io.ringmq.broker.lite.LiteGroup;
import io.ringmq.broker.lite.LiteState;
import io.ringmq.broker.lite.Subscriber;
import io.ringmq.broker.pop.LitePopCommand.Begun;
import io.ringmq.broker.pop.LitePopCommand.Part;
import io.ringmq.broker.pop.LitePopCommand.Release;
import io.ringmq.broker.pop.LitePopCommand.Take;
import io.ringmq.broker.pop.LitePopCommand.Taken;
import io.ringmq.broker.state.AppliedRecord;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.PayloadReader;
import io.ringmq.broker.state.PayloadWriter;
import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.StateCommand;
import io.ringmq.broker.state.StateKeys;
import io.ringmq.broker.state.StatePart;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.StateBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The batches of lite topics that are in flight. Each is the ordered batch of a {@linkplain GroupQueue#isVirtual virtual
 * queue} of the parent, so {@link PopState} acknowledges, renews and dead-letters its messages like any others. A virtual
 * queue lasts for one batch, and then the lite topic leaves the heap. Only the apply thread modifies the batches; any
 * thread may read them. The stored form of a batch is:
 *
 * <pre>
 *  version 1, name text, suspended flag, count 4, { position 8 } * count, the ordered batch
 * </pre>
 */
public final class LiteBatches implements StatePart {
    private static final int FIRST_ID = TopicConfig.MAX_QUEUES;
    private static final int IDS = Integer.MAX_VALUE - FIRST_ID;

    /** The heap size of a virtual queue and of a position, in addition to that of the ordered batch. */
    private static final int QUEUE_BYTES = 560;

    private static final int POSITION_BYTES = 28;

    private final SharedState shared;
    private final LiteState lite;
    private final PopUsage usage;
    private final BatchHolders holders;
    private final Map<Integer, Open> byId = new ConcurrentHashMap<>();
    private final ConcurrentSkipListSet<Due> due =
            new ConcurrentSkipListSet<>(Comparator.comparingLong(Due::ringMs).thenComparingInt(Due::queueId));
    private volatile int nextId = FIRST_ID;
    private volatile LongConsumer dueListener = ringMs -> {};

    private record Due(long ringMs, int queueId) {}

    /**
     * A virtual queue.
     *
     * @param positions the parent's offset of each message
     */
    private record Open(PopQueue queue, String name, List<Long> positions, boolean suspended) {}

    LiteBatches(SharedState shared, LiteState lite, PopUsage usage, BatchHolders holders) {
        this.shared = shared;
        this.lite = lite;
        this.usage = usage;
        this.holders = holders;
        lite.setBatches(this::discard, this::firstUnfinished);
    }

    /** Returns the heap size of a virtual queue with its messages, apart from attempt id and holder. */
    static long heapBytes(String group, String name, int messages) {
        return QUEUE_BYTES + group.length() + name.length() + (long) messages * POSITION_BYTES;
    }

    void restore(GroupQueue key, byte[] value) {
        PayloadReader.readVersioned("a batch of a lite topic", ByteBuffer.wrap(value), in -> {
            String name = in.getText();
            boolean suspended = in.getBoolean();
            Open open = new Open(new PopQueue(key, 0), name, LitePopCommand.readPositions(in), suspended);
            track(open, OrderedBatch.read(in));
            return open;
        });
    }

    void restoreNextId(byte[] value) {
        nextId = Math.toIntExact(StateKeys.toLong(value));
    }

    @Override
    public Set<Byte> recordTypes() {
        return Set.of(RecordType.LITE_TAKE, RecordType.LITE_SUSPEND, RecordType.LITE_RELEASE);
    }

    @Override
    public ApplyResult apply(StateBatch batch, AppliedRecord record) {
        return switch (record.type()) {
            case RecordType.LITE_TAKE -> take(batch, Take.decode(record.payload()));
            case RecordType.LITE_SUSPEND ->
                suspend(batch, PopCommand.Change.decode(RecordType.POP_CHANGE_ORDERED, record.payload()));
            default -> release(batch, Release.decode(record.payload()));
        };
    }

    private Taken take(StateBatch batch, Take take) {
        LiteGroup group = lite.group(take.group(), take.parentId());
        Subscriber subscriber = group == null ? null : group.subscriberOf(take.clientId());
        List<Optional<Begun>> results = new ArrayList<>();
        for (Part part : take.parts()) {
            results.add(subscriber == null ? Optional.empty() : begin(batch, subscriber, take, part));
        }
        batch.put(Family.POPS, PopKeys.nextVirtualId(), StateKeys.longBytes(nextId));
        return new Taken(results);
    }

    private Optional<Begun> begin(StateBatch batch, Subscriber subscriber, Take take, Part part) {
        if (part.positions().isEmpty()) {
            lite.skip(batch, subscriber.group(), part.name(), part.position(), part.skipTo());
            return Optional.empty();
        }
        int id = freeId();
        Cursor cursor = lite.beginBatch(batch, subscriber, part.name(), part.position(), id);
        if (cursor == null) {
            return Optional.empty();
        }
        long startMs = shared.time().ofRecord(take.popTimeMs());
        long visibleMs = PopCheckpoint.dueMs(startMs, take.held() ? Renewal.UNCONFIRMED_MS : take.invisibleMs());
        List<OrderedBatch.Message> messages = IntStream.range(
                        0, part.positions().size())
                .mapToObj(i -> new OrderedBatch.Message(cursor.offset() + i, false, cursor.deliveries(i), visibleMs))
                .toList();
        OrderedBatch ordered = new OrderedBatch(
                take.attemptId(), take.popTimeMs(), startMs, messages, take.held() ? take.clientId() : "");
        GroupQueue key =
                new GroupQueue(take.group(), subscriber.group().parent().name(), id);
        store(batch, new Open(new PopQueue(key, 0), part.name(), part.positions(), false), ordered);
        nextId = after(id);
        return Optional.of(new Begun(id, cursor.offset(), ordered.deliveries()));
    }

    /** Ids ascend and wrap around. The pop time in a receipt tells a batch from an earlier one with the same id. */
    private int freeId() {
        int id = nextId;
        while (byId.containsKey(id)) {
            id = after(id);
        }
        return id;
    }

    private static int after(int id) {
        return FIRST_ID + (id - FIRST_ID + 1) % IDS;
    }

    private ApplyResult suspend(StateBatch batch, PopCommand.Change change) {
        Open open = open(change.batch().queue());
        OrderedBatch ordered = ordered(open, change.batch());
        if (open == null || ordered == null || !ordered.isInFlight(change.offset())) {
            return change.notInFlight();
        }
        long visibleMs = PopCheckpoint.dueMs(shared.time().ofRecord(change.popTimeMs()), change.invisibleMs());
        store(batch, new Open(open.queue, open.name, open.positions, true), ordered.suspendedUntil(visibleMs));
        return new ApplyResult.Applied(true);
    }

    private ApplyResult release(StateBatch batch, Release release) {
        Open open = open(release.batch().queue());
        OrderedBatch ordered = ordered(open, release.batch());
        if (open == null || ordered == null || ordered.blockedUntilMs() > release.ringMs()) {
            return new ApplyResult.Skipped();
        }
        long next = ordered.firstInFlight();
        remove(batch, open);
        lite.endBatch(batch, open.queue.key().group(), open.name, next, ordered.deliveriesFrom(next, !open.suspended));
        return new ApplyResult.Applied(true);
    }

    /**
     * Replaces the ordered batch of a virtual queue.
     *
     * @param ordered the new batch, which ends if all its messages are acknowledged
     */
    void replace(StateBatch batch, GroupQueue key, OrderedBatch ordered) {
        Open open = Objects.requireNonNull(open(key));
        if (ordered.inFlightCount() > 0) {
            store(batch, open, ordered);
            return;
        }
        remove(batch, open);
        lite.endBatch(
                batch, key.group(), open.name, ordered.messages().get(0).offset() + open.positions.size(), List.of());
    }

    /** Marks a message in flight as a dead letter, and returns false if it already was one. */
    boolean addDeadLetter(StateBatch batch, GroupQueue key, long offset) {
        return lite.addDeadLetter(batch, key.group(), Objects.requireNonNull(open(key)).name, offset);
    }

    private void discard(StateBatch batch, String group, int queueId) {
        Stream<Open> candidates =
                queueId == LiteState.Batches.ALL ? byId.values().stream() : Stream.ofNullable(byId.get(queueId));
        candidates
                .filter(open -> open.queue.key().group().equals(group))
                .toList()
                .forEach(open -> remove(batch, open));
    }

    private void store(StateBatch batch, Open open, OrderedBatch ordered) {
        track(open, ordered);
        PayloadWriter out = new PayloadWriter()
                .putByte(StateCommand.VERSION)
                .putText(open.name)
                .putBoolean(open.suspended);
        ordered.write(LitePopCommand.writePositions(out, open.positions));
        batch.put(Family.POPS, PopKeys.virtual(open.queue.key()), out.toBytes());
    }

    private void remove(StateBatch batch, Open open) {
        track(open, null);
        batch.delete(Family.POPS, PopKeys.virtual(open.queue.key()));
    }

    /** Updates the heap for a batch that begins, changes or, if null, ends. */
    private void track(Open open, @Nullable OrderedBatch after) {
        GroupQueue key = open.queue.key();
        OrderedBatch before = open.queue.ordered();
        open.queue.setOrdered(after);
        byId.compute(key.queueId(), (id, old) -> after == null ? null : open);
        usage.count(1, key, after);
        usage.count(-1, key, before);
        if (before == null || after == null) {
            usage.messages.add(
                    key.group(), (before == null ? 1 : -1) * heapBytes(key.group(), open.name, open.positions.size()));
        }
        holders.replace(key, before, after);
        Due wasDue = before == null ? null : new Due(before.blockedUntilMs(), key.queueId());
        Due isDue = after == null ? null : new Due(after.blockedUntilMs(), key.queueId());
        if (wasDue != null && !wasDue.equals(isDue)) {
            due.remove(wasDue);
        }
        if (isDue != null && !isDue.equals(wasDue)) {
            due.add(isDue);
            dueListener.accept(isDue.ringMs);
        }
    }

    private @Nullable Open open(GroupQueue key) {
        Open open = byId.get(key.queueId());
        return open == null || !open.queue.key().equals(key) ? null : open;
    }

    private static @Nullable OrderedBatch ordered(@Nullable Open open, PopBatch named) {
        OrderedBatch ordered = open == null ? null : open.queue.ordered();
        return ordered == null || ordered.popTimeMs() != named.popTimeMs() ? null : ordered;
    }

    @Nullable
    PopQueue queue(GroupQueue key) {
        Open open = open(key);
        return open == null ? null : open.queue;
    }

    boolean isSuspended(GroupQueue key) {
        Open open = open(key);
        return open != null && open.suspended;
    }

    /** Returns the parent's offset of a message in a virtual queue, or -1 if its batch has ended. */
    long position(GroupQueue key, long offset) {
        Open open = open(key);
        OrderedBatch ordered = open == null ? null : open.queue.ordered();
        long index = ordered == null ? -1 : offset - ordered.messages().get(0).offset();
        return open == null || index < 0 || index >= open.positions.size() ? -1 : open.positions.get((int) index);
    }

    /** Returns whether this replica has seen the batch of a virtual queue both begin and end. */
    boolean hasEnded(GroupQueue key) {
        int age = Math.floorMod(nextId - key.queueId(), IDS);
        return age > 0 && age < IDS / 2 && open(key) == null;
    }

    /** Sets the listener that the apply thread calls with each new end of an invisible time. */
    void onDue(LongConsumer listener) {
        dueListener = listener;
    }

    /** Returns the earliest end of an invisible time, or the highest number if no batch is in flight. */
    long earliestDueMs() {
        for (Due first : due) {
            return first.ringMs;
        }
        return Long.MAX_VALUE;
    }

    /** Returns the commands that end the batches whose invisible time is over. */
    List<Release> releases(long ringMs, int max) {
        List<Release> releases = new ArrayList<>();
        for (Due next : due) {
            if (next.ringMs > ringMs || releases.size() == max) {
                break;
            }
            Open open = byId.get(next.queueId);
            OrderedBatch ordered = open == null ? null : open.queue.ordered();
            if (open != null && ordered != null) {
                releases.add(new Release(new PopBatch(open.queue.key(), 0, ordered.popTimeMs()), ringMs));
            }
        }
        return releases;
    }

    /** Returns the number of messages in the batch of a virtual queue, acknowledged or not; 0 if it has ended. */
    public int size(int queueId) {
        Open open = byId.get(queueId);
        return open == null ? 0 : open.positions.size();
    }

    /** Returns the offset of a group's first unfinished message. Its cursor stays at the start of a batch until that ends. */
    public long firstUnfinished(Cursor cursor) {
        Open open = cursor.hasMoved() ? null : byId.get(cursor.queueId());
        OrderedBatch ordered = open == null ? null : open.queue.ordered();
        return ordered == null ? cursor.offset() : Math.max(cursor.offset(), ordered.firstInFlight());
    }

    /** Returns the number of batches in flight. */
    public int count() {
        return byId.size();
    }

    /** Returns the lite topics of a group that have a batch in flight, those with the oldest batches first. */
    public List<String> namesInFlight(String group, int max) {
        int newest = nextId;
        return byId.values().stream()
                .filter(open -> open.queue.key().group().equals(group))
                .sorted(Comparator.comparingInt(
                        open -> -Math.floorMod(newest - open.queue.key().queueId(), IDS)))
                .limit(max)
                .map(Open::name)
                .toList();
    }
}
