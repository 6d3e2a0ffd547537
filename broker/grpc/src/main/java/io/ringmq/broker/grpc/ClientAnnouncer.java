package io.ringmq.broker.grpc;

import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.Publishing;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SubscriptionEntry;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.cluster.ClusterNodes;
import io.ringmq.broker.group.ClientInfo;
import io.ringmq.broker.group.ConsumerProfile;
import io.ringmq.broker.group.GroupFeature;
import io.ringmq.broker.group.Heartbeats;
import io.ringmq.broker.group.Subscription;
import io.ringmq.broker.ring.ServedRings;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeFromWhere;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeType;
import io.ringmq.remoting.body.HeartbeatBodies.MessageModel;
import io.ringmq.server.access.Right;
import io.ringmq.server.access.Rights;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers a client of this node as a member of its groups on every replica of the rings that it uses, as a stock
 * client does for itself. Tools, transaction checks and the renewal of handles can then find it on any replica. A
 * producer's group is its topic. Thread-safe.
 */
final class ClientAnnouncer {
    /** The minimum interval between announcements. More frequent heartbeats are not forwarded. */
    private static final long MIN_INTERVAL_MS = 4_000;

    /**
     * The interval after which a client with a Telemetry stream is announced without a heartbeat, since it may send
     * those to other nodes.
     */
    private static final long MAX_INTERVAL_MS = 12_000;

    private static final long TIMEOUT_MS = 3_000;

    /** The maximum number of route lookups for one announcement. Each may be a request to the nameservers. */
    static final int MAX_LOOKUPS = 32;

    /** The ordinal of release 5.0.0, which tools show as the version of these clients. */
    private static final int VERSION = 413;

    private static final Logger LOG = LoggerFactory.getLogger(ClientAnnouncer.class);

    private final RouteResolver routes;
    private final RelayClient relay;
    private final ServedRings served;
    private final GrpcRuntime runtime;
    private final RingTask<Settings, Status> joinRing;
    private final RingTask<Settings, Status> joinReplica;

    ClientAnnouncer(
            RpcRegistry rpcs, RouteResolver routes, RelayClient relay, ServedRings served, GrpcRuntime runtime) {
        this.routes = routes;
        this.relay = relay;
        this.served = served;
        this.runtime = runtime;
        Settings settings = Settings.getDefaultInstance();
        joinReplica = rpcs.task("JoinReplica", settings, Statuses.OK, ClientAnnouncer::rights, ClientAnnouncer::join);
        joinRing = rpcs.task("JoinRing", settings, Statuses.OK, ClientAnnouncer::rights, this::joinAll);
    }

    /**
     * Returns the rights that a client with these settings needs. A producer needs none, and gets transaction checks
     * only for topics that it may send to.
     */
    static List<Right> rights(Settings settings) {
        return settings.hasSubscription()
                ? Rights.subscribing(
                        ResourceNames.group(settings.getSubscription().getGroup()), topics(settings))
                : List.of();
    }

    /**
     * Returns the topics that the settings name.
     *
     * @throws CodedException for an illegal name
     */
    static Stream<String> topics(Settings settings) {
        return Stream.concat(
                        settings.getPublishing().getTopicsList().stream().map(ResourceNames::topic),
                        settings.getSubscription().getSubscriptionsList().stream()
                                .map(entry -> ResourceNames.consumableTopic(entry.getTopic())))
                .distinct();
    }

    /**
     * Finds a ring that is likely to know a client's user: one that has served the client, has its first topic, or is
     * hosted here.
     */
    void ringFor(GrpcEndpoint client, Settings settings, Outcome<String> outcome) {
        Optional<String> used = client.profile().rings().stream()
                .filter(ring -> !served.isRetired(ring))
                .min(Comparator.comparing(ring -> served.find(ring) == null));
        Optional<String> topic = topics(settings).findFirst();
        if (used.isPresent()) {
            outcome.done(used.get());
        } else if (topic.isPresent()) {
            routes.recent(
                    topic.get(),
                    Outcome.of(route -> outcome.done(route.nearestRing()), reason -> anyHostedRing(outcome)));
        } else {
            anyHostedRing(outcome);
        }
    }

    private void anyHostedRing(Outcome<String> outcome) {
        served.all().stream()
                .filter(ring -> !ring.ring().isRetired())
                .findFirst()
                .ifPresentOrElse(
                        ring -> outcome.done(ring.name()),
                        () -> outcome.refused(
                                new Refusal(Reason.UNAVAILABLE, "no ring is open on this node; try again")));
    }

    /** Records that an admitted call used a topic, which a producer need not have named in its settings. */
    void onTopicUsed(GrpcCall call, String topic) {
        ClientProfile profile = call.client().profile();
        if (profile.recordTopic(topic)
                && profile.settings().hasPublishing()
                && call.client().hasCommandChannel()) {
            Settings topicSettings = Settings.newBuilder()
                    .setPublishing(Publishing.newBuilder().addTopics(resource(topic)))
                    .build();
            announce(call, topicSettings, Set.of());
        }
    }

    /**
     * Records that the client sent messages. That makes it a producer, even if this node does not have its settings.
     */
    void onSend(GrpcCall call, String topic) {
        onTopicUsed(call, topic);
        if (call.client().profile().markAsProducer()) {
            onSettingsChanged(call);
        }
    }

    /** Handles a heartbeat of the client. */
    void onHeartbeat(GrpcCall call) {
        announceUnlessSince(call, runtime.nowMs() - MIN_INTERVAL_MS);
    }

