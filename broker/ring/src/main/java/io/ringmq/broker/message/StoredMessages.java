package io.ringmq.broker.message;

import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.state.LocalPacks;
import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.RingView;
import io.ringmq.remoting.message.MalformedMessageException;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.transport.PooledBody;
import io.ringmq.store.commitlog.ByteSource;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.CorruptLogException;
import io.ringmq.store.commitlog.Frame;
import io.ringmq.store.commitlog.FrameType;
import io.ringmq.store.commitlog.OffsetRemovedException;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.RecordFormat;
import io.ringmq.store.record.RecordReader;
import io.ringmq.store.record.RecordVerifier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads messages from the log and stamps them with the offsets that they were assigned when applied. Every message is
 * verified against its record's checksum; a damaged message is repaired from another replica and read again. An index
 * entry of a row carries its message, and a message before the start of the log is in a {@linkplain LocalPacks pack}. Thread-safe. Calls block on disk I/O, and for up
 * to three seconds on a repair, so they must not run on an event loop.
 */
public final class StoredMessages {
    private static final Logger LOG = LoggerFactory.getLogger(StoredMessages.class);

    /**
     * The largest gap between two messages that are still fetched with one read. It covers the headers of a record and
     * a frame, but not sizable messages of other queues.
     */
    private static final int MAX_GAP_BYTES = 512;

    /**
     * Messages are {@linkplain CommitLog#scattered scattered} if they need this many reads, which lie at most this far apart on average.
     * Otherwise system calls cost less than checking and mapping the pages in between.
     */
    private static final int MIN_SCATTERED_READS = 4;

    private static final int MAX_SCATTERED_STRIDE_BYTES = 32 << 10;

    /** A larger message is read with its entry, so that an imitated size cannot cause a large read. */
    private static final int MAX_PROBED_BYTES = 64 << 10;

    /** The position of the due time in the payload of TIMED_MESSAGE, after the version. */
    private static final int DUE_POSITION = 1;

    private final CommitLog log;
    private final RingView view;
    private final LongPredicate repair;
    private final MessageLiveness liveness;

    /** The pending timed messages in the state. */
    @FunctionalInterface
    public interface PendingTimers {
        /** Returns whether the message at a physical offset is still pending with this due time. */
        boolean waitsAt(String topic, long physicalOffset, long dueMs);
    }

    /** Creates a reader for a log that has no other replicas. */
    public StoredMessages(CommitLog log, RingView view) {
        this(log, view, offset -> false);
    }

    /** Creates a reader for a log in which no timed message was recalled. */
    public StoredMessages(CommitLog log, RingView view, LongPredicate repair) {
        this(log, view, repair, (topic, physicalOffset, dueMs) -> true);
    }

    /**
     * Creates a reader for a replicated log.
     *
     * @param repair attempts to repair the damage at a physical offset, and returns within a short time whether it
     *     succeeded
     */
    public StoredMessages(CommitLog log, RingView view, LongPredicate repair, PendingTimers timers) {
        liveness = new MessageLiveness(view, timers);
        this.log = log;
        this.view = view;
        this.repair = repair;
    }

    /**
     * Returns the messages concatenated in wire layout, as in the body of a pull response. The first starts at index 0.
     *
     * @throws OffsetRemovedException if retention deleted a message after its entry was read; the queue's first offset
     *     in the log is then past it
     * @throws DamagedMessageException if no intact copy of a message is currently available
     */
    public ByteBuffer read(List<QueueEntry> entries) {
        return read(entries, ByteBuffer.allocate(bufferSizeFor(entries))).slice();
    }

    /**
     * Like {@link #read(List)}, but reads into an empty buffer. The messages lie between the buffer's position, which
     * is not 0, and its limit.
     *
     * @param body a buffer that holds at least the messages and one record header; a buffer smaller than {@link
     *     #bufferSizeFor} needs more reads
     */
    public ByteBuffer read(List<QueueEntry> entries, ByteBuffer body) {
        Reading reading = new Reading(new RecordVerifier(body), sourceOf(entries));
        body.position(RecordFormat.HEADER_BYTES);
        int from = 0;
        while (from < entries.size()) {
            ByteBuffer row = entries.get(from).row();
            if (row != null) {
                body.put(row.duplicate());
                from++;
                continue;
            }
            if (isMoved(entries.get(from).physicalOffset())) {
                reading.source = log::readFully;
                from = readMoved(entries, from, body);
            } else {
                from = readLogged(entries, from, body, reading);
            }
        }
        return body.flip().position(RecordFormat.HEADER_BYTES);
    }

    /** The state of one read. Before any wait it changes to plain reads, because its range may leave the page cache meanwhile. */
    private static final class Reading {

        final RecordVerifier check;
        ByteSource source;

        Reading(RecordVerifier check, ByteSource source) {
            this.check = check;
            this.source = source;
        }
    }

