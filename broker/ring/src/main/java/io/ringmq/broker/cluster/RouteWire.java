package io.ringmq.broker.cluster;

import io.ringmq.remoting.body.MalformedBodyException;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.body.RouteBodies.Permissions;
import io.ringmq.remoting.body.RouteBodies.QueueData;
import io.ringmq.remoting.body.RouteBodies.TopicRoute;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.NameserverHeaders.GetRouteInfoHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Timeouts;
import java.util.AbstractList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Predicate;

/** Queries the nameservers for the queues of a topic on all brokers. Thread-safe. */
public final class RouteWire {
    /** The timeout of one nameserver request. Clients wait 3 s for their response. */
    private static final long TIMEOUT_MS = 1_000;

    private final Nameservers nameservers;

    public RouteWire(Nameservers nameservers) {
        this.nameservers = nameservers;
    }

    /**
     * Returns the readable queues, in the order in which clients allocate them. A retry topic may have watch queues among them.
     *
     * @return an empty list if no broker has readable queues of the topic; fails if the nameservers' responses are
     *     inconclusive
     */
    public CompletableFuture<List<MessageQueue>> queues(String topic) {
        return query(
                        LeaderFields.withWatchQueues(request(topic)),
                        data -> Permissions.isReadable(data.perm()) && data.readQueueNums() > 0,
                        0,
                        0,
                        false)
                .thenApply(brokers -> new LazyQueueList(topic, brokers));
    }

    /** Like {@link #queues}, but returns one entry for each broker that has the topic, whatever its permission. */
    public CompletableFuture<List<QueueData>> brokers(String topic) {
        return query(request(topic), any -> true, 0, 0, false);
    }

    /**
     * Queries the nameservers one after another, because one that has just started knows no routes yet.
     *
     * @param denials the number of nameservers that reported no queues
     * @param timedOut whether a nameserver timed out. It may know the route, unless a majority reports that there is
     *     none
     */
    private CompletableFuture<List<QueueData>> query(
            Command request, Predicate<QueueData> wanted, int index, int denials, boolean timedOut) {
        List<String> addresses = nameservers.addresses();
        if (index >= addresses.size()) {
            return (timedOut ? 2 * denials > addresses.size() : denials > 0)
                    ? CompletableFuture.completedFuture(List.of())
                    : CompletableFuture.failedFuture(
                            new IllegalStateException("no nameserver of " + addresses + " returned the route of "
                                    + GetRouteInfoHeader.parse(request).topic()));
        }
        return nameservers
                .invoke(addresses.get(index), request, TIMEOUT_MS)
                .thenApply(response -> parse(response, wanted))
                .handle((queues, failure) -> queues != null && !queues.isEmpty()
                        ? CompletableFuture.completedFuture(queues)
                        : query(
                                request,
                                wanted,
                                index + 1,
                                queues == null ? denials : denials + 1,
                                timedOut || Timeouts.isTimeout(failure)))
                .thenCompose(Function.identity());
    }

    private static Command request(String topic) {
        return Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, new GetRouteInfoHeader(topic, true));
    }

    private static List<QueueData> parse(Command response, Predicate<QueueData> wanted) {
        if (response.code() == ResponseCode.TOPIC_NOT_EXIST) {
            return List.of();
        }
        if (response.code() != ResponseCode.SUCCESS) {
            throw new CompletionException(new IllegalStateException(
                    "the nameserver responded with " + response.code() + " " + response.remark()));
        }
        try {
            return TopicRoute.decode(response.body()).queueDatas().stream()
                    .filter(wanted)
                    .sorted(Comparator.comparing(QueueData::brokerName))
                    .toList();
        } catch (MalformedBodyException e) {
            throw new CompletionException(e);
        }
    }

    /** A list that creates each queue on access, because a route of a hundred bytes can describe 65,536 queues. */
    private static final class LazyQueueList extends AbstractList<MessageQueue> {
        private final String topic;
        private final List<QueueData> brokers;
        private final int size;

        LazyQueueList(String topic, List<QueueData> brokers) {
            this.topic = topic;
            this.brokers = brokers;
            size = brokers.stream().mapToInt(QueueData::readQueueNums).reduce(0, Math::addExact);
        }

        @Override
        public MessageQueue get(int index) {
            int queueId = Objects.checkIndex(index, size);
            int broker = 0;
            while (queueId >= brokers.get(broker).readQueueNums()) {
                queueId -= brokers.get(broker++).readQueueNums();
            }
            return new MessageQueue(topic, brokers.get(broker).brokerName(), queueId);
        }

        @Override
        public int size() {
            return size;
        }
    }
}
