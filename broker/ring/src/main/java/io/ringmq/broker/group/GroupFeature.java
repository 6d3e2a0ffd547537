package io.ringmq.broker.group;

import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.MappingResponder;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.StrictBodies;
import io.ringmq.broker.cluster.ClusterNodes;
import io.ringmq.broker.filter.FilterCompiler;
import io.ringmq.broker.forward.LeaderForwarder;
import io.ringmq.broker.offset.OffsetCommits;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.FeatureHandlers;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.TopicQueue;
import io.ringmq.remoting.body.ClientBodies.ClientConnection;
import io.ringmq.remoting.body.ClientBodies.ConsumerConnectionBody;
import io.ringmq.remoting.body.ClientBodies.ConsumerListBody;
import io.ringmq.remoting.body.GroupBodies.GroupList;
import io.ringmq.remoting.body.HeartbeatBodies.CheckClientBody;
import io.ringmq.remoting.body.HeartbeatBodies.GroupSubscriptionBody;
import io.ringmq.remoting.body.HeartbeatBodies.SubscriptionBody;
import io.ringmq.remoting.body.MalformedBodyException;
import io.ringmq.remoting.body.TopicBodies.TopicList;
import io.ringmq.remoting.header.GroupHeaders.GetConsumerConnectionListHeader;
import io.ringmq.remoting.header.GroupHeaders.GetConsumerListHeader;
import io.ringmq.remoting.header.GroupHeaders.QuerySubscriptionHeader;
import io.ringmq.remoting.header.GroupHeaders.QueryTopicConsumeByWhoHeader;
import io.ringmq.remoting.header.GroupHeaders.QueryTopicsByConsumerHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.remoting.transport.Responder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Tracks the connected consumers and producers, and serves the requests of tools about them. */
public final class GroupFeature implements Feature {
    /**
     * The time after startup by which every consumer has sent a heartbeat. Stock consumers send one every 30 s, and one
     * may fail.
     */
    private static final long WARM_UP_MS = 65_000;

    private static final String NO_CONSUMER = "no consumer for this group, ";

    private final RingView view;
    private final GroupMembers membership;
    private final ConsumerGroups consumers;
    private final Heartbeats heartbeats;
    private final FilterCompiler filters;
    private final ConsumerHandlers calls;
    private final LeaderForwarder forwarder;
    private final RingRuntime runtime;
    private final @Nullable ClusterNodes replicas;
    private final @Nullable ConsumerExchange exchange;

    /**
     * Creates the feature.
     *
     * @param replicas the other replicas if the ring has one address; otherwise null
     */
    public GroupFeature(
            RingServices ring,
            GroupMembers membership,
            OffsetCommits commits,
            FilterCompiler filters,
            @Nullable ClusterNodes replicas) {
        view = ring.view();
        runtime = ring.runtime();
        this.membership = membership;
        this.consumers = membership.consumers();
        this.filters = filters;
        this.calls = new ConsumerHandlers(
                ring.identity().ringName(), ring.stored(), consumers, ring.rights(), runtime.peers());
        forwarder = ring.forwarder();
        this.replicas = replicas;
        GroupCreation creation = new GroupCreation(ring.proposals(), view, ring.topics(), membership.consumers());
        this.exchange = replicas == null ? null : new ConsumerExchange(membership, replicas, creation, runtime);
        this.heartbeats = new Heartbeats(
                membership,
                creation,
                commits,
                ring.traffic().consumers(),
                exchange == null ? Runnable::run : exchange::announce);
    }

    /** Returns the operation by which a client joins its groups on this node, or stays in them. */
    public Operation<Heartbeats.Heartbeat, Heartbeats.Accepted> heartbeat() {
        return heartbeats::heartbeat;
    }

    /** Returns whether a member of the group has reported its subscriptions to this node. */
    public boolean knowsSubscriptionsOf(String group) {
        return consumers.profile(group) != null;
    }

    /** Returns the operation by which a client leaves groups. */
    public Operation<Heartbeats.Unregistration, Heartbeats.Accepted> unregister() {
        return heartbeats::unregister;
    }

