package io.ringmq.store.queue;

import io.ringmq.store.state.KeyRange;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The keys of index records and pages. They are big-endian and therefore sort by offset:
 *
 * <pre>
 *  offset  size  field
 *  0       4     topic id
 *  4       4     queue id
 *  8       8     queue offset of the first message
 * </pre>
 */
final class IndexKeys {

    /** The length of the prefix that the keys of a queue share. */
    static final int QUEUE_BYTES = 2 * Integer.BYTES;

    private static final int KEY_BYTES = QUEUE_BYTES + Long.BYTES;

    static final byte[] AFTER_ALL = afterAll();

    private IndexKeys() {}

    static byte[] of(int topicId, int queueId, long queueOffset) {
        return ByteBuffer.allocate(KEY_BYTES)
                .putInt(topicId)
                .putInt(queueId)
                .putLong(queueOffset)
                .array();
    }

    static KeyRange ofTopic(int topicId) {
        return KeyRange.prefix(
                ByteBuffer.allocate(Integer.BYTES).putInt(topicId).array());
    }

    static int topicId(byte[] key) {
        return ByteBuffer.wrap(key).getInt(0);
    }

    static int queueId(byte[] key) {
        return ByteBuffer.wrap(key).getInt(Integer.BYTES);
    }

    static long offset(byte[] key) {
        return ByteBuffer.wrap(key).getLong(QUEUE_BYTES);
    }

    private static byte[] afterAll() {
        byte[] key = new byte[KEY_BYTES];
        Arrays.fill(key, (byte) 0xFF);
        return key;
    }
}
