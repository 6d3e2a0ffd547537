package io.ringmq.bench.load.report;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads the parent process's commands, one per line: {@code go} for the next window, {@code go TOPIC} for one with
 * another topic, {@code go TOPIC TOPIC} for one in which two take turns, and {@code stop} for a graceful shutdown.
 */
public final class Commands {
    private static final String GO = "go";
    private static final String GO_TO = "go ";
    private static final String STOP = "stop";

    private final BufferedReader in;

    public Commands(BufferedReader in) {
        this.in = in;
    }

    /**
     * Waits for the next command; the end of the input means {@code stop}.
     *
     * @param topics notified first of the next topics, if the command names any
     * @return true for {@code go}, false for {@code stop}
     */
    public boolean awaitGo(Consumer<List<String>> topics) throws IOException {
        String line = in.readLine();
        if (line == null || line.equals(STOP)) {
            return false;
        }
        if (line.startsWith(GO_TO)) {
            topics.accept(List.of(line.substring(GO_TO.length()).split(" ")));
            return true;
        }
        if (line.equals(GO)) {
            return true;
        }
        throw new IOException("expected '" + GO + "' or '" + STOP + "' on standard input, got '" + line + "'");
    }

    /** Waits for a line with the arguments of the next load, separated by tabs; empty at the end of the input. */
    public List<String> awaitArguments() throws IOException {
        String line = in.readLine();
        return line == null ? List.of() : List.of(line.split("\t", -1));
    }

    /** Waits for {@code stop}. */
    public void awaitStop() throws IOException {
        if (awaitGo(topic -> {})) {
            throw new IOException("a stream has no windows: it takes '" + STOP + "' only");
        }
    }
}
