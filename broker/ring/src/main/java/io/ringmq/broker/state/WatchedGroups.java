package io.ringmq.broker.state;

import io.ringmq.remoting.cluster.RingFlags;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The groups whose retry topics have watch queues in their routes (docs/adr/0076). They are replicated, so that a new leader's first
 * registration keeps those queues. A mark is stored in META under {@code watch/GROUP}, in the layout of WATCH_GROUP, and ends with the retry
 * topic. Any thread may read.
 */
public final class WatchedGroups implements StatePart {
    private static final String PREFIX = "watch/";

    private final CatalogView catalog;
    private final Map<String, Integer> members = new ConcurrentHashMap<>();
    private volatile Consumer<String> listener = topic -> {};

    /**
     * The record WATCH_GROUP: version 1, group text, members 4.
     *
     * @param members the number of members for which the watch queues must suffice: a power of two, or 0 for no watch queues
     */
    public record Mark(String group, int members) implements StateCommand {
        @Override
        public byte type() {
            return RecordType.WATCH_GROUP;
        }

        @Override
        public void write(PayloadWriter out) {
            out.putText(group).putInt(members);
        }

        static Mark decode(ByteBuffer payload) {
            return PayloadReader.readVersioned("WATCH_GROUP", payload, in -> new Mark(in.getText(), in.getInt()));
        }
    }

    private WatchedGroups(CatalogView catalog) {
        this.catalog = catalog;
    }

    /** Loads the marks as of {@link StateStore#appliedIndex()}. */
    public static WatchedGroups load(StateStore store, CatalogView catalog) {
        WatchedGroups groups = new WatchedGroups(catalog);
        store.scan(Family.META, KeyRange.prefix(key("")), StateStore.Direction.ASCENDING, (key, value) -> {
            Mark mark = Mark.decode(ByteBuffer.wrap(value));
            groups.members.put(mark.group, mark.members);
            return true;
        });
        return groups;
    }

    private static byte[] key(String group) {
        return StateKeys.name(PREFIX + group);
    }

    /** Sets who is told, on the apply thread, of each retry topic whose flags have changed. */
    public void onChange(Consumer<String> newListener) {
        listener = newListener;
    }

    @Override
    public Set<Byte> recordTypes() {
        return Set.of(RecordType.WATCH_GROUP);
    }

    @Override
    public ApplyResult apply(StateBatch batch, AppliedRecord record) {
        Mark mark = Mark.decode(record.payload());
        String topic = TopicNames.retry(mark.group);
        if (catalog.topic(topic) == null) {
            return new ApplyResult.Skipped();
        }
        if (mark.members == 0) {
            topicDeleted(batch, topic);
        } else {
            members.put(mark.group, mark.members);
            batch.put(Family.META, key(mark.group), mark.encode().array());
        }
        listener.accept(topic);
        return new ApplyResult.Applied(true);
    }

    @Override
    public void topicDeleted(StateBatch batch, String topic) {
        if (TopicNames.isRetry(topic) && members.remove(groupOf(topic)) != null) {
            batch.delete(Family.META, key(groupOf(topic)));
        }
    }

    private static String groupOf(String retryTopic) {
        return retryTopic.substring(TopicNames.RETRY_PREFIX.length());
    }

    /** Returns a live view of the groups that have watch queues. */
    public Set<String> groups() {
        return Collections.unmodifiableSet(members.keySet());
    }

    /** See {@link Mark#members}. */
    public int members(String group) {
        return members.getOrDefault(group, 0);
    }

    /** Returns the {@link RingFlags#WATCH} bits with which the ring registers a topic. */
    public int flags(String topic) {
        return TopicNames.isRetry(topic) ? RingFlags.watchFlags(members(groupOf(topic))) : 0;
    }
}
