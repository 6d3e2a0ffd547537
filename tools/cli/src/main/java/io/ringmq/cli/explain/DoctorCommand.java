package io.ringmq.cli.explain;

import io.ringmq.admin.cluster.AdminClient;
import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.admin.doctor.Checkup;
import io.ringmq.admin.doctor.Doctor;
import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.Output;
import io.ringmq.remoting.cluster.Rings;
import io.ringmq.remoting.cluster.Rings.Ring;
import io.ringmq.server.admin.AdminKey;
import io.ringmq.server.explain.Cause;
import io.ringmq.server.explain.Finding;
import io.ringmq.server.process.PrivateFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Checks a whole cluster for what will hurt later. */
@Command(
        name = "doctor",
        description = "Check the cluster for what will hurt later, and name the cures.",
        footer = {
            "",
            "Exit code 3: a finding needs attention. Exit code 1: the cluster could not be checked.",
            "",
            "Examples:",
            "  ringmq doctor",
            "  ringmq doctor --quiet  --ignore no-one-address",
            "  ringmq doctor --bundle report.zip"
        })
public final class DoctorCommand implements Callable<Integer> {
    private final Session session;

    @Option(
            names = "--ignore",
            paramLabel = "CODE",
            split = ",",
            description = "leave out the findings with these codes")
    private List<String> ignored = List.of();

    @Option(
            names = "--expect",
            paramLabel = "RING",
            split = ",",
            description = "rings that must exist, besides those that the cluster knows")
    private List<String> expected = List.of();

    @Option(names = "--quiet", description = "print only the findings that need attention, as a cron job should")
    private boolean quiet;

    @Option(
            names = "--bundle",
            paramLabel = "FILE",
            description = "also write a new ZIP file for a bug report, without secrets or bodies")
    private @Nullable Path bundle;

    @Option(names = "--key-file", paramLabel = "FILE", description = "the admin key (default: that of the profile)")
    private @Nullable Path keyFile;

    @Mixin
    private final ClusterOption cluster = new ClusterOption();

    public DoctorCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException {
        validate();
        ByteArrayOutputStream zip = new ByteArrayOutputStream();
        AdminKey key = ClusterOption.key(session, keyFile);
        Checkup checkup = cluster.run(session, key, "cluster", (client, listing) -> {
            List<RingStatus> statuses = key == null ? null : new AdminClient(client, null).statuses(listing);
            Doctor doctor = new Doctor(new Rings(client, withExpected(listing.addresses())), statuses, session.clock())
                    .compareRings(listing.clusters().iterator().next(), key);
            if (bundle != null) {
                zip.writeBytes(doctor.bundle());
            }
            return doctor.checkup().ignoring(Set.copyOf(ignored));
        });
        print(checkup);
        if (bundle != null) {
            Files.write(bundle, zip.toByteArray(), StandardOpenOption.CREATE_NEW);
            var _ = PrivateFiles.close(bundle);
            session.output()
                    .note("Wrote " + bundle
                            + ". It names your nodes, users, topics and groups, and has no secrets or message bodies.");
        }
        return checkup.needsAttention() ? CliException.NOT_YET : 0;
    }

    /** Adds the rings of {@code --expect} that no nameserver lists, as rings that are down. */
    private List<Ring> withExpected(List<Ring> listed) {
        Map<String, Ring> rings = new TreeMap<>();
        expected.forEach(name -> rings.put(name, new Ring(name, null, List.of())));
        listed.forEach(ring -> rings.put(ring.name(), ring));
        return List.copyOf(rings.values());
    }

    private void validate() {
        Set<String> codes = Stream.of(Cause.values()).map(Cause::code).collect(Collectors.toSet());
        for (String code : ignored) {
            if (!codes.contains(code)) {
                throw CliException.usage("--ignore: no finding has the code '" + code
                        + "'; each finding begins with its code in brackets");
            }
        }
        if (bundle != null && Files.exists(bundle)) {
            throw CliException.usage("--bundle: " + bundle + " exists; name a new file");
        }
        Path directory = bundle == null ? null : bundle.toAbsolutePath().getParent();
        if (directory != null && !(Files.isDirectory(directory) && Files.isWritable(directory))) {
            throw CliException.usage("--bundle: " + directory + " is not a directory that you can write to");
        }
    }

    private static String summary(Checkup checkup, long urgent) {
        if (urgent > 0) {
            return urgent == 1 ? "1 finding needs attention." : urgent + " findings need attention.";
        }
        return checkup.healthy() ? "Nothing needs attention." : "It is too early to tell whether all groups keep up.";
    }

    private void print(Checkup checkup) {
        Output output = session.output();
        if (output.isJson()) {
            output.json(Explanations.asJson(checkup));
            return;
        }
        long urgent =
                checkup.findings().stream().filter(Finding::needsAttention).count();
        if (urgent > 0 || !quiet) {
            output.line("Checked " + String.join(", ", checkup.rings()) + ". " + summary(checkup, urgent));
        }
        checkup.findings().stream()
                .filter(finding -> finding.needsAttention() || !quiet)
                .forEach(finding -> {
                    output.line("");
                    new Explanations(output)
                            .print(
                                    finding,
                                    finding.severity() + " [" + finding.text().code() + "] ");
                });
    }
}
