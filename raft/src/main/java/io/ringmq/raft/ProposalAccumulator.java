package io.ringmq.raft;

import io.ringmq.raft.ProposalException.BusyException;
import io.ringmq.raft.ProposalException.TooLargeException;
import io.ringmq.raft.RaftGroupOptions.AccumulatorOptions;
import io.ringmq.store.record.ProposedRecord;
import io.ringmq.store.record.RecordFormat;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches proposals into log entries. While fewer than {@code maxInFlightBatches} entries are in
 * flight, a batch is flushed by the executor of its first proposal: either immediately, or once an event loop has
 * submitted everything it has read. Otherwise proposals join the open batch, which is flushed as soon as an entry
 * completes. Batches therefore grow with the load, and an idle group adds no delay. While the node is saturated, only
 * large batches overlap with an earlier entry, and a small batch {@linkplain Linger lingers} after it.
 *
 * <p>The limits are {@code maxInFlightBatches} entries in flight, {@code maxBatchBytes} per entry and {@code
 * maxPendingBytes} in total. A single larger proposal may exceed either byte limit. Proposals beyond the total are
 * rejected as busy.
 *
 * <p>Thread-safe. Batches are proposed in the order of their proposals. The proposer is called under the lock, and must
 * neither block nor call back on the same thread. Callbacks run outside the lock.
 */
final class ProposalAccumulator {
    private static final Logger LOG = LoggerFactory.getLogger(ProposalAccumulator.class);

    /** With this many proposals, the fixed cost of an entry hardly matters. */
    static final int LARGE_BATCH_PROPOSALS = 32;

    /** An entry is overdue after this multiple of the time for which entries are usually in flight. */
    private static final int OVERDUE_FACTOR = 2;

    /** Starts replicating a batch. The end of the replication must be reported with {@link #completed}. */
    interface Proposer {
        void propose(ProposalBatch batch, long term);
    }

    private final AccumulatorOptions options;
    private final int maxProposalBytes;
    private final int maxBatchBytes;
    private final Proposer proposer;
    private final Supplier<ProposalException> notLeaderError;

    private final Linger linger;
    private final LongSupplier nanoClock;
    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<ProposalBatch> sealed = new ArrayDeque<>();
    private final Set<ProposalBatch> inFlight = new HashSet<>();
    private @Nullable ProposalBatch open;
    private long term;
    private long pendingBytes;
    private int lastBatchBytes;
    /** Whether a call of {@link #flush} is scheduled. */
    private boolean flushScheduled;

    private boolean isLingering;
    private long lingers;
    private long meanEntryNanos;
    /** The newest entry, while it is in flight, if the node was saturated when it was proposed. */
    private @Nullable ProposalBatch awaited;

    /** One future for each {@link #pause} that has not been resumed. Each completes when no batch is in flight. */
    private final List<CompletableFuture<Void>> pauses = new ArrayList<>();

    /**
     * Creates a stopped accumulator.
     *
     * @param maxProposalBytes the largest encoded size of a single proposal, which is what one log entry can hold
     * @param notLeaderError creates the exception for proposals that are made while this node is not the leader
     * @param nanoClock the clock of {@link ProposalBatch#proposedNanos}
     */
    ProposalAccumulator(
            AccumulatorOptions options,
            int maxProposalBytes,
            Proposer proposer,
            Supplier<ProposalException> notLeaderError,
            Linger linger,
            LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.linger = linger;
        this.options = options;
        this.maxProposalBytes = maxProposalBytes;
        this.maxBatchBytes = Math.min(options.maxBatchBytes(), maxProposalBytes);
        this.proposer = proposer;
        this.notLeaderError = notLeaderError;
    }

    /** Starts accepting proposals for this term. */
    void start(long newTerm) {
        lock.lock();
        try {
            term = newTerm;
            meanEntryNanos = 0;
        } finally {
            lock.unlock();
        }
    }

    /** Stops accepting proposals, and rejects those that have not been proposed yet. */
    void stop() {
        List<ProposalBatch> waiting;
        lock.lock();
        try {
            term = 0;
            sealOpen();
            waiting = List.copyOf(sealed);
            sealed.clear();
            waiting.forEach(batch -> pendingBytes -= batch.sizeBytes());
        } finally {
            lock.unlock();
        }
        waiting.forEach(batch -> batch.rejected(notLeaderError.get()));
    }

    /**
     * Holds proposals back until {@link #resume}. They are still accepted within the same limits, and {@link #stop}
     * rejects them.
     *
     * @return a future that completes when no batch is in flight, possibly under the lock
     */
    CompletableFuture<Void> pause() {
        CompletableFuture<Void> drained = new CompletableFuture<>();
        lock.lock();
        try {
            pauses.add(drained);
            reportDrained();
        } finally {
            lock.unlock();
        }
        return drained;
    }

    /**
     * Ends a pause.
     *
     * @param pause the result of {@link #pause}
     */
    @SuppressWarnings("CollectionUndefinedEquality") // pauses are compared by identity
    void resume(CompletableFuture<Void> pause) {
        lock.lock();
        try {
            pauses.remove(pause);
            proposeReady();
        } finally {
            lock.unlock();
        }
    }

    private void reportDrained() {
        if (!pauses.isEmpty() && inFlight.isEmpty()) {
            List.copyOf(pauses).forEach(drained -> drained.complete(null));
        }
    }

