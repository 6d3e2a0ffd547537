package io.ringmq.broker.lite;

import io.ringmq.broker.state.PayloadReader;
import io.ringmq.broker.state.PayloadWriter;
import io.ringmq.broker.state.ScanFloor;
import io.ringmq.broker.state.StateCommand;
import io.ringmq.remoting.message.NameHash;
import java.nio.ByteBuffer;

/**
 * A client of a group that has subscriptions. Only the apply thread modifies its replicated fields; any thread may read
 * them. The stored form is:
 *
 * <pre>
 *  version 1, client id text, subscriptions 4, sum of the hashes of their names 8
 * </pre>
 */
public final class Subscriber {
    static final long UNSEEN = Long.MIN_VALUE;
    private static final int HEAP_BYTES = 320;

    private final LiteGroup group;
    private final long number;
    private final String clientId;

    /** Bounds the turns of the lite topics that are ready for this subscriber. */
    final ScanFloor<Long> ready = LiteGroup.newFloor();

    volatile int count;
    volatile long hash;

    /** The uptime at which this node, as the leader, last heard of the client. It is not replicated. */
    volatile long seenMs = UNSEEN;

    Subscriber(LiteGroup group, long number, String clientId) {
        this.group = group;
        this.number = number;
        this.clientId = clientId;
    }

    public LiteGroup group() {
        return group;
    }

    public long number() {
        return number;
    }

    /** Returns the client id, which is empty for the members of a wildcard group. */
    public String clientId() {
        return clientId;
    }

    /** Records that the client is alive, so that it keeps its subscriptions. */
    public void seen(long uptimeMs) {
        seenMs = uptimeMs;
    }

    /**
     * Counts a subscription.
     *
     * @param sign 1 if it is added, -1 if it is removed
     */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the apply thread writes
    void count(int sign, String name) {
        count += sign;
        hash += sign * NameHash.of(name);
        group.addSubscriptions(sign);
    }

    static long heapBytes(String clientId) {
        return HEAP_BYTES + 2L * clientId.length();
    }

    byte[] key() {
        return LiteKeys.of(group.parent().id(), LiteKeys.SUBSCRIBER, group.number(), number);
    }

    byte[] readyKey(long turn) {
        return LiteKeys.of(group.parent().id(), LiteKeys.READY, group.number(), number, turn);
    }

    byte[] encode() {
        return new PayloadWriter()
                .putByte(StateCommand.VERSION)
                .putText(clientId)
                .putInt(count)
                .putLong(hash)
                .toBytes();
    }

    static Subscriber decode(LiteGroup group, byte[] key, byte[] value) {
        return PayloadReader.readVersioned("a subscriber of lite topics", ByteBuffer.wrap(value), in -> {
            Subscriber subscriber = new Subscriber(group, LiteKeys.lastNumber(key), in.getText());
            subscriber.count = in.getInt();
            subscriber.hash = in.getLong();
            return subscriber;
        });
    }
}
