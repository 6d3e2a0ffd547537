package io.ringmq.broker.main;

import io.ringmq.broker.access.NodeAccess;
import io.ringmq.broker.admin.AdminAccess;
import io.ringmq.broker.admin.AdminNode;
import io.ringmq.broker.config.BrokerConfig;
import io.ringmq.broker.config.MonitoringSettings;
import io.ringmq.broker.config.RingEndpoint;
import io.ringmq.broker.metrics.NodeMonitor;
import io.ringmq.broker.retention.RetentionFeature;
import io.ringmq.broker.ring.ServedRings;
import io.ringmq.broker.scrub.Scrubber;
import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.broker.time.ScheduledTimer;
import io.ringmq.broker.time.Timer;
import io.ringmq.console.api.ConsoleServer;
import io.ringmq.namesrv.main.Nameserver;
import io.ringmq.namesrv.main.NameserverConfig;
import io.ringmq.namesrv.route.LiveRoutes;
import io.ringmq.raft.LeadershipGuards;
import io.ringmq.raft.RaftException;
import io.ringmq.raft.RaftHost;
import io.ringmq.raft.RaftHostOptions;
import io.ringmq.raft.RaftStatus;
import io.ringmq.raft.rpc.Introduction.Lifecycle;
import io.ringmq.raft.rpc.Introduction.Stop;
import io.ringmq.raft.rpc.PeerKeys;
import io.ringmq.raft.rpc.ZoneCompression;
import io.ringmq.raft.tls.RaftTls;
import io.ringmq.remoting.Release;
import io.ringmq.remoting.cluster.ClusterTransport;
import io.ringmq.remoting.protocol.ConnectionFailedException;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.tls.TlsException;
import io.ringmq.remoting.tls.TlsFiles;
import io.ringmq.remoting.transport.ClientOptions;
import io.ringmq.remoting.transport.ClientTls;
import io.ringmq.remoting.transport.Connection;
import io.ringmq.remoting.transport.ConnectionListener;
import io.ringmq.remoting.transport.Cost;
import io.ringmq.remoting.transport.EventLoops;
import io.ringmq.remoting.transport.RemotingClient;
import io.ringmq.remoting.transport.ServerTls;
import io.ringmq.server.admin.AdminKey;
import io.ringmq.server.http.HttpServer;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running broker: one Raft server, one set of network threads, and the rings of this node. */
public final class BrokerProcess implements AutoCloseable {
    private static final long WATCH_INTERVAL_MS = 1_000;
    private static final long CONSOLE_TICK_MS = 1_000;

    private static final long SCRUB_BYTES_PER_SECOND = 8L << 20;
    private static final long CERTIFICATES_INTERVAL_MS = 10_000;
    private static final long SCRUB_DELAY_MS = 600_000;
    private static final long SCRUB_AFTER_DAMAGE_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(BrokerProcess.class);

    private final BrokerConfig config;
    private final NodeMemory memory;
    private final Consumer<Throwable> onFailure;
    private final @Nullable Runnable restart;
    private final Closer resources = new Closer();
    private final List<RingSlot> rings = new CopyOnWriteArrayList<>();

