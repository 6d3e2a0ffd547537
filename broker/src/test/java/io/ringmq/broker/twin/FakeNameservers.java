package io.ringmq.broker.twin;

import io.ringmq.broker.feature.Nameservers;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.body.RouteBodies.ClusterInfo;
import io.ringmq.remoting.cluster.RingMark;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Two nameservers that keep what they are told; {@code down:9876} answers only when the test lets it. */
public final class FakeNameservers implements Nameservers {
    public static final String UP = "up:9876";
    public static final String DOWN = "down:9876";

    /** The brokers that the first one knows, by name; null if it answers no questions about them. */
    public @Nullable Map<String, BrokerData> brokers;
    /** How the first one answers what it is told. */
    public UnaryOperator<Command> answers = request -> request.reply(ResponseCode.SUCCESS, null);
    /** What the first one was told. */
    public final List<Command> told = new ArrayList<>();
    /** Requests the second one has not answered. */
    public final List<CompletableFuture<Command>> unanswered = new ArrayList<>();

    @Override
    public List<String> addresses() {
        return List.of(DOWN, UP);
    }

    @Override
    public CompletableFuture<Command> invoke(String address, Command request, long timeoutMs) {
        if (address.equals(DOWN)) {
            CompletableFuture<Command> never = new CompletableFuture<>();
            unanswered.add(never);
            return never;
        }
        if (brokers != null && request.code() == RequestCode.GET_BROKER_CLUSTER_INFO) {
            return CompletableFuture.completedFuture(
                    RingMark.namingForeign(request.reply(ResponseCode.SUCCESS, null), List.of())
                            .withBody(new ClusterInfo(brokers, Map.of()).encode()));
        }
        told.add(request);
        return CompletableFuture.completedFuture(answers.apply(request));
    }
}
