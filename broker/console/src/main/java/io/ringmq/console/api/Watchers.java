package io.ringmq.console.api;

import io.ringmq.server.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of watches apart from all others. They have their own threads, take none while they wait, and leave half of the
 * HTTP server's connections free. A request that has waited is answered anew, so session and rights are checked again. Thread-safe.
 */
final class Watchers implements AutoCloseable {
    /** Further ones are answered "busy". This also bounds the queue of the threads. */
    static final int MAX_REQUESTS = 128;

    /** Further ones get what has changed, or else "busy". */
    static final int MAX_WAITING = 96;

    private static final int THREADS = 4;

    private final Semaphore requests = new Semaphore(MAX_REQUESTS);
    private final Semaphore waiting = new Semaphore(MAX_WAITING);
    private final Supplier<HttpResponse> busy;
    private final ThreadPoolExecutor threads;

    /** Answers a request as things are now. */
    interface Request {
        /** Also hands over the data of the response, unless that is a failure. */
        HttpResponse respond(Consumer<@Nullable Object> data);
    }

    private record Attempt(HttpResponse response, @Nullable Supplier<CompletableFuture<Boolean>> waiting) {}

    Watchers(Supplier<HttpResponse> busy, ThreadFactory factory) {
        this.busy = busy;
        threads = new ThreadPoolExecutor(THREADS, THREADS, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), factory);
        threads.allowCoreThreadTimeOut(true);
    }

    CompletableFuture<HttpResponse> serve(Request request) {
        return within(
                requests,
                () -> attempt(request).thenCompose(first -> {
                    Supplier<CompletableFuture<Boolean>> change = first.waiting();
                    return change == null
                            ? CompletableFuture.completedFuture(first.response())
                            : within(waiting, () -> change.get().thenCompose(waited -> again(request, waited)));
                }));
    }

    /** An empty answer that comes at once would have the watcher ask again at once. */
    private CompletableFuture<HttpResponse> again(Request request, boolean waited) {
        return attempt(request).thenApply(next -> waited || next.waiting() == null ? next.response() : busy.get());
    }

    private CompletableFuture<HttpResponse> within(Semaphore places, Supplier<CompletableFuture<HttpResponse>> work) {
        return places.tryAcquire()
                ? CompletableFuture.completedFuture(work)
                        .thenCompose(Supplier::get)
                        .whenComplete((response, failure) -> places.release())
                : CompletableFuture.completedFuture(busy.get());
    }

    private CompletableFuture<Attempt> attempt(Request request) {
        return CompletableFuture.supplyAsync(
                () -> {
                    AtomicReference<@Nullable Object> data = new AtomicReference<>();
                    HttpResponse response = request.respond(data::set);
                    return new Attempt(response, data.get() instanceof TableWatch.Events told ? told.waiting() : null);
                },
                threads);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
