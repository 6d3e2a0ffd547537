package io.ringmq.broker.pop;

import io.ringmq.broker.feature.RefusedException;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.pop.PopResult.Batch;
import io.ringmq.broker.traffic.Traffic;
import io.ringmq.store.commitlog.OffsetRemovedException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the messages that the log has granted to a pop, and counts them as traffic. Thread-safe. */
final class PopReader {
    private static final Logger LOG = LoggerFactory.getLogger(PopReader.class);

    private final StoredMessages stored;
    private final Traffic traffic;

    PopReader(StoredMessages stored, Traffic traffic) {
        this.stored = stored;
        this.traffic = traffic;
    }

    /**
     * Leaves out the queues whose messages retention has deleted meanwhile, or that cannot be read now. When their invisible
     * time is over, the former are given up unless a row has kept them, and the others are delivered again.
     *
     * @throws RefusedException if no queue is left, and one could not be read
     */
    PopResult read(PopRequest request, List<PopSelection> granted, long popTimeMs) {
        return read(
                request,
                granted,
                selection -> new PopBatch(selection.queue(), selection.offsets().get(0), popTimeMs));
    }

    /** The same for messages that keep the name of an earlier pop. */
    PopResult readAgain(PopRequest request, PopSelection selection, PopBatch name) {
        return read(request, List.of(selection), same -> name);
    }

    private PopResult read(PopRequest request, List<PopSelection> granted, Function<PopSelection, PopBatch> names) {
        List<Batch> batches = new ArrayList<>();
        long rest = 0;
        RefusedException unreadable = null;
        for (PopSelection selection : granted) {
            try {
                batches.add(batch(selection, names.apply(selection), request.inOrder()));
                rest += selection.rest();
            } catch (OffsetRemovedException e) {
                LOG.debug("messages of {} were deleted when they had just been popped", selection.queue(), e);
            } catch (RefusedException e) {
                unreadable = e;
            }
        }
        if (batches.isEmpty() && unreadable != null) {
            throw unreadable;
        }
        if (batches.isEmpty()) {
            return PopResult.Empty.DELETED;
        }
        traffic.read(
                request.group(),
                request.topic(),
                batches.stream().mapToInt(batch -> batch.offsets().size()).sum(),
                batches.stream()
                        .mapToLong(batch -> batch.messages().remaining())
                        .sum());
        return new PopResult.Popped(batches, rest);
    }

    private Batch batch(PopSelection selection, PopBatch name, boolean inOrder) {
        GroupQueue queue = selection.queue();
        List<Long> offsets = selection.offsets();
        Handout handout = new Handout(
                queue.group(), queue.topic(), queue.queueId(), name.startOffset(), name.popTimeMs(), inOrder);
        return new Batch(handout, offsets, selection.deliveries(), stored.read(selection.entries()));
    }
}