    /** Handles new settings or a new Telemetry stream of the client. */
    void onSettingsChanged(GrpcCall call) {
        announceUnlessSince(call, Long.MAX_VALUE);
    }

    /**
     * Keeps a client with a Telemetry stream registered. A consumer expires all the same unless it makes calls, because one
     * that has shut down can leave its stream behind, and would keep its messages. Must be called at least once a second.
     */
    void keepAlive(GrpcEndpoint client) {
        if (client.hasCommandChannel()) {
            if (!client.profile().settings().hasSubscription()) {
                client.recordActivity(runtime.nowMs());
            }
            GrpcCall last = client.profile().callIfOverdue(runtime.nowMs() - MAX_INTERVAL_MS);
            if (last != null) {
                onHeartbeat(last);
            }
        }
    }

    private void announceUnlessSince(GrpcCall call, long sinceMs) {
        ClientProfile profile = call.client().profile();
        Settings settings = profile.settings();
        // A producer without a stream would draw transaction checks away from producers that can respond.
        boolean isMember = settings.hasSubscription()
                || (settings.hasPublishing() && call.client().hasCommandChannel());
        if (isMember && profile.tryMarkAnnounced(call, sinceMs, runtime.nowMs())) {
            announce(call, withUsedTopics(settings, profile), profile.rings());
        }
    }

    private static Settings withUsedTopics(Settings settings, ClientProfile profile) {
        if (!settings.hasPublishing()) {
            return settings;
        }
        List<Resource> topics = Stream.concat(topics(settings), profile.topics().stream())
                .distinct()
                .map(ClientAnnouncer::resource)
                .toList();
        return Settings.newBuilder()
                .setPublishing(Publishing.newBuilder().addAllTopics(topics))
                .build();
    }

    private static Resource resource(String name) {
        return Resource.newBuilder().setName(name).build();
    }

    /**
     * Announces the client to the given rings and to those of its topics, once each. Failures are retried with the next
     * heartbeat.
     */
    private void announce(GrpcCall call, Settings settings, Set<String> rings) {
        GrpcCall followUp = call.followUp(runtime.nowMs() + TIMEOUT_MS);
        Set<String> announced = ConcurrentHashMap.newKeySet();
        Consumer<String> announceTo = ring -> {
            if (announced.add(ring)) {
                joinRing.run(
                        followUp,
                        ring,
                        settings,
                        Statuses.outcome(
                                done -> {},
                                status -> LOG.debug(
                                        "{} does not join ring {}: {}",
                                        followUp.client().clientId(),
                                        ring,
                                        status.getMessage())));
            }
        };
        rings.forEach(announceTo);
        toLookUp(settings, runtime.random().nextInt())
                .forEach(topic ->
                        routes.inBackground(topic, parts -> parts.forEach(part -> announceTo.accept(part.ring()))));
    }

    /**
     * Selects the topics to look up, varying them if there are many. The rings that are found are kept in the client's
     * profile.
     */
    static List<String> toLookUp(Settings settings, int random) {
        List<String> topics = new ArrayList<>(topics(settings).toList());
        Collections.rotate(topics, random);
        return topics.subList(0, Math.min(topics.size(), MAX_LOOKUPS));
    }

    private void joinAll(RingCall call, Settings settings, Outcome<List<Status>> outcome) {
        ClusterNodes replicas = call.ring().ring().replicasToNotify();
        if (replicas != null) {
            GrpcCall followUp = call.grpc().followUp(runtime.nowMs() + TIMEOUT_MS);
            replicas.others()
                    .thenAccept(addresses ->
                            addresses.forEach(address -> relay.toReplica(followUp, address, joinReplica, settings)));
        }
        join(call, settings, outcome);
    }

    private static void join(RingCall call, Settings settings, Outcome<List<Status>> outcome) {
        GroupFeature groups = call.feature(GroupFeature.class);
        ClientInfo client =
                new ClientInfo(call.client().clientId(), call.client().language(), VERSION);
        Heartbeats.Heartbeat heartbeat = settings.hasSubscription()
                ? new Heartbeats.Heartbeat(client, List.of(), List.of(consuming(settings, groups)))
                : new Heartbeats.Heartbeat(client, topics(settings).toList(), List.of());
        call.run(groups.heartbeat(), heartbeat, outcome.from(accepted -> List.of(Statuses.OK)));
    }

    /**
     * Returns the consumer group for a heartbeat. A gRPC heartbeat carries no subscriptions, so those from earlier
     * settings are kept.
     */
    private static Heartbeats.ConsumerGroup consuming(Settings settings, GroupFeature groups) {
        String group = ResourceNames.group(settings.getSubscription().getGroup());
        Map<String, Subscription> subscriptions = new HashMap<>();
        for (SubscriptionEntry entry : settings.getSubscription().getSubscriptionsList()) {
            String topic = ResourceNames.topic(entry.getTopic());
            FilterExpression filter = entry.getExpression();
            String type = filter.getType() == FilterType.SQL ? "SQL92" : "TAG";
            subscriptions.put(topic, new Subscription(topic, type, filter.getExpression(), Set.of(), 0));
        }
        boolean isUnchanged = subscriptions.isEmpty() && groups.knowsSubscriptionsOf(group);
        return new Heartbeats.ConsumerGroup(
                group,
                isUnchanged
                        ? null
                        : new ConsumerProfile(
                                ConsumeType.CONSUME_POP,
                                LiteRpcs.isLite(settings.getClientType())
                                        ? MessageModel.LITE_SELECTIVE
                                        : MessageModel.CLUSTERING,
                                ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET,
                                subscriptions));
    }
}
