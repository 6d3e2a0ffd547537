package io.ringmq.cli.migrate;

import io.ringmq.cli.migrate.decision.Choices;
import io.ringmq.cli.migrate.step.Site;
import io.ringmq.cli.migrate.step.Time;
import io.ringmq.cli.session.Cluster;
import io.ringmq.cli.session.CommandException;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.Progress;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.body.MalformedBodyException;
import io.ringmq.remoting.message.MalformedMessageException;
import io.ringmq.remoting.protocol.RemotingException;
import io.ringmq.remoting.tls.TlsException;
import io.ringmq.remoting.transport.EventLoops;
import io.ringmq.remoting.transport.RemotingClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every step, as a mixin. No option takes a secret: other users can read command lines. */
final class SiteOptions {
    /** The exit code of a step that has to wait, or that something keeps from its end. */
    static final int NOT_YET = 3;

    @Option(
            names = "--from-credentials",
            paramLabel = "FILE",
            description = "as --credentials, with an administrator of the old brokers")
    private @Nullable Path credentials;

    @Option(
            names = "--from-cluster",
            paramLabel = "NAME",
            description = "the old cluster, if the nameservers serve several")
    private @Nullable String cluster;

    @Option(names = "--ring", paramLabel = "NAME", split = ",", description = "the rings to move to (default: all)")
    private List<String> rings = new ArrayList<>();

    @Option(
            names = "--ordered",
            paramLabel = "TOPIC",
            split = ",",
            description = "topics whose keys must stay in order, besides those that show it")
    private List<String> ordered = new ArrayList<>();

    @Option(
            names = "--unordered",
            paramLabel = "TOPIC",
            split = ",",
            description = "topics that look ordered and are not")
    private List<String> unordered = new ArrayList<>();

    @Option(names = "--skip", paramLabel = "TOPIC", split = ",", description = "topics that stay behind")
    private List<String> skipped = new ArrayList<>();

    @Option(
            names = "--abandon",
            paramLabel = "GROUP",
            split = ",",
            description = "groups, or TOPIC@GROUP, whose messages may stay behind")
    private List<String> abandoned = new ArrayList<>();

    /** The work of a step. */
    interface Work<T> {
        T run(Site site, Choices choices);
    }

    void requireNotSkipped(List<String> topics) {
        if (!Collections.disjoint(topics, skipped)) {
            throw CommandException.usage("a topic can not be both moved and named in --skip");
        }
    }

    <T> T run(Session session, boolean force, Work<T> work) throws IOException {
        if (!Collections.disjoint(ordered, unordered)) {
            throw CommandException.usage("a topic can not be both --ordered and --unordered");
        }
        Choices choices = new Choices(
                Set.copyOf(ordered), Set.copyOf(unordered), Set.copyOf(skipped), Set.copyOf(abandoned), force);
        Credentials oldUser = credentials == null ? null : Credentials.read(credentials);
        Cluster ours = session.cluster();
        long timeoutMs = ours.timeout().toMillis();
        try (EventLoops loops = new EventLoops("migrate", 1);
                RemotingClient toRings = Cluster.connect(session.settings(), ours.credentials(), loops);
                RemotingClient toOld = Cluster.connect(session.settings(), oldUser, loops);
                Progress progress = session.output().progress()) {
            return work.run(
                    new Site(
                            session.settings().nameserverList(),
                            (address, request) -> toOld.invoke(address, request, timeoutMs),
                            (address, request) -> toRings.invoke(address, request, timeoutMs),
                            cluster,
                            Set.copyOf(rings),
                            new TimerTime(session.clock(), loops.group()),
                            progress::update),
                    choices);
        } catch (TlsException e) {
            throw new CommandException(String.valueOf(e.getMessage()), e);
        } catch (RemotingException | MalformedBodyException | MalformedMessageException e) {
            throw new CommandException("a broker's answer can not be read: " + e.getMessage(), e);
        }
    }

    private record TimerTime(Clock clock, ScheduledExecutorService timer) implements Time {
        @Override
        public long nowMs() {
            return clock.millis();
        }

        @Override
        public void pass(long ms) {
            try {
                timer.schedule(() -> {}, ms, TimeUnit.MILLISECONDS).get();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CommandException("interrupted", e);
            } catch (ExecutionException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
