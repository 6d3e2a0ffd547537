package io.ringmq.simulation.workload;

import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.SharedState;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.ResetTarget;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.simulation.Simulation;
import io.ringmq.store.queue.QueueEntry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The queries of the console and of {@code mqadmin}. A server ignores fields that it does not need, so all share them. */
final class ToolQueries {
    static final List<Integer> OF_RINGS = List.of(
            RequestCode.BROWSE_QUEUE,
            RequestCode.BROWSE_TOPIC,
            RequestCode.CLEAN_EXPIRED_CONSUMEQUEUE,
            RequestCode.CLEAN_UNUSED_TOPIC,
            RequestCode.CONSUME_MESSAGE_DIRECTLY,
            RequestCode.DESCRIBE_STORAGE,
            RequestCode.DESCRIBE_TABLE,
            RequestCode.EXPLAIN_GROUP,
            RequestCode.EXPLAIN_MESSAGE,
            RequestCode.FIND_WAITING,
            RequestCode.GET_ALL_CONSUMER_OFFSET,
            RequestCode.GET_ALL_DELAY_OFFSET,
            RequestCode.GET_ALL_MESSAGE_REQUEST_MODE,
            RequestCode.GET_ALL_PRODUCER_INFO,
            RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG,
            RequestCode.GET_ALL_TOPIC_CONFIG,
            RequestCode.GET_BROKER_CONFIG,
            RequestCode.GET_BROKER_CONSUME_STATS,
            RequestCode.GET_BROKER_RUNTIME_INFO,
            RequestCode.GET_CONSUMER_CONNECTION_LIST,
            RequestCode.GET_CONSUMER_RUNNING_INFO,
            RequestCode.GET_CONSUME_STATS,
            RequestCode.GET_EARLIEST_MSG_STORETIME,
            RequestCode.GET_HISTORY,
            RequestCode.GET_PRODUCER_CONNECTION_LIST,
            RequestCode.GET_REPLICA_STATUS,
            RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG,
            RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER,
            RequestCode.GET_TOPIC_CONFIG,
            RequestCode.GET_TOPIC_STATS_INFO,
            RequestCode.INSPECT_DEAD_LETTERS,
            RequestCode.INSPECT_GROUP,
            RequestCode.INSPECT_OUTLOOK,
            RequestCode.INSPECT_REPLICA,
            RequestCode.INSPECT_SETTINGS,
            RequestCode.INSPECT_TOPIC,
            RequestCode.INVOKE_BROKER_TO_GET_CONSUMER_STATUS,
            RequestCode.LIST_BACKLOGS,
            RequestCode.LIST_CLIENTS,
            RequestCode.LIST_GROUPS,
            RequestCode.LIST_LOSSES,
            RequestCode.LIST_QUOTAS,
            RequestCode.LIST_SENDERS,
            RequestCode.LIST_TABLES,
            RequestCode.LIST_TIMERS,
            RequestCode.LIST_TOPICS,
            RequestCode.LIST_TRANSACTIONS,
            RequestCode.LOCATE_MESSAGE,
            RequestCode.POLLING_INFO,
            RequestCode.PREVIEW_RESET,
            RequestCode.QUERY_CONSUME_QUEUE,
            RequestCode.QUERY_CONSUME_TIME_SPAN,
            RequestCode.QUERY_CORRECTION_OFFSET,
            RequestCode.QUERY_MESSAGE,
            RequestCode.QUERY_SUBSCRIPTION_BY_CONSUMER,
            RequestCode.QUERY_TOPICS_BY_CONSUMER,
            RequestCode.QUERY_TOPIC_CONSUME_BY_WHO,
            RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
            RequestCode.VIEW_BROKER_STATS_DATA,
            RequestCode.VIEW_MESSAGE_BY_ID);

    static final List<Integer> OF_NAMESERVERS = List.of(
            RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER,
            RequestCode.GET_BROKER_MEMBER_GROUP,
            RequestCode.GET_HAS_UNIT_SUB_TOPIC_LIST,
            RequestCode.GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST,
            RequestCode.GET_NAMESRV_CONFIG,
            RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS,
            RequestCode.GET_TOPICS_BY_CLUSTER,
            RequestCode.GET_UNIT_TOPIC_LIST);

