package io.ringmq.console.api;

import io.ringmq.console.cluster.ApiException;
import io.ringmq.server.inspect.RecordJson;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;

/** A reader's position in the log of each ring. It is valid on every node and after a failover. */
final class BrowseCursor {
    /** The name under which a time is kept among the positions. No ring has it. */
    private static final String TIME = "";

    private final Map<String, Long> positions = new TreeMap<>();

    static BrowseCursor of(Parameters params) {
        BrowseCursor cursor = new BrowseCursor();
        try {
            if (params.has("cursor")) {
                Map<?, ?> read = RecordJson.decode(
                        ByteBuffer.wrap(Base64.getUrlDecoder().decode(params.text("cursor"))),
                        Map.class,
                        String.class,
                        Long.class);
                read.forEach((ring, position) ->
                        cursor.advance(String.valueOf(ring), Long.parseLong(String.valueOf(position))));
            }
            return cursor;
        } catch (IllegalArgumentException e) {
            throw ApiException.badParameter("cursor", "must be that of an earlier answer");
        }
    }

    /** Returns the position in a ring, or -1 before the first message. */
    long positionIn(String ring) {
        return positions.getOrDefault(ring, -1L);
    }

    /** Returns the position in a ring for a reader that goes back from the newest message. */
    long positionFromEnd(String ring) {
        return positions.getOrDefault(ring, Long.MAX_VALUE);
    }

    /** Returns the latest store time that a search by key has yet to read. */
    long untilMs() {
        return positionFromEnd(TIME);
    }

    void endAt(long timeMs) {
        moveTo(TIME, timeMs);
    }

    void moveTo(String ring, long position) {
        positions.put(ring, position);
    }

    void advance(String ring, long position) {
        positions.merge(ring, position, Math::max);
    }

    @Override
    public String toString() {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(RecordJson.encode(positions));
    }
}
