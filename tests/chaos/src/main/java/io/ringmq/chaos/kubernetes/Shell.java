package io.ringmq.chaos.kubernetes;

import io.ringmq.cluster.process.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** Runs command lines as an operator would type them, and logs them with their output. */
record Shell(Path dir, Await await) {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final int MAX_LOGGED_CHARS = 20_000;

    private record Result(int status, String out, String err) {}

    /** Returns the standard output of a command that must succeed. */
    String run(String line) {
        Result result = execute(line);
        check(result.status == 0, line + " ended with status " + result.status + ":\n" + result.out + result.err);
        return result.out.strip();
    }

    /** Runs a command that must fail with a reason. */
    void refused(String line, String reason) {
        Result result = execute(line);
        check(
                result.status != 0 && (result.out + result.err).contains(reason),
                line + " was not refused with '" + reason + "':\n" + result.out + result.err);
    }

    /** Repeats a command until it succeeds. */
    void until(String line) {
        long deadlineMs = await.clock().millis() + TIMEOUT.toMillis() / 2;
        while (execute(line).status != 0) {
            check(await.clock().millis() < deadlineMs, "waited in vain for: " + line);
            await.pause(Duration.ofSeconds(2));
        }
    }

    static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }

    /** The output goes to files, because a command may leave a process behind that would keep a pipe open. */
    private Result execute(String line) {
        Path out = dir.resolve("command.out");
        Path err = dir.resolve("command.err");
        try {
            log(await.clock().instant() + " $ " + line);
            Process process = new ProcessBuilder(
                            "timeout", TIMEOUT.toSeconds() + "s", "bash", "-eo", "pipefail", "-c", line)
                    .redirectOutput(out.toFile())
                    .redirectError(err.toFile())
                    .start();
            process.getOutputStream().close();
            Result result =
                    new Result(process.onExit().join().exitValue(), Files.readString(out), Files.readString(err));
            log(result.err + result.out.substring(0, Math.min(result.out.length(), MAX_LOGGED_CHARS)));
            return result;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run " + line, e);
        }
    }

    private void log(String text) throws IOException {
        Files.writeString(
                dir.resolve("logs/commands.log"),
                text.stripTrailing() + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
