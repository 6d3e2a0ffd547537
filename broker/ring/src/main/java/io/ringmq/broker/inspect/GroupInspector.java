package io.ringmq.broker.inspect;

import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.filter.FilterCompiler;
import io.ringmq.broker.group.ConsumerProfile;
import io.ringmq.broker.group.GroupMember;
import io.ringmq.broker.group.MemberTable.Membership;
import io.ringmq.broker.group.Subscription;
import io.ringmq.broker.quota.Limiter;
import io.ringmq.broker.quota.Quota;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.traffic.ConsumerActivity;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.server.explain.GroupFacts;
import io.ringmq.server.explain.GroupFacts.Batch;
import io.ringmq.server.explain.GroupFacts.Conflict;
import io.ringmq.server.explain.GroupFacts.Member;
import io.ringmq.server.explain.GroupFacts.Progress;
import io.ringmq.server.explain.GroupFacts.QueueFacts;
import io.ringmq.server.explain.GroupFacts.QueueRead;
import io.ringmq.server.explain.GroupFacts.QuotaUse;
import io.ringmq.server.explain.GroupFacts.Reader;
import io.ringmq.server.text.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gathers what this replica knows about a group's consumers. Thread-safe. */
final class GroupInspector {
    private static final int MAX_MEMBERS = 1_000;
    private static final int MAX_CONFLICTS = 5;
    private static final int MAX_FILTER_CHARS = 200;

    /** The part of a quota that counts as all of it, because a measured rate fluctuates. */
    private static final double USED_UP = 0.7;

    private final RingServices ring;
    private final ExplainFeature.Sources sources;
    private final ConsumerActivity activity;

    GroupInspector(RingServices ring, ExplainFeature.Sources sources) {
        this.ring = ring;
        this.sources = sources;
        activity = ring.traffic().consumers();
    }

    /** @param leaderMs the time since this replica became the leader; null on a follower */
    GroupFacts facts(String group, @Nullable Long leaderMs, Visibility visibility) {
        List<Membership> all = sources.membership().consumers().memberships(group);
        List<Membership> members = all.subList(0, Math.min(all.size(), MAX_MEMBERS));
        Predicate<String> isVisible = topic -> RingInventory.isVisibleIn(group, topic, visibility);
        Progress progress = leaderMs == null
                ? null
                : new ProgressInspector(ring, sources, group, Math.max(0, leaderMs), visibility).progress();
        List<QueueRead> reads = activity.reads(group).stream()
                .filter(read -> isVisible.test(read.topic()))
                .sorted(Comparator.comparingLong(QueueRead::lastMs))
                .limit(2L * ProgressInspector.MAX_QUEUES)
                .toList();
        long nowMs = ring.runtime().monotonicClock().millis();
        return new GroupFacts(
                ring.forwarder().isBehindOneAddress(),
                members.stream().map(member -> member(member, nowMs)).toList(),
                members.size() == all.size(),
                readers(members, reads, progress),
                reads,
                activity.denials(group, topic -> all.isEmpty() && isVisible.test(topic) && mayBeConsumed(group, topic)),
                quotas(group, members, isVisible),
                conflicts(members, isVisible),
                activity.joins().agesMs(group),
                activity.logins().of(group),
                progress);
    }

    private boolean mayBeConsumed(String group, String topic) {
        Set<String> consumed = ring.view().consumedTopics(group);
        return consumed.isEmpty() || consumed.contains(topic);
    }

    private static Member member(Membership membership, long nowMs) {
        GroupMember member = membership.member();
        ConsumerProfile profile = membership.profile();
        return new Member(
                member.clientId(),
                member.endpoint().hostAndPort(),
                membership.formerAddress(),
                member.user(),
                member.language().name(),
                nowMs - membership.joinedMs(),
                profile == null ? null : profile.isBroadcasting());
    }

