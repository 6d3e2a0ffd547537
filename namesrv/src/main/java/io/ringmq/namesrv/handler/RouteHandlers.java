package io.ringmq.namesrv.handler;

import static io.ringmq.namesrv.handler.NameserverHandlers.success;

import io.ringmq.namesrv.kv.KvStore;
import io.ringmq.namesrv.route.BrokerAddresses;
import io.ringmq.namesrv.route.BrokerIdentity;
import io.ringmq.namesrv.route.KnownRosters;
import io.ringmq.namesrv.route.RouteTable;
import io.ringmq.namesrv.route.TopicLocation;
import io.ringmq.namesrv.route.TopicQueues;
import io.ringmq.remoting.body.JsonStyle;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.body.RouteBodies.BrokerMemberGroup;
import io.ringmq.remoting.body.RouteBodies.ClusterInfo;
import io.ringmq.remoting.body.RouteBodies.QueueData;
import io.ringmq.remoting.body.RouteBodies.TopicRoute;
import io.ringmq.remoting.body.TopicBodies.TopicList;
import io.ringmq.remoting.cluster.RingFlags;
import io.ringmq.remoting.cluster.Roster;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.NameserverHeaders.GetBrokerMemberGroupHeader;
import io.ringmq.remoting.header.NameserverHeaders.GetRouteInfoHeader;
import io.ringmq.remoting.header.NameserverHeaders.TopicsByClusterHeader;
import io.ringmq.remoting.message.BrokerNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandCodec;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Connection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The handlers of the requests that read the route table: routes, brokers and topic lists. */
final class RouteHandlers {
    /** The version code of release 4.9.4, the first whose clients read standard JSON. */
    private static final int FIRST_VERSION_WITH_STANDARD_JSON = 401;

    private static final long MAX_LIST_BYTES = CommandCodec.MAX_FRAME_BYTES - 1024;

    /** Bits of a topic's sysFlag, which tools set for deployments in units. */
    private static final int UNIT = 1;

    private static final int UNIT_SUBSCRIPTION = 2;

    /**
     * How often a route lists the address of its watch queues. To add one again, a client asks a random entry for the members, and tries again only a
     * second later if that is the dead leader.
     */
    private static final int WATCH_ENTRIES = 7;

    private final Supplier<RouteTable> routes;
    private final KnownRosters rosters;
    private final KvStore settings;

    /**
     * The connections that have asked for the route of a retry topic. Only these get watch queues: a consumer asks twice when it starts, and a
     * tool takes its list of queues from its first request.
     */
    private final Set<Connection> askedForRetryTopic =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    RouteHandlers(Supplier<RouteTable> routes, KnownRosters rosters, KvStore settings) {
        this.rosters = rosters;
        this.routes = routes;
        this.settings = settings;
    }

    /** Returns the route of a topic, in the JSON dialect that the client's release reads. */
    Command route(Command request, Connection connection) {
        GetRouteInfoHeader header = GetRouteInfoHeader.parse(request);
        boolean sendsBrokerName = request.language().namesBroker(request.version());
        boolean isRepeated = TopicNames.isRetry(header.topic()) && !askedForRetryTopic.add(connection);
        boolean clientFindsLeaders = LeaderFields.requestsPlainRoute(request);
        RouteTable table = tableFor(header.topic(), clientFindsLeaders);
        List<TopicLocation> locations =
                clientFindsLeaders ? table.route(header.topic()) : table.stockRoute(header.topic());
        if (locations.isEmpty()) {
            throw new CommandException(
                    ResponseCode.TOPIC_NOT_EXIST,
                    "No topic route info in name server for the topic: " + header.topic()
                            + ". No broker has it: create it, or allow brokers to create topics on first use.");
        }
        Optional<String> order = settings.current().get(KvHandlers.ORDER_TOPIC_CONFIG, header.topic());
        boolean plain = order.isPresent() || clientFindsLeaders || !sendsBrokerName;
        List<TopicLocation> written = plain ? locations : table.routeWithStandbys(header.topic());
        TopicRoute route = written.equals(locations)
                ? plainRoute(order.orElse(null), locations)
                : withStandbys(locations, written);
        if (LeaderFields.requestsWatchQueues(request) || (isRepeated && !plain)) {
            route = withWatchQueues(route, table.watchQueues(header.topic()));
        }
        Command response = clientFindsLeaders
                ? successWithApacheBrokers(request, locations.stream().map(TopicLocation::brokers))
                : success(request);
        return response.withBody(route.encode(style(request, header.acceptStandardJsonOnly())));
    }

