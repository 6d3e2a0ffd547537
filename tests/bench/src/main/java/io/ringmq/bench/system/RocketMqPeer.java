package io.ringmq.bench.system;

import io.ringmq.cluster.ClusterView;
import io.ringmq.cluster.Placement;
import io.ringmq.cluster.Ports;
import io.ringmq.cluster.apache.ApacheLayout;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.JavaCommand;
import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Apache RocketMQ, replicated by DLedger or by its controller mode, and with a proxy for gRPC if asked. */
final class RocketMqPeer implements Peer {
    private static final String PEER = "rocketmq";
    private static final String PROXY = ApacheLayout.PROXY;
    private static final int READ_WRITE = 6;

    /** The request for the state of a master's replicas, which RingMQ does not have. */
    private static final int GET_BROKER_HA_STATUS = 907;

    private final Distribution distribution;
    private final RocketMqConfig config;
    private final ApacheLayout layout;
    private final @Nullable RocketMqSecurity security;
    private final ClusterView view;

    RocketMqPeer(
            SystemKind replication,
            Path dir,
            FlushMode flush,
            boolean secure,
            Placement placement,
            Distribution distribution) {
        this.distribution = distribution;
        int basePort = Ports.freeBase(base -> new RocketMqConfig(dir, base, replication, flush, placement).ports());
        this.config = new RocketMqConfig(dir, basePort, replication, flush, placement);
        this.layout = config.layout();
        this.security = secure ? new RocketMqSecurity(dir, layout) : null;
        this.view = security == null ? new ClusterView(layout.namesrvAddress()) : security.view();
    }

    @Override
    public SystemKind kind() {
        return config.replication();
    }

    @Override
    public String address() {
        return config.hasProxy() ? layout.proxyAddress() : layout.namesrvAddress();
    }

    @Override
    public Map<String, String> facts() {
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("version", distribution.peerArtifact(PEER, "rocketmq-broker"));
        facts.put("jvm", PeerSystem.jvmVersion());
        facts.put("jvmOptions", String.join(" ", PeerSystem.BROKER_JVM_OPTIONS));
        facts.put(
                "replication",
                config.isDLedger()
                        ? distribution.peerArtifact(PEER, "dledger") + ", 3 nodes"
                        : "controller mode, 1 master and 2 slaves, minInSyncReplicas=2; one controller, in the nameserver");
        facts.put(
                "acknowledgement",
                config.isDLedger()
                        ? "written by a majority"
                        : "allAckInSyncStateSet: received by every slave in the sync state set");
        facts.put("flush", flushFact());
        if (security != null) {
            facts.put("security", RocketMqSecurity.FACT);
        }
        facts.put(
                "deviations from defaults",
                "sendMessageThreadPoolNums=16, waitTimeMillsInSendQueue=5000, larger pulls and SQL filters allowed, no timeouts for silence");
        if (config.hasProxy()) {
            facts.put(
                    "proxy",
                    distribution.peerArtifact(PROXY, PROXY)
                            + ", one process with default settings; counted with the brokers");
        }
        return facts;
    }

    private String flushFact() {
        if (config.flush() == FlushMode.SYNC) {
            return "SYNC_FLUSH: the master forces before it acknowledges; slaves report what they have received,"
                    + " forced or not";
        }
        return config.isDLedger() ? "page cache; DLedger forces every 10 ms" : "ASYNC_FLUSH: page cache; forced later";
    }

    @Override
    public void prepare() throws IOException {
        Files.createDirectories(config.dir());
        Files.writeString(config.file(ApacheLayout.NAMESERVER), config.nameserver());
        for (int node = 0; node < Replicas.NODES; node++) {
            Files.writeString(
                    config.file(PeerSystem.nodeName(node)),
                    config.broker(node) + (security == null ? "" : security.brokerSettings()));
        }
        if (config.hasProxy()) {
            Files.writeString(config.file(PROXY), layout.proxySettings());
        }
    }

