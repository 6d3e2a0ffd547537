package io.ringmq.stock;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.rocketmq.tools.command.MQAdminStartup;

/**
 * Runs {@code mqadmin} for each line of standard input, with words separated by spaces. One process serves all lines,
 * because starting a process takes longer than most subcommands.
 *
 * <p>Options: {@code namesrv}, which is added to each line except {@code help}, which lists the subcommands; {@code
 * timeout-s}, after which a subcommand is abandoned (60); {@code line}, to run instead of standard input.
 *
 * <p>Events: {@code ready}; {@code ran} with line and output, for each line in turn.
 */
final class StockAdmin {
    private static final int DEFAULT_TIMEOUT_S = 60;
    private static final AtomicBoolean IS_WARM = new AtomicBoolean();

    private final String namesrv;
    private final int timeoutSeconds;

    private StockAdmin(String namesrv, int timeoutSeconds) {
        this.namesrv = namesrv;
        this.timeoutSeconds = timeoutSeconds;
    }

    public static void main(String[] args) {
        Program.run(List.of(args), StockAdmin::work);
    }

    private static void work(Options options, Events events) throws Exception {
        String namesrv = options.required("namesrv");
        warmUp(namesrv);
        StockAdmin admin = new StockAdmin(namesrv, options.number("timeout-s", DEFAULT_TIMEOUT_S));
        String only = options.textOrNull("line");
        if (only != null) {
            synchronized (StockAdmin.class) { // run one at a time, so that their output does not mix
                events.emit("ran", "line", only, "output", admin.run(only));
            }
            return;
        }
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        events.emit("ready");
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            events.emit("ran", "line", line, "output", admin.run(line));
        }
    }

    /**
     * Runs one query per process, whatever its result. The first request loads the client's classes within its fixed
     * timeout of 5 s, which is too short on a busy machine.
     */
    private static synchronized void warmUp(String namesrv) throws InterruptedException, IllegalAccessException {
        if (!IS_WARM.getAndSet(true)) {
            new StockAdmin(namesrv, DEFAULT_TIMEOUT_S).run("topicRoute -t TBW102");
        }
    }

    private String run(String line) throws InterruptedException, IllegalAccessException {
        String[] words = words(line);
        forgetSubcommands();
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        System.setOut(out);
        System.setErr(out);
        if (!Shutdowns.run("mqadmin-" + line, () -> MQAdminStartup.main(words), timeoutSeconds * 1_000L)) {
            out.println("did not end within " + timeoutSeconds + " s");
        }
        return printed.toString(StandardCharsets.UTF_8);
    }

    /** Resets the subcommands, because some keep a client that they have shut down. */
    private static void forgetSubcommands() throws IllegalAccessException {
        for (Field field : MQAdminStartup.class.getDeclaredFields()) {
            if (field.getType() == List.class) {
                field.setAccessible(true);
                ((List<?>) field.get(null)).clear();
            }
        }
    }

    private String[] words(String line) {
        if (line.equals("help")) {
            return new String[0];
        }
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(List.of("-n", namesrv));
        return words.toArray(String[]::new);
    }
}
