package io.ringmq.store.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The read-only mappings of one file, from which {@link DiskFile#cached} copies. A page fault that waits for the disk would hold up
 * every safepoint of the JVM, and a bad sector would end the process. A range is therefore used only if the kernel has just
 * confirmed that it is in the page cache. Thread-safe.
 */
final class MappedChunks {

    private static final Logger LOG = LoggerFactory.getLogger(MappedChunks.class);

    /** The process maps at most 1 GiB, which bounds its page tables and what counts towards its resident size. */
    static final int MAX_CHUNKS = 128;

    private static final int MISS_SLOTS = 64;

    /** The chunks of all files, oldest first. Guarded by itself. */
    private static final SequencedSet<Chunk> ALL = new LinkedHashSet<>();

    /** The bytes that readers have asked for in chunks without a mapping. Guarded by {@link #ALL}. */
    private static final long[] MISSED_BYTES = new long[MISS_SLOTS];

    private static final int[] MISSED_IDS = new int[MISS_SLOTS];

    private final Map<Long, Chunk> chunks = new ConcurrentHashMap<>();

    /** See {@link DiskFile#cached}. The range may lie in two chunks, and a read that crosses from one to the other is not served. */
    DiskFile.@Nullable CachedRange cached(FileChannel file, long from, long to) {
        long next = from - from % DiskFile.CACHED_CHUNK_BYTES + DiskFile.CACHED_CHUNK_BYTES;
        DiskFile.CachedRange first = inChunk(file, from, to);
        DiskFile.CachedRange second = first == null || to <= next ? null : inChunk(file, next, to);
        return first == null || second == null
                ? first
                : (dst, position) -> (position < next ? first : second).copy(dst, position);
    }

    private DiskFile.@Nullable CachedRange inChunk(FileChannel file, long from, long to) {
        long start = from - from % DiskFile.CACHED_CHUNK_BYTES;
        try {
            Chunk known = chunks.get(start);
            Chunk chunk = known == null && isWorthMapping(start, to - from) ? map(file, start) : known;
            return chunk == null ? null : chunk.cached(from, to);
        } catch (IOException | IllegalStateException e) {
            LOG.debug("reading without a mapping", e);
            return null;
        }
    }

    /**
     * Ending a mapping interrupts every thread, and costs as much as hundreds of reads. Once that is needed to make room, a chunk is
     * mapped only when readers have asked for a quarter of it, and no other chunk has taken its slot in between.
     */
    private boolean isWorthMapping(long start, long bytes) {
        int id = 31 * System.identityHashCode(this) + (int) (start / DiskFile.CACHED_CHUNK_BYTES);
        int slot = Math.floorMod(id, MISS_SLOTS);
        synchronized (ALL) {
            MISSED_BYTES[slot] = bytes + (MISSED_IDS[slot] == id ? MISSED_BYTES[slot] : 0);
            MISSED_IDS[slot] = id;
            boolean isWorth = ALL.size() < MAX_CHUNKS || MISSED_BYTES[slot] >= DiskFile.CACHED_CHUNK_BYTES / 4;
            MISSED_BYTES[slot] = isWorth ? 0 : MISSED_BYTES[slot];
            return isWorth;
        }
    }

    private @Nullable Chunk map(FileChannel file, long start) throws IOException {
        Chunk chunk = mapIfAbsent(file, start);
        Chunk oldest;
        synchronized (ALL) {
            oldest = ALL.size() > MAX_CHUNKS ? ALL.removeFirst() : null;
        }
        if (oldest != null) {
            oldest.unmap();
        }
        return chunk;
    }

    /** Mapping beyond the end would extend the file, so a truncation holds this lock too. */
    @SuppressWarnings("MustBeClosedChecker") // The chunk closes its arena.
    private synchronized @Nullable Chunk mapIfAbsent(FileChannel file, long start) throws IOException {
        long bytes = Math.min(DiskFile.CACHED_CHUNK_BYTES, file.size() - start);
        if (bytes > 0 && !chunks.containsKey(start)) {
            Arena arena = Arena.ofShared();
            Chunk chunk = new Chunk(start, arena, file.map(FileChannel.MapMode.READ_ONLY, start, bytes, arena));
            chunks.put(start, chunk);
            synchronized (ALL) {
                ALL.add(chunk);
            }
        }
        return chunks.get(start);
    }

    /** Ends all mappings, which would keep the blocks of a deleted file. */
    synchronized void unmapAll() {
        chunks.values().forEach(Chunk::unmap);
    }

    private final class Chunk {

        private final long start;
        private final Arena arena;
        private final MemorySegment memory;
        private final ByteBuffer bytes;

        Chunk(long start, Arena arena, MemorySegment memory) {
            this.start = start;
            this.arena = arena;
            this.memory = memory;
            bytes = memory.asByteBuffer();
        }

        DiskFile.@Nullable CachedRange cached(long from, long end) {
            long to = Math.min(end, start + memory.byteSize());
            return from < to && memory.asSlice(from - start, to - from).isLoaded()
                    ? (dst, position) -> position >= from && position + dst.remaining() <= to && copy(dst, position)
                    : null;
        }

        private boolean copy(ByteBuffer dst, long position) {
            try {
                dst.put(dst.position(), bytes, (int) (position - start), dst.remaining());
            } catch (IllegalStateException e) {
                LOG.debug("the chunk has just been unmapped", e);
                return false;
            }
            dst.position(dst.limit());
            return true;
        }

        void unmap() {
            if (chunks.remove(start, this)) {
                synchronized (ALL) {
                    ALL.remove(this);
                }
                arena.close();
            }
        }
    }
}
