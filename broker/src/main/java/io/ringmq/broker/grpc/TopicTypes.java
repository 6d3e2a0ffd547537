package io.ringmq.broker.grpc;

import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.SystemProperties;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.remoting.protocol.Language;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The types of messages that a topic takes from gRPC clients, by its attribute {@code message.type}. */
final class TopicTypes {
    private static final List<MessageType> MIXED =
            List.of(MessageType.NORMAL, MessageType.FIFO, MessageType.DELAY, MessageType.TRANSACTION);
    private static final List<MessageType> ALL =
            Stream.concat(MIXED.stream(), Stream.of(MessageType.PRIORITY)).toList();

    private TopicTypes() {}

    /** @param topic null if the first send is to create it */
    static List<MessageType> accepted(@Nullable TopicConfig topic) {
        String type = topic == null ? "" : topic.attributes().getOrDefault(TopicConfig.MESSAGE_TYPE, "");
        return switch (type) {
            case "NORMAL", "FIFO", "DELAY", "TRANSACTION", "PRIORITY", "LITE" -> List.of(MessageType.valueOf(type));
            case "MIXED" -> MIXED;
            default -> ALL;
        };
    }

    /**
     * Old clients for Java and C# cannot start with a route that names a type which they do not know, so for most only a priority
     * topic names that type. Those for Python and Rust take any, and check some sends against it whatever their settings say.
     */
    static List<MessageType> inRoutes(@Nullable TopicConfig topic, Language language) {
        List<MessageType> accepted = accepted(topic);
        return accepted.equals(ALL) && language != Language.PYTHON && language != Language.RUST ? MIXED : accepted;
    }

    /** The type that follows from the properties of a message, whichever its client names. */
    static MessageType of(SystemProperties message) {
        if (message.getMessageType() == MessageType.TRANSACTION) {
            return MessageType.TRANSACTION;
        } else if (message.hasDeliveryTimestamp()) {
            return MessageType.DELAY;
        } else if (!message.getMessageGroup().isEmpty()) {
            return MessageType.FIFO;
        }
        return message.hasPriority() ? MessageType.PRIORITY : MessageType.NORMAL;
    }
}
