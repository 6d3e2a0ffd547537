package io.ringmq.broker.pull;

import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.filter.MessageFilter;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.pull.QueueReadResult.Status;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.traffic.TrafficStats;
import io.ringmq.remoting.transport.PooledBody;
import io.ringmq.store.commitlog.OffsetRemovedException;
import io.ringmq.store.queue.QueueEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the messages for the response to a pull. A tag filter is evaluated on the queue index, so only matching
 * messages are read from the log. Any other filter reads the messages first, one chunk at a time. Thread-safe.
 */
final class QueueScanner {
    private static final Logger LOG = LoggerFactory.getLogger(QueueScanner.class);

    private static final int MAX_CHUNK_ENTRIES = 1_024;

    /** A filter that needs only the index scans this many times more entries than one that reads messages. */
    private static final int INDEX_SCAN_FACTOR = 4;

    /**
     * The minimum number of entries in a chunk for a filter that reads messages. It applies even if fewer are needed,
     * because many may not match.
     */
    private static final int MIN_FILTERED_CHUNK_ENTRIES = 32;

    private static final int MAX_FILTERED_CHUNK_ENTRIES = 192;

    /** The maximum size of a chunk for such a filter, except that one message is always read. */
    private static final int MAX_CHUNK_BYTES = 256 << 10;

    /** The number of bytes that such a filter scans before the client gets an intermediate response. */
    private static final long MAX_SCANNED_BYTES = 4 << 20;

    private final RingView view;
    private final StoredMessages stored;
    private final PullLimits limits;
    private final TrafficStats traffic;

    QueueScanner(RingView view, StoredMessages stored, PullLimits limits, TrafficStats traffic) {
        this.view = view;
        this.stored = stored;
        this.limits = limits;
        this.traffic = traffic;
    }

    /** Returns the largest response that both the client and this node allow. */
    PullLimits.ResponseLimits fullResponse(PullRequest request) {
        PullRequest.Size requested = request.size();
        PullLimits.ResponseLimits allowed = limits.responseLimits(requested, view.changedSettings());
        return new PullLimits.ResponseLimits(
                Math.max(1, Math.min(requested.maxMessages(), allowed.maxMessages())),
                Math.min(requested.maxBytes(), allowed.maxBytes()));
    }

    /** Returns the current end of the queue. */
    long maxOffset(PullRequest request) {
        return view.maxOffset(request.topic(), request.queueId());
    }

    /**
     * Returns the store time of the message at which a pull starts, or empty if the pull starts in a gap at the end of
     * a compacted queue.
     */
    OptionalLong storeTimeMs(PullRequest request) {
        return view.storeTimeMs(request.topic(), request.queueId(), request.offset());
    }

    /** Finds the matching messages from an offset on. */
    QueueReadResult read(PullRequest request, MessageFilter filter, long fromOffset) {
        while (true) {
            try {
                return readOnce(request, filter, fromOffset);
            } catch (OffsetRemovedException e) {
                LOG.debug("retention has just deleted the start of {}; reading again", request.queue(), e);
            }
        }
    }

    /**
     * Reads the messages that were found, unless the filter already has, and counts them as delivered.
     *
     * @param memory the buffer for the messages; null if {@code found} has a body
     * @throws OffsetRemovedException if retention has deleted a message in the meantime
     */
    QueueReadResult deliver(PullRequest request, QueueReadResult found, @Nullable PooledBody memory) {
        QueueReadResult loaded = memory == null ? found : found.withBody(stored.read(found.entries(), memory.bytes()));
        int bytes = Objects.requireNonNull(loaded.body()).remaining();
        traffic.read(request.group(), request.topic(), found.entries().size(), bytes);
        traffic.pulled(request.group(), request.topic(), request.queueId(), found.nextOffset());
        return loaded;
    }

