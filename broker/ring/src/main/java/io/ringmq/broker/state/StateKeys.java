package io.ringmq.broker.state;

import io.ringmq.store.state.Family;
import io.ringmq.store.state.StateStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The keys and plain values of the state in its store.
 *
 * <pre>
 *  family       key                                                        value
 *  META         nextTopicId | topicVersion | featureLevel                  number 8
 *               leaderAddress                                              payload of LEADER_ADDRESS
 *               changedSettings                                            payload of PUT_SETTINGS
 *               ringAge | groupOrigin/ group | idleGroup/ group            see IdleGroups
 *               expired ...                                                see ExpiredProgress
 *               incarnation | lastEpoch | groupEpochs/ | topicEpochs/      see Epochs
 *               restoredAt | lastVersions/ | versions/ | ends/             see RingHistory
 *               formerConsumers/ topic                                     see FormerConsumers
 *               skipped/ index in decimal                                  that index 8, see RingState
 *               user/ name                                                 a user with its policies
 *               locks                                                      term 8, uptime 8, first uptime of the term 8,
 *                                                                          last epoch 8
 *  TOPICS       name (UTF-8)                                               version 1, topic id 4, topic as in PUT_TOPIC,
 *                                                                          and a further byte 1 if it is compacted
 *  GROUPS       name (UTF-8)                                               version 1, group as in PUT_GROUP
 *  OFFSETS      group length 2, group, topic length 2, topic, queue id 4   offset 8, and a further byte 1 for a pending
 *                                                                          reset. With an epoch above 0: offset 8,
 *                                                                          reset flag, epoch 8
 *  LOCKS        as in OFFSETS                                              see QueueLock
 *  QUEUE_INDEX  see QueueIndex; the last record of a queue also gives its end offset
 *  POPS         see PopKeys
 *  KEY_INDEX    see KeyIndex
 *  TRANSACTIONS see TransactionState
 *  TIMERS       see TimerState, also for its keys in META
 *  SENT         see DeduplicationState
 *  PRODUCERS    see IdempotentProducers, also for its keys in META
 *  ROW_KEYS, ROWS  see RowKeys
 *  ARCHIVE      see ArchiveIndex
 *  LITE         see LiteKeys
 *  QUEUE_PAGES  see IndexPages
 * </pre>
 *
 * <p>Topic ids are never reused, so leftover data of a deleted topic cannot be mistaken for that of a new one.
 */
public final class StateKeys {

    static final byte[] NEXT_TOPIC_ID = name("nextTopicId");
    static final byte[] TOPIC_VERSION = name("topicVersion");
    static final byte[] LEADER_ADDRESS = name("leaderAddress");
    static final byte[] SETTINGS = name("changedSettings");

    private StateKeys() {}

    public static byte[] name(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    public static byte[] ofGroup(String group, TopicQueue queue) {
        return new PayloadWriter()
                .putText(group)
                .putText(queue.topic())
                .putInt(queue.queueId())
                .toBytes();
    }

    static byte[] offsetsOfGroup(String group) {
        return new PayloadWriter().putText(group).toBytes();
    }

    static byte[] committedOffset(long offset, boolean reset, long epoch) {
        if (epoch > 0) {
            return ByteBuffer.allocate(2 * Long.BYTES + 1)
                    .putLong(offset)
                    .put((byte) (reset ? 1 : 0))
                    .putLong(epoch)
                    .array();
        }
        return reset
                ? ByteBuffer.allocate(Long.BYTES + 1)
                        .putLong(offset)
                        .put((byte) 1)
                        .array()
                : longBytes(offset);
    }

    static boolean isReset(byte[] committedOffset) {
        return committedOffset.length > Long.BYTES && committedOffset[Long.BYTES] == 1;
    }

    static long epochOf(byte[] committedOffset) {
        return committedOffset.length > Long.BYTES + 1
                ? ByteBuffer.wrap(committedOffset).getLong(Long.BYTES + 1)
                : 0;
    }

    /** Returns the number stored under a key of META, or 0 if there is none. */
    static long number(StateStore store, byte[] key) {
        byte[] value = store.get(Family.META, key);
        return value == null ? 0 : toLong(value);
    }

    public static byte[] longBytes(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    public static long toLong(byte[] value) {
        return ByteBuffer.wrap(value).getLong();
    }
}
