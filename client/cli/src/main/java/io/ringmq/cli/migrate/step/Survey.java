package io.ringmq.cli.migrate.step;

import io.ringmq.cli.migrate.decision.Catalog;
import io.ringmq.cli.migrate.decision.Choices;
import io.ringmq.cli.migrate.decision.Inventory;
import io.ringmq.cli.migrate.decision.RunningGroup;
import io.ringmq.cli.session.CommandException;
import io.ringmq.remoting.body.ClientBodies.ClientConnection;
import io.ringmq.remoting.body.ClientBodies.ConsumerConnectionBody;
import io.ringmq.remoting.body.ClientBodies.RunningInfoBody;
import io.ringmq.remoting.body.ForeignBodies;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeType;
import io.ringmq.remoting.body.HeartbeatBodies.MessageModel;
import io.ringmq.remoting.body.MalformedBodyException;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.header.GroupHeaders.GetConsumerConnectionListHeader;
import io.ringmq.remoting.header.GroupHeaders.GetConsumerRunningInfoHeader;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One reading of both clusters: their settings and offsets, and the consumers that are connected. */
final class Survey {
    /** Of a group that does not broadcast, so many clients are asked in turn how they consume. */
    private static final int MAX_ASKED = 3;

    private static final String ORDERLY = "PROP_CONSUMEORDERLY";

    private final Brokers brokers;
    private final Map<String, Map<String, Set<String>>> members = new HashMap<>();

    /** By group, what each broker says of it. */
    private final Map<String, List<ConsumerConnectionBody>> connections = new TreeMap<>();

    /** For each client, a broker that it is connected to. */
    private final Map<Client, Broker> ways = new LinkedHashMap<>();

    private final Map<Client, Description> descriptions = new HashMap<>();
    private final Inventory inventory;

    private record Client(String group, String id) {}

    private record Description(boolean orderly, Map<MessageQueue, Long> queues) {}

    /** @param relevant the groups whose consumers are looked for */
    Survey(Site site, Brokers brokers, Choices choices, Predicate<String> relevant) {
        this.brokers = brokers;
        site.progress().accept(() -> "reading topics, groups and offsets");
        List<Catalog> old = brokers.old().stream().map(Broker::catalog).toList();
        List<Catalog> rings = brokers.rings().stream().map(Broker::catalog).toList();
        List<String> groups = Stream.concat(old.stream(), rings.stream())
                .flatMap(catalog -> catalog.userGroups().stream())
                .filter(relevant)
                .distinct()
                .toList();
        for (Broker broker : brokers.all()) {
            site.progress().accept(() -> "looking for the consumers of " + broker.name());
            findMembers(broker, groups);
        }
        describeClients();
        Map<String, RunningGroup> running = new TreeMap<>();
        connections.forEach((group, seen) -> running.put(group, running(group, seen)));
        inventory = new Inventory(old, rings, running, choices);
    }

    /** The reading with which a step begins. It refuses choices that name what no broker has. */
    Survey(Site site, Brokers brokers, Choices choices) {
        this(site, brokers, choices, group -> true);
        inventory.unknownChoice().ifPresent(problem -> {
            throw new CommandException(problem + "; 'ringmq migrate plan' without this option lists the names");
        });
    }

    Brokers brokers() {
        return brokers;
    }

    Inventory inventory() {
        return inventory;
    }

    /** By broker and group, the ids of the connected clients. */
    Map<String, Map<String, Set<String>>> members() {
        return members;
    }

    private void findMembers(Broker broker, List<String> groups) {
        Map<String, Set<String>> own = new HashMap<>();
        members.put(broker.name(), own);
        broker.master()
                .askEach(
                        groups.stream()
                                .filter(group -> !broker.isRing() || GroupNames.reasonInvalid(group) == null)
                                .toList(),
                        group -> Command.request(
                                RequestCode.GET_CONSUMER_CONNECTION_LIST, new GetConsumerConnectionListHeader(group)),
                        (group, answer) -> {
                            ConsumerConnectionBody body = answer.code() == ResponseCode.SUCCESS
                                    ? ConsumerConnectionBody.decode(answer.body())
                                    : null;
                            if (body != null && !body.connections().isEmpty()) {
                                connections
                                        .computeIfAbsent(group, any -> new ArrayList<>())
                                        .add(body);
                                for (ClientConnection client : body.connections()) {
                                    own.computeIfAbsent(group, any -> new HashSet<>())
                                            .add(client.clientId());
                                    ways.putIfAbsent(new Client(group, client.clientId()), broker);
                                }
                            }
                        },
                        ResponseCode.CONSUMER_NOT_ONLINE,
                        ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST);
    }

    /** Only a client knows whether it consumes in order, and how far it is if it broadcasts. */
    private void describeClients() {
        Set<Client> asked = new HashSet<>();
        for (int turn = 0; turn < MAX_ASKED; turn++) {
            Set<String> covered =
                    descriptions.keySet().stream().map(Client::group).collect(Collectors.toCollection(HashSet::new));
            Map<Broker, List<Client>> wanted = new LinkedHashMap<>();
            ways.forEach((client, broker) -> {
                if (!asked.contains(client) && (broadcasts(client.group()) || covered.add(client.group()))) {
                    asked.add(client);
                    wanted.computeIfAbsent(broker, any -> new ArrayList<>()).add(client);
                }
            });
            wanted.forEach((broker, clients) -> broker.master()
                    .tryEach(
                            clients,
                            client -> Command.request(
                                    RequestCode.GET_CONSUMER_RUNNING_INFO,
                                    new GetConsumerRunningInfoHeader(client.group(), client.id(), false)),
                            (client, answer) -> description(answer)
                                    .ifPresent(description -> descriptions.put(client, description))));
        }
    }

    /** Clients in other languages write this body in ways of their own; what can not be read counts as no answer. */
    private static Optional<Description> description(Command answer) {
        try {
            return Optional.of(new Description(
                    Boolean.parseBoolean(
                            RunningInfoBody.decode(answer.body()).properties().get(ORDERLY)),
                    ForeignBodies.consumedQueues(answer.body())));
        } catch (MalformedBodyException e) {
            return Optional.empty();
        }
    }

    private boolean broadcasts(String group) {
        return connections.getOrDefault(group, List.of()).stream()
                .anyMatch(seen -> seen.messageModel() == MessageModel.BROADCASTING);
    }

    private RunningGroup running(String group, List<ConsumerConnectionBody> seen) {
        Map<String, ClientConnection> clients = new TreeMap<>();
        Set<String> topics = new TreeSet<>();
        for (ConsumerConnectionBody body : seen) {
            body.connections().forEach(client -> clients.putIfAbsent(client.clientId(), client));
            topics.addAll(body.subscriptions().keySet());
        }
        boolean pulls = seen.stream().anyMatch(body -> body.consumeType() == ConsumeType.CONSUME_ACTIVELY);
        Optional<Boolean> orderly = pulls ? Optional.of(false) : Optional.empty();
        Map<String, Map<MessageQueue, Long>> queues = new HashMap<>();
        for (String id : clients.keySet()) {
            Description description = descriptions.get(new Client(group, id));
            if (description != null) {
                orderly = Optional.of(description.orderly() || orderly.orElse(false));
                queues.put(id, description.queues());
            }
        }
        return new RunningGroup(group, clients, topics, pulls, orderly, broadcasts(group) ? queues : null);
    }
}
