package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.ringmq.broker.main.Nodes.Outcome;
import io.ringmq.raft.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** One of three nodes comes back under its id with an empty disk. */
@Timeout(180)
@Tag("slow")
class LostDiskTest {
    private final Logger log = (Logger) LoggerFactory.getLogger("io.ringmq.raft");
    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> listener = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            logged.add(event.getFormattedMessage());
        }
    };

    @BeforeEach
    void listen() {
        listener.start();
        log.addAppender(listener);
    }

    @AfterEach
    void stopListening() {
        log.detachAppender(listener);
    }

    @Test
    void theNodeNeitherVotesNorCountsUntilItIsRemovedAndAdded(@TempDir Path dir) throws IOException {
        try (Nodes nodes = new Nodes(dir).startAll()) {
            int leader = nodes.awaitLeader(0);
            int wiped = (leader + 1) % Nodes.FOUNDERS;
            int third = (leader + 2) % Nodes.FOUNDERS;
            String address = nodes.raftAddress(wiped);
            String advice = "ringmq admin remove " + address;
            nodes.stop(wiped);
            nodes.wipe(wiped);
            nodes.start(wiped);
            Polling.until(
                    "the node logs why it takes no part",
                    () -> logged.stream().anyMatch(line -> line.contains(advice)));
            assertEquals(3, nodes.admin("status").exitCode());

            nodes.stop(third);
            Polling.until(
                    "the leader without a majority steps down",
                    () -> nodes.leader(0).isEmpty());
            Polling.staysTrue(4_000, () -> nodes.leader(0).isEmpty());

            nodes.start(third);
            Polling.until(
                    "the leader misses the empty node",
                    () -> nodes.admin("status").err().contains(address + " runs and takes no part"));
            Outcome early = nodes.admin("add", address);
            assertEquals(1, early.exitCode(), early.toString());
            assertTrue(early.err().contains(advice), early.err());

            Outcome unconfirmed = nodes.typing("no\n", "remove", address);
            assertEquals(1, unconfirmed.exitCode(), unconfirmed.toString());
            Outcome removed = nodes.typing("yes\n", "remove", address);
            assertEquals(0, removed.exitCode(), removed.toString());
            nodes.done("add", address);
            nodes.awaitHealthy();
        }
    }
}
