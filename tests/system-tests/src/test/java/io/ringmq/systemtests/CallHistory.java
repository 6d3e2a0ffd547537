package io.ringmq.systemtests;

import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The times at which operations were first called and first acknowledged, by their ids. Thread-safe. */
final class CallHistory {
    /** The leader reads the index and the clock of a restore point one after the other. */
    private static final long CLOCK_READ_MS = 100;

    private final Clock clock;
    private final Map<String, Long> calledMs = new ConcurrentHashMap<>();
    private final Map<String, Long> acknowledgedMs = new ConcurrentHashMap<>();

    CallHistory(Clock clock) {
        this.clock = clock;
    }

    /** Records a call, which counts as acknowledged unless it throws. */
    void record(Collection<String> ids, Runnable call) {
        ids.forEach(id -> called(id, clock.millis()));
        call.run();
        ids.forEach(id -> acknowledged(id, clock.millis()));
    }

    void record(String id, Runnable call) {
        record(List.of(id), call);
    }

    void called(String id, long timeMs) {
        calledMs.putIfAbsent(id, timeMs);
    }

    void acknowledged(String id, long timeMs) {
        acknowledgedMs.putIfAbsent(id, timeMs);
    }

    Set<String> acknowledged() {
        return Set.copyOf(acknowledgedMs.keySet());
    }

    /** Returns the operations that a restore point must have. */
    Set<String> required(long pointMs) {
        return upTo(acknowledgedMs, pointMs - CLOCK_READ_MS);
    }

    /** Returns the operations that a restore point may have. */
    Set<String> allowed(long pointMs) {
        return upTo(calledMs, pointMs + CLOCK_READ_MS);
    }

    private static Set<String> upTo(Map<String, Long> timesMs, long limitMs) {
        return timesMs.entrySet().stream()
                .filter(entry -> entry.getValue() <= limitMs)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
