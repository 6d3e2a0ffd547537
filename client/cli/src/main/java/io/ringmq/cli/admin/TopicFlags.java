package io.ringmq.cli.admin;

import io.ringmq.cli.session.CliException;
import io.ringmq.cli.terminal.Output;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.admin.TopicType;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.server.value.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe a topic, as a mixin. */
final class TopicFlags {
    private static final String TYPES = "priority, normal, fifo, delay, transaction, mixed, lite, unspecified";
    private static final List<String> ACCESS = List.of("read-write", "read-only", "write-only", "none");
    private static final List<String> KNOWN_ATTRIBUTES = List.of(
            "deduplication",
            "message.type",
            TopicConfig.CLEANUP_POLICY,
            "delete.retention.ms",
            LiteTopics.EXPIRATION,
            TopicRetention.ATTRIBUTE,
            TopicRetention.RESERVE_TIME,
            TopicRetention.RETENTION_MS,
            TopicRetention.SKIP);

    @Option(
            names = {"-q", "--queues"},
            paramLabel = "N",
            description = "queues in each ring (default for a new topic: 8)")
    private @Nullable Integer queues;

    @Option(
            names = "--write-queues",
            paramLabel = "N",
            description = "send to the first N queues only, to drain the others")
    private @Nullable Integer writeQueues;

    @Option(names = "--access", paramLabel = "MODE", description = "read-write, read-only, write-only or none")
    private @Nullable String access;

    @Option(names = "--type", paramLabel = "TYPE", description = TYPES)
    private @Nullable String type;

    @Option(
            names = "--retention",
            paramLabel = "PERIOD",
            description = "how long messages are kept, such as 1h, 30d or forever; default for the ring's period")
    private @Nullable String retention;

    @Option(
            names = "--lite-expiration",
            paramLabel = "PERIOD",
            description = "delete a lite topic after this long without a send, even if it is unread; 0 for never")
    private @Nullable Duration liteExpiration;

    @Option(
            names = {"-a", "--attribute"},
            paramLabel = "NAME=VALUE",
            description = "a topic attribute, such as deduplication=true; NAME= removes it")
    private Map<String, String> attributes = Map.of();

    boolean isEmpty() {
        return queues == null
                && writeQueues == null
                && access == null
                && type == null
                && retention == null
                && liteExpiration == null
                && attributes.isEmpty();
    }

    boolean hasTypeLite() {
        return type != null && type(type) == TopicType.LITE;
    }

    boolean hasLiteExpiration() {
        return liteExpiration != null;
    }

    /** Warns about unknown attributes. Brokers store any attribute, so a typo would otherwise look like success. */
    void warnOfUnknownAttributes(Output output) {
        attributes.forEach((name, value) -> {
            if (!value.isEmpty()
                    && !KNOWN_ATTRIBUTES.contains(name)
                    && !List.of(TopicConfig.LATE_SENDS, TopicConfig.PAUSED_SENDS)
                            .contains(name)) {
                output.note("The attribute '" + name + "' has no effect: brokers act only on "
                        + String.join(", ", KNOWN_ATTRIBUTES) + ". '--attribute " + name + "=' removes it.");
            }
        });
    }

    TopicOptions options() {
        TopicOptions options =
                queues == null ? TopicOptions.none() : TopicOptions.none().withQueues(queues);
        if (writeQueues != null) {
            options = options.withWriteQueues(writeQueues);
        }
        if (access != null) {
            if (!ACCESS.contains(access)) {
                throw CliException.usage("--access is one of " + String.join(", ", ACCESS) + ", not '" + access + "'");
            }
            options = options.withReadable(access.contains("read")).withWritable(access.contains("write"));
        }
        if (type != null) {
            options = options.withType(type(type));
        }
        if (retention != null) {
            options = period(retention).map(options::withRetention).orElseGet(options::withDefaultRetention);
        }
        if (liteExpiration != null) {
            options = options.withLiteExpiration(liteExpiration);
        }
        for (Map.Entry<String, String> attribute : attributes.entrySet()) {
            options = attribute.getValue().isEmpty()
                    ? options.withoutAttribute(attribute.getKey())
                    : options.withAttribute(attribute.getKey(), attribute.getValue());
        }
        return options;
    }

    private static TopicType type(String name) {
        return Stream.of(TopicType.values())
                .filter(type -> type.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> CliException.usage("--type is one of " + TYPES + ", not '" + name + "'"));
    }

    private static Optional<Duration> period(String text) {
        try {
            return Limits.retention(text);
        } catch (IllegalArgumentException e) {
            throw CliException.usage("--retention: " + e.getMessage());
        }
    }
}
