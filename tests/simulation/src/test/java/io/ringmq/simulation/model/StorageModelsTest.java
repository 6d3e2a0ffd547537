package io.ringmq.simulation.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.simulation.model.RetentionModel.Loss;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Shows that the models of retention, budgets and keys find what is wrong, and excuse no more than the manual. */
class StorageModelsTest {
    private final RetentionModel retention = new RetentionModel();
    private final Map<String, List<StoredState.Entry>> families = new HashMap<>();

    private void put(String family, String key, int valueBytes) {
        families.computeIfAbsent(family, absent -> new ArrayList<>())
                .add(new StoredState.Entry(key.getBytes(StandardCharsets.ISO_8859_1), new byte[valueBytes]));
    }

    private StoredState state() {
        return new StoredState(family -> families.getOrDefault(family, List.of()));
    }

    @Test
    void retentionExcusesOnlyTheGroupsThatHadNotFinishedAMessage() {
        retention.lost(new Loss("message", null, Set.of("ahead")));
        retention.lost(new Loss("retry", "owner", Set.of()));

        assertTrue(retention.isLostFor("behind", "message"));
        assertFalse(retention.isLostFor("ahead", "message"));
        assertTrue(retention.isLostFor("owner", "retry"));
        assertFalse(retention.isLostFor("other", "retry"));
    }

    @Test
    void aRowMustBeFoundAndATombstoneMustGo() {
        AtomicInteger oldTombstones = new AtomicInteger(1);
        RowsModel rows = new RowsModel("ring", new Restores(), oldTombstones::get);
        rows.acknowledged("value", 0, 1);

        assertEquals(Optional.of("the compacted topic lacks value"), rows.pending());

        rows.found("value");
        assertEquals(Optional.of("the ring keeps tombstones beyond their time"), rows.pending());
        oldTombstones.set(0);
        assertEquals(Optional.empty(), rows.pending());
    }

    @Test
    void aBudgetMayExceedItsLimitOrItsFormerSizeByAnEighth() {
        LimitsModel limits = new LimitsModel();
        for (long used : List.of(0, 0, 900, 901)) {
            limits.sample("new", used, 800, true);
            limits.sample("inherited", 5_000 + used / 9, 800, true);
        }
        limits.sample("inherited", 5_101, 800, true);

        assertEquals(
                List.of(
                        "new has grown to 901 bytes, with a limit of 800",
                        "inherited has grown to 5101 bytes, with a limit of 800"),
                limits.forbidden());
    }

    @Test
    void aRingFollowsItsChangedSettings() {
        Map<String, String> changed = Map.of(
                "maxMessageBytes",
                "1024",
                "maxTransferCountOnMessageInMemory",
                "3",
                "autoCreateSubscriptionGroup",
                "false");
        List<Consumer<SettingsModel>> wrong = List.of(
                model -> model.sent(changed, 1_025, true),
                model -> model.sent(Map.of(), 1_025, false),
                model -> model.pulled(changed, 4, 400),
                model -> model.createdTopic(changed, 1),
                model -> model.usedNewGroup(changed, true));
        for (Consumer<SettingsModel> history : wrong) {
            SettingsModel model = new SettingsModel();
            model.sent(changed, 1_024, true);
            model.pulled(changed, 3, 300);
            assertEquals(Optional.empty(), model.violation());
            history.accept(model);
            assertTrue(model.violation().isPresent());
        }
    }

    @Test
    void aFigureMustEqualTheRecount() {
        put("TIMERS", "D", 108);
        Map<String, Long> figures = new HashMap<>();
        Recount.BUDGETS.forEach(budget -> figures.put(budget, 0L));
        figures.put("offsets", 48L);
        figures.put("remembered sends", 1_024 * Recount.SEND_BYTES);
        assertEquals(
                List.of("the budget timed messages has 0 bytes, and a recount 196"),
                new Recount(state(), 4).differences(figures, false));

        figures.put("timed messages", 196L);
        assertEquals(
                List.of("the budget offsets has 48 bytes, and a recount 0"),
                new Recount(state(), 4).differences(figures, true));

        figures.put("archive index", 64L);
        figures.put("novelties", 0L);
        assertEquals(
                List.of(
                        "the budget novelties has no recount",
                        "the budget archive index has 64 bytes, and a recount 0"),
                new Recount(state(), 4).differences(figures, false));
    }

    @Test
    void keysOfWhatIsDeletedAreFound() {
        put("QUEUE_INDEX", "\0\0\0\7", 0);
        put("OFFSETS", "\0\1g\0\1t", 8);
        put("TRANSACTIONS", "B", 0);
        put("TRANSACTIONS", "E", 0);
        put("META", "idleGroup/g", 0);
        put("META", "nextTopicId", 8);

        assertEquals(List.of("QUEUE_INDEX has the key ....", "OFFSETS has the key ..g..t"), state().orphans());
        assertEquals(
                List.of("TRANSACTIONS has the key B", "META has the key idleGroup/g"),
                state().leftovers().stream().skip(2).toList());
    }
}
