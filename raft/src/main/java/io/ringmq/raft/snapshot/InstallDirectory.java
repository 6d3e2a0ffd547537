package io.ringmq.raft.snapshot;

import io.ringmq.store.commitlog.ChainPoint;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.CommitLogOptions;
import io.ringmq.store.disk.Disk;
import io.ringmq.store.disk.NioDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of a group on this node while a copy from another replica replaces its files.
 *
 * <pre>
 *  raft/  state/  snapshots/     the group's current files
 *  install/raft/                 the log being copied, a complete log by itself
 *  install/snapshot/MANIFEST     the snapshot being copied
 *  install/snapshot/state/
 *  install/READY                 the copy is complete and durable, and replaces the current files
 * </pre>
 *
 * <p>Until {@code READY} exists, the group runs on its own files, and the copy can be resumed or discarded. After that
 * the replacement is carried out, and repeated at the next startup if a crash interrupts it. Each step is idempotent:
 * it moves a complete directory into place, or finds it already moved. Only one thread at a time may use this class.
 */
public final class InstallDirectory {

    private static final Logger LOG = LoggerFactory.getLogger(InstallDirectory.class);
    private static final String RAFT = "raft";
    private static final String SNAPSHOTS = "snapshots";

    /**
     * The files that belong to this node regardless of which log it installs: its term and vote, its directory id and
     * its doubt.
     */
    private static final List<String> NODE_LOCAL_FILES =
            List.of("raft-meta", "raft-origin", "raft-boot", "raft-rejoin");

    private final Path root;
    private final Path install;
    private final Path snapshot;
    private final String group;

    /** The files of the copy that this instance has verified, by name. */
    private final Map<String, Manifest.StateFile> finished = new HashMap<>();

    /**
     * Creates an instance.
     *
     * @param root the root of the group's files, which contains {@code raft}, {@code state} and {@code snapshots}
     * @param group the group's name
     */
    public InstallDirectory(Path root, String group) {
        this.root = root;
        this.install = root.resolve("install");
        this.snapshot = install.resolve("snapshot");
        this.group = group;
    }

    private Path ready() {
        return install.resolve("READY");
    }

    /** Returns the disk to which the log is copied. */
    public Disk logDisk() throws IOException {
        FileTree.createDirectory(install.resolve(RAFT));
        return new NioDisk(install.resolve(RAFT));
    }

    /** Returns whether the copy has begun to replace the group's files. */
    public boolean isCommitted() {
        return Files.exists(ready());
    }

    /** Deletes the copy, and leaves the group's files alone. */
    public void discard() throws IOException {
        finished.clear();
        FileTree.delete(install);
    }

    /** Deletes the copied log. */
    public void discardLog() throws IOException {
        FileTree.delete(install.resolve(RAFT));
    }

    /** Returns the manifest of the snapshot that is being copied, or null if there is none. */
    public @Nullable Manifest manifest() throws IOException {
        Path file = snapshot.resolve("MANIFEST");
        if (!Files.exists(file)) {
            return null;
        }
        try {
            return ManifestCodec.decode(Files.readAllBytes(file));
        } catch (SnapshotException e) {
            LOG.warn("Group {}: a partial copy is damaged and is started over", group, e);
            return null;
        }
    }

    /**
     * Starts or continues the copy of a snapshot. It keeps what it has of the files with the same name, size and checksum in
     * the snapshot before, and links such packs from the group's own snapshot.
     */
    public void begin(Manifest manifest) throws IOException {
        Manifest before = manifest();
        if (manifest.equals(before)) {
            return;
        }
        FileTree.createDirectory(install);
        FileTree.createDirectory(snapshot);
        FileTree.createDirectory(snapshot.resolve("state"));
        Map<String, Manifest.StateFile> shared = sharedFiles(before, manifest);
        finished.keySet().retainAll(shared.keySet());
        for (Path path : FileTree.list(snapshot.resolve("state"))) {
            if (!shared.containsKey(String.valueOf(path.getFileName()))) {
                Files.delete(path);
            }
        }
        linkOwnPacks(manifest);
        Path written = scratch("MANIFEST");
        FileTree.write(written, ManifestCodec.encode(manifest));
        Files.move(written, snapshot.resolve("MANIFEST"), StandardCopyOption.ATOMIC_MOVE);
        FileTree.syncDirectory(snapshot);
    }

