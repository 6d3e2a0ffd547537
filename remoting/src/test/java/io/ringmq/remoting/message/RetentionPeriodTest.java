package io.ringmq.remoting.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RetentionPeriodTest {

    @Test
    void aPeriodIsWrittenInItsLargestUnitAndReadBack() {
        Map.of(1L, "1s", 90_000L, "90s", 5_400_000L, "90m", 90_000_000L, "25h", TopicRetention.MAX_MS, "36500d")
                .forEach((ms, text) -> {
                    assertEquals(text, TopicRetention.format(ms));
                    assertEquals(Math.max(1_000, ms), TopicRetention.parse(text));
                });
    }

    @Test
    void anythingElseIsNoPeriod() {
        for (String text : List.of("", "30", "0s", "-1d", "1h30m", "1D", "36501d", "9999999999d", "99999999999s")) {
            assertThrows(IllegalArgumentException.class, () -> TopicRetention.require(text), text);
        }
        assertThrows(IllegalArgumentException.class, () -> TopicRetention.format(0));
        assertThrows(IllegalArgumentException.class, () -> TopicRetention.format(Long.MAX_VALUE));
    }

    @Test
    void anotherPeriodRemovesTheAliases() {
        Map<String, String> attributes = Map.of("ringmq.retention", "24h", "reserve.time", "24", "owner", "shop");
        assertEquals(attributes, TopicRetention.with(attributes, "1d"));
        assertEquals(Map.of("ringmq.retention", "2d", "owner", "shop"), TopicRetention.with(attributes, "2d"));
        assertEquals(Map.of("owner", "shop"), TopicRetention.with(attributes, null));
    }
}
