package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.Ports;
import io.ringmq.cluster.process.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pastes the README's code blocks into a shell, without any pause between the lines. The node gets free ports, and
 * {@link ManualIT} tries the default ones. {@code TranslationsTest} keeps the blocks of both languages equal.
 */
class ReadmeIT {
    private static final Path HOME = Distribution.fromSystemProperty().home();
    private static final Pattern BLOCK = Pattern.compile("(?s)```\\w*\n(.*?)```");

    /** Moves the node to the test's ports, and stops it when the shell ends. */
    private static final String PROLOGUE = """
            ringmq() { if [ "$1" = dev ]; then exec ringmq "$@" --port "${RINGMQ_NAMESRV#*:}"; else command ringmq "$@"; fi; }
            trap 'kill %1; wait' EXIT
            """;

    /** Stands in for a package's launcher. Unlike scripts/ringmq, it never starts a build. */
    private static final String LAUNCHER = """
            #!/usr/bin/env bash
            cd "$CHECKOUT" && . scripts/lib/classpath.sh
            [ "$1" != dev ] || run_server broker io.ringmq.broker.main.DevMain "${@:2}"
            run_command_line "$@"
            """;

    @TempDir
    Path work;

    @Test
    void commandsAfterTheBuildDeliverAMessage() throws IOException, InterruptedException {
        installLauncher();
        assertPrintsHello(packaged("README.md"), work, Duration.ofMinutes(4));
    }

    @Test
    @LongRun
    void theCurlLineThatTheNodePrintsDeliversAMessage() throws IOException, InterruptedException {
        installLauncher();
        assertPrintsHello("""
                ```sh
                export PATH="$PWD/bin:$PATH"
                ringmq dev >welcome &
                until grep -qs '^  curl ' welcome; do kill -0 %1; sleep 0.2; done
                ringmq topic create orders
                grep '^  curl ' welcome | bash; echo
                ringmq consume orders --from first --count 1
                ```""", work, Duration.ofMinutes(4));
    }

    private void installLauncher() throws IOException {
        Path launcher = Files.createDirectory(work.resolve("bin")).resolve("ringmq");
        assertTrue(Files.writeString(launcher, LAUNCHER).toFile().setExecutable(true));
    }

    @Test
    void readmesOfAPackageHaveNoBuild() throws IOException, InterruptedException {
        for (String name : List.of("README.md", "README.zh-CN.md")) {
            String page = packaged(name);
            assertTrue(commands(page).startsWith("export PATH=\"$PWD/bin:$PATH\"\nringmq dev"), page);
            assertFalse(page.substring(0, page.indexOf("```")).contains("Maven"), page);
        }
    }

    /** The clone has the last commit, without uncommitted changes. */
    @Test
    @LongRun
    @Timeout(value = 21, unit = TimeUnit.MINUTES)
    void aFreshCloneDeliversAMessage() throws IOException, InterruptedException {
        shell("git clone --quiet \"$CHECKOUT\" clone", work, Duration.ofMinutes(1));
        Path clone = work.resolve("clone");
        assertPrintsHello(Files.readString(clone.resolve("README.md")), clone, Duration.ofMinutes(20));
    }

    /** Returns the lines of all code blocks, whatever their language. */
    static String commands(String page) {
        return String.join(
                "", BLOCK.matcher(page).results().map(block -> block.group(1)).toList());
    }

    private String packaged(String name) throws IOException, InterruptedException {
        return shell("sed -f packaging/readme.sed " + name, HOME, Duration.ofMinutes(1));
    }

    private void assertPrintsHello(String page, Path directory, Duration timeout)
            throws IOException, InterruptedException {
        String printed = shell(PROLOGUE + commands(page), directory, timeout);
        assertTrue(printed.lines().anyMatch("hello"::equals), printed);
    }

    /** The lines are the shell's input, as pasted lines are, so a command that reads its input takes them away. */
    private String shell(String lines, Path directory, Duration timeout) throws IOException, InterruptedException {
        Path output = work.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("bash", "-e", "-o", "pipefail")
                .directory(directory.toFile())
                .redirectInput(Files.writeString(work.resolve("input"), lines).toFile())
                .redirectOutput(output.toFile())
                .redirectErrorStream(true);
        int port =
                Ports.freeBase(base -> IntStream.range(base, base + 6).boxed().toList());
        Map<String, String> variables = builder.environment();
        variables.keySet().removeIf(name -> name.startsWith("RINGMQ_"));
        variables.put("RINGMQ_NAMESRV", "127.0.0.1:" + port);
        variables.put("XDG_CONFIG_HOME", work.toString());
        variables.put("CHECKOUT", HOME.toString());
        Process shell = builder.start();
        try {
            boolean ended = shell.waitFor(timeout.toSeconds(), TimeUnit.SECONDS);
            String printed = Files.readString(output);
            assertTrue(ended, "still running after " + timeout + ":\n" + printed);
            assertEquals(0, shell.exitValue(), printed);
            return printed;
        } finally {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly();
        }
    }
}
