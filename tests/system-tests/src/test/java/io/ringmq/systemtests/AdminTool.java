package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.admin.main.RaftAdminCommand;
import io.ringmq.cluster.ClusterSecurity;
import io.ringmq.cluster.LocalCluster;
import java.io.BufferedReader;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * {@code raft-admin} as an operator of a cluster runs it.
 *
 * @param keyFile of the cluster, or a wrong one
 */
record AdminTool(LocalCluster cluster, Path keyFile, String nameserver) {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** What it printed, and its exit code. */
    record Outcome(int exitCode, String out, String err) {}

    AdminTool(LocalCluster cluster) {
        this(cluster, cluster.spec().adminKeyFile());
    }

    AdminTool(LocalCluster cluster, Path keyFile) {
        this(cluster, keyFile, cluster.spec().namesrvAddress());
    }

    /** The same tool, which finds the rings at another nameserver. */
    AdminTool asking(String otherNameserver) {
        return new AdminTool(cluster, keyFile, otherNameserver);
    }

    Outcome run(String... arguments) {
        return typing("", arguments);
    }

    /**
     * Runs it again and again until it has done what it is told. A transfer is refused when its target stands still for a
     * moment, as behind a write of a slow disk, and may come about all the same: so name the target.
     */
    Outcome untilDone(String... arguments) {
        List<Outcome> outcomes = new ArrayList<>();
        cluster.await().holds(PATIENCE, () -> {
            outcomes.add(run(arguments));
            return last(outcomes).exitCode() == 0;
        });
        assertEquals(0, last(outcomes).exitCode(), outcomes::toString);
        return last(outcomes);
    }

    private static Outcome last(List<Outcome> outcomes) {
        return outcomes.get(outcomes.size() - 1);
    }

    /** Runs it and answers what it asks. */
    Outcome typing(String typed, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--namesrv", nameserver, "--key-file", keyFile.toString()));
        ClusterSecurity security = cluster.spec().security();
        if (security.hasTls()) {
            all.add("--tls-trusted=" + security.authority());
        }
        BufferedReader in = new BufferedReader(new StringReader(typed));
        int exitCode = new RaftAdminCommand(Clock.systemUTC(), new Random(), new PrintWriter(out), in)
                .run(new PrintWriter(err), all.toArray(String[]::new));
        return new Outcome(exitCode, out.toString(), err.toString());
    }
}
