package io.ringmq.broker.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.DeadLetterMarks;
import io.ringmq.broker.state.DeadLetterOutcomes;
import io.ringmq.broker.state.OffsetCondition;
import io.ringmq.broker.state.Records;
import io.ringmq.remoting.body.DeadLetterStateBody;
import io.ringmq.remoting.header.DeadLetterHeaders.DeadLetterHeader;
import io.ringmq.remoting.header.DeadLetterHeaders.HandleDeadLettersHeader;
import io.ringmq.remoting.header.DeadLetterHeaders.HandleDeadLettersResponseHeader;
import io.ringmq.remoting.header.DeadLetterHeaders.InspectDeadLettersHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.inspect.MessageView;
import io.ringmq.server.inspect.Queries;
import io.ringmq.server.inspect.Queries.BrowseQuery;
import io.ringmq.server.inspect.QueryResults.MessageBatch;
import io.ringmq.server.inspect.RecordJson;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DeadLetterAdminTest {
    private static final String DEAD = "%DLQ%g";
    private static final long EVER = Long.MAX_VALUE;

    private final TestRing ring = new TestRing();

    @BeforeEach
    void createTopic() {
        ring.createTopic(DEAD, 1);
    }

    @AfterEach
    void close() {
        ring.close();
    }

    /** Stores dead-letter messages whose bodies are their offsets plus padding. */
    private void storeDeadLetters(int count, int padding) {
        for (int i = 0; i < count; i++) {
            ring.send(DEAD, ring.view().maxOffset(DEAD, 0) + " ".repeat(padding), "")
                    .response(ResponseCode.SUCCESS);
        }
    }

    private Command one(int code, long offset, int expected) {
        long position = ring.view().read(DEAD, 0, offset, 1).get(0).physicalOffset();
        return ring.handle(code, new DeadLetterHeader("g", position)).response(expected);
    }

    private void dismiss(long offset) {
        one(RequestCode.DISMISS_DEAD_LETTER, offset, ResponseCode.SUCCESS);
    }

    private HandleDeadLettersResponseHeader step(boolean resend, long untilMs) {
        return HandleDeadLettersResponseHeader.parse(
                ring.handle(RequestCode.HANDLE_DEAD_LETTERS, new HandleDeadLettersHeader("g", resend, untilMs))
                        .response(ResponseCode.SUCCESS));
    }

    private DeadLetterStateBody state() {
        return DeadLetterStateBody.decode(
                ring.handle(RequestCode.INSPECT_DEAD_LETTERS, new InspectDeadLettersHeader("g", EVER))
                        .response(ResponseCode.SUCCESS)
                        .body());
    }

    private List<MessageView> listed(boolean onlyOpen) {
        Command request = RecordJson.request(
                        RequestCode.BROWSE_TOPIC, new BrowseQuery(DEAD, -1, 0, EVER, false, 200, 0))
                .withField(Queries.ONLY_OPEN, Boolean.toString(onlyOpen));
        return RecordJson.decode(
                        ring.handle(request).response(ResponseCode.SUCCESS).body(), MessageBatch.class)
                .messages();
    }

    private List<Long> resent() {
        String retry = "%RETRY%g";
        return LongStream.range(0, ring.view().maxOffset(retry, 0))
                .mapToObj(offset -> TestRing.messages(ring.pull(TestRing.pullHeader(retry, offset, "*"))
                                .response(ResponseCode.SUCCESS))
                        .get(0))
                .map(message -> Long.valueOf(TestRing.text(message).strip()))
                .toList();
    }

    @Test
    void onlyUnhandledMessagesAreOpenInAnyOrder() {
        storeDeadLetters(100, 0);
        List<Long> order = new ArrayList<>(LongStream.range(0, 100).boxed().toList());
        Set<Long> open = new TreeSet<>(order);
        Collections.shuffle(order, new Random(1));
        for (long offset : order) {
            dismiss(offset);
            open.remove(offset);
            DeadLetterStateBody state = state();
            assertEquals(open.size(), state.open());
            assertEquals(
                    List.copyOf(open),
                    LongStream.range(0, 100)
                            .filter(each -> !state.isHandled(0, each))
                            .boxed()
                            .toList());
            assertEquals(
                    List.copyOf(open),
                    listed(true).stream().map(MessageView::offset).toList());
        }
        assertEquals(List.of(), resent());
        assertEquals(Set.of(), ring.view().groupsConsuming(DEAD));
    }

    @Test
    void resentMessageIsMarkedAndCanBeResentExplicitly() {
        storeDeadLetters(2, 0);
        one(RequestCode.RESEND_DEAD_LETTER, 1, ResponseCode.SUCCESS);
        assertEquals(
                List.of(false, true),
                listed(false).stream().map(MessageView::handled).toList());
        one(RequestCode.RESEND_DEAD_LETTER, 1, ResponseCode.SUCCESS);
        assertEquals(List.of(1L, 1L), resent());
    }

    @Test
    void handleAllProcessesEachOpenMessageOnce() {
        storeDeadLetters(DeadLetterAdmin.MAX_BATCH_MESSAGES + 10, 0);
        dismiss(5);
        long untilMs = ring.timer.millis();
        ring.timer.advance(1);
        storeDeadLetters(1, 0);
        assertEquals(new HandleDeadLettersResponseHeader(DeadLetterAdmin.MAX_BATCH_MESSAGES, 9), step(true, untilMs));
        assertEquals(new HandleDeadLettersResponseHeader(9, 0), step(true, untilMs));
        assertEquals(new HandleDeadLettersResponseHeader(0, 0), step(true, untilMs));
        assertEquals(
                LongStream.range(0, 210).filter(offset -> offset != 5).boxed().toList(), resent());
        assertEquals(new HandleDeadLettersResponseHeader(1, 0), step(false, EVER));
        assertEquals(0, state().open());
    }

    @Test
    void overtakenBatchResendsNothing() {
        storeDeadLetters(3, 0);
        ring.beforeNextProposal(
                () -> ring.propose(Records.condition(new DeadLetterMarks(ring.view(), DEAD, 0).raisingFloor(1, 0))));
        assertEquals(0, step(true, EVER).handled());
        assertEquals(new HandleDeadLettersResponseHeader(2, 0), step(true, EVER));
        assertEquals(List.of(1L, 2L), resent());
    }

    @Test
    void overtakenMarkIsRetriedWithoutAnotherCopy() {
        storeDeadLetters(3, 0);
        List<OffsetCondition> other =
                Objects.requireNonNull(new DeadLetterMarks(ring.view(), DEAD, 0).markConditions(1));
        ring.beforeNextProposal(() -> ring.propose(Records.condition(other.get(0))));
        one(RequestCode.RESEND_DEAD_LETTER, 2, ResponseCode.SUCCESS);
        assertEquals(List.of(0L), listed(true).stream().map(MessageView::offset).toList());
        assertEquals(List.of(2L), resent());
    }

    @Test
    void largeMessagesMakeSmallBatchesAndRetentionRemovesTheirMarks() {
        storeDeadLetters(40, 60_000);
        assertEquals(17, step(true, EVER).handled());
        dismiss(18);
        ring.deleteSegments();
        storeDeadLetters(2, 0);
        dismiss(41);
        assertTrue(ring.view().minOffset(DEAD, 0) > 18);
        assertEquals(listed(true).size(), state().open());
        assertEquals(listed(false).size() - 1, state().open());
    }

    @Test
    void outOfOrderMarksAreLimitedAndTheirSlotsAreReused() {
        int last = DeadLetterMarks.MAX_SLOTS * 32 + 1;
        storeDeadLetters(last + 1, 0);
        IntStream.range(0, DeadLetterMarks.MAX_SLOTS).forEach(block -> dismiss(block * 32L + 1));
        one(RequestCode.DISMISS_DEAD_LETTER, last, ResponseCode.ILLEGAL_OPERATION);
        IntStream.range(0, 32).forEach(this::dismiss);
        dismiss(last);
        assertTrue(state().isHandled(0, last) && state().isHandled(0, 1) && state().isHandled(0, 33));
        assertEquals(last + 1 - 32 - DeadLetterMarks.MAX_SLOTS, state().open());
    }

    @Test
    void messageThatCannotBeMarkedIsResentAndStaysOpen() {
        long last = DeadLetterMarks.MAX_SLOTS * 32L + 1;
        storeDeadLetters((int) last + 1, 0);
        IntStream.range(1, DeadLetterMarks.MAX_SLOTS).forEach(block -> dismiss(block * 32L + 1));
        List<OffsetCondition> lastSlot =
                Objects.requireNonNull(new DeadLetterMarks(ring.view(), DEAD, 0).markConditions(1));
        ring.beforeNextProposal(() -> ring.propose(Records.condition(lastSlot.get(0))));

        assertTrue(resendLeavesOpen(last), "overtaken");
        assertTrue(resendLeavesOpen(last), "full from the start");
        assertFalse(resendLeavesOpen(2));
        assertEquals(List.of(last, last, 2L), resent());
        assertFalse(state().isHandled(0, last));
    }

    private boolean resendLeavesOpen(long offset) {
        Command response = one(RequestCode.RESEND_DEAD_LETTER, offset, ResponseCode.SUCCESS);
        return "true".equals(response.fields().get("leftOpen"));
    }

    @Test
    void recreatedTopicHasNoMarks() {
        storeDeadLetters(2, 0);
        step(false, EVER);
        ring.propose(Records.deleteTopic(DEAD));
        ring.createTopic(DEAD, 1);
        storeDeadLetters(1, 0);
        assertFalse(state().isHandled(0, 0));
    }

    @Test
    void messageRefusedByTheRetryTopicStaysOpen() {
        storeDeadLetters(2, 0);
        ring.createTopic("%RETRY%g", 0);
        ring.handle(RequestCode.HANDLE_DEAD_LETTERS, new HandleDeadLettersHeader("g", true, EVER))
                .response(ResponseCode.NO_PERMISSION);
        one(RequestCode.RESEND_DEAD_LETTER, 0, ResponseCode.NO_PERMISSION);
        assertEquals(2, state().open());
    }

    private Command ifOpen(int code, long offset) {
        long position = ring.view().read(DEAD, 0, offset, 1).get(0).physicalOffset();
        return Command.request(code, new DeadLetterHeader("g", position)).withField(Queries.ONLY_OPEN, "true");
    }

    @Test
    void aConditionalRequestRefusesAHandledMessage() {
        storeDeadLetters(3, 0);
        ring.handle(ifOpen(RequestCode.DISMISS_DEAD_LETTER, 2)).response(ResponseCode.SUCCESS);
        ring.handle(ifOpen(RequestCode.RESEND_DEAD_LETTER, 0)).response(ResponseCode.SUCCESS);
        for (int code : List.of(RequestCode.RESEND_DEAD_LETTER, RequestCode.DISMISS_DEAD_LETTER)) {
            ring.handle(ifOpen(code, 0)).response(ResponseCode.ILLEGAL_OPERATION);
            ring.handle(ifOpen(code, 2)).response(ResponseCode.ILLEGAL_OPERATION);
        }
        assertEquals(List.of(0L), resent());
        assertEquals(1, state().open());
    }

    @Test
    void aConditionalResendThatIsOvertakenSendsNoSecondCopy() {
        storeDeadLetters(6, 0);
        markBeforeNextProposal(
                marks -> Objects.requireNonNull(marks.markConditions(4)).getLast());
        ring.handle(ifOpen(RequestCode.RESEND_DEAD_LETTER, 4)).response(ResponseCode.ILLEGAL_OPERATION);
        markBeforeNextProposal(marks -> marks.raisingFloor(2, 0));
        ring.handle(ifOpen(RequestCode.RESEND_DEAD_LETTER, 1)).response(ResponseCode.ILLEGAL_OPERATION);
        markBeforeNextProposal(
                marks -> Objects.requireNonNull(marks.markConditions(5)).getLast());
        ring.handle(ifOpen(RequestCode.RESEND_DEAD_LETTER, 3)).response(ResponseCode.SUCCESS);
        assertEquals(List.of(3L), resent());
        assertEquals(1, state().open());
    }

    private void markBeforeNextProposal(Function<DeadLetterMarks, OffsetCondition> mark) {
        OffsetCondition condition = mark.apply(new DeadLetterMarks(ring.view(), DEAD, 0));
        ring.beforeNextProposal(() -> ring.propose(Records.condition(condition)));
    }

    @Test
    void theDeadLettersOfADeletedGroupStayListed() {
        storeDeadLetters(2, 0);
        for (boolean deadLetters : List.of(true, false)) {
            Command request = RecordJson.request(
                    RequestCode.LIST_GROUPS,
                    new Queries.ListQuery("", false, "", deadLetters, Queries.Sort.NAME, false, 10, false));
            JsonNode listing = RecordJson.decode(
                    ring.handle(request).response(ResponseCode.SUCCESS).body(), JsonNode.class);
            assertEquals(deadLetters ? List.of("2") : List.of(), listing.findValuesAsText("deadLetters"));
        }
    }

    private String outcomes() {
        return listed(false).stream()
                .map(letter -> letter.resent() == null ? "-" : letter.resent() ? "r" : "d")
                .collect(Collectors.joining());
    }

    @Test
    void everyWayOfHandlingRecordsWhetherItResent() {
        storeDeadLetters(8, 0);
        dismiss(1);
        one(RequestCode.RESEND_DEAD_LETTER, 2, ResponseCode.SUCCESS);
        ring.handle(ifOpen(RequestCode.DISMISS_DEAD_LETTER, 4)).response(ResponseCode.SUCCESS);
        ring.handle(ifOpen(RequestCode.RESEND_DEAD_LETTER, 0)).response(ResponseCode.SUCCESS);
        assertEquals("rdr-d---", outcomes());
        step(true, EVER);
        storeDeadLetters(20, 0);
        one(RequestCode.RESEND_DEAD_LETTER, 9, ResponseCode.SUCCESS);
        step(false, EVER);
        assertEquals("rdrrdrrrdr" + "d".repeat(18), outcomes());
        dismiss(0);
        one(RequestCode.RESEND_DEAD_LETTER, 1, ResponseCode.SUCCESS);
        assertEquals("rrrrdrrrdr" + "d".repeat(18), outcomes());
        assertEquals(Set.of(), ring.view().groupsConsuming(DEAD));
    }

    @Test
    void anOvertakenRequestRecordsNoOutcome() {
        storeDeadLetters(3, 0);
        markBeforeNextProposal(marks -> marks.raisingFloor(2, 0));
        ring.handle(ifOpen(RequestCode.RESEND_DEAD_LETTER, 1)).response(ResponseCode.ILLEGAL_OPERATION);
        markBeforeNextProposal(marks -> marks.raisingFloor(3, 0));
        assertEquals(0, step(true, EVER).handled());
        assertEquals("---", outcomes());
    }

    @Test
    void theOutcomesOfOldDeadLettersAreForgottenRatherThanWrong() {
        storeDeadLetters(DeadLetterOutcomes.CAPACITY + 40, 0);
        one(RequestCode.RESEND_DEAD_LETTER, 0, ResponseCode.SUCCESS);
        step(false, EVER);
        assertEquals("-".repeat(48) + "d".repeat(152), outcomes());
        assertEquals(false, new DeadLetterOutcomes(ring.view(), DEAD, 0).wasResent(DeadLetterOutcomes.CAPACITY));
    }
}
