package io.ringmq.broker.topic;

import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.remoting.cluster.TopicRules;
import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.store.record.ProposedRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Validates topics and the length of topic lists. Each refusal is INVALID_PARAMETER and names the cause. */
final class TopicChecks {
    private static final List<String> FILTER_TYPES = List.of(TopicConfig.SINGLE_TAG, TopicConfig.MULTI_TAG);
    private static final List<String> BOOLEAN_VALUES = List.of("true", "false");
    private static final int MAX_ATTRIBUTES = 64;
    private static final int MAX_ATTRIBUTE_CHARS = 1_024;

    /** The maximum length of a list, so that it fits into a log entry. */
    static final int MAX_ITEMS = 1_000;

    /** The maximum number of records for one list. A list of deletions needs more records than it has items. */
    private static final int MAX_RECORDS = 10 * MAX_ITEMS;

    private TopicChecks() {}

    private static void requireName(String topic) {
        String reason = TopicNames.reasonInvalid(topic);
        if (reason != null) {
            throw new RefusedException(Reason.INVALID, reason);
        }
    }

    /** Checks the length of a request's list, and returns the list. */
    static <T> List<T> requireBounded(List<T> items) {
        if (items.isEmpty() || items.size() > MAX_ITEMS) {
            throw new RefusedException(
                    Reason.INVALID, "a list has 1 to " + MAX_ITEMS + " items, this one has " + items.size());
        }
        return items;
    }

    /** Checks the number of records for a request's list, and returns the records. */
    static List<ProposedRecord> requireFits(List<ProposedRecord> records) {
        if (records.size() > MAX_RECORDS) {
            throw new RefusedException(
                    Reason.INVALID,
                    "with their retry topics and consumers these are " + records.size() + " changes, more than "
                            + MAX_RECORDS + "; send fewer at a time");
        }
        return records;
    }

    /**
     * Validates and converts a topic that a tool has sent.
     *
     * @throws RefusedException with INVALID if it is invalid
     */
    static TopicConfig validate(io.ringmq.remoting.body.TopicBodies.TopicConfig body) {
        requireName(body.topicName());
        try {
            return requireWithinLimits(new TopicConfig(
                    body.topicName(),
                    body.readQueueNums(),
                    body.writeQueueNums(),
                    body.perm(),
                    body.topicFilterType(),
                    body.topicSysFlag(),
                    body.order(),
                    withoutPlusSigns(body.attributes())));
        } catch (IllegalArgumentException e) {
            throw new RefusedException(Reason.INVALID, String.valueOf(e.getMessage()), e);
        }
    }

    /** Refuses a topic that would not fit into a record or has meaningless values, before it is proposed. */
    private static TopicConfig requireWithinLimits(TopicConfig config) {
        if (!FILTER_TYPES.contains(config.filterType())) {
            throw new IllegalArgumentException("the filter type of a topic is one of " + FILTER_TYPES);
        }
        boolean longText = config.attributes().entrySet().stream()
                .anyMatch(attribute -> attribute.getKey().length() > MAX_ATTRIBUTE_CHARS
                        || attribute.getValue().length() > MAX_ATTRIBUTE_CHARS);
        if (longText || config.attributes().size() > MAX_ATTRIBUTES) {
            throw new IllegalArgumentException("a topic has at most " + MAX_ATTRIBUTES
                    + " attributes, names and values of" + " at most " + MAX_ATTRIBUTE_CHARS + " characters");
        }
        String deduplication = config.attributes().getOrDefault(TopicConfig.DEDUPLICATION, "false");
        if (!BOOLEAN_VALUES.contains(deduplication)) {
            throw new IllegalArgumentException("the attribute " + TopicConfig.DEDUPLICATION + " is one of "
                    + BOOLEAN_VALUES + ", not " + deduplication);
        }
        return config;
    }

    /** Strips the plus sign from attribute names. Tools may write {@code +name} to set a value in a list too. */
    private static Map<String, String> withoutPlusSigns(Map<String, String> attributes) {
        Map<String, String> plain = new TreeMap<>();
        attributes.forEach((name, value) -> plain.put(name.startsWith("+") ? name.substring(1) : name, value));
        return plain;
    }

    /**
     * Validates and converts a topic from the header of a request.
     *
     * @param existing the existing topic; null if there is none
     * @throws RefusedException with INVALID if it is invalid
     */
    static TopicConfig validate(CreateTopicHeader header, @Nullable TopicConfig existing) {
        requireName(header.topic());
        try {
            return requireWithinLimits(new TopicConfig(
                    header.topic(),
                    header.readQueueCount(),
                    header.writeQueueCount(),
                    header.perm(),
                    header.topicFilterType(),
                    header.topicSysFlag(),
                    header.order(),
                    attributes(existing == null ? Map.of() : existing.attributes(), header.attributes())));
        } catch (IllegalArgumentException e) {
            throw new RefusedException(Reason.INVALID, String.valueOf(e.getMessage()), e);
        }
    }

    /** Applies attribute changes: {@code +name=value} sets an attribute, and {@code -name} removes it. */
    private static Map<String, String> attributes(Map<String, String> existing, @Nullable String changes) {
        Map<String, String> attributes = new TreeMap<>(existing);
        if (changes == null || changes.isBlank()) {
            return attributes;
        }
        for (String change : changes.split(",")) {
            int equals = change.indexOf('=');
            if (change.startsWith("+") && equals > 1) {
                attributes.put(change.substring(1, equals), change.substring(equals + 1));
            } else if (change.startsWith("-") && change.length() > 1 && equals < 0) {
                attributes.remove(change.substring(1));
            } else if (!change.equals(TopicRules.NEEDS_RETENTION) && !change.equals(TopicRules.NEEDS_SIZE_LIMIT)) {
                throw new RefusedException(
                        Reason.INVALID, "attribute change '" + change + "' must be +name=value or -name");
            }
        }
        return attributes;
    }
}
