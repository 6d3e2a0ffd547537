package io.ringmq.client.consumer;

import io.ringmq.client.call.CallLimits;
import io.ringmq.client.call.LeaderCalls;
import io.ringmq.client.call.Target;
import io.ringmq.client.consumer.ConsumerContext.Options;
import io.ringmq.client.producer.RetryTopicSender;
import io.ringmq.client.route.ClientException;
import io.ringmq.remoting.body.ClientBodies.ConsumerListBody;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.header.GroupHeaders.GetConsumerListHeader;
import io.ringmq.remoting.header.OffsetHeaders.BoundaryType;
import io.ringmq.remoting.header.OffsetHeaders.OffsetResponseHeader;
import io.ringmq.remoting.header.OffsetHeaders.QueryConsumerOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.QueueOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.SearchOffsetHeader;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The requests a member of a group makes. Every result fails with a {@link ClientException}. Thread-safe. */
final class GroupRequests {
    /** How long a broker holds a pull while there is nothing to read. */
    static final int SUSPEND_MS = 15_000;

    /** Messages of one pull; brokers may send fewer. */
    static final int MAX_PULLED_MESSAGES = 1_024;

    /**
     * Bytes of one pull, but for a single message that is larger; brokers may send fewer. An answer stays in the processor's cache,
     * and below half of G1's smallest region, from where on an array takes regions of its own.
     */
    static final int MAX_PULLED_BYTES = 384 << 10;

    private static final int TIMEOUT_MS = 5_000;
    private static final int ATTEMPT_TIMEOUT_MS = 2_000;
    private static final CallLimits LIMITS = new CallLimits(TIMEOUT_MS, ATTEMPT_TIMEOUT_MS, LeaderCalls.UNAVAILABLE);
    private static final CallLimits PULL_LIMITS =
            new CallLimits(2L * (SUSPEND_MS + TIMEOUT_MS), SUSPEND_MS + TIMEOUT_MS, LeaderCalls.UNAVAILABLE);

    private final Options options;
    private final LeaderCalls calls;

    GroupRequests(Options options, LeaderCalls calls) {
        this.options = options;
        this.calls = calls;
    }

    /** Asks one ring of a topic for the group's members. */
    CompletableFuture<List<String>> members(String topic, String brokerName) {
        Command request =
                Command.request(RequestCode.GET_CONSUMER_LIST_BY_GROUP, new GetConsumerListHeader(options.group()));
        return calls.call(LIMITS, topic, new Target(brokerName, request))
                .thenApply(answer ->
                        ConsumerListBody.decode(successful(answer).body()).consumerIdList());
    }

    /**
     * Where the group goes on in a queue: at its offset, or where it begins.
     *
     * @param sinceMs if positive, latest messages are those stored since then, and not those that come from now on
     */
    CompletableFuture<Long> firstOffset(MessageQueue queue, StartPosition ifNone, long sinceMs) {
        QueryConsumerOffsetHeader header =
                new QueryConsumerOffsetHeader(options.group(), queue.topic(), queue.queueId(), false);
        return call(queue, RequestCode.QUERY_CONSUMER_OFFSET, header).thenCompose(answer -> {
            if (answer.code() != ResponseCode.QUERY_NOT_FOUND) {
                return CompletableFuture.completedFuture(offset(answer));
            }
            return begin(queue, ifNone, sinceMs).thenApply(GroupRequests::offset);
        });
    }

    private CompletableFuture<Command> begin(MessageQueue queue, StartPosition position, long sinceMs) {
        String topic = queue.topic();
        int queueId = queue.queueId();
        if (position == StartPosition.LATEST && sinceMs > 0) {
            SearchOffsetHeader header = new SearchOffsetHeader(topic, queueId, sinceMs, BoundaryType.LOWER);
            return call(queue, RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, header);
        }
        int code = position == StartPosition.LATEST ? RequestCode.GET_MAX_OFFSET : RequestCode.GET_MIN_OFFSET;
        return call(queue, code, new QueueOffsetHeader(topic, queueId, true));
    }

    /** Stores the offset the group goes on from. */
    CompletableFuture<Command> commit(MessageQueue queue, long offset) {
        UpdateConsumerOffsetHeader header =
                new UpdateConsumerOffsetHeader(options.group(), queue.topic(), queue.queueId(), offset);
        return call(queue, RequestCode.UPDATE_CONSUMER_OFFSET, header).thenApply(GroupRequests::successful);
    }

    /**
     * Reads messages from the next offset on, or waits for some, and stores the group's offset.
     *
     * @param maxMessages room for messages
     * @param maxBytes room for bytes
     */
    CompletableFuture<Command> pull(
            MessageQueue queue, Subscription subscription, OffsetTracker offsets, int maxMessages, long maxBytes) {
        long committed = offsets.committable();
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
                null,
                (int) Math.min(MAX_PULLED_BYTES, maxBytes));
        Command request = Command.request(RequestCode.PULL_MESSAGE, header).withEncoding(HeaderEncoding.BINARY);
        Target target = new Target(queue.brokerName(), request);
        return calls.call(PULL_LIMITS, queue.topic(), target);
    }

    /** Asks the ring that stores a message to deliver it again later. */
    CompletableFuture<Command> sendBack(MessageQueue queue, WireMessage message) {
        ConsumerSendMessageBackHeader header = new ConsumerSendMessageBackHeader(
                message.physicalOffset(),
                options.group(),
                0,
                MessageProperties.find(message.properties(), PropertyNames.UNIQ_KEY),
                message.topic(),
                false,
                options.maxReconsumeTimes());
        return call(queue, RequestCode.CONSUMER_SEND_MSG_BACK, header).thenApply(GroupRequests::successful);
    }

    private CompletableFuture<Command> call(MessageQueue queue, int code, Header header) {
        return calls.call(LIMITS, queue.topic(), new Target(queue.brokerName(), Command.request(code, header)));
    }

    private static long offset(Command answer) {
        return OffsetResponseHeader.parse(successful(answer)).offset();
    }

    private static Command successful(Command answer) {
        if (answer.code() != ResponseCode.SUCCESS) {
            throw new ClientException("a broker answered " + answer.code() + ": " + answer.remark(), null);
        }
        return answer;
    }

    /** Has a message delivered again later: by its broker, or if that fails, by a copy in the group's retry topic. */
    static final class Redelivery {
        private static final Logger LOG = LoggerFactory.getLogger(Redelivery.class);

        private final GroupRequests requests;
        private final RetryTopicSender retryTopic;

        Redelivery(GroupRequests requests, RetryTopicSender retryTopic) {
            this.requests = requests;
            this.retryTopic = retryTopic;
        }

        /** Completed when the message is safe elsewhere and done with here; fails if neither way worked. */
        CompletableFuture<Void> request(MessageQueue queue, WireMessage message) {
            return requests.sendBack(queue, message)
                    .<Void>thenApply(answer -> null)
                    .exceptionallyCompose(failure -> {
                        LOG.info(
                                "broker {} did not take message {} of {} back, sending a copy: {}",
                                queue.brokerName(),
                                message.queueOffset(),
                                queue.topic(),
                                failure.toString());
                        return retryTopic.send(message).thenApply(receipt -> null);
                    });
        }
    }
}
