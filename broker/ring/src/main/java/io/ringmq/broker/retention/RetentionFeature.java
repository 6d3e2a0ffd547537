package io.ringmq.broker.retention;

import io.ringmq.broker.call.ColdReadException;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.cluster.FanOut;
import io.ringmq.broker.config.RetentionSettings;
import io.ringmq.broker.group.ConsumerGroups;
import io.ringmq.broker.group.ConsumerProfile;
import io.ringmq.broker.lite.LiteView;
import io.ringmq.broker.message.MessageRecords;
import io.ringmq.broker.proposal.DeadlineScheduler;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.FeatureHandlers;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.time.RingClock;
import io.ringmq.broker.topic.RetentionPolicy;
import io.ringmq.raft.GroupMembership;
import io.ringmq.raft.RaftGroup;
import io.ringmq.raft.RaftPeer;
import io.ringmq.raft.rpc.DiskReport;
import io.ringmq.raft.rpc.DiskReport.Watermark;
import io.ringmq.raft.rpc.Introduction;
import io.ringmq.remoting.body.Holder;
import io.ringmq.remoting.body.StorageBody;
import io.ringmq.remoting.body.StorageBody.TopicStorage;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.transport.Cost;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.store.BackgroundTasks;
import io.ringmq.store.commitlog.CommitLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs retention on a replica. Every replica reports its disk and frees it. The leader also decides what is deleted, hands over to a node with
 * room, and refuses the sends for which there is none.
 */
