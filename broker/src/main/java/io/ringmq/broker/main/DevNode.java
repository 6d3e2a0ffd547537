package io.ringmq.broker.main;

import io.ringmq.broker.config.BrokerConfig;
import io.ringmq.server.access.AccessSettings;
import io.ringmq.server.profile.ConnectionSettings;
import io.ringmq.server.profile.ProfileKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node of {@code ringmq dev}, with its settings and its welcome text.
 *
 * @param directory the directory for its data and its log
 * @param temporary whether the directory is deleted at the end
 * @param port the nameserver's port, which is the first of six; null for the default ports
 */
record DevNode(Path directory, boolean temporary, @Nullable Integer port) {
    private static final String HOST = "127.0.0.1";
    private static final int GRPC_PORT = 8081;
    private static final int OTHER_GRPC_PORT = 10_910;
    private static final int SUGGESTED_PORT = 19_876;
    private static final int PORTS = 6;
    private static final int MAX_PORT = 65_530;
    private static final int KEY_BYTES = 32;

    /**
     * Returns the node's settings.
     *
     * @param changes the user's overrides
     */
    BrokerConfig config(Path adminKey, Map<String, String> changes) throws IOException {
        if (port != null && (port < 1 || port > MAX_PORT)) {
            throw new IOException("--port is a number from 1 to " + MAX_PORT);
        }
        Map<String, String> fixed = Map.of(
                "nodeId", "n0",
                "members", "n0=" + HOST + ":" + port(2, 10900),
                "dataDir", directory.resolve("data").toString(),
                "embeddedNamesrvPort", port(0, 9876),
                "namesrvAddr", nameserver());
        Map<String, String> all = new TreeMap<>(Map.of(
                "rings",
                "ring-0:" + port(5, 10911),
                "httpPort",
                port(1, 5557),
                "grpcPort",
                port(4, GRPC_PORT),
                "adminKeyFile",
                adminKey.toString(),
                "stopDrainSec",
                "0",
                "segmentBytes",
                "64MiB",
                "backupUrl",
                "file:" + directory.toAbsolutePath().resolve("backup"),
                // A workstation's disk is often permanently close to full.
                "diskMaxUsedSpaceRatio",
                "100",
                "diskSpaceWarningLevelRatio",
                "100",
                "diskSpaceCleanForciblyRatio",
                "100"));
        for (String key : changes.keySet()) {
            if (fixed.containsKey(key)) {
                throw new IOException("--set cannot change " + key
                        + "; use --port and --data-dir, or a settings file with: ringmq broker --config FILE");
            }
        }
        all.putAll(changes);
        all.putAll(fixed);
        return BrokerConfig.of("--set", all);
    }

    /**
     * Returns the user's overrides, plus another gRPC port if the default one is in use, as it is by many development
     * tools.
     *
     * @param isFree returns whether a loopback port is unused
     */
    Map<String, String> withFreeGrpcPort(Map<String, String> changes, IntPredicate isFree) {
        Map<String, String> all = new TreeMap<>(changes);
        if (port == null && !all.containsKey("grpcPort") && !isFree.test(GRPC_PORT)) {
            all.put("grpcPort", String.valueOf(OTHER_GRPC_PORT));
        }
        return all;
    }

    /** Returns a value for {@code --port} whose ports are all free, or else the first one that was tried. */
    static int freePort(IntPredicate isFree) {
        return IntStream.iterate(SUGGESTED_PORT, first -> first <= MAX_PORT, first -> first + 10)
                .filter(first -> IntStream.range(first, first + PORTS).allMatch(isFree))
                .findFirst()
                .orElse(SUGGESTED_PORT);
    }

    private String port(int afterFirst, int usual) {
        return String.valueOf(port == null ? usual : port + afterFirst);
    }

    private String nameserver() {
        return HOST + ":" + port(0, 9876);
    }

    /**
     * Returns the admin key file, creating it if it is missing.
     *
     * @param usual the standard location, where the key outlives the node and other commands find it; if it is null or
     *     not writable, the key goes into the node's directory
     */
    Path adminKey(@Nullable Path usual, RandomGenerator random) throws IOException {
        Path fallbackFile = directory.resolve("admin.key");
        try {
            return key(usual == null ? fallbackFile : usual, random);
        } catch (IOException e) {
            return key(fallbackFile, random);
        }
    }

