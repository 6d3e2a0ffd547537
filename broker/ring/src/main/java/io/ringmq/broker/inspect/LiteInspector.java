package io.ringmq.broker.inspect;

import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.group.ConsumerProfile;
import io.ringmq.broker.group.GroupMembers;
import io.ringmq.broker.group.MemberTable.Membership;
import io.ringmq.broker.lite.Cursor;
import io.ringmq.broker.lite.LiteGroup;
import io.ringmq.broker.lite.LiteTopic;
import io.ringmq.broker.lite.LiteView;
import io.ringmq.broker.pop.GroupQueue;
import io.ringmq.broker.pop.LiteBatches;
import io.ringmq.broker.pop.PopView;
import io.ringmq.broker.pop.PopView.InFlight;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.LiteProgress;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.server.explain.GroupFacts;
import io.ringmq.server.explain.GroupFacts.Batch;
import io.ringmq.server.explain.GroupFacts.LiteFacts;
import io.ringmq.server.explain.GroupFacts.LiteTopicFacts;
import io.ringmq.server.explain.GroupFacts.Mismatch;
import io.ringmq.server.explain.MessageFacts.Basis;
import io.ringmq.server.explain.MessageFacts.GroupState;
import io.ringmq.server.explain.MessageFacts.State;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads where groups stand in lite topics, for explanations. Thread-safe. */
final class LiteInspector {
    private static final int MAX_UNFINISHED = 256;
    private static final int MAX_IN_FLIGHT = 64;
    private static final int MAX_SUBSCRIBERS = 4;

    private final RingServices ring;
    private final LiteView lite;
    private final LiteBatches batches;
    private final PopView pops;
    private final GroupMembers members;

    LiteInspector(RingServices ring, ExplainFeature.Sources sources) {
        this.ring = ring;
        lite = sources.lite();
        batches = sources.liteBatches();
        pops = sources.pops();
        members = sources.membership();
    }

    /** Returns null unless the group is bound to a topic that the caller may see. */
    @Nullable
    LiteFacts facts(String name, @Nullable GroupConfig config, Visibility visibility) {
        String parent = config == null ? null : config.lite().topic();
        if (parent == null || !RingInventory.isVisibleIn(name, parent, visibility)) {
            return null;
        }
        LiteGroup group = lite.group(name);
        if (group == null) {
            return new LiteFacts(parent, false, false, 0, 0, List.of());
        }
        // The names of lite topics often identify people, so they need the right to read the parent.
        boolean isNamed = visibility.topic(parent);
        List<LiteTopicFacts> oldest = Stream.of(
                        batches.namesInFlight(name, MAX_IN_FLIGHT),
                        longestReady(group),
                        lite.unfinished(group, MAX_UNFINISHED))
                .flatMap(List::stream)
                .distinct()
                .flatMap(each -> Stream.ofNullable(facts(group, lite.topic(group.parent(), each), isNamed)))
                .sorted(Comparator.comparingLong(LiteTopicFacts::parentOffset))
                .toList();
        LiteProgress progress = ring.view().liteProgress(name, parent);
        long unclaimed = progress == null ? 0 : Math.max(0, progress.unconsumed() - progress.lag());
        return new LiteFacts(parent, true, group.settings().isWildcard(), group.subscriptions(), unclaimed, oldest);
    }

    /** Returns the lite topic that has waited longest for each member. The oldest backlogs may all be abandoned. */
    private List<String> longestReady(LiteGroup group) {
        return members.consumers().members(group.name()).keySet().stream()
                .flatMap(client -> Stream.ofNullable(group.subscriberOf(client)))
                .distinct()
                .limit(MAX_UNFINISHED)
                .flatMap(subscriber -> lite.ready(subscriber, 1, any -> true).stream())
                .toList();
    }

    /** Returns a member whose kind or topic does not fit the group, or null. */
    @Nullable
    Mismatch mismatch(String name, @Nullable GroupConfig config, Visibility visibility) {
        String parent = config == null ? null : config.lite().topic();
        for (Membership each : members.consumers().memberships(name)) {
            ConsumerProfile profile = each.profile();
            if (profile == null || (parent == null && !profile.isLite())) {
                continue;
            }
            for (String topic : profile.subscriptions().keySet()) {
                if (!(profile.isLite() && topic.equals(parent))
                        && !TopicNames.isRetry(topic)
                        && RingInventory.isVisibleIn(name, topic, visibility)) {
                    return new Mismatch(each.member().clientId(), topic);
                }
            }
        }
        return null;
    }

