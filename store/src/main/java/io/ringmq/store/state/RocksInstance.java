package io.ringmq.store.state;

import io.ringmq.store.disk.DiskFullException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.Filter;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.Priority;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * An open RocksDB with one column family per {@link Family}, and the native objects that must live as long as it does.
 */
final class RocksInstance implements AutoCloseable {

    private static final int KEPT_INFO_LOGS = 2;
    /** A compaction that waits for space writes a line every second. */
    private static final long INFO_LOG_BYTES = 1 << 20;
    /** One job flushes. The others compact, so that a small family does not wait for the compaction of a large one. */
    private static final int BACKGROUND_JOBS = 4;
    /** Files are synced to disk incrementally, rather than all at once when they are complete. */
    private static final long BYTES_PER_SYNC = 1 << 20;
    /**
     * The number of memtables per family, including the active one. Writes can thus continue while the log is forced
     * for a flush.
     */
    private static final int MEMTABLES = 4;
    /** A memtable grows by blocks of this size, by which the estimate of its flush may be too high. */
    private static final long MAX_ARENA_BLOCK_BYTES = 256 << 10;
    /** The default of 4 MiB would take the space that was freed for a start on a full disk. */
    private static final long MANIFEST_PREALLOCATION_BYTES = 64 << 10;
    /** Smaller values are stored inline with their keys. */
    private static final long MIN_BLOB_BYTES = 128;
    /**
     * A blob file is deleted only when none of its values is left, so it is kept small enough to hold values that are
     * due at about the same time.
     */
    private static final long BLOB_FILE_BYTES = 64 << 20;
    /** The garbage ratios at which the garbage collection of blob files starts and stops. */
    private static final double GC_START_RATIO = 0.5;

    private static final double GC_STOP_RATIO = 0.25;
    /** The fraction of the oldest blob files whose values compactions relocate, in order to free these files. */
    private static final double GC_AGE_CUTOFF = 0.5;
    /**
     * The level-0 triggers for timed messages, which do not arrive in key order. Each compaction rewrites the keys of
     * all levels it reaches, so compactions are made less frequent and writes are slowed down later.
     */
    private static final int L0_COMPACTION_TRIGGER = 8;

    private static final int L0_SLOWDOWN_TRIGGER = 40;
    private static final int L0_STOP_TRIGGER = 60;

    /** The number of level-0 files at which a compaction is overdue. */
    private static final int L0_OVERDUE_FILES = 12;

    /** With one file more, RocksDB lets a flush wait, since the result would reach its default for slowing writes down. */
    private static final int L0_STALLING_FILES = 18;

    /** The size of an index's first level, and of each file in it. */
    private static final long INDEX_LEVEL_BYTES = 8 << 20;

    /** The Bloom filter bits per key. About one in a hundred lookups of an absent key reads a block. */
    private static final int BLOOM_BITS = 10;

    /** The length of the producer id with which every key of {@link Family#PRODUCERS} begins. */
    private static final int PRODUCER_ID_BYTES = 16;

    /** The number of open stores in this process. */
    private static final AtomicInteger OPEN_STORES = new AtomicInteger();

    private final RocksDB db;
    /** The handles of all families, starting with the default family. */
    private final List<ColumnFamilyHandle> handles;

    private final Map<Family, ColumnFamilyHandle> byFamily = new ConcurrentHashMap<>();
    private final Function<Family, ColumnFamilyDescriptor> descriptors;
    /** The native objects in order of creation. They are closed in reverse order, after the database. */
    private final List<AutoCloseable> natives;

    private final RocksOptions limits;
    private final StateSpace space;

    private final Set<Family> collectingFamilies = EnumSet.noneOf(Family.class);
    /** The family whose options {@link #rewriteValues} has changed. */
    private @Nullable Family rewriting;

    private RocksInstance(
            RocksDB db,
            List<Family> opened,
            List<ColumnFamilyHandle> handles,
            Function<Family, ColumnFamilyDescriptor> descriptors,
            List<AutoCloseable> natives,
            RocksOptions limits,
            StateSpace space) {
        this.db = db;
        this.limits = limits;
        this.space = space;
        this.handles = new CopyOnWriteArrayList<>(handles);
        // The handles are in the order of opening, after the default family.
        Iterator<ColumnFamilyHandle> next = handles.listIterator(1);
        opened.forEach(family -> byFamily.put(family, next.next()));
        this.descriptors = descriptors;
        this.natives = natives;
    }

    static RocksInstance open(Path directory, RocksOptions options, FlushGuard guard, StateSpace space) {
        RocksInstance rocks = openDatabase(directory, options, guard, space);
        try {
            for (ColumnFamilyHandle family : rocks.byFamily.values()) {
                rocks.sizeMemtables(family);
            }
            return rocks;
        } catch (RocksDBException e) {
            rocks.close();
            throw new DamageMarker(directory).translate("cannot open the state in " + directory, e);
        }
    }

