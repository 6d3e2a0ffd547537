package io.ringmq.broker.inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.offset.DelayedRetryIndex;
import io.ringmq.broker.offset.MessageCounts;
import io.ringmq.broker.offset.Readership;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.SharedState;
import io.ringmq.server.explain.History;
import io.ringmq.server.explain.Senders;
import io.ringmq.server.explain.Senders.Sender;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LastHourTest {
    private final ExplainedRing test = new ExplainedRing(1);

    @BeforeEach
    void startAtAMinute() {
        test.ring.timer.advance(2 * History.PERIOD_MS - test.ring.timer.millis() % History.PERIOD_MS);
    }

    @AfterEach
    void close() {
        test.close();
    }

    private void send(int messages) {
        IntStream.range(0, messages).forEach(i -> test.send(0, "paid"));
    }

    private void passMinutes(int minutes) {
        for (long passedMs = 0; passedMs < minutes * History.PERIOD_MS; passedMs += HourHistory.TICK_MS) {
            test.ring.timer.advance(HourHistory.TICK_MS);
        }
    }

    private static List<String> last(int points, History history) {
        List<String> all = history.points().stream()
                .map(point -> point.perSecond() + " " + point.lag())
                .toList();
        return all.subList(Math.max(0, all.size() - points), all.size());
    }

    private History ofTopic() {
        return History.of(test.rings, new History.Query("t", ""));
    }

    @Test
    void ratesAndLagAreRecordedForEachMinute() {
        test.commit("g", "t", 0, 0);
        send(120);
        passMinutes(1);
        send(30);
        test.commit("g", "t", 0, 60);
        passMinutes(2);
        assertEquals(List.of("2.0 120", "0.5 90", "0.0 90"), last(3, ofTopic()));
        assertEquals(
                List.of("0.0 120", "1.0 90", "0.0 90"), last(3, History.of(test.rings, new History.Query("", "g"))));
    }

    @Test
    void aMessageThatComesBackAsARetryIsNotFinished() {
        test.commit("g", "t", 0, 0);
        for (int i = 1; i <= 60; i++) {
            send(1);
            test.sendBack("g", "t", 1);
            test.commit("g", "t", 0, i);
        }
        test.commit("g", "%RETRY%g", 0, 0);
        passMinutes(1);
        assertEquals(List.of("0.0 60"), last(1, History.of(test.rings, new History.Query("", "g"))));
    }

    @Test
    void aLossIsNotFinishedEvenIfItIsDismissedAtOnce() {
        test.commit("g", "t", 0, 0);
        send(180);
        passMinutes(1);
        test.commit("g", "t", 0, 60);
        test.purge("t");
        test.dismissLosses();
        passMinutes(1);
        send(60);
        test.commit("g", "t", 0, 240);
        passMinutes(1);
        assertEquals(List.of("0.0 180", "1.0 0", "1.0 0"), last(3, History.of(test.rings, new History.Query("", "g"))));
    }

    @Test
    void onlyAnHourIsKept() {
        send(60);
        passMinutes(History.POINTS);
        assertEquals("1.0 0", last(History.POINTS, ofTopic()).get(0));
        passMinutes(1);
        assertEquals(Collections.nCopies(History.POINTS, "0.0 0"), last(2 * History.POINTS, ofTopic()));
    }

    @Test
    void aRecreatedTopicHasNeitherTheHistoryNorTheSendersOfItsNamesake() {
        send(60);
        passMinutes(1);
        test.ring.propose(Records.deleteTopic("t"));
        test.ring.createTopic("t", 1);
        assertEquals(List.of("0.0 0"), last(1, ofTopic()));
        assertEquals(List.of(), Senders.of(test.rings, "t").senders());
    }

    @Test
    void aTopicThatFindsNoSpaceHasNoHistoryInsteadOfZeros() {
        SharedState view = test.ring.parts().shared();
        HourHistory history = new HourHistory(
                view,
                () -> new MessageCounts(
                        view,
                        new DelayedRetryIndex(
                                view, new StoredMessages(test.ring.group().log(), view), 1 << 20),
                        new Readership(view, group -> List.of())),
                used -> () -> 0);
        history.sample(0, 0, true);
        send(60);
        history.sample(History.PERIOD_MS, History.PERIOD_MS, true);
        assertEquals(List.of(), history.ofTopic("t").points());
    }

    @Test
    void aSenderHasItsRateAndIsForgottenAfterAnHour() {
        for (int second = 0; second < 90; second++) {
            send(2);
            test.ring.timer.advance(1_000);
        }
        Sender sender = Senders.of(test.rings, "t").senders().get(0);
        assertEquals(180, sender.messages());
        assertEquals(2, sender.perSecond(), 0.1);
        assertEquals(1_000, sender.idleMs());
        assertTrue(sender.address().endsWith(":50001"), sender.address());
        passMinutes(60);
        assertEquals(List.of(), Senders.of(test.rings, "t").senders());
    }

    @Test
    void onlySteadyGrowthIsProjected() {
        Growth steady = new Growth();
        Growth once = new Growth();
        for (int minute = 0; minute <= 10; minute++) {
            assertNull(steady.msToGrowBy(1_000));
            steady.add(minute * 60_000L, minute * 100L);
            once.add(minute * 60_000L, minute < 2 ? 0 : 1_000);
        }
        assertEquals(600_000, steady.msToGrowBy(1_000));
        assertNull(once.msToGrowBy(1_000));
    }
}
