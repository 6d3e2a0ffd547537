package io.ringmq.broker.send;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.ColdReadException;
import io.ringmq.broker.call.RemotingCall;
import io.ringmq.broker.group.NextMessages;
import io.ringmq.broker.group.SkipNoticeWire;
import io.ringmq.broker.lite.Cursor;
import io.ringmq.broker.lite.LiteCommand;
import io.ringmq.broker.lite.LiteGroup;
import io.ringmq.broker.lite.LiteView;
import io.ringmq.broker.message.MessageRecords;
import io.ringmq.broker.offset.OffsetCommits;
import io.ringmq.broker.offset.OffsetResetHandler;
import io.ringmq.broker.offset.OffsetWire;
import io.ringmq.broker.pop.GroupQueue;
import io.ringmq.broker.pop.PopState;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.FeatureHandlers;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.OffsetCondition;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.topic.TopicResolver;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Cost;
import io.ringmq.remoting.transport.Responder;
import io.ringmq.server.explain.Parking;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.store.record.ProposedRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves the message that blocks an ordered queue or a lite topic to its group's dead letters, at an operator's request. One
 * log entry has the copy and the group's progress, under the condition that the group still stands at the message.
 */
public final class ParkFeature implements Feature {
    /** A repeated request looks for its copy among this many of the newest dead letters, and reads a few of them. */
    private static final int RECENT_DEAD_LETTERS = 1_000;

    private static final int MAX_CANDIDATES = 16;
    private static final int MAX_CANDIDATE_BYTES = 16 << 20;

    private final RingServices ring;
    private final SharedState view;
    private final MessageRecords records;
    private final OffsetCommits commits;
    private final Supplier<NextMessages> nextMessages;
    private final LiteView lite;
    private final PopState pops;
    private final OffsetResetHandler.Arrivals arrivals;
    private final SkipNoticeWire notices;

    /**
     * Where a group stands, and how it moves past a message.
     *
     * @param offset its first unfinished message in the queue
     * @param records the guard, and what it guards apart from the copy
     * @param inFlight the popped messages that the move releases
     * @param reset the group's new offset; null in a lite topic
     */
    private record Head(
            long offset,
            List<ProposedRecord> records,
            int inFlight,
            @Nullable OffsetCommit reset) {}

    public ParkFeature(
            RingServices ring,
            MessageRecords records,
            OffsetCommits commits,
            Supplier<NextMessages> nextMessages,
            LiteView lite,
            PopState pops,
            OffsetResetHandler.Arrivals arrivals,
            SkipNoticeWire notices) {
        this.ring = ring;
        this.records = records;
        this.commits = commits;
        this.nextMessages = nextMessages;
        this.lite = lite;
        this.pops = pops;
        this.arrivals = arrivals;
        this.notices = notices;
        view = ring.view();
    }

    @Override
    public void register(FeatureHandlers table) {
        table.on(
                RequestCode.PARK_MESSAGE,
                OffsetWire.afterCommits(
                        commits, ring.runtime().workers(), Cost.BOUNDED, ColdReadException.repeating(this::park)));
    }

    private void park(Command request, Responder responder) {
        Parking.Request asked = RecordJson.query(request, Parking.Request.class);
        RemotingCall call = new RemotingCall(request, responder);
        ring.proposals().requireReserve();
        WireMessage message = message(asked);
        String id = Objects.requireNonNullElse(
                MessageProperties.find(message.properties(), PropertyNames.UNIQ_KEY),
                MessageIds.encode(message.storeHost(), message.physicalOffset()));
        Head head = view.liteProgress(asked.consumerGroup(), asked.topic()) == null
                ? ofQueue(call, asked)
                : ofLiteTopic(asked, message);
        if (head.offset != asked.offset()) {
            requireParked(asked, message, head.offset);
            OffsetCommit reset = head.reset;
            // A failover may have cost the consumer its notice.
            if (reset != null && view.pendingReset(reset.group(), reset.topic(), reset.queueId()) == reset.offset()) {
                notices.skipped(reset);
            }
            responder.reply(RecordJson.reply(request, new Parking.Result(id, true, 0)));
            return;
        }
        ring.proposals().propose(call, records(call, asked, message, head), call.responding(results -> {
            if (results.getLast() instanceof ApplyResult.Skipped) {
                throw refusal("the group has just moved; ask 'ringmq group explain' whether it is still blocked");
            }
            if (head.reset != null) {
                arrivals.messagesArrived(asked.topic(), asked.queueId(), Long.MAX_VALUE);
            }
            return RecordJson.reply(request, new Parking.Result(id, false, Math.max(0, head.inFlight - 1)));
        }));
    }

    private static CommandException refusal(String why) {
        return new CommandException(ResponseCode.INVALID_PARAMETER, why);
    }

    private WireMessage message(Parking.Request asked) {
        if (view.topic(asked.topic()) == null) {
            throw new CommandException(ResponseCode.TOPIC_NOT_EXIST, "this ring has no topic " + asked.topic());
        }
        if (view.group(asked.consumerGroup()) == null && !view.hasProgress(asked.consumerGroup(), asked.topic())) {
            throw new CommandException(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "this ring has no group " + asked.consumerGroup());
        }
        ByteBuffer bytes =
                asked.offset() < 0 || asked.queueId() < 0 || asked.queueId() >= view.readQueues(asked.topic())
                        ? null
                        : ring.stored().inQueue(asked.topic(), asked.queueId(), asked.offset());
        if (bytes == null) {
            throw refusal("queue " + asked.queueId() + " of " + asked.topic() + " has no message at offset "
                    + asked.offset());
        }
        return MessageLayout.read(bytes);
    }

