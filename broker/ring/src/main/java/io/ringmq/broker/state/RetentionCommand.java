package io.ringmq.broker.state;

import io.ringmq.broker.state.ArchiveCommand.QueueStart;
import io.ringmq.remoting.body.LossBody;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The records with which the leader deletes messages. Each is safe to repeat. The payloads are, in the notation of {@link PayloadWriter}:
 *
 * <pre>
 *  TRIM_QUEUES     version 1, topic text, topic id 4, revision 8, count 4, { queue id, offset: varints } * count,
 *                  count 4, { group text, reason text, messages 8 } * count, and unless it is 0: kept before 8
 *  RELEASE_LOG     version 1, three physical offsets 8
 *  NOTE_READERS    version 1, count 4, reader * count, count 4, reader * count
 *  DISMISS_LOSSES  version 1, group text, topic text, sequence 8
 *
 *  reader  topic id 4, group text, broadcasting 1, physical offset 8
 * </pre>
 */
public sealed interface RetentionCommand extends StateCommand {
    /** The messages that a group loses. */
    record Lost(String group, LossBody.Reason reason, long messages) {}

    /**
     * A group that has subscribed to a topic and has no offset in it.
     *
     * @param position the end of the log when the leader last saw it connected
     */
    record Reader(int topicId, String group, boolean broadcasts, long position) {
        PayloadWriter write(PayloadWriter out) {
            return out.putInt(topicId).putText(group).putBoolean(broadcasts).putLong(position);
        }

        static Reader read(PayloadReader in) {
            return new Reader(in.getInt(), in.getText(), in.getBoolean(), in.getLong());
        }
    }

    /**
     * Deletes the oldest messages of a topic's queues, unless the topic has changed or one of its groups has moved back.
     *
     * @param revision the {@link RetentionState#revision} before the leader looked at the topic and its groups
     * @param keptBefore a higher start for a parent of lite topics, before which its {@link KeptMessages} stay; or 0
     */
    record Trim(String topic, int topicId, long revision, List<QueueStart> starts, List<Lost> losses, long keptBefore)
            implements RetentionCommand {
        public Trim(String topic, int topicId, long revision, List<QueueStart> starts, List<Lost> losses) {
            this(topic, topicId, revision, starts, losses, 0);
        }

        @Override
        public byte type() {
            return RecordType.TRIM_QUEUES;
        }

        @Override
        public void write(PayloadWriter out) {
            out.putText(topic).putInt(topicId).putLong(revision).putInt(starts.size());
            starts.forEach(start -> out.putVarLong(start.queueId()).putVarLong(start.offset()));
            out.putInt(losses.size());
            losses.forEach(
                    lost -> out.putText(lost.group).putText(lost.reason.name()).putLong(lost.messages));
            if (keptBefore != 0) {
                out.putLong(keptBefore);
            }
        }
    }

    /**
     * Raises three positions in the log, which are ends of segments.
     *
     * @param agedBefore the messages before it are older than {@code fileReservedTime}, or beyond {@code maxLogBytes}
     * @param releasedBefore the leader has deleted the finished messages before it, and replicas move the others into packs
     * @param fullBefore the segments before it are full
     */
    record Release(long agedBefore, long releasedBefore, long fullBefore) implements RetentionCommand {
        public static final Release NOTHING = new Release(0, 0, 0);

        /** Returns the higher value of each position. */
        public Release max(Release other) {
            return new Release(
                    Math.max(agedBefore, other.agedBefore),
                    Math.max(releasedBefore, other.releasedBefore),
                    Math.max(fullBefore, other.fullBefore));
        }

        @Override
        public byte type() {
            return RecordType.RELEASE_LOG;
        }

        @Override
        public void write(PayloadWriter out) {
            out.putLong(agedBefore).putLong(releasedBefore).putLong(fullBefore);
        }
    }

    /** Adds or replaces readers, and removes others. */
    record NoteReaders(List<Reader> added, List<Reader> removed) implements RetentionCommand {
        @Override
        public byte type() {
            return RecordType.NOTE_READERS;
        }

        @Override
        public void write(PayloadWriter out) {
            for (List<Reader> readers : List.of(added, removed)) {
                out.putInt(readers.size());
                readers.forEach(reader -> reader.write(out));
            }
        }
    }

    /** Forgets the losses of a group in a topic that have not grown since a sequence number. An empty name stands for all. */
    record Dismiss(String group, String topic, long sequence) implements RetentionCommand {
        @Override
        public byte type() {
            return RecordType.DISMISS_LOSSES;
        }

        @Override
        public void write(PayloadWriter out) {
            out.putText(group).putText(topic).putLong(sequence);
        }
    }

    static RetentionCommand decode(byte type, ByteBuffer payload) {
        return PayloadReader.readVersioned("record of type " + type, payload, in -> switch (type) {
            case RecordType.TRIM_QUEUES ->
                new Trim(
                        in.getText(),
                        in.getInt(),
                        in.getLong(),
                        in.getList(() -> new QueueStart(in.getVarInt(), in.getVarLong())),
                        in.getList(() -> new Lost(in.getText(), LossBody.Reason.valueOf(in.getText()), in.getLong())),
                        in.hasMore() ? in.getLong() : 0);
            case RecordType.RELEASE_LOG -> new Release(in.getLong(), in.getLong(), in.getLong());
            case RecordType.NOTE_READERS ->
                new NoteReaders(in.getList(() -> Reader.read(in)), in.getList(() -> Reader.read(in)));
            case RecordType.DISMISS_LOSSES -> new Dismiss(in.getText(), in.getText(), in.getLong());
            default -> throw new IllegalArgumentException("it does not belong to retention");
        });
    }
}
