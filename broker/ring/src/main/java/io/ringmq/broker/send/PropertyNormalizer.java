package io.ringmq.broker.send;

import io.ringmq.broker.message.BrokerProperties;
import io.ringmq.broker.message.TraceFields;
import io.ringmq.broker.timer.DeliveryTimes;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.UniqueMessageIds;
import java.util.List;
import java.util.Map;

/**
 * Converts the property string of an incoming message to its stored form. Properties that only the broker may set are
 * replaced or dropped, properties meant only for the broker are dropped, and a message without a unique id gets one. It
 * works directly on the string, because every message passes through here and a map would be built only to be encoded
 * again. Thread-safe.
 */
final class PropertyNormalizer {
    /** The extra buffer capacity for a unique id that the broker may have to add. */
    private static final int SPARE_CHARS = 64;

    private static final List<String> REPLACED =
            List.of(PropertyNames.MSG_REGION, PropertyNames.TRACE_ON, PropertyNames.CLUSTER);

    private final String stamp;
    private final UniqueMessageIds ids;

    /**
     * Creates the normalizer.
     *
     * @param ids generates ids for messages that have none
     */
    PropertyNormalizer(String clusterName, UniqueMessageIds ids) {
        this.ids = ids;
        this.stamp = MessageProperties.encode(Map.of(PropertyNames.MSG_REGION, TraceFields.REGION))
                + MessageProperties.encode(Map.of(PropertyNames.TRACE_ON, TraceFields.TRACE_ON))
                + MessageProperties.encode(Map.of(PropertyNames.CLUSTER, clusterName));
    }

    /**
     * The result of one pass over the properties.
     *
     * @param properties the properties as they are stored
     * @param uniqueId the client's unique id, or one from the broker if the client set none
     * @param plain true if no property requests a transaction, a delay or a priority
     * @param keys the number of words in KEYS
     * @param withinLimit whether the client's properties fit into {@link BrokerProperties#MAX_SENT_BYTES}
     */
    record Stamped(String properties, String uniqueId, boolean plain, int keys, boolean withinLimit) {}

    /**
     * Converts a message's properties.
     *
     * @param properties the properties in wire form; entries without a name or a value are dropped, as by stock brokers
     */
    Stamped normalize(String properties) {
        StringBuilder out = new StringBuilder(properties.length() + stamp.length() + SPARE_CHARS);
        String uniqueId = null;
        boolean plain = true;
        int keys = 0;
        int start = 0;
        while (start < properties.length()) {
            int end = MessageProperties.entryEnd(properties, start);
            int separator = MessageProperties.nameEnd(properties, start, end);
            boolean kept = separator > start && separator < end - 1 && isKept(properties, start, separator, end);
            if (kept && is(PropertyNames.UNIQ_KEY, properties, start, separator)) {
                // Keep only the first id. The broker uses the first, whereas consumers would use the last.
                kept = uniqueId == null;
                uniqueId = kept ? properties.substring(separator + 1, end) : uniqueId;
            }
            if (kept) {
                keys += is(PropertyNames.KEYS, properties, start, separator)
                        ? words(properties, separator + 1, end)
                        : 0;
                plain &= !affectsDelivery(properties, start, separator);
                out.append(properties, start, end).append(MessageProperties.ENTRY_SEPARATOR);
            }
            start = end + 1;
        }
        boolean withinLimit = BrokerProperties.fits(out, BrokerProperties.MAX_SENT_BYTES);
        if (uniqueId == null) {
            uniqueId = ids.next();
            out.append(MessageProperties.encode(Map.of(PropertyNames.UNIQ_KEY, uniqueId)));
        }
        return new Stamped(out.append(stamp).toString(), uniqueId, plain, keys, withinLimit);
    }

    private static int words(String properties, int from, int to) {
        int words = 0;
        for (int at = from; at < to; at++) {
            words += properties.charAt(at) != ' ' && (at == from || properties.charAt(at - 1) == ' ') ? 1 : 0;
        }
        return words;
    }

    private static boolean affectsDelivery(String properties, int start, int separator) {
        return properties.startsWith(DeliveryTimes.PREFIX, start)
                || is(PropertyNames.DELAY, properties, start, separator)
                || is(PropertyNames.PRIORITY, properties, start, separator)
                || is(PropertyNames.TRAN_MSG, properties, start, separator);
    }

    private static boolean isKept(String properties, int start, int separator, int end) {
        if (BrokerProperties.isReserved(properties, start, separator)) {
            return false;
        }
        for (int i = 0; i < REPLACED.size(); i++) {
            if (is(REPLACED.get(i), properties, start, separator)) {
                return false;
            }
        }
        // Clients set WAIT to get the response only after the message is stored. Consumers have no use for it.
        return !is(PropertyNames.WAIT, properties, start, separator)
                || !"true".equalsIgnoreCase(properties.substring(separator + 1, end));
    }

    private static boolean is(String name, String properties, int start, int separator) {
        return separator - start == name.length() && properties.startsWith(name, start);
    }
}
