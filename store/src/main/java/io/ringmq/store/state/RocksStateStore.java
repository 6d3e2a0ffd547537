package io.ringmq.store.state;

import io.ringmq.store.BytesRead;
import io.ringmq.store.disk.DiskFullException;
import io.ringmq.store.disk.NioDisk;
import io.ringmq.store.state.StateStore.Direction;
import io.ringmq.store.state.StateStore.Visitor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A state store on RocksDB, with the write-ahead log disabled. All families are flushed together, so that the applied
 * index on disk matches every family on disk.
 *
 * <p>RocksDB flushes by itself when its memtables are full. If such a flush became durable before the log entries it
 * derives from, a power failure would leave the state ahead of its log. Therefore {@code beforeFlush} runs before each
 * flush, on a RocksDB thread or on the caller of {@link #flush}. It must return only when the log is durable at least
 * up to the last entry written to this store. If it throws, all later writes and flushes fail, and the node must stop.
 */
public final class RocksStateStore implements StateStore {

    private static final byte[] APPLIED_INDEX_KEY = "appliedIndex".getBytes(StandardCharsets.US_ASCII);

    private final RocksInstance rocks;
    private final FlushGuard guard;
    private final StateSpace space;
    private final DamageMarker damage;
    private final StateCompactor compactions;
    private final Path directory;
    private final StateFiles files;
    private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true);
    private final FlushOptions flushOptions = new FlushOptions().setWaitForFlush(true);
    /**
     * Operations hold the read lock and closing takes the write lock, because native memory must not be freed during a
     * read.
     */
    private final ReadWriteLock lifetime = new ReentrantReadWriteLock();

    private boolean closed;
    private volatile long appliedIndex;

    private RocksStateStore(
            RocksInstance rocks, FlushGuard guard, StateSpace space, DamageMarker damage, Path directory) {
        this.rocks = rocks;
        this.guard = guard;
        this.space = space;
        this.damage = damage;
        this.compactions = new StateCompactor(rocks, directory);
        this.directory = directory;
        this.files = new StateFiles(new NioDisk(directory));
    }

    /**
     * Opens the store in a directory, which is created if it is missing.
     *
     * @param beforeFlush makes the log durable; see the class comment
     * @throws StateDamagedException if the store is damaged, or an earlier process found it damaged
     */
    public static RocksStateStore open(Path directory, RocksOptions options, Runnable beforeFlush) {
        return open(directory, options, beforeFlush, StateSpace.NONE);
    }

    /** Opens a store whose {@link #write} waits while the disk is too full for RocksDB. */
    public static RocksStateStore open(Path directory, RocksOptions options, Runnable beforeFlush, StateSpace space) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new StateStoreException("cannot create the state directory " + directory, e);
        }
        RocksLibrary.load();
        DamageMarker damage = new DamageMarker(directory);
        damage.requireAbsent();
        FlushGuard guard = new FlushGuard(beforeFlush, space, new CompactionLimit(directory));
        RocksStateStore store = new RocksStateStore(
                RocksInstance.open(directory, options, guard, space), guard, space, damage, directory);
        try {
            byte[] applied = store.get(Family.META, APPLIED_INDEX_KEY);
            store.appliedIndex = applied == null ? 0 : BigEndian.getLong(applied, 0);
            return store;
        } catch (StateStoreException e) {
            store.close();
            throw e;
        }
    }

    /**
     * Returns the damage that any call has encountered, or null. Damage is permanent, and the state must be rebuilt.
     */
    public @Nullable StateDamagedException damage() {
        return damage.found();
    }

    @Override
    public byte @Nullable [] get(Family family, byte[] key) {
        byte[] value = call("read", () -> rocks.has(family) ? rocks.db().get(rocks.handle(family), key) : null);
        BytesRead.addEntry(key.length + (value == null ? 0 : value.length));
        return value;
    }

    @Override
    public @Nullable StateEntry floor(Family family, byte[] key, int prefixBytes) {
        BytesRead.addEntry(key.length);
        return call("read", () -> {
            if (!rocks.has(family)) {
                return null;
            }
            try (RocksIterator iterator = rocks.db().newIterator(rocks.handle(family))) {
                iterator.seekForPrev(key);
                if (!iterator.isValid()) {
                    iterator.status();
                    return null;
                }
                byte[] found = iterator.key();
                return sharesPrefix(found, key, prefixBytes) ? new StateEntry(found, iterator.value()) : null;
            }
        });
    }

    @Override
    public void scan(Family family, KeyRange range, Direction direction, Visitor visitor) {
        if (range.isEmpty()) {
            return;
        }
        call("scan", () -> {
            try (ReadOptions options = new ReadOptions()) {
                return scan(family, range, options, direction, visitor);
            }
        });
    }

    private @Nullable Void scan(
            Family family, KeyRange range, ReadOptions options, Direction direction, Visitor visitor)
            throws RocksDBException {
        if (!rocks.has(family)) {
            return null;
        }
        boolean ascending = direction == Direction.ASCENDING;
        Visitor counted = visitor.counted();
        // Give RocksDB the bounds. Otherwise it would skip over every deleted key beyond them in search of a live one.
        try (Slice from = slice(range.from());
                Slice to = slice(range.to());
                RocksIterator iterator = rocks.db()
                        .newIterator(
                                rocks.handle(family),
                                options.setIterateLowerBound(from).setIterateUpperBound(to))) {
            if (ascending) {
                iterator.seekToFirst();
            } else {
                iterator.seekToLast();
            }
            while (iterator.isValid() && counted.visit(iterator.key(), iterator.value())) {
                if (ascending) {
                    iterator.next();
                } else {
                    iterator.prev();
                }
            }
            iterator.status();
            return null;
        }
    }

    private static @Nullable Slice slice(byte @Nullable [] bound) {
        return bound == null || bound.length == 0 ? null : new Slice(bound);
    }

    @Override
    public void scanFromFloor(Family family, byte[] key, int prefixBytes, Visitor visitor) {
        Visitor counted = visitor.counted();
        call("scan", () -> {
            if (!rocks.has(family)) {
                return null;
            }
            try (RocksIterator iterator = rocks.db().newIterator(rocks.handle(family))) {
                iterator.seekForPrev(key);
                if (!iterator.isValid() || !sharesPrefix(iterator.key(), key, prefixBytes)) {
                    iterator.status(); // A seek clears the error of the previous one, so that is checked first.
                    iterator.seek(key);
                }
                while (iterator.isValid()) {
                    byte[] found = iterator.key();
                    if (!sharesPrefix(found, key, prefixBytes) || !counted.visit(found, iterator.value())) {
                        break;
                    }
                    iterator.next();
                }
                iterator.status();
                return null;
            }
        });
    }

    private static boolean sharesPrefix(byte[] found, byte[] key, int prefixBytes) {
        return found.length >= prefixBytes && Arrays.equals(found, 0, prefixBytes, key, 0, prefixBytes);
    }

    @Override
    public StateBatch newBatch() {
        return new RocksBatch();
    }

    @Override
    public void write(StateBatch batch, long index) {
        if (index < appliedIndex) {
            throw new IllegalStateException("applied index " + index + " is behind " + appliedIndex);
        }
        if (!(batch instanceof RocksBatch changes)) {
            throw new IllegalStateException("the batch was made by another kind of store");
        }
        changes.put(Family.META, APPLIED_INDEX_KEY, BigEndian.bytes(index));
        writeWhenSpace(changes);
        appliedIndex = index;
    }

    private void writeWhenSpace(RocksBatch changes) {
        while (true) {
            try {
                write(changes);
                return;
            } catch (StateStoreException e) {
                guard.requireIntact();
                if (!DiskFullException.isCauseOf(e) || !space.awaitRetry()) {
                    throw e;
                }
            }
        }
    }

    /** Creates the families that do not exist yet, so that their first writes need no disk space. */
    public void createAllFamilies() {
        for (Family family : Family.values()) {
            var _ = call("create a family of", () -> rocks.handleForWrite(family));
        }
    }

    /** Returns the most disk space that a flush needs, including the compactions that cannot be put off beyond it. */
    public long flushBytes() {
        return Objects.requireNonNull(call("measure", rocks::flushBytes));
    }

    private void write(RocksBatch changes) {
        changes.held.drain();
        guard.requireIntact();
        call("write", () -> {
            rocks.db().write(writeOptions, changes.batch);
            return null;
        });
        changes.largeDeletions.forEach(compactions::add);
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public void flush() {
        guard.forceLog();
        call("flush", () -> {
            guard.compactions().update();
            if (guard.compactions().isLimited() && rocks.isFlushStalled()) {
                throw new StateStoreException(
                        "cannot flush the state store before a compaction: " + DiskFullException.NO_SPACE);
            }
            rocks.flush(flushOptions, writeOptions);
            rocks.updateBlobGc();
            var _ = compactions.start(Map.of());
            return null;
        });
        guard.requireIntact();
    }

    /**
     * Starts compacting the families whose files are much larger than their live data, unless a compaction is running.
     * Call this periodically, after a flush, since the compaction would otherwise cause one.
     *
     * @param liveBytes the approximate uncompressed size of each family's keys and values; other families are left to
     *     RocksDB
     * @return a future that completes when the running compaction has ended
     */
    public CompletableFuture<Void> reclaim(Map<Family, Long> liveBytes) {
        return Objects.requireNonNull(call("compact", () -> {
            guard.compactions().update();
            return compactions.start(liveBytes);
        }));
    }

    @Override
    public FrozenState freeze() {
        return new RocksFrozenState(
                Objects.requireNonNull(call("freeze", () -> rocks.db().getSnapshot())));
    }

    @Override
    public void checkpoint(Path copy) {
        beginCheckpoint(copy).run();
    }

    /**
     * Writes a {@link #checkpoint} without the {@link #files}, and returns the task that links those of this moment. That takes long if
     * there are many, so any thread may run it, before the next checkpoint.
     */
    public Runnable beginCheckpoint(Path copy) {
        try {
            files.pin();
            flush();
            call("checkpoint", () -> {
                try (Checkpoint checkpoint = Checkpoint.create(rocks.db())) {
                    checkpoint.createCheckpoint(copy.toString());
                }
                return null;
            });
        } catch (IOException e) {
            throw new StateStoreException("cannot delete obsolete packs of the state", e);
        } catch (RuntimeException e) {
            files.unpin();
            throw e;
        }
        return () -> {
            try {
                files.link(directory, copy);
            } catch (IOException e) {
                throw new StateStoreException("cannot link the packs of the state into " + copy, e);
            }
        };
    }

    @Override
    public StateFiles files() {
        return files;
    }

    @Override
    public void close() {
        lifetime.writeLock().lock();
        try {
            if (!closed) {
                closed = true;
                compactions.close();
                rocks.close();
                writeOptions.close();
                flushOptions.close();
            }
        } finally {
            lifetime.writeLock().unlock();
        }
    }

    private interface RocksCall<T> {
        @Nullable
        T run() throws RocksDBException;
    }

    private <T> @Nullable T call(String what, RocksCall<T> call) {
        lifetime.readLock().lock();
        try {
            if (closed) {
                throw new StateStoreException("cannot " + what + ": the state store is closed");
            }
            return call.run();
        } catch (RocksDBException e) {
            throw damage.translate("cannot " + what + " the state store", e);
        } finally {
            lifetime.readLock().unlock();
        }
    }

    private final class RocksFrozenState implements FrozenState {

        private final Snapshot snapshot;
        private boolean released;

        RocksFrozenState(Snapshot snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public synchronized byte @Nullable [] get(Family family, byte[] key) {
            requireHeld();
            return call("read", () -> {
                try (ReadOptions options = new ReadOptions().setSnapshot(snapshot)) {
                    return rocks.has(family) ? rocks.db().get(rocks.handle(family), options, key) : null;
                }
            });
        }

        private void requireHeld() {
            if (released) {
                throw new StateStoreException("cannot read a frozen state that was closed");
            }
        }

        // The snapshot cannot be released during a scan, because both hold the monitor.
        @Override
        public synchronized void scan(Family family, KeyRange range, Visitor visitor) {
            requireHeld();
            if (range.isEmpty()) {
                return;
            }
            call("scan", () -> {
                try (ReadOptions options =
                        new ReadOptions().setSnapshot(snapshot).setFillCache(false)) {
                    return RocksStateStore.this.scan(family, range, options, Direction.ASCENDING, visitor);
                }
            });
        }

        @Override
        public synchronized void close() {
            lifetime.readLock().lock();
            try {
                // A closed store has already released all snapshots.
                if (!released && !closed) {
                    rocks.db().releaseSnapshot(snapshot);
                }
                released = true;
            } finally {
                lifetime.readLock().unlock();
            }
        }
    }

    private final class RocksBatch implements StateBatch {

        private final WriteBatch batch = new WriteBatch();
        private final LastWrites held = new LastWrites(this::change);
        private final List<StateCompactor.DeletedRange> largeDeletions = new ArrayList<>(0);

        @Override
        public void put(Family family, byte[] key, byte[] value) {
            held.change(family, key, value);
        }

        @Override
        public void delete(Family family, byte[] key) {
            held.change(family, key, null);
        }

        private void change(Family family, byte[] key, byte @Nullable [] value) {
            if (value == null) {
                add(() -> batch.delete(rocks.handleForWrite(family), key));
            } else {
                add(() -> batch.put(rocks.handleForWrite(family), key, value));
            }
        }

        @Override
        public void deleteRange(Family family, KeyRange range) {
            byte[] to = range.to();
            if (to == null) {
                throw new IllegalStateException("only a range with an upper bound can be deleted, not " + range);
            }
            if (!range.isEmpty()) {
                held.drain();
                add(() -> batch.deleteRange(rocks.handleForWrite(family), range.from(), to));
                if (family == Family.ROWS || family == Family.ROW_KEYS) {
                    largeDeletions.add(new StateCompactor.DeletedRange(family, range));
                }
            }
        }

        @Override
        public void prune() {
            RocksStateStore.this.write(this);
        }

        private void add(BatchChange change) {
            // Use the guard against a closed store, because a family's handle is native memory too.
            call("add to a batch of", () -> {
                change.run();
                return null;
            });
        }

        @Override
        public void close() {
            batch.close();
        }
    }

    private interface BatchChange {
        void run() throws RocksDBException;
    }
}
