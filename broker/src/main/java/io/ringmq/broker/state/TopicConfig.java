package io.ringmq.broker.state;

import io.ringmq.remoting.body.TopicBodies;
import java.util.HashMap;
import java.util.Map;

/**
 * A topic as RocketMQ's tools know it.
 *
 * @param readQueues queues 0 to readQueues - 1 are offered to consumers; 0 to {@link #MAX_QUEUES}
 * @param writeQueues queues 0 to writeQueues - 1 are offered to producers; 0 to {@link #MAX_QUEUES}
 * @param permission sum of {@link #READ}, {@link #WRITE}, {@link #INHERIT} and {@link #PRIORITY}
 * @param filterType SINGLE_TAG or MULTI_TAG
 * @param sysFlag bits of the protocol; 0 for ordinary topics
 * @param order whether the topic is declared as ordered
 * @param attributes free attributes, without the plus or minus sign of change requests
 * @param compacted whether it keeps the last message of each key. Set at its creation and for good; the attribute
 *     {@link #CLEANUP_POLICY} alone does not tell, since topics from before feature level 3 may carry it
 */
public record TopicConfig(
        String name,
        int readQueues,
        int writeQueues,
        int permission,
        String filterType,
        int sysFlag,
        boolean order,
        Map<String, String> attributes,
        boolean compacted) {

    public static final int MAX_QUEUES = 1 << 16;
    public static final int PRIORITY = 8;
    public static final int READ = 4;
    public static final int WRITE = 2;
    /** Other topics may be created after this one's example. */
    public static final int INHERIT = 1;

    public static final String SINGLE_TAG = "SINGLE_TAG";
    public static final String MULTI_TAG = "MULTI_TAG";

    /** Attribute of topics that store a send once, however often its producer repeats it: true or false. */
    public static final String DEDUPLICATION = "deduplication";

    /** Attribute with the kind of messages that a topic is for, such as FIFO or PRIORITY. */
    public static final String MESSAGE_TYPE = "message.type";

    /** Attribute that asks for a compacted topic, with the value {@link #COMPACTION}. */
    public static final String CLEANUP_POLICY = TopicBodies.TopicConfig.CLEANUP_POLICY;

    public static final String COMPACTION = TopicBodies.TopicConfig.COMPACTION;

    /** Attribute of compacted topics: for how many milliseconds a tombstone stays after it has left the log. */
    public static final String DELETE_RETENTION_MS = "delete.retention.ms";

    private static final int ALL_PERMISSIONS = PRIORITY | READ | WRITE | INHERIT;

    public TopicConfig {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a topic needs a name");
        }
        if (readQueues < 0 || readQueues > MAX_QUEUES || writeQueues < 0 || writeQueues > MAX_QUEUES) {
            throw new IllegalArgumentException("topic " + name + " cannot have " + readQueues + " read and "
                    + writeQueues + " write queues; each is 0 to " + MAX_QUEUES);
        }
        if ((permission & ~ALL_PERMISSIONS) != 0) {
            throw new IllegalArgumentException("topic " + name + " cannot have permission " + permission
                    + "; it is a sum of 4 (read), 2 (write), 1 (inherit) and 8 (priority)");
        }
        attributes = Map.copyOf(attributes);
        // One text for all topics.
        filterType = filterType.equals(SINGLE_TAG) ? SINGLE_TAG : filterType;
    }

    /** A topic that is not compacted. */
    public TopicConfig(
            String name,
            int readQueues,
            int writeQueues,
            int permission,
            String filterType,
            int sysFlag,
            boolean order,
            Map<String, String> attributes) {
        this(name, readQueues, writeQueues, permission, filterType, sysFlag, order, attributes, false);
    }

    /** The same topic, compacted or not. */
    public TopicConfig withCompacted(boolean wanted) {
        return new TopicConfig(
                name, readQueues, writeQueues, permission, filterType, sysFlag, order, attributes, wanted);
    }

    /** This configuration as a change of a topic, without what it cannot change: whether that is compacted, and then its queues. */
    TopicConfig changing(TopicConfig known) {
        if (!known.compacted) {
            return compacted ? withCompacted(false) : this;
        }
        Map<String, String> kept = new HashMap<>(attributes);
        kept.put(CLEANUP_POLICY, COMPACTION);
        return new TopicConfig(
                name, known.readQueues, known.writeQueues, permission, filterType, sysFlag, order, kept, true);
    }

    /** Whether its attributes ask for compaction, in any case of letters, as RocketMQ reads them. */
    public boolean asksForCompaction() {
        return TopicBodies.TopicConfig.asksForCompaction(attributes);
    }

    /** Whether it is compacted and has one queue, so that the offsets of its messages are versions of their keys. */
    public boolean isTable() {
        return compacted && queues() == 1;
    }

    /** A topic with as many queues to read as to write, readable and writable. */
    public static TopicConfig of(String name, int queues) {
        return of(name, queues, READ | WRITE);
    }

    /** A topic with as many queues to read as to write. */
    public static TopicConfig of(String name, int queues, int permission) {
        return new TopicConfig(name, queues, queues, permission, SINGLE_TAG, 0, false, Map.of());
    }

    public boolean readable() {
        return (permission & READ) != 0;
    }

    public boolean writable() {
        return (permission & WRITE) != 0;
    }

    /** Whether a send is stored: also while the topic is only taken out of the routes. */
    public boolean takesSends() {
        return writable() || "true".equals(attributes.get(TopicBodies.TopicConfig.LATE_SENDS));
    }

    public boolean inheritable() {
        return (permission & INHERIT) != 0;
    }

    /** Whether a send that its producer repeats is stored once. */
    public boolean deduplicates() {
        return "true".equals(attributes.get(DEDUPLICATION));
    }

    /** Whether pops begin at its highest queue. This has nothing to do with the permission bit {@link #PRIORITY}. */
    public boolean prioritizes() {
        return "PRIORITY".equals(attributes.get(MESSAGE_TYPE));
    }

    /** The number of queue ids in use: the larger of both counts. */
    public int queues() {
        return Math.max(readQueues, writeQueues);
    }
}
