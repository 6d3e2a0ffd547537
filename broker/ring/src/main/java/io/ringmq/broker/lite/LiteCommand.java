package io.ringmq.broker.lite;

import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.KeptMessages;
import io.ringmq.broker.state.PayloadReader;
import io.ringmq.broker.state.PayloadWriter;
import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.StateCommand;
import io.ringmq.store.queue.QueueEntry;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands that change subscriptions and progress in lite topics. Each is safe to repeat. The payloads are, in the
 * notation of {@link PayloadWriter}:
 *
 * <pre>
 *  LITE_SUBSCRIBE  version 1, parent id 4, group text, client id text, action 1, start, ring time 8, names
 *  LITE_RESET      version 1, parent id 4, group text, name text, start
 *  LITE_PARK       version 1, parent id 4, group text, name text, position 8
 *  LITE_SWEEP      version 1, parent text, parent id 4, first position 8, expired before 8, swept change 8, names
 *  LITE_KEEP       version 1, parent text, parent id 4, step 1, walk 8, argument 8,
 *                  count 4, { name text, position 8, count 4, { position, entry: varints } * count } * count
 *
 *  start  kind 1, number 8
 *  names  count 4, { name text } * count
 * </pre>
 */
public sealed interface LiteCommand extends StateCommand {
    /** What a {@link Subscribe} does with its names. The ordinals are stored. */
    enum Action {
        /** Subscribes. In an exclusive group, this evicts the other subscriber. */
        ADD,
        /** Subscribes, except where that would evict another client or exceed a limit. */
        RESTORE,
        /** Unsubscribes at the client's request. */
        REMOVE,
        /** Unsubscribes without rewinding, because the client has left or no longer lists the name. */
        DROP
    }

    /** Where a group continues in a lite topic. An offset outside the lite topic stands for its start or its end. */
    record Start(Kind kind, long number) {
        public static final Start PROGRESS = new Start(Kind.PROGRESS, 0);

        /** The ordinals are stored. */
        public enum Kind {
            /** At its progress, or else at the first message. */
            PROGRESS,
            OFFSET,
            /** That number of messages before its progress, or else before the end. */
            TAIL
        }

        public Start {
            if (number < 0) {
                throw new IllegalArgumentException("an offset or a number of messages cannot be " + number);
            }
        }

        /**
         * Returns the offset.
         *
         * @param progress null if the group has none
         */
        long offsetIn(LiteTopic topic, @Nullable Cursor progress) {
            long wanted = kind == Kind.TAIL ? (progress == null ? topic.end : progress.offset) - number : number;
            return Math.max(topic.start, Math.min(wanted, topic.end));
        }

        @SuppressWarnings("EnumOrdinal") // the order of the constants is part of the log format
        PayloadWriter write(PayloadWriter out) {
            return out.putByte(kind.ordinal()).putLong(number);
        }

        static Start read(PayloadReader in) {
            return new Start(constant(Kind.values(), in), in.getLong());
        }
    }

    /**
     * Changes the subscriptions of a client. The result is {@link Subscribed}, or {@code Rejected} if the group is not
     * bound to the parent.
     *
     * @param start applies to each subscription that is new
     * @param names distinct and valid
     */
    record Subscribe(
            int parentId, String group, String clientId, Action action, Start start, long ringMs, List<String> names)
            implements LiteCommand {
        @Override
        public byte type() {
            return RecordType.LITE_SUBSCRIBE;
        }

        @Override
        @SuppressWarnings("EnumOrdinal") // the order of the constants is part of the log format
        public void write(PayloadWriter out) {
            out.putInt(parentId).putText(group).putText(clientId).putByte(action.ordinal());
            writeNames(start.write(out).putLong(ringMs), names);
        }

        static Subscribe decode(ByteBuffer payload) {
            return PayloadReader.readVersioned(
                    "LITE_SUBSCRIBE",
                    payload,
                    in -> new Subscribe(
                            in.getInt(),
                            in.getText(),
                            in.getText(),
                            constant(Action.values(), in),
                            Start.read(in),
                            in.getLong(),
                            readNames(in)));
        }
    }

    /**
     * The result of a {@link Subscribe}.
     *
     * @param taken the names that belong to another client of an exclusive group
     * @param overLimit why some names were left out; null if none was
     */
    record Subscribed(List<String> taken, @Nullable String overLimit) implements ApplyResult {}

    /** Moves a group in one lite topic, and discards its batch in flight. The result is {@code Applied} or {@code Rejected}. */
    record Reset(int parentId, String group, String name, Start start) implements LiteCommand {
        @Override
        public byte type() {
            return RecordType.LITE_RESET;
        }

        @Override
        public void write(PayloadWriter out) {
            start.write(out.putInt(parentId).putText(group).putText(name));
        }

