package io.ringmq.cli.cluster;

import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.Fields;
import io.ringmq.cli.terminal.Output;
import io.ringmq.cli.terminal.OutputTable;
import io.ringmq.server.admin.AdminKey;
import io.ringmq.server.profile.ProfileKey;
import io.ringmq.server.profile.Profiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Writes the files of a new cluster, and a profile for its operator. It contacts no machine. */
@Command(
        name = "init",
        description = "Write a folder for each node of a new cluster, and a profile for its operator.",
        footer = {
            "",
            "The profile has the name of the folder, or the one that --profile gives.",
            "",
            "Example:",
            "  ringmq cluster init --nodes 10.0.0.1,10.0.0.2,10.0.0.3 --dir prod"
        })
final class InitCommand implements Callable<Integer> {

    private static final int ADMIN_KEY_BYTES = 32;
    private static final int SECRET_BYTES = 16;

    private final Session session;

    @Option(
            names = "--nodes",
            required = true,
            paramLabel = "HOSTS",
            description = "host names or IPv4 addresses, separated by ','; ID=HOST replaces an id such as n0")
    private String nodes = "";

    @Option(names = "--dir", required = true, paramLabel = "DIR", description = "the folder to create")
    private Path dir = Path.of("");

    @Option(
            names = "--external",
            paramLabel = "HOSTS",
            description = "the hosts by which clients outside reach the nodes, in the order of --nodes")
    private @Nullable String external;

    @Option(names = "--open", description = "no TLS and no access control")
    private boolean open;

    @Mixin
    private final RingAddressOptions ringAddress = new RingAddressOptions();

    @Mixin
    private final CertificateOptions certificates = new CertificateOptions();

    InitCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException, GeneralSecurityException {
        dir = dir.normalize();
        List<Member> members = Member.founders(nodes);
        List<NodeSettingsFile> settings = settings(members);
        if (!session.connectionOptions().isEmpty()) {
            throw CliException.usage(
                    "init makes its own addresses, keys and certificates; leave out -n, --credentials" + " and --tls*");
        }
        ClusterFolder.requireNew(dir);
        Profiles profiles = session.profiles();
        String profile = Objects.requireNonNullElse(session.profileOption(), String.valueOf(dir.getFileName()));
        requireNewProfile(profiles, profile);
        // Commands that reach another cluster must keep reaching it.
        boolean current = profiles.current() == null;
        ClusterFolder.create(dir, files(settings));
        try {
            profiles.write(profile, profileValues(members));
        } catch (IOException e) {
            ClusterFolder.delete(dir);
            throw e;
        }
        if (current) {
            profiles.use(profile);
        }
        report(settings, profile, current);
        return 0;
    }

    private List<NodeSettingsFile> settings(List<Member> members) {
        List<String> hosts = Hosts.external(external, members.size());
        List<NodeSettingsFile> settings = new ArrayList<>();
        for (Member member : members) {
            NodeSettingsFile node = NodeSettingsFile.founding(member, hosts.get(settings.size()), members, !open)
                    .with(ringAddress.settings());
            node.checkExternalAgainst(settings);
            settings.add(node);
        }
        return settings;
    }

    private static void requireNewProfile(Profiles profiles, String name) {
        try {
            if (Files.exists(profiles.file(name))) {
                throw new CliException("the profile " + name + " exists already; name another with --profile NAME, or"
                        + " delete it: ringmq profile delete " + name);
            }
        } catch (IOException e) {
            throw new CliException("cannot save the profile (--profile NAME): " + e.getMessage(), e);
        }
    }

    private Map<String, String> files(List<NodeSettingsFile> settings) throws IOException, GeneralSecurityException {
        String adminKey = newAdminKey();
        Map<String, String> shared = new HashMap<>(Map.of(ClusterFolder.ADMIN_KEY, adminKey));
        Map<String, String> files = new HashMap<>();
        if (open) {
            certificates.requireNone();
        } else {
            Instant now = session.clock().instant();
            Authority authority = Authority.create(now);
            files.put(ClusterFolder.AUTHORITY_KEY, Authority.pem(authority.key()));
            files.put(ClusterFolder.METRICS_TOKEN, AdminKey.of(adminKey).metricsToken() + "\n");
            shared.put(ClusterFolder.AUTHORITY_CERTIFICATE, Authority.pem(authority.certificate()));
            shared.put(ClusterFolder.SUPER_USER, newSuperUser());
            for (NodeSettingsFile node : settings) {
                List<String> names = Stream.concat(node.externalHosts().stream(), ringAddress.host().stream())
                        .toList();
                certificates
                        .newFiles(authority, node.self(), names, now)
                        .forEach((name, text) -> files.put(node.self().id() + "/" + name, text));
            }
        }
        files.putAll(shared);
        if (ringAddress.host().isPresent()) {
            HaproxyFolder.files(settings, shared.get(ClusterFolder.AUTHORITY_CERTIFICATE))
                    .forEach((name, text) -> files.put(HaproxyFolder.NAME + "/" + name, text));
        }
        for (NodeSettingsFile node : settings) {
            String folder = node.self().id() + "/";
            shared.forEach((name, text) -> files.put(folder + name, text));
            files.put(folder + NodeSettingsFile.FILE, node.text(false));
        }
        return files;
    }

