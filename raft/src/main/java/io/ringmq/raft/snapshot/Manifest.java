package io.ringmq.raft.snapshot;

import io.ringmq.store.commitlog.ChainPoint;
import io.ringmq.store.state.StateFiles;
import java.util.List;

/**
 * The description of a snapshot.
 *
 * @param group the group's name
 * @param point the log position after the snapshot's last entry, from which another replica's log can continue with the
 *     same offsets
 * @param stateIndex the applied index recorded in the state itself; the entries from there up to the snapshot's index
 *     are configurations and other internal Raft entries
 * @param logStartOffset the physical offset of the first log byte on this node when the snapshot was taken
 * @param members the configuration in force
 * @param files the files of the state
 * @param level the feature level of the state
 */
public record Manifest(
        String group,
        ChainPoint point,
        long stateIndex,
        long logStartOffset,
        Members members,
        List<StateFile> files,
        int level) {

    /** The highest feature level whose snapshots this release reads. */
    public static final int LATEST_LEVEL = 6;

    private static final int PACKS_LEVEL = 6;

    /**
     * A file of the state.
     *
     * @param name the file name, without a directory
     * @param sizeBytes the file's length
     * @param crc the CRC32C of its content
     */
    public record StateFile(String name, long sizeBytes, int crc) {
        /**
         * Returns whether this is one of the {@link StateFiles}. A state opens without a pack, and repairs it from other replicas,
         * so a snapshot stays usable if one is damaged or missing.
         */
        public boolean isPack() {
            return name.endsWith(StateFiles.SUFFIX);
        }
    }

    public Manifest {
        files = List.copyOf(files);
    }

    /** Creates the manifest of a state at feature level 1. */
    public Manifest(
            String group,
            ChainPoint point,
            long stateIndex,
            long logStartOffset,
            Members members,
            List<StateFile> files) {
        this(group, point, stateIndex, logStartOffset, members, files, 1);
    }

    /** Returns the form that is used in files and on the wire; see {@link ManifestCodec}. */
    public byte[] encode() {
        return ManifestCodec.encode(this);
    }

    /**
     * Reads what {@link #encode} wrote.
     *
     * @throws SnapshotException if the bytes are not an intact manifest of a supported version
     */
    public static Manifest decode(byte[] bytes) {
        return ManifestCodec.decode(bytes);
    }

    /** Returns the index of the snapshot's last entry. */
    public long index() {
        return point.index();
    }

    /** Returns the term of the snapshot's last entry. */
    public long term() {
        return point.term();
    }

    /** Returns this manifest with other files. */
    public Manifest withFiles(List<StateFile> others) {
        return new Manifest(group, point, stateIndex, logStartOffset, members, others, level);
    }

    /**
     * Returns whether the replica moves needed messages from its log into packs. The snapshot then has all of them together
     * with the log from any start that the replica had before its next snapshot.
     */
    public boolean movesMessages() {
        return level >= PACKS_LEVEL;
    }

    /** Returns the total size of the state's files. */
    public long stateBytes() {
        return files.stream().mapToLong(StateFile::sizeBytes).sum();
    }

    /**
     * The configuration in force at a log position, with each member in JRaft's text form.
     *
     * @param voters the voting members
     * @param learners the non-voting members
     * @param oldVoters the voters before the change in progress; empty if there is none
     * @param oldLearners the learners before the change in progress
     */
    public record Members(
            List<String> voters, List<String> learners, List<String> oldVoters, List<String> oldLearners) {

        public Members {
            voters = List.copyOf(voters);
            learners = List.copyOf(learners);
            oldVoters = List.copyOf(oldVoters);
            oldLearners = List.copyOf(oldLearners);
        }
    }
}
