package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Signal;
import io.ringmq.systemtests.GrpcLoad.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Apache's gRPC clients, with their default settings, keep {@linkplain GrpcLoad sending and consuming} while one fault after the other
 * happens to three nodes. Prints the pauses that docs/results/clients.md has.
 */
@Isolated
class GrpcFaultsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration ABSENCE = Duration.ofSeconds(10);

    /** Longer than any client takes to abandon a silent node, if it does so at all. */
    private static final Duration FREEZE = Duration.ofSeconds(36);

    /** Longer than a message stays invisible without a holder. */
    private static final Duration HOLD = Duration.ofSeconds(40);

    private static final String HELD = "held-";

    private record Phase(String name, long fromMs, long toMs) {}

    private final List<GrpcLoad> loads = new ArrayList<>();
    private final List<Phase> phases = new ArrayList<>();
    private long heldMs;

    @Test
    void theJavaClientSurvivesAFailover() throws IOException, InterruptedException {
        try (GrpcCluster grpc = new GrpcCluster("grpc-failover", false, spec -> spec)) {
            LocalCluster cluster = grpc.cluster();
            loads.add(new GrpcLoad(grpc, grpc.start(GrpcLibrary.JAVA_5_2_2)));
            loads.forEach(GrpcLoad::start);
            awaitFlow(cluster.await());
            phase(cluster.await(), "leader killed", () -> inject(cluster, Disturbance.LEADER_KILLED));
            loads.forEach(load -> load.client().call("release"));
            finish(grpc);
        }
    }

    @Test
    @LongRun
    void clientsSurviveFaultsInAnOpenCluster() throws IOException, InterruptedException {
        run(false);
    }

    @Test
    @LongRun
    void clientsSurviveFaultsInASecuredClusterBehindABalancer() throws IOException, InterruptedException {
        run(true);
    }

    @AfterEach
    void stop() {
        loads.forEach(GrpcLoad::close);
    }

    private void run(boolean secured) throws IOException, InterruptedException {
        try (GrpcCluster grpc = new GrpcCluster("grpc-faults", secured, ClusterSpec::withHttp)) {
            LocalCluster cluster = grpc.cluster();
            Await await = cluster.await();
            for (GrpcLibrary library : GrpcLibrary.values()) {
                loads.add(new GrpcLoad(grpc, secured ? grpc.startBehindBalancer(library) : grpc.start(library)));
            }
            loads.forEach(GrpcLoad::start);
            awaitFlow(await);
            // In the next three faults no client is without a node for long, so it keeps the messages that it holds.
            phase(await, "at rest", () -> await.pause(ABSENCE));
            phase(await, "leader killed", () -> inject(cluster, Disturbance.LEADER_KILLED));
            phase(await, "SIGTERM", () -> inject(cluster, Disturbance.LEADER_STOPPED));
            phase(await, "all killed", () -> killAll(cluster));
            await.until(
                    "the last held messages to be overdue",
                    TIMEOUT,
                    () -> await.clock().millis() > heldMs + HOLD.toMillis());
            loads.forEach(load -> load.client().call("release"));
            phase(await, "frozen", () -> freezeLeader(cluster, secured));
            finish(grpc);
        }
    }

    /** Stops the load, and checks all that it has recorded. */
    private void finish(GrpcCluster grpc) throws IOException {
        LocalCluster cluster = grpc.cluster();
        loads.forEach(GrpcLoad::stopSending);
        cluster.await().holds(TIMEOUT, () -> missing(Long.MAX_VALUE).isEmpty());
        String table = table();
        System.out.println(table);
        Files.writeString(cluster.spec().dir().resolve("matrix.md"), table);
        List<String> broken = new ArrayList<>();
        for (GrpcLoad load : loads) {
            broken.addAll(
                    new GrpcVerdict(load).violations(topic -> grpc.stored(topic).ids("consumed")));
        }
        assertEquals(List.of(), broken);
    }

    /** Makes a push consumer of each client hold a message. A fault that follows immediately precedes the renewal. */
    private void hold(Await await) {
        String id = HELD + phases.size();
        loads.forEach(load -> load.client().call("send", "topic", load.name(Kind.NORMAL), "id", id, "fate", "hold"));
        loads.forEach(load -> load.client().awaitIds(load.name(Kind.NORMAL), List.of(id)));
        heldMs = await.clock().millis();
    }

    private void inject(LocalCluster cluster, Disturbance fault) {
        hold(cluster.await());
        fault.inject(cluster);
        cluster.await().pause(ABSENCE);
        startDeadNodes(cluster);
    }

    private void killAll(LocalCluster cluster) {
        List<Long> nodes =
                IntStream.range(0, ClusterSpec.NODES).mapToObj(cluster::pid).toList();
        hold(cluster.await());
        Signal.STOP.send(nodes); // kill them all simultaneously
        IntStream.range(0, ClusterSpec.NODES).forEach(cluster::kill);
        startDeadNodes(cluster);
    }

    /** Beside all these clients a node may take longer to start than other tests allow. */
    static void startDeadNodes(LocalCluster cluster) {
        List<Integer> dead = cluster.deadNodes();
        dead.forEach(cluster::launchNode);
        cluster.await()
                .until(
                        "nodes " + dead + " to be ready",
                        TIMEOUT,
                        () -> dead.stream().allMatch(cluster::hasBecomeReady));
        Disturbance.NODE_RETURNED.inject(cluster);
    }

    /** Clients behind the balancer work again while the node is frozen. */
    private void freezeLeader(LocalCluster cluster, boolean areBalanced) {
        List<Long> leader = List.of(cluster.pid(cluster.awaitLeader(0)));
        Signal.STOP.send(leader);
        long frozenMs = cluster.await().clock().millis();
        cluster.await().pause(FREEZE);
        boolean flows = !areBalanced
                || cluster.await().holds(TIMEOUT, () -> loads.stream().allMatch(load -> load.flowsSince(frozenMs)));
        Signal.CONT.send(leader);
        assertTrue(flows, "clients behind the balancer wait for the frozen node");
    }

    /** A phase lasts until every client works again and has caught up. */
    private void phase(Await await, String name, Runnable fault) {
        long fromMs = await.clock().millis();
        fault.run();
        awaitFlow(await);
        phases.add(new Phase(name, fromMs, await.clock().millis()));
        System.out.println(name + " took " + (await.clock().millis() - fromMs) / 1_000 + " s");
    }

    private void awaitFlow(Await await) {
        long nowMs = await.clock().millis();
        await.until("every client to work after " + phases, TIMEOUT, () -> {
            await.pause(Duration.ofSeconds(1));
            return loads.stream().allMatch(load -> load.flowsSince(nowMs));
        });
        await.holds(TIMEOUT, () -> {
            await.pause(Duration.ofSeconds(1));
            return missing(nowMs).isEmpty();
        });
        assertEquals(List.of(), missing(nowMs), "acknowledged, and not delivered after " + phases);
    }

    private List<String> missing(long beforeMs) {
        return loads.stream().flatMap(load -> load.missing(beforeMs).stream()).toList();
    }

    private String table() {
        StringBuilder table = new StringBuilder("| send / receive / latest message (failed sends) | sends |");
        phases.forEach(phase -> table.append(' ').append(phase.name()).append(" |"));
        table.append("\n|").append(" --- |".repeat(phases.size() + 2));
        for (GrpcLoad load : loads) {
            GrpcVerdict verdict = new GrpcVerdict(load);
            int sends = List.of(Kind.values()).stream()
                    .mapToInt(kind -> load.sends(kind).size())
                    .sum();
            table.append("\n| ")
                    .append(load.client().library())
                    .append(" | ")
                    .append(sends)
                    .append(" |");
            phases.forEach(phase -> table.append(' ')
                    .append(verdict.pauses(phase.fromMs(), phase.toMs()))
                    .append(" |"));
        }
        return table.append('\n').toString();
    }
}
