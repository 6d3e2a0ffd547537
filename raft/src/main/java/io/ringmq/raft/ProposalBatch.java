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
 * The proposals that go into one log entry: their encoded records and who wants to know. Filled under the accumulator's
 * lock, then read-only; exactly one outcome is delivered.
 */
final class ProposalBatch implements RecordResults {

    private static final Logger LOG = LoggerFactory.getLogger(ProposalBatch.class);

    private record Part(ProposalCallback callback, int firstRecord, int recordCount) {}

    private final List<Part> parts = new ArrayList<>();
    private final AtomicBoolean answered = new AtomicBoolean();
    private ByteBuffer body;
    private int recordCount;
    private long departedNanos;
    private @Nullable Object[] results = {};

    ProposalBatch(int capacityBytes) {
        body = ByteBuffer.allocate(capacityBytes);
    }

    /** Encodes the records. If one of them throws, the batch is as before. */
    void add(List<? extends ProposedRecord> records, int sizeBytes, ProposalCallback callback) {
        ensureRoom(sizeBytes);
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

    private void ensureRoom(int sizeBytes) {
        if (body.remaining() < sizeBytes) {
            int needed = Math.addExact(body.position(), sizeBytes);
            body = ByteBuffer.allocate(Math.max(needed, 2 * body.capacity())).put(body.flip());
        }
    }

    int sizeBytes() {
        return body.position();
    }

    boolean isEmpty() {
        return parts.isEmpty();
    }

    /** The batch takes no more records, and can take their results. */
    void seal() {
        results = new Object[recordCount];
    }

    void departed(long nowNanos) {
        departedNanos = nowNanos;
    }

    long departedNanos() {
        return departedNanos;
    }

    /** The encoded records. */
    ByteBuffer body() {
        return body.duplicate().flip();
    }

    @Override
    public void set(int ordinal, @Nullable Object result) {
        results[ordinal] = result;
    }

    void applied() {
        List<@Nullable Object> all = Collections.unmodifiableList(Arrays.asList(results));
        answer(part -> part.callback()
                .applied(
                        part.recordCount() == all.size()
                                ? all
                                : all.subList(part.firstRecord(), part.firstRecord() + part.recordCount())));
    }

    void rejected(ProposalException cause) {
        answer(part -> part.callback().rejected(cause));
    }

    void unknown(ProposalException cause) {
        answer(part -> part.callback().unknown(cause));
    }

    private void answer(Consumer<Part> answer) {
        if (!answered.compareAndSet(false, true)) {
            return;
        }
        for (Part part : parts) {
            try {
                answer.accept(part);
            } catch (RuntimeException e) {
                // One caller's bug must not keep the others waiting, nor stop the group.
                LOG.error("A proposal callback threw", e);
            }
        }
    }

    /**
     * What JRaft calls when a batch fails. A batch that is applied is answered by the state machine, after its run.
     *
     * <p>JRaft's codes are ambiguous, so the definite refusals are the ones listed here, each from a path that has not
     * appended; everything else means that nobody knows.
     */
    static final class BatchClosure implements Closure {

        private static final String NOT_LEADER = "Is not leader.";
        private static final String OTHER_TERM = "expected_term=";
        private static final String TRANSFERRING = "Is transferring leadership.";

        private final ProposalBatch batch;
        private final Accumulator accumulator;
        private final Supplier<ProposalException> notLeading;

        BatchClosure(ProposalBatch batch, Accumulator accumulator, Supplier<ProposalException> notLeading) {
            this.batch = batch;
            this.accumulator = accumulator;
            this.notLeading = notLeading;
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
                batch.rejected(notLeading.get());
            } else if (status.getRaftError() == RaftError.EBUSY) {
                batch.rejected(new BusyException(status.getErrorMsg()));
            } else {
                batch.unknown(new OutcomeUnknownException(status.getErrorMsg()));
            }
        }

        /** One that hands leadership over takes nothing any more, though JRaft calls it busy: the next leader will. */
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
