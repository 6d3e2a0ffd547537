package io.ringmq.broker.state;

import io.ringmq.broker.state.ApplyResult.AppendedMessage;
import io.ringmq.broker.state.ApplyResult.Reason;
import io.ringmq.broker.state.ApplyResult.Rejected;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.store.key.KeyHash;
import io.ringmq.store.key.KeyIndex;
import io.ringmq.store.key.KeyPosition;
import io.ringmq.store.key.KeyQuery;
import io.ringmq.store.queue.Boundary;
import io.ringmq.store.queue.IndexedMessage;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.RecordReader;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state that all features build on: topics and groups, queues and their messages, committed offsets, and the key
 * index.
 *
 * <p>Any thread may call the methods of {@link RingView}. Topics, groups and offsets are readable as soon as they are
 * applied, and messages at the end of their run. The other methods are for the parts of the state, on the apply thread.
 */
public final class SharedState implements RingView {

    private final StateStore store;
    private final FeatureLevel level;
    private final RingTime time;
    private final CatalogState catalog;
    private final QueueStore queues;
    private final CommittedOffsets offsets;
    private final RingHistory history;
    private final IdleGroups idle;
    private final ExpiredProgress expired;
    private final RetryFences fences;
    private final CatalogSizes sizes;
    private final KeyIndex keys;
    private final ArchiveState archive;
    private final RetentionState retention;
    private final LocalPacks packs;
    private volatile LongSupplier logStart = () -> 0;
    private volatile PopProgress.Source pops = (group, topic, queueId) -> null;
    private volatile ConsumptionListener consumption = ConsumptionListener.NONE;

    private Compaction compaction = (batch, topic, message, payload, appended) -> {
        throw new IllegalStateException("no part of the state keeps the rows of compacted topics");
    };

    private Compaction liteTopics = (batch, topic, message, payload, appended) -> {};
    private volatile LiteProgress.Source liteProgress = (group, topic) -> null;
    private Compaction delayed = (batch, topic, message, payload, appended) -> {};

    private SharedState(StateStore store) {
        this.store = store;
        this.level = FeatureLevel.load(store);
        this.time = RingTime.load(store);
        this.catalog = CatalogState.load(store);
        this.archive = new ArchiveState(store, catalog, time);
        this.packs = LocalPacks.load(store);
        this.queues = QueueStore.load(store, catalog, archive.index(), packs);
        this.retention = new RetentionState(store, catalog, queues, archive, level, time);
        this.idle = IdleGroups.load(store);
        Epochs epochs = new Epochs(store, level);
        this.offsets = CommittedOffsets.load(store, catalog, idle, epochs);
        offsets.onRewind(retention::changed);
        this.history = new RingHistory(store, this, epochs);
        this.expired = new ExpiredProgress(store);
        this.fences = RetryFences.load(store);
        this.sizes = new CatalogSizes(catalog, offsets);
        this.keys = KeyIndex.load(store);
    }

    /** Loads the state as of {@link StateStore#appliedIndex()}. */
    public static SharedState load(StateStore store) {
        return new SharedState(store);
    }

    public FeatureLevel level() {
        return level;
    }

    public RingHistory history() {
        return history;
    }

    public RingTime time() {
        return time;
    }

    CatalogState catalog() {
        return catalog;
    }

    public ArchiveState archive() {
        return archive;
    }

    public RetentionState retention() {
        return retention;
    }

    @Override
    public LocalPacks packs() {
        return packs;
    }

    @Override
    public @Nullable KeptMessages kept(String topicName, int queueId) {
        Topic topic = catalog.find(topicName);
        return topic == null ? null : topic.kept(queueId);
    }

    public QueueStore queues() {
        return queues;
    }

    CommittedOffsets offsets() {
        return offsets;
    }

    public ExpiredProgress expired() {
        return expired;
    }

    RetryFences fences() {
        return fences;
    }

    @Override
    public List<RetryFences.PlacedFence> retryFences(String group) {
        return fences.of(group);
    }

    /** Sets the source of pop progress. Must be called before any read. */
    public void setPopSource(PopProgress.Source source) {
        pops = source;
    }

