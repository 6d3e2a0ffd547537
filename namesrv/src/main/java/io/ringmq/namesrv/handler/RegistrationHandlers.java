package io.ringmq.namesrv.handler;

import static io.ringmq.namesrv.handler.NameserverHandlers.success;

import io.ringmq.namesrv.kv.KvStore;
import io.ringmq.namesrv.route.BrokerAddresses;
import io.ringmq.namesrv.route.BrokerIdentity;
import io.ringmq.namesrv.route.BrokerRegistration;
import io.ringmq.namesrv.route.LiveRoutes;
import io.ringmq.namesrv.route.RegistrationResult;
import io.ringmq.namesrv.route.RegistrationResult.Refusal;
import io.ringmq.namesrv.route.RouteTable;
import io.ringmq.namesrv.route.TopicQueues;
import io.ringmq.namesrv.route.TopicVersion;
import io.ringmq.remoting.body.BrokerBodies.DataVersion;
import io.ringmq.remoting.body.BrokerBodies.KvTable;
import io.ringmq.remoting.body.BrokerBodies.RegisterBrokerBody;
import io.ringmq.remoting.body.MalformedBodyException;
import io.ringmq.remoting.body.RouteBodies.QueueData;
import io.ringmq.remoting.body.RouteBodies.TopicRoute;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.cluster.Roster;
import io.ringmq.remoting.header.NameserverHeaders.AddWritePermHeader;
import io.ringmq.remoting.header.NameserverHeaders.AddWritePermResponseHeader;
import io.ringmq.remoting.header.NameserverHeaders.BrokerHeartbeatHeader;
import io.ringmq.remoting.header.NameserverHeaders.DeleteTopicFromNamesrvHeader;
import io.ringmq.remoting.header.NameserverHeaders.GetRouteInfoHeader;
import io.ringmq.remoting.header.NameserverHeaders.QueryDataVersionHeader;
import io.ringmq.remoting.header.NameserverHeaders.QueryDataVersionResponseHeader;
import io.ringmq.remoting.header.NameserverHeaders.RegisterBrokerHeader;
import io.ringmq.remoting.header.NameserverHeaders.RegisterBrokerResponseHeader;
import io.ringmq.remoting.header.NameserverHeaders.UnregisterBrokerHeader;
import io.ringmq.remoting.header.NameserverHeaders.WipeWritePermHeader;
import io.ringmq.remoting.header.NameserverHeaders.WipeWritePermResponseHeader;
import io.ringmq.remoting.message.BrokerNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Connection;
import io.ringmq.remoting.transport.Responder;
import io.ringmq.server.registration.RegistrationFields;
import io.ringmq.server.registration.RegistrationFields.Acceptance;
import io.ringmq.server.registration.RegistrationFields.ExternalAddresses;
import io.ringmq.server.registration.RegistrationFields.TopicPart;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * The handlers of the requests that change the route table: broker registrations and heartbeats, and corrections by
 * tools.
 */
final class RegistrationHandlers {
    private static final long CRC_MASK = 0x7FFF_FFFFL;

    private static final int LARGE_BODY_BYTES = 1 << 20;
    private static final int MAX_ROUTE_BYTES = 16 << 10;

    /** The lock that is held while a body that may need much heap is parsed. */
    private final Object largeBodyLock = new Object();

    private final LiveRoutes routes;
    private final KvStore settings;

    RegistrationHandlers(LiveRoutes routes, KvStore settings) {
        this.routes = routes;
        this.settings = settings;
    }

