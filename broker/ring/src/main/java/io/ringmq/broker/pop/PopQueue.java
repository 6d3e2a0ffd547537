package io.ringmq.broker.pop;

import io.ringmq.broker.pop.PopView.InFlight;
import io.ringmq.broker.state.PopProgress;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.StateBatch;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The pop state of one group in one queue. Only the apply thread modifies it; any thread may read it. */
final class PopQueue implements PopProgress {

    private final GroupQueue key;
    /** The checkpoints, sorted by start offset so that the lowest unresolved message is among the first few. */
    private final ConcurrentNavigableMap<PopBatch, PopCheckpoint> checkpoints = new ConcurrentSkipListMap<>(
            Comparator.comparingLong(PopBatch::startOffset).thenComparingLong(PopBatch::popTimeMs));

    private final AtomicInteger inFlight = new AtomicInteger();
    private volatile long nextOffset;
    private volatile @Nullable OrderedBatch ordered;

    /** The dead letters behind an unacknowledged ordered message, with which they are delivered again. */
    private List<Long> deadLetters = List.of();

    PopQueue(GroupQueue key, long nextOffset) {
        this.key = key;
        this.nextOffset = nextOffset;
    }

    GroupQueue key() {
        return key;
    }

    /** Returns the offset at which the next pop starts. */
    long nextOffset() {
        OrderedBatch inOrder = ordered;
        return inOrder == null ? nextOffset : inOrder.firstInFlight();
    }

    /** Sets the offset after the popped messages. */
    void advance(StateBatch batch, long offset) {
        nextOffset = offset;
        if (!deadLetters.isEmpty()) {
            deadLetters =
                    deadLetters.stream().filter(dead -> dead >= nextOffset()).toList();
        }
        store(batch);
    }

    /** Moves a queue that has nothing in flight to an offset, from which every message is new. */
    void reset(StateBatch batch, long offset) {
        deadLetters = List.of();
        advance(batch, offset);
    }

    /** Records that a message of the ordered batch becomes a dead letter. Returns false if it already is one. */
    boolean addDeadLetter(StateBatch batch, long offset) {
        boolean isNew = !deadLetters.contains(offset);
        if (isNew && offset > nextOffset()) {
            deadLetters = Stream.concat(deadLetters.stream(), Stream.of(offset))
                    .filter(dead -> dead >= nextOffset())
                    .sorted()
                    .limit(PopLimits.MAX_MESSAGES)
                    .toList();
            store(batch);
        }
        return isNew;
    }

    private void store(StateBatch batch) {
        ByteBuffer value =
                ByteBuffer.allocate(Long.BYTES * (1 + deadLetters.size())).putLong(nextOffset);
        deadLetters.forEach(value::putLong);
        batch.put(Family.POPS, PopKeys.queue(key), value.array());
    }

    void restore(byte[] value) {
        LongBuffer offsets = ByteBuffer.wrap(value).asLongBuffer();
        nextOffset = offsets.get();
        deadLetters = Stream.generate(offsets::get).limit(offsets.remaining()).toList();
    }

    @Override
    public long endOffset() {
        return nextOffset;
    }

    @Override
    public LongStream offsetsInFlight() {
        OrderedBatch inOrder = ordered;
        Stream<OrderedBatch.Message> messages = inOrder == null ? Stream.empty() : inOrder.messages().stream();
        return Stream.concat(
                        checkpoints.values().stream().flatMap(checkpoint -> checkpoint.unresolved().stream()),
                        messages.filter(message -> !message.acknowledged()).map(OrderedBatch.Message::offset))
                .mapToLong(Long::longValue);
    }

    @Override
    public int inFlight() {
        OrderedBatch inOrder = ordered;
        return inFlight.get() + (inOrder == null ? 0 : inOrder.inFlightCount());
    }

    @Nullable
    OrderedBatch ordered() {
        return ordered;
    }

    /**
     * Replaces the ordered batch.
     *
     * @param batch a batch with at least one message in flight, or null
     */
    void setOrdered(@Nullable OrderedBatch batch) {
        ordered = batch;
    }

    @Nullable
    PopCheckpoint find(PopBatch batch) {
        return checkpoints.get(batch);
    }

    /** Batches do not overlap, except that a message whose invisible time was changed has a checkpoint of its own. */
    private Optional<PopCheckpoint> checkpointOf(long offset) {
        return checkpoints.headMap(new PopBatch(key, offset, Long.MAX_VALUE)).descendingMap().values().stream()
                .limit(PopLimits.MAX_MESSAGES + 1)
                .filter(checkpoint -> checkpoint.inFlightBits(List.of(offset)) != 0)
                .findFirst();
    }

    boolean isInFlightUnordered(long offset) {
        return checkpointOf(offset).isPresent();
    }

    @Nullable
    InFlight inFlightAt(long offset) {
        OrderedBatch inOrder = ordered;
        if (inOrder != null && inOrder.isInFlight(offset)) {
            return new InFlight(
                    inOrder.startMs(), inOrder.blockedUntilMs(), inOrder.holder(), true, inOrder.deliveries(offset));
        }
        return checkpointOf(offset)
                .map(checkpoint ->
                        new InFlight(checkpoint.startMs(), checkpoint.dueMs(), checkpoint.holder(), false, 0))
                .orElse(null);
    }

    Collection<PopCheckpoint> checkpoints() {
        return checkpoints.values();
    }

    /** Adds a checkpoint, or replaces the previous checkpoint of the same batch. */
    void put(PopCheckpoint checkpoint) {
        PopCheckpoint before = checkpoints.put(checkpoint.batch(), checkpoint);
        inFlight.addAndGet(checkpoint.inFlightCount() - (before == null ? 0 : before.inFlightCount()));
    }

    void remove(PopCheckpoint checkpoint) {
        PopCheckpoint before = checkpoints.remove(checkpoint.batch());
        inFlight.addAndGet(before == null ? 0 : -before.inFlightCount());
    }

    /**
     * Returns the lowest offset in flight, or the next offset to pop if there is none. All earlier messages are
     * resolved.
     */
    long lowestUnresolved() {
        long lowest = nextOffset();
        for (PopCheckpoint checkpoint : checkpoints.values()) {
            if (checkpoint.batch().startOffset() >= lowest) {
                break;
            }
            lowest = Math.min(lowest, checkpoint.firstUnresolved());
        }
        return lowest;
    }
}
