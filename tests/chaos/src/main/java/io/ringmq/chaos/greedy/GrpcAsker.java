package io.ringmq.chaos.greedy;

import apache.rocketmq.v2.Code;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.ringmq.chaos.greedy.GrpcLine.Answer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Asks a gRPC port one request at a time, with every right, to find out whether and in which size it is legal. For one thread. */
final class GrpcAsker implements AutoCloseable {
    static final long ANSWER_TIMEOUT_MS = 30_000;

    private static final long PATIENCE_MS = 60_000;
    private static final long BETWEEN_ATTEMPTS_MS = 50;

    /** No answer, no leader, or an unknown outcome. */
    private static final Set<Code> PASSING =
            Set.of(Code.CODE_UNSPECIFIED, Code.HA_NOT_AVAILABLE, Code.INTERNAL_SERVER_ERROR);

    private final Lines lines;
    private final GrpcLine line;
    private final Draw draw;

    /** @param line is closed with it */
    GrpcAsker(Lines lines, GrpcLine line, Draw draw) {
        this.lines = lines;
        this.line = line;
        this.draw = draw;
    }

    /**
     * The responses to the first request that is served. The draw is left at that size.
     *
     * @throws Unserved if there is none
     */
    List<Message> served(MethodDescriptor<?, ?> method, Supplier<? extends Message> requests, Set<Code> served) {
        long endMs = lines.nowMs() + PATIENCE_MS;
        while (true) {
            CompletableFuture<Answer> asked =
                    line.ask(method, "greedy", requests.get().toByteString(), ANSWER_TIMEOUT_MS);
            lines.turnUntil(PATIENCE_MS, asked::isDone);
            Answer answer = asked.join();
            if (served.contains(answer.code())) {
                return answer.responses();
            }
            boolean goesOn = PASSING.contains(answer.code()) || draw.shrink();
            if (!goesOn || answer.isFailure() || lines.nowMs() >= endMs) {
                throw new Unserved(
                        method.getBareMethodName() + " is answered " + answer.describe(),
                        answer.code() == Code.TOO_MANY_REQUESTS);
            }
            lines.turnUntil(BETWEEN_ATTEMPTS_MS, () -> false);
        }
    }

    /** The same for a request of a preparation, which has to succeed. */
    <Q extends Message, A> List<A> must(MethodDescriptor<Q, A> method, Class<A> type, Supplier<Q> requests) {
        return served(method, requests, Set.of(Code.OK)).stream()
                .map(type::cast)
                .toList();
    }

    @Override
    public void close() {
        line.close();
    }
}
