package io.ringmq.remoting.body;

import io.ringmq.remoting.protocol.Wire;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of the response to DESCRIBE_STORAGE: what fills the disks of one ring.
 *
 * @param logEnd a physical offset after every message that was acknowledged before the request
 * @param topics the topics that have messages on the disks, by name, or else the requested one
 * @param forecast null if what the ring must keep does not grow, or the caller may not see the cluster
 */
public record StorageBody(
        long logEnd,
        List<TopicStorage> topics,
        @Wire(optional = true) @Nullable Forecast forecast) {
    /**
     * The messages of a topic on the disks of each replica. Sizes are uncompressed, and leave out the archive and the rows of a compacted topic.
     *
     * @param bytes the size of the messages that consumers can get
     * @param heldBytes the part of that size which a full disk does not free
     * @param holders those that hold the most, in descending order
     * @param refusal why sends to the topic are refused, or null
     */
    public record TopicStorage(
            String topic,
            long bytes,
            long heldBytes,
            List<Holder> holders,
            @Wire(optional = true) @Nullable String refusal) {}

    /**
     * When the ring will refuse sends, if what it must keep grows as it has.
     *
     * @param fullInMs 0 if the disks are full
     * @param topic the topic whose held messages grow fastest
     */
    public record Forecast(long fullInMs, String topic, Holder holder) {}

    public static StorageBody decode(ByteBuffer json) {
        return JsonIn.decode("Storage", json, StorageBody.class);
    }

    public byte[] encode() {
        return new JsonOut().value(this).toBytes();
    }
}