    private static Map<String, Manifest.StateFile> sharedFiles(@Nullable Manifest one, Manifest other) {
        Set<Manifest.StateFile> files = new HashSet<>(one == null ? List.of() : one.files());
        return other.files().stream()
                .filter(files::remove)
                .collect(Collectors.toMap(Manifest.StateFile::name, file -> file));
    }

    /** A replica that needs a second copy soon after the first has most of the packs. */
    private void linkOwnPacks(Manifest manifest) throws IOException {
        for (Path own :
                Files.exists(root.resolve(SNAPSHOTS)) ? FileTree.list(root.resolve(SNAPSHOTS)) : List.<Path>of()) {
            try {
                for (Manifest.StateFile file : sharedFiles(
                                ManifestCodec.decode(Files.readAllBytes(own.resolve("MANIFEST"))), manifest)
                        .values()) {
                    Path pack = own.resolve("state").resolve(file.name());
                    if (file.isPack()
                            && pack.toFile().length() == file.sizeBytes()
                            && Files.notExists(statePath(file))) {
                        Files.createLink(statePath(file), pack);
                    }
                }
            } catch (FileSystemException | SnapshotException e) {
                LOG.debug("Group {}: the copy takes no further packs from {}", group, own, e);
            }
        }
    }

    private Path statePath(Manifest.StateFile file) {
        return snapshot.resolve("state").resolve(file.name());
    }

    /** Returns the number of bytes of a file that have been copied. */
    public long copiedBytes(Manifest.StateFile file) throws IOException {
        Path path = statePath(file);
        return Files.exists(path) ? Files.size(path) : 0;
    }

    /** Returns whether a file is complete, and this instance has verified it. */
    public boolean isFinished(Manifest.StateFile file) throws IOException {
        return file.equals(finished.get(file.name())) && copiedBytes(file) == file.sizeBytes();
    }

    /** Deletes what has been copied of a file. */
    public void discard(Manifest.StateFile file) throws IOException {
        finished.remove(file.name());
        Files.deleteIfExists(statePath(file));
    }

    /** Appends to a file. */
    public void append(Manifest.StateFile file, ByteBuffer bytes) throws IOException {
        FileTree.append(statePath(file), bytes);
    }

    /**
     * Verifies a completely copied file and makes it durable.
     *
     * @throws SnapshotException if the file does not match the manifest; it is then deleted
     */
    public void finish(Manifest.StateFile file) throws IOException {
        Path path = statePath(file);
        if (Files.size(path) != file.sizeBytes() || FileTree.checksum(path) != file.crc()) {
            discard(file);
            throw new SnapshotException("the copy of file " + file.name() + " does not have its checksum");
        }
        FileTree.force(path);
        finished.put(file.name(), file);
    }

    /** Returns a path for temporary files, which are deleted with the copy. */
    public Path scratch(String name) {
        return install.resolve("scratch-" + name);
    }

    /** Replaces the copied snapshot with a checkpoint of a later state, whose files it moves. */
    public void replaceSnapshot(Path checkpoint, Function<List<Manifest.StateFile>, Manifest> manifest)
            throws IOException {
        List<Manifest.StateFile> files = new ArrayList<>();
        for (Path path : FileTree.list(checkpoint)) {
            Manifest.StateFile known = finished.get(String.valueOf(path.getFileName()));
            files.add(known != null && Files.isSameFile(path, statePath(known)) ? known : SnapshotFiles.checksum(path));
        }
        begin(manifest.apply(files));
        replace(checkpoint, snapshot.resolve("state"));
    }