    private static Path key(Path file, RandomGenerator random) throws IOException {
        if (!Files.exists(file)) {
            byte[] secret = new byte[KEY_BYTES];
            random.nextBytes(secret);
            // A temporary file is accessible only to its owner.
            Path written = Files.createTempFile(
                    Files.createDirectories(file.resolve("..").normalize()), ".", ".tmp");
            Files.move(Files.writeString(written, HexFormat.of().formatHex(secret) + "\n"), file);
        }
        return file;
    }

    /**
     * Returns the text that says what is running and what to do next.
     *
     * @param command the command by which the user invokes {@code ringmq}
     * @param variables the user's environment, which may direct commands to another cluster
     */
    String welcome(BrokerConfig config, String command, Map<String, String> variables) {
        String option = isFoundWithoutOption(variables) ? "" : " -n " + nameserver();
        StringBuilder text =
                new StringBuilder("RingMQ is ready: a ring of one node, for development. Ctrl-C stops it.\n\n");
        text.append("  Nameserver  ").append(nameserver()).append('\n');
        config.network()
                .grpcPort()
                .ifPresent(
                        grpc -> text.append("  gRPC        " + HOST + ":" + grpc + " (the endpoint of 5.x clients)\n"));
        config.monitoring()
                .httpPort()
                .ifPresent(http -> text.append("  Console     http://" + HOST + ":" + http + "/\n"));
        config.adminKeyFile().ifPresent(key -> text.append("  Admin key   " + key + " (to log in to the console)\n"));
        config.storage().backup().url().ifPresent(url -> text.append("  Backup      " + url + "\n"));
        text.append(
                "  Data, log   " + directory + (temporary ? " (deleted at the end; --data-dir DIR keeps them)" : ""));
        return text + "\n\nIn another terminal:\n\n"
                + "  " + command + " topic create orders" + option + "\n"
                + "  echo hello | " + command + " produce orders" + option + "\n"
                + "  " + command + " consume orders --from first --count 1" + option + "\n"
                + curlExample(config);
    }

    private static String curlExample(BrokerConfig config) {
        OptionalInt http = config.monitoring().httpPort();
        Path key = config.adminKeyFile().orElse(null);
        if (http.isEmpty() || key == null || config.security().access().mode() != AccessSettings.Mode.DISABLED) {
            return "";
        }
        return "  curl -u \"admin:$(cat '" + key.toString().replace("'", "'\\''") + "')\""
                + " --json '{\"topic\": \"orders\", \"body\": \"hello\"}'"
                + " http://" + HOST + ":" + http.getAsInt() + "/api/v1/actions/send\n";
    }

    /**
     * Returns the command that applies files to this node. It gets none of the user's profiles and connection settings,
     * which may be those of another cluster.
     */
    ProcessBuilder applyCommand(List<String> files, BrokerConfig config, Map<String, String> variables) {
        List<String> words = new ArrayList<>(
                List.of(variables.getOrDefault("RINGMQ_COMMAND", "ringmq"), "apply", "-n", nameserver()));
        config.adminKeyFile().ifPresent(key -> words.add("--key-file=" + key));
        if (config.security().access().mode() == AccessSettings.Mode.DISABLED) {
            words.add("--skip-users");
        }
        words.add("--");
        words.addAll(files);
        ProcessBuilder command = new ProcessBuilder(words)
                .directory(Path.of(variables.getOrDefault("RINGMQ_WORKING_DIR", ""))
                        .toAbsolutePath()
                        .toFile());
        Map<String, String> environment = command.environment();
        environment.remove("RINGMQ_PROFILE");
        Stream.of(ProfileKey.values()).flatMap(key -> key.variables().stream()).forEach(environment::remove);
        environment.put("RINGMQ_CONFIG_DIR", directory.resolve("no-profiles").toString());
        return command;
    }

    private boolean isFoundWithoutOption(Map<String, String> variables) {
        try {
            return ConnectionSettings.of(Map.of(), null, variables, Path.of("").toAbsolutePath())
                    .nameservers()
                    .equals(nameserver());
        } catch (IOException e) {
            return false; // the commands will report what is wrong with the profile
        }
    }
}
