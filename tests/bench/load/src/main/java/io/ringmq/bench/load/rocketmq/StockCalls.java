package io.ringmq.bench.load.rocketmq;

import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.feature.FeatureClient;
import io.ringmq.bench.load.feature.Received;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.exception.RequestTimeoutException;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.jspecify.annotations.Nullable;

/** Translates the failures and the messages of the stock client. */
final class StockCalls {
    static final int TIMEOUT_MS = (int) FeatureClient.TIMEOUT.toMillis();

    private StockCalls() {}

    /** A call of the stock client. */
    @FunctionalInterface
    interface Call<T> {
        T run()
                throws MQClientException, MQBrokerException, RemotingException, RequestTimeoutException,
                        InterruptedException;
    }

    static <T> T call(Call<T> call) throws SendFailedException, InterruptedException {
        try {
            return call.run();
        } catch (MQClientException | MQBrokerException | RemotingException | RequestTimeoutException e) {
            throw new SendFailedException(e);
        }
    }

    static List<MessageExt> orNone(@Nullable List<MessageExt> found) {
        return Objects.requireNonNullElse(found, List.of());
    }

    static List<Received> received(@Nullable List<MessageExt> found) {
        List<Received> all = new ArrayList<>(FeatureClient.BATCH);
        for (MessageExt message : orNone(found)) {
            all.add(new Received(
                    numberOf(message),
                    String.valueOf(message.getKeys()),
                    message.getQueueOffset(),
                    message.getStoreTimestamp(),
                    message.getReconsumeTimes()));
        }
        return all;
    }

    static long numberOf(MessageExt message) {
        return Received.numberOf(ByteBuffer.wrap(message.getBody()));
    }
}
