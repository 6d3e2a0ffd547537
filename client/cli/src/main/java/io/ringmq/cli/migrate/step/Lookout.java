package io.ringmq.cli.migrate.step;

import io.ringmq.cli.migrate.decision.Catalog;
import io.ringmq.cli.migrate.decision.Leftover;
import io.ringmq.cli.migrate.decision.Leftovers;
import io.ringmq.cli.migrate.decision.Sighting;
import io.ringmq.remoting.body.RouteBodies.Permissions;
import io.ringmq.remoting.body.RouteBodies.TopicRoute;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.body.TopicBodies.TopicConfigTable;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.NameserverHeaders.GetRouteInfoHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads what else decides about some topics that move: their routes, their slaves and their backlogs. */
final class Lookout {
    private final Survey survey;
    private final Map<String, Map<String, Set<String>>> routes = new HashMap<>();
    private final Set<String> fixedRoutes = new HashSet<>();
    private final Map<String, Set<String>> staleSlaves = new HashMap<>();
    private final Map<String, List<Leftover>> unread = new HashMap<>();
    private final Map<String, Long> stored = new HashMap<>();

    /** @param ordered those of the topics whose backlog matters */
    Lookout(Survey survey, Collection<String> topics, Collection<String> ordered) {
        this.survey = survey;
        survey.brokers().nameservers().forEach(nameserver -> readRoutes(nameserver, topics));
        for (Catalog catalog : survey.inventory().all()) {
            Broker broker = survey.brokers().named(catalog.name());
            if (catalog.isSet("enableDLegerCommitLog") || catalog.isSet("enableControllerMode")) {
                broker.slaves().forEach(slave -> readSlave(slave, catalog, topics));
            }
            broker.queues(ordered).forEach((topic, queues) -> {
                unread.computeIfAbsent(topic, any -> new ArrayList<>())
                        .addAll(Leftovers.unread(survey.inventory(), catalog, topic, queues));
                queues.values().forEach(queue -> stored.merge(topic, queue.maxOffset(), Long::sum));
            });
        }
    }

    Map<String, Set<String>> routes(String topic) {
        return routes.getOrDefault(topic, Map.of());
    }

    /** Of an ordered topic, a sum that grows with every message. */
    long stored(String topic) {
        return stored.getOrDefault(topic, 0L);
    }

    Sighting sighting(String topic, boolean settled) {
        return new Sighting(
                routes(topic),
                fixedRoutes.contains(topic),
                staleSlaves.getOrDefault(topic, Set.of()),
                survey.members(),
                unread.getOrDefault(topic, List.of()),
                settled);
    }

    private void readRoutes(Server nameserver, Collection<String> topics) {
        nameserver.askEach(
                topics,
                topic -> LeaderFields.plainRoute(
                        Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, new GetRouteInfoHeader(topic, true))),
                (topic, answer) -> {
                    Set<String> writers = new TreeSet<>();
                    routes.computeIfAbsent(topic, any -> new TreeMap<>()).put(nameserver.address(), writers);
                    if (answer.code() == ResponseCode.SUCCESS) {
                        TopicRoute route = TopicRoute.decode(answer.body());
                        route.queueDatas().stream()
                                .filter(queues -> Permissions.isWritable(queues.perm()) && queues.writeQueueNums() > 0)
                                .forEach(queues -> writers.add(queues.brokerName()));
                        if (!Objects.requireNonNullElse(route.orderTopicConf(), "")
                                .isEmpty()) {
                            fixedRoutes.add(topic);
                        }
                    }
                },
                ResponseCode.TOPIC_NOT_EXIST);
    }

    /** Slaves fetch the master's topics every few seconds. One that does not answer is not about to be elected. */
    private void readSlave(Server slave, Catalog master, Collection<String> topics) {
        slave.tryEach(
                List.of(RequestCode.GET_ALL_TOPIC_CONFIG), code -> Command.request(code, Map.of()), (code, answer) -> {
                    Map<String, TopicConfig> copies =
                            TopicConfigTable.decode(answer.body()).topics();
                    topics.stream()
                            .filter(topic -> isWritable(copies.get(topic))
                                    && !isWritable(master.topics().get(topic)))
                            .forEach(topic -> staleSlaves
                                    .computeIfAbsent(topic, any -> new TreeSet<>())
                                    .add(master.name()));
                });
    }

    private static boolean isWritable(@Nullable TopicConfig topic) {
        return topic != null && Permissions.isWritable(topic.perm());
    }
}
