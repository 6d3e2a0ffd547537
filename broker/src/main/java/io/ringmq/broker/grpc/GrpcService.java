package io.ringmq.broker.grpc;

import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReconnectEndpointsCommand;
import apache.rocketmq.v2.TelemetryCommand;
import io.ringmq.broker.feature.Timer;
import io.ringmq.broker.grpc.transport.GrpcPort;
import io.ringmq.broker.ring.ServedRings;
import io.ringmq.server.http.Samples;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code apache.rocketmq.v2.MessagingService}: the face of a node for RocketMQ's 5.x clients. It serves every ring of the cluster. Thread-safe.
 */
public final class GrpcService implements AutoCloseable {
    /** For so long none of its rings may be able to serve before a node sends its clients away. */
    static final long CUT_OFF_MS = 3_000;

    private static final long LOOK_MS = 500;

    /** From the start of a stop, for the pops that are under way and for what follows from their answers. */
    private static final long RECEIVES_MS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(GrpcService.class);

    private final ServedRings served;
    private final GrpcPort port;
    private final GrpcRuntime runtime;
    private final Clients clients;
    private final Rpcs rpcs;
    private final Presence presence;
    private final RelayServer relayed;
    private final OpenReceives receives = new OpenReceives();
    private Timer.@Nullable Timeout looks;
    private long servingMs;
    private boolean turnsAway;
    private boolean leaves;

    /** Makes the service of a port that is not started yet, and belongs to it from now on. */
    public GrpcService(ServedRings served, GrpcPort port, GrpcRuntime runtime) {
        this.served = served;
        this.port = port;
        this.runtime = runtime;
        clients = new Clients(runtime);
        Routes routes = new Routes(served, runtime);
        RelayClient relay = new RelayClient(routes, runtime);
        rpcs = new Rpcs(new Rings(served, relay, runtime), clients, runtime);
        new ConsumerRpcs(routes, served, receives, runtime).register(rpcs);
        presence = new Presence(rpcs, routes, relay, served, runtime);
        new RouteRpcs(rpcs, routes, presence).register(rpcs);
        new SendRpcs(rpcs, routes, presence, runtime.random()).register(rpcs);
        ProducerRpcs.register(rpcs);
        new ClientRpcs(rpcs, clients, presence, runtime).register(rpcs);
        relayed = new RelayServer(rpcs, clients, relay, receives, runtime);
    }

    /** Opens the port, and takes the calls that other nodes pass on. */
    public synchronized void start() throws IOException {
        servingMs = runtime.nowMs();
        served.relayTo(relayed);
        port.start(MessagingServiceGrpc.SERVICE_NAME, rpcs.methods(), clients::disconnected);
        looks = runtime.timer().every("the look at gRPC clients", LOOK_MS, Runnable::run, this::look);
    }

    private void look() {
        port.look();
        clients.all().filter(GrpcClient::isDirect).forEach(presence::keep);
        clients.expire();
        lookAtRings();
    }

    /** A client stays with a node for as long as its connection lasts, however the node answers. */
    private synchronized void lookAtRings() {
        boolean serves =
                served.all().stream().anyMatch(ring -> ring.ring().readiness().obstacle(ring.name()) == null);
        servingMs = serves ? runtime.nowMs() : servingMs;
        if (serves && turnsAway && !leaves) {
            LOG.info("this node takes gRPC clients again");
            turnsAway = false;
            port.admitAgain();
        } else if (!turnsAway && runtime.nowMs() - servingMs >= CUT_OFF_MS) {
            LOG.warn("no ring of this node can serve: gRPC clients are sent to other nodes until one can");
            turnAway();
        }
    }

    private void turnAway() {
        turnsAway = true;
        TelemetryCommand reconnect = TelemetryCommand.newBuilder()
                .setReconnectEndpointsCommand(ReconnectEndpointsCommand.getDefaultInstance())
                .build();
        port.turnAway();
        clients.all().filter(GrpcClient::isDirect).forEach(client -> {
            var unused = client.commands().send(reconnect, 0);
            sendAway(client);
        });
    }

    private void sendAway(GrpcClient client) {
        client.sendAway();
        clients.close(client);
    }

    /** Sends the clients to other nodes and closes the port. Blocks for a bounded time. Idempotent. */
    public void leave() {
        long untilMs = runtime.nowMs() + (receives.refuse() ? RECEIVES_MS : 0);
        synchronized (this) {
            leaves = true;
            turnAway();
        }
        // Ends the long polls that other nodes have passed on.
        clients.all().forEach(this::sendAway);
        port.close();
        receives.awaitNone(runtime.uptimeMs(), untilMs);
    }

    /** Reports the figures of the service. */
    public void collect(Samples samples) {
        port.collect(samples);
        samples.gauge(
                "ringmq_grpc_clients",
                "gRPC clients that are connected to this node.",
                clients.all().filter(GrpcClient::isDirect).count());
    }

    @Override
    public void close() {
        leave();
        synchronized (this) {
            Optional.ofNullable(looks).ifPresent(Timer.Timeout::cancel);
        }
    }
}