    @Override
    public void register(FeatureHandlers table) {
        ProducerHandlers producers = new ProducerHandlers(membership, runtime.clock());
        table.on(RequestCode.HEART_BEAT, StrictBodies.strict(GroupWire.handler(GroupWire::heartbeat, heartbeat())));
        table.on(RequestCode.UNREGISTER_CLIENT, GroupWire.handler(GroupWire::unregistration, unregister()));
        table.on(RequestCode.CHECK_CLIENT_CONFIG, StrictBodies.strict(this::check));
        table.on(
                RequestCode.GET_CONSUMER_LIST_BY_GROUP,
                GroupWire.trackingUnregistered(membership, duringWarmUp(withLeadersMembers(), this::members)));
        table.on(RequestCode.GET_CONNECTED_CONSUMERS, exchange == null ? ConsumerExchange::refuse : exchange::handle);
        registerWithWarmUp(table, RequestCode.GET_CONSUMER_CONNECTION_LIST, this::connections);
        registerWithWarmUp(table, RequestCode.INVOKE_BROKER_TO_GET_CONSUMER_STATUS, calls::status);
        registerWithWarmUp(table, RequestCode.GET_CONSUMER_RUNNING_INFO, calls::runningInfo);
        registerWithWarmUp(table, RequestCode.CONSUME_MESSAGE_DIRECTLY, calls::consume);
        table.on(
                RequestCode.GET_PRODUCER_CONNECTION_LIST,
                replicas == null
                        ? producers.ofGroup(localHandler ->
                                forwarder.forward(RequestCode.GET_PRODUCER_CONNECTION_LIST, localHandler))
                        : producers.ofGroupAt(replicas.fanOut()));
        table.on(RequestCode.GET_ALL_PRODUCER_INFO, producers.all());
        table.on(RequestCode.QUERY_TOPICS_BY_CONSUMER, this::topics);
        table.on(RequestCode.QUERY_SUBSCRIPTION_BY_CONSUMER, this::subscription);
        table.on(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO, this::consumedBy);
    }

    private void registerWithWarmUp(FeatureHandlers table, int code, RequestHandler localHandler) {
        table.on(code, duringWarmUp(forwarder.forward(code, localHandler), localHandler));
    }

    /**
     * Chooses the replica that responds to requests about a group's members. A replica that has just started does not
     * know them all, and an incomplete list would make consumers rebalance twice. The leader therefore responds until
     * every consumer must have sent a heartbeat, or until the other replicas have reported their consumers.
     */
    private RequestHandler duringWarmUp(RequestHandler viaLeader, RequestHandler localHandler) {
        long warmUpEndMs = runtime.uptimeMs().getAsLong() + WARM_UP_MS;
        return (request, responder) -> {
            boolean knowsAll = (exchange != null && exchange.isUpToDate())
                    || runtime.uptimeMs().getAsLong() >= warmUpEndMs;
            (knowsAll ? localHandler : viaLeader).handle(request, responder);
        };
    }

    /**
     * CHECK_CLIENT_CONFIG (46): validates a subscription. Stock consumers send this before they start, unless they
     * filter by tags.
     */
    private void check(Command request, Responder responder) {
        SubscriptionBody subscription = CheckClientBody.decode(request.body()).subscription();
        if (subscription != null) {
            filters.compile(subscription.topic(), subscription.expressionType(), subscription.subString());
        }
        responder.reply(request.reply(ResponseCode.SUCCESS, null));
    }

    /**
     * GET_CONSUMER_LIST_BY_GROUP (38): returns the members among which a consumer allocates the queues. Consumers send
     * it to any replica.
     */
    private void members(Command request, Responder responder) {
        String group = GetConsumerListHeader.parse(request).consumerGroup();
        responder.reply(memberList(request, group, consumers.members(group).keySet()));
    }

    private static Command memberList(Command request, String group, Set<String> clientIds) {
        return clientIds.isEmpty()
                ? request.reply(ResponseCode.SYSTEM_ERROR, NO_CONSUMER + group)
                : request.reply(ResponseCode.SUCCESS, null)
                        .withBody(new ConsumerListBody(List.copyOf(clientIds)).encode());
    }

    /** Lists the members that the leader knows together with this replica's, because a new leader may have started later than this replica. */
    private RequestHandler withLeadersMembers() {
        RequestHandler viaLeader = forwarder.forward(RequestCode.GET_CONSUMER_LIST_BY_GROUP, this::members);
        return exchange != null
                ? viaLeader
                : (request, responder) -> {
                    String group = GetConsumerListHeader.parse(request).consumerGroup();
                    viaLeader.handle(
                            request,
                            new MappingResponder(responder, response -> withOwnMembers(request, group, response)));
                };
    }

