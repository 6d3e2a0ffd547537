package io.ringmq.store.commitlog;

import io.ringmq.store.BytesRead;
import io.ringmq.store.disk.Disk;
import io.ringmq.store.disk.DiskFile;
import io.ringmq.store.disk.DiskFullException;
import io.ringmq.store.disk.SpaceWait;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicated log of a ring, which stores Raft entries as frames ({@link FrameHeader}) in segment files. Physical
 * offsets depend only on the entries, so they are the same on every replica.
 *
 * <p>One thread appends, truncates and resets. Any thread may read or force. The first I/O error of a write fails the
 * log: that call and all later writes throw {@link LogFailedException}, and a force is never retried. Reads throw
 * {@link java.io.UncheckedIOException} on an I/O error and {@link CorruptLogException} on damaged bytes.
 *
 * <p>A {@link DiskFullException} does not fail the log. The change waits for space and is repeated, while other threads
 * can read, force and delete segments.
 */
public final class CommitLog implements AutoCloseable {
    private final CommitLogOptions options;
    private final SegmentSet segments;
    private final DenseIndex index;
    private final LogReader reader;
    private final FrameWriter writer;
    private final Preallocator preallocator;
    private final DurableMark mark;
    private final Quarantine quarantine;
    private final DamageReports damage = new DamageReports();
    private final Object repairLock = new Object();
    private final SpaceWait space = new SpaceWait(this);
    private final NavigableSet<Long> confIndexes;
    private final Collection<SegmentLease> leases = new CopyOnWriteArrayList<>();
    private final List<LongConsumer> storedListeners = new CopyOnWriteArrayList<>();

    private volatile Extent extent;
    private volatile long lowestIndex;
    private volatile long startOffset;
    private volatile @Nullable Exception failure;
    private volatile boolean closed;

    private CommitLog(
            Recovery.Recovered recovered, CommitLogOptions options, Executor background, Quarantine quarantine) {
        this.options = options;
        this.segments = recovered.segments();
        this.quarantine = quarantine;
        this.index = recovered.index();
        this.mark = new DurableMark(recovered.checkpoint(), index, options.checkpointEveryBytes());
        this.reader = new LogReader(segments, index, mark::truncations, this::startOffset, damage);
        this.preallocator = new Preallocator(segments, options, background, failed -> failure = failed);
        this.writer = new FrameWriter(segments, preallocator, options);
        this.confIndexes = new ConcurrentSkipListSet<>(recovered.confIndexes());
        this.extent = new Extent(mark.state().first(), recovered.end());
        this.lowestIndex = recovered.lowestIndex();
        this.startOffset = firstByteOnDisk();
        preallocator.onEndMoved(recovered.end().endOffset());
    }

    /**
     * Opens or creates the log and recovers it. Everything after the durable mark is scanned, and a torn tail is
     * truncated durably.
     *
     * @param background preallocates space beyond the end of the log; it may run its tasks at any later time
     * @throws CorruptLogException if bytes below the mark are damaged; nothing has been changed in that case
     */
    public static CommitLog open(Disk disk, CommitLogOptions options, Executor background) throws IOException {
        return open(disk, options, background, List.of());
    }

    /**
     * Opens and recovers the log, and repairs damage from other replicas. Only frames that fit between intact ones are
     * written.
     *
     * @throws CorruptLogException also if no replica supplies the frames; the call can then be retried
     */
    public static CommitLog open(Disk disk, CommitLogOptions options, Executor background, List<FrameSource> replicas)
            throws IOException {
        Quarantine quarantine = new Quarantine(disk);
        return new CommitLog(Recovery.run(disk, options, quarantine, replicas), options, background, quarantine);
    }

    /** Returns the index of the first entry that Raft may read, or {@code lastIndex() + 1} if the log is empty. */
    public long firstIndex() {
        return extent.first().index() + 1;
    }

    /** Returns the index of the last entry, or {@code firstIndex() - 1} if the log is empty: 0 in a new log. */
    public long lastIndex() {
        return extent.end().index();
    }

    /** Returns the index of the last entry whose append has returned. */
    public long storedIndex() {
        return lastIndex();
    }

    /** Returns the index of the last entry that is known to be durable. */
    public long forcedIndex() {
        return mark.forced().index();
    }

