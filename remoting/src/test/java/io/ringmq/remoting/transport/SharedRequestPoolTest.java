package io.ringmq.remoting.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests a node of the smallest heap, whose ports share one pool for requests. */
class SharedRequestPoolTest {
    private static final int MIB = 1 << 20;
    private static final int TIMEOUT_MS = 15_000;
    private static final MemoryPlan PLAN =
            new MemoryPlan(256 * MIB, 2, true, false, false, Optional.empty(), Optional.empty());

    /** Two nodes that each lead the ring that the other forwards to would otherwise wait for each other. */
    @Test
    void aLeaderReadsLargeRequestsWhileRequestsOfAnotherPortFillThePool() {
        ProcessLimits limits = new ProcessLimits(PLAN);
        SharedMemoryPool pool = limits.requests(PLAN.requestBytes());
        long forwardedBytes = FairShare.limit(pool.maxBytes(), false);
        pool.add(forwardedBytes);
        HandlerTable handlers = HandlerTable.builder()
                .on(
                        RequestCode.SEND_MESSAGE,
                        Cost.EVENT_LOOP,
                        (request, responder) -> responder.reply(request.reply(ResponseCode.SUCCESS, null)))
                .build();
        try (EventLoops loops = TestLoops.ignoringPauses(1, limits);
                RemotingServer leader = new RemotingServer(
                        ServerOptions.defaults("127.0.0.1", 0), handlers, ConnectionListener.NONE, loops);
                RemotingClient follower = new RemotingClient(ClientOptions.defaults(), HandlerTable.EMPTY, loops)) {
            String address = "127.0.0.1:" + leader.start();

            List<CompletableFuture<Command>> sends = Stream.of(15, 4, 4, 1)
                    .map(mib ->
                            Command.request(RequestCode.SEND_MESSAGE, Map.of()).withBody(new byte[mib * MIB]))
                    .map(send -> follower.invoke(address, send, TIMEOUT_MS))
                    .toList();

            sends.forEach(send -> assertEquals(ResponseCode.SUCCESS, send.join().code()));
        }
        assertEquals(forwardedBytes, pool.usedBytes());
    }
}
