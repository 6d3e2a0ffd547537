package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.backup.format.BackupId;
import io.ringmq.backup.store.ObjectStore;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Destroys all nodes of a ring under every kind of traffic, and restores it from a real S3 server at other addresses. */
@LongRun
@Isolated
class BackupIT {
    private static final Duration MAX_LOSS = Duration.ofSeconds(15);
    private static final Pattern PENDING = Pattern.compile("(\\d+) messages? .* with a delay or an open transaction");

    @Test
    void aDestroyedRingIsRestored() throws IOException {
        try (S3Server server = S3Server.start(S3Server.Kind.GARAGE)) {
            BackupTool backup = new BackupTool(server.port(), "site-a");
            try (ClusterHarness lost = start(backup);
                    MixedTraffic traffic = new MixedTraffic(lost)) {
                traffic.start();
                Instant destroyed = destroyAfterAPoint(traffic, backup);
                try (ClusterHarness harness = prepare("restored", backup, traffic)) {
                    var _ = restoreTheLastPoint(harness, backup, traffic, destroyed);
                }
            }
        }
    }

    @Test
    void aDeletedTopicIsRestoredFromGarage() throws IOException {
        restoreTwice(S3Server.Kind.GARAGE);
    }

    @Test
    void aDeletedTopicIsRestoredFromSeaweedFs() throws IOException {
        restoreTwice(S3Server.Kind.SEAWEEDFS);
    }

    /** Restores a ring whose leader has changed, deletes its topic, and restores both the topic and the earlier ring. */
    private static void restoreTwice(S3Server.Kind kind) throws IOException {
        try (S3Server server = S3Server.start(kind)) {
            BackupTool backup = new BackupTool(server.port(), "site-a");
            try (ClusterHarness lost = start(backup);
                    MixedTraffic traffic = new MixedTraffic(lost)) {
                traffic.start();
                changeTheLeader(lost.cluster(), traffic);
                Instant destroyed = destroyAfterAPoint(traffic, backup);
                List<ObjectStore.Entry> ancestor = firstBackup(backup);
                Instant beforeDeletion;
                List<String> messages;
                try (ClusterHarness harness = prepare("restored", backup, traffic)) {
                    Instant point = restoreTheLastPoint(harness, backup, traffic, destroyed);
                    CommandShell shell = shell(harness.cluster().spec());
                    messages = messages(shell, MixedTraffic.TOPIC);
                    var _ = backup.awaitPoint(() -> shell.ok("topic create marker"));
                    beforeDeletion = harness.cluster().await().clock().instant();
                    deleteAndRestoreTheTopic(
                            harness.cluster().spec(), backup, messages, traffic.interruptedTransactions(point));
                }
                assertEquals(ancestor, firstBackup(backup));
                try (ClusterHarness harness = prepare("earlier", backup, traffic)) {
                    restoreAt(beforeDeletion, harness, backup, messages);
                }
            }
        }
    }

    private static ClusterHarness start(BackupTool backup) {
        return ClusterHarness.start("backup", spec -> backup.backedUp(MixedTraffic.supportedBy(spec.withGrpc())));
    }

    private static ClusterHarness prepare(String name, BackupTool backup, MixedTraffic traffic) throws IOException {
        ClusterHarness harness = ClusterHarness.prepare(name, spec -> backup.backedUp(MixedTraffic.supportedBy(spec)));
        traffic.copySecretsTo(harness.cluster().spec());
        return harness;
    }

    private static void changeTheLeader(LocalCluster cluster, MixedTraffic traffic) {
        traffic.awaitProgress(300);
        int leader = cluster.awaitLeader(0);
        cluster.kill(leader);
        traffic.awaitProgress(200);
        cluster.startNode(leader);
        traffic.awaitProgress(600);
    }

    /** Destroys the ring once a point has every kind of write, and further writes have been acknowledged. */
    private static Instant destroyAfterAPoint(MixedTraffic traffic, BackupTool backup) throws IOException {
        traffic.awaitProgress(30);
        var _ = backup.awaitPoint();
        traffic.awaitProgress(50);
        return traffic.destroyCluster();
    }