    /** Replaces a directory with the state of the completely copied snapshot, which can then be opened there. */
    public void copyStateTo(Path directory) throws IOException {
        FileTree.delete(directory);
        FileTree.createDirectory(directory);
        for (Path file : FileTree.list(snapshot.resolve("state"))) {
            SnapshotFiles.linkOrCopy(file, directory.resolve(String.valueOf(file.getFileName())));
        }
    }

    /**
     * Replaces the group's files with a complete copy. The group and the copied log must be closed.
     *
     * @param options the options of the group's log
     * @return false if the group has caught up by itself in the meantime; the copy is then discarded, because the
     *     group's entries beyond it may count
     * @throws IOException if the disk fails; if the copy was complete, {@link #complete} resumes at the next startup
     */
    public boolean commit(CommitLogOptions options) throws IOException {
        Manifest copied = manifest();
        if (copied == null || ownLogHasSnapshotEntry(options, copied)) {
            LOG.info("Group {}: the log already has the copied entries, the copy is discarded", group);
            FileTree.delete(install);
            return false;
        }
        copyNodeLocalFiles();
        FileTree.syncDirectory(install.resolve(RAFT));
        FileTree.syncDirectory(snapshot.resolve("state"));
        FileTree.syncDirectory(snapshot);
        FileTree.write(ready(), new byte[0]);
        FileTree.syncDirectory(install);
        complete();
        return true;
    }

    /** Copies the node's own files into the new log directory. The group is closed, so they no longer change. */
    private void copyNodeLocalFiles() throws IOException {
        for (String name : NODE_LOCAL_FILES) {
            Path existing = root.resolve(RAFT).resolve(name);
            if (Files.exists(existing)) {
                Path copy = install.resolve(RAFT).resolve(name);
                Files.copy(existing, copy, StandardCopyOption.REPLACE_EXISTING);
                FileTree.force(copy);
            }
        }
    }

    /**
     * Returns whether the group's own log has the snapshot's last entry. If not, all its entries beyond that index
     * conflict with the copy.
     */
    private boolean ownLogHasSnapshotEntry(CommitLogOptions options, Manifest copied) throws IOException {
        if (!Files.exists(root.resolve(RAFT))) {
            return false;
        }
        try (CommitLog log = CommitLog.open(new NioDisk(root.resolve(RAFT)), options, Runnable::run)) {
            ChainPoint here = log.pointAfter(copied.index());
            return here != null && here.term() == copied.term();
        }
    }

    /**
     * Finishes a replacement that a crash interrupted, if there is one. Call this before the group's files are opened.
     *
     * @throws IOException if the disk fails
     */
    public void complete() throws IOException {
        if (!Files.exists(ready())) {
            return;
        }
        LOG.info("Group {}: the copy of another replica replaces the local files", group);
        replace(install.resolve(RAFT), root.resolve(RAFT));
        Manifest copied = manifest();
        if (copied != null) {
            FileTree.delete(root.resolve(SNAPSHOTS));
            FileTree.createDirectory(root.resolve(SNAPSHOTS));
            replace(snapshot, root.resolve(SNAPSHOTS).resolve(SnapshotFiles.name(copied.index())));
        }
        if (SnapshotFiles.open(root.resolve(SNAPSHOTS), group).restore(root.resolve("state")) == null) {
            throw new IOException("the snapshot that was copied to " + root
                    + " is gone; remove the files of this ring and" + " let this replica rejoin");
        }
        Files.delete(ready());
        FileTree.syncDirectory(install);
        FileTree.delete(install);
    }

    private static void replace(Path from, Path to) throws IOException {
        if (!Files.exists(from)) {
            return;
        }
        FileTree.delete(to);
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        FileTree.syncParent(to);
        FileTree.syncParent(from);
    }
}
