package io.ringmq.raft.install;

import com.google.protobuf.ByteString;
import io.ringmq.raft.snapshot.Manifest;
import io.ringmq.raft.snapshot.SnapshotException;
import io.ringmq.store.commitlog.ChainPoint;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * The response to the first request of a copy, which describes what a replica can serve.
 *
 * <pre>
 *  offset  size  field (big-endian)
 *  0       1     version, 1
 *  1       8     session, to be sent with all further requests
 *  9       28    the position before the first entry on its disk: index 8, term 8, header CRC 4, end offset 8
 *  37      ..    the manifest of its newest snapshot, as in its file
 * </pre>
 *
 * <p>The requests of a copy are JRaft's GetFile messages, whose fields are used as follows:
 *
 * <pre>
 *  filename             reader_id  offset       count     response
 *  GROUP/open           0          0            0         this offer; the session begins
 *  GROUP/log            session    first index  at most   complete frames from this entry on; eof: up to the snapshot's
 *  GROUP/state/NAME     session    byte         at most   part of a file of the snapshot; eof: up to its end
 *  GROUP/damaged        session    0            0         checksum mismatch in the copy: verify the snapshot
 *  GROUP/damaged/NAME   session    0            0         verify this pack; eof: it is intact
 *  GROUP/release        session    0            0         the session needs no log; only if the snapshot has packs
 *  GROUP/close          session    0            0         the session ends
 *  GROUP/entries        0          first index  at most   complete frames from this entry on; needs no session
 * </pre>
 *
 * <p>The field read_size of a response is the pause in milliseconds that the source asks for before the next request.
 *
 * @param session the session id
 * @param logStart the position before the first entry on disk
 * @param manifest the manifest of the snapshot, up to which entries are served
 */
record CopyOffer(long session, ChainPoint logStart, Manifest manifest) {

    static final String OPEN = "open";
    static final String LOG = "log";
    static final String STATE = "state/";
    static final String DAMAGED = "damaged";
    static final String DAMAGED_PACK = "damaged/";
    static final String RELEASE = "release";
    static final String CLOSE = "close";
    static final String ENTRIES = "entries";

    private static final byte VERSION = 1;
    private static final int FIXED_BYTES = 37;

    ByteString encode() {
        byte[] text = manifest.encode();
        ByteBuffer bytes = ByteBuffer.allocate(FIXED_BYTES + text.length);
        bytes.put(VERSION).putLong(session);
        bytes.putLong(logStart.index()).putLong(logStart.term());
        bytes.putInt(logStart.headerCrc()).putLong(logStart.endOffset());
        return ByteString.copyFrom(bytes.put(text).flip());
    }

    /**
     * Decodes an offer.
     *
     * @throws SnapshotException if the bytes are not a valid offer
     */
    static CopyOffer decode(ByteBuffer bytes) {
        try {
            byte version = bytes.get();
            if (version != VERSION) {
                throw new SnapshotException("the offer has version " + version + ", this release reads " + VERSION);
            }
            long session = bytes.getLong();
            ChainPoint start = new ChainPoint(bytes.getLong(), bytes.getLong(), bytes.getInt(), bytes.getLong());
            byte[] text = new byte[bytes.remaining()];
            bytes.get(text);
            return new CopyOffer(session, start, Manifest.decode(text));
        } catch (BufferUnderflowException e) {
            throw new SnapshotException("the offer is cut short", e);
        }
    }
}
