package io.ringmq.namesrv.handler;

import io.ringmq.namesrv.kv.KvStore;
import io.ringmq.namesrv.route.LiveRoutes;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.RequestHandler;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** Every request code the nameserver serves. */
public final class NameserverHandlers {
    private NameserverHandlers() {}

    /**
     * Requests that touch the disk or grow with the number of topics run on workers; the others are served on arrival.
     *
     * @param configuration the settings of this nameserver, by key
     */
    public static HandlerTable table(LiveRoutes routes, KvStore settings, Map<String, String> configuration) {
        HandlerTable.Builder table = HandlerTable.builder();
        add(table, new RouteHandlers(routes, settings));
        add(table, new RegistrationHandlers(routes, settings));
        add(table, new KvHandlers(settings));
        addConfiguration(table, configuration);
        return table.build();
    }

    private static void add(HandlerTable.Builder table, RouteHandlers routes) {
        table.on(RequestCode.GET_ROUTEINFO_BY_TOPIC, answer(routes::route))
                .on(RequestCode.GET_BROKER_MEMBER_GROUP, answer(routes::members))
                .onWorker(RequestCode.GET_BROKER_CLUSTER_INFO, answer(routes::clusterInfo))
                .onWorker(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER, answer(routes::allTopics))
                .onWorker(RequestCode.GET_TOPICS_BY_CLUSTER, answer(routes::topicsOfCluster))
                .onWorker(RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS, answer(routes::systemTopics))
                .onWorker(RequestCode.GET_UNIT_TOPIC_LIST, answer(routes::topicsOfUnits))
                .onWorker(RequestCode.GET_HAS_UNIT_SUB_TOPIC_LIST, answer(routes::topicsSubscribedByUnits))
                .onWorker(
                        RequestCode.GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST,
                        answer(routes::topicsOfNoUnitSubscribedByUnits));
    }

    private static void add(HandlerTable.Builder table, RegistrationHandlers brokers) {
        table.onWorker(RequestCode.REGISTER_BROKER, brokers::register)
                .onWorker(RequestCode.REGISTER_TOPIC_IN_NAMESRV, answer(brokers::registerTopic))
                .on(RequestCode.UNREGISTER_BROKER, answer(brokers::unregister))
                .on(RequestCode.BROKER_HEARTBEAT, answerByConnection(brokers::heartbeat))
                .on(RequestCode.QUERY_DATA_VERSION, answerByConnection(brokers::queryVersion))
                .on(RequestCode.WIPE_WRITE_PERM_OF_BROKER, answer(brokers::wipeWritePermission))
                .on(RequestCode.ADD_WRITE_PERM_OF_BROKER, answer(brokers::addWritePermission))
                .on(RequestCode.DELETE_TOPIC_IN_NAMESRV, answer(brokers::deleteTopic));
    }

    private static void add(HandlerTable.Builder table, KvHandlers settings) {
        table.on(RequestCode.GET_KV_CONFIG, answer(settings::get))
                .onWorker(RequestCode.GET_KVLIST_BY_NAMESPACE, answer(settings::list))
                .onWorker(RequestCode.PUT_KV_CONFIG, answer(settings::put))
                .onWorker(RequestCode.DELETE_KV_CONFIG, answer(settings::delete));
    }

    /** Tools read the configuration as the text of a properties file, and cannot change it. */
    private static void addConfiguration(HandlerTable.Builder table, Map<String, String> configuration) {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(configuration).forEach((name, value) -> text.append(name + "=" + value + "\n"));
        byte[] body = text.toString().getBytes(StandardCharsets.UTF_8);
        table.on(
                RequestCode.GET_NAMESRV_CONFIG,
                answer(request -> success(request).withBody(body)));
        table.on(RequestCode.UPDATE_NAMESRV_CONFIG, (request, responder) -> {
            throw new CommandException(
                    ResponseCode.NO_PERMISSION,
                    "settings are read when a nameserver starts: change its properties file and start it again");
        });
    }

    private static RequestHandler answer(UnaryOperator<Command> handler) {
        return (request, responder) -> responder.reply(handler.apply(request));
    }

    /** For a handler that also takes the id of the request's connection. */
    private static RequestHandler answerByConnection(BiFunction<Command, String, Command> handler) {
        return (request, responder) ->
                responder.reply(handler.apply(request, responder.connection().id()));
    }

    static Command success(Command request) {
        return request.reply(ResponseCode.SUCCESS, null);
    }
}
