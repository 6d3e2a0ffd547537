package io.ringmq.bench.load.feature;

import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.feature.FeatureClient.Popper;
import io.ringmq.bench.load.workload.Operation;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Pops the backlog, or one of its queues, as the only consumer of a group, and then again with the next group. No offset may be left out or
 * repeated. Not thread-safe.
 */
final class Pops implements Operation, AutoCloseable {
    private final FeatureClient client;
    private final Backlog backlog;
    private final Supplier<String> groups;
    private final int queueId;
    private final boolean ordered;
    private final long[] nextOffsets;
    private Popper popper;

    /** @param groups returns a group that nobody has used */
    Pops(Reads reads, Supplier<String> groups, int thread, boolean ordered)
            throws SendFailedException, InterruptedException {
        this.groups = groups;
        this.ordered = ordered;
        client = reads.client();
        backlog = reads.backlog();
        queueId = backlog.queueOf(thread);
        nextOffsets = new long[backlog.queues()];
        popper = client.openPopper(groups.get(), queueId, ordered);
    }

    @Override
    public int run() throws SendFailedException, InterruptedException {
        List<Received> found = popper.popAndAcknowledge();
        for (Received message : found) {
            int queue = backlog.queueOf(Backlog.numberOf(message));
            long expected = nextOffsets[queue]++;
            Checks.require(
                    message.offset() == expected && (popper.hasAllQueues() || queue == queueId),
                    () -> message + " instead of offset " + expected);
        }
        if (isAtEnd()) {
            Arrays.fill(nextOffsets, 0);
            popper.close();
            popper = client.openPopper(groups.get(), queueId, ordered);
        }
        return found.size();
    }

    private boolean isAtEnd() {
        return popper.hasAllQueues()
                ? Arrays.stream(nextOffsets).sum() == backlog.messages()
                : nextOffsets[queueId] == backlog.lengthOf(queueId);
    }

    @Override
    public void close() {
        popper.close();
    }
}
