package io.ringmq.broker.state;

import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.store.key.KeyHash;
import java.util.Arrays;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A topic and its queues. Only the apply thread modifies it; any thread may read it. */
public final class Topic {

    private static final int PAGE_QUEUES = 256;
    private static final @Nullable StoredQueue[] NO_QUEUES = new StoredQueue[0];
    private static final @Nullable StoredQueue[][] NO_PAGES = new StoredQueue[0][];

    private final int id;
    private final long keySeed;
    private volatile TopicConfig config;
    private volatile boolean deleted;
    private volatile boolean isParent;
    private volatile TableVersions versions = TableVersions.PLAIN;
    private volatile @Nullable RetainedTopic retained;
    private volatile @Nullable KeptMessages kept;
    /** The queues that have or had messages, in pages. Both levels of the array are copy-on-write. */
    private volatile @Nullable StoredQueue[][] pages = NO_PAGES;

    /** The heap size of the queues and their pages. */
    private volatile long allocatedBytes;

    private final ObjLongConsumer<String> growth;

    /** The {@link RetentionState#revision} of its last change. Only the apply thread uses it. */
    long revision;

    /**
     * Creates a topic.
     *
     * @param growth receives the topic's name and its growth in bytes when a queue is created
     */
    Topic(int id, TopicConfig config, ObjLongConsumer<String> growth) {
        this.growth = growth;
        this.id = id;
        this.keySeed = KeyHash.seed(config.name());
        this.config = config;
    }

    /** Returns an id that no other topic has or had. */
    public int id() {
        return id;
    }

    /** Returns the seed for the hashes of its messages' keys. */
    long keySeed() {
        return keySeed;
    }

    /** See {@link TopicConfig#compacted}. */
    public boolean compacted() {
        return config.compacted();
    }

    /**
     * Returns whether the topic is a parent of lite topics. This is fixed at creation. Its attributes alone do not tell,
     * because topics from before feature level 5 may have the same ones.
     */
    public boolean isParent() {
        return isParent;
    }

    /** Only the part of the state that indexes lite topics may call this. */
    public void markAsParent() {
        isParent = true;
    }

    public TopicConfig config() {
        return config;
    }

    void configure(TopicConfig newConfig) {
        config = newConfig;
    }

    /** Returns the mapping from a table's offsets to its versions. */
    public TableVersions versions() {
        return versions;
    }

    void setVersions(TableVersions newVersions) {
        versions = newVersions;
    }

    /** Returns the topic's own retention and its archive, or null if it never had one. */
    @Nullable
    RetainedTopic retained() {
        return retained;
    }

    void setRetained(RetainedTopic newRetained) {
        retained = newRetained;
    }

    /** Returns null unless the topic is a parent whose leader has begun to keep single messages. */
    public @Nullable KeptMessages kept() {
        return kept;
    }

    @Nullable
    KeptMessages kept(int queueId) {
        return queueId == LiteTopics.QUEUE_ID ? kept : null;
    }

    void setKept(KeptMessages messages) {
        kept = messages;
    }

    /** Returns why a message cannot be appended to its queue, or null if it can. */
    ApplyResult.@Nullable Rejected refusal(StoredMessageFields message) {
        if (!hasQueue(message.queueId())) {
            return new ApplyResult.Rejected(
                    ApplyResult.Reason.UNKNOWN_QUEUE,
                    "topic " + message.topic() + " has no queue " + message.queueId());
        }
        String keyError = compacted() ? Compaction.keyError(message.properties().keysText()) : null;
        return keyError == null
                ? null
                : new ApplyResult.Rejected(
                        ApplyResult.Reason.ILLEGAL_KEY, "topic " + message.topic() + " is compacted: " + keyError);
    }

    boolean deleted() {
        return deleted;
    }

    void delete() {
        deleted = true;
    }

    /** Returns whether a queue is in the configuration, or had messages before the topic was shrunk. */
    boolean hasQueue(int queueId) {
        return queueId >= 0 && (queueId < config.queues() || findQueue(queueId) != null);
    }

    /** Returns the queue with this id, creating it for its first message. Only the apply thread may call this. */
    StoredQueue queue(int queueId) {
        StoredQueue queue = findQueue(queueId);
        return queue == null ? createQueue(queueId) : queue;
    }

    private StoredQueue createQueue(int queueId) {
        int number = queueId / PAGE_QUEUES;
        int slot = queueId % PAGE_QUEUES;
        @Nullable StoredQueue[][] before = pages;
        @Nullable StoredQueue[][] after = Arrays.copyOf(before, Math.max(before.length, number + 1));
        Arrays.fill(after, before.length, after.length, NO_QUEUES);
        after[number] = Arrays.copyOf(after[number], Math.max(after[number].length, slot + 1));
        StoredQueue queue = new StoredQueue(this, queueId);
        after[number][slot] = queue;
        pages = after;
        int slotsBefore = before.length + (number < before.length ? before[number].length : 0);
        int slots = after.length + after[number].length - slotsBefore;
        long bytesBefore = bytes();
        long allocated = allocatedBytes + CatalogSizes.QUEUE_BYTES + (long) Integer.BYTES * (slots - 1);
        allocatedBytes = allocated;
        growth.accept(config.name(), bytes() - bytesBefore);
        return queue;
    }

    long allocatedBytes() {
        return allocatedBytes;
    }

    /** Returns the heap size of the topic; see {@link CatalogSizes}. */
    long bytes() {
        return CatalogSizes.ofTopic(config, allocatedBytes);
    }

    /** Returns the queue with this id if it has or had messages, and null otherwise. */
    @Nullable
    StoredQueue findQueue(int queueId) {
        @Nullable StoredQueue[][] current = pages;
        if (queueId < 0 || queueId / PAGE_QUEUES >= current.length) {
            return null;
        }
        @Nullable StoredQueue[] page = current[queueId / PAGE_QUEUES];
        return queueId % PAGE_QUEUES < page.length ? page[queueId % PAGE_QUEUES] : null;
    }

    /** Returns the ids of the queues that have or had messages, in ascending order. */
    int[] usedQueues() {
        IntStream.Builder ids = IntStream.builder();
        for (@Nullable StoredQueue[] page : pages) {
            for (StoredQueue queue : page) {
                if (queue != null) {
                    ids.add(queue.queueId());
                }
            }
        }
        return ids.build().toArray();
    }
}
