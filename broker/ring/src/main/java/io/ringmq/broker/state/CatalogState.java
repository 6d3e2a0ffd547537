package io.ringmq.broker.state;

import io.ringmq.remoting.message.TopicNames;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the topics, the former consumers of deleted topics, the groups, the settings and the leader's address. They are
 * kept in memory and written through to the store.
 */
final class CatalogState implements CatalogView {

    private final Map<String, Topic> topics = new ConcurrentHashMap<>();
    private final Map<String, GroupConfig> groups = new ConcurrentHashMap<>();

    private final FormerConsumers former;

    private volatile int nextTopicId;
    private final AtomicLong topicVersion = new AtomicLong();
    private volatile @Nullable LeaderAddress leaderAddress;

    /** The changed settings, or null until a PUT_SETTINGS record has been applied. */
    private volatile @Nullable ChangedSettings settings;

    private final AtomicLong topicBytes = new AtomicLong();
    private final AtomicLong groupBytes = new AtomicLong();
    /** The callback by which topics report growth. All topics share one instance. */
    private final ObjLongConsumer<String> growth = this::count;

    private final List<CatalogWatcher> watchers = new CopyOnWriteArrayList<>();
    private boolean settingsChanged;
    private List<String> createdGroups = new ArrayList<>();
    private Set<String> changedTopics = new HashSet<>();
    private boolean groupsChanged;
    private boolean leaderAnnounced;

    private CatalogState(FormerConsumers former) {
        this.former = former;
    }

    static CatalogState load(StateStore store) {
        CatalogState catalog = new CatalogState(FormerConsumers.load(store));
        catalog.nextTopicId = Math.toIntExact(StateKeys.number(store, StateKeys.NEXT_TOPIC_ID));
        catalog.topicVersion.set(StateKeys.number(store, StateKeys.TOPIC_VERSION));
        byte[] address = store.get(Family.META, StateKeys.LEADER_ADDRESS);
        if (address != null) {
            catalog.leaderAddress = Records.decodeLeaderAddress(ByteBuffer.wrap(address));
        }
        byte[] settings = store.get(Family.META, StateKeys.SETTINGS);
        if (settings != null) {
            catalog.settings = ChangedSettings.decode(ByteBuffer.wrap(settings));
        }
        store.scan(Family.TOPICS, KeyRange.all(), StateStore.Direction.ASCENDING, (key, value) -> {
            Topic topic = catalog.decodeTopic(value);
            catalog.changeAndCount(
                    topic.config().name(),
                    () -> catalog.topics.put(topic.config().name(), topic));
            return true;
        });
        store.scan(Family.GROUPS, KeyRange.all(), StateStore.Direction.ASCENDING, (key, value) -> {
            GroupConfig group = decodeGroup(value);
            catalog.setGroup(group.name(), group);
            return true;
        });
        return catalog;
    }

    private Topic decodeTopic(byte[] value) {
        return PayloadReader.readVersioned("stored topic", ByteBuffer.wrap(value), in -> {
            int id = in.getInt();
            TopicConfig config = Records.readTopic(in);
            return new Topic(id, in.hasMore() ? config.withCompacted(in.getBoolean()) : config, growth);
        });
    }

    private static GroupConfig decodeGroup(byte[] value) {
        return PayloadReader.readVersioned("stored group", ByteBuffer.wrap(value), Records::readGroup);
    }

    /** Creates or updates a topic, and returns whether anything changed. */
    boolean putTopic(StateBatch batch, TopicConfig requested, boolean onlyIfAbsent) {
        Topic existing = topics.get(requested.name());
        TopicConfig update = existing == null ? requested : requested.asUpdateOf(existing.config());
        TopicConfig config = existing != null && existing.isParent() ? update.asParent() : update;
        if (existing != null && (onlyIfAbsent || existing.config().equals(config))) {
            return false;
        }
        Topic topic = existing == null ? new Topic(issueTopicId(), config, growth) : existing;
        changeAndCount(config.name(), () -> {
            topic.configure(config);
            topics.put(config.name(), topic);
        });
        if (existing == null) {
            batch.put(Family.META, StateKeys.NEXT_TOPIC_ID, StateKeys.longBytes(nextTopicId));
            former.forgetTopic(batch, config.name());
        }
        PayloadWriter out = Records.start().putInt(topic.id());
        Records.writeTopic(out, config);
        if (config.compacted()) {
            out.putBoolean(true);
        }
        batch.put(Family.TOPICS, StateKeys.name(config.name()), out.toBytes());
        changed(batch, config.name());
        return true;
    }

    /**
     * Removes a topic and returns it, or returns null if it does not exist.
     *
     * @param consumers the groups that have progress in the topic
     */
    @Nullable
    Topic deleteTopic(StateBatch batch, String name, Collection<String> consumers) {
        Topic topic = topics.get(name);
        if (topic != null) {
            changeAndCount(name, () -> topics.remove(name));
            topic.delete();
            batch.delete(Family.TOPICS, StateKeys.name(name));
            former.topicDeleted(batch, topic, consumers);
            changed(batch, name);
        }
        return topic;
    }

    /** Applies a change to a topic, and accounts for the resulting change in size. */
    private void changeAndCount(String topic, Runnable change) {
        long before = bytesWith(topic);
        change.run();
        count(topic, bytesWith(topic) - before);
    }

    private void count(String topic, long bytes) {
        (CatalogSizes.chargedGroup(topic) == null ? topicBytes : groupBytes).addAndGet(bytes);
    }

    private long bytesWith(String topic) {
        String group = CatalogSizes.chargedGroup(topic);
        return group == null ? bytesOfTopic(topic) : bytesOfGroup(group);
    }

