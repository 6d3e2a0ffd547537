package io.ringmq.broker.archive;

import io.ringmq.broker.archive.BlockCache.Slot;
import io.ringmq.broker.call.ColdReadException;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.state.ArchiveIndex;
import io.ringmq.broker.state.Block;
import io.ringmq.broker.state.BlockSource;
import io.ringmq.broker.state.Pack;
import io.ringmq.broker.state.RetainedTopic;
import io.ringmq.remoting.transport.ThrottledLog;
import io.ringmq.store.queue.QueueEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Reads archived messages on any replica. Only the archive's own threads wait for the store; on every other thread a
 * block that is not in memory causes a {@link ColdReadException}. A block that cannot be read is a refusal, and is never
 * skipped. Thread-safe.
 */
final class ColdReads implements BlockSource {
    /** The time after which a request stops waiting for a thread, and starts no further fetch. */
    private static final long DEADLINE_MS = 10_000;

    /** The time for which readers get the failure of a fetch, instead of causing another. */
    private static final long FAILURE_MS = 1_000;

    private static final int MAX_WAITING = 1_024;

    /** Blocks are fetched in advance only while fewer tasks than this wait or run. */
    private static final int MAX_ADVANCE_FETCHES = 32;

    private static final int READ_AHEAD_BLOCKS = 8;
    private static final int READ_AHEAD_BYTES = 2 * PackBuilder.BLOCK_BYTES;

    private static final Refusal TOO_SLOW = new Refusal(
            Reason.UNAVAILABLE,
            "the archive was not read within " + DEADLINE_MS / 1_000 + " s; try again, or ask for one queue at a time");

    /** The store's response may name accounts, so readers do not get it. */
    private static final Refusal STORE_AWAY = new Refusal(
            Reason.UNAVAILABLE, "the archive cannot be read now; try again, and see ringmq admin status for the cause");

    private final ThrottledLog warnings;
    private final ArchiveIndex index;
    private final PackStore packs;
    private final DamageReport damage;
    private final BlockCache cache;
    private final Executor threads;
    private final LongSupplier uptimeMs;
    private final AtomicInteger waiting = new AtomicInteger();
    private final LongAdder fetchedBytes = new LongAdder();

    /** The deadline of the task on this thread, if that task may wait for the store. */
    @SuppressWarnings("ThreadLocalUsage") // the rings of a node must not share it
    private final ThreadLocal<Long> deadlineMs = new ThreadLocal<>();

    private volatile @Nullable Outage lastOutage;

    private record Outage(String cause, long atMs) {}

    ColdReads(
            ArchiveIndex index,
            PackStore packs,
            DamageReport damage,
            BlockCache cache,
            Executor threads,
            LongSupplier uptimeMs) {
        this.index = index;
        this.packs = packs;
        this.damage = damage;
        this.cache = cache;
        this.threads = threads;
        this.uptimeMs = uptimeMs;
        warnings = new ThrottledLog(LoggerFactory.getLogger(ColdReads.class), uptimeMs);
    }

    long fetchedBytes() {
        return fetchedBytes.sum();
    }

    /** Returns why the store failed in the last minute, unless a fetch has succeeded since. */
    @Nullable
    String problem() {
        Outage outage = lastOutage;
        return outage == null || uptimeMs.getAsLong() - outage.atMs() > TimeUnit.MINUTES.toMillis(1)
                ? null
                : outage.cause();
    }

    @Override
    public List<QueueEntry> read(RetainedTopic topic, Block block, long fromOffset, int maxEntries) {
        Slot slot = slotOf(topic, block);
        ByteBuffer messages = slot.messages;
        if (messages == null) {
            throw new RefusedException(Objects.requireNonNull(slot.failure).refusal());
        }
        // Only consumers read several messages at a time, and they continue with the next block.
        if (maxEntries > 1 && !slot.hasReadAhead && deadlineMs.get() == null) {
            slot.hasReadAhead = true;
            readAhead(topic, block);
        }
        long toOffset = Math.min(block.endOffset(), fromOffset + maxEntries);
        if (toOffset == block.endOffset()) {
            cache.finished(slot);
        }
        return PackBuilder.entries(messages, block.firstOffset(), fromOffset, toOffset);
    }

