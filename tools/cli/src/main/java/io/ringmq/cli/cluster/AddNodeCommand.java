package io.ringmq.cli.cluster;

import io.ringmq.cli.brokers.HostedRings;
import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.Fields;
import io.ringmq.cli.terminal.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Writes the folder of a node that will join a cluster. The other folders stay as they are, because their members found
 * the rings.
 */
@Command(
        name = "add-node",
        description = "Write the folder of a further node, which 'ringmq admin add' then adds to the rings.",
        footer = {"", "Example:", "  ringmq cluster add-node 10.0.0.4 --dir prod"})
final class AddNodeCommand implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "HOST", description = "a host name or IPv4 address; ID=HOST sets the node's id")
    private String node = "";

    @Option(names = "--dir", required = true, paramLabel = "DIR", description = "the folder that init wrote")
    private Path dir = Path.of("");

    @Option(
            names = "--ring",
            paramLabel = "RING",
            split = ",",
            description = "the rings that it hosts (default: all, if every node hosts all)")
    private List<String> rings = List.of();

    @Option(names = "--external", paramLabel = "HOST", description = "the host by which clients outside reach it")
    private @Nullable String external;

    @Mixin
    private final CertificateOptions certificates = new CertificateOptions();

    AddNodeCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException, GeneralSecurityException {
        NewNodes nodes = new NewNodes(new ClusterFolder(dir.normalize()));
        Map<String, Integer> ports = ports(nodes);
        List<NodeSettingsFile> peers = nodes.existing().stream()
                .filter(other -> !Collections.disjoint(other.rings().keySet(), ports.keySet()))
                .toList();
        NodeSettingsFile settings = settings(nodes, peers, ports);
        nodes.write(List.of(settings), true, certificates, session);
        report(settings, nodes.folderOf(settings.self()), nodes.haproxy().update());
        for (Member member : NewNodes.listedMembers(peers)) {
            if (nodes.withFolder().stream().noneMatch(kept -> kept.id().equals(member.id()))) {
                session.output().note("The member " + member.id() + " has no folder here, and counts as removed.");
            }
        }
        return 0;
    }

    /** Returns the rings of the new node, with their ports. */
    private Map<String, Integer> ports(NewNodes nodes) {
        Map<String, Integer> all = new LinkedHashMap<>();
        nodes.existing().forEach(other -> other.rings().forEach(all::putIfAbsent));
        String names = String.join(", ", all.keySet());
        if (rings.isEmpty()
                && nodes.existing().stream().anyMatch(other -> other.rings().size() < all.size())) {
            throw CliException.usage("the nodes host different rings; choose among " + names + " with --ring");
        }
        for (String ring : rings) {
            if (!all.containsKey(ring)) {
                throw CliException.usage("no node in " + dir + " hosts the ring '" + ring + "', only " + names);
            }
        }
        all.keySet().removeIf(ring -> !rings.isEmpty() && !rings.contains(ring));
        if (Set.copyOf(all.values()).size() < all.size()) {
            throw CliException.usage("one node cannot host rings with the same port: " + HostedRings.text(all));
        }
        return all;
    }

    /** Returns the settings of the first node of its rings, with the members of those rings and all nameservers. */
    private NodeSettingsFile settings(NewNodes nodes, List<NodeSettingsFile> peers, Map<String, Integer> ports) {
        List<Member> members = new ArrayList<>(NewNodes.listedMembers(peers));
        members.retainAll(peers.stream().map(NodeSettingsFile::self).toList());
        Member self = nodes.member(node, List.of(), List.of());
        members.add(self);
        NodeSettingsFile model = peers.get(0);
        Set<String> nameservers = new LinkedHashSet<>(nodes.nameservers());
        if (!model.nameserverPort().isEmpty()) {
            nameservers.add(self.host() + ":" + model.nameserverPort());
        }
        return new NodeSettingsFile(
                self, nodes.externalHost(external), members, List.copyOf(nameservers), model.sharedFor(ports));
    }

    private void report(NodeSettingsFile settings, Path folder, Optional<String> haproxy) {
        Member self = settings.self();
        Output output = session.output();
        output.done(
                "Wrote " + folder + ". To add the node " + self.id() + ":",
                new Fields()
                        .with("node", self.id())
                        .with("host", self.host())
                        .with("folder", folder.toString())
                        .with("raftAddress", self.raftAddress())
                        .with("haproxyChanged", haproxy.isPresent()));
        if (!output.isJson()) {
            output.line("1. Copy the folder to " + self.host() + ", and start the node as you started the others.");
            haproxy.ifPresent(advice -> output.line("   " + advice));
            output.line("2. Run: ringmq admin add " + self.raftAddress());
            output.line("   Or, to move the replicas of a node here: ringmq admin replace NODE " + self.raftAddress()
                    + (rings.size() == 1 ? " --ring " + rings.get(0) : ""));
            output.line("3. Set this line on the other nodes of its rings. They need no restart.");
            output.line("     " + settings.membersLine());
            if (!settings.nameserverPort().isEmpty()) {
                output.line(
                        "4. Before clients use its nameserver, set this line on all nodes, and do a rolling restart:");
                output.line("     " + settings.nameserversLine());
            }
        }
    }
}
