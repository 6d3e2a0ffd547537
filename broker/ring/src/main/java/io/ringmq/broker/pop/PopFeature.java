package io.ringmq.broker.pop;

import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.Done;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.StrictBodies;
import io.ringmq.broker.call.WaitingRequests;
import io.ringmq.broker.cluster.RouteWire;
import io.ringmq.broker.filter.FilterCompiler;
import io.ringmq.broker.forward.LeaderForwarder;
import io.ringmq.broker.group.GroupMembers;
import io.ringmq.broker.group.GroupWire;
import io.ringmq.broker.lite.LiteState;
import io.ringmq.broker.message.MessageRecords;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.FeatureHandlers;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.topic.TopicResolver;
import io.ringmq.remoting.protocol.RequestCode;
import java.util.List;

/**
 * Serves pops, in which the leader delivers individual messages, and the assignment of queues. The operations work on
 * any node.
 */
public final class PopFeature implements Feature.ArrivalListener {
    private final PopPolling polling;
    private final LitePolling litePolling;
    private final LitePopService lite;
    private final RevivalScheduler revival;
    private final RetryMigrator handover;
    private final PopClock times;
    private final LeaderForwarder forwarder;
    private final GroupMembers membership;
    private final PopChecks checks;
    private final ReceiptWire receipts;
    private final Operation<PopRequest, PopResult> pops;
    private final Acknowledgements acks;
    private final ChangeInvisibleTimeOperation changes;
    private final Operation<PopReceipt, Done> losses;
    private final HolderMonitor releases;
    private final RenewalOperation renewals;
    private final DeadLetterOperation deadLetters;

    private final NotificationOperation notifications;
    private final PollingInfoHandler pollingInfo;
    private final RequestModeHandlers modes;
    private final QueueAssigner assignments;

    public PopFeature(
            RingServices ring,
            PopState pops,
            LiteState liteTopics,
            MessageRecords records,
            GroupMembers membership,
            FilterCompiler filters,
            PopLimits limits,
            WaitingRequests.Bounds waiting) {
        Proposals proposals = ring.proposals();
        RingView view = ring.view();
        TopicResolver topics = ring.topics();
        StoredMessages stored = ring.stored();
        RingRuntime runtime = ring.runtime();
        forwarder = ring.forwarder();
        this.membership = membership;
        polling = new PopPolling(waiting, runtime.timer(), runtime.workers());
        litePolling = new LitePolling(liteTopics.view(), waiting, runtime);

        RevivalRecords revived = new RevivalRecords(view, pops.lite(), stored, records, topics);
        revival = new RevivalScheduler(proposals, pops, revived, runtime);
        times = new PopClock(proposals.clock(), runtime.uptimeMs());
        PopBudgets budgets = new PopBudgets(
                proposals.budgets(), topics.creations().catalogBudgets(), pops, liteTopics.subscriberBytes());
        RetryMigrationRecords moves = new RetryMigrationRecords(view, pops, stored, records, topics, budgets);
        handover = new RetryMigrator(proposals, view, revival, membership.consumers(), moves, runtime);
        membership.onSubscriptions(handover::subscribed);
        checks = new PopChecks(proposals, view, topics);
        PopSelector selector = new PopSelector(ring.view(), pops, stored, limits, times);
        PopReader reader = new PopReader(stored, ring.traffic());
        PopReplays replays = new PopReplays(proposals, pops, view, reader, polling, litePolling, times);
        lite = new LitePopService(
                ring,
                liteTopics,
                pops.lite(),
                litePolling,
                new LitePopService.Shared(checks, budgets, reader, times, replays, limits));
        PopService service =
                new PopService(ring, checks, budgets, pops, selector, reader, polling, times, revival, replays);
        receipts = new ReceiptWire(ring.identity().ringName(), view);
        this.pops = new ObservedPops(
                new PopAdmission(checks, filters, service, lite, limits, handover),
                view,
                ring.traffic().consumers());
        acks = new Acknowledgements(
                proposals, checks, pops, service, ring.traffic().consumers());
        changes = new ChangeInvisibleTimeOperation(proposals, checks, service, selector, times, revival);
        losses = new LostResponseOperation(checks, replays, changes);
        releases = new HolderMonitor(proposals, replays, membership.consumers(), service, revival, runtime);
        renewals = new RenewalOperation(proposals, pops, checks, budgets, replays);
        deadLetters = new DeadLetterOperation(proposals, pops, checks, revived, service, runtime.workers());
        notifications = new NotificationOperation(proposals, checks, selector, polling, times);
        pollingInfo = new PollingInfoHandler(checks, polling);
        modes = new RequestModeHandlers(proposals, pops, budgets);
        assignments = new QueueAssigner(pops, membership.consumers(), new RouteWire(runtime.nameservers())::queues);
    }

