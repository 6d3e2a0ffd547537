package io.ringmq.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import io.ringmq.raft.LogApplier.RecordResults;
import io.ringmq.raft.ProposalException.BusyException;
import io.ringmq.raft.ProposalException.OutcomeUnknownException;
import io.ringmq.store.record.ProposedRecord;
import io.ringmq.store.record.RecordFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The proposals of one log entry: their encoded records and their callbacks. A batch is filled under the accumulator's
 * lock and is read-only afterwards. Exactly one outcome is delivered.
 */
final class ProposalBatch implements RecordResults {

    private static final Logger LOG = LoggerFactory.getLogger(ProposalBatch.class);

    private record Part(ProposalCallback callback, int firstRecord, int recordCount) {}

    private final List<Part> parts = new ArrayList<>();
    private final AtomicBoolean completed = new AtomicBoolean();
    private ByteBuffer body;
    private int recordCount;
    private long proposedNanos;
    private @Nullable Object[] results = {};

    ProposalBatch(int capacityBytes) {
        body = ByteBuffer.allocate(capacityBytes);
    }

    /** Encodes the records. If one of them throws, the batch is unchanged. */
    void add(List<? extends ProposedRecord> records, int sizeBytes, ProposalCallback callback) {
        ensureCapacity(sizeBytes);
        int start = body.position();
        try {
            records.forEach(record -> RecordFormat.write(record, body));
        } catch (RuntimeException e) {
            body.position(start);
            throw e;
        }
        parts.add(new Part(callback, recordCount, records.size()));
        recordCount += records.size();
    }

    private void ensureCapacity(int sizeBytes) {
        if (body.remaining() < sizeBytes) {
            int needed = Math.addExact(body.position(), sizeBytes);
            body = ByteBuffer.allocate(Math.max(needed, 2 * body.capacity())).put(body.flip());
        }
    }

    int sizeBytes() {
        return body.position();
    }

    int proposals() {
        return parts.size();
    }

    boolean isEmpty() {
        return parts.isEmpty();
    }

    /** Closes the batch to further records and prepares it to receive their results. */
    void seal() {
        results = new Object[recordCount];
    }

    void markProposed(long nowNanos) {
        proposedNanos = nowNanos;
    }

    long proposedNanos() {
        return proposedNanos;
    }

    /** Returns the encoded records. */
    ByteBuffer body() {
        return body.duplicate().flip();
    }

    @Override
    public void set(int ordinal, @Nullable Object result) {
        results[ordinal] = result;
    }

    void applied() {
        List<@Nullable Object> all = Collections.unmodifiableList(Arrays.asList(results));
        complete(part -> part.callback()
                .applied(
                        part.recordCount() == all.size()
                                ? all
                                : all.subList(part.firstRecord(), part.firstRecord() + part.recordCount())));
    }

    void rejected(ProposalException cause) {
        complete(part -> part.callback().rejected(cause));
    }

    void unknown(ProposalException cause) {
        complete(part -> part.callback().unknown(cause));
    }

    private void complete(Consumer<Part> notification) {
        if (!completed.compareAndSet(false, true)) {
            return;
        }
        for (Part part : parts) {
            try {
                notification.accept(part);
            } catch (RuntimeException e) {
                // A bug in one callback must neither keep the other callers waiting nor stop the group.
                LOG.error("A proposal callback threw", e);
            }
        }
    }

    /**
     * The closure that JRaft runs when a batch fails. For an applied batch, the state machine runs it at the end of the
     * run.
     *
     * <p>JRaft's error codes are ambiguous. Only the cases listed here are definite refusals, each from a code path
     * that has appended nothing. Every other failure has an unknown outcome.
     */
    static final class BatchClosure implements Closure {

        private static final String NOT_LEADER = "Is not leader.";
        private static final String OTHER_TERM = "expected_term=";
        private static final String TRANSFERRING = "Is transferring leadership.";

        private final ProposalBatch batch;
        private final ProposalAccumulator accumulator;
        private final Supplier<ProposalException> notLeaderError;

        BatchClosure(ProposalBatch batch, ProposalAccumulator accumulator, Supplier<ProposalException> notLeaderError) {
            this.batch = batch;
            this.accumulator = accumulator;
            this.notLeaderError = notLeaderError;
        }

        ProposalBatch batch() {
            return batch;
        }

        @Override
        public void run(Status status) {
            accumulator.completed(batch);
            if (status.isOk()) {
                batch.applied();
            } else if (isNotLeader(status) || status.getRaftError() == RaftError.ENODESHUTDOWN) {
                batch.rejected(notLeaderError.get());
            } else if (status.getRaftError() == RaftError.EBUSY) {
                batch.rejected(new BusyException(status.getErrorMsg()));
            } else {
                batch.unknown(new OutcomeUnknownException(status.getErrorMsg()));
            }
        }

        /**
         * Returns whether the status means "not the leader". That includes a leadership transfer, although JRaft
         * reports it as busy, because only the next leader will accept proposals.
         */
        private static boolean isNotLeader(Status status) {
            return switch (status.getRaftError()) {
                case EPERM ->
                    status.getErrorMsg().equals(NOT_LEADER)
                            || status.getErrorMsg().startsWith(OTHER_TERM);
                case EBUSY -> status.getErrorMsg().equals(TRANSFERRING);
                default -> false;
            };
        }
    }
}
