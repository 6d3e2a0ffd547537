package io.ringmq.broker.archive;

import io.ringmq.backup.marker.StoreGuard;
import io.ringmq.backup.marker.StoreRole;
import io.ringmq.broker.backup.MarkingReplica;
import io.ringmq.broker.config.RetentionSettings;
import io.ringmq.broker.proposal.DeadlineScheduler;
import io.ringmq.broker.retention.BackupHold;
import io.ringmq.broker.runtime.ArchiveTarget;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.FeatureHandlers;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.ArchiveState;
import io.ringmq.broker.state.RetainedTopic;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.time.Timer;
import io.ringmq.broker.topic.RetentionPolicy;
import io.ringmq.remoting.transport.MemoryPlan.Share;
import io.ringmq.server.admin.ReplicaStatusBody;
import io.ringmq.store.commitlog.CommitLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the archive on a replica: its reads and its audit, and on the leader its rounds and sweeps. It serves
 * no request, and does nothing in a ring in which no topic ever had a retention.
 */
public final class ArchiveFeature implements Feature {

    /** The part of the archive's memory in which a pack is built, as a divisor. */
    private static final int PACK_DIVISOR = 4;

    private static final long MAX_PACK_BYTES = 16 << 20;

    private static final long AUDIT_INTERVAL_MS = 1_000;

    /** The number of topics that the status names. */
    private static final int MAX_NAMES = 5;

    private final RingServices ring;
    private final ArchiveState state;
    private final @Nullable ArchiveTarget target;
    private final RetentionPolicy policy;
    private final IndexBudget indexBudget;
    private final @Nullable StoreGuard guard;
    private final PackStore packs;
    private final PackAudit audit;
    private final DamageReport damage;
    private final BlockCache cache;
    private final ColdReads reads;
    private final Archiver archiver;
    private final DeadlineScheduler scheduler;
    private final LongSupplier memoryBytes;
    private final List<Timer.Timeout> tasks = new ArrayList<>();
    private long ignoredVersion;
    private @Nullable String ignoredTopics;

    public ArchiveFeature(RingServices ring, RetentionSettings settings) {
        this.ring = ring;
        SharedState view = ring.view();
        RingRuntime runtime = ring.runtime();
        state = view.archive();
        target = runtime.archive();
        ArchiveTarget.Threads threads =
                target == null ? new ArchiveTarget.Threads(runtime.executor(), runtime.executor()) : target.threads();
        guard = target == null
                ? null
                : new MarkingReplica(StoreRole.ARCHIVE, ring.group(), view.history(), () -> state.blocks() > 0)
                        .guard(target.store(), target.use(), runtime);
        packs = PackStore.guarded(guard, ring.group().name(), view.history());
        policy = new RetentionPolicy(view, settings, target != null);
        indexBudget = new IndexBudget(ring.proposals().budgets(), state, policy);
        damage = new DamageReport(view, packs, ring.identity().ringName());
        audit = new PackAudit(ring, packs, damage, guard);
        memoryBytes = ring.proposals().budgets().borrowHeap(Share.ARCHIVE, this::usedMemoryBytes);
        cache = new BlockCache(this::cacheBytes, runtime.uptimeMs());
        reads = new ColdReads(state.index(), packs, damage, cache, threads.readers(), runtime.uptimeMs());
        view.queues().setBlockSource(reads);
        archiver = makeArchiver();
        scheduler = new DeadlineScheduler(
                "the archive", ring.proposals(), archiver, ring.proposals().clock(), runtime.timer(), threads.writer());
        state.onChange(this::leaderStarted);
        if (target != null) {
            tasks.add(runtime.timer()
                    .every("the cache of the archive", BlockCache.KEEP_MS, runtime.executor(), this::maintain));
            tasks.add(runtime.timer()
                    .every("the audit of the archive", AUDIT_INTERVAL_MS, threads.writer(), this::audit));
        }
    }

    private void audit() {
        if (guard != null && (isUsed() || !guard.hasAccepted())) {
            guard.poll();
        }
        audit.run();
    }

    private boolean isUsed() {
        return state.holdOffset() != ArchiveState.NO_HOLD || state.blocks() > 0;
    }

    /** See {@link StoreGuard#problem}. A store does not matter while no topic is archived. */
    public @Nullable String markerProblem() {
        return guard != null && isUsed() ? guard.problem() : null;
    }

    private void maintain() {
        cache.trim();
        state.topics().forEach(state::measureSkipped);
    }

    private Archiver makeArchiver() {
        long keepMs = target == null ? 0 : target.keepExpiredMs();
        return new Archiver(
                ring,
                List.of(
                        term -> new ArchiveRounds(term, ring, policy, packs, damage, this::packBytes),
                        term -> new ArchiveSweep(term, state, packs, audit, damage, policy, keepMs)));
    }

