package io.ringmq.broker.transaction;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.call.TopicRights;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.transaction.TransactionEndRequest.Decision;
import io.ringmq.remoting.access.Action;
import io.ringmq.store.record.ProposedRecord;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Ends transactions, on the leader. The first decision wins. Reads the state on disk, so it must run on a worker
 * thread.
 *
 * <pre>
 *  refusal               reason
 *  UNKNOWN_TRANSACTION   the transaction is not pending, and has not ended recently
 *  WRONG_GROUP           it is pending, but belongs to another group
 *  WRONG_POSITION        it is pending, but has a different half message
 *  ILLEGAL_STATE         it has already ended differently
 *  UNKNOWN_TOPIC         its topic was deleted; it stays pending
 *  NO_ROOM, UNAVAILABLE  there is no disk space or no queue for the committed message; it stays pending
 * </pre>
 */
final class EndTransactionOperation implements Operation<TransactionEndRequest, TransactionEndResult> {
    private final Proposals proposals;
    private final RingView view;
    private final TransactionState transactions;
    private final EndTransactionRecords ends;
    private final TopicRights rights;

    EndTransactionOperation(
            Proposals proposals,
            RingView view,
            TransactionState transactions,
            EndTransactionRecords ends,
            TopicRights rights) {
        this.proposals = proposals;
        this.view = view;
        this.transactions = transactions;
        this.ends = ends;
        this.rights = rights;
    }

    @Override
    public void run(Call call, TransactionEndRequest request, Outcome<TransactionEndResult> outcome) {
        PendingTransaction half = transactions.pending(request.number());
        if (half == null) {
            // A deposed leader lacks the half messages of its successor.
            proposals.read(outcome, () -> {
                if (transactions.pending(request.number()) != null) {
                    throw new RefusedException(Reason.UNAVAILABLE, "the transaction has just begun; try again");
                }
                return endedBefore(request);
            });
            return;
        }
        rights.require(call, half.topic(), Action.PUB);
        requireSame(half, request);
        if (request.decision() == Decision.UNKNOWN) {
            outcome.done(TransactionEndResult.PENDING);
            return;
        }
        List<ProposedRecord> records =
                request.decision() == Decision.COMMIT ? commit(half) : EndTransactionRecords.rollback(half);
        if (records == null) {
            outcome.done(endedBefore(request));
        } else {
            proposals.propose(call, records, outcome.from(results -> toResult(request, results.get(0))));
        }
    }

    private static void requireSame(PendingTransaction half, TransactionEndRequest request) {
        if (!half.group().equals(request.group())) {
            throw new RefusedException(
                    Reason.WRONG_GROUP,
                    "transaction " + half.number() + " is of the group " + half.group() + ", not of "
                            + request.group());
        }
        if (half.physicalOffset() != request.physicalOffset()) {
            throw new RefusedException(
                    Reason.WRONG_POSITION,
                    "the half message of transaction " + half.number() + " does not lie at "
                            + request.physicalOffset());
        }
    }

    /** Returns the records that commit a transaction, or null if it has just ended. */
    private @Nullable List<ProposedRecord> commit(PendingTransaction half) {
        proposals.requireDiskSpace();
        TopicConfig topic = view.topic(half.topic());
        if (topic == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_TOPIC,
                    "topic[" + half.topic() + "] not exist: it was deleted after transaction " + half.number()
                            + " began, which stays pending; create it again with 'ringmq topic create' or 'mqadmin updateTopic', or roll back");
        }
        if (topic.queues() <= 0) {
            throw noQueue(Reason.NO_ROOM, half.number());
        }
        ByteBuffer message = transactions.halfMessage(half.number());
        return message == null ? null : ends.commit(half, message);
    }

    private static RefusedException noQueue(Reason reason, long number) {
        return new RefusedException(
                reason, "the topic of transaction " + number + " has no queue for it now; it stays pending, try again");
    }

    private TransactionEndResult toResult(TransactionEndRequest request, ApplyResult result) {
        if (result instanceof ApplyResult.Applied) {
            return TransactionEndResult.ENDED;
        }
        if (transactions.pending(request.number()) != null) {
            throw noQueue(Reason.UNAVAILABLE, request.number());
        }
        return endedBefore(request);
    }

    private TransactionEndResult endedBefore(TransactionEndRequest request) {
        long number = request.number();
        EndedTransaction ended = transactions.findEnded(number);
        if (ended == null || ended.physicalOffset() != request.physicalOffset()) {
            throw new RefusedException(
                    Reason.UNKNOWN_TRANSACTION,
                    "no transaction " + number + " with a half message at " + request.physicalOffset()
                            + " is pending or has ended recently");
        }
        TransactionEndResult before = switch (ended.resolution()) {
            case COMMITTED -> TransactionEndResult.COMMITTED_BEFORE;
            case ROLLED_BACK -> TransactionEndResult.ROLLED_BACK_BEFORE;
            case GIVEN_UP -> TransactionEndResult.GIVEN_UP_BEFORE;
        };
        boolean agrees = switch (request.decision()) {
            case COMMIT -> before == TransactionEndResult.COMMITTED_BEFORE;
            case ROLL_BACK -> before == TransactionEndResult.ROLLED_BACK_BEFORE;
            case UNKNOWN -> true;
        };
        if (!agrees) {
            String locationHint = before == TransactionEndResult.GIVEN_UP_BEFORE
                    ? ": its message is in the topic TRANS_CHECK_MAX_TIME_TOPIC"
                    : "";
            throw new RefusedException(
                    Reason.ILLEGAL_STATE, before.describe(number) + ", which is final" + locationHint);
        }
        return before;
    }
}
