package io.ringmq.client.admin;

import java.util.Map;

/**
 * The messages that a topic had at one moment, for {@link Topics#purge(Purge)}.
 *
 * @param positions the end of the log at that moment, by the name of each ring that has the topic
 * @param lost the unconsumed ones, counted just afterwards
 */
public record Purge(String topic, Map<String, Long> positions, BacklogReport lost) {
    public Purge {
        positions = Map.copyOf(positions);
    }
}
