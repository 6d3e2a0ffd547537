package io.ringmq.console.api;

import static io.ringmq.console.cluster.Phrase.arg;

import io.ringmq.admin.cluster.AdminClient;
import io.ringmq.admin.cluster.Node;
import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.admin.plan.DowntimeChecks;
import io.ringmq.admin.plan.LeaderRebalance;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.ClusterView;
import io.ringmq.console.cluster.Phrase;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.console.cluster.Topology;
import io.ringmq.server.text.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints that operate on rings. Each checks a fresh cluster status by the same rules as ringmq admin, and none can
 * be forced.
 */
final class RingActions {
    /** This exceeds the 30 s interval at which RocketMQ clients refresh their routes. */
    private static final int SETTLE_SECONDS = 35;

    private static final int MAX_SETTLE_SECONDS = 600;

    private final ClusterView cluster;
    private final RollingRestartRunner restarts;

    record Outcome(boolean done, List<Text> effects, List<Text> obstacles) {}

    RingActions(ClusterView cluster, RollingRestartRunner restarts) {
        this.cluster = cluster;
        this.restarts = restarts;
    }

    Outcome transfer(RequestScopedClient client, Parameters params) {
        Topology topology = client.topologyWithReplicas(0);
        RingStatus ring = topology.ring(params.text("ring"));
        String to = params.text("to");
        String target = member(topology, topology.membersOf(ring), to);
        if (ring.leader().isEmpty()) {
            return blockedOutcome(params, Phrase.NO_LEADER.with(arg("ring", ring.name())));
        }
        if (ring.leaderView().self().equals(target)) {
            return execute(
                    params,
                    List.of(Phrase.LEADS_ALREADY.with(arg("node", to), arg("ring", ring.name()))),
                    List.of(),
                    () -> {});
        }
        List<Text> obstacles = new ArrayList<>();
        new RingReport(topology).memberProblem(ring, target).ifPresent(obstacles::add);
        List<String> ineligibleReasons = ring.isVoter(target)
                ? Topology.status(ring, target)
                        .map(status -> status.raft().withheld())
                        .orElse(List.of())
                : List.of("it has no vote");
        ineligibleReasons.forEach(reason -> obstacles.add(
                Phrase.CANNOT_LEAD.with(arg("node", to), arg("ring", ring.name()), arg("detail", reason))));
        Text effect = Phrase.LEADER_MOVES.with(
                arg("ring", ring.name()), arg("from", LeaderRebalance.leaderOf(ring)), arg("to", to));
        return execute(params, List.of(effect), obstacles, () -> cluster.admin().transferLeader(ring, target));
    }

    Outcome maintenance(RequestScopedClient client, Parameters params) {
        boolean on = params.oneOf("on", "true", "false").equals("true");
        Topology topology = client.topologyWithReplicas(0);
        Node node = reachableNode(topology, params.text("node")).orElse(null);
        if (node == null) {
            return blockedOutcome(params, Phrase.NODE_DOWN.with(arg("node", params.text("node"))));
        }
        List<Text> effects = new ArrayList<>(
                List.of((on ? Phrase.MAINTENANCE_BEGINS : Phrase.MAINTENANCE_ENDS).with(arg("node", node.id()))));
        List<Text> obstacles = new ArrayList<>();
        if (on) {
            node.leads()
                    .forEach(ring -> effects.add(Phrase.HANDS_OVER.with(arg("node", node.id()), arg("ring", ring))));
            DowntimeChecks.maintenanceBlockers(topology.rings(), node)
                    .forEach(reason -> obstacles.add(Phrase.UNSAFE.with(arg("detail", reason))));
        }
        return execute(params, effects, obstacles, () -> cluster.admin().setMaintenance(node.clientAddress(), on));
    }