    /** Returns the operation that pops messages. It reads the log, so it must run on a worker thread. */
    public Operation<PopRequest, PopResult> pop() {
        return forwarder.forward(RequestCode.POP_MESSAGE, pops, new PopWire(receipts));
    }

    /** Returns the operation that waits until a pop may find messages, and reports whether there are any. */
    public Operation<NotificationOperation.Request, Boolean> notification() {
        return forwarder.forward(RequestCode.NOTIFICATION, notifications, new NotificationWire());
    }

    /** Returns the operation that acknowledges a message. */
    public Operation<PopReceipt, Done> acknowledge() {
        return forwarder.forward(RequestCode.ACK_MESSAGE, acks::acknowledge, new AckWire(receipts, checks));
    }

    /**
     * Returns the operation that acknowledges many messages in one log entry. It succeeds if at least one of them was
     * in flight.
     */
    public Operation<List<BatchReceipt>, Done> acknowledgeAll() {
        return forwarder.forward(RequestCode.BATCH_ACK_MESSAGE, acks::acknowledgeAll, new BatchAckWire());
    }

    /** Returns the operation that changes the invisible time of a message. */
    public Operation<ChangeInvisibleTimeOperation.Request, ChangeInvisibleTimeOperation.Result> change() {
        return forwarder.forward(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, changes, new InvisibleTimeWire(receipts));
    }

    /** Returns the operation that reports a lost response. For a held batch, name only its last message. */
    public Operation<PopReceipt, Done> reportLost() {
        return forwarder.forward(
                RequestCode.CHANGE_MESSAGE_INVISIBLETIME, losses, new InvisibleTimeWire(receipts).losses());
    }

    /**
     * Returns the operation that keeps messages invisible while their consumer is alive.  */
    public Operation<Renewal, Done> renew() {
        return forwarder.forward(
                RequestCode.CHANGE_MESSAGE_INVISIBLETIME, renewals, new InvisibleTimeWire(receipts).renewals());
    }

    /**
     * Returns whether this replica knows that a message, and the earlier messages of its batch, are no longer in
     * flight.
     */
    public boolean isSettled(PopReceipt last) {
        return renewals.isSettled(last);
    }

    /**
     * Returns the operation that moves an in-flight message to its group's dead-letter topic.  */
    public Operation<PopReceipt, Done> deadLetter() {
        return forwarder.forward(
                RequestCode.CHANGE_MESSAGE_INVISIBLETIME, deadLetters, new InvisibleTimeWire(receipts).deadLetters());
    }

    @Override
    public void register(FeatureHandlers table) {
        table.on(
                RequestCode.POP_MESSAGE,
                new PopWire(receipts).handler(pops),
                handler -> GroupWire.trackingUnregistered(membership, handler));
        table.on(RequestCode.ACK_MESSAGE, new AckWire(receipts, checks).handler(acks::acknowledge));
        table.on(RequestCode.BATCH_ACK_MESSAGE, StrictBodies.strict(BatchAckWire.handler(acks::acknowledgeAll)));
        table.on(
                RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                new InvisibleTimeWire(receipts).handler(changes, renewals, deadLetters, losses));
        table.on(RequestCode.NOTIFICATION, NotificationWire.handler(notifications));
        table.on(RequestCode.POLLING_INFO, pollingInfo);
        table.on(RequestCode.SET_MESSAGE_REQUEST_MODE, StrictBodies.strict(modes.set()));
        table.on(RequestCode.GET_ALL_MESSAGE_REQUEST_MODE, modes.all());
        table.on(RequestCode.QUERY_ASSIGNMENT, StrictBodies.strict(new AssignmentHandler(assignments)));
    }

    @Override
    public void leaderStarted() {
        revival.leaderStarted();
        releases.leaderStarted();
        handover.leaderStarted();
        lite.leaderStarted();
    }

    /** Wakes the waiting pops, so that they are redirected to the leader. */
    @Override
    public void leaderElsewhere() {
        polling.wakeAll();
        litePolling.wakeAll();
        times.clear();
        releases.leaderElsewhere();
    }

    @Override
    public void messagesArrived(String topic, int queueId, long maxOffset) {
        polling.messagesArrived(topic, queueId);
    }

    @Override
    public void disconnected(ClientEndpoint endpoint) {
        polling.disconnected(endpoint);
        litePolling.disconnected(endpoint);
    }

    @Override
    public void leaderLost() {
        releases.leaderLost();
    }
}
