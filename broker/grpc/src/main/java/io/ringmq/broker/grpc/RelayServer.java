package io.ringmq.broker.grpc;

import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.TelemetryCommand;
import com.google.protobuf.MessageLite;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.grpc.transport.Carrier;
import io.ringmq.broker.ring.ServedRing;
import io.ringmq.broker.ring.ServedRings;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ConnectionClosedException;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Connection;
import io.ringmq.remoting.transport.Responder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Runs the tasks that other nodes forward for their clients, as if those clients were connected here. Thread-safe. */
final class RelayServer implements ServedRings.Relayed {
    /** The maximum parsed size of a long poll, which allows for 64 endpoints and the longest filter. */
    private static final int MAX_WAITING_BYTES = 96 << 10;

    private final RpcRegistry rpcs;
    private final GrpcClients clients;
    private final RelayClient outgoing;
    private final InFlightReceives receives;
    private final GrpcRuntime runtime;

    RelayServer(
            RpcRegistry rpcs,
            GrpcClients clients,
            RelayClient outgoing,
            InFlightReceives receives,
            GrpcRuntime runtime) {
        this.receives = receives;
        this.rpcs = rpcs;
        this.clients = clients;
        this.outgoing = outgoing;
        this.runtime = runtime;
    }

    @Override
    public void call(ServedRing ring, Command request, Responder responder) {
        String name = RelayWire.task(request);
        String key = RelayWire.client(request);
        RingTask<?, ?> task = rpcs.find(name);
        if (receives.areRefused()
                && name.equals(MessagingServiceGrpc.getReceiveMessageMethod().getBareMethodName())) {
            throw new RefusedException(Reason.UNAVAILABLE, "this node is stopping; try another replica");
        } else if (task != null) {
            run(ring, task, key, request, responder);
        } else if (name.equals(RelayWire.DISCONNECTED)) {
            Optional.ofNullable(clients.known(responder.connection(), key)).ifPresent(clients::close);
            responder.reply(request.reply(ResponseCode.SUCCESS, null));
        } else {
            throw new RefusedException(Reason.UNSUPPORTED, "this node does not know that task; upgrade it");
        }
    }

    private <Q extends MessageLite, A extends MessageLite> void run(
            ServedRing ring, RingTask<Q, A> task, String key, Command request, Responder responder) {
        Connection node = responder.connection();
        Outcome<List<A>> outcome =
                Statuses.outcome(responses -> responder.reply(RelayWire.toResponse(request, responses)), status -> {
                    closeIfNotAdmitted(node, key);
                    responder.reply(RelayWire.toResponse(request, status));
                });
        try {
            GrpcEndpoint client = clients.getOrCreateRelayed(node, key, () -> RelayWire.identity(request));
            client.profile().recordType(RelayWire.clientType(request));
            client.setCommandChannel((command, timeoutMs) -> send(node, key, command, timeoutMs));
            Relayed carrier = new Relayed(responder, new AtomicInteger());
            GrpcCall call = new GrpcCall(
                    client,
                    RelayWire.signature(request),
                    GrpcCall.deadline(RelayWire.remainingMs(request), runtime.nowMs()),
                    carrier);
            task.rings()
                    .runHere(call, ring, task, task.parser().parse(request.body(), carrier::reserveParsed), outcome);
        } catch (CodedException e) {
            outcome.failed(e);
        }
    }

    /**
     * Closes a client that no ring has admitted. All clients of a node share its connection's memory, so such a client
     * must not keep any.
     */
    private void closeIfNotAdmitted(Connection node, String key) {
        GrpcEndpoint client = clients.known(node, key);
        if (client != null && client.profile().rings().isEmpty()) {
            clients.close(client);
        }
    }

    private static CompletableFuture<TelemetryCommand> send(
            Connection node, String key, TelemetryCommand command, long timeoutMs) {
        return node.invoke(RelayWire.command(key, command, timeoutMs), timeoutMs)
                .thenApply(response -> {
                    if (response.code() != ResponseCode.SUCCESS) {
                        throw new ConnectionClosedException(String.valueOf(response.remark()));
                    }
                    return TelemetryStream.COMMANDS.parse(response.body(), bytes -> true);
                });
    }

    @Override
    public void command(Command request, Responder responder) {
        outgoing.command(request, responder);
    }

    @Override
    public void disconnected(Connection connection) {
        clients.disconnected(connection);
    }

    /**
     * The carrier of a forwarded call, whose memory is accounted to the other node's request. The parsed request counts
     * as part of the response.
     */
    private record Relayed(Responder responder, AtomicInteger parsedBytes) implements Carrier {
        boolean reserveParsed(int bytes) {
            parsedBytes.set(bytes);
            return reserve(0);
        }

        @Override
        public void afterPass(Runnable task) {
            responder.connection().afterReadPass(task);
        }

        @Override
        public boolean reserve(int responseBytes) {
            return responder.reserve(parsedBytes.get() + responseBytes);
        }

        @Override
        public void awaitMemory(int responseBytes, Consumer<Boolean> then) {
            responder.awaitRoom(parsedBytes.get() + responseBytes, then);
        }

        @Override
        public void expectLargeResponse(Consumer<Boolean> then) {
            responder.expectLargeAnswer(then);
        }

        @Override
        public boolean mayWait() {
            // Waiting releases the reservation for the response, and no legitimate long poll has this many fields.
            return parsedBytes.get() <= MAX_WAITING_BYTES && responder.mayWait();
        }

        @Override
        public boolean isCancelled() {
            return !responder.connection().isOpen();
        }
    }
}
