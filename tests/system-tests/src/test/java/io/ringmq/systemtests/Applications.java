package io.ringmq.systemtests;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.apache.ApacheCluster;
import io.ringmq.cluster.apache.ApacheMode;
import io.ringmq.cluster.apache.ApacheSpec;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.Event;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.StockClient;
import io.ringmq.remoting.body.PopBodies.RequestMode;
import io.ringmq.remoting.body.PopBodies.SetRequestModeBody;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** One process of {@code StockApplications}, and the checks of what it has sent and consumed. */
final class Applications implements AutoCloseable {
    static final List<String> TOPICS = List.of("plain", "ordered", "transactions", "delayed", "poison");
    static final int QUEUES = 4;
    private static final int KEYS = 5;
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(300);

    private final Map<String, List<String>> topicsOfGroups = new TreeMap<>(Map.of(
            "steady", List.of("plain", "transactions", "delayed"),
            "orderly", List.of("ordered"),
            "rejecting", List.of("poison"),
            "stalled", List.of("plain"),
            "absent", List.of("plain")));
    private final EventLog log = new EventLog();
    private final Await await;
    private final EventProcess process;

    /**
     * Creates the groups, and starts consumers and producers. The {@link #TOPICS} must exist.
     *
     * @param broker sends a request that must succeed to the broker that has the topics
     * @param pop whether a further group pops
     */
    Applications(Consumer<Command> broker, StockClient client, boolean pop, Await await, List<String> options) {
        this.await = await;
        if (pop) {
            topicsOfGroups.put("popping", List.of("plain"));
            SetRequestModeBody mode = new SetRequestModeBody("plain", "popping", RequestMode.POP, 0);
            broker.accept(Command.request(RequestCode.SET_MESSAGE_REQUEST_MODE, Map.of())
                    .withBody(mode.encode()));
        }
        topicsOfGroups.forEach((group, topics) -> createGroup(broker, group, topics));
        List<String> all = new ArrayList<>(options);
        all.addAll(List.of("--pop", Boolean.toString(pop)));
        process = client.start("StockApplications", log, all.toArray(String[]::new));
        process.tell("send");
    }

    /** Creates the topics on an Apache cluster, and starts the applications there. */
    static Applications on(ApacheCluster old, Await await, List<String> options) {
        ApacheSpec spec = old.spec();
        // 4.9 has no pops, and the small test does not wait the minute for which one stays in flight.
        boolean pop = Set.of(ApacheMode.DLEDGER, ApacheMode.CONTROLLER)
                .contains(spec.layout().mode());
        TOPICS.forEach(topic -> old.createTopic(topic, QUEUES));
        StockClient client = new StockClient(
                Distribution.fromSystemProperty(),
                spec.layout().mode().client(),
                spec.namesrvAddress(),
                spec.dir().resolve("client"),
                "256m");
        String master = old.master();
        return new Applications(request -> old.call(master, request), client, pop, await, options);
    }

