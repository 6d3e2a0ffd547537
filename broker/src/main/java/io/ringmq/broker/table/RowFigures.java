package io.ringmq.broker.table;

/**
 * The rows of a compacted topic in numbers.
 *
 * @param tableId of the topic; one that is made again has another
 * @param keys that have a value
 * @param bytes what the rows count in the budget
 * @param endOffset behind the last message of queue 0
 * @param droppedBelow no tombstone of queue 0 from this offset on was dropped
 */
public record RowFigures(int tableId, long keys, long tombstones, long bytes, long endOffset, long droppedBelow) {}
