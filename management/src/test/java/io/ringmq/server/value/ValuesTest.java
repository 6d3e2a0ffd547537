package io.ringmq.server.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValuesTest {
    private static final Clock CLOCK = Clock.fixed(Instant.parse("2026-12-24T12:00:00Z"), ZoneOffset.ofHours(8));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0                  | PT0S
            1d2h3m4s5ms        | P1DT2H3M4.005S
            30 days            | P30D
            30D                | P30D
            1w                 | P7D
            1 year             | P365D
            Forever            | P36500D
            1.5h               | PT90M
            0.125s             | PT0.125S
            1H30M              | PT90M
            1 hour and 30 mins | PT90M
            PT5M               | PT5M
            P1DT2H             | PT26H
            ３０ 天               | P30D
            """)
    void parsesDurations(String typed, Duration meant) {
        assertEquals(meant, Durations.parse(typed));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                    | with units
            30                    | with units
            1h30                  | with units
            -5m                   | with units
            10³s                  | with units
            P6M                   | with units
            6M                    | minutes or months
            1y6M                  | minutes or months
            1y6m                  | minutes or months
            6 months              | differ in length
            1.500s                | ambiguous
            1,5h                  | unclear number
            1 5s                  | unclear number
            5m 5m                 | each unit once
            0.5ms                 | whole number
            99999999999999999999d | too long
            """)
    void refusesUnclearDurations(String typed, String reason) {
        assertRefused(reason, () -> Durations.parse(typed));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            90     | 90
            +90    | 90
            86 400 | 86400
            2 min  | 120
            """)
    void parsesSeconds(String typed, long meant) {
        assertEquals(meant, Durations.parse(typed, TimeUnit.SECONDS));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1.5    | whole number of seconds
            1500ms | whole number of seconds
            1,500  | ambiguous
            """)
    void refusesUnclearSeconds(String typed, String reason) {
        assertRefused(reason, () -> Durations.parse(typed, TimeUnit.SECONDS));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            17 bytes   | 17
            1Mb        | 1048576
            1Mi        | 1048576
            1 megabyte | 1048576
            1,048,576  | 1048576
            1.1k       | 1126
            """)
    void parsesSizes(String typed, long meant) {
        assertEquals(meant, ByteSize.parse(typed));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1.5      | whole number
            1,500 MB | ambiguous
            -1       | not a size
            1 MB/s   | not a size
            9999999t | too large
            """)
    void refusesUnclearSizes(String typed, String reason) {
        assertRefused(reason, () -> ByteSize.parse(typed));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            010       | 10
            -1        | -1
            10k       | 10000
            10,000    | 10000
            1_000_000 | 1000000
            2.5M      | 2500000
            """)
    void parsesCounts(String typed, int meant) {
        assertEquals(meant, Counts.parseInt(typed));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.000 | ambiguous
            1,00   | unclear number
            10m    | whole number
            1.5    | whole number
            3000M  | too large
            """)
    void refusesUnclearCounts(String typed, String reason) {
        assertRefused(reason, () -> Counts.parseInt(typed));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10k                   | 10000
            10k msg/s             | 10000
            5 messages per second | 5
            500 TPS               | 500
            600/min               | 10
            Unlimited             | 9223372036854775807
            """)
    void parsesMessageQuotas(String typed, long meant) {
        assertEquals(meant, Limits.quota(typed, false));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0/s     | a limit of 0
            100/min | 2/s
            60/M    | unclear period
            10 MB/s | whole number
            none    | unlimited
            """)
    void refusesUnclearMessageQuotas(String typed, String reason) {
        assertRefused(reason, () -> Limits.quota(typed, false));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10 MB/s | 10485760
            10mb/s  | 10485760
            10MBps  | 10485760
            """)
    void parsesByteQuotas(String typed, long meant) {
        assertEquals(meant, Limits.quota(typed, true));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10 Mbps   | bits
            10 Mb/s   | bits
            10Mb      | bits
            10 mbit/s | bits
            """)
    void refusesUnclearByteQuotas(String typed, String reason) {
        assertRefused(reason, () -> Limits.quota(typed, true));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            forever | P36500D
            Default |
            """)
    void parsesRetentions(String typed, @Nullable Duration meant) {
        assertEquals(meant, Limits.retention(typed).orElse(null));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            500ms | from 1s
            101y  | to 36500d
            """)
    void refusesUnclearRetentions(String typed, String reason) {
        assertRefused(reason, () -> Limits.retention(typed).orElse(null));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            now                               | 2026-12-24T12:00:00Z
            1h30m                             | 2026-12-24T10:30:00Z
            -2d                               | 2026-12-22T12:00:00Z
            500ms ago                         | 2026-12-24T11:59:59.500Z
            5 minutes ago                     | 2026-12-24T11:55:00Z
            an hour ago                       | 2026-12-24T11:00:00Z
            now-1h                            | 2026-12-24T11:00:00Z
            1798113600000                     | 2026-12-24T12:00:00Z
            @1798113600                       | 2026-12-24T12:00:00Z
            today                             | 2026-12-23T16:00:00Z
            yesterday 9:00                    | 2026-12-23T01:00:00Z
            2026-12-24                        | 2026-12-23T16:00:00Z
            2026/1/3 UTC                      | 2026-01-03T00:00:00Z
            2026-12-24 18:00                  | 2026-12-24T10:00:00Z
            2026-12-24#18:00:00:250           | 2026-12-24T10:00:00.250Z
            2026-12-24 18:00:00,250           | 2026-12-24T10:00:00.250Z
            2026-12-24T17:00:00-01:00         | 2026-12-24T18:00:00Z
            2026-12-24t18:00z                 | 2026-12-24T18:00:00Z
            2026-12-24 18:00:00 UTC           | 2026-12-24T18:00:00Z
            2026-12-25 02:00 UTC+8            | 2026-12-24T18:00:00Z
            2026-12-25 02:00:00 +0800 CST     | 2026-12-24T18:00:00Z
            2026-12-24 13:00 America/New_York | 2026-12-24T18:00:00Z
            Thu Dec 24 18:00:00 UTC 2026      | 2026-12-24T18:00:00Z
            Thu, 24 Dec 2026 18:00:00 GMT     | 2026-12-24T18:00:00Z
            December 24, 2026, 6:00 PM UTC    | 2026-12-24T18:00:00Z
            2026-12-25 12:00 am +06           | 2026-12-24T18:00:00Z
            """)
    void parsesTimes(String typed, Instant meant) {
        assertEquals(meant, Instants.parse(typed, CLOCK));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                             | not a time
            30                             | not a time
            forever                        | not a time
            +5m                            | not a time
            in 5 minutes                   | not a time
            6M ago                         | minutes or months
            1798113600                     | @1798113600
            03.01.2027                     | day and month
            01/02/26 18:00                 | day and month
            18:00                          | has no day
            yesterday                      | 24 hours ago
            2026-02-30                     | exists
            Mon, 24 Dec 2026               | exists
            2026-12-24 18:00 am            | exists
            2026-12-24 18:00 CST           | abbreviations
            2026-12-24 18:00 Asia/Atlantis | unknown time zone
            2026-10-25 02:30 Europe/Berlin | clocks change
            """)
    void refusesUnclearTimes(String typed, String reason) {
        assertRefused(reason, () -> Instants.parse(typed, CLOCK));
    }

    @Test
    void aLongTextIsRefusedUnread() {
        assertRefused("longer than 100", () -> Counts.parse("9".repeat(100_000)));
    }

    private static void assertRefused(String reason, Executable parse) {
        String message = assertThrows(IllegalArgumentException.class, parse).toString();
        assertTrue(message.contains(reason), message);
    }
}
