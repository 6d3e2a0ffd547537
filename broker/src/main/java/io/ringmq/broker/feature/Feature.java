package io.ringmq.broker.feature;

import io.ringmq.remoting.transport.HandlerTable;

/**
 * One thing that a ring does for its clients: the requests it takes, and what it does when something happens to the ring.
 * A ring on a node is a list of features. Thread-safe.
 */
public interface Feature {
    /** Says which request codes it serves, on which threads, and who may answer: see {@link LeaderRelay}. */
    void register(HandlerTable.Builder table);

    /** This node leads from now on. Called on a worker. */
    default void leaderStarted() {}

    /** Another node leads from now on. Called on a thread of Raft, so it only starts things. */
    default void leaderElsewhere() {}

    /** This node knows no leader any more. */
    default void leaderLost() {}

    /** A client is gone. */
    default void disconnected(ClientEndpoint endpoint) {}

    /** The ring is closed on this node. */
    default void close() {}

    /** A feature that waits for messages. */
    interface Arrivals extends Feature {
        /** Messages can be read in a queue, up to an offset. Called on the thread that applies, so it only starts things. */
        void messagesArrived(String topic, int queueId, long maxOffset);
    }
}
