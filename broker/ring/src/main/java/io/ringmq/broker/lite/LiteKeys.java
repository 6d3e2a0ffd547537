package io.ringmq.broker.lite;

import io.ringmq.store.state.KeyRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The keys of the family LITE. Each begins with the id of its parent topic (4 bytes) and a letter. A position is an offset
 * in the parent's queue, and a name extends to the end of its key.
 *
 * <pre>
 *  key                                  value
 *  'C', group 8, subscriber 8           see Subscriber
 *  'G', group 8                         see LiteGroup
 *  'M', name, 0, offset 8               the position of that message 8, and its size 4 if it is kept
 *  'N', name                            see LiteTopic
 *  'P'                                  see LiteParent
 *  'R', group 8, subscriber 8, turn 8   the name of a lite topic that is ready: it has unread messages and no batch
 *  'S', group 8, subscriber 8, name     the ring time of the subscription 8
 *  'U', group 8, position 8             the name of the lite topic whose first unfinished message this is
 * </pre>
 */
final class LiteKeys {
    static final char SUBSCRIBER = 'C';
    static final char GROUP = 'G';
    static final char READY = 'R';
    static final char SUBSCRIPTION = 'S';
    static final char UNFINISHED = 'U';

    private static final char MESSAGE = 'M';
    private static final char NAME = 'N';
    private static final char PARENT = 'P';
    private static final int HEAD_BYTES = Integer.BYTES + 1;

    private LiteKeys() {}

    static byte[] of(int parentId, char kind, long... numbers) {
        return start(parentId, kind, 0, numbers).array();
    }

    private static ByteBuffer start(int parentId, char kind, int moreBytes, long... numbers) {
        ByteBuffer key = ByteBuffer.allocate(HEAD_BYTES + Long.BYTES * numbers.length + moreBytes)
                .putInt(parentId)
                .put((byte) kind);
        for (long number : numbers) {
            key.putLong(number);
        }
        return key;
    }

    static KeyRange all(int parentId) {
        return KeyRange.prefix(
                ByteBuffer.allocate(Integer.BYTES).putInt(parentId).array());
    }

    static byte[] parent(int parentId) {
        return of(parentId, PARENT);
    }

    static byte[] name(int parentId, String name) {
        return start(parentId, NAME, name.length()).put(bytes(name)).array();
    }

    /** Returns the keys of the lite topics from a name on, which may be empty. */
    static KeyRange namesFrom(int parentId, String name) {
        return KeyRange.of(name(parentId, name), of(parentId, (char) (NAME + 1)));
    }

    static byte[] message(int parentId, String name, long offset) {
        return start(parentId, MESSAGE, name.length() + 1 + Long.BYTES)
                .put(bytes(name))
                .put((byte) 0)
                .putLong(offset)
                .array();
    }

    static byte[] subscription(LiteGroup group, long subscriber, String name) {
        return start(group.parent().id(), SUBSCRIPTION, name.length(), group.number(), subscriber)
                .put(bytes(name))
                .array();
    }

    /** Returns the name that follows some numbers in a key. */
    static String nameIn(byte[] key, int numbers) {
        int from = HEAD_BYTES + Long.BYTES * numbers;
        return new String(key, from, key.length - from, StandardCharsets.US_ASCII);
    }

    static long lastNumber(byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
    }

    static byte[] bytes(String name) {
        return name.getBytes(StandardCharsets.US_ASCII);
    }
}
