package io.ringmq.broker.inspect;

import io.ringmq.broker.budget.DiskUsage;
import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.config.RetentionSettings;
import io.ringmq.broker.group.ConsumerGroups;
import io.ringmq.broker.group.ConsumerProfile;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.LagTopics;
import io.ringmq.broker.state.RetainedTopic;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.topic.RetentionPolicy;
import io.ringmq.broker.traffic.ProducerActivity;
import io.ringmq.server.explain.GroupFacts;
import io.ringmq.server.explain.Outlook;
import io.ringmq.server.explain.Outlook.Expiring;
import io.ringmq.server.explain.Outlook.Usage;
import io.ringmq.store.commitlog.CommitLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Projects the use of the disk and the budgets, and finds the backlogs that retention deletes next. Thread-safe. */
final class OutlookInspector {
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
    private static final long SEARCH_MS = 1_500;

    private final RingServices ring;
    private final SharedState view;
    private final RingRuntime runtime;
    private final ConsumerGroups consumers;
    private final RetentionPolicy policy;
    private final RetentionSettings settings;
    private final Growth diskGrowth = new Growth();
    private final Growth logGrowth = new Growth();
    private final Map<String, Growth> budgetGrowth = new HashMap<>();

    private record Backlog(String group, String topic, long ageMs) {}

    OutlookInspector(RingServices ring, ConsumerGroups consumers, RetentionPolicy policy, RetentionSettings settings) {
        this.consumers = consumers;
        this.ring = ring;
        this.policy = policy;
        this.settings = settings;
        view = ring.view();
        runtime = ring.runtime();
    }

    synchronized void sample() {
        long nowMs = runtime.uptimeMs().getAsLong();
        logGrowth.add(nowMs, ring.group().log().endOffset());
        DiskUsage disk = runtime.gate().disk();
        if (disk != null) {
            diskGrowth.add(nowMs, disk.usedBytes());
        }
        ring.proposals()
                .budgets()
                .all()
                .forEach(budget -> budgetGrowth
                        .computeIfAbsent(budget.name(), any -> new Growth())
                        .add(nowMs, budget.usedBytes()));
    }

    Outlook outlook(Visibility visibility) {
        boolean leads = ring.group().isLeader();
        List<Backlog> backlogs = new ArrayList<>();
        boolean complete = !leads || findBacklogs(visibility, backlogs);
        backlogs.sort(Comparator.comparingLong(Backlog::ageMs).reversed());
        List<String> behind = backlogs.stream().map(Backlog::group).distinct().toList();
        List<Expiring> expiring = backlogs.stream()
                .flatMap(backlog -> expiring(backlog).stream())
                .sorted(Comparator.comparingLong(Expiring::remainingMs))
                .toList();
        return new Outlook(
                ring.identity().nodeId(),
                runtime.clock().millis(),
                leads,
                ring.forwarder().isBehindOneAddress(),
                ring.traffic().consumers().hasStockClients(ProducerActivity.REMEMBERED_MS)
                        || ring.traffic().producers().hasStockClients(ProducerActivity.REMEMBERED_MS),
                disk(),
                budgets(),
                expiring.stream().limit(Outlook.MAX_GROUPS).toList(),
                behind.stream().limit(Outlook.MAX_GROUPS).toList(),
                leads ? connected(visibility) : List.of(),
                complete && Math.max(behind.size(), expiring.size()) <= Outlook.MAX_GROUPS);
    }

    private List<String> connected(Visibility visibility) {
        Map<Boolean, List<String>> byAgreement = consumers.profiles().keySet().stream()
                .filter(group -> RingInventory.isUserGroup(group) && visibility.group(group))
                .sorted()
                .collect(Collectors.partitioningBy(
                        group -> GroupInspector.conflicts(consumers.memberships(group), topic -> true)
                                .isEmpty()));
        return Stream.of(false, true)
                .flatMap(agree -> byAgreement.getOrDefault(agree, List.of()).stream())
                .limit(Outlook.MAX_GROUPS)
                .toList();
    }

