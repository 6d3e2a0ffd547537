package io.ringmq.server.explain;

import io.ringmq.remoting.message.TopicNames;
import io.ringmq.server.explain.GroupEvidence.Queue;
import io.ringmq.server.explain.GroupFacts.Denial;
import io.ringmq.server.explain.GroupFacts.Progress;
import io.ringmq.server.explain.GroupFacts.Retries;
import io.ringmq.server.explain.GroupFacts.TopicFacts;
import io.ringmq.server.explain.GroupFacts.UnmatchedFilter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the causes that concern a whole group: its settings, rights, members and rates. */
final class GroupChecks {
    /** A client that keeps running is refused again with each heartbeat. */
    private static final long DENIAL_MS = 60_000;

    private static final int LOOP_FAILURES = 2;
    /** A failover makes a few acknowledgements seem late, because clients repeat them. */
    private static final int MIN_LATE = 5;

    private static final int MIN_UNMATCHED = 10;

    private final GroupEvidence evidence;
    private final List<Draft> found = new ArrayList<>();

    private GroupChecks(GroupEvidence evidence) {
        this.evidence = evidence;
    }

    static List<Draft> of(GroupEvidence evidence) {
        GroupChecks checks = new GroupChecks(evidence);
        checks.settings();
        checks.rights();
        checks.logins();
        checks.retries();
        if (!evidence.hasConsumers()) {
            checks.absence();
        } else if (evidence.broadcasts()) {
            checks.broadcasting();
        } else {
            checks.filters();
            checks.idleMembers();
            checks.rates();
        }
        return checks.found;
    }

    private void settings() {
        for (Progress progress : evidence.progress().values()) {
            if (!progress.enabled()) {
                found.add(Cause.CONSUMPTION_OFF.with());
            }
            if (progress.broadcasts() && !progress.mayBroadcast()) {
                found.add(Cause.BROADCASTING_OFF.with());
            }
        }
        // A move leaves a topic unreadable in the rings that it has emptied.
        byTopic().forEach((name, rings) -> {
            List<TopicFacts> existing =
                    rings.stream().filter(topic -> topic.queues() != null).toList();
            if (existing.isEmpty() && !TopicNames.isRetry(name)) {
                found.add(Cause.MISSING_TOPIC.with("topic", name));
            } else if ((!existing.isEmpty() && existing.stream().noneMatch(TopicFacts::readable))
                    || existing.stream().anyMatch(topic -> !topic.readable() && topic.lag() > 0)) {
                found.add(Cause.TOPIC_UNREADABLE.with("topic", name));
            }
        });
    }

    private Map<String, List<TopicFacts>> byTopic() {
        return evidence.topics().collect(Collectors.groupingBy(TopicFacts::name, TreeMap::new, Collectors.toList()));
    }

    private void rights() {
        boolean hasConsumers = evidence.hasConsumers();
        evidence.collect(GroupFacts::denials)
                .filter(denial -> !hasConsumers || denial.lastMs() < DENIAL_MS)
                .forEach(
                        denial -> found.add((hasConsumers && denial.resource().startsWith("Group:") && !isMember(denial)
                                        ? Cause.REFUSED_USER
                                        : Cause.MISSING_RIGHT)
                                .with(
                                        "user",
                                        denial.user(),
                                        "address",
                                        denial.address(),
                                        "action",
                                        denial.action(),
                                        "resource",
                                        denial.resource())));
    }

    /** Anybody can name a group, which must not displace the verdict on its members. A member that has joined since has logged in. */
    private void logins() {
        boolean hasConsumers = evidence.hasConsumers();
        List<GroupFacts.FailedLogin> failed = evidence.collectNew(GroupFacts::failedLogins)
                .filter(login -> !hasConsumers
                        || (login.namesGroup() && login.lastMs() < Math.min(DENIAL_MS, evidence.joinedMs())))
                .toList();
        boolean isNamed = failed.stream().anyMatch(GroupFacts.FailedLogin::namesGroup);
        failed.stream()
                .filter(login -> login.namesGroup() == isNamed)
                .forEach(login ->
                        found.add(login.toDraft(isNamed && !hasConsumers ? Cause.LOGIN_REFUSED : Cause.FAILED_LOGINS)));
    }

