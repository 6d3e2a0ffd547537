package io.ringmq.namesrv.main;

import io.ringmq.namesrv.route.BrokerAddresses;
import io.ringmq.namesrv.route.LiveRoutes;
import io.ringmq.namesrv.route.RouteTable;
import io.ringmq.remoting.tls.TlsFiles;
import io.ringmq.remoting.transport.RemotingServer;
import io.ringmq.server.access.AuditLog;
import io.ringmq.server.http.MonitoringEndpoints;
import io.ringmq.server.http.PortMetrics;
import io.ringmq.server.http.Problem;
import io.ringmq.server.http.Problem.Severity;
import io.ringmq.server.http.Samples;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The metrics and health of a nameserver. It reports ready even without brokers, because brokers could not register
 * with a nameserver that is kept out of service.
 */
record RouteMonitor(
        LiveRoutes routes,
        RemotingServer server,
        boolean insecure,
        @Nullable AuditLog audit,
        @Nullable TlsFiles certificates)
        implements MonitoringEndpoints.Subject {
    private static final long LEADER_ID = 0;

    @Override
    public void collect(Samples all, Map<String, String> query, boolean hasToken) {
        RouteTable table = routes.current();
        Samples nodeSamples = all.with("node_type", "nameserver");
        nodeSamples.addSecurityMetrics(
                insecure,
                audit == null ? Map.of() : audit.refusalCounts(),
                certificates == null ? null : certificates.expires());
        nodeSamples.addCertificateRenewalMetric(certificates);
        PortMetrics.collect(nodeSamples, server);
        List<BrokerAddresses> rings = rings(table);
        nodeSamples.gauge("ringmq_namesrv_rings", "Registered rings.", rings.size());
        nodeSamples.gauge(
                "ringmq_namesrv_foreign_brokers",
                "Registered Apache RocketMQ broker names.",
                table.brokers().size() - rings.size());
        nodeSamples.gauge("ringmq_namesrv_topic_bytes", "Heap used by the topics of all rings.", table.topicBytes());
        nodeSamples.gauge("ringmq_namesrv_topic_limit_bytes", "Heap limit for topics.", table.maxTopicBytes());
        nodeSamples.gauge(
                "ringmq_namesrv_refused_brokers",
                "Brokers whose last registration was refused, in whole or in part.",
                routes.refusals().current().size());
        for (BrokerAddresses ring : rings) {
            Samples samples = nodeSamples.with("cluster", ring.cluster()).with("node_id", ring.brokerName());
            samples.gauge(
                    "ringmq_namesrv_replicas",
                    "Registered replicas.",
                    Set.copyOf(ring.byId().values()).size());
            samples.gauge(
                    "ringmq_namesrv_has_leader",
                    "Whether routes name a leader.",
                    ring.byId().containsKey(LEADER_ID));
            samples.gauge("ringmq_namesrv_topics", "Topics with a route.", table.topicCount(ring.brokerName()));
        }
    }

    private static List<BrokerAddresses> rings(RouteTable table) {
        return table.brokers().stream().filter(group -> !group.foreign()).toList();
    }

    @Override
    public List<Problem> problems() {
        RouteTable table = routes.current();
        List<Problem> problems = new ArrayList<>();
        if (table.brokers().isEmpty()) {
            problems.add(new Problem(
                    Severity.BEHIND, null, "no_brokers", "no broker has registered; see namesrvAddr of the brokers"));
        }
        rings(table).stream()
                .filter(ring -> !ring.byId().containsKey(LEADER_ID))
                .map(ring -> new Problem(Severity.DEGRADED, ring.brokerName(), "no_leader", "no leader is registered"))
                .forEach(problems::add);
        routes.refusals().current().stream()
                .map(refused -> new Problem(Severity.DEGRADED, refused.brokerName(), "registration", refused.reason()))
                .forEach(problems::add);
        return problems;
    }
}
