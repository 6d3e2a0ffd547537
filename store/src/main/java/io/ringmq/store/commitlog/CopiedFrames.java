package io.ringmq.store.commitlog;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Accepts frames that {@link CommitLog#frames} of another replica returned, and verifies that they continue the local
 * log. It checks their checksums, their chain and their physical offsets. Not thread-safe.
 */
public final class CopiedFrames {
    /** The bytes that {@link #link} needs. */
    public static final int HEADER_BYTES = FrameHeader.BYTES;

    private final SegmentLayout layout;
    private ChainPoint end;

    /**
     * Creates a verifier.
     *
     * @param segmentBytes the segment size, which is the same on all replicas
     * @param start the position that the first frame must follow
     */
    public CopiedFrames(long segmentBytes, ChainPoint start) {
        this.layout = new SegmentLayout(segmentBytes);
        this.end = start;
    }

    /** Returns the unverified physical offset of the first frame on the source replica. */
    public static long offset(ByteBuffer frames) {
        return frames.getLong(frames.position() + FrameHeader.OFFSET_POSITION);
    }

    /**
     * Returns the entries of frames that the local log has returned and therefore verified. Their bodies are views of
     * the buffer.
     */
    public static List<Frame> entries(ByteBuffer frames) {
        List<Frame> entries = new ArrayList<>();
        ByteBuffer rest = frames.asReadOnlyBuffer();
        ByteBuffer headers = frames.duplicate();
        while (headers.hasRemaining()) {
            FrameHeader header = Objects.requireNonNull(decodeAtStatedOffset(headers));
            entries.add(header.toFrame(rest.slice(headers.position() + FrameHeader.BYTES, header.bodyBytes())));
            headers.position(headers.position() + header.frameBytes());
        }
        return entries;
    }

    /**
     * The place of a frame in its log.
     *
     * @param previous the position that the frame follows, with the frame's own offset
     */
    public record Link(ChainPoint previous, ChainPoint end) {
        public int frameBytes() {
            return (int) (end.endOffset() - previous.endOffset());
        }
    }

    /** Returns the place that the first header states, or null if the buffer does not begin with an intact header. */
    public static @Nullable Link link(ByteBuffer frames) {
        FrameHeader header = decodeAtStatedOffset(frames);
        return header == null
                ? null
                : new Link(
                        new ChainPoint(
                                header.index() - 1, header.previousTerm(), header.previousHeaderCrc(), header.offset()),
                        header.toPoint());
    }

    /** Returns the first header if it is intact, accepting whatever offset it states. */
    static @Nullable FrameHeader decodeAtStatedOffset(ByteBuffer frames) {
        return frames.remaining() < FrameHeader.BYTES ? null : FrameHeader.decode(frames, offset(frames));
    }

    /** Returns the position after the last accepted frame. */
    public ChainPoint end() {
        return end;
    }

    /**
     * Verifies frames and returns their entries, whose bodies are views of the buffer.
     *
     * @throws CorruptLogException if a frame is damaged, truncated or does not continue the previous one; {@link
     *     #end()} is then unchanged
     */
    public List<FrameInput> accept(ByteBuffer frames) {
        List<FrameInput> entries = new ArrayList<>();
        ByteBuffer rest = frames.slice();
        ChainPoint at = end;
        while (rest.hasRemaining()) {
            FrameHeader header = header(rest, at);
            ByteBuffer body = rest.slice(rest.position() + FrameHeader.BYTES, header.bodyBytes());
            if (FrameHeader.bodyCrc(body) != header.bodyCrc()) {
                throw damaged(at);
            }
            entries.add(new FrameInput(header.index(), header.term(), header.type(), header.recordCount(), body));
            rest.position(rest.position() + header.frameBytes());
            at = header.toPoint();
        }
        end = at;
        return entries;
    }

    private FrameHeader header(ByteBuffer bytes, ChainPoint previous) {
        if (bytes.remaining() < FrameHeader.BYTES) {
            throw damaged(previous);
        }
        // A frame's offset depends on its length, and its checksum depends on its offset.
        int frameBytes = bytes.getInt(bytes.position() + Integer.BYTES);
        FrameHeader header = frameBytes < FrameHeader.BYTES || frameBytes > bytes.remaining()
                ? null
                : FrameHeader.decode(bytes, layout.place(previous.endOffset(), frameBytes));
        if (header == null || !header.continues(previous)) {
            throw damaged(previous);
        }
        return header;
    }

    private static CorruptLogException damaged(ChainPoint previous) {
        return new CorruptLogException("The copied frame of entry " + (previous.index() + 1)
                + " is damaged or does not continue the log, which ends at physical offset " + previous.endOffset());
    }
}