    /** Returns the content of a new {@code adminKeyFile}. */
    static String newAdminKey() {
        return secret(ADMIN_KEY_BYTES) + "\n";
    }

    /** Returns the content of a new {@code superUserFile}. */
    static String newSuperUser() {
        // The quotes keep YAML from reading a number.
        return "accessKey: admin\nsecretKey: '" + secret(SECRET_BYTES) + "'\n";
    }

    private static String secret(int bytes) {
        byte[] random = new byte[bytes];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    private Map<ProfileKey, String> profileValues(List<Member> members) {
        Map<ProfileKey, String> values = new EnumMap<>(ProfileKey.class);
        values.put(ProfileKey.NAMESRV, nameservers(members));
        values.put(ProfileKey.KEY_FILE, dir.resolve(ClusterFolder.ADMIN_KEY).toString());
        if (!open) {
            values.put(
                    ProfileKey.CREDENTIALS,
                    dir.resolve(ClusterFolder.SUPER_USER).toString());
            values.put(
                    ProfileKey.TLS_TRUSTED,
                    dir.resolve(ClusterFolder.AUTHORITY_CERTIFICATE).toString());
        }
        return values;
    }

    private static String nameservers(List<Member> members) {
        return members.stream().map(NodeSettingsFile::nameserver).collect(Collectors.joining(";"));
    }

    private void report(List<NodeSettingsFile> settings, String profile, boolean current) {
        List<Member> members = settings.get(0).members();
        List<String> outside = settings.stream()
                .flatMap(node -> node.externalHosts().stream())
                .map(NodeSettingsFile::externalNameserver)
                .toList();
        OutputTable table = new OutputTable("node", "host", "folder");
        members.forEach(
                node -> table.row(node.id(), node.host(), dir.resolve(node.id()).toString()));
        String console =
                (open ? "http://" : "https://") + members.get(0).host() + ":" + NodeSettingsFile.HTTP_PORT + "/";
        String tokenFile = dir.resolve(ClusterFolder.METRICS_TOKEN).toString();
        Output output = session.output();
        if (output.isJson()) {
            output.json(new Fields()
                    .with("dir", dir.toString())
                    .with("secured", !open)
                    .with("nodes", table)
                    .with("namesrv", nameservers(members))
                    .with("externalNamesrv", String.join(";", outside))
                    .with("ringAddress", ringAddress.host().orElse(null))
                    .with("console", console)
                    .with("metricsTokenFile", open ? null : tokenFile)
                    .with("profile", profile)
                    .with("current", current));
            return;
        }
        output.print(table, "");
        describeStart();
        output.line(
                current
                        ? "Commands use the new profile " + profile + ". To check the cluster: ringmq cluster status"
                        : "Saved profile " + profile + ". To use it: ringmq profile use " + profile);
        if (!outside.isEmpty()) {
            output.line("Forward the ports 19876 and 20911 of each external host. Outside, add to each command: -n '"
                    + String.join(";", outside) + "'");
        }
        output.line("The console is " + console + "; log in with "
                + dir.resolve(open ? ClusterFolder.ADMIN_KEY : ClusterFolder.SUPER_USER) + ".");
        if (!open) {
            output.line("For metrics by topic and group, give Prometheus the bearer token in " + tokenFile + ".");
        }
        output.line("Keep " + dir + " private and backed up"
                + (open ? "." : ", and keep its " + ClusterFolder.AUTHORITY_KEY + " off the nodes."));
        if (open) {
            output.note("The cluster is open: anyone who reaches a node can read and write.");
        }
        noteOverrides(members);
    }

    private void describeStart() {
        Output output = session.output();
        output.line("");
        output.line("To install and start all nodes through ssh, run the tarball's script:");
        output.line("  install.sh --cluster " + dir);
        output.line("Or copy each folder to its host, and run one of these commands there:");
        output.line("  install.sh --node FOLDER");
        output.line("  ringmq broker --config FOLDER/" + NodeSettingsFile.FILE);
        ringAddress.report(output, new ClusterFolder(dir).haproxy());
    }

    private void noteOverrides(List<Member> members) {
        Output output = session.output();
        for (ProfileKey key : profileValues(members).keySet()) {
            key.variables().stream()
                    .filter(name -> !session.environment()
                            .variables()
                            .getOrDefault(name, "")
                            .isBlank())
                    .forEach(name -> output.note("The variable " + name + " is set, and overrides the profile."));
        }
    }
}
