package io.ringmq.broker.metrics;

import io.ringmq.broker.admin.RuntimeInfoHandler;
import io.ringmq.raft.GroupMembership.MembershipView.Progress;
import io.ringmq.raft.RaftGroup;
import io.ringmq.raft.RaftRole;
import io.ringmq.raft.RaftStatus;
import io.ringmq.raft.snapshot.Manifest;
import io.ringmq.raft.stats.GroupStats;
import io.ringmq.raft.stats.Histogram;
import io.ringmq.raft.stats.Latencies;
import io.ringmq.raft.stats.LeaderHistory;
import io.ringmq.server.http.Samples;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.CorruptLogException;
import io.ringmq.store.commitlog.DamageReports;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the replication and storage metrics of one replica. */
final class ReplicaMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaMetrics.class);

    private final RaftGroup group;
    private final GroupStats stats;
    private final Supplier<OptionalLong> stateBytes;

    ReplicaMetrics(RaftGroup group, Supplier<OptionalLong> stateBytes) {
        this.stateBytes = stateBytes;
        this.group = group;
        stats = group.stats();
    }

    void collect(Samples samples, long nowMs) {
        RaftStatus status = group.status();
        role(samples, status);
        elections(samples);
        progress(samples, status.progress());
        addFollowerMetrics(samples);
        log(samples.with("storage_type", "local").with("storage_medium", "disk"), status.progress(), nowMs);
        samples.counter(
                "ringmq_store_repairs_total",
                "Corrupt log ranges repaired.",
                group.log().repairs());
        damage(samples, group.log().damage());
        snapshot(samples, nowMs);
        state(samples);
        latency(
                samples,
                "ringmq_raft_quorum_seconds",
                "Time from submitting an entry until it is committed and next to be applied.",
                stats.quorum());
        samples.counter(
                "ringmq_old_data_delay_seconds_total",
                "Delays that backlogs and replicas that catch up were given, so that producers stay fast.",
                stats.oldData().totalDelayMs() / 1e3);
        latency(samples, "ringmq_store_fsync_seconds", "Duration of each fsync of the log.", stats.fsync());
    }

    private static void damage(Samples samples, DamageReports damage) {
        samples.counter("ringmq_store_damaged_reads_total", "Log reads that found corruption.", damage.damagedReads());
        samples.counter(
                "ringmq_store_refused_reads_total",
                "Message reads that failed because no replica supplied a good copy in time.",
                damage.refusedReads());
    }

    private void role(Samples samples, RaftStatus status) {
        for (RaftRole role : RaftRole.values()) {
            samples.with("role", label(role))
                    .gauge("ringmq_raft_role", "1 for the current role.", role == status.role());
        }
        samples.gauge("ringmq_raft_term", "The current term.", status.term());
        samples.gauge(
                "ringmq_raft_has_leader",
                "Whether this replica is the leader or in contact with it.",
                RingHealth.hasLeader(status, stats));
        samples.gauge(
                "ringmq_raft_voters", "Members with a vote.", status.members().size());
    }

    private void elections(Samples samples) {
        LeaderHistory leaders = stats.leaders();
        for (LeaderHistory.Cause cause : LeaderHistory.Cause.values()) {
            samples.with("reason", label(cause))
                    .counter(
                            "ringmq_raft_elections_total",
                            "Elections that this replica won. The reason timeout includes dead leaders.",
                            leaders.won(cause));
        }
        samples.counter(
                "ringmq_raft_leaderless_seconds_total",
                "Time without a leader before the elections that this replica won.",
                leaders.leaderlessMs() / 1e3);
        samples.gauge(
                "ringmq_raft_election_timeout_seconds",
                "The election timeout, which rises after pauses.",
                leaders.electionTimeoutMs() / 1e3);
    }

    private static void progress(Samples samples, RaftStatus.Progress progress) {
        samples.gauge("ringmq_raft_stored_index", "Last entry in the log.", progress.storedIndex());
        samples.gauge(
                "ringmq_raft_pending_bytes",
                "Uncommitted proposals. At maxPendingBytes, sends are rejected as busy.",
                progress.pendingBytes());
        if (progress.committedIndex() > 0) {
            samples.gauge("ringmq_raft_commit_index", "Last entry known to be committed.", progress.committedIndex());
            samples.gauge("ringmq_raft_applied_index", "Last entry applied to the state.", progress.appliedIndex());
        }
    }

    private void addFollowerMetrics(Samples ringSamples) {
        for (Progress peer : group.membership().view().progress()) {
            Samples samples =
                    ringSamples.with("peer", peer.peer().toString()).with("voter", Boolean.toString(peer.voter()));
            samples.gauge(
                    "ringmq_raft_follower_up",
                    "Whether a follower responds.",
                    stats.leaders().isRecent(peer.lastContactMs()));
            // Nothing else is known about a follower until its first response to this leader.
            if (peer.matchIndex() > 0 && peer.lastContactMs() != Progress.NEVER) {
                follower(samples, peer);
            }
        }
    }

    private void follower(Samples samples, Progress peer) {
        long lagMs = stats.appends().lagMs(peer.matchIndex());
        samples.gauge(
                "ringmq_raft_last_contact_seconds",
                "Time since a follower's last response.",
                peer.lastContactMs() / 1e3);
        samples.gauge("ringmq_raft_match_index", "Last entry stored by a follower.", peer.matchIndex());
        samples.gauge("ringmq_raft_follower_lag_bytes", "Log bytes a follower lacks.", peer.lagBytes());
        samples.gauge(
                "ringmq_raft_follower_lag_seconds",
                "Age of the oldest entry that a follower lacks, accurate to 10% and at most the leader's uptime.",
                lagMs / 1e3);
    }

    private void log(Samples samples, RaftStatus.Progress progress, long nowMs) {
        CommitLog log = group.log();

        try {
            long unforced = RuntimeInfoHandler.bytesBehind(log, progress.forcedIndex());
            long unapplied = RuntimeInfoHandler.bytesBehind(log, progress.appliedIndex());
            samples.gauge("rocketmq_storage_flush_behind_bytes", "Log bytes not yet flushed.", unforced);
            samples.gauge("rocketmq_storage_dispatch_behind_bytes", "Log bytes not yet applied.", unapplied);
            long earliestMs = RuntimeInfoHandler.earliestMessageMs(log);
            if (earliestMs > 0) {
                samples.gauge(
                        "rocketmq_storage_message_reserve_time_milliseconds",
                        "Age of the log's first message, if it is within 64 entries of the start. Packs have older ones.",
                        nowMs - earliestMs);
            }
        } catch (CorruptLogException | UncheckedIOException e) {
            LOG.debug("ring {}: the log cannot be read; the other metrics are still reported", group.name(), e);
        }
    }

    private void state(Samples samples) {
        stateBytes.get().ifPresent(bytes -> samples.gauge("ringmq_store_state_bytes", "Size of the state.", bytes));
    }

    private void snapshot(Samples samples, long nowMs) {
        Manifest newest = group.snapshots().newest();
        Instant takenAt = group.snapshots().newestTakenAt();
        if (newest != null && takenAt != null) {
            samples.gauge("ringmq_raft_snapshot_index", "Last entry in the newest snapshot.", newest.index());
            samples.gauge("ringmq_raft_snapshot_bytes", "Size of the newest snapshot's state.", newest.stateBytes());
            samples.gauge(
                    "ringmq_raft_snapshot_age_seconds",
                    "Age of the newest snapshot.",
                    (nowMs - takenAt.toEpochMilli()) / 1e3);
        }
    }

    private static void latency(Samples samples, String name, String help, Latencies latencies) {
        Histogram.Counts micros = latencies.all();
        samples.histogram(name, help, micros.bounds(), micros.counts(), micros.sum(), 1e6);
    }

    private static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
