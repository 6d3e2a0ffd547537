package io.ringmq.cli.cluster;

import io.ringmq.cli.session.CliException;
import io.ringmq.cli.terminal.Output;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that put haproxy in front of a new cluster, as a mixin. */
final class RingAddressOptions {
    @Option(
            names = "--ring-address",
            paramLabel = "HOST",
            description =
                    "the host of haproxy, through which stock clients follow a new leader in seconds; 127.0.0.1 if it"
                            + " runs beside each application")
    private @Nullable String host;

    @Option(
            names = "--balancers",
            paramLabel = "ADDRESSES",
            description = "the IP addresses from which haproxy connects; it then passes on the addresses of clients")
    private @Nullable String balancers;

    Optional<String> host() {
        return Optional.ofNullable(host).map(Hosts::parse);
    }

    /** Returns the settings that every node gets. */
    Map<String, String> settings() {
        Map<String, String> settings = new LinkedHashMap<>();
        host().ifPresent(name -> settings.put(NodeSettingsFile.RING_ADDRESS, name));
        if (balancers != null) {
            if (host == null) {
                throw CliException.usage("--balancers needs --ring-address, the host at which clients reach them");
            }
            List<String> addresses = Hosts.entries("--balancers", balancers).stream()
                    .map(Hosts::parse)
                    .toList();
            if (!addresses.stream().allMatch(Hosts::isAddress)) {
                throw CliException.usage("--balancers takes IP addresses, not host names: " + balancers);
            }
            settings.put(NodeSettingsFile.BALANCERS, String.join(",", addresses));
        }
        return settings;
    }

    /** Says how to start haproxy, if the cluster has one. */
    void report(Output output, HaproxyFolder folder) {
        host().ifPresent(name -> {
            boolean local = Hosts.isLoopback(name);
            output.line("Stock clients need haproxy. Copy " + folder.dir() + " to "
                    + (local ? "each of their hosts" : name) + ", and run there:");
            folder.installation().forEach(line -> output.line("  " + line));
            if (!local && balancers == null) {
                output.note("Without --balancers, all clients of haproxy count as one address in rights and limits.");
            }
        });
    }
}