    /** Returns the physical offset of the byte after the last frame. */
    public long endOffset() {
        return extent.end().endOffset();
    }

    /** Returns the size of a segment. Segments begin at multiples of it. */
    public long segmentBytes() {
        return options.segmentBytes();
    }

    /** Returns the physical offset of the first byte that is still on disk. */
    public long startOffset() {
        return startOffset;
    }

    /**
     * Appends entries; in {@link FlushMode#SYNC} they are durable on return.
     *
     * @throws IllegalStateException if the indexes do not continue the log or a term decreases; nothing is written
     * @throws IllegalArgumentException if an entry cannot be stored; nothing is written
     */
    public synchronized void append(List<FrameInput> frames) {
        checkUsable();
        AppendChecks.verify(frames, extent.end(), options.segmentBytes());
        if (frames.isEmpty()) {
            return;
        }
        mutate("append", () -> write(frames));
        for (LongConsumer listener : storedListeners) {
            listener.accept(lastIndex());
        }
    }

    private void write(List<FrameInput> frames) throws IOException {
        Extent before = extent;
        FrameWriter.Written written = writer.write(frames, before.end());
        addToIndex(before.end().index() + 1, written.entries());
        ChainPoint durable = options.flushMode() == FlushMode.SYNC ? written.end() : written.rolledAt();
        if (durable != null) {
            mark.forcedTo(durable, mark.truncations(), written.rolledAt() != null);
        }
        extent = new Extent(before.first(), written.end());
        preallocator.onEndMoved(written.end().endOffset());
    }

    private void addToIndex(long firstIndex, List<IndexEntry> entries) throws IOException {
        long next = firstIndex;
        try {
            for (IndexEntry entry : entries) {
                index.add(next, entry);
                if (entry.type() == FrameType.CONF) {
                    confIndexes.add(next);
                }
                next++;
            }
        } catch (DiskFullException e) {
            index.continueAt(firstIndex);
            throw e;
        }
    }

    /** Returns whether a name on the log's disk is that of a segment. */
    public static boolean isSegment(String name) {
        return name.startsWith(SegmentSet.DIRECTORY + "/");
    }

    /** Returns the entry with its checksums verified, or null if it is not in {@code [firstIndex, lastIndex]}. */
    public @Nullable Frame read(long entryIndex) {
        return reader.frame(entryIndex, this::isReadable);
    }

    /** Returns the term of an entry, or 0 if it is not in {@code [firstIndex, lastIndex]}. */
    public long term(long entryIndex) {
        IndexEntry entry = reader.entry(entryIndex, this::isReadable);
        return entry == null ? 0 : entry.term();
    }

    /** Returns the position of an entry, or null if it is not in {@code [firstIndex, lastIndex]}. */
    public @Nullable FramePosition position(long entryIndex) {
        IndexEntry entry = reader.entry(entryIndex, this::isReadable);
        return entry == null ? null : entry.toPosition();
    }

    /** Returns the frame that holds this byte, even below {@link #firstIndex()}, or null if there is none. */
    public @Nullable Frame frameContaining(long physicalOffset) {
        Frame frame = reader.containing(physicalOffset, () -> lowestIndex, lastIndex(), this::isOnDisk);
        BytesRead.add(frame == null ? 0 : frame.body().remaining());
        return frame;
    }

    /**
     * Fills {@code dst} with unverified bytes from {@code physicalOffset}. The caller must check the records, and
     * report a mismatch with {@link #damagedAt}.
     *
     * @throws OffsetRemovedException if the bytes are below {@link #startOffset()}, or are deleted during the read
     * @throws IllegalArgumentException if the range ends after {@link #endOffset()}
     */
    public void readFully(long physicalOffset, ByteBuffer dst) {
        BytesRead.add(dst.remaining());
        reader.bytes(physicalOffset, dst, startOffset, endOffset());
    }