        static Reset decode(ByteBuffer payload) {
            return PayloadReader.readVersioned(
                    "LITE_RESET", payload, in -> new Reset(in.getInt(), in.getText(), in.getText(), Start.read(in)));
        }
    }

    /**
     * Moves a group past a message, and discards its batch in flight. It guards one record, the dead letter. The result is
     * {@code Applied}, or {@code Skipped} unless that is the group's first unfinished message of the lite topic.
     *
     * @param position the parent's offset of the message
     */
    record Park(int parentId, String group, String name, long position) implements LiteCommand {
        @Override
        public byte type() {
            return RecordType.LITE_PARK;
        }

        @Override
        public void write(PayloadWriter out) {
            out.putInt(parentId).putText(group).putText(name).putLong(position);
        }

        static Park decode(ByteBuffer payload) {
            return PayloadReader.readVersioned(
                    "LITE_PARK", payload, in -> new Park(in.getInt(), in.getText(), in.getText(), in.getLong()));
        }
    }

    /**
     * Brings lite topics up to date with their groups, and removes the messages that have expired or left the parent. The
     * result is {@code Applied}, or {@code Skipped} if the parent is gone.
     *
     * @param firstPosition the parent's first offset on the leader
     * @param expiredBeforeMs a lite topic whose last send is before this ring time loses all its messages
     * @param sweptChange the change that has reached all lite topics with this record; 0 if more records follow
     */
    record Sweep(
            String parent, int parentId, long firstPosition, long expiredBeforeMs, long sweptChange, List<String> names)
            implements LiteCommand {
        @Override
        public byte type() {
            return RecordType.LITE_SWEEP;
        }

        @Override
        public void write(PayloadWriter out) {
            out.putText(parent).putInt(parentId).putLong(firstPosition).putLong(expiredBeforeMs);
            writeNames(out.putLong(sweptChange), names);
        }

        static Sweep decode(ByteBuffer payload) {
            return PayloadReader.readVersioned(
                    "LITE_SWEEP",
                    payload,
                    in -> new Sweep(
                            in.getText(), in.getInt(), in.getLong(), in.getLong(), in.getLong(), readNames(in)));
        }
    }

    /**
     * A step of a {@link KeepWalk}. The result is {@code Applied}, or {@code Skipped} if the parent is gone, another walk has begun, or a reset is on its way through the lite topics.
     *
     * @param argument see {@link Step}
     */
    record Keep(String parent, int parentId, Step step, long walk, long argument, List<Part> parts)
            implements LiteCommand {
        /** The ordinals are stored. */
        public enum Step {
            /** Sets the goal to the argument.  */
            BEGIN,
            /** Applies the parts. It is skipped if the parent has changed since the revision in the argument. */
            CONTINUE,
            /** Lets the queue's start rise to the goal. */
            END
        }

        /** Removes the messages of a lite topic before a position, and keeps the following ones as far as they have entries. */
        public record Part(String name, long fromPosition, List<QueueEntry> entries) {}

        @Override
        public byte type() {
            return RecordType.LITE_KEEP;
        }

        @Override
        @SuppressWarnings("EnumOrdinal") // the order of the constants is part of the log format
        public void write(PayloadWriter out) {
            out.putText(parent)
                    .putInt(parentId)
                    .putByte(step.ordinal())
                    .putLong(walk)
                    .putLong(argument)
                    .putInt(parts.size());
            for (Part part : parts) {
                out.putText(part.name).putLong(part.fromPosition).putInt(part.entries.size());
                part.entries.forEach(entry -> KeptMessages.writeEntry(entry, out.putVarLong(entry.queueOffset())));
            }
        }

        static Keep decode(ByteBuffer payload) {
            return PayloadReader.readVersioned(
                    "LITE_KEEP",
                    payload,
                    in -> new Keep(
                            in.getText(),
                            in.getInt(),
                            constant(Step.values(), in),
                            in.getLong(),
                            in.getLong(),
                            in.getList(() -> new Part(
                                    in.getText(),
                                    in.getLong(),
                                    in.getList(() -> KeptMessages.readEntry(in.getVarLong(), in))))));
        }
    }

    private static void writeNames(PayloadWriter out, List<String> names) {
        out.putInt(names.size());
        names.forEach(out::putText);
    }

    private static List<String> readNames(PayloadReader in) {
        return Stream.generate(in::getText).limit(in.getCount(Short.BYTES)).toList();
    }

    private static <E> E constant(E[] values, PayloadReader in) {
        int ordinal = in.getByte();
        if (ordinal < 0 || ordinal >= values.length) {
            throw new IllegalArgumentException("the constant " + ordinal + " is not known here");
        }
        return values[ordinal];
    }
}
