package io.ringmq.broker.grpc;

import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SystemProperties;
import io.ringmq.broker.call.CallMemory;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Language;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The messages of one response to a consumer. They are measured first, and decompressed only once memory is reserved
 * for the response. Not thread-safe.
 */
final class ResponseBatch {
    /** The size limit of a response with more than one message. Only decompressed bodies reach it. */
    static final int MAX_BYTES = 8 << 20;

    /** Batches up to this size are converted on the current thread, which may be an event loop. */
    private static final int MAX_INLINE_BYTES = 128 << 10;

    private final RingCall call;
    private final Resource topic;
    private final boolean needsWorker;
    private final List<Entry> entries = new ArrayList<>();
    private long bytes;
    private boolean isFull;

    private record Entry(WireMessage message, OutgoingBody body, Consumer<SystemProperties.Builder> stamp) {}

    enum AddResult {
        ADDED,
        /** The message is left for the next response, as are all messages after it. */
        FULL,
        /** The body cannot be converted for this client, or the message exceeds the {@link ReceiveLimit}. */
        UNREADABLE
    }

    /**
     * Creates an empty batch.
     *
     * @param offered all messages that may be added
     */
    ResponseBatch(RingCall call, Resource topic, List<WireMessage> offered) {
        this.call = call;
        this.topic = topic;
        needsWorker = offered.stream().anyMatch(OutgoingBody::isCompressed)
                || offered.stream().mapToLong(this::storedBytes).sum() > MAX_INLINE_BYTES;
    }

    private long storedBytes(WireMessage message) {
        return message.body().remaining() + (long) message.properties().length();
    }

    /**
     * Runs a step that {@linkplain #add adds} or converts messages, on a worker if it may be slow. A failure is
     * reported to the outcome.
     */
    void execute(Outcome<?> outcome, Runnable step) {
        if (needsWorker) {
            call.onWorker(outcome, step);
            return;
        }
        try {
            step.run();
        } catch (RuntimeException e) {
            outcome.failed(e);
        }
    }

    /**
     * Adds a message if it fits.
     *
     * @param stamp sets the properties that are specific to this delivery
     */
    AddResult add(WireMessage message, Consumer<SystemProperties.Builder> stamp) {
        if (isFull) {
            return AddResult.FULL;
        }
        OutgoingBody body = OutgoingBody.of(message, call.client().language());
        long more = body == null ? 0 : OutgoingMessages.maxBytes(message, body, topic);
        if (body == null || more > ReceiveLimit.bytes(call.client().language())) {
            return AddResult.UNREADABLE;
        }
        isFull = !entries.isEmpty() && bytes + more > MAX_BYTES;
        if (isFull) {
            return AddResult.FULL;
        }
        entries.add(new Entry(message, body, stamp));
        bytes += more;
        return AddResult.ADDED;
    }

    /** Takes a message out of the response, and returns whether it was in it. Its bytes still count. */
    boolean remove(WireMessage message) {
        return entries.removeIf(entry -> entry.message.equals(message));
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Reserves memory for the call, then completes the outcome with the converted messages. */
    void complete(Outcome<List<Message>> outcome) {
        Consumer<Boolean> then = hasMemory -> {
            if (hasMemory) {
                execute(
                        outcome,
                        () -> outcome.done(entries.stream().map(this::toMessage).toList()));
            } else {
                outcome.refused(new Refusal(Refusal.Reason.BUSY, CallMemory.NO_MEMORY));
            }
        };
        if (entries.isEmpty() || call.reserve((int) bytes)) {
            then.accept(true);
        } else {
            call.awaitMemory((int) bytes, then);
        }
    }

    private Message toMessage(Entry entry) {
        Message.Builder message = OutgoingMessages.of(
                entry.message, entry.body, topic, call.client().language());
        if (call.view().isCompacted(topic.getName())) {
            OutgoingMessages.keepWholeKey(message.getSystemPropertiesBuilder(), entry.message);
        }
        entry.stamp.accept(message.getSystemPropertiesBuilder());
        return message.build();
    }

    /** Returns why a message is {@link AddResult#UNREADABLE}. */
    String unreadableReason(WireMessage message) {
        Language language = call.client().language();
        int maxBytes = Math.min(OutgoingBody.MAX_PLAIN_BYTES, ReceiveLimit.bytes(language));
        return "the body of message " + message.queueOffset() + " in queue " + message.queueId() + " of topic "
                + message.topic() + " is not compressed as its flag says, or the message exceeds the "
                + maxBytes + " bytes that a client for " + language + " receives";
    }
}