    /**
     * Returns a source for many short reads in a range, which must follow at once. It saves their system calls if the range is in the
     * page cache, and is not near the end of the log, where the file still changes.
     */
    public ByteSource scattered(long fromOffset, long toOffset) {
        Segment segment = toOffset + DiskFile.CACHED_CHUNK_BYTES <= endOffset() ? segments.segmentAt(fromOffset) : null;
        DiskFile.CachedRange cached = segment == null
                ? null
                : segment.file().cached(fromOffset - segment.baseOffset(), toOffset - segment.baseOffset());
        if (segment == null || cached == null) {
            return this::readFully;
        }
        return (physicalOffset, dst) -> {
            int bytes = dst.remaining();
            if (physicalOffset >= startOffset && cached.copy(dst, physicalOffset - segment.baseOffset())) {
                BytesRead.add(bytes);
            } else {
                readFully(physicalOffset, dst);
            }
        };
    }

    /**
     * Returns the payload of a record that seems to have this type and to begin at a physical offset, without reading its entry.
     * The payload of another record can imitate one, so the caller must confirm the position by an index.
     *
     * @return null if no such record is there, or if it is damaged or larger than {@code maxBytes}
     */
    public @Nullable ByteBuffer probeRecord(long payloadOffset, IntPredicate type, int maxBytes) {
        return reader.probeRecord(payloadOffset, type, maxBytes, startOffset, endOffset());
    }

    /** Reports a record with a wrong checksum to {@link #damage()}, and returns the exception to throw. */
    public CorruptLogException damagedAt(long physicalOffset) {
        return reader.damagedAt(physicalOffset);
    }

    /** Returns the record of the damage that readers have encountered. */
    public DamageReports damage() {
        return damage;
    }

    /**
     * Returns complete frames as they are on disk, for {@link CopiedFrames}. Fillers are omitted, and entries below
     * {@link #firstIndex()} may be read.
     *
     * @param maxBytes the size limit, which only a single larger frame exceeds
     * @throws IllegalArgumentException if {@code fromIndex} is not on disk
     */
    public ByteBuffer frames(long fromIndex, long toIndex, int maxBytes) {
        return reader.frames(fromIndex, toIndex, maxBytes, this::isOnDisk);
    }

    /** Returns the position before the first entry on disk, at {@link #startOffset()}. */
    public synchronized ChainPoint start() {
        FrameHeader header = reader.header(lowestIndex, this::isOnDisk);
        return header == null
                ? extent.end()
                : new ChainPoint(header.index() - 1, header.previousTerm(), header.previousHeaderCrc(), startOffset);
    }

    /** Returns all CONF entries from {@link #firstIndex()} on, in ascending order. */
    public List<Frame> confFrames() {
        return confIndexes.stream().map(this::read).filter(Objects::nonNull).toList();
    }

    private boolean isReadable(long entryIndex) {
        return extent.contains(entryIndex);
    }

    private boolean isOnDisk(long entryIndex) {
        return entryIndex >= lowestIndex && entryIndex <= lastIndex();
    }

    /**
     * Durably drops the entries after {@code lastIndexKept}. Does nothing if there are none.
     *
     * @throws IllegalStateException if {@code lastIndexKept} is below {@code firstIndex() - 1}
     */
    public synchronized void truncateSuffix(long lastIndexKept) {
        checkUsable();
        if (lastIndexKept >= lastIndex()) {
            return;
        }
        if (lastIndexKept < firstIndex() - 1) {
            throw new IllegalStateException("Cannot truncate the log to end at " + lastIndexKept + ": it begins at "
                    + firstIndex() + ", and what is before is in a snapshot");
        }
        ChainPoint kept = Objects.requireNonNull(pointAfter(lastIndexKept));
        long oldEnd = endOffset();
        mutate("truncate the suffix", () -> truncateAfter(kept, oldEnd));
    }

    private void truncateAfter(ChainPoint kept, long oldEnd) throws IOException {
        mark.truncatingTo(kept, oldEnd - kept.endOffset());
        extent = new Extent(extent.first(), kept);
        confIndexes.tailSet(kept.index(), false).clear();
        index.continueAt(kept.index() + 1);
        segments.zeroBackwards(kept.endOffset(), oldEnd);
        mark.truncated();
        mark.forcedTo(kept, mark.truncations(), false);
        preallocator.onEndMoved(kept.endOffset());
    }

