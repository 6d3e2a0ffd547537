package io.ringmq.broker.failover;

import io.ringmq.remoting.message.BrokerNames;
import io.ringmq.remoting.protocol.Language;
import java.util.Map;
import java.util.regex.Pattern;

/** How a consumer learns of a new leader. */
enum ConsumerKind {
    /** The SDK or a gRPC client, which needs no route for that. */
    FINDS_LEADER,

    /** A stock push consumer that can have watch queues. */
    WATCHES,

    /** Like {@link #WATCHES}, but of a release that does not name the broker in its requests. */
    TOO_OLD,

    /** Any other stock consumer. */
    POLLS;

    /** Another strategy may fail on a broker name that it does not know. */
    private static final Pattern KNOWN_STRATEGY = Pattern.compile(
            "org\\.apache\\.rocketmq\\.client\\.consumer\\.rebalance\\.AllocateMessageQueueAveragely(ByCircle)?@.*");

    private static final String STOCK_OFFSET_STORE =
            "org.apache.rocketmq.client.consumer.store.RemoteBrokerOffsetStore@";

    /**
     * Judges a Java consumer by the properties in its response to GET_CONSUMER_RUNNING_INFO. To lock a queue, or to find its start by time, a client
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
                && !"CONSUME_FROM_TIMESTAMP".equals(properties.get("consumeFromWhere"))
                && properties.getOrDefault("offsetStore", "").startsWith(STOCK_OFFSET_STORE)
                && KNOWN_STRATEGY
                        .matcher(properties.getOrDefault("allocateMessageQueueStrategy", ""))
                        .matches();
        if (!suitable) {
            return POLLS;
        }
        return BrokerNames.areSentBy(Language.JAVA, version) ? WATCHES : TOO_OLD;
    }
}
