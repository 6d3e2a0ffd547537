package io.ringmq.systemtests;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.ledger.Ledger;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Event;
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
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Shows that watch queues disturb neither stock consumers that come and go, nor {@code mqadmin}, by comparison with a
 * cluster that has none. {@link ClientMatrixIT} measures their gain.
 */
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

    /** A consumer that shuts down warns about each pull that it has scheduled or sent, and so about those of watch queues. */
    private static final List<String> AT_SHUTDOWN =
            List.of("No matched consumer", "PullMessageServiceScheduled", "execute callback in executor");

    /** A race in a client can cause a warning once or twice in either cluster. */
    private static final int RARE_WARNINGS = 2;

    @Test
    void everyRealQueueKeepsItsReader() {
        try (Side watched = new Side(true);
                Side plain = new Side(false)) {
            List<Side> sides = List.of(watched, plain);
            Await await = watched.harness.cluster().await();
            sides.forEach(Side::begin);
            await.until("a watch queue", TIMEOUT, watched::hasWatchQueue);
            long fromMs = await.clock().millis();
            while (await.clock().millis() - fromMs < CHURN.toMillis()) {
                sides.forEach(Side::changeMembers);
                await.pause(BETWEEN_CHANGES);
            }
            watched.checkPauses(fromMs, await.clock().millis());
            assertFalse(plain.hasWatchQueue());
            assertEquals(plain.toolOutput(), watched.toolOutput());
            sides.forEach(Side::finish);
            checkWarnings(plain.warnings(), watched.warnings());
        }
    }

    private static void checkWarnings(Map<String, Long> usual, Map<String, Long> warnings) {
        System.out.println("watch queues: warnings without them " + usual + ", and with them " + warnings);
        assertEquals(
                List.of(),
                warnings.keySet().stream()
                        .filter(kind -> AT_SHUTDOWN.stream().noneMatch(kind::startsWith) && !usual.containsKey(kind))
                        .filter(kind -> warnings.getOrDefault(kind, 0L) > RARE_WARNINGS || kind.contains("watch"))
                        .toList());
    }

    /** A cluster with its clients. Both sides make the same changes of members. */
    private static final class Side implements AutoCloseable {
        private final ClusterHarness harness;
        private final List<StockClient> releases;
        private final Map<String, Ledger> ledgers = Map.of(TOPIC, new Ledger(), RETRY, new Ledger());
        private final List<EventProcess> members = new ArrayList<>();
        private final List<EventProcess> senders = new ArrayList<>();
        private final Random random = new Random(1);

        Side(boolean watchQueues) {
            harness = ClusterHarness.start("queues-" + watchQueues, ClusterHarness::calm);
            releases = List.of(harness.stock(StockVersion.V5_5_0), harness.stock(StockVersion.V4_9_8));
            if (!watchQueues) {
                LocalCluster cluster = harness.cluster();
                String leader = cluster.spec().clientAddress(cluster.awaitLeader(0), 0);
                assertTrue(mqadmin("updateBrokerConfig", "-b", leader, "-k", "watchQueues", "-v", "false")
                        .contains("success"));
            }
        }

        void begin() {
            harness.cluster().createTopic(TOPIC, QUEUES);
            releases.forEach(this::join);
            await().until(
                            "the retry topic",
                            TIMEOUT,
                            () -> harness.cluster().view().hasRoute(RETRY));
            ledgers.forEach((topic, ledger) -> senders.add(releases.getFirst()
                    .start("StockStream", ledger, "--topic", topic, "--threads", "1", "--pause-ms", "200")));
            await().until(
                            "a message of each topic",
                            TIMEOUT,
                            () -> ledgers.values().stream().allMatch(ledger -> ledger.consumed() > 0));
        }

        private Await await() {
            return harness.cluster().await();
        }

        boolean hasWatchQueue() {
            return logged().anyMatch(line -> line.contains("add a new mq") && line.contains("~watch"));
        }

        void changeMembers() {
            if (members.size() == MAX_MEMBERS || (members.size() > 1 && random.nextInt(3) == 0)) {
                members.remove(random.nextInt(members.size())).end(TIMEOUT);
            } else {
                join(releases.get(random.nextInt(releases.size())));
            }
        }

        private void join(StockClient release) {
            members.add(release.start("StockPushConsumer", this::consumed, "--topic", TOPIC, "--group", GROUP));
        }

        private void consumed(Event event) {
            if (event.is("consumed")) {
                requireNonNull(ledgers.get(event.get("topic"))).accept(event);
            }
        }

        void checkPauses(long fromMs, long toMs) {
            ledgers.forEach((topic, ledger) -> {
                long pauseMs = ledger.longestQueueGap(fromMs, toMs).ms();
                System.out.println(
                        "watch queues: the longest pause of a queue of " + topic + " was " + pauseMs + " ms");
                assertTrue(pauseMs < MAX_PAUSE_MS, topic + ": " + pauseMs + " ms");
            });
        }

        /** Returns the different lines of each command, without their numbers. */
        Map<String, Set<String>> toolOutput() {
            String client = mqadmin("consumerConnection", "-g", GROUP)
                    .lines()
                    .filter(line -> line.contains("JAVA"))
                    .findFirst()
                    .orElseThrow()
                    .split(" ", 2)[0];
            assertTrue(mqadmin("consumerStatus", "-g", GROUP, "-i", client).contains("#Consumer MQ Detail#"));
            assertTrue(mqadmin("printMsg", "-t", RETRY, "-d", "false").contains("ring-0"));
            return Stream.of(
                            "consumerConnection -g " + GROUP,
                            "consumerProgress -g " + GROUP,
                            "topicRoute -t " + RETRY,
                            "topicStatus -t " + RETRY,
                            "topicList")
                    .collect(Collectors.toMap(
                            Function.identity(),
                            command -> mqadmin(command.split(" ", -1))
                                    .lines()
                                    .map(line -> line.replaceAll("-?\\d+", "#").replaceAll("\\s+", " "))
                                    .collect(Collectors.toCollection(TreeSet::new))));
        }

        private String mqadmin(String... arguments) {
            String output = releases.getFirst().mqadmin(TIMEOUT, arguments);
            assertFalse(output.contains("~watch") || output.contains("Exception:"), output);
            return output;
        }

        void finish() {
            senders.forEach(sender -> sender.end(TIMEOUT));
            await().until(
                            "all messages",
                            TIMEOUT,
                            () -> ledgers.values().stream()
                                    .allMatch(ledger ->
                                            ledger.missing(Long.MAX_VALUE).isEmpty()));
        }

        /** Counts the clients' warnings by their first words, and by whether they name a watch queue. */
        Map<String, Long> warnings() {
            return logged().filter(line -> line.matches("\\S+ \\S+ (WARN|ERROR) .*"))
                    .map(line -> line.replaceAll("^.*? - |\\d+", "").replaceAll("(?<=^.{30}).*", "")
                            + (line.matches(".*(~watch|watch queue).*") ? " (watch queue)" : ""))
                    .collect(Collectors.groupingBy(Function.identity(), TreeMap::new, Collectors.counting()));
        }

        private Stream<String> logged() {
            try (Stream<Path> files = Files.walk(harness.cluster().spec().dir())) {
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

        @Override
        public void close() {
            senders.forEach(EventProcess::close);
            members.forEach(EventProcess::close);
            harness.close();
        }
    }
}
