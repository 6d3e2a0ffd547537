package io.ringmq.broker.send;

import io.ringmq.broker.call.Admission;
import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Done;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.RemotingCall;
import io.ringmq.broker.call.TopicRights;
import io.ringmq.broker.cluster.RingIdentity;
import io.ringmq.broker.compaction.RowBudget;
import io.ringmq.broker.forward.LeaderForwarder;
import io.ringmq.broker.lite.LiteBudget;
import io.ringmq.broker.lock.LockView;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.proposal.ProposalHandlers;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.quota.Throttle;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.FeatureHandlers;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.CatalogView;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.timer.DelayedMessageRecords;
import io.ringmq.broker.topic.CreationPolicy;
import io.ringmq.broker.topic.TopicResolver;
import io.ringmq.broker.traffic.ProducerActivity;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.transport.Lane;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.store.record.ProposedRecord;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Serves incoming messages: the sends of producers, and the messages that consumers send back for redelivery. */
public final class SendFeature implements Feature {
    private final Proposals proposals;
    private final CreationPolicy creations;
    private final Supplier<SendLimits> limits;
    private final SendOperation sends;
    private final Admission writes;
    private final UnaryOperator<RequestHandler> interceptor;
    private final SendBackOperation sendBacks;
    private final DeadLetterWire deadLetters;
    private final RequestHandler openProducer;
    private final ProducerLimitUpdates producerLimit;
    private final LeaderForwarder forwarder;
    private final Throttle throttle;
    private final CatalogView catalog;
    private final ProducerActivity senders;

    /**
     * Creates the feature.
     *
     * @param half builds the record of a half message
     * @param interceptor wraps the handler to observe sends before they are handled
     */
    public SendFeature(
            RingServices ring,
            SendLimits limits,
            LockView locks,
            DelayedMessageRecords later,
            DeduplicationLimits memory,
            RowBudget rows,
            LiteBudget lite,
            TopicSpace space,
            BiFunction<Call, WireMessage, ProposedRecord> half,
            UnaryOperator<RequestHandler> interceptor) {
        RingIdentity identity = ring.identity();
        proposals = ring.proposals();
        RingView view = ring.view();
        TopicResolver topics = ring.topics();
        StoredMessages stored = ring.stored();
        TopicRights rights = ring.rights();
        RingRuntime runtime = ring.runtime();
        this.interceptor = interceptor;
        creations = topics.creations();
        forwarder = ring.forwarder();
        throttle = ring.throttle();
        catalog = view;
        senders = ring.traffic().producers();
        SendDeduplication deduplication = new SendDeduplication(ring.view().queues(), proposals.clock());
        this.limits = () -> limits.changedBy(view.changedSettings())
                .within(ring.group().log().segmentBytes());
        IncomingMessageFactory incoming = new IncomingMessageFactory(
                identity.clusterName(), this.limits, runtime.uniqueIds(), runtime.clock(), rights, proposals.budgets());
        PendingKeys keys = new PendingKeys(proposals.budgets());
        writes = Admission.atLeader(
                Lane.WRITES,
                limits.batchWindow(),
                proposals::notLeading,
                runtime.uptimeMs(),
                runtime.workers(),
                runtime.timer());
        sends = new SendOperation(
                ring,
                new SendRouting(topics, locks, space, runtime.random()),
                incoming,
                new SendRecords(later, half, deduplication, memory, keys, rows, lite),
                new SendResultFactory(identity.ringName(), later.records().storeHost(), deduplication, ring.traffic()),
                writes);
        sendBacks = new SendBackOperation(ring, later);
        deadLetters =
                new DeadLetterWire(new DeadLetterAdmin(proposals, ring.view(), topics, stored, later.records()), view);
        openProducer = new OpenProducerHandler(proposals, memory, proposals.clock(), runtime.random());
        producerLimit = new ProducerLimitUpdates(proposals, memory, runtime);
    }

    /** Returns whether a send may currently create its topic. */
    public boolean createsTopics() {
        return creations.autoCreation().topics();
    }

    /** Returns the throttle, for callers that propose {@linkplain #prepare prepared} messages. */
    public Throttle throttle() {
        return throttle;
    }

    /** Returns the admission of {@link Lane#WRITES}, whose unit is that of {@link WriteCosts}. */
    public Admission writes() {
        return writes;
    }

    /** Returns the current limits on a send. */
    public SendLimits limits() {
        return limits.get();
    }

    /** Returns the operation that sends messages, on any node. It never blocks. */
    public Operation<SendRequest, SendResult> send() {
        Operation<SendRequest, SendResult> forwarding =
                forwarder.forward(RequestCode.SEND_MESSAGE_V2, sends, new SendWire());
        return (call, send, outcome) -> {
            noteIfForwarded(call, send.topic(), send.producerGroup());
            forwarding.run(call, send, outcome);
        };
    }

    /** The leader counts a forwarded send, but only this node knows its client. */
    private void noteIfForwarded(Call call, String topic, String producerGroup) {
        if (!proposals.isLeader() && catalog.topic(topic) != null) {
            senders.sent(call, topic, call.client().address(), producerGroup, 0, 0);
        }
    }

    private RequestHandler notingForwarded(RequestHandler forwarding) {
        return interceptor.apply((request, responder) -> {
            if (!proposals.isLeader() && !LeaderFields.isRedirectable(request)) {
                SendMessageHeader header = SendMessageHeader.parse(request);
                noteIfForwarded(new RemotingCall(request, responder), header.topic(), header.producerGroup());
            }
            forwarding.handle(request, responder);
        });
    }

    /**
     * Validates a single message like a send, so that the caller can propose it with its own records. Runs on the
     * leader and never blocks.
     *
     * @throws io.ringmq.broker.call.RefusedException if a send would be refused, and also if the message is delayed
     *     or its topic would have to be created
     */
    public PreparedMessage prepare(Call call, SendRequest send) {
        return sends.prepare(call, send);
    }

    /**
     * Returns the operation that sends a message back, on any node. It reads the log, so it must run on a worker
     * thread.
     */
    public Operation<SendBackRequest, Done> sendBack() {
        return forwarder.forward(RequestCode.CONSUMER_SEND_MSG_BACK, sendBacks, new SendBackWire());
    }

    @Override
    public void leaderStarted() {
        producerLimit.start();
    }

    @Override
    public void close() {
        producerLimit.stop();
    }

    @Override
    public void register(FeatureHandlers table) {
        RequestHandler send = SendWire.handler(sends);
        table.on(RequestCode.SEND_MESSAGE, send, this::notingForwarded);
        table.on(RequestCode.SEND_MESSAGE_V2, send, this::notingForwarded);
        table.on(RequestCode.SEND_BATCH_MESSAGE, send, this::notingForwarded);
        table.on(RequestCode.CONSUMER_SEND_MSG_BACK, SendBackWire.handler(sendBacks));
        table.on(RequestCode.RESEND_DEAD_LETTER, deadLetters::resend);
        table.on(RequestCode.DISMISS_DEAD_LETTER, deadLetters::dismiss);
        table.on(RequestCode.HANDLE_DEAD_LETTERS, deadLetters::handleAll);
        table.on(RequestCode.INSPECT_DEAD_LETTERS, deadLetters::inspect);
        table.on(RequestCode.OPEN_PRODUCER, ProposalHandlers.requiringDiskSpace(proposals, openProducer));
    }
}
