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
 * Brings the property string of an incoming message into the form in which it is stored: what only the broker may say is
 * replaced or dropped, what was meant for the broker alone is dropped, and a message without a unique id gets one. It works on the
 * string, since every message passes here and a map of its properties would be built only to be written out again.
 * Thread-safe.
 */
final class PropertyStamp {
    /** Room for a unique id that the broker has to add. */
    private static final int SPARE_CHARS = 64;

    private static final List<String> REPLACED =
            List.of(PropertyNames.MSG_REGION, PropertyNames.TRACE_ON, PropertyNames.CLUSTER);

    private final String stamp;
    private final UniqueMessageIds ids;

    /** @param ids for messages whose client gave them none */
    PropertyStamp(String clusterName, UniqueMessageIds ids) {
        this.ids = ids;
        this.stamp = MessageProperties.encode(Map.of(PropertyNames.MSG_REGION, TraceFields.REGION))
                + MessageProperties.encode(Map.of(PropertyNames.TRACE_ON, TraceFields.TRACE_ON))
                + MessageProperties.encode(Map.of(PropertyNames.CLUSTER, clusterName));
    }

    /**
     * What a look at every property tells.
     *
     * @param properties as they are stored
     * @param uniqueId of the client, or of the broker if the client gave the message none
     * @param plain whether no property asks for a transaction, a delay or a priority
     * @param keys words of KEYS
     * @param leavesRoom whether the client's part is within {@link BrokerProperties#MAX_SENT_BYTES}
     */
    record Stamped(String properties, String uniqueId, boolean plain, int keys, boolean leavesRoom) {}

    /** @param properties in their wire form; entries without a name or a value are dropped, as stock brokers do */
    Stamped stamped(String properties) {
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
                // The broker goes by the first one, and consumers would go by the last.
                kept = uniqueId == null;
                uniqueId = kept ? properties.substring(separator + 1, end) : uniqueId;
            }
            if (kept) {
                keys += is(PropertyNames.KEYS, properties, start, separator)
                        ? words(properties, separator + 1, end)
                        : 0;
                plain &= !decidesFate(properties, start, separator);
                out.append(properties, start, end).append(MessageProperties.ENTRY_SEPARATOR);
            }
            start = end + 1;
        }
        boolean leavesRoom = BrokerProperties.fits(out, BrokerProperties.MAX_SENT_BYTES);
        if (uniqueId == null) {
            uniqueId = ids.next();
            out.append(MessageProperties.encode(Map.of(PropertyNames.UNIQ_KEY, uniqueId)));
        }
        return new Stamped(out.append(stamp).toString(), uniqueId, plain, keys, leavesRoom);
    }

    static int words(String properties, int from, int to) {
        int words = 0;
        for (int at = from; at < to; at++) {
            words += properties.charAt(at) != ' ' && (at == from || properties.charAt(at - 1) == ' ') ? 1 : 0;
        }
        return words;
    }

    private static boolean decidesFate(String properties, int start, int separator) {
        return properties.startsWith(DeliveryTimes.PREFIX, start)
                || is(PropertyNames.DELAY, properties, start, separator)
                || is(PropertyNames.PRIORITY, properties, start, separator)
                || is(PropertyNames.TRAN_MSG, properties, start, separator);
    }

    private static boolean isKept(String properties, int start, int separator, int end) {
        if (BrokerProperties.isOwn(properties, start, separator)) {
            return false;
        }
        for (int i = 0; i < REPLACED.size(); i++) {
            if (is(REPLACED.get(i), properties, start, separator)) {
                return false;
            }
        }
        // Clients ask for the answer after the message is stored by this; consumers have no use for it.
        return !is(PropertyNames.WAIT, properties, start, separator)
                || !"true".equalsIgnoreCase(properties.substring(separator + 1, end));
    }

    private static boolean is(String name, String properties, int start, int separator) {
        return separator - start == name.length() && properties.startsWith(name, start);
    }
}