    private Head ofQueue(Call call, Parking.Request asked) {
        String group = asked.consumerGroup();
        GroupQueue queue = new GroupQueue(group, asked.topic(), asked.queueId());
        if (notices.consumers().isBroadcasting(group)) {
            throw refusal("group " + group + " broadcasts, so its consumers keep their progress to themselves");
        }
        if (!view.hasProgress(group, asked.topic())
                && !notices.consumers().subscribing(asked.topic()).contains(group)) {
            throw refusal("group " + group + " does not consume topic " + asked.topic());
        }
        if (pops.inFlight(queue) > 0 && pops.orderedBatch(queue) == null) {
            throw refusal(
                    "group " + group
                            + " pops without order, so no message blocks it; one that fails becomes a dead letter after its retries");
        }
        // Read first, so that the condition fails if the group moves during the search.
        long committed = view.committedOffset(group, asked.topic(), asked.queueId());
        OffsetCommit reset = new OffsetCommit(group, asked.topic(), asked.queueId(), asked.offset() + 1);
        OffsetCondition unmoved =
                new OffsetCondition(group, asked.topic(), asked.queueId(), committed, reset.offset(), 2);
        return new Head(
                nextMessages.get().of(group, asked.topic(), view.lag(group, asked.topic(), asked.queueId())),
                List.of(
                        Records.condition(unmoved),
                        commits.cost(call, List.of(reset)).attachTo(Records.resetOffsets(List.of(reset)))),
                pops.inFlight(queue),
                reset);
    }

    private Head ofLiteTopic(Parking.Request asked, WireMessage message) {
        LiteGroup group = lite.group(asked.consumerGroup());
        String name = MessageProperties.find(message.properties(), PropertyNames.LITE_TOPIC);
        Cursor cursor = group == null || name == null
                ? null
                : lite.topic(group.parent(), name).cursor(group);
        if (group == null || name == null || cursor == null) {
            throw refusal("group " + asked.consumerGroup() + " does not consume the lite topic of this message");
        }
        long position = lite.position(group.parent(), name, pops.lite().firstUnfinished(cursor));
        return new Head(
                position == Cursor.NONE ? view.maxOffset(asked.topic(), asked.queueId()) : position,
                List.of(new LiteCommand.Park(group.parent().id(), group.name(), name, asked.offset()).toRecord()),
                cursor.queueId() == 0
                        ? 0
                        : pops.inFlight(new GroupQueue(group.name(), asked.topic(), cursor.queueId())),
                null);
    }

    private List<ProposedRecord> records(Call call, Parking.Request asked, WireMessage message, Head head) {
        String group = asked.consumerGroup();
        TopicResolver.ResolvedTopic target = ring.topics().internal(call.caller(), TopicNames.deadLetter(group), 1);
        DeadLetterAdmin.requireUsable(target);
        // Without its topic the copy would be dropped, so the entry creates one that is deleted meanwhile.
        List<ProposedRecord> proposed = new ArrayList<>(
                target.creations().isEmpty() ? List.of(Records.putTopic(target.config(), true)) : target.creations());
        proposed.addAll(head.records);
        boolean isPopped = head.reset == null || view.popProgress(group, asked.topic(), asked.queueId()) != null;
        String properties = MessageRecords.propertiesForDelivery(SendBackOperation.properties(message, 0));
        proposed.add(records.of(message.withTopic(target.config().name())
                .withQueueId(0)
                .withReconsumeTimes(message.reconsumeTimes() + 1)
                .withProperties(
                        isPopped
                                ? MessageProperties.with(properties, PropertyNames.ORIGIN_GROUP, group)
                                : properties)));
        return proposed;
    }

    /** Refuses a message at which the group does not stand, unless an earlier request has parked it. */
    private void requireParked(Parking.Request asked, WireMessage message, long head) {
        String prefix = "the message at offset " + asked.offset() + " does not block group " + asked.consumerGroup();
        if (head == NextMessages.UNKNOWN) {
            throw refusal(
                    "too many filtered messages follow the group's offset to tell which message blocks it; use 'ringmq group reset'");
        }
        if (head < asked.offset()) {
            throw refusal(prefix + ": its first unfinished message is at offset " + head
                    + ". Its filter counts only while a consumer is connected");
        }
        if (!isRecentDeadLetter(asked.consumerGroup(), message)) {
            throw refusal(prefix + ", which has finished it, or does not subscribe to it");
        }
    }

    private boolean isRecentDeadLetter(String group, WireMessage message) {
        String topic = TopicNames.deadLetter(group);
        long end = view.maxOffset(topic, 0);
        long from = Math.max(view.firstInLog(topic, 0), end - RECENT_DEAD_LETTERS);
        String origin =
                MessageProperties.find(SendBackOperation.properties(message, 0), PropertyNames.ORIGIN_MESSAGE_ID);
        int bytes = message.body().remaining();
        return from < end
                && view.read(topic, 0, from, RECENT_DEAD_LETTERS).reversed().stream()
                        .filter(entry -> entry.physicalOffset() > message.physicalOffset()
                                && entry.sizeBytes() > bytes
                                && entry.sizeBytes() < bytes + 2 * Short.MAX_VALUE)
                        .limit(Math.clamp(MAX_CANDIDATE_BYTES / (bytes + 1L), 1, MAX_CANDIDATES))
                        .map(entry -> MessageLayout.read(ring.stored().read(List.of(entry)))
                                .properties())
                        .anyMatch(copy ->
                                Objects.equals(origin, MessageProperties.find(copy, PropertyNames.ORIGIN_MESSAGE_ID)));
    }
}
