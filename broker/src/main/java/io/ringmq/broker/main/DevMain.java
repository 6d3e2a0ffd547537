package io.ringmq.broker.main;

import io.ringmq.broker.config.BrokerConfig;
import io.ringmq.broker.config.ClusterMember;
import io.ringmq.raft.RaftPeer;
import io.ringmq.remoting.Release;
import io.ringmq.remoting.transport.ServerTls;
import io.ringmq.server.process.DnsCache;
import io.ringmq.server.process.ServerLog;
import io.ringmq.server.profile.Profiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs a ring of one node with its nameserver and console, without a settings file, until Ctrl-C. */
@Command(
        name = "ringmq dev",
        mixinStandardHelpOptions = true,
        version = Release.VERSION,
        sortOptions = false,
        separator = " ",
        usageHelpWidth = 100,
        description = "Run a ring of one node on this machine, with nameserver and console, until Ctrl-C.")
public final class DevMain implements Callable<Integer> {
    private static final long POLL_INTERVAL_MS = 20;

    /** A node that is not ready after this long prints what it is waiting for. */
    private static final long REPORT_AFTER_MS = 10_000;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "keep topics and messages here; without it they are deleted on exit")
    private @Nullable Path dataDir;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "the nameserver's port; the node also uses the next five. Default: 9876, and 10900, 10909,"
                    + " 10911, 5557 and 8081")
    private @Nullable Integer port;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "a setting of docs/reference/configuration.md; may be repeated")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--apply",
            paramLabel = "FILE",
            description = "run 'ringmq apply' with this file once the node is ready; may be repeated")
    private List<String> files = new ArrayList<>();

    /** Runs the command line and ends the process with its exit code. */
    public static void main(String[] args) {
        Locale.setDefault(Locale.ROOT);
        ServerTls.ignoreServerNames();
        DnsCache.shorten();
        System.exit(new CommandLine(new DevMain()).execute(args));
    }

    @Override
    public Integer call() throws InterruptedException {
        return BrokerMain.explainingFailure(() -> {
            Path directory = dataDir == null
                    ? Files.createTempDirectory("ringmq-dev-")
                    : dataDir.toAbsolutePath().normalize();
            try {
                return run(new DevNode(directory, dataDir == null, port));
            } catch (IOException | RuntimeException e) {
                discard(directory);
                if (!BrokerMain.isPortInUse(e)) {
                    throw e;
                }
                throw new IOException(e.getMessage() + "; stop the process that has this port, which may be another"
                        + " ringmq dev, or choose other ports: ringmq dev --port "
                        + DevNode.freePort(DevMain::isFree));
            }
        });
    }

    private int run(DevNode node) throws IOException, InterruptedException {
        ServerLog.openIn(node.directory(), "broker");
        Path here = Path.of("").toAbsolutePath();
        Path key = node.adminKey(new Profiles(System.getenv(), here).devKeyFile(), new SecureRandom());
        BrokerConfig config = node.config(key, node.withFreeGrpcPort(settings, DevMain::isFree));
        BrokerMain.checkEnvironment(config);
        String welcome = node.welcome(config, command(), System.getenv());
        return BrokerMain.run(
                config,
                (broker, stopping) -> {
                    if (awaitReady(broker, config.node().self(), stopping)) {
                        if (!files.isEmpty()) {
                            apply(node.applyCommand(files, config, System.getenv()));
                        }
                        System.out.println(welcome);
                        stopping.await();
                    }
                },
                () -> discard(node.directory()));
    }

    /** Runs the command line as a process of its own, because a broker does not contain it. */
    private static void apply(ProcessBuilder command) throws IOException, InterruptedException {
        if (command.inheritIO().start().waitFor() != 0) {
            throw new IOException("the files of --apply were not applied, so the node stops");
        }
    }

    private static boolean isFree(int port) {
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the command by which the user invoked {@code ringmq}, as reported by its launcher. */
    private static String command() {
        String typed = System.getenv().getOrDefault("RINGMQ_COMMAND", "ringmq");
        return typed.matches("[\\w./-]+") ? typed : "'" + typed.replace("'", "'\\''") + "'";
    }

    /** Waits until the node is ready. Returns false if it is stopped first. */
    private static boolean awaitReady(BrokerProcess broker, ClusterMember self, CountDownLatch stopping)
            throws InterruptedException {
        LeaderReport report = new LeaderReport(new RaftPeer(self.host(), self.port()), false);
        for (long waitedMs = 0; !broker.isFoundByClients(); waitedMs += POLL_INTERVAL_MS) {
            if (stopping.await(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
                return false;
            }
            if (waitedMs > REPORT_AFTER_MS) {
                report.update(waitedMs, broker.status()).forEach(System.err::println);
            }
        }
        return true;
    }

    /** Deletes the directory if it is a temporary one. */
    private void discard(Path directory) {
        if (dataDir != null) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            System.err.println("ringmq dev: " + directory + " could not be deleted: " + e);
        }
    }
}
