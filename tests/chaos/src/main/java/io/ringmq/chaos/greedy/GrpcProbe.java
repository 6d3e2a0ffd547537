package io.ringmq.chaos.greedy;

import apache.rocketmq.v2.Code;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.ringmq.chaos.greedy.GrpcConnection.CallResult;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends one request at a time to a gRPC port, with every right, to find out whether and at which size it is legal. Not
 * thread-safe.
 */
final class GrpcProbe implements AutoCloseable {
    static final long RESPONSE_TIMEOUT_MS = 30_000;

    private static final long TIMEOUT_MS = 60_000;
    private static final long BETWEEN_ATTEMPTS_MS = 50;

    /** The codes for no response, no leader, or an unknown outcome. */
    private static final Set<Code> TRANSIENT =
            Set.of(Code.CODE_UNSPECIFIED, Code.HA_NOT_AVAILABLE, Code.INTERNAL_SERVER_ERROR);

    /** Part of a refusal that shows starvation, and not a limit that the probe has reached. */
    private static final String NOT_READ = "too busy to read";

    private final ConnectionPoller lines;
    private final GrpcConnection line;
    private final GeneratorContext draw;

    /**
     * @param line a connection that is closed with this probe
     */
    GrpcProbe(ConnectionPoller lines, GrpcConnection line, GeneratorContext draw) {
        this.lines = lines;
        this.line = line;
        this.draw = draw;
    }

    /**
     * Returns the responses to the first request that is served, and leaves the context at that size.
     *
     * @throws NotServedException if there is none
     */
    List<Message> probeUntilServed(
            MethodDescriptor<?, ?> method, Supplier<? extends Message> requests, Set<Code> served) {
        long endMs = lines.nowMs() + TIMEOUT_MS;
        while (true) {
            CompletableFuture<CallResult> future =
                    line.invoke(method, "greedy", requests.get().toByteString(), RESPONSE_TIMEOUT_MS);
            lines.pollUntil(TIMEOUT_MS, future::isDone);
            CallResult response = future.join();
            if (served.contains(response.code())) {
                return response.responses();
            }
            boolean retries = TRANSIENT.contains(response.code()) || draw.shrink();
            if (!retries || response.isFailure() || lines.nowMs() >= endMs) {
                throw new NotServedException(
                        method.getBareMethodName() + " is answered " + response.describe(),
                        response.code() == Code.TOO_MANY_REQUESTS
                                && !response.text().contains(NOT_READ));
            }
            lines.pollUntil(BETWEEN_ATTEMPTS_MS, () -> false);
        }
    }

    /** Like {@link #probeUntilServed}, for a request of a preparation, which must succeed. */
    <Q extends Message, A> List<A> must(MethodDescriptor<Q, A> method, Class<A> type, Supplier<Q> requests) {
        return probeUntilServed(method, requests, Set.of(Code.OK)).stream()
                .map(type::cast)
                .toList();
    }

    @Override
    public void close() {
        line.close();
    }
}
