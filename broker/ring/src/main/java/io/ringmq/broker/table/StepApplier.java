package io.ringmq.broker.table;

import io.ringmq.broker.compaction.RowStore;
import io.ringmq.broker.send.IdempotentProducers;
import io.ringmq.broker.send.SendCommand;
import io.ringmq.broker.state.AppliedRecord;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.ApplyResult.AppendedMessage;
import io.ringmq.broker.state.ApplyResult.Applied;
import io.ringmq.broker.state.ApplyResult.DuplicateSend;
import io.ringmq.broker.state.ApplyResult.Rejected;
import io.ringmq.broker.state.Invariant;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.StatePart;
import io.ringmq.broker.state.StoredMessageFields;
import io.ringmq.broker.state.Topic;
import io.ringmq.store.record.RecordReader;
import io.ringmq.store.state.StateBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies steps. It keeps no state of its own: the messages that follow a step are applied like any others, and {@link
 * IdempotentProducers} remembers the result of a sequenced step, with each message as one send. Conflicts are remembered too.
 * Otherwise an attempt that was overtaken by its retry could succeed after the client has been told of the conflict.
 */
public final class StepApplier implements StatePart {
    /** The queue id of a remembered send that marks its sequence numbers as those of a step that conflicted. */
    private static final int CONFLICT = Integer.MAX_VALUE;

    private static final AppendedMessage NO_MESSAGE = new AppendedMessage(0, 0, 0);

    private final SharedState shared;
    private final RowStore rows;
    private final IdempotentProducers producers;
    private final StatePart pops;

    /** Creates the applier. It notifies {@code pops} of the offsets that steps commit, as for any other commit. */
    public StepApplier(SharedState shared, RowStore rows, IdempotentProducers producers, StatePart pops) {
        this.shared = shared;
        this.rows = rows;
        this.producers = producers;
        this.pops = pops;
    }

    @Override
    public Set<Byte> recordTypes() {
        return Set.of(RecordType.STEP, RecordType.STEP_WITH_EPOCHS);
    }

    @Override
    public int guardedRecords(AppliedRecord record) {
        return StepCommand.decode(record).messages();
    }

    @Override
    public boolean skipsGuarded(ApplyResult result) {
        return !(result instanceof Applied);
    }

    @Override
    public ApplyResult apply(StateBatch batch, AppliedRecord record) {
        StepCommand step = StepCommand.decode(record);
        ApplyResult earlier = earlierResult(batch, step);
        if (earlier != null) {
            return earlier;
        }
        List<StoredMessageFields> messages = new ArrayList<>(step.messages());
        Rejected refusal = refusal(step, record.lookAhead(), messages);
        if (refusal != null) {
            return refusal;
        }
        if (!conditionsHold(step)) {
            remember(batch, step, 0, Math.max(1, step.messages()), CONFLICT, NO_MESSAGE);
            return conflict(step);
        }
        for (StepRequest.Progress progress : step.progress()) {
            OffsetCommit commit =
                    new OffsetCommit(progress.group(), progress.topic(), progress.queueId(), progress.nextOffset());
            pops.offsetCommitted(batch, commit, false);
            shared.consumption().committed(commit, progress.expectedOffset());
            shared.commitOffset(batch, commit);
        }
        if (messages.isEmpty()) {
            remember(batch, step, 0, 1, 0, NO_MESSAGE);
        } else if (step.sequence() != null) {
            rememberFrom(batch, record, step, messages, 0);
        }
        return new Applied(true);
    }

    /**
     * Returns the step's earlier result, a rejection if that can no longer be determined, or null if the step is new.
     */
    private @Nullable ApplyResult earlierResult(StateBatch batch, StepCommand step) {
        StepCommand.Sequence sequence = step.sequence();
        if (sequence == null) {
            return null;
        }
        ApplyResult firstResult =
                producers.begin(batch, sequencedCommand(step, sequence, 0, Math.max(1, step.messages()), 0));
        if (firstResult instanceof Applied) {
            return null;
        }
        if (firstResult instanceof DuplicateSend before && before.queueId() == CONFLICT) {
            return conflict(step);
        }
        if (firstResult instanceof Rejected rejected && rejected.reason() != ApplyResult.Reason.SPLIT_SEND) {
            return rejected;
        }
        List<DuplicateSend> positions = new ArrayList<>(step.messages());
        for (int i = 0; i < step.messages(); i++) {
            if (!(producers.begin(batch, sequencedCommand(step, sequence, i, 1, 0)) instanceof DuplicateSend position)
                    || position.queueId() == CONFLICT) {
                return new Rejected(
                        ApplyResult.Reason.SPLIT_SEND,
                        "some numbers of this step were used before; a step takes one for each put, delete and message");
            }
            positions.add(position);
        }
        return new StepCommand.Duplicate(positions);
    }

