package io.ringmq.admin.doctor;

import io.ringmq.admin.brokers.BrokerTopology;
import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.admin.doctor.RingDifferences.Difference;
import io.ringmq.admin.plan.Placement;
import io.ringmq.remoting.Release;
import io.ringmq.remoting.cluster.ClusterClient;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.cluster.ClusterTransport;
import io.ringmq.remoting.cluster.Replies;
import io.ringmq.remoting.cluster.Reply;
import io.ringmq.remoting.cluster.Rings;
import io.ringmq.remoting.cluster.Rings.Ring;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ConnectionFailedException;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.admin.AdminKey;
import io.ringmq.server.explain.Cause;
import io.ringmq.server.explain.CommandLines;
import io.ringmq.server.explain.Draft;
import io.ringmq.server.explain.Explanation;
import io.ringmq.server.explain.Finding;
import io.ringmq.server.explain.GroupExplainer;
import io.ringmq.server.explain.Outlook;
import io.ringmq.server.explain.RecordedLosses;
import io.ringmq.server.inspect.QueryResults;
import io.ringmq.server.inspect.RecordJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/** One check of a cluster, with the evidence that it has gathered. Creating it blocks for some seconds. */
public final class Doctor {
    /** Asking the clients of a group takes half a second, or a timeout if they are frozen. */
    private static final int MAX_ASKED_GROUPS = 10;

    private final Rings rings;
    private final List<Ring> all;
    private final @Nullable List<RingStatus> statuses;
    private final Clock clock;
    private final List<Draft> drafts = new ArrayList<>();
    private final List<TimedOutlook> outlooks = new ArrayList<>();
    private final List<Explanation> explanations = new ArrayList<>();
    private final Set<String> silent = new HashSet<>();
    private final Map<String, String> leaders = new TreeMap<>();

    /** An outlook, which its node made between two times of the local clock. */
    record TimedOutlook(String ring, Outlook outlook, long sentMs, long receivedMs) {}

    private record TimedReply(Reply reply, long sentMs, long receivedMs) {}

    /**
     * Checks a cluster.
     *
     * @param statuses the status of each ring; null without the admin key, which that needs
     * @throws ClusterException if the user may not see the whole cluster
     */
    public Doctor(Rings rings, @Nullable List<RingStatus> statuses, Clock clock) {
        this.rings = rings;
        this.statuses = statuses;
        this.clock = clock;
        all = rings.all();
        readOutlooks();
        drafts.addAll(OutlookChecks.of(outlooks));
        drafts.addAll(DiskChecks.of(outlooks));
        if (statuses == null) {
            drafts.add(Cause.KEY_MISSING.with());
        } else {
            statuses.forEach(ring -> drafts.addAll(StatusChecks.of(ring, clock.instant())));
            new Placement(statuses)
                    .unusedReplicas()
                    .forEach(unused -> drafts.add(Cause.NOT_A_MEMBER.with(
                            "node", unused.nodeId(), "ring", unused.ring(), "address", unused.raftAddress())));
        }
        readLosses();
        explainGroups();
    }

    /**
     * Adds the differences between the rings that have a leader, and their unfinished moves. Returns this check.
     *
     * @param key null to leave out the secrets of users
     */
    public Doctor compareRings(String cluster, @Nullable AdminKey key) {
        if (leaders.isEmpty()) {
            return this;
        }
        try {
            for (Difference difference :
                    RingDifferences.of(BrokerTopology.ofLeaders(rings.client(), cluster, leaders), key)) {
                if (difference.cause() != null) {
                    drafts.add(difference.cause().with("detail", difference.text()));
                }
            }
        } catch (ClusterException e) {
            if (e.reason() != ClusterException.Reason.FORBIDDEN) {
                drafts.add(notChecked("unfinished moves, and differences between rings: " + e.getMessage()));
            } else if (leaders.size() > 1) {
                drafts.add(Cause.NOT_COMPARED.with());
            }
        }
        return this;
    }

    private static Draft notChecked(String what) {
        return Cause.NOT_CHECKED.with("detail", what);
    }

    private void readOutlooks() {
        List<TimedReply> replies = all.stream()
                .flatMap(ring -> ring.replicas().stream().map(address -> requestOutlook(ring.name(), address)))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
        new Replies(replies.stream().map(TimedReply::reply).toList())
                .requireAllowed()
                .problems()
                .forEach(problem -> drafts.add(notChecked(problem)));
        replies.stream()
                .filter(timed -> timed.reply.code() == ResponseCode.SERVICE_NOT_AVAILABLE)
                .forEach(timed -> silent.add(timed.reply.address()));
        replies.stream().filter(timed -> timed.reply.succeeded()).forEach(timed -> {
            Outlook outlook = RecordJson.decode(timed.reply.body(), Outlook.class);
            outlooks.add(new TimedOutlook(timed.reply.ring(), outlook, timed.sentMs, timed.receivedMs));
            if (outlook.leads()) {
                leaders.put(timed.reply.ring(), timed.reply.address());
            }
        });
        all.stream().filter(ring -> !leaders.containsKey(ring.name())).forEach(ring -> drafts.add(withoutLeader(ring)));
    }

    private static Draft withoutLeader(Ring ring) {
        return Cause.RING_UNAVAILABLE.with(
                "ring", ring.name(), "detail", ring.replicas().isEmpty() ? Rings.ALL_DOWN : ClusterClient.NO_LEADER);
    }

    private CompletableFuture<TimedReply> requestOutlook(String ring, String address) {
        long sentMs = clock.millis();
        return rings.client()
                .send(ring, address, Command.request(RequestCode.INSPECT_OUTLOOK, Map.of()))
                .thenApply(reply -> new TimedReply(reply, sentMs, clock.millis()));
    }

