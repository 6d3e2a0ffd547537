package io.ringmq.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringmq.backup.store.ObjectStore;
import io.ringmq.raft.snapshot.Manifest;
import io.ringmq.raft.snapshot.SnapshotException;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The description of a snapshot in a backup, which is uploaded after the snapshot's files. Its name is
 * {@code INDEX-TIME}, and its content is lines of UTF-8:
 *
 * <pre>
 *  ringmq-backup 1         the version of the backup's format
 *  time N
 *  logStartOffset N
 *  setting KEY VALUE       one line each; the value is URL-encoded
 *  file INDEX SHA256       one line for each file of the manifest, in its order
 *  manifest LINE           the lines of the snapshot's own manifest
 *  crc32c HEX              over everything before this line
 * </pre>
 *
 * @param timeMs the time of the upload, by the leader's clock
 * @param logStartOffset the start of the leader's log at the upload, while it had no later snapshot. Later restore points need the
 *     log from there on, because it has the messages that were moved into packs since. Earlier points may need it from the
 *     manifest's start, where the state's queue index begins
 * @param settings the settings of the leader that a restored node must or should share, such as {@code segmentBytes}.
 *     Those of the newest snapshot apply, because a later entry may have been added to {@code skipEntries}
 * @param files the objects that hold the files of the manifest, in its order
 */
public record SnapshotObject(
        Manifest manifest, long timeMs, long logStartOffset, Map<String, String> settings, List<FileObject> files) {
    private static final String FORMAT = "ringmq-backup";
    private static final String VERSION = "1";
    private static final String CHECKSUM = "crc32c ";
    private static final int MAX_BYTES = 64 << 20;
    private static final Pattern NAME = Pattern.compile(Names.NUMBER + "-" + Names.NUMBER);
    private static final Pattern FILE_NAME = Pattern.compile(Names.NUMBER + "-([0-9a-f]{64})");

    /**
     * The object with the content of a state's file, named {@code INDEX-SHA256}. Later snapshots share it.
     *
     * @param index the index of the snapshot that uploaded it. The name of a deleted file is therefore not used again
     */
    public record FileObject(long index, String sha256) {
        /** Stands for a pack that was damaged on the leader. No object has its name. */
        public static final FileObject OMITTED = new FileObject(0, "0".repeat(64));

        public String name(BackupId backup) {
            return backup.fileDirectory() + Names.number(index) + "-" + sha256;
        }

        /** Returns the file that a name describes, or null if it is not the name of a file of this backup. */
        public static @Nullable FileObject parse(BackupId backup, String name) {
            Matcher parts = Names.match(FILE_NAME, backup.fileDirectory(), name);
            return parts == null ? null : new FileObject(Names.number(parts, 1), parts.group(2));
        }
    }

    public SnapshotObject {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
        files = List.copyOf(files);
        if (files.size() != manifest.files().size()) {
            throw new IllegalArgumentException(
                    files.size() + " objects for " + manifest.files().size() + " files");
        }
    }

    /** Returns this snapshot without its packs. */
    public SnapshotObject withoutPacks() {
        int[] others = IntStream.range(0, files.size())
                .filter(i -> !manifest.files().get(i).isPack())
                .toArray();
        return withFiles(
                Arrays.stream(others).mapToObj(manifest.files()::get).toList(),
                Arrays.stream(others).mapToObj(files::get).toList());
    }

    SnapshotObject withFiles(List<Manifest.StateFile> stateFiles, List<FileObject> objects) {
        return new SnapshotObject(manifest.withFiles(stateFiles), timeMs, logStartOffset, settings, objects);
    }

    /** Returns the index of the snapshot's last entry. */
    public long index() {
        return manifest.index();
    }

    public String name(BackupId backup) {
        return backup.snapshotDirectory() + Names.number(index()) + "-" + Names.number(timeMs);
    }

    /** Returns the entries of a backup's snapshots, by index. */
    public static List<ObjectStore.Entry> list(ObjectStore store, BackupId backup) throws IOException {
        List<ObjectStore.Entry> entries = new ArrayList<>();
        store.forEach(backup.snapshotDirectory(), "", entry -> {
            if (Names.match(NAME, backup.snapshotDirectory(), entry.name()) != null) {
                entries.add(entry);
            }
        });
        return entries;
    }

    /**
     * Downloads a description.
     *
     * @throws BackupException if it is damaged, belongs elsewhere, or has a format that this release does not know
     */
    public static SnapshotObject read(ObjectStore store, BackupId backup, ObjectStore.Entry entry) throws IOException {
        byte[] bytes = store.get(entry.name(), 0, (int) Math.max(1, Math.min(entry.sizeBytes(), MAX_BYTES)));
        try {
            SnapshotObject snapshot = decode(bytes);
            if (!snapshot.name(backup).equals(entry.name())
                    || !snapshot.manifest.group().equals(backup.ring())) {
                throw new IllegalArgumentException("its content belongs to another snapshot");
            }
            return snapshot;
        } catch (IllegalArgumentException | SnapshotException e) {
            throw new BackupException(entry.name() + " cannot be used: " + e.getMessage(), e);
        }
    }

    public byte[] encode() {
        StringBuilder text = new StringBuilder(FORMAT + " " + VERSION + "\n");
        text.append("time " + timeMs + "\nlogStartOffset " + logStartOffset + "\n");
        settings.forEach((key, value) -> text.append("setting " + key + " " + URLEncoder.encode(value, UTF_8) + "\n"));
        files.forEach(file -> text.append("file " + file.index + " " + file.sha256 + "\n"));
        new String(manifest.encode(), UTF_8).lines().forEach(line -> text.append("manifest " + line + "\n"));
        return (text + checksumLine(text.toString())).getBytes(UTF_8);
    }

    static String checksumLine(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(UTF_8));
        return CHECKSUM + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n";
    }

    private static SnapshotObject decode(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        String body = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)));
        if (!text.equals(body + checksumLine(body))) {
            throw new IllegalArgumentException("it is damaged; its checksum does not match");
        }
        if (!values(body, FORMAT).equals(List.of(VERSION))) {
            throw new IllegalArgumentException("a later release wrote it; use that release");
        }
        Map<String, String> settings = new TreeMap<>();
        pairs(body, "setting").forEach(pair -> settings.put(pair[0], URLDecoder.decode(pair[1], UTF_8)));
        return new SnapshotObject(
                Manifest.decode((String.join("\n", values(body, "manifest")) + "\n").getBytes(UTF_8)),
                Long.parseLong(String.join(",", values(body, "time"))),
                Long.parseLong(String.join(",", values(body, "logStartOffset"))),
                settings,
                pairs(body, "file")
                        .map(pair -> new FileObject(Long.parseLong(pair[0]), pair[1]))
                        .toList());
    }

    private static List<String> values(String text, String key) {
        String start = key + " ";
        return text.lines()
                .filter(line -> line.startsWith(start))
                .map(line -> line.substring(start.length()))
                .toList();
    }

    private static Stream<String[]> pairs(String text, String key) {
        return values(text, key).stream().map(value -> (value + " ").split(" ", 3));
    }
}
