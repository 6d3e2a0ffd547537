package io.ringmq.bench.system;

import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.Event;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.process.JavaCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * A peer that is managed through its own client library. Like the load generator, the library runs in a process of its own,
 * apart from our libraries. That process starts with the first request, and is idle between requests.
 */
abstract class ClientManagedPeer implements Peer {
    private static final String MAIN = "io.ringmq.bench.load.main.AdminMain";
    private static final List<String> JVM_OPTIONS = List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(5);

    final Distribution distribution;
    private final Path log;
    private final Await await;
    private final Queue<Event> responses = new ConcurrentLinkedQueue<>();
    private @Nullable EventProcess admin;

    /**
     * @param dir the system's directory, whose {@code admin.log} has the causes of failed requests
     */
    ClientManagedPeer(Path dir, Distribution distribution, Await await) {
        this.distribution = distribution;
        this.log = dir.resolve("admin.log");
        this.await = await;
    }

    @Override
    public boolean createTopic(String topic, int queues) {
        return request("create " + topic + " " + queues).equals("true");
    }

    @Override
    public boolean hasTopic(String topic, int queues) {
        return request("has " + topic + " " + queues).equals("true");
    }

    @Override
    public boolean isHealthy() {
        return request("whole").equals("true");
    }

    @Override
    public OptionalInt leader(String topic) {
        String node = request("leader " + topic);
        return node.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(node));
    }

    /** Returns the name of the client library. */
    String client() {
        return kind().label();
    }

    /** Returns the arguments that the admin process needs, besides the address, to be admitted. */
    List<String> adminArguments() {
        return List.of();
    }

    /** Repeats a request until its response is true. */
    void awaitTrue(String what, String request) {
        await.until(
                what + " (see " + log + ")",
                PeerSystem.LEADER_TIMEOUT,
                () -> request(request).equals("true"));
    }

    private String request(String request) {
        if (admin == null) {
            String client = client();
            String classPath = distribution.load("tests/bench/client-" + client);
            List<String> arguments = new ArrayList<>(List.of(client, address()));
            arguments.addAll(adminArguments());
            admin = EventProcess.start(JavaCommand.of(JVM_OPTIONS, classPath, MAIN, arguments), log, responses::add);
        }
        admin.tell(request);
        admin.until("a response to: " + request, RESPONSE_TIMEOUT, await, () -> !responses.isEmpty());
        return responses.remove().get("value");
    }

    @Override
    public void close() {
        if (admin != null) {
            admin.close();
        }
    }
}
