package io.ringmq.bench.load.rocketmq;

import static io.ringmq.bench.load.rocketmq.StockCalls.TIMEOUT_MS;
import static io.ringmq.bench.load.rocketmq.StockCalls.call;

import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.feature.Calls;
import io.ringmq.bench.load.feature.FeatureClient;
import io.ringmq.bench.load.feature.Received;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.consumer.AckCallback;
import org.apache.rocketmq.client.consumer.AckResult;
import org.apache.rocketmq.client.consumer.AckStatus;
import org.apache.rocketmq.client.consumer.PopCallback;
import org.apache.rocketmq.client.consumer.PopResult;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.common.constant.ConsumeInitMode;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.header.AckMessageRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.PopMessageRequestHeader;

/** Pops one queue with the requests that the client otherwise makes only inside of a push consumer. */
record StockPopper(MQClientInstance instance, MessageQueue queue, String group, boolean ordered, Clock clock)
        implements FeatureClient.Popper {
    @Override
    public boolean hasAllQueues() {
        return false;
    }

    @Override
    public List<Received> popAndAcknowledge() throws SendFailedException, InterruptedException {
        String leader = instance.findBrokerAddressInPublish(queue.getBrokerName());
        List<MessageExt> found = StockCalls.orNone(Calls.await(pop(leader)).getMsgFoundList());
        List<Acknowledged> acknowledgements = new ArrayList<>(found.size());
        for (MessageExt message : found) {
            acknowledgements.add(acknowledge(leader, message));
        }
        Calls.awaitAll(acknowledgements);
        return StockCalls.received(found);
    }

    private Popped pop(String leader) throws SendFailedException, InterruptedException {
        PopMessageRequestHeader header = new PopMessageRequestHeader();
        header.setConsumerGroup(group);
        header.setTopic(queue.getTopic());
        header.setQueueId(queue.getQueueId());
        header.setBrokerName(queue.getBrokerName());
        header.setMaxMsgNums(FeatureClient.BATCH);
        header.setInvisibleTime(FeatureClient.INVISIBLE.toMillis());
        header.setInitMode(ConsumeInitMode.MIN);
        header.setBornTime(clock.millis());
        header.setOrder(ordered);
        Popped result = new Popped();
        return call(() -> {
            instance.getMQClientAPIImpl().popMessageAsync(queue.getBrokerName(), leader, header, TIMEOUT_MS, result);
            return result;
        });
    }

    private Acknowledged acknowledge(String leader, MessageExt message)
            throws SendFailedException, InterruptedException {
        AckMessageRequestHeader header = new AckMessageRequestHeader();
        header.setConsumerGroup(group);
        header.setTopic(queue.getTopic());
        header.setQueueId(queue.getQueueId());
        header.setBrokerName(queue.getBrokerName());
        header.setOffset(message.getQueueOffset());
        header.setExtraInfo(message.getProperty(MessageConst.PROPERTY_POP_CK));
        Acknowledged result = new Acknowledged();
        return call(() -> {
            instance.getMQClientAPIImpl().ackMessageAsync(leader, TIMEOUT_MS, result, header);
            return result;
        });
    }

    @Override
    public void close() {
        // The connection is the client's.
    }

    private static final class Popped extends CompletableFuture<PopResult> implements PopCallback {
        @Override
        public void onSuccess(PopResult result) {
            complete(result);
        }

        @Override
        public void onException(Throwable failure) {
            completeExceptionally(failure);
        }
    }

    private static final class Acknowledged extends CompletableFuture<AckResult> implements AckCallback {
        @Override
        public void onSuccess(AckResult result) {
            if (result.getStatus() == AckStatus.OK) {
                complete(result);
            } else {
                onException(new SendFailedException("an acknowledgement got " + result.getStatus()));
            }
        }

        @Override
        public void onException(Throwable failure) {
            completeExceptionally(failure);
        }
    }
}
