package io.ringmq.chaos.operator;

import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.Placement;
import io.ringmq.cluster.process.Directory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The wall clocks of production's nodes, which libfaketime shifts by the offset in a file for each node. */
final class Clocks implements AutoCloseable {
    /** Longer than a node takes to read its file again. */
    static final Duration DELAY = Duration.ofSeconds(2);

    private static final Path LIBRARIES = Path.of("/usr/lib");

    private final Path dir;
    private final Set<Long> processIds = new HashSet<>();
    private boolean hasBeenWrong;

    Clocks(Path dir) {
        this.dir = dir;
    }

    /** Returns why this machine cannot shift clocks, or empty if it can. */
    static Optional<String> reasonUnavailable() {
        return library().isPresent() ? Optional.empty() : Optional.of("needs the package faketime");
    }

    private static Optional<Path> library() {
        Stream<Path> architectures =
                Stream.ofNullable(LIBRARIES.toFile().list()).flatMap(Stream::of).map(LIBRARIES::resolve);
        return Stream.concat(Stream.of(LIBRARIES), architectures)
                .map(parent -> parent.resolve("faketime/libfaketimeMT.so.1"))
                .filter(Files::exists)
                .findFirst();
    }

    /** Returns a cluster whose nodes have these clocks. */
    ClusterSpec installIn(ClusterSpec spec) {
        for (int node = 0; node < Site.MAX_NODES; node++) {
            set(spec.nodeName(node), Duration.ZERO);
        }
        String launcher = "env LD_PRELOAD=" + library().orElseThrow()
                + " FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1"
                + " FAKETIME_CACHE_DURATION=1 FAKETIME_TIMESTAMP_FILE=" + dir.resolve("{node}");
        return spec.withPlacement(new Placement(spec.placement().namesrvHost(), List.of(), launcher));
    }

    void set(String node, Duration offset) {
        hasBeenWrong |= !offset.isZero();
        try {
            Path next = Files.createDirectories(dir).resolve("next");
            Files.writeString(next, String.format(Locale.ROOT, "%+d", offset.toSeconds()));
            Files.move(next, dir.resolve(node), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean hasBeenWrong() {
        return hasBeenWrong;
    }

    /** Remembers processes for {@link #close}. */
    void track(List<Long> ids) {
        processIds.addAll(ids);
    }

    /** Deletes the shared memory that the library leaves behind in a killed process. */
    @Override
    public void close() {
        processIds.stream()
                .filter(id -> ProcessHandle.of(id).isEmpty())
                .flatMap(id -> Stream.of("faketime_shm_" + id, "sem.faketime_sem_" + id))
                .forEach(name -> Directory.delete(Path.of("/dev/shm", name)));
    }
}
