package io.ringmq.bench.load.feature;

import java.nio.ByteBuffer;

/**
 * What the checks need of a message of the backlog.
 *
 * @param number the first eight bytes of its body
 * @param keys separated by spaces
 * @param storeTimeMs 0 if the library does not tell
 * @param retries how often it has been sent back
 */
public record Received(long number, String keys, long offset, long storeTimeMs, int retries) {
    /** Returns the number of a body, which stays unchanged. */
    public static long numberOf(ByteBuffer body) {
        return body.getLong(body.position());
    }
}
