package io.ringmq.broker.state;

import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.body.LossBody.Reason;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.StateBatch;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;

/**
 * The messages that groups have lost, until somebody dismisses them. Only the apply thread modifies them; any thread may read them. The keys
 * are in the family ARCHIVE:
 *
 * <pre>
 *  key                                       value
 *  'C', reason text                          all messages 8 that were ever lost for it
 *  'L', group text, topic text, reason text  messages 8, first time 8, last time 8, sequence 8
 * </pre>
 */
public final class Losses {
    /** The most losses that are recorded one by one, which take less than 400 KiB. Further ones are summed up by reason. */
    public static final int MAX_ROWS = 500;

    private static final char TOTAL = 'C';
    private static final char LOSS = 'L';

    private final RingTime time;
    private final Map<Key, LossBody> rows = new ConcurrentSkipListMap<>(
            Comparator.comparing(Key::group).thenComparing(Key::topic).thenComparing(Key::reason));
    private final Map<Reason, Long> totals = new ConcurrentSkipListMap<>();
    private volatile BiConsumer<String, RetentionCommand.Lost> listener = (topic, lost) -> {};

    private record Key(String group, String topic, Reason reason) {
        byte[] encode() {
            return ArchiveIndex.key(LOSS)
                    .putText(group)
                    .putText(topic)
                    .putText(reason.name())
                    .toBytes();
        }
    }

    Losses(ArchiveIndex index, RingTime time) {
        this.time = time;
        index.forEach(
                TOTAL,
                (key, value) -> totals.put(
                        PayloadReader.readAll("key of a total", key, in -> Reason.valueOf(in.getText())),
                        StateKeys.toLong(value)));
        index.forEach(LOSS, (bytes, value) -> {
            Key key = PayloadReader.readAll(
                    "key of a loss", bytes, in -> new Key(in.getText(), in.getText(), Reason.valueOf(in.getText())));
            ByteBuffer in = ByteBuffer.wrap(value);
            rows.put(
                    key,
                    new LossBody(
                            key.group, key.topic, key.reason, in.getLong(), in.getLong(), in.getLong(), in.getLong()));
        });
    }

    /** Returns the losses that nobody has dismissed, by group, topic and reason. */
    public List<LossBody> list() {
        return List.copyOf(rows.values());
    }

    /** Returns the number of messages that the ring has ever lost for a reason, including the dismissed ones. */
    public long total(Reason reason) {
        return totals.getOrDefault(reason, 0L);
    }

    /** Sets the listener, which gets the topic of each loss on the apply thread. */
    public void onLoss(BiConsumer<String, RetentionCommand.Lost> added) {
        listener = added;
    }

    /** Records a loss. The sequence number is the number of all lost messages so far. */
    public void add(StateBatch batch, String topic, RetentionCommand.Lost lost) {
        long total = totals.merge(lost.reason(), lost.messages(), Long::sum);
        batch.put(
                Family.ARCHIVE,
                ArchiveIndex.key(TOTAL).putText(lost.reason().name()).toBytes(),
                StateKeys.longBytes(total));
        Key own = new Key(lost.group(), topic, lost.reason());
        Key key = rows.containsKey(own) || rows.size() < MAX_ROWS
                ? own
                : new Key(LossBody.OTHERS, LossBody.OTHERS, lost.reason());
        LossBody before = rows.get(key);
        RingTime.ClockReading now = time.latest();
        long nowMs = now == null ? 0 : now.wallMs();
        LossBody row = new LossBody(
                key.group,
                key.topic,
                key.reason,
                lost.messages() + (before == null ? 0 : before.messages()),
                before == null ? nowMs : before.firstMs(),
                nowMs,
                totals.values().stream().mapToLong(sum -> sum).sum());
        rows.put(key, row);
        listener.accept(topic, lost);
        batch.put(
                Family.ARCHIVE,
                key.encode(),
                new PayloadWriter()
                        .putLong(row.messages())
                        .putLong(row.firstMs())
                        .putLong(row.lastMs())
                        .putLong(row.sequence())
                        .toBytes());
    }

    void dismiss(StateBatch batch, RetentionCommand.Dismiss dismiss) {
        rows.forEach((key, row) -> {
            boolean isOfGroup = dismiss.group().isEmpty() || row.isOf(dismiss.group());
            if (isOfGroup
                    && (dismiss.topic().isEmpty() || dismiss.topic().equals(key.topic))
                    && row.sequence() <= dismiss.sequence()) {
                rows.remove(key);
                batch.delete(Family.ARCHIVE, key.encode());
            }
        });
    }
}
