package io.ringmq.store.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.fail;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Families that an earlier release does not know. */
class LateFamiliesTest {
    private static final byte[] KEY = {1};

    @TempDir
    Path directory;

    private RocksStateStore open() {
        return RocksStateStore.open(directory, new RocksOptions(1 << 20, 1 << 20), () -> {});
    }

    private List<String> familiesOnDisk() throws RocksDBException {
        try (Options options = new Options()) {
            return RocksDB.listColumnFamilies(options, directory.toString()).stream()
                    .map(name -> new String(name, StandardCharsets.US_ASCII))
                    .toList();
        }
    }

    @Test
    void aFamilyIsOnDiskOnlyAfterItsFirstWrite() throws RocksDBException {
        try (RocksStateStore store = open();
                FrozenState frozen = store.freeze()) {
            assertNull(store.get(Family.ROWS, KEY));
            assertNull(store.floor(Family.ROWS, KEY, 0));
            assertNull(frozen.get(Family.ROWS, KEY));
            store.scan(Family.ROWS, KeyRange.all(), StateStore.Direction.ASCENDING, (key, value) -> fail());
            store.scanFromFloor(Family.ROWS, KEY, 0, (key, value) -> fail());
            store.flush();
        }
        assertEquals(
                List.of(),
                familiesOnDisk().stream().filter(name -> name.startsWith("ROW")).toList());
        try (RocksStateStore store = open();
                FrozenState before = store.freeze();
                StateBatch batch = store.newBatch()) {
            batch.put(Family.ROWS, KEY, KEY);
            store.write(batch, 1);
            assertNull(before.get(Family.ROWS, KEY));
            store.flush();
        }
        try (RocksStateStore store = open()) {
            assertArrayEquals(KEY, store.get(Family.ROWS, KEY));
        }
    }
}
