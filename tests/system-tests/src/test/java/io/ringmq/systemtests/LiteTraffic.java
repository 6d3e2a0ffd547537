package io.ringmq.systemtests;

import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** A steady flow of messages to many lite topics, and the record of the acknowledged ones. Thread-safe. */
final class LiteTraffic implements AutoCloseable {
    static final String PARENT = "chats";
    static final int NAMES = 1_000;

    private static final int SENDERS = 4;

    /** A lite topic gets this many messages in a row, so that they are often in one batch. */
    private static final int BURST = 3;

    private static final Duration PAUSE = Duration.ofMillis(30);

    /** An acknowledged message. Its id begins with its lite topic and a slash. */
    record Send(String lite, String id, long requestedMs, long respondedMs) {}

    private final Await await;
    private final AtomicInteger numbers = new AtomicInteger();
    private final Queue<Send> sends = new ConcurrentLinkedQueue<>();
    private final List<CompletableFuture<Void>> senders = new ArrayList<>();
    private volatile boolean sending = true;

    LiteTraffic(List<GrpcProgram> clients, Await await) {
        this.await = await;
        clients.forEach(client -> client.call("producer", "topic", PARENT));
        for (int i = 0; i < SENDERS; i++) {
            int first = i;
            senders.add(CompletableFuture.runAsync(
                    () -> keepSending(clients.get(first % clients.size()), first),
                    task -> new Thread(task, "lite-sender").start()));
        }
    }

    static String liteTopic(int number) {
        return "chat-" + number;
    }

    private void keepSending(GrpcProgram client, int first) {
        for (int name = first; sending; name = (name + SENDERS) % NAMES) {
            for (int i = 0; i < BURST; i++) {
                send(client, liteTopic(name), "none");
                await.pause(PAUSE);
            }
        }
    }

    /** Sends once, and returns the id. If the send fails, the message may or may not be stored. */
    String send(GrpcProgram client, String lite, String fate) {
        String id = lite + "/" + numbers.incrementAndGet();
        long requestedMs = await.clock().millis();
        Event response = client.request("send", "topic", PARENT, "id", id, "lite", lite, "fate", fate);
        if (response.fields().containsKey("result")) {
            sends.add(new Send(lite, id, requestedMs, response.timeMs()));
        }
        return id;
    }

    List<Send> sends() {
        return List.copyOf(sends);
    }

    int attempts() {
        return numbers.get();
    }

    void stop() {
        sending = false;
        senders.forEach(CompletableFuture::join);
    }

    @Override
    public void close() {
        sending = false;
    }
}
