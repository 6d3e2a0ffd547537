package io.ringmq.server.explain;

import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.server.explain.GroupFacts.Batch;
import io.ringmq.server.explain.GroupFacts.LiteFacts;
import io.ringmq.server.explain.GroupFacts.LiteTopicFacts;
import io.ringmq.server.explain.GroupFacts.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds the lite topics of a group that stand still, and why. */
final class LiteTopicChecks {
    private static final int FAILED_DELIVERIES = 2;
    private static final int MAX_BLOCKED = 10;

    private final GroupEvidence evidence;

    private LiteTopicChecks(GroupEvidence evidence) {
        this.evidence = evidence;
    }

    static List<Draft> of(GroupEvidence evidence) {
        List<Draft> found = new ArrayList<>();
        List<LiteFacts> all = evidence.progress().values().stream()
                .map(Progress::lite)
                .filter(Objects::nonNull)
                .toList();
        if (!all.isEmpty() && all.stream().noneMatch(LiteFacts::isParent)) {
            found.add(Cause.LITE_NO_PARENT.with("topic", all.get(0).parent()));
        }
        List<Draft> mismatches = new ArrayList<>();
        LiteTopicChecks checks = new LiteTopicChecks(evidence);
        evidence.progress().forEach((ring, progress) -> {
            LiteFacts lite = progress.lite();
            GroupFacts.Mismatch member = progress.mismatch();
            // A client can also be a member in a ring without the parent, where the group need not be bound.
            if (member != null && mismatches.isEmpty() && (lite != null || all.isEmpty())) {
                mismatches.add((lite == null
                                ? Cause.LITE_UNBOUND.with()
                                : Cause.LITE_WRONG_CONSUMER.with("parent", lite.parent()))
                        .with("client", member.client(), "topic", member.topic()));
            }
            if (lite != null && progress.enabled() && evidence.hasConsumers()) {
                checks.standstills(ring, progress, lite, found);
            }
        });
        found.addAll(mismatches);
        return found;
    }

    /** Returns whether a lite topic has an old backlog that a connected consumer wants. */
    static boolean isBehind(GroupEvidence evidence, LiteFacts lite) {
        return lite.oldest().stream()
                .anyMatch(topic -> topic.lagMs() >= GroupFacts.BEHIND_MS && evidence.isWanted(topic));
    }

    private void standstills(String ring, Progress progress, LiteFacts lite, List<Draft> found) {
        Map<Cause, Integer> reported = new EnumMap<>(Cause.class);
        for (LiteTopicFacts topic : lite.oldest()) {
            Draft draft = standstill(progress, topic);
            if (draft != null
                    && reported.merge(draft.cause(), 1, Integer::sum)
                            <= (draft.cause() == Cause.LITE_BLOCKED ? MAX_BLOCKED : 1)) {
                Batch batch = topic.batch();
                String client = batch != null && batch.holder() != null ? batch.holder() : null;
                found.add(draft.with("topic", lite.parent(), "liteTopic", topic.name(), "messages", topic.lag())
                        .with(
                                "client",
                                client != null
                                        ? client
                                        : topic.subscribers().size() == 1
                                                ? topic.subscribers().get(0)
                                                : "?")
                        .with("ring", ring, "queue", LiteTopics.QUEUE_ID)
                        .with(
                                "offset",
                                topic.parentOffset(),
                                "nextOffset",
                                topic.offset() + 1,
                                "message",
                                "@" + topic.offset())
                        .about(new Draft.Blocked(
                                ring, lite.parent(), LiteTopics.QUEUE_ID, topic.parentOffset(), client)));
            }
        }
        if (lite.subscriptions() == 0
                && !lite.wildcard()
                && lite.isParent()
                && evidence.joinedMs() >= GroupFacts.BEHIND_MS) {
            found.add(Cause.LITE_NO_SUBSCRIPTIONS.with("topic", lite.parent()));
        }
    }

    /** The time of a batch's last acknowledgement is unknown, so each finished message extends its time while the group works. */
    private static long allowedMs(Progress progress, LiteTopicFacts topic) {
        long messages = progress.acknowledgedMs() < GroupFacts.BEHIND_MS ? topic.finished() + 1 : 1;
        return Math.min(messages * GroupFacts.BEHIND_MS, QueueChecks.CERTAINLY_STUCK_MS);
    }

    private @Nullable Draft standstill(Progress progress, LiteTopicFacts topic) {
        Batch batch = topic.batch();
        if (batch != null) {
            return batch.deliveries() >= FAILED_DELIVERIES || batch.ageMs() >= allowedMs(progress, topic)
                    ? Cause.LITE_BLOCKED.with("age", Duration.ofMillis(topic.lagMs()))
                    : null;
        }
        if (!evidence.isWanted(topic)) {
            return topic.lagMs() >= GroupFacts.BEHIND_MS ? Cause.LITE_UNSUBSCRIBED.with() : null;
        }
        long waitedMs = Math.min(topic.lagMs(), progress.acknowledgedMs());
        long unreadMs = Math.min(waitedMs, evidence.attendedMs(evidence.joinedMs(), waitedMs));
        return unreadMs >= GroupEvidence.SETTLE_MS ? Cause.LITE_UNREAD.with() : null;
    }
}
