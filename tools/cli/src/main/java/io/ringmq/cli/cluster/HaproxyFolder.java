package io.ringmq.cli.cluster;

import io.ringmq.admin.balancer.HaproxyConfig;
import io.ringmq.admin.balancer.HaproxyConfig.Frontend;
import io.ringmq.admin.balancer.HaproxyConfig.Server;
import io.ringmq.cli.session.CliException;
import io.ringmq.remoting.settings.TextFile;
import io.ringmq.remoting.tls.HostNames;
import io.ringmq.server.value.Durations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The files for haproxy in a cluster's folder. They follow from the settings of the nodes, and are written anew when those change. */
record HaproxyFolder(ClusterFolder cluster) {
    /** No node has this name, because it has a dot. */
    static final String NAME = "haproxy.d";

    private static final String CONFIG = "ringmq.cfg";
    private static final String FILTER = "haproxy.lua";
    private static final String INSTALLED = "/etc/haproxy/ringmq";
    private static final String HEADER = """
            # One address for the rings of RingMQ, by haproxy 2.6 or later with Lua: docs/how-to/one-address.md.
            # 'ringmq cluster' writes this file from the settings of the nodes, and does not keep your changes.

            global
              # The folder of this file, unless the environment names another.
              presetenv RINGMQ_HAPROXY_DIR %s

            """.formatted(INSTALLED);

    Path dir() {
        return cluster.dir().resolve(NAME);
    }

    boolean exists() {
        return Files.isDirectory(dir());
    }

    /** Throws if the folder exists, and could not be written for these nodes. */
    void check(Collection<NodeSettingsFile> nodes) throws IOException {
        if (exists()) {
            var _ = files(nodes, null);
        }
    }

    /** Writes the files again if the folder exists. Returns what the operator must do if that has changed them. */
    Optional<String> update() throws IOException {
        return exists() && write() ? Optional.of(advice()) : Optional.empty();
    }

    String advice() {
        return "Copy " + dir() + " over " + INSTALLED + " on each host of haproxy, and restart haproxy.";
    }

    /** Writes the files for the nodes that have a folder, and returns whether one has changed. */
    boolean write() throws IOException {
        Path authority = cluster.dir().resolve(ClusterFolder.AUTHORITY_CERTIFICATE);
        Map<String, String> files =
                files(cluster.nodes().values(), Files.exists(authority) ? TextFile.read(authority, "file") : null);
        if (!exists()) {
            ClusterFolder.create(dir(), files);
            return true;
        }
        boolean changed = false;
        for (Map.Entry<String, String> each : files.entrySet()) {
            Path file = dir().resolve(each.getKey());
            if (!Files.exists(file) || !each.getValue().equals(TextFile.read(file, "file"))) {
                ClusterFolder.replace(file, each.getValue());
                changed = true;
            }
        }
        return changed;
    }

    /** Returns the commands that put the files to use on Debian. */
    List<String> installation() {
        return List.of(
                "apt-get install -y haproxy",
                "cp -rT " + NAME + " " + INSTALLED,
                "echo 'EXTRAOPTS=\"-f " + INSTALLED + "\"' >>/etc/default/haproxy",
                "systemctl restart haproxy");
    }

    /**
     * Returns the files by their names.
     *
     * @param authority the certificate of the cluster's authority, or null if it has none
     */
    static Map<String, String> files(Collection<NodeSettingsFile> nodes, @Nullable String authority)
            throws IOException {
        boolean tls = nodes.stream().anyMatch(node -> node.setting("tlsMode").equalsIgnoreCase("enforcing"));
        boolean mutual = nodes.stream()
                .anyMatch(node -> node.setting("tlsClientCertificates").equalsIgnoreCase("true"));
        HaproxyConfig config = new HaproxyConfig(
                installed(FILTER),
                tls ? installed(ClusterFolder.AUTHORITY_CERTIFICATE) : null,
                mutual ? installed("haproxy.pem") : null,
                nodes.stream()
                        .flatMap(node -> electionTimeoutMs(node).stream())
                        .max(Long::compare)
                        .orElse(null),
                frontends(nodes));
        Map<String, String> files = new HashMap<>();
        files.put(CONFIG, HEADER + config.fill(example("haproxy.cfg")));
        files.put(FILTER, example(FILTER));
        if (authority != null) {
            files.put(ClusterFolder.AUTHORITY_CERTIFICATE, authority);
        }
        return files;
    }

