package io.ringmq.simulation.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.simulation.model.LossModel.Cause;
import io.ringmq.simulation.model.LossModel.Message;
import io.ringmq.simulation.model.LossModel.Need;
import io.ringmq.simulation.model.LossModel.Recorded;
import io.ringmq.simulation.model.LossModel.Release;
import io.ringmq.simulation.model.RefusalModel.Topic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Shows that the models of losses and refusals excuse no more than docs/retention.md. */
class LossModelTest {
    private static Message message(Need need, Release release, Cause... causes) {
        return new Message("m", Map.of("g", need, "ahead", Need.FINISHED), Set.of(causes), release);
    }

    private static String verdict(Message message, Recorded... recorded) {
        LossModel model = new LossModel();
        model.deleted(List.of(message, message), List.of(recorded));
        return model.violation().orElse("");
    }

    private static void assertFinds(String text, Message message, Recorded... recorded) {
        String verdict = verdict(message, recorded);
        assertTrue(verdict.contains(text), verdict);
    }

    @Test
    void aMessageThatNobodyNeedsGoesForItsAgeOrForRoom() {
        assertEquals("", verdict(message(Need.FINISHED, Release.ROOM)));
        assertEquals("", verdict(message(Need.RECENT, Release.AGE)));
        assertEquals("", verdict(message(Need.RECENT, Release.NONE, Cause.PURGE)));
        assertFinds("there was room", message(Need.FINISHED, Release.NONE));
        assertFinds("RECENT for g", message(Need.RECENT, Release.ROOM, Cause.DISK_FULL));
    }

    @Test
    void aRecordExcusesNoLossWithoutItsCause() {
        Recorded purge = new Recorded("g", Cause.PURGE, 2);
        assertEquals("", verdict(message(Need.UNFINISHED, Release.NONE, Cause.PURGE), purge));
        assertFinds("UNFINISHED for g", message(Need.UNFINISHED, Release.AGE), purge);
        assertFinds("was not present", message(Need.UNFINISHED, Release.AGE, Cause.RETENTION), purge);
        assertFinds("was not present", message(Need.FINISHED, Release.AGE), new Recorded("g", Cause.BEFORE_UPGRADE, 2));
    }

    @Test
    void aCauseExcusesNoLossThatIsNotCounted() {
        Message purged = message(Need.UNFINISHED, Release.NONE, Cause.PURGE);
        assertFinds("g has lost 2 more", purged);
        assertFinds(
                "g has lost 1 more", purged, new Recorded("g", Cause.PURGE, 1), new Recorded("ahead", Cause.PURGE, 1));
    }

    @Test
    void fullDisksTakeOnlyFromExpiredGroups() {
        Recorded full = new Recorded("g", Cause.DISK_FULL, 2);
        assertEquals("", verdict(message(Need.EXPIRED, Release.ROOM, Cause.DISK_FULL), full));
        assertFinds("EXPIRED for g", message(Need.EXPIRED, Release.ROOM), full);
        assertFinds("UNFINISHED for g", message(Need.UNFINISHED, Release.ROOM, Cause.DISK_FULL), full);
    }

    private static boolean mayRefuse(long heldBytes, long limitBytes, boolean dropsOldest, long roomBytes) {
        RefusalModel model = new RefusalModel();
        List<Topic> topics = List.of(new Topic("t", heldBytes, heldBytes, limitBytes, dropsOldest, true));
        model.sample(topics, roomBytes, 0);
        model.sample(topics, roomBytes, RefusalModel.LATE_MS);
        assertEquals(Optional.empty(), model.violation());
        assertTrue(model.pending().isPresent());
        model.sample(topics, roomBytes, RefusalModel.LATE_MS + 1);
        return model.violation().isEmpty();
    }

    @Test
    void aTopicIsRefusedOnlyWhileItHoldsMoreThanTheRoomOrItsLimit() {
        long none = Long.MAX_VALUE;
        assertTrue(mayRefuse(11, none, false, 10));
        assertTrue(mayRefuse(10, 10, false, none));
        assertFalse(mayRefuse(10, none, false, 10));
        assertFalse(mayRefuse(0, none, false, -1));
        assertFalse(mayRefuse(9, 10, false, none));
        assertFalse(mayRefuse(11, 10, true, none));
    }
}