    /**
     * Gives a family the size of its memtables, which it was opened without. After a flush has found the disk full,
     * RocksDB rejects writes until as much is free as the largest size at its opening, and Java has no call to resume it.
     * With a size of 0 it repeats the flush whatever is free, and {@link FlushGuard} can make room just before.
     */
    private void sizeMemtables(ColumnFamilyHandle family) throws RocksDBException {
        // The limit on all families together triggers a flush, not the limit of a single family.
        setOptions(
                family,
                MutableColumnFamilyOptions.builder()
                        .setWriteBufferSize(limits.memtableBytes())
                        .setArenaBlockSize(Math.min(MAX_ARENA_BLOCK_BYTES, limits.memtableBytes() / 8))
                        .build());
    }

    private void setOptions(ColumnFamilyHandle family, MutableColumnFamilyOptions options) throws RocksDBException {
        try {
            db.setOptions(family, options);
        } catch (RocksDBException e) {
            // On a full disk the options are in effect, and only their file, which nothing reads, is outdated.
            if (!DiskFullException.isCauseOf(e)) {
                throw e;
            }
        }
    }

    /** See {@link RocksStateStore#flushBytes}. */
    long flushBytes() throws RocksDBException {
        long bytes = memtableBytes(db);
        for (ColumnFamilyHandle family : handles) {
            if (level0Files(family) >= L0_OVERDUE_FILES) {
                bytes += db.getLongProperty(family, "rocksdb.estimate-pending-compaction-bytes");
            }
        }
        return bytes;
    }

    /** Returns whether a flush or a checkpoint could have to wait for a compaction. */
    boolean isFlushStalled() throws RocksDBException {
        for (ColumnFamilyHandle family : handles) {
            if (level0Files(family) >= L0_STALLING_FILES) {
                return true;
            }
        }
        return false;
    }

    private int level0Files(ColumnFamilyHandle family) throws RocksDBException {
        return Integer.parseInt(db.getProperty(family, "rocksdb.num-files-at-level0"));
    }

    /** Returns the size of all memtables that are not flushed yet. */
    static long memtableBytes(RocksDB db) throws RocksDBException {
        return db.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
    }

