package io.ringmq.console.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.console.cluster.ClusterView;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.server.http.HttpRequest;
import io.ringmq.server.http.HttpResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class SendThreadsTest {
    private static HttpRequest request(String method, String path, int bodyBytes) {
        InetSocketAddress here = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        return new HttpRequest(
                method, path, Map.of(), Map.of("host", "localhost"), Set.of(), new byte[bodyBytes], here, false);
    }

    /** A send that gets a thread is refused for its content type. */
    @Test
    @Timeout(30)
    void smallSendsDoNotWaitBehindOtherRequests(@TempDir Path directory) {
        CompletableFuture<Command> hanging = new CompletableFuture<>();
        ClusterView cluster = new ClusterView(
                new ClusterView.LocalNode("c", "n0", List.of("ns"), Map.of(), Map.of(), null),
                (_, _, _) -> hanging,
                new ClusterView.Time(Clock.systemUTC(), () -> 0),
                new Random(1));
        try (ConsoleServer server = new ConsoleServer(cluster, new TestUsers(), directory, new Random(2))) {
            CompletableFuture<HttpResponse> list;
            do {
                list = server.handle(request("GET", "/api/v1/topics", 0));
            } while (!list.isDone());
            assertEquals(503, list.join().status());
            String send = "/api/v1/actions/send";
            assertEquals(
                    503,
                    server.handle(request("POST", send, (16 << 10) + 1)).join().status());
            assertEquals(
                    415, server.handle(request("POST", send, 16 << 10)).join().status());
        } finally {
            hanging.cancel(false);
        }
    }
}