    private ByteSource sourceOf(List<QueueEntry> entries) {
        int reads = 1;
        for (int i = 1; i < entries.size(); i++) {
            reads += isNear(entries, i) || entries.get(i).isRow() ? 0 : 1;
        }
        long bytes = reads < MIN_SCATTERED_READS ? 0 : span(entries.getFirst(), entries.getLast());
        if (bytes <= 0 || bytes > (long) reads * MAX_SCATTERED_STRIDE_BYTES) {
            return log::readFully;
        }
        long start = entries.getFirst().physicalOffset();
        return log.scattered(start - RecordFormat.HEADER_BYTES, start + bytes);
    }

    /** Reads a run of messages from the log, and returns the index after it. That is the same index if they have just been moved. */
    private int readLogged(List<QueueEntry> entries, int from, ByteBuffer body, Reading reading) {
        int to = endOfRun(entries, from, body.remaining());
        List<QueueEntry> run = entries.subList(from, to);
        try {
            try {
                readRun(run, body, reading);
            } catch (CorruptLogException e) {
                reading.source = log::readFully;
                var _ = afterRepair(e, () -> readRun(run, body, reading));
            }
            return to;
        } catch (OffsetRemovedException e) {
            if (!isMoved(run.get(0).physicalOffset())) {
                throw e;
            }
            return from;
        } catch (UncheckedIOException e) {
            throw refusalIfClosed(e);
        }
    }

    /** Returns whether a position has left the log, and lies in the range that the packs cover. */
    private boolean isMoved(long physicalOffset) {
        LocalPacks packs = view.packs();
        long start = log.startOffset();
        return physicalOffset < start && packs != null && physicalOffset >= packs.firstPosition(start);
    }

    /** Reads messages from the packs as long as they are there, and returns the index after them. */
    private int readMoved(List<QueueEntry> entries, int from, ByteBuffer body) {
        LocalPacks packs = Objects.requireNonNull(view.packs());
        int next = from;
        long position = entries.get(from).physicalOffset();
        try (LocalPacks.Reader reader = packs.reader()) {
            do {
                position = entries.get(next).physicalOffset();
                ByteBuffer message = reader.message(position);
                if (message == null || message.remaining() != entries.get(next).sizeBytes()) {
                    throw new IOException("no pack has the message");
                }
                body.put(message);
                next++;
            } while (next < entries.size()
                    && !entries.get(next).isRow()
                    && isMoved(entries.get(next).physicalOffset()));
            return next;
        } catch (IOException e) {
            throw damagedPack(packs, position, e);
        }
    }

    private DamagedMessageException damagedPack(LocalPacks packs, long position, IOException cause) {
        packs.suspect(position);
        log.damage().recordRefusedRead();
        return new DamagedMessageException(position, cause);
    }

    private @Nullable ByteBuffer movedAt(long physicalOffset) {
        LocalPacks packs = Objects.requireNonNull(view.packs());
        try (LocalPacks.Reader reader = packs.reader()) {
            ByteBuffer message = reader.message(physicalOffset);
            return message == null ? null : ifLive(message, false, physicalOffset);
        } catch (IOException e) {
            throw damagedPack(packs, physicalOffset, e);
        }
    }

    /**
     * Returns the buffer size for the messages and the first record's header, plus the gaps that are read with them as
     * far as they fit into a pooled buffer.
     */
    public static int bufferSizeFor(List<QueueEntry> entries) {
        int size = RecordFormat.HEADER_BYTES;
        long gaps = 0;
        for (int i = 0; i < entries.size(); i++) {
            size += entries.get(i).sizeBytes();
            gaps += i > 0 && isNear(entries, i) ? gapBefore(entries, i) : 0;
        }
        return Math.max(size, (int) Math.min(size + gaps, PooledBody.MAX_POOLED_BYTES));
    }

    /** Retries a read for as long as each damaged position that it encounters is repaired. */
    private <T extends @Nullable Object> T afterRepair(CorruptLogException first, Supplier<T> read) {
        Set<Long> tried = new HashSet<>();
        CorruptLogException damage = first;
        while (damage.offset() != CorruptLogException.NO_OFFSET
                && tried.add(damage.offset())
                && repair.test(damage.offset())) {
            try {
                return read.get();
            } catch (CorruptLogException e) {
                damage = e;
            }
        }
        log.damage().recordRefusedRead();
        throw new DamagedMessageException(damage);
    }

    /**
     * Returns the verified log entry that contains this byte, or null if there is none.
     *
     * @throws DamagedMessageException if no intact copy of the entry is currently available
     */
    private @Nullable Frame frameContaining(long physicalOffset) {
        try {
            return log.frameContaining(physicalOffset);
        } catch (CorruptLogException e) {
            return this.<@Nullable Frame>afterRepair(e, () -> log.frameContaining(physicalOffset));
        } catch (UncheckedIOException e) {
            throw refusalIfClosed(e);
        }
    }

