package io.ringmq.client.consumer;

import io.ringmq.client.call.CallLimits;
import io.ringmq.client.call.LeaderCalls;
import io.ringmq.client.call.Target;
import io.ringmq.client.call.ZonePulls;
import io.ringmq.client.consumer.ConsumerContext.ConsumerOptions;
import io.ringmq.client.producer.RetryTopicSender;
import io.ringmq.client.route.ClientException;
import io.ringmq.client.route.TopicRouting;
import io.ringmq.remoting.body.ClientBodies.ConsumerListBody;
import io.ringmq.remoting.body.ClientBodies.LockBatchBody;
import io.ringmq.remoting.body.ClientBodies.LockBatchResponseBody;
import io.ringmq.remoting.body.HeartbeatBodies.CheckClientBody;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.header.GroupHeaders.GetConsumerListHeader;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.SendHeaders.ConsumerSendMessageBackHeader;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.Header;
import io.ringmq.remoting.protocol.HeaderEncoding;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the requests of a group member. The returned futures fail with a {@link ClientException}. Thread-safe. */
final class GroupRequests {
    /** The time for which a broker holds a pull while there is nothing to read. */
    static final int SUSPEND_MS = 15_000;

    /** The most messages in one pull. Brokers may send fewer. */
    static final int MAX_PULLED_MESSAGES = 1_024;

    /**
     * The most bytes in one pull, unless a single message is larger. At this size a response fits into the CPU cache,
     * and stays below half of G1's smallest region, at which an array becomes a humongous object.
     */
    static final int MAX_PULLED_BYTES = 384 << 10;

    private static final int DELAY_BY_ATTEMPTS = 0;
    private static final int NO_FURTHER_ATTEMPT = -1;
    private static final int TIMEOUT_MS = 5_000;
    private static final int ATTEMPT_TIMEOUT_MS = 2_000;
    static final CallLimits LIMITS =
            new CallLimits(TIMEOUT_MS, ATTEMPT_TIMEOUT_MS, LeaderCalls.UNAVAILABLE).inBackground();
    private static final CallLimits PULL_LIMITS =
            new CallLimits(2L * (SUSPEND_MS + TIMEOUT_MS), SUSPEND_MS + TIMEOUT_MS, LeaderCalls.UNAVAILABLE);

    private final ConsumerOptions options;
    private final LeaderCalls calls;
    private final ZonePulls pulls;
    private final OffsetRequests offsetRequests;

    GroupRequests(ConsumerOptions options, LeaderCalls calls, ZonePulls pulls) {
        this.options = options;
        this.calls = calls;
        this.pulls = pulls;
        this.offsetRequests = new OffsetRequests(calls, pulls::offsetQueried);
    }

    OffsetRequests offsets() {
        return offsetRequests;
    }

    /** Queries one ring of a topic for the group's members. */
    CompletableFuture<List<String>> members(String topic, String brokerName) {
        Command request =
                Command.request(RequestCode.GET_CONSUMER_LIST_BY_GROUP, new GetConsumerListHeader(options.group()));
        return calls.call(LIMITS, topic, new Target(brokerName, request))
                .thenApply(response ->
                        ConsumerListBody.decode(successful(response).body()).consumerIdList());
    }

    /** Sends a subscription to any ring of a route for validation, and returns the response, whatever its code. */
    CompletableFuture<Command> check(Subscription subscription, TopicRouting routing) {
        CheckClientBody body = new CheckClientBody(options.clientId(), options.group(), subscription.body(), null);
        Command request =
                Command.request(RequestCode.CHECK_CLIENT_CONFIG, Map.of()).withBody(body.encode());
        String anyRing = routing.replicas().keySet().iterator().next();
        return calls.call(LIMITS, routing.topic(), new Target(anyRing, request));
    }

    /** Returns the group's committed offset, or {@link OffsetRequests#NONE}. */
    CompletableFuture<Long> committedOffset(MessageQueue queue) {
        return offsetRequests.committedOffset(options.group(), queue);
    }

    /** Commits the group's offset. */
    CompletableFuture<Command> commit(MessageQueue queue, LongSupplier offset) {
        return offsetRequests.store(options.group(), queue, offset);
    }

    /**
     * Acquires or renews the locks on queues of one ring.
     *
     * @return the granted queues with their lock epochs; the epoch is 0 if the broker does not support epochs
     */
    CompletableFuture<Map<MessageQueue, Long>> lock(List<MessageQueue> queues) {
        return locks(Command.request(RequestCode.LOCK_BATCH_MQ, Map.of()), queues)
                .thenApply(response -> {
                    List<MessageQueue> granted =
                            LockBatchResponseBody.decode(response.body()).lockedQueues();
                    String epochs = response.fields().get(LockBatchResponseBody.EPOCHS_FIELD);
                    String[] each = epochs == null ? null : epochs.split(",", -1);
                    Map<MessageQueue, Long> result = new HashMap<>();
                    for (int i = 0; i < granted.size(); i++) {
                        result.put(granted.get(i), each == null ? 0 : Long.parseLong(each[i]));
                    }
                    return result;
                });
    }

