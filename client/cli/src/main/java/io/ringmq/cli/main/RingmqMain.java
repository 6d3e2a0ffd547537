package io.ringmq.cli.main;

import io.ringmq.cli.session.Environment;
import io.ringmq.cli.terminal.InterruptibleInput;
import io.ringmq.cli.terminal.Streams;
import io.ringmq.cli.terminal.Text;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneId;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The process of {@code ringmq}. */
public final class RingmqMain {
    /** For a command that is cut short to finish what is under way, and to say how far it came. */
    private static final long GOODBYE_SECONDS = 3;

    private RingmqMain() {}

    public static void main(String[] args) {
        Locale.setDefault(Locale.ROOT);
        configureLog(System.getenv().getOrDefault("RINGMQ_LOG", "off"));
        Streams streams = new Streams(
                new InterruptibleInput(new FileInputStream(FileDescriptor.in)),
                new FileOutputStream(FileDescriptor.out),
                new FileOutputStream(FileDescriptor.err),
                kinds());
        Environment environment =
                new Environment(streams, System.getenv(), directory(), Clock.system(ZoneId.systemDefault()));
        CountDownLatch ended = new CountDownLatch(1);
        Thread command = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupt(command, ended), "ringmq-stop"));
        int exitCode = RingmqCommand.run(environment, args);
        ended.countDown();
        // After a signal this waits, and the process ends with the signal's code.
        System.exit(exitCode);
    }

    /** The launcher of a package leaves the user's directory, because its archive of classes fits relative paths only. */
    private static Path directory() {
        return Path.of(System.getenv().getOrDefault("RINGMQ_WORKING_DIR", "")).toAbsolutePath();
    }

    /** Java can not tell a terminal from a file, so the launcher says what the streams are. */
    private static Set<Streams.Kind> kinds() {
        String told = System.getProperty("ringmq.streams", "");
        Set<Streams.Kind> kinds = EnumSet.allOf(Streams.Kind.class);
        kinds.removeIf(kind -> !told.contains(kind.name()));
        return kinds;
    }

    /** The SDK's log is for debugging; what a user has to know, commands say themselves. */
    static void configureLog(String level) {
        System.setProperty("slf4j.provider", "org.slf4j.simple.SimpleServiceProvider");
        System.setProperty("slf4j.internal.verbosity", "WARN");
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", level.isBlank() ? "off" : level);
        if (level.isBlank() || level.equals("off")) {
            // Only a reader or a watch knows of a ring that falls silent while it is followed.
            System.setProperty("org.slf4j.simpleLogger.log.io.ringmq.client.reader", "info");
            System.setProperty("org.slf4j.simpleLogger.log.io.ringmq.client.table.Watch", "warn");
            System.setProperty("org.slf4j.simpleLogger.showThreadName", "false");
            System.setProperty("org.slf4j.simpleLogger.showLogName", "false");
        }
        System.setErr(new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8) {
            @Override
            public void print(@Nullable String text) {
                super.print(Text.safeLines(String.valueOf(text)));
            }

            @Override
            public void println(@Nullable Object line) {
                println(String.valueOf(line));
            }
        });
    }

    /** On Ctrl-C and SIGTERM. */
    private static void interrupt(Thread command, CountDownLatch ended) {
        if (ended.getCount() > 0) {
            command.interrupt();
            try {
                var unused = ended.await(GOODBYE_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
