package io.ringmq.client.producer;

import io.ringmq.client.call.Attempt;
import io.ringmq.client.call.CallLimits;
import io.ringmq.client.call.LeaderCalls;
import io.ringmq.client.call.Numbering;
import io.ringmq.client.producer.MessageSender.Attempts;
import io.ringmq.client.route.ClientException;
import io.ringmq.client.route.TopicRouting;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.header.SendHeaders.SequenceFields;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages under numbers by which a ring knows them again, so that no attempt is stored after another one. Before
 * the first send to a ring, the ring is asked for a producer id. Messages have a place once they are numbered: every
 * attempt goes there, for other rings do not know their numbers. Thread-safe.
 */
final class IdempotentSends {
    /** A number makes repetition harmless, so a leader that is silent need not be waited for any longer. */
    private static final long MAX_ATTEMPT_MS = 5_000;

    private static final int ATTEMPTS_PER_TIMEOUT = 3;

    /** The queue is closed or gone. It stays so, and a number that waits for it would hold up all behind it. */
    private static final Set<Integer> MOVED = Set.of(ResponseCode.NO_PERMISSION, ResponseCode.TOPIC_NOT_EXIST);

    private static final Set<Integer> RETRIED = MessageSender.RETRIED.stream()
            .filter(code -> !MOVED.contains(code))
            .collect(Collectors.toUnmodifiableSet());

    private final MessageSender sender;
    private final LeaderCalls calls;
    /** By broker name. */
    private final Map<String, Numbering> sessions = new ConcurrentHashMap<>();

    private final UnreachableRings absent = new UnreachableRings(this::ask);

    /** Where messages may be numbered. */
    private record Place(Numbering session, MessageQueue queue) {}

    IdempotentSends(MessageSender sender, LeaderCalls calls) {
        this.sender = sender;
        this.calls = calls;
    }