    @Override
    public List<Server> servers() {
        List<Server> servers = new ArrayList<>();
        servers.add(server(ApacheLayout.NAMESERVER, List.of("-Xms256m", "-Xmx256m"), ApacheLayout.NAMESERVER_MAIN));
        nodes().mapToObj(PeerSystem::nodeName)
                .map(name -> server(name, PeerSystem.BROKER_JVM_OPTIONS, ApacheLayout.BROKER_MAIN))
                .forEach(servers::add);
        return servers;
    }

    @Override
    public Optional<Server> proxy() {
        if (!config.hasProxy()) {
            return Optional.empty();
        }
        List<String> command = JavaCommand.of(
                options(PROXY, PeerSystem.BROKER_JVM_OPTIONS),
                distribution.peer(PROXY),
                ApacheLayout.PROXY_MAIN,
                List.of("-pc", config.file(PROXY).toString()));
        return Optional.of(new Server(PROXY, command, ApacheLayout.PROXY_READY_LINE));
    }

    private Server server(String name, List<String> jvmOptions, String mainClass) {
        List<String> arguments = List.of("-c", config.file(name).toString());
        return new Server(
                name,
                JavaCommand.of(options(name, jvmOptions), distribution.peer(PEER), mainClass, arguments),
                ApacheLayout.READY_LINE);
    }

    private List<String> options(String name, List<String> jvmOptions) {
        List<String> options = new ArrayList<>(jvmOptions);
        options.addAll(layout.directoryOptions(name));
        if (security != null) {
            options.addAll(security.jvmOptions());
        }
        return options;
    }

    @Override
    public void admit(Await await) throws IOException {
        if (security != null) {
            security.admit(view, await);
        }
    }

    @Override
    public List<String> accessArguments() {
        return security == null ? List.of() : security.accessArguments();
    }

    @Override
    public boolean createTopic(String topic, int queues) {
        CreateTopicHeader header =
                new CreateTopicHeader(topic, "TBW102", queues, queues, READ_WRITE, "SINGLE_TAG", 0, false, null);
        return view.createTopic(layout.brokerName(), header);
    }

    BrokerGroup brokerGroup(Await await) {
        return new BrokerGroup(view, layout.namesrvAddress(), layout.brokerName(), await);
    }

    /** Slaves copy topics every ten seconds; one that has not done so could not serve the topic after a failover. */
    @Override
    public boolean hasTopic(String topic, int queues) {
        Command question = Command.request(RequestCode.GET_TOPIC_CONFIG, Map.of("topic", topic));
        return view.hasRoute(topic)
                && nodes().allMatch(node ->
                        request(layout.brokerAddress(node), question).isPresent());
    }

    @Override
    public OptionalInt leader(String topic) {
        return view.leader(layout.brokerName()).stream()
                .mapToInt(layout::nodeAt)
                .findFirst();
    }

    @Override
    public boolean isHealthy() {
        return view.leader(layout.brokerName()).filter(this::hasFollowers).isPresent()
                && view.addresses(layout.brokerName()).values().stream()
                                .distinct()
                                .count()
                        == Replicas.NODES;
    }

    /** Returns whether both slaves are in the sync state set. DLedger does not report this. */
    private boolean hasFollowers(String master) {
        return config.isDLedger()
                || request(master, Command.request(GET_BROKER_HA_STATUS, Map.of()))
                        .filter(response -> slavesInSync(text(response)) == Replicas.NODES - 1)
                        .isPresent();
    }

    private static String text(Command response) {
        return StandardCharsets.UTF_8.decode(response.body().duplicate()).toString();
    }

    /** @param haStatus such as {@code {"inSyncSlaveNums":2,"master":true,...}} */
    static int slavesInSync(String haStatus) {
        try {
            return Json.object(haStatus).get("inSyncSlaveNums") instanceof String count ? Integer.parseInt(count) : 0;
        } catch (IOException e) {
            throw new IllegalStateException("the broker's HA status is not JSON: " + haStatus, e);
        }
    }

    private Optional<Command> request(String address, Command question) {
        return view.call(address, question).filter(response -> response.code() == ResponseCode.SUCCESS);
    }

    private static IntStream nodes() {
        return IntStream.range(0, Replicas.NODES);
    }

    @Override
    public void close() {
        view.close();
    }
}
