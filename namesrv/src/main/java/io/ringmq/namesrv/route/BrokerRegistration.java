package io.ringmq.namesrv.route;

import io.ringmq.server.registration.RegistrationFields.TopicPart;
import java.util.Map;
import java.util.Set;

/**
 * A broker's registration, which it sends at startup, on every leader change and every 30 s.
 *
 * @param broker the broker that registers
 * @param version the version of the topics; its term fences claims of broker id 0
 * @param topics the broker's topics, or those of this part, by name; used only if they come from the leader
 * @param connectionId the connection that it arrived on; the broker is removed when that connection closes
 * @param mayBeStandby whether the broker offers to serve the standby name; it may be chosen anyway if no other follower
 *     offers
 * @param part the part of the broker's topics that this registration carries
 * @param supersededTerm a higher term that the leader has verified its ring never had, or 0
 * @param node distinguishes processes that register the same address; empty if the broker does not send it
 * @param silentFollowers from a leader, the broker ids of the followers that do not respond to it
 */
public record BrokerRegistration(
        BrokerIdentity broker,
        TopicVersion version,
        Map<String, TopicQueues> topics,
        String connectionId,
        boolean mayBeStandby,
        TopicPart part,
        long supersededTerm,
        String node,
        Set<Long> silentFollowers) {

    /** Creates a registration that carries all topics, as sent by brokers that do not support parts. */
    public BrokerRegistration(
            BrokerIdentity broker,
            TopicVersion version,
            Map<String, TopicQueues> topics,
            String connectionId,
            boolean mayBeStandby) {
        this(broker, version, topics, connectionId, mayBeStandby, TopicPart.ALL_TOPICS, 0, "", Set.of());
    }

    /**
     * Returns whether the sender is an Apache RocketMQ broker. A ring's node sends its Raft address, and has no
     * separate replication address.
     */
    public boolean isApacheBroker() {
        return node.isEmpty()
                && !broker.haAddress().isEmpty()
                && !broker.haAddress().equals(broker.address());
    }

    /**
     * Returns the Raft term, or 0 for an Apache RocketMQ broker, whose version may carry a controller's epoch instead.
     */
    long term() {
        return isApacheBroker() ? 0 : version.term();
    }

    String address() {
        return broker.address();
    }

    boolean claimsLeadership() {
        return broker.brokerId() == BrokerIdentity.LEADER_ID;
    }
}
