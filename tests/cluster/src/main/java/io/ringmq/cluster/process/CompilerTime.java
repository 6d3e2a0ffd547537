package io.ringmq.cluster.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * CPU time of the JIT compilers of some processes at a moment, from {@code /proc/PID/task}. A process that is no JVM has none.
 *
 * @param threadsUs by thread, as a JVM ends the compiler threads that it does not need
 * @param processesUs of the whole processes
 */
public record CompilerTime(Map<Path, Long> threadsUs, long processesUs) {
    public static CompilerTime now(Collection<Long> pids) {
        Map<Path, Long> threadsUs = new HashMap<>();
        for (long pid : pids) {
            try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
                threads.forEach(
                        thread -> compilerStat(thread).ifPresent(stat -> threadsUs.put(thread, CpuTime.micros(stat))));
            } catch (IOException e) {
                throw new UncheckedIOException("no threads of process " + pid, e);
            }
        }
        return new CompilerTime(threadsUs, CpuTime.micros(pids));
    }

    private static Optional<String> compilerStat(Path thread) {
        try {
            return Optional.of(Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1))
                    .filter(stat -> stat.contains("(C1 CompilerThre") || stat.contains("(C2 CompilerThre"));
        } catch (IOException ended) {
            return Optional.empty();
        }
    }

    /** The compilers' part of the CPU time that the processes have used since an earlier moment, from 0 to 1. */
    public double shareSince(CompilerTime start) {
        long compilersUs = threadsUs.entrySet().stream()
                .mapToLong(thread -> thread.getValue() - start.threadsUs.getOrDefault(thread.getKey(), 0L))
                .sum();
        return (double) compilersUs / Math.max(1, processesUs - start.processesUs);
    }
}
