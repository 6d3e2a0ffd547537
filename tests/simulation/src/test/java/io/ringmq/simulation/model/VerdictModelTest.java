package io.ringmq.simulation.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class VerdictModelTest {
    private static final long LATER_MS = 100_000;

    @Test
    void aStandingGroupMustNotBeHealthyOrSettleForEver() {
        for (String code : List.of("healthy", "idle-group", "settling")) {
            VerdictModel model = new VerdictModel("g", Set.of("no-consumer"));
            model.sent("m", 0);
            model.verdict(List.of(code), false, 1_000, true);
            assertEquals(Optional.empty(), model.violation());

            model.verdict(List.of(code), false, LATER_MS, true);
            assertTrue(model.violation().isPresent(), code);
        }
    }

    @Test
    void aWorkingGroupMayBeBlamedOnlyDuringFaults() {
        VerdictModel model = new VerdictModel("g", Set.of());
        model.verdict(List.of("ring-unavailable"), true, LATER_MS, false);
        assertEquals(Optional.empty(), model.violation());

        model.verdict(List.of("unread-queue"), true, LATER_MS, true);
        assertTrue(model.violation().isPresent());
    }

    @Test
    void theCauseIsDueAndThenItsCure() {
        VerdictModel model = new VerdictModel("g", Set.of("no-consumer"));
        model.sent("m", 0);
        model.verdict(List.of("no-consumer"), true, 1_000, true);
        model.cured(2_000);
        model.verdict(List.of("healthy"), false, 3_000, true);
        assertTrue(model.pending().isPresent());

        model.finished("m", 4_000);
        assertEquals(Optional.empty(), model.pending());
    }
}
