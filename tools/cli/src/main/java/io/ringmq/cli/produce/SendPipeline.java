package io.ringmq.cli.produce;

import io.ringmq.cli.session.CliException;
import io.ringmq.cli.terminal.TerminalText;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.QueueSelector;
import io.ringmq.client.producer.SendReceipt;
import io.ringmq.client.route.ClientException;
import io.ringmq.remoting.cluster.MoveEpoch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of one input concurrently in bounded memory, and counts the acknowledged ones. After the first
 * failure it waits for the messages in flight, and throws a {@link CliException} with the position and the count.
 * Messages that a paused topic has refused are sent again, one at a time. Not thread-safe.
 */
final class SendPipeline {
    static final int MAX_PENDING_BYTES = 4 << 20;

    /** The body size that every broker accepts. */
    private static final int ALWAYS_ACCEPTED_BYTES = 1024;

    private final BiFunction<Message, QueueSelector, CompletableFuture<SendReceipt>> producer;
    private final Listener listener;
    private final String unit;
    private final InputQueueAssigner queues;
    private final SendWindow window;
    private final Backoff backoff;
    private final Deque<Pending> pending = new ArrayDeque<>();
    private long pendingBytes;
    private long sent;
    private long resendableUpTo = -1;

    /** The largest body size that is known to be accepted; -1 before the first send. */
    private int largestAcceptedBytes = -1;

    /** Receives the receipt of each stored message, in input order. */
    interface Listener {
        void stored(long number, SendReceipt receipt);
    }

    /** Waits between the attempts of a message whose topic is paused. */
    interface Backoff {
        /** Returns whether to make another attempt. */
        boolean await(boolean first) throws InterruptedException, ExecutionException;
    }

    private record Pending(
            long number,
            int bytes,
            Message message,
            @Nullable SourceQueue source,
            QueueSelector selector,
            CompletableFuture<SendReceipt> receipt) {
        /** Returns what the messages have in common that keep their order, or null if this one keeps none. */
        @Nullable
        Object orderKey() {
            return source == null ? InputQueueAssigner.keyOf(message) : source;
        }
    }

    /**
     * Creates a pipeline.
     *
     * @param unit what the numbers count, such as "line"; empty if the input is a single message
     */
    SendPipeline(
            BiFunction<Message, QueueSelector, CompletableFuture<SendReceipt>> producer,
            Listener listener,
            String unit,
            InputQueueAssigner queues,
            SendWindow window,
            Backoff backoff) {
        this.backoff = backoff;
        this.producer = producer;
        this.listener = listener;
        this.unit = unit;
        this.queues = queues;
        this.window = window;
    }

    /** Returns the number of acknowledged messages. */
    long sent() {
        return sent;
    }

    void send(long number, Message message) {
        send(number, message, null);
    }

    /**
     * Sends a message, and blocks while too many are in flight.
     *
     * @param source the queue whose order the message keeps; null if its key decides
     * @throws IllegalArgumentException if the SDK rejects the message
     */
    void send(long number, Message message, @Nullable SourceQueue source) {
        int bodyBytes = message.body().remaining();
        // The first message, or the largest so far, is the most likely to be refused, so it is sent on its own.
        boolean alone = bodyBytes > largestAcceptedBytes;
        if (alone) {
            drain();
        }
        int bytes = bodyBytes;
        for (Map.Entry<String, String> property : message.properties().entrySet()) {
            bytes += property.getKey().length() + property.getValue().length();
        }
        QueueSelector selector = source == null ? queues.next(message) : queues.next(source);
        pending.add(new Pending(number, bytes, message, source, selector, producer.apply(message, selector)));
        pendingBytes += bytes;
        while (!pending.isEmpty()
                && (alone || isFull() || pending.element().receipt.isDone())) {
            completeOldest();
        }
        largestAcceptedBytes = Math.max(largestAcceptedBytes, Math.max(bodyBytes, ALWAYS_ACCEPTED_BYTES));
    }

    private boolean isFull() {
        return window.isFull(pending.size()) || pendingBytes >= MAX_PENDING_BYTES;
    }