    private static TopicRoute withWatchQueues(TopicRoute route, Optional<TopicLocation> watched) {
        return watched.map(queues -> new TopicRoute(
                        route.orderTopicConf(),
                        Stream.concat(route.queueDatas().stream(), Stream.of(queueData(queues)))
                                .toList(),
                        Stream.concat(
                                        route.brokerDatas().stream(),
                                        Collections.nCopies(WATCH_ENTRIES, brokerData(queues.brokers())).stream())
                                .toList()))
                .orElse(route);
    }

    private RouteTable tableFor(String topic, boolean clientFindsLeaders) {
        RouteTable table = routes.get();
        if (topic.equals(TopicNames.AUTO_CREATE_TEMPLATE) && lacksRing(table, topic)) {
            // A topic without a route may be in that ring, so no send may create it.
            return RouteTable.EMPTY;
        }
        String cluster = table.clusterOfOrdered(topic).orElse(null);
        if (cluster == null) {
            return table;
        }
        List<String> members = rosters.of(cluster).members();
        // A client that gets no route keeps its own or asks another nameserver, but would keep one without queues.
        return rosters.isNew(cluster) && table.mayLackQueues(topic, members)
                ? RouteTable.EMPTY
                : table.keepingKeys(topic, members, !clientFindsLeaders);
    }

    private boolean lacksRing(RouteTable table, String topic) {
        return table.route(topic).stream()
                .flatMap(location -> rosters.of(location.brokers().cluster()).members().stream())
                .anyMatch(ring -> table.topicCount(ring) == 0);
    }

    private static Command successWithApacheBrokers(Command request, Stream<BrokerAddresses> brokers) {
        return RingFlags.withRocketMqBrokers(
                success(request),
                brokers.filter(BrokerAddresses::foreign)
                        .map(BrokerAddresses::brokerName)
                        .toList());
    }

    private static TopicRoute plainRoute(@Nullable String order, List<TopicLocation> locations) {
        return new TopicRoute(
                order,
                locations.stream().map(RouteHandlers::queueData).toList(),
                locations.stream()
                        .map(location -> brokerData(location.brokers()))
                        .toList());
    }

    /**
     * Returns a route with standby names. It lists the topic's real queues, so that tools can write it back unchanged.
     * Producers choose queues only by the order configuration, so that decides which queues they use under a standby
     * name.
     */
    private static TopicRoute withStandbys(List<TopicLocation> locations, List<TopicLocation> written) {
        List<QueueData> queues = Stream.concat(
                        locations.stream(),
                        written.stream()
                                .filter(location ->
                                        BrokerNames.isStandby(location.brokers().brokerName())))
                .map(RouteHandlers::queueData)
                .toList();
        return new TopicRoute(order(written), queues, plainRoute(null, written).brokerDatas());
    }

    /** Returns every live broker, by name and by cluster. */
    Command clusterInfo(Command request) {
        Map<String, BrokerData> byName = new TreeMap<>();
        Map<String, List<String>> namesByCluster = new TreeMap<>();
        List<BrokerAddresses> all = routes.get().brokers();
        for (BrokerAddresses brokers : all) {
            byName.put(brokers.brokerName(), brokerData(brokers));
            namesByCluster
                    .computeIfAbsent(brokers.cluster(), cluster -> new ArrayList<>())
                    .add(brokers.brokerName());
        }
        if (!LeaderFields.requestsPlainBrokers(request)) {
            // Stock tools resolve a route's broker names here. Standbys are in no cluster's list, which keeps them out
            // of broker listings.
            routes.get().standbys().forEach(standby -> byName.put(standby.brokerName(), brokerData(standby)));
        }
        ClusterInfo info = new ClusterInfo(byName, namesByCluster);
        Command response = successWithApacheBrokers(request, all.stream());
        for (Map.Entry<String, Roster> cluster : rosters.all().entrySet()) {
            response = cluster.getValue().listed(response, cluster.getKey());
        }
        return response.withBody(info.encode(style(request, false)));
    }

