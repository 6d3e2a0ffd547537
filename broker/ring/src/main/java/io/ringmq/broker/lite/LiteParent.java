package io.ringmq.broker.lite;

import io.ringmq.broker.state.KeptMessages;
import io.ringmq.broker.state.PayloadReader;
import io.ringmq.broker.state.PayloadWriter;
import io.ringmq.broker.state.StateCommand;
import io.ringmq.broker.state.Topic;
import io.ringmq.remoting.message.LiteTopics;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A parent topic with its totals and its groups. Only the apply thread modifies it; any thread may read it. The stored
 * form is:
 *
 * <pre>
 *  version 1, last number 8, lite topics 8, messages 8, bytes 8, last change 8, swept change 8
 * </pre>
 */
public final class LiteParent {
    private final Topic topic;

    /** The groups that are bound to this parent, by number. */
    final Map<Long, LiteGroup> groups = new ConcurrentHashMap<>();

    /** Those that receive from every lite topic, in the order of their numbers. */
    volatile List<LiteGroup> wildcards = List.of();

    volatile long names;
    volatile long messages;
    volatile long bytes;

    /** The number of the last change to a group that concerns every row. */
    volatile long lastChange;

    /** The last change whose run the store has written, so that a sweep finds every row from before it. */
    volatile long publishedChange;

    /** The number of the last change that a sweep has carried to every row. */
    volatile long sweptChange;

    /** The ring times before which this node, as the leader, begins no {@link KeepWalk} for either purpose. They are not replicated. */
    volatile long nextKeepMs;

    volatile long nextRemovalMs;

    private long lastNumber;

    LiteParent(Topic topic) {
        this.topic = topic;
    }

    /** Returns the topic's id, which a recreated topic does not share. */
    public int id() {
        return topic.id();
    }

    public String name() {
        return topic.config().name();
    }

    Topic topic() {
        return topic;
    }

    @Nullable
    KeptMessages kept() {
        return topic.kept();
    }

    /** Returns the number of lite topics that have messages. */
    public long names() {
        return names;
    }

    /** Returns the number of subscriptions in all groups. */
    public long subscriptions() {
        return groups.values().stream().mapToLong(group -> group.subscriptions).sum();
    }

    /** Returns 0 if its lite topics do not expire. */
    int expirationMinutes() {
        return Math.max(0, LiteTopics.expirationMinutes(topic.config().attributes()));
    }

    /** Returns a number for a group, a subscriber, an epoch or a turn. Numbers ascend from 1. */
    long nextNumber() {
        return ++lastNumber;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the apply thread writes
    void add(long moreNames, long moreMessages, long moreBytes) {
        names += moreNames;
        messages += moreMessages;
        bytes += moreBytes;
    }

    /** Returns whether a change to a group has yet to reach some rows. */
    boolean awaitsSweep() {
        return lastChange > sweptChange;
    }

    void swept(long change) {
        if (change > sweptChange) {
            sweptChange = change;
        }
    }

    void groupsChanged() {
        wildcards = groups.values().stream()
                .filter(group -> group.settings().isWildcard())
                .sorted(Comparator.comparingLong(LiteGroup::number))
                .toList();
    }

    byte[] encode() {
        return new PayloadWriter()
                .putByte(StateCommand.VERSION)
                .putLong(lastNumber)
                .putLong(names)
                .putLong(messages)
                .putLong(bytes)
                .putLong(lastChange)
                .putLong(sweptChange)
                .toBytes();
    }

    static LiteParent decode(Topic topic, byte[] value) {
        return PayloadReader.readVersioned("a parent of lite topics", ByteBuffer.wrap(value), in -> {
            LiteParent parent = new LiteParent(topic);
            parent.lastNumber = in.getLong();
            parent.names = in.getLong();
            parent.messages = in.getLong();
            parent.bytes = in.getLong();
            parent.lastChange = in.getLong();
            parent.publishedChange = parent.lastChange;
            parent.sweptChange = in.getLong();
            return parent;
        });
    }
}
