package io.ringmq.cli.cluster;

import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.Session;
import io.ringmq.remoting.settings.TextFile;
import io.ringmq.remoting.tls.HostNames;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the folders of further nodes, with what they must share with the nodes that have one. It changes no other node's folder. */
final class NewNodes {
    private final ClusterFolder cluster;
    private final Map<Path, NodeSettingsFile> nodes;

    NewNodes(ClusterFolder cluster) throws IOException {
        this.cluster = cluster;
        nodes = cluster.nodes();
    }

    /** Returns the settings of the nodes that have a folder; at least one. */
    List<NodeSettingsFile> existing() {
        return List.copyOf(nodes.values());
    }

    List<NodeSettingsFile> hosting(String ring) {
        return existing().stream()
                .filter(node -> node.rings().containsKey(ring))
                .toList();
    }

    /** Returns the members that some settings list, including those whose folders have been deleted. */
    static List<Member> listedMembers(Collection<NodeSettingsFile> nodes) {
        return nodes.stream()
                .flatMap(node -> node.members().stream())
                .distinct()
                .toList();
    }

    List<Member> withFolder() {
        return existing().stream().map(NodeSettingsFile::self).toList();
    }

    /**
     * Parses {@code HOST} or {@code ID=HOST}. The node gets the cluster's Raft port.
     *
     * @param added the other new nodes
     * @param takenIds ids that are in use, besides those in the folders
     */
    Member member(String entry, List<Member> added, Collection<String> takenIds) {
        List<String> ids = Stream.concat(listedMembers(existing()).stream(), added.stream())
                .map(Member::id)
                .toList();
        String free = IntStream.iterate(ids.size(), number -> number + 1)
                .mapToObj(number -> "n" + number)
                .filter(id -> Stream.concat(ids.stream(), takenIds.stream()).noneMatch(id::equalsIgnoreCase))
                .findFirst()
                .orElseThrow();
        Member parsed = Member.parse(entry, free);
        Member member =
                new Member(parsed.id(), parsed.host(), withFolder().get(0).raftPort());
        member.checkAgainst(Stream.concat(withFolder().stream(), added.stream()).toList());
        if (takenIds.contains(member.id())) {
            throw CliException.usage("a running node has the id " + member.id() + "; choose another one");
        }
        return member;
    }

    /** Returns the nameservers of all folders, except for those on the hosts of members whose folders have been deleted. */
    List<String> nameservers() {
        List<Member> listed = listedMembers(existing());
        return existing().stream()
                .flatMap(node -> node.nameservers().stream())
                .filter(address -> !isHostOf(listed, address) || isHostOf(withFolder(), address))
                .distinct()
                .toList();
    }

    private static boolean isHostOf(List<Member> members, String address) {
        return members.stream().anyMatch(member -> address.startsWith(member.host() + ":"));
    }

    /** Returns the external host of a new node, or an empty string if it needs none. */
    String externalHost(@Nullable String given) {
        if (given != null) {
            return Hosts.parse(given);
        }
        if (existing().stream().anyMatch(other -> !other.external().isEmpty())) {
            throw CliException.usage("the other nodes have an externalAddress, and clients outside must reach every"
                    + " node; name its host with --external");
        }
        return "";
    }

    HaproxyFolder haproxy() {
        return cluster.haproxy();
    }

    Path folderOf(Member node) {
        return cluster.dir().resolve(node.id());
    }

    /**
     * Writes the folders. It checks all nodes and issues all certificates first.
     *
     * @param join whether the nodes wait to be added to rings that exist
     */
    void write(List<NodeSettingsFile> added, boolean join, CertificateOptions certificates, Session session)
            throws IOException, GeneralSecurityException {
        List<NodeSettingsFile> others = new ArrayList<>(existing());
        Map<Path, Map<String, String>> folders = new LinkedHashMap<>();
        for (NodeSettingsFile node : added) {
            node.checkExternalAgainst(others);
            others.add(node);
            ClusterFolder.requireNew(folderOf(node.self()));
            Map<String, String> files = keys(node, certificates, session);
            files.put(NodeSettingsFile.FILE, node.text(join));
            folders.put(folderOf(node.self()), files);
        }
        cluster.haproxy().check(others);
        for (Map.Entry<Path, Map<String, String>> folder : folders.entrySet()) {
            ClusterFolder.create(folder.getKey(), folder.getValue());
        }
    }

    private Map<String, String> keys(NodeSettingsFile node, CertificateOptions certificates, Session session)
            throws IOException, GeneralSecurityException {
        Map<String, String> files = new HashMap<>();
        if (node.hasCertificate()) {
            Authority authority = cluster.authority();
            files.putAll(certificates.newFiles(
                    authority,
                    node.self(),
                    Stream.concat(node.externalHosts().stream(), commonNames(authority).stream())
                            .toList(),
                    session.clock().instant()));
        } else {
            certificates.requireNone();
        }
        for (String name : node.hasCertificate() ? ClusterFolder.SHARED_FILES : List.of(ClusterFolder.ADMIN_KEY)) {
            files.put(name, TextFile.read(cluster.dir().resolve(name), "file"));
        }
        return files;
    }

    /** Returns the further names that the certificates of all nodes have, such as that of a load balancer. */
    private List<String> commonNames(Authority authority) throws GeneralSecurityException {
        List<String> common = null;
        for (Map.Entry<Path, NodeSettingsFile> other : nodes.entrySet()) {
            List<String> names = CertificateOptions.names(CertificateOptions.current(other.getKey(), authority));
            common = (common == null ? names : common)
                    .stream()
                            .filter(name -> names.contains(name)
                                    && !HostNames.areEqual(
                                            name, other.getValue().self().host())
                                    && !HostNames.areEqual(
                                            name, other.getValue().external()))
                            .toList();
        }
        return common == null ? List.of() : common;
    }
}
