package io.ringmq.cli.session;

import io.ringmq.cli.terminal.Output;
import io.ringmq.cli.terminal.Streams;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.server.profile.ConnectionSettings;
import io.ringmq.server.profile.ProfileKey;
import io.ringmq.server.profile.Profiles;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One run of a command. Commands get it when they are made, and use it once the command line has been parsed. For one thread. */
public final class Session {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_ANSWER_BYTES = 4096;

    private final Environment environment;
    private final GlobalOptions options = new GlobalOptions();
    private final Output output;
    private @Nullable ConnectionSettings settings;

    public Session(Environment environment) {
        this.environment = environment;
        output = new Output(environment.streams(), environment.clock(), () -> options.json);
    }

    public Environment environment() {
        return environment;
    }

    public Clock clock() {
        return environment.clock();
    }

    public Output output() {
        return output;
    }

    /** The mixin that picocli fills with the global options. */
    public Object globalOptions() {
        return options;
    }

    /** The global options that were given, of the ones that a profile can hold. */
    public Map<ProfileKey, String> connectionOptions() {
        return options.connection();
    }

    public Profiles profiles() {
        return new Profiles(environment.variables(), environment.directory());
    }

    /** Options, variables and profile together. */
    public ConnectionSettings settings() throws IOException {
        if (settings == null) {
            settings = ConnectionSettings.of(
                    options.connection(), options.profile, environment.variables(), environment.directory());
        }
        return settings;
    }

    /** Whether {@code --timeout} is given, with which a command waits for a cluster that is still starting. */
    public boolean waitsForCluster() {
        return options.timeout != null;
    }

    /** The way to the cluster. Without {@code --timeout} it fails at once if no nameserver runs. */
    public Cluster cluster() throws IOException {
        Duration timeout = options.timeout;
        if (timeout != null && timeout.isZero()) {
            throw CommandException.usage("--timeout must be more than 0");
        }
        Cluster cluster = Cluster.of(settings(), timeout == null ? DEFAULT_TIMEOUT : timeout);
        if (timeout == null) {
            NameserverProbe.check(settings());
        }
        return cluster;
    }

    /**
     * As {@link #cluster}, for a command that needs a topic. Without {@code --timeout} it fails at once if there is no such topic.
     *
     * @param mayCreate whether brokers that create topics on first use would do so for this command
     */
    public Cluster clusterWith(String topic, boolean mayCreate) throws IOException {
        return clusterWith("topic", topic, mayCreate);
    }

    /** As {@link #clusterWith(String, boolean)}, for a command that needs a table. */
    public Cluster clusterWithTable(String table) throws IOException {
        return clusterWith("table", table, false);
    }

    private Cluster clusterWith(String kind, String topic, boolean mayCreate) throws IOException {
        String reason = TopicNames.reasonInvalid(topic);
        if (reason != null) {
            throw CommandException.usage(kind + " '" + topic + "': " + reason);
        }
        Cluster cluster = cluster();
        List<String> topics = mayCreate ? List.of(topic, TopicNames.AUTO_CREATE_TEMPLATE) : List.of(topic);
        if (options.timeout == null && TopicProbe.areMissing(settings(), cluster.credentials(), topics)) {
            throw new CommandException("there is no " + kind + " '" + topic + "' at " + cluster.nameservers()
                    + "; see 'ringmq " + kind + " list', or create it with 'ringmq " + kind + " create " + topic + "'");
        }
        return cluster;
    }

    /** Asks for a secret without showing it; if standard input is no terminal, takes its first line. */
    public String readSecret(String prompt) throws IOException {
        String secret = environment.streams().has(Streams.Kind.IN_TERMINAL) ? askUnseen(prompt) : readLine();
        if (secret.isEmpty()) {
            throw new CommandException("no secret was given; type it, or pipe it to standard input");
        }
        return secret;
    }

    @SuppressWarnings("SystemConsoleNull") // null in Java 17
    private static String askUnseen(String prompt) {
        Console console = System.console();
        if (console == null) {
            throw CommandException.usage(
                    "a secret can not be typed unseen while the output is redirected; pipe it to standard input");
        }
        char[] typed = console.readPassword("%s ", prompt);
        return typed == null ? "" : new String(typed);
    }

    /** Empty at the end of the input. Reads no byte beyond the line. */
    String readLine() throws IOException {
        InputStream in = environment.streams().in();
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
            if (line.size() == MAX_ANSWER_BYTES) {
                throw new CommandException("the line on standard input is longer than " + MAX_ANSWER_BYTES + " bytes");
            }
            line.write(next);
        }
        return line.toString(StandardCharsets.UTF_8).replaceAll("^\uFEFF|\r$", "");
    }
}
