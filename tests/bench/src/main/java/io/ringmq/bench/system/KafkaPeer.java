package io.ringmq.bench.system;

import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.AwaitException;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Apache Kafka in KRaft mode, three combined nodes. */
final class KafkaPeer extends ClientManagedPeer {
    private static final String PEER = "kafka";
    private static final String SERVER_MAIN = "kafka.Kafka";
    private static final String STORAGE_MAIN = "kafka.tools.StorageTool";

    /** Any 16 bytes in URL-safe Base64; the clusters here are independent, so they can share an id. */
    private static final String CLUSTER_ID = "cmluZ21xLWJlbmNoLWthZg";

    private final SystemKind kind;
    private final KafkaConfig config;
    private final @Nullable KafkaSecurity security;

    KafkaPeer(SystemKind kind, KafkaConfig config, boolean secure, Distribution distribution, Await await) {
        super(config.dir(), distribution, await);
        this.kind = kind;
        this.config = config;
        this.security = secure ? new KafkaSecurity(config.dir()) : null;
    }

    @Override
    public SystemKind kind() {
        return kind;
    }

    @Override
    String client() {
        return PEER;
    }

    @Override
    public String address() {
        return config.bootstrapServers();
    }

    @Override
    public Map<String, String> facts() {
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("version", distribution.peerArtifact(PEER, "kafka_2\\.13"));
        facts.put("jvm", PeerSystem.jvmVersion());
        facts.put("jvmOptions", String.join(" ", PeerSystem.BROKER_JVM_OPTIONS));
        facts.put("replication", "KRaft, 3 combined nodes, replication factor 3, min.insync.replicas=2");
        facts.put("acknowledgement", "acks=all: in the logs of all replicas in sync");
        facts.put(
                "flush",
                config.flush() == FlushMode.SYNC
                        ? "log.flush.interval.messages=1: every replica forces each append before it counts as in its log"
                        : "page cache; Kafka's default, no flush interval");
        if (!config.detectsFailures()) {
            facts.put("liveness", "timeouts of an hour, since the system is paused between windows");
        }
        if (kind == SystemKind.KAFKA_RECOMMENDED) {
            facts.put("producer", "default linger.ms and partitioner, compression.type=lz4");
        }
        if (security != null) {
            facts.put("security", KafkaSecurity.FACT);
        }
        return facts;
    }

    @Override
    public void prepare() throws IOException {
        Files.createDirectories(config.dir());
        Files.writeString(config.loggingFile(), KafkaConfig.logging());
        if (security != null) {
            security.prepare(addresses());
        }
        List<Process> formatting = new ArrayList<>();
        for (int node = 0; node < Replicas.NODES; node++) {
            String open = config.server(node);
            Files.writeString(config.file(node), security == null ? open : security.withSecurity(open));
            formatting.add(new ProcessBuilder(formatCommand(node))
                    .redirectErrorStream(true)
                    .redirectOutput(formatLog(node).toFile())
                    .start());
        }
        for (int node = 0; node < Replicas.NODES; node++) {
            awaitFormatted(formatting.get(node), node);
        }
    }

    private List<String> addresses() {
        return List.of(address().split(","));
    }

    @Override
    public void admit(Await await) throws IOException {
        if (security == null) {
            return;
        }
        awaitTrue("the rights of Kafka's normal user", "admit");
        for (String node : addresses()) {
            SecurityProbe.require(KafkaSecurity.refusesPlainText(node), node, "a client without TLS");
        }
        awaitTrue("Kafka's refusal of a wrong password and of a user without the right", "refuses");
    }

    @Override
    public List<String> accessArguments() {
        return security == null ? List.of() : security.accessArguments();
    }

    @Override
    List<String> adminArguments() {
        return security == null ? List.of() : security.adminArguments();
    }

    private List<String> formatCommand(int node) {
        return JavaCommand.of(
                List.of("-Xmx128m", "-XX:+UseSerialGC", loggingOption()),
                distribution.peer(PEER),
                STORAGE_MAIN,
                List.of(
                        "format",
                        "--cluster-id",
                        CLUSTER_ID,
                        "--config",
                        config.file(node).toString()));
    }

    private Path formatLog(int node) {
        return config.dir().resolve("format-" + PeerSystem.nodeName(node) + ".log");
    }

    private void awaitFormatted(Process process, int node) throws IOException {
        try {
            if (process.waitFor() != 0) {
                throw new AwaitException("formatting the storage of " + PeerSystem.nodeName(node) + " failed; "
                        + formatLog(node) + ":\n" + Files.readString(formatLog(node)));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AwaitException("interrupted");
        }
    }

    private String loggingOption() {
        return "-Dlog4j2.configurationFile=" + config.loggingFile();
    }

    @Override
    public List<Server> servers() {
        return IntStream.range(0, Replicas.NODES).mapToObj(this::server).toList();
    }

    private Server server(int node) {
        List<String> options = new ArrayList<>(PeerSystem.BROKER_JVM_OPTIONS);
        options.add(loggingOption());
        List<String> command = JavaCommand.of(
                options,
                distribution.peer(PEER),
                SERVER_MAIN,
                List.of(config.file(node).toString()));
        return new Server(PeerSystem.nodeName(node), command, "Kafka Server started");
    }
}