    /**
     * Releases the locks on queues of one ring. No follower forwards the request: a stalled node could forward an old
     * unlock after the queue has been locked again.
     */
    CompletableFuture<Command> unlock(List<MessageQueue> queues) {
        return locks(LeaderFields.redirectable(Command.request(RequestCode.UNLOCK_BATCH_MQ, Map.of())), queues);
    }

    private CompletableFuture<Command> locks(Command request, List<MessageQueue> queues) {
        LockBatchBody body = new LockBatchBody(options.group(), options.clientId(), true, queues);
        MessageQueue any = queues.get(0);
        Target target = new Target(any.brokerName(), request.withBody(body.encode()));
        return calls.call(LIMITS, any.topic(), target).thenApply(GroupRequests::successful);
    }

    /**
     * Pulls messages from the next offset, or waits for some. The pull also commits the group's offset, except for an
     * ordered consumer: a pull may arrive late, and could move the offset back after another member has
     * taken the queue.
     *
     * @param maxMessages the free buffer capacity in messages
     * @param maxBytes the free buffer capacity in bytes
     */
    CompletableFuture<Command> pull(
            MessageQueue queue, Subscription subscription, OffsetTracker offsets, int maxMessages, long maxBytes) {
        long committed = options.ordered() || options.broadcast() ? OffsetRequests.NONE : offsets.committable();
        int flags = PullMessageHeader.SUSPEND | PullMessageHeader.SUBSCRIPTION;
        PullMessageHeader header = new PullMessageHeader(
                options.group(),
                queue.topic(),
                queue.queueId(),
                offsets.next(),
                Math.min(MAX_PULLED_MESSAGES, maxMessages),
                committed >= 0 ? flags | PullMessageHeader.COMMIT_OFFSET : flags,
                committed,
                SUSPEND_MS,
                subscription.expression(),
                subscription.version(),
                subscription.typeOfPull(),
                (int) Math.min(MAX_PULLED_BYTES, maxBytes));
        Command request = LeaderFields.withStoredIds(
                Command.request(RequestCode.PULL_MESSAGE, header).withEncoding(HeaderEncoding.BINARY));
        return pulls.pull(PULL_LIMITS, queue, request);
    }

    /** Sends a message back to the ring that stores it, for redelivery later. */
    CompletableFuture<Command> sendBack(MessageQueue queue, WireMessage message) {
        return sendBack(queue, message, DELAY_BY_ATTEMPTS);
    }

    private CompletableFuture<Command> sendBack(MessageQueue queue, WireMessage message, int delayLevel) {
        ConsumerSendMessageBackHeader header = new ConsumerSendMessageBackHeader(
                message.physicalOffset(),
                options.group(),
                delayLevel,
                MessageProperties.find(message.properties(), PropertyNames.UNIQ_KEY),
                message.topic(),
                false,
                options.maxReconsumeTimes());
        return call(queue, RequestCode.CONSUMER_SEND_MSG_BACK, header).thenApply(GroupRequests::successful);
    }

    private CompletableFuture<Command> call(MessageQueue queue, int code, Header header) {
        return call(queue, Command.request(code, header));
    }

    private CompletableFuture<Command> call(MessageQueue queue, Command request) {
        return calls.call(LIMITS, queue.topic(), new Target(queue.brokerName(), request));
    }

    static Command successful(Command response) {
        if (response.code() != ResponseCode.SUCCESS) {
            throw new ClientException("a broker answered " + response.code() + ": " + response.remark(), null);
        }
        return response;
    }

    /**
     * Schedules the redelivery of a message, through its broker or, if that fails, by sending a copy to the group's
     * retry topic.
     */
    static final class Redelivery {
        private static final Logger LOG = LoggerFactory.getLogger(Redelivery.class);

        private final GroupRequests requests;
        private final RetryTopicSender retryTopic;

        Redelivery(GroupRequests requests, RetryTopicSender retryTopic) {
            this.requests = requests;
            this.retryTopic = retryTopic;
        }

        /**
         * Has the ring of a message copy it to the group's dead-letter topic. If the ring refuses, as it does for a
         * message that has expired since its delivery, this sends the copy.
         */
        CompletableFuture<Command> sendToDeadLetters(MessageQueue queue, WireMessage message) {
            return requests.sendBack(queue, message, NO_FURTHER_ATTEMPT).exceptionallyCompose(failure -> {
                LOG.info(
                        "broker {} did not accept message {} of {} as a dead letter; sending a copy: {}",
                        queue.brokerName(),
                        message.queueOffset(),
                        queue.topic(),
                        failure.toString());
                return requests.call(queue, retryTopic.deadLetter(message)).thenApply(GroupRequests::successful);
            });
        }

        /** Returns a future that completes when the message is stored for redelivery, and fails if both ways fail. */
        CompletableFuture<Void> request(MessageQueue queue, WireMessage message) {
            return requests.sendBack(queue, message)
                    .<Void>thenApply(response -> null)
                    .exceptionallyCompose(failure -> {
                        LOG.info(
                                "broker {} did not accept message {} of {} for a retry; sending a copy: {}",
                                queue.brokerName(),
                                message.queueOffset(),
                                queue.topic(),
                                failure.toString());
                        return retryTopic.send(message).thenApply(receipt -> null);
                    });
        }
    }
}
