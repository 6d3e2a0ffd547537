package io.ringmq.broker.lookup;

import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.state.RingView;
import io.ringmq.remoting.header.QueryHeaders.QueryMessageHeader;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.store.key.KeyPosition;
import io.ringmq.store.queue.QueueEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One search for messages by key. It looks up positions in the index, reads the messages there and keeps those that
 * have the key.
 */
final class MessageSearch {
    /** The maximum size of the messages in a response, far below the clients' limit. Further matches are omitted. */
    private static final int MAX_BYTES = 8 << 20;

    /**
     * The maximum number of messages read for one response. Hash collisions are rare, but the index may still list
     * deleted messages.
     */
    private static final int MAX_READS = 256;

    private final QueryMessageHeader query;
    private final RingView view;
    private final StoredMessages stored;
    private final List<ByteBuffer> found = new ArrayList<>();
    private int bytes;
    private int reads;
    private long beforeOffset = Long.MAX_VALUE;

    MessageSearch(QueryMessageHeader query, RingView view, StoredMessages stored) {
        this.query = query;
        this.view = view;
        this.stored = stored;
    }

    /** Returns the matching messages in wire layout, newest first. */
    List<ByteBuffer> run(int max) {
        List<KeyPosition> positions = next(max);
        while (!positions.isEmpty()) {
            for (KeyPosition position : positions) {
                beforeOffset = position.physicalOffset();
                ByteBuffer message = stored.at(position.physicalOffset());
                reads++;
                if (message != null && hasKey(message) && !take(message, max)) {
                    return found;
                }
            }
            boolean more = positions.size() == max && reads < MAX_READS;
            positions = more ? next(max) : List.of();
        }
        addRow(max);
        return found;
    }

    /**
     * Adds the key's row, if any. The key index covers only the log, but a compacted topic keeps a key's last message
     * after the log has dropped it.
     */
    private void addRow(int max) {
        QueueEntry row = query.uniqueKey() ? null : view.rowOf(query.topic(), query.key());
        if (row != null
                && found.stream().noneMatch(message -> MessageLayout.physicalOffset(message, 0) == row.physicalOffset())
                && row.storeTimestampMs() >= query.beginTimestampMs()
                && row.storeTimestampMs() <= query.endTimestampMs()) {
            take(Objects.requireNonNull(row.row()), max);
        }
    }

    private List<KeyPosition> next(int max) {
        return view.messagesWithKey(
                query.topic(), query.key(), query.beginTimestampMs(), query.endTimestampMs(), beforeOffset, max);
    }

    /** Adds a message if it fits, and returns whether more may be added. */
    private boolean take(ByteBuffer message, int max) {
        if (bytes + message.remaining() > MAX_BYTES && !found.isEmpty()) {
            return false;
        }
        bytes += message.remaining();
        found.add(message);
        return found.size() < max;
    }

    private boolean hasKey(ByteBuffer message) {
        if (!MessageLayout.topic(message, 0).equals(query.topic())) {
            return false;
        }
        String properties = MessageLayout.properties(message, 0);
        boolean unique = query.key().equals(MessageProperties.find(properties, PropertyNames.UNIQ_KEY));
        return unique
                || (!query.uniqueKey()
                        && containsKey(query.key(), MessageProperties.find(properties, PropertyNames.KEYS)));
    }

    private static boolean containsKey(String key, @Nullable String keys) {
        return keys != null && List.of(keys.split(" ")).contains(key);
    }
}
