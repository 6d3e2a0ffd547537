package io.ringmq.remoting.body;

import java.nio.ByteBuffer;
import java.util.List;

/** The body of COMMIT_STEP, RingMQ's own: what a ring is to do all at once, or not at all. */
public record StepBody(List<Write> writes, List<Message> messages, List<Progress> progress) {
    /** The most writes of a step, and the most messages, and the most queues with progress. */
    public static final int MAX_ITEMS = 128;

    /** In place of a version: the write has no condition. */
    public static final long ANY_VERSION = -1;

    /** By their numbers on the wire. */
    private static final List<Kind> KINDS = List.of(Kind.PUT, Kind.DELETE, Kind.CHECK);

    /** What a write does to its key. */
    public enum Kind {
        PUT,
        DELETE,
        /** Nothing; only its condition counts. */
        CHECK
    }

    /**
     * A write to a table.
     *
     * @param value empty unless it is a put
     * @param ifVersion the version that the key must have, 0 if it must be absent, or {@link #ANY_VERSION}
     * @param timeToLiveMs 0 for none
     */
    public record Write(String topic, String key, Kind kind, ByteBuffer value, long ifVersion, long timeToLiveMs) {
        private static Write read(BinaryIn in) {
            return new Write(in.text(), in.text(), kind(in), in.bytes(), in.number(), in.number());
        }

        private static Kind kind(BinaryIn in) {
            int number = in.integer();
            if (number < 0 || number >= KINDS.size()) {
                throw in.malformed("a write is of kind " + number + ", which this release does not know");
            }
            return KINDS.get(number);
        }

        private void write(BinaryOut out) {
            out.text(topic).text(key).integer(KINDS.indexOf(kind)).bytes(value);
            out.number(ifVersion).number(timeToLiveMs);
        }
    }

    /**
     * A message to send.
     *
     * @param queueId negative to let the broker choose
     * @param properties in wire form
     */
    public record Message(String topic, int queueId, int flag, long bornMs, String properties, ByteBuffer body) {
        private static Message read(BinaryIn in) {
            return new Message(in.text(), in.integer(), in.integer(), in.number(), in.text(), in.bytes());
        }

        private void write(BinaryOut out) {
            out.text(topic).integer(queueId).integer(flag).number(bornMs);
            out.text(properties).bytes(body);
        }
    }

    /** Moves a group's offset in a queue, on condition that it is at {@code from} or that the group has none there. */
    public record Progress(String group, String topic, int queueId, long from, long to) {
        private static Progress read(BinaryIn in) {
            return new Progress(in.text(), in.text(), in.integer(), in.number(), in.number());
        }

        private void write(BinaryOut out) {
            out.text(group).text(topic).integer(queueId).number(from).number(to);
        }
    }

    /**
     * The body of the answer to a step that was committed.
     *
     * @param versions of each write's change; of a check, the version that it asked for
     * @param offsets of each message in its queue
     */
    public record Committed(List<Long> versions, List<Long> offsets) {
        /** Reads a whole body; one that is not what this record describes is a {@link MalformedBodyException}. */
        public static Committed decode(ByteBuffer body) {
            return BinaryIn.decode(
                    "the result of a step",
                    body,
                    in -> new Committed(
                            in.list("versions", MAX_ITEMS, BinaryIn::number),
                            in.list("offsets", MAX_ITEMS, BinaryIn::number)));
        }

        public ByteBuffer encode() {
            return new BinaryOut()
                    .list(versions, (version, out) -> out.number(version))
                    .list(offsets, (offset, out) -> out.number(offset))
                    .finish();
        }
    }

    /** How many numbers of an idempotent producer it takes: one for each put, delete and message, and at least one. */
    public int numbers() {
        return Math.max(
                1,
                messages.size()
                        + (int) writes.stream()
                                .filter(write -> write.kind != Kind.CHECK)
                                .count());
    }

    /** A step of one write. */
    public static StepBody of(Write write) {
        return new StepBody(List.of(write), List.of(), List.of());
    }

    /** Reads a whole body, of which values and bodies are views; one that is malformed is a {@link MalformedBodyException}. */
    public static StepBody decode(ByteBuffer body) {
        return BinaryIn.decode(
                "the step",
                body,
                in -> new StepBody(
                        in.list("writes", MAX_ITEMS, Write::read),
                        in.list("messages", MAX_ITEMS, Message::read),
                        in.list("queues with progress", MAX_ITEMS, Progress::read)));
    }

    public ByteBuffer encode() {
        return new BinaryOut()
                .list(writes, Write::write)
                .list(messages, Message::write)
                .list(progress, Progress::write)
                .finish();
    }
}
