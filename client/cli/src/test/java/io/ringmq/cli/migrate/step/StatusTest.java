package io.ringmq.cli.migrate.step;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cli.migrate.decision.Choices;
import io.ringmq.cli.migrate.decision.Direction;
import io.ringmq.cli.migrate.decision.Leftover.Kind;
import io.ringmq.cli.migrate.decision.Leftovers;
import io.ringmq.cli.session.CommandException;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.protocol.Command;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StatusTest {
    private static final String REVIVE = "rmq_sys_REVIVE_LOG_theirs";

    private final Twins twins = new Twins(Command.VERSION);
    private final TwinBroker old = twins.a;

    StatusTest() {
        old.topic("t", 2, 6)
                .topic(TopicNames.SCHEDULE, 18, 6)
                .topic(TopicNames.TIMER, 1, 6)
                .topic(REVIVE, 2, 6)
                .group("g");
        twins.move(Direction.TO_RINGS, Choices.NONE);
    }

    private Leftovers status() {
        return new Status(twins.site, Choices.NONE).await(0);
    }

    private List<String> finish(Choices choices) {
        return new Status(twins.site, choices)
                .finish(0, Twins.ROUTE_INTERVAL_MS)
                .reasons();
    }

    private void timer(long dueMs, String topic, String tag) {
        old.store(
                TopicNames.TIMER,
                0,
                "m",
                Map.of("TIMER_OUT_MS", Long.toString(dueMs), "REAL_TOPIC", topic, "TAGS", tag));
    }

    @Test
    void backlogAndRetriesCountUntilTheGroupIsAbandoned() {
        old.commit("t", "g", 0, 0);
        old.commit("t", "deleted", 0, 0);
        old.topic("%RETRY%g", 1, 6).topic("%RETRY%g_t", 1, 6).commit("%RETRY%g_t", "g", 0, 0);
        old.store("t", 1, "in a queue without an offset", Map.of());
        List.of("%RETRY%g", "%RETRY%g_t").forEach(topic -> old.store(topic, 0, "m", Map.of()));
        assertEquals(List.of("lag 1", "retries 2"), finish(Choices.NONE));
        assertEquals(List.of(), finish(new Choices(Set.of(), Set.of(), Set.of(), Set.of("g"), false)));
    }

    @Test
    void theBacklogOfABroadcastIsThatOfItsClients() {
        twins.consumer("cache", "t", group -> group.broadcasts = true);
        old.store("t", 0, "m", Map.of());
        assertEquals(1, status().count(Kind.LAG));
        assertEquals(
                List.of(),
                new Status(twins.site, Choices.NONE).await(Twins.WAIT_MS).reasons(false));
    }

    @Test
    void delayLevelsAndTimersTellWhenTheLastIsDue() {
        old.store(TopicNames.SCHEDULE, 4, "delivered", Map.of());
        old.store(TopicNames.SCHEDULE, 4, "in a minute", Map.of());
        old.delayOffsets.put(5, 1L);
        assertEquals(Optional.of(Instant.ofEpochMilli(Twins.START_MS + 60_000)), status().lastDue());
        timer(Twins.START_MS + 900_000, "t", "x");
        IntStream.range(0, 300).forEach(number -> timer(Twins.START_MS - 1, "t", "x"));
        old.figures.put("timerCongestNum", "1");
        assertEquals(List.of("timed messages 2"), finish(Choices.NONE));
        assertEquals(Optional.of(Instant.ofEpochMilli(Twins.START_MS + 900_000)), status().lastDue());
    }

    @Test
    void popsCountUntilTheyAreRevivedAndTheirAcknowledgementsNever() {
        timer(Twins.START_MS + 60_000, REVIVE, "ck");
        timer(Twins.START_MS + 60_000, REVIVE, "ack");
        old.figures.put("timerCongestNum", "2");
        List.of("ck", "ack", "ck", "ack").forEach(tag -> old.store(REVIVE, 1, "m", Map.of("TAGS", tag)));
        old.commit(REVIVE, "CID_RMQ_SYS_REVIVE_GROUP", 1, 0);
        assertEquals(List.of("pops in flight 2"), finish(Choices.NONE));
        old.figures.clear();
        old.commit(REVIVE, "CID_RMQ_SYS_REVIVE_GROUP", 1, 2);
        assertEquals(List.of(), finish(Choices.NONE));
    }

    @Test
    void aTimerIsNotOverlookedWhenTheBrokersClockIsAhead() {
        timer(Twins.START_MS + 900_000, "t", "x");
        IntStream.range(0, 300).forEach(number -> timer(Twins.START_MS + 60_000, REVIVE, "ack"));
        old.figures.put("timerCongestNum", "1");
        assertEquals(1, finish(Choices.NONE).size());
    }

    @Test
    void aHalfMessageCountsUntilTheBrokerIsPastIt() {
        old.store(TopicNames.HALF, 0, "m", Map.of());
        assertEquals(List.of("open transactions 1"), finish(Choices.NONE));
        old.commit(TopicNames.HALF, "CID_RMQ_SYS_TRANS", 0, 1);
        assertEquals(List.of(), finish(Choices.NONE));
    }

    @Test
    void aTopicThatWasCreatedDuringTheMoveHasToFollowOrBeSkipped() {
        twins.b.topic("late", 1, 6);
        assertEquals(List.of("1 topic in state new"), finish(Choices.NONE));
        assertEquals(List.of(), finish(new Choices(Set.of(), Set.of(), Set.of("late"), Set.of(), false)));
    }

    @Test
    void aProducerThatStillWritesToAnOldBrokerIsNoticed() {
        twins.everySecond = () -> old.store("t", 0, "m", Map.of());
        assertEquals(
                List.of("the old brokers still get messages"),
                finish(new Choices(Set.of(), Set.of(), Set.of(), Set.of("nobody"), false)));
    }

    @Test
    void whatCanNotBeSeenNeedsForce() {
        twins.brokers.remove(old);
        twins.b.settings.put("timerRocksDBEnable", "true");
        assertEquals(2, finish(Choices.NONE).size());
        assertEquals(List.of(), finish(new Choices(Set.of(), Set.of(), Set.of(), Set.of(), true)));
    }

    @Test
    void deadLettersThatAnApplicationHasConsumedAreNotCopied() {
        List.of("%DLQ%g", "%DLQ%deleted")
                .forEach(topic -> old.topic(topic, 1, 6).store(topic, 0, "m", Map.of()));
        old.group("janitor").commit("%DLQ%g", "janitor", 0, 1);
        assertEquals(1, status().count(Kind.DEAD_LETTERS));
        assertEquals(List.of(), finish(Choices.NONE));
        assertEquals(
                List.of(0, 1),
                List.of(
                        twins.ring.queue("%DLQ%g", 0).size(),
                        twins.ring.queue("%DLQ%deleted", 0).size()));
        assertEquals(0, twins.ring.committed("%DLQ%g", "janitor", 0));
        assertEquals(0, status().count(Kind.DEAD_LETTERS));
    }

    @Test
    void queuesThatAreOnlyReadCountOnRocketMq4() {
        Twins four = new Twins(TwinBroker.V4_9_8);
        four.b.topics.put("t", new TopicConfig("t", 4, 2, 6, TopicConfig.SINGLE_TAG, 0, false, Map.of()));
        four.b.group("g").commit("t", "g", 3, 0);
        four.b.store("t", 3, "from before the topic was shrunk", Map.of());
        assertEquals(1, new Status(four.site, Choices.NONE).await(0).count(Kind.LAG));
    }

    @Test
    void messagesThatNoGroupHasEverReadAreNotLeftInSilence() {
        old.store("t", 0, "m", Map.of());
        assertEquals(List.of("lag 1"), finish(Choices.NONE));
        assertEquals(List.of(), finish(new Choices(Set.of(), Set.of(), Set.of(), Set.of("t@nobody"), false)));
    }

    @Test
    void aBrokerThatWasDownDuringTheSwitchIsMissed() {
        List.of(old, twins.b).forEach(broker -> broker.topic("wide", 1, 6));
        new Prepare(twins.site, Choices.NONE).run();
        twins.brokers.remove(twins.b);
        twins.move(Direction.TO_RINGS, Choices.NONE);
        assertEquals(
                List.of("broker-b: it had topics that move, and is not among the old brokers that run"),
                finish(Choices.NONE));
    }

    @Test
    void everyStepRefusesAMistypedNameBeforeItChangesAnything() {
        old.topic("late", 1, 6);
        Set<String> none = Set.of();
        for (Choices typo : List.of(
                new Choices(none, Set.of("lat"), none, none, false),
                new Choices(none, none, Set.of("lat"), none, false),
                new Choices(none, none, none, Set.of("gg"), false),
                new Choices(none, none, none, Set.of("lat@g"), false),
                new Choices(none, none, none, Set.of("t@gg"), false))) {
            assertThrows(CommandException.class, () -> twins.move(Direction.TO_RINGS, typo));
            assertThrows(CommandException.class, () -> twins.move(Direction.BACK, typo));
            assertThrows(CommandException.class, () -> Plan.of(twins.site, typo));
            assertThrows(CommandException.class, () -> new Prepare(twins.site, typo).run());
            assertThrows(CommandException.class, () -> finish(typo));
        }
        assertFalse(twins.ring.topics.containsKey("late"));
    }

    @Test
    void theWaitBetweenTheReadingsIsCountedDown() {
        List<String> lines = new ArrayList<>();
        Site site =
                new Site(twins.site.nameservers(), twins, twins, null, Set.of(), twins, line -> lines.add(line.get()));
        new Status(site, Choices.NONE).finish(0, 3_000);
        assertEquals(
                3, lines.stream().filter(line -> line.startsWith("waiting ")).count());
    }

    @Test
    void eachReasonHasANextStep() {
        assertEquals(List.of(), status().nextSteps(false));
        old.topic("late", 1, 6).store("t", 0, "m", Map.of());
        List<String> steps = status().nextSteps(false);
        assertEquals(2, steps.size());
        assertTrue(
                steps.get(0).contains("switch --all") && steps.get(1).contains("--abandon nobody"), steps.toString());
    }
}
