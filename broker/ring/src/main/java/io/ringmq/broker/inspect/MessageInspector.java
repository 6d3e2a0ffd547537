package io.ringmq.broker.inspect;

import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.group.GroupMember;
import io.ringmq.broker.group.MemberTable.Membership;
import io.ringmq.broker.group.NextMessages;
import io.ringmq.broker.message.FencedRetries;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.offset.MessageCounts;
import io.ringmq.broker.pop.GroupQueue;
import io.ringmq.broker.pop.PopView.InFlight;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.DeadLetterMarks;
import io.ringmq.broker.state.PopProgress;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.SystemTopics;
import io.ringmq.broker.traffic.ConsumerActivity;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.SysFlags;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.server.explain.GroupFacts;
import io.ringmq.server.explain.GroupFacts.Reader;
import io.ringmq.server.explain.MessageFacts;
import io.ringmq.server.explain.MessageFacts.Basis;
import io.ringmq.server.explain.MessageFacts.GroupState;
import io.ringmq.server.explain.MessageFacts.State;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds where a message stands in each group. A ring keeps no record for each message, so this follows the copies that
 * retries leave in the key index, and otherwise the groups' offsets. Thread-safe.
 */
final class MessageInspector {
    private static final int MAX_GROUPS = 100;
    private static final int MAX_FILTERS = 4;

    /** Copies with the same hash, or of another topic, may precede the one that is wanted. */
    private static final int MAX_COPIES = 8;

    private final SharedState view;
    private final StoredMessages stored;
    private final ExplainFeature.Sources sources;
    private final ConsumerActivity activity;
    private final MessageBrowser browser;
    private final LiteInspector lite;

    MessageInspector(RingServices ring, ExplainFeature.Sources sources) {
        this.sources = sources;
        view = ring.view();
        lite = new LiteInspector(ring, sources);
        stored = ring.stored();
        activity = ring.traffic().consumers();
        browser = new MessageBrowser(ring.identity().ringName(), ring.group().log(), view, stored);
    }

    MessageFacts facts(MessageFacts.Query query, Visibility visibility) {
        ByteBuffer asked = browser.require(query.topic(), query.position());
        ByteBuffer bytes = isQueued(query.topic(), asked)
                ? asked
                : delivered(query.topic(), asked).orElse(asked);
        WireMessage message = MessageLayout.read(bytes.duplicate());
        boolean queued = isQueued(query.topic(), bytes);
        Set<String> groups = new TreeSet<>();
        if (queued) {
            groups.addAll(view.groupsConsuming(message.topic()));
            groups.addAll(sources.membership().consumers().subscribing(message.topic()));
        }
        groups.removeIf(group -> !RingInventory.isUserGroup(group)
                || !visibility.group(group)
                || !(query.consumerGroup().isEmpty() || group.equals(query.consumerGroup())));
        MessageCounts counts = sources.counts().get();
        return new MessageFacts(
                browser.withoutBody(message),
                SysFlags.transaction(message.sysFlag()) == SysFlags.TRANSACTION_COMMIT,
                queued,
                groups.stream()
                        .limit(MAX_GROUPS)
                        .map(group -> state(group, message, bytes, counts))
                        .map(state -> visibility.topicsOf(state.group()) ? state : withoutClient(state))
                        .toList(),
                groups.size());
    }

    private static GroupState withoutClient(GroupState state) {
        return new GroupState(state.group(), state.state(), state.basis(), state.failures(), null, state.handled());
    }

    private boolean isQueued(String topic, ByteBuffer bytes) {
        WireMessage message = MessageLayout.read(bytes.duplicate());
        return message.topic().equals(topic)
                && view.read(topic, message.queueId(), message.queueOffset(), 1).stream()
                        .anyMatch(entry -> entry.physicalOffset() == message.physicalOffset());
    }

    /** Returns the copy of a timed message that its consumers receive, if it has become due. */
    private Optional<ByteBuffer> delivered(String topic, ByteBuffer original) {
        return laterWithSameId(topic, MessageLayout.read(original.duplicate()))
                .filter(copy -> isQueued(topic, copy))
                .reduce((newer, older) -> older);
    }