    private static SendCommand.Sequenced sequencedCommand(
            StepCommand step, StepCommand.Sequence sequence, int from, int count, int queueId) {
        return new SendCommand.Sequenced(
                sequence.producer(),
                sequence.first() + from,
                count,
                sequence.settledBelow(),
                new SendCommand.Target(queueId, step.timeMs(), 0));
    }

    private void remember(
            StateBatch batch, StepCommand step, int from, int count, int queueId, AppendedMessage position) {
        StepCommand.Sequence sequence = step.sequence();
        if (sequence != null) {
            producers.stored(batch, sequencedCommand(step, sequence, from, count, queueId), position);
        }
    }

    /** Registers a listener that remembers each message as it is appended. */
    private void rememberFrom(
            StateBatch batch, AppliedRecord record, StepCommand step, List<StoredMessageFields> messages, int next) {
        record.onNextResult(result -> {
            Invariant.check(result instanceof AppendedMessage, "all messages of a step are stored, or none");
            remember(batch, step, next, 1, messages.get(next).queueId(), (AppendedMessage) result);
            if (next + 1 < messages.size()) {
                rememberFrom(batch, record, step, messages, next + 1);
            }
        });
    }

    /**
     * Returns why the step cannot be applied because topics changed after the leader validated it, or null if it can.
     *
     * @param messages receives the step's messages
     */
    private @Nullable Rejected refusal(StepCommand step, RecordReader ahead, List<StoredMessageFields> messages) {
        for (StepCommand.Condition condition : step.conditions()) {
            Topic table = shared.find(condition.table());
            if (table == null || !table.config().isTable()) {
                return new Rejected(ApplyResult.Reason.UNKNOWN_TOPIC, "table " + condition.table() + " does not exist");
            }
        }
        for (StepRequest.Progress progress : step.progress()) {
            if (!shared.hasQueue(progress.topic(), progress.queueId())) {
                return new Rejected(
                        ApplyResult.Reason.UNKNOWN_QUEUE,
                        "topic " + progress.topic() + " has no queue " + progress.queueId());
            }
        }
        while (messages.size() < step.messages()) {
            StoredMessageFields message = ahead.next() && ahead.type() == RecordType.MESSAGE
                    ? StoredMessageFields.read(ahead.payload())
                    : null;
            if (message == null) {
                return new Rejected(ApplyResult.Reason.MALFORMED_MESSAGE, "a step is not followed by its messages");
            }
            Rejected refusal = shared.refusal(message);
            if (refusal != null) {
                return refusal;
            }
            messages.add(message);
        }
        return null;
    }

    private boolean conditionsHold(StepCommand step) {
        for (StepCommand.Condition condition : step.conditions()) {
            Topic table = Objects.requireNonNull(shared.find(condition.table()));
            if (condition.tableId() != StepRequest.Write.ANY_TABLE && condition.tableId() != table.id()) {
                return false;
            }
            if (condition.expectedVersion() != StepRequest.Write.ANY
                    && condition.expectedVersion() != version(condition)) {
                return false;
            }
        }
        for (StepRequest.Progress progress : step.progress()) {
            if (!StepCommitResult.Conflict.allows(committedOffset(progress), progress.expectedOffset())) {
                return false;
            }
        }
        return true;
    }

    private long version(StepCommand.Condition condition) {
        Topic table = shared.find(condition.table());
        return table == null ? 0 : rows.version(table, condition.key());
    }

    private long committedOffset(StepRequest.Progress progress) {
        if (progress.epoch() != StepRequest.Progress.ANY_EPOCH
                && progress.epoch() != shared.progressEpoch(progress.group(), progress.topic())) {
            return StepCommitResult.Conflict.OTHER_EPOCH;
        }
        return shared.storedOffset(progress.group(), progress.topic(), progress.queueId());
    }

    private ApplyResult conflict(StepCommand step) {
        return new StepCommand.Conflicting(new StepCommitResult.Conflict(
                step.conditions().stream().map(condition -> version(condition)).toList(),
                step.progress().stream().map(this::committedOffset).toList()));
    }
}
