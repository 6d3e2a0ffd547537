package io.ringmq.cluster.apache;

import io.ringmq.cluster.Placement;
import io.ringmq.cluster.Ports;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The addresses and directories of an Apache RocketMQ nameserver and the brokers of one broker name, and the settings without which
 * their mode does not work.
 *
 * <pre>
 * port of                            is
 * nameserver                         basePort + 50
 * controller, in the nameserver      basePort + 51
 * proxy, gRPC                        basePort + 52
 * proxy, remoting                    basePort + 53
 * node i, clients, "fast" listener   basePort + 10 i      (always two below the other)
 * node i, clients                    basePort + 10 i + 2
 * node i, replication (HA)           basePort + 10 i + 3
 * node i, DLedger                    basePort + 10 i + 4
 * </pre>
 *
 * @param dataDir has a directory for each process
 * @param placement the addresses of the processes
 */
public record ApacheLayout(ApacheMode mode, Path dataDir, int basePort, Placement placement) {
    public static final String CLUSTER = "DefaultCluster";
    public static final String NAMESERVER = "namesrv";
    public static final String NAMESERVER_MAIN = "org.apache.rocketmq.namesrv.NamesrvStartup";
    public static final String BROKER_MAIN = "org.apache.rocketmq.broker.BrokerStartup";
    public static final String PROXY = "rocketmq-proxy";
    public static final String PROXY_MAIN = "org.apache.rocketmq.proxy.ProxyStartup";
    public static final String PROXY_READY_LINE = "startup successfully";

    /** The line that both servers print when they are ready. */
    public static final String READY_LINE = "boot success";

    private static final int PORTS_PER_NODE = 10;
    private static final int NAMESRV = 50;
    private static final int CONTROLLER = 51;
    private static final int PROXY_GRPC = 52;
    private static final int PROXY_REMOTING = 53;
    private static final int CLIENTS = 2;
    private static final int HA = 3;
    private static final int DLEDGER = 4;

    /** Everything on loopback. */
    public ApacheLayout(ApacheMode mode, Path dataDir, int basePort) {
        this(mode, dataDir, basePort, Placement.LOOPBACK);
    }

    /** A layout whose ports are free. */
    public static ApacheLayout free(ApacheMode mode, Path dataDir) {
        return new ApacheLayout(mode, dataDir, Ports.freeBase(base -> new ApacheLayout(mode, dataDir, base).ports()));
    }

    public List<Integer> ports() {
        Stream<Integer> nodePorts = nodes().boxed()
                .flatMap(node -> Stream.of(0, CLIENTS, HA, DLEDGER).map(offset -> port(node, offset)));
        return Stream.concat(
                        Stream.of(NAMESRV, CONTROLLER, PROXY_GRPC, PROXY_REMOTING)
                                .map(offset -> basePort + offset),
                        nodePorts)
                .toList();
    }

    public IntStream nodes() {
        return IntStream.range(0, mode.brokers());
    }

    public static String nodeName(int node) {
        return "n" + node;
    }

    /** Returns the broker name that the brokers share. */
    public String brokerName() {
        return mode == ApacheMode.DLEDGER ? "RaftNode00" : "broker-a";
    }

    public String namesrvAddress() {
        return placement.namesrvHost() + ":" + (basePort + NAMESRV);
    }

    public String brokerAddress(int node) {
        return placement.hostOf(node) + ":" + port(node, CLIENTS);
    }

    /** The node that serves clients at an address. */
    public int nodeAt(String address) {
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        return (port - basePort) / PORTS_PER_NODE;
    }

    /** The options that keep a process in its directory: its logs and some of its state go below the home of the user. */
    public List<String> directoryOptions(String process) {
        return List.of("-Duser.home=" + dataDir.resolve(process), "-Drocketmq.home.dir=" + dataDir.resolve(process));
    }

    /** Lines of the nameserver's properties file. */
    public String nameserverSettings() {
        String settings = """
                listenPort=%d
                bindAddress=%s
                """.formatted(basePort + NAMESRV, placement.namesrvHost());
        if (mode != ApacheMode.CONTROLLER) {
            return settings;
        }
        return settings
                + """
                enableControllerInNamesrv=true
                controllerDLegerGroup=group1
                controllerDLegerPeers=n0-%s
                controllerDLegerSelfId=n0
                controllerStorePath=%s
                """.formatted(controllerAddress(), dataDir.resolve(NAMESERVER).resolve("controller"));
    }

    public String proxyAddress() {
        return "127.0.0.1:" + (basePort + PROXY_GRPC);
    }

    /**
     * The settings of the proxy, in JSON. It has none for the address to listen on. By default it makes a consumer of lite topics pause
     * when 100 of its messages are unacknowledged.
     */
    public String proxySettings() {
        return """
                {"rocketMQClusterName": "%s", "proxyMode": "cluster", "namesrvAddr": "%s",
                 "grpcServerPort": %d, "remotingListenPort": %d, "localServeAddr": "127.0.0.1",
                 "maxLiteRenewNumPerChannel": 2000}
                """.formatted(CLUSTER, namesrvAddress(), basePort + PROXY_GRPC, basePort + PROXY_REMOTING);
    }

    /** Lines of a broker's properties file. A later line for the same key replaces one of these. */
    public String brokerSettings(int node) {
        String host = placement.hostOf(node);
        Path store = dataDir.resolve(nodeName(node)).resolve("store");
        return """
                brokerClusterName=%s
                brokerName=%s
                listenPort=%d
                haListenPort=%d
                bindAddress=%s
                brokerIP1=%s
                brokerIP2=%s
                namesrvAddr=%s
                storePathRootDir=%s
                storePathCommitLog=%s
                """.formatted(
                                CLUSTER,
                                brokerName(),
                                port(node, CLIENTS),
                                port(node, HA),
                                host,
                                host,
                                host,
                                namesrvAddress(),
                                store,
                                store.resolve("commitlog"))
                + replication(node);
    }

    private String replication(int node) {
        return switch (mode) {
            case SINGLE -> "";
            case MASTER_SLAVE -> "brokerId=%d\nbrokerRole=%s\n".formatted(node, node == 0 ? "ASYNC_MASTER" : "SLAVE");
            case DLEDGER -> """
                    enableDLegerCommitLog=true
                    dLegerGroup=%s
                    dLegerPeers=%s
                    dLegerSelfId=%s
                    """.formatted(brokerName(), dLedgerPeers(), nodeName(node));
            case CONTROLLER -> """
                    brokerId=-1
                    brokerRole=SLAVE
                    enableControllerMode=true
                    controllerAddr=%s
                    """.formatted(controllerAddress());
        };
    }

    private String dLedgerPeers() {
        return nodes().mapToObj(node -> nodeName(node) + "-" + placement.hostOf(node) + ":" + port(node, DLEDGER))
                .collect(Collectors.joining(";"));
    }

    private String controllerAddress() {
        return placement.namesrvHost() + ":" + (basePort + CONTROLLER);
    }

    private int port(int node, int offset) {
        return basePort + PORTS_PER_NODE * node + offset;
    }
}