    /** Returns the newest messages of a topic that have the id of an earlier one. */
    private Stream<ByteBuffer> laterWithSameId(String topic, WireMessage original) {
        String id = MessageProperties.find(original.properties(), PropertyNames.UNIQ_KEY);
        if (id == null || view.usedQueues(topic).length == 0) {
            return Stream.empty();
        }
        return view.messagesWithKey(topic, id, 0, Long.MAX_VALUE, Long.MAX_VALUE, MAX_COPIES).stream()
                .filter(found -> found.physicalOffset() > original.physicalOffset())
                .map(found -> stored.at(found.physicalOffset()))
                .filter(Objects::nonNull)
                .filter(copy -> MessageLayout.topic(copy, 0).equals(topic)
                        && id.equals(
                                MessageProperties.find(MessageLayout.properties(copy, 0), PropertyNames.UNIQ_KEY)));
    }

    /** A message that was sent twice has one id, but each of its retries names the position of its own original. */
    private static boolean isCopyOf(WireMessage original, WireMessage copy) {
        String topic = MessageProperties.find(copy.properties(), PropertyNames.RETRY_TOPIC);
        String origin = MessageProperties.find(copy.properties(), PropertyNames.ORIGIN_MESSAGE_ID);
        if (topic != null && !topic.equals(original.topic())) {
            return false;
        }
        // Some clients name the id instead.
        return origin == null
                || !origin.matches("[0-9A-F]{32}|[0-9A-F]{56}")
                || origin.equals(MessageProperties.find(copy.properties(), PropertyNames.UNIQ_KEY))
                || origin.endsWith(String.format("%016X", original.physicalOffset()));
    }

    /** Returns the newest retry or dead letter of a message that no reset has discarded. */
    private Optional<WireMessage> newestCopy(String group, WireMessage message, MessageCounts counts) {
        Stream<WireMessage> queued = Stream.of(
                        TopicNames.deadLetter(group),
                        TopicNames.retry(group),
                        TopicNames.popRetry(group, message.topic()))
                .flatMap(
                        topic -> laterWithSameId(topic, message)
                                .map(MessageLayout::read)
                                .filter(copy -> isCopyOf(message, copy))
                                .findFirst()
                                .stream());
        Stream<WireMessage> delayed = counts.delayedRetries(group)
                .filter(retry -> retry.origin() == message.physicalOffset()
                        && retry.topic().equals(message.topic()))
                .limit(MAX_COPIES)
                .map(retry -> stored.at(retry.physicalOffset()))
                .filter(Objects::nonNull)
                .map(MessageLayout::read);
        FencedRetries fenced = new FencedRetries(view, stored);
        return Stream.concat(queued, delayed)
                .filter(copy -> !fenced.isDiscarded(copy))
                .max(Comparator.comparingLong(WireMessage::physicalOffset));
    }

    /** The offset of a group may still be before a message that it has sent back, so only a pop outweighs a copy. */
    private GroupState state(String group, WireMessage message, ByteBuffer bytes, MessageCounts counts) {
        GroupState original = Objects.requireNonNullElseGet(
                lite.state(group, message),
                () -> inQueue(group, message.topic(), message.queueId(), message.queueOffset(), 0));
        if (original.state() == State.IN_FLIGHT && original.basis() == Basis.KNOWN) {
            return original;
        }
        return newestCopy(group, message, counts)
                .map(copy -> ofCopy(group, copy))
                .orElseGet(() -> isFilteredOut(group, message, bytes, original.state() == State.CONSUMED)
                        ? new GroupState(group, State.FILTERED, Basis.FILTER, 0, null, null)
                        : original);
    }

