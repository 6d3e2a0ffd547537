package io.ringmq.remoting.header;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.Header;
import io.ringmq.remoting.protocol.HeaderReader;
import io.ringmq.remoting.protocol.Wire;
import io.ringmq.remoting.protocol.Wire.TopicOrGroup;
import org.jspecify.annotations.Nullable;

/** The headers of the requests about a ring's disks and losses. */
public final class StorageHeaders {
    private StorageHeaders() {}

    /**
     * Header of the request 9232, DESCRIBE_STORAGE.
     *
     * @param topic null for all topics, in {@linkplain ListPages pages}
     */
    public record DescribeStorageHeader(
            @TopicOrGroup @Wire(optional = true) @Nullable String topic) implements Header {
        public static DescribeStorageHeader parse(Command command) {
            return HeaderReader.read(command, DescribeStorageHeader.class);
        }
    }

    /**
     * Header of the request 9233, PURGE_TOPIC.
     *
     * @param beforePosition only messages before this physical offset are deleted, so that a late or repeated request spares newer ones; see
     *     {@code StorageBody#logEnd}
     */
    public record PurgeTopicHeader(@TopicOrGroup String topic, long beforePosition) implements Header {
        public static PurgeTopicHeader parse(Command command) {
            return HeaderReader.read(command, PurgeTopicHeader.class);
        }
    }

    /**
     * Header of the request 9235, DISMISS_LOSSES.
     *
     * @param consumerGroup null for all groups
     * @param topic null for all topics
     * @param sequence the highest sequence number that the caller has seen. A loss that has grown since then stays
     */
    public record DismissLossesHeader(
            @TopicOrGroup @Wire(optional = true) @Nullable String consumerGroup,
            @TopicOrGroup @Wire(optional = true) @Nullable String topic,
            long sequence)
            implements Header {
        public static DismissLossesHeader parse(Command command) {
            return HeaderReader.read(command, DismissLossesHeader.class);
        }
    }

    /** Header of the request 9236, READ_STORED_MESSAGES. The response has at least one message and at most 1 MiB of further ones. */
    public record ReadStoredMessagesHeader(@TopicOrGroup String topic, int queueId, long queueOffset, int maxMessages)
            implements Header {
        public static ReadStoredMessagesHeader parse(Command command) {
            return HeaderReader.read(command, ReadStoredMessagesHeader.class);
        }
    }
}
