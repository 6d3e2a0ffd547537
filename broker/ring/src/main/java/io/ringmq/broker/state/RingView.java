package io.ringmq.broker.state;

import java.util.List;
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
}
