package io.ringmq.broker.main;

import io.ringmq.broker.config.BrokerConfig;
import io.ringmq.broker.config.ConfigException;
import io.ringmq.broker.config.Member;
import io.ringmq.namesrv.process.ServerLog;
import io.ringmq.raft.RaftPeer;
import io.ringmq.remoting.protocol.ConnectionFailedException;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs one broker node until it is told to stop (SIGTERM), which hands its leaderships over first. */
@Command(
        name = "broker",
        mixinStandardHelpOptions = true,
        description = "One node of a RingMQ cluster. All settings are in one properties file: docs/configuration.md.")
public final class BrokerMain implements Callable<Integer> {
    /** The settings, the data directory or an address can not be used (EX_CONFIG of sysexits.h). */
    static final int EXIT_BAD_CONFIGURATION = 78;

    /** A log or a state failed while running (EX_IOERR); the supervisor should start the process again. */
    static final int EXIT_FAILED = 74;

    /** An operator has asked for a restart (EX_TEMPFAIL); the supervisor should start the process again. */
    static final int EXIT_RESTART = 75;

    private static final long LOOK_EVERY_MS = 500;

    @Option(names = "--config", required = true, description = "the node's properties file")
    private @Nullable Path configFile;

    /** Runs the command line and ends the process with its exit code. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new BrokerMain()).execute(args));
    }

    @Override
    public Integer call() throws InterruptedException {
        try {
            ServerLog.open("broker");
            return run(BrokerConfig.load(Objects.requireNonNull(configFile), NodeIdentity::owner));
        } catch (ConfigException | ConnectionFailedException | IOException e) {
            System.err.println("broker: " + e.getMessage() + remedy(e));
            return EXIT_BAD_CONFIGURATION;
        }
    }

    /** What to do about an address that can not be listened on. */
    static String remedy(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException) {
                return String.valueOf(cause.getMessage()).contains("in use")
                        ? "; stop the process that has this port, or write another one in rings, members, httpPort or embeddedNamesrvPort"
                        : "; bindAddress must be an address of this host, 0.0.0.0 is all of them";
            }
        }
        return "";
    }

    private static int run(BrokerConfig config) throws IOException, InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler(BrokerMain::uncaught);
        CountDownLatch stopping = new CountDownLatch(1);
        AtomicInteger exitCode = new AtomicInteger(CommandLine.ExitCode.OK);
        Runnable restart = () -> {
            log().info("an operator has asked for a restart: this node ends with exit code {}", EXIT_RESTART);
            exitCode.set(EXIT_RESTART);
            stopping.countDown();
        };
        BrokerProcess broker = BrokerProcess.start(config, BrokerMain::halt, config.supervised() ? restart : null);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            stopping.countDown();
                            broker.close();
                            // The JVM would end with 143, as if it had been cut short.
                            Runtime.getRuntime().halt(exitCode.get());
                        },
                        "broker-stop"));
        System.out.println("broker " + config.node().nodeId() + " ready");
        tellOfLeaders(broker, config.node().self(), stopping);
        return exitCode.get();
    }

    /** The JVM ends by itself when the heap is used up, but not for direct memory, which Java code counts. */
    private static void uncaught(Thread thread, Throwable thrown) {
        if (thrown instanceof VirtualMachineError) {
            halt(thrown);
        } else {
            log().error("thread {} has ended", thread.getName(), thrown);
        }
    }

    /** No constant, because that would open the log before the program has said where it goes. */
    private static Logger log() {
        return LoggerFactory.getLogger(BrokerMain.class);
    }

    /** Returns when the process is about to end. */
    private static void tellOfLeaders(BrokerProcess broker, Member self, CountDownLatch stopping)
            throws InterruptedException {
        LeaderReport report = new LeaderReport(new RaftPeer(self.host(), self.port()));
        do {
            report.look(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()), broker.status())
                    .forEach(System.out::println);
        } while (!stopping.await(LOOK_EVERY_MS, TimeUnit.MILLISECONDS));
    }

    /** A failed log must not acknowledge anything more, so nothing is tidied up on the way out. */
    private static void halt(Throwable cause) {
        log().error("this node can not go on and ends now with exit code {}; start it again", EXIT_FAILED, cause);
        Runtime.getRuntime().halt(EXIT_FAILED);
    }
}