    /** Returns a group's pop progress, or null if it has not popped from the queue. Thread-safe. */
    public @Nullable PopProgress popProgress(String group, String topic, int queueId) {
        return pops.find(group, topic, queueId);
    }

    /** Sets the part that indexes the messages of parent topics. Must be called before anything is applied. */
    public void setLiteTopics(Compaction index, LiteProgress.Source progress) {
        liteTopics = index;
        liteProgress = progress;
    }

    /** See {@link LiteProgress.Source#find}. Thread-safe. */
    public @Nullable LiteProgress liteProgress(String group, String topic) {
        return liteProgress.find(group, topic);
    }

    /** Sets the listener for commits and acknowledgements. */
    public void onConsumption(ConsumptionListener listener) {
        consumption = listener;
    }

    public ConsumptionListener consumption() {
        return consumption;
    }

    /** Returns the number of rows in a compacted queue, including tombstones. Thread-safe. */
    public long rowCount(String topic, int queueId) {
        return queues.rowCount(topic, queueId);
    }

    /** Returns the names that an expired group, of which the state has only a hash, may be recognized by. Some are repeated. */
    public Stream<String> namesOfExpiredGroups() {
        return Stream.of(
                        groupsWithOffsets().stream(),
                        groups().stream().map(GroupConfig::name),
                        topics().stream()
                                .map(TopicConfig::name)
                                .filter(TopicNames::isRetry)
                                .map(TopicNames::groupOfRetry),
                        expired().recentNames().stream())
                .flatMap(names -> names);
    }

    public IdleGroups idleGroups() {
        return idle;
    }

    /** Returns the heap usage of topics, groups and offsets. */
    public CatalogSizes sizes() {
        return sizes;
    }

    /** Sets the listener that the apply thread calls for each offset reset. */
    public void onReset(ResetListener listener) {
        offsets.onReset(listener);
    }

    /** Sets the part that keeps the rows of compacted topics. Must be called before anything is applied. */
    public void setCompaction(Compaction rows) {
        compaction = rows;
    }

    /** Sets the listener for delayed messages, which may become rows. Call it before anything is applied. */
    public void onDelayed(Compaction listener) {
        delayed = listener;
    }

    /** Adds a listener for new topics and groups. */
    public void watch(CatalogWatcher watcher) {
        catalog.watch(watcher);
    }

    /** Returns the topic with this name, or null if there is none. */
    public @Nullable Topic find(String topic) {
        return catalog.find(topic);
    }

    /** Returns whether a topic has a queue. A queue that had messages before the topic was shrunk still counts. */
    public boolean hasQueue(String topicName, int queueId) {
        Topic topic = catalog.find(topicName);
        return topic != null && topic.hasQueue(queueId);
    }

    /** Returns why a message cannot be appended to its queue, or null if it can. */
    public @Nullable Rejected refusal(StoredMessageFields message) {
        Topic topic = catalog.find(message.topic());
        return topic == null ? unknownTopic(message.topic()) : topic.refusal(message);
    }

    /** Returns the result of a record whose topic does not exist. */
    public static Rejected unknownTopic(String topic) {
        return new Rejected(Reason.UNKNOWN_TOPIC, "topic " + topic + " does not exist");
    }

    /**
     * Appends a message to its queue and indexes its keys. In a compacted topic, it replaces the row of its key.
     *
     * @param topic the message's topic; null if it does not exist
     * @param payload the message in wire layout
     */
    public ApplyResult append(
            StateBatch batch,
            @Nullable Topic topic,
            StoredMessageFields message,
            ByteBuffer payload,
            long physicalOffset) {
        Rejected refusal = topic == null ? null : topic.refusal(message);
        if (topic == null || refusal != null) {
            return refusal == null ? unknownTopic(message.topic()) : refusal;
        }
        int sizeBytes = payload.remaining();
        boolean isDelayed = message.topic().equals(SystemTopics.SCHEDULE);
        // In the schedule topic the index holds the time of delivery in place of the tag's hash.
        long tagHash =
                isDelayed ? DueTimes.of(message, payload) : message.properties().tagHash();
        IndexedMessage indexed = new IndexedMessage(physicalOffset, sizeBytes, tagHash, message.storeTimestampMs());
        long queueOffset = queues.append(topic.queue(message.queueId()), indexed);
        message.properties()
                .forEachKey(topic.keySeed(), hash -> keys.add(hash, physicalOffset, message.storeTimestampMs()));
        AppendedMessage appended = new AppendedMessage(queueOffset, physicalOffset, sizeBytes);
        if (topic.compacted()) {
            compaction.appended(batch, topic, message, payload, appended);
        } else if (topic.isParent()) {
            liteTopics.appended(batch, topic, message, payload, appended);
        } else if (isDelayed) {
            delayed.appended(batch, topic, message, payload, appended);
        }
        return appended;
    }