    /** Returns the members of a broker group. An unknown broker name has no members. */
    Command members(Command request) {
        GetBrokerMemberGroupHeader header = GetBrokerMemberGroupHeader.parse(request);
        Map<Long, String> addresses = routes.get()
                .brokers(header.brokerName())
                .filter(brokers -> brokers.cluster().equals(header.clusterName()))
                .<Map<Long, String>>map(brokers -> brokers.byId())
                .orElse(Map.of());
        BrokerMemberGroup members = new BrokerMemberGroup(header.clusterName(), header.brokerName(), addresses);
        return success(request).withBody(members.encode(style(request, false)));
    }

    /**
     * Returns the topics that are named after each cluster and broker. The tool gets the other system topics from the
     * broker in the response.
     */
    Command systemTopics(Command request) {
        SortedSet<String> names = new TreeSet<>();
        String address = null;
        for (BrokerAddresses brokers : routes.get().brokers()) {
            names.add(brokers.cluster());
            names.add(brokers.brokerName());
            if (address == null) {
                address = brokers.byId().values().iterator().next();
            }
        }
        TopicList topics = new TopicList(List.copyOf(names), address);
        return success(request).withBody(topics.encode());
    }

    Command allTopics(Command request) {
        return topicList(request, routes.get().topics(null));
    }

    Command topicsOfCluster(Command request) {
        String cluster = TopicsByClusterHeader.parse(request).clusterName();
        return topicList(request, routes.get().topics(cluster));
    }

    Command topicsOfUnits(Command request) {
        return topicsWithFlags(request, UNIT, UNIT);
    }

    Command topicsSubscribedByUnits(Command request) {
        return topicsWithFlags(request, UNIT_SUBSCRIPTION, UNIT_SUBSCRIPTION);
    }

    Command topicsOfNoUnitSubscribedByUnits(Command request) {
        return topicsWithFlags(request, UNIT | UNIT_SUBSCRIPTION, UNIT_SUBSCRIPTION);
    }

    private Command topicsWithFlags(Command request, int mask, int expected) {
        return topicList(request, routes.get().topicsWith(flags -> (flags & mask) == expected));
    }

    /**
     * Returns a response that lists the topics.
     *
     * @throws CommandException if the names do not fit into a frame
     */
    private static Command topicList(Command request, Collection<String> topics) {
        long bytes = topics.stream().mapToLong(name -> name.length() + 3L).sum();
        if (bytes > MAX_LIST_BYTES) {
            throw new CommandException(
                    ResponseCode.SYSTEM_ERROR,
                    "the names of " + topics.size()
                            + " topics do not fit into a response of 16 MiB; the console and the HTTP"
                            + " API list them by the page");
        }
        return success(request).withBody(new TopicList(List.copyOf(topics), null).encode());
    }

    /** Returns the JSON style for the response to a request. */
    private static JsonStyle style(Command request, boolean acceptsStandardOnly) {
        return acceptsStandardOnly || request.version() >= FIRST_VERSION_WITH_STANDARD_JSON
                ? JsonStyle.STANDARD
                : JsonStyle.UNQUOTED_NUMBER_KEYS;
    }

    private static BrokerData brokerData(BrokerAddresses brokers) {
        return new BrokerData(brokers.cluster(), brokers.brokerName(), brokers.byId(), null, false);
    }

    /** Returns the writable queues in the form {@code broker:count;broker:count}. */
    private static String order(List<TopicLocation> locations) {
        return locations.stream()
                .filter(location -> (location.queues().permissions() & TopicQueues.WRITE) != 0
                        && location.brokers().byId().containsKey(BrokerIdentity.LEADER_ID))
                .map(location -> location.brokers().brokerName() + ":"
                        + location.queues().writeQueues())
                .collect(Collectors.joining(";"));
    }

    private static QueueData queueData(TopicLocation location) {
        return new QueueData(
                location.brokers().brokerName(),
                location.queues().readQueues(),
                location.queues().writeQueues(),
                location.queues().permissions(),
                location.queues().sysFlag() & ~RingFlags.WATCH);
    }
}
