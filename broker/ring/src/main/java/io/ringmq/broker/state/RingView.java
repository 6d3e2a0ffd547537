package io.ringmq.broker.state;

import io.ringmq.store.queue.QueueEntry;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A read-only view of the committed state that all features of a ring share. Any thread may use it. */
public interface RingView extends ProgressView, KeyView, CompactedView {

    /** Returns the log index of the last entry whose effects are readable. */
    long appliedIndex();

    /** Returns the {@link FeatureLevel} of the ring, which never decreases. */
    int featureLevel();

    /** Returns the packs with the messages that this replica has moved out of its log, or null if it cannot have any. */
    default @Nullable LocalPacks packs() {
        return null;
    }

    /** Returns the fences that have discarded retries of a group, oldest first. */
    default List<RetryFences.PlacedFence> retryFences(String group) {
        return List.of();
    }

    /** Returns the messages that may stay before the start of a queue, or null if it cannot have any. */
    default @Nullable KeptMessages kept(String topic, int queueId) {
        return null;
    }

    /** Like {@link #firstReadable}, but also finds kept messages. */
    default long firstWithKept(String topic, int queueId, long offset) {
        long first = firstReadable(topic, queueId, offset);
        KeptMessages kept = first > offset ? kept(topic, queueId) : null;
        return kept == null ? first : Math.min(first, kept.first(offset));
    }

    /** Like {@link #read}, but also reads kept messages, between which there are gaps. */
    default List<QueueEntry> readWithKept(String topic, int queueId, long fromOffset, int maxEntries) {
        List<QueueEntry> entries = read(topic, queueId, fromOffset, maxEntries);
        KeptMessages kept = entries.isEmpty() ? kept(topic, queueId) : null;
        return kept == null ? entries : kept.read(fromOffset, maxEntries);
    }

    /** Continues a search among the kept messages if it has ended at the start of a queue, and returns the lower result. */
    default long orKept(String topic, int queueId, long found, ToLongFunction<KeptMessages> search) {
        KeptMessages kept = kept(topic, queueId);
        return kept == null || found > minOffset(topic, queueId) ? found : Math.min(found, search.applyAsLong(kept));
    }
}
