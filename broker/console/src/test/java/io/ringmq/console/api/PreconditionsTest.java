package io.ringmq.console.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ringmq.console.cluster.ApiException;
import io.ringmq.server.http.HttpRequest;
import io.ringmq.server.inspect.RecordJson;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

@Timeout(60)
class PreconditionsTest {
    private final AtomicInteger state = new AtomicInteger();
    private Preconditions preconditions = new Preconditions(new ChangeLocks(0));

    /** Returns the version of the first state. Each reader has another query, and so another version. */
    private static List<String> version(int reader) {
        return List.of(Objects.requireNonNull(Preconditions.versionOf("topic", Map.of("limit", "" + reader), 0)));
    }

    private static Parameters params(String subject, String name, List<String> versions) {
        HttpRequest request = new HttpRequest(
                "POST",
                "/",
                Map.of(),
                Map.of("content-type", "application/json"),
                RecordJson.encode(Map.of(subject, name, Preconditions.PARAMETER, versions)),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                false);
        return Parameters.of(request, List.of(subject, Preconditions.PARAMETER), 0);
    }

    private int change(String subject, String name, List<String> versions, Supplier<Integer> change) {
        return preconditions.run(params(subject, name, versions), (_, _) -> state.get(), change);
    }

    private static String refusal(Executable request) {
        return assertThrows(ApiException.class, request).text().code();
    }

    @Test
    void nothingChangesAnObjectBetweenACheckAndItsChange() {
        change("name", "t", version(1), () -> {
            assertEquals("busy", refusal(() -> change("name", "t", version(2), state::incrementAndGet)));
            assertEquals("busy", refusal(() -> change("topic", "t", List.of(), state::incrementAndGet)));
            assertEquals(0, change("name", "other", version(2), state::get));
            return state.incrementAndGet();
        });
        assertEquals("changed", refusal(() -> change("name", "t", version(2), state::incrementAndGet)));
        assertEquals(2, change("name", "t", List.of(), state::incrementAndGet));
    }

    @Test
    void onlyAConditionalChangeWaitsForOneWithoutACondition() {
        change("name", "t", List.of(), () -> {
            assertEquals(0, change("name", "t", List.of(), state::get));
            assertEquals("busy", refusal(() -> change("name", "t", version(1), state::get)));
            return 0;
        });
    }

    @Test
    void ofConcurrentChangesOnePassesAndTheOthersLearnOfIt() {
        preconditions = new Preconditions(new ChangeLocks(30_000));
        List<CompletableFuture<String>> outcomes = IntStream.range(0, 8)
                .mapToObj(reader -> CompletableFuture.supplyAsync(
                        () -> attempt(reader), task -> Thread.ofPlatform().start(task)))
                .toList();
        assertEquals(
                List.of("changed", "done"),
                outcomes.stream()
                        .map(CompletableFuture::join)
                        .distinct()
                        .sorted()
                        .toList());
        assertEquals(1, state.get());
    }

    private String attempt(int reader) {
        try {
            change("name", "t", version(reader), state::incrementAndGet);
            return "done";
        } catch (ApiException e) {
            return e.text().code();
        }
    }

    @Test
    void whatHasBeenDeletedHasChanged() {
        assertEquals(
                "changed",
                refusal(() -> preconditions.run(
                        params("name", "t", version(1)),
                        (_, _) -> {
                            throw ApiException.notFound("topic", "t");
                        },
                        state::incrementAndGet)));
    }
}
