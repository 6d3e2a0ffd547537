package io.ringmq.broker.inspect;

import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.filter.MessageFilter;
import io.ringmq.broker.group.ConsumerProfile;
import io.ringmq.broker.group.GroupMember;
import io.ringmq.broker.group.Subscription;
import io.ringmq.broker.message.StoredMessages;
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
import io.ringmq.server.explain.GroupFacts.Reader;
import io.ringmq.server.explain.MessageFacts;
import io.ringmq.server.explain.MessageFacts.Basis;
import io.ringmq.server.explain.MessageFacts.GroupState;
import io.ringmq.server.explain.MessageFacts.State;
import java.nio.ByteBuffer;
import java.util.Comparator;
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

    /** The number of delayed copies that are examined. Each group leaves one for each of its retries. */
    private static final int MAX_DELAYED = 64;

    /** Copies with the same hash, or of another topic, may precede the one that is wanted. */
    private static final int MAX_COPIES = 3;

    private final SharedState view;
    private final StoredMessages stored;
    private final ExplainFeature.Sources sources;
    private final ConsumerActivity activity;
    private final MessageBrowser browser;

    MessageInspector(RingServices ring, ExplainFeature.Sources sources) {
        this.sources = sources;
        view = ring.view();
        stored = ring.stored();
        activity = ring.traffic().consumers();
        browser = new MessageBrowser(ring.identity().ringName(), ring.group().log(), view, stored);
    }

    MessageFacts facts(MessageFacts.Query query, Visibility visibility) {
        ByteBuffer bytes = browser.require(query.topic(), query.position());
        WireMessage message = MessageLayout.read(bytes.duplicate());
        boolean queued = message.topic().equals(query.topic())
                && view.read(message.topic(), message.queueId(), message.queueOffset(), 1).stream()
                        .anyMatch(entry -> entry.physicalOffset() == query.position());
        Set<String> groups = new TreeSet<>();
        if (queued) {
            groups.addAll(view.groupsConsuming(message.topic()));
            groups.addAll(sources.membership().consumers().subscribing(message.topic()));
        }
        groups.removeIf(group -> !RingInventory.isUserGroup(group)
                || !visibility.group(group)
                || !(query.consumerGroup().isEmpty() || group.equals(query.consumerGroup())));
        List<Copy> delayed = groups.isEmpty()
                ? List.of()
                : copies(SystemTopics.SCHEDULE, message, MAX_DELAYED).toList();
        return new MessageFacts(
                browser.withoutBody(message),
                SysFlags.transaction(message.sysFlag()) == SysFlags.TRANSACTION_COMMIT,
                queued,
                groups.stream()
                        .limit(MAX_GROUPS)
                        .map(group -> state(group, message, bytes, delayed))
                        .toList(),
                groups.size());
    }

    /** A retry or dead letter of a message. Its body is not kept. */
    private record Copy(String topic, String destination, int queueId, long offset, long position, int failures) {}

    /** Returns the later copies of a message in a topic, newest first. */
    private Stream<Copy> copies(String topic, WireMessage original, int max) {
        String id = MessageProperties.find(original.properties(), PropertyNames.UNIQ_KEY);
        if (id == null || view.usedQueues(topic).length == 0) {
            return Stream.empty();
        }
        return view.messagesWithKey(topic, id, 0, Long.MAX_VALUE, Long.MAX_VALUE, max).stream()
                .filter(found -> found.physicalOffset() > original.physicalOffset())
                .map(found -> stored.at(found.physicalOffset()))
                .filter(Objects::nonNull)
                .map(MessageLayout::read)
                .filter(copy -> copy.topic().equals(topic) && isCopyOf(original, id, copy.properties()))
                .map(copy -> new Copy(
                        topic,
                        MessageBrowser.destination(copy),
                        copy.queueId(),
                        copy.queueOffset(),
                        copy.physicalOffset(),
                        copy.reconsumeTimes()));
    }

    private static boolean isCopyOf(WireMessage original, String id, String properties) {
        String topic = MessageProperties.find(properties, PropertyNames.RETRY_TOPIC);
        return id.equals(MessageProperties.find(properties, PropertyNames.UNIQ_KEY))
                && (topic == null || topic.equals(original.topic()));
    }

    private GroupState state(String group, WireMessage message, ByteBuffer bytes, List<Copy> delayed) {
        GroupState original = inQueue(group, message.topic(), message.queueId(), message.queueOffset(), 0);
        Optional<Copy> newest = Stream.concat(
                        Stream.of(
                                        TopicNames.deadLetter(group),
                                        TopicNames.retry(group),
                                        TopicNames.popRetry(group, message.topic()))
                                .flatMap(topic ->
                                        copies(topic, message, MAX_COPIES).limit(1)),
                        delayed.stream().filter(copy -> copy.destination.equals(TopicNames.retry(group))))
                .max(Comparator.comparingLong(Copy::position));
        // After a reset the original is delivered again, whatever became of its copies. A stock consumer commits some
        // seconds after it has sent a message back.
        if (newest.isPresent() && original.state() != State.WAITING) {
            return ofCopy(group, newest.get());
        }
        boolean isPopped = original.state() == State.IN_FLIGHT && original.basis() == Basis.KNOWN;
        return !isPopped && isFilteredOut(group, message, bytes)
                ? new GroupState(group, State.FILTERED, Basis.FILTER, 0, null, null)
                : original;
    }

    private GroupState ofCopy(String group, Copy copy) {
        if (TopicNames.isDeadLetter(copy.topic)) {
            boolean handled = new DeadLetterMarks(view, copy.topic, copy.queueId).isHandled(copy.offset);
            return new GroupState(group, State.DEAD_LETTER, Basis.KNOWN, copy.failures, null, handled);
        }
        GroupState retry = copy.topic.equals(SystemTopics.SCHEDULE)
                ? null
                : inQueue(group, copy.topic, copy.queueId, copy.offset, copy.failures);
        return retry == null || retry.state() == State.WAITING
                ? new GroupState(group, State.RETRYING, Basis.KNOWN, copy.failures, null, null)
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
        String puller = activity.pullerOf(group, topic, queueId, offset);
        return new GroupState(
                group,
                puller == null ? State.WAITING : State.IN_FLIGHT,
                Basis.OFFSET,
                failures,
                nameOf(group, puller),
                null);
    }

    private @Nullable String nameOf(String group, @Nullable String address) {
        Reader reader = address == null ? null : activity.reader(address);
        return sources.membership().consumers().members(group).values().stream()
                .filter(member -> member.endpoint().hostAndPort().equals(address))
                .map(GroupMember::clientId)
                .findFirst()
                .orElse(reader == null || reader.id() == null ? address : reader.id());
    }

    private boolean isFilteredOut(String group, WireMessage message, ByteBuffer bytes) {
        ConsumerProfile profile = sources.membership().consumers().profile(group);
        Subscription subscription =
                profile == null ? null : profile.subscriptions().get(message.topic());
        MessageFilter filter = subscription == null ? null : MessageSamples.compile(sources.filters(), subscription);
        String tag = MessageProperties.find(message.properties(), PropertyNames.TAGS);
        return filter != null
                && !(filter.mayMatch(tag == null ? 0 : tag.hashCode())
                        && (!filter.readsMessages() || filter.matches(bytes, bytes.position())));
    }
}
