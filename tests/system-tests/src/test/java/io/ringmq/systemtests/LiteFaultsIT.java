package io.ringmq.systemtests;

import static io.ringmq.systemtests.LiteTraffic.NAMES;
import static io.ringmq.systemtests.LiteTraffic.PARENT;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Event;
import io.ringmq.systemtests.LiteHistory.Subscription;
import io.ringmq.systemtests.LiteTraffic.Send;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Apache's clients for Java and Node.js send to a thousand lite topics, which an exclusive, a shared and a wildcard group consume.
 * Consumers join and close all the time, the leader is killed three times, and so is a process with consumers once. With each leader, a
 * Node.js consumer closes while it has a batch.
 */
@LongRun
@Isolated
class LiteFaultsIT {
    /** Longer than a ring may keep the batch of a consumer that is gone; see docs/how-to/grpc.md. */
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private static final Duration ABSENCE = Duration.ofSeconds(5);
    private static final int KILLS = 3;

    /** A consumer subscribes to one of this many parts of the lite topics. */
    private static final int PARTS = 4;

    private static final String EXCLUSIVE = "exclusive";
    private static final String SHARED = "shared";
    private static final String WILDCARD = "wildcard";
    private static final List<String> GROUPS = List.of(EXCLUSIVE, SHARED, WILDCARD);
    private static final Executor THREADS = task -> new Thread(task, "lite-members").start();

    /** A consumer, whose name begins with its group. */
    private record Member(GrpcProgram client, String name) {}

    private final GrpcCluster grpc = new GrpcCluster("lite-faults", false, ClusterSpec::withHttp);
    private final LocalCluster cluster = grpc.cluster();
    private final Await await = cluster.await();
    private final List<GrpcProgram> clients = new ArrayList<>();
    private final List<Subscription> evictions = new CopyOnWriteArrayList<>();
    private final AtomicInteger joined = new AtomicInteger();
    private final AtomicInteger taken = new AtomicInteger();
    private final ExecutorService subscribing = Executors.newFixedThreadPool(32);
    private volatile boolean changing = true;

    LiteFaultsIT() throws IOException {}

    @AfterEach
    void close() {
        changing = false;
        subscribing.shutdownNow();
        grpc.close();
    }

    @Test
    void nothingIsLostOrOutOfOrder() throws IOException, InterruptedException {
        if (cluster.awaitLeader(0) != 0) {
            // The clients connect to the first node, so they lose their node with the first leader.
            new AdminTool(cluster)
                    .untilDone(
                            "transfer-leader", "ring-0", "--to", cluster.spec().nodeName(0));
        }
        LiteCatalog catalog = LiteCatalog.of(cluster);
        catalog.parent(PARENT);
        catalog.group(EXCLUSIVE, PARENT, LiteCatalog.EXCLUSIVE);
        catalog.group(SHARED, PARENT);
        catalog.group(WILDCARD, PARENT, LiteCatalog.WILDCARD);
        GrpcProgram java = grpc.start(GrpcLibrary.JAVA_5_2_2);
        GrpcProgram node = grpc.start(GrpcLibrary.NODE);
        GrpcProgram victim = grpc.start(GrpcLibrary.JAVA_5_2_2);
        clients.addAll(List.of(java, node, victim));
        start(java, "lite-loop", WILDCARD);
        start(node, "lite-push", WILDCARD);
        try (LiteTraffic traffic = new LiteTraffic(List.of(java, node), await)) {
            killWhileItHasBatches(victim, traffic, java);
            List<CompletableFuture<Void>> changes = Stream.of(EXCLUSIVE, SHARED)
                    .map(group -> CompletableFuture.runAsync(() -> keepChanging(group, java, node, traffic), THREADS))
                    .toList();
            awaitJoins(PARTS, changes);
            for (int kill = 0; kill < KILLS; kill++) {
                System.out.println(
                        await.clock().instant() + " kills the leader after " + traffic.attempts() + " sends");
                killLeaderAndClose(node, traffic);
                await.pause(ABSENCE);
                GrpcFaultsIT.startDeadNodes(cluster);
                awaitJoins(PARTS, changes);
            }
            await.until(
                    "a message in every lite topic",
                    TIMEOUT,
                    () -> traffic.sends().stream().map(Send::lite).distinct().count() == NAMES);
            changing = false;
            changes.forEach(CompletableFuture::join);
            traffic.stop();
            verify(traffic);
        }
    }

    /** Its batches can reach other consumers only after it has been absent for a while. */
    private void killWhileItHasBatches(GrpcProgram victim, LiteTraffic traffic, GrpcProgram sender) {
        for (String group : List.of(EXCLUSIVE, SHARED)) {
            subscribe(group, start(victim, "lite-push", group), 0);
        }
        await.until("a consumer to be at work", TIMEOUT, () -> {
            traffic.send(sender, LiteTraffic.liteTopic(0), "slow");
            await.pause(Duration.ofSeconds(1));
            return victim.events().of("consumed").size()
                    > victim.events().of("left").size();
        });
        victim.kill();
    }

    /** If its node was the leader, the consumer keeps a Telemetry stream open for as long as its process runs. */
    private void killLeaderAndClose(GrpcProgram node, LiteTraffic traffic) {
        Member member = start(node, "lite-push", EXCLUSIVE);
        await.until(member.name + " to be at work", TIMEOUT, () -> {
            String lite = LiteTraffic.liteTopic(NAMES - taken.incrementAndGet());
            subscribe(EXCLUSIVE, member, lite);
            String id = traffic.send(node, lite, "slow");
            return await.holds(ABSENCE, () -> node.ids(member.name).contains(id));
        });
        cluster.kill(cluster.awaitLeader(0));
        node.request("lite-close", "name", member.name);
        cluster.awaitLeaders();
    }

