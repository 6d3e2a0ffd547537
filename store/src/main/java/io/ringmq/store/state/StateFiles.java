package io.ringmq.store.state;

import io.ringmq.store.disk.Disk;
import io.ringmq.store.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The immutable files that belong to a state, beside its keys and values. A checkpoint links them, so they are part of
 * every snapshot. One thread writes and deletes; any thread may read.
 */
public final class StateFiles {
    /** The end of every file's name. */
    public static final String SUFFIX = ".pack";

    private static final String UNFINISHED = "pack.new";

    private final Disk disk;

    /** The files that have come since {@link #pin}, or null if the files are not pinned. */
    private @Nullable Set<String> added;

    /** The deleted files that are still on disk, because they were pinned. */
    private final Set<String> deleted = new HashSet<>();

    public StateFiles(Disk disk) {
        this.disk = disk;
    }

    /** Returns the sorted names of the files. */
    public synchronized List<String> list() throws IOException {
        return disk.list("").stream()
                .filter(name -> name.endsWith(SUFFIX) && !deleted.contains(name))
                .toList();
    }

    /**
     * Opens a file for reading. It stays readable if it is deleted meanwhile.
     *
     * @throws NoSuchFileException if there is no such file
     */
    public synchronized DiskFile open(String name) throws IOException {
        if (!disk.exists(name)) {
            throw new NoSuchFileException(name);
        }
        return disk.open(name);
    }

    /** Begins a file, which has no name until {@link #commit}. It replaces any other unfinished file. */
    public DiskFile begin() throws IOException {
        abandon();
        return disk.open(UNFINISHED);
    }

    /** Deletes the unfinished file, if there is one. */
    public void abandon() throws IOException {
        disk.delete(UNFINISHED);
    }

    /** Durably names the unfinished file, which must have been forced. */
    public void commit(String name) throws IOException {
        synchronized (this) {
            disk.rename(UNFINISHED, name);
            if (!deleted.remove(name) && added != null) {
                added.add(name);
            }
        }
        disk.syncDirectory("");
    }

    public synchronized void delete(String name) throws IOException {
        deleted.add(name);
        if (added == null) {
            purge();
        }
    }

    private synchronized void purge() throws IOException {
        for (String name : deleted) {
            disk.delete(name);
        }
        deleted.clear();
    }

    /** Fixes the files that {@link #link} will link. They stay on disk until then. */
    synchronized void pin() throws IOException {
        purge();
        added = new HashSet<>();
    }

    /** Ends a {@link #pin}. The files that were deleted meanwhile go with the next deletion. */
    synchronized void unpin() {
        added = null;
    }

    private synchronized List<String> pinned() throws IOException {
        Set<String> later = Objects.requireNonNull(added);
        return disk.list("").stream()
                .filter(name -> name.endsWith(SUFFIX) && !later.contains(name))
                .toList();
    }

    /** Links the pinned files, which are in {@code directory}, into another directory, and ends the pin. It blocks no reader or writer. */
    void link(Path directory, Path copy) throws IOException {
        try {
            for (String name : pinned()) {
                Files.createLink(copy.resolve(name), directory.resolve(name));
            }
        } finally {
            unpin();
        }
        purge();
    }
}
