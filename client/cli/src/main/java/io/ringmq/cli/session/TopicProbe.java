package io.ringmq.cli.session;

import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.body.RouteBodies.ClusterInfo;
import io.ringmq.remoting.header.NameserverHeaders.GetRouteInfoHeader;
import io.ringmq.remoting.message.BrokerNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.tls.TlsException;
import io.ringmq.remoting.transport.EventLoops;
import io.ringmq.remoting.transport.RemotingClient;
import io.ringmq.server.profile.ConnectionSettings;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The SDK waits for a topic that may be on its way. A person who has mistyped its name wants to hear that at once. */
final class TopicProbe {
    private static final int TIMEOUT_MS = 2_000;
    private static final long LEADER = 0;

    private final RemotingClient client;
    private final List<String> nameservers;

    private TopicProbe(RemotingClient client, List<String> nameservers) {
        this.client = client;
        this.nameservers = nameservers;
    }

    /** True if no nameserver that answers knows any of the topics, although every ring has a leader. Any doubt is left to the SDK. */
    static boolean areMissing(ConnectionSettings settings, @Nullable Credentials user, List<String> topics) {
        try (EventLoops loops = new EventLoops("probe", 1);
                RemotingClient client = Cluster.connect(settings, user, loops)) {
            TopicProbe probe = new TopicProbe(client, settings.nameserverList());
            return topics.stream().allMatch(probe::isUnknown) && probe.areRingsLed();
        } catch (TlsException | IllegalArgumentException e) {
            return false; // the SDK says what is wrong with a file or an address
        }
    }

    private boolean isUnknown(String topic) {
        Command request = Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, new GetRouteInfoHeader(topic, true));
        return !anyAnswers(request, answer -> answer.code() != ResponseCode.TOPIC_NOT_EXIST);
    }

    private boolean areRingsLed() {
        return anyAnswers(Command.request(RequestCode.GET_BROKER_CLUSTER_INFO, Map.of()), answer -> {
            Collection<BrokerData> rings = answer.code() == ResponseCode.SUCCESS
                    ? ClusterInfo.decode(answer.body()).brokerAddrTable().values()
                    : List.of();
            return !rings.isEmpty()
                    && rings.stream()
                            .allMatch(ring ->
                                    ring.brokerAddrs().containsKey(LEADER) || BrokerNames.isStandby(ring.brokerName()));
        });
    }

    /** Asks all at once, and returns with the first such answer. */
    private boolean anyAnswers(Command request, Predicate<Command> wanted) {
        CompletableFuture<Boolean> any = new CompletableFuture<>();
        CompletableFuture.allOf(nameservers.stream()
                        .map(address -> client.invoke(address, request, TIMEOUT_MS)
                                .thenApply(answer -> wanted.test(answer) && any.complete(true)))
                        .toArray(CompletableFuture[]::new))
                .whenComplete((done, failure) -> any.complete(false));
        return any.join();
    }
}
