package io.ringmq.broker.main;

import io.ringmq.broker.config.BrokerConfig.Owner;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The volume on which an empty data directory means that the data are lost. A node that rejoined with a mistyped or
 * unmounted directory would turn its real data into a stale copy, which would vote at the next correct start.
 *
 * @param mountPoint the absolute path of the volume
 */
record RejoinVolume(Path mountPoint, Devices devices) {
    private static final int MAX_NEIGHBOURS = 10_000;

    /** Identifies file systems. */
    interface Devices {
        /** Returns a value that is equal for the existing paths of one file system. */
        Object of(Path path) throws IOException;
    }

    RejoinVolume(Path mountPoint) {
        this(mountPoint, path -> Files.getAttribute(path, "unix:dev"));
    }

    /**
     * Checks a data directory, which need not exist, and writes nothing.
     *
     * @throws IOException if the volume is not mounted, if the directory is not on it, or if the directory is new and may
     *     be a mistake
     */
    void check(Path dataDir, Owner node) throws IOException {
        if (!Files.isDirectory(mountPoint) || !mountPointOf(mountPoint).equals(mountPoint.toRealPath())) {
            throw new IOException("nothing is mounted at rejoinVolume " + mountPoint
                    + "; mount the node's volume there, or correct rejoinVolume");
        }
        Path directory = dataDir.toAbsolutePath().normalize();
        Path existing = directory;
        while (!Files.exists(existing)) {
            existing = Objects.requireNonNull(existing.getParent());
        }
        if (!devices.of(existing).equals(devices.of(mountPoint))) {
            throw new IOException("dataDir " + directory + " is on the volume " + mountPointOf(existing)
                    + ", not on rejoinVolume " + mountPoint + "; correct one of them");
        }
        if (NodeIdentity.owner(directory).isEmpty()) {
            checkNew(directory, node);
        }
    }

    private Path mountPointOf(Path existing) throws IOException {
        Path path = existing.toRealPath();
        while (path.getParent() != null && devices.of(path.getParent()).equals(devices.of(path))) {
            path = path.getParent();
        }
        return path;
    }

    private static void checkNew(Path directory, Owner node) throws IOException {
        Path parent = Objects.requireNonNullElse(directory.getParent(), directory);
        if (!Files.isDirectory(parent)) {
            throw new IOException("dataDir " + directory + " may be mistyped, because " + parent
                    + " does not exist; correct dataDir, or create that directory");
        }
        List<Path> neighbours = new ArrayList<>(entries(parent));
        neighbours.addAll(entries(directory));
        for (Path above = parent; above != null; above = above.getParent()) {
            neighbours.add(above);
        }
        for (Path other : neighbours) {
            if (Files.isRegularFile(other.resolve("IDENTITY"))
                    && NodeIdentity.owner(other).equals(Optional.of(node))) {
                throw new IOException("dataDir " + directory + " is new, but " + other + " has the data of node '"
                        + node.node() + "'; correct dataDir, or delete or move that directory if you have given it up");
            }
        }
    }

    private static List<Path> entries(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.limit(MAX_NEIGHBOURS).toList();
        } catch (AccessDeniedException e) {
            throw new IOException(
                    "with rejoinVolume this node looks for its former data in " + directory
                            + ", which it may not list; allow that",
                    e);
        }
    }
}
