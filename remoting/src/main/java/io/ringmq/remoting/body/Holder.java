package io.ringmq.remoting.body;

import java.util.Locale;

/**
 * Somebody for whom a ring keeps messages of a topic.
 *
 * @param group the group's name, the id of an expired group whose name is unknown, or {@link #NOBODY}
 * @param bytes the uncompressed size of the messages on the ring's disks that are kept for this holder
 * @param ageMs the age of the oldest of them
 */
public record Holder(String group, Kind kind, long bytes, long ageMs) {
    /** The group of a holder that is no group. */
    public static final String NOBODY = "nobody";

    /** Why messages are kept. */
    public enum Kind {
        /** A group with members has not finished them. */
        CONNECTED,
        STOPPED,
        /** They are given up if the disks are nearly full. */
        EXPIRED,
        /** The group's dead letters are open. */
        DEAD_LETTERS,
        /** Their transactions were given up, and nobody has resumed them. */
        TRANSACTIONS,
        /** They wait at a delay level. */
        DELAYED,
        /** The topic's retention exceeds {@code fileReservedTime}, and they have not been archived. */
        RETENTION,
        /** The group's clients keep their own offsets. The messages stay for {@code fileReservedTime}. */
        BROADCASTING,
        /** No group reads them. They stay for {@code fileReservedTime}. */
        UNREAD;

        /** Returns the name that tools show, such as {@code dead-letters}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** Returns whether the messages stay until somebody acts, so that their deletion is a loss. */
        public boolean needsMessages() {
            return compareTo(RETENTION) < 0;
        }
    }

    /** Returns a phrase such as "group billing (stopped)". */
    public String describe() {
        return switch (kind) {
            case CONNECTED, STOPPED, EXPIRED, BROADCASTING -> "group " + group + " (" + kind.label() + ")";
            case DEAD_LETTERS -> "the open dead letters of group " + group;
            case TRANSACTIONS -> "transactions that were given up";
            case DELAYED -> "messages that wait at a delay level";
            case RETENTION -> "its retention, until they are archived";
            case UNREAD -> "a future reader, because no group reads them";
        };
    }

    /** Returns what an operator can do to free the messages of a topic that this holder keeps. */
    public String cure(String topic) {
        String purge = "delete the messages with 'ringmq topic purge " + topic + "'";
        String retention = "'ringmq topic change " + topic + " --retention TIME'";
        return switch (kind) {
            case CONNECTED -> "let the group catch up ('ringmq group explain " + group + "'), or " + purge;
            case STOPPED, EXPIRED ->
                "start the group, run 'ringmq group delete " + group + "' if it is abandoned, or " + purge
                        + "; deleting the topic's only group frees nothing without the purge";
            case DEAD_LETTERS ->
                "run 'ringmq dead-letters resend " + group + " --all' or 'ringmq dead-letters dismiss " + group
                        + " --all'";
            case TRANSACTIONS ->
                "read them with 'ringmq consume " + topic
                        + "', resume those that matter with RocketMQ's DefaultMQAdminExt.resumeCheckHalfMessage, and "
                        + purge;
            case DELAYED -> "wait until they are due";
            case RETENTION -> "mend the archive ('ringmq admin status'), or shorten the retention with " + retention;
            case BROADCASTING, UNREAD -> "keep them for less time with " + retention + ", or " + purge;
        };
    }
}
