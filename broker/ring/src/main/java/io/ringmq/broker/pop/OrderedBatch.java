package io.ringmq.broker.pop;

import io.ringmq.broker.state.PayloadReader;
import io.ringmq.broker.state.PayloadWriter;
import io.ringmq.broker.state.RingTime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a group popped in order from a queue, kept while any of them is in flight. The next pop of the
 * queue waits until they are acknowledged or, once their invisible time ends, starts at the first unacknowledged one.
 * The stored form is:
 *
 * <pre>
 *  version 1, attempt text, pop time (ms) 8, count 4,
 *    { queue offset 8, acknowledged flag, deliveries before 4, visible at (ms) 8 } * count
 *  version 2, holder text, then the same; only if there is a holder
 *  then the start 8, only if it differs from the pop time
 * </pre>
 *
 * @param attemptId the id by which the consumer that has the messages can repeat its pop; empty if the pop cannot be
 *     repeated
 * @param startMs the pop time in ring time, in which invisible times are measured
 * @param messages the messages, in ascending order of offset
 * @param holder the client id of the consumer that holds the messages; empty if there is none
 */
public record OrderedBatch(String attemptId, long popTimeMs, long startMs, List<Message> messages, String holder) {
    /** The amount by which a pop time may be ahead of the clock and still be trusted. */
    private static final long TOLERANCE_MS = 2_000;

    private static final int MESSAGE_BYTES = 21;

    /**
     * One message of the batch.
     *
     * @param deliveries the number of earlier deliveries
     * @param visibleMs the time at which its invisible time ends
     */
    public record Message(long offset, boolean acknowledged, int deliveries, long visibleMs) {
        Message acknowledge() {
            return new Message(offset, true, deliveries, visibleMs);
        }

        Message visibleAt(long atMs) {
            return new Message(offset, acknowledged, deliveries, atMs);
        }
    }

    public OrderedBatch {
        messages = List.copyOf(messages);
    }

    /** Returns the batch of a new pop, which replaces the previous batch if there is one. */
    static OrderedBatch of(PopCommand.TakeInOrder taken, @Nullable OrderedBatch before, RingTime time) {
        PopCommand.Take take = taken.take();
        long startMs = time.ofRecord(take.popTimeMs());
        List<Message> messages = take.offsets().stream()
                .map(offset -> new Message(
                        offset,
                        false,
                        before == null ? 0 : before.deliveriesUntil(taken.attemptId(), offset),
                        PopCheckpoint.dueMs(startMs, take.invisibleMs())))
                .toList();
        return new OrderedBatch(taken.attemptId(), take.popTimeMs(), startMs, messages, "");
    }

    /**
     * Converts the pop time of a later record to the time base of this batch's invisible times. That is ring time,
     * unless the batch was popped under a fast wall clock before the ring had a time; see {@link PopClock#nowMs}.
     */
    long timeOf(long laterPopTimeMs, RingTime time) {
        long ringMs = time.ofRecord(laterPopTimeMs);
        return isTooFarAhead(startMs, ringMs) ? laterPopTimeMs : ringMs;
    }

    /**
     * Returns how often a message was delivered before the next attempt. A repeated attempt is not counted, because its
     * client did not receive the response.
     */
    private int deliveriesUntil(String nextAttemptId, long offset) {
        Message message = find(offset);
        if (message == null) {
            return 0;
        }
        return message.deliveries + (belongsTo(nextAttemptId) ? 0 : 1);
    }

    /** Returns how many messages from an offset on have no retry left for the next attempt. These come first. */
    int countExhausted(long fromOffset, String nextAttemptId, int maxRetries) {
        return (int) messages.stream()
                .filter(message -> message.offset >= fromOffset
                        && deliveriesUntil(nextAttemptId, message.offset) > Math.max(0, maxRetries))
                .count();
    }

    /**
     * Returns how many messages from an offset on precede the first withheld one, or 0 if there is none. A message
     * counts as withheld if it became visible long before the in-flight message ahead of it, as after a refused dead
     * letter. Half the pause is enough, because a record's ring time is not exact.
     */
    int countBeforeWithheld(long fromOffset) {
        List<Message> rest = messages.stream()
                .filter(message -> message.offset >= fromOffset)
                .toList();
        long aheadMs = Long.MIN_VALUE;
        for (int i = 0; i < rest.size(); i++) {
            Message message = rest.get(i);
            if (!message.acknowledged) {
                if (message.visibleMs + PopLimits.DEAD_LETTER_PAUSE_MS / 2 < aheadMs) {
                    return i;
                }
                aheadMs = message.visibleMs;
            }
        }
        return 0;
    }

    boolean belongsTo(String otherAttemptId) {
        return !attemptId.isEmpty() && attemptId.equals(otherAttemptId);
    }

    private @Nullable Message find(long offset) {
        for (Message message : messages) {
            if (message.offset == offset) {
                return message;
            }
        }
        return null;
    }

    /** Returns whether this batch blocks a pop of the queue at a given time. It never blocks its own attempt. */
    public boolean blocks(long atMs, String nextAttemptId) {
        return !belongsTo(nextAttemptId) && blockedUntilMs() > atMs;
    }

    /** Returns whether a later pop may replace this batch. */
    boolean mayBeReplacedBy(PopCommand.Take take, String nextAttemptId, RingTime time) {
        boolean wasSetBack = time.latest() != null && isTooFarAhead(popTimeMs, take.popTimeMs());
        return (take.popTimeMs() > popTimeMs || wasSetBack) && !blocks(timeOf(take.popTimeMs(), time), nextAttemptId);
    }

