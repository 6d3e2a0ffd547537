package io.ringmq.examples;

import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.client.reader.Reader;
import io.ringmq.client.route.ClientException;
import io.ringmq.client.table.Entry;
import io.ringmq.client.table.Table;
import io.ringmq.client.table.Tables;
import io.ringmq.client.table.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Counts the messages of a stream in a key of a table, each exactly once. It keeps nothing itself, so it may be killed at any moment,
 * and several may run with the same group.
 */
public record ExactCounter(Tables tables, Table table, String key) {

    /**
     * Counts the next messages, if some come in time. After a failure just call it again.
     *
     * @param reader has a group, and its queues are in the table's ring
     * @return how many were counted
     * @throws ClientException if they were not counted, or nobody knows; the group's offsets tell the next call
     */
    public int countNext(Reader reader, Duration wait) {
        List<ReceivedMessage> messages = reader.poll(wait);
        if (messages.isEmpty()) {
            return 0;
        }
        try {
            Optional<Entry> before = table.get(key);
            long sum = before.map(entry -> Long.parseLong(entry.text())).orElse(0L) + messages.size();
            long version = before.map(Entry::version).orElse(0L);
            tables.step()
                    .write(table, Write.put(key, Long.toString(sum)).ifVersion(version))
                    .progress(reader)
                    .commit();
            return messages.size();
        } catch (ClientException e) {
            reader.rewind();
            throw e;
        }
    }

    /** The count so far. */
    public long count() {
        return table.get(key).map(entry -> Long.parseLong(entry.text())).orElse(0L);
    }
}