    private long packBytes() {
        return packBytesOf(memoryBytes.getAsLong());
    }

    private static long packBytesOf(long limitBytes) {
        return Math.min(MAX_PACK_BYTES, limitBytes / PACK_DIVISOR);
    }

    private long cacheBytes() {
        return memoryBytes.getAsLong() - packBytes();
    }

    /** Counts the largest pack that the share allows, because the current limit depends on this result. */
    private long usedMemoryBytes() {
        long largestPackBytes = packBytesOf(ring.proposals().budgets().heapBytes(Share.ARCHIVE));
        return cache.bytes() + (state.holdOffset() == ArchiveState.NO_HOLD ? 0 : largestPackBytes);
    }

    public IndexBudget indexBudget() {
        return indexBudget;
    }

    public RetentionPolicy policy() {
        return policy;
    }

    @Override
    public void register(FeatureHandlers table) {}

    @Override
    public void leaderStarted() {
        if (state.revision() > 0 && ring.proposals().isLeader()) {
            scheduler.leaderStarted();
        }
    }

    /** Returns the part of the log that retention must keep. */
    public BackupHold hold() {
        // The order matters: the audit must know every pack for which the leader has moved its hold.
        long unarchived = unheldTopics().findAny().isPresent() ? 0 : state.publishedHoldOffset();
        return new BackupHold(Math.min(unarchived, audit.holdOffset()), target != null && target.allowsGaps());
    }

    /**
     * Returns the topics that this node would archive, but for which the leader does not hold the log. The leader has yet
     * to act on a change of fileReservedTime, has a longer one, or has no store.
     */
    private Stream<RetainedTopic> unheldTopics() {
        return policy.outlastingLog()
                .filter(topic -> target != null
                        && (topic.retentionMs() <= state.holdLogRetentionMs()
                                || state.holdOffset() == ArchiveState.NO_HOLD));
    }

    /** Returns the compressed bytes that this replica has fetched for readers since it was opened. */
    public long fetchedBytes() {
        return reads.fetchedBytes();
    }

    /** Returns this replica's view of the archive. It does not read the disk. */
    public ReplicaStatusBody.ArchiveView status() {
        CommitLog log = ring.group().log();
        long fullSegmentsEnd = log.endOffset() - log.endOffset() % log.segmentBytes();
        return new ReplicaStatusBody.ArchiveView(
                state.topics().stream().mapToLong(RetainedTopic::archivedBytes).sum(),
                Math.max(0, fullSegmentsEnd - Math.max(log.startOffset(), state.holdOffset())),
                problem(),
                damage.findings(),
                ring.group().isLeader() ? ignoredTopics() : null,
                ring.group().isLeader()
                        ? names(state.topics().stream()
                                .filter(topic -> !topic.skipped().isEmpty())
                                .map(RetainedTopic::name))
                        : null,
                ring.group().isLeader() && state.blocks() > 0 && packs.mayInherit());
    }

    /** Searches the topics only if they have changed, because tools poll the status. */
    private synchronized @Nullable String ignoredTopics() {
        // The version is raised before a retention takes effect, and the revision afterwards.
        long version = ring.view().topicVersion() + state.revision();
        if (version != ignoredVersion) {
            ignoredTopics = names(policy.ignoredTopics());
            ignoredVersion = version;
        }
        return ignoredTopics;
    }

    /** Returns whether the archive has a problem or damage that this node knows of. */
    public boolean fails() {
        return problem() != null || !damage.findings().isEmpty();
    }

    private @Nullable String problem() {
        String unkept =
                names(policy.outlastingLog().filter(topic -> target == null).map(RetainedTopic::name));
        if (unkept != null) {
            return "the retention of " + unkept + " is longer than fileReservedTime, and this node has no store;"
                    + " set archiveUrl or backupUrl on all nodes, or raise fileReservedTime";
        }
        String unheld = ring.group().isLeader() ? null : names(unheldTopics().map(RetainedTopic::name));
        if (unheld != null) {
            return "this node keeps its whole log, because the leader does not archive " + unheld
                    + "; give all nodes the same store and fileReservedTime";
        }
        return Stream.of(markerProblem(), archiver.problem(), reads.problem(), audit.problem(), indexBudget.problem())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static @Nullable String names(Stream<String> topics) {
        List<String> all = topics.sorted().toList();
        String first = String.join(", ", all.subList(0, Math.min(MAX_NAMES, all.size())));
        return all.isEmpty()
                ? null
                : first + (all.size() > MAX_NAMES ? " and " + (all.size() - MAX_NAMES) + " more" : "");
    }

    @Override
    public void close() {
        tasks.forEach(Timer.Timeout::cancel);
    }
}
