package io.ringmq.broker.main;

import io.ringmq.broker.config.NodeSettings;
import io.ringmq.raft.storage.RaftMetaFile;
import io.ringmq.store.disk.NioDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the rings of a {@link DataDirectory} that the settings have dropped while they are in use. */
final class DroppedRings {
    private DroppedRings() {}

    /**
     * Fails if a node with {@code rejoinVolume} has a ring that is not named, has started and is not retired.
     *
     * @param node a node whose data directory this process has locked
     */
    static void check(NodeSettings node, List<String> named) throws IOException {
        if (node.bootstrap().rejoinVolume().isEmpty()) {
            return;
        }
        Path root = node.dataDir();
        try (Stream<Path> directories = Files.list(root)) {
            for (Path ring : directories.sorted().toList()) {
                String name = String.valueOf(ring.getFileName());
                if (!named.contains(name) && Files.notExists(ring.resolve("RETIRED")) && hasStarted(ring)) {
                    throw new IOException("dataDir " + root.toAbsolutePath() + " has data of the ring " + name
                            + ", which is not retired and whose messages would be unreachable; put it back into"
                            + " rings, and run 'ringmq cluster retire-ring' before you remove it");
                }
            }
        }
    }

    /** Returns false for a new ring that still waits for its other nodes, so that its addition can be undone. */
    private static boolean hasStarted(Path ring) throws IOException {
        NioDisk disk = new NioDisk(ring.resolve("raft"));
        if (!RaftMetaFile.exists(disk)) {
            return Files.isDirectory(ring.resolve("raft"));
        }
        try (RaftMetaFile meta = RaftMetaFile.open(disk)) {
            return meta.term() > 0;
        }
    }
}
