package io.ringmq.cli.migrate.decision;

import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import java.util.Map;

/** What to do next for a topic that moves. */
public sealed interface Action {
    /** It has arrived. */
    record Done() implements Action {}

    /** Look again later. */
    record Wait(String reason) implements Action {}

    /** Waiting will not help. */
    record Refuse(String reason) implements Action {}

    /**
     * Write its settings, first on the rings.
     *
     * @param rings by name, as are the old brokers
     */
    record Change(Map<String, TopicConfig> rings, Map<String, TopicConfig> old) implements Action {}
}