    private Command withOwnMembers(Command request, String group, Command ofLeader) {
        Set<String> all = new TreeSet<>(consumers.members(group).keySet());
        if (ofLeader.code() != ResponseCode.SUCCESS) {
            return (NO_CONSUMER + group).equals(ofLeader.remark()) ? memberList(request, group, all) : ofLeader;
        }
        try {
            all.addAll(ConsumerListBody.decode(ofLeader.body()).consumerIdList());
            return memberList(request, group, all);
        } catch (MalformedBodyException e) {
            return request.reply(
                    ResponseCode.SYSTEM_ERROR, "the leader's list of members is malformed: " + e.getMessage());
        }
    }

    /** GET_CONSUMER_CONNECTION_LIST (203): returns a group's consumers and subscriptions, for tools. */
    private void connections(Command request, Responder responder) {
        String group = GetConsumerConnectionListHeader.parse(request).consumerGroup();
        ConsumerProfile profile = consumers.profile(group);
        if (profile == null) {
            responder.reply(
                    request.reply(ResponseCode.CONSUMER_NOT_ONLINE, "the consumer group[" + group + "] not online"));
            return;
        }
        List<ClientConnection> connections = consumers.members(group).values().stream()
                .map(GroupFeature::connection)
                .toList();
        Map<String, SubscriptionBody> subscriptions = new TreeMap<>();
        profile.subscriptions().forEach((topic, subscription) -> subscriptions.put(topic, subscription.body()));
        ConsumerConnectionBody body = new ConsumerConnectionBody(
                connections, subscriptions, profile.consumeType(), profile.messageModel(), profile.consumeFromWhere());
        responder.reply(request.reply(ResponseCode.SUCCESS, null).withBody(body.encode()));
    }

    private static ClientConnection connection(GroupMember member) {
        return new ClientConnection(
                member.clientId(),
                member.endpoint().hostAndPort(),
                member.language().name(),
                member.version());
    }

    /**
     * QUERY_TOPIC_CONSUME_BY_WHO (300): returns the groups that have offsets in a topic or currently subscribe to it.
     */
    private void consumedBy(Command request, Responder responder) {
        String topic = QueryTopicConsumeByWhoHeader.parse(request).topic();
        Set<String> groups = new TreeSet<>(view.groupsConsuming(topic));
        consumers.profiles().forEach((group, profile) -> {
            if (profile.subscriptions().containsKey(topic)) {
                groups.add(group);
            }
        });
        responder.reply(
                request.reply(ResponseCode.SUCCESS, null).withBody(new GroupList(List.copyOf(groups)).encode()));
    }

    /** QUERY_TOPICS_BY_CONSUMER (343): returns the topics that a group has offsets in or currently subscribes to. */
    private void topics(Command request, Responder responder) {
        String group = QueryTopicsByConsumerHeader.parse(request).consumerGroup();
        Set<String> topics = new TreeSet<>();
        view.committedOffsets(group).keySet().stream().map(TopicQueue::topic).forEach(topics::add);
        ConsumerProfile profile = consumers.profile(group);
        if (profile != null) {
            topics.addAll(profile.subscriptions().keySet());
        }
        responder.reply(
                request.reply(ResponseCode.SUCCESS, null).withBody(new TopicList(List.copyOf(topics), null).encode()));
    }

    /**
     * QUERY_SUBSCRIPTION_BY_CONSUMER (345): returns a group's subscription to a topic, or none for an unknown group.
     */
    private void subscription(Command request, Responder responder) {
        QuerySubscriptionHeader header = QuerySubscriptionHeader.parse(request);
        GroupSubscriptionBody body = new GroupSubscriptionBody(
                header.consumerGroup(),
                header.topic(),
                subscription(consumers.profile(header.consumerGroup()), header.topic()));
        responder.reply(request.reply(ResponseCode.SUCCESS, null).withBody(body.encode()));
    }

    private static @Nullable SubscriptionBody subscription(@Nullable ConsumerProfile profile, String topic) {
        Subscription subscription =
                profile == null ? null : profile.subscriptions().get(topic);
        return subscription == null ? null : subscription.body();
    }

    @Override
    public void disconnected(ClientEndpoint endpoint) {
        membership.disconnected(endpoint);
    }

    @Override
    public void close() {
        if (exchange != null) {
            exchange.close();
        }
    }
}
