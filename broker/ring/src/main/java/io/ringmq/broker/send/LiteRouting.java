package io.ringmq.broker.send;

import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.lite.LiteChecks;
import io.ringmq.broker.message.MessageRecords;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import java.util.Objects;

/** Validates the messages of a send to a parent of lite topics. */
final class LiteRouting {
    private static final String NAME_ENTRY = PropertyNames.LITE_TOPIC + MessageProperties.NAME_VALUE_SEPARATOR;

    private LiteRouting() {}

    /** Refuses a message that is not delivered at once to exactly one lite topic. */
    static void validate(IncomingMessage incoming) {
        String properties = incoming.message().properties();
        if (incoming.isHalf()
                || incoming.dueMs() != null
                || (incoming.hasDelayLevel() && MessageRecords.delayLevel(properties) > 0)) {
            throw new RefusedException(
                    Reason.ILLEGAL_MESSAGE,
                    "a message of a lite topic has no delay and no transaction; use another topic");
        }
        String name = nameOf(incoming);
        // The broker uses the first of two names, whereas consumers would use the last.
        boolean isAmbiguous = properties.indexOf(NAME_ENTRY) != properties.lastIndexOf(NAME_ENTRY)
                && !name.equals(MessageProperties.parse(properties).get(PropertyNames.LITE_TOPIC));
        if (name.isEmpty() || isAmbiguous) {
            throw new RefusedException(
                    Reason.ILLEGAL_LITE_TOPIC,
                    "topic " + incoming.message().topic()
                            + " is a parent of lite topics, and each message must name one");
        }
        LiteChecks.requireName(name);
    }

    static String nameOf(IncomingMessage incoming) {
        return Objects.requireNonNullElse(
                MessageProperties.find(incoming.message().properties(), PropertyNames.LITE_TOPIC), "");
    }
}
