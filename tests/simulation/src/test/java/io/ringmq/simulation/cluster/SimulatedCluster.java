package io.ringmq.simulation.cluster;

import io.ringmq.client.call.ClientRuntime;
import io.ringmq.namesrv.handler.BrokerDisconnectListener;
import io.ringmq.namesrv.handler.NameserverHandlers;
import io.ringmq.namesrv.kv.KvConfig;
import io.ringmq.namesrv.kv.KvStorage;
import io.ringmq.namesrv.kv.KvStore;
import io.ringmq.namesrv.route.LiveRoutes;
import io.ringmq.namesrv.route.RouteTable;
import io.ringmq.raft.SimulatedRaft;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.remoting.transport.ConnectionListener;
import io.ringmq.remoting.transport.HandlerTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A nameserver, and three nodes that each hold a replica of two rings. Clients run on machines of their own. */
public final class SimulatedCluster {
    public static final String NAMESERVER = "127.0.0.1:9876";

    public final ClusterSettings settings;
    public final Scheduler scheduler = new Scheduler();
    public final SimulatedBucket bucket;
    public final Trace trace;
    public final SimulatedNetwork network;
    public final List<Node> nodes = Stream.of("n0", "n1", "n2")
            .map(name -> new Node(name, scheduler, this::nodeEnded))
            .toList();
    public final List<SimulatedRing> rings;
    final Random random;
    private final List<Runnable> outageListeners = new ArrayList<>();

    private final Set<String> machines = new TreeSet<>();
    private final KvStorage nameserverDisk = new MemoryKvStorage();
    private @Nullable SimulatedProcess nameserver;

    /** Starts the servers, and runs until the rings have leaders and have registered. */
    public SimulatedCluster(long seed, ClusterSettings settings) {
        this.settings = settings;
        trace = new Trace(scheduler, settings.keepsFrames);
        TraceTimeConverter.use(trace);
        random = new Random(seed);
        network = new SimulatedNetwork(scheduler, random, trace);
        if (settings.accessControl) {
            network.security.enforce();
        }
        nodes.forEach(node -> machines.add(node.name));
        for (Node node : nodes) {
            node.upgrade(settings.featureLevel);
            node.disk.resize(settings.diskBytes);
            node.maxLogBytes = settings.maxLogBytes.get(nodes.indexOf(node));
        }
        bucket = new SimulatedBucket(scheduler, settings.backup);
        if (settings.lateMountMs > 0) {
            Node late = nodes.get(random.nextInt(nodes.size()));
            trace.event("the share of " + late + " is mounted only after " + settings.lateMountMs + " ms");
            scheduler.after(settings.lateMountMs, bucket.unmount(late));
        }
        LiveRoutes routes = startNameserver();
        rings = List.of(new SimulatedRing(0, this), new SimulatedRing(1, this));
        tick();
        scheduler.runFor(2_000);
        if (!rings.stream().allMatch(ring -> routes.current().brokers(ring.name).isPresent())) {
            throw new AssertionError("a ring has not registered: " + trace.all());
        }
        network.security.createApplicationUser(this);
    }

    private LiveRoutes startNameserver() {
        SimulatedProcess process = process("nameserver");
        nameserver = process;
        LiveRoutes routes = new LiveRoutes(scheduler::millis, 16 << 20);
        try {
            HandlerTable handlers = NameserverHandlers.table(routes, KvStore.open(nameserverDisk), Map.of());
            HandlerTable gated = network.security.behind(network.security.nameserverGate(scheduler), handlers);
            network.listen(process, NAMESERVER, gated, new BrokerDisconnectListener(routes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        process.every("the scan of brokers", 10_000, Runnable::run, () -> routes.apply(RouteTable::scan));
        return routes;
    }

    public SimulatedRing ring(String name) {
        return rings.stream().filter(ring -> ring.name.equals(name)).findFirst().orElseThrow();
    }

    /** Kills the nameserver, which loses its routes, and returns its restart. */
    public Runnable crashNameserver() {
        network.kill(Objects.requireNonNull(nameserver));
        return this::startNameserver;
    }

    private void tick() {
        scheduler.after(SimulatedRaft.TICK_MS, this::tick);
        nodes.forEach(node -> node.disk.measure());
        rings.forEach(SimulatedRing::tick);
    }

    /** Restarts the servers, and ends all clients, workloads and faults by dropping their tasks. */
    public void restartWithoutClients() {
        List<Runnable> restarts = nodes.stream().map(Node::crash).toList();
        Runnable restartOfNameserver = crashNameserver();
        scheduler.dropTasks();
        restartOfNameserver.run();
        restarts.forEach(Runnable::run);
        tick();
    }

    /** Returns the runtime for the builders of SDK clients on a machine. */
    public ClientRuntime sdk(String machine) {
        return new SimulatedRuntime(scheduler, network, process(machine), random);
    }

    /** Like {@link #sdk(String)}, with an observer of each request that is sent and of its result. */
    public ClientRuntime sdk(String machine, RequestObserver observer) {
        SimulatedProcess process = process(machine);
        process.observer = observer;
        return new SimulatedRuntime(scheduler, network, process, random);
    }

    /** Returns a client on a machine that sends any remoting request to any address. */
    public ClientTransport rawClient(String machine) {
        return rawClient(machine, HandlerTable.EMPTY);
    }

    /** Like {@link #rawClient(String)}, with handlers for the requests of servers. */
    public ClientTransport rawClient(String machine, HandlerTable handlers) {
        return network.transport(process(machine), handlers, ConnectionListener.NONE, UnaryOperator.identity());
    }

    /** Returns the names of the machines of nodes, nameserver and clients. */
    public List<String> machines() {
        return List.copyOf(machines);
    }

    private SimulatedProcess process(String machine) {
        machines.add(machine);
        SimulatedProcess process = new SimulatedProcess(machine, machine, scheduler);
        process.signer = network.security.clientSigner(machine);
        return process;
    }

    private static final class MemoryKvStorage implements KvStorage {
        private KvConfig saved = KvConfig.EMPTY;

        @Override
        public KvConfig load() {
            return saved;
        }

        @Override
        public void save(KvConfig table) {
            saved = table;
        }
    }

    /** Runs a listener whenever the last running node ends. */
    public void onOutage(Runnable listener) {
        outageListeners.add(listener);
    }

    private void nodeEnded() {
        if (nodes.stream().allMatch(Node::isDown)) {
            outageListeners.forEach(Runnable::run);
        }
    }
}