    private QueueReadResult readOnce(PullRequest request, MessageFilter filter, long fromOffset) {
        String topic = request.topic();
        int queueId = request.queueId();
        long minOffset = view.minOffset(topic, queueId);
        long maxOffset = view.maxOffset(topic, queueId);
        boolean compacted = view.isCompacted(topic);
        long first = compacted && fromOffset >= 0 ? fromOffset : view.firstReadable(topic, queueId, fromOffset);
        if (fromOffset < first) {
            return emptyResult(
                    fromOffset < view.minOffset(topic, queueId) ? Status.BELOW_START : Status.IN_GAP,
                    first,
                    minOffset,
                    maxOffset);
        }
        if (fromOffset > maxOffset) {
            return emptyResult(Status.BEYOND_END, resumeOffset(request, minOffset, maxOffset), minOffset, maxOffset);
        }
        Selection selection = new Selection(request, filter, fromOffset);
        while (selection.needsMore() && selection.nextOffset < maxOffset) {
            List<QueueEntry> entries = nextChunk(request, selection, selection.nextOffset > fromOffset);
            if (entries.isEmpty()) {
                selection.nextOffset = compacted ? maxOffset : selection.nextOffset;
                break;
            }
            selection.addAll(entries);
        }
        // A reader has not reached the end while it lacks a message that replaced a row during this read.
        long end = compacted ? view.pendingMaxOffset(topic, queueId) : maxOffset;
        return new QueueReadResult(
                selection.status(maxOffset),
                selection.chosen,
                selection.body(),
                selection.nextOffset,
                minOffset,
                end,
                selection.scannedTo);
    }

    /** Returns the next entries. A pull that has made progress ends before a block of the archive that is not at hand. */
    private List<QueueEntry> nextChunk(PullRequest request, Selection selection, boolean hasProgress) {
        try {
            return view.read(request.topic(), request.queueId(), selection.nextOffset, selection.chunkEntries());
        } catch (RefusedException e) {
            if (!hasProgress || view.isCompacted(request.topic())) {
                throw e;
            }
            return List.of();
        }
    }

    /** Returns whether reading at an offset may need the archive. */
    boolean mayBeArchived(PullRequest request, long offset) {
        return offset < view.firstInLog(request.topic(), request.queueId())
                && !view.isCompacted(request.topic())
                && offset >= view.minOffset(request.topic(), request.queueId());
    }

    /**
     * Returns the offset at which a consumer resumes after pulling beyond the end. A queue's offsets never decrease, so
     * its offset comes from an earlier queue of the same name, and it may have seen nothing of this one. It resumes at
     * its group's committed offset, or else at the first message.
     */
    private long resumeOffset(PullRequest request, long minOffset, long maxOffset) {
        long next = view.nextOffset(request.group(), request.topic(), request.queueId());
        return next >= minOffset && next <= maxOffset ? next : minOffset;
    }

    private static QueueReadResult emptyResult(Status status, long nextOffset, long minOffset, long maxOffset) {
        return new QueueReadResult(status, List.of(), null, nextOffset, minOffset, maxOffset, -1);
    }

    /** The messages chosen so far. */
    private final class Selection {
        private final MessageFilter filter;
        private final int maxMessages;
        private final int maxBytes;
        private final int maxScanned;
        private final List<QueueEntry> chosen = new ArrayList<>();
        /** The bytes of the chosen messages, if the filter had to read them. */
        private final List<ByteBuffer> read = new ArrayList<>();

        private ByteBuffer chunk = ByteBuffer.allocate(0);
        private long nextOffset;
        private long scannedTo = -1;
        private int scanned;
        private long scannedBytes;
        private int bytes;
        private boolean full;

        Selection(PullRequest request, MessageFilter filter, long fromOffset) {
            this.filter = filter;
            PullLimits.ResponseLimits full = fullResponse(request);
            maxMessages = full.maxMessages();
            maxBytes = full.maxBytes();
            maxScanned = limits.maxScanned() * (filter.readsMessages() ? 1 : INDEX_SCAN_FACTOR);
            nextOffset = fromOffset;
        }

        boolean needsMore() {
            return !full && scanned < maxScanned && scannedBytes < MAX_SCANNED_BYTES;
        }

