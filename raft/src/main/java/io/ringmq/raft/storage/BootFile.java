package io.ringmq.raft.storage;

import io.ringmq.raft.rpc.PeerView.Doubt;
import io.ringmq.store.disk.Disk;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code raft-boot}, which records the boot of the operating system under which a group was last open here,
 * and how the group was closed. It shows whether the end of a log that was written without forcing may have been lost.
 *
 * <pre>
 *  size  field
 *  4     magic "RQBT"
 *  2     version, 1
 *  1     flags: 1 the log was written without forcing it, 2 clean shutdown, 4 the doubt is that of a joining node
 *  1     doubt: 0 none, 1 open, 2 waived
 *  ..    boot id (2 bytes length, modified UTF-8), empty if it was not known
 *  4     CRC32C over everything before
 * </pre>
 *
 * <p>The file is replaced atomically by renaming. Thread-safe.
 */
public final class BootFile {

    private static final Logger LOG = LoggerFactory.getLogger(BootFile.class);
    private static final String NAME = "raft-boot";
    private static final int MAGIC = 0x52514254;
    private static final int VERSION = 1;
    private static final int UNFORCED = 1;
    private static final int CLOSED = 2;
    private static final int JOINING = 4;

    private final ChecksummedFile file;
    private final Start start;
    private volatile Doubt doubt;

    private BootFile(ChecksummedFile file, Start start, Doubt doubt) {
        this.file = file;
        this.start = start;
        this.doubt = doubt;
    }

    /**
     * The circumstances of a group's startup.
     *
     * @param bootId identifies the current boot of the operating system; null if unknown
     * @param unforced whether the log is written without forcing it
     * @param hasLog whether the log has entries
     */
    public record Start(@Nullable String bootId, boolean unforced, boolean hasLog) {}

    /** The previous run of the group, and how it ended. */
    private record PreviousRun(String bootId, boolean unforced, boolean closed, Doubt doubt) {

        /** Returns whether the operating system may have crashed while parts of the log were only in memory. */
        boolean mayHaveLost(Start next) {
            return unforced && !closed && !bootId.equals(next.bootId);
        }

        Doubt doubtAt(Start next) {
            if (doubt == Doubt.JOINING) {
                // A node that is still empty queries its peers again, and may have to found the group with them.
                return next.hasLog ? doubt : Doubt.NONE;
            }
            return mayHaveLost(next) ? Doubt.OPEN : doubt;
        }
    }

    /**
     * Reads the previous run's record, derives the doubt from it, and durably records this startup.
     *
     * @throws IOException if the disk fails, or another release wrote the file
     */
    public static BootFile open(Disk disk, Start start) throws IOException {
        ChecksummedFile file = new ChecksummedFile(disk, NAME);
        if (!file.exists()) {
            // The directory was written by a release without this file, or copied from another replica.
            return begin(file, start, start.unforced && start.hasLog ? Doubt.OPEN : Doubt.NONE);
        }
        byte[] content = file.read();
        if (content == null) {
            LOG.warn("{} is damaged, so it is not known how the group was closed", NAME);
            return begin(file, start, Doubt.OPEN);
        }
        PreviousRun before = decode(content);
        return begin(file, start, before.doubtAt(start));
    }

    /**
     * Turns the doubt of a stopped node that was joining into an ordinary one, which ends when the node leads.
     *
     * @return whether the node was joining
     */
    public static boolean endJoining(Disk disk) throws IOException {
        ChecksummedFile file = new ChecksummedFile(disk, NAME);
        byte[] content = file.exists() ? file.read() : null;
        if (content == null || decode(content).doubt != Doubt.JOINING) {
            return false;
        }
        new BootFile(file, new Start(null, true, true), Doubt.OPEN).save(false, Doubt.OPEN);
        return true;
    }

    private static BootFile begin(ChecksummedFile file, Start start, Doubt doubt) throws IOException {
        BootFile boot = new BootFile(file, start, doubt);
        boot.save(false, doubt);
        return boot;
    }

    private static PreviousRun decode(byte[] content) throws IOException {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(content))) {
            if (in.readInt() != MAGIC || in.readUnsignedShort() != VERSION) {
                throw new IOException(NAME + " was written by another release");
            }
            int flags = in.readUnsignedByte();
            Doubt stored = Doubt.of(in.readUnsignedByte());
            Doubt doubt = (flags & JOINING) != 0 ? Doubt.JOINING : stored;
            return new PreviousRun(in.readUTF(), (flags & UNFORCED) != 0, (flags & CLOSED) != 0, doubt);
        }
    }

    /** Returns whether this node may have lost entries that it acknowledged. */
    public Doubt doubt() {
        return doubt;
    }

    /** Returns whether this node has joined empty and has not caught up yet. */
    public boolean isJoining() {
        return doubt == Doubt.JOINING;
    }

    /** Durably changes the doubt. */
    public synchronized void doubt(Doubt next) throws IOException {
        save(false, next);
        doubt = next;
    }

    /** Records a clean shutdown. Call this once the log is closed and forced to disk. */
    public synchronized void markCleanShutdown() throws IOException {
        save(true, doubt);
    }

    private void save(boolean closed, Doubt nextDoubt) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(MAGIC);
            out.writeShort(VERSION);
            out.writeByte((start.unforced ? UNFORCED : 0)
                    | (closed ? CLOSED : 0)
                    | (nextDoubt == Doubt.JOINING ? JOINING : 0));
            out.writeByte(nextDoubt.number());
            out.writeUTF(start.bootId == null ? "" : start.bootId);
        }
        file.replace(bytes.toByteArray());
    }
}
