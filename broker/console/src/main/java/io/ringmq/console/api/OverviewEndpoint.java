package io.ringmq.console.api;

import static io.ringmq.console.cluster.Phrase.arg;

import io.ringmq.console.api.ChartHistory.Sample;
import io.ringmq.console.api.HealthFinding.Health;
import io.ringmq.console.api.HealthFinding.Severity;
import io.ringmq.console.api.RingReport.NodeRow;
import io.ringmq.console.api.RingReport.RingRow;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.ClusterView;
import io.ringmq.console.cluster.Phrase;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.console.cluster.Topology;
import io.ringmq.remoting.body.Holder;
import io.ringmq.server.explain.Outlook;
import io.ringmq.server.inspect.ListRow.GroupRow;
import io.ringmq.server.inspect.Queries.Sort;
import io.ringmq.server.inspect.QueryResults.Storage;
import io.ringmq.server.inspect.QueryResults.Summary;
import io.ringmq.server.inspect.QueryResults.Totals;
import io.ringmq.server.text.Text;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The endpoint that assesses the health of the entire cluster. Thread-safe. */
final class OverviewEndpoint {
    private static final int TOP_GROUPS = 5;
    private static final long LAG_WARNING_MS = 60_000;
    private static final int DISK_WARNING_PERCENT = 80;
    private static final long DEFAULT_HISTORY_MS = 15 * 60_000;

    private final ClusterView cluster;
    private final ChartHistory history;

    record Overview(
            Health health,
            Text verdict,
            List<HealthFinding> attention,
            int rings,
            @Nullable Long ringsLed,
            @Nullable Integer nodes,
            @Nullable Long nodesUp,
            @Nullable Long topics,
            @Nullable Long groups,
            @Nullable Double inPerSecond,
            @Nullable Double outPerSecond,
            @Nullable Long lag,
            @Nullable Long deadLetters,
            @Nullable Long timers,
            @Nullable Long transactions,
            boolean ownOnly,
            List<GroupRow> laggards,
            List<Disk> disks,
            List<RingForecast> forecasts,
            List<Sample> history) {}

    /** When a ring's disks will be full, and what grows fastest on them. */
    record RingForecast(String ring, long fullInMs, String topic, Holder holder) {}

    record Disk(
            String node, @Nullable Long usedBytes, @Nullable Long freeBytes) {}

    OverviewEndpoint(ClusterView cluster, ChartHistory history) {
        this.cluster = cluster;
        this.history = history;
    }

    Overview overview(RequestScopedClient client, Parameters params) {
        long sinceMs = params.time("since", cluster.nowMs() - DEFAULT_HISTORY_MS);
        Topology topology = client.topologyWithReplicas(RingReport.MAX_AGE_MS);
        RingReport.Rings report = new RingReport(topology).rings();
        ClusterStats stats = orDefaultIfForbidden(client, () -> ClusterStats.of(client), ClusterStats.UNKNOWN);
        List<GroupRow> laggards = top(client, Sort.LAG, stats.total(Totals::lag, Long::sum));
        List<GroupRow> withDeadLetters = top(client, Sort.DEAD_LETTERS, stats.total(Totals::deadLetters, Long::sum));
        List<Disk> disks = stats.ownOnly() ? List.of() : disks(report.nodes(), stats.replicas());
        List<HealthFinding> attention = attention(topology, report.rings(), disks, stats, laggards, withDeadLetters);
        Health health = report.rings().stream()
                .map(RingRow::health)
                .reduce(Health.of(attention), BinaryOperator.minBy(Comparator.<Health>naturalOrder()));
        boolean allRingsKnown = report.rings().stream().noneMatch(ring -> ring.health() == Health.UNKNOWN);
        Sample now = stats.sample(cluster.nowMs());
        // The history covers the entire cluster, so it is shown only if the rings let the user see cluster-wide
        // statistics.
        boolean maySeeCluster = !stats.replicas().isEmpty() && !stats.ownOnly();
        return new Overview(
                health,
                verdict(health, report.rings()),
                attention,
                report.rings().size(),
                allRingsKnown ? (long) topology.leaders().size() : null,
                allRingsKnown ? report.nodes().size() : null,
                allRingsKnown ? report.nodes().stream().filter(NodeRow::up).count() : null,
                stats.total(Totals::topics, Long::max),
                stats.total(Totals::groups, Long::max),
                now.inPerSecond(),
                now.outPerSecond(),
                now.lag(),
                stats.total(Totals::deadLetters, Long::sum),
                stats.total(Totals::timers, Long::sum),
                stats.total(Totals::transactions, Long::sum),
                stats.ownOnly(),
                laggards,
                disks,
                stats.storage().flatMap(ring -> forecast(ring).stream()).toList(),
                maySeeCluster ? history.after(sinceMs, now.at()) : List.of());
    }

    private static List<GroupRow> top(RequestScopedClient client, Sort sort, @Nullable Long total) {
        return total == null || total == 0
                ? List.of()
                : orDefaultIfForbidden(client, () -> CatalogEndpoints.top(client, sort, TOP_GROUPS), List.of());
    }