    private static String installed(String file) {
        return "\"${RINGMQ_HAPROXY_DIR}/" + file + "\"";
    }

    private static String example(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(HaproxyFolder.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static Optional<Long> electionTimeoutMs(NodeSettingsFile node) {
        String value = node.setting("electionTimeoutMs");
        try {
            return value.isEmpty() ? Optional.empty() : Optional.of(Durations.parse(value, TimeUnit.MILLISECONDS));
        } catch (IllegalArgumentException e) {
            throw new CliException(
                    "electionTimeoutMs of the node " + node.self().id() + ": " + e.getMessage(), e);
        }
    }

    private static List<Frontend> frontends(Collection<NodeSettingsFile> nodes) {
        Map<String, List<NodeSettingsFile>> rings = new TreeMap<>();
        nodes.forEach(node -> node.rings()
                .keySet()
                .forEach(ring ->
                        rings.computeIfAbsent(ring, any -> new ArrayList<>()).add(node)));
        List<Frontend> frontends = new ArrayList<>();
        rings.forEach((ring, hosts) -> address(ring, hosts).ifPresent(address -> {
            nodes.forEach(node -> requireApart(address, node));
            Frontend frontend = frontend(ring, address, hosts);
            frontends.forEach(other -> requireApart(frontend, other));
            frontends.add(frontend);
        }));
        if (frontends.isEmpty()) {
            throw new CliException("no node has a ringAddress, for which " + NAME
                    + " could be written; set it in the nodes' folders, or do without " + NAME);
        }
        return frontends;
    }

    /** Routes give an address only while all nodes of the ring agree on it. */
    private static Optional<NodeSettingsFile.Address> address(String ring, List<NodeSettingsFile> hosts) {
        NodeSettingsFile first = hosts.getFirst();
        for (NodeSettingsFile node : hosts) {
            if (!node.ringAddress(ring).equals(first.ringAddress(ring))) {
                throw new CliException("the nodes " + first.self().id() + " and "
                        + node.self().id() + " differ in the ringAddress of " + ring
                        + "; give all its nodes the same in their folders");
            }
        }
        return first.ringAddress(ring);
    }

    private static Frontend frontend(String ring, NodeSettingsFile.Address address, List<NodeSettingsFile> hosts) {
        // Another address may float between hosts, or be translated, so haproxy listens on all.
        boolean local = Hosts.isLoopback(address.host());
        return new Frontend(
                ring,
                local ? address.host() : "",
                address.port(),
                hosts.stream()
                        .noneMatch(
                                node -> node.setting(NodeSettingsFile.BALANCERS).isEmpty()),
                hosts.stream().map(node -> server(ring, node)).toList());
    }

    private static Server server(String ring, NodeSettingsFile node) {
        String httpPort = node.setting("httpPort");
        if (!httpPort.matches("\\d{1,5}")) {
            throw new CliException("the node " + node.self().id()
                    + " has no httpPort, on which haproxy checks it; set httpPort=" + NodeSettingsFile.HTTP_PORT);
        }
        return new Server(
                node.self().id(),
                node.self().host(),
                Objects.requireNonNull(node.rings().get(ring)),
                Integer.parseInt(httpPort));
    }

    private static void requireApart(NodeSettingsFile.Address address, NodeSettingsFile node) {
        String host = node.self().host();
        if (!node.rings().containsValue(address.port())) {
            return;
        }
        if (HostNames.areEqual(address.host(), host)) {
            throw CliException.usage("the ring's address and the node "
                    + node.self().id() + " would both be " + host + ":" + address.port()
                    + "; give haproxy a host of its own");
        }
        if (Hosts.isLoopback(host) && !Hosts.isLoopback(address.host())) {
            throw CliException.usage("haproxy at " + address.host() + " cannot reach the node on " + host
                    + "; give it another address of 127.0.0.0/8");
        }
    }

    /** haproxy would open a port twice without an error, and give its connections to either ring. */
    private static void requireApart(Frontend one, Frontend other) {
        int distance = Math.abs(one.port() - other.port());
        boolean sameHost = one.host().equals(other.host())
                || one.host().isEmpty()
                || other.host().isEmpty();
        if (sameHost && (distance == 0 || distance == HaproxyConfig.VIP_DISTANCE)) {
            throw CliException.usage("haproxy cannot serve " + other.ring() + " on port " + other.port() + " and "
                    + one.ring() + " on port " + one.port()
                    + ", because each ring needs its port and the one two below it; choose another port");
        }
    }
}