    /** The id, group and key of the tools' own client and messages. */
    static final String OWN = "tools";

    private static final String CLUSTER = "DefaultCluster";

    private ToolQueries() {}

    /** Returns the queries of the SDK about a topic and a group. */
    static List<Function<Admin, Object>> ofSdk(String topic, String group) {
        return List.of(
                admin -> admin.topics().list("", true),
                admin -> admin.topics().describe(topic),
                admin -> admin.backlogs().all(),
                admin -> admin.groups().list(),
                admin -> admin.groups().describe(group),
                admin -> admin.groups().exists(group),
                admin -> admin.groups().previewReset(group, topic, ResetTarget.earliest()),
                admin -> admin.deadLetters().list(group, true).limit(10).toList(),
                admin -> admin.messages().byKey(topic, OWN),
                admin -> admin.quotas().list(),
                admin -> admin.tables().list(),
                admin -> admin.tables().describe(topic),
                admin -> admin.users().list());
    }

    /** Returns a query about a topic and a group, and about a message in one of the topic's queues. */
    static Command of(int code, String ring, RingView view, String topic, String group, RandomGenerator random) {
        if (OF_NAMESERVERS.contains(code)) {
            return Command.request(
                    code, new TreeMap<>(Map.of("cluster", CLUSTER, "clusterName", CLUSTER, "brokerName", ring)));
        }
        int[] used = view.usedQueues(topic);
        int queue = used.length == 0 ? 0 : used[random.nextInt(used.length)];
        long offset = Math.max(0, view.maxOffset(topic, queue) - (topic.equals(OWN) ? 1 : random.nextInt(20)));
        QueueEntry entry = ((SharedState) view)
                .queues().readFromLog(topic, queue, offset, 1).stream()
                        .findFirst()
                        .orElse(new QueueEntry(0, 0, 0, 0, 0));
        long position = entry.physicalOffset();

        Map<String, String> fields = new TreeMap<>();
        put(fields, topic, "topic", "statsKey");
        put(fields, group, "group", "consumerGroup", "compareGroup", "producerGroup");
        put(fields, OWN, "clientId", "key");
        put(fields, queue, "queueId");
        put(fields, offset, "index");
        put(
                fields,
                code == RequestCode.VIEW_MESSAGE_BY_ID ? position : code == RequestCode.BROWSE_QUEUE ? offset : 0,
                "offset");
        put(fields, position, "position");
        put(fields, MessageIds.encode(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), position), "msgId");
        put(
                fields,
                random.nextBoolean() ? 0 : entry.storeTimestampMs(),
                "timestamp",
                "timeMs",
                "beginTimestamp",
                "fromMs");
        put(fields, Long.MAX_VALUE - 1, "endTimestamp", "toMs", "untilMs");
        put(fields, random.nextInt(1, 20), "limit", "count", "maxNum", "bodyBytes");
        put(fields, "", "search");
        put(fields, random.nextBoolean() ? "" : topic, "consuming");
        put(fields, Simulation.oneOf(List.of("name", "lag", "rate", "messages", "dead-letters"), random), "sort");
        put(fields, "TOPIC_PUT_NUMS", "statsName");
        if (code == RequestCode.BROWSE_TOPIC) {
            put(fields, random.nextBoolean() ? -1 : position, "after");
        }
        if (code == RequestCode.GET_HISTORY) {
            put(fields, "", random.nextBoolean() ? "topic" : "consumerGroup");
        }
        for (String flag :
                List.of("ages", "deadLetters", "descending", "isOrder", "newest", "system", "transactions")) {
            put(fields, random.nextBoolean(), flag);
        }
        return Command.request(code, fields);
    }

    private static void put(Map<String, String> fields, Object value, String... names) {
        for (String name : names) {
            fields.put(name, value.toString());
        }
    }
}
