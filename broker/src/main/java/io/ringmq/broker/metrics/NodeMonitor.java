package io.ringmq.broker.metrics;

import io.ringmq.broker.access.NodeAccess;
import io.ringmq.broker.admin.AdminNode;
import io.ringmq.broker.config.BrokerConfig;
import io.ringmq.broker.config.Member;
import io.ringmq.broker.feature.DiskUsage;
import io.ringmq.broker.feature.WriteGate;
import io.ringmq.broker.scrub.Scrubber;
import io.ringmq.http.Monitoring;
import io.ringmq.http.Problem;
import io.ringmq.http.Problem.Severity;
import io.ringmq.http.Samples;
import io.ringmq.raft.RaftGroup;
import io.ringmq.raft.RaftPeer;
import io.ringmq.remoting.transport.RemotingServer;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Metrics and health of a broker: of the node itself, and of the rings that are open. */
public final class NodeMonitor implements Monitoring.Subject {
    private final BrokerConfig config;
    private final AdminNode node;
    private final NodeAccess access;
    private final WriteGate gate;
    private final Clock clock;
    private final Map<String, Watched> rings = new ConcurrentHashMap<>();

    private record Watched(
            RingSources sources,
            ReplicaMetrics replica,
            ServiceMetrics service,
            RemotingServer server,
            RequestMetrics requests) {}

    public NodeMonitor(BrokerConfig config, AdminNode node, NodeAccess access, WriteGate gate, Clock clock) {
        this.access = access;
        this.config = config;
        this.node = node;
        this.gate = gate;
        this.clock = clock;
    }

    /** Reports a ring until the result is closed. */
    public AutoCloseable watch(RingSources ring, RemotingServer server, RequestMetrics requests, Path stateDir) {
        rings.put(
                ring.name(),
                new Watched(
                        ring, new ReplicaMetrics(ring.group(), stateDir), new ServiceMetrics(ring), server, requests));
        return () -> rings.remove(ring.name());
    }

    @Override
    public void collect(Samples all, Map<String, String> query) {
        Samples ofNode = all.with("cluster", config.node().clusterName())
                .with("node_type", "broker")
                .with("member", config.node().nodeId());
        node(ofNode);
        ofNode.security(node.securityWarning() != null, access.refusals(), node.certificateExpires());
        disk(ofNode);
        Names names = Names.of(config.monitoring().maxNames(), query);
        // To RocketMQ a ring is one broker, whose name is its node_id.
        rings.forEach((name, ring) -> ring(ofNode.with("node_id", name), ring, names));
    }

    private void ring(Samples samples, Watched ring, Names names) {
        ring.replica.collect(samples, clock.millis());
        ring.service.collect(samples, names, clock.millis());
        ring.requests.collect(samples);
        samples.gauge("ringmq_connections", "Open connections of the client port.", ring.server.connectionCount());
        samples.with("processor", "worker")
                .gauge(
                        "rocketmq_processor_watermark",
                        "Requests that wait for a thread.",
                        ring.server.queuedRequests());
        samples.gauge(
                "ringmq_nameservers_failing",
                "Nameservers with which the last registration failed.",
                ring.sources.registration().failing().size());
    }

    private void node(Samples samples) {
        Member self = config.node().self();
        samples.with("zone", config.monitoring().zone())
                .with("peer", new RaftPeer(self.host(), self.port()).toString())
                .info("ringmq_node_info", "Zone and Raft address of a node.");
        samples.gauge("ringmq_maintenance", "Whether the node is in maintenance.", node.isInMaintenance());
    }

    private void disk(Samples samples) {
        samples.gauge(
                "ringmq_store_writes_refused",
                "Whether the disk is too full for messages.",
                gate.closedBecause() != null);
        samples.gauge("ringmq_store_damaged_places", "Damage that the last scrub could not repair.", damaged());
        DiskUsage disk = gate.disk();
        if (disk != null) {
            samples.gauge("ringmq_store_disk_free_bytes", "Room left under dataDir.", disk.usableBytes());
            samples.gauge("ringmq_store_disk_used_ratio", "Used part of the disk, 0 to 1.", disk.usedPercent() / 100);
        }
    }

    private int damaged() {
        Scrubber.Findings found = node.scrubbed();
        return found.damaged() - found.repaired();
    }

    @Override
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        config.node().rings().forEach(ring -> problems.addAll(problems(ring.name())));
        String full = gate.closedBecause();
        if (full != null) {
            problems.add(new Problem(Severity.DEGRADED, null, "disk_full", full));
        }
        if (node.isInMaintenance()) {
            problems.add(new Problem(
                    Severity.DEGRADED,
                    null,
                    "maintenance",
                    "this node leads no ring until raft-admin ends its maintenance"));
        }
        if (damaged() > 0) {
            problems.add(new Problem(
                    Severity.DEGRADED,
                    null,
                    "log_damaged",
                    "a log has damage that no replica repaired; check the disk"));
        }
        return problems;
    }

    private List<Problem> problems(String name) {
        Watched ring = rings.get(name);
        if (ring == null) {
            return List.of(new Problem(
                    Severity.NOT_READY,
                    name,
                    "not_open",
                    "the ring is not open: it recovers its log, installs a copy or stops"));
        }
        RaftGroup group = ring.sources.group();
        List<Problem> problems = new ArrayList<>(
                RingHealth.check(name, group.status(), group.membership().view().progress(), group.stats()));
        for (String address : ring.sources.registration().failing()) {
            problems.add(
                    new Problem(Severity.DEGRADED, name, "nameserver", "cannot register with nameserver " + address));
        }
        return problems;
    }
}
