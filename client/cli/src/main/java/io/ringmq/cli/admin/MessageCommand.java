package io.ringmq.cli.admin;

import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.Output;
import io.ringmq.client.admin.Messages;
import io.ringmq.client.admin.StoredMessage;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Finds stored messages. */
@Command(
        name = "message",
        description = "Find messages by id or by key.",
        footer = {
            "",
            "Examples:",
            "  ringmq message orders --key order-17",
            "  ringmq message orders --id ID --json | ringmq produce orders --json"
        })
public final class MessageCommand implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "the topic; not needed with an offset id")
    private @Nullable String topic;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "the message id returned to the producer, or the offset id")
    private @Nullable String id;

    @Option(
            names = {"-k", "--key"},
            paramLabel = "KEY",
            description = "a message key; the newest 64 matches are shown")
    private @Nullable String key;

    @Option(
            names = "--from",
            paramLabel = "TIME",
            description = "with --key: only messages stored since this time, such as 2h (ago) or 2026-12-24")
    private @Nullable Instant from;

    @Option(names = "--until", paramLabel = "TIME", description = "with --key: stored until")
    private @Nullable Instant until;

    @Mixin
    private RingScope scope = new RingScope();

    public MessageCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException {
        Function<Messages, List<StoredMessage>> search = search();
        scope.run(session, admin -> print(search.apply(admin.messages())));
        return 0;
    }

    private Function<Messages, List<StoredMessage>> search() {
        String inTopic = topic;
        String withKey = key;
        if (id != null && key == null && from == null && until == null) {
            String withId = id.strip();
            return messages -> byId(messages, withId);
        }
        if (id != null || inTopic == null || withKey == null) {
            throw CliException.usage("give either TOPIC --id ID, or TOPIC --key KEY with an optional time range");
        }
        return messages -> messages.byKey(
                inTopic,
                withKey,
                from == null ? Instant.EPOCH : from,
                until == null ? Instant.ofEpochMilli(Long.MAX_VALUE) : until);
    }

    /** Looks the id up as a message id and then as an offset id, because the two kinds look alike. */
    private List<StoredMessage> byId(Messages messages, String messageId) {
        List<StoredMessage> found = topic == null ? List.of() : messages.byId(topic, messageId);
        if (!found.isEmpty()) {
            return found;
        }
        try {
            return messages.byOffsetId(messageId).filter(this::isOfTopic).stream()
                    .toList();
        } catch (IllegalArgumentException noOffsetId) {
            return List.of();
        }
    }

    private boolean isOfTopic(StoredMessage message) {
        return topic == null
                || topic.equals(message.topic())
                || topic.equals(message.queue().topic());
    }

    private void print(List<StoredMessage> messages) {
        Output output = session.output();
        if (messages.isEmpty()) {
            throw new CliException(
                    topic == null
                            ? "no message has the offset id " + id + output.scope()
                                    + "; to search by the id returned to the producer, name the topic"
                            : "topic " + topic + " has no message with "
                                    + (key == null ? "the id " + id : "the key " + key) + output.scope()
                                    + "; it may be deleted by retention, only in the archive, or timed and not yet due");
        }
        for (int i = 0; i < messages.size(); i++) {
            if (i > 0 && !output.isJson()) {
                output.line("");
            }
            output.print(MessageFields.of(messages.get(i), output.isJson()));
        }
        if (messages.size() == Messages.MAX_FOUND) {
            output.note("There may be older ones; continue with --until "
                    + messages.get(messages.size() - 1).storedAt() + ".");
        }
    }
}
