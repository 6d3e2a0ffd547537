package io.ringmq.bench.load.rocketmq;

import static io.ringmq.bench.load.rocketmq.StockCalls.TIMEOUT_MS;
import static io.ringmq.bench.load.rocketmq.StockCalls.call;

import io.ringmq.bench.load.client.Endpoint;
import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.feature.FeatureClient;
import io.ringmq.bench.load.feature.Outgoing;
import io.ringmq.bench.load.feature.Received;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.MixAll;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.jspecify.annotations.Nullable;

/** The features through the stock client's producer and pull consumer, connected to the one broker group that has the topic. */
@SuppressWarnings("deprecation") // The pull consumer is the client's only way to read at a chosen offset.
public final class RocketMqFeatures implements FeatureClient {
    private static final int MAX_RETRIES = 16;

    private final Endpoint endpoint;
    private final Clock clock;
    private final String group;
    private final TransactionMQProducer producer;
    private final DefaultMQPullConsumer consumer;
    private final List<MessageQueue> queues;
    private @Nullable DefaultMQPushConsumer replier;

    /** Connects under the name of a group that no other client has. */
    public RocketMqFeatures(Endpoint endpoint, String group, Clock clock)
            throws SendFailedException, InterruptedException {
        this.endpoint = endpoint;
        this.clock = clock;
        this.group = group;
        RocketMqClient client = new RocketMqClient(endpoint);
        producer = new TransactionMQProducer(group, client.hook());
        consumer = new DefaultMQPullConsumer(group, client.hook());
        producer.setNamesrvAddr(endpoint.address());
        consumer.setNamesrvAddr(endpoint.address());
        // With one name and one type of request they share their connections and routes.
        consumer.setEnableStreamRequestType(false);
        producer.setInstanceName(group);
        consumer.setInstanceName(group);
        producer.setSendMsgTimeout(TIMEOUT_MS);
        producer.setPollNameServerInterval(RocketMqClient.ROUTE_POLL_MS);
        // A second attempt could store a message of the backlog twice.
        producer.setRetryTimesWhenSendAsyncFailed(0);
        // The client would spend nearly all of its time on compressing large random bodies.
        producer.setCompressMsgBodyOverHowmuch(Integer.MAX_VALUE);
        producer.setTransactionListener(new Committing());
        queues = call(() -> {
            producer.start();
            consumer.start();
            instance().updateTopicRouteInfoFromNameServer(endpoint.topic());
            // The client filters by SQL only after a heartbeat has told it the broker's version.
            instance().sendHeartbeatToAllBrokerWithLock();
            return consumer.fetchSubscribeMessageQueues(endpoint.topic()).stream()
                    .sorted()
                    .toList();
        });
    }

    private MQClientInstance instance() {
        return producer.getDefaultMQProducerImpl().getMqClientFactory();
    }

    private static Message message(Outgoing outgoing) {
        Message message = new Message(outgoing.topic(), outgoing.tag(), outgoing.body());
        if (!outgoing.keys().isEmpty()) {
            message.setKeys(outgoing.keys());
        }
        outgoing.properties().forEach(message::putUserProperty);
        if (outgoing.delayLevel() > 0) {
            message.setDelayTimeLevel(outgoing.delayLevel());
        }
        if (outgoing.dueMs() > 0) {
            message.setDeliverTimeMs(outgoing.dueMs());
        }
        return message;
    }

