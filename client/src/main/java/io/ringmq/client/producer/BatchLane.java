package io.ringmq.client.producer;

import io.ringmq.client.call.CallLimits;
import io.ringmq.client.internal.Failures;
import io.ringmq.client.producer.IdempotentSender.SequenceClaim;
import io.ringmq.client.producer.OutgoingMessage.PendingMessage;
import io.ringmq.client.producer.ProducerOptions.BatchLimits;
import io.ringmq.client.producer.RoundRobin.LeastLoaded;
import io.ringmq.client.route.TopicNotFoundException;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue of messages that can be batched into shared requests. Thread-safe.
 *
 * <pre>
 *  requests in flight         waiting messages are sent
 *  few                        immediately, even a single one
 *  fewer than maxRequests     when they fill a batch, or have waited for the linger time
 *  maxRequests                when a response arrives
 * </pre>
 *
 * <p>{@code maxRequests} is per broker, and {@link InFlightRequests} defines "few". A lane for a specific queue has one
 * request in flight at a time, so that retries cannot reorder messages.
 *
 * <p>A request runs until the earliest deadline of its messages; the other messages then return to the front of the
 * lane. If a broker refuses a batch, its messages are sent one by one, because one of them may be the cause. Only one
 * thread at a time drains the lane, usually the I/O thread: a request must reach that thread anyway, and more messages
 * accumulate in the meantime.
 *
 * <p>While a quota slows the topic, messages fail as soon as a delayed response would come too late for them. Sending
 * them would spend the quota on requests that time out, and store the rest of their batches twice.
 */
final class BatchLane {
    private static final Logger LOG = LoggerFactory.getLogger(BatchLane.class);
    private static final long NEVER = Long.MAX_VALUE;

    private final BatchLanes.Key key;
    private final BatchLanes lanes;
    private final LeastLoaded queueBalancer;
    private final BatchLimits limits;
    private final ArrayDeque<PendingMessage> waiting = new ArrayDeque<>();
    private final InFlightRequests inFlightRequests = new InFlightRequests();
    private long waitingBytes;
    private long firstDeadlineMs = NEVER;
    private long wakeMs = NEVER;
    private boolean sending;
    private boolean retired;

    BatchLane(BatchLanes.Key key, BatchLanes lanes, LeastLoaded queueBalancer) {
        this.key = key;
        this.lanes = lanes;
        this.queueBalancer = queueBalancer;
        this.limits = lanes.limits();
    }

    /** Adds a message, and sends whatever is ready. Returns false if this lane has been retired. */
    boolean add(PendingMessage message) {
        synchronized (this) {
            if (retired) {
                return false;
            }
            waiting.addLast(message);
            waitingBytes += message.sizeBytes();
            firstDeadlineMs = Math.min(firstDeadlineMs, message.deadlineMs());
            if (sending) {
                return true;
            }
            if (!maySend()) {
                scheduleWakeup();
                return true;
            }
            sending = true;
        }
        lanes.onIoThread(this::send);
        return true;
    }

    /** Retires the lane if it is empty, so that it accepts no more messages. Returns whether it is retired. */
    synchronized boolean retire() {
        retired = retired || (waiting.isEmpty() && inFlightRequests.count() == 0 && !sending);
        return retired;
    }

    private void send() {
        for (BatchRequest request = nextRequest(); request != null; request = nextRequest()) {
            request.start();
        }
    }

    private void sendIfIdle() {
        synchronized (this) {
            if (sending) {
                return;
            }
            sending = true;
        }
        send();
    }

    /** Builds the next request, or returns null if none may be sent now. */
    private synchronized @Nullable BatchRequest nextRequest() {
        if (!maySend()) {
            sending = false;
            scheduleWakeup();
            return null;
        }
        PendingMessage first = waiting.removeFirst();
        List<PendingMessage> batch = new ArrayList<>(Math.min(waiting.size() + 1, limits.maxMessages()));
        batch.add(first);
        int sizeBytes = first.sizeBytes();
        for (PendingMessage next = waiting.peekFirst(); next != null; next = waiting.peekFirst()) {
            sizeBytes += next.sizeBytes();
            if (batch.size() == limits.maxMessages() || sizeBytes > limits.maxBytes() || !first.canBatchWith(next)) {
                break;
            }
            batch.add(waiting.removeFirst());
        }
        BatchRequest request = new BatchRequest(batch);
        waitingBytes -= request.sizeBytes;
        inFlightRequests.started(request.sinceMs);
        return request;
    }

