package io.ringmq.broker.message;

import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.RingView;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.transport.PooledBody;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.CorruptLogException;
import io.ringmq.store.commitlog.Frame;
import io.ringmq.store.commitlog.FrameType;
import io.ringmq.store.commitlog.OffsetRemovedException;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.RecordCheck;
import io.ringmq.store.record.RecordFormat;
import io.ringmq.store.record.RecordReader;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads messages out of the log, with the offsets stamped in that they got when they were applied. Each is verified against
 * the checksum of its record; one that is damaged is repaired from another replica and read again. Thread-safe. Calls wait
 * for the disk, and up to three seconds for a repair, so they are not for event loops. The entry of a row brings its
 * message along.
 */
public final class StoredMessages {
    private static final Logger LOG = LoggerFactory.getLogger(StoredMessages.class);

    /**
     * Bytes between two messages up to which they are read in one go: the headers of a record and of a frame, but not
     * other queues' messages of any size.
     */
    private static final int MAX_GAP_BYTES = 512;

    /** In the payload of TIMED_MESSAGE, behind its version. */
    private static final int DUE_POSITION = 1;

    private final CommitLog log;
    private final RingView view;
    private final LongPredicate repair;
    private final Presence presence;

    /** The timed messages of the state. */
    @FunctionalInterface
    public interface Waiting {
        /** Whether the message that lies at a physical offset still waits for this time. */
        boolean waitsAt(String topic, long physicalOffset, long dueMs);
    }

    /** For a log without other replicas. */
    public StoredMessages(CommitLog log, RingView view) {
        this(log, view, offset -> false);
    }

    /** For a log in which no timed message was recalled. */
    public StoredMessages(CommitLog log, RingView view, LongPredicate repair) {
        this(log, view, repair, (topic, physicalOffset, dueMs) -> true);
    }

    /**
     * For a log that other replicas have, too.
     *
     * @param repair tells within a short time whether the damaged place at a physical offset is sound again
     */
    public StoredMessages(CommitLog log, RingView view, LongPredicate repair, Waiting timers) {
        presence = new Presence(view, timers);
        this.log = log;
        this.view = view;
        this.repair = repair;
    }

    /**
     * The messages one after the other in wire layout, as the body of a pull answer; the first is at index 0.
     *
     * @throws OffsetRemovedException if retention deleted one since its entry was read; the
     *     queue's first offset in the log is behind it then
     * @throws DamagedMessageException if there is no sound copy of one for now
     */
    public ByteBuffer read(List<QueueEntry> entries) {
        return read(entries, ByteBuffer.allocate(roomFor(entries))).slice();
    }

    /**
     * As {@link #read(List)}, into an empty buffer. The messages are between its position, which is not 0, and its limit.
     *
     * @param body has room for the messages and the header of one record at least; with less than {@link #roomFor} it takes
     *     more reads
     */
    public ByteBuffer read(List<QueueEntry> entries, ByteBuffer body) {
        RecordCheck check = new RecordCheck(body);
        body.position(RecordFormat.HEADER_BYTES);
        int from = 0;
        while (from < entries.size()) {
            ByteBuffer row = entries.get(from).row();
            if (row != null) {
                body.put(row.duplicate());
                from++;
                continue;
            }
            int to = endOfRun(entries, from, body.remaining());
            List<QueueEntry> run = entries.subList(from, to);
            try {
                readRun(run, body, check);
            } catch (CorruptLogException e) {
                var unused = afterRepair(e, () -> readRun(run, body, check));
            }
            from = to;
        }
        return body.flip().position(RecordFormat.HEADER_BYTES);
    }

    /**
     * The bytes of the messages and of the header of the first one's record, and of the gaps that are read with them as far
     * as a buffer of a pool has room.
     */
    public static int roomFor(List<QueueEntry> entries) {
        int size = RecordFormat.HEADER_BYTES;
        long gaps = 0;
        for (int i = 0; i < entries.size(); i++) {
            size += entries.get(i).sizeBytes();
            gaps += i > 0 && isNear(entries, i) ? gapBefore(entries, i) : 0;
        }
        return Math.max(size, (int) Math.min(size + gaps, PooledBody.MAX_POOLED_BYTES));
    }

    /** Reads again for as long as each damaged place that turns up is repaired. */
    private <T extends @Nullable Object> T afterRepair(CorruptLogException first, Supplier<T> read) {
        Set<Long> tried = new HashSet<>();
        CorruptLogException damage = first;
        while (damage.offset() != CorruptLogException.NOWHERE
                && tried.add(damage.offset())
                && repair.test(damage.offset())) {
            try {
                return read.get();
            } catch (CorruptLogException e) {
                damage = e;
            }
        }
        log.damage().refused();
        throw new DamagedMessageException(damage);
    }

