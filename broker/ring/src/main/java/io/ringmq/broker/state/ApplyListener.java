package io.ringmq.broker.state;

/**
 * A listener for the changes made by a run of entries, called after they have become readable. It runs on the apply
 * thread, so it must be quick and must not throw.
 */
public interface ApplyListener {

    /** A listener that does nothing. */
    ApplyListener NONE = new ApplyListener() {};

    /**
     * Called when a queue has new messages.
     *
     * @param maxOffset the offset after the last new message
     */
    default void messagesArrived(String topic, int queueId, long maxOffset) {}

    /**
     * Called when a topic was created, changed or deleted. {@link #topicsChanged} follows the last such call of a run.
     */
    default void topicChanged(String name) {}

    /** Called when topics were created, changed or deleted. */
    default void topicsChanged() {}

    /** Called when the ring's live settings were changed. */
    default void settingsChanged() {}

    /** Called when consumer groups were created, changed or deleted. */
    default void groupsChanged() {}

    /** Called when a leader has announced its address, including on the leader itself. */
    default void leaderAnnounced(LeaderAddress address) {}
}
