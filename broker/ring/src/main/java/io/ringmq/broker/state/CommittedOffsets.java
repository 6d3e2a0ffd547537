package io.ringmq.broker.state;

import io.ringmq.remoting.message.GroupNames;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The committed offsets, kept in memory and written through to the store.
 *
 * <p>An operator's reset is <em>pending</em> until the group's consumers have seen it, which one of them shows by
 * committing exactly that offset. Other commits in the meantime reflect the old position and are ignored.
 */
final class CommittedOffsets implements OffsetView {

    private static final long NONE = QueueOffsets.NONE;

    /** The first deletions of a run look at each group, which is cheaper than indexing every topic of every group. */
    private static final int UNINDEXED_DELETIONS = 8;

    private final Map<String, GroupOffsets> byGroup = new ConcurrentHashMap<>();
    private final DeletionIndex<String> groupsByTopic = new DeletionIndex<>(index ->
            byGroup.forEach((name, group) -> group.byTopic.forEach((topic, offsets) -> index.add(topic, name))));
    private final AtomicLong bytes = new AtomicLong();

    private volatile ResetListener resets = (reset, skips) -> {};

    private final CatalogState catalog;
    private final IdleGroups idle;
    private final Epochs epochs;
    private BiConsumer<StateBatch, String> rewinds = (batch, topic) -> {};
    private int deletionsInRun;

    /** The offsets of one group. There is at least one. */
    private static final class GroupOffsets {
        final Map<String, QueueOffsets> byTopic = new ConcurrentHashMap<>(1);
        volatile long bytes;
    }

    private CommittedOffsets(CatalogState catalog, IdleGroups idle, Epochs epochs) {
        this.epochs = epochs;
        this.idle = idle;
        this.catalog = catalog;
    }

    static CommittedOffsets load(StateStore store, CatalogState catalog, IdleGroups idle, Epochs epochs) {
        CommittedOffsets offsets = new CommittedOffsets(catalog, idle, epochs);
        store.scan(Family.OFFSETS, KeyRange.all(), StateStore.Direction.ASCENDING, (key, value) -> {
            OffsetCommit commit = PayloadReader.readAll(
                    "key of an offset",
                    ByteBuffer.wrap(key),
                    in -> new OffsetCommit(in.getText(), in.getText(), in.getInt(), StateKeys.toLong(value)));
            offsets.putInMemory(commit, StateKeys.isReset(value), StateKeys.epochOf(value));
            return true;
        });
        return offsets;
    }

    /**
     * Stores an offset in memory. Each stored offset has the epoch of its last change, and the highest of them is the
     * epoch of the group's progress in the topic.
     */
    private void putInMemory(OffsetCommit commit, boolean reset, long epoch) {
        GroupOffsets group = byGroup.computeIfAbsent(commit.group(), name -> new GroupOffsets());
        QueueOffsets known = group.byTopic.get(commit.topic());
        QueueOffsets offsets = known == null ? new QueueOffsets() : known;
        if (offsets.put(commit.queueId(), commit.offset(), reset)) {
            count(group, CatalogSizes.OFFSET_BYTES + (group.bytes == 0 ? CatalogSizes.ofConsumer(commit.group()) : 0));
        }
        offsets.epoch = Math.max(offsets.epoch, epoch);
        if (known == null) {
            // Reuse the catalog's string, so that all groups share one copy of the topic name.
            TopicConfig topic = catalog.topic(commit.topic());
            group.byTopic.put(topic == null ? commit.topic() : topic.name(), offsets);
            groupsByTopic.add(commit.topic(), commit.group());
            count(group, CatalogSizes.CONSUMED_TOPIC_BYTES);
        }
    }

    private void count(GroupOffsets group, long delta) {
        long sum = group.bytes + delta;
        Invariant.check(sum >= 0, "removed offsets were counted when they were added");
        group.bytes = sum;
        bytes.addAndGet(delta);
    }

    /** Returns the heap size of all offsets; see {@link CatalogSizes}. */
    long bytes() {
        return bytes.get();
    }

    long bytesOf(String name) {
        GroupOffsets group = byGroup.get(name);
        return group == null ? 0 : group.bytes;
    }

    private Map<String, QueueOffsets> ofGroup(String name) {
        GroupOffsets group = byGroup.get(name);
        return group == null ? Map.of() : group.byTopic;
    }

    private @Nullable QueueOffsets find(String group, String topic) {
        return ofGroup(group).get(topic);
    }

    /** Returns whether a commit is valid: either no reset is pending, or the commit is at the reset's offset. */
    boolean accepts(OffsetCommit commit) {
        long reset = pendingReset(commit.group(), commit.topic(), commit.queueId());
        return reset == NONE || reset == commit.offset();
    }

    /**
     * Sets the offset at which the group's consumers must continue, regardless of their current position.
     *
     * @param isAlone whether the record resets no other queue of the topic
     */
    void reset(StateBatch batch, OffsetCommit commit, boolean isAlone) {
        // A condition in the same entry may have moved the offset already.
        boolean skips = isAlone
                && commit.offset() >= Math.max(1, committedOffset(commit.group(), commit.topic(), commit.queueId()));
        put(batch, commit, true, epochs.next(batch));
        // A group of lite topics may be further than its offset.
        rewinds.accept(batch, commit.topic());
        idle.active(batch, commit.group());
        resets.reset(commit, skips);
    }

    void onReset(ResetListener listener) {
        resets = listener;
    }

    /** Sets the listener for the topics in which a group is reset, moves back, or gets its first offset in a queue. */
    void onRewind(BiConsumer<StateBatch, String> listener) {
        rewinds = listener;
    }

    /** Commits an offset unconditionally. */
    void set(StateBatch batch, OffsetCommit commit) {
        put(batch, commit, false, ownEpoch(commit.group(), commit.topic()));
        idle.active(batch, commit.group());
    }

