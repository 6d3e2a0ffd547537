package io.ringmq.broker.retention;

import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.state.SharedState;
import io.ringmq.store.commitlog.CommitLog;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Writes the packs of a state that belongs to no running ring, as a restore needs them. */
public final class OfflinePacks {
    private OfflinePacks() {}

    /**
     * Moves the messages that the ring keeps in a range without packs into new ones, and deletes the keys of the others.
     *
     * @param log has that range, unless the ring keeps nothing in it
     */
    public static void write(SharedState view, CommitLog log, long from, long to) throws IOException {
        PackJob.Context context = new PackJob.Context(
                view,
                log,
                new StoredMessages(log, view),
                (span, entries) -> CompletableFuture.completedFuture(Optional.empty()));
        for (long position = from; position < to; ) {
            PackJob job = PackJob.ofFirstPart(context, position, to);
            for (boolean isDone = false; !isDone; ) {
                isDone = job.step();
            }
            position = job.to();
        }
    }
}