    /** Any user can ask to consume as any group, which must not displace the verdict on its members. */
    private boolean isMember(Denial denial) {
        return evidence.members().stream().anyMatch(member -> denial.user().equals(member.user()));
    }

    /** A new leader that has not heard from a group yet cannot tell whether its consumers are gone, or on their way. */
    private void absence() {
        boolean isUnheard = evidence.idleMs() == Long.MAX_VALUE
                || evidence.progress().values().stream()
                        .anyMatch(
                                progress -> progress.leaderMs() < Math.min(evidence.idleMs(), GroupEvidence.SETTLE_MS));
        if (evidence.lag() == 0) {
            found.add(evidence.progress().values().stream()
                    .flatMap(progress -> Stream.ofNullable(progress.lite()))
                    .filter(lite -> lite.unclaimed() > 0)
                    .findFirst()
                    .map(lite -> Cause.LITE_UNCLAIMED.with("topic", lite.parent(), "messages", lite.unclaimed()))
                    .orElse(Cause.IDLE_GROUP.with()));
        } else {
            found.add((isUnheard && evidence.hasNewLeader() ? Cause.SETTLING : Cause.NO_CONSUMER).with());
        }
    }

    /** The ring keeps messages for old offsets, because the consumers that share them may only be stopped. */
    private void broadcasting() {
        found.add(Cause.BROADCASTS.with());
        byTopic().forEach((name, rings) -> {
            long kept = rings.stream().mapToLong(TopicFacts::kept).sum();
            if (kept > 0 && !TopicNames.isRetry(name)) {
                found.add(Cause.FORMER_OFFSETS.with("topic", name, "messages", kept));
            }
        });
    }

