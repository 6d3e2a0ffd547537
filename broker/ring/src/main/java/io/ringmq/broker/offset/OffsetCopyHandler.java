package io.ringmq.broker.offset;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.RemotingCall;
import io.ringmq.broker.message.Retry;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.LagTopics;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.state.TopicQueue;
import io.ringmq.broker.topic.TopicResolver;
import io.ringmq.remoting.header.OffsetHeaders.CloneGroupOffsetHeader;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Responder;
import io.ringmq.store.record.ProposedRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Copies one group's progress to another, on the leader. For the destination group, this is a reset. It continues in
 * each queue at the first message that the source has not finished: one that is new, in flight, or waiting for a retry.
 */
final class OffsetCopyHandler {
    /**
     * The maximum number of fences, which must fit into one entry. In further topics, the destination keeps its own
     * retries.
     */
    private static final int MAX_FENCES = 256;

    private final Proposals proposals;
    private final SharedState view;
    private final TopicResolver topics;
    private final OffsetResetBatcher offsets;
    private final OffsetResetHandler.Subscriptions subscriptions;
    private final Supplier<MessageCounts> counts;

    OffsetCopyHandler(
            Proposals proposals,
            SharedState view,
            TopicResolver topics,
            OffsetResetBatcher offsets,
            OffsetResetHandler.Subscriptions subscriptions,
            Supplier<MessageCounts> counts) {
        this.proposals = proposals;
        this.view = view;
        this.topics = topics;
        this.offsets = offsets;
        this.subscriptions = subscriptions;
        this.counts = counts;
    }

    /**
     * Handles CLONE_GROUP_OFFSET (314). Unless {@code offline} is set, and if the source group has connected consumers,
     * only the topics that they subscribe to are copied.
     */
    void copy(Command request, Responder responder) {
        CloneGroupOffsetHeader header = CloneGroupOffsetHeader.parse(request);
        String reason = GroupNames.reasonProgressReadOnly(header.destinationGroup());
        if (reason != null) {
            throw new CommandException(ResponseCode.INVALID_PARAMETER, reason);
        }
        topics.requireGroup(header.destinationGroup());
        for (String group : List.of(header.sourceGroup(), header.destinationGroup())) {
            GroupConfig config = view.group(group);
            if (config != null && config.lite().topic() != null) {
                throw new CommandException(
                        ResponseCode.INVALID_PARAMETER,
                        "group " + group
                                + " consumes lite topics, whose offsets cannot be copied; use 'ringmq group reset'");
            }
        }
        RemotingCall call = new RemotingCall(request, responder);
        Outcome<Command> outcome = call.responding(response -> response);
        proposals.afterBarrier(
                () -> offsets.resumeOnWorker(
                        call,
                        outcome,
                        () -> copy(call, header, outcome, () -> request.reply(ResponseCode.SUCCESS, null))),
                () -> responder.reply(request.reply(
                        ResponseCode.SERVICE_NOT_AVAILABLE, "the leadership of the ring is changing; try again")));
    }

    private void copy(Call call, CloneGroupOffsetHeader header, Outcome<Command> outcome, Supplier<Command> response) {
        String destination = header.destinationGroup();
        MessageCounts counted = counts.get();
        Set<String> copied = topics(header);
        Map<TopicQueue, Long> retried = firstRetried(header.sourceGroup(), copied, counted);
        List<ProposedRecord> fences = new ArrayList<>();
        List<OffsetCommit> copies = new ArrayList<>();
        for (String topic : copied) {
            Map<Integer, Long> targets = new TreeMap<>();
            for (int queueId : queues(header.sourceGroup(), destination, topic)) {
                long next = Math.max(0, view.nextOffset(header.sourceGroup(), topic, queueId));
                targets.put(queueId, Math.min(next, retried.getOrDefault(new TopicQueue(topic, queueId), next)));
            }
            targets.forEach((queueId, offset) -> copies.add(new OffsetCommit(destination, topic, queueId, offset)));
            if (copies.size() > Records.MAX_COMMITS) {
                throw new CommandException(
                        ResponseCode.INVALID_PARAMETER,
                        "at most " + Records.MAX_COMMITS + " offsets are copied at a time; copy them topic by topic");
            }
            if (fences.size() < MAX_FENCES) {
                fences.addAll(ResetPlan.ofTopic(view, counted, destination, topic, targets)
                        .fences());
            }
        }
        offsets.reset(call, fences, copies, outcome, response);
    }

    /** Returns the topics to copy. The source's retry topics are excluded unless the request names one. */
    private Set<String> topics(CloneGroupOffsetHeader header) {
        String source = header.sourceGroup();
        String named = header.topic();
        Set<String> subscribed = header.offline() ? null : subscriptions.of(source);
        Set<String> selected = new TreeSet<>(view.consumedTopics(source));
        if (named != null && view.topic(named) != null && view.hasExpired(source, named)) {
            selected.add(named);
        }
        selected.removeIf(topic -> !isSelected(topic, named, subscribed)
                || (SystemTopics.isRetryOf(source, topic) && !topic.equals(named)));
        return selected;
    }

    /**
     * Returns the queues in which the destination needs an offset. Where neither group has one, both start at the first
     * message.
     */
    private int[] queues(String source, String destination, String topic) {
        TopicConfig config = view.topic(topic);
        boolean expired = view.hasExpired(source, topic) || view.hasExpired(destination, topic);
        return IntStream.range(0, config == null ? 0 : config.queues())
                .filter(queueId -> view.committedOffset(source, topic, queueId) >= 0
                        || view.committedOffset(destination, topic, queueId) >= 0
                        || (expired && view.maxOffset(topic, queueId) > 0))
                .toArray();
    }

    /** Returns, for each queue, the offset of the first message for which the group has a pending retry. */
    private Map<TopicQueue, Long> firstRetried(String group, Set<String> copied, MessageCounts counted) {
        Map<TopicQueue, Long> first = new HashMap<>();
        Consumer<Retry> add = retry -> {
            WireMessage original = counted.original(retry);
            if (original != null) {
                first.merge(new TopicQueue(original.topic(), original.queueId()), original.queueOffset(), Math::min);
            }
        };
        Set<String> waiting = LagTopics.of(view, group, copied);
        waiting.add(TopicNames.retry(group));
        for (String topic : waiting) {
            for (int queueId : SystemTopics.isRetryOf(group, topic) ? view.usedQueues(topic) : new int[0]) {
                counted.scanRetries(group, new TopicQueue(topic, queueId), (offset, retry) -> {
                    if (retry != null && !counted.isDiscarded(retry)) {
                        add.accept(retry);
                    }
                    return true;
                });
            }
        }
        counted.delayedRetries(group).forEach(add);
        return first;
    }

    private static boolean isSelected(String topic, @Nullable String selected, @Nullable Set<String> subscribed) {
        boolean named = selected == null || selected.isBlank() || selected.equals(topic);
        return named && (subscribed == null || subscribed.contains(topic));
    }
}
