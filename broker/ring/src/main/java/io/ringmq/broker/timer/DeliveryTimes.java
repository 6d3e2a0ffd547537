package io.ringmq.broker.timer;

import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.message.MessageRecords;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import java.time.Clock;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the requested delivery time from the properties of a message. Thread-safe.
 *
 * <pre>
 *  TIMER_DELAY_SEC   seconds from now
 *  TIMER_DELAY_MS    milliseconds from now; used if the property above is absent
 *  TIMER_DELIVER_MS  milliseconds since the epoch; used if both are absent
 * </pre>
 *
 * <p>A delay level takes precedence over all three. The property TIMER_OUT_MS holds the time that a broker has
 * resolved. If a client sends it, it can only come from a message that was already delivered, so the message is
 * delivered immediately.
 */
public final class DeliveryTimes {

    private static final Pattern NUMBER = Pattern.compile("[+]?[0-9]{1,15}");
    /** The common prefix of all properties that this class reads, except the delay level. */
    public static final String PREFIX = "TIMER_";

    private static final long MS_PER_SECOND = 1_000;
    private static final List<String> TIMES =
            List.of(PropertyNames.TIMER_DELAY_SEC, PropertyNames.TIMER_DELAY_MS, PropertyNames.TIMER_DELIVER_MS);

    private final Clock clock;
    private final long maxDelayMs;

    /**
     * Creates the parser.
     *
     * @param maxDelayMs the longest delay that a message may request
     */
    public DeliveryTimes(Clock clock, long maxDelayMs) {
        this.clock = clock;
        this.maxDelayMs = maxDelayMs;
    }

    /**
     * Returns the properties, with TIMER_OUT_MS set to the delivery time if and only if the message must wait.
     *
     * @throws RefusedException with ILLEGAL_TIME if the time or the delay level is not a number, or the time is too far
     *     ahead
     */
    public String withDeliveryTime(String properties) {
        if (!properties.contains(PREFIX)) {
            return properties;
        }
        if (MessageProperties.find(properties, PropertyNames.TIMER_DEL_UNIQKEY) != null) {
            throw illegal("a message is recalled with RECALL_MESSAGE, not with the property TIMER_DEL_UNIQKEY");
        }
        if (MessageProperties.find(properties, PropertyNames.TIMER_OUT_MS) != null) {
            return MessageProperties.without(properties, PropertyNames.TIMER_OUT_MS);
        }
        if (MessageRecords.delayLevel(properties) > 0) {
            return withoutTimes(properties);
        }
        long nowMs = clock.millis();
        long dueMs = dueMs(properties, nowMs);
        if (dueMs <= nowMs) {
            return properties;
        }
        if (dueMs - nowMs > maxDelayMs) {
            throw illegal("it requests " + (dueMs - nowMs) + " ms; raise timerMaxDelaySec on the brokers if need be");
        }
        return MessageProperties.with(properties, PropertyNames.TIMER_OUT_MS, Long.toString(dueMs));
    }

    /** Returns the properties without any that delay a message. */
    public static String withoutDelay(String properties) {
        String rest = MessageProperties.without(properties, PropertyNames.DELAY);
        return rest.contains(PREFIX) ? withoutTimes(MessageProperties.without(rest, PropertyNames.TIMER_OUT_MS)) : rest;
    }

    /** Returns the delivery time in stamped properties as text, or null if the message does not wait. */
    public static @Nullable String dueMs(String stamped) {
        return MessageProperties.find(stamped, PropertyNames.TIMER_OUT_MS);
    }

    private static String withoutTimes(String properties) {
        String rest = properties;
        for (String name : TIMES) {
            rest = MessageProperties.without(rest, name);
        }
        return rest;
    }

    private long dueMs(String properties, long nowMs) {
        for (String name : TIMES) {
            String text = MessageProperties.find(properties, name);
            if (text != null) {
                long value = number(name, text);
                return switch (name) {
                    case PropertyNames.TIMER_DELAY_SEC -> plus(nowMs, saturatedMs(value));
                    case PropertyNames.TIMER_DELAY_MS -> plus(nowMs, value);
                    default -> value;
                };
            }
        }
        return nowMs;
    }

    private long number(String name, String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw illegal("the property " + name + " is '" + text + "', it must be a number");
        }
    }

    private static long saturatedMs(long seconds) {
        long limit = Long.MAX_VALUE / MS_PER_SECOND;
        return Math.max(-limit, Math.min(limit, seconds)) * MS_PER_SECOND;
    }

    private static long plus(long nowMs, long delayMs) {
        return delayMs > Long.MAX_VALUE - nowMs ? Long.MAX_VALUE : nowMs + delayMs;
    }

    private RefusedException illegal(String reason) {
        return new RefusedException(
                Reason.ILLEGAL_TIME,
                "timer message illegal, the delay time should not be bigger than the max delay " + maxDelayMs + "ms: "
                        + reason);
    }

    /**
     * Returns the delay that accepted properties request, or a negative value if they give an absolute time or none.
     */
    static long delayMs(String properties) {
        String seconds = MessageProperties.find(properties, PropertyNames.TIMER_DELAY_SEC);
        String text = seconds == null ? MessageProperties.find(properties, PropertyNames.TIMER_DELAY_MS) : seconds;
        if (text == null || !NUMBER.matcher(text).matches()) {
            return -1;
        }
        return Long.parseLong(text) * (seconds == null ? 1 : MS_PER_SECOND);
    }
}