    /** Returns the time at which the last invisible time ends. */
    public long blockedUntilMs() {
        long until = Long.MIN_VALUE;
        for (Message message : messages) {
            until = message.acknowledged ? until : Math.max(until, message.visibleMs);
        }
        return until;
    }

    /** Returns the lowest unacknowledged offset, which must exist. */
    long firstInFlight() {
        for (Message message : messages) {
            if (!message.acknowledged) {
                return message.offset;
            }
        }
        throw new IllegalStateException("all messages are acknowledged in " + this);
    }

    /** Returns the number of messages in flight. */
    int inFlightCount() {
        int count = 0;
        for (Message message : messages) {
            count += message.acknowledged ? 0 : 1;
        }
        return count;
    }

    /** Returns the number of earlier deliveries of each message, in order. */
    List<Integer> deliveries() {
        return messages.stream().map(Message::deliveries).toList();
    }

    /** Returns the number of earlier deliveries of a message, or 0 if it is not in the batch. */
    int deliveries(long offset) {
        Message message = find(offset);
        return message == null ? 0 : message.deliveries;
    }

    /** Returns the offsets of the in-flight messages that have this invisible time, counted from the pop time. */
    List<Long> inFlightFor(long invisibleMs) {
        long visibleMs = PopCheckpoint.dueMs(startMs, invisibleMs);
        return messages.stream()
                .filter(message -> !message.acknowledged && message.visibleMs == visibleMs)
                .map(Message::offset)
                .toList();
    }

    /** Returns how many of these messages are in the batch, whether acknowledged or not. */
    int count(List<Long> offsets) {
        int count = 0;
        for (long offset : offsets) {
            count += find(offset) == null ? 0 : 1;
        }
        return count;
    }

    OrderedBatch acknowledging(List<Long> offsets) {
        Message[] changed = messages.toArray(new Message[0]);
        for (long offset : offsets) {
            for (int i = 0; i < changed.length; i++) {
                changed[i] = changed[i].offset == offset ? changed[i].acknowledge() : changed[i];
            }
        }
        return with(List.of(changed));
    }

    boolean isInFlight(long offset) {
        Message message = find(offset);
        return message != null && !message.acknowledged;
    }

    OrderedBatch visibleAt(long offset, long atMs) {
        return with(messages.stream()
                .map(message -> message.offset == offset ? message.visibleAt(atMs) : message)
                .toList());
    }

    /**
     * Returns the renewed batch, or null if no in-flight message has the expected invisible time. A message whose time
     * its consumer has changed keeps that time.
     */
    @Nullable
    OrderedBatch withRenewal(PopCommand.Renew renew) {
        long expectedMs = PopCheckpoint.dueMs(startMs, renew.expectedMs());
        long visibleMs = PopCheckpoint.dueMs(startMs, renew.invisibleMs());
        Predicate<Message> renewable = message -> !message.acknowledged && message.visibleMs == expectedMs;
        if (messages.stream().noneMatch(renewable)) {
            return null;
        }
        List<Message> changed = messages.stream()
                .map(message -> renewable.test(message) ? message.visibleAt(visibleMs) : message)
                .toList();
        return new OrderedBatch(attemptId, popTimeMs, startMs, changed, renew.holder());
    }

    private OrderedBatch with(List<Message> changed) {
        return new OrderedBatch(attemptId, popTimeMs, startMs, changed, holder);
    }

    /** Returns the batch without a holder, and with one new end for the invisible times of all its messages. */
    OrderedBatch suspendedUntil(long atMs) {
        return new OrderedBatch(
                attemptId,
                popTimeMs,
                startMs,
                messages.stream().map(message -> message.visibleAt(atMs)).toList(),
                "");
    }

    /**
     * Returns the deliveries of the messages from an offset on, once this batch has ended.
     *
     * @param counts whether this delivery counts. It never does for messages that were withheld
     */
    List<Integer> deliveriesFrom(long offset, boolean counts) {
        int beforeWithheld = countBeforeWithheld(offset);
        long withheldFrom = beforeWithheld == 0 ? Long.MAX_VALUE : offset + beforeWithheld;
        return messages.stream()
                .filter(message -> message.offset >= offset)
                .map(message -> message.deliveries + (counts && message.offset < withheldFrom ? 1 : 0))
                .toList();
    }

    byte[] encode() {
        return write(new PayloadWriter()).toBytes();
    }

    PayloadWriter write(PayloadWriter out) {
        BatchHolders.writeHeader(out, holder)
                .putText(attemptId)
                .putLong(popTimeMs)
                .putInt(messages.size());
        messages.forEach(message -> out.putLong(message.offset)
                .putBoolean(message.acknowledged)
                .putInt(message.deliveries)
                .putLong(message.visibleMs));
        return startMs == popTimeMs ? out : out.putLong(startMs);
    }

    static OrderedBatch decode(byte[] value) {
        return PayloadReader.readAll("messages popped in order", ByteBuffer.wrap(value), OrderedBatch::read);
    }

    /** Reads a batch that extends to the end of the input. */
    static OrderedBatch read(PayloadReader in) {
        String holder = BatchHolders.readHeader(in);
        String attemptId = in.getText();
        long popTimeMs = in.getLong();
        int count = in.getCount(MESSAGE_BYTES);
        List<Message> messages = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            messages.add(new Message(in.getLong(), in.getBoolean(), in.getInt(), in.getLong()));
        }
        return new OrderedBatch(attemptId, popTimeMs, in.hasMore() ? in.getLong() : popTimeMs, messages, holder);
    }

    /** Returns whether a pop time must have been read from a wrong clock. */
    static boolean isTooFarAhead(long popTimeMs, long nowMs) {
        return popTimeMs > nowMs + TOLERANCE_MS;
    }
}
