package io.ringmq.raft.snapshot;

import java.io.IOException;

/** A snapshot that stays on disk until the lease is closed, even if newer ones are taken. Its methods block on the disk. */
public interface SnapshotLease extends AutoCloseable {
    Manifest manifest();

    /** Returns unverified bytes of one of the manifest's files. They are fewer than requested only at its end. */
    byte[] read(Manifest.StateFile file, long offset, int maxBytes) throws IOException;

    /** Verifies all files but the packs, and returns whether they are intact. A damaged snapshot is not leased again. */
    boolean verify() throws IOException;

    /** Verifies a pack, and returns whether it is intact. A damaged one is {@linkplain Snapshots#takeDamagedPacks reported}. */
    default boolean verifyPack(Manifest.StateFile pack) throws IOException {
        return true;
    }

    @Override
    void close() throws IOException;
}
