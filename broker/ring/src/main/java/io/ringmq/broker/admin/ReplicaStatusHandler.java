package io.ringmq.broker.admin;

import io.ringmq.broker.archive.ArchiveFeature;
import io.ringmq.broker.backup.BackupFeature;
import io.ringmq.broker.cluster.RingIdentity;
import io.ringmq.broker.retention.RetentionFeature;
import io.ringmq.broker.scrub.Scrubber;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.broker.state.SharedState;
import io.ringmq.raft.GroupMembership.MembershipView.Progress;
import io.ringmq.raft.RaftGroup;
import io.ringmq.raft.RaftPeer;
import io.ringmq.raft.RaftStatus;
import io.ringmq.raft.rpc.Introduction;
import io.ringmq.raft.snapshot.Manifest;
import io.ringmq.raft.stats.GroupStats;
import io.ringmq.raft.stats.Histogram;
import io.ringmq.remoting.Release;
import io.ringmq.remoting.cluster.RingStage;
import io.ringmq.remoting.cluster.Roster;
import io.ringmq.remoting.message.BrokerNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.remoting.transport.Responder;
import io.ringmq.server.admin.ReplicaRelease;
import io.ringmq.server.admin.ReplicaStatusBody;
import io.ringmq.server.admin.ReplicaStatusBody.OtherHistory;
import io.ringmq.server.admin.ReplicaTimings;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** GET_REPLICA_STATUS (9101): returns this replica's view of itself and its ring. Every replica responds for itself. */
public final class ReplicaStatusHandler implements RequestHandler {
    private final RingIdentity identity;
    private final RaftGroup group;
    private final AdminNode node;
    private final Supplier<@Nullable String> restartReport;
    private final Clock clock;
    private final SharedState view;
    private final BackupFeature backup;
    private final ArchiveFeature archive;
    private final RetentionFeature retention;

    ReplicaStatusHandler(
            RingServices ring,
            AdminAccess admin,
            BackupFeature backup,
            ArchiveFeature archive,
            RetentionFeature retention) {
        this.retention = retention;
        identity = ring.identity();
        group = ring.group();
        clock = ring.runtime().clock();
        view = ring.view();
        node = admin.node();
        restartReport = admin.restartReport();
        this.backup = backup;
        this.archive = archive;
    }

    @Override
    public void handle(Command request, Responder responder) {
        RaftStatus status = group.status();
        ReplicaStatusBody body = new ReplicaStatusBody(
                identity.ringName(),
                identity.nodeId(),
                raft(status),
                log(status.progress()),
                snapshot(),
                new ReplicaStatusBody.NodeView(
                        node.startedAt().toEpochMilli(),
                        node.isInMaintenance(),
                        node.freeDiskBytes(),
                        scrub(),
                        node.writeRefusalReason(),
                        node.securityWarning(),
                        Objects.toString(node.certificateExpires(), null),
                        node.zone(),
                        hostedRings()),
                status.failure(),
                timings(group.stats()),
                new ReplicaRelease(
                        Release.VERSION,
                        FeatureLevel.OLDEST_REPLAYED,
                        FeatureLevel.LATEST,
                        view.featureLevel(),
                        group.membership().introductions().differences(),
                        group.membership().introductions().conflicts()),
                backup.status(),
                archive.status(),
                new ReplicaStatusBody.PacksView(
                        view.packs().sizeBytes(),
                        view.packs().firstPosition(group.log().startOffset()),
                        retention.problem()));
        Command response = Roster.of(view.changedSettings())
                .into(request.reply(ResponseCode.SUCCESS, null).withBody(body.encode()));
        String restart = restartReport.get();
        if (restart != null) {
            response = response.withField(ReplicaStatusBody.RESTART_FIELD, restart);
        }
        responder.reply(
                Retirement.isRetired(group, view)
                        ? response.withField(RingStage.KEY, RingStage.RETIRED.toString())
                        : response);
    }

    private List<String> hostedRings() {
        Introduction own = group.membership().introductions().own();
        return own.clientPorts().keySet().stream()
                .filter(ring -> !own.hasRetired(BrokerNames.groupOf(ring)))
                .sorted()
                .toList();
    }

    private ReplicaStatusBody.RaftView raft(RaftStatus status) {
        RaftPeer leader = status.leader();
        return new ReplicaStatusBody.RaftView(
                group.self().toString(),
                status.role().name().toLowerCase(Locale.ROOT),
                status.term(),
                leader == null ? null : leader.toString(),
                status.members().stream().map(RaftPeer::toString).toList(),
                group.membership().view().progress().stream().map(this::peer).toList(),
                group.candidacy().reasons().stream().sorted().toList(),
                group.membership().otherHistories().entrySet().stream()
                        .map(other -> new OtherHistory(
                                other.getKey().toString(), other.getValue().description()))
                        .sorted(Comparator.comparing(OtherHistory::address))
                        .toList());
    }

    private ReplicaStatusBody.@Nullable SnapshotView snapshot() {
        Manifest newest = group.snapshots().newest();
        Instant takenAt = group.snapshots().newestTakenAt();
        return newest == null || takenAt == null
                ? null
                : new ReplicaStatusBody.SnapshotView(
                        newest.index(),
                        newest.stateBytes(),
                        Math.max(0, Duration.between(takenAt, clock.instant()).toMillis()));
    }

    private ReplicaStatusBody.ScrubView scrub() {
        Scrubber.Findings found = node.scrubFindings();
        return new ReplicaStatusBody.ScrubView(
                found.endedMs() == Scrubber.Findings.NEVER ? -1 : Math.max(0, clock.millis() - found.endedMs()),
                found.readBytes(),
                found.damaged(),
                found.repaired());
    }

    private ReplicaStatusBody.PeerView peer(Progress progress) {
        return new ReplicaStatusBody.PeerView(
                progress.peer().toString(),
                progress.voter(),
                progress.matchIndex(),
                progress.lagEntries(),
                progress.lagBytes(),
                progress.lastContactMs() == Progress.NEVER ? -1 : progress.lastContactMs(),
                progress.matchIndex() == 0 ? -1 : group.stats().appends().lagMs(progress.matchIndex()));
    }

    private ReplicaStatusBody.LogView log(RaftStatus.Progress progress) {
        return new ReplicaStatusBody.LogView(
                progress.committedIndex(),
                progress.appliedIndex(),
                progress.storedIndex(),
                progress.forcedIndex(),
                group.log().startOffset(),
                group.log().endOffset());
    }

    private static ReplicaTimings timings(GroupStats stats) {
        List<ReplicaTimings.Election> elections = stats.leaders().elections().stream()
                .map(seen -> new ReplicaTimings.Election(
                        seen.term(),
                        seen.atMs(),
                        seen.leader(),
                        seen.previous(),
                        seen.cause() == null
                                ? ReplicaTimings.UNKNOWN_CAUSE
                                : seen.cause().name().toLowerCase(Locale.ROOT),
                        seen.leaderlessMs()))
                .toList();
        return new ReplicaTimings(
                latency(stats.fsync().recent()), latency(stats.quorum().recent()), elections);
    }

    private static ReplicaTimings.@Nullable Latency latency(Histogram.Counts micros) {
        long count = micros.count();
        return count == 0
                ? null
                : new ReplicaTimings.Latency(count, micros.sum() / count, micros.quantile(0.5), micros.quantile(0.99));
    }
}
