package io.ringmq.broker.main;

import apache.rocketmq.v2.AddressScheme;
import apache.rocketmq.v2.Language;
import java.util.Map;
import java.util.Set;

/**
 * The habits of the 5.x clients that the tests cannot run, from the sources of apache/rocketmq-clients at da8271b.
 *
 * @param metadata beside the client id, the time and the signature
 * @param dateTime as it writes the same moment, east of Greenwich
 * @param scope follows the user in a signature
 * @param addresses how many of the nodes its endpoints name
 * @param crc32 the format in which it expects that digest; empty if it checks no digest
 */
record Imitated(
        Language language,
        Map<String, String> metadata,
        String dateTime,
        String scope,
        AddressScheme scheme,
        int addresses,
        String crc32,
        Set<Habit> habits) {

    enum Habit {
        TLS,
        UPPER_CASE_SIGNATURE,
        /** With an empty user, if it has none. */
        ALWAYS_SIGNS,
        /** Each call goes to another node. */
        SPREADS_CALLS,
        /** Its producers' settings have a retry policy. */
        TELLS_RETRIES,
        /** It goes by the types of a route before it has settings, or whatever they say. */
        CHECKS_TYPES,
        /** Under the name GZIP. */
        SENDS_ZLIB,
        READS_ZLIB,
        READS_GZIP,
        /** Its times have no fraction of a second. */
        WHOLE_SECONDS,
        /** Its simple consumers name no topics in their settings. */
        HIDES_SUBSCRIPTIONS,
        /** Its simple consumers ask for assignments in place of a route. */
        SIMPLE_BY_ASSIGNMENT,
        SIMPLE_NAMES_NO_WAIT,
        /** Its push consumers name an invisible time in place of one to wait. */
        PUSH_NAMES_NO_WAIT,
        PUSH_NAMES_NO_ATTEMPT,
        /** Its push consumers ignore an exponential retry policy, with its number of attempts. */
        READS_ONLY_LISTED_RETRIES
    }

    private static final String REQUEST_ID = "8a1f5b0e-3c57-4d0b-9f43-6e2d7c1a9b55";

    /** With a list of names; with IP addresses it keeps to one, as Java does. */
    static final Imitated GO = new Imitated(
            Language.GOLANG,
            Map.of("x-mq-language", "GO", "x-mq-protocol", "v2", "x-mq-request-id", REQUEST_ID, "x-mq-namespace", ""),
            "20261226T170102Z",
            "//Rocketmq",
            AddressScheme.DOMAIN_NAME,
            3,
            "%X",
            Set.of(
                    Habit.TLS,
                    Habit.SPREADS_CALLS,
                    Habit.TELLS_RETRIES,
                    Habit.READS_ZLIB,
                    Habit.READS_GZIP,
                    Habit.SIMPLE_NAMES_NO_WAIT));

    static final Imitated CPP = new Imitated(
            Language.CPP,
            Map.of("x-mq-language", "CPP", "x-mq-protocol-version", "v2", "x-mq-namespace", ""),
            "20261226T090102Z",
            "/cn-hangzhou/RocketMQ",
            AddressScheme.IPv4,
            3,
            "%08X",
            Set.of(
                    Habit.TLS,
                    Habit.UPPER_CASE_SIGNATURE,
                    Habit.SENDS_ZLIB,
                    Habit.READS_ZLIB,
                    Habit.SIMPLE_BY_ASSIGNMENT,
                    Habit.PUSH_NAMES_NO_WAIT));

    static final Imitated CSHARP = new Imitated(
            Language.DOT_NET,
            Map.of("x-mq-language", "DOTNET", "x-mq-request-id", REQUEST_ID, "x-mq-namespace", ""),
            "20261226T170102Z",
            "",
            AddressScheme.DOMAIN_NAME,
            1,
            "%X",
            Set.of(Habit.TLS, Habit.UPPER_CASE_SIGNATURE, Habit.TELLS_RETRIES, Habit.READS_ZLIB, Habit.READS_GZIP));

    static final Imitated RUST = new Imitated(
            Language.RUST,
            Map.of("x-mq-language", "RUST", "x-mq-protocol-version", "2.0.0"),
            "2026-12-26T17:01:02.123456789+08:00",
            "",
            AddressScheme.IPv4,
            3,
            "",
            Set.of(
                    Habit.SPREADS_CALLS,
                    Habit.CHECKS_TYPES,
                    Habit.WHOLE_SECONDS,
                    Habit.HIDES_SUBSCRIPTIONS,
                    Habit.PUSH_NAMES_NO_ATTEMPT));

    static final Imitated PYTHON = new Imitated(
            Language.PYTHON,
            Map.of(
                    "x-mq-language",
                    "PYTHON",
                    "x-mq-protocol",
                    "GRPC_V2",
                    "x-mq-request-id",
                    REQUEST_ID,
                    "x-mq-namespace",
                    ""),
            "20261226T170102Z",
            "",
            AddressScheme.IPv4,
            3,
            "%08X",
            Set.of(
                    Habit.ALWAYS_SIGNS,
                    Habit.CHECKS_TYPES,
                    Habit.READS_ZLIB,
                    Habit.READS_GZIP,
                    Habit.WHOLE_SECONDS,
                    Habit.READS_ONLY_LISTED_RETRIES));

    boolean has(Habit habit) {
        return habits.contains(habit);
    }
}