    /** Returns false if the time has run out. */
    private boolean findBacklogs(Visibility visibility, List<Backlog> found) {
        long deadlineMs = runtime.uptimeMs().getAsLong() + SEARCH_MS;
        BacklogAges ages =
                new BacklogAges(view, runtime.uptimeMs(), runtime.clock().millis());
        // A group that is stuck at its first message may never have committed.
        Map<String, ConsumerProfile> connected = consumers.profiles();
        Set<String> groups = new TreeSet<>(view.groupsWithOffsets());
        groups.addAll(connected.keySet());
        for (String group : groups) {
            ConsumerProfile profile = connected.get(group);
            Set<String> topics = LagTopics.of(view, group);
            topics.addAll(
                    profile == null || profile.isBroadcasting()
                            ? Set.of()
                            : profile.subscriptions().keySet());
            if (RingInventory.isUserGroup(group) && visibility.group(group)) {
                for (String topic : topics) {
                    Long ageMs = RingInventory.isVisibleIn(group, topic, visibility)
                            ? ages.ageMs(group, Set.of(topic))
                            : null;
                    if (ageMs != null && ageMs >= GroupFacts.BEHIND_MS) {
                        found.add(new Backlog(group, topic, ageMs));
                    }
                }
            }
            if (ages.hasTimedOut() || runtime.uptimeMs().getAsLong() > deadlineMs) {
                return false;
            }
        }
        return true;
    }

    /** A backlog is reported in the last day of its retention, or in the last half of a short one. */
    private Optional<Expiring> expiring(Backlog backlog) {
        RetainedTopic retained = view.archive().topic(backlog.topic);
        long ownMs = retained == null ? policy.logRetentionMs() : policy.retentionMs(retained);
        long retentionMs = ownMs > policy.logRetentionMs() ? ownMs : Math.min(ownMs, msToFillTheLog());
        long remainingMs = Math.max(0, retentionMs - backlog.ageMs);
        return view.isCompacted(backlog.topic)
                        || view.isNewGroup(backlog.group, backlog.topic)
                        || remainingMs > Math.min(DAY_MS, retentionMs / 2)
                ? Optional.empty()
                : Optional.of(new Expiring(
                        backlog.group, backlog.topic, view.backlog(backlog.group, backlog.topic), remainingMs));
    }

    private synchronized long msToFillTheLog() {
        Long fillMs =
                logGrowth.msToGrowBy(settings.changedBy(view.changedSettings()).maxLogBytes());
        return fillMs == null ? Long.MAX_VALUE : fillMs;
    }

    /** The log stops growing at its retention and at its size limit. */
    private synchronized @Nullable Usage disk() {
        DiskUsage disk = runtime.gate().disk();
        if (disk == null) {
            return null;
        }
        RetentionSettings current = settings.changedBy(view.changedSettings());
        long limitBytes =
                (disk.usedBytes() + disk.usableBytes()) / 100 * current.ratios().cleanForciblyPercent();
        long freeBytes = limitBytes - disk.usedBytes();
        CommitLog log = ring.group().log();
        boolean isCapped = current.maxLogBytes() - (log.endOffset() - log.startOffset()) < freeBytes;
        return new Usage(
                "disk",
                disk.usedBytes(),
                limitBytes,
                isCapped ? null : within(diskGrowth.msToGrowBy(freeBytes), Math.min(DAY_MS, policy.logRetentionMs())));
    }

    private synchronized List<Usage> budgets() {
        return ring.proposals().budgets().all().stream()
                .map(budget -> {
                    long usedBytes = budget.usedBytes();
                    Growth growth = budgetGrowth.get(budget.name());
                    Long fullInMs = growth == null ? null : growth.msToGrowBy(budget.limitBytes() - usedBytes);
                    return new Usage(budget.name(), usedBytes, budget.limitBytes(), within(fullInMs, DAY_MS));
                })
                .toList();
    }

    private static @Nullable Long within(@Nullable Long timeMs, long horizonMs) {
        return timeMs == null || timeMs > horizonMs ? null : timeMs;
    }
}