    Outcome restart(RequestScopedClient client, Parameters params) {
        int settleSeconds = params.seconds("settleSeconds", MAX_SETTLE_SECONDS, SETTLE_SECONDS);
        Topology topology = client.topologyWithReplicas(0);
        if (restarts.isRunning()) {
            return blockedOutcome(params, Phrase.RESTART_RUNNING.with());
        }
        AdminClient admin = cluster.admin();
        Set<Node> chosen = new HashSet<>();
        Set<Text> obstacles = new LinkedHashSet<>();
        for (String name : params.has("nodes") ? params.texts("nodes") : topology.members()) {
            reachableNode(topology, name)
                    .ifPresentOrElse(
                            chosen::add,
                            () -> obstacles.add(Phrase.NODE_DOWN.with(
                                    arg("node", topology.identityAt(name).id()))));
        }
        if (!params.has("nodes")) {
            // The members of a ring are known only from the replicas that respond.
            DowntimeChecks.silentReplicas(topology.rings())
                    .forEach(reason -> obstacles.add(Phrase.UNSAFE.with(arg("detail", reason))));
        }
        List<Node> order = DowntimeChecks.restartOrder(List.copyOf(chosen)).stream()
                .sorted(Comparator.comparing(this::isThisNode))
                .toList();
        order.forEach(node -> DowntimeChecks.restartBlockers(topology.rings(), node)
                .forEach(reason -> obstacles.add(Phrase.UNSAFE.with(arg("detail", reason)))));
        // Another operator is at work, perhaps with a rolling restart from the command line.
        Node.of(topology.rings()).stream()
                .filter(Node::maintenance)
                .forEach(node -> obstacles.add(Phrase.IN_MAINTENANCE.with(arg("node", node.id()))));
        return execute(
                params,
                restartEffects(admin, order),
                List.copyOf(obstacles),
                () -> restarts.begin(order, settleSeconds));
    }

    RollingRestartRunner.@Nullable Progress restartProgress(RequestScopedClient client, Parameters params) {
        if (!params.flag("anyNode")) {
            return restarts.progress();
        }
        var _ = client.topology();
        return restarts.latestInCluster();
    }

    private List<Text> restartEffects(AdminClient admin, List<Node> order) {
        List<Text> effects = new ArrayList<>();
        for (Node node : order) {
            effects.add((admin.isSupervised(node.clientAddress()) ? Phrase.RESTARTS_ITSELF : Phrase.RESTART_BY_OPERATOR)
                    .with(arg("node", node.id())));
            if (isThisNode(node)) {
                effects.add(Phrase.CONSOLE_RESTARTS.with(arg("node", node.id())));
            }
        }
        return effects;
    }

    private boolean isThisNode(Node node) {
        return node.id().equals(cluster.localNode().nodeId());
    }

    /** Returns the node, or empty if the member is unreachable. */
    private static Optional<Node> reachableNode(Topology topology, String name) {
        String member = member(topology, topology.members(), name);
        return Node.of(topology.rings()).stream()
                .filter(node -> node.raftAddress().equals(member))
                .findFirst();
    }

    private static String member(Topology topology, List<String> members, String name) {
        return members.stream()
                .filter(member ->
                        member.equals(name) || topology.identityAt(member).id().equals(name))
                .findFirst()
                .orElseThrow(() -> ApiException.notFound("node", name));
    }

    private Outcome blockedOutcome(Parameters params, Text obstacle) {
        return execute(params, List.of(), List.of(obstacle), () -> {});
    }

    private Outcome execute(Parameters params, List<Text> effects, List<Text> obstacles, Runnable action) {
        if (params.flag("dryRun")) {
            return new Outcome(false, effects, obstacles);
        }
        if (!obstacles.isEmpty()) {
            throw ApiException.refused(obstacles.stream().map(Text::text).collect(Collectors.joining(" ")));
        }
        action.run();
        // Refresh the cached topology, so that the next request does not see the state before the action.
        cluster.topology(0);
        return new Outcome(true, effects, obstacles);
    }
}
