package io.ringmq.remoting.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.remoting.message.TopicRetention;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BacklogRiskTest {
    private static Map<String, String> attributes(String text) {
        return Stream.of(text.split(" "))
                .filter(pair -> pair.contains("="))
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> "ringmq." + pair[0], pair -> pair[1]));
    }

    /** The ring's fileReservedTime is three days. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -                                      | retention=30d                          | none | ALL
            -                                      | retention=30d                          | 7d   | NONE
            retention=1d                           | retention=2d                           | none | NONE
            retention=2d                           | retention=1d                           | none | ALL
            retention=1d                           | -                                      | none | NONE
            retention=30d                          | -                                      | none | UNNEEDED
            retention=30d                          | -                                      | 7d   | ALL
            -                                      | sizeLimit=2000000                      | none | NONE
            sizeLimit=2000000                      | sizeLimit=3000000 whenFull=drop-oldest | none | ALL
            sizeLimit=3000000 whenFull=drop-oldest | sizeLimit=2000000 whenFull=drop-oldest | none | ALL
            sizeLimit=2000000 whenFull=drop-oldest | sizeLimit=3000000 whenFull=drop-oldest | none | NONE
            sizeLimit=3000000 whenFull=drop-oldest | sizeLimit=2000000                      | none | NONE
            """)
    void aChangeOfATopic(String before, String after, String byDefault, BacklogRisk risk) {
        assertEquals(
                risk,
                BacklogRisk.ofChange(
                        attributes(before),
                        attributes(after),
                        TopicRetention.parse("3d"),
                        TopicRetention.parse(byDefault)));
    }

    @ParameterizedTest
    @CsvSource({
        "orders, unread, true",
        "orders, broadcasting, true",
        "orders, stopped, false",
        "orders, expired, false",
        "%RETRY%screens, broadcasting, false",
        "%DLQ%billing, dead-letters, false",
        "TRANS_CHECK_MAX_TIME_TOPIC, unread, false"
    })
    void onlySomeBacklogsAreUnneeded(String topic, String state, boolean isUnneeded) {
        assertEquals(isUnneeded, BacklogRisk.UNNEEDED.covers(topic, state));
    }
}
