package io.ringmq.broker.send;

import io.ringmq.broker.state.TopicConfig;

/** Decides whether a topic has room for a send. It is called for every send, so it must be cheap. */
@FunctionalInterface
public interface TopicSpace {
    /** Counts a send, or throws a {@link io.ringmq.broker.call.RefusedException}. */
    void require(TopicConfig topic, long bytes, String properties);
}
