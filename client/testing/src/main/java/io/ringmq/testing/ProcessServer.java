package io.ringmq.testing;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the servers in a child process. The process exits when its standard input closes, so it never outlives this JVM.
 */
final class ProcessServer implements ServerHandle {
    private static final String MAIN = "io.ringmq.testing.server.RingServerMain";
    private static final String OK = "ok";
    private static final String ERROR = "error ";
    private static final List<String> OPTIONS =
            List.of("-Xms16m", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError");
    private static final Pattern COLLECTOR = Pattern.compile("-XX:\\+Use\\w+GC");

    private final Process process;
    private final PrintStream requests;
    private final BufferedReader responses;

    private ProcessServer(Process process) {
        this.process = process;
        requests = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
        responses = process.inputReader(StandardCharsets.UTF_8);
    }

    static ProcessServer start(Path directory, Map<String, String> settings) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(OPTIONS);
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        // A JVM does not start with two garbage collectors.
        if (Stream.of("JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS")
                .noneMatch(name -> COLLECTOR
                        .matcher(System.getenv().getOrDefault(name, ""))
                        .find())) {
            command.add("-XX:+UseSerialGC");
        }
        command.add("-cp");
        command.add(ServerClasses.jars().stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
        command.add(MAIN);
        command.add(directory.toString());
        settings.forEach((key, value) -> command.add(key + "=" + value));
        ProcessServer server = new ProcessServer(new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
        try {
            server.readResponse();
            return server;
        } catch (IllegalStateException e) {
            server.close();
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public synchronized String call(String request, String arguments) {
        requests.println(request + " " + arguments);
        return readResponse();
    }

    /** Reads one response. The child process either responds within a bounded time or exits, which ends the stream. */
    private String readResponse() {
        String line;
        try {
            line = responses.readLine();
        } catch (IOException e) {
            throw new IllegalStateException("the process of the ring does not answer", e);
        }
        if (line == null) {
            throw new IllegalStateException("the process of the ring has ended; see standard error for the cause");
        }
        if (line.startsWith(ERROR)) {
            throw new IllegalStateException(line.substring(ERROR.length()));
        }
        return line.substring(OK.length()).strip();
    }

    @Override
    public void close() {
        try {
            // Process.onExit needs the common pool, which the application's tests may have blocked.
            process.destroyForcibly().waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
