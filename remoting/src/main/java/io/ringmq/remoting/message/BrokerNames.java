package io.ringmq.remoting.message;

import org.jspecify.annotations.Nullable;

/**
 * The standby name: a ring's second name, under which routes show one of its followers to producers.
 *
 * <p>A stock producer refreshes its routes only every 30 seconds, but after an error it immediately tries a queue of
 * another broker name. The standby name provides such a queue, and the follower behind it forwards the message to the
 * current leader.
 *
 * <p>That queue is the ring's last one. A route lists the other queues under the ring's own name, so a topic has the
 * same writable queues in the same order, whether or not the route has a standby.
 */
public final class BrokerNames {
    /** The number of readable queues that a route lists for a standby name. */
    public static final int STANDBY_READ_QUEUES = 0;

    /** The number of writable queues that a route lists for a standby name. */
    public static final int STANDBY_WRITE_QUEUES = 1;

    private static final String STANDBY_SUFFIX = "-standby";

    /** No ring's name can end like this. */
    public static final String WATCH_SUFFIX = "~watch";

    private static final int MAX_RING_NAME = 64;

    /** Describes the names that {@link #isRingName} accepts. */
    public static final String RING_NAME_RULE = "a name that starts with a letter and has at most " + MAX_RING_NAME
            + " letters, digits, '-' and '_', optionally prefixed with room@ for clients that allocate"
            + " queues by machine room";

    private BrokerNames() {}

    /** Returns whether a name has the form of a ring's name, or of its standby name. */
    public static boolean isRingName(String name) {
        return name.length() <= MAX_RING_NAME && name.matches("[a-zA-Z][a-zA-Z0-9_-]*(?:@[a-zA-Z0-9_-]+)?");
    }

    /** Returns the standby name of a ring. */
    public static String standby(String ringName) {
        return ringName + STANDBY_SUFFIX;
    }

    /** Returns the name under which the route of a retry topic lists a ring's watch queues (docs/adr/0076). */
    public static String watch(String ringName) {
        return ringName + WATCH_SUFFIX;
    }

    /** Returns whether a name has the form of a standby name, which no ring may use as its own. */
    public static boolean isStandby(String brokerName) {
        return brokerName.endsWith(STANDBY_SUFFIX);
    }

    /**
     * Returns the ring's id of the queue that a client addressed.
     *
     * @param brokerName the name that the client addressed; null from clients that do not send it, whose routes have no
     *     standby names
     * @param queueId the queue id in the client's route
     * @param writeQueues the topic's number of write queues in the ring
     */
    public static int queueOf(@Nullable String brokerName, int queueId, int writeQueues) {
        boolean last = queueId == 0 && writeQueues > 1 && brokerName != null && isStandby(brokerName);
        return last ? writeQueues - 1 : queueId;
    }

    /** Returns the name of a ring's Raft group and directory. JRaft does not accept '@'. */
    public static String groupOf(String ring) {
        return ring.replace('@', '_');
    }
}
