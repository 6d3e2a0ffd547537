package io.ringmq.store.state;

import io.ringmq.store.disk.Disk;
import io.ringmq.store.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * The immutable files that belong to a state, beside its keys and values. A checkpoint links them, so they are part of
 * every snapshot. One thread writes and deletes; any thread may read.
 */
public final class StateFiles {
    /** The end of every file's name. */
    public static final String SUFFIX = ".pack";

    private static final String UNFINISHED = "pack.new";

    private final Disk disk;

    public StateFiles(Disk disk) {
        this.disk = disk;
    }

    /** Returns the sorted names of the files. */
    public synchronized List<String> list() throws IOException {
        return disk.list("").stream().filter(name -> name.endsWith(SUFFIX)).toList();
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
        }
        disk.syncDirectory("");
    }

    public synchronized void delete(String name) throws IOException {
        disk.delete(name);
    }

    /** Links the files, which are in {@code directory}, into another directory. No file comes or goes meanwhile. */
    synchronized void link(Path directory, Path copy) throws IOException {
        for (String name : list()) {
            Files.createLink(copy.resolve(name), directory.resolve(name));
        }
    }
}
