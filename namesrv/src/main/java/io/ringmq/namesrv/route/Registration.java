package io.ringmq.namesrv.route;

import io.ringmq.server.registration.RegistrationFields.TopicPart;
import java.util.Map;

/**
 * A broker's announcement of itself, sent at start, on every leader change and every 30 s.
 *
 * @param broker who registers
 * @param version version of the topics; its term fences claims of broker id 0
 * @param topics the topics of the broker, or of the part, by name; used only from the leader
 * @param connectionId connection it came over: its end is the end of the broker
 * @param mayBeStandby whether it offers to be the follower behind the standby name; one that does not may be all there is
 * @param lendsLastQueue whether it knows the queue of the standby name as the ring's last one
 * @param part which topics these are
 * @param supersededTerm a higher term of which the leader has made sure that its ring never had it; 0 for none
 * @param node tells the processes apart that register one address; empty if the broker does not say
 */
public record Registration(
        BrokerIdentity broker,
        TopicVersion version,
        Map<String, TopicQueues> topics,
        String connectionId,
        boolean mayBeStandby,
        boolean lendsLastQueue,
        TopicPart part,
        long supersededTerm,
        String node) {

    /** With all topics, as brokers register that know nothing else. */
    public Registration(
            BrokerIdentity broker,
            TopicVersion version,
            Map<String, TopicQueues> topics,
            String connectionId,
            boolean mayBeStandby,
            boolean lendsLastQueue) {
        this(broker, version, topics, connectionId, mayBeStandby, lendsLastQueue, TopicPart.WHOLE, 0, "");
    }

    /**
     * Whether the sender is a broker of Apache RocketMQ. The node of a ring names its Raft address. Those of earlier releases
     * do not, but neither do they name an address for replication apart from that for clients, as Apache's brokers must.
     */
    public boolean isForeign() {
        return node.isEmpty()
                && !broker.haAddress().isEmpty()
                && !broker.haAddress().equals(broker.address());
    }

    /** The Raft term; 0 from a foreign broker, whose version may carry the epoch of a controller. */
    long term() {
        return isForeign() ? 0 : version.term();
    }

    String address() {
        return broker.address();
    }

    boolean claimsLeadership() {
        return broker.brokerId() == BrokerIdentity.LEADER_ID;
    }
}