    private GroupState ofCopy(String group, WireMessage copy) {
        if (TopicNames.isDeadLetter(copy.topic())) {
            boolean handled = new DeadLetterMarks(view, copy.topic(), copy.queueId()).isHandled(copy.queueOffset());
            return new GroupState(group, State.DEAD_LETTER, Basis.KNOWN, copy.reconsumeTimes(), null, handled);
        }
        GroupState retry = copy.topic().equals(SystemTopics.SCHEDULE)
                ? null
                : inQueue(group, copy.topic(), copy.queueId(), copy.queueOffset(), copy.reconsumeTimes());
        return retry == null || retry.state() == State.WAITING
                ? new GroupState(group, State.RETRYING, Basis.KNOWN, copy.reconsumeTimes(), null, null)
                : retry;
    }

    private GroupState inQueue(String group, String topic, int queueId, long offset, int failures) {
        InFlight popped = sources.pops().inFlight(new GroupQueue(group, topic, queueId), offset);
        if (popped != null) {
            String client = popped.holder().isEmpty()
                    ? nameOf(group, activity.receiverOf(group, topic, queueId, offset))
                    : popped.holder();
            return new GroupState(group, State.IN_FLIGHT, Basis.KNOWN, failures + popped.deliveries(), client, null);
        }
        if ((view.isNewGroup(group, topic) && activity.pullerOf(group, topic, queueId, offset) == null)
                || sources.membership().consumers().isBroadcasting(group)) {
            return new GroupState(group, State.UNKNOWN, Basis.KNOWN, failures, null, null);
        }
        PopProgress pops = view.popProgress(group, topic, queueId);
        if (offset < Math.max(view.nextOffset(group, topic, queueId), pops == null ? 0 : pops.endOffset())) {
            return new GroupState(group, State.CONSUMED, Basis.OFFSET, failures, null, null);
        }
        String puller = isBehindBlocker(group, topic, queueId, offset)
                ? null
                : activity.pullerOf(group, topic, queueId, offset);
        return new GroupState(
                group,
                puller == null ? State.WAITING : State.IN_FLIGHT,
                Basis.OFFSET,
                failures,
                nameOf(group, puller),
                null);
    }

    /** An ordered consumer pulls ahead, but its listener gets nothing behind a message at which the queue stands still. */
    private boolean isBehindBlocker(String group, String topic, int queueId, long offset) {
        if (sources.locks().lock(group, topic, queueId) == null
                || activity.stillMs(group, topic, queueId, Long.MAX_VALUE) < GroupFacts.BEHIND_MS) {
            return false;
        }
        long next = sources.nextMessages().get().ifAtHand(group, topic, view.lag(group, topic, queueId));
        return next != NextMessages.UNKNOWN && next < offset;
    }

    private @Nullable String nameOf(String group, @Nullable String address) {
        Reader reader = address == null ? null : activity.reader(address);
        return sources.membership().consumers().members(group).values().stream()
                .filter(member -> member.endpoint().hostAndPort().equals(address))
                .map(GroupMember::clientId)
                .findFirst()
                .orElse(reader == null || reader.id() == null ? address : reader.id());
    }

    /** Members may disagree. A message that the group has passed is then taken to have met the one that rejects it. */
    private boolean isFilteredOut(String group, WireMessage message, ByteBuffer bytes, boolean isPassed) {
        String tag = MessageProperties.find(message.properties(), PropertyNames.TAGS);
        Set<List<String>> expressions = new HashSet<>();
        List<Boolean> matches = sources.membership().consumers().memberships(group).stream()
                .map(Membership::profile)
                .filter(Objects::nonNull)
                .map(profile -> profile.subscriptions().get(message.topic()))
                .filter(subscription -> subscription != null
                        && expressions.add(List.of(subscription.expressionType(), subscription.expression())))
                .limit(MAX_FILTERS)
                .map(subscription -> MessageSamples.compile(sources.filters(), subscription))
                .filter(Objects::nonNull)
                .map(filter -> filter.mayMatch(tag == null ? 0 : tag.hashCode())
                        && (!filter.readsMessages() || filter.matches(bytes, bytes.position())))
                .toList();
        return matches.contains(false) && (isPassed || !matches.contains(true));
    }
}