    private void readLosses() {
        RecordedLosses losses = RecordedLosses.of(new Rings(
                rings.client(),
                leaders.entrySet().stream()
                        .map(ring -> new Ring(ring.getKey(), ring.getValue(), List.of()))
                        .toList()));
        losses.all().forEach(loss -> drafts.add(RecordedLosses.draft(loss)));
        losses.problems().forEach(problem -> drafts.add(notChecked(problem)));
    }

    /** The replicas that time out for one group would do so for each, so the groups are explained without them. */
    private void explainGroups() {
        List<String> behind = outlooks.stream()
                .flatMap(timed -> timed.outlook.behind().stream())
                .distinct()
                .toList();
        if (behind.size() > Outlook.MAX_GROUPS || outlooks.stream().anyMatch(timed -> !timed.outlook.complete())) {
            drafts.add(notChecked(
                    "some of the groups that are behind, since there are too many; see 'ringmq group list'"));
        }
        Rings responding = responding();
        int asked = 0;
        Stream<String> connected = outlooks.stream().flatMap(timed -> timed.outlook.connected().stream());
        for (String group : Stream.concat(behind.stream(), connected)
                .distinct()
                .limit(Outlook.MAX_GROUPS)
                .toList()) {
            try {
                Explanation brief = GroupExplainer.explain(responding, group, false);
                boolean asksClients =
                        brief.findings().stream().anyMatch(Finding::concernsClient) && asked++ < MAX_ASKED_GROUPS;
                explanations.add(asksClients ? GroupExplainer.explain(responding, group, true) : brief);
            } catch (ClusterException e) {
                if (e.reason() != ClusterException.Reason.NOT_FOUND) {
                    drafts.add(notChecked("group " + group + ": " + e.getMessage()));
                }
            }
        }
    }

    /** Returns the rings with a client that fails at once for the replicas that have been silent. */
    private Rings responding() {
        ClusterClient client = rings.client();
        ClusterTransport transport = (address, request, timeoutMs) -> silent.contains(address)
                ? CompletableFuture.failedFuture(new ConnectionFailedException("no response from " + address))
                : client.transport().invoke(address, request, timeoutMs);
        return new Rings(new ClusterClient(client.nameservers(), transport, client.signer(), client.timeoutMs()), all);
    }

    public Checkup checkup() {
        Stream<Finding> ofGroups =
                explanations.stream().flatMap(this::firstOfEachCause).map(Doctor::withCommand);
        return Checkup.of(
                all.stream().map(Ring::name).toList(),
                Stream.concat(
                        drafts.stream()
                                .sorted(Comparator.comparing(Draft::cause))
                                .map(Draft::toFinding),
                        ofGroups));
    }

    /** A group that is behind is never passed over in silence, even if it is too early for a verdict. */
    private Stream<Finding> firstOfEachCause(Explanation explanation) {
        Set<String> reported = new HashSet<>(
                Set.of(Cause.RING_UNAVAILABLE.code(), Cause.MESSAGES_LOST.code(), Cause.FAILED_LOGINS.code()));
        boolean isBehind =
                outlooks.stream().anyMatch(timed -> timed.outlook.behind().contains(explanation.group()));
        return explanation.findings().stream()
                .filter(finding -> finding.needsAttention() || (isBehind && finding.undecided()))
                .filter(finding -> reported.add(finding.text().code()));
    }

    /** The explanation of a group also asks its clients, which tells a listener that hangs from one that fails. */
    private static Finding withCommand(Finding finding) {
        boolean needsClient = Set.of(Cause.UNFINISHED_MESSAGE.code(), Cause.ORDERED_BLOCKED.code())
                .contains(finding.text().code());
        String command = "ringmq group explain " + CommandLines.shellWord(String.valueOf(finding.group()));
        return finding.command() != null && !needsClient
                ? finding
                : new Finding(
                        finding.severity(),
                        finding.text(),
                        needsClient ? null : finding.cure(),
                        command,
                        null,
                        null,
                        finding.group(),
                        null);
    }

    /** Returns a ZIP file with the findings and their evidence. It has names and addresses, but no secret and no message body. */
    public byte[] bundle() {
        Map<String, Object> files = new LinkedHashMap<>();
        files.put(
                "about.json",
                new TreeMap<>(
                        Map.of("release", Release.VERSION, "at", clock.instant().toString())));
        files.put("findings.json", checkup());
        files.put("rings.json", all);
        files.put(
                "replicas.json",
                statuses == null
                        ? List.of()
                        : statuses.stream().flatMap(RingStatus::statuses).toList());
        files.put("outlooks.json", outlooks);
        files.put("groups.json", explanations);
        Replies settings = responding().replicas(Command.request(RequestCode.INSPECT_SETTINGS, Map.of()));
        files.put(
                "settings.json",
                settings.succeeded().map(Doctor::changedSettings).toList());
        return zip(files);
    }

    private record NodeSettings(String ring, String node, Map<String, String> settings) {}

    /** Settings name the files of secrets, and never hold one. */
    private static NodeSettings changedSettings(Reply reply) {
        QueryResults.Configuration configuration = RecordJson.decode(reply.body(), QueryResults.Configuration.class);
        Map<String, String> changed = new TreeMap<>();
        configuration.settings().stream()
                .filter(setting -> !setting.source().equals("default"))
                .forEach(setting -> changed.put(setting.key(), setting.value()));
        return new NodeSettings(reply.ring(), configuration.node(), changed);
    }

    private static byte[] zip(Map<String, Object> files) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (Map.Entry<String, Object> file : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(RecordJson.encode(file.getValue()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory failed", e);
        }
        return bytes.toByteArray();
    }
}
