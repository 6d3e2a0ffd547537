package io.ringmq.store.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/**
 * Loads RocksDB's native library. RocksDB's own loader leaves a copy of about 17 MB in the temporary directory whenever
 * a process is killed. This class deletes the copy as soon as it is loaded, and the process keeps it mapped.
 */
final class RocksLibrary {
    private RocksLibrary() {}

    /**
     * Loads the library if it is not loaded yet. Call this before using any RocksDB class, which would otherwise load
     * it with the default loader.
     *
     * @throws StateStoreException if the library cannot be written to the process's temporary directory
     */
    static synchronized void load() {
        try {
            Path copy = Files.createTempDirectory("rocksdb-");
            try {
                NativeLibraryLoader.getInstance().loadLibrary(copy.toString());
            } finally {
                delete(copy);
            }
        } catch (IOException e) {
            throw new StateStoreException(
                    "RocksDB's native library cannot be unpacked in the temporary directory (java.io.tmpdir)", e);
        }
        RocksDB.loadLibrary();
    }

    private static void delete(Path directory) throws IOException {
        List<Path> unpacked;
        try (Stream<Path> files = Files.list(directory)) {
            unpacked = files.toList();
        }
        for (Path file : unpacked) {
            Files.delete(file);
        }
        Files.delete(directory);
    }
}
