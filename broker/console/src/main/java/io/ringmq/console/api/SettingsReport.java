package io.ringmq.console.api;

import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.console.cluster.Topology;
import io.ringmq.remoting.cluster.BacklogRisk;
import io.ringmq.remoting.cluster.BacklogRules;
import io.ringmq.remoting.cluster.Reply;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.server.inspect.QueryResults.Configuration;
import io.ringmq.server.inspect.QueryResults.SettingValue;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.server.settings.LiveKeys;
import io.ringmq.server.value.Limits;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The settings of a ring's nodes, side by side. */
record SettingsReport(String ring, List<String> rings, Set<String> nodes, List<Setting> settings) {
    record Setting(
            String key,
            @Nullable String group,
            String meaning,
            @Nullable String defaultValue,
            boolean differs,
            boolean perNode,
            boolean live,
            List<Value> values) {}

    record Value(
            String node, @Nullable String value, @Nullable String source) {}

    /** A {@link ClusterChange} with the backlogs that the new value may delete. */
    record Change(boolean done, List<ClusterChange.RingResult> rings, BacklogSummary atRisk) implements AuditedResult {
        @Override
        public boolean hadEffect() {
            return true;
        }

        @Override
        public String outcome() {
            return new ClusterChange(done, rings).outcome();
        }
    }

    static SettingsReport of(RequestScopedClient client, Parameters params) {
        Topology topology = client.topologyWithReplicas(RingReport.MAX_AGE_MS);
        RingStatus ring = topology.ring(params.text("ring", client.ringNames().get(0)));
        Set<String> nodes = new TreeSet<>();
        topology.membersOf(ring)
                .forEach(member -> nodes.add(topology.identityAt(member).id()));
        Map<String, Map<String, SettingValue>> byKey = new LinkedHashMap<>();
        for (Configuration node : client.queryReplicas(List.of(ring), RequestCode.INSPECT_SETTINGS, Configuration.class)
                .values()) {
            nodes.add(node.node());
            node.settings()
                    .forEach(setting -> byKey.computeIfAbsent(setting.key(), any -> new TreeMap<>())
                            .put(node.node(), setting));
        }
        return new SettingsReport(
                ring.name(),
                client.ringNames(),
                nodes,
                byKey.values().stream()
                        .map(byNode -> compare(nodes, byNode))
                        .filter(setting -> setting.key().equals(params.text("key", setting.key())))
                        .toList());
    }

    /**
     * Changes a setting. Without a value, the ring removes its override and the nodes' configuration files apply again.
     */
    static Change change(RequestScopedClient client, Parameters params) {
        String key = params.text("key");
        if (!key.matches("\\w+")) {
            throw ApiException.badParameter("key", "is not the name of a setting");
        }
        String line = key + "=" + params.text("value", "").replace("\\", "\\\\");
        List<String> rings = ClusterChange.targets(client, params);
        BacklogSummary atRisk = atRisk(client, rings, key, params.text("value", ""));
        ClusterChange change = ClusterChange.apply(
                client,
                rings,
                Command.request(RequestCode.UPDATE_BROKER_CONFIG, Map.of())
                        .withBody(line.getBytes(StandardCharsets.UTF_8)));
        return new Change(change.done(), change.rings(), atRisk);
    }

    /** Returns the backlogs of one ring or of all. With a setting, returns only those that its value puts at risk. */
    static BacklogSummary backlogs(RequestScopedClient client, Parameters params) {
        List<String> rings = params.has("ring") ? List.of(params.text("ring")) : client.ringNames();
        return params.has("key")
                ? atRisk(client, rings, params.text("key"), params.text("value", ""))
                : BacklogSummary.ofRings(client, rings);
    }

    private static BacklogSummary atRisk(RequestScopedClient client, List<String> rings, String key, String value) {
        try {
            var _ = value.isBlank() ? null : LiveKeys.parse(key, value);
        } catch (IllegalArgumentException e) {
            // The rings refuse the value, and say why.
            return BacklogSummary.read(client, List.of(), ring -> List.of());
        }
        Map<String, BacklogRisk> risks = new TreeMap<>();
        if (Limits.limitsMessages(key)) {
            ClusterChange.sendToLeaders(client, rings, ring -> Command.request(RequestCode.INSPECT_SETTINGS, Map.of()))
                    .forEach((ring, settings) ->
                            risks.put(ring, Limits.risk(key, valueOf(settings, key), value.strip())));
        }
        risks.values().removeIf(BacklogRisk.NONE::equals);
        BacklogRisk risk = risks.values().stream().findAny().orElse(BacklogRisk.NONE);
        return BacklogSummary.read(client, risks.keySet(), ring -> List.of(BacklogRules.ofSetting(risk)), risk);
    }

    /** Returns the value of a setting in a ring, or an empty text if it is unknown. */
    private static String valueOf(Reply settings, String key) {
        return settings.succeeded()
                ? RecordJson.decode(settings.body(), Configuration.class).settings().stream()
                        .filter(setting -> setting.key().equals(key))
                        .map(SettingValue::value)
                        .findAny()
                        .orElse("")
                : "";
    }

    private static Setting compare(Set<String> nodes, Map<String, SettingValue> byNode) {
        SettingValue any = byNode.values().iterator().next();
        List<Value> values = nodes.stream()
                .map(node -> {
                    SettingValue configured = byNode.get(node);
                    return configured == null
                            ? new Value(node, null, null)
                            : new Value(node, configured.value(), configured.source());
                })
                .toList();
        boolean differs = byNode.values().stream()
                .anyMatch(configured -> !configured.value().equals(any.value()));
        String group = byNode.values().stream()
                .map(SettingValue::group)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        boolean live = byNode.values().stream().anyMatch(SettingValue::live);
        return new Setting(any.key(), group, any.meaning(), any.defaultValue(), differs, any.perNode(), live, values);
    }
}
