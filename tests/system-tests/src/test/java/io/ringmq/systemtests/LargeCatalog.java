package io.ringmq.systemtests;

import io.ringmq.cluster.LocalCluster;
import io.ringmq.remoting.cluster.ClusterClient;
import io.ringmq.remoting.cluster.ClusterTransport;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.transport.ClientOptions;
import io.ringmq.remoting.transport.EventLoops;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.RemotingClient;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Fills a ring to the sizes in docs/reference/limits.md. Each group reads the topic of its name, and is one message
 * behind in every queue.
 */
final class LargeCatalog {
    static final int TOPICS = 31_000;
    static final int GROUPS = 14_000;
    static final int QUEUES = 8;

    /** The name of a further topic, with the most queues that one can have, and of its group. */
    static final String WIDE = "wide";

    static final int WIDE_QUEUES = 65_536;
    private static final int IN_FLIGHT = 512;
    private static final int TIMEOUT_MS = 60_000;

    private LargeCatalog() {}

    static void fill(LocalCluster cluster) {
        cluster.createTopic(WIDE, WIDE_QUEUES);
        callEach(
                cluster,
                TOPICS,
                i -> Command.request(
                        RequestCode.UPDATE_AND_CREATE_TOPIC,
                        new CreateTopicHeader("c" + i, "TBW102", QUEUES, QUEUES, 6, "SINGLE_TAG", 0, false, null)));
        fallBehind(cluster, GROUPS * QUEUES, QUEUES, i -> "c" + i / QUEUES);
        fallBehind(cluster, WIDE_QUEUES, WIDE_QUEUES, _ -> WIDE);
    }

    private static void fallBehind(LocalCluster cluster, int count, int queues, IntFunction<String> name) {
        callEach(
                cluster,
                count,
                i -> Command.request(
                        RequestCode.UPDATE_CONSUMER_OFFSET,
                        new UpdateConsumerOffsetHeader(name.apply(i), name.apply(i), i % queues, 0)));
        callEach(
                cluster,
                count,
                i -> Command.request(
                                RequestCode.SEND_MESSAGE_V2,
                                new SendMessageHeader(
                                        "p",
                                        name.apply(i),
                                        "TBW102",
                                        1,
                                        i % queues,
                                        0,
                                        0,
                                        0,
                                        "",
                                        0,
                                        false,
                                        null,
                                        false))
                        .withBody(new byte[1]));
    }

    private static void callEach(LocalCluster cluster, int count, IntFunction<Command> request) {
        try (EventLoops loops = new EventLoops("catalog", 1);
                RemotingClient client = new RemotingClient(ClientOptions.defaults(), HandlerTable.EMPTY, loops)) {
            new ClusterClient(List.of(), ClusterTransport.over(client), TIMEOUT_MS)
                    .each(
                            cluster.spec().ringName(0),
                            cluster.spec().clientAddress(cluster.awaitLeader(0), 0),
                            IN_FLIGHT,
                            IntStream.range(0, count).boxed().toList(),
                            request::apply,
                            (_, reply) -> reply.requireSuccess());
        }
    }
}
