package io.ringmq.namesrv.handler;

import static io.ringmq.namesrv.handler.NameserverHandlers.success;

import io.ringmq.namesrv.kv.KvStore;
import io.ringmq.namesrv.route.BrokerAddresses;
import io.ringmq.namesrv.route.BrokerIdentity;
import io.ringmq.namesrv.route.LiveRoutes;
import io.ringmq.namesrv.route.Registration;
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
import io.ringmq.remoting.header.LeaderFields;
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
import io.ringmq.server.registration.RegistrationFields.Taken;
import io.ringmq.server.registration.RegistrationFields.TopicPart;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** The requests that change the route table: registrations and signs of life of brokers, and corrections by tools. */
final class RegistrationHandlers {
    private static final long CRC_MASK = 0x7FFF_FFFFL;

    private static final int LARGE_BODY_BYTES = 1 << 20;
    private static final int MAX_ROUTE_BYTES = 16 << 10;

    /** Held while a body is read that may take much heap. */
    private final Object largeBody = new Object();

    private final LiveRoutes routes;
    private final KvStore settings;

    RegistrationHandlers(LiveRoutes routes, KvStore settings) {
        this.routes = routes;
        this.settings = settings;
    }

    /**
     * The body is JSON or compressed, and checked against the header's checksum if it has one.
     *
     * <p>An outdated registration gets SUCCESS with a remark and the leader's address: its sender was deposed, or the
     * registration was late, and neither is an error of this nameserver. RingMQ's brokers add {@link RegistrationFields}.
     */
    void register(Command request, Responder responder) {
        RegisterBrokerHeader header = RegisterBrokerHeader.parse(request);
        if (BrokerNames.isStandby(header.brokerName())) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    "broker name " + header.brokerName() + " is kept for the followers of a ring; choose another name");
        }
        requireShort(header, request);
        if (header.compressed() || request.body().remaining() > LARGE_BODY_BYTES) {
            synchronized (largeBody) {
                register(request, header, responder);
            }
        } else {
            register(request, header, responder);
        }
    }

    private static void requireShort(RegisterBrokerHeader header, Command request) {
        if (Stream.of(
                        header.brokerName(),
                        header.clusterName(),
                        header.brokerAddress(),
                        header.haServerAddress(),
                        RegistrationFields.node(request),
                        RegistrationFields.ringAddress(request))
                .anyMatch(text -> text.length() > RouteTable.MAX_NAME_LENGTH)) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    "names and addresses of a broker have at most " + RouteTable.MAX_NAME_LENGTH + " characters");
        }
    }

    private void register(Command request, RegisterBrokerHeader header, Responder responder) {
        Registration registration = registration(request, header, responder.connection());
        RegistrationResult result = routes.register(registration);
        Command answer = answer(request, registration, result);
        String flaw = result.twin() == null
                ? answer.remark()
                : "two nodes register this address; give each an advertisedAddress of its own";
        if (flaw == null) {
            routes.refusals().taken(registration);
        } else {
            routes.refusals().refused(registration, flaw);
        }
        if (!responder.connection().isOpen()) {
            // The end of the connection may have been seen before its last registration.
            String connection = responder.connection().id();
            routes.apply((table, nowMs) -> table.connectionClosed(connection, nowMs));
        }
        responder.reply(answer);
    }

    private Command answer(Command request, Registration registration, RegistrationResult result) {
        BrokerIdentity broker = registration.broker();
        Refusal refusal = result.refusal();
        if (refusal == Refusal.NAME_TAKEN) {
            BrokerAddresses holder = result.table().brokers(broker.brokerName()).orElseThrow();
            return request.reply(ResponseCode.INVALID_PARAMETER, nameTaken(registration, holder));
        }
        if (refusal == Refusal.TABLE_FULL) {
            return request.reply(
                    ResponseCode.SYSTEM_ERROR, "the route table is full; " + broker.brokerName() + " does not fit");
        }
        if (result.taken() == Taken.SOME && registration.part().serial() == 0) {
            return request.reply(ResponseCode.SYSTEM_ERROR, noRoom(result.table()));
        }
        String remark = refusal != null
                ? outdated(registration, result.table())
                : result.taken() == Taken.SOME ? noRoom(result.table()) : null;
        KvTable orders = new KvTable(settings.current().list(KvHandlers.ORDER_TOPIC_CONFIG));
        Command answer = request.reply(ResponseCode.SUCCESS, remark)
                .withHeader(leaderOf(result, broker.address()))
                .withBody(orders.encode());
        return withOwnFields(answer, registration, result);
    }

    private static String nameTaken(Registration registration, BrokerAddresses holder) {
        String inUse = "broker name " + holder.brokerName() + " is in use ";
        if (holder.foreign() != registration.isForeign()) {
            return inUse + (holder.foreign() ? "by a broker of Apache RocketMQ" : "by a ring")
                    + "; choose another name";
        }
        return inUse + "in another cluster, " + holder.cluster() + ", than "
                + registration.broker().cluster() + "; correct clusterName, or choose another name";
    }

    private static Command withOwnFields(Command plain, Registration registration, RegistrationResult result) {
        Command answer = RegistrationFields.withRingAddress(
                result.taken().into(plain),
                result.table().ringAddress(registration.broker().brokerName()).orElse(""));
        long highestTerm = result.table().highestTerm(registration.broker().brokerName());
        if (result.refusal() != null && registration.version().term() < highestTerm) {
            answer = RegistrationFields.outdatedBy(answer, highestTerm);
        }
        return result.twin() == null ? answer : RegistrationFields.withSameAddress(answer, result.twin());
    }

    private static String outdated(Registration registration, RouteTable table) {
        String name = registration.broker().brokerName();
        if (registration.isForeign()) {
            return RegistrationFields.NOT_REGISTERED + ": a broker with a higher epoch has this id of " + name;
        }
        String known = RegistrationFields.NOT_REGISTERED + ": a newer registration is known for " + name
                + " (highest term " + table.highestTerm(name) + ", this one has "
                + registration.version().term() + ")";
        List<String> rivals = table.rivals(registration);
        return rivals.isEmpty()
                ? known
                : known + ", and " + rivals
                        + " are registered under it. Unless this is a deposed leader, two rings have"
                        + " this name: stop or rename one. A replica that has vanished is forgotten after two minutes";
    }

    private static String noRoom(RouteTable table) {
        return "the route table is full: the topics of all rings may take " + (table.maxTopicBytes() >> 20)
                + " MiB of this nameserver's heap, and new ones get no route; give it more heap, or delete topics";
    }

    private static RegisterBrokerResponseHeader leaderOf(RegistrationResult result, String asking) {
        BrokerIdentity leader = result.leader();
        return leader == null || leader.address().equals(asking)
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

    private Registration registration(Command request, RegisterBrokerHeader header, Connection connection) {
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
                RegistrationFields.ringAddress(request));
        return new Registration(
                broker,
                new TopicVersion(version.stateVersion(), version.timestampMs(), version.counter()),
                topics.queues,
                connection.id(),
                header.enableActingMaster(),
                LeaderFields.lendsLastQueue(request),
                TopicPart.of(request),
                RegistrationFields.supersededTerm(request),
                RegistrationFields.node(request));
    }

    /**
     * The route of one topic, whose brokers change in one step. Apache's brokers send their own with {@code enableSingleTopicRegister},
     * and {@code ringmq migrate} closes several.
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
        return isRouted ? success(request) : request.reply(ResponseCode.SYSTEM_ERROR, noRoom(routes.current()));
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
        routes.apply((table, nowMs) -> table.unregister(header.brokerName(), header.brokerAddress(), nowMs));
        return success(request);
    }

    /** A sign of life between two registrations. An unknown broker gets SUCCESS, too. */
    Command heartbeat(Command request, String connection) {
        BrokerHeartbeatHeader header = BrokerHeartbeatHeader.parse(request);
        routes.apply((table, nowMs) -> table.heartbeat(header.brokerName(), header.brokerAddress(), connection, nowMs));
        return success(request);
    }

    /** Whether a broker has to register again. If not, the question counts as a sign of life. */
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
        Command answer = Taken.ALL.into(success(request).withHeader(new QueryDataVersionResponseHeader(changed)));
        return known.map(version -> answer.withBody(version.encode())).orElse(answer);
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

    /** Takes producers off a broker group. Answers with the number of its topics. */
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

    /** Tools send it after they have deleted the topic on its brokers. */
    Command deleteTopic(Command request) {
        DeleteTopicFromNamesrvHeader header = DeleteTopicFromNamesrvHeader.parse(request);
        routes.apply((table, nowMs) -> table.deleteTopic(header.topic(), header.clusterName()));
        return success(request);
    }

    /** The topics of a body, up to the first that no table of this nameserver could hold with the others. */
    private static final class CollectedTopics implements BiConsumer<String, TopicConfig> {
        final Map<String, TopicQueues> queues = new HashMap<>();
        private long bytesLeft;

        CollectedTopics(long maxBytes) {
            this.bytesLeft = maxBytes;
        }

        @Override
        public void accept(String name, TopicConfig config) {
            if (bytesLeft >= 0) {
                bytesLeft -= RouteTable.topicPrice(name);
                queues.put(
                        name,
                        new TopicQueues(
                                config.readQueueNums(), config.writeQueueNums(), config.perm(), config.topicSysFlag()));
            }
        }
    }
}
