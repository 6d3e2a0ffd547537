package io.ringmq.server.inspect;

import java.util.Comparator;

/**
 * The headers of the console's requests to rings. Each header validates its limits. An empty string means that a value
 * is absent.
 */
public final class Queries {
    /** The maximum number of topic or group rows in a response. */
    public static final int MAX_ROWS = 80_000;

    /** The maximum number of queues, clients or messages in a response. */
    public static final int MAX_ITEMS = 200;

    /** The maximum number of timed messages or transactions in a response. */
    public static final int MAX_WAITING = 2_200;

    /** The maximum number of body bytes that are shown. */
    public static final int MAX_BODY_BYTES = 4 << 20;

    /** An optional field beside a {@link WaitingSearch}: the lowest position among the messages of its earliest due time. */
    public static final String FROM_POSITION = "fromPosition";

    /** An optional field beside a {@link WaitingSearch}: whether to count the matches instead of listing them. */
    public static final String ONLY_COUNT = "onlyCount";

    /**
     * An additional header field for a {@link BrowseQuery} that reads dead letters from the oldest. It excludes handled
     * dead letters. In a request that resends or dismisses one, it makes the ring refuse a handled one.
     */
    public static final String ONLY_OPEN = "onlyOpen";

    private Queries() {}

    /** The sort key of a list. */
    public enum Sort {
        NAME,
        LAG,
        RATE,
        MESSAGES,
        DEAD_LETTERS
    }

    /**
     * A query for the first rows of a list. If the request body holds a JSON array of names, the rows with those names
     * are returned instead.
     *
     * @param system whether to include the broker's system topics
     * @param consuming restricts the list to the groups of this topic, and their statistics to that topic
     * @param deadLetters restricts the list to groups that have dead letters
     * @param ages whether to report the age of each group's lag or the size of each topic, which requires reading the queue indexes
     */
    public record ListQuery(
            String search,
            boolean system,
            String consuming,
            boolean deadLetters,
            Sort sort,
            boolean descending,
            int limit,
            boolean ages) {
        public ListQuery {
            check("limit", limit, MAX_ROWS);
        }

        public ListQuery first(int rows, boolean withAges) {
            return new ListQuery(search, system, consuming, deadLetters, sort, descending, rows, withAges);
        }

        /** Returns the order of the rows. Ties are broken by ascending name. */
        public <R extends ListRow<R>> Comparator<R> order() {
            Comparator<R> byName = Comparator.comparing(row -> row.name());
            Comparator<R> first = sort == Sort.NAME ? byName : Comparator.comparingDouble(row -> row.sortValue(sort));
            return (descending ? first.reversed() : first).thenComparing(byName);
        }
    }

    /** A query for one page of a topic's queues. */
    public record TopicQuery(String topic, int offset, int limit) {
        public TopicQuery {
            check("offset", offset, Integer.MAX_VALUE);
            check("limit", limit, MAX_ITEMS);
        }
    }

    /** A query for one page of a group's queues or clients. */
    public record GroupQuery(String consumerGroup, int offset, int limit) {
        public GroupQuery {
            check("offset", offset, Integer.MAX_VALUE);
            check("limit", limit, MAX_ITEMS);
        }
    }

    /** A query that previews an offset reset to a time. A negative time means the end of the queues. */
    public record ResetQuery(String consumerGroup, String topic, long timeMs) {}

    /**
     * A query for the messages of all queues of a topic, in log order.
     *
     * @param after only messages after this log position are returned
     * @param newest whether to return the last messages rather than the first in the time range
     */
    public record BrowseQuery(
            String topic, long after, long fromMs, long toMs, boolean newest, int limit, int bodyBytes) {
        public BrowseQuery {
            check("limit", limit, MAX_ITEMS);
            check("bodyBytes", bodyBytes, MAX_BODY_BYTES);
        }
    }

    /** A query for the messages of one queue, starting at an offset. */
    public record QueueQuery(String topic, int queueId, long offset, int limit) {
        public QueueQuery {
            check("limit", limit, MAX_ITEMS);
        }
    }

    /** A query for the message at a log position, provided that it belongs to this topic. */
    public record MessageQuery(String topic, long position, int bodyBytes) {
        public MessageQuery {
            check("bodyBytes", bodyBytes, MAX_BODY_BYTES);
        }
    }

    /** A query for the timed messages or transactions that are due first. */
    public record WaitingQuery(int limit) {
        public WaitingQuery {
            check("limit", limit, MAX_WAITING);
        }
    }

    /**
     * A query for a topic's timed messages or transactions that are due first.
     *
     * @param search an id or key that they must have
     * @param fromMs the earliest due time
     */
    public record WaitingSearch(String topic, boolean transactions, String search, long fromMs, int limit) {
        public WaitingSearch {
            check("limit", limit, MAX_ITEMS);
        }
    }

    /** A query for one timed message or transaction of a topic, by the position and due time from a listing. */
    public record WaitingLocation(String topic, boolean transactions, long position, long dueMs) {}

    private static void check(String name, int value, int max) {
        if (value < 0 || value > max) {
            throw new IllegalArgumentException(name + " is " + value + "; it must be 0 to " + max);
        }
    }
}
