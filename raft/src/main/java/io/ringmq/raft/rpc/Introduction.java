package io.ringmq.raft.rpc;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * What a node tells its peers of itself: the last part of a {@link PeerView}. Release 0.1.0 neither sends nor reads it, and
 * bytes behind it are left to later releases. Texts are 2 bytes of length and modified UTF-8.
 *
 * <pre>
 *  size  field
 *  ..    release
 *  2, 2  lowest and highest feature level
 *  8, 8  bytes of heap and of disk
 *  ..    settings: number (1 byte), for each 1 if it is binding, else 0, then key and value
 *  ..    {@link Reading}, if anything follows: zone, then 1 byte: 1 if it is ready, plus 2 if it has readers
 * </pre>
 *
 * @param release empty if the node does not tell it
 * @param heapBytes one group's part of the node's heap; 0 if that is not told
 * @param diskBytes the same of its disk
 * @param settings those that are to be equal on all nodes
 * @param reading what its replica of the group does for readers
 */
public record Introduction(
        String release,
        int minLevel,
        int maxLevel,
        long heapBytes,
        long diskBytes,
        List<Setting> settings,
        Reading reading) {

    /** Of a node that tells nothing. */
    public static final Introduction NONE = new Introduction("", 1, 1, 0, 0, List.of());

    private static final int MAX_TEXT_CHARS = 256;
    private static final Pattern CONTROL = Pattern.compile("\\p{C}");

    /**
     * A setting that is to be equal on all nodes.
     *
     * @param value one that is longer than peers read ends in a hash of the whole
     * @param binding whether replicas that differ in it cannot be equal, so that such a node may neither found nor join
     */
    public record Setting(String key, String value, boolean binding) {
        public Setting {
            if (value.length() > MAX_TEXT_CHARS) {
                String hash = "... #" + Integer.toHexString(value.hashCode());
                value = value.substring(0, MAX_TEXT_CHARS - hash.length()) + hash;
            }
        }
    }

    /**
     * What a replica does for the readers of its zone.
     *
     * @param zone empty if it has none
     * @param ready whether its leader may send readers to it
     * @param hasReaders whether some read from it, so that it wants to {@linkplain CommitNotices hear of commits at once}
     */
    public record Reading(String zone, boolean ready, boolean hasReaders) {
        /** Of a replica that tells nothing. */
        public static final Reading NONE = new Reading("", false, false);

        private static final int READY = 1;
        private static final int HAS_READERS = 2;

        private void write(DataOutputStream out) throws IOException {
            out.writeUTF(zone);
            out.writeByte((ready ? READY : 0) | (hasReaders ? HAS_READERS : 0));
        }

        private static Reading read(DataInputStream in) throws IOException {
            String zone = text(in);
            int flags = in.readUnsignedByte();
            return new Reading(zone, (flags & READY) != 0, (flags & HAS_READERS) != 0);
        }
    }

    /** A setting of this node, and the other value that a peer has. */
    public record Difference(Setting own, String theirs) {
        /** A sentence for operators. */
        public String describe(Object peer) {
            return own.key + " is " + own.value + " here and " + theirs + " on " + peer;
        }
    }

    public Introduction {
        settings = List.copyOf(settings);
    }

    /** Of a node that says nothing about readers. */
    public Introduction(
            String release, int minLevel, int maxLevel, long heapBytes, long diskBytes, List<Setting> settings) {
        this(release, minLevel, maxLevel, heapBytes, diskBytes, settings, Reading.NONE);
    }

    public Introduction withReading(Reading other) {
        return new Introduction(release, minLevel, maxLevel, heapBytes, diskBytes, settings, other);
    }

    public boolean tellsRelease() {
        return !release.isEmpty();
    }

    public boolean supports(int level) {
        return minLevel <= level && level <= maxLevel;
    }

    /** Such as "release 0.2.0, feature levels 1 to 2". */
    public String describe() {
        return tellsRelease()
                ? "release " + release + ", feature levels " + minLevel + " to " + maxLevel
                : "a release before 0.2.0, feature level 1";
    }

    /** The settings that both tell, with other values. */
    public List<Difference> differences(Introduction peer) {
        List<Difference> differences = new ArrayList<>();
        for (Setting own : settings) {
            peer.settings.stream()
                    .filter(theirs -> theirs.key.equals(own.key) && !theirs.value.equals(own.value))
                    .findFirst()
                    .ifPresent(theirs -> differences.add(new Difference(own, theirs.value)));
        }
        return differences;
    }

    /** Those of the {@link #differences} that are binding. */
    public List<Difference> conflicts(Introduction peer) {
        return differences(peer).stream()
                .filter(difference -> difference.own.binding)
                .toList();
    }

    void write(DataOutputStream out) throws IOException {
        out.writeUTF(release);
        out.writeShort(minLevel);
        out.writeShort(maxLevel);
        out.writeLong(heapBytes);
        out.writeLong(diskBytes);
        out.writeByte(settings.size());
        for (Setting setting : settings) {
            out.writeBoolean(setting.binding);
            out.writeUTF(setting.key);
            out.writeUTF(setting.value);
        }
        if (!reading.equals(Reading.NONE)) {
            reading.write(out);
        }
    }

    static Introduction read(DataInputStream in) throws IOException {
        String release = text(in);
        int minLevel = in.readUnsignedShort();
        int maxLevel = in.readUnsignedShort();
        long heapBytes = in.readLong();
        long diskBytes = in.readLong();
        List<Setting> settings = new ArrayList<>();
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            boolean binding = in.readBoolean();
            settings.add(new Setting(text(in), text(in), binding));
        }
        Reading reading = in.available() > 0 ? Reading.read(in) : Reading.NONE;
        return new Introduction(release, minLevel, maxLevel, heapBytes, diskBytes, settings, reading);
    }

    /** These texts go into logs and terminals. */
    private static String text(DataInputStream in) throws IOException {
        String text = in.readUTF();
        if (text.length() > MAX_TEXT_CHARS) {
            throw new IOException(
                    "a text of " + text.length() + " characters, at most " + MAX_TEXT_CHARS + " are read");
        }
        return CONTROL.matcher(text).replaceAll("?");
    }
}
