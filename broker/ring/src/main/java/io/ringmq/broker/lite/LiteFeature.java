package io.ringmq.broker.lite;

import io.ringmq.broker.call.Operation;
import io.ringmq.broker.group.ConsumerGroups;
import io.ringmq.broker.group.GroupMember;
import io.ringmq.broker.proposal.DeadlineScheduler;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.FeatureHandlers;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.service.RingServices;
import io.ringmq.remoting.protocol.RequestCode;
import java.util.List;
import java.util.function.IntSupplier;

/** Serves the subscriptions to lite topics and the queries of tools, and runs the leader's duties. Pops are elsewhere. */
public final class LiteFeature implements Feature {
    private final RingServices ring;
    private final LiteView lite;
    private final ConsumerGroups consumers;
    private final SubscriptionOperation subscriptions;
    private final LiteToolHandlers tools;
    private final MqadminHandlers mqadmin;
    private final AbsentSubscribers absent;
    private final List<DeadlineScheduler> duties;

    /**
     * Creates the feature.
     *
     * @param batches counts the batches in flight
     */
    public LiteFeature(
            RingServices ring, LiteState state, LiteBudget budget, ConsumerGroups consumers, IntSupplier batches) {
        this.ring = ring;
        this.consumers = consumers;
        lite = state.view();
        Proposals proposals = ring.proposals();
        subscriptions = new SubscriptionOperation(proposals, ring.view(), lite, budget, ring.runtime());
        tools = new LiteToolHandlers(ring, lite);
        mqadmin = new MqadminHandlers(ring, lite, budget, batches);
        absent = new AbsentSubscribers(
                lite, consumers, proposals.clock(), ring.runtime().uptimeMs());
        duties = List.of(
                scheduler("lite topics", new LiteSweep(lite, ring.view(), proposals.clock())),
                scheduler("absent subscribers", absent));
        state.onSweepNeeded(this::startDuties);
        state.onEviction(this::evicted);
    }

    private DeadlineScheduler scheduler(String name, DeadlineScheduler.Source source) {
        RingRuntime runtime = ring.runtime();
        return new DeadlineScheduler(
                name, ring.proposals(), source, ring.proposals().clock(), runtime.timer(), runtime.executor());
    }

    /** Returns the operation that changes subscriptions, on any node. It reads the store, so it must run on a worker thread. */
    public Operation<SubscriptionRequest, SubscriptionRequest.Result> subscribe() {
        Operation<SubscriptionRequest, SubscriptionRequest.Result> atLeader =
                ring.forwarder().forward(RequestCode.SYNC_LITE_SUBSCRIPTIONS, subscriptions, new SubscriptionWire());
        return (call, request, outcome) -> {
            if (isFirstEmptySet(request)) {
                outcome.done(new SubscriptionRequest.Result(List.of()));
            } else {
                atLeader.run(call, request, outcome);
            }
        };
    }

    /**
     * Returns whether a request is the empty set with which a client starts. Apache's Java client 5.2.2 never receives if
     * that waits for a second, as it would in an election. A replica that lags only leaves a removal to the next set.
     */
    private boolean isFirstEmptySet(SubscriptionRequest request) {
        LiteGroup group = lite.group(request.group());
        return request.kind() == SubscriptionRequest.Kind.REPLACE
                && request.names().isEmpty()
                && group != null
                && group.parent().name().equals(request.topic())
                && !group.byClientId.containsKey(request.clientId());
    }

    /** Returns whether this replica knows a topic as a parent of lite topics. */
    public boolean isParent(String topic) {
        return lite.parent(topic) != null;
    }

    @Override
    public void register(FeatureHandlers table) {
        table.on(RequestCode.SYNC_LITE_SUBSCRIPTIONS, SubscriptionWire.handler(subscriptions));
        table.on(RequestCode.LIST_LITE_TOPICS, tools::list);
        table.on(RequestCode.RESET_LITE_TOPIC, tools::reset);
        mqadmin.register(table);
    }

    @Override
    public void leaderStarted() {
        absent.leaderStarted();
        startDuties();
    }

    private void startDuties() {
        if (ring.proposals().isLeader() && !lite.parents().isEmpty()) {
            duties.forEach(DeadlineScheduler::leaderStarted);
        }
    }

    /**
     * Tells an evicted client, through one replica only: a late copy of the notice could undo a new subscription. A notice
     * that is lost is repeated after the client's next complete set.
     */
    private void evicted(LiteSubscriptions.Eviction eviction) {
        GroupMember member = consumers.members(eviction.group()).get(eviction.clientId());
        if (member != null && (ring.proposals().isLeader() || ring.forwarder().isBehindOneAddress())) {
            member.endpoint().evictedFrom(eviction.name());
        }
    }
}
