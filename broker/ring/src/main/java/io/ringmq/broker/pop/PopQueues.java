package io.ringmq.broker.pop;

import io.ringmq.broker.state.DeletionIndex;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.StateBatch;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link PopState} that holds the queues from which groups have popped. Only the apply thread modifies it;
 * any thread may read it.
 */
final class PopQueues {
    private final Map<GroupQueue, PopQueue> queues = new ConcurrentHashMap<>();
    private final DeletionIndex<GroupQueue> byTopic =
            new DeletionIndex<>(index -> queues.keySet().forEach(key -> index.add(key.topic(), key)));
    private final DeletionIndex<GroupQueue> byGroup =
            new DeletionIndex<>(index -> queues.keySet().forEach(key -> index.add(key.group(), key)));
    private final PopUsage usage;
    private final BiConsumer<StateBatch, PopQueue> beforeDeletion;

    PopQueues(PopUsage usage, BiConsumer<StateBatch, PopQueue> beforeDeletion) {
        this.usage = usage;
        this.beforeDeletion = beforeDeletion;
    }

    @Nullable
    PopQueue get(GroupQueue key) {
        return queues.get(key);
    }

    boolean isEmpty() {
        return queues.isEmpty();
    }

    PopQueue getOrCreate(GroupQueue key, long nextOffset) {
        return queues.computeIfAbsent(key, absent -> {
            usage.queues.add(key.group(), PopUsage.ofQueue(key));
            byTopic.add(key.topic(), key);
            byGroup.add(key.group(), key);
            return new PopQueue(key, nextOffset);
        });
    }

    void deleteTopic(StateBatch batch, String topic) {
        delete(batch, byTopic.remove(topic));
    }

    void deleteGroup(StateBatch batch, String group) {
        delete(batch, byGroup.remove(group));
    }

    private void delete(StateBatch batch, List<GroupQueue> keys) {
        for (GroupQueue key : keys) {
            PopQueue queue = queues.get(key);
            if (queue != null) {
                beforeDeletion.accept(batch, queue);
                queues.remove(key);
                usage.queues.add(key.group(), -PopUsage.ofQueue(key));
                batch.delete(Family.POPS, PopKeys.queue(key));
            }
        }
    }

    void published() {
        byTopic.clear();
        byGroup.clear();
    }
}
