package io.ringmq.broker.grpc;

import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.SystemProperties;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.remoting.protocol.Language;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Determines which message types a topic accepts from gRPC clients, from its attribute {@code message.type}. */
final class TopicTypes {
    private static final List<MessageType> MIXED =
            List.of(MessageType.NORMAL, MessageType.FIFO, MessageType.DELAY, MessageType.TRANSACTION);
    private static final List<MessageType> ALL =
            Stream.concat(MIXED.stream(), Stream.of(MessageType.PRIORITY)).toList();

    private TopicTypes() {}

    /**
     * Returns the types that a topic accepts.
     *
     * @param topic null if the first send will create it
     */
    static List<MessageType> acceptedTypes(@Nullable TopicConfig topic) {
        String type = topic == null ? "" : topic.attributes().getOrDefault(TopicConfig.MESSAGE_TYPE, "");
        return switch (type) {
            case "NORMAL", "FIFO", "DELAY", "TRANSACTION", "PRIORITY", "LITE" -> List.of(MessageType.valueOf(type));
            case "MIXED" -> MIXED;
            default -> ALL;
        };
    }

    /**
     * Returns the types to list in a route. Old Java and C# clients cannot start if a route names a type that they do
     * not know, so for most clients only a priority topic lists that type. The Python and Rust clients accept any type,
     * and check some sends against the list regardless of their settings.
     */
    static List<MessageType> inRoutes(@Nullable TopicConfig topic, Language language) {
        List<MessageType> accepted = acceptedTypes(topic);
        return accepted.equals(ALL) && language != Language.PYTHON && language != Language.RUST ? MIXED : accepted;
    }

    /** Derives the type from a message's properties, regardless of the type that its client names. */
    static MessageType of(SystemProperties message) {
        if (message.getMessageType() == MessageType.LITE
                || !message.getLiteTopic().isEmpty()) {
            return MessageType.LITE;
        } else if (message.getMessageType() == MessageType.TRANSACTION) {
            return MessageType.TRANSACTION;
        } else if (message.hasDeliveryTimestamp()) {
            return MessageType.DELAY;
        } else if (!message.getMessageGroup().isEmpty()) {
            return MessageType.FIFO;
        }
        return message.hasPriority() ? MessageType.PRIORITY : MessageType.NORMAL;
    }
}