    /** Runs one command for each node, checks the result, and returns the time of the point. */
    private static Instant restoreTheLastPoint(
            ClusterHarness harness, BackupTool backup, MixedTraffic traffic, Instant destroyed) throws IOException {
        LocalCluster cluster = harness.cluster();
        Instant point = backup.restore(cluster.spec());
        Duration loss = Duration.between(point, destroyed);
        System.out.println("the last restore point was " + loss.toMillis() + " ms before the loss");
        assertTrue(loss.compareTo(MAX_LOSS) <= 0, loss::toString);
        harness.startProcesses();
        new RestoredTraffic(traffic, cluster, point).assertExact();
        AdminTool admin = new AdminTool(cluster);
        admin.untilDone("add", cluster.spec().raftAddress(1));
        admin.untilDone("add", cluster.spec().raftAddress(2));
        admin.untilDone("verify");
        return point;
    }

    private static void deleteAndRestoreTheTopic(
            ClusterSpec spec, BackupTool backup, List<String> messages, long maxOpenTransactions) throws IOException {
        CommandShell shell = shell(spec);
        shell.ok("topic delete " + MixedTraffic.TOPIC + " --yes");
        var _ = backup.awaitPoint(() -> shell.ok("topic create second-marker"));
        String line = "restore --topic %s --as recovered -n %s --credentials tools.yml"
                .formatted(MixedTraffic.TOPIC, spec.namesrvAddress());
        CommandRun restore = backup.run(spec.dir(), line.split(" "));
        List<String> omissions = restore.err()
                .lines()
                .filter(each -> each.startsWith("left out:"))
                .toList();
        if (!omissions.isEmpty()) {
            for (String omission : omissions) {
                Matcher pending = PENDING.matcher(omission);
                // What was popped at the loss has become a retry if its invisible time has ended since.
                assertTrue(
                        pending.find()
                                ? Long.parseLong(pending.group(1)) <= maxOpenTransactions
                                : omission.contains("the retries of"),
                        restore::toString);
            }
            restore = backup.run(spec.dir(), (line + " --allow-incomplete").split(" "));
        }
        restore.ok();
        assertHasOnce(messages, messages(shell, "recovered"));
    }

    private static void restoreAt(Instant time, ClusterHarness harness, BackupTool backup, List<String> messages)
            throws IOException {
        ClusterSpec spec = harness.cluster().spec();
        backup.run(spec.dir(), "verify").ok();
        assertFalse(backup.restore(spec, "--at", time.toString()).isAfter(time));
        harness.startProcesses();
        assertHasOnce(messages, messages(shell(spec), MixedTraffic.TOPIC));
        String topics = shell(spec).ok("topic list");
        assertFalse(topics.contains("second-marker") || topics.contains("recovered"), topics);
    }

    /** Allows further messages, because a timer whose send was never acknowledged may have fired since. */
    private static void assertHasOnce(List<String> expected, List<String> found) {
        assertTrue(found.containsAll(expected));
        assertEquals(found.size(), found.stream().distinct().count());
    }

    private static CommandShell shell(ClusterSpec spec) {
        return CommandShell.of(spec.namesrvAddress())
                .with("RINGMQ_CREDENTIALS", spec.security().superUserFile());
    }

    private static List<String> messages(CommandShell shell, String topic) {
        List<String> bodies =
                shell.ok("consume " + topic + " --from first").lines().toList();
        assertFalse(bodies.isEmpty());
        return bodies;
    }

    private static List<ObjectStore.Entry> firstBackup(BackupTool backup) throws IOException {
        try (ObjectStore store = backup.open()) {
            List<ObjectStore.Entry> entries = new ArrayList<>();
            String first = BackupId.list(store).get(0).directory();
            for (String directory : store.directories(first)) {
                store.forEach(first + directory + "/", "", entries::add);
            }
            return entries;
        }
    }
}
