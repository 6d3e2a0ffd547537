package io.ringmq.broker.send;

import io.ringmq.store.record.ProposedRecord;

/**
 * A message that has passed the checks of a send and is to be proposed together with other records.
 *
 * @param record the message's record, with its costs attached
 */
public record PreparedMessage(ProposedRecord record, String topic, int queueId, String uniqueId, long windowCost) {}