    private Member start(GrpcProgram client, String command, String group) {
        String name = group + "-" + client.library() + "-" + command + "-" + joined.incrementAndGet();
        insist(client, command, "name", name, "group", group, "topic", PARENT);
        return new Member(client, name);
    }

    /** Repeats a call that may fail during a failover, and returns its response. */
    private Event insist(GrpcProgram client, String command, Object... namesAndValues) {
        List<Event> responses = new ArrayList<>();
        boolean done = await.holds(GrpcProgram.TIMEOUT, () -> {
            responses.add(0, client.request(command, namesAndValues));
            return responses.get(0).fields().containsKey("result");
        });
        assertTrue(done, () -> command + " " + List.of(namesAndValues) + ": " + responses.get(0));
        return responses.get(0);
    }

    private void subscribe(String group, Member member, int part) {
        IntStream.iterate(part, name -> name < NAMES, name -> name + PARTS)
                .mapToObj(LiteTraffic::liteTopic)
                .map(lite -> CompletableFuture.runAsync(() -> subscribe(group, member, lite), subscribing))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void subscribe(String group, Member member, String lite) {
        Event response = insist(member.client, "lite-subscribe", "name", member.name, "lite", lite);
        if (group.equals(EXCLUSIVE)) {
            evictions.add(new Subscription(lite, member.name, response.timeMs()));
        }
    }

    /**
     * Each part has its two latest consumers. A new one subscribes while an older one works on a slow message. Each turn has
     * another lite topic for that message, or their backlog would take minutes.
     */
    private void keepChanging(String group, GrpcProgram java, GrpcProgram node, LiteTraffic traffic) {
        List<Member> members = new ArrayList<>();
        for (int turn = 0; changing; turn++) {
            Member member = start(turn % 3 == 0 ? node : java, turn % 3 == 2 ? "lite-loop" : "lite-push", group);
            members.add(member);
            String lite = LiteTraffic.liteTopic(turn % NAMES);
            traffic.send(java, lite, "slow");
            await.pause(Duration.ofSeconds(1));
            traffic.send(java, lite, "none");
            subscribe(group, member, turn % PARTS);
            if (turn >= 2 * PARTS) {
                Member oldest = members.remove(0);
                THREADS.execute(() -> oldest.client.request("lite-close", "name", oldest.name));
            }
        }
    }

    private void awaitJoins(int count, List<CompletableFuture<Void>> changes) {
        int target = evictions.size() + count * NAMES / PARTS;
        await.until(count + " more consumers", TIMEOUT, () -> {
            changes.forEach(change -> change.getNow(null));
            return evictions.size() >= target;
        });
    }

    private List<Event> events(String group) {
        return clients.stream()
                .flatMap(client -> client.events().all().stream())
                .filter(event -> event.fields().getOrDefault("name", "").startsWith(group))
                .toList();
    }

    private Set<String> unprocessed(String group, List<String> ids) {
        Set<String> processed = events(group).stream()
                .filter(event -> event.is("left"))
                .map(event -> event.get("id"))
                .collect(toSet());
        return ids.stream().filter(id -> !processed.contains(id)).collect(toCollection(TreeSet::new));
    }

    private String explain(String group) {
        return CommandShell.of(cluster.spec().namesrvAddress())
                .run("group explain " + group, "")
                .toString();
    }

    private void verify(LiteTraffic traffic) {
        List<String> ids = grpc.stored(PARENT).ids("consumed");
        long stoppedMs = await.clock().millis();
        await.holds(
                TIMEOUT,
                Duration.ofSeconds(1),
                () -> GROUPS.stream().allMatch(group -> unprocessed(group, ids).isEmpty()));
        System.out.printf(
                "%d sends, %d acknowledged, %d stored; %d consumers; waited %d ms for the rest%n",
                traffic.attempts(),
                traffic.sends().size(),
                ids.size(),
                joined.get(),
                await.clock().millis() - stoppedMs);
        Map<String, List<String>> stored = ids.stream().collect(groupingBy(id -> id.substring(0, id.indexOf('/'))));
        List<Executable> checks = new ArrayList<>();
        for (String group : GROUPS) {
            LiteHistory history = new LiteHistory(traffic.sends(), stored, events(group));
            System.out.printf(
                    "%s: %d deliveries%n",
                    group,
                    history.events().stream()
                            .filter(event -> event.is("consumed"))
                            .count());
            checks.add(() -> assertEquals(Set.of(), unprocessed(group, ids), () -> explain(group)));
            checks.add(() -> assertEquals(List.of(), history.disordered(), group + " is out of order"));
            checks.add(() -> assertEquals(List.of(), history.overlapping(), group + " has two consumers at once"));
        }
        LiteHistory exclusive = new LiteHistory(traffic.sends(), stored, events(EXCLUSIVE));
        long contested = exclusive.contested(evictions);
        System.out.println(evictions.size() + " exclusive subscriptions, " + contested + " during a listener's call");
        checks.add(() -> assertEquals(List.of(), exclusive.misplaced(), "lost or stored out of order"));
        checks.add(() -> assertEquals(List.of(), exclusive.deliveredAfterEviction(evictions), "after an eviction"));
        checks.add(() -> assertTrue(contested > 0, "no consumer was evicted while it worked"));
        assertAll(checks);
        new AdminTool(cluster).untilDone("verify");
    }
}
