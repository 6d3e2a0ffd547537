package io.ringmq.remoting.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicRulesTest {
    @ParameterizedTest
    @CsvSource({"deduplication,false,true", "cleanup.policy,DELETE,COMPACTION"})
    void defaultValueDoesNotContradictAnAbsentAttribute(String name, String byDefault, String other) {
        Map<String, String> explicit = Map.of(name, byDefault);

        assertEquals(extend(Map.of(), Map.of()), extend(Map.of(), explicit));
        assertEquals(extend(explicit, explicit), extend(explicit, Map.of()));
        assertThrows(IllegalStateException.class, () -> extend(Map.of(), Map.of(name, other)));
        assertThrows(IllegalStateException.class, () -> extend(Map.of(name, other), explicit));
    }

    @Test
    void anotherRingGetsTheSizeLimitOrRefusesItIfItsReleaseHasNone() {
        assertEquals(
                "+ringmq.sizeLimit=2000000," + TopicRules.NEEDS_SIZE_LIMIT,
                TopicRules.create(
                                "t",
                                List.of(topic(Map.of("ringmq.sizeLimit", "2000000"))),
                                same -> same,
                                other -> new IllegalStateException())
                        .orElseThrow()
                        .fields()
                        .get("attributes"));
    }

    /** Returns the fields of the request that creates an existing topic in another ring. */
    private static Map<String, String> extend(Map<String, String> existing, Map<String, String> wanted) {
        return TopicRules.create(
                        "t", List.of(topic(existing)), any -> topic(wanted), other -> new IllegalStateException())
                .orElseThrow()
                .fields();
    }

    private static TopicConfig topic(Map<String, String> attributes) {
        return TopicRules.with(TopicRules.defaults("t"), 1, 1, true, true, attributes);
    }
}