    /**
     * Registers a broker. The body is JSON or compressed, and is verified against the header's checksum if there is
     * one.
     *
     * <p>An outdated registration gets SUCCESS with a remark and the leader's address. Its sender was deposed or the
     * request was delayed, and neither is an error of this nameserver. RingMQ's brokers add {@link RegistrationFields}.
     */
    void register(Command request, Responder responder) {
        RegisterBrokerHeader header = RegisterBrokerHeader.parse(request);
        if (responder.connection().isExternal()) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    "this is the nameserver's external port, which is for clients; write its main port in namesrvAddr");
        }
        if (BrokerNames.isStandby(header.brokerName())) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    "broker name " + header.brokerName() + " is kept for the followers of a ring; choose another name");
        }
        checkNameLengths(header, request);
        if (header.compressed() || request.body().remaining() > LARGE_BODY_BYTES) {
            synchronized (largeBodyLock) {
                register(request, header, responder);
            }
        } else {
            register(request, header, responder);
        }
    }

    private static void checkNameLengths(RegisterBrokerHeader header, Command request) {
        if (Stream.of(
                        header.brokerName(),
                        header.clusterName(),
                        header.brokerAddress(),
                        header.haServerAddress(),
                        RegistrationFields.node(request),
                        RegistrationFields.ringAddress(request),
                        ExternalAddresses.of(request).address(),
                        ExternalAddresses.of(request).ringAddress())
                .anyMatch(text -> text.length() > RouteTable.MAX_NAME_LENGTH)) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    "names and addresses of a broker have at most " + RouteTable.MAX_NAME_LENGTH + " characters");
        }
    }

    private void register(Command request, RegisterBrokerHeader header, Responder responder) {
        BrokerRegistration registration = registration(request, header, responder.connection());
        Roster roster = roster(request);
        RegistrationResult result = routes.register(registration);
        Command response = buildResponse(request, registration, result);
        if (result.refusal() == null) {
            response = routes.rosters().merge(header.clusterName(), roster).into(response);
        }
        String problem = result.duplicateNode() == null
                ? response.remark()
                : "two nodes register this address; give each an advertisedAddress of its own";
        if (problem == null) {
            routes.refusals().accepted(registration);
        } else {
            routes.refusals().refused(registration, problem);
        }
        if (!responder.connection().isOpen()) {
            // The close of the connection may have been processed before its last registration.
            String connection = responder.connection().id();
            routes.apply((table, nowMs) -> table.connectionClosed(connection, nowMs));
        }
        responder.reply(response);
    }

    private static Roster roster(Command request) {
        try {
            return Roster.of(request.fields());
        } catch (IllegalArgumentException e) {
            throw new CommandException(ResponseCode.INVALID_PARAMETER, String.valueOf(e.getMessage()), e);
        }
    }

    private Command buildResponse(Command request, BrokerRegistration registration, RegistrationResult result) {
        BrokerIdentity broker = registration.broker();
        Refusal refusal = result.refusal();
        if (refusal == Refusal.NAME_TAKEN) {
            BrokerAddresses holder = result.table().brokers(broker.brokerName()).orElseThrow();
            return request.reply(ResponseCode.INVALID_PARAMETER, nameTakenRemark(registration, holder));
        }
        if (refusal == Refusal.TABLE_FULL) {
            return request.reply(
                    ResponseCode.SYSTEM_ERROR, "the route table is full; " + broker.brokerName() + " does not fit");
        }
        if (result.taken() == Acceptance.SOME && registration.part().serial() == 0) {
            return request.reply(ResponseCode.SYSTEM_ERROR, tableFullRemark(result.table()));
        }
        String remark = refusal != null
                ? outdatedRemark(registration, result.table())
                : result.taken() == Acceptance.SOME ? tableFullRemark(result.table()) : null;
        KvTable orders = new KvTable(settings.current().list(KvHandlers.ORDER_TOPIC_CONFIG));
        Command response = request.reply(ResponseCode.SUCCESS, remark)
                .withHeader(leaderOf(result, broker.address()))
                .withBody(orders.encode());
        return withRingMqFields(response, registration, result);
    }

    private static String nameTakenRemark(BrokerRegistration registration, BrokerAddresses holder) {
        String inUse = "broker name " + holder.brokerName() + " is in use ";
        if (holder.foreign() != registration.isApacheBroker()) {
            return inUse + (holder.foreign() ? "by a broker of Apache RocketMQ" : "by a ring")
                    + "; choose another name";
        }
        return inUse + "in another cluster, " + holder.cluster() + ", than "
                + registration.broker().cluster() + "; correct clusterName, or choose another name";
    }

    private static Command withRingMqFields(Command plain, BrokerRegistration registration, RegistrationResult result) {
        Command response = RegistrationFields.withRingAddress(
                result.taken().into(plain),
                result.table().ringAddress(registration.broker().brokerName()).orElse(""));
        long highestTerm = result.table().highestTerm(registration.broker().brokerName());
        if (result.refusal() != null && registration.version().term() < highestTerm) {
            response = RegistrationFields.outdatedBy(response, highestTerm);
        }
        Optional<String> sharing = result.table().sharingExternalAddress(registration.broker());
        if (sharing.isPresent()) {
            response = RegistrationFields.withSameExternalAddress(response, sharing.get());
        }
        return result.duplicateNode() == null
                ? response
                : RegistrationFields.withSameAddress(response, result.duplicateNode());
    }

    private static String outdatedRemark(BrokerRegistration registration, RouteTable table) {
        String name = registration.broker().brokerName();
        if (registration.isApacheBroker()) {
            return RegistrationFields.NOT_REGISTERED + ": a broker with a higher epoch has this id of " + name;
        }
        List<String> running = table.runningOtherHistory(registration);
        if (!running.isEmpty()) {
            return RegistrationFields.NOT_REGISTERED + ": " + running + " run another history of " + name
                    + ", from before or after a restore. Stop one side, or give it other nameservers. A replica that has vanished is forgotten after two minutes";
        }
        String known = RegistrationFields.NOT_REGISTERED + ": a newer registration is known for " + name
                + " (highest term " + table.highestTerm(name) + ", this one has "
                + registration.version().term() + ")";
        List<String> rivals = table.higherTermReplicas(registration);
        return rivals.isEmpty()
                ? known
                : known + ", and " + rivals
                        + " are registered under it. Unless this is a deposed leader, two rings have"
                        + " this name: stop or rename one. A replica that has vanished is forgotten after two minutes";
    }

    private static String tableFullRemark(RouteTable table) {
        return "the route table is full: the topics of all rings may take " + (table.maxTopicBytes() >> 20)
                + " MiB of this nameserver's heap, and new ones get no route; give it more heap, or delete topics";
    }

    private static RegisterBrokerResponseHeader leaderOf(RegistrationResult result, String requesterAddress) {
        BrokerIdentity leader = result.leader();
        return leader == null || leader.address().equals(requesterAddress)
                ? new RegisterBrokerResponseHeader(null, null)
                : new RegisterBrokerResponseHeader(leader.haAddress(), leader.address());
    }

    private DataVersion read(RegisterBrokerHeader header, ByteBuffer body, CollectedTopics topics) {
        if (!body.hasRemaining()) {
            return DataVersion.NONE;
        }
        if (header.bodyCrc32() != 0 && header.bodyCrc32() != crc32(body)) {
            throw new CommandException(
                    ResponseCode.SYSTEM_ERROR, "the body does not match its checksum; send the registration again");
        }
        try {
            return header.compressed()
                    ? RegisterBrokerBody.scanCompressed(body, routes.current().maxTopicBytes(), topics)
                    : RegisterBrokerBody.scan(body, topics);
        } catch (MalformedBodyException e) {
            throw new CommandException(ResponseCode.SYSTEM_ERROR, "malformed registration: " + e.getMessage(), e);
        }
    }

    private static int crc32(ByteBuffer body) {
        CRC32 crc = new CRC32();
        crc.update(body.duplicate());
        return (int) (crc.getValue() & CRC_MASK);
    }

    private BrokerRegistration registration(Command request, RegisterBrokerHeader header, Connection connection) {
        CollectedTopics topics = new CollectedTopics(routes.current().maxTopicBytes());
        DataVersion version = read(header, request.body(), topics);
        Long timeoutMs = header.heartbeatTimeoutMs();
        BrokerIdentity broker = new BrokerIdentity(
                header.clusterName(),
                header.brokerName(),
                header.brokerId(),
                header.brokerAddress(),
                header.haServerAddress(),
                timeoutMs == null ? 0 : timeoutMs,
                RegistrationFields.ringAddress(request),
                ExternalAddresses.of(request));
        return new BrokerRegistration(
                broker,
                new TopicVersion(version.stateVersion(), version.timestampMs(), version.counter()),
                topics.queues,
                connection.id(),
                header.enableActingMaster(),
                TopicPart.of(request),
                RegistrationFields.supersededTerm(request),
                RegistrationFields.node(request),
                RegistrationFields.silentFollowers(request));
    }

    /**
     * Registers the route of one topic, changing all its brokers atomically. Apache's brokers send their own route with
     * {@code enableSingleTopicRegister}, and {@code ringmq migrate} closes the topic on several brokers.
     */
    Command registerTopic(Command request) {
        String topic = GetRouteInfoHeader.parse(request).topic();
        List<QueueData> all = queues(request);
        List<String> names = all.stream().map(QueueData::brokerName).toList();
        if (names.stream()
                .anyMatch(name -> routes.current()
                        .brokers(name)
                        .filter(BrokerAddresses::foreign)
                        .isEmpty())) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    "no broker of Apache RocketMQ is registered under that name; rings register their topics themselves");
        }
        routes.apply((table, nowMs) -> {
            RouteTable next = table;
            for (QueueData data : all) {
                next = next.registerTopic(
                        data.brokerName(),
                        topic,
                        new TopicQueues(data.readQueueNums(), data.writeQueueNums(), data.perm(), data.topicSysFlag()));
            }
            return next;
        });
        boolean isRouted = routes.current().route(topic).stream()
                .map(location -> location.brokers().brokerName())
                .toList()
                .containsAll(names);
        return isRouted
                ? success(request)
                : request.reply(ResponseCode.SYSTEM_ERROR, tableFullRemark(routes.current()));
    }

    private static List<QueueData> queues(Command request) {
        try {
            List<QueueData> all = request.body().remaining() > MAX_ROUTE_BYTES
                    ? List.of()
                    : TopicRoute.decode(request.body()).queueDatas();
            if (all.isEmpty()) {
                throw new CommandException(
                        ResponseCode.INVALID_PARAMETER,
                        "the body must be a route with queues, of at most " + MAX_ROUTE_BYTES + " bytes");
            }
            return all;
        } catch (MalformedBodyException e) {
            throw new CommandException(ResponseCode.INVALID_PARAMETER, "malformed route: " + e.getMessage(), e);
        }
    }

    Command unregister(Command request) {
        UnregisterBrokerHeader header = UnregisterBrokerHeader.parse(request);
        var _ = routes.rosters().merge(header.clusterName(), roster(request));
        routes.apply((table, nowMs) -> table.unregister(header.brokerName(), header.brokerAddress(), nowMs));
        return success(request);
    }

    /** Handles a heartbeat between two registrations. An unknown broker also gets SUCCESS. */
    Command heartbeat(Command request, String connection) {
        BrokerHeartbeatHeader header = BrokerHeartbeatHeader.parse(request);
        routes.apply((table, nowMs) -> table.heartbeat(header.brokerName(), header.brokerAddress(), connection, nowMs));
        return success(request);
    }

    /** Reports whether a broker must register again. If it need not, the request counts as a heartbeat. */
    Command queryVersion(Command request, String connection) {
        QueryDataVersionHeader header = QueryDataVersionHeader.parse(request);
        Optional<DataVersion> known = routes.current()
                .version(header.brokerName(), header.brokerAddress())
                .map(RegistrationHandlers::wireForm);
        boolean changed =
                !known.equals(Optional.of(version(request))) || routes.current().awaitsAllTopics(header.brokerName());
        if (!changed) {
            routes.apply(
                    (table, nowMs) -> table.heartbeat(header.brokerName(), header.brokerAddress(), connection, nowMs));
        }
        Command response =
                Acceptance.ALL.into(success(request).withHeader(new QueryDataVersionResponseHeader(changed)));
        return known.map(version -> response.withBody(version.encode())).orElse(response);
    }

    private static DataVersion version(Command request) {
        try {
            return DataVersion.decode(request.body());
        } catch (MalformedBodyException e) {
            throw new CommandException(ResponseCode.INVALID_PARAMETER, "malformed version: " + e.getMessage(), e);
        }
    }

    private static DataVersion wireForm(TopicVersion version) {
        return new DataVersion(version.term(), version.timestampMs(), version.counter());
    }

    /**
     * Removes the write permission of a broker group, so that producers stop using it. The response holds the number of
     * its topics.
     */
    Command wipeWritePermission(Command request) {
        String brokerName = WipeWritePermHeader.parse(request).brokerName();
        routes.apply((table, nowMs) -> table.wipeWritePermission(brokerName));
        int topics = routes.current().topicCount(brokerName);
        return success(request).withHeader(new WipeWritePermResponseHeader(topics));
    }

    /** Undoes {@link #wipeWritePermission}. */
    Command addWritePermission(Command request) {
        String brokerName = AddWritePermHeader.parse(request).brokerName();
        routes.apply((table, nowMs) -> table.addWritePermission(brokerName));
        int topics = routes.current().topicCount(brokerName);
        return success(request).withHeader(new AddWritePermResponseHeader(topics));
    }

    /** Deletes a topic's route. Tools send this request after they have deleted the topic on its brokers. */
    Command deleteTopic(Command request) {
        DeleteTopicFromNamesrvHeader header = DeleteTopicFromNamesrvHeader.parse(request);
        routes.apply((table, nowMs) -> table.deleteTopic(header.topic(), header.clusterName()));
        return success(request);
    }

    /**
     * Collects the topics of a registration body, up to and including the first that exceeds the capacity of the route
     * table.
     */
    private static final class CollectedTopics implements BiConsumer<String, TopicConfig> {
        final Map<String, TopicQueues> queues = new HashMap<>();
        private long bytesLeft;

        CollectedTopics(long maxBytes) {
            this.bytesLeft = maxBytes;
        }

        @Override
        public void accept(String name, TopicConfig config) {
            if (bytesLeft >= 0) {
                bytesLeft -= RouteTable.topicHeapBytes(name);
                queues.put(
                        name,
                        new TopicQueues(
                                config.readQueueNums(), config.writeQueueNums(), config.perm(), config.topicSysFlag()));
            }
        }
    }
}