    /**
     * Returns whether a message guarded by this record targets a queue that was removed after the proposal. The record
     * must then not take effect, so that the message keeps waiting and is proposed again for an existing queue. A
     * message is dropped, however, if its topic was deleted or, under {@link OldRule#TOPICS_WITHOUT_QUEUES_ARE_TARGETS}, has no queues left.
     *
     * @param guardedRecords the number of following records that depend on this one
     */
    public boolean targetsRemovedQueue(AppliedRecord record, int guardedRecords) {
        RecordReader ahead = record.lookAhead();
        for (int left = guardedRecords; left > 0 && ahead.next(); left--) {
            if (ahead.type() == RecordType.MESSAGE && targetsRemovedQueue(StoredMessageFields.read(ahead.payload()))) {
                return true;
            }
        }
        return false;
    }

    private boolean targetsRemovedQueue(@Nullable StoredMessageFields message) {
        Topic topic = message == null ? null : catalog.find(message.topic());
        return message != null
                && topic != null
                && (topic.config().queues() > 0 || !OldRule.TOPICS_WITHOUT_QUEUES_ARE_TARGETS.holdsAt(featureLevel()))
                && !topic.hasQueue(message.queueId());
    }

    /** Commits an offset on behalf of a feature, without calling {@link StatePart#offsetCommitted}. */
    public void commitOffset(StateBatch batch, OffsetCommit commit) {
        offsets.set(batch, commit);
    }

    void endOfEntry(StateBatch batch) {
        queues.endOfEntry(batch, retention.isActive());
        keys.endOfEntry(batch);
    }

    void publish(ApplyListener listener) {
        expired.published();
        queues.publish(listener);
        catalog.publish(listener);
    }

    /** Sets the source of the log's first physical offset on this node, which may increase at any time. */
    public void setLogStart(LongSupplier logStart) {
        this.logStart = logStart;
        queues.setLogStart(logStart);
    }

    /** Sets the clock with which searches by time recognize future store times. {@code apply} never reads it. */
    public void setSearchClock(Clock clock) {
        queues.setSearchClock(clock);
    }

    /**
     * Deletes the index entries of messages that this replica has deleted. This only frees space, and changes no query
     * result. One thread may call it concurrently with the apply thread.
     *
     * @return the number of messages whose entries were deleted
     */
    public long trimIndex() {
        keys.trim(packs.firstPosition(logStart.getAsLong()));
        return queues.trim();
    }

    /** Takes a step of {@link KeyIndex#merge} on the thread that trims, unless this node may yet return to release 0.4.0. */
    public boolean mergeKeys() {
        return featureLevel() >= FeatureLevel.LEVEL_6 && keys.merge();
    }

    /** Like {@link #trimIndex}, for the keys of the messages in a range of physical offsets that have not been moved into a pack. */
    public void trimKeys(long fromPosition, long toPosition, LongPredicate isMoved) {
        keys.trim(fromPosition, toPosition, isMoved);
    }

    /** Returns whether replicas that have applied the same log have the same value for a store key. */
    public static boolean isSameEverywhere(Family family, byte[] key) {
        return family != Family.META || !(FormerConsumers.owns(key) || LocalPacks.owns(key));
    }

    @Override
    public long appliedIndex() {
        return store.appliedIndex();
    }

    @Override
    public int featureLevel() {
        return level.level();
    }

