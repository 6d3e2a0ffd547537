package io.ringmq.bench.load.feature;

import io.ringmq.bench.load.client.SendFailedException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Waits for asynchronous calls, which every library completes within the timeout of their requests. */
public final class Calls {
    private Calls() {}

    public static <T> T await(CompletableFuture<T> result) throws SendFailedException, InterruptedException {
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw new SendFailedException(e.getCause());
        }
    }

    public static void awaitAll(List<? extends CompletableFuture<?>> results)
            throws SendFailedException, InterruptedException {
        await(CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)));
    }

    /** Sends the messages from 0 to a count, each on its own and some at a time, and stops at the first failure. */
    static void sendAll(FeatureClient client, long count, int inFlight, LongFunction<Outgoing> message)
            throws SendFailedException, InterruptedException {
        Semaphore room = new Semaphore(inFlight);
        AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
        for (long i = 0; i < count && failed.get() == null; i++) {
            room.acquire();
            var _ = client.sendAsync(message.apply(i)).whenComplete((result, failure) -> {
                failed.compareAndSet(null, failure);
                room.release();
            });
        }
        room.acquire(inFlight);
        if (failed.get() != null) {
            throw new SendFailedException(failed.get());
        }
    }
}
