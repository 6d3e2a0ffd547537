package io.ringmq.simulation.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The purges that an operator has requested. Each may take effect at any later time. */
public final class Purges {
    private final Map<List<String>, Long> positions = new HashMap<>();

    public void requested(String ring, String topic, long beforePosition) {
        positions.merge(List.of(ring, topic), beforePosition, Math::max);
    }

    /** Returns whether an operator has asked for the deletion of the message at a physical offset. */
    public boolean covers(String ring, String topic, long position) {
        return position < positions.getOrDefault(List.of(ring, topic), 0L);
    }
}
