package io.ringmq.bench.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings of a load generator run.
 *
 * @param sizeBytes the size of a body
 * @param warmupSeconds the unmeasured load at the start of each window
 * @param seconds the measured time
 * @param more options that replace those of the workload, such as {@code count}, or add to them
 */
record LoadPlan(int queues, int sizeBytes, int warmupSeconds, int seconds, Map<String, String> more) {
    /** The option by which two topics take turns within a window. */
    static final String TURN_MS = "turn-ms";

    LoadPlan {
        more = Map.copyOf(more);
    }

    /** Returns a copy with one more option. */
    LoadPlan with(String option, String value) {
        Map<String, String> options = new TreeMap<>(more);
        options.put(option, value);
        return new LoadPlan(queues, sizeBytes, warmupSeconds, seconds, options);
    }

    LoadPlan withQueues(int newQueues) {
        return new LoadPlan(newQueues, sizeBytes, warmupSeconds, seconds, more);
    }

    /** Returns a copy with the size that the workload gives its bodies, if it has one of its own. */
    LoadPlan sizedFor(Workload workload) {
        List<String> words = workload.arguments();
        int option = words.indexOf("--bytes");
        int bytes = option < 0 ? sizeBytes : Integer.parseInt(words.get(option + 1));
        return new LoadPlan(queues, bytes, warmupSeconds, seconds, more);
    }

    /** Returns the value of an option that the workload has. */
    String option(Workload workload, String name) {
        List<String> words = workload.arguments();
        return more.getOrDefault(name, words.get(words.indexOf("--" + name) + 1));
    }

    /** Returns a copy with other window lengths. */
    LoadPlan withWindowLengths(int newWarmupSeconds, int newSeconds) {
        return new LoadPlan(queues, sizeBytes, newWarmupSeconds, newSeconds, more);
    }

    /** Returns a copy for a load generator that does its work once. */
    LoadPlan once() {
        return with("runs", "1");
    }

    /** Returns the arguments after the main class. */
    List<String> arguments(LoadClientKind client, String address, String topic, Workload workload) {
        return arguments(client, address, topic, workload.program(), workload.arguments());
    }

    /** Returns the arguments after the main class for a program that is not a workload, such as fill. */
    List<String> arguments(
            LoadClientKind client, String address, String topic, String program, List<String> programArguments) {
        Map<String, String> options = new TreeMap<>();
        options.put("client", client.option());
        options.put("address", address);
        options.put("topic", topic);
        options.put("queues", Integer.toString(queues));
        options.put("workload", program);
        options.put("bytes", Integer.toString(sizeBytes));
        options.put("warmup-seconds", Integer.toString(warmupSeconds));
        options.put("seconds", Integer.toString(seconds));
        for (int i = 0; i < programArguments.size(); i += 2) {
            options.put(programArguments.get(i).substring(2), programArguments.get(i + 1));
        }
        options.putAll(more);
        List<String> words = new ArrayList<>();
        options.forEach((name, value) -> {
            words.add("--" + name);
            words.add(value);
        });
        return words;
    }
}