    @Override
    public @Nullable TopicConfig topic(String name) {
        return catalog.topic(name);
    }

    @Override
    public Collection<TopicConfig> topics() {
        return catalog.topics();
    }

    @Override
    public Map<String, String> changedSettings() {
        return catalog.changedSettings();
    }

    @Override
    public List<String> formerConsumers(String topic) {
        return offsets.formerConsumers(topic);
    }

    /** Returns whether a topic of this name may have been deleted since the end of {@link OldRule#NO_EPOCHS}. */
    public boolean mayHaveBeenDeleted(String topic) {
        return offsets.mayHaveBeenDeleted(topic);
    }

    @Override
    public long topicVersion() {
        return catalog.topicVersion();
    }

    @Override
    public @Nullable GroupConfig group(String name) {
        return catalog.group(name);
    }

    @Override
    public Collection<GroupConfig> groups() {
        return catalog.groups();
    }

    @Override
    public @Nullable LeaderAddress leaderAddress() {
        return catalog.leaderAddress();
    }

    @Override
    public long minOffset(String topic, int queueId) {
        return queues.minOffset(topic, queueId);
    }

    @Override
    public long firstReadable(String topic, int queueId, long offset) {
        return queues.firstReadable(topic, queueId, offset);
    }

    @Override
    public OptionalLong storeTimeMs(String topic, int queueId, long offset) {
        OptionalLong timeMs = queues.storeTimeMs(topic, queueId, offset);
        KeptMessages kept = timeMs.isPresent() ? null : kept(topic, queueId);
        return kept == null
                ? timeMs
                : kept.read(offset, 1).stream()
                        .mapToLong(QueueEntry::storeTimestampMs)
                        .findFirst();
    }

    @Override
    public long maxOffset(String topic, int queueId) {
        return queues.maxOffset(topic, queueId);
    }

    @Override
    public int[] usedQueues(String topic) {
        return queues.usedQueues(topic);
    }

    @Override
    public List<QueueEntry> read(String topic, int queueId, long fromOffset, int maxEntries) {
        return queues.read(topic, queueId, fromOffset, maxEntries);
    }

    @Override
    public long offsetByTimestamp(String topic, int queueId, long timestampMs, Boundary boundary) {
        return queues.offsetByTimestamp(topic, queueId, timestampMs, boundary);
    }

    /** Returns the offset after the messages of a queue that precede a log position. Thread-safe. */
    public long firstFrom(String topic, int queueId, long physicalOffset) {
        return queues.firstFrom(topic, queueId, physicalOffset);
    }

    /** Returns the last message before an offset, which must not be beyond the end, or null. Thread-safe. */
    public @Nullable QueueEntry lastBefore(String topic, int queueId, long offset) {
        return queues.lastBefore(topic, queueId, offset);
    }

    @Override
    public long offsetAt(String topic, int queueId, long physicalOffset) {
        return queues.offsetAt(topic, queueId, physicalOffset);
    }

    @Override
    public long firstInLog(String topic, int queueId) {
        return queues.firstInLog(topic, queueId);
    }

    @Override
    public long pendingMaxOffset(String topic, int queueId) {
        return queues.comingOffset(topic, queueId);
    }

    @Override
    public @Nullable QueueEntry rowAt(String topic, long physicalOffset) {
        return queues.rowAt(topic, physicalOffset);
    }

    @Override
    public @Nullable QueueEntry rowOf(String topic, String key) {
        return queues.rowOf(topic, key);
    }

    @Override
    public List<KeyPosition> messagesWithKey(
            String topic, String key, long fromMs, long toMs, long beforeOffset, int max) {
        ByteBuffer bytes = ByteBuffer.wrap(key.getBytes(StandardCharsets.UTF_8));
        long hash = KeyHash.of(KeyHash.seed(topic), bytes, 0, bytes.limit());
        long start = packs.firstPosition(logStart.getAsLong());
        return keys.find(new KeyQuery(hash, fromMs, toMs, beforeOffset, max)).stream()
                .filter(position -> position.physicalOffset() >= start)
                .toList();
    }

