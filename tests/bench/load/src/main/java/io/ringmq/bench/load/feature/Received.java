package io.ringmq.bench.load.feature;

import java.nio.ByteBuffer;

/**
 * What the checks need of a message of the backlog.
 *
 * @param number the first and the last eight bytes of its body
 * @param keys separated by spaces
 * @param storeTimeMs 0 if the library does not tell
 * @param retries how often it has been sent back
 */
public record Received(long number, String keys, long offset, long storeTimeMs, int retries) {
    /** Returns the number of a body, which stays unchanged and must be whole. */
    public static long numberOf(ByteBuffer body) {
        long number = body.getLong(body.position());
        Checks.require(
                body.remaining() > Long.BYTES && body.getLong(body.limit() - Long.BYTES) == number,
                () -> "the body of message " + number + " has a wrong end");
        return number;
    }
}