    /** Returns a slot that has messages or a failure. */
    private Slot slotOf(RetainedTopic topic, Block block) {
        Slot cached = cache.find(topic, block);
        if (cached != null && isSettled(cached)) {
            return cached;
        }
        Long deadline = deadlineMs.get();
        if (deadline == null) {
            fetchInAdvance(topic, block);
            throw new ColdReadException(new PendingFetch(topic, block));
        }
        return settle(cache.require(topic, block), deadline);
    }

    private boolean isSettled(Slot slot) {
        BlockCache.Failure failure = slot.failure;
        return slot.messages != null || (failure != null && uptimeMs.getAsLong() - failure.atMs() < FAILURE_MS);
    }

    private void readAhead(RetainedTopic topic, Block block) {
        long bytes = 0;
        for (Block next : index.blocks(topic.id(), block.queueId(), block.endOffset(), READ_AHEAD_BLOCKS)) {
            bytes += next.plainBytes();
            if (bytes > READ_AHEAD_BYTES) {
                return;
            }
            fetchInAdvance(topic, next);
        }
    }

    /** Starts a fetch for which nobody waits yet, if there is room for it. */
    private void fetchInAdvance(RetainedTopic topic, Block block) {
        Slot slot = waiting.get() < MAX_ADVANCE_FETCHES ? cache.offer(topic, block) : null;
        if (slot != null) {
            boolean unused = submit(deadline -> {
                if (!slot.evicted) {
                    settle(slot, deadline);
                }
            });
        }
    }

    /** Runs a task with its deadline on a thread of the archive, unless too many are waiting. */
    private boolean submit(LongConsumer task) {
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            return false;
        }
        long deadline = uptimeMs.getAsLong() + DEADLINE_MS;
        threads.execute(() -> {
            try {
                task.accept(deadline);
            } finally {
                waiting.decrementAndGet();
            }
        });
        return true;
    }

    /** Fetches a block, or waits for the thread that does. */
    private Slot settle(Slot slot, long deadline) {
        synchronized (slot) {
            if (!isSettled(slot)) {
                Refusal refusal = uptimeMs.getAsLong() > deadline ? TOO_SLOW : fetch(slot);
                if (refusal != null) {
                    slot.failure = new BlockCache.Failure(refusal, uptimeMs.getAsLong());
                    cache.finished(slot);
                }
            }
        }
        return slot;
    }

    private @Nullable Refusal fetch(Slot slot) {
        Block block = slot.block;
        Pack pack = index.packAt(slot.topic.id(), block.position());
        if (pack == null) {
            return new Refusal(Reason.UNAVAILABLE, "the messages have just expired; try again");
        }
        byte[] frame;
        try {
            frame = packs.read(pack, block.position() - pack.position(), block.sizeBytes());
        } catch (IOException e) {
            warnings.warn("the archive cannot be read: " + e.getMessage());
            lastOutage = new Outage("it cannot be read: " + e.getMessage(), uptimeMs.getAsLong());
            return STORE_AWAY;
        }
        lastOutage = null;
        if (frame == null) {
            return new Refusal(Reason.DAMAGED, damage.missing(slot.topic, pack, block));
        }
        fetchedBytes.add(frame.length);
        slot.messages = PackBuilder.unpack(block, frame);
        if (slot.messages == null) {
            return new Refusal(Reason.DAMAGED, damage.damaged(slot.topic, pack, block));
        }
        damage.intact(pack, block);
        return null;
    }

    private final class PendingFetch implements ColdReadException.Fetch {
        private final RetainedTopic topic;
        private final Block block;

        PendingFetch(RetainedTopic topic, Block block) {
            this.topic = topic;
            this.block = block;
        }

        @Override
        public boolean then(Runnable task) {
            return submit(deadline -> {
                try {
                    settle(cache.require(topic, block), deadline);
                } finally {
                    task.run();
                }
            });
        }

        @Override
        public boolean runBlocking(Runnable task) {
            return submit(deadline -> {
                deadlineMs.set(deadline);
                try {
                    task.run();
                } finally {
                    deadlineMs.remove();
                }
            });
        }
    }
}