    /**
     * Fails the batches in flight with an unknown outcome. Call this when their completion will no longer be reported.
     */
    void abandon(ProposalException cause) {
        stop();
        List<ProposalBatch> lost;
        lock.lock();
        try {
            lost = List.copyOf(inFlight);
        } finally {
            lock.unlock();
        }
        lost.forEach(batch -> {
            completed(batch);
            batch.unknown(cause);
        });
    }

    /**
     * Adds a proposal to the open batch, or rejects it.
     *
     * @param flushExecutor runs the flush once, when no further proposals are likely to follow soon
     */
    void propose(List<? extends ProposedRecord> records, ProposalCallback callback, Executor flushExecutor) {
        long sizeBytes = sizeBytes(records);
        ProposalException refusal = sizeBytes > maxProposalBytes
                ? new TooLargeException(sizeBytes, maxProposalBytes)
                : accept(records, (int) sizeBytes, callback, flushExecutor);
        if (refusal != null) {
            callback.rejected(refusal);
        }
    }

    private static long sizeBytes(List<? extends ProposedRecord> records) {
        if (records.isEmpty()) {
            throw new IllegalArgumentException("a proposal needs at least one record");
        }
        long size = 0;
        for (ProposedRecord record : records) {
            size += RecordFormat.sizeOf(record);
        }
        return size;
    }

    private @Nullable ProposalException accept(
            List<? extends ProposedRecord> records, int sizeBytes, ProposalCallback callback, Executor flushExecutor) {
        lock.lock();
        try {
            if (term == 0) {
                return notLeaderError.get();
            }
            if (pendingBytes > 0 && pendingBytes + sizeBytes > options.maxPendingBytes()) {
                return new BusyException(
                        pendingBytes + " bytes of proposals are pending, the limit is " + options.maxPendingBytes());
            }
            batchFor(sizeBytes).add(records, sizeBytes, callback);
            pendingBytes += sizeBytes;
            if (!flushScheduled && canPropose()) {
                flushScheduled = true;
                scheduleFlush(flushExecutor);
            }
            return null;
        } finally {
            lock.unlock();
        }
    }

    private void scheduleFlush(Executor flushExecutor) {
        try {
            flushExecutor.execute(this::flush);
        } catch (RejectedExecutionException e) {
            LOG.debug("The executor of a proposal has shut down; its batch is flushed immediately", e);
            flush();
        }
    }

    private void flush() {
        lock.lock();
        try {
            flushScheduled = false;
            proposeReady();
        } finally {
            lock.unlock();
        }
    }

    private boolean canPropose() {
        return pauses.isEmpty() && inFlight.size() < options.maxInFlightBatches() && !mustGrow() && !isOverdue();
    }

    /**
     * Returns whether the entry behind which a batch is growing is overdue. This node may be cut off. The next leader can
     * take the proposals that are still here, whereas those in the log would all end with an unknown outcome.
     */
    private boolean isOverdue() {
        return awaited != null && nanoClock.getAsLong() - awaited.proposedNanos() > OVERDUE_FACTOR * meanEntryNanos;
    }

    /** Returns whether the next batch is too small to be proposed now. */
    private boolean mustGrow() {
        boolean isSmall = sealed.isEmpty() && (open == null || open.proposals() < LARGE_BATCH_PROPOSALS);
        return isSmall && (isLingering || (!inFlight.isEmpty() && linger.isSaturated()));
    }

    private ProposalBatch batchFor(int sizeBytes) {
        if (open != null && open.sizeBytes() + sizeBytes > maxBatchBytes) {
            sealOpen();
        }
        if (open == null) {
            open = new ProposalBatch(Math.max(sizeBytes, lastBatchBytes));
        }
        return open;
    }

    private void sealOpen() {
        if (open != null && !open.isEmpty()) {
            sealed.add(open);
        }
        open = null;
    }

    private void proposeReady() {
        while (term != 0 && canPropose()) {
            if (sealed.isEmpty() && !flushScheduled) {
                sealOpen();
            }
            ProposalBatch next = sealed.poll();
            if (next == null) {
                return;
            }
            next.seal();
            isLingering = false;
            lastBatchBytes = Math.min(next.sizeBytes(), maxBatchBytes);
            inFlight.add(next);
            awaited = linger.isSaturated() ? next : null;
            proposer.propose(next, term);
        }
    }

    /** Records that a batch is no longer in flight, for whatever reason. The caller must run its callbacks. */
    void completed(ProposalBatch batch) {
        lock.lock();
        try {
            if (inFlight.remove(batch)) {
                pendingBytes -= batch.sizeBytes();
                long entryNanos = nanoClock.getAsLong() - batch.proposedNanos();
                meanEntryNanos += (entryNanos - meanEntryNanos) / 8;
                awaited = batch.equals(awaited) ? null : awaited;
                lingerAfter(batch, entryNanos);
                proposeReady();
                reportDrained();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Starts a pause after the last entry in flight. A lone client is not delayed, since nobody would join it. */
    private void lingerAfter(ProposalBatch batch, long entryNanos) {
        if (inFlight.isEmpty() && (batch.proposals() > 1 || open != null) && linger.isSaturated()) {
            long number = ++lingers;
            isLingering = true;
            linger.flushLater(entryNanos, () -> endLinger(number));
        }
    }

    private void endLinger(long number) {
        lock.lock();
        try {
            if (number == lingers) {
                isLingering = false;
                proposeReady();
            }
        } finally {
            lock.unlock();
        }
    }

    long pendingBytes() {
        lock.lock();
        try {
            return pendingBytes;
        } finally {
            lock.unlock();
        }
    }
}
