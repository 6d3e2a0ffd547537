package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.Event;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.process.Signal;
import io.ringmq.cluster.stock.StockClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/** A process that makes the calls of a gRPC client which a test names. {@code StockGrpcClient} lists commands and events. Thread-safe. */
final class GrpcProgram implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final GrpcLibrary library;
    private final Await await;
    private final EventLog events = new EventLog();
    private final Map<Long, CompletableFuture<Event>> calls = new ConcurrentHashMap<>();
    private final AtomicLong numbers = new AtomicLong();
    private final EventProcess process;

    /** @param launch starts the process with a listener for its events */
    GrpcProgram(GrpcLibrary library, Await await, Function<Consumer<Event>, EventProcess> launch) {
        this.library = library;
        this.await = await;
        this.process = launch.apply(this::onEvent);
    }

    /** Starts the newest Java client, without a user, and with its logs below a directory. */
    static GrpcProgram java(Path dir, String endpoints, Await await) {
        GrpcLibrary library = GrpcLibrary.JAVA_5_2_2;
        StockClient client = new StockClient(
                Distribution.fromSystemProperty(), library, "none", dir.resolve(library.toString()), "256m");
        return new GrpcProgram(
                library, await, events -> client.start("StockGrpcClient", events, "--endpoints", endpoints));
    }

    private void onEvent(Event event) {
        CompletableFuture<Event> call = event.is("answer") ? calls.remove(event.number("call")) : null;
        if (call == null) {
            events.accept(event);
        } else {
            call.complete(event);
        }
    }

    GrpcLibrary library() {
        return library;
    }

    /** Returns all events except the responses. */
    EventLog events() {
        return events;
    }

    /** Returns the response to a command, with its {@code result} or its {@code error}. */
    Event request(String command, Object... namesAndValues) {
        long number = numbers.incrementAndGet();
        StringBuilder line = new StringBuilder(command).append("\t--call\t").append(number);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            line.append("\t--").append(namesAndValues[i]).append('\t').append(namesAndValues[i + 1]);
        }
        CompletableFuture<Event> response = new CompletableFuture<>();
        calls.put(number, response);
        process.tell(line.toString());
        Event silence = new Event("silence", 0, Map.of());
        Event event = response.completeOnTimeout(silence, TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        assertFalse(event.is("silence"), () -> library + (process.isAlive() ? " hangs in " : " ended in ") + line);
        return event;
    }

    /** Returns the result of a command, or empty if the client threw. */
    Optional<String> attempt(String command, Object... namesAndValues) {
        return Optional.ofNullable(request(command, namesAndValues).fields().get("result"));
    }

    /**
     * Returns the result of a command that must succeed. Only a timeout is retried, because the clients' default of 3 s
     * is too short for a busy machine.
     */
    String call(String command, Object... namesAndValues) {
        long deadlineMs = await.clock().millis() + TIMEOUT.toMillis();
        Event response = request(command, namesAndValues);
        while (isTimeout(response) && await.clock().millis() < deadlineMs) {
            System.out.println(library + " repeats " + command + " after " + response.get("error"));
            response = request(command, namesAndValues);
        }
        assertFalse(response.fields().containsKey("error"), command + " " + List.of(namesAndValues) + ": " + response);
        return response.get("result");
    }

    private static boolean isTimeout(Event response) {
        return response.fields().getOrDefault("error", "").matches("(?s).*(DEADLINE_EXCEEDED|Timeout).*");
    }

    /** Returns the deliveries to the consumers with this name prefix, in order and including duplicates. */
    List<Event> consumed(String name) {
        return events.of("consumed").stream()
                .filter(event -> event.get("name").startsWith(name))
                .toList();
    }

    /** Returns the ids of {@link #consumed}, in the order of their first deliveries. */
    List<String> ids(String name) {
        return consumed(name).stream().map(event -> event.get("id")).distinct().toList();
    }

    void awaitIds(String name, List<String> ids) {
        process.until(name + " to get " + ids, TIMEOUT, await, () -> ids(name).containsAll(ids));
    }

    /** Kills the process after reading all events that it has written. */
    void kill() {
        process.signal(Signal.STOP);
        await.pause(Duration.ofSeconds(1));
        close();
    }

    @Override
    public void close() {
        process.close();
    }
}