    private static void requireOk(SendResult result) throws SendFailedException {
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            throw new SendFailedException("the broker responded with " + result.getSendStatus());
        }
    }

    @Override
    public boolean send(Outgoing outgoing) throws SendFailedException, InterruptedException {
        SendResult result = call(() -> producer.send(message(outgoing)));
        requireOk(result);
        return result.getRecallHandle() != null;
    }

    @Override
    public CompletableFuture<?> sendAsync(Outgoing outgoing) throws SendFailedException, InterruptedException {
        Acknowledgement result = new Acknowledgement();
        return call(() -> {
            if (outgoing.queueId() == Outgoing.ANY_QUEUE) {
                producer.send(message(outgoing), result);
            } else {
                producer.send(message(outgoing), queues.get(outgoing.queueId()), result);
            }
            return result;
        });
    }

    @Override
    public void transact(Outgoing outgoing) throws SendFailedException, InterruptedException {
        requireOk(call(() -> producer.sendMessageInTransaction(message(outgoing), null)));
    }

    @Override
    public void startReplier(String replierGroup) throws SendFailedException, InterruptedException {
        DefaultMQPushConsumer started = new DefaultMQPushConsumer(replierGroup, new RocketMqClient(endpoint).hook());
        started.setNamesrvAddr(endpoint.address());
        started.setInstanceName(replierGroup);
        started.setHeartbeatBrokerInterval(RocketMqClient.HEARTBEAT_MS);
        started.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        started.registerMessageListener((MessageListenerConcurrently) (requests, context) -> {
            requests.forEach(this::reply);
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        replier = call(() -> {
            started.subscribe(endpoint.topic(), "*");
            started.start();
            return started;
        });
    }

    /** After a failure the request times out, which counts as an error. */
    private void reply(MessageExt request) {
        try {
            call(() -> producer.send(MessageUtil.createReplyMessage(request, request.getBody())));
        } catch (SendFailedException | InterruptedException e) {
            throw new IllegalStateException("a reply was not sent", e);
        }
    }

    @Override
    public byte[] request(Outgoing outgoing) throws SendFailedException, InterruptedException {
        return call(() -> producer.request(message(outgoing), TIMEOUT_MS)).getBody();
    }

    @Override
    public List<Received> queryByKey(String key) throws SendFailedException, InterruptedException {
        return StockCalls.received(call(() -> consumer.queryMessage(endpoint.topic(), key, BATCH, 0, Long.MAX_VALUE))
                .getMessageList());
    }

    @Override
    public Cursor openCursor(int queueId, Selection selection) {
        String expression = selection.expression();
        return new PullCursor(
                queues.get(queueId),
                selection.isSql() ? MessageSelector.bySql(expression) : MessageSelector.byTag(expression));
    }

    @Override
    public Popper openPopper(String popperGroup, int queueId, boolean ordered) {
        return new StockPopper(instance(), queues.get(queueId), popperGroup, ordered, clock);
    }

    @Override
    public Retries retries() {
        return new GroupRetries();
    }

    @Override
    public void close() {
        if (replier != null) {
            replier.shutdown();
        }
        consumer.shutdown();
        producer.shutdown();
    }

    private final class PullCursor implements Cursor {
        private final MessageQueue queue;
        private final MessageSelector selector;
        private long offset;
        private boolean isAtEnd;

        PullCursor(MessageQueue queue, MessageSelector selector) {
            this.queue = queue;
            this.selector = selector;
        }

        @Override
        public List<Received> next() throws SendFailedException, InterruptedException {
            PullResult result = call(() -> consumer.pull(queue, selector, offset, BATCH));
            offset = result.getNextBeginOffset();
            isAtEnd = offset >= result.getMaxOffset();
            return StockCalls.received(result.getMsgFoundList());
        }

        @Override
        public boolean isAtEnd() {
            return isAtEnd;
        }

        @Override
        public void seek(long newOffset) {
            offset = newOffset;
        }

        @Override
        public long offsetAt(long timeMs) throws SendFailedException, InterruptedException {
            return call(() -> consumer.searchOffset(queue, timeMs));
        }
    }

    private final class GroupRetries implements Retries {
        @Override
        public List<Retry> pull(int queueId, long offset) throws SendFailedException, InterruptedException {
            PullResult result = call(() -> consumer.pull(queues.get(queueId), "*", offset, BATCH));
            List<Retry> found = new ArrayList<>();
            for (MessageExt message : StockCalls.orNone(result.getMsgFoundList())) {
                found.add(new PulledRetry(message));
            }
            return found;
        }

        @Override
        public List<Received> pullRedelivered(long offset) throws SendFailedException, InterruptedException {
            MessageQueue queue = new MessageQueue(
                    MixAll.getRetryTopic(group), queues.getFirst().getBrokerName(), 0);
            return StockCalls.received(call(() -> consumer.pullBlockIfNotFound(queue, "*", offset, BATCH))
                    .getMsgFoundList());
        }
    }

    private final class PulledRetry implements Retry {
        private final long number;
        private final MessageExt message;

        PulledRetry(MessageExt message) {
            this.message = message;
            number = StockCalls.numberOf(message);
            message.setBody(null);
        }

        @Override
        public long number() {
            return number;
        }

        /** Makes the request directly, because after a failure a consumer silently sends a copy instead. */
        @Override
        public void sendBack(int delayLevel) throws SendFailedException, InterruptedException {
            String broker = message.getBrokerName();
            String leader = instance().findBrokerAddressInPublish(broker);
            call(() -> {
                instance()
                        .getMQClientAPIImpl()
                        .consumerSendMessageBack(leader, broker, message, group, delayLevel, TIMEOUT_MS, MAX_RETRIES);
                return message;
            });
        }
    }

    private static final class Acknowledgement extends CompletableFuture<SendResult> implements SendCallback {
        @Override
        public void onSuccess(SendResult result) {
            if (result.getSendStatus() == SendStatus.SEND_OK) {
                complete(result);
            } else {
                onException(new SendFailedException("the broker responded with " + result.getSendStatus()));
            }
        }

        @Override
        public void onException(Throwable failure) {
            completeExceptionally(failure);
        }
    }

    private static final class Committing implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return LocalTransactionState.COMMIT_MESSAGE;
        }
    }
}
