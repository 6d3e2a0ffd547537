package io.ringmq.broker.twin;

import io.ringmq.broker.cluster.Nameservers;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.body.RouteBodies.ClusterInfo;
import io.ringmq.remoting.cluster.RingFlags;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Two nameservers that record their requests. {@code down:9876} responds only when the test lets it. */
public final class FakeNameservers implements Nameservers {
    public static final String UP = "up:9876";
    public static final String DOWN = "down:9876";

    /** The brokers that the first nameserver knows, by name; null if it does not respond to queries for them. */
    public @Nullable Map<String, BrokerData> brokers;
    /** Produces the first nameserver's responses. */
    public UnaryOperator<Command> responses = request -> request.reply(ResponseCode.SUCCESS, null);
    /** The requests that the first nameserver received. */
    public final List<Command> received = new ArrayList<>();
    /** The requests that the second nameserver has not responded to. */
    public final List<CompletableFuture<Command>> unanswered = new ArrayList<>();

    /** The addresses whose connection was closed, once for each time. */
    public final List<String> disconnected = new ArrayList<>();

    @Override
    public void disconnect(String address) {
        disconnected.add(address);
    }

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
                    RingFlags.withRocketMqBrokers(request.reply(ResponseCode.SUCCESS, null), List.of())
                            .withBody(new ClusterInfo(brokers, Map.of()).encode()));
        }
        received.add(request);
        return CompletableFuture.completedFuture(responses.apply(request));
    }
}
