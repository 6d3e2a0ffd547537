package io.ringmq.broker.send;

import io.ringmq.store.record.ProposedRecord;

/**
 * A message that has passed the checks of a send, to be proposed with other records.
 *
 * @param record with its prices
 */
public record PreparedMessage(ProposedRecord record, String topic, int queueId, String uniqueId) {}