    /**
     * The entry of the log that holds this byte, verified; null if none does.
     *
     * @throws DamagedMessageException if there is no sound copy of it for now
     */
    private @Nullable Frame frameContaining(long physicalOffset) {
        try {
            return log.frameContaining(physicalOffset);
        } catch (CorruptLogException e) {
            return this.<@Nullable Frame>afterRepair(e, () -> log.frameContaining(physicalOffset));
        }
    }

    /**
     * The message that starts at this physical offset, in wire layout, also one that waits or waited for its time there;
     * null if no committed message does, or it was recalled, or its topic was deleted. Nothing is returned for an offset
     * inside a message, whatever the bytes there look like.
     *
     * @throws DamagedMessageException if there is no sound copy of what lies there for now
     */
    public @Nullable ByteBuffer at(long physicalOffset) {
        Frame frame = physicalOffset < 0 ? null : frameContaining(physicalOffset);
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
                        ? present(records.payload(), timed, physicalOffset)
                        : null;
            }
            if (start > physicalOffset) {
                return null;
            }
        }
        return null;
    }

    /**
     * As {@link #at(long)}, and if the log has lost that place, the row of a compacted topic whose message began there.
     *
     * @param topic where to look for a row; null if the caller does not know it
     */
    public @Nullable ByteBuffer at(@Nullable String topic, long physicalOffset) {
        ByteBuffer logged = at(physicalOffset);
        QueueEntry row = logged == null && topic != null ? view.rowAt(topic, physicalOffset) : null;
        return row == null ? logged : row.row();
    }

    /**
     * The message at an offset of a queue, in wire layout; null if retention or compaction has removed it.
     *
     * @throws DamagedMessageException if there is no sound copy of it for now
     */
    public @Nullable ByteBuffer inQueue(String topic, int queueId, long offset) {
        while (true) {
            List<QueueEntry> entry = view.read(topic, queueId, offset, 1);
            try {
                return entry.isEmpty() || entry.get(0).queueOffset() != offset ? null : read(entry);
            } catch (OffsetRemovedException e) {
                LOG.debug("message {} in queue {} of {} has just left the log", offset, queueId, topic, e);
            }
        }
    }

    private @Nullable ByteBuffer present(ByteBuffer payload, boolean timed, long physicalOffset) {
        long dueMs = timed ? payload.getLong(DUE_POSITION) : 0;
        payload.position(timed ? RecordType.TIMED_MESSAGE_POSITION : 0);
        ByteBuffer message =
                ByteBuffer.allocate(payload.remaining()).put(payload).flip();
        long queueOffset =
                timed ? presence.ofTimed(message, physicalOffset, dueMs) : presence.of(message, physicalOffset);
        if (queueOffset == Presence.GONE) {
            return null;
        }
        MessageLayout.stampOffsets(message, 0, queueOffset, physicalOffset);
        return message;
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
        return gap >= 0
                && gap <= MAX_GAP_BYTES
                && !entries.get(index - 1).isRow()
                && !entries.get(index).isRow();
    }

    private static long span(QueueEntry first, QueueEntry last) {
        return last.physicalOffset() + last.sizeBytes() - first.physicalOffset();
    }

    /**
     * Reads the messages with their gaps to where they belong, and closes the gaps there. The header of the first record comes
     * with the same read and lies over the end of what the buffer holds until it is checked, so no message is moved for it.
     *
     * @throws CorruptLogException if one is damaged; the position of the buffer and all in front of it are as before
     */
    private ByteBuffer readRun(List<QueueEntry> run, ByteBuffer body, RecordCheck check) {
        QueueEntry first = run.get(0);
        int runStart = body.position();
        int headerStart = runStart - RecordFormat.HEADER_BYTES;
        long covered = body.getLong(headerStart);
        int coveredRest = body.getInt(headerStart + Long.BYTES);
        try {
            int bytes = RecordFormat.HEADER_BYTES + (int) span(first, run.get(run.size() - 1));
            log.readFully(first.physicalOffset() - RecordFormat.HEADER_BYTES, body.slice(headerStart, bytes));
            for (QueueEntry entry : run) {
                if (!check.isIntact(
                        runStart + (int) (entry.physicalOffset() - first.physicalOffset()), entry.sizeBytes())) {
                    throw log.damagedAt(entry.physicalOffset());
                }
            }
        } finally {
            body.putLong(headerStart, covered).putInt(headerStart + Long.BYTES, coveredRest);
        }
        for (QueueEntry entry : run) {
            int start = body.position();
            int readTo = runStart + (int) (entry.physicalOffset() - first.physicalOffset());
            if (readTo != start) {
                body.put(start, body, readTo, entry.sizeBytes());
            }
            body.position(start + entry.sizeBytes());
            MessageLayout.stampOffsets(body, start, entry.queueOffset(), entry.physicalOffset());
        }
        return body;
    }
}