    private boolean maySend() {
        PendingMessage first = waiting.peekFirst();
        if (first == null) {
            return false;
        }
        if (key.queue() != null) {
            return inFlightRequests.count() == 0;
        }
        long nowMs = lanes.nowMs();
        return hasCapacity() && (isFull() || dueMs(first, nowMs) <= nowMs);
    }

    private boolean hasCapacity() {
        // A quota that refuses requests would refuse further ones too, and each would be sent again in full.
        int perBroker = lanes.sender().throttled().isOverQuota(key.topic()) ? 1 : limits.maxRequests();
        return inFlightRequests.count() < queueBalancer.brokers() * perBroker;
    }

    /** Returns the time at which a partial batch is sent, unless a response arrives first. */
    private long dueMs(PendingMessage first, long nowMs) {
        return Math.min(lingerEndMs(first), inFlightRequests.eagerFromMs(queueBalancer.brokers(), nowMs));
    }

    private boolean isFull() {
        return waitingBytes >= limits.maxBytes() || waiting.size() >= limits.maxMessages();
    }

    private long lingerEndMs(PendingMessage message) {
        return message.sinceMs() + limits.linger().toMillis();
    }

    /** Schedules a wakeup for when a message times out or its linger time ends. */
    private void scheduleWakeup() {
        PendingMessage first = waiting.peekFirst();
        if (first == null) {
            firstDeadlineMs = NEVER;
            return;
        }
        boolean lingers = key.queue() == null && hasCapacity();
        long neededMs = lingers ? Math.min(firstDeadlineMs, dueMs(first, lanes.nowMs())) : firstDeadlineMs;
        if (neededMs >= wakeMs) {
            return;
        }
        wakeMs = neededMs;
        try {
            long delayMs = Math.max(0, neededMs - lanes.nowMs());
            lanes.timer().schedule(() -> wake(neededMs), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("messages of {} wait for the requests that the closing producer fails", key, e);
        }
    }

    private void wake(long scheduledMs) {
        List<PendingMessage> expired;
        synchronized (this) {
            if (wakeMs == scheduledMs) {
                wakeMs = NEVER;
            }
            expired = takeExpired();
        }
        if (!expired.isEmpty()) {
            // A cached route is returned immediately. If there is none, the missing route is why the messages timed
            // out.
            lanes.sender().routeSoon(key.topic()).whenComplete((routing, failure) -> failExpired(expired, failure));
        }
        sendIfIdle();
    }

    private List<PendingMessage> takeExpired() {
        long nowMs = lanes.nowMs();
        List<PendingMessage> expired = new ArrayList<>();
        if (nowMs < firstDeadlineMs) {
            return expired;
        }
        firstDeadlineMs = NEVER;
        for (Iterator<PendingMessage> all = waiting.iterator(); all.hasNext(); ) {
            PendingMessage message = all.next();
            if (message.deadlineMs() <= nowMs) {
                all.remove();
                waitingBytes -= message.sizeBytes();
                expired.add(message);
            } else {
                firstDeadlineMs = Math.min(firstDeadlineMs, message.deadlineMs());
            }
        }
        return expired;
    }

    private void failExpired(List<PendingMessage> expired, @Nullable Throwable routeFailure) {
        Throwable cause = routeFailure == null ? null : MessageSender.unwrap(routeFailure);
        for (PendingMessage message : expired) {
            message.settle();
            lanes.fail(
                    message,
                    cause instanceof TopicNotFoundException notFound
                            ? notFound
                            : new SendException(
                                    "message " + message.message().messageId() + " to topic '" + key.topic()
                                            + "' was not sent within " + (message.deadlineMs() - message.sinceMs())
                                            + Failures.withReason(
                                                    " ms: the requests before it were not answered", cause),
                                    SendException.NO_ANSWER,
                                    cause));
        }
    }

    /** Returns whether a message has used up half its time, and has too little left for a delayed response. */
    private static boolean isTooLateForQuota(PendingMessage message, long nowMs) {
        long remainingMs = message.deadlineMs() - nowMs;
        return remainingMs < CallLimits.THROTTLED_ATTEMPT_MS && remainingMs <= nowMs - message.sinceMs();
    }

    private synchronized List<PendingMessage> takeTooLateForQuota() {
        long nowMs = lanes.nowMs();
        List<PendingMessage> late = new ArrayList<>();
        while (!waiting.isEmpty() && isTooLateForQuota(waiting.getFirst(), nowMs)) {
            PendingMessage message = waiting.removeFirst();
            waitingBytes -= message.sizeBytes();
            late.add(message);
        }
        return late;
    }

    /**
     * Removes the waiting messages, and returns them after those that a paused topic has refused. They must not overtake
     * those, and their keys may have another queue after the pause. A numbered message stays, because it may be stored.
     */
    private synchronized List<PendingMessage> withWaiting(List<PendingMessage> refused) {
        List<PendingMessage> failed = new ArrayList<>(refused);
        for (Iterator<PendingMessage> all = waiting.iterator(); all.hasNext(); ) {
            PendingMessage message = all.next();
            if (message.claim() == null) {
                all.remove();
                waitingBytes -= message.sizeBytes();
                failed.add(message);
            }
        }
        return failed;
    }

    private SendException overQuota(PendingMessage message) {
        return new SendException(
                "message " + message.message().messageId() + " to topic '" + key.topic()
                        + "' has waited too long behind others that a quota slows; send more slowly, or raise the quota",
                SendException.NO_ANSWER,
                null);
    }

    private synchronized void requeue(List<PendingMessage> messages) {
        for (int i = messages.size() - 1; i >= 0; i--) {
            PendingMessage message = messages.get(i);
            waiting.addFirst(message);
            waitingBytes += message.sizeBytes();
            firstDeadlineMs = Math.min(firstDeadlineMs, message.deadlineMs());
        }
    }

    private synchronized void requestEnded(BatchRequest request) {
        inFlightRequests.ended(request.sinceMs);
    }

    /** One request in flight, including its retries. */
    private final class BatchRequest implements BiFunction<List<MessageQueue>, Set<String>, MessageQueue> {
        private final long sinceMs = lanes.nowMs();
        private final int sizeBytes;
        private List<PendingMessage> batch;
        private long deadlineMs;
        private @Nullable MessageQueue selectedQueue;

        BatchRequest(List<PendingMessage> batch) {
            this.batch = batch;
            sizeBytes = batch.stream().mapToInt(PendingMessage::sizeBytes).sum();
        }

        void start() {
            deadlineMs = NEVER;
            for (PendingMessage message : batch) {
                deadlineMs = Math.min(deadlineMs, message.deadlineMs());
            }
            try {
                // Allow at least a millisecond, so that a request that is already late fails like any other timeout.
                long timeoutMs = Math.max(1, deadlineMs - lanes.nowMs());
                send(outgoing(), timeoutMs).whenComplete(this::ended);
            } catch (RuntimeException e) {
                // A request that cannot even be built must still complete.
                ended(null, e);
            }
        }

        private CompletableFuture<SendReceipt> send(OutgoingMessage message, long timeoutMs) {
            IdempotentSender idempotent = lanes.idempotent();
            if (idempotent != null) {
                return idempotent.send(message, batch.get(0).claim(), timeoutMs, this, this::claimed);
            }
            MessageQueue fixed = key.queue();
            return fixed == null
                    ? lanes.sender().send(message, 0, timeoutMs, this)
                    : lanes.sender().sendToQueue(message, timeoutMs, fixed);
        }

        private void claimed(SequenceClaim claim) {
            List<PendingMessage> numbered = new ArrayList<>(batch.size());
            for (PendingMessage message : batch) {
                numbered.add(message.withClaim(claim.part(numbered.size())));
            }
            batch = numbered;
        }

        private OutgoingMessage outgoing() {
            return batch.size() == 1 ? batch.get(0).message() : OutgoingMessage.ofPending(key.topic(), batch);
        }

        /** Selects the queue for the next attempt. */
        @Override
        public MessageQueue apply(List<MessageQueue> queues, Set<String> avoided) {
            MessageQueue fixed = key.queue();
            if (fixed != null) {
                return fixed;
            }
            releaseQueue();
            MessageQueue queue = queueBalancer.acquire(queues, avoided, batch.size(), sizeBytes);
            selectedQueue = queue;
            return queue;
        }

        private void releaseQueue() {
            MessageQueue queue = selectedQueue;
            if (queue != null) {
                queueBalancer.release(queue);
            }
        }

        /**
         * Completes the request. The next request is sent before callers are notified, because their callbacks may be
         * slow. The messages are settled first, so that the next request reports them as settled and no late attempt of
         * theirs can be stored after it.
         */
        private void ended(@Nullable SendReceipt receipt, @Nullable Throwable failure) {
            releaseQueue();
            List<PendingMessage> failed = receipt == null ? requeueRetryable(MessageSender.unwrap(failure)) : List.of();
            (receipt == null ? failed : batch).forEach(PendingMessage::settle);
            List<PendingMessage> late =
                    lanes.sender().throttled().isThrottled(key.topic()) ? takeTooLateForQuota() : List.of();
            late.forEach(PendingMessage::settle);
            requestEnded(this);
            sendIfIdle();
            if (receipt != null) {
                succeed(receipt);
            } else {
                fail(failed, MessageSender.unwrap(failure));
            }
            late.forEach(message -> lanes.fail(message, overQuota(message)));
            lanes.idle(key, BatchLane.this);
        }

        /**
         * Fails messages. If they timed out before a nameserver reported that the topic does not exist, that is
         * reported as the cause.
         */
        private void fail(List<PendingMessage> failed, Throwable cause) {
            boolean wasRouted = key.queue() != null || selectedQueue != null;
            if (failed.isEmpty() || wasRouted || cause instanceof TopicNotFoundException) {
                failed.forEach(message -> lanes.fail(message, cause));
                return;
            }
            lanes.sender().routeSoon(key.topic()).whenComplete((routing, routeFailure) -> {
                Throwable reason = routeFailure == null ? cause : MessageSender.unwrap(routeFailure);
                Throwable reported = reason instanceof TopicNotFoundException ? reason : cause;
                failed.forEach(message -> lanes.fail(message, reported));
            });
        }

        /** Requeues the messages that are to be retried, and returns the others. */
        private List<PendingMessage> requeueRetryable(Throwable cause) {
            if (key.queue() != null && MessageSender.isPaused(cause)) {
                return withWaiting(batch);
            }
            if (batch.size() == 1 || !(cause instanceof SendException e)) {
                return batch;
            }
            if (MessageSender.isRefusal(e)) {
                requeue(batch.stream().map(PendingMessage::unbatched).toList());
                return List.of();
            }
            long nowMs = lanes.nowMs();
            // After a refusal by a quota, a request ends before its deadline.
            boolean isOverQuota = e.responseCode() == ResponseCode.SERVICE_NOT_AVAILABLE
                    && lanes.sender().throttled().isOverQuota(key.topic());
            if (nowMs < deadlineMs && !isOverQuota) {
                return batch;
            }
            // A ring recognizes numbered messages only alone or in their original batch, not in a different batch.
            requeue(batch.stream()
                    .filter(message -> message.deadlineMs() > nowMs)
                    .map(message -> message.claim() == null ? message : message.unbatched())
                    .toList());
            return batch.stream()
                    .filter(message -> message.deadlineMs() <= nowMs)
                    .toList();
        }

        private void succeed(SendReceipt receipt) {
            if (batch.size() == 1) {
                lanes.succeed(batch.get(0), receipt);
                return;
            }
            String ids = receipt.offsetMessageId();
            int start = 0;
            for (int i = 0; i < batch.size(); i++) {
                int comma = ids.indexOf(',', start);
                int end = comma < 0 ? ids.length() : comma;
                PendingMessage message = batch.get(i);
                SendReceipt.Position position = receipt.position(i);
                lanes.succeed(
                        message,
                        new SendReceipt(
                                message.message().messageId(),
                                ids.substring(start, end),
                                position.queue(),
                                position.queueOffset(),
                                receipt.durability()));
                start = Math.min(ids.length(), end + 1);
            }
        }
    }
}
