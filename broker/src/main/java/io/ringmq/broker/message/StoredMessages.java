package io.ringmq.broker.message;

import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.RingView;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.transport.PooledBody;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.Frame;
import io.ringmq.store.commitlog.FrameType;
import io.ringmq.store.queue.Boundary;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.RecordReader;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads messages out of the log, with the offsets stamped in that they got when they were applied. Thread-safe. */
public final class StoredMessages {
    /**
     * Bytes between two messages up to which they are read in one go: the headers of a record and of a frame, but not
     * other queues' messages of any size.
     */
    private static final int MAX_GAP_BYTES = 512;

    /** Queue entries looked at to find the queue offset of a message by its store time. */
    private static final int MAX_ENTRIES_SEARCHED = 4096;

    private static final int SEARCH_STEP = 256;

    private final CommitLog log;
    private final RingView view;

    public StoredMessages(CommitLog log, RingView view) {
        this.log = log;
        this.view = view;
    }

    /**
     * The messages one after the other in wire layout, as the body of a pull answer.
     *
     * @throws io.ringmq.store.commitlog.OffsetRemovedException if retention deleted one since its entry was read; the
     *     queue's min offset is behind it then
     */
    public ByteBuffer read(List<QueueEntry> entries) {
        return read(entries, ByteBuffer.allocate(roomFor(entries)));
    }

    /**
     * As {@link #read(List)}, into an empty buffer, which is flipped.
     *
     * @param body has room for the messages at least; with less than {@link #roomFor} it takes more reads
     */
    public ByteBuffer read(List<QueueEntry> entries, ByteBuffer body) {
        int from = 0;
        while (from < entries.size()) {
            int to = endOfRun(entries, from, body.remaining());
            readRun(entries.subList(from, to), body);
            from = to;
        }
        return body.flip();
    }

    /** The bytes of the messages, and of the gaps that are read with them as far as a buffer of a pool has room. */
    public static int roomFor(List<QueueEntry> entries) {
        int size = 0;
        long gaps = 0;
        for (int i = 0; i < entries.size(); i++) {
            size += entries.get(i).sizeBytes();
            gaps += i > 0 && isNear(entries, i) ? gapBefore(entries, i) : 0;
        }
        return Math.max(size, (int) Math.min(size + gaps, PooledBody.MAX_POOLED_BYTES));
    }

    /**
     * The message that starts at this physical offset, in wire layout, also one that waits or waited for its time there;
     * null if no committed message does. Nothing is
     * returned for an offset inside a message, whatever the bytes there look like.
     */
    public @Nullable ByteBuffer at(long physicalOffset) {
        Frame frame = physicalOffset < 0 ? null : log.frameContaining(physicalOffset);
        if (frame == null || frame.type() != FrameType.DATA || frame.index() > view.appliedIndex()) {
            return null;
        }
        RecordReader records = new RecordReader(frame.body());
        while (records.next()) {
            boolean timed = records.type() == RecordType.TIMED_MESSAGE;
            int position = timed ? RecordType.TIMED_MESSAGE_POSITION : 0;
            long start = frame.bodyOffset() + records.payloadPosition() + position;
            if (start == physicalOffset) {
                return timed || RecordType.isMessage(records.type())
                        ? stamped(records.payload().position(position), physicalOffset)
                        : null;
            }
            if (start > physicalOffset) {
                return null;
            }
        }
        return null;
    }

    private ByteBuffer stamped(ByteBuffer payload, long physicalOffset) {
        ByteBuffer message =
                ByteBuffer.allocate(payload.remaining()).put(payload).flip();
        MessageLayout.stampOffsets(message, 0, queueOffset(message, physicalOffset), physicalOffset);
        return message;
    }

    /** The log does not tell queue offsets; the queue index does, searched by store time. 0 if it is not there. */
    private long queueOffset(ByteBuffer message, long physicalOffset) {
        String topic = MessageLayout.topic(message, 0);
        int queueId = MessageLayout.queueId(message, 0);
        long offset =
                view.offsetByTimestamp(topic, queueId, MessageLayout.storeTimestampMs(message, 0), Boundary.LOWER);
        for (int searched = 0; searched < MAX_ENTRIES_SEARCHED; searched += SEARCH_STEP) {
            List<QueueEntry> entries = view.read(topic, queueId, offset + searched, SEARCH_STEP);
            for (QueueEntry entry : entries) {
                if (entry.physicalOffset() == physicalOffset) {
                    return entry.queueOffset();
                }
            }
            if (entries.size() < SEARCH_STEP) {
                return 0;
            }
        }
        return 0;
    }

    private static int endOfRun(List<QueueEntry> entries, int from, int roomBytes) {
        int to = from + 1;
        while (to < entries.size() && isNear(entries, to) && span(entries.get(from), entries.get(to)) <= roomBytes) {
            to++;
        }
        return to;
    }

    private static long gapBefore(List<QueueEntry> entries, int index) {
        QueueEntry before = entries.get(index - 1);
        return entries.get(index).physicalOffset() - before.physicalOffset() - before.sizeBytes();
    }

    private static boolean isNear(List<QueueEntry> entries, int index) {
        long gap = gapBefore(entries, index);
        return gap >= 0 && gap <= MAX_GAP_BYTES;
    }

    private static long span(QueueEntry first, QueueEntry last) {
        return last.physicalOffset() + last.sizeBytes() - first.physicalOffset();
    }

    /** Reads the messages with their gaps to where they belong, and closes the gaps there. */
    private void readRun(List<QueueEntry> run, ByteBuffer body) {
        QueueEntry first = run.get(0);
        int runStart = body.position();
        log.readFully(first.physicalOffset(), body.slice(runStart, (int) span(first, run.get(run.size() - 1))));
        for (QueueEntry entry : run) {
            int start = body.position();
            int readTo = runStart + (int) (entry.physicalOffset() - first.physicalOffset());
            if (readTo != start) {
                body.put(start, body, readTo, entry.sizeBytes());
            }
            body.position(start + entry.sizeBytes());
            MessageLayout.stampOffsets(body, start, entry.queueOffset(), entry.physicalOffset());
        }
    }
}
