package io.ringmq.cluster.apache;

import io.ringmq.cluster.ClusterView;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Daemon;
import io.ringmq.cluster.process.Directory;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.JavaCommand;
import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The processes of an {@link ApacheSpec}. Closing it kills them and deletes their data, and the end of this JVM kills them too. */
public final class ApacheCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String LAUNCHER = "io.ringmq.stock.OnLoopback";
    private static final int READ_WRITE = 6;
    private static final List<String> QUICK_START = List.of(
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote");

    private final ApacheSpec spec;
    private final ApacheLayout layout;
    private final Distribution distribution;
    private final Await await;
    private final List<String> jvmOptions;
    private final ClusterView view;

    private ApacheCluster(ApacheSpec spec, Distribution distribution, Await await, List<String> jvmOptions) {
        this.jvmOptions = jvmOptions;
        this.spec = spec;
        this.layout = spec.layout();
        this.distribution = distribution;
        this.await = await;
        UnaryOperator<Command> signer = spec.accessControl() ? ApacheAccess.ADMIN::sign : UnaryOperator.identity();
        this.view = new ClusterView(spec.namesrvAddress(), null, signer);
    }

    /** Starts the processes, and waits until all brokers are registered and one of them is the master. */
    public static ApacheCluster start(ApacheSpec spec, Distribution distribution, Await await) {
        return start(spec, distribution, await, QUICK_START);
    }

    /** Starts the processes with these options for the heap, the collector and the compiler. */
    public static ApacheCluster start(
            ApacheSpec spec, Distribution distribution, Await await, List<String> jvmOptions) {
        ApacheCluster cluster = new ApacheCluster(spec, distribution, await, jvmOptions);
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::killAll));
        boolean started = false;
        try {
            spec.save();
            cluster.startProcesses();
            started = true;
            return cluster;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to " + spec.dir(), e);
        } finally {
            if (!started) {
                cluster.close();
            }
        }
    }

    private void startProcesses() {
        if (spec.hasNameserver()) {
            // Start it first, because a broker that finds no nameserver retries only after 10 s.
            launch(ApacheLayout.NAMESERVER, ApacheLayout.NAMESERVER_MAIN)
                    .awaitReady(ApacheLayout.READY_LINE, TIMEOUT, await);
        }
        layout.nodes()
                .mapToObj(node -> launch(ApacheLayout.nodeName(node), ApacheLayout.BROKER_MAIN))
                .toList()
                .forEach(broker -> broker.awaitReady(ApacheLayout.READY_LINE, TIMEOUT, await));
        await.until("all brokers of " + layout.brokerName() + " registered, and a master", TIMEOUT, this::isHealthy);
        if (spec.accessControl()) {
            layout.nodes()
                    .forEach(node ->
                            spec.access().requests().forEach(request -> call(layout.brokerAddress(node), request)));
        }
    }

    private boolean isHealthy() {
        Map<Long, String> addresses = view.addresses(layout.brokerName());
        return addresses.containsKey(0L)
                && Set.copyOf(addresses.values()).size() == layout.mode().brokers();
    }

    private Daemon.Starting launch(String process, String mainClass) {
        return launch(process, layout.mode().peer(), mainClass, "-c");
    }

    private Daemon.Starting launch(String process, String peer, String mainClass, String fileOption) {
        List<String> options = new ArrayList<>(List.of(
                "-Djava.net.preferIPv4Stack=true",
                "--add-opens=java.base/java.net=ALL-UNNAMED",
                // 4.9 predates the Java module system.
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "--add-opens=java.base/jdk.internal.ref=ALL-UNNAMED",
                // Without an address, RocketMQ asks a host on the internet for one.
                "-Drocketmq.namesrv.addr=" + spec.namesrvAddress()));
        options.addAll(jvmOptions);
        options.addAll(layout.directoryOptions(process));
        List<String> arguments =
                List.of(mainClass, fileOption, spec.file(process).toString());
        return daemon(process).start(JavaCommand.of(options, distribution.peerWithPrograms(peer), LAUNCHER, arguments));
    }

    /** Starts the proxy for gRPC clients, and returns its address. */
    public String startProxy() {
        launch(ApacheLayout.PROXY, ApacheLayout.PROXY, ApacheLayout.PROXY_MAIN, "-pc")
                .awaitReady(ApacheLayout.PROXY_READY_LINE, TIMEOUT, await);
        return layout.proxyAddress();
    }

    /** Returns the process ids of the brokers and the proxy. */
    public List<Long> processIds() {
        return Stream.concat(layout.nodes().mapToObj(ApacheLayout::nodeName), Stream.of(ApacheLayout.PROXY))
                .flatMap(name -> daemon(name).process().stream())
                .map(ProcessHandle::pid)
                .toList();
    }

    private Daemon daemon(String process) {
        return new Daemon(spec.dir(), process);
    }

    public ApacheSpec spec() {
        return spec;
    }

    /** Signs as the cluster's administrator, if it has one. */
    public ClusterView view() {
        return view;
    }

    /** The address of the master; an election is waited for. */
    public String master() {
        return layout.brokerAddress(await.first(
                "a master of " + layout.brokerName(),
                TIMEOUT,
                () -> view.leader(layout.brokerName()).stream()
                        .mapToInt(layout::nodeAt)
                        .findFirst()));
    }

    /** The successful response of a broker. A request is repeated until there is a response. */
    public Command call(String address, Command request) {
        List<Command> responses = new ArrayList<>();
        await.until("a response of " + address + " to request " + request.code(), TIMEOUT, () -> {
            view.call(address, request).ifPresent(responses::add);
            return !responses.isEmpty();
        });
        Command response = responses.get(0);
        if (response.code() != ResponseCode.SUCCESS) {
            throw new IllegalStateException(address + " refused request " + request.code() + " with " + response.code()
                    + ": " + response.remark());
        }
        return response;
    }

    /** Creates a topic on the master, as {@code mqadmin updateTopic} does, and waits for its route. */
    public void createTopic(String topic, int queues) {
        CreateTopicHeader header =
                new CreateTopicHeader(topic, "TBW102", queues, queues, READ_WRITE, "SINGLE_TAG", 0, false, null);
        call(master(), Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC, header));
        await.until("a route to topic " + topic, TIMEOUT, () -> view.hasRoute(topic));
    }

    /** Kills a broker as {@code kill -9} does. */
    public void kill(int node) {
        daemon(ApacheLayout.nodeName(node)).kill();
    }

    /** Kills the brokers; the nameserver runs on. */
    public void killBrokers() {
        layout.nodes().forEach(this::kill);
    }

    private void killAll() {
        daemon(ApacheLayout.PROXY).kill();
        killBrokers();
        daemon(ApacheLayout.NAMESERVER).kill();
    }

    @Override
    public void close() {
        killAll();
        view.close();
        Directory.delete(layout.dataDir());
    }
}
