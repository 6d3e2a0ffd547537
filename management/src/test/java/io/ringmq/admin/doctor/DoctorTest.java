package io.ringmq.admin.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.admin.cluster.ReplicaReport;
import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.body.StorageBody;
import io.ringmq.remoting.cluster.ClusterClient;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.cluster.ClusterTransport;
import io.ringmq.remoting.cluster.Rings;
import io.ringmq.remoting.cluster.Rings.Ring;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.admin.ReplicaRelease;
import io.ringmq.server.admin.ReplicaStatusBody;
import io.ringmq.server.admin.ReplicaStatusBody.BackupView;
import io.ringmq.server.admin.ReplicaStatusBody.LogView;
import io.ringmq.server.admin.ReplicaStatusBody.NodeView;
import io.ringmq.server.admin.ReplicaStatusBody.PeerView;
import io.ringmq.server.admin.ReplicaStatusBody.RaftView;
import io.ringmq.server.explain.Outlook;
import io.ringmq.server.explain.Outlook.Expiring;
import io.ringmq.server.explain.Outlook.Usage;
import io.ringmq.server.inspect.QueryResults;
import io.ringmq.server.inspect.RecordJson;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DoctorTest {
    private static final Instant NOW = Instant.parse("2027-01-04T12:00:00Z");
    private static final List<String> VOTERS = List.of("h:0", "h:1", "h:2");

    private final List<Node> nodes = List.of(new Node(0), new Node(1), new Node(2));

    private List<RingStatus> otherRings = List.of();

    /** A healthy node, of which the first leads. */
    private static final class Node {
        final int number;
        String zone;
        String version = "0.4.0";
        int maxLevel = 4;
        Instant certificateEnd = NOW.plus(Duration.ofDays(300));

        @Nullable
        BackupView backup = new BackupView("d", true, 1_000, 0, 0, null);

        long clockOffsetMs;
        boolean oneAddress = true;

        @Nullable
        List<Outlook.Pause> pauses;

        Usage disk = new Usage("disk", 10, 100, null);
        List<Usage> budgets = List.of(new Usage("topics", 10, 100, null));
        List<Expiring> expiring = List.of();
        int responseCode = ResponseCode.SUCCESS;
        int lossesCode = ResponseCode.SUCCESS;
        List<LossBody> losses = List.of();
        Outlook.Storage storage = new Outlook.Storage(null, List.of(), null, null);

        @Nullable
        String packProblem;

        Outlook.@Nullable Unchecked unchecked;

        Node(int number) {
            this.number = number;
            zone = "zone-" + number;
        }

        ReplicaReport report() {
            List<PeerView> peers = VOTERS.stream()
                    .skip(1)
                    .map(peer -> new PeerView(peer, true, 9, 0, 0, 10, -1))
                    .toList();
            return new ReplicaReport(
                    "c:" + number,
                    new ReplicaStatusBody(
                            "r",
                            "n" + number,
                            new RaftView(
                                    "h:" + number,
                                    number == 0 ? "leader" : "follower",
                                    1,
                                    "h:0",
                                    VOTERS,
                                    number == 0 ? peers : List.of(),
                                    List.of()),
                            new LogView(9, 9, 9, 9, 0, 9),
                            null,
                            new NodeView(1, false, 0, null, null, null, certificateEnd.toString(), zone),
                            null,
                            null,
                            new ReplicaRelease(version, 1, maxLevel, 4, List.of(), List.of()),
                            backup,
                            null,
                            new ReplicaStatusBody.PacksView(0, 0, packProblem)),
                    null);
        }

        Command respond(Command request) {
            if (responseCode != ResponseCode.SUCCESS) {
                return request.reply(responseCode, "refused");
            }
            if (request.code() == RequestCode.LIST_LOSSES) {
                return request.reply(lossesCode, "busy").withBody(LossBody.encode(losses));
            }
            return RecordJson.reply(
                    request,
                    request.code() == RequestCode.INSPECT_SETTINGS
                            ? new QueryResults.Configuration("n" + number, List.of())
                            : new Outlook(
                                    "n" + number,
                                    NOW.toEpochMilli() + clockOffsetMs,
                                    number == 0,
                                    oneAddress,
                                    true,
                                    disk,
                                    budgets,
                                    expiring,
                                    List.of(),
                                    List.of(),
                                    true,
                                    number == 0 ? storage : null,
                                    unchecked,
                                    pauses,
                                    null));
        }
    }

    private Doctor doctor(boolean hasKey) {
        ClusterTransport transport = (address, request, timeoutMs) -> CompletableFuture.completedFuture(
                nodes.get(Integer.parseInt(address.substring(2))).respond(request));
        Rings rings = new Rings(
                new ClusterClient(List.of(), transport, 1),
                List.of(new Ring("r", "c:0", List.of("c:0", "c:1", "c:2"))));
        RingStatus status = new RingStatus("r", nodes.stream().map(Node::report).toList());
        List<RingStatus> all =
                Stream.concat(Stream.of(status), otherRings.stream()).toList();
        return new Doctor(rings, hasKey ? all : null, Clock.fixed(NOW, ZoneOffset.UTC));
    }

    private void assertFinds(String... codes) {
        Checkup checkup = doctor(true).checkup();
        assertEquals(
                List.of(codes),
                checkup.findings().stream()
                        .map(finding -> finding.text().code())
                        .toList());
        assertEquals(codes.length == 0, checkup.healthy());
    }

    @Test
    void aSoundClusterHasNoFinding() {
        assertFinds();
    }

    @Test
    void aMissingOldOrFailingBackupIsFoundOnce() {
        nodes.get(0).backup = new BackupView("d", true, Duration.ofHours(2).toMillis(), 0, 0, null);
        assertFinds();
        nodes.get(0).backup = new BackupView("d", true, Duration.ofHours(2).toMillis(), 1, 0, null);
        assertFinds("backup-old");
        nodes.get(0).backup = new BackupView("d", true, 0, 1, 0, "no such bucket");
        assertFinds("backup-failing");
        nodes.forEach(node -> node.backup = null);
        assertFinds("no-backup");
    }

    @Test
    void aCertificateIsFoundAMonthBeforeItsEnd() {
        nodes.get(1).certificateEnd = NOW.plus(Duration.ofDays(29));
        assertFinds("certificate-ends");
    }

    @Test
    void twoOfThreeVotersInOneZoneAreFound() {
        nodes.get(1).zone = nodes.get(2).zone;
        assertFinds("majority-in-one-zone");
    }

    @Test
    void aNodeThatHostsARingWithoutBeingAMemberIsFound() {
        ReplicaStatusBody member = Objects.requireNonNull(nodes.get(1).report().status());
        ReplicaStatusBody removed = new ReplicaStatusBody(
                "other",
                "n7",
                new RaftView("h:7", "leader", 1, "h:7", List.of("h:7"), List.of(), List.of()),
                member.log(),
                null,
                new NodeView(1, false, 0, null, null, null, null, "z", List.of("other", "r")),
                null,
                null,
                member.release(),
                member.backup());
        otherRings = List.of(new RingStatus("other", List.of(new ReplicaReport("c:7", removed, null))));

        assertTrue(
                lines().stream().anyMatch(line -> line.startsWith("Node n7 hosts ring r, but is not a member")),
                lines()::toString);
    }

    @Test
    void anUpgradeIsUnfinishedUntilItIsFinalized() {
        nodes.get(1).version = "0.5.0";
        assertFinds("mixed-releases");
        nodes.forEach(node -> {
            node.version = "0.5.0";
            node.maxLevel = 5;
        });
        assertFinds("not-finalized");
    }

    @Test
    void disksAndBudgetsAreFoundBeforeTheyAreFull() {
        nodes.get(2).disk = new Usage("disk", 50, 100, Duration.ofHours(5).toMillis());
        nodes.get(0).budgets = List.of(new Usage("topics", 95, 100, null));
        assertFinds("disk-fills", "budget-nearly-full");
    }

    private List<String> lines() {
        return doctor(true).checkup().findings().stream()
                .map(finding -> finding.text().text() + " "
                        + Objects.requireNonNull(finding.cure()).text() + " " + finding.command())
                .toList();
    }

    @Test
    void eachLossIsCriticalAndNamesItsDismissal() {
        long atMs = NOW.toEpochMilli() + 5;
        nodes.get(0).losses = List.of(
                new LossBody("*", "*", LossBody.Reason.PURGE, 900, 0, atMs, 1),
                new LossBody("billing", "orders", LossBody.Reason.SIZE_LIMIT, 7, 0, atMs, 2),
                new LossBody("billing", "refunds", LossBody.Reason.PURGE, 2, 0, atMs, 3));

        assertFinds("messages-lost", "messages-lost", "loss-without-group");
        assertTrue(
                lines().get(0)
                        .matches(
                                "Group billing has lost 7 messages of orders.*size-limit.*2027-01-04T12:00:00Z.* ringmq loss dismiss billing"),
                lines().get(0));
        assertTrue(lines().get(2).endsWith("ringmq loss dismiss '*'"), lines().get(2));
    }

    @Test
    void lossesThatARingDoesNotListAreNotCheckedUnlessItsReleaseRecordsNone() {
        nodes.get(0).lossesCode = ResponseCode.SYSTEM_BUSY;
        assertFinds("not-checked");
        nodes.get(0).lossesCode = ResponseCode.REQUEST_CODE_NOT_SUPPORTED;
        assertFinds();
    }

    @Test
    void theHolderThatFillsTheDisksIsNamedOnceWithItsCure() {
        Holder billing = new Holder("billing", Holder.Kind.STOPPED, 3L << 30, 60_000);
        Outlook.Held held = new Outlook.Held("orders", billing);
        StorageBody.Forecast forecast =
                new StorageBody.Forecast(Duration.ofDays(5).toMillis(), "orders", billing);
        nodes.get(0).storage = new Outlook.Storage(null, List.of(), held, null);
        assertFinds();
        nodes.get(1).disk = new Usage("disk", 95L << 30, 100L << 30, null);
        assertFinds("disk-nearly-full");
        nodes.get(1).disk = new Usage("disk", 19L << 30, 20L << 30, null);
        assertFinds("large-backlog", "disk-nearly-full");

        nodes.get(0).storage = new Outlook.Storage(forecast, List.of(), held, null);
        assertFinds("backlog-fills-disks", "disk-nearly-full");
        assertTrue(
                lines().get(0).matches(".*about 5d.*group billing .stopped.: 3.0 GiB.*group delete billing.*"),
                lines().get(0));

        nodes.get(0).storage =
                new Outlook.Storage(forecast, List.of(new Outlook.Refusal("orders", "full")), held, held);
        assertFinds("topic-refused", "log-pinned", "disk-nearly-full");
        assertTrue(lines().get(1).endsWith("ringmq admin finalize"), lines().get(1));
    }

    @Test
    void aFollowerThatCannotWriteAPackIsFound() {
        nodes.get(2).packProblem = "the disk lacks 8MiB";
        assertFinds("packs-failing");
    }

    @Test
    void anExpiringBacklogPrecedesWarnings() {
        nodes.get(0).expiring = List.of(new Expiring("g", "t", 5, 1_000));
        nodes.get(1).clockOffsetMs = 3_000;
        nodes.forEach(node -> node.oneAddress = false);
        assertFinds("backlog-expires", "clocks-apart", "no-one-address");
    }

    @Test
    void onlyApplicationsThatWouldPauseNeedOneAddress() {
        nodes.forEach(node -> node.oneAddress = false);
        nodes.get(0).pauses = List.of();
        assertFinds();
        nodes.get(0).pauses = List.of(new Outlook.Pause("billing", Outlook.Pause.Kind.OLD_CONSUMER));
        assertFinds("no-one-address", "pause-old-consumer");
    }

    @Test
    void transactionsThatWaitForAProducerAreFound() {
        nodes.get(0).unchecked = new Outlook.Unchecked("shop", "payments", 2, 90_000);
        assertFinds("producer-absent");
    }

    @Test
    void whatCouldNotBeCheckedIsNotHealthyUnlessItIsIgnored() {
        assertFalse(doctor(false).checkup().healthy());
        assertTrue(doctor(false).checkup().ignoring(Set.of("key-missing")).healthy());
        nodes.get(1).responseCode = ResponseCode.REQUEST_CODE_NOT_SUPPORTED;
        assertFinds("not-checked");
    }

    @Test
    void anOutageIsFoundWithoutTheAdminKey() {
        nodes.get(0).responseCode = ResponseCode.SERVICE_NOT_AVAILABLE;
        Checkup checkup = doctor(false).checkup().ignoring(Set.of("key-missing", "not-checked"));
        assertEquals("ring-unavailable", checkup.findings().get(0).text().code());
    }

    @Test
    void aUserWithoutTheRightLearnsNothing() {
        nodes.forEach(node -> node.responseCode = ResponseCode.NO_PERMISSION);
        assertEquals(
                ClusterException.Reason.FORBIDDEN,
                assertThrows(ClusterException.class, () -> doctor(true)).reason());
    }

    @Test
    void theBundleHasTheFindingsAndTheirEvidence() throws IOException {
        nodes.forEach(node -> node.backup = null);
        Map<String, String> files = new TreeMap<>();
        try (ZipInputStream zip =
                new ZipInputStream(new ByteArrayInputStream(doctor(true).bundle()))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        assertTrue(files.getOrDefault("findings.json", "").contains("no-backup"), files::toString);
        assertTrue(files.getOrDefault("replicas.json", "").contains("zone-2"), files::toString);
    }
}
