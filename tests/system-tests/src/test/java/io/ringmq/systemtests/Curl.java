package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The response to one run of curl. */
record Curl(int status, String body) {
    static Curl run(String... arguments) {
        List<String> command =
                new ArrayList<>(List.of("curl", "-qsS", "--noproxy", "*", "-m", "90", "-w", "%{http_code}"));
        command.addAll(List.of(arguments));
        try {
            Process curl = new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, curl.onExit().join().exitValue(), output);
            int statusAt = output.length() - 3;
            return new Curl(Integer.parseInt(output.substring(statusAt)), output.substring(0, statusAt));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the value at a JSON pointer. */
    String at(String pointer) {
        return OpenApiClient.parse(body).at(pointer).asText();
    }
}
