package io.ringmq.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.CpuTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Measures the HTTP API of a ring's leader: its rates of sends and reads, and its times in a {@link LargeCatalog}. */
@LongRun
@Isolated
class HttpRateIT {
    private static final int SECONDS = Integer.getInteger("ringmq.rate.seconds", 1);
    private static final int CONNECTIONS = 32;

    /** The time for which a ring may reuse the statistics of its lists. */
    private static final int REUSE_MS = 2_000;

    private static ClusterHarness start(String name) {
        return ClusterHarness.start(
                name,
                spec -> ClusterHarness.calm(
                        spec.withHttp().withFlush("async").withBrokerKey("segmentBytes", "256MiB")));
    }

    @Test
    void sendsAndReads() throws Exception {
        try (ClusterHarness harness = start("http-rate")) {
            LocalCluster cluster = harness.cluster();
            cluster.createTopic("t", 8);
            ApiClient api = new ApiClient(cluster, cluster.awaitLeader(0));
            // A console may learn of the first leader a second late.
            var _ = api.get("topic?name=t");
            long sent =
                    load(cluster, 8, "POST", "actions/send", "{\"topic\":\"t\",\"body\":\"" + "x".repeat(1024) + "\"}");
            assertEquals(sent, api.get("topic?name=t").at("/topic/messages").asLong());
            String read = "messages/by-position?topic=t&ring=ring-0&queue=0&offset=0&limit=32";
            assertEquals(32, api.get(read).path("items").size());
            load(cluster, 4, "GET", read, "");
        }
    }

    /** Repeats a request on all connections, prints its rate in each window, and returns the number of responses. */
    private static long load(LocalCluster cluster, int windows, String method, String target, String body)
            throws Exception {
        byte[] user =
                ("admin:" + Files.readString(cluster.spec().adminKeyFile()).strip()).getBytes(UTF_8);
        byte[] request = (method + " /api/v1/" + target + " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Basic "
                        + Base64.getEncoder().encodeToString(user) + "\r\nContent-Type: application/json\r\n"
                        + "Content-Length: " + body.length() + "\r\n\r\n" + body)
                .getBytes(UTF_8);
        int port = cluster.spec().httpPort(cluster.awaitLeader(0));
        long total = 0;
        try (ExecutorService clients = Executors.newFixedThreadPool(CONNECTIONS)) {
            for (int window = 0; window < windows; window++) {
                long cpuMicros = CpuTime.micros(cluster.processIds());
                long endNs = System.nanoTime() + SECONDS * 1_000_000_000L;
                Callable<Long> client = () -> repeat(port, request, endNs);
                long count = 0;
                for (Future<Long> done : clients.invokeAll(Collections.nCopies(CONNECTIONS, client))) {
                    count += done.get();
                }
                total += count;
                cpuMicros = CpuTime.micros(cluster.processIds()) - cpuMicros;
                System.out.printf(
                        Locale.ROOT, "%s: %,d a second, %d us of CPU%n", target, count / SECONDS, cpuMicros / count);
            }
        }
        return total;
    }

    /** Java's HTTP clients would take as much processor time as the servers. */
    private static long repeat(int port, byte[] request, long endNs) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
            long count = 0;
            do {
                socket.getOutputStream().write(request);
                String status = in.readLine();
                long length = 0;
                for (String header = in.readLine(); !header.isEmpty(); header = in.readLine()) {
                    length = header.startsWith("content-length: ") ? Long.parseLong(header.split(" ", 2)[1]) : length;
                }
                if (!"HTTP/1.1 200 OK".equals(status)) {
                    char[] body = new char[(int) length];
                    fail(status + ": " + new String(body, 0, in.read(body)));
                }
                assertEquals(length, in.skip(length));
                count++;
            } while (System.nanoTime() < endNs);
            return count;
        }
    }

    @Test
    void listsAndExplanations() {
        try (ClusterHarness harness = start("http-lists")) {
            LocalCluster cluster = harness.cluster();
            LargeCatalog.fill(cluster);
            ApiClient api = new ApiClient(cluster, cluster.awaitLeader(0));
            timeGet(api, "topics?search=c", "/total", LargeCatalog.TOPICS);
            timeGet(api, "groups?search=c", "/total", LargeCatalog.GROUPS);
            timeGet(api, "groups?sort=lag&order=desc", "/items/0/lag", LargeCatalog.WIDE_QUEUES);
            timeGet(api, "group?name=wide", "/group/lag", LargeCatalog.WIDE_QUEUES);
            timeGet(api, "group/explain?name=c0", "/lag", LargeCatalog.QUEUES);
            timeGet(api, "group/explain?name=wide", "/lag", LargeCatalog.WIDE_QUEUES);
            CommandShell shell = CommandShell.of(cluster.spec().namesrvAddress());
            time(
                    "ringmq topic list",
                    1,
                    () -> assertEquals(
                            LargeCatalog.TOPICS + 1, shell.json("topic list").size()));
        }
    }

    private static void timeGet(ApiClient api, String target, String pointer, long expected) {
        time(target, 3, () -> assertEquals(expected, api.get(target).at(pointer).asLong(), target));
    }

    /** Prints the median time of a request. Pauses keep the ring from reusing a result. */
    private static void time(String name, int runs, Runnable request) {
        long[] ms = new long[runs];
        for (int run = 0; run < runs; run++) {
            LockSupport.parkNanos(REUSE_MS * 1_000_000L);
            long startNs = System.nanoTime();
            request.run();
            ms[run] = (System.nanoTime() - startNs) / 1_000_000;
        }
        Arrays.sort(ms);
        System.out.println(name + ": " + ms[runs / 2] + " ms");
    }
}