    /** A ring that stops, or installs a snapshot, closes its log while requests are still being served. */
    private static RuntimeException refusalIfClosed(UncheckedIOException failure) {
        return failure.getCause() instanceof ClosedChannelException
                ? new RefusedException(Reason.UNAVAILABLE, "the ring is closing on this node; try another", failure)
                : failure;
    }

    /**
     * Returns the message that starts at this physical offset, in wire layout. This includes timed messages, whether
     * pending or delivered. Returns null if no committed message starts there, or if it was recalled or its topic was
     * deleted. An offset inside a message yields null, whatever the bytes there look like.
     *
     * @throws DamagedMessageException if no intact copy of that part of the log is currently available
     */
    public @Nullable ByteBuffer at(long physicalOffset) {
        ByteBuffer indexed = indexedAt(physicalOffset);
        return indexed == null ? inEntryAt(physicalOffset) : indexed;
    }

    /** Returns a small message that the queue index lists at this position, without reading the rest of its entry. */
    private @Nullable ByteBuffer indexedAt(long physicalOffset) {
        ByteBuffer payload =
                log.probeRecord(physicalOffset, type -> RecordType.isMessage((byte) type), MAX_PROBED_BYTES);
        try {
            return payload == null ? null : ifLive(payload, false, physicalOffset);
        } catch (MalformedMessageException imitation) {
            return null;
        }
    }

    private @Nullable ByteBuffer inEntryAt(long physicalOffset) {
        Frame frame = physicalOffset < 0 ? null : frameContaining(physicalOffset);
        if (frame == null && isMoved(physicalOffset)) {
            return movedAt(physicalOffset);
        }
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
                        ? ifLive(records.payload(), timed, physicalOffset)
                        : null;
            }
            if (start > physicalOffset) {
                return null;
            }
        }
        return null;
    }

    /**
     * Like {@link #at(long)}, but if the log no longer has that position, returns the row of a compacted topic whose
     * message started there.
     *
     * @param topic the topic in which to look for a row; null if the caller does not know it
     */
    public @Nullable ByteBuffer at(@Nullable String topic, long physicalOffset) {
        ByteBuffer logged = at(physicalOffset);
        QueueEntry row = logged == null && topic != null ? view.rowAt(topic, physicalOffset) : null;
        return row == null ? logged : row.row();
    }

    /**
     * Returns the message at a queue offset in wire layout, or null if retention or compaction has removed it.
     *
     * @throws DamagedMessageException if no intact copy of the message is currently available
     */
    public @Nullable ByteBuffer inQueue(String topic, int queueId, long offset) {
        while (true) {
            List<QueueEntry> entry = view.readWithKept(topic, queueId, offset, 1);
            try {
                return entry.isEmpty() || entry.get(0).queueOffset() != offset ? null : read(entry);
            } catch (OffsetRemovedException e) {
                LOG.debug("message {} in queue {} of {} was just deleted from the log", offset, queueId, topic, e);
            }
        }
    }

    private @Nullable ByteBuffer ifLive(ByteBuffer payload, boolean timed, long physicalOffset) {
        long dueMs = timed ? payload.getLong(DUE_POSITION) : 0;
        payload.position(timed ? RecordType.TIMED_MESSAGE_POSITION : 0);
        ByteBuffer message =
                ByteBuffer.allocate(payload.remaining()).put(payload).flip();
        long queueOffset =
                timed ? liveness.ofTimed(message, physicalOffset, dueMs) : liveness.of(message, physicalOffset);
        if (queueOffset == MessageLiveness.GONE) {
            return null;
        }
        MessageLayout.stampOffsets(message, 0, queueOffset, physicalOffset);
        return message;
    }

    private static int endOfRun(List<QueueEntry> entries, int from, int availableBytes) {
        int to = from + 1;
        while (to < entries.size()
                && isNear(entries, to)
                && span(entries.get(from), entries.get(to)) <= availableBytes) {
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
     * Reads a run of messages with their gaps into the buffer, and then closes the gaps. The same read fetches the
     * first record's header, which temporarily overwrites the end of the buffer's content until it is verified. This
     * avoids moving any message to make space for it.
     *
     * @throws CorruptLogException if a message is damaged; the buffer's position and the content before it are then
     *     unchanged
     */
    private ByteBuffer readRun(List<QueueEntry> run, ByteBuffer body, Reading reading) {
        QueueEntry first = run.get(0);
        int runStart = body.position();
        int headerStart = runStart - RecordFormat.HEADER_BYTES;
        long covered = body.getLong(headerStart);
        int coveredRest = body.getInt(headerStart + Long.BYTES);
        try {
            int bytes = RecordFormat.HEADER_BYTES + (int) span(first, run.getLast());
            reading.source.readFully(
                    first.physicalOffset() - RecordFormat.HEADER_BYTES, body.slice(headerStart, bytes));
            for (QueueEntry entry : run) {
                if (!reading.check.isIntact(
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