    private @Nullable LiteTopicFacts facts(LiteGroup group, LiteTopic topic, boolean isNamed) {
        Cursor cursor = topic.cursor(group);
        if (cursor == null || cursor.position() == Cursor.NONE) {
            return null;
        }
        long offset = batches.firstUnfinished(cursor);
        long position =
                offset == cursor.offset() ? cursor.position() : lite.position(group.parent(), topic.name(), offset);
        InFlight message = inFlight(group, cursor, offset);
        long ringMs = ring.proposals().clock().millis();
        Batch batch = message == null
                ? null
                : new Batch(
                        Math.max(0, ringMs - message.sinceMs()),
                        Math.max(0, message.visibleMs() - ringMs),
                        message.holder().isEmpty() ? null : message.holder(),
                        null,
                        true,
                        message.deliveries(),
                        batches.size(cursor.queueId()),
                        0);
        return new LiteTopicFacts(
                isNamed ? topic.name() : GroupFacts.UNKNOWN,
                offset,
                position,
                topic.end() - offset,
                ageMs(group.parent().name(), position),
                group.clientIds(cursor).stream().limit(MAX_SUBSCRIBERS).toList(),
                offset - cursor.offset(),
                batch);
    }

    private @Nullable InFlight inFlight(LiteGroup group, Cursor cursor, long offset) {
        return cursor.queueId() == 0
                ? null
                : pops.inFlight(new GroupQueue(group.name(), group.parent().name(), cursor.queueId()), offset);
    }

    /** A message that only the archive has counts as old as the first one in the log. */
    private long ageMs(String parent, long position) {
        long inLog = position < ring.view().minOffset(parent, LiteTopics.QUEUE_ID)
                ? ring.view().firstWithKept(parent, LiteTopics.QUEUE_ID, position)
                : Math.max(position, ring.view().firstInLog(parent, LiteTopics.QUEUE_ID));
        long nowMs = ring.runtime().clock().millis();
        return Math.max(
                0,
                nowMs
                        - ring.view()
                                .storeTimeMs(parent, LiteTopics.QUEUE_ID, inLog)
                                .orElse(nowMs));
    }

    /** Returns where a message stands in a group, or null unless the group consumes it through its lite topic. */
    @Nullable
    GroupState state(String name, WireMessage message) {
        LiteGroup group = lite.group(name);
        String liteTopic = MessageProperties.find(message.properties(), PropertyNames.LITE_TOPIC);
        if (group == null || liteTopic == null || !group.parent().name().equals(message.topic())) {
            return null;
        }
        Cursor cursor = lite.topic(group.parent(), liteTopic).cursor(group);
        if (cursor == null || !group.isCurrent(cursor)) {
            return new GroupState(name, State.UNKNOWN, Basis.KNOWN, 0, null, null);
        }
        if (cursor.position() == Cursor.NONE || message.queueOffset() < cursor.position()) {
            return new GroupState(name, State.CONSUMED, Basis.OFFSET, 0, null, null);
        }
        for (int i = 0; i < batches.size(cursor.queueId()); i++) {
            if (lite.position(group.parent(), liteTopic, cursor.offset() + i) == message.queueOffset()) {
                InFlight popped = inFlight(group, cursor, cursor.offset() + i);
                return popped == null
                        ? new GroupState(name, State.CONSUMED, Basis.OFFSET, 0, null, null)
                        : new GroupState(
                                name,
                                State.IN_FLIGHT,
                                Basis.KNOWN,
                                popped.deliveries(),
                                popped.holder().isEmpty() ? null : popped.holder(),
                                null);
            }
        }
        int failures = message.queueOffset() == cursor.position() ? cursor.deliveries(0) : 0;
        return new GroupState(name, State.WAITING, Basis.OFFSET, failures, null, null);
    }
}
