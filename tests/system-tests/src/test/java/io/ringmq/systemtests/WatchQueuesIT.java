package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.ledger.Ledger;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.StockClient;
import io.ringmq.cluster.stock.StockVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Shows that watch queues disturb neither stock consumers that come and go, nor {@code mqadmin}. {@link ClientMatrixIT} measures their gain. */
@LongRun
class WatchQueuesIT {
    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";
    private static final String RETRY = "%RETRY%" + GROUP;
    private static final int QUEUES = 2;
    private static final int MAX_MEMBERS = 5;
    private static final Duration CHURN = Duration.ofMinutes(Integer.getInteger("ringmq.watch.minutes", 10));
    private static final Duration BETWEEN_CHANGES = Duration.ofSeconds(20);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A queue that lost its reader would wait for the next periodic rebalance, after 20 s. */
    private static final long MAX_PAUSE_MS = 10_000;

    private final Ledger ledger = new Ledger();
    private final List<EventProcess> members = new ArrayList<>();
    private final Random random = new Random(1);

    @Test
    void everyRealQueueKeepsItsReader() {
        try (ClusterHarness harness = ClusterHarness.start("watch-queues", ClusterHarness::calm)) {
            LocalCluster cluster = harness.cluster();
            Await await = cluster.await();
            List<StockClient> releases =
                    List.of(harness.stock(StockVersion.V5_5_0), harness.stock(StockVersion.V4_9_8));
            cluster.createTopic(TOPIC, QUEUES);
            releases.forEach(this::join);
            try (EventProcess sender = releases.getFirst()
                    .start("StockStream", ledger, "--topic", TOPIC, "--threads", "1", "--pause-ms", "100")) {
                await.until(
                        "a watch queue",
                        TIMEOUT,
                        () -> logged(cluster)
                                .anyMatch(line -> line.contains("add a new mq") && line.contains("~watch")));
                long fromMs = await.clock().millis();
                while (await.clock().millis() - fromMs < CHURN.toMillis()) {
                    changeMembers(releases);
                    await.pause(BETWEEN_CHANGES);
                }
                long pauseMs =
                        ledger.longestQueueGap(fromMs, await.clock().millis()).ms();
                System.out.println("watch queues: the longest pause of a queue was " + pauseMs + " ms");
                assertTrue(pauseMs < MAX_PAUSE_MS, pauseMs + " ms");
                checkTools(releases.getFirst());
                sender.end(TIMEOUT);
                await.until(
                        "all messages",
                        TIMEOUT,
                        () -> ledger.missing(Long.MAX_VALUE).isEmpty());
            } finally {
                members.forEach(EventProcess::close);
            }
            // A consumer that shuts down warns about each queue whose pull it has scheduled.
            assertEquals(
                    List.of(),
                    logged(cluster)
                            .filter(line -> !line.contains("No matched consumer"))
                            .filter(line -> line.matches("\\S+ \\S+ (WARN|ERROR) .*(~watch|watch queue).*"))
                            .toList());
        }
    }

    private void changeMembers(List<StockClient> releases) {
        if (members.size() == MAX_MEMBERS || (members.size() > 1 && random.nextInt(3) == 0)) {
            members.remove(random.nextInt(members.size())).end(TIMEOUT);
        } else {
            join(releases.get(random.nextInt(releases.size())));
        }
    }

    private void join(StockClient release) {
        members.add(release.start("StockPushConsumer", ledger, "--topic", TOPIC, "--group", GROUP));
    }

    private static void checkTools(StockClient tool) {
        String connections = mqadmin(tool, "consumerConnection", "-g", GROUP);
        String client = connections
                .lines()
                .filter(line -> line.contains("JAVA"))
                .findFirst()
                .orElseThrow()
                .split(" ", 2)[0];
        assertTrue(mqadmin(tool, "consumerStatus", "-g", GROUP, "-i", client).contains("#Consumer MQ Detail#"));
        assertEquals(
                QUEUES + 1,
                mqadmin(tool, "consumerProgress", "-g", GROUP)
                        .lines()
                        .filter(line -> line.contains("ring-0"))
                        .count());
        for (String subcommand : List.of("topicRoute", "topicStatus", "printMsg")) {
            assertTrue(mqadmin(tool, subcommand, "-t", RETRY).contains("ring-0"), subcommand);
        }
    }

    private static String mqadmin(StockClient tool, String... arguments) {
        String output = tool.mqadmin(TIMEOUT, arguments);
        assertFalse(output.contains("~watch") || output.contains("Exception:"), output);
        return output;
    }

    private static Stream<String> logged(LocalCluster cluster) {
        try (Stream<Path> files = Files.walk(cluster.spec().dir())) {
            List<String> lines = new ArrayList<>();
            for (Path log : files.filter(file -> file.toString().matches(".*/rocketmqlogs/.*\\.log"))
                    .toList()) {
                lines.addAll(Files.readAllLines(log, StandardCharsets.ISO_8859_1));
            }
            return lines.stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