    /** Creates a group with offsets, as if it had consumed before. */
    private static void createGroup(Consumer<Command> broker, String group, List<String> topics) {
        byte[] body = ("{\"groupName\":\"" + group + "\"}").getBytes(StandardCharsets.UTF_8);
        broker.accept(Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Map.of())
                .withBody(body));
        for (String topic : topics) {
            for (int queue = 0; queue < QUEUES; queue++) {
                broker.accept(Command.request(
                        RequestCode.UPDATE_CONSUMER_OFFSET, new UpdateConsumerOffsetHeader(group, topic, queue, 0)));
            }
        }
    }

    /** Waits until a broker has stored further messages of every topic, and the ordered ones are consumed from it. */
    void awaitTrafficOn(String brokerName) {
        long sinceMs = await.clock().millis();
        for (String topic : TOPICS) {
            until("a send to " + topic + " on " + brokerName, () -> has("acked", topic, brokerName, sinceMs));
        }
        until("ordered messages from " + brokerName, () -> has("consumed", "ordered", brokerName, sinceMs));
    }

    private boolean has(String kind, String topic, String brokerName, long sinceMs) {
        return log.of(kind).stream()
                .anyMatch(event -> event.timeMs() > sinceMs
                        && topic(event.get("id")).equals(topic)
                        && event.get("broker").equals(brokerName));
    }

    void awaitRejected(int messages) {
        until(messages + " rejected messages", () -> consumed("rejecting").size() >= messages);
    }

    /** Lets the groups with a backlog consume. */
    void catchUp() {
        process.tell("catch up");
    }

    /** Stops the producers, and checks that every group gets what they have sent. */
    void stopAndCheck() {
        process.tell("stop");
        until("the end of the sends", () -> log.has("stopped"));
        await.holds(TIMEOUT, seldom(() -> missing().isEmpty()));
        System.out.println(summary());
        assertEquals(Map.of(), missing(), "acknowledged, but not consumed");
        assertEquals(
                List.of(),
                consumed("steady").stream().filter(Applications::isRolledBack).toList(),
                "rolled back, but consumed");
        assertKeysInOrder();
        // A send that times out on a busy machine says nothing about the migration.
        List<Event> refused = log.of("failed").stream()
                .filter(send -> !topic(send.get("id")).equals("ordered")
                        && !send.get("message").matches("(?i).*timeout.*"))
                .toList();
        assertEquals(List.of(), refused, "only sends to ordered topics may fail");
    }

    private Map<String, Set<String>> missing() {
        Map<String, Set<String>> missing = new TreeMap<>();
        topicsOfGroups.forEach((group, topics) -> {
            Set<String> ids = new LinkedHashSet<>(log.ids("acked"));
            ids.removeIf(id -> !topics.contains(topic(id)) || isRolledBack(id));
            consumed(group).forEach(ids::remove);
            if (!ids.isEmpty()) {
                missing.put(group, ids);
            }
        });
        return missing;
    }

    /** A message may be redelivered, and a failed send may have been stored later. */
    private void assertKeysInOrder() {
        Set<String> firstDeliveries = new LinkedHashSet<>(consumed("orderly"));
        firstDeliveries.retainAll(Set.copyOf(log.ids("acked")));
        assertFalse(firstDeliveries.isEmpty());
        Map<Integer, Integer> lastOfKey = new HashMap<>();
        for (String id : firstDeliveries) {
            Integer before = lastOfKey.put(number(id) % KEYS, number(id));
            assertTrue(before == null || before < number(id), id + " came after message " + before + " of its key");
        }
    }

    /** Returns how often each message has become a dead letter. */
    Map<String, Long> rejections() {
        return consumed("rejecting").stream().collect(groupingBy(id -> id, TreeMap::new, counting()));
    }

    private String summary() {
        Map<String, Integer> repeated = new TreeMap<>();
        topicsOfGroups
                .keySet()
                .forEach(group -> repeated.put(
                        group,
                        consumed(group).size() - Set.copyOf(consumed(group)).size()));
        return "acknowledged " + byTopic("acked") + ", failed " + byTopic("failed") + ", consumed again " + repeated;
    }

    private Map<String, Long> byTopic(String kind) {
        return log.ids(kind).stream().collect(groupingBy(Applications::topic, TreeMap::new, counting()));
    }

    private List<String> consumed(String group) {
        return log.of("consumed").stream()
                .filter(event -> event.get("group").equals(group))
                .map(event -> event.get("id"))
                .toList();
    }

    private void until(String what, BooleanSupplier happened) {
        process.until(what, TIMEOUT, await, seldom(happened));
    }

    /** Polls rarely, because each check scans all events. */
    private BooleanSupplier seldom(BooleanSupplier condition) {
        return () -> {
            boolean holds = condition.getAsBoolean();
            await.pause(holds ? Duration.ZERO : BETWEEN_LOOKS);
            return holds;
        };
    }

    private static boolean isRolledBack(String id) {
        return topic(id).equals("transactions") && number(id) % 2 == 1;
    }

    private static String topic(String id) {
        return id.substring(0, id.indexOf('-'));
    }

    private static int number(String id) {
        return Integer.parseInt(id.substring(id.indexOf('-') + 1));
    }

    @Override
    public void close() {
        process.close();
    }
}
