package io.ringmq.broker.lite;

import io.ringmq.broker.state.PayloadReader;
import io.ringmq.broker.state.PayloadWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A group's progress in one lite topic. Each reader decodes its own copy. The stored form consists of varints:
 *
 * <pre>
 *  group, epoch, offset, position, turn, queue id, moved flag,
 *  count, { deliveries } * count, count, { subscriber } * count
 * </pre>
 */
public final class Cursor {
    /** The position of a cursor that has no unfinished message. */
    public static final long NONE = -1;

    final long group;

    /** The group's epoch at the last change. An earlier one means that a reset has yet to reach this cursor. */
    long epoch;

    long offset;
    long position = NONE;

    /** The place of the lite topic among those that are ready; 0 unless it is ready. */
    long turn;

    /** The virtual queue of the batch in flight; 0 if there is none. */
    int queueId;

    /** Whether the offset was set while the batch was in flight, so that the end of the batch must not change it. */
    boolean moved;

    /**
     * The earlier deliveries of the messages from the offset on. Later messages have had none. A message that is already a
     * dead letter has the one's complement of its number.
     */
    List<Integer> deliveries = List.of();

    /** The numbers of the subscribers. The group's own number stands for all members of a wildcard group. */
    List<Long> subscribers = List.of();

    Cursor(long group, long epoch, long offset) {
        this.group = group;
        this.epoch = epoch;
        this.offset = offset;
    }

    /** Returns the first offset that the group has not finished. It changes when a batch ends. */
    public long offset() {
        return offset;
    }

    /** Returns the parent's offset of the message at {@link #offset}, or {@link #NONE}. */
    public long position() {
        return position;
    }

    /** Returns the virtual queue of the batch in flight, or 0. */
    public int queueId() {
        return queueId;
    }

    /** Returns whether the offset was set while the batch was in flight, which then says nothing about it. */
    public boolean hasMoved() {
        return moved;
    }

    /** Returns whether the lite topic has unread messages and no batch in flight. */
    public boolean isReady() {
        return turn != 0;
    }

    public List<Long> subscribers() {
        return subscribers;
    }

    /** Returns how often the message at a distance from the offset was delivered before. */
    public int deliveries(int distance) {
        int stored = distance < deliveries.size() ? deliveries.get(distance) : 0;
        return stored < 0 ? ~stored : stored;
    }

    private boolean isDeadLetter(int distance) {
        return distance < deliveries.size() && deliveries.get(distance) < 0;
    }

    /**
     * Marks a message of the batch in flight as a dead letter, and returns false if it already was one. It is delivered
     * again if an earlier message stays unacknowledged.
     */
    boolean addDeadLetter(long messageOffset) {
        if (moved || messageOffset < offset) {
            return true;
        }
        int distance = (int) (messageOffset - offset);
        boolean isNew = !isDeadLetter(distance);
        deliveries = IntStream.range(0, Math.max(deliveries.size(), distance + 1))
                .mapToObj(i -> i == distance || isDeadLetter(i) ? ~deliveries(i) : deliveries(i))
                .toList();
        return isNew;
    }

    /** Passes the messages before an offset, unless the cursor is already beyond it. */
    void advanceTo(long next) {
        if (next > offset) {
            deliveries = deliveries.subList((int) Math.min(deliveries.size(), next - offset), deliveries.size());
            offset = next;
        }
    }

    /** Sets the offset. A batch in flight still blocks the lite topic until it ends. */
    void moveTo(long next) {
        offset = next;
        deliveries = List.of();
        moved = queueId != 0;
    }

    /**
     * Ends the batch in flight.
     *
     * @param next the offset of its first unacknowledged message, or the offset after it
     * @param counts the deliveries of its messages from that offset on
     */
    void endBatch(long next, List<Integer> counts) {
        if (!moved && next >= offset) {
            advanceTo(next);
            Stream<Integer> marked =
                    IntStream.range(0, counts.size()).mapToObj(i -> isDeadLetter(i) ? ~counts.get(i) : counts.get(i));
            deliveries = Stream.concat(marked, deliveries.stream().skip(counts.size()))
                    .toList();
        }
        dropBatch();
    }

    void dropBatch() {
        queueId = 0;
        moved = false;
    }

    void setSubscribed(long subscriber, boolean subscribed) {
        if (subscribers.contains(subscriber) != subscribed) {
            subscribers = subscribed
                    ? Stream.concat(subscribers.stream(), Stream.of(subscriber)).toList()
                    : subscribers.stream().filter(other -> other != subscriber).toList();
        }
    }

    Cursor copy() {
        Cursor copy = new Cursor(group, epoch, offset);
        copy.position = position;
        copy.turn = turn;
        copy.queueId = queueId;
        copy.moved = moved;
        copy.deliveries = deliveries;
        copy.subscribers = subscribers;
        return copy;
    }

    void write(PayloadWriter out) {
        out.putVarLong(group).putVarLong(epoch).putVarLong(offset).putVarLong(position);
        out.putVarLong(turn).putVarLong(queueId).putBoolean(moved).putVarLong(deliveries.size());
        deliveries.forEach(out::putVarLong);
        out.putVarLong(subscribers.size());
        subscribers.forEach(out::putVarLong);
    }

    static Cursor read(PayloadReader in) {
        Cursor cursor = new Cursor(in.getVarLong(), in.getVarLong(), in.getVarLong());
        cursor.position = in.getVarLong();
        cursor.turn = in.getVarLong();
        cursor.queueId = in.getVarInt();
        cursor.moved = in.getBoolean();
        cursor.deliveries = readList(in, PayloadReader::getVarInt);
        cursor.subscribers = readList(in, PayloadReader::getVarLong);
        return cursor;
    }

    static <T> List<T> readList(PayloadReader in, Function<PayloadReader, T> item) {
        List<T> items = new ArrayList<>(1);
        for (int left = in.getVarInt(); left > 0; left--) {
            items.add(item.apply(in));
        }
        return items;
    }
}
