package io.ringmq.broker.offset;

import io.ringmq.broker.call.ColdReadException;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.RemotingCall;
import io.ringmq.broker.forward.LeaderForwarder;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.FeatureHandlers;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.state.TopicQueue;
import io.ringmq.broker.topic.LargeResponses;
import io.ringmq.broker.topic.StandbyQueueResolver;
import io.ringmq.broker.topic.TopicResolver;
import io.ringmq.broker.topic.TopicTable;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeFromWhere;
import io.ringmq.remoting.body.OffsetBodies.CorrectionOffsetsBody;
import io.ringmq.remoting.body.OffsetBodies.DelayOffsetBody;
import io.ringmq.remoting.body.OffsetBodies.OffsetTableBody;
import io.ringmq.remoting.header.EpochFields;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.OffsetHeaders.EarliestStoreTimeResponseHeader;
import io.ringmq.remoting.header.OffsetHeaders.QueryCorrectionOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.QueueOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Cost;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.remoting.transport.Responder;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Serves the offsets of consumer groups and the bounds of the queues that they read. */
public final class OffsetFeature implements Feature {
    private final SharedState view;
    private final TopicTable versions;
    private final OffsetOperations offsets;
    private final LeaderForwarder forwarder;
    private final UnaryOperator<RequestHandler> asReset;
    private final StandbyQueueResolver standbyQueue;
    private final UnaryOperator<RequestHandler> surveyAfterCommits;
    private final OffsetResetHandler resetHandler;
    private final OffsetCopyHandler copyHandler;
    private final OffsetQuery query;

    /**
     * Creates the feature.
     *
     * @param subscriptions the subscriptions of connected consumers
     * @param requestedStart returns the start of a group's connected push consumers, or null
     * @param arrivals wakes waiting pulls and pops, so that they see a reset
     */
    public OffsetFeature(
            RingServices ring,
            LargeResponses responses,
            TopicTable versions,
            OffsetResetHandler.Subscriptions subscriptions,
            Function<String, @Nullable ConsumeFromWhere> requestedStart,
            OffsetCommits commits,
            OffsetResetHandler.Arrivals arrivals,
            Supplier<MessageCounts> counts) {
        Proposals proposals = ring.proposals();
        view = ring.view();
        TopicResolver topics = ring.topics();
        RingRuntime runtime = ring.runtime();
        this.versions = versions;
        offsets = new OffsetOperations(
                proposals, view, commits, runtime, ring.traffic().consumers());
        forwarder = ring.forwarder();
        standbyQueue = new StandbyQueueResolver(view);
        surveyAfterCommits = handler -> OffsetWire.afterCommits(commits, runtime.workers(), Cost.SURVEY, handler);
        asReset = handler ->
                OffsetWire.afterCommits(commits, runtime.workers(), Cost.BOUNDED, ColdReadException.repeating(handler));
        OffsetResetBatcher batcher =
                new OffsetResetBatcher(proposals, topics.creations().catalogBudgets(), arrivals, runtime.workers());
        resetHandler = new OffsetResetHandler(ring.identity().ringName(), view, topics, responses, batcher, counts);
        copyHandler = new OffsetCopyHandler(proposals, view, topics, batcher, subscriptions, counts);
        query = new OffsetQuery(proposals, ring.view(), commits, requestedStart, runtime);
    }

    @Override
    public void register(FeatureHandlers table) {
        table.on(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                this::update,
                forwarding -> standbyQueue.resolving(bufferingOneway(forwarding)));
        table.on(RequestCode.QUERY_CONSUMER_OFFSET, this::handleQuery, standbyQueue::resolving);
        table.on(RequestCode.GET_MAX_OFFSET, this::handleSearch, standbyQueue::resolving);
        table.on(RequestCode.GET_MIN_OFFSET, this::handleSearch, standbyQueue::resolving);
        table.on(RequestCode.GET_EARLIEST_MSG_STORETIME, this::earliestStoreTime, standbyQueue::resolving);
        table.on(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, this::handleSearch, standbyQueue::resolving);
        table.on(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, asReset.apply(resetHandler::reset));
        table.on(RequestCode.CLONE_GROUP_OFFSET, asReset.apply(copyHandler::copy));
        table.on(RequestCode.QUERY_CORRECTION_OFFSET, surveyAfterCommits.apply(this::slowest));
        table.on(RequestCode.GET_ALL_CONSUMER_OFFSET, surveyAfterCommits.apply(this::allOffsets));
        table.on(RequestCode.GET_ALL_DELAY_OFFSET, this::delayOffsets);
    }

    /** Returns the operation that commits an offset, on any node. */
    public Operation<OffsetOperations.Commit, Long> commit() {
        return forwarder.forward(RequestCode.UPDATE_CONSUMER_OFFSET, offsets::commit, OffsetWire.COMMIT);
    }

    /** Returns the operation that queries a group's next offset in a queue, on any node. */
    public Operation<OffsetQuery.Request, OptionalLong> query() {
        return forwarder.forward(RequestCode.QUERY_CONSUMER_OFFSET, query, OffsetWire.QUERY);
    }

    /** Returns the operation that finds the offset of a position in a queue, on any node. */
    public Operation<OffsetOperations.Search, Long> search() {
        return offsets::search;
    }

