package io.ringmq.broker.pop;

import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.PayloadReader;
import io.ringmq.broker.state.PayloadWriter;
import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.StateCommand;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The commands that begin and end the batches of lite topics. In between, a batch is an ordered batch in a virtual queue,
 * to which the ordered {@link PopCommand}s apply. The payloads are, in their notation:
 *
 * <pre>
 *  LITE_TAKE     version 1, parent id 4, group text, client id text, attempt text, held flag, pop time 8,
 *                invisible time 8, count 4, { name text, expected position 8, count 4, { position 8 } * count,
 *                position to skip to 8 } * count
 *  LITE_SUSPEND  as POP_CHANGE
 *  LITE_RELEASE  version 1, batch, ring time 8
 * </pre>
 */
public sealed interface LitePopCommand extends StateCommand {
    /**
     * Delivers a batch from each of several lite topics to one client. The result is {@link Taken}.
     *
     * @param held whether the client holds the messages for as long as it is alive; see {@link Renewal}
     */
    record Take(
            int parentId,
            String group,
            String clientId,
            String attemptId,
            boolean held,
            long popTimeMs,
            long invisibleMs,
            List<Part> parts)
            implements LitePopCommand {
        @Override
        public byte type() {
            return RecordType.LITE_TAKE;
        }

        @Override
        public void write(PayloadWriter out) {
            out.putInt(parentId).putText(group).putText(clientId).putText(attemptId);
            out.putBoolean(held).putLong(popTimeMs).putLong(invisibleMs).putInt(parts.size());
            for (Part part : parts) {
                writePositions(out.putText(part.name).putLong(part.position), part.positions)
                        .putLong(part.skipTo);
            }
        }

        static Take decode(ByteBuffer payload) {
            return PayloadReader.readVersioned(
                    "LITE_TAKE",
                    payload,
                    in -> new Take(
                            in.getInt(),
                            in.getText(),
                            in.getText(),
                            in.getText(),
                            in.getBoolean(),
                            in.getLong(),
                            in.getLong(),
                            Stream.generate(() -> new Part(in.getText(), in.getLong(), readPositions(in), in.getLong()))
                                    .limit(in.getCount(Long.BYTES))
                                    .toList()));
        }
    }

    /**
     * The share of one lite topic in a take. It has an effect only if the lite topic is ready for the client at the
     * expected position.
     *
     * @param position the parent's offset of the message at which the group continues
     * @param positions those of the delivered messages, starting with that one; empty if none is delivered
     * @param skipTo if no message is delivered, the parent's offset before which retention has deleted the messages
     */
    record Part(String name, long position, List<Long> positions, long skipTo) {}

    /** The result of a take: for each part, its batch if one has begun. */
    record Taken(List<Optional<Begun>> parts) implements ApplyResult {}

    /**
     * A batch that has begun.
     *
     * @param deliveries the number of earlier deliveries of each message
     */
    record Begun(int queueId, long startOffset, List<Integer> deliveries) {}

    /**
     * Gives all in-flight messages of a batch a new invisible time, after which this attempt does not count. The result is
     * that of the change.
     */
    record Suspend(PopCommand.Change change) implements LitePopCommand {
        @Override
        public byte type() {
            return RecordType.LITE_SUSPEND;
        }

        @Override
        public void write(PayloadWriter out) {
            change.write(out);
        }
    }

    /** Ends a batch if its invisible time is over at a ring time. The result is {@code Applied} or {@code Skipped}. */
    record Release(PopBatch batch, long ringMs) implements LitePopCommand {
        @Override
        public byte type() {
            return RecordType.LITE_RELEASE;
        }

        @Override
        public void write(PayloadWriter out) {
            batch.write(out).putLong(ringMs);
        }

        static Release decode(ByteBuffer payload) {
            return PayloadReader.readVersioned(
                    "LITE_RELEASE", payload, in -> new Release(PopBatch.read(in), in.getLong()));
        }
    }

    static PayloadWriter writePositions(PayloadWriter out, List<Long> positions) {
        out.putInt(positions.size());
        positions.forEach(out::putLong);
        return out;
    }

    static List<Long> readPositions(PayloadReader in) {
        return Stream.generate(in::getLong).limit(in.getCount(Long.BYTES)).toList();
    }
}
