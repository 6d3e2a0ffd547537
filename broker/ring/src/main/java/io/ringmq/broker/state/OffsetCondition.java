package io.ringmq.broker.state;

/**
 * A compare-and-set on a committed offset that guards the following records of its entry. If the offset has the
 * expected value, it moves to the next value and the guarded records are applied; otherwise they are skipped. A
 * forwarded message and the progress of the forwarding thus take effect together and exactly once, however often they
 * are proposed.
 *
 * @param group the group whose committed offset is compared
 * @param expectedOffset the expected offset, or -1 if there must be none yet
 * @param nextOffset the new committed offset, at least 0
 * @param guardedRecords the number of following records in the entry that depend on the condition, at least 0
 */
public record OffsetCondition(
        String group, String topic, int queueId, long expectedOffset, long nextOffset, int guardedRecords) {

    public OffsetCondition {
        if (queueId < 0 || expectedOffset < -1 || nextOffset < 0 || guardedRecords < 0) {
            throw new IllegalArgumentException("a condition cannot move the offset of queue " + queueId + " from "
                    + expectedOffset + " to " + nextOffset + " for " + guardedRecords + " records");
        }
    }

    /** Returns this condition with another number of guarded records. */
    public OffsetCondition guarding(int records) {
        return new OffsetCondition(group, topic, queueId, expectedOffset, nextOffset, records);
    }
}
