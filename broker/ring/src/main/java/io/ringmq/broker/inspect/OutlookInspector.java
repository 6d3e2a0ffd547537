package io.ringmq.broker.inspect;

import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.group.ConsumerGroups;
import io.ringmq.broker.offset.MessageCounts;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.DeadLetterMarks;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.topic.RetentionPolicy;
import io.ringmq.broker.traffic.ProducerActivity;
import io.ringmq.broker.transaction.TransactionState;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.server.explain.GroupFacts;
import io.ringmq.server.explain.Outlook;
import io.ringmq.server.explain.Outlook.Expiring;
import io.ringmq.server.explain.Outlook.Usage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Projects the use of the disk and the budgets, and finds the backlogs that retention deletes next. Thread-safe. */
final class OutlookInspector {
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
    private static final long SEARCH_MS = 1_500;

    /** A check that is this late has found no producer. */
    private static final long UNCHECKED_MS = 60_000;

    private final RingServices ring;
    private final SharedState view;
    private final RingRuntime runtime;
    private final ConsumerGroups consumers;
    private final RetentionPolicy policy;
    private final DiskInspector disk;
    private final Supplier<MessageCounts> counts;
    private final TransactionState transactions;
    private final Function<Visibility, List<Outlook.Pause>> pauses;
    private final Map<String, Growth> budgetGrowth = new HashMap<>();

    private record Backlog(String group, String topic, long ageMs) {}

    OutlookInspector(RingServices ring, ExplainFeature.Sources sources) {
        counts = sources.counts();
        this.ring = ring;
        transactions = sources.transactions();
        consumers = sources.membership().consumers();
        policy = sources.archive().policy();
        pauses = sources.pauses();
        disk = new DiskInspector(ring, policy, sources.retention());
        view = ring.view();
        runtime = ring.runtime();
    }

    synchronized void sample() {
        long nowMs = runtime.uptimeMs().getAsLong();
        disk.sample(nowMs);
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
        List<Expiring> expiring = Stream.concat(
                        backlogs.stream()
                                .flatMap(
                                        backlog -> expiring(backlog, () -> view.backlog(backlog.group, backlog.topic))),
                        leads ? expiringDeadLetters(visibility) : Stream.empty())
                .sorted(Comparator.comparingLong(Expiring::remainingMs))
                .toList();
        return new Outlook(
                ring.identity().nodeId(),
                runtime.clock().millis(),
                leads,
                ring.forwarder().isBehindOneAddress(),
                ring.traffic().consumers().hasStockClients(ProducerActivity.REMEMBERED_MS)
                        || ring.traffic().producers().hasStockClients(ProducerActivity.REMEMBERED_MS),
                disk.usage(),
                budgets(),
                expiring.stream().limit(Outlook.MAX_GROUPS).toList(),
                behind.stream().limit(Outlook.MAX_GROUPS).toList(),
                leads ? connected(visibility) : List.of(),
                complete && Math.max(behind.size(), expiring.size()) <= Outlook.MAX_GROUPS,
                leads ? disk.storage() : null,
                leads ? unchecked(visibility) : null,
                leads ? pauses.apply(visibility) : null,
                ring.traffic().consumers().logins().persistent());
    }

    private Outlook.@Nullable Unchecked unchecked(Visibility visibility) {
        long nowMs = ring.proposals().clock().millis();
        return transactions
                .due(nowMs - UNCHECKED_MS)
                .filter(half -> ring.proposals().hasDiskSpace() && visibility.topic(half.topic()))
                .findFirst()
                .map(first -> new Outlook.Unchecked(
                        first.group(),
                        first.topic(),
                        transactions
                                .due(nowMs)
                                .filter(half -> half.group().equals(first.group())
                                        && half.topic().equals(first.topic()))
                                .count(),
                        nowMs - first.nextCheckMs()))
                .orElse(null);
    }

    private List<String> connected(Visibility visibility) {
        Map<Boolean, List<String>> byAgreement = consumers.profiles().keySet().stream()
                .filter(group -> RingInventory.isUserGroup(group) && visibility.group(group))
                .sorted()
                .collect(Collectors.partitioningBy(group -> GroupInspector.conflicts(
                                        consumers.memberships(group), topic -> true)
                                .isEmpty()
                        && consumers.profiles(group).stream()
                                        .map(member -> Arrays.asList(member.consumeType(), member.messageModel()))
                                        .distinct()
                                        .count()
                                <= 1));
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
        MessageCounts counted = counts.get();
        Set<String> groups = counted.groups();
        groups.addAll(consumers.profiles().keySet());
        for (String group : groups) {
            if (RingInventory.isUserGroup(group) && visibility.group(group)) {
                for (String topic : counted.topicsOf(group)) {
                    Long ageMs = RingInventory.isVisibleIn(group, topic, visibility)
                            ? ages.ageMs(group, Set.of(topic), counted)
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

    /** Returns the oldest open dead letters of each group, if they expire. */
    private Stream<Expiring> expiringDeadLetters(Visibility visibility) {
        long nowMs = runtime.clock().millis();
        return view.topics().stream()
                .map(TopicConfig::name)
                .filter(topic -> TopicNames.isDeadLetter(topic) && policy.defaultRetentionMs() != TopicRetention.NONE)
                .flatMap(topic -> {
                    String group = topic.substring(TopicNames.DLQ_PREFIX.length());
                    long oldestMs = DeadLetterMarks.of(view, group).stream()
                            .flatMapToLong(
                                    marks -> view.storeTimeMs(topic, marks.queueId(), marks.nextOpen(0)).stream())
                            .min()
                            .orElse(Long.MAX_VALUE);
                    return oldestMs == Long.MAX_VALUE || !visibility.group(group)
                            ? Stream.empty()
                            : expiring(
                                    new Backlog(group, topic, nowMs - oldestMs),
                                    () -> DeadLetterMarks.open(view, group, Long.MAX_VALUE));
                });
    }

    /** A backlog is reported in the last day of a retention, or in the last half of a short one. Without a retention it stays. */
    private Stream<Expiring> expiring(Backlog backlog, LongSupplier messages) {
        TopicConfig topic = view.topic(backlog.topic);
        long retentionMs = topic == null ? Long.MAX_VALUE : policy.maxAgeMs(topic);
        long remainingMs = Math.max(0, retentionMs - Math.max(0, backlog.ageMs));
        return remainingMs > Math.min(DAY_MS, retentionMs / 2)
                ? Stream.empty()
                : Stream.of(new Expiring(backlog.group, backlog.topic, messages.getAsLong(), remainingMs));
    }

    private synchronized List<Usage> budgets() {
        return ring.proposals().budgets().all().stream()
                .map(budget -> {
                    long usedBytes = budget.usedBytes();
                    Growth growth = budgetGrowth.get(budget.name());
                    Long fullInMs = growth == null ? null : growth.msToGrowBy(budget.limitBytes() - usedBytes, DAY_MS);
                    return new Usage(budget.name(), usedBytes, budget.limitBytes(), fullInMs);
                })
                .toList();
    }
}
