package io.ringmq.chaos.greedy;

/** The limits from which requests are built. {@code GeneratorTest} finds each in docs/reference/limits.md or docs/development/internal-limits.md. */
enum Limit {
    BODY_BYTES(4 << 20, "body, or all bodies of a batch"),
    BATCH_MESSAGES(10_000, "messages in a batch"),
    PROPERTIES_BYTES(31_744, "properties"),
    MESSAGE_KEYS(4_096, "keys"),
    SEND_KEYS(100_000, "keys"),
    COPIED_CHARS(2 << 20, "properties of a batch itself"),
    ID_CHARS(255, "half message"),
    TIMER_DAYS(3, "time ahead of a timed message"),
    DELAY_LEVELS(18, "delay levels"),
    POP_MESSAGES(32, "pop of a stock client"),
    PULL_MESSAGES(1_024, "pull of the SDK"),
    QUERY_MESSAGES(64, "query by key or id"),
    TOPIC_CHARS(127, "topic name"),
    GROUP_CHARS(120, "group name"),
    QUEUES(65_536, "queues of a topic"),
    KEY_VALUE_CHARS(16_384, "key-value settings"),
    HEARTBEAT_BYTES(2 << 20, "a heartbeat"),
    CLIENT_ID_CHARS(1_024, "a heartbeat"),
    TAG_EXPRESSION_CHARS(65_536, "characters of a tag expression"),
    SETTINGS_BYTES(65_536, "change of settings"),
    STATUS_BYTES(1 << 20, "status of consumers"),
    BODY_ITEMS(300_000, "JSON body"),
    BATCH_ACK_MESSAGES(65_536, "BATCH_ACK_MESSAGE"),
    INVISIBLE_HOURS(24, "invisible time"),
    FRAME_BYTES(16 << 20, "frame"),
    HEADER_BYTES(1 << 20, "header"),
    EXPRESSION_CHARS(16_384, "characters of an SQL92 expression"),
    COMPARISONS(256, "comparisons"),
    CHAIN(64, "operators in a chain"),
    GRPC_CALLS(1_024, "calls on one connection"),
    GRPC_PROPERTIES_BYTES(2 << 20, "all of a SendMessage but its bodies"),
    GRPC_COMMAND_BYTES(1 << 20, "a message of Telemetry"),
    GRPC_SETTINGS_BYTES(128 << 10, "a message of Telemetry; settings"),
    GRPC_REQUEST_BYTES(256 << 10, "any other request"),
    GRPC_SEND_FIELDS(200_000, "fields of a SendMessage"),
    GRPC_FIELDS(32_768, "fields of any other request"),
    GRPC_ENDPOINTS(64, "the endpoints in it");

    private final int value;
    private final String subject;

    Limit(int value, String subject) {
        this.value = value;
        this.subject = subject;
    }

    int value() {
        return value;
    }

    /** Returns words from the first column of the limit's row. */
    String subject() {
        return subject;
    }

    /** The longest body of a frame with an ordinary header. */
    static int frameBodyBytes() {
        return FRAME_BYTES.value - (64 << 10);
    }
}