    private static RocksInstance openDatabase(
            Path directory, RocksOptions options, FlushGuard guard, StateSpace space) {
        Cache cache = new LRUCache(options.blockCacheBytes());
        Filter bloom = new BloomFilter(BLOOM_BITS);
        ColumnFamilyOptions ordinary = familyOptions(table(cache));
        ColumnFamilyOptions timers = timers(withBlobFiles(familyOptions(table(cache))));
        ColumnFamilyOptions index = index(familyOptions(table(cache)));
        ColumnFamilyOptions pages = index(familyOptions(table(cache).setFilterPolicy(bloom)));
        ColumnFamilyOptions rowKeys =
                familyOptions(partitionedTable(cache).setFilterPolicy(bloom).setPartitionFilters(true));
        ColumnFamilyOptions rows = index(withBlobFiles(familyOptions(partitionedTable(cache))));
        ColumnFamilyOptions archive = index(familyOptions(partitionedTable(cache)));
        ColumnFamilyOptions producers = familyOptions(insertingByProducer(), table(cache));
        DBOptions dbOptions = dbOptions(options, guard);
        List<AutoCloseable> natives = List.of(
                guard.compactions(),
                guard,
                cache,
                bloom,
                ordinary,
                timers,
                index,
                pages,
                rowKeys,
                rows,
                archive,
                producers,
                dbOptions);
        Function<Family, ColumnFamilyDescriptor> descriptors = family -> new ColumnFamilyDescriptor(
                nameOf(family),
                switch (family) {
                    case TIMERS -> timers;
                    case QUEUE_INDEX, KEY_INDEX -> index;
                    case QUEUE_PAGES -> pages;
                    case PRODUCERS -> producers;
                    case ROW_KEYS, LITE -> rowKeys;
                    case ROWS -> rows;
                    case ARCHIVE -> archive;
                    default -> ordinary;
                });
        try {
            List<Family> opened = familiesIn(directory);
            List<ColumnFamilyDescriptor> families = new ArrayList<>();
            // RocksDB requires a family of this name. It stays empty.
            families.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, ordinary));
            opened.forEach(family -> families.add(descriptors.apply(family)));
            List<ColumnFamilyHandle> handles = new ArrayList<>();
            RocksDB db = RocksDB.open(dbOptions, directory.toString(), families, handles);
            // By default RocksDB has one flush thread per process, and each flush waits until its own log is forced.
            Env.getDefault().incBackgroundThreadsIfNeeded(OPEN_STORES.incrementAndGet(), Priority.HIGH);
            return new RocksInstance(db, opened, handles, descriptors, natives, options, space);
        } catch (RocksDBException e) {
            closeAll(natives);
            throw new DamageMarker(directory).translate("cannot open the state in " + directory, e);
        }
    }

    private static byte[] nameOf(Family family) {
        return family.name().getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the families that every store has, plus those that this store has created. */
    private static List<Family> familiesIn(Path directory) throws RocksDBException {
        try (Options options = new Options()) {
            List<byte[]> existing = Files.exists(directory.resolve("CURRENT"))
                    ? RocksDB.listColumnFamilies(options, directory.toString())
                    : List.of();
            return Stream.of(Family.values())
                    .filter(family -> !family.isCreatedLazily()
                            || existing.stream().anyMatch(name -> Arrays.equals(name, nameOf(family))))
                    .toList();
        }
    }

    private static BlockBasedTableConfig table(Cache cache) {
        return new BlockBasedTableConfig()
                // Nodes of the previous release read these files, as snapshots and after a rollback.
                .setFormatVersion(7)
                .setBlockCache(cache)
                .setCacheIndexAndFilterBlocks(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
    }

    /**
     * Partitions each file's index and filter into small blocks. A lookup that misses the cache then reads one block
     * instead of megabytes.
     */
    private static BlockBasedTableConfig partitionedTable(Cache cache) {
        return table(cache)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPinL0FilterAndIndexBlocksInCache(false)
                .setPinTopLevelIndexAndFilter(true);
    }

    private static ColumnFamilyOptions familyOptions(BlockBasedTableConfig table) {
        return familyOptions(new ColumnFamilyOptions(), table);
    }

    /**
     * Returns options with which an insert searches from the same producer's previous insert, which is nearby. The Java
     * API has no setter for this.
     */
    private static ColumnFamilyOptions insertingByProducer() {
        Properties hints = new Properties();
        hints.setProperty("memtable_insert_with_hint_prefix_extractor", "fixed:" + PRODUCER_ID_BYTES);
        return Objects.requireNonNull(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(hints));
    }

    private static ColumnFamilyOptions familyOptions(ColumnFamilyOptions family, BlockBasedTableConfig table) {
        return family.setTableFormatConfig(table)
                .setWriteBufferSize(0) // see sizeMemtables
                .setMaxWriteBufferNumber(MEMTABLES)
                .setCompressionType(CompressionType.LZ4_COMPRESSION);
    }

    /**
     * Sizes the levels of an index. A flush adds only a megabyte or two to an index, and every fourth flush rewrites
     * the first level. RocksDB's defaults assume flushes of 64 MiB.
     */
    private static ColumnFamilyOptions index(ColumnFamilyOptions options) {
        return options.setMaxBytesForLevelBase(INDEX_LEVEL_BYTES)
                .setTargetFileSizeBase(INDEX_LEVEL_BYTES)
                .setTargetFileSizeMultiplier(2);
    }

    private static ColumnFamilyOptions timers(ColumnFamilyOptions options) {
        return options.setLevel0FileNumCompactionTrigger(L0_COMPACTION_TRIGGER)
                .setLevel0SlowdownWritesTrigger(L0_SLOWDOWN_TRIGGER)
                .setLevel0StopWritesTrigger(L0_STOP_TRIGGER);
    }

    /**
     * Stores large values in blob files, so that compactions move only keys instead of rewriting entire messages
     * repeatedly.
     */
    private static ColumnFamilyOptions withBlobFiles(ColumnFamilyOptions options) {
        return options.setEnableBlobFiles(true)
                .setMinBlobSize(MIN_BLOB_BYTES)
                .setBlobFileSize(BLOB_FILE_BYTES)
                .setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
                .setBlobGarbageCollectionAgeCutoff(GC_AGE_CUTOFF)
                .setBlobGarbageCollectionForceThreshold(GC_START_RATIO);
    }

    private static DBOptions dbOptions(RocksOptions options, FlushGuard guard) {
        return new DBOptions()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setAtomicFlush(true)
                // Only one thread writes.
                .setAllowConcurrentMemtableWrite(false)
                // Closing does not flush, because the log is not forced at that point and a replay is always possible.
                .setAvoidFlushDuringShutdown(true)
                .setDbWriteBufferSize(options.memtableBytes())
                .setMaxBackgroundJobs(BACKGROUND_JOBS)
                .setBytesPerSync(BYTES_PER_SYNC)
                .setManifestPreallocationSize(MANIFEST_PREALLOCATION_BYTES)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(INFO_LOG_BYTES)
                .setKeepLogFileNum(KEPT_INFO_LOGS)
                .setSstFileManager(guard.compactions().files())
                .setListeners(FlushGuard.isCallable() ? List.of(guard) : List.of());
    }

    /**
     * Enables the garbage collection of blob files only while they hold much garbage. Otherwise compactions would
     * relocate all old values that they encounter, whether or not their files hold garbage.
     */
    synchronized void updateBlobGc() throws RocksDBException {
        updateBlobGc(Family.TIMERS);
        if (has(Family.ROWS)) {
            updateBlobGc(Family.ROWS);
        }
    }

    private void updateBlobGc(Family blobFamily) throws RocksDBException {
        if (blobFamily == rewriting) {
            return;
        }
        ColumnFamilyHandle family = handle(blobFamily);
        long bytes = db.getLongProperty(family, "rocksdb.live-blob-file-size");
        long garbageBytes = db.getLongProperty(family, "rocksdb.live-blob-file-garbage-size");
        boolean wanted =
                garbageBytes > bytes * (collectingFamilies.contains(blobFamily) ? GC_STOP_RATIO : GC_START_RATIO);
        if (wanted ? collectingFamilies.add(blobFamily) : collectingFamilies.remove(blobFamily)) {
            setBlobGc(blobFamily, wanted, GC_AGE_CUTOFF);
        }
    }

    private void setBlobGc(Family family, boolean enabled, double shareOfFiles) throws RocksDBException {
        setOptions(
                handle(family),
                MutableColumnFamilyOptions.builder()
                        .setEnableBlobGarbageCollection(enabled)
                        .setBlobGarbageCollectionAgeCutoff(shareOfFiles)
                        .build());
    }

    /**
     * Copies all large values of a family to new files, so that the old files are deleted with their garbage. Only one
     * thread at a time may call this.
     */
    void rewriteValues(Family family, CompactRangeOptions options) throws RocksDBException {
        synchronized (this) {
            setBlobGc(family, true, 1);
            rewriting = family;
        }
        try {
            db.compactRange(handle(family), null, null, options);
        } finally {
            synchronized (this) {
                rewriting = null;
                collectingFamilies.remove(family);
                setBlobGc(family, false, GC_AGE_CUTOFF);
            }
        }
    }

    /** Returns the size of a family's SST files, which hold its keys and small values. */
    long tableBytes(Family family) throws RocksDBException {
        return has(family) ? db.getLongProperty(handle(family), "rocksdb.live-sst-files-size") : 0;
    }

    /** Returns the size of all files of a family. */
    long fileBytes(Family family) throws RocksDBException {
        return tableBytes(family)
                + (has(family) ? db.getLongProperty(handle(family), "rocksdb.live-blob-file-size") : 0);
    }

    RocksDB db() {
        return db;
    }

    /** Returns whether a family exists. A {@linkplain Family#isCreatedLazily lazily created} family is empty until then. */
    boolean has(Family family) {
        return byFamily.containsKey(family);
    }

    /** Returns the handle of a family that is about to be written to, creating the family if necessary. */
    ColumnFamilyHandle handleForWrite(Family family) throws RocksDBException {
        ColumnFamilyHandle handle = byFamily.get(family);
        if (handle != null) {
            return handle;
        }
        // A creation that lacks space leaves the family without a handle until the next opening.
        while (!space.admitsFlush(0)) {
            if (!space.awaitRetry()) {
                throw new StateStoreException("cannot create the family " + family + ": " + DiskFullException.NO_SPACE);
            }
        }
        return createFamily(family);
    }

    private synchronized ColumnFamilyHandle createFamily(Family family) throws RocksDBException {
        if (!has(family)) {
            ColumnFamilyHandle handle = db.createColumnFamily(descriptors.apply(family));
            handles.add(handle);
            sizeMemtables(handle);
            byFamily.put(family, handle);
        }
        return handle(family);
    }

    /**
     * Flushes all families together. No family can be created in the meantime, because it would be left out and the
     * applied index on disk could get ahead of it.
     */
    synchronized void flush(FlushOptions options, WriteOptions writes) throws RocksDBException {
        // This fails while RocksDB recovers from a full disk. Each request for a flush would delay that by a second.
        try (WriteBatch nothing = new WriteBatch()) {
            db.write(writes, nothing);
        }
        db.flush(options, List.copyOf(handles));
    }

    ColumnFamilyHandle handle(Family family) {
        ColumnFamilyHandle handle = byFamily.get(family);
        if (handle == null) {
            throw new IllegalStateException("the store was opened without the family " + family);
        }
        return handle;
    }

    @Override
    public void close() {
        closeAll(new ArrayList<AutoCloseable>(handles));
        db.close();
        OPEN_STORES.decrementAndGet();
        closeAll(natives);
    }

    private static void closeAll(List<? extends AutoCloseable> natives) {
        for (int i = natives.size() - 1; i >= 0; i--) {
            try {
                natives.get(i).close();
            } catch (Exception e) {
                throw new StateStoreException("cannot release native memory of the state store", e);
            }
        }
    }
}
