package io.ringmq.broker.lite;

import io.ringmq.broker.state.PayloadReader;
import io.ringmq.broker.state.PayloadWriter;
import io.ringmq.broker.state.StateCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The row of one lite topic: the range of its offsets, and the cursor of each group. It exists while the lite topic has
 * messages, subscribers or a batch in flight. Each reader decodes its own copy. The stored form consists of varints:
 *
 * <pre>
 *  version 1, start, end, position of the start, ring time of the last send, count, { cursor } * count,
 *  and if it has kept messages: their end
 * </pre>
 */
public final class LiteTopic {
    /** The sizes on disk, each apart from the name in its key or value. */
    private static final int ROW_BYTES = 48;

    private static final int MESSAGE_BYTES = 32;
    private static final int CURSOR_BYTES = 64;
    private static final int SUBSCRIPTION_BYTES = 80;

    private final String name;
    long start;
    long end;

    /** The messages before this offset are {@linkplain KeptMessages kept}. It is 0 if there are none. */
    long keptEnd;

    long firstPosition = Cursor.NONE;

    /**
     * The ring time of the last send. From level 6 on, a lite topic without messages has the time at which a subscriber last
     * went away, and keeps the cursors without subscribers until that is 0.
     */
    long lastSendMs;

    final List<Cursor> cursors = new ArrayList<>(1);

    LiteTopic(String name) {
        this.name = name;
    }

    public String name() {
        return name;
    }

    /** Returns the offset of the first indexed message. Retention may have deleted it since the last sweep. */
    public long start() {
        return start;
    }

    public long end() {
        return end;
    }

    long messages() {
        return end - start;
    }

    /** Returns the number of kept messages, which are the first ones. */
    public long kept() {
        return Math.max(0, keptEnd - start);
    }

    /** Returns the cursor of a group, or null if it has never subscribed. */
    public @Nullable Cursor cursor(LiteGroup group) {
        return cursor(group.number());
    }

    @Nullable
    Cursor cursor(long group) {
        for (Cursor cursor : cursors) {
            if (cursor.group == group) {
                return cursor;
            }
        }
        return null;
    }

    int subscriptions() {
        int count = 0;
        for (Cursor cursor : cursors) {
            count += cursor.subscribers.size() - (cursor.subscribers.contains(cursor.group) ? 1 : 0);
        }
        return count;
    }

    /** Returns whether the lite topic has no messages, and remembers a group whose subscribers have gone away. */
    boolean awaitsFirstMessage() {
        return messages() == 0 && lastSendMs != 0 && cursors.stream().anyMatch(cursor -> cursor.subscribers.isEmpty());
    }

    /** Returns the size that is charged to the budget. */
    long bytes() {
        return messages() == 0 && cursors.isEmpty()
                ? 0
                : ROW_BYTES
                        + name.length()
                        + messages() * ofMessage(name)
                        + (long) cursors.size() * (CURSOR_BYTES + name.length())
                        + (long) subscriptions() * (SUBSCRIPTION_BYTES + 2 * name.length());
    }

    static long ofMessage(String name) {
        return MESSAGE_BYTES + (long) name.length();
    }

    /** Returns the size of a row with one cursor. */
    static long ofName(String name) {
        return ROW_BYTES + CURSOR_BYTES + 2L * name.length();
    }

    static long ofSubscription(String name) {
        return SUBSCRIPTION_BYTES + 2L * name.length();
    }

    LiteTopic copy() {
        LiteTopic copy = new LiteTopic(name);
        copy.start = start;
        copy.end = end;
        copy.keptEnd = keptEnd;
        copy.firstPosition = firstPosition;
        copy.lastSendMs = lastSendMs;
        cursors.forEach(cursor -> copy.cursors.add(cursor.copy()));
        return copy;
    }

    byte[] encode() {
        PayloadWriter out = new PayloadWriter().putByte(StateCommand.VERSION);
        out.putVarLong(start).putVarLong(end).putVarLong(firstPosition).putVarLong(lastSendMs);
        out.putVarLong(cursors.size());
        cursors.forEach(cursor -> cursor.write(out));
        return (keptEnd > 0 ? out.putVarLong(keptEnd) : out).toBytes();
    }

    /** Decodes a row. A lite topic without one is empty. */
    static LiteTopic decode(String name, byte @Nullable [] value) {
        LiteTopic topic = new LiteTopic(name);
        return value == null ? topic : PayloadReader.readVersioned("a lite topic", ByteBuffer.wrap(value), topic::read);
    }

    private LiteTopic read(PayloadReader in) {
        start = in.getVarLong();
        end = in.getVarLong();
        firstPosition = in.getVarLong();
        lastSendMs = in.getVarLong();
        cursors.addAll(Cursor.readList(in, Cursor::read));
        keptEnd = in.hasMore() ? in.getVarLong() : 0;
        return this;
    }
}
