package io.ringmq.store.commitlog;

import io.ringmq.store.disk.Disk;
import io.ringmq.store.disk.DiskFile;
import io.ringmq.store.disk.NumberedFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The segment files {@code commitlog/<20-digit base offset>}. Readers may run concurrently with the one thread that
 * writes, creates and deletes. A reader whose segment is deleted sees it as absent.
 */
final class SegmentSet implements AutoCloseable {
    static final String DIRECTORY = "commitlog";
    private static final int ZEROS_BYTES = 1 << 16;

    private final Disk disk;
    private final SegmentLayout layout;
    private final ConcurrentNavigableMap<Long, Segment> segments = new ConcurrentSkipListMap<>();

    private SegmentSet(Disk disk, SegmentLayout layout) {
        this.disk = disk;
        this.layout = layout;
    }

    static SegmentSet open(Disk disk, SegmentLayout layout) throws IOException {
        disk.createDirectories(DIRECTORY);
        // A process that died may have created a file without making its name durable.
        disk.syncDirectory(DIRECTORY);
        SegmentSet set = new SegmentSet(disk, layout);
        for (long base : NumberedFiles.list(disk, DIRECTORY, SegmentSet::warnOfUnknownFile)) {
            DiskFile file = disk.open(name(base));
            set.segments.put(base, new Segment(base, file, file.size()));
        }
        return set;
    }

    private static void warnOfUnknownFile(String name) {
        LoggerFactory.getLogger(SegmentSet.class).warn("{}/{} is not a log segment and is ignored", DIRECTORY, name);
    }

    SegmentLayout layout() {
        return layout;
    }

    long usableBytes() throws IOException {
        return disk.usableBytes();
    }

    static String name(long baseOffset) {
        return DIRECTORY + "/" + NumberedFiles.name(baseOffset);
    }

    /** Returns the base offsets of all segments in ascending order. */
    List<Long> bases() {
        return List.copyOf(segments.keySet());
    }

    /** Returns descriptions of all segments on disk, in ascending order. */
    List<LogSegment> describe() {
        return segments.values().stream().map(this::describe).toList();
    }

    private LogSegment describe(Segment segment) {
        long base = segment.baseOffset();
        try {
            long modifiedMs = disk.lastModifiedMs(name(base));
            return new LogSegment(
                    base, base + layout.segmentBytes(), segment.file().size(), modifiedMs);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the attributes of " + name(base), e);
        }
    }

    /** Returns the segment that holds the byte at this offset, or null if it is absent. */
    @Nullable
    Segment segmentAt(long offset) {
        return segments.get(layout.baseOf(offset));
    }

    /** Returns the segment that holds the byte at this offset, which must exist. */
    Segment requireSegmentAt(long offset) {
        Segment segment = segmentAt(offset);
        if (segment == null) {
            throw new IllegalStateException("No segment holds offset " + offset);
        }
        return segment;
    }

    /** Returns the segment with this base. If it is absent, it is created empty and its name is made durable. */
    Segment create(long baseOffset) throws IOException {
        Segment existing = segments.get(baseOffset);
        if (existing != null) {
            return existing;
        }
        Segment segment = new Segment(baseOffset, disk.open(name(baseOffset)), 0);
        disk.syncDirectory(DIRECTORY);
        segments.put(baseOffset, segment);
        return segment;
    }

    /** Fills {@code dst} from {@code offset}, within one segment. Returns false if these bytes do not exist. */
    boolean read(long offset, ByteBuffer dst) throws IOException {
        Segment segment = segmentAt(offset);
        if (segment == null || dst.remaining() > layout.remainingInSegment(offset)) {
            return false;
        }
        try {
            return ReadFully.read(segment.file(), dst, offset - segment.baseOffset());
        } catch (IOException e) {
            if (segments.get(segment.baseOffset()) != segment) {
                return false;
            }
            throw e;
        }
    }

    /** Returns the intact frame header at this offset, or null if there is none. */
    @Nullable
    FrameHeader headerAt(long offset) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(FrameHeader.BYTES);
        return read(offset, bytes) ? FrameHeader.decode(bytes.flip(), offset) : null;
    }

    /** Returns the offset of the frame that follows {@code previous}, skipping any filler that is stored there. */
    long offsetAfter(ChainPoint previous) throws IOException {
        long offset = previous.endOffset();
        long remainingBytes = layout.remainingInSegment(offset);
        FrameHeader header = remainingBytes < FrameHeader.BYTES ? null : headerAt(offset);
        boolean padded = header != null
                && header.type() == FrameType.PAD
                && header.frameBytes() == remainingBytes
                && header.chainsTo(previous);
        return padded || remainingBytes < FrameHeader.BYTES ? offset + remainingBytes : offset;
    }

    /** Returns the header of the entry that follows {@code previous}, or null if there is no intact one. */
    @Nullable
    FrameHeader headerAfter(ChainPoint previous) throws IOException {
        FrameHeader header = headerAt(offsetAfter(previous));
        return header != null
                        && header.continues(previous)
                        && layout.place(previous.endOffset(), header.frameBytes()) == header.offset()
                ? header
                : null;
    }

    /** Returns whether the frame's body matches its header's checksum. */
    boolean bodyIntact(FrameHeader header) throws IOException {
        ByteBuffer body = ByteBuffer.allocate(header.bodyBytes());
        return read(header.offset() + FrameHeader.BYTES, body) && FrameHeader.bodyCrc(body.flip()) == header.bodyCrc();
    }

    /** Makes what was written to the segment that holds this offset durable. */
    void force(long offset) throws IOException {
        requireSegmentAt(offset).file().force();
    }

    /**
     * Writes zeros over {@code [from, to)}, from back to front, without forcing them. The range must lie within one
     * segment.
     */
    void zero(long from, long to) throws IOException {
        Segment segment = requireSegmentAt(from);
        ByteBuffer zeros = ByteBuffer.allocate((int) Math.min(ZEROS_BYTES, to - from));
        long end = to;
        while (end > from) {
            long start = Math.max(from, end - zeros.capacity());
            zeros.clear().limit((int) (end - start));
            segment.file().write(new ByteBuffer[] {zeros}, start - segment.baseOffset());
            end = start;
        }
    }

    /**
     * Writes zeros over {@code [from, to)}, starting with the last segment. Each segment is forced before the preceding
     * one is written.
     */
    void zeroBackwards(long from, long to) throws IOException {
        long end = to;
        while (end > from) {
            long start = Math.max(from, layout.baseOf(end - 1));
            zero(start, end);
            force(start);
            end = start;
        }
    }

    /** Durably deletes the segments with a base in {@code [fromBase, toBase)}, lowest first. */
    void delete(long fromBase, long toBase) throws IOException {
        Map<Long, Segment> toDelete = segments.subMap(fromBase, toBase);
        if (toDelete.isEmpty()) {
            return;
        }
        for (Segment segment : List.copyOf(toDelete.values())) {
            segments.remove(segment.baseOffset());
            disk.delete(name(segment.baseOffset()));
            segment.file().close();
        }
        disk.syncDirectory(DIRECTORY);
    }

    @Override
    public void close() throws IOException {
        for (Segment segment : segments.values()) {
            segment.file().close();
        }
    }
}