    /** The routes of the embedded nameserver. They are empty if there is none. */
    private final LiveRoutes routes = new LiveRoutes(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));

    private final ServedRings served = new ServedRings();
    /** Redirects the clients of the gRPC port to other nodes, if there is such a port. */
    private volatile Runnable drainGrpc = () -> {};

    private volatile StopWait.Blockers stopBlockers = first -> List.of();
    private volatile Supplier<@Nullable String> restartReport = () -> null;
    private volatile Stop stop = Stop.NONE;

    private BrokerProcess(BrokerConfig config, Consumer<Throwable> onFailure, @Nullable Runnable restart) {
        this.config = config;
        this.memory = new NodeMemory(config.memory());
        this.restart = restart;
        this.onFailure = onFailure;
    }

    /**
     * Starts the node. The rings are listening when this returns, and their leaders are elected later.
     *
     * @param onFailure called once when a ring has failed permanently
     * @throws IOException if the data directory, an address or the Raft files cannot be used
     */
    public static BrokerProcess start(BrokerConfig config, Consumer<Throwable> onFailure) throws IOException {
        return start(config, onFailure, null);
    }

    /**
     * Starts a node that operators can restart.
     *
     * @param restart see {@link AdminNode#restart}
     */
    static BrokerProcess start(BrokerConfig config, Consumer<Throwable> onFailure, @Nullable Runnable restart)
            throws IOException {
        BrokerProcess process = new BrokerProcess(config, onFailure, restart);
        try {
            process.open();
            return process;
        } catch (RaftException e) {
            process.close();
            throw new IOException(e.getMessage(), e);
        } catch (IOException | RuntimeException e) {
            process.close();
            throw e;
        }
    }

    private void open() throws IOException {
        LOG.info(
                "RingMQ {}, feature levels {} to {}",
                Release.VERSION,
                FeatureLevel.OLDEST_REPLAYED,
                FeatureLevel.LATEST);
        DataDirectory data = claimData();
        TlsFiles certificates = certificates();
        ServerTls tls = config.network().tls().server(certificates);
        RaftTls raftTls = new RaftPortTls(config.network(), config.node()).of(certificates);
        HttpServer http = NodeHttp.create(config, tls, resources);
        openNameserver(data, certificates);
        DiskSpace space = diskSpace(data);
        Maintenance maintenance = data.maintenance(Clock.systemUTC());
        ScheduledTimer timer = resources.add(new ScheduledTimer("broker-timer"));
        DutyPool executor = resources.add(new DutyPool("upkeep", 1));
        Scrubber scrubber = new Scrubber(
                () -> rings.stream().flatMap(RingSlot::scrubbed).toList(),
                SCRUB_BYTES_PER_SECOND,
                Clock.systemUTC(),
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
                timer,
                executor);
        AdminNode node = new LocalAdminNode(
                Clock.systemUTC().instant(),
                config.monitoring(),
                space,
                maintenance,
                scrubber,
                restart,
                NodeSecurity.warning(config),
                certificates);
        AdminAccess admin = admin(data, node);
        AdminKey key = admin == null ? null : admin.key();
        NodeBackup backup = resources.add(new NodeBackup(config, key));
        NodeAccess access = access(admin);
        EventLoops loops =
                resources.add(new EventLoops("client-io", config.network().ioThreads(), memory.limits()));
        RemotingClient remoting = client(loops, access, raftTls.outboundTls() ? certificates : null);
        NodeMonitor monitor = new NodeMonitor(config, node, access, key, space, Clock.systemUTC(), certificates);
        RaftHost host = startRaft(data, space, raftTls, admin, monitor);
        NodeHttp.start(config, http, monitor, resources);
        Services services = new Services(timer, monitor, remoting, space, maintenance, admin, tls, served, backup);
        openRings(new RingHosting(config, data, host, loops, services));
        if (http != null) {
            serve(http, resources.add(NodeConsole.open(config, toMembers(remoting), admin, access)), timer);
        }
        if (config.network().grpcPort().isPresent()) {
            drainGrpc = NodeGrpc.open(config, services, loops, resources);
        }
        stopBlockers = host::stopBlockers;
        NodeReserve.keepFilled(data.reserve(), timer, resources);
        startScrubbing(scrubber);
        watch(timer, space);
        if (certificates != null) {
            reload(timer, executor, certificates);
        }
    }

    private DiskSpace diskSpace(DataDirectory data) {
        DiskSpace space = new DiskSpace(
                data::usage,
                config.storage().minFreeDiskBytes(),
                () -> rings.stream()
                        .flatMap(RingSlot::retention)
                        .mapToLong(RetentionFeature::storedBytes)
                        .sum(),
                () -> rings.stream().flatMap(RingSlot::retention).anyMatch(RetentionFeature::waitsForUpload));
        space.refuseOn(() -> NodeReserve.shortage(data.reserve()));
        space.check();
        return space;
    }

    private void openRings(RingHosting hosting) throws IOException {
        for (RingEndpoint endpoint : config.node().rings()) {
            RingSlot slot = resources.add(new RingSlot(hosting, endpoint));
            slot.open();
            rings.add(slot);
        }
    }

    /** Creates the client for nameservers and for the client ports of other nodes. */
    private RemotingClient client(EventLoops loops, NodeAccess access, @Nullable TlsFiles certificates) {
        return resources.add(new RemotingClient(
                ClientOptions.defaults(),
                access.nameserverHandlers()
                        .on(RequestCode.RELAY_GRPC, Cost.EVENT_LOOP, served::handleCommand)
                        .build(),
                loops,
                new NameserverConnections(),
                certificates == null ? null : new ClientTls(certificates, true),
                access::signFor));
    }

    private void serve(HttpServer http, ConsoleServer console, ScheduledTimer timer) {
        http.route("/", console);
        restartReport = console::restartReport;
        Timer.Timeout ticks = timer.every("the samples of the console", CONSOLE_TICK_MS, Runnable::run, console::tick);
        resources.<AutoCloseable>add(ticks::cancel);
    }

    private MemberTransport toMembers(RemotingClient remoting) {
        return new MemberTransport(
                ClusterTransport.over(remoting), () -> rings.stream().flatMap(RingSlot::members));
    }

    private NodeAccess access(@Nullable AdminAccess admin) {
        return new NodeAccess(
                config.node().nodeId(),
                admin == null ? null : admin.control(),
                () -> rings.stream().flatMap(RingSlot::gate).toList(),
                Clock.systemUTC(),
                new Random());
    }

    private DataDirectory claimData() throws IOException {
        DataDirectory data = resources.add(DataDirectory.lock(config.node().dataDir()));
        data.openReserve(config.storage().minFreeDiskBytes());
        data.claim(config.node().clusterName(), config.node().nodeId());
        List<String> rings =
                config.node().rings().stream().map(RingEndpoint::groupName).toList();
        data.expectRings(rings);
        DroppedRings.check(config.node(), rings);
        data.checkForRestore(rings);
        NodeReserve.loadZstandard(data.reserve());
        memory.log();
        return data;
    }

    private RaftHost startRaft(
            DataDirectory data, DiskSpace space, RaftTls raftTls, @Nullable AdminAccess admin, NodeMonitor monitor) {
        ZoneCompression compression = ZoneCompression.forZone(
                config.raft().compressBetweenZones() ? config.monitoring().zone() : "");
        monitor.watchReplication(compression);
        NodeIntroduction introduction = new NodeIntroduction(
                config, NodeIntroduction.capacity(config, space), admin == null ? null : admin.key(), this::lifecycle);
        Founders founders = Founders.of(config.node());
        RaftHostOptions options = RaftHostOptions.of(
                        founders.self(), config.network().bindAddress())
                .withGuards(LeadershipGuards.defaults()
                        .withIneligibility(space::refusalReason)
                        .withSpaceWait(data.reserve()::hasWaitingWrites)
                        .withIntroduction(introduction, reason -> onSettingsConflict(data, reason))
                        .withBootId(BootId.read())
                        .withRejoining(config.node().bootstrap().rejoinVolume().isPresent()))
                .withCompression(compression)
                .withTls(raftTls)
                .withKeys(admin == null ? PeerKeys.NONE : NodeSecurity.peerKeys(config, admin.key(), data));
        return resources.add(RaftHost.start(options, founders.members()));
    }

    private Lifecycle lifecycle() {
        return new Lifecycle(
                stop, rings.stream().flatMap(RingSlot::retiredGroup).collect(Collectors.toSet()));
    }

    /** Fails the node because a ring, whose log is empty here, has members with different binding settings. */
    private void onSettingsConflict(DataDirectory data, String reason) {
        SettingsConflictException refusal = new SettingsConflictException(reason);
        if (holdsNothing()) {
            try {
                data.release();
            } catch (IOException e) {
                refusal.addSuppressed(e);
            }
        }
        onFailure.accept(refusal);
    }

    /** Returns whether the logs of the open rings are all empty. A refusal may arrive before every ring is open. */
    private boolean holdsNothing() {
        return status().values().stream().allMatch(ring -> ring.progress().storedIndex() == 0);
    }

    /** Thrown if this node's settings conflict with those of its rings. A restart does not help. */
    static final class SettingsConflictException extends Exception {
        private static final long serialVersionUID = 1L;

        SettingsConflictException(String message) {
            super(message);
        }
    }

    private @Nullable TlsFiles certificates() throws IOException {
        try {
            return config.network().tls().files();
        } catch (TlsException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Periodically reloads replaced certificates. The timer drops the task when it is closed. */
    private static void reload(ScheduledTimer timer, DutyPool executor, TlsFiles certificates) {
        timer.every("reading the certificates", CERTIFICATES_INTERVAL_MS, executor, certificates::reload);
    }

    /**
     * Returns whether the embedded nameserver knows a leader for each of this node's rings, so that clients can find
     * them.
     */
    boolean isFoundByClients() {
        List<String> led = routes.current().brokers().stream()
                .filter(broker -> broker.byId().containsKey(0L))
                .map(broker -> broker.brokerName())
                .toList();
        return config.node().rings().stream().allMatch(ring -> led.contains(ring.name()));
    }

    /** Opens the embedded nameserver, if one is configured. It closes last, because the rings unregister from it. */
    private void openNameserver(DataDirectory data, @Nullable TlsFiles certificates) throws IOException {
        if (config.node().nameserverPort().isEmpty()) {
            return;
        }
        int port = config.node().nameserverPort().getAsInt();
        if (config.node().nameservers().stream().noneMatch(address -> address.endsWith(":" + port))) {
            LOG.warn(
                    "no address in namesrvAddr has embeddedNamesrvPort {}: that nameserver will not know this node",
                    port);
        }
        Nameserver nameserver = resources.add(new Nameserver(
                new NameserverConfig(
                                port,
                                config.network().bindAddress(),
                                data.nameserver(),
                                config.network().tls(),
                                config.security().access())
                        .withExternalPort(config.network().external().portFor(port)),
                routes,
                certificates,
                memory.limits(),
                config.memory().defaultRequestBytes(),
                data.space()));
        try {
            LOG.info("a nameserver in this process listens on port {}", nameserver.start());
        } catch (ConnectionFailedException e) {
            throw new IOException("embeddedNamesrvPort: " + e.getMessage(), e);
        }
    }

    /** Starts the daily scrubbing of the logs. */
    private void startScrubbing(Scrubber scrubber) {
        // Scrub sooner if startup found damage, since there is usually more.
        boolean wasDamaged = rings.stream()
                .flatMap(RingSlot::scrubbed)
                .anyMatch(scrubbed -> scrubbed.log().repairs() > 0);
        resources.add(scrubber).startAfter(wasDamaged ? SCRUB_AFTER_DAMAGE_MS : SCRUB_DELAY_MS);
    }

    private @Nullable AdminAccess admin(DataDirectory data, AdminNode node) throws IOException {
        Optional.ofNullable(node.securityWarning()).ifPresent(LOG::warn);
        AdminKey key = config.security().access().readKey();
        if (key == null) {
            LOG.info("no adminKeyFile is set: ringmq admin cannot be used with this node");
            return null;
        }
        return new AdminAccess(key, node, NodeSecurity.open(config, key, data, resources), () -> restartReport.get());
    }

    /**
     * Monitors disk space, memory and failed rings until the timer is closed. The disk may stall, so it is queried on its own
     * thread.
     */
    private void watch(ScheduledTimer timer, DiskSpace space) {
        DutyPool disk = resources.add(new DutyPool("disk-watch", 1));
        timer.every("the disk space check", DiskSpace.CHECK_INTERVAL_MS, disk, space::check);
        timer.every("the check for failed rings", WATCH_INTERVAL_MS, Runnable::run, this::reportFailures);
        timer.every(
                "the memory for connections",
                WATCH_INTERVAL_MS,
                Runnable::run,
                () -> memory.resizeConnections(rings.stream().flatMap(RingSlot::budgets)));
    }

    private void reportFailures() {
        rings.forEach(ring -> ring.failure().ifPresent(onFailure));
    }

    /** Returns the current status of each ring on this node, by name. */
    Map<String, RaftStatus> status() {
        Map<String, RaftStatus> status = new TreeMap<>();
        rings.forEach(ring -> ring.describe(status::put));
        return status;
    }

    /** The services that the rings share. */
    record Services(
            ScheduledTimer timer,
            NodeMonitor monitor,
            RemotingClient remoting,
            DiskSpace space,
            Maintenance maintenance,
            @Nullable AdminAccess admin,
            @Nullable ServerTls tls,
            ServedRings served,
            NodeBackup backup) {}

    /** The node-level state that operators inspect and change. */
    private record LocalAdminNode(
            Instant startedAt,
            MonitoringSettings monitoring,
            DiskSpace space,
            Maintenance maintenance,
            Scrubber scrubber,
            @Nullable Runnable restart,
            @Nullable String securityWarning,
            @Nullable TlsFiles certificates)
            implements AdminNode {
        @Override
        public @Nullable String zone() {
            return monitoring.zone().isEmpty() ? null : monitoring.zone();
        }

        @Override
        public @Nullable Instant certificateExpires() {
            return certificates == null ? null : certificates.expires();
        }

        @Override
        public Scrubber.Findings scrubFindings() {
            return scrubber.findings();
        }

        @Override
        public long freeDiskBytes() {
            return space.freeBytes();
        }

        @Override
        public @Nullable String writeRefusalReason() {
            return space.refusalReason();
        }

        @Override
        public boolean isInMaintenance() {
            return maintenance.isOn();
        }

        @Override
        public void setMaintenance(boolean on) throws IOException {
            maintenance.set(on);
        }
    }

    /** Notifies the rings of a closed connection, because a nameserver drops the registrations made over it. */
    private final class NameserverConnections implements ConnectionListener {
        @Override
        public void opened(Connection connection) {}

        @Override
        public void closed(Connection connection) {
            rings.forEach(RingSlot::nameserverConnectionLost);
        }
    }

    /** Transfers leaderships, waits until the rings can spare this node, and then serves until clients have new routes. */
    void drain(Runnable afterWait) {
        Draining.awaitReplies(RingSlot.departures(rings), config.stopDrainSeconds());
        if (config.stopWaitSeconds() > 0 && config.stopDrainSeconds() > 0) {
            stop = Stop.WAITING;
            StopWait.await(RingSlot.departures(rings), stopBlockers, config.stopWaitSeconds());
            Draining.awaitReplies(RingSlot.departures(rings), config.stopDrainSeconds());
        }
        afterWait.run();
        stop = Stop.LEAVING;
        drainGrpc.run();
        Draining.drain(RingSlot.departures(rings), config.stopDrainSeconds());
    }

    /** Transfers leaderships, unregisters from the nameservers and closes everything. Idempotent. */
    @Override
    public void close() {
        resources.close();
    }
}
