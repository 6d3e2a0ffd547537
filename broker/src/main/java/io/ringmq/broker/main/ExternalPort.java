package io.ringmq.broker.main;

import io.ringmq.broker.cluster.ExternalResponses;
import io.ringmq.broker.config.BrokerConfig;
import io.ringmq.broker.config.ExternalSettings;
import io.ringmq.broker.config.RingEndpoint;
import io.ringmq.broker.time.Timer;
import io.ringmq.raft.RaftGroup;
import io.ringmq.remoting.protocol.ConnectionFailedException;
import io.ringmq.remoting.transport.RemotingServer;
import java.net.InetSocketAddress;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the external port of a ring, and keeps looking up the node's external name, which message ids need. */
final class ExternalPort {
    private static final long LOOKUP_INTERVAL_MS = 10_000;
    private static final Logger LOG = LoggerFactory.getLogger(ExternalPort.class);

    private final BrokerConfig config;
    private final RingEndpoint ring;
    private final ExternalResponses responses;

    /** Confined to the thread of the lookups. */
    private boolean isUnresolved;

    ExternalPort(BrokerConfig config, RingEndpoint ring, RaftGroup group) {
        this.config = config;
        this.ring = ring;
        responses = ExternalResponses.of(ring.name(), group);
    }

    /** Does nothing if the node has no external address. */
    void open(RemotingServer server, Timer timer, Closer resources) {
        ExternalSettings settings = config.network().external();
        OptionalInt port = settings.portFor(ring.port());
        if (port.isEmpty()) {
            return;
        }
        String address = settings.addressesOf(ring).address();
        DutyPool lookups = resources.add(new DutyPool(ring.name() + "-external-dns", 1));
        lookups.execute(() -> lookUp(address));
        Timer.Timeout repeated =
                timer.every("the lookup of externalAddress", LOOKUP_INTERVAL_MS, lookups, () -> lookUp(address));
        resources.<AutoCloseable>add(repeated::cancel);
        server.listenExternallyOn(port.getAsInt(), responses);
        LOG.info(
                "ring {}: external clients are told {}, which must lead to port {}",
                ring.name(),
                address,
                port.getAsInt());
        openVipPort(server, port.getAsInt() - VipPort.DISTANCE);
    }

    private void openVipPort(RemotingServer server, int port) {
        if (!VipPort.isFree(ring.port() - VipPort.DISTANCE, config.node())
                || config.network().external().internalPorts().contains(port)) {
            return;
        }
        try {
            server.listenExternallyOn(port, responses);
        } catch (ConnectionFailedException e) {
            LOG.warn("ring {}: external clients up to 4.4 will not reach it: {}", ring.name(), e.getMessage());
        }
    }

    private void lookUp(String address) {
        int colon = address.lastIndexOf(':');
        InetSocketAddress found =
                new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
        if (found.isUnresolved() && !isUnresolved) {
            LOG.info(
                    "ring {}: externalAddress {} does not resolve on this node; only offset message ids depend on that",
                    ring.name(),
                    address);
        }
        isUnresolved = found.isUnresolved();
        responses.resolvedTo(found);
    }
}