    /** Waits until all messages are acknowledged. */
    void drain() {
        while (!pending.isEmpty()) {
            completeOldest();
        }
    }

    /** Waits for all earlier messages, then returns the exception for invalid input at the given position. */
    CliException badInput(long number, Exception cause) {
        drain();
        return new CliException(failureAt(number, cause, sent), cause);
    }

    private void completeOldest() {
        long number = pending.element().number;
        Throwable failure = awaitOldest(true);
        if (failure == null) {
            return;
        }
        long before = sent;
        long failedAfter = 0;
        while (!pending.isEmpty()) {
            failedAfter += awaitOldest(false) == null ? 0 : 1;
        }
        String after = sent == before && failedAfter == 0
                ? ""
                : String.format(
                        Locale.ROOT, "; of those after it, %,d were sent and %,d failed", sent - before, failedAfter);
        throw new CliException(failureAt(number, failure, before) + after, failure);
    }

    /** Waits for the oldest send. Returns its failure, or null if the message was stored. */
    private @Nullable Throwable awaitOldest(boolean resends) {
        Pending oldest = pending.element();
        try {
            SendReceipt receipt = resends ? resendIfPaused(oldest) : oldest.receipt.get();
            removeOldest();
            sent++;
            window.onAcknowledged();
            listener.stored(oldest.number, receipt);
            return null;
        } catch (ExecutionException e) {
            removeOldest();
            return e.getCause() == null ? e : e.getCause();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientException("interrupted", e);
        }
    }

    private SendReceipt resendIfPaused(Pending oldest) throws InterruptedException, ExecutionException {
        CompletableFuture<SendReceipt> attempt = oldest.receipt;
        for (int resent = 0; ; resent++) {
            try {
                return attempt.get();
            } catch (ExecutionException e) {
                if (!isPaused(e) || !(resent == 0 ? canResend(oldest) : backoff.await(resent == 1))) {
                    throw e;
                }
            }
            queues.unpin();
            attempt = producer.apply(oldest.message, oldest.selector);
        }
    }

    private static boolean isPaused(ExecutionException failure) {
        return MoveEpoch.isPaused(failure.getMessage());
    }

    /**
     * Waits for all messages in flight, and returns whether the refused ones can be sent again in the order of their
     * keys. That fails if the pause has ended between two messages of one key.
     */
    private boolean canResend(Pending oldest) throws InterruptedException {
        if (oldest.number > resendableUpTo) {
            Set<Object> refusedKeys = new HashSet<>();
            for (Pending each : pending) {
                Object key = each.orderKey();
                boolean refused = !mayBeStored(each);
                if (key != null && refused) {
                    refusedKeys.add(key);
                } else if (key != null && refusedKeys.contains(key)) {
                    return false;
                }
            }
            resendableUpTo = pending.getLast().number;
        }
        return true;
    }

    private static boolean mayBeStored(Pending message) throws InterruptedException {
        try {
            message.receipt.get();
            return true;
        } catch (ExecutionException e) {
            return !isPaused(e);
        }
    }

    private void removeOldest() {
        pendingBytes -= pending.remove().bytes;
    }

    /** Waits briefly for the messages in flight after an interrupt, and describes how much of the input was sent. */
    String summary(long graceMs) {
        CompletableFuture.allOf(pending.stream().map(Pending::receipt).toArray(CompletableFuture[]::new))
                .exceptionally(failure -> null)
                .completeOnTimeout(null, graceMs, TimeUnit.MILLISECONDS)
                .join();
        while (!pending.isEmpty()
                && pending.element().receipt.isDone()
                && !pending.element().receipt.isCompletedExceptionally()) {
            completeOldest();
        }
        return wereSent(sent) + (pending.isEmpty() ? "" : ", and " + pending.size() + " more may have been");
    }

    private String failureAt(long number, Throwable cause, long sentBefore) {
        return unit.isEmpty()
                ? String.valueOf(cause.getMessage())
                : unit + " " + number + ": " + cause.getMessage() + ". " + wereSent(sentBefore) + " before it";
    }

    private static String wereSent(long count) {
        return TerminalText.count(count, "message") + (count == 1 ? " was sent" : " were sent");
    }
}