    /**
     * Turns every offset of the non-system groups into a pending reset, because their consumers may be ahead of a
     * restored ring.
     */
    void resetAllToCommitted(StateBatch batch) {
        for (String group : byGroup.keySet()) {
            if (GroupNames.reasonProgressReadOnly(group) == null) {
                committedOffsets(group)
                        .forEach((queue, offset) -> put(
                                batch,
                                new OffsetCommit(group, queue.topic(), queue.queueId(), offset),
                                true,
                                epochs.incarnation()));
            }
        }
    }

    /**
     * Returns the epoch of a group's progress in a topic. Read it before the offsets, because the apply thread raises
     * it after them.
     */
    long epoch(String group, String topic) {
        return Math.max(epochs.incarnation(), ownEpoch(group, topic));
    }

    private long ownEpoch(String group, String topic) {
        QueueOffsets offsets = find(group, topic);
        return offsets == null ? epochs.ofAbsent(group, topic) : offsets.epoch;
    }

    private void put(StateBatch batch, OffsetCommit commit, boolean reset, long epoch) {
        TopicQueue queue = new TopicQueue(commit.topic(), commit.queueId());
        batch.put(
                Family.OFFSETS,
                StateKeys.ofGroup(commit.group(), queue),
                StateKeys.committedOffset(commit.offset(), reset, epoch));
        long before = committedOffset(commit.group(), commit.topic(), commit.queueId());
        putInMemory(commit, reset, epoch);
        if (before == NONE || commit.offset() < before) {
            rewinds.accept(batch, commit.topic());
        }
    }

    /** Like {@link #groupsConsuming}, on the apply thread. The result must be passed to {@link #deleteTopic}. */
    Set<String> takeConsumers(String topic) {
        if (deletionsInRun++ < UNINDEXED_DELETIONS) {
            return groupsConsuming(topic);
        }
        return groupsByTopic.remove(topic).stream()
                .filter(group -> hasProgress(group, topic))
                .collect(Collectors.toSet());
    }

    void published() {
        groupsByTopic.clear();
        deletionsInRun = 0;
    }

    void deleteTopic(StateBatch batch, String topic, Set<String> consumers) {
        consumers.forEach(name -> {
            GroupOffsets group = Objects.requireNonNull(byGroup.get(name));
            QueueOffsets offsets = group.byTopic.remove(topic);
            if (offsets != null) {
                offsets.forEach((queueId, offset) ->
                        batch.delete(Family.OFFSETS, StateKeys.ofGroup(name, new TopicQueue(topic, queueId))));
                count(group, -CatalogSizes.CONSUMED_TOPIC_BYTES - (long) CatalogSizes.OFFSET_BYTES * offsets.size());
                if (group.byTopic.isEmpty()) {
                    removeGroup(name);
                }
            }
        });
        epochs.topicDeleted(batch, topic);
    }

    /** Deletes the offsets of a group, and returns whether it had any. */
    boolean deleteGroup(StateBatch batch, String group) {
        boolean known = removeGroup(group);
        if (known) {
            batch.deleteRange(Family.OFFSETS, KeyRange.prefix(StateKeys.offsetsOfGroup(group)));
        }
        // Raise the epoch even for an expired group, whose offsets are only recorded on disk.
        epochs.offsetsDeleted(batch, group);
        return known;
    }

    private boolean removeGroup(String name) {
        GroupOffsets group = byGroup.remove(name);
        if (group != null) {
            bytes.addAndGet(-group.bytes);
        }
        return group != null;
    }

    @Override
    public long committedOffset(String group, String topic, int queueId) {
        QueueOffsets offsets = find(group, topic);
        return offsets == null ? NONE : offsets.offset(queueId);
    }

    @Override
    public long pendingReset(String group, String topic, int queueId) {
        QueueOffsets offsets = find(group, topic);
        return offsets == null ? NONE : offsets.pendingReset(queueId);
    }

    @Override
    public boolean hasProgress(String group, String topic) {
        return find(group, topic) != null;
    }

    @Override
    public Set<String> consumedTopics(String group) {
        return Set.copyOf(ofGroup(group).keySet());
    }

    @Override
    public Map<TopicQueue, Long> committedOffsets(String group) {
        Map<TopicQueue, Long> offsets = new HashMap<>();
        forEach(group, offsets::put);
        return offsets;
    }

    @Override
    public Set<String> groupsConsuming(String topic) {
        return byGroup.entrySet().stream()
                .filter(group -> group.getValue().byTopic.containsKey(topic))
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** See {@link CatalogView#formerConsumers}. A retry topic is deleted with its group, which leaves no record of it. */
    List<String> formerConsumers(String topic) {
        String owner = CatalogSizes.chargedGroup(topic);
        boolean ownerMayRun = owner != null
                && GroupNames.reasonProgressReadOnly(owner) == null
                && catalog.topic(topic) == null
                && epochs.mayHaveBeenDeleted(topic);
        return Stream.concat(catalog.formerConsumers(topic).stream(), Stream.ofNullable(ownerMayRun ? owner : null))
                .filter(group -> !DeadLetterMarks.isMarkGroup(group))
                .distinct()
                .toList();
    }

    boolean mayHaveBeenDeleted(String topic) {
        return epochs.mayHaveBeenDeleted(topic);
    }

    Set<String> groups() {
        return Collections.unmodifiableSet(byGroup.keySet());
    }

    void forEach(String group, ObjLongConsumer<TopicQueue> visitor) {
        ofGroup(group)
                .forEach((topic, offsets) ->
                        offsets.forEach((queueId, offset) -> visitor.accept(new TopicQueue(topic, queueId), offset)));
    }
}
