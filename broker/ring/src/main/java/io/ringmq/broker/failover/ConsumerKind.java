package io.ringmq.broker.failover;

import io.ringmq.remoting.protocol.Language;
import java.util.Map;
import java.util.regex.Pattern;

/** How a consumer learns of a new leader. */
enum ConsumerKind {
    /** The SDK or a gRPC client, which needs no route for that. */
    FINDS_LEADER,

    /** A stock push consumer that can have watch queues. */
    WATCHES,

    /** Like {@link #WATCHES}, but of a release that cannot have them. */
    TOO_OLD,

    /** Any other stock consumer. */
    POLLS;

    private static final int V5_2_0 = 453;
    private static final int V5_3_0 = 473;

    /** Another strategy may fail on a broker name that it does not know. */
    private static final Pattern KNOWN_STRATEGY = Pattern.compile(
            "org\\.apache\\.rocketmq\\.client\\.consumer\\.rebalance\\.AllocateMessageQueueAveragely(ByCircle)?@.*");

    private static final String STOCK_OFFSET_STORE =
            "org.apache.rocketmq.client.consumer.store.RemoteBrokerOffsetStore@";

    /**
     * Judges a Java consumer by the properties in its response to GET_CONSUMER_RUNNING_INFO. To lock a queue, a client
     * needs a leader under the queue's broker name. A broadcasting consumer has another offset store, and a pull consumer no retry topic.
     *
     * @param version the ordinal of the client's release
     */
    static ConsumerKind ofJava(int version, Map<String, String> properties) {
        if (!properties.containsKey("PROP_CLIENT_VERSION")) {
            return FINDS_LEADER;
        }
        boolean suitable = "CONSUME_PASSIVELY".equals(properties.get("PROP_CONSUME_TYPE"))
                && "false".equals(properties.get("PROP_CONSUMEORDERLY"))
                && properties.getOrDefault("offsetStore", "").startsWith(STOCK_OFFSET_STORE)
                && KNOWN_STRATEGY
                        .matcher(properties.getOrDefault("allocateMessageQueueStrategy", ""))
                        .matches();
        if (!suitable) {
            return POLLS;
        }
        // Before 5.3, all pulls wait while a client connects to a silent node, so such a client must be able to leave
        // that node.
        boolean isSafe = fetchesWhenAsked(version) || version >= V5_3_0;
        return isSafe && Language.JAVA.namesBroker(version) ? WATCHES : TOO_OLD;
    }

    /**
     * Returns whether a release is made to fetch its route by a query for its running info, and not by PULL_OFFSET_MOVED. These releases wait 10 s after that
     * response. Later ones do not, but can deadlock on the query, because its thread pool also receives the route.
     */
    static boolean fetchesWhenAsked(int version) {
        return version < V5_2_0;
    }
}