    /** For a group that consumes lite topics, returns its {@linkplain LiteProgress#firstUnfinished oldest unfinished message}. */
    @Override
    public long committedOffset(String group, String topic, int queueId) {
        return shownOffset(group, topic, queueId, storedOffset(group, topic, queueId));
    }

    private long shownOffset(String group, String topic, int queueId, long stored) {
        LiteProgress lite = queueId == LiteTopics.QUEUE_ID ? liteProgress(group, topic) : null;
        return lite == null ? stored : lite.firstUnfinished();
    }

    /** For a group that consumes lite topics, the queue begins with its kept messages. */
    @Override
    public Lag lag(String group, String topic, int queueId) {
        Lag lag = RingView.super.lag(group, topic, queueId);
        return liteProgress(group, topic) == null
                ? lag
                : new Lag(queueId, firstWithKept(topic, queueId, 0), lag.offset(), lag.maxOffset());
    }

    /** Measures the kept messages before the start of a queue, from one offset up to another. Thread-safe, like the next method. */
    public KeptMessages.Size keptSize(String topic, int queueId, long from, long to) {
        KeptMessages kept = kept(topic, queueId);
        return kept == null ? KeptMessages.Size.NOTHING : kept.size(from, Math.min(to, kept.start()));
    }

    /** Returns the offset to which a reset by time moves a group. */
    public long resetOffset(String group, String topic, int queueId, long timestampMs) {
        long offset = offsetByTimestamp(topic, queueId, timestampMs, Boundary.LOWER);
        return liteProgress(group, topic) == null
                ? offset
                : orKept(topic, queueId, offset, kept -> kept.firstSince(timestampMs));
    }

    /** Like {@link #committedOffset}, but ignores lite topics, so that applying a record may use it. */
    public long storedOffset(String group, String topic, int queueId) {
        return offsets.committedOffset(group, topic, queueId);
    }

    /** Returns the {@linkplain Epochs epoch} of a group's progress. Read it before the offsets. Thread-safe. */
    public long progressEpoch(String group, String topic) {
        return offsets.epoch(group, topic);
    }

    @Override
    public boolean isNewGroup(String group, String topic) {
        return RingView.super.isNewGroup(group, topic) && !hasExpired(group, topic);
    }

    /** Returns whether the group has expired and its last position in the topic is still recorded. */
    public boolean hasExpired(String group, String topic) {
        return expired.physicalOffset(group, topic) != ExpiredProgress.NONE;
    }

    /** Returns the group's next offset. An expired group continues where it stopped. */
    @Override
    public long nextOffset(String group, String topic, int queueId) {
        long next = RingView.super.nextOffset(group, topic, queueId);
        if (next >= 0 && (next == maxOffset(topic, queueId) || committedOffset(group, topic, queueId) >= 0)) {
            return next;
        }
        long finalOffset = expired.nextOffset(group, catalog.find(topic), queueId, queues);
        return finalOffset == ExpiredProgress.NONE ? next : finalOffset;
    }

    @Override
    public long pendingReset(String group, String topic, int queueId) {
        return offsets.pendingReset(group, topic, queueId);
    }

    @Override
    public boolean hasProgress(String group, String topic) {
        return offsets.hasProgress(group, topic);
    }

    @Override
    public Set<String> consumedTopics(String group) {
        return offsets.consumedTopics(group);
    }

    @Override
    public Map<TopicQueue, Long> committedOffsets(String group) {
        Map<TopicQueue, Long> committed = new HashMap<>();
        forEachOffset(group, committed::put);
        return committed;
    }

    @Override
    public Set<String> groupsConsuming(String topic) {
        return offsets.groupsConsuming(topic).stream()
                .filter(group -> !DeadLetterMarks.isMarkGroup(group))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns a live view of the groups that have committed an offset. Thread-safe. */
    public Set<String> groupsWithOffsets() {
        return offsets.groups();
    }

    /** Visits the committed offsets of a group without copying them. Thread-safe. */
    public void forEachOffset(String group, ObjLongConsumer<TopicQueue> visitor) {
        offsets.forEach(
                group,
                (queue, offset) -> visitor.accept(queue, shownOffset(group, queue.topic(), queue.queueId(), offset)));
    }
}
