package io.ringmq.broker.transaction;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.RemotingCall;
import io.ringmq.broker.compaction.RowBudget;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.proposal.ProposalHandlers;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.send.SendCommand;
import io.ringmq.broker.state.DeadLetterMarks;
import io.ringmq.broker.state.OffsetCondition;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.remoting.header.TransactionHeaders.ResumeCheckHalfMessageHeader;
import io.ringmq.remoting.message.MalformedMessageException;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.SysFlags;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.remoting.transport.Responder;
import io.ringmq.store.key.KeyPosition;
import io.ringmq.store.record.ProposedRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Handles RESUME_CHECK_HALF_MESSAGE (323): turns a message that was set aside after its last unanswered check back into
 * a half message, whose checks start over. The request has no effect if it is repeated soon or while the transaction is
 * pending, and is refused after a commit. Reads the log, so it must run on a worker thread.
 */
final class ResumeCheckHandler implements RequestHandler {
    private static final int MAX_POSITIONS = 32;
    private static final List<String> HISTORY = List.of(
            PropertyNames.REAL_TOPIC,
            PropertyNames.REAL_QID,
            PropertyNames.TRANSACTION_CHECK_TIMES,
            PropertyNames.CHECK_IMMUNITY_TIME_IN_SECONDS);

    private final Proposals proposals;
    private final RingView view;
    private final StoredMessages stored;
    private final HalfMessageRecords records;
    private final RowBudget rows;

    ResumeCheckHandler(
            Proposals proposals, RingView view, StoredMessages stored, HalfMessageRecords records, RowBudget rows) {
        this.proposals = proposals;
        this.view = view;
        this.stored = stored;
        this.records = records;
        this.rows = rows;
    }

    @Override
    public void handle(Command request, Responder responder) {
        WireMessage abandoned =
                readAbandoned(ResumeCheckHalfMessageHeader.parse(request).messageId());
        WireMessage half = half(abandoned);
        requireNotCommitted(half);
        List<ProposedRecord> resumption =
                new ArrayList<>(List.of(once(abandoned), withCost(new RemotingCall(request, responder), half)));
        // The ring keeps a message that was set aside until it is marked as handled.
        DeadLetterMarks marks = new DeadLetterMarks(view, abandoned.topic(), abandoned.queueId());
        List<OffsetCondition> marking =
                marks.isHandled(abandoned.queueOffset()) ? null : marks.markConditions(abandoned.queueOffset());
        Objects.requireNonNullElse(marking, List.<OffsetCondition>of())
                .forEach(mark -> resumption.add(Records.condition(mark)));
        ProposalHandlers.propose(
                proposals, request, responder, resumption, results -> request.reply(ResponseCode.SUCCESS, null));
    }

    private ProposedRecord withCost(Call call, WireMessage half) {
        ProposedRecord record = records.resumed(call, half);
        TopicConfig topic = view.topic(half.topic());
        return topic != null && topic.compacted() ? rows.withCost(call, half, record) : record;
    }

    /**
     * Returns a deduplication guard. A repeated request may race with the commit after the test for an earlier commit
     * has passed.
     */
    private ProposedRecord once(WireMessage abandoned) {
        String id = Long.toString(abandoned.physicalOffset());
        return SendCommand.once(abandoned.topic(), abandoned.queueId(), records.nowMs(), id, 1);
    }

    private WireMessage readAbandoned(@Nullable String messageId) {
        ByteBuffer bytes = messageId == null ? null : stored.at(physicalOffset(messageId));
        if (bytes == null) {
            throw new CommandException(ResponseCode.SYSTEM_ERROR, "no message has the id " + messageId);
        }
        WireMessage message = MessageLayout.read(bytes);
        if (!message.topic().equals(TopicNames.CHECKED_TOO_OFTEN)) {
            throw new CommandException(
                    ResponseCode.ILLEGAL_OPERATION,
                    "message " + messageId + " is in topic " + message.topic() + ", only those in "
                            + TopicNames.CHECKED_TOO_OFTEN + " were set aside");
        }
        return message;
    }

    private static long physicalOffset(String messageId) {
        try {
            return MessageIds.decode(messageId).physicalOffset();
        } catch (MalformedMessageException e) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    "'msgId' is '" + messageId + "', it must be the broker's id of a message in "
                            + TopicNames.CHECKED_TOO_OFTEN,
                    e);
        }
    }

    private static WireMessage half(WireMessage abandoned) {
        String topic = MessageProperties.find(abandoned.properties(), PropertyNames.REAL_TOPIC);
        String queue = MessageProperties.find(abandoned.properties(), PropertyNames.REAL_QID);
        if (topic == null || queue == null || !queue.matches("[0-9]{1,9}")) {
            throw new CommandException(
                    ResponseCode.ILLEGAL_OPERATION,
                    "the message does not name its original destination: REAL_TOPIC, REAL_QID");
        }
        String properties = abandoned.properties();
        for (String name : HISTORY) {
            properties = MessageProperties.without(properties, name);
        }
        return abandoned
                .withTopic(topic)
                .withQueueId(Integer.parseInt(queue))
                .withSysFlag(SysFlags.withTransaction(abandoned.sysFlag(), SysFlags.TRANSACTION_PREPARED))
                .withPreparedTransactionOffset(0)
                .withProperties(properties);
    }

    private void requireNotCommitted(WireMessage half) {
        String id = MessageProperties.find(half.properties(), PropertyNames.UNIQ_KEY);
        if (id == null) {
            return;
        }
        List<KeyPosition> positions =
                view.messagesWithKey(half.topic(), id, 0, Long.MAX_VALUE, Long.MAX_VALUE, MAX_POSITIONS);
        for (KeyPosition position : positions) {
            ByteBuffer found = stored.at(position.physicalOffset());
            if (found != null && isCommitted(found, half.topic(), id)) {
                throw new CommandException(
                        ResponseCode.ILLEGAL_OPERATION, "transaction " + id + " was resumed and committed before");
            }
        }
    }

    private static boolean isCommitted(ByteBuffer message, String topic, String id) {
        return SysFlags.transaction(MessageLayout.sysFlag(message, 0)) == SysFlags.TRANSACTION_COMMIT
                && MessageLayout.topic(message, 0).equals(topic)
                && id.equals(MessageProperties.find(MessageLayout.properties(message, 0), PropertyNames.UNIQ_KEY));
    }
}
