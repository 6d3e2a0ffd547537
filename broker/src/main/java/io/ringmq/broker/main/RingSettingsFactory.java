package io.ringmq.broker.main;

import io.ringmq.broker.call.WaitingRequests;
import io.ringmq.broker.cluster.RingIdentity;
import io.ringmq.broker.config.BrokerConfig;
import io.ringmq.broker.config.NodeSettings;
import io.ringmq.broker.config.RingEndpoint;
import io.ringmq.broker.config.ServiceSettings;
import io.ringmq.broker.offset.OffsetCommits;
import io.ringmq.broker.pull.PullLimits;
import io.ringmq.broker.ring.RingSettings;
import io.ringmq.broker.send.SendLimits;
import io.ringmq.broker.topic.AutoCreation;
import io.ringmq.broker.transaction.TransactionSettings;
import io.ringmq.remoting.message.DelayLevels;
import java.io.IOException;
import java.net.InetSocketAddress;

/** Derives the settings of one ring from those of the node. */
final class RingSettingsFactory {
    private static final int MAX_BATCH_MESSAGES = 10_000;
    private static final long MS_PER_SECOND = 1_000;
    private static final int MAX_PENDING_OFFSETS = 10_000;
    private static final int MAX_LONG_POLLS_PER_QUEUE = 10_000;

    private RingSettingsFactory() {}

    /**
     * Returns the settings of a ring.
     *
     * @throws IOException if the advertised address or the delay levels cannot be used
     */
    static RingSettings config(BrokerConfig config, RingEndpoint endpoint) throws IOException {
        ServiceSettings service = config.service();
        try {
            return new RingSettings(
                    identity(config, endpoint),
                    new AutoCreation(
                            service.autoCreateTopics(),
                            service.defaultQueues(),
                            service.autoCreateGroups(),
                            service.consumers().groupExpirySeconds()),
                    DelayLevels.parse(service.delayLevels()),
                    new SendLimits(
                            service.maxMessageBytes(), MAX_BATCH_MESSAGES, service.maxDelaySeconds() * MS_PER_SECOND),
                    PullLimits.defaults().withFarBehindBytes(service.consumers().followerReadBytes()),
                    service.consumers().zones(),
                    new OffsetCommits.Bounds(service.consumers().offsetCommitIntervalMs(), MAX_PENDING_OFFSETS),
                    new WaitingRequests.Bounds(
                            MAX_LONG_POLLS_PER_QUEUE, service.consumers().maxLongPolls()),
                    TransactionSettings.everyMs(service.transactionCheckIntervalMs()),
                    config.storage().retention(),
                    config.effective());
        } catch (IllegalArgumentException e) {
            throw new IOException("the settings of ring " + endpoint.name() + " cannot be used: " + e.getMessage(), e);
        }
    }

    static RingIdentity identity(BrokerConfig config, RingEndpoint endpoint) {
        NodeSettings node = config.node();
        return new RingIdentity(
                node.clusterName(),
                endpoint.name(),
                node.nodeId(),
                new InetSocketAddress(config.network().advertisedAddress(), endpoint.port()),
                node.ringAddresses().of(endpoint),
                config.network().external().addressesOf(endpoint));
    }
}
