package io.ringmq.namesrv.handler;

import io.ringmq.namesrv.kv.KvStore;
import io.ringmq.namesrv.route.LiveRoutes;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.remoting.transport.Responder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The table of all request codes that the nameserver serves. */
public final class NameserverHandlers {
    private NameserverHandlers() {}

    /**
     * Builds the handler table.
     *
     * @param configuration the settings of this nameserver, by key
     */
    public static HandlerTable table(LiveRoutes routes, KvStore settings, Map<String, String> configuration) {
        HandlerTable.Builder table = HandlerTable.builder();
        add(
                table,
                new RouteHandlers(routes::current, routes.rosters(), settings),
                new RouteHandlers(routes::external, routes.rosters(), settings));
        add(table, new RegistrationHandlers(routes, settings));
        add(table, new KvHandlers(settings));
        addConfiguration(table, configuration);
        return table.build();
    }

    private static void add(HandlerTable.Builder table, RouteHandlers internal, RouteHandlers external) {
        Function<Responder, RouteHandlers> side =
                responder -> responder.connection().isExternal() ? external : internal;
        Function<BiFunction<RouteHandlers, Command, Command>, RequestHandler> bySide =
                handler -> (request, responder) -> responder.reply(handler.apply(side.apply(responder), request));
        table.on(
                        RequestCode.GET_ROUTEINFO_BY_TOPIC,
                        (request, responder) ->
                                responder.reply(side.apply(responder).route(request, responder.connection())))
                .on(RequestCode.GET_BROKER_MEMBER_GROUP, bySide.apply(RouteHandlers::members))
                .on(RequestCode.GET_BROKER_CLUSTER_INFO, bySide.apply(RouteHandlers::clusterInfo))
                .on(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER, bySide.apply(RouteHandlers::allTopics))
                .on(RequestCode.GET_TOPICS_BY_CLUSTER, bySide.apply(RouteHandlers::topicsOfCluster))
                .on(RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS, bySide.apply(RouteHandlers::systemTopics))
                .on(RequestCode.GET_UNIT_TOPIC_LIST, bySide.apply(RouteHandlers::topicsOfUnits))
                .on(RequestCode.GET_HAS_UNIT_SUB_TOPIC_LIST, bySide.apply(RouteHandlers::topicsSubscribedByUnits))
                .on(
                        RequestCode.GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST,
                        bySide.apply(RouteHandlers::topicsOfNoUnitSubscribedByUnits));
    }

    private static void add(HandlerTable.Builder table, RegistrationHandlers brokers) {
        table.on(RequestCode.REGISTER_BROKER, brokers::register)
                .on(RequestCode.REGISTER_TOPIC_IN_NAMESRV, responding(brokers::registerTopic))
                .on(RequestCode.UNREGISTER_BROKER, responding(brokers::unregister))
                .on(RequestCode.BROKER_HEARTBEAT, respondingWithConnectionId(brokers::heartbeat))
                .on(RequestCode.QUERY_DATA_VERSION, respondingWithConnectionId(brokers::queryVersion))
                .on(RequestCode.WIPE_WRITE_PERM_OF_BROKER, responding(brokers::wipeWritePermission))
                .on(RequestCode.ADD_WRITE_PERM_OF_BROKER, responding(brokers::addWritePermission))
                .on(RequestCode.DELETE_TOPIC_IN_NAMESRV, responding(brokers::deleteTopic));
    }

    private static void add(HandlerTable.Builder table, KvHandlers settings) {
        table.on(RequestCode.GET_KV_CONFIG, responding(settings::get))
                .on(RequestCode.GET_KVLIST_BY_NAMESPACE, responding(settings::list))
                .on(RequestCode.PUT_KV_CONFIG, responding(settings::put))
                .on(RequestCode.DELETE_KV_CONFIG, responding(settings::delete));
    }

    /** Registers the handlers that let tools read the configuration as a properties file. Updates are refused. */
    private static void addConfiguration(HandlerTable.Builder table, Map<String, String> configuration) {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(configuration).forEach((name, value) -> text.append(name + "=" + value + "\n"));
        byte[] body = text.toString().getBytes(StandardCharsets.UTF_8);
        table.on(
                RequestCode.GET_NAMESRV_CONFIG,
                responding(request -> success(request).withBody(body)));
        table.on(RequestCode.UPDATE_NAMESRV_CONFIG, (request, responder) -> {
            throw new CommandException(
                    ResponseCode.NO_PERMISSION,
                    "settings are read when a nameserver starts: change its properties file and start it again");
        });
    }

    private static RequestHandler responding(UnaryOperator<Command> handler) {
        return (request, responder) -> responder.reply(handler.apply(request));
    }

    /** Adapts a handler that also takes the id of the request's connection. */
    private static RequestHandler respondingWithConnectionId(BiFunction<Command, String, Command> handler) {
        return (request, responder) ->
                responder.reply(handler.apply(request, responder.connection().id()));
    }

    static Command success(Command request) {
        return request.reply(ResponseCode.SUCCESS, null);
    }
}
