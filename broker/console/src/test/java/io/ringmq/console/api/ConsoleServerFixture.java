package io.ringmq.console.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringmq.console.cluster.ClusterView;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ConnectionFailedException;
import io.ringmq.server.admin.AdminKey;
import io.ringmq.server.http.HttpRequest;
import io.ringmq.server.http.HttpResponse;
import io.ringmq.server.inspect.RecordJson;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/** A console whose cluster never responds, and the requests of one client. */
abstract class ConsoleServerFixture {
    static final String KEY = "0123456789abcdef0123456789abcdef";
    static final String STRANGE_HOST = "rebound.example:5557";

    final AtomicLong uptimeMs = new AtomicLong();
    final Map<String, String> headers =
            new HashMap<>(Map.of("host", "localhost:5557", "content-type", "application/json"));
    final TestUsers users = new TestUsers();
    final ConsoleServer server;
    final Set<String> repeated = new HashSet<>();
    boolean tls = true;
    InetAddress from = InetAddress.getLoopbackAddress();
    volatile CompletableFuture<Command> response =
            CompletableFuture.failedFuture(new ConnectionFailedException("no network"));

    ConsoleServerFixture(Path directory) {
        ClusterView.LocalNode home = new ClusterView.LocalNode(
                "c", "n0", List.of("ns:1"), Map.of("a:1", "n0"), Map.of("ring-0", "a:2"), AdminKey.of(KEY));
        ClusterView cluster = new ClusterView(
                home,
                (address, request, timeoutMs) -> response.copy().orTimeout(timeoutMs, TimeUnit.MILLISECONDS),
                new ClusterView.Time(Clock.systemUTC(), uptimeMs::get),
                new Random(1));
        server = new ConsoleServer(cluster, users, directory, new Random(2));
    }

    @AfterEach
    void close() {
        server.close();
    }

    HttpResponse send(String method, String target, String body) {
        String[] parts = target.split("[?&]");
        Map<String, String> query = Stream.of(parts)
                .skip(1)
                .map(pair -> pair.split("="))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        return server.handle(new HttpRequest(
                        method,
                        target.startsWith("/") ? parts[0] : "/api/v1/" + parts[0],
                        query,
                        Map.copyOf(headers),
                        repeated,
                        body.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
                        new InetSocketAddress(from, 1),
                        tls))
                .join();
    }

    HttpResponse get(String target) {
        return send("GET", target, "");
    }

    static JsonNode json(HttpResponse response) {
        return RecordJson.decode(ByteBuffer.wrap(response.body()), JsonNode.class);
    }

    String login(String body) {
        String cookie =
                Objects.requireNonNull(send("POST", "session", body).headers().get("Set-Cookie"));
        headers.put("cookie", "other=1; " + cookie.split(";")[0]);
        return cookie;
    }

    String loginWithKey() {
        return login("{'adminKey':'" + KEY + "'}");
    }

    void basic(String credentials) {
        headers.put(
                "authorization",
                "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8)));
    }

    String code(String target) {
        return json(get(target)).at("/error/code").asText();
    }

    String user() {
        return json(get("session")).at("/data/user").asText();
    }
}
