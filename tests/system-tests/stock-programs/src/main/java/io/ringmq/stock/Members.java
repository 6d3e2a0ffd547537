package io.ringmq.stock;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Starts and stops the members of many groups in one process. A line of standard input is {@code start} or {@code stop}
 * and its options, separated by tabs; {@code group} and {@code instance} identify the member.
 *
 * <p>Events: an {@code answer} to each line, with {@code error} if the client has thrown; those of {@link StagedListener}.
 */
final class Members {
    private final Map<List<String>, AutoCloseable> running = new ConcurrentHashMap<>();
    private final Starter starter;
    private final Events events;

    /** Starts a consumer, and returns what shuts it down. */
    interface Starter {
        AutoCloseable start(Options member, StagedListener listener) throws Exception;
    }

    Members(Starter starter, Events events) {
        this.starter = starter;
        this.events = events;
    }

    /** Returns when standard input ends. */
    void serve(int threads) throws IOException {
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            List<String> words = List.of(line.split("\t", -1));
            executor.execute(() -> answer(words.get(0), new Options(words.subList(1, words.size()))));
        }
    }

    private void answer(String command, Options member) {
        String group = member.required("group");
        List<String> key = List.of(group, member.required("instance"));
        try {
            switch (command) {
                case "start" -> running.put(key, starter.start(member, new StagedListener(member, events)));
                case "stop" -> Objects.requireNonNull(running.remove(key)).close();
                default -> throw new IllegalArgumentException("unknown command " + command);
            }
            events.emit("answer", "group", group);
        } catch (Exception e) {
            e.printStackTrace();
            events.emit("answer", "group", group, "error", e);
        }
    }
}
