package io.ringmq.systemtests;

import io.ringmq.cluster.process.Event;
import io.ringmq.remoting.message.BatchBody;
import io.ringmq.remoting.message.BatchEntry;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.systemtests.EmulatedClient.SendMode;
import io.ringmq.systemtests.EmulatedRoute.Queue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends in one mode like a {@link EmulatedClient}, at a steady rate until it is stopped. It uses the default of all
 * those clients: a response timeout of 3 s. Reports the events of StockWays.
 */
final class EmulatedProducer extends Thread {
    private static final int TIMEOUT_MS = 3_000;
    private static final int KEYS = 16;
    private static final int BATCH = 3;
    private static final Pattern CODE = Pattern.compile("\"code\":(\\d+)");

    private final EmulatedClient client;
    private final SendMode mode;
    private final String topic;
    private final EmulatedRoute route;
    private final Consumer<Event> events;
    private final Clock clock = Clock.systemUTC();
    private final Map<String, RawConnection> connections = new HashMap<>();
    private int next;
    private volatile boolean stopped;

    /**
     * @param events receives the events of each message, on this thread
     */
    EmulatedProducer(EmulatedClient client, SendMode mode, String topic, EmulatedRoute route, Consumer<Event> events) {
        super("foreign-" + client + "-" + mode);
        this.client = client;
        this.mode = mode;
        this.topic = topic;
        this.route = route;
        this.events = events;
        setDaemon(true);
    }

    /** Stops, and returns when the send in flight has completed. */
    void end() throws InterruptedException {
        stopped = true;
        join();
    }

    @Override
    public void run() {
        for (int n = 0; !stopped; n++) {
            String id = client + "." + mode + "." + n;
            List<String> ids = IntStream.range(0, mode == SendMode.BATCH ? BATCH : 1)
                    .mapToObj(i -> id + "." + i)
                    .toList();
            String all = String.join(",", ids);
            report("begun", "id", all, "way", mode.toString(), "key", mode == SendMode.ORDERED ? "k" + n % KEYS : "");
            String problem = send(ids, n % KEYS);
            if (problem.isEmpty()) {
                report(mode == SendMode.ONEWAY ? "handed-over" : "acked", "id", all);
            } else {
                report("failed", "id", all, "message", problem);
            }
            int pauseMs = mode == SendMode.ORDERED ? ClientMatrixIT.SHORT_PAUSE_MS : ClientMatrixIT.PAUSE_MS;
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
        }
        connections.values().forEach(EmulatedProducer::close);
    }

    private void report(String kind, String... namesAndValues) {
        events.accept(EmulatedClient.event(kind, clock.millis(), namesAndValues));
    }

    /** Makes as many attempts as the client does, and returns the last error. */
    private String send(List<String> ids, int key) {
        List<Queue> queues = route.queues();
        if (queues.isEmpty()) {
            return "no route";
        }
        int attempts = mode == SendMode.SYNC || mode == SendMode.BATCH ? client.attempts : 1;
        String problem = "";
        String lastBroker = "";
        for (int i = 0; i < attempts; i++) {
            Queue queue = mode == SendMode.ORDERED ? queues.get(key % queues.size()) : nextQueue(queues, lastBroker);
            lastBroker = queue.broker();
            problem = attempt(queue, ids);
            if (problem.isEmpty()) {
                return "";
            }
        }
        return problem;
    }

    private Queue nextQueue(List<Queue> queues, String lastBroker) {
        for (int i = 0; i < queues.size(); i++) {
            Queue queue = queues.get(next++ % queues.size());
            if (!queue.broker().equals(lastBroker)) {
                return queue;
            }
        }
        return queues.get(next++ % queues.size());
    }

    private String attempt(Queue queue, List<String> ids) {
        boolean batch = mode == SendMode.BATCH;
        EmulatedClient.Sent sent = new EmulatedClient.Sent(
                "foreign-" + client, topic, queue.id(), clock.millis(), batch ? "" : properties(ids.get(0)), batch);
        byte[] body = batch ? batch(ids) : bytes(ids.get(0));
        try {
            RawConnection connection = connections.get(queue.address());
            if (connection == null) {
                connection = new RawConnection(queue.address(), TIMEOUT_MS);
                connections.put(queue.address(), connection);
            }
            connection.send(RawConnection.frame(client.header(sent, next, mode == SendMode.ONEWAY), body));
            return mode == SendMode.ONEWAY ? "" : problemOf(connection.readHeader());
        } catch (IOException e) {
            RawConnection broken = connections.remove(queue.address());
            if (broken != null) {
                close(broken);
            }
            return e.toString();
        }
    }

    private static String problemOf(@Nullable String header) throws IOException {
        if (header == null) {
            throw new IOException("the broker closed the connection");
        }
        Matcher code = CODE.matcher(header);
        return code.find() && code.group(1).equals("0") ? "" : header;
    }

    private static byte[] batch(List<String> ids) {
        ByteBuffer encoded = BatchBody.encode(ids.stream()
                .map(id -> new BatchEntry(0, ByteBuffer.wrap(bytes(id)), properties(id)))
                .toList());
        byte[] body = new byte[encoded.remaining()];
        encoded.get(body);
        return body;
    }

    private static String properties(String id) {
        return MessageProperties.encode(Map.of("systest_id", id));
    }

    private static byte[] bytes(String id) {
        return ("body of " + id).getBytes(StandardCharsets.UTF_8);
    }

    private static void close(RawConnection connection) {
        try {
            connection.close();
        } catch (IOException e) {
            // The connection is being discarded because it is broken or no longer needed.
        }
    }
}