    private void filters() {
        byTopic().forEach((name, rings) -> {
            List<UnmatchedFilter> samples = rings.stream()
                    .map(TopicFacts::unmatched)
                    .filter(Objects::nonNull)
                    .toList();
            int messages = samples.stream().mapToInt(UnmatchedFilter::messages).sum();
            long withQueues =
                    rings.stream().filter(topic -> topic.queues() != null).count();
            if (samples.size() == withQueues
                    && messages >= MIN_UNMATCHED
                    && rings.stream().noneMatch(TopicFacts::delivered)) {
                String tags = samples.stream()
                        .flatMap(sample -> sample.tags().stream())
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(", "));
                found.add(Cause.FILTER_MATCHES_NOTHING.with(
                        "topic",
                        name,
                        "filter",
                        samples.get(0).filter(),
                        "messages",
                        messages,
                        "tags",
                        tags.isEmpty() ? "-" : tags));
            } else if (rings.stream().noneMatch(TopicFacts::subscribed)
                    && !TopicNames.isRetry(name)
                    && !evidence.members().isEmpty()) {
                long lag = rings.stream().mapToLong(TopicFacts::lag).sum();
                if (lag > 0) {
                    found.add(Cause.FORMER_TOPIC.with("topic", name, "messages", lag));
                }
            }
        });
    }

    private void retries() {
        List<Retries> all = evidence.progress().values().stream()
                .map(Progress::retries)
                .filter(Objects::nonNull)
                .toList();
        long late = evidence.progress().values().stream()
                .mapToLong(Progress::lateAcknowledgements)
                .sum();
        if (late >= MIN_LATE && all.stream().anyMatch(retries -> retries.waiting() > 0)) {
            found.add(Cause.LATE_ACKNOWLEDGEMENTS.with("count", late));
        }
        boolean isBehind =
                hasSettledConsumers() && evidence.queues().stream().anyMatch(GroupChecks::hasBacklogOfRetries);
        all.stream()
                .filter(retries -> retries.failures() >= LOOP_FAILURES
                        || (isBehind && retries.waiting() > 0 && retries.failures() > 0))
                .max(Comparator.comparingInt(Retries::failures))
                .ifPresent(worst -> {
                    Draft loop = Cause.RETRY_LOOP.with(
                            "failures",
                            worst.failures(),
                            "messages",
                            all.stream().mapToLong(Retries::waiting).sum(),
                            "message",
                            "?");
                    found.add(
                            worst.topic() == null || worst.message() == null
                                    ? loop
                                    : loop.with("topic", worst.topic(), "message", worst.message()));
                });
        long deadLetters = all.stream().mapToLong(Retries::deadLetters).sum();
        if (deadLetters > 0) {
            found.add(Cause.NEW_DEAD_LETTERS.with("messages", deadLetters));
        }
    }

    private boolean hasSettledConsumers() {
        long waitedMs = evidence.waitingMs().max().orElse(0);
        return evidence.hasConsumers()
                && !evidence.hasNewLeader()
                && evidence.attendedMs(evidence.joinedMs(), waitedMs) >= GroupEvidence.ACTIVE_MS;
    }

    private static boolean hasBacklogOfRetries(Queue queue) {
        return TopicNames.isRetry(queue.topic().name()) && queue.isBehind() && queue.isDue();
    }

    /** Members share each topic's queues in the same order, so the last members get nothing unless some topic has enough. */
    private void idleMembers() {
        int members = evidence.members().size();
        // A rolling deployment starts a member before it stops another.
        if (evidence.pops() || evidence.joinedMs() < GroupFacts.BEHIND_MS) {
            return;
        }
        evidence
                .topics()
                .filter(topic -> topic.subscribed() && !TopicNames.isRetry(topic.name()))
                .collect(Collectors.toMap(
                        TopicFacts::name,
                        topic -> Objects.requireNonNullElse(topic.queues(), 0),
                        Integer::sum,
                        TreeMap::new))
                .entrySet()
                .stream()
                .max(Map.Entry.comparingByValue())
                .filter(widest -> widest.getValue() > 0 && widest.getValue() < members)
                .ifPresent(widest ->
                        found.add(Cause.IDLE_MEMBERS.with("topic", widest.getKey(), "queues", widest.getValue())));
    }

    private void rates() {
        Set<TopicFacts> behind = evidence.queues().stream()
                .filter(queue -> queue.isBehind()
                        && queue.topic().started()
                        && !TopicNames.isRetry(queue.topic().name()))
                .filter(queue ->
                        queue.topic().subscribed() || evidence.members().isEmpty())
                .filter(queue -> {
                    GroupFacts.LiteFacts lite = queue.lite();
                    return lite == null || LiteTopicChecks.isBehind(evidence, lite);
                })
                .map(Queue::topic)
                .collect(Collectors.toCollection(() -> Collections.newSetFromMap(new IdentityHashMap<>())));
        if (behind.isEmpty()) {
            return;
        }
        evidence.collect(GroupFacts::quotas)
                .forEach(quota -> found.add(Cause.QUOTA_REACHED.with(
                        "kind", quota.kind(), "name", quota.name(), "rate", quota.rate(), "limit", quota.limit())));
        evidence.progress().forEach((ring, progress) -> {
            if (progress.overflowing()) {
                found.add(Cause.TOO_MANY_QUEUES.with("ring", ring));
            }
        });
        double in = behind.stream().mapToDouble(TopicFacts::inPerSecond).sum();
        double out = behind.stream().mapToDouble(TopicFacts::outPerSecond).sum();
        long lag = behind.stream().mapToLong(TopicFacts::lag).sum();
        if (out > in) {
            found.add(
                    Cause.CATCHES_UP.with("in", in, "out", out, "messages", lag, "remaining", Duration.ofSeconds((long)
                            Math.ceil(lag / (out - in)))));
        } else if (!hasSettledConsumers() || in == 0) {
            found.add(Cause.SETTLING.with());
        } else {
            found.add(Cause.FALLS_BEHIND.with("in", in, "out", out, "messages", lag));
        }
    }
}
