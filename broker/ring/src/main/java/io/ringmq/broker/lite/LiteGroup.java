package io.ringmq.broker.lite;

import io.ringmq.broker.state.Invariant;
import io.ringmq.broker.state.LiteProgress.Published;
import io.ringmq.broker.state.PayloadReader;
import io.ringmq.broker.state.PayloadWriter;
import io.ringmq.broker.state.ScanFloor;
import io.ringmq.broker.state.StateCommand;
import io.ringmq.remoting.message.LiteSettings;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group that is bound to a parent topic. Only the apply thread modifies it; any thread may read it. The stored
 * form is:
 *
 * <pre>
 *  version 1, name text, epoch 8, start position 8, last change 8, lag 8, messages in its lite topics 8
 * </pre>
 */
public final class LiteGroup {
    private final LiteParent parent;
    private final long number;
    private final String name;

    /** Stands for all members of a wildcard group. */
    final Subscriber everyMember;

    final Map<String, Subscriber> byClientId = new ConcurrentHashMap<>();
    final Map<Long, Subscriber> byNumber = new ConcurrentHashMap<>();

    /** Bounds the keys of the first unfinished messages. */
    final ScanFloor<Long> unfinished = newFloor();

    volatile LiteSettings settings = LiteSettings.NONE;

    /** Rises with each reset. */
    volatile long epoch;

    /** The parent's offset at which new cursors start, and to which the last reset has moved all others. */
    volatile long startPosition;

    /** See {@link LiteParent#lastChange}. */
    volatile long lastChange;

    volatile long lag;

    /** The messages of the lite topics in which the group has a cursor. */
    volatile long messages;

    volatile long subscriptions;
    volatile Published published = new Published(0, true);
    private long lagInEntry;
    private long messagesInEntry;

    LiteGroup(LiteParent parent, long number, String name) {
        this.parent = parent;
        this.number = number;
        this.name = name;
        everyMember = new Subscriber(this, number, "");
    }

    static ScanFloor<Long> newFloor() {
        return new ScanFloor<>(0L, Long.MAX_VALUE, Math::min);
    }

    public LiteParent parent() {
        return parent;
    }

    long number() {
        return number;
    }

    public String name() {
        return name;
    }

    public LiteSettings settings() {
        return settings;
    }

    public long subscriptions() {
        return subscriptions;
    }

    /** Returns the subscriber that a client receives as, or null if the client has no subscriptions. */
    public @Nullable Subscriber subscriberOf(String clientId) {
        return settings.isWildcard() ? everyMember : byClientId.get(clientId);
    }

    public @Nullable Subscriber subscriber(long subscriber) {
        return subscriber == number ? everyMember : byNumber.get(subscriber);
    }

    /** Returns the client ids of a cursor's subscribers, with an asterisk for all members of a wildcard group. */
    public List<String> clientIds(Cursor cursor) {
        return cursor.subscribers.stream()
                .map(this::subscriber)
                .filter(Objects::nonNull)
                .map(subscriber -> subscriber.equals(everyMember) ? "*" : subscriber.clientId())
                .toList();
    }

    /** Returns whether a cursor reflects the group's last reset. */
    public boolean isCurrent(Cursor cursor) {
        return cursor.epoch == epoch;
    }

    /** Returns whether a reset or a change of the settings has yet to reach some lite topics. */
    boolean awaitsSweep() {
        return lastChange > parent.sweptChange;
    }

    /** Counts a change of a cursor. Readers see the totals only at the end of the entry, when they are consistent. */
    void add(long moreLag, long moreMessages) {
        lagInEntry += moreLag;
        messagesInEntry += moreMessages;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the apply thread writes
    void endOfEntry() {
        lag += lagInEntry;
        messages += messagesInEntry;
        lagInEntry = 0;
        messagesInEntry = 0;
        Invariant.check(lag >= 0 && lag <= messages, "a group lags by at most the messages of its lite topics");
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the apply thread writes
    void addSubscriptions(int more) {
        subscriptions += more;
    }

    /** Called when the store has everything that has been applied, with the end of the parent. */
    void publish(long end) {
        published =
                new Published(awaitsSweep() ? startPosition : end, end > startPosition && parent.messages > messages);
    }

    byte[] key() {
        return LiteKeys.of(parent.id(), LiteKeys.GROUP, number);
    }

    byte[] encode() {
        return new PayloadWriter()
                .putByte(StateCommand.VERSION)
                .putText(name)
                .putLong(epoch)
                .putLong(startPosition)
                .putLong(lastChange)
                .putLong(lag)
                .putLong(messages)
                .toBytes();
    }

    static LiteGroup decode(LiteParent parent, byte[] key, byte[] value) {
        return PayloadReader.readVersioned("a lite group", ByteBuffer.wrap(value), in -> {
            LiteGroup group = new LiteGroup(parent, LiteKeys.lastNumber(key), in.getText());
            group.epoch = in.getLong();
            group.startPosition = in.getLong();
            group.lastChange = in.getLong();
            group.lag = in.getLong();
            group.messages = in.getLong();
            return group;
        });
    }
}
