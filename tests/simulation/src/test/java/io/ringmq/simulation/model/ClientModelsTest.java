package io.ringmq.simulation.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Feeds wrong histories to the models of commits, replies, properties, filters and deleted topics. */
class ClientModelsTest {
    private static final QueueModel.Queue QUEUE = new QueueModel.Queue("T", "ring", 0);
    private static final Deletions.Deletion DELETION = new Deletions.Deletion("T", "ring", 10, 20);

    private final QueueModel queues = new QueueModel();
    private final RetentionModel retention = new RetentionModel();

    private static void assertViolates(Model model, Runnable wrong, String detail) {
        assertEquals(Optional.empty(), model.violation());
        wrong.run();
        assertOnly(detail, model.violation().stream().toList());
    }

    private static void assertOnly(String detail, List<String> found) {
        assertTrue(found.size() == 1 && found.get(0).contains(detail), found::toString);
    }

    @Test
    void offsetMovesBackOnlyToALateCommit() {
        CommitModel commits = new CommitModel();
        commits.begin(1, () -> true);
        commits.arrived(1);
        commits.begin(2, () -> true);
        commits.begin(3, () -> true);
        commits.queried(3);
        commits.queried(2);
        assertViolates(commits, () -> commits.queried(1), "offset 1 after offset 2");
    }

    @Test
    void commitThatAQueryHasShownIsLateOnlyIfAFollowerMayRepeatIt() {
        CommitModel commits = new CommitModel();
        commits.begin(1, () -> true);
        commits.queried(1);
        commits.begin(2, () -> false);
        commits.queried(2);
        commits.begin(3, () -> true);
        commits.queried(3);
        commits.queried(2);
        assertViolates(commits, () -> commits.queried(1), "offset 1 after offset 2");
    }

    @Test
    void queryReflectsACommitThatHasArrivedUnlessTheRingHasLostIt() {
        CommitModel commits = new CommitModel();
        commits.begin(1, () -> true);
        commits.arrived(1);
        commits.lost();
        commits.queried(-1);
        commits.begin(2, () -> true);
        commits.arrived(2);
        assertViolates(commits, () -> commits.queried(-1), "offset -1 after offset 2");
    }

    @Test
    void requestGetsItsOwnReply() {
        ReplyModel replies = new ReplyModel();
        replies.served("a");
        replies.served("b");
        replies.answered("a", ReplyModel.replyTo("a"));
        assertViolates(replies, () -> replies.answered("b", ReplyModel.replyTo("a")), "no replier gave it");
    }

    @Test
    void requestEndsInTimeAndTheLastOnesAreAnswered() {
        ReplyModel replies = new ReplyModel();
        replies.begin("a", 0, 100);
        assertViolates(replies, () -> replies.begin("b", 2_000, 100), "a has outlasted");
        assertTrue(replies.pending().isPresent());
    }

    @Test
    void requesterHasTheReplyWhenTheReplierGetsSendOk() {
        ReplyModel replies = new ReplyModel();
        replies.begin("a", 0, 100);
        assertViolates(replies, () -> replies.confirmed("a"), "a still waits");
    }

    @Test
    void transactionIsSetAsideOnceAndAfterAllItsChecks() {
        QueueModel.Queue aside = new QueueModel.Queue(TransactionModel.SET_ASIDE, "ring", 0);
        Model early = new AbandonedModel("T", "early", 0, queues, new ClockModel(), retention);
        assertViolates(early, () -> queues.read(aside, 0, "early", 75_000), "before its last check");
        Model twice = new AbandonedModel("T", "twice", 0, queues, new ClockModel(), retention);
        assertOnly("has not been set aside", twice.pending().stream().toList());
        queues.read(aside, 1, "twice", 90_000);
        assertViolates(twice, () -> queues.read(aside, 2, "twice", 90_000), "was set aside as");
    }

    @Test
    void propertiesOfTheProducerStayAndThoseOfTheBrokerAreDropped() {
        for (Map<String, String> wrong : List.of(Map.of("own", "2"), Map.of("own", "1", "REAL_QID", "9"))) {
            ContentModel content = new ContentModel();
            content.sent("a", Map.of("own", "1", "REAL_QID", "9"));
            content.received("a", Map.of("own", "1", "REAL_QID", "0"));
            assertViolates(content, () -> content.received("a", wrong), "a has arrived with");
        }
    }

    @Test
    void groupReceivesWhatItsFilterSelectsAndNoDeletionTakes() {
        MessageModel messages = new MessageModel();
        Consumer<String> received = messages.subscribe("G", "T");
        messages.filter("G", text -> !text.startsWith("other"));
        messages.sent("T", "before", MessageModel.Outcome.ACKNOWLEDGED);
        messages.deleted("T");
        for (String text : List.of("after", "other-1", "other-2")) {
            messages.sent("T", text, MessageModel.Outcome.ACKNOWLEDGED);
        }
        received.accept("other-1");
        assertOnly("other-1, which its filter leaves out", messages.forbidden());
        assertOnly("has not received after", messages.missing(retention));
    }

    @Test
    void groupStartsAtTheFirstMessageOfARecreatedTopic() {
        GroupModel groups = new GroupModel();
        GroupModel.Group group = groups.add("G", "T");
        queues.read(QUEUE, 0, "old", 1);
        group.reset(QUEUE, 1, 2).acknowledged(1, 3);
        queues.deleted(DELETION);
        groups.deleted(DELETION);
        queues.read(QUEUE, 0, "new", 30);
        assertEquals(List.of(), queues.forbidden());
        assertOnly("text=new", groups.missing(queues, retention));
    }

    @Test
    void groupConsumesADeadLetterThatWasResentUnlessARestoreUndoesTheResend() {
        GroupModel groups = new GroupModel();
        GroupModel.Group group = groups.add("G", "T");
        queues.read(QUEUE, 0, "a", 1);
        queues.read(new QueueModel.Queue(group.deadLetterTopic(), "ring", 0), 0, "a", 2);
        assertEquals(List.of(), groups.missing(queues, retention));
        group.resent("a", "ring", 3, 4);
        groups.restored(new Restores.Restore("ring", 5, 6, (topic, queue) -> 1));
        groups.restored(new Restores.Restore("other", 2, 6, (topic, queue) -> 1));
        assertOnly("resending", groups.missing(queues, retention));
        groups.restored(new Restores.Restore("ring", 2, 7, (topic, queue) -> 1));
        assertEquals(List.of(), groups.missing(queues, retention));
    }

    @Test
    void deletionExcusesOnlyTheTimedMessagesThatWereSentBeforeIt() {
        TimerModel timers = new TimerModel();
        timers.begin("T", "before", TimerModel.Kind.DELAY, 20, 100, true).sendEnded(true, 25);
        timers.begin("T", "after", TimerModel.Kind.DELAY, 21, 100, true).sendEnded(true, 25);
        queues.deleted(DELETION);
        assertOnly("after has not been delivered", timers.missing(queues, 1_000));
    }
}
