package io.ringmq.cli.cluster;

import io.ringmq.cli.brokers.HostedRings;
import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.Session;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that put a new ring on machines of its own, as a mixin. */
final class RingMachines {
    @Option(
            names = "--nodes",
            paramLabel = "HOSTS",
            description = "new machines for this ring alone, as for init; their folders are written to --dir")
    private @Nullable String nodes;

    @Option(
            names = "--external",
            paramLabel = "HOSTS",
            description = "the hosts by which clients outside reach the nodes, in the order of --nodes")
    private @Nullable String external;

    @Mixin
    private final CertificateOptions certificates = new CertificateOptions();

    boolean isGiven() {
        return nodes != null;
    }

    /** Fails for options that cannot work, without reading a file. */
    void check() {
        if (nodes != null) {
            Hosts.external(external, Member.founders(nodes).size());
        } else if (external != null || certificates.isGiven()) {
            throw CliException.usage(
                    "--external, --days and --alt-names are for new machines; name those with --nodes");
        }
    }

    /**
     * Writes the folders that the ring's nodes lack, so an interrupted command can be repeated.
     *
     * @param running the nodes of the cluster, or null if the ring runs already
     */
    void write(Session session, NewNodes folders, String ring, @Nullable Integer port, @Nullable HostedRings running)
            throws IOException, GeneralSecurityException {
        List<NodeSettingsFile> written = folders.hosting(ring);
        if (!written.isEmpty()) {
            requireSame(written.get(0), ring, port);
        } else if (running == null || running.hosts(ring)) {
            throw new CliException("other nodes host " + ring + " already; choose another name, or leave out --nodes");
        }
        if (running == null) {
            return;
        }
        List<Member> members = written.isEmpty()
                ? members(folders, running.ids())
                : written.get(0).members();
        NodeSettingsFile model = written.isEmpty() ? folders.existing().get(0) : written.get(0);
        int ownPort = model.rings().getOrDefault(ring, Objects.requireNonNullElse(port, running.nextPort()));
        Map<String, String> shared = model.sharedFor(Map.of(ring, ownPort));
        // The other rings would not register with a nameserver here, so its routes would lack them.
        shared.put(NodeSettingsFile.NAMESERVER_KEY, "none");
        List<String> outside = Hosts.external(external, members.size());
        List<NodeSettingsFile> missing = new ArrayList<>();
        for (Member member : members) {
            if (!folders.withFolder().contains(member)) {
                String host = folders.externalHost(external == null ? null : outside.get(members.indexOf(member)));
                missing.add(new NodeSettingsFile(member, host, members, folders.nameservers(), shared));
            }
        }
        folders.write(missing, false, certificates, session);
        missing.forEach(node -> session.output()
                .note("Wrote " + folders.folderOf(node.self()) + " for "
                        + node.self().host() + "."));
        folders.haproxy()
                .update()
                .ifPresent(advice -> session.output().note(advice + " Do that before the new nodes start."));
        boolean served = folders.haproxy().exists() && shared.containsKey(NodeSettingsFile.RING_ADDRESS);
        if (!missing.isEmpty() && model.hasRingAddress() && !served) {
            session.output()
                    .note("The other rings have a ringAddress. Check that setting in the new folders, and add " + ring
                            + " to the balancer before its nodes start.");
        }
    }

    private List<Member> members(NewNodes folders, Set<String> takenIds) {
        List<Member> members = new ArrayList<>();
        for (String entry : Hosts.entries("--nodes", Objects.requireNonNull(nodes))) {
            members.add(folders.member(entry, members, takenIds));
        }
        return members;
    }

    private void requireSame(NodeSettingsFile written, String ring, @Nullable Integer port) {
        List<String> hosts = written.members().stream().map(Member::host).toList();
        if (written.rings().size() > 1
                || (port != null && !port.equals(written.rings().get(ring)))
                || !hosts.equals(Member.founders(Objects.requireNonNull(nodes)).stream()
                        .map(Member::host)
                        .toList())) {
            throw new CliException(
                    "--dir has " + ring + " on "
                            + written.members().stream().map(Member::id).collect(Collectors.joining(", "))
                            + " already, at " + String.join(",", hosts) + " with port "
                            + written.rings().get(ring)
                            + "; choose another name, or leave out --nodes and --port. If it has never run, you can take it out of those folders");
        }
    }
}