    /**
     * Sends the messages of one request.
     *
     * @param earlier what they had in an earlier request that was not answered; null if this is their first
     * @param choice picks a queue, given the broker names to avoid
     * @param claimed hears of the numbers they get, and is to settle them when their fate is known; may be called twice,
     *     the last counts
     * @return fails with a {@link ClientException}
     */
    CompletableFuture<SendReceipt> send(
            OutgoingMessage message,
            @Nullable Claim earlier,
            long timeoutMs,
            BiFunction<List<MessageQueue>, Set<String>, MessageQueue> choice,
            Consumer<Claim> claimed) {
        Request request = new Request(message, calls.nowMs() + timeoutMs, choice, claimed);
        return (earlier == null ? request.first(null) : request.attempt(earlier))
                .exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(MessageSender.asClientException(message, failure)));
    }

    /** Asks the ring of a chosen queue for an id, or another ring if that does not answer. */
    private CompletableFuture<Place> open(
            String topic, CallLimits limits, BiFunction<List<MessageQueue>, Set<String>, MessageQueue> choice) {
        Attempts attempts =
                new Attempts(queue -> Command.request(RequestCode.OPEN_PRODUCER, Map.of()), choice, absent::attempted);
        return calls.call(limits, anew -> sender.route(topic, anew), attempts).thenApply(answer -> {
            MessageQueue queue = attempts.queue();
            // The first id that comes is used; one that another request asked for meanwhile is forgotten.
            Numbering opened = session(queue.brokerName(), answer);
            Numbering known = sessions.putIfAbsent(queue.brokerName(), opened);
            return new Place(known == null ? opened : known, queue);
        });
    }

    private static Numbering session(String brokerName, Command answer) {
        String id = SequenceFields.producerId(answer);
        if (answer.code() == ResponseCode.SUCCESS && id != null) {
            return new Numbering(id);
        }
        boolean unknown = answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED;
        throw new SendException(
                "nothing was sent: broker " + brokerName + " answered " + answer.code() + ": " + answer.remark()
                        + (unknown ? "; it does not know idempotent sends, so switch them off or update it" : ""),
                answer.code(),
                null);
    }

    /** Finds out whether a ring is back that sends avoid. */
    private CompletableFuture<Place> ask(MessageQueue queue) {
        CallLimits limits = new CallLimits(MAX_ATTEMPT_MS, MAX_ATTEMPT_MS / ATTEMPTS_PER_TIMEOUT, RETRIED);
        return open(queue.topic(), limits, (queues, avoided) -> queue);
    }

    /** Marks the attempts to store messages under their numbers, and learns which rings answer. */
    private record Numbered(Claim claim, UnreachableRings absent) implements MessageSender.Marking {
        @Override
        public Command marked(Command request) {
            return claim.marked(request);
        }

        @Override
        public void attempted(Attempt attempt) {
            claim.attempted(attempt);
            absent.attempted(attempt);
        }

        @Override
        public void check(Command answer) {
            claim.check(answer);
        }
    }

    /** The messages of one request until their fate is known. */
    private final class Request {
        private final OutgoingMessage message;
        private final long deadlineMs;
        private final BiFunction<List<MessageQueue>, Set<String>, MessageQueue> choice;
        private final Consumer<Claim> claimed;
        /** Numbers under which the messages were refused, and not stored. */
        private @Nullable Claim replaced;

        Request(
                OutgoingMessage message,
                long deadlineMs,
                BiFunction<List<MessageQueue>, Set<String>, MessageQueue> choice,
                Consumer<Claim> claimed) {
            this.message = message;
            this.deadlineMs = deadlineMs;
            this.choice = choice;
            this.claimed = claimed;
        }

        /**
         * Nothing is stored yet, so the messages may go anywhere.
         *
         * @param refused name of the broker that did not take them; null if none was asked
         */
        CompletableFuture<SendReceipt> first(@Nullable String refused) {
            return calls.within(deadlineMs - calls.nowMs(), sender.route(message.topic(), refused != null))
                    .handle((routing, failure) -> routing == null ? unrouted(failure) : firstTo(routing, refused))
                    .thenCompose(sent -> sent);
        }

        private CompletableFuture<SendReceipt> unrouted(Throwable failure) {
            return calls.nowMs() < deadlineMs ? open(choice) : CompletableFuture.failedFuture(failure);
        }

        private CompletableFuture<SendReceipt> firstTo(TopicRouting routing, @Nullable String refused) {
            List<MessageQueue> queues = MessageSender.writable(routing);
            MessageQueue queue = choice.apply(queues, absent.avoid(queues, avoided(queues, refused)));
            Numbering known = sessions.get(queue.brokerName());
            if (known != null && known.isIdle(calls.nowMs())) {
                sessions.remove(queue.brokerName(), known);
                known = null;
            }
            return known == null
                    ? open((writable, avoided) -> avoided.isEmpty() ? queue : choice.apply(writable, avoided))
                    : begin(new Place(known, queue));
        }

        private Set<String> avoided(List<MessageQueue> queues, @Nullable String refused) {
            Set<String> setAside = sender.setAside(queues);
            if (refused == null) {
                return setAside;
            }
            Set<String> avoided = new HashSet<>(setAside);
            avoided.add(refused);
            return avoided;
        }

        private CompletableFuture<SendReceipt> open(BiFunction<List<MessageQueue>, Set<String>, MessageQueue> chooser) {
            return IdempotentSends.this.open(message.topic(), limits(), chooser).thenCompose(this::begin);
        }

        private CompletableFuture<SendReceipt> begin(Place place) {
            long first = place.session.claim(message.messages(), calls.nowMs());
            Claim claim = new Claim(place.session, place.queue, first, message.messages(), new AtomicBoolean());
            claimed.accept(claim);
            if (replaced != null) {
                replaced.settle();
            }
            return attempt(claim);
        }

        private CallLimits limits() {
            long leftMs = Math.max(1, deadlineMs - calls.nowMs());
            long attemptMs = Math.min(MAX_ATTEMPT_MS, Math.max(1, leftMs / ATTEMPTS_PER_TIMEOUT));
            return new CallLimits(leftMs, attemptMs, RETRIED).untilTimeout();
        }

        /** Sends to the place that the messages have, for as long as there is time. */
        CompletableFuture<SendReceipt> attempt(Claim claim) {
            return sender.send(message, 0, limits(), (queues, avoid) -> claim.queue(), new Numbered(claim, absent))
                    .exceptionallyCompose(failure -> failed(claim, MessageSender.unwrap(failure)));
        }

        private CompletableFuture<SendReceipt> failed(Claim claim, Throwable failure) {
            int code = failure instanceof SendException e ? e.responseCode() : SendException.NO_ANSWER;
            boolean forgotten = code == ResponseCode.UNKNOWN_PRODUCER;
            String brokerName = claim.queue().brokerName();
            if (forgotten) {
                sessions.remove(brokerName, claim.session());
            }
            if (replaced == null && !claim.maybeStored().get() && (forgotten || MOVED.contains(code))) {
                // It is certain not to be stored, and may get another number.
                replaced = claim;
                return forgotten ? open((queues, avoided) -> claim.queue()) : first(brokerName);
            }
            return CompletableFuture.failedFuture(forgotten ? forgotten(brokerName, failure) : failure);
        }

        private SendException forgotten(String brokerName, Throwable cause) {
            return new SendException(
                    "message " + message.messageId() + " to topic '" + message.topic()
                            + "' is stored once or not at all: ring " + brokerName
                            + " has forgotten this producer since the first attempt",
                    ResponseCode.UNKNOWN_PRODUCER,
                    cause);
        }
    }

    /**
     * Messages that have their numbers, and with them their place: every attempt goes to the same queue.
     *
     * @param first number of the first one
     * @param maybeStored whether an attempt may have stored them, as far as anybody heard
     */
    record Claim(Numbering session, MessageQueue queue, long first, int messages, AtomicBoolean maybeStored) {

        /** One of the messages. */
        Claim part(int index) {
            return new Claim(session, queue, first + index, 1, maybeStored);
        }

        /** Says that these will not be sent again. */
        void settle() {
            session.settle(first, messages);
        }

        /** An attempt to send them, with their numbers. */
        Command marked(Command request) {
            return new SequenceFields(session.producerId(), first, session.settledBelow()).addTo(request);
        }

        /** Takes note of how an attempt ended. */
        void attempted(Attempt attempt) {
            if (attempt.isUnknown()) {
                maybeStored.set(true);
            }
        }

        /** @throws SendException if the answer is of a broker that did not look at the numbers */
        void check(Command answer) {
            if (answer.code() == ResponseCode.SUCCESS && SequenceFields.producerId(answer) == null) {
                throw new SendException(
                        "broker " + queue.brokerName()
                                + " has stored the message, but does not know idempotent sends, so it"
                                + " may have stored it more than once; update the brokers",
                        SendException.NO_ANSWER,
                        null);
            }
        }
    }
}
