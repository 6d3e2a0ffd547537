package io.ringmq.remoting.cluster;

import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.body.RouteBodies.ClusterInfo;
import io.ringmq.remoting.body.RouteBodies.QueueData;
import io.ringmq.remoting.body.RouteBodies.TopicRoute;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.NameserverHeaders.GetRouteInfoHeader;
import io.ringmq.remoting.message.BrokerNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tells rings from foreign brokers, those of Apache RocketMQ, behind any nameserver and without credentials. Thread-safe.
 *
 * <p>A nameserver of this release says which is which. Behind another one, a broker name with the {@link RingMark} is a ring. One
 * without it may be a ring of an earlier release, so its brokers are asked, once. Only an answer makes a broker foreign: a ring
 * that is down remains a ring.
 */
public final class BrokerKinds {
    /** No release of RingMQ or RocketMQ serves it. */
    private static final int UNKNOWN_REQUEST = 32_000;

    /** Beyond it all are learned anew. */
    private static final int MAX_VERDICTS = 4_096;

    private final BiFunction<String, Command, CompletableFuture<Command>> transport;
    private final Map<Broker, Boolean> isForeign = new ConcurrentHashMap<>();

    private record Broker(String name, String address) {}

    /** What a nameserver knows, by broker name and in their order, without standby names. */
    public record Listing(Map<String, BrokerData> rings, Map<String, BrokerData> foreign) {
        public static final Listing EMPTY = new Listing(Map.of(), Map.of());
    }

    /** @param transport sends a request to an address; its answers come or fail in a bounded time */
    public BrokerKinds(BiFunction<String, Command, CompletableFuture<Command>> transport) {
        this.transport = transport;
    }

    /** The request for all brokers of a nameserver. */
    public static Command question() {
        return LeaderFields.plainRoute(Command.request(RequestCode.GET_BROKER_CLUSTER_INFO, Map.of()));
    }

    /** All brokers of a nameserver. Fails if it does not answer, and with a {@link CommandException} if it refuses. */
    public CompletableFuture<Listing> ask(String nameserver) {
        return ask(nameserver, any -> true);
    }

    /** As {@link #ask(String)}, of some brokers. The others are not asked anything. */
    public CompletableFuture<Listing> ask(String nameserver, Predicate<BrokerData> wanted) {
        return transport.apply(nameserver, question()).thenCompose(answer -> {
            if (answer.code() != ResponseCode.SUCCESS) {
                throw new CommandException(
                        answer.code(),
                        nameserver + " answered " + answer.code() + " " + answer.remark() + "; is it a nameserver?");
            }
            return sort(nameserver, answer, wanted);
        });
    }

    /**
     * The wanted brokers of a successful answer to {@link #question}.
     *
     * @throws io.ringmq.remoting.body.MalformedBodyException if it is no such answer
     */
    public CompletableFuture<Listing> sort(String nameserver, Command answer, Predicate<BrokerData> wanted) {
        List<BrokerData> brokers = ClusterInfo.decode(answer.body()).brokerAddrTable().values().stream()
                .filter(wanted)
                .toList();
        return foreign(nameserver, answer, brokers).thenApply(names -> {
            Map<String, BrokerData> rings = new TreeMap<>();
            Map<String, BrokerData> foreign = new TreeMap<>();
            brokers.forEach(one -> (names.contains(one.brokerName()) ? foreign : rings).put(one.brokerName(), one));
            rings.keySet().removeIf(BrokerNames::isStandby);
            return new Listing(Collections.unmodifiableMap(rings), Collections.unmodifiableMap(foreign));
        });
    }

    /** The names of the foreign ones among some brokers that a nameserver has answered with. Never fails. */
    public CompletableFuture<Set<String>> foreign(String nameserver, Command answer, Collection<BrokerData> brokers) {
        Optional<Set<String>> told = RingMark.foreign(answer);
        if (told.isPresent() || brokers.isEmpty()) {
            return CompletableFuture.completedFuture(told.orElse(Set.of()));
        }
        return marked(nameserver).thenCompose(rings -> {
            Map<String, CompletableFuture<Boolean>> verdicts = new HashMap<>();
            brokers.stream()
                    .filter(broker -> !rings.contains(broker.brokerName()))
                    .forEach(broker -> verdicts.put(broker.brokerName(), judge(broker)));
            isForeign.keySet().removeIf(known -> rings.contains(known.name()));
            return CompletableFuture.allOf(verdicts.values().toArray(CompletableFuture<?>[]::new))
                    .thenApply(all -> verdicts.entrySet().stream()
                            .filter(verdict -> verdict.getValue().join())
                            .map(Map.Entry::getKey)
                            .collect(Collectors.toSet()));
        });
    }

    /** Without an answer nobody is marked, and all are asked. */
    private CompletableFuture<Set<String>> marked(String nameserver) {
        Command request = LeaderFields.plainRoute(
                Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, new GetRouteInfoHeader(RingMark.TOPIC, true)));
        return send(nameserver, request)
                .thenApply(answer -> TopicRoute.decode(answer.body()).queueDatas().stream()
                        .filter(queues -> (queues.topicSysFlag() & RingMark.FLAG) != 0)
                        .map(QueueData::brokerName)
                        .collect(Collectors.toSet()))
                .exceptionally(failure -> Set.of());
    }

    /** The first address that tells decides. */
    private CompletableFuture<Boolean> judge(BrokerData group) {
        List<Broker> brokers = group.brokerAddrs().values().stream()
                .map(address -> new Broker(group.brokerName(), address))
                .toList();
        for (Broker broker : brokers) {
            Boolean known = isForeign.get(broker);
            if (known != null) {
                return CompletableFuture.completedFuture(known);
            }
        }
        CompletableFuture<Boolean> first = new CompletableFuture<>();
        CompletableFuture<?>[] all = brokers.stream()
                .map(broker -> probe(broker.address())
                        .thenAccept(verdict -> verdict.ifPresent(foreign -> {
                            remember(broker, foreign);
                            first.complete(foreign);
                        })))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(all).whenComplete((done, failure) -> first.complete(false));
        return first;
    }

    private void remember(Broker broker, boolean foreign) {
        if (isForeign.size() >= MAX_VERDICTS) {
            isForeign.clear();
        }
        isForeign.put(broker, foreign);
    }

    /**
     * A ring of any release says that it does not know an unknown request, whoever asks, and says something else to a request for
     * its status. Apache's broker knows neither, or refuses the caller before it looks.
     */
    private CompletableFuture<Optional<Boolean>> probe(String address) {
        return send(address, Command.request(UNKNOWN_REQUEST, Map.of())).thenCompose(unknown -> {
            if (unknown.code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                return CompletableFuture.completedFuture(refusesCaller(unknown) ? Optional.of(true) : Optional.empty());
            }
            return send(address, Command.request(RequestCode.GET_REPLICA_STATUS, Map.of()))
                    .thenApply(status -> Optional.of(status.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED));
        });
    }

    /** RocketMQ 5 has a code for it; RocketMQ 4 names its exception. */
    private static boolean refusesCaller(Command answer) {
        return answer.code() == ResponseCode.NO_PERMISSION
                || String.valueOf(answer.remark()).contains("org.apache.rocketmq");
    }

    /** Fails rather than throws, also for what is no address. */
    private CompletableFuture<Command> send(String address, Command request) {
        return CompletableFuture.completedFuture(address).thenCompose(same -> transport.apply(address, request));
    }
}