public final class RetentionFeature implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionFeature.class);

    /** The pause between two looks at the disks, and the same while one of them is being freed. */
    private static final long TICK_MS = 1_000;

    private static final long HURRIED_TICK_MS = 100;
    private static final long HAND_OVER_PAUSE_MS = 10_000;

    /** A refusal advises to delete a backlog only if that frees this part of the disk, as a divisor. */
    private static final int BLAMED_DIVISOR = 1_000;

    private final RingServices ring;
    private final RaftGroup group;
    private final SharedState view;
    private final RetentionSettings settings;
    private final Needs.Sources needs;
    private final DiskWatch disk;
    private final ReleaseLimit limit;
    private final PeerMessages peers;
    private final LogCleaner cleaner;
    private final Trimming trimming;
    private final SizeLimits sizeLimits;
    private final DeadlineScheduler walks;
    private final DeadlineScheduler expiry;
    private final DeadlineScheduler sizeChecks;
    private final BiFunction<Cost, RequestHandler, RequestHandler> afterCommits;
    private final AtomicBoolean isPolling = new AtomicBoolean();
    private volatile DiskReport own;
    private volatile Map<RaftPeer, DiskReport> others = Map.of();

    /** The topics whose sends are refused because the disks are full, each with the text for its producers. */
    private volatile Map<String, String> refused = Map.of();

    private volatile boolean closed;
    private long handedOverMs = Long.MIN_VALUE / 2;
    private int handOvers;
    private List<Long> topicsAndRetention = List.of();

    /**
     * What the feature needs from the others.
     *
     * @param deferredFrom see {@link io.ringmq.broker.timer.TimerFeature#deferredFrom}
     * @param uploads the part of the log that the backup and the archive still need
     * @param replicas the other replicas of the ring
     * @param afterCommits wraps a handler so that it sees all offsets committed to this node before the request
     */
    public record Sources(
            ConsumerGroups consumers,
            RetentionPolicy policy,
            LiteView lite,
            LongSupplier deferredFrom,
            Supplier<BackupHold> uploads,
            FanOut replicas,
            BiFunction<Cost, RequestHandler, RequestHandler> afterCommits) {}

    public RetentionFeature(RingServices ring, RetentionSettings settings, Sources sources) {
        this.ring = ring;
        this.settings = settings;
        group = ring.group();
        view = ring.view();
        afterCommits = sources.afterCommits;
        LongSupplier uptimeMs = ring.runtime().uptimeMs();
        RingClock clock = ring.proposals().clock();
        ReleaseRules rules = new ReleaseRules(
                group, view, settings, clock, ring.runtime().clock().getZone());
        needs = new Needs.Sources(view, sources.consumers, sources.policy, sources.deferredFrom, uptimeMs);
        disk = new DiskWatch(ring.runtime().gate(), settings.ratios(), uptimeMs);
        limit = new ReleaseLimit(group, needs, rules, sources.uploads, uptimeMs);
        peers = new PeerMessages(view, ring.stored(), sources.replicas);
        cleaner = new LogCleaner(
                group, new PackJob.Context(view, group.log(), ring.stored(), peers::read), disk, limit, uptimeMs);
        trimming = new Trimming(needs, sources.lite, rules, this::disks, clock);
        sizeLimits = new SizeLimits(needs, group.log(), clock);
        walks = scheduler("retention", trimming);
        expiry = scheduler("expired messages", new Expiry(needs, clock));
        sizeChecks = scheduler("size limits", sizeLimits);
        own = report(DiskWatch.Reading.ROOMY);
        group.membership().introductions().announce(own);
        view.archive().onChange(this::retentionChanged);
        repeat("the check of the disks", TICK_MS, this::tick);
        repeat("the cleaning of the log", TICK_MS, this::clean);
    }

    private DeadlineScheduler scheduler(String name, DeadlineScheduler.Source source) {
        return new DeadlineScheduler(
                name,
                ring.proposals(),
                source,
                ring.proposals().clock(),
                ring.runtime().timer(),
                ring.runtime().executor());
    }

    /** Runs a task, which returns the pause before its next run, until the feature is closed. */
    private void repeat(String description, long pauseMs, LongSupplier task) {
        var _ = ring.runtime()
                .timer()
                .after(
                        pauseMs,
                        () -> ring.runtime().executor().execute(() -> {
                            long[] nextMs = {TICK_MS};
                            if (!closed) {
                                var _ = BackgroundTasks.runGuarded(description, () -> nextMs[0] = task.getAsLong());
                                repeat(description, nextMs[0], task);
                            }
                        }));
    }

    private long clean() {
        synchronized (cleaner) {
            // The snapshot of a restored ring may have outdated retentions.
            long pauseMs = closed || ring.proposals().isRestoring() ? TICK_MS : cleaner.step(own);
            return pauseMs == LogCleaner.IDLE ? tickMs() : Math.min(pauseMs, TICK_MS);
        }
    }

    private long tickMs() {
        boolean isBusy = cleaner.isBusy()
                || disks().all()
                        .anyMatch(member -> member.watermark() != Watermark.NONE
                                || member.log().awaitsEntry());
        return isBusy ? HURRIED_TICK_MS : TICK_MS;
    }

    private long tick() {
        own = report(disk.check(group.log().endOffset(), storedBytes()));
        group.membership().introductions().announce(own);
        if (!group.isLeader()) {
            others = Map.of();
            refused = Map.of();
            return tickMs();
        }
        pollMembers();
        RingDisks disks = disks();
        refuse(disks.deciding());
        handOver(disks.successors());
        walks.leaderStarted();
        List<Long> current = List.of(view.topicVersion(), needs.policy.defaultRetentionMs());
        if (!current.equals(topicsAndRetention)) {
            topicsAndRetention = current;
            retentionChanged();
            sizeChecks.leaderStarted();
        }
        return tickMs();
    }

    private DiskReport report(DiskWatch.Reading reading) {
        CommitLog log = group.log();
        long wanted = reading.missingBytes() == 0
                ? 0
                : Math.min(
                        limit.uploadedEnd(reading.watermark()),
                        ReleaseRules.roundUp(log.startOffset() + reading.missingBytes(), log.segmentBytes()));
        return new DiskReport(
                reading.watermark(),
                reading.diskBytes(),
                reading.untilFullBytes(),
                reading.roomBytes(),
                reading.hasForeignData(),
                new DiskReport.Log(
                        log.startOffset(),
                        log.endOffset(),
                        storedBytes(),
                        wanted,
                        reading.watermark() != Watermark.NONE && cleaner.canShrink(wanted),
                        cleaner.awaitsEntry(),
                        settings.reservedHours(),
                        settings.maxLogBytes()));
    }

    private void pollMembers() {
        if (isPolling.compareAndSet(false, true)) {
            var _ = group.membership().introductions().refresh().whenComplete((members, failure) -> {
                Map<RaftPeer, DiskReport> reported = new HashMap<>();
                Objects.requireNonNullElse(members, Map.<RaftPeer, Introduction>of())
                        .forEach((peer, member) ->
                                Stream.ofNullable(member.disk()).forEach(report -> reported.put(peer, report)));
                others = reported;
                isPolling.set(false);
            });
        }
    }

    /** A poll lasts as long as its slowest member takes, so the reports of the others are taken from the registry. */
    private RingDisks disks() {
        Map<RaftPeer, DiskReport> running = new HashMap<>(others);
        Map<RaftPeer, Introduction> known = group.membership().introductions().known();
        running.replaceAll((peer, polled) -> Objects.requireNonNullElse(
                known.getOrDefault(peer, Introduction.NONE).disk(), polled));
        return new RingDisks(group.self(), own, running, group.membership().voters());
    }

    /** On a full disk, a topic is refused while it holds more than the room that is left. That room therefore stays for the smaller topics. */
    private void refuse(DiskReport deciding) {
        Map<String, String> texts = new TreeMap<>();
        for (TopicStorage topic :
                deciding.watermark() == Watermark.FULL ? trimming.survey().topics() : List.<TopicStorage>of()) {
            if (topic.heldBytes() > deciding.roomBytes() && !topic.holders().isEmpty()) {
                String text = refusalText(topic, deciding);
                // A consumer must be able to store its retries.
                sourcesOf(topic.topic())
                        .filter(name -> !TopicNames.isRetry(name))
                        .forEach(name -> texts.putIfAbsent(name, text));
            }
        }
        if (!texts.keySet().equals(refused.keySet())) {
            if (texts.isEmpty()) {
                LOG.info("ring {}: all topics take sends again", group.name());
            }
            texts.forEach((topic, text) -> {
                if (!refused.containsKey(topic)) {
                    LOG.warn("sends are refused: {}", text);
                }
            });
        }
        refused = texts;
    }

    private String refusalText(TopicStorage topic, DiskReport deciding) {
        String full = "the disks of ring " + ring.identity().ringName() + " are full";
        // Deleting a backlog frees none of the log that has yet to be uploaded.
        if (RingDisks.isFullOfUploads(deciding, group.log().segmentBytes())) {
            return full + "; " + BackupHold.REMEDY;
        }
        if (topic.heldBytes() < deciding.diskBytes() / BLAMED_DIVISOR) {
            return full + ", although topic " + topic.topic() + " holds little; "
                    + (deciding.hasForeignData()
                            ? "other files take most of the space, so delete those"
                            : "'ringmq topic list' shows who holds the space");
        }
        Holder holder = topic.holders().get(0);
        return full + ", and topic " + topic.topic() + " keeps " + Math.max(1, topic.heldBytes() >> 20) + " MiB for "
                + holder.describe() + "; " + holder.cure(topic.topic());
    }

    /** Returns the topics whose messages end up in a topic. Retries and dead letters come from all that their group consumes. */
    private Stream<String> sourcesOf(String topic) {
        String owner = TopicNames.isRetry(topic)
                ? TopicNames.groupOfRetry(topic)
                : TopicNames.isDeadLetter(topic) ? topic.substring(TopicNames.DLQ_PREFIX.length()) : null;
        return Stream.concat(Stream.of(topic), owner == null ? Stream.of() : view.consumedTopics(owner).stream());
    }

    private void handOver(List<RaftPeer> successors) {
        long nowMs = ring.runtime().uptimeMs().getAsLong();
        if (successors.isEmpty() || nowMs - handedOverMs < HAND_OVER_PAUSE_MS) {
            return;
        }
        List<RaftPeer> ready = group.membership().view().progress().stream()
                .filter(member -> member.isCaughtUp() && successors.contains(member.peer()))
                .map(GroupMembership.MembershipView.Progress::peer)
                .toList();
        if (!ready.isEmpty()) {
            handedOverMs = nowMs;
            RaftPeer successor = ready.get(Math.floorMod(handOvers++, ready.size()));
            LOG.warn("ring {}: the disk of this node is nearly full, so {} is asked to lead", group.name(), successor);
            var _ = group.membership().transferLeadership(successor).exceptionally(failure -> {
                LOG.info("ring {}: {} has not taken over: {}", group.name(), successor, failure.getMessage());
                return null;
            });
        }
    }

    /**
     * Counts a send to a topic, on the leader.
     *
     * @throws RefusedException if the disks or the topic's size limit have no room for it
     */
    public void requireSpace(TopicConfig topic, long bytes, String properties) {
        Map<String, String> texts = refused;
        boolean waitsAtFullLevels = texts.containsKey(SystemTopics.SCHEDULE)
                && !TopicNames.isRetry(topic.name())
                && MessageRecords.delayLevel(properties) > 0;
        String text = texts.get(waitsAtFullLevels ? SystemTopics.SCHEDULE : topic.name());
        if (text != null) {
            throw new RefusedException(Refusal.Reason.OVER_BUDGET, text);
        }
        if (sizeLimits.admit(topic, bytes)) {
            sizeChecks.leaderStarted();
        }
    }

    /** Notes a consumer's heartbeat, so that its group counts even if it leaves at once. This does not block. */
    public void subscribed(String consumerGroup, ConsumerProfile profile) {
        if (group.isLeader()) {
            trimming.subscribed(consumerGroup, profile);
        }
    }

    /** Returns why sends to a topic are refused, or null. Only the leader knows. */
    public @Nullable String refusal(String topic) {
        String text = refused.get(topic);
        return text == null ? sizeLimits.refusal(topic) : text;
    }

    /** Returns whether the disks are so full that sends to a topic are refused. Only the leader knows. */
    public boolean refusesTopics() {
        return !refused.isEmpty();
    }

    /** Returns the offsets, by queue id, before which a topic would lose its messages if it dropped the oldest above a size. */
    public IntToLongFunction startAtLimit(String name, long limitBytes) {
        TopicNeeds topic = needs.recent().of(name, view.retention().release().agedBefore());
        return topic == null || topic.heldBytes(any -> true) <= limitBytes
                ? queueId -> 0
                : sizeLimits.start(topic, limitBytes, true);
    }

    /** Returns what the leader has last found on the disks. On a follower it is empty. */
    public Survey survey() {
        return group.isLeader() ? trimming.survey() : Survey.NONE;
    }

    /** Returns when the ring will be full, or null if it will not or this is a follower. */
    public StorageBody.@Nullable Forecast forecast() {
        return survey().forecast(disks().deciding());
    }

    /** Returns this replica's last report about its disk. */
    public DiskReport disk() {
        return own;
    }

    /** Returns the size of this replica's log and packs. */
    public long storedBytes() {
        return group.log().endOffset()
                - group.log().startOffset()
                + view.packs().sizeBytes();
    }

    /** See {@link LogCleaner#copiedBytes}. */
    public long copiedBytes() {
        return cleaner.copiedBytes();
    }

    /** See {@link LogCleaner#problem}. */
    public @Nullable String problem() {
        return cleaner.problem();
    }

    /** See {@link ReleaseLimit#waitsForUpload}. */
    public boolean waitsForUpload() {
        return limit.waitsForUpload();
    }

    @Override
    public void register(FeatureHandlers table) {
        StorageHandlers handlers = new StorageHandlers(ring, needs, this);
        table.on(RequestCode.DESCRIBE_STORAGE, afterCommits.apply(Cost.SURVEY, handlers::describe));
        table.on(
                RequestCode.PURGE_TOPIC,
                afterCommits.apply(Cost.BOUNDED, ColdReadException.repeating(handlers::purge)));
        table.on(RequestCode.LIST_LOSSES, handlers::listLosses);
        table.on(RequestCode.DISMISS_LOSSES, handlers::dismissLosses);
        table.on(RequestCode.READ_STORED_MESSAGES, peers::handle);
    }

    private void retentionChanged() {
        if (group.isLeader()
                && (view.archive().revision() > 0 || needs.policy.defaultRetentionMs() != TopicRetention.NONE)) {
            expiry.leaderStarted();
        }
    }

    @Override
    public void leaderStarted() {
        retentionChanged();
        sizeChecks.leaderStarted();
    }

    @Override
    public void close() {
        closed = true;
        synchronized (cleaner) {
            cleaner.close();
        }
    }
}
