package io.ringmq.broker.state;

/** The committed state of a ring that all features share, as any thread may read it. */
public interface RingView extends ProgressView, KeyView, CompactedView {

    /** The log index of the last entry whose effects are readable. */
    long appliedIndex();

    /** The {@link FeatureLevel} of the ring. It only rises. */
    int featureLevel();
}
