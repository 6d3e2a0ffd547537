package io.ringmq.raft.rpc;

import com.github.luben.zstd.util.Native;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which connections of a process compress, and what they have sent. Bytes cost money between zones and nothing within one, so a
 * connection compresses if its ends name different zones in their {@linkplain HelloExchange hellos}. Thread-safe.
 */
public final class ZoneCompression {
    private static final Logger LOG = LoggerFactory.getLogger(ZoneCompression.class);
    private static final int MARKS = 255;

    /** Of a node without a zone, and of one whose release does not compress. */
    private static final byte NO_MARK = 0;

    private final byte mark;
    private final LongAdder plainBytes = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();

    private ZoneCompression(byte mark) {
        this.mark = mark;
    }

    /** For a node in a zone; with an empty name nothing is compressed, in either direction. */
    public static ZoneCompression in(String zone) {
        return new ZoneCompression(zone.isEmpty() || !loads() ? NO_MARK : markOf(zone));
    }

    /** Names that differ in one letter or digit never share a mark. With {@link String#hashCode}, which overflows, they may. */
    private static byte markOf(String zone) {
        return (byte) (1 + zone.chars().reduce(0, (hash, letter) -> (31 * hash + letter) % MARKS));
    }

    private static boolean loads() {
        try {
            Native.load();
            return true;
        } catch (LinkageError e) {
            LOG.warn("Replication is not compressed: Zstandard does not load from java.io.tmpdir: {}", e.toString());
            return false;
        }
    }

    byte mark() {
        return mark;
    }

    /** For one connection, which closes it. */
    FrameCompressor forConnection(Lane lane, byte peerMark) {
        boolean pays = lane != Lane.CONTROL && mark != NO_MARK && peerMark != NO_MARK && mark != peerMark;
        return new FrameCompressor(pays, (plain, sent) -> {
            plainBytes.add(plain);
            sentBytes.add(sent);
        });
    }

    /** The bytes of all frames that were sent to other nodes, before compression. */
    public long plainBytes() {
        return plainBytes.sum();
    }

    /** The same as they were sent. */
    public long sentBytes() {
        return sentBytes.sum();
    }
}
