package io.ringmq.broker.pop;

import io.ringmq.broker.pop.PopCommand.Mode;
import io.ringmq.broker.state.DeletionIndex;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.StateBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link PopState} that records which groups pop which topics. Only the apply thread modifies it; any thread
 * may read it.
 */
final class PopModes {
    private final Map<GroupTopic, Mode> modes = new ConcurrentHashMap<>();
    private final DeletionIndex<GroupTopic> byTopic =
            new DeletionIndex<>(index -> modes.keySet().forEach(key -> index.add(key.topic, key)));
    private final DeletionIndex<GroupTopic> byGroup =
            new DeletionIndex<>(index -> modes.keySet().forEach(key -> index.add(key.group, key)));
    private final PopUsage usage;

    private record GroupTopic(String group, String topic) {}

    PopModes(PopUsage usage) {
        this.usage = usage;
    }

    void restore(byte[] value) {
        Mode mode = Mode.decode(ByteBuffer.wrap(value));
        put(new GroupTopic(mode.group(), mode.topic()), mode);
    }

    /** Sets a mode, and returns whether it changed. */
    boolean set(StateBatch batch, Mode mode) {
        if (!mode.pop()) {
            return remove(batch, new GroupTopic(mode.group(), mode.topic()));
        }
        batch.put(
                Family.POPS,
                PopKeys.mode(mode.group(), mode.topic()),
                mode.encode().array());
        return !mode.equals(put(new GroupTopic(mode.group(), mode.topic()), mode));
    }

    void deleteTopic(StateBatch batch, String topic) {
        byTopic.remove(topic).stream().filter(modes::containsKey).forEach(key -> remove(batch, key));
    }

    void deleteGroup(StateBatch batch, String group) {
        byGroup.remove(group).stream().filter(modes::containsKey).forEach(key -> remove(batch, key));
    }

    void published() {
        byTopic.clear();
        byGroup.clear();
    }

    private boolean remove(StateBatch batch, GroupTopic key) {
        batch.delete(Family.POPS, PopKeys.mode(key.group, key.topic));
        return put(key, null) != null;
    }

    /** Stores a mode in memory, or removes it if it is null. Returns the previous mode. */
    private @Nullable Mode put(GroupTopic key, @Nullable Mode mode) {
        Mode before = mode == null ? modes.remove(key) : modes.put(key, mode);
        int grown = (mode == null ? 0 : 1) - (before == null ? 0 : 1);
        usage.queues.add(key.group, grown * PopUsage.ofMode(key.group, key.topic));
        if (grown > 0) {
            byTopic.add(key.topic, key);
            byGroup.add(key.group, key);
        }
        return before;
    }

    Mode of(String group, String topic) {
        Mode mode = modes.get(new GroupTopic(group, topic));
        return mode == null ? new Mode(group, topic, false, 0) : mode;
    }

    List<Mode> all() {
        return List.copyOf(modes.values());
    }

    int size() {
        return modes.size();
    }
}
