package io.ringmq.chaos.greedy;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessagingServiceGrpc;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.ringmq.cluster.ClusterSecurity;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.ClusterView;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Another user, who sends and pulls at the very nodes that are under pressure. The campaign's load, whose history is
 * checked, must also keep making progress. The checks run on a dedicated thread.
 */
final class Bystander implements AutoCloseable {
    /** Longer than an election on a busy machine, and shorter than a long poll. */
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** The first gRPC calls of the client and of each node load classes for longer than a call may take. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(90);

    private static final String NAME = "bystander";
    private static final int BODY_BYTES = 1 << 10;

    /** The call timeout of the 5.x clients. */
    private static final long CALL_TIMEOUT_MS = 3_000;

    private final LocalCluster cluster;
    private final String ring;
    private final LongSupplier acknowledged;
    private final @Nullable Credentials user;
    private final ClusterView view;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(task -> new Thread(task, NAME));
    private volatile Wait longestWait = Wait.NONE;
    private String lastFailure = "";

    /** The time that a check took, and its name with its last failure. */
    record Wait(long ms, String check) {
        static final Wait NONE = new Wait(0, "");
    }

    /**
     * @param acknowledged returns how many sends of the campaign have been acknowledged
     */
    Bystander(LocalCluster cluster, String ring, LongSupplier acknowledged) {
        this.ring = ring;
        this.cluster = cluster;
        this.acknowledged = acknowledged;
        cluster.createTopic(NAME, 1);
        user = user(cluster.spec().security());
        view = new ClusterView(
                cluster.spec().namesrvAddress(), null, user == null ? UnaryOperator.identity() : user::sign);
    }

    private static @Nullable Credentials user(ClusterSecurity security) {
        try {
            return security.hasUsers() ? Credentials.read(security.userFile()) : null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Retries until every check has succeeded once or one times out, and returns the one that failed. */
    CompletableFuture<Optional<String>> check(List<String> nodes) {
        return CompletableFuture.supplyAsync(() -> firstFailure(nodes, TIMEOUT), thread);
    }

    /** Like {@link #check}, for processes that have just started and are not yet under pressure. */
    Optional<String> checkFirst(List<String> nodes) {
        return CompletableFuture.supplyAsync(() -> firstFailure(nodes, FIRST_TIMEOUT), thread)
                .join();
    }

    /** Returns the longest wait in the last round of checks. */
    Wait longestWait() {
        return longestWait;
    }

    private Optional<String> firstFailure(List<String> nodes, Duration timeout) {
        longestWait = Wait.NONE;
        long before = acknowledged.getAsLong();
        Map<String, BooleanSupplier> checks = new LinkedHashMap<>();
        Command route = Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, Map.of("topic", NAME));
        checks.put("a route", () -> succeeds(cluster.spec().namesrvAddress(), route));
        for (String node : nodes) {
            checks.put("a send at " + node, () -> succeeds(node, send()));
            checks.put("a pull at " + node, () -> succeeds(node, pull()));
        }
        if (cluster.spec().hasGrpc()) {
            for (int node = 0; node < ClusterSpec.NODES; node++) {
                String port = cluster.spec().grpcAddress(node);
                checks.put("a route, settings, a send and a pull at " + port, () -> succeedsOverGrpc(port));
            }
        }
        checks.put("a send of the load", () -> acknowledged.getAsLong() > before);
        for (Map.Entry<String, BooleanSupplier> check : checks.entrySet()) {
            lastFailure = "";
            long beganMs = cluster.await().clock().millis();
            boolean served = cluster.await().holds(timeout, check.getValue());
            Wait wait = new Wait(cluster.await().clock().millis() - beganMs, check.getKey() + lastFailure);
            if (wait.ms > longestWait.ms) {
                longestWait = wait;
            }
            if (!served) {
                return Optional.of("a bystander waited " + timeout.toSeconds() + " s for " + wait.check);
            }
        }
        return Optional.empty();
    }

    private boolean succeeds(String address, Command request) {
        Command response = view.call(address, request).orElse(null);
        if (response != null && response.code() == ResponseCode.SUCCESS) {
            return true;
        }
        lastFailure = "; last " + RequestProbe.describe(response);
        return false;
    }

    /** Makes the calls of a client that has just started. */
    private boolean succeedsOverGrpc(String address) {
        MessageQueue queue = GrpcConsumerGenerators.queue(ring, NAME);
        try (GrpcConnection line = new GrpcConnection(address, user, Runnable::run)) {
            return succeeds(line, MessagingServiceGrpc.getQueryRouteMethod(), GrpcClientGenerators.route(NAME))
                    && succeeds(
                            line,
                            MessagingServiceGrpc.getTelemetryMethod(),
                            GrpcClientGenerators.producer(List.of(NAME)))
                    && succeeds(
                            line,
                            MessagingServiceGrpc.getSendMessageMethod(),
                            GrpcProducerGenerators.one(GrpcProducerGenerators.message(NAME, NAME, BODY_BYTES)))
                    && succeeds(
                            line,
                            MessagingServiceGrpc.getPullMessageMethod(),
                            GrpcConsumerGenerators.pull(queue, NAME)
                                    .setBatchSize(1)
                                    .build());
        }
    }

    private boolean succeeds(GrpcConnection line, MethodDescriptor<?, ?> method, Message request) {
        GrpcConnection.CallResult response = line.invoke(method, NAME, request.toByteString(), CALL_TIMEOUT_MS)
                .join();
        if (response.code() == Code.OK) {
            return true;
        }
        lastFailure = "; last " + method.getBareMethodName() + ": " + response.describe();
        return false;
    }

    private static Command send() {
        return Command.request(
                        RequestCode.SEND_MESSAGE_V2,
                        new SendMessageHeader(NAME, NAME, "TBW102", 1, 0, 0, 0, 0, "", 0, false, null, false))
                .withBody(new byte[BODY_BYTES]);
    }

    private static Command pull() {
        return Command.request(
                RequestCode.PULL_MESSAGE,
                new PullMessageHeader(NAME, NAME, 0, 0, 1, PullMessageHeader.SUBSCRIPTION, 0, 0, "*", 0, "TAG", null));
    }

    @Override
    public void close() {
        thread.shutdownNow();
        view.close();
    }
}