    /**
     * Stores a group in memory.
     *
     * @param group the group, or null to remove it
     */
    private void setGroup(String name, @Nullable GroupConfig group) {
        long before = bytesOfGroup(name);
        groups.compute(name, (key, old) -> group);
        groupBytes.addAndGet(bytesOfGroup(name) - before);
    }

    long topicBytes() {
        return topicBytes.get();
    }

    long bytesOfTopic(String name) {
        Topic topic = topics.get(name);
        return topic == null ? 0 : topic.bytes();
    }

    long groupBytes() {
        return groupBytes.get();
    }

    long bytesOfGroup(String name) {
        return CatalogSizes.ofGroup(groups.get(name), bytesOfTopic(TopicNames.retry(name)));
    }

    long formerBytes() {
        return former.bytes();
    }

    /** Stores the settings, and returns whether they differ from the previous ones. */
    boolean putSettings(StateBatch batch, ChangedSettings changed) {
        boolean differ = !changed.texts().equals(changedSettings());
        batch.put(Family.META, StateKeys.SETTINGS, changed.encode().array());
        settings = changed;
        settingsChanged = true;
        return differ;
    }

    private void changed(StateBatch batch, String topic) {
        batch.put(Family.META, StateKeys.TOPIC_VERSION, StateKeys.longBytes(topicVersion.incrementAndGet()));
        changedTopics.add(topic);
    }

    /** Creates or updates a group, and returns whether anything changed. */
    boolean putGroup(StateBatch batch, GroupConfig config, boolean onlyIfAbsent) {
        GroupConfig existing = groups.get(config.name());
        if (existing != null && (onlyIfAbsent || existing.equals(config))) {
            return false;
        }
        PayloadWriter out = Records.start();
        Records.writeGroup(out, config);
        batch.put(Family.GROUPS, StateKeys.name(config.name()), out.toBytes());
        setGroup(config.name(), config);
        if (existing == null) {
            createdGroups.add(config.name());
        }
        groupsChanged = true;
        return true;
    }

    /** Deletes a group, and returns whether it existed. */
    boolean deleteGroup(StateBatch batch, String name) {
        boolean existed = groups.containsKey(name);
        if (existed) {
            setGroup(name, null);
            batch.delete(Family.GROUPS, StateKeys.name(name));
            groupsChanged = true;
        }
        return existed;
    }

    /** Called when the progress of a group is deleted. */
    void removeFormerConsumer(StateBatch batch, String group) {
        former.forgetGroup(batch, group);
    }

    /** Stores the leader's address, and returns whether it differs from the previous one. */
    boolean putLeaderAddress(StateBatch batch, LeaderAddress address) {
        boolean changed = !address.equals(leaderAddress);
        batch.put(
                Family.META,
                StateKeys.LEADER_ADDRESS,
                Records.encodeLeaderAddress(address).array());
        leaderAddress = address;
        leaderAnnounced = true;
        return changed;
    }

    void watch(CatalogWatcher watcher) {
        watchers.add(watcher);
    }

    /** Notifies the listener of the changes since the last call. */
    void publish(ApplyListener listener) {
        if (settingsChanged || changedTopics.contains(SystemTopics.CHANGED_SETTINGS)) {
            settingsChanged = false;
            watchers.forEach(CatalogWatcher::settingsChanged);
            listener.settingsChanged();
        }
        if (!changedTopics.isEmpty()) {
            changedTopics.forEach(listener::topicChanged);
            watchers.forEach(watcher -> changedTopics.forEach(watcher::topicChanged));
            changedTopics = new HashSet<>();
            listener.topicsChanged();
        }
        if (groupsChanged) {
            groupsChanged = false;
            watchers.forEach(watcher -> createdGroups.forEach(watcher::groupCreated));
            createdGroups = new ArrayList<>();
            listener.groupsChanged();
        }
        LeaderAddress address = leaderAddress;
        if (leaderAnnounced && address != null) {
            leaderAnnounced = false;
            listener.leaderAnnounced(address);
        }
    }

    @Nullable
    Topic find(String name) {
        return topics.get(name);
    }

    void forEachTopic(Consumer<Topic> action) {
        topics.values().forEach(action);
    }

    @Override
    public @Nullable TopicConfig topic(String name) {
        Topic topic = topics.get(name);
        return topic == null ? null : topic.config();
    }

    @Override
    public Collection<TopicConfig> topics() {
        return topics.values().stream()
                .map(Topic::config)
                .filter(config -> !config.name().equals(SystemTopics.CHANGED_SETTINGS))
                .toList();
    }

    @Override
    public Map<String, String> changedSettings() {
        // Read the topic first, because it is deleted after the settings record is applied.
        Map<String, String> legacySettings = settings == null ? CatalogView.super.changedSettings() : Map.of();
        ChangedSettings current = settings;
        return current == null ? legacySettings : current.texts();
    }

    @Override
    public List<String> formerConsumers(String topic) {
        return former.of(topic);
    }

    @Override
    public long topicVersion() {
        return topicVersion.get();
    }

    @Override
    public @Nullable GroupConfig group(String name) {
        return groups.get(name);
    }

    @Override
    public Collection<GroupConfig> groups() {
        return List.copyOf(groups.values());
    }

    @Override
    public @Nullable LeaderAddress leaderAddress() {
        return leaderAddress;
    }

    private int issueTopicId() {
        int id = nextTopicId;
        nextTopicId = id + 1;
        return id;
    }

    boolean wasDeleted(int topicId) {
        return topicId < nextTopicId && topics.values().stream().noneMatch(topic -> topic.id() == topicId);
    }
}
