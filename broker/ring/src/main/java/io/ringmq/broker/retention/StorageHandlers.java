package io.ringmq.broker.retention;

import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.call.RemotingCall;
import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.proposal.ProposalHandlers;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.RetentionCommand;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.body.LossBody.Reason;
import io.ringmq.remoting.body.StorageBody;
import io.ringmq.remoting.body.StorageBody.TopicStorage;
import io.ringmq.remoting.header.ListPages;
import io.ringmq.remoting.header.StorageHeaders.DescribeStorageHeader;
import io.ringmq.remoting.header.StorageHeaders.DismissLossesHeader;
import io.ringmq.remoting.header.StorageHeaders.PurgeTopicHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Responder;
import io.ringmq.server.access.Caller;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/** The requests with which operators see and steer the disks. */
final class StorageHandlers {
    /** A page ends at either limit. */
    private static final int MAX_TOPICS = 1_000;

    private static final int MAX_QUEUES = 8_000;

    private final RingServices ring;
    private final SharedState view;
    private final Needs.Sources needs;
    private final RetentionFeature retention;

    StorageHandlers(RingServices ring, Needs.Sources needs, RetentionFeature retention) {
        this.ring = ring;
        this.view = ring.view();
        this.needs = needs;
        this.retention = retention;
    }

    void describe(Command request, Responder responder) {
        String only = DescribeStorageHeader.parse(request).topic();
        Visibility visibility = ring.rights().visibility(Caller.ofAdmitted(request));
        String after = ListPages.start(request);
        long logEnd = ring.group().log().endOffset();
        Iterator<String> names = only != null
                ? List.of(requireTopic(only).name()).iterator()
                : view.topics().stream()
                        .map(TopicConfig::name)
                        .filter(name -> name.compareTo(after) > 0)
                        .sorted()
                        .iterator();
        Needs current = needs.recent();
        List<TopicStorage> topics = new ArrayList<>();
        String last = after;
        for (int cost = 0; names.hasNext() && topics.size() < MAX_TOPICS && cost < MAX_QUEUES; ) {
            last = names.next();
            TopicNeeds topic = only != null || isVisible(last, visibility)
                    ? current.of(last, view.retention().release().agedBefore())
                    : null;
            TopicStorage storage =
                    topic == null ? null : topic.storage(ring.runtime().clock().millis(), retention.refusal(last));
            if (topic != null && storage != null && (storage.bytes() > 0 || only != null)) {
                cost += topic.cost();
                topics.add(new TopicStorage(
                        last,
                        storage.bytes(),
                        storage.heldBytes(),
                        storage.holders().stream()
                                .filter(holder -> isVisibleGroup(holder.group(), visibility))
                                .toList(),
                        storage.refusal()));
            }
        }
        StorageBody body = new StorageBody(logEnd, topics, visibility.cluster() ? retention.forecast() : null);
        Command response = request.reply(ResponseCode.SUCCESS, null).withBody(body.encode());
        responder.reply(names.hasNext() ? ListPages.after(response, last) : response);
    }

    private static boolean isVisible(String topic, Visibility visibility) {
        return visibility.cluster() || visibility.topic(topic);
    }

    private static boolean isVisibleGroup(String group, Visibility visibility) {
        return visibility.cluster() || group.equals(Holder.NOBODY) || visibility.group(group);
    }

    private TopicConfig requireTopic(String name) {
        TopicConfig topic = view.topic(name);
        if (topic == null) {
            throw new CommandException(ResponseCode.TOPIC_NOT_EXIST, "topic[" + name + "] not exist");
        }
        return topic;
    }

    void purge(Command request, Responder responder) {
        PurgeTopicHeader header = PurgeTopicHeader.parse(request);
        TopicConfig config = requireTopic(header.topic());
        if (header.beforePosition() < 0) {
            throw new CommandException(ResponseCode.INVALID_PARAMETER, "beforePosition must not be negative");
        }
        if (config.compacted() || config.name().equals(SystemTopics.SCHEDULE)) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    config.compacted()
                            ? "a compacted topic cannot be purged; delete its keys, or delete the topic"
                            : "the messages that wait at delay levels cannot be purged; they leave when they are due");
        }
        if (!view.retention().isActive()) {
            throw new RefusedException(
                    Refusal.Reason.FEATURE_LEVEL,
                    "a purge needs feature level 6; upgrade all nodes and run ringmq admin finalize");
        }
        TopicNeeds topic =
                needs.recent().of(config.name(), view.retention().release().agedBefore());
        RetentionCommand.Trim trim = topic == null
                ? null
                : topic.trim(
                        queueId -> view.orKept(
                                config.name(),
                                queueId,
                                view.queues().searchPosition(config.name(), queueId, header.beforePosition()),
                                kept -> kept.firstFrom(header.beforePosition())),
                        Reason.PURGE);
        RemotingCall call = new RemotingCall(request, responder);
        if (trim == null) {
            ring.proposals()
                    .read(call.responding(none -> request.reply(ResponseCode.SUCCESS, null)), () -> Boolean.TRUE);
            return;
        }
        ProposalHandlers.propose(
                ring.proposals(),
                request,
                responder,
                List.of(trim.toRecord()),
                results -> results.get(0) instanceof ApplyResult.Skipped
                        ? request.reply(
                                ResponseCode.SYSTEM_BUSY,
                                "topic " + config.name() + " or one of its groups has just changed; try again")
                        : request.reply(ResponseCode.SUCCESS, null));
    }

    void listLosses(Command request, Responder responder) {
        Visibility visibility = ring.rights().visibility(Caller.ofAdmitted(request));
        List<LossBody> losses = view.retention().losses().list().stream()
                .filter(loss -> visibility.cluster()
                        || (visibility.group(loss.group())
                                && (visibility.topicsOf(loss.group()) || visibility.topicName(loss.topic()))))
                .toList();
        responder.reply(request.reply(ResponseCode.SUCCESS, null).withBody(LossBody.encode(losses)));
    }

    void dismissLosses(Command request, Responder responder) {
        DismissLossesHeader header = DismissLossesHeader.parse(request);
        RetentionCommand.Dismiss dismiss = new RetentionCommand.Dismiss(
                Objects.requireNonNullElse(header.consumerGroup(), ""),
                Objects.requireNonNullElse(header.topic(), ""),
                header.sequence());
        ProposalHandlers.propose(
                ring.proposals(),
                request,
                responder,
                List.of(dismiss.toRecord()),
                results -> request.reply(ResponseCode.SUCCESS, null));
    }
}
