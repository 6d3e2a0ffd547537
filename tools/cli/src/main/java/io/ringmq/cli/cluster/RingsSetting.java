package io.ringmq.cli.cluster;

import io.ringmq.cli.terminal.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Shows the nodes' new setting {@code rings}, and writes it to their folders if the operator names them. A mixin. */
final class RingsSetting {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "the folder that init wrote, in which the nodes' folders are to be updated")
    private @Nullable Path dir;

    /** Fails if the folder is not that of a cluster. */
    void check() throws IOException {
        if (dir != null) {
            var _ = new ClusterFolder(dir.normalize()).nodes();
        }
    }

    /** Returns the folder, or empty if the operator has named none. */
    Optional<ClusterFolder> folder() {
        return Optional.ofNullable(dir).map(path -> new ClusterFolder(path.normalize()));
    }

    /** Returns the nodes in the folder that host a ring. There are none without a folder. */
    List<NodeSettingsFile> hosting(String ring) throws IOException {
        Optional<ClusterFolder> folder = folder();
        return folder.isEmpty() ? List.of() : new NewNodes(folder.get()).hosting(ring);
    }

    /** Shows and writes the values, which are given by node id. */
    void apply(Output output, Map<String, String> values) throws IOException {
        Map<String, List<String>> nodes = new LinkedHashMap<>();
        values.forEach((node, value) ->
                nodes.computeIfAbsent(value, any -> new ArrayList<>()).add(node));
        nodes.forEach((value, ids) -> output.note("Set on " + String.join(", ", ids) + ": rings=" + value));
        if (dir != null) {
            ClusterFolder cluster = new ClusterFolder(dir.normalize());
            for (Path file : cluster.setRings(values)) {
                output.note("Wrote " + file + "; copy it to its node.");
            }
            cluster.haproxy().update().ifPresent(output::note);
        }
    }
}
