package io.ringmq.raft.storage;

import io.ringmq.store.disk.Disk;
import java.io.IOException;

/**
 * The file {@code raft-rejoin}, which exists from the moment when an empty node begins to rejoin its group until it is a
 * voter. It distinguishes such a node from one that an operator has removed or keeps as a learner. Thread-safe.
 */
public final class RejoinFile {
    private static final String NAME = "raft-rejoin";
    private static final byte VERSION = 1;

    private final Disk disk;
    private final ChecksummedFile file;
    private volatile boolean set;

    /**
     * Looks for the file.
     *
     * @throws IOException if the disk fails
     */
    public RejoinFile(Disk disk) throws IOException {
        this.disk = disk;
        file = new ChecksummedFile(disk, NAME);
        set = file.exists();
    }

    public boolean isSet() {
        return set;
    }

    /** Durably creates the file. */
    public synchronized void set() throws IOException {
        file.replace(new byte[] {VERSION});
        set = true;
    }

    /** Durably deletes the file. */
    public synchronized void clear() throws IOException {
        disk.delete(NAME);
        disk.syncDirectory("");
        set = false;
    }
}