    /**
     * Wraps the commit handler. A request that expects a response is forwarded to the leader; a one-way request is
     * buffered on this node.
     */
    private RequestHandler bufferingOneway(RequestHandler forwarding) {
        return (request, responder) -> {
            if (request.isOneway()) {
                update(request, responder);
            } else {
                forwarding.handle(request, responder);
            }
        };
    }

    private void update(Command request, Responder responder) {
        RemotingCall call = new RemotingCall(request, responder);
        OffsetOperations.Commit commit = OffsetWire.commit(request);
        Outcome<Long> outcome = call.responding(done -> request.reply(ResponseCode.SUCCESS, null));
        if (UpdateConsumerOffsetHeader.isIfAbsent(request)) {
            offsets.commitIfAbsent(call, commit, outcome);
        } else if (LeaderFields.isUnawaited(request)) {
            offsets.commitUnawaited(call, commit, outcome);
        } else if (!LeaderFields.isRelayed(request)) {
            offsets.commit(call, commit, outcome);
        } else if (EpochFields.isCommitBefore(request, view.progressEpoch(commit.group(), commit.topic()))) {
            outcome.done(commit.offset());
        } else {
            offsets.advance(call, commit, outcome);
        }
    }

    private void handleQuery(Command request, Responder responder) {
        RemotingCall call = new RemotingCall(request, responder);
        OffsetQuery.Request parsed = OffsetWire.query(request);
        long epoch = view.progressEpoch(parsed.group(), parsed.topic());
        query.run(
                call,
                parsed,
                call.responding(offset -> EpochFields.withEpoch(OffsetWire.response(request, parsed, offset), epoch)));
    }

    private void handleSearch(Command request, Responder responder) {
        RemotingCall call = new RemotingCall(request, responder);
        offsets.search(
                call, OffsetWire.search(request), call.responding(offset -> OffsetWire.response(request, offset)));
    }

    /** Handles GET_EARLIEST_MSG_STORETIME (32). */
    private void earliestStoreTime(Command request, Responder responder) {
        QueueOffsetHeader header = QueueOffsetHeader.parse(request);
        RemotingCall call = new RemotingCall(request, responder);
        offsets.earliestStoreTime(
                call,
                header.topic(),
                header.queueId(),
                call.responding(timeMs -> request.reply(ResponseCode.SUCCESS, null)
                        .withHeader(new EarliestStoreTimeResponseHeader(timeMs))));
    }

    /** Handles GET_ALL_CONSUMER_OFFSET (43): returns all consumer offsets of the ring, for tools. */
    private void allOffsets(Command request, Responder responder) {
        Map<String, Map<Integer, Long>> table = new TreeMap<>();
        for (String group : view.groupsWithOffsets()) {
            if (view.group(group) == null && GroupNames.isSystem(group)) {
                continue;
            }
            view.committedOffsets(group)
                    .forEach((queue, offset) -> table.computeIfAbsent(
                                    queue.topic() + "@" + group, key -> new TreeMap<>())
                            .put(queue.queueId(), offset));
        }
        responder.reply(request.reply(ResponseCode.SUCCESS, null)
                .withBody(new OffsetTableBody(versions.version(), table).encode()));
    }

    /** Handles GET_ALL_DELAY_OFFSET (45): returns the delivery offset of each delay level. */
    private void delayOffsets(Command request, Responder responder) {
        Map<Integer, Long> table = new TreeMap<>();
        for (Map.Entry<TopicQueue, Long> committed :
                view.committedOffsets(SystemTopics.SCHEDULE_GROUP).entrySet()) {
            table.put(committed.getKey().queueId() + 1, committed.getValue());
        }
        responder.reply(request.reply(ResponseCode.SUCCESS, null)
                .withBody(new DelayOffsetBody(versions.version(), table).encode()));
    }

    /**
     * Handles QUERY_CORRECTION_OFFSET (308): returns the offset of the slowest group in each queue of a topic, or
     * {@code Long.MAX_VALUE} where the comparison group is slower still. Filtered groups are only excluded, whereas
     * Apache RocketMQ also deletes their offsets.
     */
    private void slowest(Command request, Responder responder) {
        QueryCorrectionOffsetHeader header = QueryCorrectionOffsetHeader.parse(request);
        Set<String> excluded = header.filterGroups() == null
                ? Set.of()
                : new HashSet<>(List.of(header.filterGroups().split(",")));
        Map<Integer, Long> slowest = new TreeMap<>();
        for (String group : view.groupsConsuming(header.topic())) {
            if (!excluded.contains(group)) {
                view.forEachOffset(group, (queue, offset) -> mergeMinimum(header.topic(), queue, offset, slowest));
            }
        }
        view.forEachOffset(header.compareGroup(), (queue, offset) -> {
            if (queue.topic().equals(header.topic())) {
                slowest.computeIfPresent(queue.queueId(), (id, least) -> least > offset ? Long.MAX_VALUE : least);
            }
        });
        responder.reply(
                request.reply(ResponseCode.SUCCESS, null).withBody(new CorrectionOffsetsBody(slowest).encode()));
    }

    private void mergeMinimum(String topic, TopicQueue queue, long offset, Map<Integer, Long> slowest) {
        if (queue.topic().equals(topic) && offset >= view.minOffset(topic, queue.queueId())) {
            slowest.merge(queue.queueId(), offset, Math::min);
        }
    }
}
