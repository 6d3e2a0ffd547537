package io.ringmq.namesrv.route;

import java.util.SortedMap;

/**
 * Where the replicas of a broker group are.
 *
 * @param byId address by broker id; 0 is the leader, or the last leader while its successor is awaited
 * @param foreign whether they are brokers of Apache RocketMQ
 */
public record BrokerAddresses(String cluster, String brokerName, SortedMap<Long, String> byId, boolean foreign) {
    /** Of a ring. */
    public BrokerAddresses(String cluster, String brokerName, SortedMap<Long, String> byId) {
        this(cluster, brokerName, byId, false);
    }
}
