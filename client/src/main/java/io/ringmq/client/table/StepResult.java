package io.ringmq.client.table;

import java.util.List;

/**
 * A step that is committed.
 *
 * @param versions of its writes, in the order in which they were added; of a check, the version that it asked for
 * @param messageIds of its messages, in the order in which they were added
 */
public record StepResult(List<Long> versions, List<String> messageIds) {
    public StepResult {
        versions = List.copyOf(versions);
        messageIds = List.copyOf(messageIds);
    }
}
