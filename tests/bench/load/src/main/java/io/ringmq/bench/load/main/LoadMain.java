package io.ringmq.bench.load.main;

import io.ringmq.bench.load.report.Commands;
import io.ringmq.bench.load.report.Events;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine;

/**
 * The load generator: one process, one client library, one workload. Exits with 0; with 1 and a stack trace on standard
 * error when the load failed; with 2 for wrong options.
 *
 * <p>With the only argument {@value #SERIES} it runs one load after another, whose arguments it reads from standard input, so that the
 * client's code stays compiled. It exits at the first that fails.
 */
public final class LoadMain {
    private static final String SERIES = "--series";

    private LoadMain() {}

    public static void main(String[] args) throws IOException {
        PrintStream out = new PrintStream(
                new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)), false, StandardCharsets.UTF_8);
        Events events = new Events(out, Clock.systemUTC());
        Commands commands = new Commands(new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)));
        List<String> arguments = List.of(args);
        // Client libraries have threads that would keep the process alive.
        System.exit(arguments.equals(List.of(SERIES)) ? runSeries(events, commands) : run(arguments, events, commands));
    }

    private static int runSeries(Events events, Commands commands) throws IOException {
        for (List<String> next = commands.awaitArguments(); !next.isEmpty(); next = commands.awaitArguments()) {
            int status = run(next, events, commands);
            if (status != 0) {
                return status;
            }
        }
        return 0;
    }

    private static int run(List<String> arguments, Events events, Commands commands) {
        LoadCommand command = new LoadCommand(
                events,
                commands,
                new SystemTimeline(),
                ThreadLocalRandom.current().nextInt());
        return new CommandLine(command)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments.toArray(String[]::new));
    }
}