    private List<Reader> readers(List<Membership> members, List<QueueRead> reads, @Nullable Progress progress) {
        Stream<@Nullable String> receivers = Stream.ofNullable(progress)
                .flatMap(own -> own.queues().stream())
                .map(QueueFacts::batch)
                .filter(Objects::nonNull)
                .map(Batch::address);
        return Stream.of(
                        members.stream()
                                .map(member -> member.member().endpoint().hostAndPort()),
                        members.stream().map(Membership::formerAddress),
                        reads.stream().map(QueueRead::address),
                        receivers)
                .flatMap(addresses -> addresses)
                .filter(Objects::nonNull)
                .distinct()
                .map(activity::reader)
                .filter(Objects::nonNull)
                .toList();
    }

    private List<QuotaUse> quotas(String group, List<Membership> members, Predicate<String> isVisible) {
        Set<String> users = members.stream()
                .map(member -> member.member().user())
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
        Set<String> topics = ring.view().consumedTopics(group);
        List<QuotaUse> found = new ArrayList<>();
        for (Limiter limiter : ring.throttle().limiters()) {
            Quota quota = limiter.quota();
            boolean applies = switch (quota.kind()) {
                case USER -> users.contains(quota.name());
                case TOPIC -> topics.contains(quota.name()) && isVisible.test(quota.name());
                case GROUP -> quota.name().equals(group);
            };
            quota.limits().forEach((rate, limit) -> {
                if (applies && !rate.isIn() && limiter.recentRate(rate) >= USED_UP * limit) {
                    found.add(new QuotaUse(quota.kind().label(), quota.name(), Text.codeOf(rate), limit));
                }
            });
        }
        return found;
    }

    /** Compares each member with the first one that has reported its subscriptions. */
    static List<Conflict> conflicts(List<Membership> members, Predicate<String> isVisible) {
        List<Membership> reported =
                members.stream().filter(member -> member.profile() != null).toList();
        Map<String, Conflict> byTopic = new TreeMap<>();
        for (int i = 1; i < reported.size() && byTopic.size() < MAX_CONFLICTS; i++) {
            compare(reported.get(0), reported.get(i), isVisible, byTopic);
            compare(reported.get(i), reported.get(0), isVisible, byTopic);
        }
        return List.copyOf(byTopic.values());
    }

    private static void compare(
            Membership one, Membership other, Predicate<String> isVisible, Map<String, Conflict> byTopic) {
        Map<String, Subscription> others =
                Objects.requireNonNull(other.profile()).subscriptions();
        Objects.requireNonNull(one.profile()).subscriptions().forEach((topic, subscription) -> {
            Subscription counterpart = others.get(topic);
            if (byTopic.size() < MAX_CONFLICTS
                    && !TopicNames.isRetry(topic)
                    && (counterpart == null || !selectTheSame(subscription, counterpart))
                    && isVisible.test(topic)) {
                byTopic.putIfAbsent(
                        topic,
                        new Conflict(
                                topic,
                                one.member().clientId(),
                                filterOf(subscription),
                                other.member().clientId(),
                                counterpart == null ? null : filterOf(counterpart)));
            }
        });
    }

    /** Tags may be written in any order. */
    private static boolean selectTheSame(Subscription one, Subscription other) {
        return (FilterCompiler.isByTag(one.expressionType()) && FilterCompiler.isByTag(other.expressionType()))
                ? tags(one).equals(tags(other))
                : one.expressionType().equals(other.expressionType())
                        && one.expression().strip().equals(other.expression().strip());
    }

    private static Set<String> tags(Subscription subscription) {
        return Stream.of(subscription.expression().split("\\|\\|", -1))
                .map(String::strip)
                .filter(tag -> !tag.isEmpty() && !tag.equals("*"))
                .collect(Collectors.toSet());
    }

    static String filterOf(Subscription subscription) {
        String expression = subscription.expression().isBlank() ? "*" : subscription.expression();
        return expression.length() <= MAX_FILTER_CHARS ? expression : expression.substring(0, MAX_FILTER_CHARS) + "...";
    }
}