    /**
     * Runs a query, or returns the fallback if it is forbidden. A user who may not see a ring's statistics still learns
     * whether the cluster works.
     */
    private static <T> T orDefaultIfForbidden(RequestScopedClient client, Supplier<T> query, T fallback) {
        try {
            return query.get();
        } catch (ApiException forbidden) {
            client.markMissing(forbidden.text());
            return fallback;
        }
    }

    private static List<Disk> disks(List<NodeRow> nodes, Collection<Summary> replicas) {
        Map<String, Disk> disks = new TreeMap<>();
        nodes.forEach(node -> disks.put(node.id(), new Disk(node.id(), null, null)));
        replicas.forEach(summary ->
                disks.put(summary.node(), new Disk(summary.node(), summary.usedBytes(), summary.freeBytes())));
        return List.copyOf(disks.values());
    }

    private static List<HealthFinding> attention(
            Topology topology,
            List<RingRow> rings,
            List<Disk> disks,
            ClusterStats stats,
            List<GroupRow> laggards,
            List<GroupRow> withDeadLetters) {
        Set<HealthFinding> findings = new LinkedHashSet<>();
        // A user without the right to see the cluster learns only why it accepts no messages.
        rings.stream()
                .flatMap(ring -> ring.findings().stream())
                .filter(finding -> !stats.ownOnly() || finding.severity() == Severity.CRITICAL)
                .forEach(findings::add);
        if (topology.nameserverProblem() != null) {
            findings.add(new HealthFinding(
                    Severity.WARNING,
                    Phrase.NAMESERVER_SILENT.with(arg("detail", topology.nameserverProblem())),
                    null));
        }
        disks.forEach(disk -> diskUsageFinding(disk).ifPresent(findings::add));
        stats.storage().forEach(ring -> addStorageFindings(ring, findings));
        laggards.forEach(group -> lagFinding(group).ifPresent(findings::add));
        withDeadLetters.forEach(group -> findings.add(new HealthFinding(
                Severity.INFO,
                Phrase.HAS_DEAD_LETTERS.with(arg("group", group.name()), arg("messages", group.deadLetters())),
                "dead-letters",
                group.name())));
        return findings.stream()
                .sorted(Comparator.comparing(HealthFinding::severity))
                .toList();
    }

    private static Optional<HealthFinding> diskUsageFinding(Disk disk) {
        if (disk.usedBytes() == null || disk.freeBytes() == null) {
            return Optional.empty();
        }
        long percent = 100 * disk.usedBytes() / Math.max(1, disk.usedBytes() + disk.freeBytes());
        return percent < DISK_WARNING_PERCENT
                ? Optional.empty()
                : Optional.of(new HealthFinding(
                        Severity.WARNING,
                        Phrase.DISK_FILLING.with(arg("node", disk.node()), arg("percent", percent)),
                        "node",
                        disk.node()));
    }

    private static Optional<RingForecast> forecast(Storage ring) {
        return Optional.ofNullable(ring.forecast())
                .map(forecast ->
                        new RingForecast(ring.ring(), forecast.fullInMs(), forecast.topic(), forecast.holder()));
    }

    private static void addStorageFindings(Storage ring, Set<HealthFinding> findings) {
        if (ring.lostMessages() > 0) {
            findings.add(new HealthFinding(
                    Severity.WARNING,
                    Phrase.HAS_LOSSES.with(arg("ring", ring.ring()), arg("messages", ring.lostMessages())),
                    null));
        }
        ring.refusedTopics()
                .forEach(topic -> findings.add(new HealthFinding(
                        Severity.WARNING,
                        Phrase.REFUSES_TOPIC.with(arg("ring", ring.ring()), arg("topic", topic)),
                        "topic",
                        topic)));
        forecast(ring)
                .filter(forecast -> forecast.fullInMs > 0 && forecast.fullInMs <= Outlook.FORECAST_HORIZON_MS)
                .ifPresent(forecast -> findings.add(new HealthFinding(
                        Severity.WARNING,
                        Phrase.RING_FILLS.with(
                                arg("ring", ring.ring()),
                                arg("hours", TimeUnit.MILLISECONDS.toHours(forecast.fullInMs) + 1),
                                arg("topic", forecast.topic)),
                        "topic",
                        forecast.topic)));
    }

    private static Optional<HealthFinding> lagFinding(GroupRow group) {
        return Optional.ofNullable(group.lagMs())
                .filter(lagMs -> lagMs >= LAG_WARNING_MS)
                .map(lagMs -> new HealthFinding(
                        Severity.WARNING,
                        Phrase.GROUP_BEHIND.with(
                                arg("group", group.name()),
                                arg("messages", group.lag()),
                                arg("seconds", lagMs / 1_000)),
                        "group",
                        group.name()));
    }

    private static Text verdict(Health health, List<RingRow> rings) {
        return switch (health) {
            case OK -> Phrase.VERDICT_OK.with();
            case WARNING -> Phrase.VERDICT_WARNING.with();
            case UNKNOWN -> Phrase.VERDICT_UNKNOWN.with();
            case CRITICAL ->
                Phrase.VERDICT_CRITICAL.with(arg(
                        "rings",
                        rings.stream()
                                .filter(ring -> ring.health() == Health.CRITICAL)
                                .map(RingRow::name)
                                .collect(Collectors.joining(", "))));
        };
    }
}
