package io.ringmq.broker.grpc;

import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.TelemetryCommand;
import com.google.protobuf.MessageLite;
import io.ringmq.broker.feature.Outcome;
import io.ringmq.broker.feature.Refusal.Reason;
import io.ringmq.broker.feature.RefusedException;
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

/** Runs the tasks that other nodes pass on for their clients, as if those were connected here. Thread-safe. */
final class RelayServer implements ServedRings.Relayed {
    /** Of what a long poll is parsed to: 64 endpoints and the longest filter. */
    private static final int MAX_WAITING_BYTES = 96 << 10;

    private final Rpcs rpcs;
    private final Clients clients;
    private final RelayClient outgoing;
    private final OpenReceives receives;
    private final GrpcRuntime runtime;

    RelayServer(Rpcs rpcs, Clients clients, RelayClient outgoing, OpenReceives receives, GrpcRuntime runtime) {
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
            throw new RefusedException(Reason.UNAVAILABLE, "this node stops; ask another replica");
        } else if (task != null) {
            run(ring, task, key, request, responder);
        } else if (name.equals(RelayWire.GOODBYE)) {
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
                Statuses.outcome(answers -> responder.reply(RelayWire.answer(request, answers)), status -> {
                    forgetStranger(node, key);
                    responder.reply(RelayWire.answer(request, status));
                });
        try {
            GrpcClient client = clients.relayed(node, key, () -> RelayWire.identity(request));
            client.takesCommandsBy((command, timeoutMs) -> send(node, key, command, timeoutMs));
            Relayed carrier = new Relayed(responder, new AtomicInteger());
            GrpcCall call = new GrpcCall(
                    client,
                    RelayWire.signature(request),
                    GrpcCall.deadline(RelayWire.remainingMs(request), runtime.nowMs()),
                    carrier);
            task.rings().runHere(call, ring, task, task.parser().parse(request.body(), carrier::holds), outcome);
        } catch (CodedException e) {
            outcome.failed(e);
        }
    }

    /** All clients of a node share the room of its connection, so one that no ring has admitted keeps none of it. */
    private void forgetStranger(Connection node, String key) {
        GrpcClient client = clients.known(node, key);
        if (client != null && client.profile().rings().isEmpty()) {
            clients.close(client);
        }
    }

    private static CompletableFuture<TelemetryCommand> send(
            Connection node, String key, TelemetryCommand command, long timeoutMs) {
        return node.invoke(RelayWire.command(key, command, timeoutMs), timeoutMs)
                .thenApply(answer -> {
                    if (answer.code() != ResponseCode.SUCCESS) {
                        throw new ConnectionClosedException(String.valueOf(answer.remark()));
                    }
                    return TelemetryStream.COMMANDS.parse(answer.body(), bytes -> true);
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

    /** The request of the other node holds the memory of the call. What it is parsed to counts as a part of its answer. */
    private record Relayed(Responder responder, AtomicInteger parsedBytes) implements Carrier {
        boolean holds(int bytes) {
            parsedBytes.set(bytes);
            return reserve(0);
        }

        @Override
        public void afterPass(Runnable task) {
            responder.connection().afterPass(task);
        }

        @Override
        public boolean reserve(int answerBytes) {
            return responder.reserve(parsedBytes.get() + answerBytes);
        }

        @Override
        public void awaitRoom(int answerBytes, Consumer<Boolean> then) {
            responder.awaitRoom(parsedBytes.get() + answerBytes, then);
        }

        @Override
        public void expectLargeAnswer(Consumer<Boolean> then) {
            responder.expectLargeAnswer(then);
        }

        @Override
        public boolean mayWait() {
            // Waiting gives up the room for the answer, and no real long poll has so many fields.
            return parsedBytes.get() <= MAX_WAITING_BYTES && responder.mayWait();
        }

        @Override
        public boolean isCancelled() {
            return !responder.connection().isOpen();
        }
    }
}
