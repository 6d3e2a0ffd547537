package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.Event;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.cluster.stock.StockVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Stock producers and our SDK wait for replies of stock consumers and our SDK, while the leader dies, hands over, and while
 * all nodes die.
 */
final class RequestReplyScenario {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int SOME = 40;
    private static final String TOPIC = "requests";

    /** How long requesters wait for a reply. */
    static final int REPLY_MS = 6_000;

    /** The threads of each requester: enough for some to continue while others wait for lost replies. */
    static final int THREADS = 8;

    /** The pause after each request of a thread. */
    static final int PAUSE_MS = 600;

    /** The time that clients need to find a new leader, with routes that are at most a second old. */
    private static final int SETTLING_MS = 3_000;

    private static final int OLD_PULL_MS = 30_000;

    private final ClusterHarness harness;
    private final LocalCluster cluster;
    private final List<DisturbancePeriod> unrests = new ArrayList<>();

    /**
     * A disturbance, which ends when there is a leader again. Requests that begin a little later get a reply, unless
     * nobody serves them: a 4.9.8 consumer that is polling a node when it is killed may keep waiting for 30 s, and no
     * other consumer has its queues.
     */
    private record DisturbancePeriod(long fromMs, long overMs) {
        boolean explains(Event failed, long servedMs) {
            boolean served = servedMs < failed.timeMs() + REPLY_MS / 2;
            long untilMs = overMs + (served ? SETTLING_MS : SETTLING_MS + OLD_PULL_MS);
            return fromMs <= failed.timeMs() && failed.timeMs() <= untilMs;
        }
    }

    RequestReplyScenario(ClusterHarness harness) {
        this.harness = harness;
        this.cluster = harness.cluster();
    }

    @InScenario
    void repliesReachTheirRequestersAndNobodyElse(Scenario scenario) {
        cluster.createTopic(TOPIC, 6);
        EventLog old = new EventLog();
        EventLog recent = new EventLog();
        EventLog oldReplies = new EventLog();
        EventLog recentReplies = new EventLog();
        SdkRequests sdk = new SdkRequests(cluster, TOPIC);
        try (sdk;
                EventProcess oldReplier = replier(StockVersion.V4_9_8, oldReplies);
                EventProcess recentReplier = replier(StockVersion.V5_5_0, recentReplies);
                EventProcess oldRequester = requester(StockVersion.V4_9_8, old);
                EventProcess recentRequester = requester(StockVersion.V5_5_0, recent)) {
            awaitReady(oldReplier, oldReplies);
            awaitReady(recentReplier, recentReplies);
            awaitMore(sdk, old, recent);
            // A replier that joins later takes over queues, and requests would be lost without a disturbance to explain
            // it.
            cluster.await()
                    .until(
                            "every replier to take part",
                            TIMEOUT,
                            () -> oldReplies.has("replied")
                                    && recentReplies.has("replied")
                                    && !sdk.served().isEmpty());
            settle(0);
            for (Disturbance disturbance : Disturbance.LEADER_CHANGES) {
                scenario.prepare(disturbance);
                long fromMs = nowMs() - REPLY_MS;
                scenario.await(disturbance);
                settle(fromMs);
                awaitMore(sdk, old, recent);
            }
            oldRequester.end(TIMEOUT);
            recentRequester.end(TIMEOUT);
            sdk.end();
            oldReplier.end(TIMEOUT);
            recentReplier.end(TIMEOUT);
        }
        assertAnswered(old);
        assertAnswered(recent);
        sdk.assertAnswered();
        Map<String, Long> servedMs = sdk.servedMs();
        for (EventLog replier : List.of(oldReplies, recentReplies)) {
            times(replier.of("replied")).forEach((id, timeMs) -> servedMs.merge(id, timeMs, Math::min));
        }
        List.of(failed(old), failed(recent), sdk.failed()).forEach(failed -> assertExpected(failed, servedMs));
        for (EventLog requester : List.of(old, recent)) {
            assertServedBy(sdk.served(), requester.ids("answered"));
        }
        for (EventLog replier : List.of(oldReplies, recentReplies)) {
            assertServedBy(Set.copyOf(replier.ids("replied")), sdk.answered());
        }
        assertServedBy(sdk.served(), sdk.answered());
    }

    /**
     * Fails immediately if the replier does not become ready. Otherwise the others would serve its share and hide the
     * failure.
     */
    private void awaitReady(EventProcess replier, EventLog log) {
        replier.until("a replier to start", TIMEOUT, cluster.await(), () -> log.has("ready"));
    }

    private static void assertServedBy(Set<String> served, Collection<String> answered) {
        assertTrue(
                answered.stream().anyMatch(served::contains),
                "one of the repliers served nothing of " + answered.size());
    }

    private void awaitMore(SdkRequests sdk, EventLog... requesters) {
        for (EventLog requester : requesters) {
            int before = requester.of("answered").size();
            cluster.await()
                    .until("replies", TIMEOUT, () -> requester.of("answered").size() >= before + SOME);
        }
        int before = sdk.answered().size();
        cluster.await()
                .until("replies of the SDK", TIMEOUT, () -> sdk.answered().size() >= before + SOME);
    }

    private static void assertAnswered(EventLog requester) {
        for (Event response : requester.of("answered")) {
            assertEquals("answer to " + response.get("id"), response.get("reply"));
        }
        int answered = requester.of("answered").size();
        assertEquals(answered, requester.ids("answered").stream().distinct().count());
    }

    private long nowMs() {
        return cluster.await().clock().millis();
    }

    /** Notes that a disturbance is over, and gives clients the time that they need for finding the new leader. */
    private void settle(long fromMs) {
        long overMs = nowMs();
        unrests.add(new DisturbancePeriod(fromMs, overMs));
        cluster.await().until("clients to settle", TIMEOUT, () -> nowMs() > overMs + SETTLING_MS);
    }

    /** The requests that failed, each with the time at which it began. */
    private static List<Event> failed(EventLog requester) {
        Map<String, Long> begunMs = times(requester.of("asked"));
        return requester.of("failed").stream()
                .map(failure -> new Event("failed", begunMs.getOrDefault(failure.get("id"), 0L), failure.fields()))
                .toList();
    }

    private static Map<String, Long> times(List<Event> events) {
        Map<String, Long> times = new HashMap<>();
        events.forEach(event -> times.putIfAbsent(event.get("id"), event.timeMs()));
        return times;
    }

    private void assertExpected(List<Event> failed, Map<String, Long> servedMs) {
        List<Event> unexpected = failed.stream()
                .filter(failure -> unrests.stream()
                        .noneMatch(unrest ->
                                unrest.explains(failure, servedMs.getOrDefault(failure.get("id"), Long.MAX_VALUE))))
                .toList();
        assertEquals(List.of(), unexpected, unrests::toString);
    }

    private EventProcess replier(StockVersion version, EventLog log) {
        return harness.hosted(version).start("StockReplier", log, "--topic", TOPIC, "--poll-ms", "1000");
    }

    private EventProcess requester(StockVersion version, EventLog log) {
        return harness.hosted(version)
                .start(
                        "StockRequester",
                        log,
                        "--topic",
                        TOPIC,
                        "--poll-ms",
                        "1000",
                        "--group",
                        "requesters-" + version.name(),
                        "--prefix",
                        version + "-",
                        "--wait-ms",
                        Integer.toString(REPLY_MS),
                        "--threads",
                        Integer.toString(THREADS),
                        "--pause-ms",
                        Integer.toString(PAUSE_MS));
    }
}
