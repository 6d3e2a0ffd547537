package io.ringmq.systemtests;

import io.ringmq.cluster.ClusterView;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.body.RouteBodies.QueueData;
import io.ringmq.remoting.body.RouteBodies.TopicRoute;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.HeaderEncoding;
import io.ringmq.remoting.protocol.RequestCode;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The route that an {@link EmulatedClient} caches for 30 s. All its send modes share it, as they do in a real client.
 * Thread-safe.
 */
final class EmulatedRoute {
    private static final long ROUTE_INTERVAL_MS = 30_000;

    private final EmulatedClient client;
    private final String topic;
    private final ClusterView view;
    private final String namesrvAddress;
    private final Clock clock = Clock.systemUTC();
    private List<Queue> queues = List.of();
    private long routeMs;

    EmulatedRoute(ClusterHarness harness, EmulatedClient client, String topic) {
        this.client = client;
        this.topic = topic;
        this.view = harness.cluster().view();
        this.namesrvAddress = harness.cluster().spec().namesrvAddress();
    }

    /** A queue as a route names it. */
    record Queue(String broker, int id, String address) {}

    /** Returns the queues, after polling the nameserver if that is due. Empty until a poll has succeeded. */
    synchronized List<Queue> queues() {
        long now = clock.millis();
        if (queues.isEmpty() || now - routeMs >= ROUTE_INTERVAL_MS) {
            Command question = new Command(
                    RequestCode.GET_ROUTEINFO_BY_TOPIC,
                    client.language,
                    client.version,
                    0,
                    0,
                    null,
                    Map.of("topic", topic),
                    Command.EMPTY_BODY,
                    HeaderEncoding.JSON);
            view.call(namesrvAddress, question)
                    .filter(response -> response.body().hasRemaining())
                    .ifPresent(response -> queues = queuesOf(TopicRoute.decode(response.body())));
            routeMs = now;
        }
        return queues;
    }

    private List<Queue> queuesOf(TopicRoute route) {
        List<QueueData> names = new ArrayList<>(route.queueDatas());
        if (client.reversesRoute) {
            Collections.reverse(names);
        }
        Map<String, String> leaders = new HashMap<>();
        for (BrokerData broker : route.brokerDatas()) {
            String address = broker.brokerAddrs().get(0L);
            if (address != null) {
                leaders.put(broker.brokerName(), address);
            }
        }
        return names.stream()
                .filter(name -> leaders.containsKey(name.brokerName()))
                .flatMap(name -> IntStream.range(0, name.writeQueueNums())
                        .mapToObj(id -> new Queue(
                                name.brokerName(), id, Objects.requireNonNull(leaders.get(name.brokerName())))))
                .toList();
    }
}
