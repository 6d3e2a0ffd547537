package io.ringmq.broker.offset;

import io.ringmq.broker.call.RemotingCall;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.PopProgress;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.topic.LargeResponses;
import io.ringmq.broker.topic.TopicResolver;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.body.OffsetBodies.ResetOffsetBody;
import io.ringmq.remoting.body.OffsetBodies.ResetOffsetListBody;
import io.ringmq.remoting.header.OffsetHeaders.ResetOffsetHeader;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.Language;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Responder;
import io.ringmq.store.record.ProposedRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Resets a group's offsets at an operator's request, on the leader. The group may have running consumers. */
public final class OffsetResetHandler {
    /** The size of one offset in a response, excluding names. */
    private static final int ROW_BYTES = 48;

    private final String ringName;
    private final SharedState view;
    private final TopicResolver topics;
    private final LargeResponses responses;
    private final OffsetResetBatcher offsets;
    private final Supplier<MessageCounts> counts;

    /** Wakes the pulls and pops of a queue as if messages had arrived up to an offset. */
    @FunctionalInterface
    public interface Arrivals {
        void messagesArrived(String topic, int queueId, long maxOffset);
    }

    /** The subscriptions of connected consumers. */
    @FunctionalInterface
    public interface Subscriptions {
        /** Returns the topics that a group's consumers subscribe to, or null if none is connected. */
        @Nullable
        Set<String> of(String group);
    }

    OffsetResetHandler(
            String ringName,
            SharedState view,
            TopicResolver topics,
            LargeResponses responses,
            OffsetResetBatcher offsets,
            Supplier<MessageCounts> counts) {
        this.ringName = ringName;
        this.view = view;
        this.topics = topics;
        this.responses = responses;
        this.offsets = offsets;
        this.counts = counts;
    }

    /**
     * Handles INVOKE_BROKER_TO_RESET_OFFSET (222): moves a group to another position in a topic, by time or, in a
     * single queue, by offset. The offsets are replicated, and running consumers are notified by their next pull.
     * Without {@code isForce}, a group is only moved back, and keeps its retries.
     */
    void reset(Command request, Responder responder) {
        ResetOffsetHeader header = ResetOffsetHeader.parse(request);
        TopicConfig topic = topic(header);
        long rowBytes = (long) ROW_BYTES + topic.name().length() + ringName.length();
        List<OffsetCommit> resets = new ArrayList<>();
        ByteBuffer body = responses.build(
                rowBytes * (header.queueId() >= 0 ? 1 : topic.readQueues()), "reset it queue by queue", () -> {
                    resets.addAll(resets(header, topic));
                    return body(request, resets);
                });
        RemotingCall call = new RemotingCall(request, responder);
        List<ProposedRecord> fences = List.of();
        if (header.force() || namesOffset(header)) {
            Map<Integer, Long> targets =
                    resets.stream().collect(Collectors.toMap(OffsetCommit::queueId, OffsetCommit::offset));
            ResetPlan plan = new ResetPlan(view, counts.get(), header.consumerGroup(), topic.name(), targets);
            fences = plan.fences();
            resets.addAll(plan.retryOffsets());
        } else {
            resets.removeIf(reset -> isPastPoppedMessages(header, reset.queueId()));
        }
        offsets.reset(
                call,
                fences,
                resets,
                call.responding(response -> response),
                () -> request.reply(ResponseCode.SUCCESS, null).withBody(body));
    }

    /**
     * Returns whether the target lies past the popped messages of a queue that has some in flight. A reset to the
     * committed offset would then redeliver the messages popped after it.
     */
    private boolean isPastPoppedMessages(ResetOffsetHeader header, int queueId) {
        PopProgress popped = view.popProgress(header.consumerGroup(), header.topic(), queueId);
        return popped != null && popped.inFlight() > 0 && offsetAtTime(header, queueId) >= popped.endOffset();
    }

    private TopicConfig topic(ResetOffsetHeader header) {
        String reason = GroupNames.reasonProgressReadOnly(header.consumerGroup());
        if (reason != null) {
            throw new CommandException(ResponseCode.INVALID_PARAMETER, reason);
        }
        TopicConfig topic = view.topic(header.topic());
        if (topic == null) {
            throw new CommandException(ResponseCode.TOPIC_NOT_EXIST, "Topic " + header.topic() + " does not exist");
        }
        topics.requireGroup(header.consumerGroup());
        if (header.queueId() >= topic.readQueues()) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    "queueId[" + header.queueId() + "] is illegal, topic[" + topic.name() + "] has "
                            + topic.readQueues() + " read queues");
        }
        return topic;
    }

    private static IntStream queues(ResetOffsetHeader header, TopicConfig topic) {
        return header.queueId() >= 0 ? IntStream.of(header.queueId()) : IntStream.range(0, topic.readQueues());
    }

    private List<OffsetCommit> resets(ResetOffsetHeader header, TopicConfig topic) {
        return queues(header, topic)
                .mapToObj(queueId ->
                        new OffsetCommit(header.consumerGroup(), topic.name(), queueId, target(header, queueId)))
                .toList();
    }

    private long target(ResetOffsetHeader header, int queueId) {
        if (namesOffset(header)) {
            return requireInQueue(header, Objects.requireNonNull(header.offset()));
        }
        long target = offsetAtTime(header, queueId);
        if (!header.force() && view.liteProgress(header.consumerGroup(), header.topic()) != null) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    "a reset moves a group in all lite topics, some perhaps forward; force it, or use 'ringmq lite reset'");
        }
        long committed = view.nextOffset(header.consumerGroup(), header.topic(), queueId);
        return header.force() || committed < 0 ? target : Math.min(target, committed);
    }

    private static boolean namesOffset(ResetOffsetHeader header) {
        Long requested = header.offset();
        return header.queueId() >= 0 && requested != null && requested != -1;
    }

    private long offsetAtTime(ResetOffsetHeader header, int queueId) {
        return header.timestampMs() < 0
                ? view.maxOffset(header.topic(), queueId)
                : view.resetOffset(header.consumerGroup(), header.topic(), queueId, header.timestampMs());
    }

    private long requireInQueue(ResetOffsetHeader header, long offset) {
        long min = view.isCompacted(header.topic())
                ? 0
                : view.lag(header.consumerGroup(), header.topic(), header.queueId())
                        .minOffset();
        long max = view.maxOffset(header.topic(), header.queueId());
        if (offset < min || offset > max) {
            throw new CommandException(
                    ResponseCode.SYSTEM_ERROR,
                    "Target offset " + offset + " not in consume queue range [" + min + "-" + max + "]");
        }
        return offset;
    }

    private ByteBuffer body(Command request, List<OffsetCommit> resets) {
        Map<MessageQueue, Long> targets = new LinkedHashMap<>();
        resets.forEach(
                reset -> targets.put(new MessageQueue(reset.topic(), ringName, reset.queueId()), reset.offset()));
        return ByteBuffer.wrap(
                request.language() == Language.CPP
                        ? new ResetOffsetListBody(targets).encode()
                        : new ResetOffsetBody(targets).encode());
    }
}
