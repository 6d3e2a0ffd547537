package io.ringmq.store.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.store.disk.DiskFile.CachedRange;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class MappedChunksTest {

    private static final long CHUNK = DiskFile.CACHED_CHUNK_BYTES;
    private static final int BYTES = 64 << 10;
    private static final long START = CHUNK - BYTES / 2;

    @TempDir
    private Path directory;

    private final ByteBuffer written = ByteBuffer.allocate(BYTES);
    private DiskFile file;

    /** Writes across the end of the first chunk, and leaves a hole before. */
    @BeforeEach
    void write() throws IOException {
        new Random(1).nextBytes(written.array());
        file = new NioDisk(directory).open("file");
        file.write(new ByteBuffer[] {written.duplicate()}, START);
    }

    @AfterEach
    void close() throws IOException {
        file.close();
        assertEquals(0, mappings(), "a mapping would keep the blocks of a deleted file");
    }

    private long mappings() throws IOException {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/maps"))) {
            return lines.filter(line -> line.contains(directory.toString())).count();
        }
    }

    private CachedRange all() {
        CachedRange range = file.cached(START, START + BYTES);
        assertNotNull(range);
        return range;
    }

    private static void assertRefused(CachedRange range, long position) {
        ByteBuffer dst = ByteBuffer.allocate(100);
        assertFalse(range.copy(dst, position));
        assertEquals(0, dst.position());
    }

    @Test
    void copiesWhatLiesInTheRangeAndInOneChunk() {
        CachedRange range = all();
        for (int at : new int[] {0, BYTES / 2 - 100, BYTES / 2, BYTES - 100}) {
            ByteBuffer dst = ByteBuffer.allocateDirect(110).position(10);
            assertTrue(range.copy(dst, START + at));
            assertEquals(written.slice(at, 100), dst.flip().position(10));
        }
        assertRefused(range, START - 1);
        assertRefused(range, CHUNK - 1);
        assertRefused(range, START + BYTES - 99);
    }

    @Test
    void aRepairIsVisible() throws IOException {
        CachedRange range = all();
        file.write(new ByteBuffer[] {ByteBuffer.allocate(100)}, START);
        ByteBuffer dst = ByteBuffer.allocate(100);
        assertTrue(range.copy(dst, START));
        assertEquals(ByteBuffer.allocate(100), dst.flip());
    }

    @Test
    void pagesThatAreNotInMemoryAreLeftToReads() throws IOException {
        assertNull(file.cached(0, BYTES));
        assertNull(file.cached(2 * CHUNK, 2 * CHUNK + BYTES));
        assertEquals(START + BYTES, file.size());
    }

    @Test
    void aRangeOutlivesNeitherATruncationNorTheFile() throws IOException {
        CachedRange range = all();
        file.truncate(CHUNK);
        assertRefused(range, CHUNK);
        range = all();
        file.close();
        assertRefused(range, START);
        assertNull(file.cached(START, START + BYTES));
    }

    @Test
    void aFileThatAnotherProgramHasShortenedIsLeftToReads() throws IOException {
        var _ = all();
        try (RandomAccessFile other =
                new RandomAccessFile(directory.resolve("file").toFile(), "rw")) {
            other.setLength(0);
        }
        assertNull(file.cached(START, START + BYTES));
    }

    @Test
    void theOldestChunksAreUnmapped() throws IOException {
        CachedRange oldest = all();
        file.write(new ByteBuffer[] {written.duplicate()}, 4 * MappedChunks.MAX_CHUNKS * CHUNK);
        askForEveryOtherChunk(1);
        assertTrue(oldest.copy(ByteBuffer.allocate(1), START), "short reads at random places displace nothing");
        askForEveryOtherChunk(CHUNK / 2);
        assertTrue(mappings() <= MappedChunks.MAX_CHUNKS, mappings() + " mappings");
        assertRefused(oldest, START);
    }

    /** The kernel would list adjacent chunks as one mapping. */
    private void askForEveryOtherChunk(long bytes) {
        for (int chunk = 2; chunk < 4 * MappedChunks.MAX_CHUNKS; chunk += 2) {
            var _ = file.cached(chunk * CHUNK, chunk * CHUNK + bytes);
        }
    }
}
