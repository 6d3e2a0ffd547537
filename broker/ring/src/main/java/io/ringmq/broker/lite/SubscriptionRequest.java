package io.ringmq.broker.lite;

import java.util.List;

/**
 * A client's request to change its subscriptions to the lite topics of a parent.
 *
 * @param start where the group continues in each lite topic that {@link Kind#ADD} adds
 */
public record SubscriptionRequest(
        String group, String topic, String clientId, Kind kind, LiteCommand.Start start, List<String> names) {
    /** What the names mean. */
    public enum Kind {
        ADD,
        REMOVE,
        /** The names are all that the client believes it has. */
        REPLACE,
        /** The client leaves, and the names are ignored. */
        REMOVE_ALL
    }

    /**
     * The result of a request.
     *
     * @param evicted the names of a complete set that have passed to another client of an exclusive group
     */
    public record Result(List<String> evicted) {}
}