        /** Returns how many entries should fill the response, if as many of them match as so far. */
        int chunkEntries() {
            int missing = maxMessages - chosen.size();
            long expected = (long) missing * (scanned + 1) / (chosen.size() + 1);
            long wanted = filter.readsMessages()
                    ? Math.clamp(expected, MIN_FILTERED_CHUNK_ENTRIES, MAX_FILTERED_CHUNK_ENTRIES)
                    : expected;
            return (int) Math.min(wanted, Math.min(MAX_CHUNK_ENTRIES, maxScanned - scanned));
        }

        void addAll(List<QueueEntry> entries) {
            if (filter.readsMessages()) {
                addMatching(firstChunk(entries));
                return;
            }
            for (QueueEntry entry : entries) {
                if (full) {
                    return;
                }
                if (filter.mayMatch(entry.tagHash())) {
                    choose(entry);
                }
                scannedBytes += entry.isRow() ? entry.sizeBytes() : 0;
                advanceUnlessFull(entry);
            }
        }

        /** Returns as many of the first entries as fit into one chunk. */
        private List<QueueEntry> firstChunk(List<QueueEntry> entries) {
            int count = 1;
            long size = entries.get(0).sizeBytes();
            while (count < entries.size() && size + entries.get(count).sizeBytes() <= MAX_CHUNK_BYTES) {
                size += entries.get(count).sizeBytes();
                count++;
            }
            scannedBytes += size;
            return entries.subList(0, count);
        }

        private void addMatching(List<QueueEntry> entries) {
            ByteBuffer messages = stored.read(entries, chunkBuffer(entries)).slice();
            int position = 0;
            for (QueueEntry entry : entries) {
                if (full) {
                    return;
                }
                if (filter.mayMatch(entry.tagHash()) && filter.matches(messages, position) && choose(entry)) {
                    read.add(take(messages, position, entry.sizeBytes()));
                }
                advanceUnlessFull(entry);
                position += entry.sizeBytes();
            }
        }

        /** Returns an empty buffer for a chunk. The chunks of a scan share it. */
        private ByteBuffer chunkBuffer(List<QueueEntry> entries) {
            int size = StoredMessages.bufferSizeFor(entries);
            chunk = chunk.capacity() < size ? ByteBuffer.allocate(size + Math.min(size, MAX_CHUNK_BYTES) / 8) : chunk;
            return chunk.clear();
        }

        /** Returns a message of the chunk that outlives it. A message that fills a chunk by itself takes the buffer along. */
        private ByteBuffer take(ByteBuffer messages, int position, int sizeBytes) {
            if (sizeBytes > MAX_CHUNK_BYTES) {
                chunk = ByteBuffer.allocate(0);
                return messages.slice(position, sizeBytes);
            }
            return ByteBuffer.allocate(sizeBytes).put(0, messages, position, sizeBytes);
        }

        /** Adds a message to the response. Returns false if it does not fit. */
        private boolean choose(QueueEntry entry) {
            full = !chosen.isEmpty() && bytes + entry.sizeBytes() > maxBytes;
            if (!full) {
                chosen.add(entry);
                bytes += entry.sizeBytes();
            }
            return !full;
        }

        /** Advances past the entry, unless it did not fit. */
        private void advanceUnlessFull(QueueEntry entry) {
            if (!full) {
                nextOffset = entry.queueOffset() + 1;
                scanned++;
                scannedTo = entry.physicalOffset();
                full = chosen.size() == maxMessages;
            }
        }

        @Nullable
        ByteBuffer body() {
            if (!filter.readsMessages()) {
                return null;
            }
            if (read.size() == 1) {
                return read.get(0);
            }
            ByteBuffer body = ByteBuffer.allocate(bytes);
            read.forEach(message -> body.put(message.duplicate()));
            return body.flip();
        }

        Status status(long maxOffset) {
            if (!chosen.isEmpty()) {
                return Status.FOUND;
            }
            return nextOffset >= maxOffset ? Status.AT_END : Status.NO_MATCH;
        }
    }
}
