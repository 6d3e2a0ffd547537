package io.ringmq.cli.cluster;

import io.ringmq.cli.brokers.HostedRings;
import io.ringmq.cli.session.CliException;
import io.ringmq.remoting.settings.SettingValues;
import io.ringmq.remoting.tls.HostNames;
import io.ringmq.server.settings.SettingsFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The settings file in a node's folder. Its paths are relative, so the folder works wherever it is copied.
 *
 * @param external the value of {@code externalAddress}; empty if the node has none
 * @param nameservers the {@code host:port} of every nameserver
 * @param shared the settings that are the same on every node with these rings, apart from members and nameservers
 */
record NodeSettingsFile(
        Member self, String external, List<Member> members, List<String> nameservers, Map<String, String> shared) {
    static final String FILE = "broker.properties";
    static final int HTTP_PORT = 5557;
    static final String NAMESERVER_KEY = "embeddedNamesrvPort";
    static final String RING_ADDRESS = "ringAddress";
    static final String BALANCERS = "proxyProtocolFrom";

    private static final String RINGS = "rings";
    private static final String DEFAULT_RINGS = "ring-0:10911";
    private static final String EXTERNAL_RING_ADDRESS = "externalRingAddress";

    private static final String NAMESERVER_PORT = "9876";
    private static final String EXTERNAL_NAMESERVER_PORT = "19876";
    private static final Pattern MEMBER = Pattern.compile("([^=]+)=(.+):(\\d{1,5})");
    private static final Pattern ADDRESS = Pattern.compile("(?:([^=]+)=)?(\\[.+]|[^:]+|.+)(?::(\\d{1,5}))?");

    /** The keys that a new node does not take over from another one. */
    private static final Set<String> OWN_KEYS = Set.of(
            "nodeId",
            "members",
            "join",
            "namesrvAddr",
            "bindAddress",
            "advertisedAddress",
            "externalAddress",
            "zone",
            "dataDir");

    /** The address of a ring in routes. */
    record Address(String host, int port) {}

    /** Returns the settings of a node of a new cluster. */
    static NodeSettingsFile founding(Member self, String external, List<Member> members, boolean secured) {
        Map<String, String> shared = new LinkedHashMap<>();
        shared.put(NAMESERVER_KEY, NAMESERVER_PORT);
        shared.put("grpcPort", "8081");
        shared.put("httpPort", String.valueOf(HTTP_PORT));
        shared.put("adminKeyFile", ClusterFolder.ADMIN_KEY);
        shared.put("accessControl", secured ? "enforcing" : "disabled");
        if (secured) {
            shared.put("superUserFile", ClusterFolder.SUPER_USER);
            shared.put("tlsMode", "enforcing");
            shared.put("tlsCertificate", ClusterFolder.NODE_CERTIFICATE);
            shared.put("tlsKey", ClusterFolder.NODE_KEY);
            shared.put("tlsTrusted", ClusterFolder.AUTHORITY_CERTIFICATE);
        }
        return new NodeSettingsFile(
                self,
                external,
                members,
                members.stream().map(NodeSettingsFile::nameserver).toList(),
                shared);
    }

    /** Returns the address of the nameserver that is embedded in a node. */
    static String nameserver(Member node) {
        return node.host() + ":" + NAMESERVER_PORT;
    }

    /** Returns the address at which clients outside reach the nameserver of a node with this external host. */
    static String externalNameserver(String host) {
        return host + ":" + EXTERNAL_NAMESERVER_PORT;
    }

    /** Reads a file that the operator may have edited. */
    static NodeSettingsFile read(Path file) throws IOException {
        Map<String, String> values = new LinkedHashMap<>();
        SettingsFile.read(file).lines().forEach((key, line) -> {
            if (line.problem() != null) {
                throw new CliException(file + ", line " + line.number() + ": " + key + " " + line.problem());
            }
            values.put(key, line.text());
        });
        String id = value(file, values, "nodeId", Function.identity());
        List<Member> members = value(file, values, "members", NodeSettingsFile::members);
        List<String> nameservers = value(file, values, "namesrvAddr", SettingValues::list);
        Member self = members.stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new CliException(file + ": nodeId '" + id + "' is not one of the members"));
        if (values.containsKey(RINGS)) {
            var _ = value(file, values, RINGS, HostedRings::parse);
        }
        String external =
                values.containsKey("externalAddress") ? value(file, values, "externalAddress", String::strip) : "";
        values.keySet().removeAll(OWN_KEYS);
        return new NodeSettingsFile(
                self, external.equalsIgnoreCase("none") ? "" : external, members, nameservers, values);
    }

    private static <T> T value(Path file, Map<String, String> values, String key, Function<String, T> parse) {
        String text = values.get(key);
        if (text == null) {
            throw new CliException(file + ": " + key + " is missing");
        }
        try {
            return parse.apply(SettingValues.plain(text));
        } catch (IllegalArgumentException e) {
            throw new CliException(file + ": " + key + " " + e.getMessage(), e);
        }
    }

    private static List<Member> members(String list) {
        return SettingValues.list(list).stream()
                .map(entry -> {
                    Matcher parts = MEMBER.matcher(entry);
                    if (!parts.matches()) {
                        throw new IllegalArgumentException("has '" + entry + "' instead of nodeId=host:port");
                    }
                    return new Member(parts.group(1), parts.group(2), Integer.parseInt(parts.group(3)));
                })
                .toList();
    }

    /** Throws if the external host of this node would lead to one of the others. */
    void checkExternalAgainst(Collection<NodeSettingsFile> others) {
        for (NodeSettingsFile other : others) {
            String shared = HostNames.areEqual(other.external, self.host()) ? self.host() : external;
            if (!shared.isEmpty()
                    && (HostNames.areEqual(shared, other.external) || HostNames.areEqual(shared, other.self.host()))) {
                throw CliException.usage("the nodes " + other.self.id() + " and " + self.id() + " would both be at "
                        + shared + "; give each its own host in --external");
            }
        }
    }

    /** Returns the hosts that the certificate of a new node names, besides its own. */
    List<String> externalHosts() {
        return external.isEmpty() ? List.of() : List.of(external);
    }

    /** Returns the client ports of the node's rings, by name. */
    Map<String, Integer> rings() {
        return HostedRings.parse(SettingValues.plain(shared.getOrDefault(RINGS, DEFAULT_RINGS)));
    }

    /** Returns the shared settings for a node with other rings. It must not get the addresses of rings that it lacks. */
    Map<String, String> sharedFor(Map<String, Integer> rings) {
        Map<String, String> values = new LinkedHashMap<>(shared);
        if (!rings.equals(rings())) {
            values.put(RINGS, HostedRings.text(rings));
            for (String key : List.of(RING_ADDRESS, EXTERNAL_RING_ADDRESS)) {
                values.computeIfPresent(
                        key, (any, value) -> value.isBlank() ? null : addressesOf(rings.keySet(), value));
            }
            if (!values.containsKey(RING_ADDRESS)) {
                values.remove(EXTERNAL_RING_ADDRESS);
            }
        }
        return values;
    }

    /** A host without a port serves every ring, and one with a port only the ring that it was written for. */
    private static @Nullable String addressesOf(Set<String> rings, String value) {
        String kept = SettingValues.list(SettingValues.plain(value)).stream()
                .filter(entry -> entry.contains("=")
                        ? rings.contains(entry.substring(0, entry.indexOf('=')))
                        : !entry.matches("[^:]*:[^:]*|.*]:.*"))
                .collect(Collectors.joining(";"));
        return kept.isEmpty() ? null : kept;
    }

    /** Returns a copy with further shared settings. */
    NodeSettingsFile with(Map<String, String> settings) {
        Map<String, String> values = new LinkedHashMap<>(shared);
        values.putAll(settings);
        return new NodeSettingsFile(self, external, members, nameservers, values);
    }

    /** Returns a shared setting, or an empty string if it is missing or {@code none}. */
    String setting(String key) {
        try {
            String value = SettingValues.plain(shared.getOrDefault(key, ""));
            return value.equalsIgnoreCase("none") ? "" : value;
        } catch (IllegalArgumentException e) {
            throw new CliException(key + " of the node " + self.id() + " " + e.getMessage(), e);
        }
    }

    boolean hasRingAddress() {
        return !setting(RING_ADDRESS).isEmpty();
    }

    /** Returns the address that {@code ringAddress} gives one of the node's rings. */
    Optional<Address> ringAddress(String ring) {
        return (hasRingAddress() ? SettingValues.list(setting(RING_ADDRESS)) : List.<String>of())
                .stream()
                        .map(ADDRESS::matcher)
                        .filter(entry -> entry.matches() && (entry.group(1) == null || ring.equals(entry.group(1))))
                        .findFirst()
                        .map(entry -> new Address(
                                entry.group(2),
                                entry.group(3) == null
                                        ? Objects.requireNonNull(rings().get(ring))
                                        : Integer.parseInt(entry.group(3))));
    }

    /** Returns the port of the embedded nameserver, or an empty string if there is none. */
    String nameserverPort() {
        return shared.getOrDefault(NAMESERVER_KEY, "").replaceAll("\\D", "");
    }

    boolean hasCertificate() {
        return shared.containsKey("tlsCertificate");
    }

    String membersLine() {
        return members.stream()
                .map(member -> member.id() + "=" + member.raftAddress())
                .collect(Collectors.joining(",", "members=", ""));
    }

    String nameserversLine() {
        return "namesrvAddr=" + String.join(";", nameservers);
    }

    /**
     * Returns the text of the file.
     *
     * @param join whether the node waits to be added to rings that exist
     */
    String text(boolean join) {
        StringBuilder text = new StringBuilder("# Start this node with: ringmq broker --config " + FILE + "\n")
                .append("# Paths are relative to this file. Every key is in docs/reference/configuration.md.\n")
                .append("nodeId=" + self.id() + "\n")
                .append(join ? "join=true\n" : "")
                .append(membersLine() + "\n" + nameserversLine() + "\n")
                // Nodes on loopback addresses share a machine and its ports.
                .append("bindAddress=" + (Hosts.isLoopback(self.host()) ? self.host() : "0.0.0.0") + "\n")
                .append(external.isEmpty() ? "" : "externalAddress=" + external + "\n")
                .append("dataDir=data\n");
        shared.forEach((key, value) -> text.append(key + "=" + value.replace("\\", "\\\\") + "\n"));
        return text.toString();
    }
}
