package io.ringmq.broker.state;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The records with which the leader expires and archives messages. Each is skipped if its condition does not hold, and
 * is safe to repeat. The payloads are, in the notation of {@link PayloadWriter}:
 *
 * <pre>
 *  EXPIRE_MESSAGES  version 1, topic text, revision 8, point, count 4, { queue id, offset: varints } * count
 *  ADD_PACK         version 1, term 8, topic text, pack, count 4, { queue id, end offset: varints, block } * count
 *  HOLD_LOG         version 1, term 8, revision 8, retention of the log 8, physical offset 8
 *  RELEASE_PACKS    version 1, term 8, count 4, { ring time 8, topic id 4, position 8 } * count
 *
 *  point  position 8, blocks 8
 *  pack   topic id 4, point, size 4, id 8
 *  block  see {@link Block}
 * </pre>
 */
public sealed interface ArchiveCommand extends StateCommand {

    /** The first offset of a queue that has not expired. */
    record QueueStart(int queueId, long offset) {}

    /** The packs of a topic before a position, which no reader has needed since a ring time. */
    record ExpiredPacks(long sinceMs, int topicId, long endPosition) {}

    /**
     * Hides the oldest messages of a topic's queues, provided that its retention has not changed.
     *
     * @param revision see {@link RetainedTopic#revision}
     * @param firstPack the start of the first pack that has a remaining message
     */
    record Expire(String topic, long revision, Pack.Point firstPack, List<QueueStart> starts)
            implements ArchiveCommand {
        @Override
        public byte type() {
            return RecordType.EXPIRE_MESSAGES;
        }

        @Override
        public void write(PayloadWriter out) {
            firstPack.write(out.putText(topic).putLong(revision)).putInt(starts.size());
            starts.forEach(start -> out.putVarLong(start.queueId).putVarLong(start.offset));
        }
    }

    /**
     * Adds an uploaded pack, provided that it continues the topic's archive. It must be committed in the term in which
     * its upload began, because a leader of a later term may have deleted it as an orphan.
     */
    record AddPack(long term, String topic, Pack pack, List<Block> blocks) implements ArchiveCommand {
        @Override
        public byte type() {
            return RecordType.ADD_PACK;
        }

        @Override
        public void write(PayloadWriter out) {
            pack.write(out.putLong(term).putText(topic)).putInt(blocks.size());
            blocks.forEach(block -> block.write(out.putVarLong(block.queueId()).putVarLong(block.endOffset())));
        }
    }

    /**
     * Sets the physical offset from which all replicas keep their logs for the archive.
     *
     * @param revision the last change of a retention that the leader has considered. Later changes keep their hold
     * @param logRetentionMs the retention of the log; topics with a longer one are archived
     */
    record HoldLog(long term, long revision, long logRetentionMs, long fromOffset) implements ArchiveCommand {
        @Override
        public byte type() {
            return RecordType.HOLD_LOG;
        }

        @Override
        public void write(PayloadWriter out) {
            out.putLong(term).putLong(revision).putLong(logRetentionMs).putLong(fromOffset);
        }
    }

    /**
     * Forgets expired packs, which makes their objects orphans. Once this record is applied, no pack that was uploaded
     * before it was proposed can be added any more, so the leader also proposes it without packs.
     */
    record ReleasePacks(long term, List<ExpiredPacks> packs) implements ArchiveCommand {
        @Override
        public byte type() {
            return RecordType.RELEASE_PACKS;
        }

        @Override
        public void write(PayloadWriter out) {
            out.putLong(term).putInt(packs.size());
            packs.forEach(each -> out.putLong(each.sinceMs).putInt(each.topicId).putLong(each.endPosition));
        }
    }

    static ArchiveCommand decode(byte type, ByteBuffer payload) {
        return PayloadReader.readVersioned("record of type " + type, payload, in -> switch (type) {
            case RecordType.EXPIRE_MESSAGES ->
                new Expire(
                        in.getText(),
                        in.getLong(),
                        Pack.Point.read(in),
                        in.getList(() -> new QueueStart(in.getVarInt(), in.getVarLong())));
            case RecordType.ADD_PACK ->
                new AddPack(
                        in.getLong(),
                        in.getText(),
                        Pack.read(in),
                        in.getList(() -> Block.read(in.getVarInt(), in.getVarLong(), in)));
            case RecordType.HOLD_LOG -> new HoldLog(in.getLong(), in.getLong(), in.getLong(), in.getLong());
            case RecordType.RELEASE_PACKS ->
                new ReleasePacks(
                        in.getLong(), in.getList(() -> new ExpiredPacks(in.getLong(), in.getInt(), in.getLong())));
            default -> throw new IllegalArgumentException("it does not belong to the archive");
        });
    }
}
