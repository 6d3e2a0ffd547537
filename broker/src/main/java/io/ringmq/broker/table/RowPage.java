package io.ringmq.broker.table;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rows as they were at one moment.
 *
 * @param tableId of the topic; one that is made again has another
 * @param more whether further rows may follow; then the page may even be empty
 * @param lastKey behind which a range goes on, null if it passed no key
 * @param endOffset behind the last message of the queue at that moment; of a range, that of queue 0
 * @param droppedBelow no tombstone from this offset on had been dropped
 */
public record RowPage(
        int tableId, List<Row> rows, boolean more, @Nullable String lastKey, long endOffset, long droppedBelow) {}