    /**
     * Durably makes {@code firstIndexKept} the first index. The bytes stay on disk. If it is beyond {@code lastIndex +
     * 1}, this is equivalent to {@link #reset(long)}.
     */
    public synchronized void truncatePrefix(long firstIndexKept) {
        checkUsable();
        if (firstIndexKept <= firstIndex()) {
            return;
        }
        if (firstIndexKept > lastIndex() + 1) {
            reset(firstIndexKept);
            return;
        }
        ChainPoint first = Objects.requireNonNull(pointAfter(firstIndexKept - 1));
        mutate("truncate the prefix", () -> {
            if (first.index() > mark.forced().index()) {
                forceEnd();
            }
            mark.firstMovedTo(first);
            extent = new Extent(first, extent.end());
            confIndexes.headSet(first.index(), true).clear();
        });
    }

    /** Drops all entries. The next append has {@code nextIndex} and starts at the next segment boundary. */
    public synchronized void reset(long nextIndex) {
        reset(new ChainPoint(nextIndex - 1, 0, 0, segments.layout().boundaryFrom(endOffset())));
    }

    /** Drops all entries. The next append follows {@code start}, so a replica can take on the leader's offsets. */
    public synchronized void reset(ChainPoint start) {
        checkUsable();
        if (start.index() < 0 || start.endOffset() < 0 || start.endOffset() % FrameHeader.ALIGNMENT_BYTES != 0) {
            throw new IllegalArgumentException("A log cannot start after " + start);
        }
        mutate("reset", () -> {
            mark.resettingTo(start);
            extent = new Extent(start, start);
            lowestIndex = start.index() + 1;
            startOffset = start.endOffset();
            confIndexes.clear();
            preallocator.startOver(start.endOffset());
            index.clear(start.index() + 1);
            mark.resetDone();
            preallocator.onEndMoved(start.endOffset());
        });
    }

    /**
     * Returns the position after an entry, to which another replica can be {@linkplain #reset(ChainPoint) reset}, or
     * null outside {@code [firstIndex - 1, lastIndex]}.
     */
    public @Nullable ChainPoint pointAfter(long entryIndex) {
        Extent now = extent;
        if (entryIndex == now.first().index()) {
            return now.first();
        }
        if (entryIndex == now.end().index()) {
            return now.end();
        }
        FrameHeader header = reader.header(entryIndex, this::isReadable);
        return header == null ? null : header.toPoint();
    }

    /** Returns the sealed, active and preallocated segments in this order. Waits for an append in progress. */
    public synchronized List<LogSegment> segments() {
        checkUsable();
        return segments.describe();
    }

    /**
     * Protects the bytes from an offset onwards against {@link #deleteSegmentsBefore} until the lease is closed.
     *
     * @throws OffsetRemovedException if the offset is already below {@link #startOffset()}
     */
    public synchronized SegmentLease lease(long fromOffset) {
        if (fromOffset < startOffset) {
            throw new OffsetRemovedException(fromOffset);
        }
        SegmentLease lease = new SegmentLease(fromOffset, leases::remove);
        leases.add(lease);
        return lease;
    }

    /**
     * Returns the segment boundary up to which {@link #deleteSegmentsBefore} may delete. Neither Raft nor any lease
     * needs the bytes before it. The segment in which the entry before {@link #firstIndex()} ends is kept, because the
     * log may be truncated to that entry.
     */
    public long deletableBefore() {
        long needed = extent.first().endOffset();
        for (SegmentLease lease : leases) {
            needed = Math.min(needed, lease.fromOffset());
        }
        return segments.layout().baseOf(needed);
    }

    /** Durably deletes, lowest first, the segments wholly below both this offset and {@link #deletableBefore()}. */
    public synchronized void deleteSegmentsBefore(long physicalOffset) {
        checkUsable();
        long base = segments.layout().baseOf(Math.min(physicalOffset, deletableBefore()));
        if (base <= startOffset) {
            return;
        }
        mutate("delete segments", () -> {
            lowestIndex = base >= endOffset() ? lastIndex() + 1 : reader.firstIndexIn(base);
            startOffset = base;
            segments.delete(0, base);
            index.deleteBefore(lowestIndex);
        });
    }

    /**
     * Verifies the checksums of durable frames, starting at {@link #startOffset()} or where the last step ended. It
     * changes nothing.
     *
     * @param maxBytes the step ends after the frame that exceeds this size
     * @return a step whose {@link ScrubStep#nextOffset()} equals {@code fromOffset} if no durable frame is left, or the
     *     log is closed
     */
    public ScrubStep scrub(long fromOffset, long maxBytes) {
        return new SegmentScrub(segments, this::startOffset, mark, () -> closed).run(fromOffset, maxBytes);
    }

