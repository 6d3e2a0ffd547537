package io.ringmq.remoting.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class RequestOrderTest {
    private static final int CODE = 1_011;
    private static final long TIMEOUT_MS = 20_000;

    @Test
    void aRequestFromTheEventLoopDoesNotOvertakeAnEarlierOneFromAnotherThread() {
        List<String> received = new CopyOnWriteArrayList<>();
        HandlerTable recording = handling((request, responder) -> {
            received.addAll(request.fields().values());
            responder.reply(request.reply(ResponseCode.SUCCESS, null));
        });
        HandlerTable sending = handling((request, responder) -> {
            Connection peer = responder.connection();
            var first = CompletableFuture.supplyAsync(
                            () -> peer.invoke(named("first"), TIMEOUT_MS), task -> new Thread(task).start())
                    .join();
            var second = peer.invoke(named("second"), TIMEOUT_MS);
            first.runAfterBoth(second, () -> responder.reply(request.reply(ResponseCode.SUCCESS, null)));
        });
        try (EventLoops loops = new EventLoops("test-io", 1);
                RemotingServer server = new RemotingServer(
                        ServerOptions.defaults("127.0.0.1", 0), sending, ConnectionListener.NONE, loops);
                RemotingClient client = new RemotingClient(ClientOptions.defaults(), recording, loops)) {
            client.invoke("127.0.0.1:" + server.start(), named("begin"), TIMEOUT_MS)
                    .join();
        }
        assertEquals(List.of("first", "second"), received);
    }

    private static HandlerTable handling(RequestHandler handler) {
        return HandlerTable.builder().on(CODE, Cost.EVENT_LOOP, handler).build();
    }

    private static Command named(String name) {
        return Command.request(CODE, Map.of("name", name));
    }
}
