package io.ringmq.store.state;

import io.ringmq.store.BytesRead;
import io.ringmq.store.disk.MemoryDisk;
import io.ringmq.store.state.StateStore.Direction;
import io.ringmq.store.state.StateStore.Visitor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** An in-memory state store for tests. Only flushed data is durable, and {@link #crash} discards the rest. */
public final class MemoryStateStore implements StateStore {

    private Contents current;
    private Contents flushed;
    private final Runnable beforeFlush;
    private final StateFiles files;
    private boolean closed;

    /** Creates an empty store. */
    public MemoryStateStore() {
        this(() -> {});
    }

    /** Creates an empty store with an action that runs before each flush. */
    public MemoryStateStore(Runnable beforeFlush) {
        this(new Contents(), new StateFiles(new MemoryDisk()), beforeFlush);
    }

    private MemoryStateStore(Contents flushed, StateFiles files, Runnable beforeFlush) {
        this.files = files;
        this.flushed = flushed;
        this.current = flushed.copy();
        this.beforeFlush = beforeFlush;
    }

    private static final class Contents {
        private final Map<Family, NavigableMap<byte[], byte[]>> families = new EnumMap<>(Family.class);
        private long appliedIndex;

        /** The number of open frozen states that read these contents, which must be copied before a change. */
        private final AtomicInteger readers = new AtomicInteger();

        Contents() {
            for (Family family : Family.values()) {
                families.put(family, new TreeMap<>(Arrays::compareUnsigned));
            }
        }

        Contents copy() {
            Contents copy = new Contents();
            families.forEach((family, entries) -> copy.of(family).putAll(entries));
            copy.appliedIndex = appliedIndex;
            return copy;
        }

        NavigableMap<byte[], byte[]> of(Family family) {
            NavigableMap<byte[], byte[]> entries = families.get(family);
            if (entries == null) {
                throw new IllegalStateException("no family " + family);
            }
            return entries;
        }

        NavigableMap<byte[], byte[]> range(Family family, KeyRange range) {
            if (range.isEmpty()) {
                return new TreeMap<>(Arrays::compareUnsigned);
            }
            NavigableMap<byte[], byte[]> tail = of(family).tailMap(range.from(), true);
            byte[] to = range.to();
            return to == null ? tail : tail.headMap(to, false);
        }
    }

    /** Closes this store, and returns the store as the next startup would find it, without the unflushed data. */
    public synchronized MemoryStateStore crash() {
        closed = true;
        return new MemoryStateStore(flushed.copy(), files, beforeFlush);
    }

    @Override
    public StateFiles files() {
        return files;
    }

    @Override
    public synchronized byte @Nullable [] get(Family family, byte[] key) {
        requireOpen();
        byte[] value = current.of(family).get(key);
        BytesRead.addEntry(key.length + (value == null ? 0 : value.length));
        return value == null ? null : value.clone();
    }

    @Override
    public synchronized @Nullable StateEntry floor(Family family, byte[] key, int prefixBytes) {
        BytesRead.addEntry(key.length);
        return findFloor(family, key, prefixBytes);
    }

    private @Nullable StateEntry findFloor(Family family, byte[] key, int prefixBytes) {
        requireOpen();
        Map.Entry<byte[], byte[]> floor = current.of(family).floorEntry(key);
        if (floor == null || !sharesPrefix(floor.getKey(), key, prefixBytes)) {
            return null;
        }
        return new StateEntry(floor.getKey().clone(), floor.getValue().clone());
    }

    private static boolean sharesPrefix(byte[] found, byte[] key, int prefixBytes) {
        return found.length >= prefixBytes && Arrays.equals(found, 0, prefixBytes, key, 0, prefixBytes);
    }

    @Override
    public synchronized void scan(Family family, KeyRange range, Direction direction, Visitor visitor) {
        requireOpen();
        NavigableMap<byte[], byte[]> entries = current.range(family, range);
        visitAll(direction == Direction.ASCENDING ? entries : entries.descendingMap(), visitor);
    }

    @Override
    public synchronized void scanFromFloor(Family family, byte[] key, int prefixBytes, Visitor visitor) {
        StateEntry floor = findFloor(family, key, prefixBytes);
        NavigableMap<byte[], byte[]> from = current.of(family).tailMap(floor == null ? key : floor.key(), true);
        visitAll(from, (found, value) -> sharesPrefix(found, key, prefixBytes) && visitor.visit(found, value));
    }

    private static void visitAll(NavigableMap<byte[], byte[]> entries, Visitor visitor) {
        Visitor counted = visitor.counted();
        for (Map.Entry<byte[], byte[]> entry : entries.entrySet()) {
            if (!counted.visit(entry.getKey().clone(), entry.getValue().clone())) {
                return;
            }
        }
    }

    @Override
    public StateBatch newBatch() {
        return new MemoryBatch();
    }

    @Override
    public synchronized void write(StateBatch batch, long appliedIndex) {
        requireOpen();
        if (!(batch instanceof MemoryBatch changes)) {
            throw new IllegalStateException("the batch was made by another kind of store");
        }
        if (appliedIndex < current.appliedIndex) {
            throw new IllegalStateException("applied index " + appliedIndex + " is behind " + current.appliedIndex);
        }
        apply(changes);
        current.appliedIndex = appliedIndex;
    }

    private synchronized void apply(MemoryBatch batch) {
        requireOpen();
        if (current.readers.get() > 0) {
            current = current.copy();
        }
        batch.changes.forEach(change -> change.apply(current));
    }

    @Override
    public synchronized long appliedIndex() {
        return current.appliedIndex;
    }

    @Override
    public synchronized void flush() {
        requireOpen();
        beforeFlush.run();
        flushed = current.copy();
    }

    @Override
    public synchronized FrozenState freeze() {
        requireOpen();
        Contents frozen = current;
        frozen.readers.incrementAndGet();
        return new FrozenState() {
            private boolean closed;

            @Override
            public synchronized byte @Nullable [] get(Family family, byte[] key) {
                if (closed) {
                    throw new StateStoreException("the frozen state is closed");
                }
                byte[] value = frozen.of(family).get(key);
                return value == null ? null : value.clone();
            }

            @Override
            public synchronized void scan(Family family, KeyRange range, Visitor visitor) {
                if (closed) {
                    throw new StateStoreException("the frozen state is closed");
                }
                visitAll(frozen.range(family, range), visitor);
            }

            @Override
            public synchronized void close() {
                if (!closed) {
                    closed = true;
                    frozen.readers.decrementAndGet();
                }
            }
        };
    }

    /** Checkpoints are not supported in memory. */
    @Override
    public void checkpoint(Path directory) {
        throw new UnsupportedOperationException("a store in memory has no checkpoints");
    }

    @Override
    public synchronized void close() {
        closed = true;
    }

    private void requireOpen() {
        if (closed) {
            throw new StateStoreException("the state store is closed");
        }
    }

    private interface Change {
        void apply(Contents contents);
    }

    private final class MemoryBatch implements StateBatch {

        private final List<Change> changes = new ArrayList<>();

        @Override
        public void put(Family family, byte[] key, byte[] value) {
            byte[] keyCopy = key.clone();
            byte[] valueCopy = value.clone();
            changes.add(contents -> contents.of(family).put(keyCopy, valueCopy));
        }

        @Override
        public void delete(Family family, byte[] key) {
            byte[] keyCopy = key.clone();
            changes.add(contents -> contents.of(family).remove(keyCopy));
        }

        @Override
        public void deleteRange(Family family, KeyRange range) {
            if (range.to() == null) {
                throw new IllegalStateException("only a range with an upper bound can be deleted, not " + range);
            }
            changes.add(contents -> contents.range(family, range).clear());
        }

        @Override
        public void prune() {
            apply(this);
        }

        @Override
        public void close() {
            changes.clear();
        }
    }
}
