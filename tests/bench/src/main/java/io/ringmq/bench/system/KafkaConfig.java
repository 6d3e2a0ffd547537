package io.ringmq.bench.system;

import io.ringmq.cluster.Placement;
import io.ringmq.cluster.Ports;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Configuration of three Kafka nodes, each broker and KRaft controller at once. Node ids are 1 to 3.
 *
 * <pre>
 * port of              is
 * node i, clients      basePort + i
 * node i, controller   basePort + 10 + i
 * </pre>
 *
 * @param dir of the system
 * @param placement off loopback, each node is a zone, and consumers read from the replica of theirs
 * @param detectsFailures whether it keeps its liveness timeouts, with which it fences brokers that were paused
 */
record KafkaConfig(Path dir, int basePort, FlushMode flush, Placement placement, boolean detectsFailures) {
    private static final int CONTROLLER = 10;
    private static final String NO_TIMEOUTS = """
            broker.session.timeout.ms=3600000
            controller.quorum.fetch.timeout.ms=3600000
            replica.lag.time.max.ms=3600000
            """;

    static KafkaConfig onFreePorts(Path dir, FlushMode flush, Placement placement, boolean detectsFailures) {
        return new KafkaConfig(dir, Ports.freeBase(KafkaConfig::ports), flush, placement, detectsFailures);
    }

    static List<Integer> ports(int basePort) {
        return IntStream.range(0, Replicas.NODES)
                .boxed()
                .flatMap(node -> List.of(basePort + node, basePort + CONTROLLER + node).stream())
                .toList();
    }

    int clientPort(int node) {
        return basePort + node;
    }

    /** Returns the clients' bootstrap.servers. */
    String bootstrapServers() {
        return joined(node -> placement.hostOf(node) + ":" + clientPort(node));
    }

    Path file(int node) {
        return dir.resolve(PeerSystem.nodeName(node) + ".properties");
    }

    /** The server.properties of a node. */
    String server(int node) {
        String listener = "PLAINTEXT://" + placement.hostOf(node) + ":" + clientPort(node);
        String properties = """
                process.roles=broker,controller
                node.id=%d
                controller.quorum.voters=%s
                listeners=%s,CONTROLLER://%s
                advertised.listeners=%s
                listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
                controller.listener.names=CONTROLLER
                inter.broker.listener.name=PLAINTEXT
                log.dirs=%s
                num.partitions=8
                default.replication.factor=3
                min.insync.replicas=2
                offsets.topic.replication.factor=3
                transaction.state.log.replication.factor=3
                transaction.state.log.min.isr=2
                share.coordinator.state.topic.replication.factor=3
                share.coordinator.state.topic.min.isr=2
                group.initial.rebalance.delay.ms=0
                auto.create.topics.enable=false
                log.retention.hours=24
                """.formatted(
                        node + 1,
                        joined(n -> (n + 1) + "@" + controllerAddress(n)),
                        listener,
                        controllerAddress(node),
                        listener,
                        PeerSystem.dataDir(dir).resolve(PeerSystem.nodeName(node)));
        return properties
                + (flush == FlushMode.SYNC ? "log.flush.interval.messages=1\n" : "")
                + rack(node)
                + (detectsFailures ? "" : NO_TIMEOUTS);
    }

    private String rack(int node) {
        return placement.equals(Placement.LOOPBACK) ? "" : """
                broker.rack=%s
                replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector
                """.formatted(PeerSystem.nodeName(node));
    }

    private String controllerAddress(int node) {
        return placement.hostOf(node) + ":" + (basePort + CONTROLLER + node);
    }

    Path loggingFile() {
        return dir.resolve("log4j2.properties");
    }

    /** Logs everything to standard output, where the start is detected. */
    static String logging() {
        return """
                rootLogger.level=info
                rootLogger.appenderRef.out.ref=out
                appender.out.type=Console
                appender.out.name=out
                appender.out.layout.type=PatternLayout
                appender.out.layout.pattern=%d %p %m (%c)%n
                """;
    }

    private static String joined(IntFunction<String> part) {
        return IntStream.range(0, Replicas.NODES).mapToObj(part).collect(Collectors.joining(","));
    }
}
