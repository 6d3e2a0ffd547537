package io.ringmq.remoting.message;

/**
 * Where one message of a batch is stored.
 *
 * @param queueOffset {@link #UNKNOWN} if the ring does not remember it
 */
public record BatchPosition(int queueId, long queueOffset) {
    public static final long UNKNOWN = -1;
}