    /**
     * Replaces damaged frames, up to the next intact one, with the same frames from another replica. It runs
     * concurrently with appends and reads. An intact frame, such as one that another caller has just repaired, is left
     * unchanged.
     *
     * @param offset the start of the damage, as reported by {@link ScrubStep#damagedOffset} or {@link
     *     CorruptLogException#offset}
     * @throws FramesUnavailableException if no replica supplies matching frames, or the log was truncated in the
     *     meantime
     */
    public RepairedFrames repair(long offset, List<FrameSource> replicas) throws IOException {
        synchronized (repairLock) {
            FrameRepair.WriteGuard guard = guardedBy(mark.truncations(), startOffset);
            FrameRepair frames = new FrameRepair(segments, quarantine, guard);
            return new LogRepair(segments, reader, frames, () -> lowestIndex)
                    .repair(offset, mark.state().origin(), extent.end(), replicas);
        }
    }

    /** Returns the number of damaged ranges that were repaired during recovery and since. */
    public int repairs() {
        return quarantine.savedCount();
    }

    private FrameRepair.WriteGuard guardedBy(long truncations, long start) {
        return write -> {
            synchronized (this) {
                if (closed || mark.truncations() != truncations || startOffset != start) {
                    throw new FramesUnavailableException("the log was closed or truncated while it was being repaired");
                }
                checkUsable();
                try {
                    write.run();
                } catch (DiskFullException e) {
                    throw e; // the frame is as damaged as before, and a wait would let truncations pass the guard
                } catch (IOException e) {
                    throw failed("mend", e);
                }
            }
        };
    }

    private long firstByteOnDisk() {
        List<Long> bases = segments.bases();
        ChainPoint origin = mark.state().origin();
        return bases.isEmpty() ? endOffset() : Math.max(bases.get(0), origin.endOffset());
    }

    /** Makes everything appended so far durable. */
    public void force() {
        checkUsable();
        mutate("force", this::forceEnd);
    }

    private void forceEnd() throws IOException {
        long truncations = mark.truncations();
        // Read the end before its segment. If the log rolls in between, the roll has forced what this force misses.
        ChainPoint end = extent.end();
        if (end.index() > mark.forced().index()) {
            segments.force(endOffset() - 1);
            mark.forcedTo(end, truncations, false);
        }
    }

    /** Adds a listener that is called on the appending thread with the new {@link #storedIndex()} after each append. */
    public void addStoredListener(LongConsumer listener) {
        storedListeners.add(listener);
    }

    /** A change, which can be repeated after a {@link DiskFullException} at any of its writes. */
    private interface Change {
        void run() throws IOException;
    }

    private void mutate(String operation, Change change) {
        while (true) {
            try {
                change.run();
                return;
            } catch (DiskFullException e) {
                if (!space.pause() || failure != null) {
                    throw failed(operation, e);
                }
            } catch (IOException e) {
                throw failed(operation, e);
            }
        }
    }

    private LogFailedException failed(String operation, IOException cause) {
        failure = cause;
        return new LogFailedException(
                "Cannot " + operation + " at index " + lastIndex() + "; the log is failed", cause);
    }

    /** Makes a change that waits for disk space fail, now or later, so that its thread can end. Never blocks. */
    public void stopWaitingForSpace() {
        space.stop();
    }

    private void checkUsable() {
        Exception cause = failure;
        if (cause != null) {
            throw new LogFailedException("The log failed before; restart the process to recover it", cause);
        }
        if (closed) {
            throw new IllegalStateException("The log is closed");
        }
    }

    /** Forces the log, stores the mark and closes the files. After a failure it only closes the files. */
    @Override
    public void close() {
        close(true);
    }

    /** Closes the files. Without {@code force}, it leaves them as a killed process would. */
    public synchronized void close(boolean force) {
        if (closed) {
            return;
        }
        closed = true;
        space.stop();
        preallocator.close();
        mutate("close", () -> {
            try (mark;
                    index;
                    segments) {
                if (force && failure == null) {
                    forceEnd();
                    mark.storeIfSpace();
                }
            }
        });
    }
}
